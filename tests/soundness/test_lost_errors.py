"""Expressions that raise an error in Python, and whose translation once raised none."""

from __future__ import annotations

from pathlib import Path

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import SpecError
from tests.agree.failing_runs import fails_in_a_run

from .mutants import load

SOURCE = """
import math
from dataclasses import dataclass
from typing import NamedTuple

from ballotproof.spec.lang import *

@record
class Key:
    number: int

class Batch(NamedTuple):
    items: list[int]

@dataclass
class Box:
    items: list[int]

class Late(Protocol):
    steps: int
    answer: bool
    no_number: int | None
    no_log: tuple[int, ...] | None
    items: list[int]
    batch: Key | Batch
    keys: Set[Key]
    plain: set[Key]
    table: dict[Key, int]
    {fields}

    def init(self) -> None:
        self.steps = 0
        self.answer = False
        self.no_number = None
        self.no_log = None
        self.items = []
        self.batch = Batch([])
        self.keys = Set()
        self.plain = {{Key(0)}}
        self.table = {{Key(0): 0}}
        {init}

    @action
    def step(self) -> None:
        require(self.steps < 3)
        self.steps += 1
        if self.steps == 2:
            {statement}

    @invariant
    def counts(self) -> bool:
        return self.steps >= 0

MODELS = [Model(name="late", protocol=Late)]
"""

OPTIONAL_FIELDS = {
    "bag": ("bag: Bag[Key]", "self.bag = Bag()"),
    "by_set": (
        "by_set: dict[frozenset[Key], int]",
        "self.keys.add(Key(0)); self.by_set = {frozenset({Key(0)}): 0}",
    ),
}
"""Fields without a first-order form, declared only if the statement uses them."""


def model_with(statement: str, folder: Path) -> Model:
    """Return a model that executes the statement in one step."""
    fields, init = next((x for name, x in OPTIONAL_FIELDS.items() if name in statement), ("", ""))
    file = folder / "late.py"
    file.write_text(SOURCE.format(statement=statement, fields=fields, init=init))
    (model,) = load(file).MODELS
    return model


def error_code(model: Model, engine: Engine) -> str:
    with pytest.raises(SpecError) as raised:
        check(model, engine=engine)
    return raised.value.code


@pytest.mark.parametrize(
    ("test", "code"),
    [
        ("next(x for x in self.items) is None", "BP512"),
        ("None != next(x for x in self.items)", "BP512"),
        ("tuple(self.no_log) is not None", "BP505"),
        ("frozenset(self.no_log) == None", "BP505"),
        ("int(self.no_number) is None", "BP505"),
        ("math.ceil(self.no_number) is None", "BP505"),
    ],
)
def test_a_test_for_none_evaluates_its_operand(test: str, code: str, tmp_path: Path) -> None:
    model = model_with(f"self.answer = {test}", tmp_path)
    assert error_code(model, Engine.INTERPRET) == code


def test_a_test_for_none_has_a_proof_obligation(tmp_path: Path) -> None:
    model = model_with("self.answer = int(self.no_number) is None", tmp_path)
    proof = Proof(name="late", protocol=model.protocol, of=model.protocol)
    result = prove(proof, ProverSettings(thorough=False), selection=["step"], cache=False)
    assert fails_in_a_run(model, "step/defined")
    assert [x.name for x in result.unproved] == ["step/defined"]


@pytest.mark.parametrize(
    "statement",
    [
        "self.answer = self.batch in self.keys",
        "self.answer = self.batch in self.plain",
        "self.answer = self.batch in self.bag",
        "self.answer = self.batch in self.table",
        "self.answer = (self.batch, 0) in self.table.items()",
        "self.answer = self.table.get(self.batch) is None",
        "self.answer = self.bag.count(self.batch) == 0",
        "self.answer = (self.items, 1) in frozenset()",
        "self.answer = (self.items, 1) in {(None, 1)}",
        "self.table.pop(self.batch, None)",
        "self.keys.discard(self.batch)",
        "self.plain.discard(self.batch)",
    ],
)
def test_a_lookup_of_an_unhashable_value_is_refused(statement: str, tmp_path: Path) -> None:
    assert error_code(model_with(statement, tmp_path), Engine.INTERPRET) == "BP301"


