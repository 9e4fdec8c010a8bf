"""What the reply to each request of the Raft core promises. ``cluster.py`` asserts it."""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .instance import Configuration, Entry, Shape, core


def check_replies(
    s: core.Server, given: core.Input, after: core.Server, effects: core.Effects
) -> None:
    """A request is rejected without any effect, or carried out. Other inputs get no reply."""
    outputs = {e.value for e in effects if isinstance(e, core.Deliver)}
    if not isinstance(given, core.Propose | core.ChangeMembership | core.Read | core.Transfer):
        assert not outputs, "a reply has no request"
    elif any(isinstance(x, core.Rejected) for x in outputs):
        rejected = {x.request for x in outputs if isinstance(x, core.Rejected)}
        assert all(x == given for x in rejected), "another request is rejected"
        assert all(isinstance(x, core.Rejected) for x in outputs), "a request gets two replies"
        assert all(isinstance(e, core.Deliver) for e in effects), "a rejected request has an effect"
        assert after == s, "a rejected request changes the server"
    elif isinstance(given, core.Read):
        assert not outputs, "a read is accepted as an entry"
        assert awaits(s, given, after), "a read is dropped"
    elif isinstance(given, core.Transfer):
        assert not outputs, "a transfer is accepted as an entry"
        assert after.transfer == given.to, "a transfer is dropped"
    else:
        index = s.log.last_index + 1
        assert outputs, "a request gets no reply"
        assert all(x == core.Accepted(index, s.term) for x in outputs), "another entry is named"
        assert after.log.last_index == index, "an accepted request is dropped"
        assert is_entry_of(s, given, after.log.at(index)), "the entry is not the request's"


def awaits(s: core.Server, asked: core.Read, after: core.Server) -> bool:
    """Whether the read is pending: for a new round, unless the host lets it use a lease."""
    count, pending = len(s.reads.pending), after.reads.pending
    return (
        len(pending) == count + 1
        and pending[count].name == asked.name
        and (asked.may_use_lease or pending[count].round > s.reads.round)
    )


def is_entry_of(s: core.Server, given: core.Input, entry: Entry) -> bool:
    if isinstance(given, core.Propose):
        return entry == Entry(s.term, given.command)
    new = entry.payload
    return (
        isinstance(given, core.ChangeMembership)
        and isinstance(new, Configuration)
        and entry.term == s.term
        and is_requested(s.configuration, given, new)
    )


def is_requested(old: Configuration, asked: core.ChangeMembership, new: Configuration) -> bool:
    if not asked.changes:
        return new == old.left()
    return (
        new.new == asked.changes[0]
        and (new.joint or asked.transition is core.Transition.AUTOMATIC)
        and (new.shape is Shape.EXPLICIT) == (asked.transition is core.Transition.EXPLICIT)
    )


def has_no_reply(effects: core.Effects) -> bool:
    return not any(isinstance(e, core.Deliver) for e in effects)
