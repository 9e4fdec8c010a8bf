"""Explain a violated property by finding the bindings and the subexpression that make it false.

This is a best effort for the reader. It looks inside all, any, and, or, not, implies and helper
methods, and quotes anything else whole. The verdict never depends on it.
"""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from ...spec.lang.model import Model
from ...spec.lang.nodes.description import description_of, is_model_method
from ...spec.lang.protocol import Protocol, fields_of, methods_of
from ...spec.lang.source import member_span, method_ast, span_of
from ...spec.lang.values import Universe
from ..explore.property_checks import PropertyKind
from ..explore.system import TemporalOperator
from .call_history import explain_history
from .counterexample import Behaviour, ViolatedProperty
from .value_formatting import render, sort_key

__all__ = ["describe_violated_property", "explain_why_false", "find_witnesses"]

KINDS = {
    PropertyKind.INVARIANT: "invariant",
    PropertyKind.STEP_INVARIANT: "step_invariant",
    PropertyKind.REACHABLE: "reachable",
    PropertyKind.REFINEMENT: "refines",
}
"""The decorator of each kind of property. Liveness has several, and is not listed."""
NUMBER = re.compile(r" \([A-Z]{1,2}\d+\)")
DEEPEST = 12
"""An explanation descends through at most this many helpers and connectives."""


def describe_violated_property(
    model: Model, universe: Universe, kind: PropertyKind, name: str, behaviour: Behaviour | None
) -> ViolatedProperty:
    """Return a violated property with its docstring, its place, and the values that violate it."""
    if kind is PropertyKind.DEADLOCK:
        return ViolatedProperty(kind, name, because=_deadlock_advice(model))
    words = (
        [form.value for form in TemporalOperator]
        if kind is PropertyKind.LIVENESS
        else [KINDS[kind]]
    )
    found = (methods_of(model.protocol, word).get(name) for word in words)
    method = next((m for m in found if m is not None), None)
    if method is None:
        return ViolatedProperty(kind, name)
    because: tuple[str, ...] = ()
    if behaviour is not None and is_model_method(method):  # its one property is `linearizable`
        caller = description_of(model.protocol).types.caller
        with (
            universe,
            suppress(Exception),
        ):  # of the user's apply(), in an order that no check tried
            for line in explain_history(caller, behaviour.states()):
                because += (line,)
        place = str(member_span(caller, "linearizable_as") or span_of(method))
        return ViolatedProperty(kind, name, docstring_summary(method), place, because)
    if behaviour is not None and kind in (PropertyKind.INVARIANT, PropertyKind.STEP_INVARIANT):
        states = behaviour.states()
        if kind is PropertyKind.INVARIANT:
            because = explain_why_false(model.protocol, universe, method, states[-1])
        elif len(states) > 1:
            because = explain_why_false(model.protocol, universe, method, states[-2], states[-1])
    return ViolatedProperty(kind, name, docstring_summary(method), str(span_of(method)), because)


def _deadlock_advice(model: Model) -> tuple[str, ...]:
    if methods_of(model.protocol, "terminal"):
        return ("no action is enabled, and no @terminal property says that this is an end",)
    return (
        "no action is enabled; if this is where the protocol is done, "
        "say so in a method marked @terminal",
    )


def docstring_summary(method: Callable[..., Any]) -> str:
    """Return the first paragraph of a docstring on one line, without the catalogue numbers, such as
    ``(P1)``, that shipped specifications carry for the manual."""
    text = " ".join((inspect.getdoc(method) or "").split("\n\n")[0].split())
    ours = method.__module__.partition(".")[0] == __name__.partition(".")[0]
    return NUMBER.sub("", text) if ours else text


def explain_why_false(
    protocol: type[Protocol],
    universe: Universe,
    method: Callable[..., Any],
    state: Mapping[str, Any],
    after: Mapping[str, Any] | None = None,
) -> tuple[str, ...]:
    """Return lines such as ``v = v1, w = v2`` and ``v == w`` for a property that is false of a
    state, or of the step to ``after``. Empty if no explanation is found."""
    try:
        with universe:
            names = list(inspect.signature(method).parameters)
            scope: dict[str, Any] = {names[0]: _build_protocol_state(protocol, state)}
            if after is not None and len(names) > 1:
                scope[names[1]] = _build_protocol_state(protocol, after)
            return _ViolationExplainer(protocol).explain_method(method, scope)
    except Exception:  # an explanation that cannot be found is left out; the verdict stands
        return ()


def find_witnesses(
    protocol: type[Protocol],
    universe: Universe,
    method: Callable[..., Any],
    state: Mapping[str, Any],
) -> list[Any]:
    """Return the values of the quantified variables for which an invariant is false of a state."""
    explainer = _ViolationExplainer(protocol)
    with suppress(Exception), universe:  # as in `explain_why_false`
        name = next(iter(inspect.signature(method).parameters))
        explainer.explain_method(method, {name: _build_protocol_state(protocol, state)})
    return explainer.witnesses


def _build_protocol_state(protocol: type[Protocol], values: Mapping[str, Any]) -> Protocol:
    declared = fields_of(protocol)
    return protocol(**{name: value for name, value in values.items() if name in declared})


