"""With a fault planted in the circuit of ``prove --bounded``, validation alone stops the result."""

from unittest.mock import patch

import pytest

from ballotproof.model_check.backends.circuit import unconstrained_states
from ballotproof.model_check.backends.circuit.action_encoder import ActionEncoder
from ballotproof.model_check.backends.circuit.parameter_orbits import Stabiliser
from ballotproof.model_check.induction.bounded import finite_instance
from ballotproof.model_check.induction.bounded.check_on_instance import (
    InstanceProofVerdict,
    check_proof_on_instance,
)
from ballotproof.model_check.induction.bounded.finite_instance import FiniteInstance
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.validation.bounded import validate_finite_instance
from ballotproof.model_check.validation.disagreement import Disagreement
from ballotproof.spec.lang import (
    Map,
    Model,
    Proof,
    Protocol,
    Set,
    Sort,
    action,
    fill,
    invariant,
    require,
)

from ...soundness.rewriting import rewritten


class Node(Sort): ...


class Lock(Protocol):
    """Correct, and inductive."""

    inside: Set[Node]

    def init(self) -> None:
        self.inside = Set()

    @action
    def enter(self, n: Node) -> None:
        require(len(self.inside) == 0)
        self.inside.add(n)

    @invariant
    def exclusive(self) -> bool:
        return len(self.inside) < 2


class Invites(Lock):
    """Breaks the invariant, but only with two different arguments."""

    @action
    def invite(self, host: Node, guest: Node) -> None:
        require(host in self.inside)
        self.inside.add(guest)


class StartsFull(Lock):
    def init(self, full: bool) -> None:
        self.inside = Set()
        if full:
            for n in Node:
                self.inside.add(n)


class Counts(Protocol):
    count: int

    def init(self) -> None:
        self.count = 0

    @action
    def increment(self) -> None:
        self.count += 1

    @invariant
    def small(self) -> bool:
        return self.count <= 2


class Reads(Protocol):
    """Raises an error for some arguments, which symmetry reduction may leave out."""

    log: Map[Node, tuple[bool, ...]]

    def init(self) -> None:
        self.log = fill(Node, ())

    @action
    def append(self, n: Node) -> None:
        self.log[n] = (True,)

    @action
    def read(self, n: Node) -> None:
        require(self.log[n][0])

    @invariant
    def short(self) -> bool:
        return all(len(self.log[n]) < 2 for n in Node)


class ReadsSafely(Reads):
    """Raises an error only in states that the invariant excludes."""

    @action
    def read(self, n: Node) -> None:
        require(len(self.log[n]) < 2 or self.log[n][2])


def checked(protocol, validate=validate_finite_instance):
    sizes = {} if protocol is Counts else {Node: 3}
    model = Model(name="m", protocol=protocol, sizes=sizes, lengths=2, integers=(0, 2))
    proof = Proof(name="p", protocol=protocol, of=protocol, instances=[model])
    return check_proof_on_instance(generate_obligations(proof), model, ctis=0, validate=validate)


def only_the_first(owner, name):
    original = getattr(owner, name)
    return patch.object(owner, name, lambda *given: list(original(*given))[:1])


def first_selector_only(circuit, selectors):
    """A wrong at-most-one constraint, which forbids every choice but the first."""
    return [[circuit.negate(x)] for x in selectors[1:]]


FAULTS = {
    "an action keeps the state": (
        Invites,
        lambda: rewritten(
            FiniteInstance, "_encode_action", "choices = ", "after = before or after; choices = "
        ),
    ),
    "a goal is read before the step": (
        Invites,
        lambda: rewritten(
            FiniteInstance,
            "_post_state_property_literal",
            "cell.goal, step.after",
            "cell.goal, step.after if cell.part is ObligationKind.INITIATION else self.before",
        ),
    ),
    "symmetry merges orbits": (
        Invites,
        lambda: only_the_first(Stabiliser, "orbit_representatives"),
    ),
    "the clauses exclude steps": (
        Invites,
        lambda: patch.object(finite_instance, "at_most_one_clauses", first_selector_only),
    ),
    "an initial state is lost": (
        StartsFull,
        lambda: only_the_first(ActionEncoder, "initial_outcomes"),
    ),
    "the greatest int is missing": (
        Counts,
        lambda: rewritten(
            unconstrained_states.ValueEnumerator, "_enumerate_values", "low, high + 1", "low, high"
        ),
    ),
    "errors are dropped": (
        Reads,
        lambda: rewritten(FiniteInstance, "_encode_action", "only = ", "mistake = FALSE; only = "),
    ),
}


@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_in_the_circuit_is_stopped(name):
    protocol, fault = FAULTS[name]
    assert checked(protocol).outcome is not InstanceProofVerdict.INDUCTIVE
    with fault():
        assert checked(protocol, validate=None).outcome is InstanceProofVerdict.INDUCTIVE
    with fault(), pytest.raises(Disagreement):
        checked(protocol)


def test_every_state_of_a_tiny_instance_is_compared_and_counted():
    result = checked(Lock)
    assert (result.outcome, result.cross_checked) == (InstanceProofVerdict.INDUCTIVE, 2**3)
    assert "  8 states cross-checked against plain Python" in result.report_lines()


def test_an_error_that_the_invariant_excludes_is_no_disagreement():
    assert checked(ReadsSafely).outcome is InstanceProofVerdict.INDUCTIVE
