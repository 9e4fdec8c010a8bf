"""Translation validation: the evaluator repeats a sample of what the kernel has computed.

For each sampled state the two must give the same steps. The kernel has stored that state as inside
the constraints, and has let its invariants and the properties of its steps pass; the evaluator must
agree. Each successor that the evaluator admits must be in the store, or one that SYMMETRY or VIEW
takes for it. The same goes for a sample of the initial states.

**Source** A. Pnueli, M. Siegel, E. Singerman, "Translation Validation" (TACAS 1998), for the idea.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import pairwise

from ....spec.lang.errors import InternalError, Span
from ..errors import EvaluationError, TlaError
from ..evaluate.haste import Outgrown, rationed, within
from ..evaluate.machine import State
from ..evaluate.registers import REGISTERS
from ..evaluate.strict import Conflated
from ..evaluate.symmetry import permuter
from ..evaluate.values import contains, same, show
from ..model import Claim
from ..search import NO_PARENT
from ..symmetry import doubt
from .probes import PackedProbe, Probe
from .sample import choose_sample

__all__ = ["CrossCheck"]

RATION, STEPS_FOR_ONE_MORE = 5, 200_000
"""The evaluator's work for one formula, in units of :func:`.haste.rationed`. An invariant or a
property that needs more is left out. The sample ends early when all have needed twice that."""
FIRST_RATIONS = 40
"""The steps out of the first state may need this many times the ration."""
MOST_SUCCESSORS = 32
"""Of the successors of one state, at most this many are checked one by one."""
MOST_INITIAL = 2000
Steps = Sequence[tuple[int, State]]


class CrossCheck:
    """Compares the two engines on a search that has found no violation. ``checked`` are the numbers
    of the states that have been compared, ``left_out`` the names of the formulas that the evaluator
    is too slow for. **Errors** InternalError if the engines disagree."""

    def __init__(self, probe: Probe) -> None:
        self.probe, self.search, self.machine = probe, probe.search, probe.search.machine
        self.found = self.search.found
        self.checked: list[int] = []
        self.left_out = self.found.not_cross_checked
        self.ration, self.spent = RATION + self.found.transitions // STEPS_FOR_ONE_MORE, 0.0
        self.exchanges = [permuter(exchange) for exchange in self.search.group]

    def run(self) -> None:
        sample = choose_sample(self.probe)
        with suppress(Outgrown):
            for i, number in enumerate(sample):
                if i > 1 and self.spent > 2 * self.ration:
                    break
                state = self.found.states[number]
                with self.evaluating(state, 1 if i else FIRST_RATIONS, number):
                    self.state(number, state)
                    self.checked.append(number)
                self.spent *= i > 0  # the first state has paid for the constants
            outside = self.found.outside
            for number in range(outside - 1, -1, -max(1, 4 * outside // max(len(sample), 4))):
                state = self.probe.outside(number)
                with self.evaluating(state):
                    self.outside(state)
        with suppress(Outgrown), self.evaluating((), 0):
            self.initial_states(len(sample))

    @contextmanager
    def evaluating(
        self, state: State, rations: int = 1, number: int | None = None
    ) -> Iterator[None]:
        """Run the evaluator where the kernel has met no error. The kernel may skip a part without a
        value; the evaluator's error then counts, if it reaches the state with this number too."""
        try:
            with within(None), rationed(rations * self.ration) as used, self.machine.explained():
                yield
                self.spent += used()
        except Conflated:
            pass  # the evaluator cannot hold TRUE and 1 in one set
        except EvaluationError as error:
            if not isinstance(error.__cause__, RecursionError):
                if not state or (number is not None and self.reaches(number)):
                    self.search.place = NO_PARENT if number is None else number, None
                    raise
                what = f"the evaluator finds an error ({error.message}), native code none"
                raise self.disagreement(what, state, error.span) from error

    def reaches(self, number: int) -> bool:
        """Whether the evaluator takes every step of the path to a stored state."""
        successors = self.machine.successors()[0]
        with suppress(EvaluationError), within(None), self.machine.explained():
            for level, (state, target) in enumerate(pairwise(self.found.path(number)), 1):
                REGISTERS["level"] = level
                if not any(same(target, reached) for _, reached in successors(state)):
                    return False
            return True
        return False

    def disagreement(self, what: str, state: State, at: Span | None) -> TlaError | InternalError:
        """The error to raise."""
        if self.search.heap.conflated:
            return Conflated(state)
        where = "" if at is None or at.file.startswith("<") else f" at {at}"
        shown = f"\nin the state {self.shown(state)}" if state else ""
        return InternalError(
            f"native code and the evaluator disagree{where}: {what}{shown}\n"
            "`--engine interpret` checks the model with the evaluator alone"
        )

    def shown(self, state: State) -> str:
        pairs = zip(self.machine.names, state, strict=True)
        return " /\\ ".join(f"{name} = {show(value)}" for name, value in pairs)

    # ------------------------------------------------------------------------------ states
    def state(self, number: int, state: State) -> None:
        search, level = self.search, self.search.level_of(number)
        search.set_levels(level, level + 1)
        self.all_true(search.invariants, state)
        self.all_true(self.machine.model.constraints, state)
        steps = self.machine.successors()[0](state)
        native = self.probe.steps(number)
        if native is not None:
            self.same_steps(state, steps, native)
        if number >= search.expanded:
            return
        if search.deadlock and not steps:
            raise self.disagreement("only the evaluator finds a deadlock", state, self.next_at)
        if isinstance(self.probe, PackedProbe):
            self.packed_successors(self.probe, state, native or [])
            return
        if native is None:
            search.buffer(native := steps)
        targets = {target: i for i, (_, target) in enumerate(native)}
        for target, step in [*targets.items()][:: 1 + len(targets) // MOST_SUCCESSORS]:
            self.successor(number, state, step, target)

    @property
    def next_at(self) -> Span | None:
        step = self.machine.model.next
        return step and step[0].at

    def all_true(self, claims: Sequence[Claim], *states: State) -> None:
        """Native code has taken these formulas for true of a state, or of a step."""
        steps = len(states) > 1
        claims = [c for c in claims if c.name not in self.left_out]
        if not claims:
            return
        try:
            with rationed(self.ration) as used:
                true = self.machine.claims(claims, steps=steps)(*states) is True
                self.spent += used()
        except Outgrown:
            if len(claims) == 1:
                self.left_out.append(claims[0].name)
                return
            true = False
        if not true and len(claims) == 1:
            to = f" of the step to {self.shown(states[1])}" if steps else ""
            what = f"only the evaluator finds {claims[0].name} false{to}"
            raise self.disagreement(what, states[0], claims[0].at)
        for claim in () if true else claims:
            self.all_true([claim], *states)

    def same_steps(self, state: State, steps: Steps, native: Steps) -> None:
        for who, ours, theirs in (("the evaluator", steps, native), ("native code", native, steps)):
            known = set(theirs)
            for step in ours:
                if not contains(known, step) and not any(same(step, x) for x in theirs):
                    label = self.found.labels[step[0]]
                    what = f"only {who} has a step of {label.name} to {self.shown(step[1])}"
                    at = self.next_at if label.at.file.startswith("<") else label.at
                    raise self.disagreement(what, state, at)

    def outside(self, state: State) -> None:
        if self.machine.x.asks_level:
            return  # the store does not say at which level it was met
        self.all_true(self.search.invariants, state)
        if self.search.within(state) is True:
            claim = self.machine.model.constraints[0]
            raise self.disagreement("only native code finds a constraint false", state, claim.at)

    # -------------------------------------------------------------------------- successors
    def successor(self, number: int, state: State, step: int, target: State) -> None:
        """``step`` is the place of the step in the kernel's buffer."""
        search, level = self.search, self.search.level_of(number)
        REGISTERS["level"] = level
        if not same(state, target):
            self.all_true(search.step_claims, state, target)
        allowed = search.allowed is None or search.allowed(state, target) is True
        REGISTERS["level"] = level + 1
        if not allowed or (search.within is not None and search.within(target) is not True):
            self.all_true(search.invariants, target)
            return
        to = self.in_store(step, target, state)
        if to is not None and self.found.edges is not None and to not in self.found.edges[number]:
            what = f"the graph of native code lacks the step to {self.shown(target)}"
            raise self.disagreement(what, state, self.next_at)

    def in_store(self, step: int, target: State, before: State) -> int | None:
        """The number of the stored state that stands for one within the constraints."""
        to = self.probe.stored(step)
        if to is None:
            return None
        model = self.machine.model
        if not 0 <= to < len(self.found.states):
            if self.search.group and model.constraints and doubt(self.search):
                return None  # the constraints may exclude the state that stands for this one
            what = f"native code has left out {self.shown(target)}"
            claims = (*model.action_constraints, *model.constraints)
            at = claims[0].at if claims else self.next_at if before else model.initial[0][0].at
            raise self.disagreement(what, before, at)
        if not self.alike(target, to):
            what = f"native code takes {self.shown(self.found.states[to])} for the same state"
            claim = model.view or next(iter(model.symmetry), None)
            raise self.disagreement(what, target, claim.at if claim else None)
        return to

    def alike(self, state: State, number: int) -> bool:
        """Whether VIEW and SYMMETRY take a state for a stored one."""
        search, stored = self.search, self.found.states[number]
        if search.view is not None:
            state = search.view(state)
            level, REGISTERS["level"] = REGISTERS["level"], search.level_of(number)
            stored, REGISTERS["level"] = search.view(stored), level
        if same(state, stored):
            return True
        if search.orbits is not None:
            return search.orbits.first(state) in search.orbits.alike(stored)
        return any(same(exchange(state), stored) for exchange in self.exchanges)

    def packed_successors(self, probe: PackedProbe, state: State, steps: Steps) -> None:
        if steps and probe.unseen():
            raise self.disagreement("native code has left out a successor", state, self.next_at)
        for step, (_, target) in enumerate(steps[:MOST_SUCCESSORS] if self.exchanges else ()):
            image = (len(self.checked) + step) % len(self.exchanges)
            if not same(probe.image(step, image + 1), self.exchanges[image](target)):
                what = f"native code applies SYMMETRY wrongly to {self.shown(target)}"
                raise self.disagreement(what, state, self.machine.model.symmetry[0].at)

    def initial_states(self, most: int) -> None:
        """Some of the initial states that the evaluator lists quickly are in the store."""
        search, states = self.search, list[State]()
        if not search.begun:
            return

        def add(state: State) -> None:
            states.append(state)
            if len(states) > MOST_INITIAL:
                raise Outgrown

        with suppress(Outgrown):
            self.machine.starts()(add)
        search.set_levels(1, 1)
        merged = search.within or search.view or search.group
        if merged or len(set(states)) <= self.found.initial:  # else one is missing for sure
            states = states[:: -1 - len(states) // max(most, 1)]
        for state in states:
            if search.within is None or search.within(state) is True:
                search.buffer([(0, state)])
                self.in_store(0, state, ())
            else:
                self.all_true(search.invariants, state)

    # ---------------------------------------------------------------------------- liveness
    def marks(self, what: str, at: Span, agrees: Callable[[int, State], bool], among: int) -> None:
        """Compare what the kernel has noted in the graph for one formula ``among`` several, in a
        share of the checked states."""
        with suppress(Outgrown):
            for number in self.checked[: 2 + len(self.checked) // among]:
                state = self.found.states[number]
                with self.evaluating(state):
                    if not agrees(number, state):
                        raise self.disagreement(f"they give {what} different values", state, at)
