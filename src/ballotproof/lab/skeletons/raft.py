"""Raft, after Figure 2 of "In Search of an Understandable Consensus Algorithm" (2014).

The grader sees only your outputs and replies. Change the messages and the fields as you like.
"""

from ballotproof import Cluster, Durable, Node, ReplicatedLog, constraint, record
from ballotproof.lab.raft import (
    Applied,
    Command,
    Id,
    Leads,
    RaftRules,
    Read,
    Register,
    Submit,
    stages,
)

ELECTION_MS = 300  # a timer expires after one to two times its delay
HEARTBEAT_MS = 50


@record
class Entry:
    term: int
    command: Command | None


@record
class RequestVote:
    term: int


@record
class Vote:
    term: int


Message = RequestVote | Vote  # add AppendEntries and its reply


class Server(Node[Id, Message, Leads | Applied]):
    """One server, `self.me`. A restart resets each field that is not Durable."""

    term: Durable[int] = 0
    log: tuple[Entry, ...] = ()

    contract = ReplicatedLog(Submit, Applied, agreement="state_machine_safety")

    def on_start(self) -> None:
        self.set_timer("election", ELECTION_MS)

    def on_timeout(self, timer: str) -> None:
        """Elections: ask for votes, with self.send(peer, ...) for each other peer in Id."""

    def on_message(self, sender: Id, message: Message) -> None:
        """Elections: call self.output(Leads(term)) when you have won."""

    def on_request(self, request: Submit) -> None:
        """Replication: append request.command. Once an entry is committed, every server calls
        self.output(Applied(index, command))."""


class RegisterServer(Server):
    linearizable_as = Register

    def on_request(self, request: Read | Submit) -> None:
        """Register: when it is safe, answer with self.reply(value)."""


class Log(RaftRules, Cluster[Server]):
    @constraint
    def short_run(self) -> bool:
        """Bounds the searches of `prove`; use your fields' names. The grader ignores it."""
        return all(self.nodes[s].term <= 2 and len(self.nodes[s].log) <= 1 for s in Id)


class Store(Log, Cluster[RegisterServer]):
    """It has the invariant `linearizable` too."""


MODELS = stages(Log, Store)
