"""Single-decree Paxos, after L. Lamport, "Paxos Made Simple" (2001), section 2.

The grader sees only your outputs. Change the messages and the fields as you like.
"""

from dataclasses import dataclass

from ballotproof import Cluster, Durable, Node, constraint, record
from ballotproof.lab.paxos import Id, PaxosRules, Propose, Value, stages


@dataclass(frozen=True, order=True)
class Ballot:
    round: int
    proposer: Id


@record
class Prepare:
    ballot: Ballot


@record
class Promise:
    ballot: Ballot  # what else must the proposer know?


Message = Prepare | Promise  # add the messages of phase 2


class Peer(Node[Id, Message, Value]):
    """A proposer, an acceptor and a learner. A restart resets each field that is not Durable."""

    round: Durable[int] = 0

    def on_request(self, request: Propose) -> None:
        """A client wants request.value to be chosen."""
        self.round += 1
        self.broadcast(Prepare(Ballot(self.round, self.me)))

    def on_message(self, sender: Id, message: Message) -> None:
        """Answer with self.send(sender, ...). Call self.output(value) once a value is chosen."""


class Decree(PaxosRules, Cluster[Peer]):
    @constraint
    def short_run(self) -> bool:
        """Bounds the searches of `prove`. The grader ignores it."""
        return sum(self.nodes[n].round for n in Id) <= 2


MODELS = stages(Decree)
