"""The refinement mappings for Raft with membership changes, to :mod:`spec.raft.membership_single`
and :mod:`spec.raft.membership_joint`, with pipelining (:mod:`spec.raft.pipelining`).

In the specification a leader remembers the match index of every server, but the implementation
tracks only members. So the specification is varied to have leaders forget the others.

Two things are not covered. In the specification every server outside the configuration is a
learner, so adding one is no change. And a cluster of one server does too much in a single step.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Sequence
from typing import ClassVar

from ....spec.lang import Model, action, any_set
from ....spec.raft import membership as text
from ....spec.raft.election import Quorum, Server, Term
from ....spec.raft.membership_joint import JointConsensus
from ....spec.raft.membership_single import SingleServerChange
from ....spec.raft.pipelining import Pipelining
from ....spec.raft.replication import Raft, Value
from ...core import NodeId
from ...raft import log, records, requests, server
from ...raft.configuration import Configuration
from ...raft.restart import recovered
from ..cluster_transition_system import ServerInputEvent
from ..specification_oracle import Action
from .pipelining import PipeliningRefinement
from .replication import Message

__all__ = ["JointConsensusRefinement", "SingleServerChangeRefinement"]

Group = tuple[NodeId, ...]


class SpecForgettingNonMembers(text.Reconfigurable, Pipelining):
    """The specification with leaders that forget the progress of non-members."""

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        for r in Server:
            if r not in self.voters(self.log[s]):
                self.next_index[s, r] = 1

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        for r in Server:
            if r not in self.voters(self.log[s]):
                self.next_index[s, r] = 1
                self.match_index[s, r] = 0


class SingleServerChangeSpec(SingleServerChange, SpecForgettingNonMembers):
    """One server at a time."""


class JointConsensusSpec(JointConsensus, SpecForgettingNonMembers):
    """From any configuration to any other."""


class MembershipChangeRefinement(PipeliningRefinement, ABC):
    """A cluster of founders that may become any of ``groups``. In each term ``changes`` changes are
    requested, whether they are allowed or not."""

    def __init__(
        self,
        founders: Group = (0, 1),
        groups: Sequence[Group] = ((0, 1, 2),),
        terms: int = 1,
        changes: int = 1,
        crashes: int = 0,
    ) -> None:
        self.groups = tuple(dict.fromkeys((founders, *groups)))
        self.changes = changes
        self.founders = Configuration(founders)
        super().__init__(1 + max(map(max, self.groups)), terms, 0, crashes)

    def instance(self) -> Model:
        """Build the model. Its commands are the no-op, the groups, and their joint
        configurations."""
        groups, servers, terms = self.groups, len(self.nodes), self.terms
        members = {
            (2 + i, node + 1) for i, group in enumerate((*groups, *groups)) for node in group
        }
        values = 1 + 2 * len(groups)
        joint = {"joint": set(range(2 + len(groups), values + 1))}
        return Model(
            name=f"groups {', '.join(map(str, groups))}, {terms} terms, {self.changes} changes",
            protocol=self.protocol,
            sizes={Server: servers, Term: terms + 1, Value: values},
            constants={
                "max_log": terms * (1 + 2 * self.changes),
                "founders": {node + 1 for node in self.founders.voters},
                "members": members,
                **(joint if issubclass(self.protocol, JointConsensus) else {}),
            },
            quorums={Quorum: any_set},
            assume=False,
            restarts=self.crashes,
        )

    # ----------------------------------------------------------------------------- cluster
    def recovered(self, node: NodeId, disk: records.Durable) -> server.Server:
        """Restart a server. One that joins later starts with an empty configuration."""
        initial = self.founders if self.founders.votes(node) else Configuration(())
        s, _ = recovered(node, initial, disk, self.config)
        return s

    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        yield from super().inputs(core)
        if core.role is not server.Role.LEADER:
            return
        mine = [e.payload for e in core.log.entries if e.term == core.term]
        asked = sum(
            isinstance(p, Configuration) and self.is_config_from_change_request(p) for p in mine
        )
        if asked < self.changes:
            for group in self.groups:
                yield from self.generate_change_requests(core.configuration, group)
        if core.configuration.joint:
            yield requests.ChangeMembership(())

    @abstractmethod
    def generate_change_requests(
        self, here: Configuration, group: Group
    ) -> Iterator[requests.ChangeMembership]:
        """Yield the requests that change the configuration to a group."""

    def is_config_from_change_request(self, c: Configuration) -> bool:
        """Whether a configuration is in the log because a change was requested."""
        return True

    # -------------------------------------------------------------------------- refinement
    def value(self, payload: log.Payload) -> Value:
        if not isinstance(payload, Configuration):
            return self.nothing
        place = 1 + self.groups.index(payload.voters)
        return self.values[place + len(self.groups) if payload.joint else place]

    def undisturbed(
        self,
        event: ServerInputEvent,
        s: Server,
        before: Raft,
        after: Raft,
        sent: frozenset[Message],
    ) -> Iterator[list[Action]]:
        """Yield the steps. A configuration is appended on a request or when a joint one is
        committed, and finally a leader that is not a member may retire."""
        new = after.log[s][len(before.log[s]) :]
        added: list[Action] = [
            ("client_request", (s, e.value)) for e in new if e.value is not self.nothing
        ]
        for steps in super().undisturbed(event, s, before, after, sent):
            place = next(
                (i for i, (name, _) in enumerate(steps) if name in ("aim", "append_entries")),
                len(steps),
            )
            for appended in ([], added) if added else ([],):
                every = [*steps[:place], *appended, *steps[place:]]
                yield every
                yield [*every, ("retire", (s,))]


class SingleServerChangeRefinement(MembershipChangeRefinement):
    """A cluster in which one server joins or leaves at a time."""

    protocol: ClassVar[type[Raft]] = SingleServerChangeSpec

    def generate_change_requests(
        self, here: Configuration, group: Group
    ) -> Iterator[requests.ChangeMembership]:
        old, new = set(here.voters), set(group)
        if len(old ^ new) == 1:
            yield requests.ChangeMembership(list_voter_additions_and_removals(old, new))


class JointConsensusRefinement(MembershipChangeRefinement):
    """A cluster that uses joint consensus, and leaves it automatically or on request."""

    protocol: ClassVar[type[Raft]] = JointConsensusSpec

    def generate_change_requests(
        self, here: Configuration, group: Group
    ) -> Iterator[requests.ChangeMembership]:
        old, new = set(here.voters), set(group)
        if old != new:
            for transition in (requests.Transition.JOINT, requests.Transition.EXPLICIT):
                yield requests.ChangeMembership(
                    list_voter_additions_and_removals(old, new), transition
                )

    def is_config_from_change_request(self, c: Configuration) -> bool:
        return c.joint


def list_voter_additions_and_removals(
    old: set[NodeId], new: set[NodeId]
) -> tuple[requests.Change, ...]:
    come: list[requests.Change] = [requests.AddVoter(n) for n in sorted(new - old)]
    return (*come, *(requests.Remove(n) for n in sorted(old - new)))
