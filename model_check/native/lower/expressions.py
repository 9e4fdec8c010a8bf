"""Lower IR expressions to terms over the words of a state.

Whatever does not depend on the state is evaluated here, at compile time (partial evaluation).
"""

from __future__ import annotations

from functools import partial
from typing import assert_never, cast

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import (
    INT,
    BagSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    TupleSort,
    UnionSort,
)
from . import terms as t
from .adaptive_bounds import LARGEST_INT
from .code_writer import make_if_header
from .coercion import (
    coerce_to_inferred_shape,
    lower_element_insertion,
    lower_element_removal,
    widen_to_hold,
)
from .collections import (
    lower_bag_count,
    lower_class_filter,
    lower_collection_membership,
    lower_concatenation,
    lower_sequence_index,
    lower_set_operation,
    lower_size,
    lower_slice,
    lower_subset_test,
    subset_to_member_set,
)
from .equality_and_selection import (
    lower_equality,
    lower_map_key_index,
    lower_map_lookup,
    lower_map_update,
    lower_value_selection,
)
from .folds import (
    lower_accumulator_loop,
    lower_exists,
    lower_min_or_max,
    lower_range,
    lower_sequence_comprehension,
    lower_sum,
)
from .helper_calls import lower_helper_call
from .set_comprehensions import lower_set_comprehension
from .shape_inference import shape_for_temporary, unreachable_placeholder
from .shapes import SeqShape
from .state_function import StateFunctionWriter
from .static_evaluation import can_fail
from .terms import FALSE, TRUE, Const, Term
from .value_access import (
    condition_to_bool_value,
    int_value_with_overflow_check,
    lower_record_class_test,
    narrow_to_record,
    option_presence_and_payload,
    record_or_tuple_parts,
    scalar_term,
    scalar_value_range,
    value_from_lanes,
    write_int_overflow_check,
)
from .values import CollectionLiteral, MapValue, OptionalValue, ProductValue, StaticValue, Val

__all__ = ["ExpressionWriter", "lower_attribute", "lower_downcast"]

LARGEST_TERM = 12
"""In a compact function, a larger term is assigned to a local, because it may be used many
times."""


