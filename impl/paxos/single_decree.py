"""A single-decree Paxos implementation: servers agree on one value, and each is proposer, acceptor
and learner.

**Source** L. Lamport, "Paxos Made Simple" (2001), sections 2.2 to 2.4, whose rules are cited by
their names there. The specification is ``spec/paxos/single_decree.py``.

A server that is asked to propose a value runs ballots until it learns which value is chosen, its
own or another. A ballot is a pair of a round and a server, so no two servers share one. The round
is persisted before it is used, so no server uses one twice. After a failed ballot a server backs
off exponentially and tries a higher one.

**Book** ``docs/book/13_paxos.md``. **Proof** ``proofs/impl/paxos/single_decree.py``, above all
``lower_blocked``.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import assert_never

from ..core import (
    Deliver,
    Members,
    NodeId,
    Persist,
    Receive,
    Send,
    SetTimer,
    TimerExpired,
    send_to_all,
)
from .ballot import Ballot

__all__ = [
    "Accept",
    "Accepted",
    "Ballot",
    "Durable",
    "Effect",
    "Input",
    "Learned",
    "Message",
    "Prepare",
    "Promise",
    "Propose",
    "Refused",
    "Retry",
    "Server",
    "Value",
    "Vote",
    "recover",
    "step",
]

Value = bytes
"""The value to agree on, which is opaque to the protocol. In the proof, a sort stands for it."""

RETRY_TICKS = 20
"""The timeout for a proposer's first ballot: a few round trips."""

MOST_DOUBLINGS = 6
"""The timeout doubles with each attempt, at most this many times."""

_REFUSED_TICKS = (RETRY_TICKS << MOST_DOUBLINGS) // 2
"""The longest wait after a refusal, once the timeout has stopped doubling."""


# ---------------------------------------------------------------------------------- messages
@dataclass(frozen=True, slots=True)
class Vote:
    ballot: Ballot
    value: Value


@dataclass(frozen=True, slots=True)
class Prepare:
    """Phase 1a: a leader asks for promises."""

    ballot: Ballot


@dataclass(frozen=True, slots=True)
class Promise:
    """Phase 1b: the sender promises to vote in no lower ballot, and reports its last vote."""

    ballot: Ballot
    vote: Vote | None


@dataclass(frozen=True, slots=True)
class Accept:
    """Phase 2a: a leader asks for votes."""

    ballot: Ballot
    value: Value


@dataclass(frozen=True, slots=True)
class Accepted:
    """Phase 2b: the sender has voted. It goes to all servers, because all are learners."""

    ballot: Ballot
    value: Value


@dataclass(frozen=True, slots=True)
class Refused:
    """The sender has promised a higher ballot. This only helps progress (section 2.3)."""

    ballot: Ballot
    promised: Ballot


@dataclass(frozen=True, slots=True)
class Learned:
    """A value has been chosen. This informs servers that missed the votes."""

    value: Value


Message = Prepare | Promise | Accept | Accepted | Refused | Learned


@dataclass(frozen=True, slots=True)
class Propose:
    """A client asks for this value."""

    value: Value


@dataclass(frozen=True, slots=True)
class Retry:
    """The timer of a proposer."""


# ------------------------------------------------------------------------------------- state
@dataclass(frozen=True, slots=True)
class Durable:
    """The state that a server must persist."""

    round: int = 0
    """The last round that it has used for a ballot of its own. It never decreases."""
    promised: Ballot | None = None
    """It votes in no lower ballot."""
    vote: Vote | None = None
    """Its latest vote, whose ballot is at most ``promised``."""


@dataclass(frozen=True, slots=True)
class ProposerInPhase1:
    """A proposer that waits for promises: those received, and the highest vote reported."""

    ballot: Ballot
    promised_by: frozenset[NodeId] = frozenset()
    highest: Vote | None = None


@dataclass(frozen=True, slots=True)
class ProposerInPhase2:
    """A proposer that waits for votes."""

    ballot: Ballot
    value: Value


