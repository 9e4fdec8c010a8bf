"""Translate the test that takes the place of a ``try`` (:mod:`..normal_form.exceptions`)."""

from __future__ import annotations

import ast
from collections import defaultdict

from ....spec.lang.callees import named_objects, names_in, reachable_functions
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.source import method_ast
from ...ir import nodes as n
from ...ir import sorts as ir
from ..coercion import strip_optional
from ..context import MethodContext
from ..dispatch import register_expression, translate_condition, translate_expression
from ..normal_form.exceptions import Succeeds
from ..python_sorts import DictSort, MutableSetSort
from ..scope import Scope


@register_expression(Succeeds)
def translate_lookup_test(
    m: MethodContext, node: Succeeds, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    sort = strip_optional(translate_expression(m, node.of, scope).sort)
    is_keyed = type(sort) in (DictSort, MutableSetSort)
    test = node.by_key if is_keyed else node.by_position if isinstance(sort, ir.SeqSort) else None
    if test is None:
        raise m.make_error(Diagnostic.STATEMENT, node, statement="try")
    if is_keyed and node.reads_entry and _may_be_default_dict(m, node.of):
        what = "`try` around a lookup in what may be a defaultdict, which raises no KeyError,"
        raise m.unsupported_error(node, what, "test `key in ...` instead")
    return translate_condition(m, test, scope)


def _may_be_default_dict(m: MethodContext, of: ast.expr) -> bool:
    """The sort of a dict does not tell, and a defaultdict can be passed on. So in a protocol that
    has one, only a field that is never assigned anything but a plain dict is known to be one."""
    fields = {name for x in m.declared.annotations.default_dicts.values() for name in x}
    functions = reachable_functions(m.declared.protocol)
    if not fields and not any(x is defaultdict for f in functions for x in named_objects(f)):
        return False
    if not isinstance(of, ast.Attribute) or ast.unparse(of.value) != "self" or of.attr in fields:
        return True
    if of.attr in (f.__name__ for f in functions):  # a property
        return True
    users = (f for f in functions if of.attr in names_in(f.__code__))
    written = (f for f in users if f.__code__.co_filename != "<string>")  # by dataclass
    parts = [x for f in written for x in ast.walk(method_ast(f))]
    new = (x for x in parts if isinstance(x, ast.Assign) and _is_plain(x.value, of))
    harmless = {target for x in new for target in x.targets}
    harmless.update(x.target for x in parts if isinstance(x, ast.AugAssign))
    places = (x for x in parts if isinstance(x, ast.Attribute) and x.attr == of.attr)
    return any(isinstance(x.ctx, ast.Store) and x not in harmless for x in places)


def _is_plain(e: ast.expr, field: ast.Attribute) -> bool:
    """Return whether a value is a plain dict, if the field has been one so far. A union with a
    defaultdict on either side is a defaultdict."""
    match e:
        case ast.Dict() | ast.DictComp() | ast.Call(ast.Name("dict")):
            return True
        case ast.BinOp(a, ast.BitOr(), b) | ast.IfExp(_, a, b):
            return _is_plain(a, field) and _is_plain(b, field)
        case ast.Call(ast.Attribute(of, "copy")):
            return _is_plain(of, field)
        case _:
            return ast.unparse(e) == ast.unparse(field)
