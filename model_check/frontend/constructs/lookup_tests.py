"""Translate the test that takes the place of a ``try`` (:mod:`..normal_form.exceptions`)."""

from __future__ import annotations

from ....spec.lang.diagnostics import Diagnostic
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
    return translate_condition(m, test, scope)
