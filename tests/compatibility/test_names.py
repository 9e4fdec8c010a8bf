"""What users import, from what the documentation of earlier versions told them, is still there.

Goal: a program that worked goes on working. Method: `names.txt` has the public names of each
version and their parameters; each is looked up today, and may have gained parameters that can be
left out, no others.
"""

from __future__ import annotations

import importlib
import inspect
import re
import subprocess
import sys
from collections.abc import Iterator
from importlib.util import find_spec
from typing import Any

import pytest

from ballotproof.model_check.answers.progress import Progress
from ballotproof.model_check.commands.prove import run_proofs
from ballotproof.model_check.commands.run_models import (
    build_bounded_check_runner,
    build_check_runner,
)
from ballotproof.model_check.discovery.discover import find_proofs
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.options import Options

from .public_lists import listing
from .public_names import Parameter, parameters, read_parameters, taken
from .samples import DATA, VERSIONS

ENTRY = re.compile(r"(?P<name>\w+)(?:\((?P<parameters>.*?)\))?(?:: (?P<members>.*))?")


def lost(text: str) -> Iterator[str]:
    """What is in a listing and not offered today."""
    module: Any = None
    for line in text.splitlines():
        if not line.startswith(" "):
            try:
                module = importlib.import_module(line)
            except ImportError as error:
                module = None
                yield f"{line}: {error}"
        elif module is not None:
            entry = ENTRY.fullmatch(line.strip())
            assert entry is not None, line
            yield from lost_of(module, entry, module.__name__)


def lost_of(owner: Any, entry: re.Match[str], place: str) -> Iterator[str]:
    """What one entry says that its module, or its class, does not have."""
    name, before = entry["name"], entry["parameters"]
    place = f"{place}.{name}"
    if not has(owner, name):
        yield f"{place} is gone"
        return
    # Some attributes of a class are for its instances only.
    value = getattr(owner, name) if before is not None or entry["members"] else None
    if before is not None and not accepts(taken(value), read_parameters(before)):
        yield f"{place}({before}) takes {parameters(value) or 'no parameters'}"
    for member in filter(None, (entry["members"] or "").split("; ")):
        found = ENTRY.fullmatch(member)
        assert found is not None, member
        yield from lost_of(value, found, place)


def has(owner: Any, name: str) -> bool:
    """Whether there is such an attribute, or a class says that its instances have it."""
    if inspect.ismodule(owner) and hasattr(owner, "__path__") and not hasattr(owner, name):
        return find_spec(f"{owner.__name__}.{name}") is not None  # `from` imports a submodule
    if not inspect.isclass(owner):
        return hasattr(owner, name)
    classes = owner.__mro__
    return any(name in vars(c) or name in inspect.get_annotations(c) for c in classes)


def accepts(now: list[Parameter] | None, before: list[Parameter]) -> bool:
    """Whether every call that was possible still is."""
    if now is None:
        return False
    in_order = [p for p in now if p[1] == "position"]
    by_name = {p[0]: p for p in now if p[1] in {"position", "name"}}
    for at, (name, how, optional) in enumerate(before):
        match how:
            case "position":
                found = in_order[at] if at < len(in_order) else None
            case "name":
                found = by_name.get(name)
            case _:
                found = next((p for p in now if p[1] == how), None)
        if found is None or (optional and not found[2]):
            return False
        if found[0] != name and "*" not in how:
            return False
    old = {name for name, _, _ in before}
    return all(p[2] for name, p in by_name.items() if name not in old)


@pytest.mark.parametrize("version", VERSIONS)
def test_every_public_name_is_there(version, monkeypatch):
    if version == "version_4":  # names that are looked up at run time show no release
        monkeypatch.setenv("BALLOTPROOF_CORE_MODELS", "0.2.0")
    assert list(lost((DATA / version / "names.txt").read_text(encoding="utf-8"))) == []


@pytest.mark.parametrize("version", ["version_5", "version_6", "version_7", "version_8"])
def test_public_lists_keep_their_lengths_and_the_order_of_their_models_and_proofs(version):
    before = (DATA / version / "lists.txt").read_text(encoding="utf-8").splitlines()
    assert list(listing(version)) == before


