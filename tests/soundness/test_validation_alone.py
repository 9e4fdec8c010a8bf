"""With a soundness fix reverted, translation validation alone must stop the green result.

The mutants of the front end are in :mod:`.mutants`. Those of the first-order encoding are here:
first the faults that earlier releases had, then planted ones.
"""

import itertools
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

import pytest

from ballotproof.model_check.backends.fol import counts, evaluate, execute, terms, values
from ballotproof.model_check.backends.fol.extrema import ExtremumEncoder
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.checking.languages.python import LoadedProtocol
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.solving import queries
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving import prove as proving
from ballotproof.model_check.validation.disagreement import Disagreement
from ballotproof.spec.lang import (
    Map,
    Model,
    Proof,
    Protocol,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    record,
    require,
)
from ballotproof.spec.lang.errors import BallotproofError

from ..model_check.induction import test_once_proved as earlier
from .mutants import MUTANTS, load
from .rewriting import rewritten

NEVER_GREEN = {"called_node", "early_return"}
"""These faults ended in an internal error even without validation."""


NOT_STOPPED = {"other_text"}
"""With this fix reverted, the reference itself runs a text that is not the function's."""


@pytest.fixture(autouse=True)
def _only_the_sample(monkeypatch):
    """The comparison on every branch would stop most faults first. It has its own mutants."""
    monkeypatch.setattr(proving, "compare_every_branch", lambda *_, **__: proving.BranchCoverage())


def is_green(run):
    try:
        return bool(run())
    except BallotproofError:
        return False


def searched(name):
    (model,) = load(MUTANTS[name].case).MODELS
    if name == "guard_in_loop":  # its fault is that the loop is taken for symmetric
        model = replace(model, symmetry=True)
    return check(model, engine=Engine.INTERPRET)


@pytest.mark.parametrize("name", MUTANTS)
def test_a_search_is_stopped(name):
    with MUTANTS[name].reverted():
        with patch.object(LoadedProtocol, "cross_check"):
            assert is_green(lambda: searched(name)) is (name not in NEVER_GREEN)
        if name not in NEVER_GREEN | NOT_STOPPED:
            with pytest.raises(Disagreement):
                searched(name)


def closes(proof):
    """Whether every proof obligation is discharged."""
    proved = proving.prove(proof, ProverSettings(resources=50_000), cache=False)
    return bool(proved.results) and not proved.unproved


def unvalidated():
    return patch.object(
        proving, "cross_check_encodings_with_python", return_value=proving.NOT_VALIDATED
    )


def test_proofs_are_stopped():
    """Some mutants have no first-order form, or no inductive invariant; the others are counted."""
    stopped = []
    for name in sorted(MUTANTS.keys() - NOT_STOPPED):
        case, reverted = MUTANTS[name]
        with reverted():
            (model,) = load(case).MODELS
            proof = Proof(
                name="p",
                protocol=model.protocol,
                of=model.protocol,
                instances=[model],
                restarts=model.restarts > 0,
            )
            with unvalidated():
                if not is_green(lambda: closes(proof)):  # noqa: B023  # called at once
                    continue
            with pytest.raises(Disagreement):
                closes(proof)
            stopped.append(name)
    assert len(stopped) >= 25, stopped


# ------------------------------------------------------------------------------- the encoding
class Node(Sort): ...


class Round(TotalOrder): ...


@record
class Ask:
    node: Node


@record
class Tell:
    node: Node


class OnlyAsks(Protocol):
    sent: Set[Ask | Tell]

    def init(self) -> None:
        self.sent = Set()

    @action
    def tell(self, n: Node) -> None:
        self.sent.add(Tell(n))

    @invariant
    def all_are_asks(self) -> bool:
        return all(m in self.sent.of(Ask) for m in self.sent)


class Silent(Protocol):
    log: tuple[int, ...]

    def init(self) -> None:
        self.log = ()

    @action
    def look(self) -> None:
        for _ in Node:
            first = self.log[0]  # noqa: F841  # evaluating it is the point

    @invariant
    def short(self) -> bool:
        return len(self.log) < 1


class Rows(earlier.Rows):
    @invariant
    def no_one(self) -> bool:
        return all(len(row) == 1 and row[0] == 0 for row in self.rows)


class Crowd(Protocol):
    """Needs more nodes than its instance has to go wrong."""

    inside: Set[Node]

    def init(self) -> None:
        self.inside = Set()

    @action
    def enter(self, n: Node) -> None:
        require(len(self.inside) <= 2)
        self.inside.add(n)

    @invariant
    def room(self) -> bool:
        return len(self.inside) < 3


class Rounds(Protocol):
    at: Map[Node, Round]
    again: bool

    def init(self) -> None:
        self.at = fill(Node, Round.first())
        self.again = False

    @action
    def advance(self, n: Node, r: Round) -> None:
        require(self.at[n] <= r)
        self.again = r == self.at[n] and r != Round.first()
        self.at[n] = r

    @invariant
    def never_again(self) -> bool:
        return not self.again


