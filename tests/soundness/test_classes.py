"""Classes, constants, models and refinement mappings have Python's meaning, or are refused."""

from __future__ import annotations

from dataclasses import replace
from enum import Enum
from pathlib import Path
from textwrap import indent
from types import SimpleNamespace

import pytest
from click.testing import CliRunner, Result

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.runs.cache_keys import VerdictCacheKeys
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.model import evaluate_assumptions

from .mutants import load

SOURCE = """
import abc, typing
from copy import deepcopy
from dataclasses import dataclass, field
from enum import Enum, Flag, IntEnum, StrEnum
from ballotproof.spec.lang import *

class Node(Sort): "A node."
class Client(Sort): "A client."

@record
class Ping:
    source: Node
    dest: Node

{module}

class Once(Protocol):
    done: bool
    answer: bool
{members}

    def init(self) -> None:
        self.done = False
        self.answer = True
        {init}

    @action
    def step(self{parameters}) -> None:
        require(not self.done)
        self.done = True
        {step}

    @invariant
    def is_right(self) -> bool:
        return self.answer

MODELS = [Model(name="once", protocol=Once, sizes={{Node: 2, Client: 2}}, {model})]
"""


def program(
    step: str = "",
    module: str = "",
    *,
    members: str = "",
    init: str = "",
    parameters: str = "",
    model: str = "",
) -> str:
    return SOURCE.format(**{**locals(), "members": indent(members, "    ")})


def refinement(declared: str, value: str, mapped: str, members: str = "", model: str = "") -> str:
    """Return a program that refines a protocol with one field, ``x``, and no other step."""
    module = f"""
class Abstract(Protocol):
    {declared}
    def init(self) -> None:
        self.x = {value}
    @action
    def wait(self) -> None:
        require(False)
"""
    mapping = f"@refines(Abstract)\ndef maps(self) -> Abstract:\n    return Abstract(x={mapped})"
    return program("", module, members=f"{members}\n{mapping}", model=model)


def model_of(text: str, folder: Path, name: str = "once") -> Model:
    file = folder / f"{name}.py"
    file.write_text(text)
    (model,) = load(file).MODELS
    return model


ONE_FIELD = "class A:\n    x: int"
TWO_FIELDS = f"{ONE_FIELD}\n    y: int"
FIFO = {
    "members": "network: Network[Ping]\ndef count(self) -> int: return len(self.network.of(Ping))",
    "init": "self.network = Network()",
    "model": "network=FifoNetwork()",
}
BAG = {"members": "bag: Bag[int]", "init": "self.bag = Bag(); self.bag.add(1)"}
COUNT = {"members": "count: int", "init": "self.count = 1", "model": "integers=(1, 3)"}
KEPT_ACTION = """
class Base(Protocol):
    done: bool
    @action
    def step(self) -> None:
        require(False)
"""

