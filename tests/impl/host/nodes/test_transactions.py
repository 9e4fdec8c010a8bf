"""A node's fields, with the order of dicts, survive commits, undone steps and restarts."""

import json
from collections import Counter
from dataclasses import dataclass, field
from random import Random
from types import SimpleNamespace
from typing import Any, NamedTuple

import pytest

from ballotproof.impl.host.nodes.patches import Differ, replay_patches
from ballotproof.impl.host.nodes.schema import has_own_equality, reachable_types
from ballotproof.impl.host.nodes.transactions import NodeFields
from ballotproof.model_check.observed.logs.typed_json import TypedJson

KINDS, CODEC = {"x": dict[str, list[int]]}, TypedJson({})
CHANGES = [
    lambda node, key: node.x.update({key: [1]}),
    lambda node, key: node.x.setdefault(key, []).append(2),
    lambda node, key: node.x.pop(key, None),
    lambda node, key: node.x.update({key: node.x.pop(key, [])}),
    lambda node, _: node.x and node.x.popitem(),
    lambda node, _: setattr(node, "x", dict(sorted(node.x.items()))),
    lambda node, key: setattr(node, "x", {key: [], **node.x}),
]


@pytest.mark.parametrize("distrusts_barrier", [False, True])
def test_a_dict_keeps_its_order(distrusts_barrier):
    chance, node, plain = Random(1), SimpleNamespace(x={}), SimpleNamespace(x={})
    differ, stored = Differ(CODEC, trusts_equality=True), '{"x": {}}'
    fields = NodeFields(node, KINDS, KINDS, differ, distrusts_barrier=distrusts_barrier)
    for _ in range(3000):
        changes = [(chance.choice(CHANGES), chance.choice("abcde")) for _ in range(3)]
        with fields.step():
            for change, key in changes:
                change(node, key)
        if chance.random() < 0.3:
            fields.undo()
        else:
            for change, key in changes:
                change(plain, key)
            stored = replay_patches(stored, [json.dumps(fields.commit())])
        recovered = CODEC.decode(json.loads(stored)["x"], KINDS["x"])
        assert [*node.x.items()] == [*plain.x.items()] == [*recovered.items()]
    assert len(fields._places) == 1 + len(node.x)


@dataclass
class Entry:
    n: int


@dataclass
class Change(Entry):
    pass


@dataclass(frozen=True)
class Job:
    n: int
    note: str = field(default="", compare=False)


class Yes(NamedTuple):
    n: int


class No(NamedTuple):
    n: int


def run_steps(kinds, node, steps):
    """Undo each step, then take it. The store must agree with ``x``, the only durable field."""
    trusts_equality = not any(map(has_own_equality, reachable_types([kinds["x"]])))
    differ = Differ(CODEC, trusts_equality=trusts_equality)
    fields = NodeFields(node, kinds, {"x": kinds["x"]}, differ, distrusts_barrier=False)
    stored = json.dumps({"x": CODEC.encode(node.x, kinds["x"])})
    for step in steps:
        for is_undone in (True, False):
            with fields.step():
                step(node)
            if is_undone:
                fields.undo()
            else:
                stored = replay_patches(stored, [json.dumps(fields.commit())])
            assert repr(CODEC.decode(json.loads(stored)["x"], kinds["x"])) == repr(node.x)
    with fields.step():
        pass
    assert fields.commit() == []


@pytest.mark.parametrize(
    ("kind", "value", "step", "expected"),
    [
        (list[Entry | Change], [Change(0)], lambda node: setattr(node.x[0], "n", 1), [Change(1)]),
        (list[int] | list[str], [], lambda node: node.x.append(1), [1]),
        (set[Job], {Job(1, "a")}, lambda node: node.x.discard(Job(1)), set()),
        (dict[Job, int], {Job(1, "a"): 1}, lambda node: node.x.pop(Job(1)), {}),
        (set[Yes | No], {Yes(1)}, lambda node: node.x.discard(No(1)), set()),
        (list[Yes | No], [Yes(1)], lambda node: setattr(node, "x", [No(1)]), [No(1)]),
    ],
)
def test_overlapping_unions_and_loosely_equal_keys_are_stored(kind, value, step, expected):
    node = SimpleNamespace(x=value)
    run_steps({"x": kind}, node, [step])
    assert repr(node.x) == repr(expected)


@pytest.mark.parametrize("kind", [Any, dict, dict[str, int]])
def test_a_durable_field_is_stored_after_another_field_has_shared_it(kind):
    node = SimpleNamespace(x=Counter(), view={})
    steps = [
        lambda node: setattr(node, "view", node.x),
        lambda node: node.x.update("a"),
        lambda node: setattr(node, "view", {"was": len(node.view)}),
        lambda node: node.x.update("b"),
    ]
    run_steps({"x": Counter[str], "view": kind}, node, steps)
    assert (node.x, node.view) == ({"a": 1, "b": 1}, {"was": 0})
