from ballotproof import Map, Protocol, Sort, action, check, fill, invariant, require, verify


class Client(Sort):
    """Whoever wants the lock."""


class Lock(Protocol):
    """A lock that is given to whoever asks first."""

    holds: Map[Client, bool]

    def init(self) -> None:
        self.holds = fill(Client, False)

    @action
    def take(self, c: Client) -> None:
        require(all(not self.holds[d] for d in Client))
        self.holds[c] = True

    @action
    def give_back(self, c: Client) -> None:
        self.holds[c] = False

    @invariant
    def one_holder(self) -> bool:
        """At most one client has the lock."""
        return sum(1 for c in Client if self.holds[c]) <= 1


result = check(Lock, {Client: 3})
assert result
assert result.states == 4


def test_lock() -> None:
    verify(Lock, {Client: 3})


from ballotproof import check_history

seen = check_history(
    [
        {"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1},
        {"process": 0, "type": "ok", "f": "write"},
        {"process": 1, "type": "invoke", "f": "read", "key": "x"},
        {"process": 1, "type": "ok", "f": "read", "value": None},
    ]
)
assert not seen  # the write was over, and the read has missed it


from collections.abc import Sequence

from ballotproof.raft import Applied, Deliver, Effect, Message, Node, Persist, Record, Send, Timer

nodes = {me: Node(me, voters=(1, 2, 3)) for me in (1, 2, 3)}
disks: dict[int, list[Record]] = {1: [], 2: [], 3: []}
wires: list[tuple[int, int, Message]] = []
machines: dict[int, list[object]] = {1: [], 2: [], 3: []}


def carry_out(me: int, effects: Sequence[Effect]) -> None:
    for effect in effects:
        match effect:
            case Persist(record):  # on the disk before anything that follows
                disks[me].append(record)
            case Send(to, message):  # may be lost
                wires.append((me, to, message))
            case Deliver(Applied(_, entry)):  # to the state machine
                machines[me].append(entry.payload)
            case _:  # SetTimer: call node.timeout later; other answers to requests
                pass


def run() -> None:
    while wires:
        sender, to, message = wires.pop(0)
        carry_out(to, nodes[to].receive(sender, message))


for me in (1, 2, 3, 1):  # nobody was heard for a while, and node 1 notices first
    carry_out(me, nodes[me].timeout(Timer.ELECTION))
run()
assert nodes[1].leads
carry_out(1, nodes[1].propose(b"x = 1"))
run()
assert machines == {1: [None, b"x = 1"], 2: [None, b"x = 1"], 3: [None, b"x = 1"]}

restarted = Node(2, voters=(1, 2, 3), saved=disks[2])