REFUSED = {
    "an abstract record": (program("a = A(1)", """
class Base(abc.ABC):
    @abc.abstractmethod
    def size(self) -> int: ...
@record
class A(Base):
    x: int
"""), "BP134"),
    "slots without a field": (
        program("a = A(1, 2)", f"@dataclass\n{TWO_FIELDS}\n    __slots__ = ('x',)"), "BP134"
    ),
    "a record under a second decorator": (
        program("a = A(1); a.x = 2", f"@dataclass\n@record\n{ONE_FIELD}"), "BP134"
    ),
    "a field that the first decorator does not compare": (program(
        "self.answer = A(1) != A(2)", f"@dataclass\n@dataclass\n{ONE_FIELD} = field(compare=False)"
    ), "BP134"),
    "keywords that the first decorator demands": (
        program("a = A(1)", f"@dataclass\n@dataclass(kw_only=True)\n{ONE_FIELD}"), "BP134"
    ),
    "a reversed order": (program(
        "self.answer = A(1) < A(2)", f"@dataclass(order=True)\n{ONE_FIELD}\nA.__lt__ = A.__gt__"
    ), "BP134"),
    "a named tuple with another field's getter": (program(
        "self.answer = A(1, 2).x == 1",
        "class A(typing.NamedTuple):\n    x: int\n    y: int\nA.x = A.y",
    ), "BP134"),
    "hidden annotations": (
        program("a = A(1)", f"@typing.no_type_check\n@record\n{ONE_FIELD}"), "BP134"
    ),
    "unhashable members": (program("s = {E.A}", "class E(list, Enum):\n    A = [1]"), "BP134"),
    "a deep copy of frozen slots": (program(
        "a = deepcopy({1: [A(1)]})", f"@record\n{ONE_FIELD}\n    __slots__ = ('x',)"
    ), "BP301"),
    "a frozenset without its type": (program(members="s: typing.FrozenSet"), "BP105"),
    "a Counter without its type": (program(members="s: typing.Counter"), "BP105"),
    "a lambda on the line of a function": (program(
        module="def right(self, wrong=lambda self: False): return True",
        members="is_true = invariant(right.__defaults__[0])",
    ), "BP305"),
    "a restart hook with a value": (program(
        members="def on_restart(self, n: Node): return (1,)[int(self.done)]", model="restarts=1"
    ), "BP504"),
    "a restart hook with a value and an effect": (program(
        members="def on_restart(self, n: Node): self.done = False; return 1", model="restarts=1"
    ), "BP143"),
    "a map inside a constant": (program(
        "self.answer = self.weights[0][n] == 1",
        members="weights = Const[tuple[Map[Node, int], ...]]()",
        parameters=", n: Node",
        model="constants={'weights': [{1: 1, 2: 1}]}",
    ), "BP610"),
    "an abstract constant of another sort": (refinement(
        "x: bool; c = Const[Client]()", "any(k == self.c for k in Client)", "True",
        "c = Const[Node]()", "constants={'c': 1}",
    ), "BP402"),
    "a frozenset for an abstract network": (
        refinement("x: Network[int]", "Network()", "frozenset()"), "BP404"
    ),
    "fairness of an overridden action under another name": (program(
        module=KEPT_ACTION, members="old = Base.step", model="fairness=[weakly_fair(Once.old)]"
    ).replace("Once(Protocol)", "Once(Base)"), "BP617"),
    "a bag that is a frozenset on one branch": (program(
        "self.bag = frozenset() if self.done else Bag(); self.bag.add(1)", **BAG
    ), "BP404"),
    "an int below a positive bound": (program("self.count = 0", **COUNT), "BP511"),
}  # fmt: skip

