"""A proof is about an extension and a growing set of messages. Its verdict is about the protocol
itself, on any network: it must not say more of these than carries over."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

TEXT = """\
from abc import ABC; from ballotproof.spec.lang import *


class Node(Sort):
    "A machine."


@record
class Ping:
    number: int


class Stopped(Protocol, ABC):
    clock: int

    def init(self) -> None:
        self.clock = 0

    @action
    def wait(self) -> None:
        self.clock = 0


class Plain(Protocol):
    clock: int
    log: tuple[int, ...]
    busy: Volatile[Map[Node, bool]]
    network: Network[Ping]

    def init(self) -> None:
        self.clock = 0
        self.log = ()
        self.busy = fill(Node, False)
        self.network = Network()

    def first(self) -> int:
        return self.log[0]

    @action
    def tick(self) -> None:
        self.clock += 1
        self.network.send(Ping(0))

    @action
    def take(self, m: Ping) -> None:
        self.network.receive(m)
        {statement}

    @invariant
    def zero(self) -> bool:
        {local}
        return all(m.number == 0 for m in self.network)

    {more}


class Extended(Plain):
    {extension}


INSTANCE = Model(name="two", protocol=Extended, sizes={{Node: 2}})
PROOFS = [Proof(name="p", protocol=Extended, of=Plain, instances=[INSTANCE], goals=["zero"])]
"""

OVERRIDE = """@action
    def take(self, m: Ping) -> None:
        """
KEEPS = "on a network that keeps every message"


def prove(folder: Path, **parts: str) -> tuple[int, str]:
    empty = dict.fromkeys(("statement", "local", "more"), "")
    file = folder / f"{folder.name}.py"
    file.write_text(TEXT.format(**{**empty, "extension": "pass", **parts}))
    result = CliRunner().invoke(
        main, ["prove", str(file), "--jobs", "1", "--no-cache", "--details"]
    )
    return result.exit_code, result.output


@pytest.mark.parametrize(
    "statement",
    [
        "unused = self.log[0] if self.clock == 900 else 0",
        "unused = self.first() if self.clock == 900 else 0",
        "if self.clock == 900 and self.log[0] > 0: pass",
        "for x in range(self.log[0] if self.clock == 900 else 0): pass",
    ],
)
def test_an_extension_cannot_drop_a_statement_that_may_raise(
    tmp_path: Path, statement: str
) -> None:
    extension = OVERRIDE + "self.network.receive(m)"
    code, output = prove(tmp_path, statement=statement, extension=extension)
    assert code == 65, output
    assert "error[BP80" in output


SAFE = "unused = self.first() if self.log else 0"


@pytest.mark.parametrize(
    ("statement", "body"),
    [
        (SAFE, "ghost = self.clock\n        super().take(m)"),
        (SAFE, f"self.network.receive(m)\n        {SAFE}"),
        ("unused = self.clock + 1", "self.network.receive(m)"),
    ],
)
def test_an_extension_may_keep_it_or_drop_a_harmless_one(
    tmp_path: Path, statement: str, body: str
) -> None:
    code, output = prove(tmp_path, statement=statement, extension=OVERRIDE + body)
    assert code == 0, output
    assert KEEPS not in output


def test_an_unused_local_that_raises_once_a_message_is_gone(tmp_path: Path) -> None:
    code, output = prove(tmp_path, statement="unused = m in self.network or self.log[0] > 0")
    assert code == 0, output
    assert KEEPS in output


def test_the_same_in_an_invariant(tmp_path: Path) -> None:
    local = "unused = self.clock == 0 or Ping(0) in self.network or self.log[0] > 0"
    lemma = """@invariant
    def sent(self) -> bool:
        return self.clock == 0 or Ping(0) in self.network"""
    code, output = prove(tmp_path, local=local, extension=lemma)
    assert code == 0, output
    assert KEEPS in output


def test_an_invariant_that_needs_every_message_is_no_part_of_the_verdict(tmp_path: Path) -> None:
    more = """@invariant
    def sent(self) -> bool:
        return self.clock == 0 or Ping(0) in self.network"""
    code, output = prove(tmp_path, more=more)
    assert code == 15, output
    assert "not proved: sent (invariant)" in output


def test_a_field_declared_again_does_not_hide_that_crashes_are_left_out(tmp_path: Path) -> None:
    code, output = prove(tmp_path, extension="busy: Map[Node, bool]")
    assert code == 0, output
    assert "for every size, without crashes" in output


def test_an_extension_cannot_turn_a_network_into_a_set(tmp_path: Path) -> None:
    extension = """network: Set[Ping]

    def init(self) -> None:
        self.clock = 0
        self.log = ()
        self.busy = fill(Node, False)
        self.network = Set()

    @action
    def tick(self) -> None:
        self.clock += 1
        self.network.add(Ping(0))

    @action
    def take(self, m: Ping) -> None:
        require(m in self.network)"""
    code, output = prove(tmp_path, extension=extension)
    assert code == 65, output
    assert "error[BP803]" in output


def test_an_extension_without_a_float_does_not_hide_its_range(tmp_path: Path) -> None:
    extension = OVERRIDE + "self.network.receive(m)\n        require(self.clock > 2 * m.number)"
    statement = "require(self.clock / 2 > m.number)"
    code, output = prove(tmp_path, statement=statement, extension=extension)
    assert code == 14, output
    line = TEXT.splitlines().index("        {statement}") + 1
    assert f"open: `/` in line {line} may round a large number of the state" in output


REFINES = """@refines(Stopped)
    def late(self) -> Stopped:
        return Stopped(clock=self.clock)"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "extension", ["late = None", "@invariant\n    def late(self) -> bool:\n        return True"]
)
@pytest.mark.parametrize(
    ("more", "kind"),
    [
        ("@eventually\n    def late(self) -> bool:\n        return self.clock < 0", "eventually"),
        ("@reachable\n    def late(self) -> bool:\n        return self.clock < 0", "reachable"),
        (REFINES, "refinement"),
    ],
)
def test_a_property_that_the_extension_hides_is_named_as_not_proved(
    tmp_path: Path, more: str, kind: str, extension: str
) -> None:
    code, output = prove(tmp_path, more=more, extension=extension)
    is_left_to_check = extension == "late = None" and kind != "refinement"
    assert code == (0 if is_left_to_check else 15), output
    assert f"not proved: late ({kind})" in output
