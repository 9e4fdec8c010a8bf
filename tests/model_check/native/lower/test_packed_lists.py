"""Lists that are changed a word at a time, against the interpreter."""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower import layout, packed_lists, scratch_areas, shapes
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.program.program_cache import build_program
from ballotproof.model_check.native.search.bound_estimation import widen_for_state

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


MAIL = """
from ballotproof.spec.lang import Bag, Model, Protocol, Sort, action

class Peer(Sort): ...

class Mail(Protocol):
    sent: Bag[tuple[Peer, Peer]]

    def init(self) -> None:
        self.sent = Bag()

    @action
    def send(self, a: Peer, b: Peer) -> None:
        self.sent.add((a, b))

MODELS = [Model(name="mail", protocol=Mail, sizes={Peer: 3})]
"""


def test_loops_choose_the_representatives_that_unrolled_code_does(monkeypatch):
    """Checkpoints store representatives, so the choice must not depend on the form of the code."""
    with loaded(MAIL) as (model,):
        system, bounds = Interpreter(read(model.protocol, model), model), Bounds()
        states = list(system.initial())
        for _ in range(3):
            states = [
                *dict.fromkeys([*states, *(t.target for x in states for t in system.successors(x))])
            ]
        for state in states:
            widen_for_state(system, bounds, state, set())

        def representatives(long):
            monkeypatch.setattr(scratch_areas, "LONG", long)
            source = build_program(system, PropertyChecker(system), bounds, system.symmetry())
            assert ("area_inserted_1(" in source.text.partition("def move_0")[2]) == (not long)
            code = InterpretedProgram(source.text)
            scratch = code.allocate(source.scratch_words)
            for state in states:
                words = list(source.layout.state_to_words(system.cells.cells_to_fields(state)))
                code.function("canonical")(words, 0, scratch)
                yield tuple(words)

        looped = list(representatives(0))
        assert looped == list(representatives(99))
    assert (len(states), len(set(looped))) == (220, 44)
