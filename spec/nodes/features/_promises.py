"""What each feature is for, as a trial on a clock. Safety is the job of the clusters' invariants.

Each trial begins after a random past, in which the members may have changed. It reads who votes
from the leader's log, and not from a method that a variant may have got wrong. A variant may have
quorums of its own, so each verdict must be right for any quorum system. Meanwhile clients send any
of the features' requests that leave the promise due, and those of the variant's own that act as a
command. Its others are only in the past, since they may rightly undo what a trial waits for.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Sequence
from itertools import combinations
from typing import Any

from ...lang.trial import CannotTry, Trial
from ..raft import ELECTION_TIMEOUT_MS as TIMEOUT
from ..raft import HEARTBEAT_MS, AppendEntries, Id, Raft, Read, Role, Submit
from ..raft_members import AddServer, Configuration, RaftMembers, RemoveServer
from ..raft_snapshots import RaftSnapshots
from .joint_consensus import Joint, Reconfigure
from .pipelining import Batch
from .transfer import Transfer, TransferTo

CALLS = Submit, Read
OPERATIONS = AddServer, RemoveServer, Reconfigure, TransferTo
PATIENCE = 40 * TIMEOUT
"""As long as a cluster gets to recover from faults."""


def _last_configuration(node: Any) -> Configuration | None:
    return next((x for x in reversed(node.log) if isinstance(x, Configuration)), None)


def _voters(node: Any) -> frozenset[Id]:
    if (last := _last_configuration(node)) is not None:
        return last.voters
    return node.first_voters() if isinstance(node, RaftMembers) else frozenset(Id)


def _is_joint(node: Any) -> bool:
    return isinstance(_last_configuration(node), Joint)


def _judge_quorum(node: Any, servers: Collection[Id]) -> set[bool]:
    """Return the answers of the base and of the variant to whether these servers can commit."""
    group, last = frozenset(servers), _last_configuration(node)
    if isinstance(node, RaftMembers):
        sets = [_voters(node), last.old] if isinstance(last, Joint) else [_voters(node)]
        is_quorum = all(2 * len(group & x) > len(x) for x in sets)
    else:
        is_quorum = Raft.is_commit_quorum(node, group)
    return {is_quorum, node.is_commit_quorum(group)}


def _has_own_entry(node: Any) -> bool:
    return bool(node.log and node.log[-1].term == node.current_term)


def _find_leader(trial: Trial, *, is_settled: bool = True) -> tuple[Id, Any]:
    """Return the leader once all follow it, and have its log. If it ``is_settled``, they have also
    applied that log with an entry of its term."""

    def is_followed(s: Id, leader: Any) -> bool:
        nodes, length = trial.nodes, len(leader.log)
        has_applied = all(x.commit_index == length for x in nodes.values())
        return (
            leader.role == Role.LEADER
            and s in _voters(leader)
            and not (isinstance(leader, Transfer) and leader.successor is not None)
            and all(x.current_term == leader.current_term for x in nodes.values())
            and all(leader.match_index[x] == length for x in nodes if x != s)
            and (not is_settled or (has_applied and _has_own_entry(leader)))
            and not _is_joint(leader)
        )

    def list_followed() -> list[Id]:
        return [s for s, node in trial.nodes.items() if is_followed(s, node)]

    def submit() -> None:
        for s, node in trial.nodes.items():
            if is_settled and not _has_own_entry(node):
                _submit(trial, s)

    trial.wait_for(list_followed, 10 * TIMEOUT, submit)
    trial.wait(HEARTBEAT_MS * 2)
    s = trial.pick(list_followed())
    return s, trial.nodes[s]


def _find_old_or_new_leader(trial: Trial) -> tuple[Id, Any]:
    """A new one has had no request in its term."""
    s, leader = _find_leader(trial)
    if trial.pick([True, False]):
        return s, leader
    trial.restart(s)
    return _find_leader(trial, is_settled=False)


def _list_own_commands(trial: Trial, s: Id) -> list[object]:
    """Draw a request of the variant's own, and return it if it acts as a command: in a copy of the
    cluster it adds an entry, and the leader goes on with the same members."""
    if not (own := [x for x in trial.requests(s, object) if not isinstance(x, CALLS + OPERATIONS)]):
        return []
    kind = trial.pick(dict.fromkeys(map(type, own)))
    request, copy = trial.pick(x for x in own if type(x) is kind), trial.fork()
    leader = copy.nodes[s]
    term, length, members = leader.current_term, len(leader.log), _last_configuration(leader)
    copy.request(s, request)
    has_added = len(leader.log) > length
    _submit(copy, s)
    copy.wait(2 * TIMEOUT)
    goes_on = _leads(leader, term) and leader.commit_index > length + 1
    return [request] if has_added and goes_on and _last_configuration(leader) == members else []


def _allow(
    trial: Trial, s: Id, spared: Collection[Id] = (), cut_off: Collection[Id] = (), but: Any = ()
) -> Callable[[object], bool]:
    """Return a filter for a load of all requests ``but`` some classes. No change of members removes
    the leader or a ``spared`` server, or weakens the healthy servers against the others."""
    own, healthy = _list_own_commands(trial, s), frozenset(trial.nodes).difference(cut_off)
    staying = {s, *spared} if len(healthy) == len(Id) else healthy

    def allows(request: object) -> bool:
        match request:
            case AddServer(server) | TransferTo(server):
                return server in healthy
            case RemoveServer(server):
                return server not in staying
            case Reconfigure(new):
                old = _voters(trial.nodes[s])
                return new - old <= healthy and (old - new).isdisjoint(staying)
            case _:
                return isinstance(request, CALLS) or request in own

    return lambda x: not isinstance(x, but) and allows(x)


def _perhaps_begin_change(trial: Trial, s: Id, *spared: Id) -> None:
    """Ask a leader for a change of members in which it stays, as do the ``spared`` voters."""
    staying = _voters(trial.nodes[s]) & {s, *spared}
    changes = [
        *(x for x in trial.requests(s, Reconfigure) if staying <= x.voters),
        *(x for x in trial.requests(s, RemoveServer) if x.server not in staying),
        *trial.requests(s, AddServer),
    ]
    if changes and len(trial.nodes) == len(Id) and trial.pick([True, False]):
        trial.request(s, trial.pick(changes))


def _perhaps_begin_lost_transfer(trial: Trial, s: Id, spared: Id) -> list[Id]:
    """Cut off a follower that a leader can do without, ask for a transfer to it, and return it."""
    transfers = [x for x in trial.requests(s, TransferTo) if x.server != spared]
    minorities = _list_minorities(trial, trial.nodes[s]) if transfers else []
    transfers = [x for x in transfers if (x.server,) in minorities]
    if len(transfers) > 0 and trial.pick([True, False]):
        transfer = trial.pick(transfers)
        trial.cut(_links_of(transfer.server))
        trial.request(s, transfer)
        return [transfer.server]
    return []


def _submit(trial: Trial, s: Id) -> None:
    trial.request(s, trial.pick(trial.requests(s, Submit)))


def _leads(node: Any, term: int) -> bool:
    return bool(node.role == Role.LEADER and node.current_term == term)


def _list_minorities(trial: Trial, leader: Any, *, needed: bool = False) -> list[tuple[Id, ...]]:
    """Return each set of followers that can elect nobody, and without which a quorum is left. With
    ``needed``, add those that the base can do without, although the variant's commits cannot."""
    followers = [s for s in trial.nodes if s != leader.me]
    groups = (x for size in range(1, len(trial.nodes)) for x in combinations(followers, size))
    rest = frozenset(trial.nodes).difference
    spare = (x for x in groups if any(_judge_quorum(leader, rest(x))))
    spare = (x for x in spare if needed or leader.is_commit_quorum(rest(x)))
    return [x for x in spare if not leader.is_election_quorum(frozenset(x))]


