"""Prove with a SAT solver that sending some messages early hides no safety violation.

Write ``s + F`` for the state ``s`` with the messages ``F`` added. The obligations make that map a
forward simulation. Unless ``s + F`` has a run-time error itself:

- each message of ``F`` is in ``s``, or its forging step is enabled and only adds it;
- a step from ``s`` to ``t`` also leads from ``s + F`` to ``t + F``, unless those two are equal;
- a violated invariant or step invariant stays violated, and a reached goal stays reached;
- constraints and refinement mappings have the same value in both, and ``s`` has no run-time error.

They are proved for every state whose variables lie within *domains*. These start with the values of
the initial states and grow until no step leaves them, so they contain every reachable state. Unlike
the syntactic :mod:`...ir.message_absence`, this tells senders apart, but covers one instance only.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from ....spec.lang.errors import Unsupported
from ....spec.lang.model import Model
from ...ir import nodes as n
from ...ir.sorts import MapSort, Sort
from ..codec import Codec, Value
from ..codec import State as Fields
from ..state_layout import StateLayout
from ..value_bounds import BoundsChecker
from .action_encoder import ActionEncoder, ActionOutcome, State
from .circuit import FALSE, TRUE, Circuit, Literal, at_most_one_clauses
from .guarded_values import Guarded
from .out_of_bounds import encode_exceeds_bounds
from .solver import SatAnswer, Z3Solver
from .state_variables import Domains, StateVariables, Variable, constant_state

__all__ = ["Forgeries", "require_monotonicity"]

Forgeries = Mapping[tuple[str, tuple[Value, ...]], Sequence[Variable]]
"""The elements that each forging step, an action with its arguments, adds to sets."""

MAX_ROUNDS = 40
MAX_DOMAIN_SIZE = 2_000
MAX_GATES = 1_000_000
SOLVER_RESOURCES = 50_000_000
WORK_PER_PROPAGATION = 0.25
"""Work is counted in units of about a microsecond."""

TOO_LARGE = "the instance is too large to prove that it is monotone in them"

Kind = n.PropertyKind


def require_monotonicity(
    spec: n.Spec,
    model: Model,
    codec: Codec,
    initial: Sequence[Fields],
    forgeries: Forgeries,
    properties: Collection[str],
    spend: Callable[[float], None],
) -> None:
    """Prove the obligations for the behaviours from some initial states.

    **In** a specification after ``inline``. There can be very many queries, so ``spend`` is told
    the work of each, and may raise an error. **Errors** Unsupported says which one is not proved.
    """
    encoder = ActionEncoder(spec, codec, Circuit())
    domains = StateVariables(encoder).domains_of([constant_state(encoder, x) for x in initial])
    bounds = BoundsChecker(spec, StateLayout(spec, codec), model)
    growing, gates = "", 0
    for _ in range(MAX_ROUNDS):
        free = _FreeState(spec, codec, bounds, domains, spend)
        if not (new := list(free.find_values_outside(domains))):
            for failure, reason in _Simulation(free, forgeries, properties).obligations():
                if free.is_possible(failure):
                    raise Unsupported(reason)
            return
        for variable, value in new:
            domains.add(variable, value)
            growing = variable[0]
        gates += len(free.circuit)
        if gates > MAX_GATES or any(len(x) > MAX_DOMAIN_SIZE for x in domains.values()):
            break
    raise Unsupported(f"{growing} may have too many values; give the model `integers` or `lengths`")


class _BoundedCircuit(Circuit):
    def check_limits_and_get_free_bytes(self) -> None:
        if len(self) > MAX_GATES:
            raise Unsupported(TOO_LARGE)


class _FreeState:
    """Any state within some domains, and the steps out of it."""

    def __init__(
        self,
        spec: n.Spec,
        codec: Codec,
        bounds: BoundsChecker,
        domains: Domains,
        spend: Callable[[float], None],
    ) -> None:
        self.spec, self._bounds, self._spend = spec, bounds, spend
        self._propagations = 0
        self.circuit = _BoundedCircuit()
        self._solver = Z3Solver(self.circuit, SOLVER_RESOURCES)
        self.encoder = ActionEncoder(spec, codec, self.circuit, stops_early=True)
        self._variables = StateVariables(self.encoder)
        inputs = domains.make_inputs(self.circuit)
        self._solver.add_clauses(
            clause
            for literals in ([*cases.values()] for cases in inputs.values() if len(cases) > 2)
            for clause in (literals, *at_most_one_clauses(self.circuit, literals))
        )
        self.state = self._variables.join(inputs)
        self.is_expanded = self.circuit.and_all(
            self.evaluate(p.value, self.state)[0] for p in spec.properties_of_kind(Kind.CONSTRAINT)
        )
        self.steps = {a.name: self.execute(a, self.state) for a in spec.actions}

    def evaluate(
        self, e: n.Expr, state: State, after: State | None = None
    ) -> tuple[Guarded, Literal]:
        """Return the value of an expression, and the literal of a run-time error."""
        value = self.encoder.encode_property(e, state, after)
        return value, self.encoder.pop_runtime_error_literal()

    def execute(self, action: n.Action, state: State) -> tuple[list[ActionOutcome], Literal]:
        """Return the steps of an action, and the literal of a run-time error."""
        outcomes = list(self.encoder.action_outcomes(action, state))
        return outcomes, self.encoder.pop_runtime_error_literal()

    def is_possible(self, literal: Literal) -> bool:
        if literal == FALSE:
            return False
        answer = self._solver.solve(literal)
        before, self._propagations = self._propagations, self._solver.count_propagations()
        self._spend(WORK_PER_PROPAGATION * (self._propagations - before))
        if answer is SatAnswer.UNKNOWN:
            raise Unsupported(TOO_LARGE)
        return answer is SatAnswer.SATISFIABLE

    def find_values_outside(self, domains: Domains) -> Iterator[tuple[Variable, Value]]:
        """Yield the new values that a step can assign without exceeding the model's bounds."""
        circuit = self.circuit
        ways: dict[tuple[Variable, Value], list[Literal]] = {}
        for step in (step for steps, _ in self.steps.values() for step in steps):
            exceeds = circuit.or_all(
                encode_exceeds_bounds(circuit, self._bounds, f.sort, step.state[f.name])
                for f in self.spec.declared_fields
                if step.state[f.name] is not self.state[f.name]
            )
            taken = circuit.and_all([self.is_expanded, step.enabled, exceeds ^ 1])
            for variable, cases in self._variables.split(step.state, self.state).items():
                for value, when in cases.items():
                    if not domains.allows(variable, value):
                        ways.setdefault((variable, value), []).append(circuit.and_(taken, when))
        waiting = {new: circuit.or_all(whens) for new, whens in ways.items()}
        self._solver.define(waiting.values())
        return (new for new, literal in waiting.items() if self.is_possible(literal))


