"""Check inductiveness on a finite instance with an incremental SAT solver.

Each proof obligation is a query about one unconstrained pre-state and one step. The pre-state is
any state that the types allow (:mod:`..backends.z3.free`), reachable or not. Each action is encoded
once. Each hypothesis is an assumption literal, and so is the negation of each property after each
action, so one solver serves all obligations. Its unsat core names the lemmas that an obligation
depends on.

The post-state may exceed the limits of the instance; for example, a sequence may have grown by one
element. It is not cut off.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from copy import copy
from dataclasses import replace
from enum import Enum
from importlib.util import find_spec

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import InternalError, SpecError, Unsupported
from ...spec.lang.model import Model
from ...spec.lang.network import SetNetwork
from ...spec.lang.proof import Proof
from ..backends.codec import Codec, State, Value
from ..backends.z3.circuit import FALSE, TRUE, Circuit, Literal, at_most_one
from ..backends.z3.evaluate import Evaluator
from ..backends.z3.evaluate import State as Guarded
from ..backends.z3.free import FreeStates, Typable
from ..backends.z3.orbits import NOT_ALIKE, alike
from ..backends.z3.solver import Answer, Name, solver_of
from ..ir import nodes as n
from .conditions import Cell, Conditions, Part

__all__ = [
    "Choice",
    "Encoded",
    "Finite",
    "Found",
    "Standing",
    "instance_of",
    "laid_out",
    "quickest",
]


MOST_WORK = 20_000_000
"""The limit for one query on a finite instance, in Z3's resource units."""


class Standing(Enum):
    """Whether a proof obligation holds on a finite instance."""

    HOLDS = "holds"
    FAILS = "fails"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Choice:
    """One choice of an action's arguments, with the literal that selects it."""

    arguments: tuple[Value, ...]
    selector: Literal


@dataclass(frozen=True, slots=True)
class Encoded:
    """The encoding of one action from the unconstrained pre-state.

    The literal ``taken`` is true if one of the choices is selected, and ``mistake`` if evaluating
    the action reads an undefined value.
    """

    action: n.Action
    choices: tuple[Choice, ...]
    taken: Literal
    after: Guarded
    mistake: Literal


@dataclass(frozen=True, slots=True)
class Found:
    """A counterexample to induction as the solver found it: a step, or a single state.

    ``before`` is None for an initial state. ``arguments`` are those of the action, if any.
    """

    cell: Cell
    before: State | None
    arguments: tuple[Value, ...]


def instance_of(proof: Proof, model: Model) -> Model:
    """Adapt a model to a proof: use the proof's protocol, network and restarts."""
    return replace(
        model,
        protocol=proof.protocol,
        network=proof.network or SetNetwork(),
        restarts=1 if proof.restarts else 0,
        properties=None,
        deadlock=False,
        symmetry=False,
        expect=None,
    )


