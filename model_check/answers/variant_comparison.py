"""The result of comparing a variant with its base protocol, as data and as text."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

import msgspec

from .ansi_colours import Colouriser
from .cause import Cause
from .cost_table import Costs, format_cost_table, summarise_costs
from .json_output import violations_of
from .phrases import describe_trace_length, pluralise
from .terminal import width, wrap_note
from .text_report import align_columns
from .verdict import AssumptionFalse, ExitCode, Verdict, exit_code_of_kind, worst_exit_code

__all__ = [
    "UNKNOWN",
    "Comparison",
    "DistinguishingRun",
    "InstanceComparison",
    "ProofReuseResult",
    "ProtocolResult",
    "verdict_to_protocol_result",
]

MOST_NAMED = 8
"""The text names at most this many proof obligations."""


class PropertyResult(msgspec.Struct, frozen=True):
    """The result of one property in one instance."""

    text: str
    code: ExitCode
    steps: int = 0

    @property
    def is_violated(self) -> bool:
        return self.code not in (ExitCode.HOLDS, ExitCode.LIMIT)


HOLDS = PropertyResult("holds", ExitCode.HOLDS)
UNKNOWN = PropertyResult("unknown", ExitCode.LIMIT)
ABSENT = PropertyResult("-", ExitCode.HOLDS)


class ProtocolResult(msgspec.Struct, frozen=True, kw_only=True):
    """The result of one protocol in one instance. ``states`` counts orbits if ``symmetry`` is set;
    ``coverage`` counts the steps of each action."""

    states: int
    symmetry: bool
    complete: bool
    claims: dict[str, PropertyResult]
    coverage: dict[str, int]

    def newly_violated_properties(self, other: ProtocolResult) -> list[str]:
        """The properties that are violated here and not in ``other``."""
        broken = (name for name, fate in self.claims.items() if fate.is_violated)
        return [name for name in broken if not other.claims.get(name, ABSENT).is_violated]


def verdict_to_protocol_result(verdict: Verdict, claimed: Iterable[str]) -> ProtocolResult:
    evidence = verdict.evidence
    complete = evidence.complete and not evidence.unjudged and evidence.states > 0
    claims = dict.fromkeys(claimed, HOLDS if complete else UNKNOWN)
    for violation in violations_of(verdict):
        run = violation.counterexample
        said = (
            "never reached"
            if run.behaviour is None
            else f"violated in {describe_trace_length(run)}"
        )
        claims[violation.name] = PropertyResult(said, exit_code_of_kind(violation.kind), run.steps)
    if isinstance(verdict, AssumptionFalse):
        claims[verdict.assumption] = PropertyResult("false", ExitCode.ASSUMPTION)
    return ProtocolResult(
        states=evidence.states,
        symmetry=evidence.permutations is not None,
        complete=complete,
        claims=claims,
        coverage={action.name: action.transitions for action in evidence.actions},
    )


class DistinguishingRun(msgspec.Struct, frozen=True, kw_only=True):
    """A run of ``steps`` steps that only one protocol allows, if ``found``. Otherwise there is none
    at all if ``complete``, or none of at most ``steps`` steps."""

    found: bool
    complete: bool
    steps: int
    text: list[str] = msgspec.field(default_factory=list)
    cross_checked: int = 0
    """The states on which a native search for the run was compared with plain Python."""
    rounds: list[str] = msgspec.field(default_factory=list)
    """The shorter text of a run of node code."""
    cause: Cause | None = None

    def __str__(self) -> str:
        if self.found:
            return pluralise(self.steps, "step")
        return "none" if self.complete else f"none to {self.steps}"


class InstanceComparison(msgspec.Struct, frozen=True, kw_only=True):
    """The comparison in one instance: only the variant allows ``gained``, only the base ``lost``.

    ``reworded`` are the properties that the variant defines differently, directly or through a
    helper; ``narrowing`` are its new or changed constraints and assumptions; ``remarked`` are
    properties of the base whose names the variant gives to properties of another kind.
    """

    name: str
    base: ProtocolResult
    mine: ProtocolResult
    gained: DistinguishingRun
    lost: DistinguishingRun
    reworded: tuple[str, ...] = ()
    narrowing: tuple[str, ...] = ()
    remarked: tuple[str, ...] = ()

    @property
    def base_properties_missing_in_variant(self) -> list[str]:
        """The properties that hold in the base and that the variant does not state."""
        kept = (name for name, fate in self.base.claims.items() if not fate.is_violated)
        return [name for name in kept if name not in self.mine.claims or name in self.remarked]

    @property
    def code(self) -> ExitCode:
        codes = [
            self.mine.claims[name].code for name in self.mine.newly_violated_properties(self.base)
        ]
        refused = any(fate.code is ExitCode.ASSUMPTION for fate in self.mine.claims.values())
        if not self.mine.complete:
            codes.append(ExitCode.ASSUMPTION if refused else ExitCode.LIMIT)
        if self.base_properties_missing_in_variant:
            codes.append(ExitCode.INCONCLUSIVE)
        return worst_exit_code(codes)


class ProofReuseResult(msgspec.Struct, frozen=True, kw_only=True):
    """The status of the base's proof obligations for a variant, or the ``reason`` for no attempt.

    ``untouched`` obligations are identical to those of a shipped proof. The others are ``proved``
    again, ``unproved``, or still ``waiting`` when time ran out. **Units** ``seconds`` is processor
    time.
    """

    name: str = ""
    reason: str = ""
    untouched: tuple[str, ...] = ()
    proved: tuple[str, ...] = ()
    unproved: tuple[str, ...] = ()
    waiting: tuple[str, ...] = ()
    seconds: float = 0.0

    def text(self) -> Iterator[str]:
        if self.reason:
            yield f"No proof was tried: {self.reason}"
            return
        hold = len(self.untouched) + len(self.proved)
        total = hold + len(self.unproved) + len(self.waiting)
        yield f"Of the {total:,} proof obligations of {self.name}, {hold:,} still hold."
        yield (
            f"  {len(self.untouched):,} are untouched; the other "
            f"{total - len(self.untouched):,} took {self.seconds:.1f} s"
        )
        yield from (f"  not proved: {name}" for name in self.unproved[:MOST_NAMED])
        if len(self.unproved) > MOST_NAMED:
            yield f"  and {len(self.unproved) - MOST_NAMED} more, which --json names"
        if self.waiting:
            yield f"  {len(self.waiting):,} not decided in that time; --proof-time gives more"
        if self.unproved:
            yield "  Only the base's lemmas were tried. `prove` also searches for new ones."


class Comparison(msgspec.Struct, kw_only=True):
    """The whole result; ``base`` and ``mine`` are the names of the protocols."""

    base: str
    mine: str
    instances: list[InstanceComparison] = msgspec.field(default_factory=list)
    proof: ProofReuseResult | None = None
    unfinished: list[str] = msgspec.field(default_factory=list)
    """The instances that have no result, because time ran out or after Ctrl-C."""
    costs: list[Costs] = msgspec.field(default_factory=list)
    """Of node code: the base and the variant, for each number of nodes."""
    interrupted: bool = False
    changes: list[str] = msgspec.field(default_factory=list)
    """A sentence for each node class of the variant, with the methods that it changes."""

    @property
    def code(self) -> ExitCode:
        codes = [one.code for one in self.instances]
        if self.interrupted:
            codes.append(ExitCode.INTERRUPTED)
        return worst_exit_code(codes + [ExitCode.LIMIT] * bool(self.unfinished))

    def to_json(self) -> dict[str, object]:
        return {"exit_code": self.code, **msgspec.structs.asdict(self)}

    def text(self, paint: Colouriser, *, details: bool = True) -> Iterator[str]:
        """Yield the verdict, and then its reasons. Without ``details``, only one run is shown."""
        changes = self._changed_properties()
        yield from self._verdict(changes, paint)
        yield from wrap_note(summarise_costs(self.costs), "", width())
        yield f"  {self.mine} beside {self.base}"
        yield from (x for change in self.changes for x in wrap_note(change, "  ", width()))
        if self.unfinished:
            when = "before the interruption" if self.interrupted else "within the time limit"
            yield f"Not compared {when}: {'; '.join(self.unfinished)}."
        if not self.instances:
            yield from format_cost_table(self.costs)
            if self.interrupted:
                yield from () if self.proof is None else self.proof.text()
            return
        gained, lost = [x.gained for x in self.instances], [x.lost for x in self.instances]
        shows_lost = details or not any(run.found for run in gained)
        head = ("properties", self.base, self.mine, "instance")
        for part in (
            align_columns([head, *changes]) if changes else (),
            format_cost_table(self.costs),
            self._describe_trace_inclusion(
                self.mine, self.base, gained, paint, with_run=True, details=details
            ),
            self._describe_trace_inclusion(
                self.base, self.mine, lost, paint, with_run=shows_lost, details=details
            ),
            self._state_count_table(),
            self._action_coverage_table() if details else (),
            () if self.proof is None else self.proof.text(),
        ):
            if lines := list(part):
                yield from ["", *lines]

    def _state_count_table(self) -> Iterator[str]:
        rows = [("states", self.base, self.mine, "new run", "lost run")]
        for number, one in enumerate(self.instances, 1):
            counts = [f"{'> ' * (not s.complete)}{s.states:,}" for s in (one.base, one.mine)]
            name = f"{number}  {one.name}{' *' * one.mine.symmetry}"
            rows.append((name, counts[0], counts[1], str(one.gained), str(one.lost)))
        yield from align_columns(rows)
        if any(one.mine.symmetry for one in self.instances):
            yield "* counted up to symmetry"
        if states := sum(x.cross_checked for one in self.instances for x in (one.gained, one.lost)):
            yield f"native search: {pluralise(states, 'state')} cross-checked against plain Python"

    def _action_coverage_table(self) -> Iterator[str]:
        there, here = Counter[str](), Counter[str]()
        for one in self.instances:
            there.update(one.base.coverage)
            here.update(one.mine.coverage)
        rows = [
            (name, *(f"{steps[name]:,}" if name in steps else "-" for steps in (there, here)))
            for name in dict.fromkeys([*there, *here])
        ]
        yield from align_columns([("steps out of these states", self.base, self.mine), *rows])

    def _describe_trace_inclusion(
        self,
        one: str,
        other: str,
        found: Sequence[DistinguishingRun],
        paint: Colouriser,
        *,
        with_run: bool,
        details: bool,
    ) -> Iterator[str]:
        if runs := [run for run in found if run.found]:
            run = min(runs, key=lambda run: run.steps)
            when = f"after {run}" if run.steps else "in its initial state"
            yield f"{one} does not refine {other} (instance {found.index(run) + 1})."
            end = ":" if with_run else "; --details shows how."
            yield paint("bad", f"{one} does what {other} forbids, {when}{end}")
            if with_run:
                yield from run.text if details else run.rounds or run.text
        elif cut := [run.steps for run in found if not run.complete]:
            within = pluralise(min(cut), "step")
            yield f"{one} does nothing that {other} forbids within {within}; --time looks further."
        else:
            yield f"{one} does nothing that {other} forbids: it refines it {self._scope_phrase}."

    @property
    def _scope_phrase(self) -> str:
        said = "in this instance" if len(self.instances) == 1 else "in these instances"
        said = "in the instances compared" if self.unfinished else said
        own = dict.fromkeys(x for one in self.instances for x in one.narrowing)
        return f"{said}, under {self.mine}'s {' and '.join(own)}" if own else said

    def _changed_properties(self) -> list[tuple[str, ...]]:
        """List each property whose result differs, with the instance that shows it in fewest
        steps."""
        rows: dict[str, tuple[int, tuple[str, ...]]] = {}
        for number, one in enumerate(self.instances, 1):
            for name in dict.fromkeys([*one.base.claims, *one.mine.claims]):
                there, here = (side.claims.get(name, ABSENT) for side in (one.base, one.mine))
                if change := _classify_property_change(there, here):
                    head = f"{change}: {name}"
                    row = here.steps or there.steps, (head, there.text, here.text, str(number))
                    rows[head] = min(row, rows.get(head, row))
        return [row for _, row in rows.values()]

    def _verdict(self, changes: Sequence[tuple[str, ...]], paint: Colouriser) -> Iterator[str]:
        lost = {
            name for one in self.instances for name in one.mine.newly_violated_properties(one.base)
        }
        shared = [head.removeprefix("both: ") for head, *_ in changes if head.startswith("both: ")]
        if lost:
            least = "at least " * (
                bool(self.unfinished) or not all(one.mine.complete for one in self.instances)
            )
            noun = "property" if len(lost) == 1 else "properties"
            said = f"{self.mine} breaks {least}{len(lost)} {noun}"
            yield paint("bad", f"{said}; `ballotproof check` shows how.")
        elif self.interrupted:
            yield "Unknown: the comparison was interrupted."
        elif self.code is ExitCode.ASSUMPTION:
            yield "An instance was not checked, since an assumption is false of it."
        elif self.code is ExitCode.INCONCLUSIVE:
            names = ", ".join(
                dict.fromkeys(
                    x for one in self.instances for x in one.base_properties_missing_in_variant
                )
            )
            yield paint("open", f"Unknown: {self.mine} drops {names}, so that was not checked.")
        elif self.code:
            yield f"Unknown: not every state of {self.mine} was seen; --time looks further."
        elif reworded := dict.fromkeys(x for one in self.instances for x in one.reworded):
            yield f"{self.mine} rewords {', '.join(reworded)}; only its own wording was checked."
            yield f"So worded, it breaks no property that {self.base} keeps, {self._scope_phrase}."
        else:
            said = f"{self.mine} breaks no property that {self.base} keeps, {self._scope_phrase}."
            yield paint("open" if shared else "good", said)
        if shared and not self.code:
            yield paint("bad", f"But both violate {', '.join(shared)}.")


def _classify_property_change(there: PropertyResult, here: PropertyResult) -> str:
    if here.is_violated:
        return "both" if there.is_violated else "lost"
    if here == ABSENT:
        return "dropped"
    return "gained" if here != UNKNOWN and (there.is_violated or there == ABSENT) else ""