class ExpressionWriter(StateFunctionWriter):
    """A function writer that can lower every kind of expression."""

    def lower_expression(self, e: n.Expr) -> Val:
        """Lower an expression, and write checks for the errors that it can raise."""
        if type(e) is n.Field and not self.program.compact:
            return self.fields[e.name]
        self.program.charge_unroll_budget(entries=5)
        found = self.try_evaluate_statically(e)
        if found is not None:
            return found
        self.span = e.span
        made = self.lower_runtime_expression(e)
        return (
            self.assign_large_parts_to_locals(made, LARGEST_TERM) if self.program.compact else made
        )

    def lower_runtime_expression(self, e: n.Expr) -> Val:
        e = cast("n.AnyExpr", e)
        match e:
            case n.Fold():
                return lower_fold(self, e)
            case n.Literal() | n.LeastElement() | n.Constant() | n.WholeSort():
                raise InternalError(f"{e.span}: a constant was not evaluated at compile time")
            case n.Var():
                return self.env[e.name]
            case n.Field():
                return self.fields[e.name]
            case n.NextField():
                return self.after[e.name]
            case n.Record():
                return ProductValue(e.sort, tuple(map(self.lower_expression, e.args)))
            case n.Tuple():
                assert isinstance(e.sort, TupleSort)
                return ProductValue(e.sort, tuple(map(self.lower_expression, e.items)))
            case n.Attr():
                return lower_attribute(self, e)
            case n.IsRecord():
                return condition_to_bool_value(
                    lower_record_class_test(self, self.lower_expression(e.of), e.record)
                )
            case n.Cast():
                return lower_downcast(self, e)
            case n.TupleItem():
                return record_or_tuple_parts(self.lower_expression(e.of))[e.index]
            case n.Some():
                assert isinstance(e.sort, OptionSort)
                return OptionalValue(e.sort, TRUE, self.lower_expression(e.of))
            case n.Unwrap():
                return lower_unwrap(self, e)
            case n.IsNone():
                return condition_to_bool_value(
                    t.negation(option_presence_and_payload(self, self.lower_expression(e.of))[0])
                )
            case n.Not():
                return condition_to_bool_value(t.negation(self.lower_condition(e.of)))
            case n.And():
                return condition_to_bool_value(
                    self.lower_short_circuit(
                        [partial(self.lower_condition, p) for p in e.parts], False
                    )
                )
            case n.Or():
                return condition_to_bool_value(
                    self.lower_short_circuit(
                        [partial(self.lower_condition, p) for p in e.parts], True
                    )
                )
            case n.Implies():
                return condition_to_bool_value(
                    self.lower_short_circuit(
                        [
                            partial(self.lower_negated_condition, e.left),
                            partial(self.lower_condition, e.right),
                        ],
                        True,
                    )
                )
            case n.If():
                return lower_conditional(self, e)
            case n.Eq():
                return condition_to_bool_value(
                    lower_equality(
                        self, self.lower_expression(e.left), self.lower_expression(e.right)
                    )
                )
            case n.Lt():
                return condition_to_bool_value(t.less(*lower_comparison_operands(self, e)))
            case n.Le():
                return condition_to_bool_value(t.less_equal(*lower_comparison_operands(self, e)))
            case n.Add() | n.Sub() | n.Mul() | n.Min() | n.Max():
                return lower_arithmetic(self, e)
            case n.Div() | n.Mod():
                return lower_division(self, e)
            case n.MapGet():
                assert isinstance(e.of.sort, MapSort)
                m = self.lower_expression(e.of)
                return lower_map_lookup(
                    self, m, lower_map_key_index(self, e.of.sort, self.lower_expression(e.key))
                )
            case n.MapPut():
                assert isinstance(e.sort, MapSort)
                m = self.lower_expression(e.of)
                number = lower_map_key_index(self, e.sort, self.lower_expression(e.key))
                return lower_map_update(self, m, number, self.lower_expression(e.value))
            case n.ConstantMap():
                assert isinstance(e.sort, MapSort)
                v = self.assign_large_parts_to_locals(self.lower_expression(e.value))
                return MapValue(e.sort, (v,) * self.codec.sort_size(e.sort.key))
            case n.MapComprehension():
                return lower_map_comprehension(self, e)
            case n.In():
                return condition_to_bool_value(
                    self.memoise_condition(e, partial(lower_membership, self, e.collection, e.of))
                )
            case n.WithElement():
                collection = coerce_to_inferred_shape(self, self.lower_expression(e.collection))
                collection = widen_to_hold(self, collection, e.element.sort)
                return lower_element_insertion(self, collection, self.lower_expression(e.element))
            case n.WithoutElement():
                collection = coerce_to_inferred_shape(self, self.lower_expression(e.collection))
                return lower_element_removal(self, collection, self.lower_expression(e.element))
            case n.BagCount():
                return lower_bag_count(self, e)
            case n.UnionOf() | n.Intersect() | n.SetMinus():
                return lower_set_operation(self, e)
            case n.IsSubset():
                return condition_to_bool_value(lower_subset_test(self, e))
            case n.SetOf() | n.Seq():
                assert isinstance(e.sort, SetSort | BagSort | SeqSort)
                return CollectionLiteral(e.sort, tuple(map(self.lower_expression, e.items)))
            case n.Size():
                return lower_size(self, e)
            case n.SeqItem():
                return lower_sequence_index(self, e)
            case n.Slice():
                return lower_slice(self, e)
            case n.Concat():
                assert isinstance(e.sort, SeqSort)
                a, b = self.lower_expression(e.left), self.lower_expression(e.right)
                return lower_concatenation(self, a, b, e.sort)
            case n.SubsetMembers():
                return subset_to_member_set(self, self.lower_expression(e.of))
            case n.ClassFilter():
                return lower_class_filter(self, e)
            case n.Range():
                return lower_range(self, e)
            case n.LetIn():
                return lower_let(self, e)
            case n.Call():
                return lower_helper_call(
                    self, e, partial(ExpressionWriter, self.program, self.layout, self.static)
                )
            case _:
                assert_never(e)