@pytest.mark.parametrize(
    "test",
    [
        "self.batch in [Key(0)]",
        "self.batch in (Key(0), Key(1))",
        "self.batch in list(self.plain)",
        "Box([]) in self.keys",
        "self.plain in frozenset()",
    ],
)
def test_a_lookup_that_python_can_do_is_accepted(test: str, tmp_path: Path) -> None:
    assert check(model_with(f"self.answer = {test}", tmp_path), engine=Engine.INTERPRET)


@pytest.mark.parametrize(
    ("statement", "code"),
    [
        ("self.steps += self.by_set[{Key(0)}]", "BP336"),
        ("found = {k for k in self.keys}; self.steps += self.by_set[found]", "BP336"),
        ("self.by_set[{Key(0)} | frozenset()] = 1", "BP336"),
        ("self.by_set[{Key(0)}] += 1", "BP336"),
        ("self.by_set.setdefault({Key(0)}, 1)", "BP336"),
        ("del self.by_set[{Key(0)}]", "BP336"),
        ("self.steps += self.by_set[self.keys]", "BP414"),
        ("self.by_set[self.keys] = 1", "BP414"),
    ],
)
def test_a_mutable_set_as_a_key_is_refused(statement: str, code: str, tmp_path: Path) -> None:
    assert error_code(model_with(statement, tmp_path), Engine.INTERPRET) == code


@pytest.mark.parametrize(
    ("statement", "code"),
    [
        ("log = self.no_log; self.items = sorted(self.items, key=log.count)", "BP505"),
        ("log = self.no_log; self.steps += max(self.items, key=log.count, default=0)", "BP505"),
        ("self.steps += max(*self.items, 0, key=abs)", "BP512"),
    ],
)
def test_a_call_with_a_key_keeps_the_errors_of_its_arguments(
    statement: str, code: str, tmp_path: Path
) -> None:
    assert error_code(model_with(statement, tmp_path), Engine.INTERPRET) == code


@pytest.mark.parametrize(
    "statement",
    [
        "self.by_set[frozenset(self.keys)] = self.by_set[frozenset() | {Key(0)}]",
        "log = (1,) if self.steps else None; self.items = sorted([1, 2], key=log.count)",
        "self.items = [1]; self.answer = max(*self.items, 0, key=abs) == 1",
    ],
)
def test_a_key_that_python_can_use_is_accepted(statement: str, tmp_path: Path) -> None:
    assert check(model_with(statement, tmp_path), engine=Engine.INTERPRET)


@pytest.mark.parametrize(
    "statement",
    [
        "found: set[int] = frozenset(); found.add(1)",
        "found = {1}; found.add(2); found: set[int] = frozenset(); found.add(3)",
        "found: list[set[int]] = [frozenset()]; found[0].add(1)",
        "self.plain = frozenset(); self.plain.add(Key(0))",
    ],
)
def test_a_frozenset_is_not_changed_in_place(statement: str, tmp_path: Path) -> None:
    assert error_code(model_with(statement, tmp_path), Engine.INTERPRET) == "BP404"


def test_a_name_that_is_reused_for_a_frozenset_has_no_add(tmp_path: Path) -> None:
    statement = "found = {1}; found.add(2); found = frozenset({1}); found.add(3)"
    assert error_code(model_with(statement, tmp_path), Engine.INTERPRET) == "BP217"


def test_a_frozenset_in_a_field_is_a_set_in_the_next_state(tmp_path: Path) -> None:
    statement = "self.plain.add(Key(1)); self.plain = frozenset()"
    assert check(model_with(statement, tmp_path), engine=Engine.INTERPRET)