class Dormant(Protocol):
    """The wrong branch is never reached in a small instance: only arbitrary states show it."""

    n: int
    alarm: bool

    def init(self) -> None:
        self.n = 0
        self.alarm = False

    @action
    def tick(self) -> None:
        if self.n >= 40:
            self.alarm = True
        self.n += 1

    @invariant
    def quiet(self) -> bool:
        return not self.alarm


class Lowest(Protocol):
    """Counts the rounds that begin, and the larger instance of the validation has only three."""

    begun: Set[Round]
    n: int

    def init(self) -> None:
        self.begun = Set()
        self.n = 0

    @action
    def begin(self, r: Round) -> None:
        require(r > Round.first() and r not in self.begun)
        self.begun.add(r)
        if min(x for x in self.begun) > Round.first():
            self.n += 1

    @invariant
    def few(self) -> bool:
        return self.n <= 3


@contextmanager
def capturing():
    """Equality of sequences names its variable as the signature does."""
    with (
        rewritten(terms, "fresh_variable", "?0{", "?{"),
        patch.object(terms, "_numbers", itertools.count()),
    ):
        yield


def sequences_equal_by_length():
    def same_length(a, b):
        return isinstance(b, values.SeqValue) and a.length is b.length

    return patch.object(values.SeqValue, "__eq__", same_length)


Evaluator = evaluate.SymbolicEvaluator
ENCODING = {
    "of takes all classes": (
        OnlyAsks,
        lambda: rewritten(
            Evaluator,
            "_evaluate_set_operation",
            "_record_class_test_formula(v, record), ",
            "t.TRUE, ",
        ),
    ),
    "sequence equality captures": (earlier.Logs, capturing),
    "sequences equal by length": (Rows, sequences_equal_by_length),
    "None has the stored value": (
        earlier.Leases,
        lambda: rewritten(
            Evaluator, "_unwrap", "known.issuperset(t.conjuncts(given.some))", "True"
        ),
    ),
    "an appended item is everywhere": (
        earlier.Beyond,
        lambda: rewritten(
            values,
            "make_concatenation_lookup",
            "right.at(t.add(i, left.length, -1))",
            "right.at(t.int_literal(0) if right.length is t.int_literal(1) "
            "else t.add(i, left.length, -1))",
        ),
    ),
    "an empty prefix is dropped": (
        earlier.Before,
        lambda: rewritten(
            Evaluator,
            "_evaluate_sequence_operation",
            "isinstance(e.left, n.Seq) and not e.left.items",
            "left.length is t.int_literal(0)",
        ),
    ),
    "a loop without effect is defined": (
        Silent,
        lambda: rewritten(
            execute._SymbolicExecutor,
            "paths_to_effects_in_block",
            "if self.ev.collecting and",
            "if False and",
        ),
    ),
    "counting is off by one": (
        Crowd,
        lambda: rewritten(
            counts.CountEncoder, "compare", "ZERO if isinstance(e, n.Le) else ONE", "ONE"
        ),
    ),
    "at most is strict": (
        Rounds,
        lambda: rewritten(
            Evaluator, "_evaluate_comparison", "if isinstance(e, n.Lt) else", "if True else"
        ),
    ),
    "a branch is dropped": (
        Dormant,
        lambda: rewritten(
            execute._SymbolicExecutor,
            "execute_branch",
            "ite_value(test, then.fields[f], orelse.fields[f])",
            "orelse.fields[f]",
        ),
    ),
    "framing ignores a write": (
        Dormant,
        lambda: rewritten(
            queries,
            "is_trivially_preserved",
            "walk.fields_written(obligation.action.body)",
            "set()",
        ),
    ),
    "the changed part of a goal is dropped": (
        Dormant,
        lambda: rewritten(
            queries.QueryEncoder,
            "_drop_unchanged_conjuncts",
            "t.alpha_normalise(f) not in before",
            "False",
        ),
    ),
    "the order axioms contradict each other": (
        Rounds,
        lambda: rewritten(
            Signature,
            "_declare_order",
            "forall_tagged((x,), is_at_most(x, x))",
            "forall_tagged((x,), t.negate(is_at_most(x, x)))",
        ),
    ),
}


@pytest.mark.parametrize("name", ENCODING)
def test_a_fault_in_the_encoding_is_stopped(name):
    protocol, fault = ENCODING[name]
    small = Model(name="small", protocol=protocol, sizes={Node: 1, Round: 1})
    instances = [small] if protocol in (Crowd, Rounds) else []
    proof = Proof(name="p", protocol=protocol, of=protocol, instances=instances)
    assert not closes(proof)
    with fault(), unvalidated():
        assert closes(proof)
    with fault(), pytest.raises(Disagreement):
        closes(proof)


def test_an_axiom_that_is_false_outside_an_integer_order_is_stopped():
    small = Model(name="small", protocol=Lowest, sizes={Round: 2})
    proof = Proof(name="p", protocol=Lowest, of=Lowest, instances=[small], order="int")
    assert not closes(proof)
    with rewritten(
        ExtremumEncoder,
        "_declare_extremum_function",
        "signature.is_embedded_in_integers(sort)",
        "False",
    ):
        with unvalidated():
            assert closes(proof)
        with pytest.raises(Disagreement, match="the axiom of min"):
            closes(proof)