class _ViolationExplainer:
    """Descends from a false expression to its smallest false part, and collects the bindings."""

    def __init__(self, protocol: type[Protocol]) -> None:
        self.protocol = protocol
        self.bound: dict[str, str] = {}
        self.witnesses: list[Any] = []
        self.levels = 0

    def explain_method(self, method: Callable[..., Any], scope: dict[str, Any]) -> tuple[str, ...]:
        part = self.explain_method_body(method, scope, value=False)
        lines = []
        if self.bound:
            lines.append("with " + ", ".join(f"{n} = {v}" for n, v in self.bound.items()))
        if part is not None:
            lines.append(part)
        return tuple(lines)

    def explain_method_body(
        self, method: Callable[..., Any], scope: dict[str, Any], *, value: bool
    ) -> str | None:
        """Explain the body of a property or helper, if it is a return after plain assignments."""
        written = method_ast(method)
        *before, last = written.body[ast.get_docstring(written) is not None :]
        if not isinstance(last, ast.Return) or last.value is None:
            return None
        namespace = method.__globals__
        for statement in before:
            match statement:
                case ast.Assign(targets=[ast.Name(id=name)], value=assigned):
                    scope[name] = _evaluate_in_scope(assigned, namespace, scope)
                case _:
                    return None
        return self.find_deciding_subexpression(last.value, namespace, scope, value=value)

    def find_deciding_subexpression(
        self, e: ast.expr, namespace: dict[str, Any], scope: dict[str, Any], *, value: bool
    ) -> str | None:
        """Return the smallest part of ``e`` that accounts for its ``value``."""
        self.levels += 1
        if self.levels > DEEPEST:
            return self.describe_truth_value(e, value)

        def descend(part: ast.expr, inner: dict[str, Any], *, is_value: bool) -> str | None:
            return self.find_deciding_subexpression(part, namespace, inner, value=is_value)

        match e:
            case ast.UnaryOp(op=ast.Not(), operand=operand):
                return descend(operand, scope, is_value=not value)
            case ast.BoolOp(op=ast.And(), values=parts) if not value:
                return descend(
                    self.first_operand_with_truth_value(parts, namespace, scope, value=False),
                    scope,
                    is_value=False,
                )
            case ast.BoolOp(op=ast.Or(), values=parts) if value:
                return descend(
                    self.first_operand_with_truth_value(parts, namespace, scope, value=True),
                    scope,
                    is_value=True,
                )
            case ast.Call(func=ast.Name(id="implies"), args=[_, conclusion]) if not value:
                return descend(conclusion, scope, is_value=False)
            case ast.Call(func=ast.Name(id="all"), args=[ast.GeneratorExp() as g]) if not value:
                inner = self.find_and_bind_quantifier_witness(g, namespace, scope, value=False)
                return descend(g.elt, inner, is_value=False)
            case ast.Call(func=ast.Name(id="any"), args=[ast.GeneratorExp() as g]) if value:
                inner = self.find_and_bind_quantifier_witness(g, namespace, scope, value=True)
                return descend(g.elt, inner, is_value=True)
            case ast.Call(
                func=ast.Attribute(value=ast.Name(id=owner), attr=name), args=args, keywords=[]
            ) if isinstance(scope.get(owner), Protocol):
                helper = getattr(self.protocol, name, None)
                if not inspect.isfunction(helper):
                    return self.describe_truth_value(e, value)
                names = list(inspect.signature(helper).parameters)
                values = [scope[owner], *(_evaluate_in_scope(a, namespace, scope) for a in args)]
                inner = dict(zip(names, values, strict=True))
                text = self.describe_truth_value(e, value)
                return self.explain_method_body(helper, inner, value=value) or text
            case _:
                return self.describe_truth_value(e, value)

    def first_operand_with_truth_value(
        self,
        parts: list[ast.expr],
        namespace: dict[str, Any],
        scope: dict[str, Any],
        *,
        value: bool,
    ) -> ast.expr:
        return next(p for p in parts if bool(_evaluate_in_scope(p, namespace, scope)) is value)

    def find_and_bind_quantifier_witness(
        self,
        generator: ast.GeneratorExp,
        namespace: dict[str, Any],
        scope: dict[str, Any],
        *,
        value: bool,
    ) -> dict[str, Any]:
        """Return the scope with the least binding that gives the generated expression ``value``."""
        names = [
            name.id
            for part in generator.generators
            for name in ast.walk(part.target)
            if isinstance(name, ast.Name)
        ]
        wanted = generator.elt if value else ast.UnaryOp(ast.Not(), generator.elt)
        last = generator.generators[-1]
        conditions = [
            *generator.generators[:-1],
            ast.comprehension(last.target, last.iter, [*last.ifs, wanted], 0),
        ]
        bound = ast.Tuple([ast.Name(n, ast.Load()) for n in names], ast.Load())
        found = min(
            _evaluate_in_scope(ast.ListComp(bound, conditions), namespace, scope), key=sort_key
        )
        for name, witness in zip(names, found, strict=True):
            if name != "_":
                self.bound[name] = render(witness)
                self.witnesses.append(witness)
        return scope | dict(zip(names, found, strict=True))

    def describe_truth_value(self, e: ast.expr, value: bool) -> str:
        return f"`{ast.unparse(e)}` is {str(value).lower()}"


def _evaluate_in_scope(e: ast.expr, namespace: dict[str, Any], scope: dict[str, Any]) -> Any:
    """Evaluate an expression of the specification in a scope.

    The names become parameters of a function, so that comprehensions see them too.
    """
    arguments = ast.arguments([], [ast.arg(name) for name in scope], None, [], [], None, [])
    made = ast.Expression(ast.Lambda(arguments, e))
    code = compile(ast.fix_missing_locations(made), "<explanation>", "eval")
    return eval(code, namespace)(*scope.values())  # the text of the specification itself