@pytest.mark.parametrize("commit", ["f78d9ae", "29efbe8"])
def test_the_cores_the_store_the_simulator_and_the_clients_keep_their_names(commit):
    """The `names.txt` of these two versions has only what their manuals imported."""
    text = (DATA / "library_names" / f"{commit}.txt").read_text(encoding="utf-8")
    # A signature shows the current name of a field; the next test uses the earlier one.
    assert list(lost(text.replace("closed=, full=", "closed=, is_send_buffer_full="))) == []


def test_a_renamed_field_is_initialised_read_and_written_by_its_earlier_name():
    reply = importlib.import_module("ballotproof.impl.host.simulator.cluster").Reply(full=True)
    assert (reply.full, reply.is_send_buffer_full) == (True, True)
    reply.full = False
    assert not reply.is_send_buffer_full


def test_the_runners_of_the_commands():
    options = Options(quiet=True, jobs=1, steps=1)
    assert build_check_runner(options).command == "check"
    assert build_bounded_check_runner(options).command == "bound"
    found = find_proofs("examples.seat_proof::NoLemma")
    (attempt,) = run_proofs(found, ProverSettings(), options, Progress(sys.stderr, quiet=True))
    assert (attempt.code, [x.name for x in attempt.made.unproved]) == (14, ["sell/sold_once"])


@pytest.mark.parametrize(
    ("before", "now", "kept"),
    [
        ("a, b=", "a, b=, c=", True),
        ("a, *, b=", "a, b=", True),
        ("a, *, b=", "a, *, c=, b=", True),
        ("a, *rest, **more", "a, *others, **state", True),
        ("a, b=", "a, b", False),
        ("a, b=", "a, *, b=", False),
        ("a, b=", "a, c=, b=", False),
        ("a", "a, b", False),
        ("a", "a, *, b", False),
        ("a, *, b=", "a", False),
        ("a, **more", "a", False),
        ("x", "y", False),
    ],
)
def test_what_counts_as_kept(before: str, now: str, kept: bool) -> None:
    assert accepts(read_parameters(now), read_parameters(before)) is kept


def test_what_is_gone_is_named() -> None:
    text = """\
ballotproof.impl.core
  Send(to, message)
  Sent(to)
ballotproof.impl.cores
  Send(to)
ballotproof.impl.raft.server
  Role: CANDIDATE; KING
  Server(me, config, configurations): flies()
ballotproof.spec.paxos.single_decree
  SingleDecree(**state): promise(a, m, n); promised; forgotten
"""
    assert list(lost(text)) == [
        "ballotproof.impl.core.Sent is gone",
        "ballotproof.impl.cores: No module named 'ballotproof.impl.cores'",
        "ballotproof.impl.raft.server.Role.KING is gone",
        "ballotproof.impl.raft.server.Server.flies is gone",
        "ballotproof.spec.paxos.single_decree.SingleDecree.promise(a, m, n) takes (a, m)",
        "ballotproof.spec.paxos.single_decree.SingleDecree.forgotten is gone",
    ]


@pytest.mark.parametrize(
    ("old", "new"),
    [("_logs.theorem", "replicated_log.theorem"), ("impl._restarts", "impl.restarts")],
)
def test_a_copy_of_a_shipped_proof_finds_the_internal_modules_of_0_4(old, new):
    found = importlib.import_module(f"ballotproof.proofs.{old}")
    assert found is importlib.import_module(f"ballotproof.proofs.{new}")


IN_A_CLONE = """
from pathlib import Path
import ballotproof.proofs
from ballotproof.model_check.discovery import importing

importing._add_to_sys_path(Path(ballotproof.__file__).parents[2])  # as for a file in that folder
from ballotproof.impl.cluster.errors import Code, GrpcCode
import ballotproof.proofs._logs.theorem as theorem

print(Code is GrpcCode, theorem.__name__)
"""


def test_earlier_names_are_found_if_the_folder_of_a_specification_contains_the_package():
    printed = subprocess.check_output([sys.executable, "-c", IN_A_CLONE], text=True)
    assert printed.split() == ["True", "ballotproof.proofs.replicated_log.theorem"]