@dataclass(frozen=True, slots=True)
class Server:
    """The state of one server."""

    me: NodeId
    members: Members
    durable: Durable = Durable()
    wanted: Value | None = None
    """The value that its client has proposed."""
    leading: ProposerInPhase1 | ProposerInPhase2 | None = None
    """Its own ballot, whose round is ``durable.round``."""
    attempts: int = 0
    """How many of its ballots have failed."""
    seen: int = 0
    """The highest round that has blocked them."""
    votes: frozenset[tuple[NodeId, Vote]] = frozenset()
    """The latest known vote of each acceptor."""
    chosen: Value | None = None
    """The value that it has learned. Once set, it never changes."""

    @property
    def quorum_size(self) -> int:
        return len(self.members) // 2 + 1


Input = Propose | TimerExpired[Retry] | Receive[Message]
Effect = Persist[Durable] | Send[Message] | SetTimer[Retry] | Deliver[Value]
Effects = tuple[Effect, ...]


def recover(me: NodeId, members: Members, durable: Durable) -> Server:
    """Start or restart a server from its disk."""
    return Server(me, members, durable)


# ------------------------------------------------------------------------------------- steps
def step(s: Server, given: Input) -> tuple[Server, Effects]:
    """Handle one input. The effects are ordered: a record precedes every message that depends on
    it."""
    match given:
        case Propose(value):
            return propose(s, value)
        case TimerExpired():
            return retry_with_new_ballot(s)
        case Receive(sender, message):
            return handle_message(s, sender, message)
        case _:
            assert_never(given)


def handle_message(s: Server, sender: NodeId, m: Message) -> tuple[Server, Effects]:
    match m:
        case Prepare():
            return on_prepare(s, sender, m)
        case Promise():
            return on_promise(s, sender, m)
        case Accept():
            return on_accept(s, sender, m)
        case Accepted():
            return on_accepted(s, sender, m)
        case Refused():
            return on_refused(s, m)
        case Learned():
            return learn(s, m.value)
        case _:
            assert_never(m)


def broadcast(s: Server, message: Message) -> Effects:
    return send_to_all(s.members, message)


# --------------------------------------------------------------------------------- proposers
def propose(s: Server, value: Value) -> tuple[Server, Effects]:
    """Handle a client's proposal. Only the first counts, because only one value is ever chosen."""
    if s.chosen is not None:
        return s, (Deliver(s.chosen),)
    if s.wanted is not None:
        return s, ()  # one ballot at a time is enough
    return start_ballot(replace(s, wanted=value))


def retry_with_new_ballot(s: Server) -> tuple[Server, Effects]:
    """Start a new ballot, because the last one timed out."""
    if s.chosen is not None or s.wanted is None:
        return s, ()  # an old timer
    return start_ballot(replace(s, attempts=s.attempts + 1))


def start_ballot(s: Server) -> tuple[Server, Effects]:
    """Phase 1a: start a ballot higher than any that this server has used or promised."""
    promised = s.durable.promised
    above = max(s.durable.round, s.seen, 0 if promised is None else promised.round)
    durable = replace(s.durable, round=above + 1)
    ballot = Ballot(above + 1, s.me)
    ticks = RETRY_TICKS << min(s.attempts, MOST_DOUBLINGS)
    s = replace(s, durable=durable, leading=ProposerInPhase1(ballot))
    timer = SetTimer(Retry(), ticks, 2 * ticks)
    return s, (Persist(durable), timer, *broadcast(s, Prepare(ballot)))


def on_promise(s: Server, sender: NodeId, m: Promise) -> tuple[Server, Effects]:
    """Phase 2a: once a quorum has promised, propose the value of the highest reported vote, or the
    client's if there is none (P2c). Only members count towards a quorum."""
    if sender not in s.members:
        return s, ()
    match s.leading:
        case ProposerInPhase1(ballot, promised_by, highest) if ballot == m.ballot:
            if m.vote is not None and (highest is None or m.vote.ballot > highest.ballot):
                highest = m.vote
            promised_by |= {sender}
            if len(promised_by) < s.quorum_size:
                return replace(s, leading=ProposerInPhase1(ballot, promised_by, highest)), ()
            assert s.wanted is not None
            value = s.wanted if highest is None else highest.value
            s = replace(s, leading=ProposerInPhase2(ballot, value))
            return s, broadcast(s, Accept(ballot, value))
        case ProposerInPhase1() | ProposerInPhase2() | None:
            return s, ()  # for an older ballot, or beyond the quorum
        case _:
            assert_never(s.leading)


