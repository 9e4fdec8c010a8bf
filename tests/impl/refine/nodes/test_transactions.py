"""A dict keeps its order through commits, undone steps and restarts, since handlers can see it."""

import json
from random import Random
from types import SimpleNamespace

import pytest

from ballotproof.impl.refine.nodes.patches import Differ, replay_patches
from ballotproof.impl.refine.nodes.transactions import NodeFields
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