class _Simulation:
    """The obligations that relate a free state to the same state with all forged messages."""

    def __init__(self, free: _FreeState, forgeries: Forgeries, properties: Collection[str]) -> None:
        self._free, self._circuit, self._spec = free, free.circuit, free.spec
        self._forgeries, self._selected = forgeries, properties
        self._messages = [x for added in forgeries.values() for x in added]
        self._saturated = self._add(free.state, self._messages)

    def obligations(self) -> Iterator[tuple[Literal, str]]:
        """Yield the literal that each obligation fails, with what that means."""
        free, circuit = self._free, self._circuit
        for action in self._spec.actions:
            for failure, reason in self._obligations_of_action(action):
                yield circuit.and_(free.is_expanded, failure), reason
        for p in self._spec.properties:
            if p.kind is Kind.CONSTRAINT:
                yield self._differs(p.value), f"{_locate(p)} depends on them"
            elif p.name in self._selected and p.kind in (Kind.INVARIANT, Kind.REACHABLE):
                few, fails = free.evaluate(p.value, free.state)
                many, still_fails = free.evaluate(p.value, self._saturated)
                if p.kind is Kind.INVARIANT:
                    few, many = few ^ 1, many ^ 1
                lost = circuit.or_(fails, circuit.and_(few, many ^ 1))
                yield circuit.and_(lost, still_fails ^ 1), _describe_absence_test(p)
        for r in self._spec.refinements:
            for _, value in r.mapping if r.name in self._selected else ():
                image = value
                for local in reversed(r.bindings):
                    image = n.LetIn(local.name, local.value, image, image.sort)
                yield self._differs(image), f"{_locate(r)} depends on them"

    def _obligations_of_action(self, action: n.Action) -> Iterator[tuple[Literal, str]]:
        free, circuit = self._free, self._circuit
        steps, fails = free.steps[action.name]
        own = _group_by_arguments(steps)
        unsendable = [
            self._leads_to(free.state, own.get(arguments, []), self._add(free.state, added)) ^ 1
            for (name, arguments), added in self._forgeries.items()
            if name == action.name
        ]
        yield circuit.or_all(unsendable), f"{_locate(action)} cannot send them in every state"

        saturated_steps, still_fails = free.execute(action, self._saturated)
        twins = _group_by_arguments(saturated_steps)
        pairs = [(step, twins.get(step.arguments, [])) for step in steps]
        lost = [fails]
        for step, same in pairs:
            matched = self._leads_to(self._saturated, same, self._add(step.state, self._messages))
            lost.append(circuit.and_(step.enabled, matched ^ 1))
        yield circuit.and_(circuit.or_all(lost), still_fails ^ 1), _describe_absence_test(action)

        for p in self._spec.properties_of_kind(Kind.STEP_INVARIANT):
            if p.name in self._selected:
                hidden = circuit.or_all(
                    circuit.and_(
                        self._violates(p, free.state, [step]),
                        self._violates(p, self._saturated, same) ^ 1,
                    )
                    for step, same in pairs
                )
                yield circuit.and_(hidden, still_fails ^ 1), _describe_absence_test(p)

    def _leads_to(self, source: State, steps: Sequence[ActionOutcome], target: State) -> Literal:
        """Return the literal that one of the steps, or stuttering, leads to the target."""
        ways = [(TRUE, source), *((step.enabled, step.state) for step in steps)]
        return self._circuit.or_all(
            self._circuit.and_(enabled, self._are_equal(state, target)) for enabled, state in ways
        )

    def _violates(self, p: n.Property, source: State, steps: Sequence[ActionOutcome]) -> Literal:
        ways = []
        for step in steps:
            holds, fails = self._free.evaluate(p.value, source, step.state)
            ways.append(self._circuit.and_(step.enabled, self._circuit.or_(holds ^ 1, fails)))
        return self._circuit.or_all(ways)

    def _differs(self, e: n.Expr) -> Literal:
        free, circuit = self._free, self._circuit
        few, fails = free.evaluate(e, free.state)
        many, still_fails = free.evaluate(e, self._saturated)
        equal = free.encoder.values.equality_literal(few, many, e.sort)
        return circuit.ite(fails, still_fails ^ 1, circuit.or_(still_fails, equal ^ 1))

    def _are_equal(self, a: State, b: State) -> Literal:
        return self._circuit.and_all(
            self._free.encoder.values.equality_literal(a[f.name], b[f.name], f.sort)
            for f in self._spec.fields
            if a[f.name] != b[f.name]
        )

    def _add(self, state: State, elements: Sequence[Variable]) -> State:
        return {
            f.name: _with_elements(
                f.sort, state[f.name], [x[1:] for x in elements if x[0] == f.name]
            )
            for f in self._spec.fields
        }


def _with_elements(sort: Sort, value: Guarded, paths: Sequence[Variable]) -> Guarded:
    """Add elements to a guarded set, or to the sets in a map."""
    if not paths:
        return value
    if isinstance(sort, MapSort):
        return tuple(
            _with_elements(sort.value, entry, [x[1:] for x in paths if x[0] == i])
            for i, entry in enumerate(value)
        )
    return {**value, **{element: TRUE for (element,) in paths}}


def _group_by_arguments(
    steps: Sequence[ActionOutcome],
) -> dict[tuple[Value, ...], list[ActionOutcome]]:
    groups: dict[tuple[Value, ...], list[ActionOutcome]] = {}
    for step in steps:
        groups.setdefault(step.arguments, []).append(step)
    return groups


def _locate(member: n.Action | n.Property | n.Refinement) -> str:
    return f"{member.name} (line {member.span.line})" if member.span.line else member.name


def _describe_absence_test(member: n.Action | n.Property) -> str:
    return f"{_locate(member)} may depend on the absence of one"
