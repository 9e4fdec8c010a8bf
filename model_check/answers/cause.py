"""The one record of what the user has changed, and of where that mattered in a counterexample.

Every form of a report shows this record: the terminal, JSON, pytest, the formats of CI, the editor,
the HTML page and figures. It is a best effort for the reader, and no verdict depends on it.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from pathlib import Path
from types import FunctionType
from typing import Any

import msgspec

from ...spec.lang.callees import names_in
from ...spec.lang.errors import BallotproofError, shown_path
from ...spec.lang.graded_model import GradedModel
from ...spec.lang.model import Model, constants_of, sorts_of
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.nodes.life_cycle import is_users
from ...spec.lang.protocol import methods_of
from ...spec.lang.source import method_ast, span_of
from .counterexample import Behaviour
from .handler_replay import Departure, Impact, impact_in_step
from .node_run import NodeRun
from .variant_change import VariantChange, change_of, describe_difference

__all__ = ["Cause", "find_cause", "find_cause_in_run", "find_first_harm"]


class Cause(msgspec.Struct, frozen=True, kw_only=True):
    """``variant`` differs from ``base``, the combination of all its bases, in the ``changed``
    methods and fields. In the *decisive* ``step``, counted from 1, its ``method`` does what
    ``difference`` says, in ``line`` of ``file``. The step is None if no difference was seen."""

    variant: str
    base: str
    changed: tuple[str, ...]
    step: int | None = None
    method: str = ""
    file: str = ""
    line: int = 0
    difference: str = ""

    def describe_step(self, *, with_place: bool = True) -> str:
        """Return the decisive step as a clause; empty if there is none."""
        if self.step is None:
            return ""
        place = f" ({Path(self.file).name}:{self.line})" * with_place
        return f"in step {self.step}, {self.method}{place} {self.difference}"

    def describe(self) -> str:
        """Return the decisive step, and then all that is changed."""
        change = describe_difference(self.variant, self.base, self.changed)
        return f"{self.describe_step()}. {change}" if self.step is not None else change


def find_cause(behaviour: Behaviour | None, model: object) -> Cause | None:
    """Return the record for a counterexample; None unless the model is of a variant."""
    if behaviour is None or not isinstance(model, Model) or isinstance(model, GradedModel):
        return None
    if behaviour.is_of_nodes:
        return find_cause_in_run(NodeRun(behaviour, model))
    if is_cluster(model.protocol) or not is_users(model.protocol):
        return None
    if (change := change_of(model.protocol)) is None or not _list_changed_rules(change):
        return None
    return _find_cause_in_specification(behaviour, model, change)


# -------------------------------------------------------------------------------------- node code
def find_cause_in_run(run: NodeRun) -> Cause | None:
    """The decisive step is the last in which the change makes a node do something else.

    A file may have a feature and a subclass that changes it. Then the subclass is the newer work,
    so its methods come first. A slight impact counts only if its class has no plain one.
    """
    changes = [x for x in map(run.change_of, run.list_roles()) if x and x.list_changed_names()]
    found = [(number, x) for number, each in enumerate(run.departures) for x in each]
    found.sort(key=lambda pair: (pair[1].depth, -pair[0]))  # a helper stays before its caller
    chosen = _choose_decisive(run, found)
    if chosen is None:
        return _summarise(changes[0]) if changes else None
    number, departure = chosen
    change = run.change_of([run.node_of(number)])
    assert change is not None, "only a variant departs"
    if (helper := _find_only_helper(change, departure.subject)) is not None:
        code = helper.__code__
        departure = departure._replace(
            subject=code.co_name, file=code.co_filename, line=code.co_firstlineno
        )
    return msgspec.structs.replace(
        _summarise(change),
        step=number,
        method=departure.subject,
        file=shown_path(departure.file),
        line=departure.line,
        difference=departure.difference,
    )


def find_first_harm(run: NodeRun, cause: Cause) -> Cause:
    """Return the record for the first step in which the decisive method lets a node output
    something, such as the early commit of Figure 8. A later output only contradicts that one."""
    for number, each in enumerate(run.departures[: cause.step or 0]):
        for x in (x for x in each if x.subject == cause.method and any(run.list_results(number))):
            if _impact(run, number, x) is Impact.PLAIN:
                return msgspec.structs.replace(cause, step=number, difference=x.difference)
    return cause


def _find_only_helper(change: VariantChange, name: str) -> FunctionType | None:
    """If a changed method only calls ``super()`` and one new method, return that one. All that the
    variant decides is then in there."""
    if (override := change.list_overrides().get(name)) is None:
        return None
    try:
        tree = method_ast(override.own)
    except BallotproofError:  # it has no source text
        return None
    called = list[str]()
    for statement in tree.body[ast.get_docstring(tree) is not None :]:
        match statement:
            case ast.Expr(ast.Call(ast.Attribute(ast.Call(ast.Name("super"))))):
                pass
            case ast.Expr(ast.Call(ast.Attribute(ast.Name("self"), helper))):
                called.append(helper)
            case _:
                return None
    if len(called) != 1 or any(hasattr(x, called[0]) for x in change.bases):
        return None
    found = getattr(change.own[0], called[0], None)
    return found if isinstance(found, FunctionType) else None


def _choose_decisive(
    run: NodeRun, found: Sequence[tuple[int, Departure]]
) -> tuple[int, Departure] | None:
    for _, of_class in groupby(found, key=lambda x: x[1].depth):
        slight = None
        for each in of_class:
            if (impact := _impact(run, *each)) is Impact.PLAIN:
                return each
            if impact is Impact.SLIGHT and slight is None:
                slight = each
        if slight is not None:
            return slight
    return next(iter(found), None)


def _impact(run: NodeRun, number: int, departure: Departure) -> Impact:
    step = run.behaviour.steps[number - 1]
    assert run.universe is not None, "without it, no step is marked"
    with run.universe:
        return impact_in_step(departure, step.action, step.arguments, run.nodes[number - 1])


def _summarise(change: VariantChange, changed: list[str] | None = None) -> Cause:
    names = tuple(changed or change.list_changed_names())
    return Cause(variant=change.own[0].__name__, base=change.base_name, changed=names)


# --------------------------------------------------------------------------------- specifications
def _list_changed_rules(change: VariantChange) -> list[str]:
    """Return the actions and helpers that are changed, and the actions that are new."""
    overrides = change.list_overrides()
    rules = [k for k, x in overrides.items() if getattr(x.own, "__kind__", "action") == "action"]
    actions = methods_of(change.own[0], "action")
    return rules + [x for x in actions if not any(hasattr(base, x) for base in change.bases)]


def _find_cause_in_specification(run: Behaviour, model: Model, change: VariantChange) -> Cause:
    """The decisive step is the last that a changed rule takes, and that the base does not allow."""
    changed = _list_changed_rules(change)
    summary = _summarise(change, changed)
    try:
        refused = [*_list_refused_steps(run, model, change)]
    except (BallotproofError, LookupError, TypeError):  # the base does not fit these states
        return summary
    for number, difference in reversed(refused):
        action = getattr(model.protocol, run.steps[number - 1].action, None)
        if names := [x for x in _list_called(model.protocol, action) if x in changed]:
            method = getattr(model.protocol, names[-1])
            file, line = shown_path(span_of(method).file), method_ast(method).lineno
            return msgspec.structs.replace(
                summary, step=number, method=names[-1], file=file, line=line, difference=difference
            )
    return summary


def _list_called(protocol: type[Any], action: Any) -> list[str]:
    """Return the name of an action, and then those of the methods that it calls."""
    names = [action.__name__] if hasattr(action, "__code__") else []
    constants = {*constants_of(protocol)}  # they have a value only inside a model
    for name in names:  # the list grows during iteration
        called = {*names_in(getattr(protocol, name).__code__)} - {*names} - constants
        names += sorted(x for x in called if hasattr(getattr(protocol, x, None), "__code__"))
    return names


def _list_refused_steps(
    run: Behaviour, model: Model, change: VariantChange
) -> Iterator[tuple[int, str]]:
    """Yield each step that a base with the same action does not take, and say why."""
    from .replay import explain_refusals  # noqa: PLC0415  # only for a variant of a specification

    refused: dict[int, list[str]] = {}
    for base in change.bases:
        sorts, constants = sorts_of(base), constants_of(base)
        instance = replace(
            model,
            protocol=base,
            sizes={x: n for x, n in model.sizes.items() if x in sorts},
            quorums={x: q for x, q in model.quorums.items() if x in sorts},
            constants={x: v for x, v in model.constants.items() if x in constants},
            properties=None,
            fairness=(),
            forging=None,
            expect=None,
        )
        for number, reason in explain_refusals(instance, run):
            refused.setdefault(number, []).append(reason)
    yield from ((n, x[0]) for n, x in sorted(refused.items()) if len(x) == len(change.bases))
