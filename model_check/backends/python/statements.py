"""Emit statements: loops over parameters, guards, and assignments to new variable versions."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from typing import assert_never

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir import walk
from ...ir.show import show_stmt
from ...ir.sorts import (
    BagSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
    record_alternatives,
)
from .collections import (
    conjuncts,
    emit_all_values_of_sort,
    emit_iterable,
    emit_memoised_add_or_remove,
)
from .conditions import emit_guard, emit_return
from .function_builder import (
    CONTINUE,
    UNSET,
    EmittedIterable,
    FunctionBuilder,
    GuardFailureCode,
    emit_expression,
)

__all__ = ["emit_action_body", "emit_statement"]


def emit_action_body(a: n.Action, f: FunctionBuilder, reached: Callable[[], None]) -> None:
    """Emit the body of an action. ``reached`` emits the code for each enabled choice."""
    f.unbound = {p.name: p for p in a.parameters if not p.drawn}
    depth = f.depth
    for s in a.body if f.counting else _split_conjunctive_guards(a.body):
        lets = {x.name for x in walk.statements_in((s,)) if isinstance(x, n.Let)}
        _open_parameter_loops(walk.variable_names((s,)) | lets, f)
        partly_assigned = lets - f.locals.keys() - walk.definitely_assigned_locals((s,))
        emit_statement(s, f)
        for name in partly_assigned:  # it may have no value, so a later block must not copy it
            f.locals.pop(name, None)
    _open_parameter_loops(f.unbound, f)
    reached()
    f.depth = depth


def _split_conjunctive_guards(body: Iterable[n.Stmt]) -> Iterator[n.Stmt]:
    """Split conjunctive guards, so that each conjunct is tested once its parameters are bound."""
    for s in body:
        if isinstance(s, n.Require) and isinstance(s.condition, n.And):
            yield from (n.Require(p, span=s.span) for p in conjuncts(s.condition))
        else:
            yield s


def _open_parameter_loops(mentioned: Iterable[str], f: FunctionBuilder) -> None:
    """Emit loops over the parameters in ``mentioned`` that are not bound yet."""
    wanted = set(mentioned)
    for name in [x for x in f.unbound if x in wanted]:
        p = f.unbound.pop(name)
        _emit_parameter_loop_header(
            _parameter_variable(name, f), emit_all_values_of_sort(p.sort, f), f
        )


def _parameter_variable(name: str, f: FunctionBuilder) -> str:
    return f.locals[name].name if name in f.locals else f.allocate_local_name(name)


def _emit_parameter_loop_header(target: str, domain: str, f: FunctionBuilder) -> None:
    f.write_line(f"for {target} in {domain}:")
    f.depth += 1
    f.level += 1
    f.fail = CONTINUE


def emit_statement(s: n.Stmt, f: FunctionBuilder) -> None:
    """Emit one statement, after a comment with its source line."""
    f.emit_statement_comment(s)
    match s:
        case n.Require():
            if f.counting:
                f.write_line(f"asked[{f.guard_number}] += 1")
            emit_guard(s.condition, f, f.fail)
            if f.counting:
                f.write_line(f"held[{f.guard_number}] += 1")
                f.guard_number += 1
        case n.Choose():
            _emit_choose(s, f)
        case n.Let():
            value = emit_expression(s.value, f)
            f.write_line(f"{f.writable_variable(f.locals, s.name)} = {value}")
        case n.Assign():
            _emit_assignment(s, f)
        case n.Branch():
            _emit_branch(s, f)
        case n.Loop():
            _emit_loop(s, f)
        case n.Return():
            assert s.value is not None
            emit_return(s.value, f)
        case n.EffectCall():
            raise InternalError(f"{s.span}: `{show_stmt(s)}` was not inlined")
        case _:
            assert_never(s)


def _emit_branch(s: n.Branch, f: FunctionBuilder) -> None:
    f.make_assigned_variables_writable((*s.then, *s.orelse))
    f.write_line(f"if {emit_expression(s.test, f)}:")
    _emit_block(s.then, f)
    rest = s.orelse
    # Python allows only 100 indentation levels.
    while len(rest) == 1 and isinstance(rest[0], n.Branch):
        f.write_line(f"elif {emit_expression(rest[0].test, f)}:")
        _emit_block(rest[0].then, f)
        rest = rest[0].orelse
    if rest:
        f.write_line("else:")
        _emit_block(rest, f)


def _emit_block(body: tuple[n.Stmt, ...], f: FunctionBuilder) -> None:
    with f.indented():
        for s in body:
            emit_statement(s, f)


# ---------------------------------------------------------------------------------- choices
def _emit_choose(s: n.Choose, f: FunctionBuilder) -> None:
    domain = _emit_choice_domain(s, f)
    name = _parameter_variable(s.name, f)
    if f.counting:
        listed = f.fresh_name("choices")
        f.write_line(f"{listed} = list({domain.text})")
        f.write_line(f"asked[{f.guard_number}] += 1")
        f.write_line(f"held[{f.guard_number}] += len({listed}) > 0")
        f.guard_number += 1
        domain = replace(domain, text=listed)
    _emit_parameter_loop_header(domain.loop_target(name), domain.text, f)


def _emit_choice_domain(s: n.Choose, f: FunctionBuilder) -> EmittedIterable:
    """Emit the distinct values of a drawn parameter, in an order that is the same in every run."""
    assert isinstance(s.domain.sort, SetSort | BagSort | SeqSort | SubsetSort)
    wanted = record_alternatives(s.sort)
    split = f.cells_of_split_field(s.domain)
    if split is not None:
        names = split.cell_variables(wanted)
        text = names[0] if len(names) == 1 else f"({', '.join(f'*{x}' for x in names)})"
        domain = EmittedIterable(text, isinstance(s.domain.sort, BagSort))
    else:
        domain = emit_iterable(s.domain, f)
        if isinstance(s.domain.sort, SeqSort) and not isinstance(s.domain, n.Range):
            domain = EmittedIterable(f"dict.fromkeys({domain.text})")
        if set(record_alternatives(s.domain.sort.of)) - set(wanted):
            tags = sorted(f.codec.tags[r] for r in wanted)
            tag = f"x{'[0]' * domain.pairs}[0]"
            test = f"{tag} == {tags[0]}" if len(tags) == 1 else f"{tag} in {tuple(tags)}"
            domain = replace(domain, text=f"[x for x in {domain.text} if {test}]")
    if _may_contain_none(s.sort) and not isinstance(s.domain.sort, SeqSort):
        if domain.text.isidentifier():  # a set, not a list built from several
            ordered = f"{f.module.memo_table_name('in_canonical_order')}[{domain.text},]"
        else:
            ordered = f"in_canonical_order({domain.text})"
        domain = replace(domain, text=ordered)
    return domain


def _may_contain_none(sort: Sort) -> bool:
    """Return whether a value of this sort can contain None."""
    match sort:
        case OptionSort():
            return True
        case RecordSort():
            return any(_may_contain_none(s) for _, s in sort.fields)
        case UnionSort():
            return any(map(_may_contain_none, sort.records))
        case TupleSort():
            return any(map(_may_contain_none, sort.items))
        case SeqSort() | SetSort() | BagSort():
            return _may_contain_none(sort.of)
        case MapSort():
            return _may_contain_none(sort.value)
        case _:
            return False


# ------------------------------------------------------------------------------------ loops
def _emit_loop(s: n.Loop, f: FunctionBuilder) -> None:
    f.make_assigned_variables_writable(s.body)
    domain = emit_iterable(s.domain, f)
    outer = f.fail
    guarded = any(isinstance(x, n.Require) for x in walk.statements_in(s.body))
    failed = ""
    if guarded and not outer.leaves:
        failed = f.fresh_name("failed")
        f.write_line(f"{failed} = False")
        f.fail = GuardFailureCode((f"{failed} = True", "break"))
    f.write_line(f"for {domain.loop_target(f.allocate_local_name(s.name))} in {domain.text}:")
    _emit_block(s.body, f)
    del f.locals[s.name]
    f.fail = outer
    if failed:
        f.write_line(f"if {failed}:")
        f.emit_guard_failure(outer)


# ------------------------------------------------------------------------------ assignments
def _emit_assignment(s: n.Assign, f: FunctionBuilder) -> None:
    cells = f.module.cells.of_field[s.field]
    if not f.module.cells.is_split_by_record_class(s.field):
        text = emit_expression(s.value, f)
        f.write_line(f"{f.writable_variable(f.now, cells[0].number)} = {text}")
        return
    values: dict[str, str] = {}
    overwrites = False
    for cell, text in zip(cells, _emit_value_for_each_cell(s.value, s.field, f), strict=True):
        slot = f.now[cell.number]
        if slot.level == UNSET or text != slot.name:
            overwrites |= slot.level == f.level
            values[f.writable_variable(f.now, cell.number)] = text
    if overwrites:  # the value of one cell may read the old value of another
        values = {", ".join(values): ", ".join(values.values())}
    for names, text in values.items():
        f.write_line(f"{names} = {text}")


def _emit_value_for_each_cell(e: n.Expr, field_name: str, f: FunctionBuilder) -> list[str]:
    """Emit a set or bag of records as one expression for each cell of the assigned field."""
    cells = f.module.cells.of_field[field_name]
    bag = isinstance(e.sort, BagSort)
    split = f.cells_of_split_field(e)
    if split is not None and split.record_classes == [c.record for c in cells]:
        return split.cell_variables()
    match e:
        case n.WithElement() | n.WithoutElement():
            texts = _emit_value_for_each_cell(e.collection, field_name, f)
            changed = record_alternatives(e.element.sort)
            x = emit_expression(e.element, f)
            if len(changed) > 1:
                x = f.assign_temporary(x, "value")
            for i, cell in enumerate(cells):
                if cell.record in changed:
                    new = emit_memoised_add_or_remove(e, texts[i], x, f)
                    if len(changed) > 1:
                        new = f"({new} if {x}[0] == {f.class_tag_of_cell(cell)} else {texts[i]})"
                    texts[i] = new
            return texts
        case n.SetOf(items=()):
            return ["frozenset()"] * len(cells)
        case n.UnionOf() | n.SetMinus():
            return _emit_union_or_difference(e, field_name, f)
        case _:
            whole = f.assign_temporary(emit_expression(e, f), "value")
            return [f.emit_class_filter(whole, c, bag) for c in cells]


def _emit_union_or_difference(
    e: n.UnionOf | n.SetMinus, field_name: str, f: FunctionBuilder
) -> list[str]:
    """Emit a union or difference cell by cell, skipping cells that the right side cannot affect."""
    left = _emit_value_for_each_cell(e.left, field_name, f)
    assert isinstance(e.right.sort, SetSort)
    cells = f.module.cells.of_field[field_name]
    there = record_alternatives(e.right.sort.of)
    right = (
        _emit_value_for_each_cell(e.right, field_name, f)
        if len(there) > 1
        else [emit_expression(e.right, f)] * len(left)
    )
    operator = "|" if isinstance(e, n.UnionOf) else "-"
    return [
        f"({a} {operator} {b})" if c.record in there else a
        for a, b, c in zip(left, right, cells, strict=True)
    ]
