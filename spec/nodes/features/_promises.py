"""What each feature is for, as a trial on a clock. Safety is the job of the clusters' invariants.

Each trial begins after a random past, in which the members may have changed. So it asks the leader
who votes and what a quorum is.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from ...lang.trial import CannotTry, Trial
from ..raft import ELECTION_TIMEOUT_MS as TIMEOUT
from ..raft import HEARTBEAT_MS, AppendEntries, Id, Read, Role, Submit
from ..raft_snapshots import RaftSnapshots
from .joint_consensus import JointConsensus, Reconfigure
from .pipelining import Batch
from .transfer import TransferTo

PATIENCE = 40 * TIMEOUT
"""As long as a cluster gets to recover from faults."""


def _find_stable_leader(trial: Trial) -> tuple[Id, Any]:
    """Return the leader once all follow it, and have applied its log with an entry of its term."""

    def list_stable() -> list[Id]:
        nodes = trial.nodes
        return [
            s
            for s, leader in nodes.items()
            if leader.role == Role.LEADER and s in leader.voters() and leader.takes_requests()
            if leader.term_at(len(leader.log)) == leader.current_term
            if all(x.current_term == leader.current_term for x in nodes.values())
            if all(x.commit_index == len(leader.log) for x in nodes.values())
            if all(leader.match_index[x] == len(leader.log) for x in nodes if x != s)
            if not (isinstance(leader, JointConsensus) and leader.is_joint())
        ]

    def submit() -> None:
        for s, node in trial.nodes.items():
            if node.term_at(len(node.log)) != node.current_term:
                _submit(trial, s)

    trial.wait_for(list_stable, 10 * TIMEOUT, submit)
    trial.wait(HEARTBEAT_MS * 2)
    s = trial.pick(list_stable())
    return s, trial.nodes[s]


def _submit(trial: Trial, s: Id) -> None:
    trial.request(s, trial.pick(trial.requests(s, Submit)))


def _leads(node: Any, term: int) -> bool:
    return bool(node.role == Role.LEADER and node.current_term == term)


def _list_dispensable(trial: Trial, leader: Any) -> Iterator[Id]:
    """Yield each follower without which the others are still a quorum."""
    up = frozenset(trial.nodes)
    return (s for s in trial.nodes if s != leader.me and leader.is_commit_quorum(up - {s}))


def _links_of(s: Id) -> list[tuple[Id, Id]]:
    return [link for other in Id for link in ((s, other), (other, s))]


def _commits(trial: Trial, s: Id) -> bool:
    """Whether any server applies a further entry, while a client sends commands to each."""
    before = len(trial.nodes[s].log)

    def submit() -> None:
        for server in trial.nodes:
            _submit(trial, server)

    return trial.wait_for(
        lambda: any(x.commit_index > before for x in trial.nodes.values()), PATIENCE, submit
    )


def minority_deposes_nobody(trial: Trial) -> None:
    """A minority does not depose a healthy leader."""
    s, leader = _find_stable_leader(trial)
    term, other = leader.current_term, trial.pick(_list_dispensable(trial, leader))
    fault, links = trial.pick(
        [
            ("was cut off for a while", _links_of(other)),
            ("missed its messages for a while", [(s, other)]),
            ("restarted and missed its messages for a while", [(s, other)]),
        ]
    )
    trial.cut(links)
    if fault.startswith("restarted"):
        trial.restart(other)
    trial.wait(5 * TIMEOUT)
    trial.cut([])
    trial.wait(2 * TIMEOUT)
    trial.expect(_leads(leader, term), f"{s} lost the lead of term {term}, after {other} {fault}")


def leader_needs_quorum(trial: Trial) -> None:
    """A leader that hears no quorum steps down, and one that hears a quorum stays."""
    s, leader = _find_stable_leader(trial)
    term, others = leader.current_term, [x for x in trial.nodes if x != s]
    heard = trial.pick([[], *([x] for x in others)])
    trial.cut((x, s) for x in others if x not in heard)
    has_left = trial.wait_for(lambda: not _leads(leader, term), 5 * TIMEOUT)
    whom = f"only {heard[0]}" if heard else "nobody"
    if leader.is_commit_quorum(frozenset([s, *heard])):
        trial.expect(not has_left, f"{s} stepped down while it heard {whom}, which is a quorum")
    else:
        trial.expect(has_left, f"{s} still leads, although it has heard {whom} for 5 timeouts")


def transfer_succeeds(trial: Trial) -> None:
    """A transfer to a healthy server succeeds, and one that fails does not block the clients."""
    s, leader = _find_stable_leader(trial)
    allowed = trial.requests(s, TransferTo)
    request = trial.pick(x for x in allowed if x.server != s and x.server in leader.voters())
    to, term = request.server, leader.current_term
    if to not in trial.nodes or trial.pick([True, False, False]):
        if to in trial.nodes and to not in _list_dispensable(trial, leader):
            raise CannotTry
        trial.cut(_links_of(to))
        trial.request(s, request)
        blocked = f"no command is applied after a transfer to {to}, which is cut off"
        trial.expect(_commits(trial, s), blocked)
        return
    if is_behind := trial.pick([True, False]):
        _submit(trial, s)
    trial.request(s, request)

    def has_ended() -> bool:
        _submit(trial, s)  # clients go on
        return bool(trial.nodes[to].current_term > term)

    trial.wait_for(has_ended, TIMEOUT)
    has_won = trial.wait_for(lambda: _leads(trial.nodes[to], term + 1), TIMEOUT)
    state = "was one entry behind" if is_behind else "had the whole log"
    trial.expect(has_won, f"{s} was asked to transfer to {to}, which {state} and never led")


def every_server_reads(trial: Trial) -> None:
    """Every server answers a read, and the leader a write. A read adds no command to the log."""

    def call(s: Id, kind: type) -> bool:
        request: object = trial.pick(trial.requests(s, kind))
        trial.request(s, request)
        trial.wait_for(lambda: trial.has_replied(s), TIMEOUT)
        return trial.wait_for(
            lambda: trial.has_replied(s), PATIENCE, lambda: trial.request(s, request)
        )

    s = trial.pick(x for x, node in trial.nodes.items() if x in node.voters())
    trial.expect(call(s, Read), f"{s} answers no Read, although its client retries")
    s, leader = _find_stable_leader(trial)
    term, length = leader.current_term, len(leader.log)
    is_answered = call(reader := trial.pick(trial.nodes), Read)
    if _leads(leader, term):
        trial.expect(is_answered, f"{reader} answers no Read, although its client retries")
        trial.expect(len(leader.log) == length, f"a Read at {reader} took an entry of the log")
        trial.expect(call(s, Submit) or not _leads(leader, term), f"{s} answers no Submit")


def leader_reads_locally(trial: Trial) -> None:
    """A healthy leader answers a read without any message."""
    s, leader = _find_stable_leader(trial)
    if leader.has_handed_over:
        raise CannotTry
    read, term = trial.pick(trial.requests(s, Read)), leader.current_term

    def replies_at_once() -> bool:
        trial.request(s, read)
        return trial.has_replied(s)

    is_local = trial.wait_for(replies_at_once, 2 * TIMEOUT)
    trial.expect(is_local or not _leads(leader, term), f"{s} never answered a Read at once")


def entries_stream(trial: Trial) -> None:
    """A healthy follower gets new entries without a round trip between them, and each only once."""
    s, leader = _find_stable_leader(trial)
    other = trial.pick(x for x in trial.nodes if x != s)
    term, length, first = leader.current_term, len(leader.log), len(trial.sent)
    count = min(2, leader.window_size())
    trial.cut([(other, s)])
    for _ in range(count):
        _submit(trial, s)
        trial.wait(TIMEOUT // 10 + 1)  # so that no message overtakes another
    has_all = trial.wait_for(lambda: len(trial.nodes[other].log) >= length + count, TIMEOUT // 2)
    if isinstance(leader, RaftSnapshots) and leader.snapshot.index > length:
        raise CannotTry  # the others have committed the entries, and the leader has compacted them
    if _leads(leader, term) and len(leader.log) == length + count:
        trial.expect(has_all, f"{other} got no second entry before its reply reached {s}")
        copies = Counter(i for _, to, m in trial.sent[first:] if to == other for i in _indices(m))
        trial.expect(max(copies.values(), default=1) == 1, f"{s} sent {other} an entry twice")


def _indices(message: object) -> range:
    """Return those of the entries in a message."""
    match message:
        case Batch(header, entries):
            return range(header.prev_log_index + 1, header.prev_log_index + 1 + len(entries))
        case AppendEntries(prev_log_index=prev) if message.entry is not None:
            return range(prev + 1, prev + 2)
        case _:
            return range(0)


def follower_gets_snapshot(trial: Trial) -> None:
    """A follower that has missed compacted entries catches up, also through a restart."""
    s, leader = _find_stable_leader(trial)
    other = trial.pick(_list_dispensable(trial, leader))
    index = len(leader.log) + 1
    trial.cut(_links_of(other))
    _submit(trial, s)
    if not trial.wait_for(lambda: leader.snapshot.index >= index, 3 * TIMEOUT):
        raise CannotTry
    trial.cut([])
    if trial.pick([True, False]):
        trial.wait(trial.pick(range(2 * HEARTBEAT_MS)))
        trial.restart(trial.pick([s, other]))
    has_it = trial.wait_for(lambda: trial.nodes[other].commit_index >= index, PATIENCE)
    is_member = all(other in x.voters() for x in trial.nodes.values())
    trial.expect(has_it or not is_member, f"{other} never gets the snapshot at index {index}")


def change_completes(trial: Trial) -> None:
    """Every change that a leader takes is completed, also by the next leader."""
    s, leader = _find_stable_leader(trial)
    if len(trial.nodes) < len(Id):
        raise CannotTry
    allowed = (x for x in trial.requests(s, Reconfigure) if leader.may_reconfigure(x.voters))
    request = trial.pick(allowed)
    trial.request(s, request)

    def everywhere() -> bool:
        return all(x.voters() == request.voters for x in trial.nodes.values())

    trial.expect(
        trial.wait_for(everywhere, 2 * TIMEOUT), f"{s} allows a change, but does not make it"
    )
    if restarts := trial.pick([True, False]):
        trial.restart(s)

    def is_complete() -> bool:
        voters = (trial.nodes[x] for x in request.voters)
        return all(not x.is_joint() and not x.is_change_pending() for x in voters)

    def submit() -> None:
        """The next leader commits the last configuration only with an entry of its own."""
        for server, node in trial.nodes.items():
            if not node.is_joint():
                _submit(trial, server)

    after = f", after a restart of {s}" if restarts else ""
    has_ended = trial.wait_for(is_complete, PATIENCE, submit)
    trial.expect(has_ended, f"the cluster stays in the joint configuration{after}")
