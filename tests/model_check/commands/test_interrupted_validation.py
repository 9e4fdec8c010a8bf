"""Ctrl-C ends a command, wherever it arrives: it never merely shortens a validation."""

from __future__ import annotations

import sys
import threading
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.commands.group import main
from ballotproof.model_check.explore import search
from ballotproof.model_check.native.tla.kernel_calls import KernelRunner
from ballotproof.model_check.tla import large_stack

COUNTER = r"""VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 6
Inv == n \in 0..MOST
"""


def write_module(text: str, configuration: str = "INIT Init NEXT Next INVARIANT Inv") -> None:
    Path("M.tla").write_text(f"---- MODULE M ----\nEXTENDS Naturals\n{text}\n====\n")
    Path("M.cfg").write_text(configuration)


@pytest.fixture(autouse=True)
def in_temporary_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def exit_codes_by_interrupted_search(words: str, monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """The exit code without an interrupt, then with one in the first search, the second, ..."""
    run, searches, interrupted = search.Search.run, 0, 0

    def run_until_interrupt(self: search.Search) -> search.Exploration:
        nonlocal searches
        searches += 1
        result = run(self)
        if searches == interrupted:
            result.stopped = search.StopReason.INTERRUPTED
        return result

    monkeypatch.setattr(search.Search, "run", run_until_interrupt)
    codes = []
    while interrupted < 8:
        searches = 0
        code = CliRunner().invoke(main, words.split()).exit_code
        if searches < interrupted:
            break
        codes.append(code)
        interrupted += 1
    return codes


@pytest.mark.parametrize(
    ("words", "most"),
    [("bound M.tla --depth 1", 5), ("bound M.tla --depth 1", 4), ("prove M.tla", 5)],
)
def test_an_interrupt_in_any_search_of_an_import_ends_the_command(
    words: str, most: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_module(COUNTER.replace("MOST", str(most)))
    codes = exit_codes_by_interrupted_search(words, monkeypatch)
    assert len(codes) > 3
    assert set(codes[1:]) == {130}, codes


def test_an_interrupt_is_not_lost_at_a_callback(monkeypatch: pytest.MonkeyPatch) -> None:
    write_module(r"ASSUME \A a, b, c \in 1..200 : a + b + c > 0", "")
    lost: list[object] = []
    calls = [0]
    handle = KernelRunner.handle_callback

    def interrupt_on_entry(self: KernelRunner, what: int, of: int) -> int:
        calls[0] += 1
        if calls[0] == 1:
            large_stack.forward_interrupt(threading.current_thread())
        return handle(self, what, of)

    monkeypatch.setattr(KernelRunner, "handle_callback", interrupt_on_entry)
    monkeypatch.setattr(sys, "unraisablehook", lost.append)
    result = CliRunner().invoke(main, ["check", "M.tla"])
    assert (result.exit_code, lost) == (130, []), result.output


FLAGS = """
from ballotproof import *

class Node(Sort): ...

class Flags(Protocol):
    up: frozenset[Node]

    def init(self) -> None:
        self.up = frozenset()

    @action
    def hoist(self, node: Node) -> None:
        self.up |= {node}

    @invariant
    def few(self) -> bool:
        return all(n in self.up or n not in self.up for n in Node)

class Same(Flags): ...

class Once(Flags):
    @action
    def hoist(self, node: Node) -> None:
        require(node not in self.up)
        self.up |= {node}

MODEL = Model(name="two", protocol=Flags, sizes={Node: 2})
PROOFS = [Proof(name="flags", protocol=Flags, of=Flags, instances=[MODEL])]
"""


@pytest.mark.parametrize(
    "words",
    [
        "compare flags.py::Flags flags.py::Same --size Node=2 --no-cache --jobs 1",
        "compare flags.py::Flags flags.py::Once --size Node=2 --no-cache --jobs 1",
        "prove --bounded flags.py --jobs 1",
        "mutate flags.py --no-cache --jobs 1",
    ],
)
def test_an_interrupt_in_any_search_of_a_python_model_ends_the_command(
    words: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    Path("flags.py").write_text(FLAGS)
    codes = exit_codes_by_interrupted_search(words, monkeypatch)
    assert codes[0] == 0
    assert set(codes[1:]) == {130}, codes


def test_an_interrupt_in_the_search_for_a_counterexample_to_induction(monkeypatch) -> None:
    true = "all(n in self.up or n not in self.up for n in Node)"
    Path("weak.py").write_text(FLAGS.replace(true, "len(self.up) < 2"))
    codes = exit_codes_by_interrupted_search("prove --bounded weak.py --jobs 1", monkeypatch)
    assert (codes[0], set(codes[1:])) == (12, {130})


def test_an_interrupt_in_the_search_for_coverage(monkeypatch) -> None:
    write_module(COUNTER.replace("MOST", "5"))
    codes = exit_codes_by_interrupted_search("check M.tla --coverage", monkeypatch)
    assert len(codes) > 2
    assert set(codes[1:]) == {130}
