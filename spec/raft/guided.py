"""Raft with a guide: a search that is told where to look.

**Problem** Some mistakes show only with five servers, or after forty steps. A search of all
behaviours does not get that far.

**Idea** A report of a bug names the participants: who stands in which term, who reaches whom, what
clients ask for. A *guide* says that much, and leaves the order of all steps to the search. It only
adds guards, so a behaviour that is found with a guide is a behaviour without it, though perhaps not
a shortest one. Where nothing is found, nothing is known of the behaviours that were left out.

**Source** This project's own device.
"""

from __future__ import annotations

from ..lang import Const, action, require
from .election import Server, Term
from .history import RaftWithHistory
from .membership_joint import JointConsensusWithHistory
from .membership_single import SingleServerChangeWithHistory
from .replication import Value


class Guided(RaftWithHistory):
    """Raft in which constants restrict who may do what. An empty constant restricts nothing."""

    stands = Const[frozenset[tuple[Term, Server]]]()  # who may stand in which term
    talks = Const[frozenset[tuple[Server, Server]]]()  # the first may call the second
    asked = Const[frozenset[tuple[Term, Value]]]()  # what clients may ask for in which term
    places = Const[frozenset[tuple[int, Value]]]()  # and for which index of the log

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(not self.stands or (t, s) in self.stands)
        super().timeout(s, t)

    @action
    def request_vote(self, s: Server, r: Server) -> None:
        require(not self.talks or (s, r) in self.talks)
        super().request_vote(s, r)

    @action
    def append_entries(self, s: Server, r: Server) -> None:
        require(not self.talks or (s, r) in self.talks)
        super().append_entries(s, r)

    @action
    def client_request(self, s: Server, v: Value) -> None:
        require(not self.asked or (self.term[s], v) in self.asked)
        require(not self.places or (len(self.log[s]) + 1, v) in self.places)
        super().client_request(s, v)


class GuidedSingleServerChange(Guided, SingleServerChangeWithHistory):
    """The same, with changes of one server at a time."""


class GuidedJointConsensus(Guided, JointConsensusWithHistory):
    """The same, with joint consensus."""


def guide(**given: set[tuple[int, int]]) -> dict[str, set[tuple[int, int]]]:
    """The constants of a guide; those that are not given are empty."""
    return {"stands": set(), "talks": set(), "asked": set(), "places": set(), **given}
