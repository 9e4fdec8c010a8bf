"""Check a trace in etcd's format against the rules of that format, line by line.

The rules are those of ``Traceetcdraft.tla`` and of the actions of ``etcdraft.tla`` that it replays
(github.com/etcd-io/raft, directory ``tla``, at cdfbeed3149e). Each line must be a possible step
from the state that the previous lines produced. Logs are represented by the terms of their entries.
This is neither TLC nor a proof, and none of that specification's invariants is checked.

Two rules are stricter than the original. A reply to another server must be written when it is sent,
not only when it arrives. Timestamps must increase, because a script sorts by them. Membership
changes after startup and snapshots are refused as unsupported. The tests compare our exports
and `conform` with these rules.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import msgspec
from msgspec import Struct, field

from ballotproof.model_check.observed.logs.etcd_events import (
    BOOTSTRAP,
    MESSAGES,
    Event,
    MalformedEvent,
    Msg,
    parse_event,
)

__all__ = ["InvalidTrace", "check"]

ROLES = ("StateFollower", "StateCandidate", "StateLeader")
FOLLOWER, CANDIDATE, LEADER = ROLES
UNJUDGED = ("ChangeConf", "ApplyConfChange", "MsgSnap")


def fields_compared_by_spec(m: Msg) -> tuple[Any, ...]:
    """Return the fields that the specification compares."""
    base = (m.type, m.term, m.sender, m.to)
    match m.type:
        case "MsgVote":
            return (*base, m.log_term, m.index)
        case "MsgApp" | "MsgHeartbeat":
            return (*base, m.log_term, m.index, m.entries, m.commit)
        case "MsgAppResp":
            return (*base, m.reject, None if m.reject else m.index)
        case _:
            return (*base, m.reject)


class InvalidTrace(Exception):
    """A line breaks a rule. ``line`` counts from 1 in the file."""

    def __init__(self, line: int, why: str) -> None:
        super().__init__(why)
        self.line, self.why = line, why


class RuleViolation(Exception):
    """A rule is broken by the current line."""


class ServerState(Struct):
    """A server's state after the lines so far. ``durable`` is (term, vote, log, commit)."""

    term: int
    vote: str
    commit: int
    role: str
    log: tuple[int, ...]
    conf: frozenset[str]
    durable: tuple[int, str, tuple[int, ...], int]
    votes: frozenset[str] = frozenset()
    match: dict[str, int] = field(default_factory=dict)
    unsent: list[tuple[tuple[Any, ...], tuple[int, ...]]] = field(default_factory=list)
    owed: Counter[tuple[Any, ...]] = field(default_factory=Counter)
    """The replies that it still owes for received messages."""

    def fields_to_compare_with_trace(self) -> tuple[Any, ...]:
        return self.term, self.role, self.vote, len(self.log), self.commit, self.conf


SIX = ("term", "role", "vote", "log", "commit", "conf")


def get_fields_reported_by_event(e: Event) -> tuple[Any, ...]:
    return e.state.term, e.role, e.state.vote, e.log, e.state.commit, frozenset(e.conf[0])


def parse_trace(text: str) -> Iterator[tuple[int, float, Event]]:
    """Yield the trace lines with their numbers. As in the original, other lines are skipped."""
    for number, line in enumerate(text.splitlines(), 1):
        if not line.strip():
            continue
        try:
            raw = msgspec.json.decode(line)
        except msgspec.DecodeError as error:
            raise InvalidTrace(number, f"this is not JSON: {error}") from error
        if not isinstance(raw, Mapping):
            raise InvalidTrace(number, "this is not a JSON object")
        if raw.get("tag") != "trace":
            continue
        try:
            yield number, *parse_line(raw)
        except (msgspec.ValidationError, MalformedEvent) as error:
            raise InvalidTrace(number, str(error)) from error


def parse_line(raw: Mapping[Any, Any]) -> tuple[float, Event]:
    ts = msgspec.convert(raw.get("ts"), float)
    return ts, parse_event(raw.get("event"), ROLES)