def _links_of(*side: Id) -> list[tuple[Id, Id]]:
    return [(a, b) for a in Id for b in Id if (a in side) != (b in side)]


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
    s, leader = _find_leader(trial)
    term, others = leader.current_term, trial.pick(_list_minorities(trial, leader, needed=True))
    is_needed = others not in _list_minorities(trial, leader)
    faults = [
        ("had been cut off for a while", _links_of(*others)),
        ("had missed its messages for a while", [(s, x) for x in others]),
        ("had restarted and missed its messages for a while", [(s, x) for x in others]),
    ]
    fault, links = faults[0] if is_needed else trial.pick(faults)
    trial.load(trial.nodes, _allow(trial, s, cut_off=others, but=TransferTo))
    trial.cut(links)
    if "restarted" in fault:
        for other in others:
            trial.restart(other)
    trial.wait(5 * TIMEOUT)
    # A leader that cannot commit may step down by itself, but no later term may force it to.
    may_leave = is_needed and all(trial.nodes[x].current_term == term for x in others)
    trial.cut([])
    trial.wait(2 * TIMEOUT)
    lost = f"{s} lost the lead of term {term}, after {_name(others)} {fault}"
    trial.expect(_leads(leader, term) or may_leave, lost)


def _name(servers: Collection[Id]) -> str:
    return " and ".join(map(str, servers)) or "nobody"


