"""Lower statements of the IR. Assignments to the nodes and to ``sent`` happen in place."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import assert_never

from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from . import layout as at
from .expressions import each_element, lower, lower_for_reading, refuse, row_address
from .writer import FunctionWriter, ParameterKind, is_record

__all__ = ["lower_block", "lower_branch", "return_on_failure"]

ANNOUNCING = ("outputs", "returns")
"""The last item of a tuple that is added to one of these fields is an output or a reply."""
ALL_DIGITS_DRAWN = n.Eq(n.Field("undrawn", ir.INT), n.Literal(0, ir.INT))
"""The cluster model requires this after a handler, so that each outcome has one value of ``draw``.
A random ``draw`` would almost never pass, so its unused digits are dropped instead."""


def lower_block(body: Sequence[n.Stmt], f: FunctionWriter) -> None:
    for i, s in enumerate(body):
        is_inlined = i > 0 and s.span.file != body[i - 1].span.file  # a method of another file
        f.record_as_taken(s.span, begins_block=is_inlined)
        _lower_statement(s, f)


def lower_branch(body: Sequence[n.Stmt], f: FunctionWriter, place: Span | None = None) -> None:
    """Lower a block, and let the program record that it has run: for the guides of the search, and
    for the report of coverage under ``place``."""
    if body:
        number = f.program.blocks.setdefault(body[0].span, len(f.program.blocks))
        f.write(f"M[{at.PATH}] |= {1 << number % at.MOST_MEMBERS}")
        for span in dict.fromkeys((body[0].span, place or body[0].span)):
            f.record_as_taken(span, begins_block=True)
    lower_block(body, f)


def place_of_block(test: Span, is_else: bool) -> Span:
    """Return a place on the line of an `if` or `for` that stands for one of its blocks."""
    return Span(test.file, test.line, test.column, test.line, int(is_else))


def _find_places(s: n.Branch) -> tuple[Span, Span]:
    """Return where each block is written, or else a place on the line of the test. A block may
    begin with an inlined call, whose statements are shared with other calls."""
    test = s.span

    def place(body: Sequence[n.Stmt], last_line: float, mark: int) -> Span:
        spans = (x.span for x in body if x.span.file == test.file)
        at_test = place_of_block(test, bool(mark))
        return next((x for x in spans if test.line <= x.line <= last_line), at_test)

    return place(s.then, test.end_line + 1, 0), place(s.orelse, math.inf, 1)


def return_on_failure(f: FunctionWriter) -> None:
    with f.block(f"if M[{at.STATUS}]:"):
        f.write("return 0")


def _lower_statement(s: n.Stmt, f: FunctionWriter) -> None:
    match s:
        case n.Require() if s.condition == ALL_DIGITS_DRAWN:
            f.write(f"M[{f.program.addresses['undrawn']}] = 0")
        case n.Require():
            with f.block(f"if not {lower(s.condition, f)}:"):
                f.write(f"return fail({at.DISABLED})")
        case n.Choose():  # its variable has a value
            _lower_statement(n.Require(n.In(n.Var(s.name, s.sort), s.domain), span=s.span), f)
        case n.Let():
            value = lower(s.value, f)
            f.write(f"{f.local(s.name)} = {value}")
        case n.Assign():
            _lower_assignment(s, f)
        case n.Branch():
            then_place, else_place = _find_places(s)
            with f.block(f"if {lower(s.test, f)}:"):
                f.record_as_taken(place_of_block(s.span, is_else=False))
                lower_branch(s.then, f, then_place)
            if s.orelse:
                with f.block("else:"):
                    f.record_as_taken(place_of_block(s.span, is_else=True))
                    lower_branch(s.orelse, f, else_place)
        case n.Loop():
            with each_element(s.domain, "1", f) as element:
                f.write(f"{f.local(s.name)} = {element}")
                f.record_as_taken(place_of_block(s.span, is_else=False))
                lower_block(s.body, f)
        case n.EffectCall():
            arguments = ", ".join([lower(x, f) for x in s.args])
            f.write(f"{f.program.helper(s.function)}({arguments})")
            return_on_failure(f)
        case n.Return():
            f.write(f"return {0 if s.value is None else lower(s.value, f)}")
        case _:
            assert_never(s)


def _lower_assignment(s: n.Assign, f: FunctionWriter) -> None:
    program, old = f.program, n.Field(s.field, f.program.spec.field(s.field).sort)
    match s.value:
        case n.MapPut(whole, key, record) if s.field in program.roles and whole == old:
            _store_row(n.MapGet(old, key, program.roles[s.field].record), record, f)
        case n.WithElement(whole, triple) if s.field == program.network and whole == old:
            _send(triple, f)
        case n.UnionOf(whole, triples) if s.field == program.network and whole == old:
            with each_element(triples, "1", f) as word:
                _send_word(word, f)
        case _ if s.field in (program.network, *program.roles):
            raise refuse(f"an assignment to the whole of `{s.field}`", s)
        case n.WithElement(whole, entry) if (
            s.field in ANNOUNCING and program.roles and whole == old
        ):
            word, address = lower(entry, f), program.addresses[s.field]
            descriptor = program.parameter(ParameterKind.DESCRIPTOR, program.item_sort(s.field, -1))
            f.write(f"M[{address}] = with_element(M[{address}], {word}, 0)")
            f.write(f"announce(pair({descriptor}, M[{word} + M[{word}]]))")
        case n.WithElement(whole, n.Tuple((_, timer))) | n.WithoutElement(
            whole, n.Tuple((_, timer))
        ) if s.field == "timers" and program.roles and whole == old:
            delay_ms = f.delay_ms if isinstance(s.value, n.WithElement) else at.NONE
            f.write(f"note_timer({lower(timer, f)}, {delay_ms})")
            f.write(f"M[{program.addresses[s.field]}] = {lower(s.value, f)}")
        case _:
            f.write(f"M[{program.addresses[s.field]}] = {lower(s.value, f)}")


def _store_row(place: n.MapGet, record: n.Expr, f: FunctionWriter) -> None:
    """The IR assigns one field by rebuilding the record, so most fields need no store."""
    assert isinstance(place.of, n.Field)
    assert isinstance(place.sort, ir.RecordSort)
    row = f.let(row_address(place.of, lower(place.key, f), f))
    fields = enumerate(place.sort.fields, start=2)
    if isinstance(record, n.Record):
        pairs = zip(fields, record.args, strict=True)
        words = {i: lower(x, f) for (i, field), x in pairs if x != n.Attr(place, *field)}
    else:
        other = lower_for_reading(record, f)
        f.note_whole_row(place.sort)
        words = {i: f.let(f"M[{other} + {i}]") for i, _ in fields}
    for i, word in words.items():
        if i > 2:  # the cluster model assigns `me` in every step, but never changes it
            f.note_access(i - 2, is_write=True)
        f.write(f"M[{row} + {i}] = {word}")


def _send(triple: n.Expr, f: FunctionWriter) -> None:
    if not isinstance(triple, n.Tuple):
        return _send_word(lower(triple, f), f)
    sender, recipient = (_number_node(x, f) for x in triple.items[:2])
    payload, sort = lower(triple.items[2], f), f.program.item_sort("sent", 2)
    if not is_record(sort):
        payload = f"pair({f.program.parameter(ParameterKind.DESCRIPTOR, sort)}, {payload})"
    return f.write(f"send({sender}, {recipient}, {payload})")


def _send_word(triple: str, f: FunctionWriter) -> None:
    payload, sort = f"M[{triple} + 3]", f.program.item_sort("sent", 2)
    if not is_record(sort):
        payload = f"pair({f.program.parameter(ParameterKind.DESCRIPTOR, sort)}, {payload})"
    f.write(f"send(number_of_node(M[{triple} + 1]), number_of_node(M[{triple} + 2]), {payload})")


def _number_node(node: n.Expr, f: FunctionWriter) -> str:
    """Return the number of a node among all roles. In a union, a record stands for its id."""
    word = lower(node, f)
    if not is_record(node.sort):
        return word
    firsts = (
        f"(M[{word} + 1] == {f.program.tags[x]}) * {f.program.first_node(ir.untag(x))}"
        for x in ir.record_alternatives(node.sort)
    )
    return f.let(" + ".join([f"M[{word} + 2]", *firsts]))