def require(holds: bool, why: str) -> None:
    if not holds:
        raise RuleViolation(why)


def check(text: str) -> Counter[str]:
    """Check a trace, and count the lines of each event.

    **Errors** InvalidTrace, at the first line that breaks a rule.
    """
    lines = list(parse_trace(text))
    if not lines:
        raise InvalidTrace(1, 'there is no line with "tag":"trace"')
    checker = TraceChecker([e for _, _, e in lines])
    last = float("-inf")
    for number, ts, e in lines:
        try:
            require(ts > last, f"times must increase: {ts:g} does not come after {last:g}")
            checker.check_line(e)
        except RuleViolation as broken:
            raise InvalidTrace(number, f"{e.name} of {e.nid}: {broken}") from broken
        last = ts
    return Counter(e.name for _, _, e in lines)


class TraceChecker:
    def __init__(self, events: Iterable[Event]) -> None:
        self.nodes: dict[str, ServerState] = {}
        self.started: set[str] = set()
        self.previous: dict[str, Event] = {}
        self.known = {e.nid for e in events}
        self.network: Counter[tuple[Any, ...]] = Counter()
        self.sent: dict[tuple[Any, ...], list[tuple[int, ...]]] = {}

    def check_line(self, e: Event) -> None:
        named = {e.nid, *e.conf[0], *e.conf[1]} | ({e.msg.sender, e.msg.to} if e.msg else set())
        require(named <= self.known, f"no line is of {', '.join(sorted(named - self.known))}")
        if e.nid not in self.started and e.name in BOOTSTRAP:
            if e.nid not in self.nodes:
                require(e.name == "InitState", "a server begins with InitState")
            self.handle_bootstrap(e)
        else:
            require(e.nid in self.nodes, "a server begins with InitState")
            self.started.add(e.nid)
            self.dispatch_event_to_handler(self.nodes[e.nid], e)
        self.previous[e.nid] = e

    def handle_bootstrap(self, e: Event) -> None:
        """Handle a bootstrap line. The last one gives the server's initial state."""
        conf = frozenset(e.conf[0])
        if e.name == "ApplyConfChange":
            require(
                bool(e.conf_change.newconf) or not e.log,
                "at the beginning it needs prop.cc.newconf",
            )
            conf = frozenset(e.conf_change.newconf) or conf
        log = (1,) * e.log
        state = e.state
        durable = (state.term, state.vote, log, state.commit)
        require(state.commit <= e.log, "more is committed than there is")
        self.nodes[e.nid] = ServerState(
            state.term, state.vote, state.commit, e.role, log, conf, durable
        )

    def dispatch_event_to_handler(self, n: ServerState, e: Event) -> None:
        if e.name == "ApplyConfChange" and frozenset(e.conf_change.newconf) == n.conf:
            return  # the library applies its bootstrap entries a second time
        require(
            e.name not in UNJUDGED,
            "not supported: the membership must stay; `ballotproof conform` accepts changes",
        )
        require(not e.conf[1], "not supported: a joint configuration")
        if e.name.startswith("Receive"):
            assert e.msg is not None
            self.check_state_matches(n, e)
            self.handle_receive(n, e, e.msg)
            return
        getattr(self, WHAT[e.name])(n, e)

    def check_state_matches(self, n: ServerState, e: Event) -> None:
        for name, has, shows in zip(
            SIX, n.fields_to_compare_with_trace(), get_fields_reported_by_event(e), strict=True
        ):
            require(
                has == shows,
                f"{name} is {format_field(has)}, and the line shows {format_field(shows)}",
            )

    # -------------------------------------------------------------------------- local steps
    def handle_init_state(self, n: ServerState, e: Event) -> None:
        n.term, n.vote, n.log, n.commit = n.durable
        n.role, n.votes = FOLLOWER, frozenset()
        n.match, n.unsent, n.owed = {}, [], Counter()
        self.check_state_matches(n, e)

    def handle_become_follower(self, n: ServerState, e: Event) -> None:
        """Handle BecomeFollower. If the previous receive explains it, that already made the
        change."""
        before = self.previous[e.nid]
        m = before.msg
        if before.name.startswith("Receive") and m is not None and m.term == e.state.term:
            if before.state.term < m.term:
                return
            asked = before.name == "ReceiveAppendEntriesRequest"
            if asked and before.state.term == m.term and before.role == CANDIDATE:
                return
        require(
            n.role != FOLLOWER, "it is a follower, and its previous line changed nothing of that"
        )
        n.role = FOLLOWER
        self.check_state_matches(n, e)

    def handle_become_candidate(self, n: ServerState, e: Event) -> None:
        require(n.role != LEADER, "a leader does not stand for election")
        require(e.nid in n.conf, "it has no vote")
        n.role, n.term, n.vote, n.votes = CANDIDATE, n.term + 1, e.nid, frozenset()
        self.check_state_matches(n, e)

    def handle_become_leader(self, n: ServerState, e: Event) -> None:
        require(n.role == CANDIDATE, f"it is {n.role}")
        votes = len(n.votes & n.conf)
        require(2 * votes > len(n.conf), f"{votes} of {len(n.conf)} votes are no majority")
        n.role, n.match = LEADER, {e.nid: len(n.log)}
        self.check_state_matches(n, e)

    def handle_replicate(self, n: ServerState, e: Event) -> None:
        require(n.role == LEADER, f"it is {n.role}")
        require(
            e.log == len(n.log), f"the line must show the log before: {len(n.log)}, not {e.log}"
        )
        n.log += (n.term,)

    def handle_commit(self, n: ServerState, e: Event) -> None:
        require(n.role == LEADER, f"it is {n.role}")
        stored = sorted(n.match.get(k, 0) for k in n.conf)
        reached = stored[(len(stored) - 1) // 2]
        if reached and n.log[reached - 1] == n.term:
            n.commit = max(n.commit, reached)
        self.check_state_matches(n, e)

    def handle_ready(self, n: ServerState, _: Event) -> None:
        n.durable = (n.term, n.vote, n.log, n.commit)
        for key, entries in n.unsent:
            self.network[key] += 1
            self.sent.setdefault(key, []).append(entries)
        n.unsent = []

    # -------------------------------------------------------------------------------- sends
    def handle_send(self, n: ServerState, e: Event) -> None:
        m = e.msg
        assert m is not None
        require(m.type not in UNJUDGED, "not supported: snapshots")
        answers = m.type.endswith("Resp")
        entries: tuple[int, ...] = ()
        if answers and m.to != e.nid:
            require(
                n.owed[fields_compared_by_spec(m)] > 0, "nothing that it received is answered so"
            )
            n.owed[fields_compared_by_spec(m)] -= 1
            n.unsent.append((fields_compared_by_spec(m), ()))
            return
        self.check_state_matches(n, e)
        require(m.term == n.term, f"its term is {n.term}, and the message says {m.term}")
        require((m.to == e.nid) == answers, "only answers are sent to oneself")
        match m.type:
            case "MsgVote" | "MsgVoteResp":
                require(n.role == CANDIDATE, f"it is {n.role}")
                last = (len(n.log), n.log[-1] if n.log else 0)
                if not answers:
                    require((m.index, m.log_term) == last, f"its log ends at {last}")
            case "MsgAppResp":
                require(n.role == LEADER, f"it is {n.role}")
                require(m.index == len(n.log), f"its log ends at {len(n.log)}")
            case "MsgApp":
                require(n.role == LEADER, f"it is {n.role}")
                entries = self.check_append_request(n, m)
            case "MsgHeartbeat":
                require(n.role == LEADER, f"it is {n.role}")
                told = (m.index, m.log_term, m.entries, m.commit)
                right = (0, 0, 0, min(n.commit, n.match.get(m.to, 0)))
                require(told == right, f"(index, logTerm, entries, commit) must be {right}")
            case _:
                raise RuleViolation(f"{m.type} is not sent to oneself")
        require(not (answers and m.reject), "it refuses itself")
        n.unsent.append((fields_compared_by_spec(m), entries))

    def check_append_request(self, n: ServerState, m: Msg) -> tuple[int, ...]:
        matched, last = n.match.get(m.to, 0), m.index + m.entries
        require(m.index >= matched, f"index {m.index} is below {matched}, which is known to match")
        require(m.entries >= 0 and last <= len(n.log), f"its log ends at {len(n.log)}")
        term = n.log[m.index - 1] if m.index else 0
        require(m.log_term == term, f"entry {m.index} is of term {term}")
        commit = min(n.commit, last)
        require(m.commit == commit, f"commit must be {commit}, not {m.commit}")
        return n.log[m.index : last]

    # ----------------------------------------------------------------------------- receives
    def handle_receive(self, n: ServerState, e: Event, m: Msg) -> None:
        require(m.type not in UNJUDGED, "not supported: snapshots")
        require(
            self.network[fields_compared_by_spec(m)] > 0,
            "no such message is under way: each one needs a send, and a Ready of the sender after",
        )
        self.network[fields_compared_by_spec(m)] -= 1
        entries = self.sent[fields_compared_by_spec(m)].pop(0)
        if m.term > n.term:
            n.term, n.role, n.vote = m.term, FOLLOWER, "0"
        stale = m.term < n.term
        match m.type:
            case "MsgVote":
                last = (n.log[-1] if n.log else 0, len(n.log))
                granted = not stale and (m.log_term, m.index) >= last and n.vote in ("0", m.sender)
                if granted:
                    n.vote = m.sender
                self.record_owed_reply(n, e, m, "MsgVoteResp", not granted)
            case "MsgVoteResp":
                if not stale and not m.reject:
                    n.votes |= {m.sender}
            case "MsgApp" | "MsgHeartbeat":
                self.handle_received_append(n, e, m, entries, stale)
            case "MsgAppResp":
                if not stale and not m.reject:
                    n.match[m.sender] = max(n.match.get(m.sender, 0), m.index)
            case _:
                pass

    def handle_received_append(
        self, n: ServerState, e: Event, m: Msg, entries: tuple[int, ...], stale: bool
    ) -> None:
        if not stale and n.role == CANDIDATE:
            n.role = FOLLOWER
        require(stale or n.role == FOLLOWER, "two lead in one term")
        fits = not m.index or (m.index <= len(n.log) and n.log[m.index - 1] == m.log_term)
        if stale or not fits:
            self.record_owed_reply(n, e, m, "MsgAppResp", True)
            return
        if m.index < n.commit and m.type == "MsgApp":  # nothing new, whatever it holds
            self.record_owed_reply(n, e, m, "MsgAppResp", False, n.commit)
            return
        last = m.index + len(entries)
        if n.log[m.index : last] != entries:
            known = n.log[m.index : last]
            same = 0
            while same < len(known) and known[same] == entries[same]:
                same += 1
            require(m.index + same >= n.commit, "it replaces what is committed")
            n.log = n.log[: m.index] + entries
        n.commit = max(n.commit, m.commit)
        answer = "MsgAppResp" if m.type == "MsgApp" else "MsgHeartbeatResp"
        self.record_owed_reply(n, e, m, answer, False, last)

    def record_owed_reply(
        self, n: ServerState, e: Event, m: Msg, kind: str, reject: bool, index: int = 0
    ) -> None:
        answer = Msg(kind, n.term, e.nid, m.sender, 0, 0, index, 0, reject)
        n.owed[fields_compared_by_spec(answer)] += 1


WHAT = {
    "InitState": "handle_init_state",
    "BecomeFollower": "handle_become_follower",
    "BecomeCandidate": "handle_become_candidate",
    "BecomeLeader": "handle_become_leader",
    "Replicate": "handle_replicate",
    "Commit": "handle_commit",
    "Ready": "handle_ready",
} | {event: "handle_send" for event in MESSAGES if event.startswith("Send")}


def format_field(value: Any) -> str:
    return ",".join(sorted(value)) if isinstance(value, frozenset) else str(value)
