"""Write the guessed meaning of a Raft's fields as a view, for a proof by the rules of Raft."""

from __future__ import annotations

from typing import NamedTuple

from ....spec.lang.contract.accessors import load_text
from ....spec.machine.description import MachineDescription
from ..inference.term_source import format_term
from ..inference.terms import attribute, field, name
from .formulas import ENTRY, SERVER, ZERO, node_of
from .history import History

HOME = "ballotproof.proofs.machine.own_raft"
HEADS = {
    "term_of": "term(self) -> int",
    "log_of": "log(self) -> Sequence[{Entry}]",
    "is_leader": "leads(self) -> bool",
    "vote_of": "vote(self) -> {Id} | None",
    "has_voted": "has_voted(self) -> bool",
    "commit_of": "applies(self) -> int",
    "is_election_quorum": "is_election_quorum(self, servers: frozenset[{Id}]) -> bool",
    "is_commit_quorum": "is_commit_quorum(self, servers: frozenset[{Id}]) -> bool",
}
IMPORTS = {"Sequence": "collections.abc", "LogView": HOME}


class GuessedView(NamedTuple):
    """The text of a view, and its machine."""

    text: str
    machine: MachineDescription


def write_view(history: History) -> GuessedView | None:
    """Return None unless one class of nodes has votes, a commit index, and entries with a field
    ``term``, and the cluster has corrected no guess."""
    subject, meaning = history.subject, history.meaning
    found = meaning.expressions
    if found.get("term_of_entry") != attribute(ENTRY, "term") or found["commit_of"] == ZERO:
        return None
    if subject.roles[1:] or history.declared or found.keys().isdisjoint(("vote_of", "has_voted")):
        return None
    node = field("node")
    places = {node_of(SERVER): node, SERVER: attribute(node, "me")}
    lines = [f"class {subject.node.__name__}View(LogView):", f"    node: {subject.node.__name__}"]
    for key, head in HEADS.items():
        if key.endswith("quorum"):  # it reads only constants, and its `s` is a voter
            body = format_term(found[key]).replace("self.", "self.node.")
        elif key in found:
            own = found[key].parts[1] if found[key].parts[:1] == (name("tuple"),) else found[key]
            body = format_term(own.substitute(places))
        else:
            continue
        lines += ["", f"    def {head.format_map(meaning.names)}:", f"        return {body}"]
    text = "".join(f"{x}\n" for x in lines)
    imports = "".join(f"from {home} import {x}\n" for x, home in IMPORTS.items())
    module = load_text(imports + text, {**subject.scope, subject.node.__name__: subject.node})
    view = getattr(module, f"{subject.node.__name__}View")
    return GuessedView(text, view.describe_machine(subject.node))
