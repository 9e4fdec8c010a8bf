"""Generate the program for one model: its actions and properties, followed by the search kernels.

States are stored consecutively in the order of their discovery, so a state's number determines its
level and the frontier is a range. ``run`` (:mod:`..kernels.expansion`) expands states in batches.
It returns to Python between two batches: to report progress, to get more memory, because it has
found something, or because the frontier is empty.

The states may be partitioned by their hash into *shards*, each with its own store and hash table,
which are searched in parallel. A successor that another shard owns is left in a *box* for it. A
state is identified by its *place in its level*: ``position * shards + shard``.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import TooLargeForNativeCode
from ...backends.codec import Codec
from ...backends.symmetry import SymmetryGroup
from ...ir import nodes as n
from ...ir.read_write_sets import (
    Component,
    components_read,
    components_written,
    is_identity_mapping,
)
from ...passes.premise import extract_vacuity_premise
from ..kernels import join_kernel_sources
from ..lower import fingerprints
from ..lower.adaptive_bounds import INTERNED, USE_INTERPRETER, Bounds
from ..lower.branch_flags import number_branch_flags
from ..lower.canonical import generate_canonicaliser
from ..lower.code_writer import GeneratedFunction, ProgramWriter
from ..lower.interned.lowering import InternedLowering
from ..lower.layout import Layout
from ..lower.lowering import Lowering
from ..lower.outlining import split_long_functions
from ..lower.packing import Packing
from ..machine.interface import APART, BUCKET, LOOKAHEAD, NEVER, Meta, Status, Walk
from ..machine.parsing import ascii_name
from . import property_memo
from .compression import compression_constants
from .hashing import generate_hash_functions
from .level_sort_key import SHORT_KEY, choose_sort_key_bits, generate_sort_functions
from .scratch_layout import allocate_expansion_areas
from .source import Source
from .sweep_line import choose_rank_masks, generate_rank_functions

__all__ = ["generate_program"]

MOST_BATCHED = 32
MOST_SUCCESSORS = 1 << 14
MOST_ACTIONS = 255


@dataclass(frozen=True, eq=False)
class _PropertyConjunct:
    """The generated function for one conjunct of a property, and the state that it reads."""

    written: GeneratedFunction
    reads: frozenset[Component]
    kept_by: frozenset[int] = frozenset()  # the numbers of actions that cannot break it


def generate_program(
    spec: n.Spec,
    codec: Codec,
    bounds: Bounds,
    selected: Collection[str] | None = None,
    abstract: Mapping[str, Codec] | None = None,
    symmetry: SymmetryGroup | None = None,
    *,
    checked: bool = False,
    walks: bool = False,
    mark: int = 0,
    bulk_initial: bool = False,
) -> Source:
    """Generate the program that searches a model within these bounds for violations of the selected
    properties, or that takes random ``walks``.

    **In** a specification after ``close``; ``abstract`` has the codec of each refinement. With
    ``symmetry``, states are replaced by the representatives of their orbits. A ``checked`` program
    tests that every value fits where it is packed. With ``mark``, keys that are longer than this
    many bytes are replaced by fingerprints. With ``bulk_initial``, the program also checks initial
    states.

    **Errors** Unsupported, with the place and the reason.
    """
    try:
        builder = _ProgramBuilder(
            spec, codec, bounds, selected, abstract or {}, symmetry, checked, walks, mark
        )
        builder.bulk_initial = bulk_initial
        return builder.build()
    except RecursionError:
        raise TooLargeForNativeCode(
            f"{spec.span}: an action or property nests too deeply for native code; "
            f"{USE_INTERPRETER}"
        ) from None


class _ProgramBuilder:
    """Collects the functions and constants of one program."""

    bulk_initial = False

    def __init__(
        self,
        spec: n.Spec,
        codec: Codec,
        bounds: Bounds,
        selected: Collection[str] | None,
        abstract: Mapping[str, Codec],
        symmetry: SymmetryGroup | None,
        checked: bool,
        walks: bool,
        mark: int,
    ) -> None:
        self.walks = walks
        self.mark = mark
        self.bounds = bounds
        self.selected = selected
        self.abstract = abstract
        self.symmetry = symmetry
        self.out = ProgramWriter(bounds, checked)
        self.lowering: Lowering | InternedLowering = (
            InternedLowering(spec, codec, self.out)
            if INTERNED in bounds.room
            else Lowering(spec, Layout(spec, codec, bounds), self.out)
        )
        self.spec = spec = self.lowering.spec
        self.layout: Layout = self.lowering.layout
        self.writes = [frozenset(components_written(spec, a)) for a in spec.actions]
        self.memoised: property_memo.BitsRead = {}
        self.function_texts: list[str] = []

    def selected_properties(self, kind: n.PropertyKind) -> list[n.Property]:
        found = self.spec.properties_of_kind(kind)
        return [p for p in found if self.selected is None or p.name in self.selected]

    def build(self) -> Source:
        acts, branch_flags = self.generate_actions()
        successors = max(1, sum(a.successors for a in acts))
        if len(acts) > MOST_ACTIONS:
            raise TooLargeForNativeCode(
                f"{self.spec.span}: more than {MOST_ACTIONS} actions; "
                "the interpreter can run it (--engine interpret)"
            )
        self.add_action_dispatch(acts)
        self.add_invariant_check()
        self.add_constraint_check()
        self.add_terminal_check()
        pending = self.add_witness_detection_function()
        stepping, still = self.add_step_checks()
        self.function_texts.append(
            self.lowering.generate_runtime(self.symmetry)
            if isinstance(self.lowering, InternedLowering)
            else generate_canonicaliser(self.layout, self.out, self.symmetry)
        )
        split_long_functions(self.out)
        batch = max(1, min(MOST_BATCHED, MOST_SUCCESSORS // successors))
        words = self.layout.words
        packing = Packing.from_layout(self.layout)
        saved = self.out.allocate_scratch(words)
        record = packing.words + 2
        factors = None
        if self.mark and packing.size > min(self.mark, fingerprints.LEAST):
            factors = self.out.allocate_scratch(fingerprints.count_hash_multipliers(packing))
            record += 2
        sizes = words, record, successors, batch * successors
        counted = choose_rank_masks(self.spec, self.layout)
        if (counted or packing.size <= SHORT_KEY) and factors is None and not self.walks:
            tested = choose_sort_key_bits(
                (g for a in acts for g in a.guards), self.memoised, packing
            )
            self.function_texts.append(generate_sort_functions(tested))
        constants = {
            "W": words,
            "NA": len(acts),
            "BATCH_STEPS": batch * successors,
            "LOOKAHEAD": LOOKAHEAD,
            "STRIDE": packing.size if factors is None else self.mark,
            "WIDTH": packing.size,
            **(compression_constants(packing.size) if factors is None else {"FACTORS": factors}),
            "R": record,
            "HASH": packing.words,
            "LOW_HALF": (1 << 32) - 1,
            "BUCKET": BUCKET,
            "APART": APART,
            "NEVER": NEVER,
            "DUPLICATE": -1,
            "SAVED": saved,
            "OLD": self.out.allocate_scratch(words),
            "NEW": self.out.allocate_scratch(words),
            "KEY": self.out.allocate_scratch(packing.words),
            "HOME": self.out.allocate_scratch(2 * packing.words),
            "HASHES": self.out.allocate_scratch(LOOKAHEAD),
            "NUMBERS": self.out.allocate_scratch(LOOKAHEAD),
            **({} if self.walks else allocate_expansion_areas(self.out.allocate_scratch, *sizes)),
            **{m.name: m.value for m in Meta},
            **({m.name: m.value for m in Walk} if self.walks else {}),
            **{f"IS_{s.name}": s.value for s in Status},
            "TUNED": 1,
            "CHECKS_STEPS": int(stepping),
            "CHECKS_STUTTERING": int(stepping and still),
            "CONSTRAINED": int(self.constrained),
            "SYMMETRIC": int(self.symmetry is not None),
        }
        head = [f"{name} = {value}" for name, value in constants.items()]
        text = "\n".join(
            [
                "\n".join(head),
                self.out.text(),
                *self.function_texts,
                packing.text(),
                generate_rank_functions(counted),
                self.search_kernel_source(packing, hashed=factors is not None),
            ]
        )
        return Source(
            text,
            self.layout,
            packing,
            self.bounds,
            words,
            len(acts),
            batch,
            successors,
            record,
            self.out.scratch_words,
            saved,
            pending,
            {f.name: f.spans for f in (*self.out.helpers.values(), *self.out.functions)},
            factors,
            self.mark,
            counted,
            branch_flags,
            property_memo.to_packed_key_mask(self.memoised, packing),
        )

    # -------------------------------------------------------------------------- the model
    def generate_actions(self) -> tuple[list[GeneratedFunction], int]:
        """Return the functions of the actions, and the number of branch flags with which scratch
        memory begins."""
        flags = self.out.branch_flags = {} if self.walks else number_branch_flags(self.spec.actions)
        start = self.out.allocate_scratch((2 * len(flags) + 7) // 8 * 8)  # whole cache lines
        assert start == 0
        acts = [self.lowering.generate_action(i) for i in range(len(self.spec.actions))]
        self.out.branch_flags = {}  # a property may share nodes with an action
        return acts, 2 * len(flags)

    def add_action_dispatch(self, acts: list[GeneratedFunction]) -> None:
        """Add ``apply_action(a, st, s, out, o, tmp)``, which calls action number ``a``."""
        lines = ["def apply_action(a, st, s, out, o, tmp):"]
        for i, a in enumerate(acts):
            lines += [f"    if a == {i}:", f"        return {a.name}(st, s, out, o, tmp)"]
        self.function_texts.append("\n".join([*lines, "    return o"]))

    def conjuncts(self, p: n.Property) -> list[n.Expr]:
        """Return the parts of a property that can be checked separately."""
        (body,) = p.body
        assert isinstance(body, n.Return)
        assert body.value is not None
        return list(body.value.parts) if isinstance(body.value, n.And) else [body.value]

    def add_invariant_check(self) -> None:
        """Add ``check_invariants(st, s, a, tmp)`` for the invariants that action ``a`` can
        break."""
        parts = []
        for p in self.selected_properties(n.PropertyKind.INVARIANT):
            for i, e in enumerate(self.conjuncts(p)):
                written = self.lowering.generate_state_predicate(f"inv_{ascii_name(p.name)}_{i}", e)
                parts.append(_PropertyConjunct(written, frozenset(components_read(e))))
        self.add_per_action_property_check("check_invariants", "st, s, a, tmp", "st, s, tmp", parts)
        if self.bulk_initial:
            asks = self.conjunct_check_lines(parts, "st, s, tmp")
            lines = ["def check_all_invariants(st, s, tmp):", *asks, "    return 1"]
            self.function_texts.append("\n".join([*lines, join_kernel_sources("initial_states")]))

    def add_per_action_property_check(
        self, name: str, parameters: str, arguments: str, parts: list[_PropertyConjunct]
    ) -> None:
        """Add a function that checks, for each action, the parts that read what it writes."""
        lines = [f"def {name}({parameters}):"]
        read = {
            c: property_memo.find_state_bits_read(c.written.text)
            for c in parts
            if c.written.constant is None
        }
        bits = sum(p.lane.width for places in self.layout.places.values() for p in places)
        after: dict[tuple[_PropertyConjunct, ...], list[str]] = {}
        for i, writes in enumerate(self.writes):
            mine = [c for c in parts if c.reads & writes or c.written.constant == 0]
            after.setdefault(tuple(c for c in mine if i not in c.kept_by), []).append(f"a == {i}")
        for group, actions in after.items():
            few, key = property_memo.choose_functions_to_memoise(
                [(c.written, r) for c in group if (r := read.get(c))], bits
            )
            asks = self.conjunct_check_lines([c for c in group if c.written not in few], arguments)
            if few:
                self.memoised |= {x: m | self.memoised.get(x, 0) for x, m in key.items()}
                first = self.conjunct_check_lines([c for c in group if c.written in few], arguments)
                asks = property_memo.wrap_checks_in_memo_lookup(self.out, key, first) + asks
            if asks:
                lines.append(f"    if {' or '.join(actions)}:")
                lines += ["    " + x for x in [*asks, "    return 1"]]
        self.function_texts.append("\n".join([*lines, "    return 1"]))

    def conjunct_check_lines(self, parts: list[_PropertyConjunct], arguments: str) -> list[str]:
        """Return lines that call each part and return its result unless it holds."""
        lines = []
        for c in parts:
            if c.written.constant == 1:
                continue
            if c.written.constant is not None:
                return ["    return 0"]
            lines += [
                f"    r = {c.written.name}({arguments})",
                "    if r != 1:",
                "        return r",
            ]
        return lines

    def add_constraint_check(self) -> None:
        parts = []
        for p in self.spec.properties_of_kind(n.PropertyKind.CONSTRAINT):
            for i, e in enumerate(self.conjuncts(p)):
                parts.append(
                    _PropertyConjunct(
                        self.lowering.generate_state_predicate(f"con_{ascii_name(p.name)}_{i}", e),
                        frozenset(),
                    )
                )
        self.constrained = bool(parts)
        lines = [
            "def within_constraint(st, s, tmp):",
            *self.conjunct_check_lines(parts, "st, s, tmp"),
            "    return 1",
        ]
        self.function_texts.append("\n".join(lines))

    def add_terminal_check(self) -> None:
        lines = ["def is_terminal(st, s, tmp):"]
        for p in self.spec.properties_of_kind(n.PropertyKind.TERMINAL):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            written = self.lowering.generate_state_predicate(
                f"terminal_{ascii_name(p.name)}", body.value
            )
            if written.constant is None:
                lines += [
                    f"    r = {written.name}(st, s, tmp)", "    if r != 0:", "        return r"
                ]  # fmt: skip
            elif written.constant:
                lines.append("    return 1")
        self.function_texts.append("\n".join([*lines, "    return 0"]))

    def add_witness_detection_function(self) -> tuple[str, ...]:
        """Add ``update_pending(st, s, left, tmp)``, which clears the bit of each reachability
        property and invariant premise that holds in a state. Return the names of the bits."""
        asked: list[tuple[str, n.Expr]] = []
        for p in self.selected_properties(n.PropertyKind.REACHABLE):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            asked.append((p.name, body.value))
        reachables = len(asked)
        for p in self.selected_properties(n.PropertyKind.INVARIANT):
            (body,) = p.body
            assert isinstance(body, n.Return)
            assert body.value is not None
            condition = extract_vacuity_premise(body.value)
            if condition is not None:
                asked.append((p.name, condition))
        del asked[Source.MOST_PENDING :]  # the others get a search of their own, if they need one
        lines = ["def update_pending(st, s, left, tmp):"]
        for i, (name, e) in enumerate(asked):
            written = self.lowering.generate_state_predicate(f"see_{i}_{ascii_name(name)}", e)
            if written.constant is not None:
                if written.constant:
                    lines.append(f"    left = left & {~(1 << i)}")
                continue
            lines += [
                f"    if left & {1 << i}:",
                f"        r = {written.name}(st, s, tmp)",
                # An error in a premise is reported when the invariant itself is checked.
                f"        if r < {0 if i < reachables else -1}:",
                "            return r",
                "        if r == 1:",
                f"            left = left - {1 << i}",
            ]
        self.function_texts.append("\n".join([*lines, "    return left"]))
        return tuple(name for name, _ in asked)

    def add_step_checks(self) -> tuple[bool, bool]:
        """Add the functions that check step invariants and refinements.

        ``check_step(st, s, out, t, a, tmp)`` checks the parts that read what action ``a`` writes.
        ``check_stuttering_step(st, s, tmp)`` checks all parts on a step that changes nothing, which
        also decides the parts that ``check_step`` skips. ``check_step_fully`` checks all parts on
        any step. Return whether steps need checking at all, and whether stuttering steps do.
        """
        parts: list[_PropertyConjunct] = []
        still: list[_PropertyConjunct] = []
        for p in self.selected_properties(n.PropertyKind.STEP_INVARIANT):
            for i, e in enumerate(self.conjuncts(p)):
                name = f"step_{ascii_name(p.name)}_{i}"
                reads = frozenset(components_read(e, after=True))
                parts.append(
                    _PropertyConjunct(self.lowering.generate_step_predicate(name, e), reads)
                )
                same = self.lowering.generate_step_predicate(
                    f"still_{ascii_name(p.name)}_{i}", e, still=True
                )
                still.append(_PropertyConjunct(same, frozenset()))
        for r in self.spec.refinements:
            if self.selected is not None and r.name not in self.selected:
                continue
            # Fields that are mapped unchanged share their bounds with the concrete fields, and an
            # action that both specifications define identically cannot break the refinement.
            plain = is_identity_mapping(r)
            prefix = "" if plain else f"{r.name}:"
            layout = Layout(r.abstract, self.abstract[r.name], self.bounds, prefix)
            lowering = Lowering(r.abstract, layout, self.out, f"{ascii_name(r.name)}_")
            assert isinstance(self.lowering, Lowering)
            written = self.lowering.generate_refinement_test(
                f"refine_{ascii_name(r.name)}", r, lowering
            )
            values = [b.value for b in r.bindings] + [e for _, e in r.mapping]
            reads = frozenset().union(*(components_read(e) for e in values))
            others = {f.name: f for f in r.abstract.functions}
            alike = plain and all(others.get(f.name, f) == f for f in self.spec.functions)
            alike &= not r.bindings  # the mapping's statements may raise an error after any step
            both = (i for i, a in enumerate(self.spec.actions) if alike and a in r.abstract.actions)
            parts.append(_PropertyConjunct(written, reads, kept_by=frozenset(both)))
        self.add_per_action_property_check(
            "check_step", "st, s, out, t, a, tmp", "st, s, out, t, tmp", parts
        )
        lines = [
            "def check_stuttering_step(st, s, tmp):",
            *self.conjunct_check_lines(still, "st, s, tmp"),
            "    return 1",
        ]
        self.function_texts.append("\n".join(lines))
        everything = self.conjunct_check_lines(parts, "st, s, out, t, tmp")
        self.function_texts.append(
            "\n".join(["def check_step_fully(st, s, out, t, tmp):", *everything, "    return 1"])
        )
        return bool(everything), any(c.written.constant != 1 for c in still)

    # --------------------------------------------------------------------------- the search
    def search_kernel_source(self, packing: Packing, *, hashed: bool) -> str:
        """Return the hand-written functions that this kind of program needs."""
        text = generate_hash_functions(packing.words) + join_kernel_sources("copying")
        if self.walks:
            return text + join_kernel_sources("walks")
        text += join_kernel_sources("hash_table", "admission", "insertion", "expansion")
        if hashed:  # without the disk kernel, which needs whole keys
            return f"{text}\n{fingerprints.generate_fingerprint_functions(packing, self.mark)}"
        return text + join_kernel_sources("full_keys", "compression", "delayed_duplicate_detection")
