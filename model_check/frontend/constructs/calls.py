"""Translate calls of protocol methods, record constructors, collection methods, and the
constructors of whole fields."""

from __future__ import annotations

import ast
import dataclasses
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.network import Network
from ....spec.lang.protocol import implies, require
from ....spec.lang.values import Bag, Map, Set, Sort, fill
from ...ir import nodes as n
from ...ir import sorts as ir
from ..coercion import element_of, number, taken_for
from ..facts import known_if
from ..helpers import call as helper
from ..helpers import overridden
from ..method import Method, Missing, is_record_class, is_universe
from ..reading import BUILTINS, boolean, builtin_name, expr, expression, operand, stored, truth_of
from ..scope import Scope
from ..strictness import strict_test
from .builtins import as_set
from .choices import READERS
from .displays import generators
from .names import method_named
from .networks import deliverable, network_field

__all__ = ["is_super"]


@expression(ast.Call)
def call(m: Method, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    match node.func:
        case ast.Name(id=name) if name not in scope.locals:
            return _named(m, name, node, scope, expect)
        case ast.Attribute():
            return _method(m, node.func, node, scope)
        case ast.Subscript(value=of, slice=part) if (
            m.denotes(of, scope) is frozenset and not node.args and not node.keywords
        ):
            for x in ast.walk(part):  # unlike the annotation of a local, Python evaluates this
                if isinstance(x, ast.Name) and x.id in (*m.own_names, *scope.locals):
                    raise m.fail(Diagnostic.FIELD_TYPE, x, type=f"{x.id}, which is a local here,")
            return n.SetOf((), ir.SetSort(m.evaluate(part)), span=m.span(node))
        case _:
            what = f"a call of `{ast.unparse(node.func)}`"
            advice = "methods of the protocol, records and a few built-in functions can be called"
            raise m.outside(node, what, advice)


def _named(m: Method, name: str, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    """Translate a call of a global name."""
    value = m.glob(name)
    if (known := builtin_name(value)) is not None:
        return BUILTINS[known](m, node, scope, expect)
    if value is implies:
        left, right = m.arguments(node, 2, "implies")
        a = boolean(m, left, scope)
        b = operand(m, right, scope.with_narrowed(known_if(m, left, scope)))
        return m.as_truth(n.Implies(a, truth_of(m, b, right), span=m.span(node)), [b])
    if value is require:
        raise m.fail(Diagnostic.NO_VALUE, node, name=name)
    if value is super:
        problem = "it is not a value by itself"
        raise m.fail(Diagnostic.SUPER_CALL, node, method=m.name, problem=problem)
    if any(value is x for x in (fill, Map, Set, Bag, Network)):
        made = _whole_field(m, value.__name__, node, scope, expect)
        _check_place(m, value.__name__, node)
        return made
    if is_record_class(value):
        return _record(m, value, node, scope)
    for function, reader in READERS:
        if value is function:
            return reader(m, node, scope)
    if value is Missing:
        raise m.no_value_yet(ast.copy_location(ast.Name(name), node.func))
    raise m.fail(Diagnostic.FOREIGN_CALL, node, name=name)


def _record(m: Method, cls: type[Any], node: ast.Call, scope: Scope) -> n.Expr:
    sort = m.declared.annotations.record(cls, m.failing_at(node))
    names = [f for f, _ in sort.fields]
    pairs = [*_positional(m, cls, node), *((k.arg, k.value) for k in node.keywords)]
    given = dict(pairs)
    if set(given) != set(names) or len(given) != len(pairs):
        fields = ", ".join(names) or "no fields"
        raise m.fail(Diagnostic.RECORD_FIELDS, node, record=cls.__name__, fields=fields)
    parts = tuple(expr(m, given[f], scope, s) for f, s in sort.fields)
    return n.Record(sort, parts, span=m.span(node))


def _positional(m: Method, cls: type[Any], node: ast.Call) -> list[tuple[str | None, ast.expr]]:
    """Pair each positional argument of a record with its field. **Errors** BP318 for too many."""
    names = [f.name for f in dataclasses.fields(cls) if not f.kw_only]
    if len(node.args) > len(names):
        fields = ", ".join(f.name for f in dataclasses.fields(cls)) or "no fields"
        error = m.fail(Diagnostic.RECORD_FIELDS, node, record=cls.__name__, fields=fields)
        named = ", ".join(f"`{f.name}=...`" for f in dataclasses.fields(cls) if f.kw_only)
        raise error.advised(named and f"give the keyword-only fields by name: {named}")
    return list(zip(names, node.args, strict=False))


# ----------------------------------------------------------------------------------- methods
def is_super(m: Method, node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression is ``super()``. **Errors** BP221 if it has arguments."""
    match node:
        case ast.Call(func=func) if m.denotes(func, scope) is super:
            if (problem := _super_problem(node, scope)) is not None:
                raise m.fail(Diagnostic.SUPER_CALL, node, method=m.name, problem=problem)
            return True
        case _:
            return False


def _super_problem(node: ast.Call, scope: Scope) -> str | None:
    if scope.comprehension:
        return "it fails inside a comprehension, so call it from a helper"
    return "it takes no arguments here" if node.args or node.keywords else None


def _method(m: Method, func: ast.Attribute, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate a call of an attribute: ``self.helper(...)``, ``Term.first()``,
    ``module.Record(...)`` or ``self.f.of(...)``."""
    of, name = func.value, func.attr
    if is_super(m, of, scope):
        target = overridden(m, name, m.span(node))
        return helper(m, target, node, scope, m.reads_after)
    if m.is_self(of, scope) or m.is_after(of, scope):
        target = method_named(m, name, func)
        return helper(m, target, node, scope, m.is_after(of, scope) or m.reads_after)
    cls = m.class_of(of, scope)
    if cls is not None and issubclass(cls, Sort) and name == "first":
        m.arguments(node, 0, "first")
        sort = m.declared.annotations.element(cls)
        if isinstance(sort, ir.ElementSort) and sort.ordered:
            return n.First(sort, span=m.span(node))
        raise m.no_order(node, str(sort))
    named = m.class_of(func, scope)
    if is_record_class(named):
        return _record(m, named, node, scope)
    if cls is not None or named is not None:
        raise m.fail(Diagnostic.FOREIGN_CALL, node, name=ast.unparse(func))
    network = network_field(m, of, scope)
    if network is None:
        return _operation(m, expr(m, of, scope), name, node, scope)
    shown = m.shown_network(network[0])
    if name != "of":
        raise m.no_operation(shown, name, node)
    messages = deliverable(m, network[0], of, after=network[1])
    return _of_class(m, messages, shown, node, scope)


def _operation(m: Method, of: n.Expr, name: str, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate a call of a read-only method of a collection."""
    match of.sort, name:
        case _ if ir.records_of(of.sort):
            raise m.no_operation(m.shown(of), name, node).advised(
                "the methods of a record cannot be called; write a helper of the protocol, "
                f"`def {name}(self, x: {m.shown(of)})`, and call `self.{name}(...)`"
            )
        case ((ir.SetSort() | ir.BagSort()), "of") if m.changing(of) is not None:
            return _of_class(m, of, m.shown(of), node, scope)
        case ir.BagSort(of=element), "count":
            (argument,) = m.arguments(node, 1, "count")
            given = stored(m, argument, scope)
            test, e = taken_for(given, element) or (None, m.coerce(given, element, argument))
            count = n.Count(of, e, span=m.span(node))
            if test is None:
                return count
            return n.If(strict_test(given, test), count, number(0, e), ir.INT, span=e.span)
        case _, "add" | "discard" | "remove" | "send" | "receive":
            example = f"self.f.{name}(x)"
            raise m.fail(Diagnostic.METHOD_ON_NON_FIELD, node, method=name, example=example)
        case _:
            raise m.no_operation(m.shown(of), name, node)


def _of_class(m: Method, of: n.Expr, shown: str, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``collection.of(Class)``, the elements that are records of one class."""
    (argument,) = m.arguments(node, 1, "of")
    example = f"{ast.unparse(node.func)}(Promise)"
    record = m.record_of(argument, scope, name=".of()", example=example)
    if record not in ir.records_of(element_of(of)):
        raise m.fail(Diagnostic.NEVER_MEMBER, argument, element=record, collection=shown)
    return n.Of(of, record, ir.SetSort(record), span=m.span(node))


# ------------------------------------------------------------------------------- whole fields
def _whole_field(
    m: Method, name: str, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate the constructor of a whole field: ``fill``, ``Map``, ``Set`` or ``Bag``."""
    span = m.span(node)
    match name, node.args, expect:
        case _ if node.keywords:
            raise m.fail(Diagnostic.KEYWORD_ARGUMENTS, node.keywords[0].value, name=name)
        case "fill", [keys, value], ir.MapSort():
            _check_keys(m, keys, expect, scope)
            return n.Fill(expr(m, value, scope, expect.value), expect, span=span)
        case "Map", [ast.DictComp() as comprehension], ir.MapSort():
            return _map_of(m, comprehension, expect, scope, node)
        case "Map", [ast.Dict() as written], _:
            raise m.fail(Diagnostic.DICT_DISPLAY, written)
        case ("Set", [], ir.SetSort() as sort) | ("Bag", [], ir.BagSort() as sort):
            return n.SetOf((), sort, span=span)
        case "Set", [values], ir.SetSort():
            return m.coerce(as_set(m, values, scope, expect), expect, node)
        case _, _, None:
            raise m.fail(Diagnostic.NESTED_STATE, node, type=name)
        case _:
            found = f"`{ast.unparse(node)}`"
            raise m.fail(Diagnostic.EXPECTED, node, expected=expect, found=found)


def _check_place(m: Method, name: str, node: ast.Call) -> None:
    """Raise BP107 unless the call is assigned to a whole field: a Set is not a frozenset."""
    if node not in m.whole_values:
        raise m.fail(Diagnostic.NESTED_STATE, node, type=name)


def _check_keys(m: Method, keys: ast.expr, sort: ir.MapSort, scope: Scope) -> None:
    """Raise an error if the classes passed to ``fill`` are not the key sorts of the map."""
    found = []
    for part in keys.elts if isinstance(keys, ast.Tuple) else [keys]:
        m.known(part, scope)
        cls = m.class_of(part, scope)
        if not is_universe(cls):
            raise m.wrong_key(part, sort.key, f"`{ast.unparse(part)}`")
        found.append(m.declared.annotations.universe(cls))
    given = ir.TupleSort(tuple(found)) if isinstance(keys, ast.Tuple) else found[0]
    if given != sort.key:
        shown = str(given) if len(found) == 1 else ", ".join(map(str, found))
        raise m.wrong_key(keys, sort.key, shown)


def _map_of(m: Method, comp: ast.DictComp, sort: ir.MapSort, scope: Scope, node: ast.AST) -> n.Expr:
    made, inner = generators(m, comp.generators, scope)
    wanted = _parts(sort.key)
    key = expr(m, comp.key, inner)
    parts = key.items if isinstance(key, n.Tuple) else (key,)
    names = tuple(p.name for p in parts if isinstance(p, n.Var))
    over = {g.name: g.sort for g in made if isinstance(g.domain, n.All) and g.where is None}
    each_once = len(set(names)) == len(parts) == len(made) and key.sort == sort.key
    if not each_once or tuple(over.get(x) for x in names) != wanted:
        letters = "abcdefgh"[: len(wanted)]
        shown = " ".join(f"for {x} in {s}" for x, s in zip(letters, wanted, strict=False))
        keys = f"({', '.join(letters)})" if len(wanted) > 1 else letters
        example = f"Map({{{keys}: ... {shown}}})"
        raise m.fail(Diagnostic.PARTIAL_MAP, comp, key=sort.key, example=example)
    return n.MapOf(names, expr(m, comp.value, inner, sort.value), sort, span=m.span(node))


def _parts(key: ir.Sort) -> tuple[ir.Sort, ...]:
    return key.items if isinstance(key, ir.TupleSort) else (key,)
