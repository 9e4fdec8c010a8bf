"""Run ``prove`` on drafts of lemmas about a small protocol, in which values are handed on."""

import json
from textwrap import dedent, indent

from ....docs.command import run_here

RELAY = """
from dataclasses import dataclass

from ballotproof import *


class Site(TotalOrder): ...


class Name(Sort): ...


@dataclass(frozen=True, order=True)
class Stamp:
    number: int
    site: Site


@record
class Note:
    stamp: Stamp
    name: Name
    is_good: bool


class Relay(Protocol):
    notes: Set[Note]

    def init(self) -> None:
        self.notes = Set()

    @action
    def begin(self, site: Site, name: Name) -> None:
        self.notes.add(Note(Stamp(-1, site), name, True))

    @action
    def copy(self, m: Note, site: Site) -> None:
        require(m in self.notes)
        self.notes.add(Note(Stamp(m.stamp.number + 1, site), m.name, m.is_good))

    @invariant
    def goal(self) -> bool:
        return all(m.is_good for m in self.notes)

    @constraint
    def few(self) -> bool:
        return len(self.notes) <= 2


MODELS = [Model(name="small", protocol=Relay, sizes={Site: 2, Name: 1})]
"""

BACKED = """
@lemma
def backed(self) -> bool:
    return all(
        m.is_good or any(n.stamp < m.stamp and not n.is_good for n in self.notes)
        for m in self.notes
    )
"""


def define(name, claim, how=""):
    return f"\n@lemma{f'({how})' if how else ''}\ndef {name}(self) -> bool:\n    return {claim}\n"


def prove(folder, lemmas, *options, protocol=RELAY):
    """Return the exit code and the output."""
    text = f"{protocol}\n\nclass Lemmas(Relay):{indent(dedent(lemmas), '    ')}"
    (folder / "relay.py").write_text(text, "utf-8")
    return run_here(["prove", "relay.py", "--jobs=1", *options], folder)


def read_answer(said):
    """Return the only proof of ``--json``, and its lemmas by name."""
    (proof,) = json.JSONDecoder().raw_decode(said[said.index("{") :])[0]["proofs"]
    return proof, {x["name"]: x for x in proof["lemmas"]}


def list_failures(row):
    return {x["handler"]: x["answer"] for x in row["handlers"] if x["answer"] != "holds"}