def on_refused(s: Server, m: Refused) -> tuple[Server, Effects]:
    """Give up a refused ballot (section 2.3). The next must be above the one that blocked it.

    At the longest timeout it comes sooner. Otherwise a rival that hears nobody, and retries at the
    same pace, would be a round ahead each time.
    """
    if s.leading is None or s.leading.ballot != m.ballot:
        return s, ()
    s = replace(s, leading=None, seen=max(s.seen, m.promised.round))
    if s.attempts < MOST_DOUBLINGS:
        return s, ()
    return s, (SetTimer(Retry(), RETRY_TICKS, _REFUSED_TICKS),)


# --------------------------------------------------------------------------------- acceptors
def on_prepare(s: Server, sender: NodeId, m: Prepare) -> tuple[Server, Effects]:
    """Phase 1b. A promise is persisted before it is sent (P1a).

    A repeated prepare request is answered again, because the answer may have been lost. The
    reported vote may then be a later one, cast in this very ballot, whose leader has already heard
    from a quorum.
    """
    promised = s.durable.promised
    if promised is not None and m.ballot < promised:
        return s, (Send(sender, Refused(m.ballot, promised)),)
    if m.ballot == promised:
        return s, resend_promise(s, sender, m)
    durable = replace(s.durable, promised=m.ballot)
    s = replace(s, durable=durable)
    return s, (Persist(durable), Send(sender, Promise(m.ballot, durable.vote)))


def resend_promise(s: Server, sender: NodeId, m: Prepare) -> Effects:
    """Repeat a promise, unless a vote was since cast in the ballot, which ends its phase 1."""
    vote = s.durable.vote
    if vote is not None and vote.ballot == m.ballot:
        return ()
    return (Send(sender, Promise(m.ballot, vote)),)


def on_accept(s: Server, sender: NodeId, m: Accept) -> tuple[Server, Effects]:
    """Phase 2b. Vote unless a higher ballot was promised. The vote is persisted before it is
    sent."""
    promised = s.durable.promised
    if promised is not None and m.ballot < promised:
        return s, (Send(sender, Refused(m.ballot, promised)),)
    vote = Vote(m.ballot, m.value)
    told = broadcast(s, Accepted(m.ballot, m.value))
    if s.durable.vote == vote:
        return s, told
    durable = replace(s.durable, promised=m.ballot, vote=vote)
    return replace(s, durable=durable), (Persist(durable), *told)


# ---------------------------------------------------------------------------------- learners
def on_accepted(s: Server, sender: NodeId, m: Accepted) -> tuple[Server, Effects]:
    """Count a vote (section 2.3). A value is chosen when a quorum has voted for it in one ballot.

    Only each acceptor's latest vote is kept: its ballots only increase, and so do the ballots that
    reach a quorum. Only members count as acceptors.
    """
    if s.chosen is not None or sender not in s.members:
        return s, ()
    vote = Vote(m.ballot, m.value)
    if any(acceptor == sender and known.ballot >= vote.ballot for acceptor, known in s.votes):
        return s, ()
    others = frozenset((a, v) for a, v in s.votes if a != sender)
    s = replace(s, votes=others | {(sender, vote)})
    if len({a for a, v in s.votes if v == vote}) < s.quorum_size:
        return s, ()
    s, effects = learn(s, m.value)
    told: Effects = send_to_all(s.members, Learned(m.value), but=s.me)
    return s, effects + told


def learn(s: Server, value: Value) -> tuple[Server, Effects]:
    if s.chosen is not None:
        return s, ()
    return replace(s, chosen=value, leading=None), (Deliver(value),)