def leader_needs_quorum(trial: Trial) -> None:
    """A leader that hears no quorum steps down, and one that hears a quorum stays."""
    s, leader = _find_old_or_new_leader(trial)
    term, others = leader.current_term, [x for x in trial.nodes if x != s]
    enough = sum(not all(_judge_quorum(leader, [s, *others[:n]])) for n in range(len(others)))
    heard = trial.pick(combinations(others, trial.pick(range(max(enough, len(Id) // 2) + 1))))
    unheard = [x for x in others if x not in heard]
    trial.load(trial.nodes, _allow(trial, s, cut_off=unheard, but=TransferTo))
    trial.cut((x, s) for x in unheard)
    _perhaps_begin_change(trial, s)
    answers = _judge_quorum(leader, [s, *heard])
    is_quorum, length = all(answers), len(leader.log)
    if len(answers) > 1:  # the variant has its own quorums, so a copy shows whether it can commit
        _submit(copy := trial.fork(), s)
        is_quorum = copy.wait_for(lambda: copy.nodes[s].commit_index > length, 2 * TIMEOUT)
    has_left = trial.wait_for(lambda: not _leads(leader, term), 5 * TIMEOUT)
    if answers != _judge_quorum(leader, [s, *heard]):
        raise CannotTry  # the members have changed
    if is_quorum and any(x.current_term > term for x in trial.nodes.values()):
        raise CannotTry  # a removed server may depose it, which only pre-vote promises to prevent
    whom = f"only {_name(heard)}" if heard else "nobody"
    if is_quorum:
        trial.expect(not has_left, f"{s} stepped down while it heard {whom}, which is a quorum")
    else:
        trial.expect(has_left, f"{s} still leads, although it has heard {whom} for 5 timeouts")


def transfer_succeeds(trial: Trial) -> None:
    """A transfer to a healthy server succeeds, and one that fails does not block the clients."""
    s, leader = _find_old_or_new_leader(trial)
    own = _list_own_commands(trial, s)
    if not (is_cut_off := trial.pick([True, False, False, False])):
        _perhaps_begin_change(trial, s)
    allowed = trial.requests(s, TransferTo)
    request = trial.pick(x for x in allowed if x.server != s and x.server in _voters(leader))
    to, term = request.server, leader.current_term
    if to not in trial.nodes or is_cut_off:
        trial.load(trial.nodes, _allow(trial, s, cut_off=[to], but=TransferTo))
        trial.cut(_links_of(to))
        trial.request(s, request)
        if to in trial.nodes and (to,) not in _list_minorities(trial, leader):
            trial.wait(2 * TIMEOUT)  # the transfer fails, but the others need that server
            trial.cut([])
        blocked = f"no command is applied after a transfer to {to}, which is cut off"
        trial.expect(_commits(trial, s), blocked)
        return
    trial.load(trial.nodes, _allow(trial, s, [to], but=TransferTo))
    if trial.pick([True, False, False]):
        for _ in range(trial.pick([1, 2])):  # more round trips might outlast the transfer's timer
            _submit(trial, s)
    state = "had the whole log" if leader.match_index[to] == len(leader.log) else "was behind"
    trial.request(s, request)
    kinds = Submit, Read, Reconfigure, AddServer
    removals = [x for x in trial.requests(s, RemoveServer) if x.server not in (s, to)]
    others: list[Sequence[object]] = [*(trial.requests(s, x) for x in kinds), removals, own]

    def has_ended() -> bool:
        for requests in filter(None, others):
            trial.request(s, trial.pick(requests))
        return bool(trial.nodes[to].current_term > term)

    trial.wait_for(has_ended, TIMEOUT)
    has_won = trial.wait_for(lambda: _leads(trial.nodes[to], term + 1), TIMEOUT)
    failed = f"{s} was asked to transfer to {to}, which {state} and never led"
    trial.expect(has_won, f"{failed}, while other requests went on")


def every_server_reads(trial: Trial) -> None:
    """Every server answers a read, and the leader a write. A read adds no command to the log."""

    def call(s: Id, kind: type) -> bool:
        request: object = trial.pick(trial.requests(s, kind))
        trial.request(s, request)
        return trial.wait_for(lambda: trial.has_replied(s), TIMEOUT) or trial.wait_for(
            lambda: trial.has_replied(s), PATIENCE, lambda: trial.request(s, request)
        )

    s = trial.pick(x for x, node in trial.nodes.items() if x in _voters(node))
    if all(s in _voters(x) for x in trial.nodes.values()):
        trial.expect(call(s, Read), f"{s} answers no Read, although its client retries")
    s, leader = _find_old_or_new_leader(trial)
    term, reader = leader.current_term, trial.pick(trial.nodes)
    if reader != s and _has_own_entry(leader) and trial.pick([True, False]):
        trial.cut([(s, reader)])  # so the reader must catch up first
        _submit(trial, s)
        trial.wait(TIMEOUT // 2)
        trial.cut([])
    lost = _perhaps_begin_lost_transfer(trial, s, reader)
    length = len(leader.log) + (not _has_own_entry(leader))  # a new leader needs a no-op
    only_reads = trial.pick([True, False])  # so that no other request explains a new entry
    allows = _allow(trial, s, [reader], lost, but=TransferTo)
    clients = [x for x in trial.nodes if x != reader]  # a server answers only its latest request
    trial.load(clients, (lambda x: isinstance(x, Read)) if only_reads else allows)
    if not (only_reads or lost):
        _perhaps_begin_change(trial, s, reader)
    trial.request(reader, trial.pick(trial.requests(reader, Read)))
    if not (only_reads or lost) and reader != s:
        trial.wait(trial.pick([1, 2, 4, TIMEOUT // 10]))  # the read is under way at some delay
        _perhaps_begin_change(trial, s, reader)
    is_answered = trial.wait_for(lambda: trial.has_replied(reader), PATIENCE)
    trial.load([], allows)
    if _leads(leader, term):
        trial.expect(is_answered, f"{reader} does not answer a Read, although {s} leads all along")
        took = f"a Read at {reader} took an entry of the log"
        trial.expect(len(leader.log) <= length or not only_reads, took)
        trial.expect(call(s, Submit) or not _leads(leader, term), f"{s} answers no Submit")


def applied_everywhere(trial: Trial) -> None:
    """Every server applies a committed entry, also if the leader changes and no command follows."""
    s, leader = _find_leader(trial)
    index = len(leader.log) + 1
    trial.load(trial.nodes, _allow(trial, s, spared=trial.nodes))
    _submit(trial, s)
    if not trial.wait_for(lambda: leader.commit_index >= index, TIMEOUT):
        raise CannotTry
    restarted = trial.pick([[], [s], [*trial.nodes]])
    for server in restarted:
        trial.restart(server)
    trial.wait_for(lambda: all(x.commit_index >= index for x in trial.nodes.values()), PATIENCE)
    lacking = [s for s, x in trial.nodes.items() if x.commit_index < index and s in trial.members]
    happened = f"{s} applied entry {index}, {_name(restarted)} restarted"
    trial.expect(not lacking, f"{happened}, and it is never applied at {_name(lacking)}")


def leader_reads_locally(trial: Trial) -> None:
    """A healthy leader answers a read without any message."""
    s, leader = _find_leader(trial)
    if leader.has_handed_over:  # that ends the lease, but only for this term
        term = leader.current_term
        trial.cut(_links_of(s))
        trial.wait_for(lambda: any(x.current_term > term for x in trial.nodes.values()), PATIENCE)
        trial.cut([])
        s, leader = _find_leader(trial)
        if leader.current_term == term:
            raise CannotTry
    read, term = trial.pick(trial.requests(s, Read)), leader.current_term
    trial.load(trial.nodes, _allow(trial, s, but=TransferTo))

    def replies_at_once() -> bool:
        trial.request(s, read)
        return trial.has_replied(s)

    is_local = trial.wait_for(replies_at_once, 2 * TIMEOUT)
    trial.expect(is_local or not _leads(leader, term), f"{s} never answered a Read at once")


def entries_stream(trial: Trial) -> None:
    """A healthy follower gets new entries without a round trip between them, and each only once."""
    s, leader = _find_leader(trial)
    other = trial.pick(x for x in trial.nodes if x != s)
    term, length, first = leader.current_term, len(leader.log), len(trial.sent)
    count = 2
    trial.cut([(other, s)])
    trial.load(trial.nodes, lambda x: isinstance(x, Read))  # other entries would fill the window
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
    s, leader = _find_leader(trial)
    other = trial.pick(trial.pick(_list_minorities(trial, leader)))
    index, allows = len(leader.log) + 1, _allow(trial, s, spared=[other])
    trial.cut(_links_of(other))
    _submit(trial, s)
    if not trial.wait_for(lambda: leader.snapshot.index >= index, 3 * TIMEOUT):
        raise CannotTry
    trial.cut([])
    trial.load(trial.nodes, allows)
    if trial.pick([True, False]):
        trial.wait(trial.pick(range(2 * HEARTBEAT_MS)))
        trial.restart(trial.pick([s, other]))

    def has_caught_up() -> bool:
        """A new leader may have the entry, and not know that it is committed."""
        node, nodes = trial.nodes[other], trial.nodes.values()
        known = max((x.commit_index for x in nodes if x.role == Role.LEADER), default=index)
        return len(node.log) >= index and node.commit_index >= min(index, known)

    has_it = trial.wait_for(has_caught_up, PATIENCE) or other not in trial.members
    trial.expect(has_it, f"{other} never gets the snapshot at index {index}")


def change_completes(trial: Trial) -> None:
    """Every change that a leader takes is completed, also by the next leader."""
    s, leader = _find_leader(trial)
    if len(trial.nodes) < len(Id):
        raise CannotTry
    request = trial.pick(
        x for x in trial.requests(s, Reconfigure) if x.voters not in (frozenset(), _voters(leader))
    )
    # A further change would replace this one, and the transfers follow below.
    trial.load(trial.nodes, _allow(trial, s, but=OPERATIONS))
    is_allowed = leader.may_reconfigure(request.voters)
    trial.request(s, request)
    if not is_allowed and _voters(leader) != request.voters:
        raise CannotTry("a change that `may_reconfigure` refuses, although its base allows it")
    is_made = trial.wait_for(
        lambda: all(_voters(x) == request.voters for x in trial.nodes.values()), 2 * TIMEOUT
    )
    trial.expect(is_made, f"{s} allows a change, but does not make it")
    transfers = [x for x in trial.requests(s, TransferTo) if x.server in request.voters]
    after = trial.pick(["", "a restart", *(("a transfer", "a lost transfer") if transfers else ())])
    if after == "a restart":
        trial.restart(s)
    elif after:
        transfer = trial.pick(transfers)
        trial.request(s, transfer)
        if after == "a lost transfer":
            trial.cut([(s, transfer.server)])
            trial.wait_for(lambda: leader.successor is None, 2 * TIMEOUT)
            trial.cut([])

    def is_complete(node: Any) -> bool:
        is_pending = any(isinstance(x, Configuration) for x in node.log[node.commit_index :])
        return not _is_joint(node) and not is_pending

    def submit() -> None:
        """The next leader commits the last configuration only with an entry of its own."""
        for server, node in trial.nodes.items():
            if not _is_joint(node):
                _submit(trial, server)

    has_ended = trial.wait_for(
        lambda: all(is_complete(trial.nodes[x]) for x in request.voters), PATIENCE, submit
    )
    stays = "the cluster stays in the joint configuration"
    trial.expect(has_ended, f"{stays}, after {after} of {s}" if after else stays)
