"""The machine of Raft, for node code that does not extend :mod:`ballotproof.spec.nodes.raft`.

Such code inherits no facts about its fields and messages. The few facts here speak only of the
machine, and the patterns of :mod:`.own_raft_guesses` give the others. Nothing here is trusted.
"""

# The machine's own types stand for those of the node code.
# mypy: disable-error-code="no-any-return"

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, get_args

from ...spec.lang.errors import UsageError
from ...spec.lang.node import Node, node_types
from ...spec.lang.nodes.life_cycle import field_hints, nested_hints
from ...spec.lang.source import class_span, written_hints_of
from ...spec.machine.description import MachineDescription
from ...spec.machine.language import fact
from ...spec.machine.raft import History, Payload, Servers
from ...spec.nodes.raft import Entry, Id
from . import own_raft_guesses
from .raft import PlainRaftTheorem
from .raft_facts import remembers_vote
from .raft_view import RaftView

NEEDED = "term", "log", "leads", "applies", "is_election_quorum", "is_commit_quorum"


@dataclass(frozen=True)
class LogView(RaftView):
    """A subclass annotates ``node`` with its class. It defines the methods in `NEEDED`, and either
    `vote` or `has_voted`."""

    def log(self) -> Sequence[Any]:
        """Its entries are records with a field ``term``. The annotation names their class."""
        raise NotImplementedError

    def has_voted(self) -> bool:
        raise NotImplementedError

    def vote(self) -> Any:
        """A node that stores only that it has voted votes for whoever has caused its step."""
        h, me = self.history, self.node.me
        if not self.has_voted():
            return None
        if h.term(me) == self.term() and h.vote(me) is not None:
            return h.vote(me)
        return me if self.sender is None else self.sender

    def is_election_quorum(self, servers: Servers) -> bool:
        raise NotImplementedError

    def is_commit_quorum(self, servers: Servers) -> bool:
        raise NotImplementedError

    def length(self) -> int:
        return len(self.log())

    def entry(self, j: int) -> Entry:
        return self.log()[j]

    def stored(self) -> int:
        return self.length()

    def known(self) -> int:
        return self.applies()

    def number(self) -> int:
        return 0

    def is_called(self) -> bool:
        return False

    def command(self) -> None:
        return None

    def waits(self) -> bool:
        return False

    def is_current(self) -> bool:
        h, me = self.history, self.node.me
        return (
            h.term(me) == self.term()
            and h.leads(me) == self.leads()
            and h.vote(me) == self.vote()
            and h.length(me) == self.length()
            and h.stored(me) == self.stored()
            and h.known(me) == self.known()
            and all(h.entry(me, j) == self.entry(j) for j in range(self.length()))
        )

    def first_configuration(self) -> Any:
        """The members are fixed, so any will do."""
        return None

    def is_configuration(self, c: Payload) -> bool:
        return False

    def can_elect(self, c: Payload, q: Servers) -> bool:
        return self.is_election_quorum(q)

    def can_commit(self, c: Payload, q: Servers) -> bool:
        return self.is_commit_quorum(q)

    def meet(self, c: Payload, d: Payload) -> bool:
        return True

    def may_follow(self, c: Payload, d: Payload) -> bool:
        return True

    @classmethod
    def describe_machine(cls, node: type[Any]) -> MachineDescription:
        """**Errors** UsageError if a method is missing, or `log` does not name its entries."""
        kept = {x for x in (*NEEDED, "vote", "has_voted") if getattr(cls, x) is getattr(LogView, x)}
        missing = [f"`{x}`" for x in NEEDED if x in kept]
        missing += ["`vote` or `has_voted`"] * (kept >= {"vote", "has_voted"})
        if missing:
            raise UsageError(f"{class_span(cls)}: {cls.__name__} needs the method {missing[0]}")
        ids: Any = node_types(node).id
        entry, *_ = get_args(written_hints_of(cls.log).get("return")) or [None]
        if field_hints(entry).get("term") is not int or entry not in nested_hints(node):
            raise UsageError(
                f"{class_span(cls)}: the method `log` of {cls.__name__} needs an annotation such "
                "as `-> Sequence[Entry]`, where Entry is the class of the node's entries, which "
                "has the field `term: int`"
            )
        return MachineDescription(
            PlainRaftTheorem,
            ids,
            cls,
            (own_raft_guesses,),
            entry,
            types={Id: ids, Servers: frozenset[ids], Entry: entry},
            facts=sys.modules[__name__],
        )


@fact
def vote_remembered(h: History, node: Node) -> bool:  # type: ignore[type-arg]  # it is any node
    """A server remembers its vote."""
    return remembers_vote(h, node.me, h.term(node.me))


@fact
def applied_is_counted(h: History, node: Node) -> bool:  # type: ignore[type-arg]  # likewise
    """A state machine has only entries that some server has applied."""
    return 0 <= h.known(node.me) <= h.applied()


@fact
def commits_are_chosen(h: History, node: Node) -> bool:  # type: ignore[type-arg]  # likewise
    """What a server takes to be committed is committed, and is in its log."""
    n = h.known(node.me)
    return n <= h.committed(h.term(node.me)) and h.has_committed(node.me, n)
