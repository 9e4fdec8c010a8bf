"""With one voter left, a leader commits at once, even if that voter is another server.

Tracker: https://github.com/RedisLabs/raft/pull/13

Kind: safety bug.

Failing run: Of two servers, the leader s1 commits entry 1 and appends {s2} at index 2, which s2
stores. Before it steps down, s1 takes a command and applies it at index 3 without any reply. s2
elects itself in term 2 and applies an entry of its own at index 3, which violates
state_machine_safety.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.raft import Command
from ballotproof.spec.nodes.raft_members import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members import Configuration, MembersCluster, RaftMembers


class SoleVoterNode(RaftMembers):
    def append(self, command: Command | None) -> None:
        super().append(command)
        self.commit_if_alone()

    def append_configuration(self, configuration: Configuration) -> None:
        super().append_configuration(configuration)
        self.commit_if_alone()

    def commit_if_alone(self) -> None:
        if len(self.voters()) == 1:
            self.commit(len(self.log))


class SoleVoter(MembersCluster, Cluster[SoleVoterNode]): ...


MODELS = [replace(model, protocol=SoleVoter, expect=None) for model in KNOWN]
