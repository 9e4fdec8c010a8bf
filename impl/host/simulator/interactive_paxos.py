"""Single-decree Paxos in the manual's live cluster. The servers run the core unchanged.

The page draws a proposer in phase 1 as it draws a Raft candidate, and one in phase 2 as a leader.
"""

from __future__ import annotations

from dataclasses import fields
from typing import Any

from ...core import NodeId, TimerExpired
from ...paxos.single_decree import (
    Ballot,
    ProposerInPhase1,
    ProposerInPhase2,
    Refused,
    Retry,
    Server,
    Vote,
)
from ..key_value_store import decode_command
from .animation_frames import CLIENTS, EventFeedItem, Frame, MessageView, ServerView
from .operated_cluster import (
    PROFILE,
    SERVERS,
    Command,
    DecisionsWithMinimumMessageDelay,
    OperatedCluster,
)
from .paxos import PaxosProgram
from .simulator import SimulatedClient, SimulatedHost, Simulator

__all__ = ["InteractivePaxos"]

CORE_TICK_MS = 5
"""With this, a proposer's first timeout is longer than its two round trips."""


class SlowTimers(DecisionsWithMinimumMessageDelay):
    """Random decisions under which a tick of the core lasts several milliseconds."""

    def choose_timeout(self, node: NodeId, least: int, most: int) -> int:
        return super().choose_timeout(node, CORE_TICK_MS * least, CORE_TICK_MS * most)


class CountingPaxos(PaxosProgram):
    """Counts the safety checks, and numbers its servers from 1."""

    def __init__(self) -> None:
        super().__init__(SERVERS)
        self.nodes = tuple(range(1, SERVERS + 1))
        self.checks = {"agreement": 0, "validity": 0, "promise_monotone": 0}

    def delivered(self, host: SimulatedHost, value: Any) -> None:
        self.checks["agreement"] += 1
        self.checks["validity"] += 1
        super().delivered(host, value)

    def watch(self, time: int, node: NodeId, before: Server, after: Server) -> None:
        self.checks["promise_monotone"] += 1
        super().watch(time, node, before, after)


class InteractivePaxos(OperatedCluster):
    """Five Paxos servers. Unless it ``backs_off``, a proposer times out as soon as it is outbid, so
    that two proposers duel."""

    def __init__(self, seed: int, *, backs_off: bool) -> None:
        self.paxos, self.backs_off = CountingPaxos(), backs_off
        super().__init__(self.paxos, SlowTimers(seed, PROFILE))

    def attempt(self, client: SimulatedClient) -> None:
        """A client asks only one server, so the operator decides which servers propose."""
        if not client.attempts:
            super().attempt(client)

    def answered(self, client: SimulatedClient, number: int, ok: bool, what: Any) -> None:
        """The journal names the chosen value, which need not be this client's."""
        self.notices.append(EventFeedItem("answered", CLIENTS, what[0]))
        Simulator.answered(self, client, number, ok, what)

    def run_command_and_due_events(self, command: Command | None) -> None:
        """Also report each new ballot, proposal and learned value."""
        before: list[Server] = [host.core for host in self.hosts.values()]
        super().run_command_and_due_events(command)
        for old, host in zip(before, self.hosts.values(), strict=True):
            if not self.backs_off and _is_outbid(host.core):
                self.expire_timer(host)
            new: Server = host.core
            if new.durable.round != old.durable.round:
                self.notices.append(EventFeedItem("candidate", host.node, new.durable.round))
            elif isinstance(new.leading, ProposerInPhase2) and new.leading != old.leading:
                self.notices.append(EventFeedItem("leader", host.node, _number(new.leading.value)))
            if new.chosen is not None and old.chosen is None:
                self.notices.append(EventFeedItem("learned", host.node, _number(new.chosen)))

    def expire_timer(self, host: SimulatedHost) -> None:
        host.give(TimerExpired(Retry(), host.now()))

    def round_of(self, host: SimulatedHost) -> int:
        core: Server = host.core
        return 0 if core.durable.promised is None else core.durable.promised.round

    def build_frame(self) -> Frame:
        servers = [self.build_server_view(host) for host in self.hosts.values()]
        notices, checks = list(self.notices), dict(self.paxos.checks)
        return Frame(self.time, servers, 0, self.list_messages(), notices, checks, self.failure)

    def build_server_view(self, host: SimulatedHost) -> ServerView:
        core: Server = host.core
        promised, vote = core.durable.promised, core.durable.vote
        timer = self.pending.get(host.timers.get(Retry(), 0))
        role = "follower" if core.leading is None else "leader"
        promises: list[NodeId] = []
        if isinstance(core.leading, ProposerInPhase1):
            role, promises = "candidate", sorted(core.leading.promised_by)
        return ServerView(
            role="crashed" if host.down else role,
            term=self.round_of(host),
            voted_for=None if promised is None else promised.leader,
            votes=promises,
            commit=0,
            log=[] if vote is None else [(vote.ballot.round, _number(vote.value))],
            timer=None if timer is None or core.chosen is not None else timer[:2],
            partitioned=host.node in self.partitioned,
            chosen=None if core.chosen is None else _number(core.chosen),
        )

    def describe_message(
        self, event_id: int, source: NodeId, dest: NodeId, sent: int, due: int, message: Any
    ) -> MessageView:
        text = ", ".join(f"{x.name}={_show(getattr(message, x.name))}" for x in fields(message))
        name, refusal = type(message).__name__, isinstance(message, Refused)
        return MessageView(event_id, source, dest, sent, due, name, text, refusal=refusal)


def _is_outbid(core: Server) -> bool:
    """Whether a proposer's ballot was refused, or its own acceptor has joined a higher one."""
    promised, leading = core.durable.promised, core.leading
    is_proposing = core.wanted is not None and core.chosen is None
    return is_proposing and (
        leading is None or (promised is not None and promised > leading.ballot)
    )


def _number(value: bytes) -> int:
    """Each client proposes its own number."""
    return decode_command(value)[0]


def _show(field: Ballot | Vote | bytes | None) -> str:
    if isinstance(field, Ballot):
        return f"{field.round}.{field.leader}"
    if isinstance(field, Vote):
        return f"{_show(field.value)} in {_show(field.ballot)}"
    return "none" if field is None else str(_number(field))
