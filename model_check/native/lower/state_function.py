"""The base of writers for functions that read a state: fields, bound names and constant folding."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Mapping
from math import prod

from ...ir import nodes as n
from . import terms as t
from .code_writer import FunctionWriter, Lines, ProgramWriter, render_lines
from .coercion import coerce
from .lane_limits import max_lane_values
from .layout import Layout
from .static_evaluation import EVALUATION_ERRORS, StaticEvaluator
from .terms import Const, Name, Term
from .value_access import scalar_term, value_from_lanes
from .values import (
    LoopIndexOverConstants,
    RuntimeValue,
    StaticValue,
    Val,
    loops_that_values_depend_on,
    static_from_table,
)

__all__ = ["Env", "Fields", "StateFunctionWriter"]

WORD = re.compile(r"\b[wv]\d+\b")
LARGEST_TABLE = 1 << 14

Env = Mapping[str, Val]
Fields = dict[str, Val]


class StateFunctionWriter(FunctionWriter, ABC):
    """Writes a function that reads one state, or the states before and after a step."""

    def __init__(self, program: ProgramWriter, layout: Layout, static: StaticEvaluator) -> None:
        super().__init__(program, layout)
        self.static = static
        self.env: Env = {}
        self.fields: Fields = {}
        self.after: Fields = {}
        self.loaded = 0
        self._answers: dict[Hashable, tuple[Term, object]] = {}

    def write_state_loads(
        self, memory: str, index: str, prefix: str, *, after: bool = False
    ) -> None:
        """Write loads of a state's words, and bind each field to its bits."""
        for i in range(self.layout.words):
            at = f"{index} + {i}" if i else index
            self.add_line(f"{prefix}{i} = ld({memory}, {at})")
        self.loaded = len(self.lines)
        fields: Fields = {}
        for name, shape in self.layout.fields.items():
            lanes: list[Term] = []
            for place in self.layout.places[name]:
                word, lane = Name(f"{prefix}{place.word}"), place.lane
                bits: Term = t.Bits(word, place.offset, lane.width) if lane.width else Const(0)
                lanes.append(t.add(bits, Const(lane.low)))
            fields[name] = value_from_lanes(shape, tuple(lanes))
        if after:
            self.after = fields
        else:
            self.fields = fields

    def lines_without_dead_loads(self) -> Lines:
        """Return the lines without the loads of words that are never used."""
        mentions = Counter(WORD.findall("\n".join(render_lines(self.lines))))
        kept: Lines = []
        for x in self.lines:
            if not isinstance(x, str) or mentions[x.partition(" = ld(")[0]] != 1:
                kept.append(x)
        return kept

    def lower_refinement_mapping(self, r: n.Refinement, layout: Layout) -> list[Term]:
        """Return the words of the abstract state to which a refinement maps this state."""
        self.env = {}
        for let in r.bindings:
            self.env = {
                **self.env,
                let.name: self.assign_large_parts_to_locals(self.lower_expression(let.value)),
            }
        return self.lower_fields_to_words(r.mapping, layout)

    def lower_fields_to_words(
        self, fields: Iterable[tuple[str, n.Expr]], layout: Layout
    ) -> list[Term]:
        """Return the words of the state whose fields have these values."""
        words: list[Term] = [Const(0)] * layout.words
        for name, e in fields:
            self.span = e.span
            made = coerce(self, self.lower_expression(e), layout.fields[name])
            self.span = e.span
            self.write_range_checks(made)
            for place, x in zip(layout.places[name], made.lanes, strict=True):
                bits = t.subtract(x, Const(place.lane.low)) if place.lane.low else x
                words[place.word] = t.bitwise_or(
                    words[place.word], t.shift_left(bits, Const(place.offset))
                )
        return words

    def write_range_checks(self, v: RuntimeValue) -> None:
        """In a checked program, write tests that the lanes of a value fit where they are packed."""
        if not self.program.checked:
            return
        for lane, most, x in zip(v.shape.lanes, max_lane_values(v.shape), v.lanes, strict=True):
            stored = t.subtract(x, Const(lane.low)) if lane.low else x
            self.add_line(f"check_fits({t.to_source(stored)}, {most})")

    def write_branch_flag(self, node: n.Branch | n.If, test: Term) -> None:
        """Write the store that records the outcome of a test, if the program has flags for it."""
        if (first := self.program.branch_flags.get(id(node))) is not None:
            flag = t.add(t.bitwise_and(test, Const(1)), Const(first))
            self.add_line(f"sto(tmp, {t.to_source(flag)}, 1)")

    def try_evaluate_statically(self, e: n.Expr) -> StaticValue | None:
        """Evaluate an expression at compile time, or return None if that is not possible."""
        free = self.static.free_variables_if_static(e)
        if free is None:
            return None
        values: list[StaticValue] = []
        scanned = False
        for x in free:
            v = self.env[x]
            if type(v) is not StaticValue:
                return None
            values.append(v)
            if v.scans:
                scanned = True
        function = self.static.as_memoised_function(e)
        try:
            if not scanned:
                return StaticValue(e.sort, (function(*[v.table[0] for v in values]),))
            scans = loops_that_values_depend_on(values)
            if not self.try_charge_for_lookup_table(scans):
                return None
            return static_from_table(
                e.sort, scans, map(function, *[v.value_table_for_loops(scans) for v in values])
            )
        except EVALUATION_ERRORS:
            return None

    def try_charge_for_lookup_table(self, scans: tuple[LoopIndexOverConstants, ...]) -> bool:
        """Test whether a lookup table over these loops is small enough, and if so charge for its
        size."""
        size = prod([len(s.domain) for s in scans])
        if size <= LARGEST_TABLE:
            self.program.charge_unroll_budget(entries=size)
        return size <= LARGEST_TABLE

    def memoise_condition(self, e: n.Expr, ask: Callable[[], Term]) -> Term:
        """Lower a condition once for each distinct binding of its variables, provided that it needs
        no lines and cannot fail. Unrolled loops meet the same condition many times."""
        given = [self.fields, self.after, e, *map(self.env.get, self.static.mentioned_variables(e))]
        key = tuple([x.table if type(x) is StaticValue and not x.scans else id(x) for x in given])
        if key in self._answers:
            term = self._answers[key][0]
            self.program.charge_unroll_budget(entries=t.term_size(term))
            return term
        before = len(self.lines), self.checks
        term = ask()
        if before == (len(self.lines), self.checks):
            self._answers[key] = term, given  # keeping them alive keeps their ids unique
        return term

    @abstractmethod
    def lower_expression(self, e: n.Expr) -> Val:
        """Lower an expression, and write checks for the errors that it can raise."""

    def lower_condition(self, e: n.Expr) -> Term:
        """Lower a Boolean expression to a term."""
        return scalar_term(self, self.lower_expression(e))

    def lower_negated_condition(self, e: n.Expr) -> Term:
        return t.negation(self.lower_condition(e))

    def lower_scalar(self, e: n.Expr) -> Term:
        return self.assign_to_local_if_large(scalar_term(self, self.lower_expression(e)))
