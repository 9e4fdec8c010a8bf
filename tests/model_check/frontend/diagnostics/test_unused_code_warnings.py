"""What is written and used nowhere is named; a method with the one that it may be meant for."""

from ballotproof.model_check.frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ballotproof.spec.lang import Const, Map, Model, Protocol, Sort, action, fill, require
from ballotproof.spec.raft.election import Election, Server


class Node(Sort): ...


class Queue(Protocol):
    waits: Map[Node, bool]

    def init(self) -> None:
        self.waits = fill(Node, False)

    def may_wait(self, n: Node) -> bool:
        return not self.waits[n]

    def leave(self, n: Node) -> None:
        self.waits[n] = False

    @action
    def wait(self, n: Node) -> None:
        require(self.may_wait(n))
        self.waits[n] = True

    @action
    def served(self, n: Node) -> None:
        self.leave(n)


class Patient(Queue):
    def may_wayt(self, n: Node) -> bool:
        return True


class Restless(Queue):
    """Its action calls no helper any more, which is no mistake of the helper."""

    @action
    def served(self, n: Node) -> None:
        self.waits[n] = not self.waits[n]


class Alone(Queue):
    def nobody_asks(self) -> int:
        return 3 if self.nobody_asks() else 4


class Circle(Queue):
    def first_asks(self) -> int:
        return self.then_asks()

    def then_asks(self) -> int:
        return self.first_asks()


class FirstComeAll(Election):
    def will_vote(self, s: Server, candidate: Server) -> bool:
        return True


class Unmarked(Queue):
    def calm(self) -> bool:
        return not any(self.waits[n] for n in Node)

    def everyone_comes(self) -> None:
        self.waits = fill(Node, True)


def told(protocol: type[Protocol]) -> list[tuple[str, str]]:
    return [
        (x.message, x.advice) for x in warn_of_unused_code(Model(name="any", protocol=protocol))
    ]


def test_a_misspelt_name() -> None:
    advice = "write `def may_wait(...)` to override that method"
    assert told(Patient) == [("may_wayt() is never called", advice)]


def test_another_name_for_the_same_question() -> None:
    advice = "write `def grants(...)` to override that method"
    assert told(FirstComeAll) == [("will_vote() is never called", advice)]


def test_nothing_like_it() -> None:
    assert told(Alone) == [("nobody_asks() is never called", "remove it")]


class Noting(Queue):
    def note(self, n: Node) -> None:
        self.waits[n] = True


class Watching(Noting):
    def spy(self, n: Node) -> None:
        self.note(n)


def test_two_methods_without_a_result_are_not_alike_for_that() -> None:
    assert ("spy() is never called", "write `@action` above it, or remove it") in told(Watching)


def test_helpers_that_only_call_each_other() -> None:
    assert [message for message, _ in told(Circle)] == [
        "first_asks() is never called",
        "then_asks() is never called",
    ]


def test_a_forgotten_decorator() -> None:
    assert [advice for _, advice in told(Unmarked)] == [
        "write `@invariant` above it, or remove it",
        "write `@action` above it, or remove it",
    ]


def test_helpers_that_have_a_use() -> None:
    assert told(Queue) == told(Restless) == []


class Careless(Protocol):
    limit = Const[int]()
    at: int
    seen: int

    def init(self) -> None:
        self.at = 0
        self.seen = 0

    @action
    def move(self) -> None:
        require(self.at < 3)
        self.at = 1
        self.seen = 1


def test_fields_constants_and_sizes_without_use() -> None:
    model = Model(name="2 nodes", protocol=Careless, sizes={Node: 2}, constants={"limit": 1})
    assert [x.message for x in warn_of_unused_code(model)] == [
        "seen is never read",
        "limit is never read",
        "Careless does not use the sort Node",
    ]
