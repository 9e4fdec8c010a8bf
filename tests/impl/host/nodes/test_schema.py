"""Values of every type come back, and an edit of a type is accepted only if they still do."""

import json
from collections import Counter, deque
from dataclasses import dataclass, make_dataclass
from enum import Enum
from random import Random
from typing import Literal, NamedTuple

import pytest
from msgspec import Struct

from ballotproof import Map, QuorumOf, Set, Sort, TotalOrder
from ballotproof.impl.host.live.targets import load_program
from ballotproof.impl.host.nodes.patches import Differ, replay_patches
from ballotproof.impl.host.nodes.schema import explain_lost_meaning
from ballotproof.model_check.frontend.annotations import AnnotationTranslator, error_factory
from ballotproof.model_check.observed.logs.typed_json import TypedJson, describe_type
from ballotproof.spec.lang.errors import SpecError, UsageError
from ballotproof.spec.lang.stored_types import FrozenDict


class Server(TotalOrder, prefix="s"): ...


class Value(Sort, prefix="s"): ...


class Quorum(QuorumOf[Server]): ...


class Role(Enum):
    FOLLOWER = 1
    LEADER = 2


class Ballot(NamedTuple):
    round: int
    leader: Server


class Ping(Struct, frozen=True):
    to: Server | None


@dataclass(frozen=True)
class Pong: ...


@dataclass
class Slot:
    votes: set[Server]


SERVERS, VALUES = ([*map(x.element, range(3))] for x in (Server, Value))
QUORUMS = [Quorum.subset(n, frozenset(SERVERS) - {x}) for n, x in enumerate(SERVERS)]
CODEC = TypedJson(
    {x: repr(x) for x in (*SERVERS, *VALUES, *QUORUMS)}, {x: f"s{x.index + 1}" for x in SERVERS}
)
LEAVES = {
    int: [0, -1, 2**70],
    bool: [False, True],
    str: ["", "is", "s1", "None", "é\ud800"],
    bytes: [b"", b"\xff\x00", "é".encode()],
    Literal["is", "b"]: ["is", "b"],
    Server: SERVERS,
    Value: VALUES,
    Quorum: QUORUMS,
    Role: [*Role],
    Ballot: [Ballot(1, x) for x in SERVERS],
    Ping | Pong: [Pong(), Ping(None), *map(Ping, SERVERS)],
}


def draw_type(chance, depth, *, is_key=False):
    """Return a type, and a function that draws its values."""
    if not depth:
        kind, values = chance.choice([*LEAVES.items()])
        return kind, lambda: chance.choice(values)
    key, draw_key = draw_type(chance, chance.randrange(depth), is_key=True)
    part, draw = draw_type(chance, depth - 1, is_key=is_key)

    def some(draw):
        return [draw() for _ in range(chance.randrange(4))]

    def entries(draw):
        return {x: draw() for x in some(draw_key)}

    immutable = [
        (part | None, lambda: chance.choice([None, draw()])),
        (tuple[part, key], lambda: (draw(), draw_key())),
        (tuple[part, ...], lambda: tuple(some(draw))),
        (frozenset[key], lambda: frozenset(some(draw_key))),
        (FrozenDict[key, key], lambda: FrozenDict(entries(draw_key))),
    ]
    mutable = [
        (list[part], lambda: some(draw)),
        (deque[part], lambda: deque(some(draw))),
        (set[key], lambda: set(some(draw_key))),
        (Set[key], lambda: Set(some(draw_key))),
        (dict[key, part], lambda: entries(draw)),
        (Map[Server, part], lambda: Map({x: draw() for x in SERVERS})),
        (Slot, lambda: Slot(set(some(lambda: chance.choice(SERVERS))))),
    ]
    return chance.choice(immutable + mutable * (not is_key))


def test_values_of_every_accepted_type_come_back_whole_and_as_patches():
    differ = Differ(CODEC, trusts_equality=True)
    for seed in range(1500):
        kind, draw = draw_type(Random(seed), seed % 4)
        if seed % 20 == 0:  # the front end accepts a Counter only as a whole field
            kind, draw = Counter[kind], lambda key=draw: Counter([key(), key()])
        AnnotationTranslator().translate_value_or_counter_type(kind, error_factory(None))
        assert explain_lost_meaning(f"N(x: {describe_type(kind)})", "N", {"x": kind}) is None
        old, new = draw(), draw()
        text = json.dumps(CODEC.encode(old, kind))
        found = CODEC.decode(json.loads(text), kind)
        assert (found, type(found)) == (old, type(old)), seed
        patch = json.dumps([*differ.between(old, new, kind, ())])
        assert CODEC.decode(json.loads(replay_patches(text, [patch])), kind) == new, seed


