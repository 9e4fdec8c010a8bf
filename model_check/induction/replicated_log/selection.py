"""Select an inductive set of candidates that implies the goals: Houdini, driven by demand.

Only a candidate in the unsat core of a needed obligation is needed itself. One that the prover's
queries do not show to be preserved is dropped, and whatever has used it is proved again.

**Source** C. Flanagan and K. R. M. Leino, "Houdini, an Annotation Assistant for ESC/Java" (2001).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ...backends.fol.solver import NO_INSTANCE, SolverAnswer, SolverResult
from ...backends.fol.terms import TRUE
from ...backends.fol.values import RecordValue
from ...native.machine.cache import hash_key_parts
from ..inference.compile_subclasses import protocol_types_by_name
from ..obligations.names import is_primed, primed, unprimed
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions
from ..solving.cache import CachedProof, JsonCache, hash_encoder_inputs
from ..solving.portfolio import BARE, LEAST_RESOURCES, OWN_RESOURCES, Variation, solve_from
from ..solving.prover import ObligationResult, ProofStatus, Prover, ProverSettings
from ..solving.queries import Query, is_trivially_preserved
from ..solving.strategies import BY_POSITIONS, assumes_own_invariant
from .candidates import Candidate, Stage
from .earlier_proof import Hints

__all__ = ["Part", "Selection"]

DEFINED = ""
"""Stands for the claim that no handler raises an error."""

Answers = dict[str, list[tuple[str, bool]] | bool]
"""For a part, its core by digests, each with whether it is primed. For an attempt that has failed,
whether it ran out of resources."""


@dataclass(eq=False)
class Part:
    """One conjunct of an obligation, for one class of ``message``, and the lemmas that prove it."""

    obligation: ProofObligation
    query: Query
    key: str
    message: str | None
    core: tuple[str, ...] | None = None
    lost: str | None = None
    """A dropped lemma with which it had been proved, or a dropped fact that it should assume."""
    saturated: Sequence[tuple[str, ...]] = ()
    """The sets of lemmas with which the solver has run out of instances."""
    is_hard: bool = False
    """Whether it has run out of resources with every set."""


def _whole(obligation: ProofObligation, core: tuple[str, ...] | None) -> Part:
    """Return a part that stands for an obligation which is left to the prover."""
    return Part(obligation, Query(obligation.name, {}, (), TRUE), "", None, core)


class Selection:
    """The search. ``dropped`` has the part on which each claim has failed, in that order."""

    def __init__(
        self,
        conditions: VerificationConditions,
        candidates: Sequence[Candidate],
        stages: Mapping[str, Stage],
        report: Callable[[str], object],
        earlier: Selection | None = None,
        *,
        cache: bool,
    ) -> None:
        self.conditions, self._stages, self._report = conditions, stages, report
        self.candidates = {x.name: x for x in candidates}
        self._classes = protocol_types_by_name(conditions.proof.of)
        self.prover = Prover(conditions, ProverSettings())
        self.encoder = self.prover.encoder_for_options(BY_POSITIONS)
        self._order = {**conditions.invariant_order_indices, DEFINED: len(conditions.invariants)}
        self._parts: dict[str, list[Part]] = {}
        self.dropped: dict[str, Part] = {}
        self.current: Part | None = None
        self._digests = {
            x.name: hash_encoder_inputs(conditions, [x]) for x in conditions.invariants
        }
        self._names = {digest: name for name, digest in self._digests.items()}
        self._store = JsonCache("lemmas", Answers, enabled=cache)
        self._entry = hash_key_parts(
            ["logs", hash_encoder_inputs(conditions, conditions.spec.actions)]
        )
        self._answers: Answers = earlier._answers if earlier else self._store.get(self._entry) or {}
        self._effort, self._work, self._needed = 1, 0, list[str]()
        self._given: Sequence[str] = ()
        """The hypotheses of the last proof, which has taken ``_work``."""
        self._has_own_lemmas = len(conditions.goals) > 1
        self._suggested: Hints = earlier._suggested if earlier else {}
        self._settled: Hints = earlier._settled if earlier else {}
        """The obligations that the prover has closed from the suggested lemmas."""
        if earlier:
            self.prover.memory = earlier.prover.memory

    def start_from(self, hints: Hints, settings: ProverSettings) -> None:
        """Let the prover try the obligations of an earlier proof, each briefly. The search then
        takes up only those that stay open, and the lemmas that it adds for them."""
        owners = {x.name: x.property_name for x in self._list_obligations()}
        names = dict.fromkeys([*self.conditions.goals, DEFINED])
        for name in (work := [*names]):
            used = (y for x in hints if owners.get(x) == name for y in hints[x])
            new = {unprimed(x) for x in used} - names.keys()
            names |= dict.fromkeys(new)
            work += new
        brief = replace(
            settings, resources=min(settings.resources, LEAST_RESOURCES), thorough=False
        )
        results = self._ask_prover(names, hints, brief, "trying the earlier lemmas")
        closed = (x for x in results if x.status.holds and x.status is not ProofStatus.IMPLIED)
        self._suggested, self._settled = hints, {x.name: x.lemmas for x in closed}

    def hand_over(self, settings: ProverSettings) -> dict[str, CachedProof]:
        """Let the prover close the selected obligations while their formulas are at hand. Return
        its results, which hold for any proof whose obligations have the same digests."""
        needed, memory = self.needed(), self.prover.memory
        for name, (known, *_) in [*memory.items()]:
            if not all(unprimed(x) in needed for x in known.lemmas):
                del memory[name]
        self._ask_prover(needed, self.hints(), settings, "confirming")
        return {name: known[0] for name, known in memory.items()}

    def _list_obligations(self) -> list[ProofObligation]:
        implied = map(self.conditions.implied_invariant_obligation, self.conditions.invariants)
        return [*self.conditions.obligations, *implied]

    def _ask_prover(
        self, names: Collection[str], hints: Hints, settings: ProverSettings, phase: str
    ) -> list[ObligationResult]:
        obligations = [x for x in self.conditions.obligations if x.property_name in names]
        prover, done = self.prover.with_hints(hints, settings), set[str]()

        def keep(result: ObligationResult) -> None:
            if known := result.known or result.unchanged:
                prover.memory[result.name] = [known]
            done.add(result.name)
            if obligation := next((x for x in obligations if x.name not in done and x.goal), None):
                self.current = _whole(obligation, None)
            self._report(
                f"{phase}, {min(len(done), len(obligations))} of {len(obligations)}: {result.name}"
            )

        return [*prover.prove(obligations, keep).values()]

    def run(self, effort: int) -> bool:
        """Return whether the goals are proved, with ``effort`` times the least resources."""
        self._effort, self.dropped = effort, {}
        try:
            return self._select()
        finally:
            self._store.put(self._entry, self._answers)

    def needed(self) -> list[str]:
        """Return the goals and all that their proofs have used so far."""
        found = dict.fromkeys([*self.conditions.goals, DEFINED])
        for name in (work := [*found]):
            for part in self._parts.get(name, ()):
                new = {unprimed(x) for x in part.core or ()} - found.keys()
                new = {x for x in new if x not in self.dropped or self.is_essential(x)}
                found |= dict.fromkeys(new)
                work += new
        return sorted(found, key=lambda x: self._order.get(x, len(self._order)))

    def hints(self) -> dict[str, tuple[str, ...]]:
        """Return the lemmas for each obligation that needs any."""
        found: dict[str, set[str]] = {}
        needed = self.needed()
        for name in needed:
            for part in self._parts.get(name, ()):
                used = {x for x in part.core or () if x != name and unprimed(x) in needed}
                if used or part.obligation.part is ObligationKind.IMPLIED:
                    found.setdefault(part.obligation.name, set()).update(used)
        return {name: tuple(sorted(used)) for name, used in found.items()}

    def is_essential(self, name: str) -> bool:
        return name not in self.candidates or self._stage_of(name).is_fact

    def _stage_of(self, name: str) -> Stage:
        if name in self.candidates:
            return self._stages[self.candidates[name].family]
        return self._stages["defined" if name == DEFINED else "goal"]

    def _select(self) -> bool:
        while True:
            self._needed = needed = self.needed()
            if not (waiting := [x for x in needed if x not in self.dropped and self._is_open(x)]):
                return not any(map(self.is_essential, self.dropped))
            name = waiting[0]
            said = f"proving {len(needed) - len(waiting)} of {len(needed)}: {name or 'defined'}"
            if failed := self._prove(name, said):
                self.dropped[name] = failed
                if self.is_essential(name):
                    return False

    def _is_open(self, name: str) -> bool:
        return name not in self._parts or not all(map(self._is_proved, self._parts[name]))

    def _is_usable(self, hypothesis: str) -> bool:
        name = unprimed(hypothesis)
        return name not in self.dropped or self.is_essential(name)

    def _is_proved(self, part: Part) -> bool:
        return part.core is not None and all(map(self._is_usable, part.core))

    def _prove(self, name: str, said: str) -> Part | None:
        """Return the first part of a claim that stays open."""
        conditions = self.conditions
        own = [x for x in conditions.obligations if x.property_name == name]
        ways = [own]
        if self._stage_of(name).is_derived and name in conditions.invariants_by_name:
            implied = conditions.implied_invariant_obligation(conditions.invariants_by_name[name])
            ways = [[implied, own[-1]]] if name in self.candidates else [[implied, own[-1]], own]
            if implied.name not in self._suggested and own[0].name in self._settled:
                ways.reverse()
        failed = None
        for obligations in ways:
            self._parts[name] = []
            for part in (y for x in obligations for y in self._split(x)):
                self.current = part
                self._report(said)
                self._parts[name].append(part)
                if part.core is None and not self._prove_part(name, part):
                    failed = part
                    break
            else:
                return None
        return failed

    def _split(self, obligation: ProofObligation) -> Iterator[Part]:
        if is_trivially_preserved(obligation):
            return
        lemmas = self._settled.get(obligation.name)
        if lemmas is not None and all(map(self._is_usable, lemmas)):
            yield _whole(obligation, (*lemmas,))
            return
        inputs = hash_encoder_inputs(self.conditions, filter(None, [obligation.goal]))
        for query in self.encoder.queries(obligation, ()):
            message = None
            if obligation.part is ObligationKind.CONSECUTION and obligation.action:
                case = self.encoder.action_cases(obligation.action)[query.case]
                value = case.parameters.get("message")
                message = value.sort.name if isinstance(value, RecordValue) else ""
            for i, x in enumerate(query.split_goal(1)):
                key = hash_key_parts([inputs, obligation.name, str((query.case, i))])
                yield Part(obligation, x, key, message)

    def _prove_part(self, name: str, part: Part) -> bool:
        known = self._answers.get(part.key)
        if isinstance(known, list) and all(x in self._names for x, _ in known):
            part.core = tuple(
                primed(self._names[x]) if is_after else self._names[x] for x, is_after in known
            )
            if self._is_proved(part):
                return True
            part.lost = unprimed(next(x for x in part.core if not self._is_usable(x)))
        part.core, stage = None, self._stage_of(name)
        own = (name,) if assumes_own_invariant(part.obligation) else ()
        if self._attempt(part, own, Variation(BARE, OWN_RESOURCES)) is None:
            return True
        if self._follows_as_suggested(part, own):
            return True
        # What the user's other invariants say may be the lemma that no candidate is.
        uses = [*stage.uses, f"{stage.uses[-1]} goal"] if self._has_own_lemmas else stage.uses
        sets = [*dict.fromkeys((*own, *self._hypotheses(name, part, x)) for x in uses)]
        for lemmas, variation in self._list_attempts(name, part, sets):
            if self._attempt(part, lemmas, variation) is None:
                self._avoid_new_lemmas(part, lemmas, variation)
                self._add_triggering_lemmas(part, variation)
                return True
        part.saturated = [own, *part.saturated]
        families = {unprimed(x) for each in stage.uses for x in each.split()}
        part.lost = part.lost or next((x for x in self.dropped if x in families), None)
        return False

    def _follows_as_suggested(self, part: Part, own: Sequence[str]) -> bool:
        """Most parts of an open obligation are about handlers that have not changed. They keep
        the whole hint, so that the prover's answers for them are asked for again word for word."""
        hint = self._suggested.get(part.obligation.name, ())
        if not (usable := {x for x in hint if self._is_usable(x)}):
            return False
        every = self.prover.usable_hypothesis_names(part.obligation, None)
        lemmas = [x for x in every if x in usable or x in own]
        style = BY_POSITIONS if self._stage_of(part.obligation.property_name).needs_laws else BARE
        if self._attempt(part, lemmas, Variation(style, LEAST_RESOURCES)) is not None:
            return False
        self._keep_core(part, lemmas)
        return True

    def _list_attempts(
        self, name: str, part: Part, sets: Sequence[tuple[str, ...]]
    ) -> Iterator[tuple[tuple[str, ...], Variation]]:
        """Yield each set of lemmas, and then variations. A local lemma may be false, so it gets
        fewer."""
        style = BY_POSITIONS if self._stage_of(name).needs_laws else BARE
        first = Variation(style, limit := LEAST_RESOURCES * self._effort, self._effort - 1)
        yield from ((x, first) for x in sets)
        hard = [x for x in sets if self._attempt(part, x, first)]
        part.saturated = [x for x in sets if x not in hard]
        part.is_hard = not part.saturated
        if self._is_local(name):
            hard = hard[:1]
        yield from ((x, Variation(replace(style, shallow=True), limit, 1)) for x in hard)
        yield from ((x, Variation(style, 4 * limit, 2)) for x in hard[:3])
        if not self._is_local(name) or self._effort > 1:
            # By relevance, the solver can run out of instances although the claim follows.
            for other in (
                replace(style, shallow=True),
                BY_POSITIONS,
                replace(style, integers="all"),
            ):
                most = 2 * limit if other.shallow else LEAST_RESOURCES
                yield from ((x, Variation(other, most, 2)) for x in part.saturated)

    def _is_local(self, name: str) -> bool:
        return name in self.candidates and self.candidates[name].is_local

    def _avoid_new_lemmas(self, part: Part, lemmas: Sequence[str], variation: Variation) -> None:
        """An unsat core is not minimal, and each further lemma costs far more than a query."""
        known, tried = {*self._needed, part.obligation.property_name}, set[str]()
        known.update(
            y for x in self._parts[part.obligation.property_name][:-1] for y in x.core or ()
        )
        cheap = variation._replace(resources=min(variation.resources, 2 * self._work + 20_000))
        while new := [x for x in part.core or () if self._is_local(x) and x not in known | tried]:
            tried.add(new[-1])
            kept = (known | {*(part.core or ())}) - {new[-1]}
            self._attempt(part, [x for x in lemmas if x in kept], cheap)

    def _hypotheses(self, name: str, part: Part, families: str) -> Iterator[str]:
        """Yield the candidates of some families that a part may assume, and that can matter."""
        wanted, kind = families.split(), part.obligation.part
        own = self.candidates[name].message if name in self.candidates else None
        received = self._classes.get(part.message or "")
        if not self.conditions.may_assume_invariants(part.obligation):
            return
        if "goal" in wanted and kind is not ObligationKind.IMPLIED:
            yield from (x for x in self.conditions.goals if x in self._digests and x != name)
        for x in self.candidates.values():
            is_earlier = self._order[x.name] < self._order.get(name, len(self._order))
            if x.name == name or not self._is_usable(x.name):
                continue
            if x.message and part.message is not None:
                if not any(y and issubclass(y, x.message) for y in (own, received)):
                    continue
            if x.family in wanted and (is_earlier or kind is not ObligationKind.IMPLIED):
                yield x.name
            if primed(x.family) in wanted and is_earlier:
                if kind in (ObligationKind.CONSECUTION, ObligationKind.STEP):
                    yield primed(x.name)

    def query_with(self, part: Part, lemmas: Sequence[str]) -> Query:
        """Return the query of a part with some hypotheses."""
        hypotheses, action = {}, part.obligation.action
        for x in lemmas:
            if is_primed(x) and action:
                case = self.encoder.action_cases(action)[part.query.case]
                hypotheses[x] = self.encoder.encode_post_state_invariant(unprimed(x), case)
            else:
                hypotheses[x] = self.encoder.encode_pre_state_invariant(x)
        return replace(part.query, hypotheses=hypotheses)

    def _solve(self, part: Part, lemmas: Sequence[str], variation: Variation) -> SolverResult:
        return solve_from(self.prover.encoder_for_options, self.query_with(part, lemmas), variation)

    def _digest_of(self, hypothesis: str) -> tuple[str, bool]:
        return self._digests[unprimed(hypothesis)], is_primed(hypothesis)

    def _keep_core(self, part: Part, lemmas: Sequence[str]) -> None:
        part.core, self._answers[part.key] = (*lemmas,), [*map(self._digest_of, lemmas)]

    def _add_triggering_lemmas(self, part: Part, variation: Variation) -> None:
        """An unsat core lacks the lemmas that have only supplied terms to instantiate others. If
        the solver runs out of instances without them, find them by bisection."""
        core = part.core or ()

        def suffices(more: Sequence[str], how: Variation = variation) -> bool:
            lemmas = [x for x in self._given if x in core or x in more]
            return self._solve(part, lemmas, how).reason != NO_INSTANCE

        others = [x for x in self._given if x not in core]
        by_activity = variation._replace(style=replace(variation.style, shallow=True))
        if not others or suffices(()) or suffices((), by_activity):
            return
        while half := len(others) // 2:
            if (fewer := next(filter(suffices, (others[:half], others[half:])), None)) is None:
                break
            others = fewer
        self._keep_core(part, [*core, *others])

    def _attempt(self, part: Part, lemmas: Sequence[str], variation: Variation) -> bool | None:
        """Return None if a part is proved, and otherwise whether more resources might help."""
        key = hash_key_parts([part.key, repr((variation, *map(self._digest_of, lemmas)))])
        if key not in self._answers:
            reply = self._solve(part, lemmas, variation)
            if reply.answer is SolverAnswer.UNSATISFIABLE:
                self._work, self._given = reply.work, lemmas
                self._keep_core(part, reply.used)
                return None
            self._answers[key] = reply.reason != NO_INSTANCE
        return bool(self._answers[key])