def lower_membership(f: StateFunctionWriter, collection: n.Expr, of: n.Expr) -> Term:
    """Return the condition that an element is in a collection."""
    match collection:
        case n.WholeSort() if not can_fail(of):
            return TRUE
        case n.Range():
            number = f.lower_scalar(of)
            low, high = f.lower_scalar(collection.low), f.lower_scalar(collection.high)
            return t.conjunction((t.less_equal(low, number), t.less(number, high)))
        case n.ClassFilter():
            record = collection.record
            x = f.assign_large_parts_to_locals(f.lower_expression(of))
            inside = lower_collection_membership(f, f.lower_expression(collection.collection), x)
            return t.conjunction((lower_record_class_test(f, x, record), inside))
        case n.Fold(op=n.FoldOp.SET) if not can_fail(collection):  # as not all of it is evaluated
            name = f"{collection.generators[0].name}!"
            before = f.env
            f.env = {**before, name: f.assign_large_parts_to_locals(f.lower_expression(of))}
            var = n.Var(name, of.sort, span=of.span)
            body = n.Eq(collection.body, var, span=of.span)
            made = lower_exists(f, collection.generators, body)
            f.env = before
            return made
        case _:
            x = f.lower_expression(of)
            return lower_collection_membership(f, f.lower_expression(collection), x)


def lower_fold(f: StateFunctionWriter, e: n.Fold) -> Val:
    match e.op:
        case n.FoldOp.ANY:
            return condition_to_bool_value(
                f.memoise_condition(e, partial(lower_exists, f, e.generators, e.body))
            )
        case n.FoldOp.ALL:
            body = f.static.interned_negation(e.body)
            return condition_to_bool_value(
                t.negation(f.memoise_condition(e, partial(lower_exists, f, e.generators, body)))
            )
        case n.FoldOp.SUM:
            return lower_sum(f, e)
        case n.FoldOp.MIN | n.FoldOp.MAX:
            return lower_min_or_max(f, e)
        case n.FoldOp.LOOP:
            return lower_accumulator_loop(f, e)
        case n.FoldOp.SET:
            return lower_set_comprehension(f, e)
        case n.FoldOp.SEQ:
            shape = shape_for_temporary(f, e.sort)
            assert isinstance(shape, SeqShape)
            return lower_sequence_comprehension(f, e, shape)
        case _:
            assert_never(e.op)


def lower_let(f: StateFunctionWriter, e: n.LetIn) -> Val:
    before = f.env
    value = f.assign_large_parts_to_locals(f.lower_expression(e.value))
    f.env = {**before, e.name: value}
    made = f.lower_expression(e.body)
    f.env = before
    return made


def lower_attribute(f: StateFunctionWriter, e: n.Attr) -> Val:
    of = f.lower_expression(e.of)
    records = e.of.sort.records if isinstance(e.of.sort, UnionSort) else (e.of.sort,)
    made: Val | None = None
    for record in reversed(records):
        assert isinstance(record, RecordSort)
        is_it = lower_record_class_test(f, of, record)
        if is_it == FALSE:
            continue
        names = [name for name, _ in record.fields]
        part = record_or_tuple_parts(narrow_to_record(f, of, record))[names.index(e.name)]
        made = part if made is None else lower_value_selection(f, is_it, part, made)
    assert made is not None
    if isinstance(e.sort, OptionSort) and not isinstance(made.sort, OptionSort):
        return OptionalValue(e.sort, TRUE, made)  # only another class makes the field optional
    return made


def lower_downcast(f: StateFunctionWriter, e: n.Cast) -> Val:
    of = f.lower_expression(e.of)
    records = e.sort.records if isinstance(e.sort, UnionSort) else (e.sort,)
    is_one = []
    for record in records:
        assert isinstance(record, RecordSort)
        is_one.append(lower_record_class_test(f, of, record))
    f.write_check(t.disjunction(is_one))
    if all(x == FALSE for x in is_one):
        return unreachable_placeholder(f, e.sort)
    return narrow_to_record(f, of, e.sort) if isinstance(e.sort, RecordSort) else of


def lower_unwrap(f: StateFunctionWriter, e: n.Unwrap) -> Val:
    present, of = option_presence_and_payload(f, f.lower_expression(e.of))
    if of is None:
        f.write_check(FALSE)
        return unreachable_placeholder(f, e.sort)
    f.write_check(present)
    return of