def test_a_log_that_is_rebuilt_is_stored_by_its_change():
    log = tuple(Ballot(n, SERVERS[0]) for n in range(10_000))
    new = (*log[100:9_000], Ballot(-1, SERVERS[1]))
    edits = Differ(CODEC, trusts_equality=True).between(log, new, tuple[Ballot, ...], ())
    added = [{"is": "Ballot", "round": -1, "leader": "s1"}]
    assert [*edits] == [((), "splice", 0, 100, []), ((), "splice", 8_900, 1_000, added)]


def test_the_placeholders_of_a_compacted_log_are_encoded_once():
    log, placeholder = tuple(Ballot(n, SERVERS[0]) for n in range(500)), Ballot(-1, SERVERS[1])
    differ, encoded = Differ(CODEC, trusts_equality=True), []
    differ.encode = lambda x, kind: encoded.append(x) or CODEC.encode(x, kind)
    edits = differ.between(log, (placeholder,) * 499 + log[499:], tuple[Ballot, ...], ())
    assert [*edits] == [((), "splice", 0, 499, [CODEC.encode(placeholder, Ballot)] * 499)]
    assert encoded == [placeholder]


def entry(*fields):
    return make_dataclass("Entry", fields)


@pytest.mark.parametrize(
    ("old", "new", "why"),
    [
        (int, int | None, None),
        (int, int | str, None),
        (Literal["a"], Literal["b", "a"], None),
        (Literal["a", "b|)"], str, None),
        (list[Pong], deque[Ping | Pong], None),
        (tuple[int, int], tuple[int | None, ...], None),
        (dict[str, set[int]], dict[str, frozenset[int] | None], None),
        (Role, Enum("Role", "LEADER LEARNER FOLLOWER"), None),
        (entry(("a", int), ("b", str)), entry(("b", str), ("a", int), ("c", int, 0)), None),
        (int | None, int, "a stored None is not of the type int"),
        (int, bool, "not of the type bool"),
        (str, bytes, "not of the type bytes"),
        (Server, Value, "not of the type Value"),
        (str, Role | str, "could be read as another member"),
        (list[int], set[int], "not of the type set"),
        (list[int], tuple[int, int], "not of the type tuple"),
        (Role, Enum("Role", "LEADER"), "Role.FOLLOWER is missing"),
        (entry(("a", int)), entry(("b", int, 0)), "Entry.a is missing"),
        (entry(("a", int)), entry(("a", int), ("b", int)), "Entry.b has no default"),
    ],
)
def test_an_edit_of_a_type_is_accepted_if_it_keeps_the_meaning(old, new, why):
    found = explain_lost_meaning(f"N(x: {describe_type(old)})", "N", {"x": new, "added": int})
    assert found is None if why is None else why in found


FILE = """
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): ...
@record
class R0: ...
{types}
class N(Node[Id, {message}]):
    a: list[int] = []
    b: list[int] = []
    def on_message(self, sender: Id, message: {message}) -> None:
        {statement}
class P(Cluster[N]): ...
MODELS = [Model(name="m", protocol=P, sizes={{Id: 1}})]
"""


def load(tmp_path, types="", message="R0", statement="pass", nodes=3):
    text = FILE.format(types=types, message=message, statement=statement)
    (file := tmp_path / f"{tmp_path.name}.py").write_text(text)
    return load_program(str(file), nodes)


def test_what_the_front_end_finds_is_a_warning(tmp_path):
    (warning,) = load(tmp_path, statement="print(0.5)").warnings
    assert "error[BP3" in warning


def test_a_shared_list_is_a_warning(tmp_path):
    (warning,) = load(tmp_path, statement="self.a.append(1); self.b = self.a").warnings
    assert "share" in warning


def test_messages_with_one_name_are_refused(tmp_path):
    with pytest.raises(SpecError, match="BP136"):
        load(tmp_path, "class Other:\n    @record\n    class R0: ...", "R0 | Other.R0")


def test_types_that_double_at_each_level_are_refused(tmp_path):
    types = "".join(f"@record\nclass R{n + 1}:\n    a: R{n}\n    b: R{n}\n" for n in range(30))
    with pytest.raises(SpecError, match="BP132"):
        load(tmp_path, types, "R30")


def test_quorums_of_too_many_nodes_are_refused(tmp_path):
    with pytest.raises(UsageError, match="17 members, not 99"):
        load(tmp_path, "class Q(QuorumOf[Id]): ...", "Q", nodes=99)


def test_a_message_type_outside_the_language_is_reported_at_the_node_class(tmp_path):
    (warning,) = load(tmp_path, message="int | list[int]").warnings
    assert ("BP105" in warning, "class N(" in warning) == (True, True)
