"""Features that combine by inheritance keep the requests of each."""

import pytest

from ballotproof import check, record
from ballotproof.spec.lang.node import node_types
from ballotproof.spec.nodes.raft import Raft, Role, Submit
from ballotproof.spec.nodes.raft_members import AddServer, RaftMembers, RemoveServer


@record
class Nudge: ...


@record
class Campaign: ...


class Nudges(Raft):
    def on_request(self, request: Submit | Nudge) -> None:
        if not isinstance(request, Nudge):
            super().on_request(request)
        elif self.role == Role.LEADER:
            self.replicate()


class Campaigns(Raft):
    def on_request(self, request: Submit | Campaign) -> None:
        if isinstance(request, Campaign):
            self.voted_for = None
        else:
            super().on_request(request)


class Replaces(RaftMembers):
    def on_request(self, request: Submit | Campaign) -> None:
        if isinstance(request, Submit):
            super().on_request(request)


class Mixin:
    def on_request(self, request: Nudge) -> None:
        if not isinstance(request, Nudge):
            super().on_request(request)


class Keeps(Raft):
    def on_request(self, request: Submit) -> None:
        self.append(request.command)


class Both(Nudges, Campaigns): ...


@pytest.mark.parametrize(
    ("bases", "expected"),
    [
        ((Nudges, Campaigns), Submit | Nudge | Campaign),
        ((Both, RaftMembers), Submit | Nudge | Campaign | AddServer | RemoveServer),
        ((Mixin, RaftMembers), Nudge | Submit | AddServer | RemoveServer),
        ((Replaces,), Submit | Campaign),
        ((Nudges, Replaces), Submit | Nudge | Campaign),
        ((Keeps, Nudges), Submit),
    ],
    ids=["siblings", "three", "mixin", "ancestor", "a sibling's ancestor", "not passed on"],
)
def test_the_requests_of_siblings_are_united(bases, expected):
    assert node_types(type("Combined", bases, {})).request == expected


@pytest.mark.critical
def test_a_bug_behind_the_request_of_the_second_feature_is_found():
    result = check(Both)
    assert "election_safety violated" in result.headline
    assert result.verdict.evidence.remarks.is_translated
