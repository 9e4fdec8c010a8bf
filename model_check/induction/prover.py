"""Discharge the proof obligations of a proof with Z3, optionally in parallel and confirmed by
cvc5."""

from __future__ import annotations

import re
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import field, replace
from enum import Enum
from functools import partial
from itertools import chain, islice
from pathlib import Path

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import InternalError, Unsupported
from ..backends.fol.opaque import closed
from ..backends.fol.signature import Style
from ..backends.fol.solver import Answer, Reply, ask_cvc5, ask_z3, cvc5_version
from ..backends.fol.terms import Term, negate, parts
from .cache import Known, Memory, digest
from .conditions import Cell, Conditions, Part
from .cores import NotInductive, OnDemand
from .file_names import file_names
from .question import Lowering, Question, unchanged
from .strategies import (
    FIRST,
    Hint,
    Strategy,
    attempts,
    first_style,
    guesses,
    keeps,
    light,
    main_style,
    other_styles,
)

__all__ = ["RESOURCES", "CellResult", "Prover", "Settings", "Status"]


RESOURCES = 10_000_000
"""The default limit for one query, in Z3's resource units: about ten seconds."""

ALONE_S = 1.0


class Status(Enum):
    """Whether and how a proof obligation was discharged."""

    UNCHANGED = "unchanged"  # the action writes nothing that the property reads
    PROVED = "proved"
    KNOWN = "known"  # the same query was proved in an earlier run
    IMPLIED = "implied"  # the invariant follows from others, which are proved
    UNKNOWN = "unknown"
    UNSUPPORTED = "unsupported"

    @property
    def holds(self) -> bool:
        return self in (Status.UNCHANGED, Status.PROVED, Status.KNOWN, Status.IMPLIED)


@dataclass(frozen=True, slots=True)
class CellResult:
    """The result for one proof obligation.

    ``lemmas`` are the invariants that it follows from, as far as the solver reports them.
    ``confirmed`` is None if cvc5 was not run.

    **Units** ``work`` is in Z3's resource units; ``seconds`` is processor time.
    """

    name: str
    status: Status
    strategy: str = ""
    lemmas: tuple[str, ...] = ()
    work: int = 0
    seconds: float = 0.0
    reason: str = ""
    confirmed: bool | None = None
    stable: tuple[int, int] | None = None
    known: Known | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """The prover's options. ``resources`` is the limit for one query, in Z3's resource units."""

    resources: int = RESOURCES
    jobs: int = 1
    solver: str = "z3"
    seeds: int = 0
    smtlib: Path | None = None


Problem = list[tuple[str, Term]]
"""The named assertions of one solver query."""


