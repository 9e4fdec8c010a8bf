"""The Byzantine reduction: start a search with every forged message already sent.

A *forging action* lets faulty nodes send any message, so the full search visits every subset of
those messages. If the protocol is monotone in them (:mod:`..backends.circuit.monotonicity`), the
states that have them all show every safety violation. These states are reachable, so the reduction
changes nothing but where the search starts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, cast

from ...spec.lang.errors import InternalError, SpecError, Unsupported
from ..backends.codec import State as Fields
from ..backends.codec import Value
from ..backends.interpret import Interpreter
from ..explore.property_checks import PropertyChecker, PropertyKind, ViolatedProperty
from ..explore.search import Finding, Path, RuntimeErrorFound, SearchProgress
from ..explore.system import State, Transition
from ..ir.sorts import MapSort, SetSort, Sort
from ..passes.inline import inline
from .search_plan import Plan

if TYPE_CHECKING:
    from ..backends.circuit.state_variables import Variable

__all__ = ["ForgedMessages", "WorkOfProof"]

MAX_FAULT_CONFIGURATIONS = 64
"""Initial states may differ in what can be forged, and each such set needs a proof of its own."""

WORK_PER_STATE = 25
"""Where the search has a budget of states, the proof may take about as long as that search."""
WORK_PER_REPORT = 100_000

Step = tuple[str, tuple[Value, ...]]


class WorkOfProof:
    """Counts the proof of monotonicity as a part of the search. So it ends within a budget, and
    whoever follows the progress can stop it, or tell the user that it takes long."""

    def __init__(self, plan: Plan) -> None:
        self._report, self._work, self._reported = plan.report, 0.0, 0.0
        self._states = None if plan.work_limit is None else plan.limits.states

    def __call__(self, work: float) -> None:
        self._work += work
        if self._states is not None and self._work > WORK_PER_STATE * self._states:
            raise Unsupported("the proof that it is monotone in them takes too long for its budget")
        if self._report is not None and self._work >= self._reported + WORK_PER_REPORT:
            self._reported = self._work
            self._report(SearchProgress(waiting="proving monotonicity", work=self._work))


class ForgedMessages:
    """The messages that some actions can forge in each initial state of a system.

    ``spend`` is told the work of the proof as it goes on. **Errors** Unsupported says why the
    reduction does not apply.
    """

    def __init__(
        self,
        system: Interpreter,
        claims: PropertyChecker,
        actions: Sequence[str],
        spend: Callable[[float], None],
    ) -> None:
        self._system, self._claims, self._actions = system, claims, actions
        try:
            self._forgeries = {x: dict(self._find_forgeries(x)) for x in system.initial()}
        except SpecError as error:
            raise Unsupported("the first step has a run-time error") from error
        self.count = max(
            (len({x for xs in f.values() for x in xs}) for f in self._forgeries.values()), default=0
        )
        self.taken = {action for steps in self._forgeries.values() for action, _ in steps}
        if self.count:
            self._prove_monotonicity(spend)
        self.origins = {self._send(x, steps): x for x, steps in self._forgeries.items()}
        """The states from which the search starts, each with an initial state that leads to it."""

    def _fields(self, state: State) -> Fields:
        return self._system.cells.cells_to_fields(cast("Fields", state))

    def _find_forgeries(self, state: State) -> Iterator[tuple[Step, tuple[Variable, ...]]]:
        system, before = self._system, self._fields(state)
        for step in system.successors(state) if system.is_within_constraints(state) else ():
            if step.action in self._actions and step.target != state:
                fields = zip(system.spec.fields, before, self._fields(step.target), strict=True)
                added = [x for f, old, new in fields for x in _added((f.name,), f.sort, old, new)]
                if self._add(state, added) != step.target:
                    raise Unsupported(f"{step.action} does not only add to a set or a set network")
                yield (step.action, step.arguments), tuple(added)

    def _prove_monotonicity(self, spend: Callable[[float], None]) -> None:
        try:
            from ..backends.circuit.monotonicity import require_monotonicity  # noqa: PLC0415  # loads Z3
        except ImportError as error:  # in the browser
            raise Unsupported("Z3 is not installed") from error

        system, claims = self._system, self._claims
        groups: dict[object, list[State]] = {}
        for state, forgeries in self._forgeries.items():
            groups.setdefault(frozenset(forgeries.items()), []).append(state)
        if len(groups) > MAX_FAULT_CONFIGURATIONS:
            raise Unsupported("too many initial states differ in what can be forged")
        names = (*claims.invariants, *claims.step_invariants, *claims.reachables)
        for states in groups.values():
            if forgeries := self._forgeries[states[0]]:
                require_monotonicity(
                    inline(system.spec),
                    system.model,
                    system.codec,
                    [*map(self._fields, states)],
                    forgeries,
                    (*names, *claims.refinements),
                    spend,
                )

    def _send(self, initial: State, steps: Iterable[Step]) -> State:
        """Return the state after some forging steps."""
        return self._add(initial, [x for step in steps for x in self._forgeries[initial][step]])

    def _add(self, state: State, elements: Sequence[Variable]) -> State:
        fields = tuple(
            _with_elements(f.sort, value, [x[1:] for x in elements if x[0] == f.name])
            for f, value in zip(self._system.spec.fields, self._fields(state), strict=True)
        )
        return self._system.cells.fields_to_cells(fields)

    # ------------------------------------------------------------------------- counterexamples
    def restore_finding(self, finding: Finding) -> Finding:
        """Return the finding with a path from an initial state, which forges only what it needs."""
        if finding.path is None:
            return finding
        return replace(finding, path=self._restore(finding.path, partial(self._violates, finding)))

    def restore_error(self, found: RuntimeErrorFound) -> RuntimeErrorFound:
        """Do the same for the path to a run-time error."""
        if found.path is None:
            return found
        path = self._restore(found.path, partial(self._raises, found.error))
        return RuntimeErrorFound(found.error, path)

    def _violates(self, finding: Finding, path: Path) -> bool:
        claims = PropertyChecker(self._system, (finding.name,), deadlock=True)
        if finding.kind is PropertyKind.DEADLOCK:
            broken = claims.check_deadlock(path.last, len(self._system.successors(path.last)))
        elif path.steps:
            broken = claims.check_state(path.last) + claims.check_step(*path.states()[-2:])
        else:
            broken = claims.check_initial_state(path.last)
        return ViolatedProperty(finding.kind, finding.name) in broken

    def _raises(self, expected: SpecError, path: Path) -> bool:
        claims = self._claims.fresh_copy()
        try:
            if path.steps:
                claims.check_step(*path.states()[-2:])
            claims.check_state(path.last)
            if self._system.is_within_constraints(path.last):
                self._system.successors(path.last)
        except SpecError as error:
            return (error.message, error.span) == (expected.message, expected.span)
        return False

    def _restore(self, path: Path, fails: Callable[[Path], bool]) -> Path:
        initial = self.origins[path.initial]
        steps: list[Step] = [(step.action, step.arguments) for step in path.steps]

        def still_fails(forged: Sequence[Step], then: Sequence[Step]) -> bool:
            try:
                replayed = self._replay(Path(self._send(initial, forged)), then)
                return replayed is not None and fails(replayed)
            except SpecError:
                return False

        forged = _minimise(list(self._forgeries[initial]), lambda some: still_fails(some, steps))
        # Show each message as late as possible, which is just before the step that needs it.
        for step in forged[::-1]:
            others = [x for x in forged if x != step]
            places = ([*steps[:i], step, *steps[i:]] for i in range(len(steps), 0, -1))
            if later := next((x for x in places if still_fails(others, x)), None):
                forged, steps = others, later
        first = (Transition(*x, self._send(initial, forged[: i + 1])) for i, x in enumerate(forged))
        restored = self._replay(Path(initial, tuple(first)), steps)
        if restored is None:
            raise InternalError("a counterexample with forged messages cannot be replayed")
        return restored

    def _replay(self, path: Path, steps: Sequence[Step]) -> Path | None:
        for step in steps:
            if not self._system.is_within_constraints(path.last):
                return None
            if (longer := path.extended_by_action(self._system, *step)) is None:
                return None
            path = longer
        return path


def _minimise(steps: list[Step], suffices: Callable[[Sequence[Step]], bool]) -> list[Step]:
    """Drop the runs of steps that are not needed, in halving sizes (delta debugging)."""
    size = len(steps)
    while size:
        start = 0
        while start < len(steps):
            if suffices(rest := steps[:start] + steps[start + size :]):
                steps = rest
            else:
                start += size
        size //= 2
    return steps


def _added(path: Variable, sort: Sort, old: Value, new: Value) -> Iterator[Variable]:
    """Yield the new elements of a set, or of the sets in a map."""
    if isinstance(sort, SetSort):
        yield from ((*path, element) for element in new - old)
    elif isinstance(sort, MapSort):
        for i, entries in enumerate(zip(old, new, strict=True)):
            yield from _added((*path, i), sort.value, *entries)


def _with_elements(sort: Sort, value: Value, paths: Sequence[Variable]) -> Value:
    if not paths:
        return value
    if isinstance(sort, MapSort):
        return tuple(
            _with_elements(sort.value, entry, [x[1:] for x in paths if x[0] == i])
            for i, entry in enumerate(value)
        )
    return value | {element for (element,) in paths}
