"""Random walks find mistakes in a state machine with sessions."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from ballotproof.impl.raft import sessions
from ballotproof.impl.raft.log import Index
from ballotproof.impl.raft.sessions import Session, Sessions
from ballotproof.impl.refine.raft.sessions import SessionRefinement
from ballotproof.impl.refine.refinement import Deviation
from ballotproof.impl.refine.stepwise import Deviates
from ballotproof.impl.refine.walks import validate_walks

Patch = pytest.MonkeyPatch


def found_in(servers: int, terms: int, commands: int) -> Deviation:
    with pytest.raises(Deviates) as found:
        validate_walks(SessionRefinement(servers, terms, commands), range(100))
    return found.value.deviation


def test_a_command_that_is_executed_twice(monkeypatch: Patch) -> None:
    def used(session: Session, index: Index, answered: int) -> Session:
        return Session(session.name, index)  # what was answered is forgotten

    monkeypatch.setattr(sessions, "mark_used_and_drop_acknowledged", used)
    found = found_in(2, 1, 2)
    assert any("executed" in x for x in found.differences), str(found)


def test_a_session_that_does_not_end(monkeypatch: Patch) -> None:
    monkeypatch.setattr(Sessions, "without", lambda self, name: self)
    found = found_in(2, 1, 1)
    assert any("ended" in x for x in found.differences), str(found)


def test_an_ended_session_that_is_opened_again(monkeypatch: Patch) -> None:
    right = Sessions.find

    def find(self: Sessions, name: Index) -> Session | None:
        return right(self, name) or Session(name, name)

    def having(self: Sessions, new: Session) -> Sessions:
        return replace(self, open=(new,))

    monkeypatch.setattr(sessions.Sessions, "find", find)
    monkeypatch.setattr(sessions.Sessions, "having", having)
    found = found_in(2, 1, 2)
    assert any("ended" in x for x in found.differences), str(found)


def test_an_answer_to_a_repeated_command_that_is_not_the_first(monkeypatch: Patch) -> None:
    """6.3: the answer is remembered, and not made anew."""

    def used(session: Session, index: Index, answered: int) -> Session:
        kept = tuple((n, bytes([r[0] + 1])) for n, r in session.responses)
        return Session(session.name, index, answered, kept)

    monkeypatch.setattr(sessions, "mark_used_and_drop_acknowledged", used)
    found = found_in(2, 1, 2)
    assert found.differences, str(found)
