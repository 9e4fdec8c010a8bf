"""Lower an action to a function that writes its successors, or tests for a given successor."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import assert_never

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError, Span
from ...backends.codec import Value
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import RecordSort, SeqSort, SetSort, Sort, common_sort, record_alternatives
from . import terms as t
from .code_writer import Lines, ProgramWriter, make_if_header
from .coercion import coerce
from .common_terms import CommonTerms
from .domains import (
    lower_domain,
    new_lane_loop_variable,
    unroll_domain,
    write_domain_loop,
    write_loop_over_one_bits,
)
from .element_masks import simplify_for_visited_positions
from .equality_and_selection import lower_equality, lower_value_selection
from .expressions import ExpressionWriter
from .guard_hoisting import Block, hoist_guards
from .layout import Layout
from .loops import LoopCarriedValue, collection_capacity, unroll_collection
from .set_comprehensions import LARGEST_WRITTEN_OUT
from .shape_inference import loop_carried_shape
from .shapes import BitSetElementDomain, BitSetShape, MapShape, Shape
from .state_function import Env, Fields
from .static_evaluation import StaticEvaluator
from .terms import FALSE, TRUE, Const, Name, Term
from .value_access import (
    entries_of_map,
    lower_record_class_test,
    narrow_to_record,
    split_set_by_class,
    value_from_lanes,
)
from .values import (
    LoopIndexOverConstants,
    MapValue,
    RuntimeValue,
    StaticValue,
    Val,
    tabulate_static_value,
)

__all__ = ["SuccessorWriter", "TransitionTestWriter", "find_key_of_wide_records"]

MERGED = 30
"""A value merged after a branch is assigned to a local if its term is larger than this."""

MOST_ROUNDS = 64
"""A loop over a set with a larger capacity is not unrolled."""

WIDE, FEW_KEYS = 5, 5
"""Even a compact action is unrolled over at most so many keys of records with so many fields."""

STEPS = 256
"""The initial capacity for the successors of a compact function. The product of its loop bounds is
too coarse, so successors are counted at run time and this bound is widened like any other."""


@dataclass(frozen=True)
class WordUpdate:
    """An update of the bits ``mask`` of a word to ``bits``, shifted left by ``offset``. With
    ``only_sets``, all of these bits become 1 and need not be cleared first."""

    word: int
    mask: int
    offset: int
    bits: Term
    only_sets: bool = False


class SuccessorWriter(ExpressionWriter):
    """Generates the function that writes the successors of a state under one action."""

    def __init__(
        self, program: ProgramWriter, layout: Layout, static: StaticEvaluator, action: n.Action
    ) -> None:
        super().__init__(program, layout, static)
        self.action = action
        self.successors = 0
        self.loaded_fields: Fields = {}
        self._hoisted: dict[tuple[int, int], tuple[Block, Block]] = {}
        self._blocks: dict[int, bool] = {}
        self.assigned_at: dict[str, Span] = {}
        self._unrolled_key = find_key_of_wide_records(action, layout) if program.compact else None

    def write_action(self) -> None:
        """Write all instances of the action in turn, each starting from the same state."""
        self.loaded_fields = dict(self.fields)
        parameters = [p for p in self.action.parameters if not p.drawn]
        if self.program.compact:
            self.write_parameters_as_loops(parameters)
            return
        if self.program.is_long_function:
            self.common = CommonTerms(Name(f"w{i}") for i in range(self.layout.words))
        start = len(self.lines)
        self.write_all_action_instances(parameters, self.action.body)
        self.lines[start:start] = self.common.assignments()

    def write_parameters_as_loops(self, parameters: list[n.Parameter]) -> None:
        room = STEPS * self.program.bounds.capacity("steps of one action") ** 2
        self.add_line(f"end = o + {room * self.layout.words}")
        self.write_all_action_instances(parameters, self.action.body)
        self.successors = min(self.successors, room)

    def write_all_action_instances(
        self, parameters: list[n.Parameter], body: tuple[n.Stmt, ...]
    ) -> None:
        """Write the body for all values of these parameters, behind the guards that need none of
        them."""
        if not parameters:
            first, body = self.split_off_hoistable_guards(body, parameters)
            self.write_one_action_instance((*first, *body))
            return
        domains = [tuple(self.codec.all_values(p.sort)) for p in parameters]
        first, body = (
            self.split_off_hoistable_guards(body, parameters) if all(domains) else ((), body)
        )
        p, *rest = parameters

        def enumerate_parameter() -> None:
            env, fields, facts = self.env, self.fields, self.facts

            def bind_parameter(x: Val) -> None:
                self.env, self.fields = {**env, p.name: x}, fields
                self.write_all_action_instances(rest, body)

            if self.program.compact and p.name != self._unrolled_key:
                write_domain_loop(self, StaticValue(SeqSort(p.sort), (domains[0],)), bind_parameter)
                return
            for x in domains[0]:
                bind_parameter(StaticValue(p.sort, (x,)))
                self.facts = facts

        self.write_statements(first, enumerate_parameter)

    def split_off_hoistable_guards(
        self, body: Block, parameters: list[n.Parameter]
    ) -> tuple[Block, Block]:
        """Return the guards and locals that can precede these parameters, and the remaining
        statements."""
        key = id(body), len(parameters)
        if key not in self._hoisted:
            self._hoisted[key] = hoist_guards(body, {p.name for p in parameters})
        return self._hoisted[key]

    def write_one_action_instance(self, body: tuple[n.Stmt, ...]) -> None:
        """Write the rest of the action for the chosen arguments."""
        self.write_statements(body, self.write_successor)

    def write_statements(self, body: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write the statements. The continuation ``done`` writes what follows them."""
        for i, s in enumerate(body):
            if self.may_block_or_fork(s):
                self.write_statement(s, body[i + 1 :], done)
                return
            self.write_statement(s, (), lambda: None)  # avoids deep recursion in a long action
        done()

    def may_block_or_fork(self, s: n.Stmt) -> bool:
        """Test whether the code after a statement may run other than exactly once."""
        if id(s) not in self._blocks:
            inside = walk.statements_in((s,))
            self._blocks[id(s)] = any(isinstance(x, n.Require | n.Choose) for x in inside)
        return self._blocks[id(s)]

    def write_statement(
        self, s: n.Stmt, rest: tuple[n.Stmt, ...], done: Callable[[], None]
    ) -> None:
        self.span = s.span
        match s:
            case n.Require():
                condition = self.lower_condition(s.condition)
                if condition != FALSE:
                    with self.if_block(condition):
                        self.write_statements(rest, done)
            case n.Choose():
                self.write_choice(s, rest, done)
            case n.Let():
                value = self.assign_large_parts_to_locals(self.lower_expression(s.value))
                self.env = {**self.env, s.name: value}
                self.write_statements(rest, done)
            case n.Assign():
                self.fields = {
                    **self.fields,
                    s.field: self.coerce_to_field(s.field, self.lower_expression(s.value)),
                }
                self.assigned_at[s.field] = s.span
                self.write_statements(rest, done)
            case n.Branch():
                self.write_if_statement(s, rest, done)
            case n.Loop():
                self.write_for_loop(s, rest, done)
            case n.EffectCall() | n.Return():
                raise InternalError(f"{s.span}: a statement that was to be expanded")
            case _:
                assert_never(s)

    def coerce_to_field(self, name: str, v: Val) -> Val:
        """Convert a value to the shape in which a field stores it."""
        shape = self.layout.fields[name]
        return self._coerce_changed_parts(shape, v, self.fields.get(name))

    def _coerce_changed_parts(self, shape: Shape, v: Val, old: Val | None) -> Val:
        if isinstance(shape, MapShape):
            entries = entries_of_map(self, v)
            before = entries_of_map(self, old) if old is not None else (None,) * shape.keys
            pairs = zip(entries, before, strict=True)
            return MapValue(
                shape.sort, tuple(self._coerce_changed_parts(shape.of, x, y) for x, y in pairs)
            )
        if v is old:
            return v
        made = coerce(self, v, shape)
        return self.assign_large_parts_to_locals(made)

    def write_choice(self, s: n.Choose, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write one step for each element of the domain that has the chosen variable's sort."""
        domain = lower_domain(self, s.domain)
        outer_env, outer_fields = self.env, self.fields

        def continue_with_element(x: Val) -> None:
            self.env, self.fields = {**outer_env, s.name: x}, outer_fields
            self.write_statements(rest, done)
            self.env, self.fields = outer_env, outer_fields

        wanted = record_alternatives(s.sort)
        if wanted and isinstance(domain, RuntimeValue) and isinstance(domain.sort, SetSort):
            # A set of one class is filtered too: a value can have fewer classes than its sort.
            for of, piece in split_set_by_class(domain):
                if of in wanted or not isinstance(of, RecordSort):
                    self.write_choice_in_domain(s, rest, piece, continue_with_element)
        else:
            self.write_choice_in_domain(s, rest, domain, continue_with_element)

    def write_choice_in_domain(
        self,
        s: n.Choose,
        rest: tuple[n.Stmt, ...],
        domain: Val | n.Range,
        take: Callable[[Val], None],
    ) -> None:
        if (
            isinstance(domain, RuntimeValue)
            and isinstance(domain.shape, BitSetShape)
            and not self.program.compact
        ):
            for part in domain.shape.parts:
                for k in range(len(part.sizes)):
                    self.write_choice_from_bit_set_lane(s, rest, domain, part, k, take)
            return
        listed = self.try_unroll_distinct_choices(domain)
        if listed is not None:
            for x, condition in listed:
                is_it = self.lower_sort_test(x, s.sort)
                facts = self.facts
                with self.if_block(t.conjunction((condition, is_it))):
                    if t.conjunction((condition, is_it)) != FALSE:
                        take(self.downcast_to_record(x, s.sort))
                self.facts = facts
            return

        def visit_element(x: Val) -> None:
            is_it = self.lower_sort_test(x, s.sort)
            if is_it != FALSE:
                with self.if_block(is_it):
                    take(self.downcast_to_record(x, s.sort))

        write_domain_loop(self, domain, visit_element, once=True)

    def write_choice_from_bit_set_lane(
        self,
        s: n.Choose,
        rest: tuple[n.Stmt, ...],
        domain: RuntimeValue,
        part: BitSetElementDomain,
        number: int,
        take: Callable[[Val], None],
    ) -> None:
        """Write a choice among the elements in one lane of a bit set.

        If there are many, there is one loop for each combination of the fields that serve as map
        keys, so that each loop knows which entries of the state it accesses.
        """
        lane = domain.lanes[part.first + number]
        scan, _ = new_lane_loop_variable(self, part, number)
        facts = self.facts
        if len(scan.domain) <= LARGEST_WRITTEN_OUT:
            for i, x in enumerate(scan.domain):
                with self.if_block(t.is_bit_set(lane, i)):
                    take(StaticValue(part.element.sort, (x,)))
                self.facts = facts
            return
        for mask in self.element_masks_by_map_key(s, rest, part, scan):
            scan = LoopIndexOverConstants(self.fresh_name("i"), scan.domain)
            inside = tabulate_static_value(
                part.element.sort,
                (scan,),
                partial(_element_at_loop_positions, scan),
            )
            visit = partial(take, simplify_for_visited_positions(inside, scan, mask))
            write_loop_over_one_bits(self, t.bitwise_and(lane, Const(mask)), scan, visit)
            self.facts = facts

    def element_masks_by_map_key(
        self,
        s: n.Choose,
        rest: tuple[n.Stmt, ...],
        part: BitSetElementDomain,
        scan: LoopIndexOverConstants,
    ) -> list[int]:
        """Return masks that group a lane's elements by the fields that the statements use as map
        keys."""
        record = part.element.sort
        if not isinstance(record, RecordSort):
            return [(1 << len(scan.domain)) - 1]
        keys = fields_used_as_map_keys(s.name, rest)
        numbers = [i + 1 for i, (name, _) in enumerate(record.fields) if name in keys]
        found: dict[tuple[object, ...], int] = {}
        for i, x in enumerate(scan.domain):
            key = tuple(x[k] for k in numbers)
            found[key] = found.get(key, 0) | 1 << i
        if len(found) > LARGEST_WRITTEN_OUT:
            return [(1 << len(scan.domain)) - 1]
        return list(found.values())

    def try_unroll_distinct_choices(self, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
        """Return the elements to choose from without duplicates, or None if they are too many to
        unroll."""
        listed = unroll_domain(self, domain)
        if listed is None or isinstance(domain, n.Range) or not isinstance(domain.sort, SeqSort):
            return listed
        once: list[tuple[Val, Term]] = []
        for x, condition in listed:
            new = [t.negation(t.conjunction((c, lower_equality(self, x, y)))) for y, c in once]
            once.append((x, t.conjunction((condition, *new))))
        return once

    def lower_sort_test(self, x: Val, sort: Sort) -> Term:
        """Return the condition that an element has this sort."""
        tests = [lower_record_class_test(self, x, r) for r in record_alternatives(sort)]
        return t.disjunction(tests) if tests else TRUE

    def downcast_to_record(self, x: Val, sort: Sort) -> Val:
        return narrow_to_record(self, x, sort) if isinstance(sort, RecordSort) else x

    def write_if_statement(
        self, s: n.Branch, rest: tuple[n.Stmt, ...], done: Callable[[], None]
    ) -> None:
        test = self.lower_condition(s.test)
        test = self.assign_to_local(test, "b") if t.term_size(test) > 3 else test
        self.write_branch_flag(s, test)
        if isinstance(test, Const):
            self.write_statements((*(s.then if test.value else s.orelse), *rest), done)
            return
        self.write_branches_and_merge(
            test,
            partial(self.write_statements, s.then),
            partial(self.write_statements, s.orelse),
            self.may_block_or_fork(s),
            lambda: self.write_statements(rest, done),
        )

    def write_branches_and_merge(
        self,
        test: Term,
        then: Callable[[Callable[[], None]], None],
        orelse: Callable[[Callable[[], None]], None],
        may_block: bool,
        after: Callable[[], None],
    ) -> None:
        """Write both branches, then merge the values that either has changed, and write what
        follows."""
        start_env, start_fields = self.env, self.fields
        ends: list[tuple[Env, Fields] | None] = []
        blocks: list[Lines] = []
        going = self.fresh_name("b") if may_block else None
        for way, fact in ((then, test), (orelse, t.negation(test))):
            reached: list[tuple[Env, Fields]] = []

            def record_branch_end(reached: list[tuple[Env, Fields]] = reached) -> None:
                reached.append((self.env, self.fields))
                if going is not None:
                    self.add_line(f"{going.text} = 1")

            self.env, self.fields = start_env, start_fields
            lines, _ = self.capture_lines(partial(way, record_branch_end), fact)
            if len(reached) > 1:
                raise InternalError(f"{self.span}: a choice inside a branch")
            ends.append(reached[0] if reached else None)
            blocks.append(lines)
        if going is not None:
            self.add_line(f"{going.text} = 0")
        then_lines, else_lines = blocks
        if then_lines:
            self.lines += [make_if_header(test), then_lines]
            if else_lines:
                self.lines += ["else:", else_lines]
        elif else_lines:
            self.lines += [make_if_header(t.negation(test)), else_lines]
        first, second = ends
        if first is None and second is None:
            return
        if first is None or second is None:
            one = first if first is not None else second
            assert one is not None
            self.env, self.fields = one
        else:
            self.fields = {
                name: self.merge_branch_values(test, first[1][name], second[1][name])
                for name in start_fields
            }
            names = first[0].keys() & second[0].keys()
            self.env = {
                x: self.merge_branch_values(test, first[0][x], second[0][x]) for x in sorted(names)
            }
        if going is not None:
            with self.if_block(going):
                after()
        else:
            after()

    def merge_branch_values(self, test: Term, a: Val, b: Val) -> Val:
        """Select between two values. A large result is assigned to a local: the following code may
        be written in both arms of the next branch, and the text would double at each branch."""
        return (
            a
            if a is b or a == b
            else self.assign_large_parts_to_locals(lower_value_selection(self, test, a, b), MERGED)
        )

    def write_for_loop(self, s: n.Loop, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write a loop's body once for each possible element, guarded by its membership. If there
        are too many, write a run-time loop."""
        domain = lower_domain(self, s.domain)
        listed = self.try_unroll_loop_domain(domain)
        if listed is None:
            self.write_runtime_loop(s, domain, partial(self.write_statements, rest, done))
            return
        hidden = self.env.get(s.name)

        def write_iteration(number: int) -> None:
            if number == len(listed):
                env = {x: v for x, v in self.env.items() if x != s.name}
                self.env = env if hidden is None else {**env, s.name: hidden}
                self.write_statements(rest, done)
                return
            x, condition = listed[number]

            def write_loop_body(arrived: Callable[[], None]) -> None:
                self.env = {**self.env, s.name: x}
                self.write_statements(s.body, arrived)

            if condition == TRUE:
                write_loop_body(lambda: write_iteration(number + 1))
            elif condition == FALSE:
                write_iteration(number + 1)
            else:
                blocks = any(isinstance(y, n.Require) for y in walk.statements_in(s.body))
                self.write_branches_and_merge(
                    condition,
                    write_loop_body,
                    _continue_without_writing,
                    blocks,
                    lambda: write_iteration(number + 1),
                )

        write_iteration(0)

    def try_unroll_loop_domain(self, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
        if self.program.compact:
            return None
        if isinstance(domain, RuntimeValue) and not isinstance(domain.sort, SeqSort):
            return (
                unroll_collection(self, domain)
                if collection_capacity(domain) <= MOST_ROUNDS
                else None
            )
        return unroll_domain(self, domain)

    def write_runtime_loop(
        self, s: n.Loop, domain: Val | n.Range, after: Callable[[], None]
    ) -> None:
        """Write the body once, in a loop that carries the values it changes between iterations."""
        env, fields = self.env, self.fields
        sorts: dict[str, Sort] = {}
        for let in walk.statements_in(s.body):
            if isinstance(let, n.Let) and let.name in env:
                sort = common_sort(sorts.get(let.name, env[let.name].sort), let.value.sort)
                if sort is not None:
                    sorts[let.name] = sort
                else:  # left over from a block that has ended, so nothing may read it
                    env = {x: v for x, v in env.items() if x != let.name}
                    sorts.pop(let.name, None)
        names = {
            x: LoopCarriedValue(self, coerce(self, env[x], loop_carried_shape(self, sorts[x])))
            for x in sorts
        }
        written = {
            x: LoopCarriedValue(self, coerce(self, fields[x], self.layout.fields[x]))
            for x in sorted(walk.fields_written(s.body))
        }
        going = self.assign_to_local(TRUE, "b")

        def bind_carried_values(at: Callable[[LoopCarriedValue], RuntimeValue]) -> None:
            self.env = {
                **env,
                **{x: value_from_lanes(c.shape, at(c).lanes) for x, c in names.items()},
            }
            self.fields = fields | {
                x: value_from_lanes(c.shape, at(c).lanes) for x, c in written.items()
            }

        def store_carried_values() -> None:
            for carried, now in ((names, self.env), (written, self.fields)):
                for x, c in carried.items():
                    c.emit_assignment(coerce(self, now[x], c.shape))
            self.add_line(f"{going.text} = 1")

        def write_iteration(x: Val) -> None:
            with self.indented_block(f"if {going.text}:"):
                self.add_line(f"{going.text} = 0")
                bind_carried_values(LoopCarriedValue.emit_copy)
                self.env = {**self.env, s.name: x}
                self.write_statements(s.body, store_carried_values)

        write_domain_loop(self, domain, write_iteration)
        bind_carried_values(lambda c: c.value)
        with self.if_block(going if any(walk.guard_statements_in(s.body)) else TRUE):
            after()

    def write_successor(self) -> None:
        """Write the code that stores the successor."""
        self.program.charge_unroll_budget(self.repeats / 2)
        if self.program.compact:
            facts = self.facts
            self.write_bound_check("room", "steps of one action", t.less(Name("o"), Name("end")))
            self.facts = facts  # the check must be repeated for the next successor
        for i, word in enumerate(self.successor_words(self.compute_word_updates())):
            place_of = f"o + {i}" if i else "o"
            self.add_line(f"sto(out, {place_of}, {t.to_source(word)})")
        self.add_line(f"o = o + {self.layout.words}")
        self.successors += self.repeats

    def compute_word_updates(self) -> list[WordUpdate]:
        """Return the updates of all bits that the assignments so far may have changed."""
        layout = self.layout
        changes: list[WordUpdate] = []
        for name, shape in layout.fields.items():
            if self.fields[name] is self.loaded_fields[name]:
                continue
            made = coerce(self, self.fields[name], shape)
            if self.program.checked and self.fields[name] != self.loaded_fields[name]:
                self.span = self.assigned_at.get(name, self.action.span)
                self.write_range_checks(made)
            for place, x in zip(layout.places[name], made.lanes, strict=True):
                old: Term = t.Bits(Name(f"w{place.word}"), place.offset, place.lane.width)
                if place.lane.width == 0 or x == t.add(old, Const(place.lane.low)):
                    continue
                bits = t.subtract(x, Const(place.lane.low)) if place.lane.low else x
                match bits:
                    case t.Op("|", (t.Bits(_, at, _) as whole, Const(new))) if whole == old:
                        changes.append(WordUpdate(place.word, new << at, at, Const(new), True))
                    case _:
                        mask = ((1 << place.lane.width) - 1) << place.offset
                        changes.append(WordUpdate(place.word, mask, place.offset, bits))
        return changes

    def successor_words(self, changes: list[WordUpdate]) -> list[Term]:
        """Return the words of the successor."""
        words: list[Term] = [Name(f"w{i}") for i in range(self.layout.words)]
        for word in dict.fromkeys(c.word for c in changes):
            mine = [c for c in changes if c.word == word]
            cleared = 0
            for c in mine:
                cleared |= 0 if c.only_sets else c.mask
            added = t.concatenate_bit_fields((c.bits, c.offset) for c in mine)
            kept = (
                t.bitwise_and(words[word], Const((1 << 63) - 1 ^ cleared))
                if cleared
                else words[word]
            )
            words[word] = t.bitwise_or(kept, added)
        return words


class TransitionTestWriter(SuccessorWriter):
    """Generates a function that tests whether an action leads to the state in ``v0``, ``v1``, ...

    Guards cost more than effects. So the bits that an instance of the action leaves unchanged or
    sets to constants are compared before anything is computed, unless that could hide an error.
    """

    def __init__(
        self, program: ProgramWriter, layout: Layout, static: StaticEvaluator, action: n.Action
    ) -> None:
        super().__init__(program, layout, static, action)
        self._kept: list[int] = []
        self._set: list[dict[int, int]] = []

    def write_parameters_as_loops(self, parameters: list[n.Parameter]) -> None:
        self.write_all_action_instances(parameters, self.action.body)

    def split_off_hoistable_guards(
        self, body: Block, parameters: list[n.Parameter]
    ) -> tuple[Block, Block]:
        return (), body

    def write_one_action_instance(self, body: tuple[n.Stmt, ...]) -> None:
        words = self.layout.words
        self._kept = [(1 << 63) - 1] * words  # bits that no path through the action changes
        self._set = []  # for each path, the bits that become constants
        lines, _ = self.capture_lines(partial(super().write_one_action_instance, body))
        if any(x.startswith("return ") and x != "return 1" for x in flatten_lines(lines)):
            self.lines += lines
            return
        if not self._set:
            return
        tests: list[Term] = []
        for k in range(words):
            before, after, kept = Name(f"w{k}"), Name(f"v{k}"), Const(self._kept[k])
            tests.append(t.equal(t.bitwise_and(before, kept), t.bitwise_and(after, kept)))
            for bit in range(63):
                found = {way.get(64 * k + bit) for way in self._set}
                if len(found) == 1 and None not in found:
                    (value,) = found
                    tests.append(t.masked_equal(after, 1 << bit, (value or 0) << bit))
        with self.if_block(t.conjunction(tests)):
            self.lines += lines

    def write_successor(self) -> None:
        changes = self.compute_word_updates()
        constant: dict[int, int] = {}
        for c in changes:
            self._kept[c.word] &= ~c.mask
            if isinstance(c.bits, Const):
                value = c.bits.value << c.offset
                for bit in range(63):
                    if c.mask >> bit & 1:
                        constant[64 * c.word + bit] = value >> bit & 1
        self._set.append(constant)
        words = self.successor_words(changes)
        reached = t.conjunction(t.equal(w, Name(f"v{i}")) for i, w in enumerate(words))
        with self.if_block(reached):
            self.add_line("return 1")


def find_key_of_wide_records(action: n.Action, layout: Layout) -> str | None:
    """Return a parameter that says which of a few large records an action changes, such as a node.
    In a loop over it, each access would select among all fields of all of them."""
    keys = {
        e.key.name
        for e in walk.subexpressions(action.body)
        if isinstance(e, n.MapPut) and isinstance(e.key, n.Var)
        if isinstance(e.value.sort, RecordSort) and len(e.value.sort.fields) >= WIDE
    }
    for p in action.parameters:
        if p.name in keys and len(tuple(layout.codec.all_values(p.sort))) <= FEW_KEYS:
            return p.name
    return None


def flatten_lines(lines: Lines) -> Iterator[str]:
    """Yield all lines, including those of nested blocks."""
    for x in lines:
        if isinstance(x, str):
            yield x
        else:
            yield from flatten_lines(x)


def fields_used_as_map_keys(name: str, body: Iterable[n.Stmt]) -> set[str]:
    """Return the fields of the record ``name`` that the statements use as map keys."""
    meaning: dict[str, n.Expr] = {}
    for s in walk.statements_in(body):
        if isinstance(s, n.Let):
            meaning.setdefault(s.name, s.value)
    for e in walk.subexpressions(body):
        if isinstance(e, n.LetIn):
            meaning.setdefault(e.name, e.value)

    def record_fields_in(e: n.Expr, depth: int = 0) -> Iterator[str]:
        match e:
            case n.Attr(of=n.Var(name=x), name=attribute) if x == name:
                yield attribute
            case n.Var(name=x) if x in meaning and depth < 8:
                yield from record_fields_in(meaning[x], depth + 1)
            case n.TupleItem(of=n.Var(name=x), index=i) if x in meaning and depth < 8:
                value = meaning[x]
                if isinstance(value, n.Tuple):
                    yield from record_fields_in(value.items[i], depth + 1)
            case n.Tuple():
                for item in e.items:
                    yield from record_fields_in(item, depth + 1)
            case _:
                pass

    found: set[str] = set()
    for e in walk.subexpressions(body):
        if isinstance(e, n.MapGet | n.MapPut):
            found.update(record_fields_in(e.key))
    return found


def _element_at_loop_positions(
    scan: LoopIndexOverConstants, places: dict[LoopIndexOverConstants, int]
) -> Value:
    """Return the element of a scan's domain at these loop positions."""
    return scan.domain[places[scan]]


def _continue_without_writing(arrived: Callable[[], None]) -> None:
    arrived()
