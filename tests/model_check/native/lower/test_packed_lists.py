"""Lists that are changed a word at a time, against the interpreter."""

import pytest

from ballotproof.model_check.native.lower import layout, packed_lists, scratch_areas, shapes

from ....agree.test_native import CHECKED
from ....agree.two_engines import loaded
from .test_helper_calls import programs_of

TEXT = """
from ballotproof.spec.lang import Bag, Model, Protocol, Set, action, require

class Churn(Protocol):
    items: KIND[tuple[int, int]]
    turn: int

    def init(self) -> None:
        self.items = KIND()
        self.turn = 0

    @action
    def add(self, x: int) -> None:
        require(x in range(3) and len(self.items) < 7)
        self.items.add((x, self.turn))
        if x == self.turn:
            self.items.add((3 - x, 0))
        self.turn = (self.turn + x) % 4

    @action
    def drop(self, x: int) -> None:
        require(x in range(4))
        DROP

MODELS = [Model(name="churn", protocol=Churn)]
"""
DROPS = {
    "Set": "self.items.discard((x * x, self.turn))",
    "Bag": "require((x, self.turn) in self.items); self.items.remove((x, self.turn))",
}


@pytest.mark.parametrize("code_bits", [3, shapes.CODE_BITS])
@pytest.mark.parametrize("kind", DROPS)
def test_insertion_removal_and_selection(kind, code_bits, monkeypatch):
    monkeypatch.setattr(scratch_areas, "LONG", 0)
    monkeypatch.setattr(packed_lists, "SELECTED_BY_WORD", 0)
    monkeypatch.setattr(layout, "LARGEST_SET_BITS", 0)
    monkeypatch.setattr(shapes, "CODE_BITS", code_bits)
    with loaded(TEXT.replace("KIND", kind).replace("DROP", DROPS[kind])) as (model,):
        text = programs_of(model, CHECKED, states=1500)[-1]
    assert "def list_remove_" in text
    assert f"def list_{'once' if kind == 'Set' else 'insert'}_" in text