@dataclass
class Prover:
    """Discharges the obligations of one proof, trying a sequence of strategies on each."""

    conditions: Conditions
    settings: Settings
    memory: Memory = field(default_factory=dict)
    cores: OnDemand | None = None
    _lowerings: dict[Style, Lowering] = field(default_factory=dict)
    _implied: dict[str, tuple[str, ...]] = field(default_factory=dict)
    _in_haste: bool = False

    def lowering(self, style: Style) -> Lowering:
        """Return the cached encoder for a style. ``style.closed`` is applied to its formulas
        later."""
        style = replace(style, closed="")
        if style not in self._lowerings:
            self._lowerings[style] = Lowering(self.conditions, style)
        return self._lowerings[style]

    def prove(
        self, cells: Sequence[Cell], report: Callable[[CellResult], None] | None = None
    ) -> dict[str, CellResult]:
        """Prove these obligations and return the results in their order.

        ``report`` is called with each result as it arrives. The first round tries only the likely
        strategies. An invariant that remains unproved may still follow from others; after that
        check, the second round tries all strategies on the remaining obligations.
        """
        found: dict[str, CellResult] = {}
        implied: dict[str, CellResult] = {}
        left = cells
        for in_haste in (True, False):
            self._in_haste = in_haste
            new = self.implications(left)
            implied |= {r.name.partition("/")[2]: r for r in new}
            waiting = []
            for cell in cells:
                before = found.get(cell.name)
                if cell.claim in implied and cell.part in (Part.INITIATION, Part.CONSECUTION):
                    if before is None or before.status is not Status.IMPLIED:
                        lemmas = implied[cell.claim].lemmas
                        new.append(CellResult(cell.name, Status.IMPLIED, lemmas=lemmas))
                elif before is None or not self.may_assume(cell, before.lemmas):
                    waiting.append(cell)
            for result in chain(new, self._judged(waiting)):
                if result.status.holds or not self._in_haste:
                    found[result.name] = result
                    if report is not None:
                        report(result)
            left = [cell for cell in cells if cell.name not in found]
        order = [*(r.name for r in implied.values()), *(cell.name for cell in cells)]
        return {name: found[name] for name in order}

    def may_assume(self, cell: Cell, lemmas: Iterable[str]) -> bool:
        """Return whether a proof from these lemmas is not circular, given the known
        implications."""
        primed = set(lemmas) - self.conditions.by_name.keys()
        return not primed or primed.issubset(self.kept(cell))

    def _judged(self, cells: Sequence[Cell]) -> Iterator[CellResult]:
        """Yield the result of each obligation, in any order.

        The first round starts worker processes only after it has run for longer than it takes to
        start them and to rebuild the formulas in each.
        """
        waiting: deque[Cell] = deque()
        for cell in cells:
            if (quick := self.without_asking(cell)) is None:
                waiting.append(cell)
            else:
                yield quick
        until_s = time.process_time() + ALONE_S * self._in_haste
        while waiting:
            jobs = min(self.settings.jobs, len(waiting))
            if jobs > 1 and time.process_time() >= until_s:
                from .processes import side_by_side  # noqa: PLC0415  # slow to load

                tasks = [partial(self.cell, cell) for cell in waiting]
                yield from side_by_side(tasks, jobs, in_order=False)
                return
            yield self.cell(waiting.popleft())

    def implications(self, cells: Sequence[Cell]) -> list[CellResult]:
        """Find the invariants that follow from other invariants in every state.

        A lemma is tried only if its docstring cites other lemmas, and only from those. A premise
        may itself be implied by others, but never by its own conclusion, so there is no cycle.
        """
        wanted = {
            c.claim: c.goal for c in cells if c.part is Part.CONSECUTION and c.goal is not None
        }
        found = []
        order = self.conditions.order
        for p in sorted(wanted.values(), key=lambda p: -order[p.name]):  # the last ones first
            among = [x for x in self.conditions.by_name if not self.rests_on(x, p.name)]
            if p.name not in self.conditions.goals:
                reasons = self.conditions.reasons(p.name)
                among = [x for x in among if x in reasons]
            if not among:
                continue
            cell = self.conditions.implication(p)
            known = self.without_asking(cell)
            if known is None or not set(known.lemmas) <= set(among):
                known = self.cell(cell, among)
            if known.status.holds:
                found.append(known)
                self._implied[p.name] = known.lemmas
        return found

    def rely(self, claim: str, lemmas: tuple[str, ...]) -> None:
        """Record that an invariant follows from ``lemmas`` in every state, as proved elsewhere."""
        self._implied[claim] = lemmas

    def rests_on(self, name: str, claim: str) -> bool:
        """Return whether ``name`` is ``claim``, or is implied by invariants that depend on it."""
        return name == claim or any(self.rests_on(x, claim) for x in self._implied.get(name, ()))

    def rank(self, name: str) -> int:
        """Return an invariant's position in the proof order; an implied one has that of its last
        premise."""
        if name in self._implied:
            return max(map(self.rank, self._implied[name]), default=0)
        return self.conditions.order[name]

    def kept(self, cell: Cell) -> list[str]:
        """Return the primed invariants that may be assumed in the post-state: those whose
        preservation does not depend on this obligation."""
        if cell.part is Part.STEP:
            return [f"{x}'" for x in self.conditions.by_name]
        if cell.part is not Part.CONSECUTION:
            return []
        here = self.conditions.order[cell.claim]
        return [f"{x}'" for x in self.conditions.by_name if self.rank(x) < here]

    # --------------------------------------------------------------------------- one obligation
    def without_asking(self, cell: Cell) -> CellResult | None:
        """Return the result of an obligation that needs no solver: the action changes nothing
        relevant, or the cache has a proof. Otherwise return None."""
        if unchanged(cell):
            assert cell.goal is not None
            lemmas = (cell.goal.name,)
            return CellResult(cell.name, Status.UNCHANGED, lemmas=lemmas)
        if self.settings.seeds or self.settings.smtlib is not None:
            return None
        for known in self.memory.get(cell.name, ()):
            if self.settings.solver != "z3" and known.confirmed != (cvc5_version() or ""):
                continue
            if not self.may_assume(cell, known.lemmas):
                continue
            how = (known.style, known.split)
            if digest(self.conditions, cell, known.lemmas, how) == known.digest:
                return CellResult(
                    cell.name,
                    Status.KNOWN,
                    known.strategy,
                    known.lemmas,
                    known.work,
                    confirmed=True if known.confirmed else None,
                    known=known,
                )
        return None

    def cell(self, cell: Cell, among: Sequence[str] | None = None) -> CellResult:
        """Try strategies until one proves the obligation from ``among`` (default: any
        invariants)."""
        start_s = time.process_time()
        best = "no strategy"
        try:
            if cell.part is Part.CONSECUTION and self.says_the_same(cell):
                return CellResult(cell.name, Status.UNCHANGED, lemmas=(cell.claim,))
            for strategy in self.strategies(cell, among):
                reply = self.attempt(cell, strategy)
                if reply.answer is Answer.UNSATISFIABLE:
                    result = self.proved(cell, strategy, reply)
                    return replace(result, seconds=time.process_time() - start_s)
                best = reply.reason or best
        except Unsupported as error:
            return CellResult(cell.name, Status.UNSUPPORTED, reason=str(error))
        except NotInductive as error:
            best = str(error)
        seconds = time.process_time() - start_s
        return CellResult(cell.name, Status.UNKNOWN, seconds=seconds, reason=best)

    def says_the_same(self, cell: Cell) -> bool:
        """Return whether the invariant is the same formula in the post-state as in the
        pre-state."""
        return not self.lowering(first_style(self.conditions)).questions(cell, ())

    def strategies(self, cell: Cell, among: Sequence[str] | None = None) -> Iterator[Strategy]:
        """Yield the strategies to try, those with small resource limits first.

        The lemmas come, in this order, from earlier proofs, from the proof's source, from the unsat
        core on a finite instance, and from heuristics.

        **Errors** NotInductive when the obligation fails on the finite instance.
        """
        main = main_style(self.conditions)
        most = self.settings.resources
        named = self.named(cell, among)
        for h in self.remembered(cell, among):
            yield Strategy(h.name, h.lemmas, h.style or main, min(most, 10 * FIRST), h.split)
        small, little, more = (min(most, x) for x in (FIRST // 4, FIRST, 3 * FIRST))
        if among is not None:
            yield from self.likely_implied(cell, among)
            if not self._in_haste:
                yield from light(main, self.exactly(cell, among), most)
                yield from attempts(main, named, [little], styles=2)
                yield from attempts(main, self.guessed(cell, among), [little], styles=0)
            return
        yield from self.likely(cell, named)
        yield from attempts(main, named, [small], styles=0)
        if self._in_haste:
            return
        yield from attempts(main, named, [little], styles=0)
        yield from light(main, self.exactly(cell), most)
        yield from attempts(main, named, [little], styles=2)
        yield from attempts(main, named, [more], styles=2)
        cores = self.from_core(cell)
        yield from light(main, cores[:1], most)
        found = [*named, *cores]
        yield from attempts(main, found, [little, min(most, 8 * FIRST)])
        yield from attempts(main, [*found, *self.guessed(cell)], [most])

    def likely(self, cell: Cell, named: Sequence[Hint]) -> Iterator[Strategy]:
        """Yield the strategies that prove nearly every obligation, from the author's own lemmas."""
        first, most = first_style(self.conditions), self.settings.resources
        small, ample = min(most, FIRST // 4), min(most, 3 * FIRST // 2)
        written = [h for h in named if h.name == "lemmas of the text"]
        yield from attempts(first, written or named[:1], [small], styles=0)
        for h in self.exactly(cell):
            if written and h.name == written[0].name:
                yield from islice(light(first, [h], small), 1)
        reasons = [h for h in named if h.name == "reasons of the text"]
        yield from attempts(first, written or reasons, [ample], styles=0)

    def likely_implied(self, cell: Cell, among: Sequence[str]) -> Iterator[Strategy]:
        """Yield cheap strategies for an implication; most invariants are not implied by others."""
        first, most = first_style(self.conditions), self.settings.resources
        small = min(most, FIRST // 4)
        hints = [h for h in self.exactly(cell, among) if h.lemmas]
        yield from attempts(first, hints, [small], styles=0)
        for h in hints:
            yield from islice(light(first, [h], most), 2)
            yield Strategy(
                f"{h.name}, all unfolded", h.lemmas, other_styles(first)["all unfolded"], small
            )
        yield Strategy("all lemmas", tuple(among), first, min(most, FIRST // 8))

    # --------------------------------------------------------------------------- lemma selection
    def hint(self, cell: Cell, name: str, lemmas: Iterable[str], among: Iterable[str]) -> Hint:
        """Build a hint from lemmas in source order, adding the obligation's own invariant if it is
        a hypothesis."""
        own = [cell.claim] if keeps(cell) else []
        wanted = {*lemmas, *own}
        return Hint(name, tuple(x for x in among if x in wanted))

    def usable(self, cell: Cell, among: Sequence[str] | None) -> list[str]:
        """Return the names of all invariants, primed or not, that the obligation may assume."""
        return [*(self.conditions.by_name if among is None else among), *self.kept(cell)]

    def remembered(self, cell: Cell, among: Sequence[str] | None) -> list[Hint]:
        """Return the sets of lemmas that proved this obligation in earlier runs."""
        usable = self.usable(cell, among)
        return [
            replace(
                self.hint(cell, known.strategy, known.lemmas, usable),
                style=known.style,
                split=known.split,
            )
            for known in self.memory.get(cell.name, ())
        ]

    def named(self, cell: Cell, among: Sequence[str] | None = None) -> list[Hint]:
        """Return the sets of lemmas that the proof's source suggests.

        These are the ``lemmas=`` entries for the obligation or its property; the lemmas that the
        property's docstring cites, also primed; and the lemmas that those cite in turn.
        """
        usable = self.usable(cell, among)
        written = self.conditions.proof.lemmas
        found = [
            self.hint(cell, "lemmas of the text", written[x], usable)
            for x in (cell.name, cell.claim)
            if x in written
        ]
        if keeps(cell):
            found.append(self.hint(cell, "goal only", (), usable))
        reasons = self.conditions.reasons(cell.claim)
        after = [f"{x}'" for x in reasons]
        further = [y for x in reasons for y in (x, *self.conditions.reasons(x))]
        found.append(self.hint(cell, "reasons of the text", reasons, usable))
        found.append(self.hint(cell, "reasons of the text, kept", [*reasons, *after], usable))
        found.append(self.hint(cell, "their reasons", further, usable))
        return found

    def exactly(self, cell: Cell, among: Sequence[str] | None = None) -> list[Hint]:
        """Return exactly the lemmas that the source names; then the same with the obligation's own
        invariant, which an author need not name."""
        written = self.conditions.proof.lemmas
        here = next((written[x] for x in (cell.name, cell.claim) if x in written), ())
        reasons = self.conditions.reasons(cell.claim)
        sets = {"lemmas of the text": here, "reasons of the text": reasons}
        usable = self.conditions.by_name if among is None else among
        bare = [Hint(x, tuple(y for y in usable if y in ls)) for x, ls in sets.items()]
        own = [self.hint(cell, h.name, h.lemmas, usable) for h in bare if h.lemmas]
        return list(dict.fromkeys([*bare, *own]))

    def from_core(self, cell: Cell) -> list[Hint]:
        """Return the unsat core on a finite instance, alone and with the cited lemmas.

        **Errors** NotInductive when the obligation fails on that instance.
        """
        core = None if self.cores is None else self.cores.core(cell)
        if core is None:
            return []
        usable = self.usable(cell, None)
        reasons = self.conditions.reasons(cell.claim)
        after = [f"{x}'" for x in reasons]
        return [
            self.hint(cell, "core of the instance", core, usable),
            self.hint(cell, "core and reasons", [*core, *reasons], usable),
            self.hint(cell, "core and reasons, kept", [*core, *reasons, *after], usable),
        ]

    def guessed(self, cell: Cell, among: Sequence[str] | None = None) -> list[Hint]:
        """Return sets of lemmas chosen by the fields that they read, and finally all lemmas."""
        usable = self.usable(cell, among)
        own = (cell.claim,) if keeps(cell) else ()
        made = guesses(self.conditions, cell, own)
        return [self.hint(cell, name, lemmas, usable) for name, lemmas in made.items()]

    def attempt(self, cell: Cell, strategy: Strategy, seed: int = 0) -> Reply:
        """Send all queries of an obligation to Z3. The reply is unsatisfiable if each query is."""
        used: dict[str, None] = {}
        work = 0
        lowering = self.lowering(strategy.style)
        problems, special = self.problems(lowering, cell, strategy)
        if problems and not special:
            return Reply(Answer.UNKNOWN)
        for problem in problems:
            reply = ask_z3(lowering.signature, problem, resources=strategy.resources, seed=seed)
            work += reply.work
            if reply.answer is not Answer.UNSATISFIABLE:
                return replace(reply, work=work)
            used.update(dict.fromkeys(reply.used))
        return Reply(Answer.UNSATISFIABLE, used=tuple(used), work=work)

    def problems(
        self, lowering: Lowering, cell: Cell, strategy: Strategy
    ) -> tuple[list[Problem], bool]:
        """Return the assertions of each query under a strategy, and whether the strategy is worth
        running.

        A strategy that hides subformulas or omits axioms is worth running only if that changes a
        query.
        """
        style = strategy.style
        special = not style.closed and style.laws
        made = []
        questions = lowering.questions(cell, strategy.lemmas)
        sorts = frozenset(lowering.signature.subsets) if style.closed == "quorums" else None
        for q in questions:
            for extra in self.branches(q) if strategy.split else [()]:
                problem = lowering.problem(q, extra)
                shorter = closed(problem, sorts) if style.closed else None
                changed = shorter is not None if style.closed else lowering.leaves_out(problem)
                special = special or changed
                made.append(shorter or problem)
        return made, special

    def branches(self, q: Question) -> list[tuple[Term, ...]]:
        """Return every combination of outcomes of the action's first six branch conditions."""
        made: list[tuple[Term, ...]] = [()]
        for test in q.tests[:6]:
            made = [(*b, f) for b in made for f in (test, negate(test))]
        return made

    def proved(self, cell: Cell, strategy: Strategy, reply: Reply) -> CellResult:
        """Build the result of a proved obligation, keeping only the lemmas used if they suffice.

        This also runs cvc5, the stability check and the SMT-LIB export, where requested.
        """
        lemmas = strategy.lemmas
        used = tuple(x for x in lemmas if x in reply.used)
        if used != lemmas:
            again = self.attempt(cell, replace(strategy, lemmas=used))
            if again.answer is Answer.UNSATISFIABLE:
                lemmas, reply = used, again
        confirmed = self.second(cell, replace(strategy, lemmas=lemmas))
        style = strategy.style
        how = (style, strategy.split)
        known = Known(
            digest=digest(self.conditions, cell, lemmas, how),
            lemmas=lemmas,
            style=style,
            split=strategy.split,
            strategy=strategy.name,
            work=reply.work,
            seconds=0.0,
            confirmed=(cvc5_version() or "") if confirmed else "",
        )
        stable = self.stability(cell, replace(strategy, lemmas=lemmas))
        self.export(cell, replace(strategy, lemmas=lemmas))
        return CellResult(
            cell.name,
            Status.PROVED,
            strategy.name,
            lemmas,
            reply.work,
            confirmed=confirmed,
            stable=stable,
            known=known,
        )

    # ----------------------------------------------------------------- confirmation and export
    def second(self, cell: Cell, strategy: Strategy) -> bool | None:
        """Return whether cvc5 confirms the proof; None if confirmation was not requested.

        **Errors** InternalError when cvc5 contradicts Z3.
        """
        if self.settings.solver == "z3":
            return None
        lowering = self.lowering(strategy.style)
        problems, _ = self.problems(lowering, cell, strategy)
        if all(self.agrees(cell, problem, lowering) for problem in problems):
            return True
        return self.agrees_otherwise(cell, strategy)

    def agrees(self, cell: Cell, problem: Problem, lowering: Lowering) -> bool:
        """Return whether cvc5, with any of its option sets, refutes a query that Z3 has refuted."""
        for options in CVC5_WAYS:
            reply = ask_cvc5(lowering.signature, problem, resources=CVC5_RESOURCES, options=options)
            if reply.answer is Answer.UNSATISFIABLE:
                return True
            if reply.answer is Answer.SATISFIABLE:
                raise InternalError(
                    f"solvers disagree on {cell.name}: Z3 refutes what cvc5 finds satisfiable; "
                    "--smtlib DIR writes the query"
                )
        return False

    def agrees_otherwise(self, cell: Cell, strategy: Strategy) -> bool:
        """Return whether cvc5 proves the obligation from the same lemmas in another encoding, with
        one query for each conjunct of the property.

        These encodings may omit axioms, so a model that cvc5 finds is not a counterexample.
        """
        main = main_style(self.conditions)
        for laws, shut, options in CVC5_STYLES:
            style = replace(main, named=False, laws=laws, closed=shut)
            lowering = self.lowering(style)
            replies = (
                ask_cvc5(lowering.signature, problem, resources=CVC5_RESOURCES, options=options)
                for q in lowering.questions(cell, strategy.lemmas)
                for part in parts(q.goal)
                for problem in [self.shortened(lowering, replace(q, goal=part), style)]
            )
            if all(reply.answer is Answer.UNSATISFIABLE for reply in replies):
                return True
        return False

    def shortened(self, lowering: Lowering, q: Question, style: Style) -> Problem:
        """Return a query's assertions, with subformulas made opaque if the style asks for it."""
        problem = lowering.problem(q)
        return (closed(problem, None) if style.closed else None) or problem

    def stability(self, cell: Cell, strategy: Strategy) -> tuple[int, int] | None:
        """Return how many random seeds prove the obligation with this strategy at the full resource
        limit, and how many were tried."""
        if not self.settings.seeds:
            return None
        strategy = replace(strategy, resources=self.settings.resources)
        done = sum(
            self.attempt(cell, strategy, seed).answer is Answer.UNSATISFIABLE
            for seed in range(1, self.settings.seeds + 1)
        )
        return done, self.settings.seeds

    def file_name(self, cell: Cell) -> str:
        """Return a file name that is unique to the obligation, even where file names ignore
        case."""
        conditions = self.conditions
        every = (*conditions.cells, *map(conditions.implication, conditions.invariants))
        return file_names([c.name for c in every], lambda x: re.sub("[/ ]", "-", x))[cell.name]

    def export(self, cell: Cell, strategy: Strategy) -> None:
        """Write the queries of an obligation as SMT-LIB files, if that was requested."""
        if self.settings.smtlib is None:
            return
        lowering = self.lowering(strategy.style)
        self.settings.smtlib.mkdir(parents=True, exist_ok=True)
        for number, problem in enumerate(self.problems(lowering, cell, strategy)[0]):
            text = lowering.signature.text(problem)
            name = self.file_name(cell) + (f"-{number}" if number else "")
            head = [
                f"; {cell.name}, of {self.conditions.proof.protocol.__name__}",
                f"; lemmas: {', '.join(strategy.lemmas) or 'none'}; expected: unsat",
                "(set-info :smt-lib-version 2.6)",
                "(set-info :status unsat)",
                "(set-logic ALL)",
            ]
            file = self.settings.smtlib / f"{name}.smt2"
            file.write_text("\n".join(head) + f"\n{text}(check-sat)\n", encoding="utf-8")


CVC5_RESOURCES = 60_000
CVC5_WAYS: tuple[tuple[tuple[str, str], ...], ...] = (
    (),
    (("enum-inst", "true"),),
    (("finite-model-find", "true"),),
)
"""The cvc5 options to try in turn, each for ``CVC5_RESOURCES`` of cvc5's resource units."""


OWN_PATTERNS = (("user-pat", "interleave"),)
CVC5_STYLES = ((False, "", OWN_PATTERNS), (False, "all", OWN_PATTERNS), (True, "", ()))
"""The encodings that cvc5 gets if it fails on Z3's. Each says whether the quorum axioms are
included, which subformulas are opaque, and whether cvc5 adds its own triggers to ours."""