def lower_conditional(f: StateFunctionWriter, e: n.If) -> Val:
    test = f.assign_to_local_if_large(f.lower_condition(e.test), 4)
    f.write_branch_flag(e, test)
    if isinstance(test, Const):
        return f.lower_expression(e.then if test.value else e.orelse)
    then_lines, then = f.capture_lines(partial(f.lower_expression, e.then), test)
    else_lines, orelse = f.capture_lines(partial(f.lower_expression, e.orelse), t.negation(test))
    if then_lines or else_lines:
        test = f.assign_to_local(test, "b")
        if then_lines:
            f.lines += [make_if_header(test), then_lines]
        if else_lines:
            f.lines += [make_if_header(t.negation(test)), else_lines]
    return lower_value_selection(f, test, then, orelse)


def lower_comparison_operands(f: StateFunctionWriter, e: n.Lt | n.Le) -> list[Term]:
    """Lower both sides of a comparison. One may be a constant of any size, such as one that means
    "no limit"."""
    sides: list[Term] = []
    beyond = False
    for v in map(f.lower_expression, (e.left, e.right)):
        if (
            not beyond
            and isinstance(v, StaticValue)
            and v.is_constant
            and abs(v.value) > LARGEST_INT
        ):
            beyond = True
            sides.append(Const(LARGEST_INT + 1 if v.value > 0 else -LARGEST_INT - 1))
        else:
            sides.append(f.assign_to_local_if_large(scalar_term(f, v)))
    return sides


def lower_arithmetic(f: StateFunctionWriter, e: n.Add | n.Sub | n.Mul | n.Min | n.Max) -> Val:
    left, right = f.lower_expression(e.left), f.lower_expression(e.right)
    (a, b), (c, d) = scalar_value_range(left), scalar_value_range(right)
    x, y = (
        f.assign_to_local_if_large(scalar_term(f, left)),
        f.assign_to_local_if_large(scalar_term(f, right)),
    )
    f.span = e.span
    match e:
        case n.Add():
            return int_value_with_overflow_check(f, t.add(x, y), a + c, b + d)
        case n.Sub():
            return int_value_with_overflow_check(f, t.subtract(x, y), a - d, b - c)
        case n.Mul():
            corners = (a * c, a * d, b * c, b * d)
            if max(map(abs, corners)) >> 63:
                p, q = (t.maximum(k, t.subtract(Const(0), k)) for k in (x, y))
                most = t.quotient(Const(LARGEST_INT), t.maximum(q, Const(1)))
                write_int_overflow_check(f, t.less_equal(p, most))
            return int_value_with_overflow_check(f, t.multiply(x, y), min(corners), max(corners))
        case _:
            pass
    term = t.minimum(x, y) if isinstance(e, n.Min) else t.maximum(x, y)
    if e.sort != INT:
        return value_from_lanes(shape_for_temporary(f, e.sort), (term,))
    pick = min if isinstance(e, n.Min) else max
    return int_value_with_overflow_check(f, term, pick(a, c), pick(b, d))


def lower_division(f: StateFunctionWriter, e: n.Div | n.Mod) -> Val:
    left, right = f.lower_expression(e.left), f.lower_expression(e.right)
    (a, b), (c, d) = scalar_value_range(left), scalar_value_range(right)
    x, y = (
        f.assign_to_local_if_large(scalar_term(f, left)),
        f.assign_to_local_if_large(scalar_term(f, right)),
    )
    if c <= 0 <= d:
        f.write_check(t.nonzero(y))
    if isinstance(e, n.Mod):
        return int_value_with_overflow_check(f, t.remainder(x, y), min(0, c + 1), max(0, d - 1))
    divisors = [k for k in (c, d, -1, 1) if c <= k <= d and k != 0]
    ends = [0, *(k // divisor for k in (a, b) for divisor in divisors)]
    return int_value_with_overflow_check(f, t.quotient(x, y), min(ends), max(ends))


def lower_map_comprehension(f: StateFunctionWriter, e: n.MapComprehension) -> Val:
    assert isinstance(e.sort, MapSort)
    before = f.env
    sorts = e.sort.key.items if isinstance(e.sort.key, TupleSort) else (e.sort.key,)
    entries = []
    for key in f.codec.all_values(e.sort.key):
        keys = key if len(e.names) > 1 else (key,)
        given = {x: StaticValue(s, (k,)) for x, s, k in zip(e.names, sorts, keys, strict=True)}
        f.env = {**before, **given}
        entries.append(f.lower_expression(e.value))
    f.env = before
    return MapValue(e.sort, tuple(entries))