HOLDING = {
    "a restart hook whose value is ignored": program(
        members="def on_restart(self, n: Node) -> int: return 1", model="restarts=1"
    ),
    "a concrete constant that is optional": refinement(
        "x: bool; c = Const[Node]()", "any(k == self.c for k in Node)", "True",
        "c = Const[Node | None]()", "constants={'c': 1}",
    ),
    "a concrete constant that is None": refinement(
        "x: bool; c = Const[Node]()", "self.c is None", "True",
        "c = Const[Node | None]()", "constants={'c': None}",
    ),
    "an enumeration named str": program(
        "self.e = str.B; self.answer = self.s == 'A'", "class str(Enum):\n    A = 1\n    B = 2",
        members="e: str\ns: typing.Literal['A']", init="self.e = str.A; self.s = 'A'",
    ),
    "a parameter has the name of a channel's end": program(
        "self.network.send(Ping(_source, _dest)); "
        "self.answer = self.count() == 1 and any(m.source == _source for m in self.network)",
        parameters=", _source: Node, _dest: Node", **FIFO,
    ),
    "an empty frozenset for a bag": program("self.bag = frozenset()", **BAG),
    "an empty frozenset for an abstract bag": refinement("x: Bag[int]", "Bag()", "frozenset()"),
    "an abstract constant that is optional": refinement(
        "x: bool; c = Const[Node | None]()", "any(k == self.c for k in Node)", "True",
        "c = Const[Node]()", "constants={'c': 1}",
    ),
    "bounds that exclude zero": program("self.count = 3", **COUNT),
    "a volatile map whose keys have one component": program(
        members="up: Volatile[Map[tuple[Node], bool]]", init="self.up = fill((Node,), True)",
        model="restarts=1",
    ),
    "deep copies of the usual classes": program(
        "x = (A(1), E.A, F.A, G.A, H.A); self.answer = deepcopy(x) == x",
        f"@dataclass(frozen=True, slots=True, order=True)\n{ONE_FIELD}\n"
        "class E(Enum): A = 1\nclass F(IntEnum): A = 1\nclass G(Flag): A = 1\n"
        "class H(StrEnum): A = 'a'",
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", REFUSED)
def test_what_python_would_do_otherwise_is_an_error(name: str, tmp_path: Path) -> None:
    text, code = REFUSED[name]
    with pytest.raises(SpecError) as raised:
        check(model_of(text, tmp_path), engine=Engine.INTERPRET)
    assert raised.value.code == code


@pytest.mark.parametrize("engine", [Engine.PYTHON, Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("name", HOLDING)
def test_every_engine_has_the_result_of_python(name: str, engine: Engine, tmp_path: Path) -> None:
    assert check(model_of(HOLDING[name], tmp_path), engine=engine)


def test_a_class_that_msgspec_has_decoded_is_accepted(tmp_path: Path) -> None:
    classes = """
import msgspec
class Role(Enum): LEADER = 1
@dataclass(frozen=True)
class Vote: role: Role
msgspec.convert({"role": 1}, Vote)
"""
    text = program("self.answer = Vote(Role.LEADER).role == Role.LEADER", classes)
    assert check(model_of(text, tmp_path), engine=Engine.INTERPRET)


def test_a_member_that_deepcopy_would_change_is_not_copied(tmp_path: Path) -> None:
    mixin = "class Mixin:\n    def __reduce_ex__(self, protocol): return int, ()\n"
    text = program("self.answer = deepcopy(E.A) == E.A", f"{mixin}class E(Mixin, Enum): A = 1")
    model = model_of(text, tmp_path)
    if hasattr(Enum, "__deepcopy__"):  # later versions of Python never copy a member
        assert check(model, engine=Engine.INTERPRET)
    else:
        with pytest.raises(SpecError, match="__reduce_ex__"):
            check(model, engine=Engine.INTERPRET)


def test_an_assumption_does_not_answer_for_the_intersection_of_quorums(tmp_path: Path) -> None:
    text = program(
        module="class Quorum(QuorumOf[Node]): ...",
        members="@assumption\ndef Quorum_intersect(self) -> bool: return True",
        model="quorums={Quorum: at_least(1)}",
    )
    model = model_of(text, tmp_path)
    assert evaluate_assumptions(model.protocol, model.universe()) == {"Quorum_intersect": False}


def test_elements_that_are_shown_alike_have_different_cache_keys(tmp_path: Path) -> None:
    text = program(
        module="Node.__repr__ = lambda self: 'node'",
        members="leader = Const[Node]()",
        model="constants={'leader': 1}",
    )
    first = model_of(text, tmp_path)
    second = replace(first, constants={"leader": 2})
    assert VerdictCacheKeys().compute_key(first) != VerdictCacheKeys().compute_key(second)


@pytest.mark.parametrize(
    "statement", ["x, x = a, b", "x = sum(y for k in range(1) for y, y in [(a, b)])"]
)
def test_a_repeated_target_is_refused_only_if_python_reorders_it(
    statement: str, tmp_path: Path
) -> None:
    model = model_of(program(f"a = 1; b = 2; {statement}; self.answer = x == 2"), tmp_path)
    state = SimpleNamespace(done=False)
    vars(model.protocol)["step"](state)
    if state.answer:
        assert check(model, engine=Engine.INTERPRET)
    else:
        with pytest.raises(SpecError, match="one name twice"):
            check(model, engine=Engine.INTERPRET)


def run_proof(text: str, folder: Path, *refinements: str) -> Result:
    file = folder / f"{folder.name}.py"
    proof = f"Proof(name='p', protocol=Once, of=Once, instances=MODELS, {refinements=})"
    file.write_text(f"{text}PROOFS = [{proof}]")
    return CliRunner().invoke(main, ["prove", str(file)])


@pytest.mark.parametrize("added", [0, 2])
def test_an_abstract_bag_is_not_encoded_as_a_set(added: int, tmp_path: Path) -> None:
    text = refinement("x: Bag[int]", f"Bag(); {'self.x.add(1); ' * added}self.x.remove(1)", "Bag()")
    result = run_proof(text, tmp_path, "maps")
    assert result.exit_code == 14
    assert "a change of a bag" in result.output


def test_a_proof_does_not_give_none_to_an_abstract_constant(tmp_path: Path) -> None:
    result = run_proof(HOLDING["a concrete constant that is optional"], tmp_path, "maps")
    assert "Abstract has the constant or sort c" in result.output


@pytest.mark.parametrize("name", ["tag", "looked", "mentioned"])
def test_an_optional_parameter_is_not_taken_for_a_solver_hint(name: str, tmp_path: Path) -> None:
    guard = f"require(any({name} is not None and k != {name} for k in Node))"
    text = program(guard, parameters=f", {name}: Node | None")
    assert run_proof(text, tmp_path).exit_code == 0


NO_FIELDS = """
from ballotproof import *
class Abstract(Protocol):
    def init(self) -> None: pass
    @action
    def wait(self) -> None: pass
class Empty(Abstract):
    @invariant
    def is_right(self) -> bool: return {}
    @refines(Abstract)
    def maps(self) -> Abstract: return Abstract()
MODELS = [Model(name="empty", protocol=Empty)]
"""


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("holds", [False, True])
def test_a_protocol_may_have_no_fields(engine: Engine, holds: bool, tmp_path: Path) -> None:
    assert bool(check(model_of(NO_FIELDS.format(holds), tmp_path), engine=engine)) is holds


VARIANT = "\nclass Variant({}):\n    {}\n"
FAILING_HOOK = "def on_restart(self, n: Node) -> None: self.x = [0][self.x + 1]"


def run_on_text(text: str, folder: Path, command: str, target: str = "") -> Result:
    file = folder / f"{folder.name}.py"
    file.write_text(text)
    return CliRunner().invoke(main, [*command.split(), f"{file}{target}"])


def test_a_variant_may_have_a_base_without_fields(tmp_path: Path) -> None:
    variant = VARIANT.format("Empty", "@action\n    def wait(self) -> None: require(1 < 2)")
    result = run_on_text(NO_FIELDS.format(True) + variant, tmp_path, "check", "::Variant")
    assert result.exit_code == 0, result.output


def test_a_variant_may_repair_an_error_in_a_restart(tmp_path: Path) -> None:
    text = program(members=f"x: int\n{FAILING_HOOK}", init="self.x = 0", model="restarts=1")
    text += VARIANT.format("Once", "def on_restart(self, n: Node) -> None: self.x = 0")
    result = run_on_text(text, tmp_path, "check", "::Variant")
    assert result.exit_code == 0, result.output


def test_an_error_in_an_abstract_restart_is_reported(tmp_path: Path) -> None:
    hook = "def on_restart(self, n: Node) -> None: self.done = True"
    text = refinement(f"x: int\n    {FAILING_HOOK}", "0", "int(self.done)", hook, "restarts=1")
    text = text.replace("@refines(Abstract)", "@refines(Abstract, restarts=True)")
    with pytest.raises(SpecError, match="outside a sequence"):
        check(model_of(text, tmp_path), engine=Engine.INTERPRET)


def test_a_bounded_proof_reports_an_error_in_a_restart(tmp_path: Path) -> None:
    text = program(members=f"x: int\n{FAILING_HOOK}", init="self.x = 0", model="integers=(0, 1)")
    text += "PROOFS = [Proof(name='p', protocol=Once, of=Once, instances=MODELS, restarts=True)]"
    result = run_on_text(text, tmp_path, "prove --bounded")
    assert result.exit_code == 65, result.output