class Finite:
    """The propositional encoding of a proof's obligations on one finite instance.

    ``orbits`` enables symmetry reduction: of the arguments that differ only by a permutation of
    elements, one representative is encoded.

    **Errors** Unsupported when the instance does not bound its states, or is too large.
    """

    def __init__(
        self,
        conditions: Conditions,
        model: Model,
        *,
        solver: Name = Name.Z3,
        resources: int | None = None,
        orbits: bool = True,
    ) -> None:
        self.conditions = conditions
        self.spec = conditions.spec
        self.model = instance_of(conditions.proof, model)
        self.codec = Codec(self.spec, self.model)
        self.circuit = Circuit()
        self.evaluator = Evaluator(self.spec, self.codec, self.circuit)
        self.free = FreeStates(self.spec, self.codec, self.circuit, Typable(self.codec, self.model))
        self.solver = solver_of(self.circuit, solver, resources)
        self._alike = alike(self.spec, self.codec) if orbits else NOT_ALIKE
        self.before = self.free.state()
        self.solver.require(self.free.clauses)
        self.hypotheses: dict[str, Literal] = {
            p.name: self.claim(p, self.before) for p in conditions.invariants
        }
        # These caches are shared with modified proofs. They are keyed by identity, so each value
        # keeps its key's object alive.
        self._encoded: dict[int, Encoded] = {}
        self._bad: dict[tuple[int, int], tuple[Cell, Literal]] = {}

    def varied(self, conditions: Conditions) -> Finite:
        """Return an encoding of a modified proof that shares the pre-state and all unchanged parts.

        Actions, initial states and invariants may differ; the fields and sorts must be the same.
        """
        made = copy(self)
        made.conditions, made.spec = conditions, conditions.spec
        made.evaluator = copy(self.evaluator)
        made.evaluator.spec = conditions.spec
        before = self.conditions.by_name
        made.hypotheses = {
            p.name: self.hypotheses[p.name]
            if before.get(p.name) is p
            else made.claim(p, self.before)
            for p in conditions.invariants
        }
        return made

    @property
    def encodings(self) -> int:
        """The number of actions and initial states encoded, including those of modified proofs."""
        return len(self._encoded)

    # ----------------------------------------------------------------------------- encoding
    def claim(self, p: n.Property, state: Guarded, after: Guarded | None = None) -> Literal:
        """Return the literal that says a property is defined and true in a state or step."""
        value = self.evaluator.truth(p.value, state, after)
        return self.circuit.both(value, self.circuit.no(self.evaluator.mistaken()))

    def encoded(self, action: n.Action) -> Encoded:
        """Return the encoding of an action, building it on first use."""
        found = self._encoded.get(id(action))
        if found is None:
            found = self._encoded[id(action)] = self._encode(action)
        return found

    def _encode(self, action: n.Action) -> Encoded:
        if action.name == self.spec.init.name and all(action is not a for a in self.spec.actions):
            before, outcomes = None, self.evaluator.initial()
        else:
            before = self.before
            outcomes = list(self.evaluator.outcomes(action, before, self._alike))
        mistake = self.evaluator.mistaken()
        only = len(outcomes) == 1
        chosen = [(o.enabled if only else self.circuit.input(), o) for o in outcomes]
        selectors = [s for s, _ in chosen]
        clauses = [[self.circuit.no(s), o.enabled] for s, o in chosen if not only]
        self.solver.require([*clauses, *at_most_one(self.circuit, selectors)])
        after = self.evaluator.one_of(chosen, before)
        choices = tuple(Choice(o.arguments, s) for s, o in chosen)
        return Encoded(action, choices, self.circuit.any(selectors), after, mistake)

    def initial(self) -> Encoded:
        """Return the encoding of the initial states."""
        return self.encoded(self.spec.init)

    def broken(self, cell: Cell) -> tuple[Literal, ...]:
        """Return literals that together say: the obligation's step is taken, and it fails."""
        no = self.circuit.no
        match cell.part:
            case Part.INITIATION:
                start = self.initial()
                if start.taken == FALSE:
                    return (FALSE,)
                return start.taken, no(self._after(cell, start))
            case Part.CONSECUTION | Part.STEP:
                assert cell.action is not None
                made = self.encoded(cell.action)
                if made.taken == FALSE:
                    return (FALSE,)
                return made.taken, no(made.mistake), no(self._after(cell, made))
            case Part.DEFINED if cell.goal is not None:
                self.evaluator.truth(cell.goal.value, self.before)
                return (self.evaluator.mistaken(),)
            case Part.DEFINED:
                assert cell.action is not None
                return (self.encoded(cell.action).mistake,)
            case Part.IMPLIED:
                return (no(self.hypotheses[cell.claim]),)

    def _after(self, cell: Cell, step: Encoded) -> Literal:
        """Return the literal for the obligation's property in the post-state, or for the step."""
        assert cell.goal is not None
        key = (id(step.action), id(cell.goal))
        found = self._bad.get(key)
        if found is None:
            if cell.part is Part.STEP:
                made = self.claim(cell.goal, self.before, step.after)
            else:
                made = self.claim(cell.goal, step.after)
            found = self._bad[key] = (cell, made)
        return found[1]

    # ------------------------------------------------------------------------------ queries
    def untouched(self, cell: Cell) -> bool:
        """Return whether the action changes nothing that the property reads."""
        return (
            cell.part is Part.CONSECUTION
            and cell.action is not None
            and self.encoded(cell.action).taken != FALSE
            and self._after(cell, self.encoded(cell.action)) == self.hypotheses[cell.claim]
        )

    def assumed(self, cell: Cell, names: Iterable[str] | None = None) -> dict[str, Literal]:
        """Return the hypotheses of an obligation by name: those in ``names``, or all."""
        if self.conditions.is_initial(cell):
            return {}
        chosen = self.hypotheses if names is None else names
        return {x: self.hypotheses[x] for x in chosen}

    def stands(
        self, cell: Cell, names: Iterable[str] | None = None, extra: Sequence[Literal] = ()
    ) -> Standing:
        """Check whether an obligation follows from the named hypotheses (default: all).

        The definedness of a property may not assume that property, whose literal already implies
        that it is defined.
        """
        literals = self.broken(cell)
        hypotheses = self.assumed(cell, names)
        if cell.part in (Part.DEFINED, Part.IMPLIED):
            hypotheses.pop(cell.claim, None)
        if FALSE in literals:
            return Standing.HOLDS
        match self.solver.ask(*literals, *hypotheses.values(), *extra):
            case Answer.SATISFIABLE:
                return Standing.FAILS
            case Answer.UNSATISFIABLE:
                return Standing.HOLDS
            case Answer.UNKNOWN:
                return Standing.UNKNOWN

    def enabled(self, action: n.Action) -> Answer:
        """Check whether some state that satisfies the invariant enables an action."""
        taken = self.encoded(action).taken
        if taken == FALSE:
            return Answer.UNSATISFIABLE
        return self.solver.ask(taken, *self.hypotheses.values())

    def core(self, cell: Cell, names: Iterable[str] | None = None) -> frozenset[str]:
        """Return the hypotheses that the solver used. Call this directly after a successful
        check."""
        if FALSE in self.broken(cell):
            return frozenset()
        used = self.solver.core()
        made: dict[Literal, str] = {}
        for name, literal in self.assumed(cell, names).items():
            made.setdefault(literal, name)
        return frozenset(name for literal, name in made.items() if literal in used)

    def found(self, cell: Cell) -> Found:
        """Decode the solver's model. Call this directly after the obligation failed."""
        true = self.solver.true
        if self.conditions.is_initial(cell):
            return Found(cell, None, ())
        before = self.free.read(self.before, true)
        if cell.action is None or cell.part is Part.DEFINED:
            return Found(cell, before, ())
        return Found(cell, before, self._taken(self.encoded(cell.action)))

    def _taken(self, step: Encoded) -> tuple[Value, ...]:
        for choice in step.choices:
            if choice.selector == TRUE or self.solver.true(choice.selector):
                return choice.arguments
        raise InternalError("engines disagree: a step is taken, but it has no arguments selected")


def quickest() -> Name:
    """Return the default solver for finite instances: CaDiCaL if it is installed, else Z3."""
    return Name.CADICAL if find_spec("pysat") else Name.Z3


def laid_out(conditions: Conditions, model: Model, solver: Name) -> Finite | None:
    """Encode an instance with a resource limit; return None if it is unbounded or too large."""
    try:
        return Finite(
            conditions, model, solver=solver, resources=MOST_WORK if solver is Name.Z3 else None
        )
    except (Unsupported, SpecError):
        return None
