"""Validate a simulated run of Multi-Paxos, with compaction, against ``paxos.reconfiguration``.

The specification's actions run as plain Python on one state. They scan all messages ever sent, so
each is given only those that it reads: the messages of its ballot and slot, the ballot's proposals,
and the promises that report a vote.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Any

from ....spec.lang import Set
from ....spec.lang.protocol import Disabled
from ....spec.paxos import reconfiguration as text
from ....spec.paxos.multi import Slot
from ....spec.paxos.single_decree import Prepare
from ...core import Receive, Send
from ...host.observed import Observed
from ...host.simulator.multi_paxos import MultiPaxosProgram
from ...host.simulator.results import Violation
from ...paxos.ballot import Ballot
from ...paxos.multi import messages as said
from ...paxos.multi.server import Server
from ..recorded_runs import Started
from ..refinement import Packet
from .multi import CompletingChanges, MultiPaxosSimulationRefinement

__all__ = ["validate_multi_paxos_run"]


def validate_multi_paxos_run(
    program: MultiPaxosProgram, recorded: Sequence[Observed | Started]
) -> tuple[str, Counter[str]]:
    """Return the specification that explains a run, and its actions. **Errors** Violation."""
    steps = [x for x in recorded if isinstance(x, Observed)]
    sent = [e.message for x in steps for e in x.effects if isinstance(e, Send)]
    accepts = {m for m in sent if isinstance(m, said.Accept)}
    window = program.options.window
    mapping = MultiPaxosSimulationRefinement(
        len(program.nodes),
        founders=program.founders,
        rounds=max((m.ballot.round for m in sent if isinstance(m, said.Prepare)), default=1),
        slots=max((m.slot for m in accepts), default=0) + window,
        window=window,
        commands=len({m.entry for m in accepts}) + 1,
    )
    known: dict[tuple[Slot, Slot], bool] = {}

    class Memoised(CompletingChanges, text.Compacting):
        def takes_effect(self, t: Slot, s: Slot) -> bool:
            if (t, s) not in known:
                known[t, s] = super().takes_effect(t, s)
            return known[t, s]

        def is_change(self, n: text.Server, s: Slot) -> bool:
            return isinstance(self.executed[n, s], text.Reconfigure)

    spec = mapping.spec
    (initial,) = spec.initial_states()
    fields = spec.field_values(initial)
    with spec.execution.universe:
        replay = _Replay(mapping, Memoised(**fields, snapshots=Set()))
        for x in recorded:
            try:
                if isinstance(x, Observed):
                    replay.follow(x)
                else:
                    replay.compare(x.core)
            except Violation as error:
                did = f"handles {x.given} at tick {x.time}" if isinstance(x, Observed) else "starts"
                raise Violation(f"server {x.node} {did}, and {error}") from None
    return "paxos.reconfiguration", replay.taken


class _Replay:
    def __init__(self, mapping: MultiPaxosSimulationRefinement, state: text.Compacting) -> None:
        self.mapping, self.state = mapping, state
        self.taken: Counter[str] = Counter()
        self.of_ballot: defaultdict[object, set[Any]] = defaultdict(set)
        self.of_slot: defaultdict[object, set[Any]] = defaultdict(set)
        self.proposed: defaultdict[int, dict[Ballot, said.Entry]] = defaultdict(dict)
        self.chosen: dict[int, said.Entry] = {}
        self.announced: Counter[Ballot] = Counter()
        self.compared_groups: set[tuple[int, said.Groups]] = set()

    def take(self, ballot: Ballot, slot: int | None, name: str, *arguments: object) -> bool:
        """Take an action of this ballot and slot, if it is enabled."""
        b = self.mapping.ballot[ballot]
        seen = self.of_ballot[b] | self.of_slot[b, self.mapping.slot.get(slot or 0)]
        self.state.sent = Set(seen)
        try:
            getattr(self.state, name)(*arguments)
        except Disabled:
            return False
        self.taken[name] += 1
        for m in set(self.state.sent) - seen:
            if isinstance(m, text.Accepted) or (isinstance(m, text.Promise) and m.vote is None):
                self.of_slot[b, m.slot].add(m)
            else:
                self.of_ballot[b].add(m)
        return True

    def proposal(self, ballot: Ballot, slot: int, entry: said.Entry) -> text.Accept:
        to = self.mapping
        return text.Accept(to.ballot[ballot], to.slot[slot], to.to_spec_entry(entry))

    def follow(self, x: Observed) -> None:
        """Take the actions of one step in the server's order: vote, execute, then the rest."""
        sent = dict.fromkeys(e.message for e in x.effects if isinstance(e, Send))
        n, after = self.mapping.server[x.node], x.after
        for m in sent:
            if isinstance(m, said.Accepted):
                entry = self.proposed[m.slot].get(m.ballot)
                accept = entry and self.proposal(m.ballot, m.slot, entry)
                _require(accept and self.take(m.ballot, m.slot, "accept", n, accept), "sends", m)
        through = after.durable.snapshot.through
        if through != x.before.durable.snapshot.through:
            self.follow_snapshot(x, through)
        known = max(x.before.last_executed_slot, through)
        for slot, entry in enumerate(after.durable.chosen[known - through :], known + 1):
            ballots = [(b, e) for b, e in self.proposed[slot].items() if e == entry]
            done = (self.take(b, slot, "execute", n, self.proposal(b, slot, e)) for b, e in ballots)
            _require(any(done), f"executes in slot {slot}", entry)
            self.chosen.setdefault(slot, ballots[0][1])
        if after.leading and (
            not x.before.leading or x.before.leading.ballot != after.leading.ballot
        ):
            ballot = after.leading.ballot
            started = self.take(ballot, None, "prepare", n, self.mapping.ballot[ballot])
            _require(started, "starts", ballot)
        for m in sent:
            _require(self.explains(x.node, m), "sends", m)
        if sent or after.durable is not x.before.durable or after.groups is not x.before.groups:
            self.compare(after)

    def follow_snapshot(self, x: Observed, through: int) -> None:
        """Take a snapshot, after installing it if it was received."""
        to = self.mapping
        n, s, ballot = to.server[x.node], to.slot[through], to.ballots[0]  # no message is read
        if isinstance(x.given, Receive):
            installed = self.take(ballot, None, "install", n, to.server[x.given.sender], s)
            _require(installed, "installs a snapshot through slot", through)
        _require(self.take(ballot, None, "compact", n, s), "compacts through slot", through)

    def explains(self, node: int, m: said.Message) -> bool:
        """Take the action that sends a message, and check what it says is chosen."""
        match m:
            case said.Promise():
                b = self.mapping.ballot[m.ballot]
                told = self.mapping.message(Packet(node, m.ballot.leader, m)) or ()
                return (
                    self.take(m.ballot, None, "promise", self.mapping.server[node], Prepare(b))
                    and all(x in self.state.sent for x in told)
                    and self.are_chosen(m.through - len(m.chosen) + 1, m.chosen)
                )
            case said.Accept():
                return self.propose(m) and self.may_announce(m.ballot, m.through)
            case said.Heartbeat():
                return self.may_announce(m.ballot, m.through)
            case said.Chosen():
                return self.are_chosen(m.start, m.entries)
            case _:
                return True

    def propose(self, m: said.Accept) -> bool:
        if m.ballot in self.proposed[m.slot]:
            return self.proposed[m.slot][m.ballot] == m.entry
        self.proposed[m.slot][m.ballot] = m.entry
        accept = self.proposal(m.ballot, m.slot, m.entry)
        self.state.sent = Set(self.of_ballot[accept.ballot])
        candidates = list(self.mapping.candidate_actions_for_proposal(accept, self.state))
        return any(self.take(m.ballot, m.slot, name, *given) for name, given in candidates)

    def are_chosen(self, start: int, entries: Iterable[said.Entry]) -> bool:
        return all(self.chosen.get(slot) == entry for slot, entry in enumerate(entries, start))

    def may_announce(self, ballot: Ballot, through: int) -> bool:
        """Whether all proposals of a ballot up to a slot are chosen."""
        slots = range(self.announced[ballot] + 1, through + 1)
        self.announced[ballot] = through
        return all(self.proposed[s].get(ballot) in (None, self.chosen.get(s)) for s in slots)

    def compare(self, core: Server) -> None:
        """Compare a server's promise, votes, entries and last known group with the state."""
        to, state, n = self.mapping, self.state, self.mapping.server[core.me]
        durable, last = core.durable, core.last_executed_slot
        promised = durable.promised and to.ballot[durable.promised]
        _require(state.promised[n] == promised, "has promised", durable.promised)
        votes = {to.slot[slot]: to.to_spec_vote(vote) for slot, vote in durable.votes}
        slots = (to.slot[slot] for slot in range(last + 1, len(to.slot) + 1))
        _require(all(state.vote[n, s] == votes.get(s) for s in slots), "has the votes", votes)
        kept = self.are_chosen(durable.snapshot.through + 1, durable.chosen)
        _require(kept and state.executed[n, to.slot[last + 1]] is None, "has executed", last)
        if (last, core.groups) not in self.compared_groups:
            self.compared_groups.add((last, core.groups))
            for slot in (last + 1, last + core.options.window):
                group = {to.server[x] for x in core.acceptors_for_slot(slot)}
                _require(state.group(n, to.slot[slot]) == group, "has the groups", core.groups)


def _require(allowed: object, verb: str, what: object) -> None:
    if not allowed:
        raise Violation(f"{verb} {what}, which paxos.reconfiguration does not allow")
