"""Joint consensus as a plain variant of `nodes.raft_members`, without the base of the features."""

from ballotproof import record
from ballotproof.spec.nodes.raft import Id, Role, Submit
from ballotproof.spec.nodes.raft_members import Configuration, RaftMembers


@record
class Joint(Configuration):
    old: frozenset[Id]


@record
class Reconfigure:
    voters: frozenset[Id]


class JointConsensus(RaftMembers):
    def old_voters(self) -> frozenset[Id]:
        """They are empty unless the latest configuration is a joint one."""
        change = self.last_change(len(self.log))
        entry = self.log[change - 1] if change > 0 else None
        return entry.old if isinstance(entry, Joint) else frozenset()

    def is_quorum(self, servers: frozenset[Id]) -> bool:
        old = self.old_voters()
        return super().is_quorum(servers) and (not old or 2 * len(servers & old) > len(old))

    def has_left(self) -> bool:
        return super().has_left() and not self.old_voters()

    def may_append(self) -> bool:
        return self.role == Role.LEADER and not self.is_change_pending()

    def on_request(self, request: Submit | Reconfigure) -> None:  # type: ignore[override]
        if isinstance(request, Submit):
            super().on_request(request)
        elif request.voters and self.may_append() and not self.old_voters():
            joint = Joint(self.current_term, None, request.voters, self.voters())
            self.append_configuration(joint)

    def on_timeout(self, timer: str) -> None:
        if self.may_append() and self.old_voters():
            self.append_configuration(Configuration(self.current_term, None, self.voters()))
        else:
            super().on_timeout(timer)
