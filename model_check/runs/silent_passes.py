"""Find the gaps of a model that holds because a part of it never came into play.

An action that a small model never enables, or a premise that it never meets, is only a note. It is
a gap once complete searches of all models of its class have shown the same. Likewise, a method that
may lack ``@invariant`` is a gap once a search has shown that a step makes it false.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.model import Holds as ExpectHolds
from ...spec.lang.model import Model, constants_of
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.nodes.life_cycle import is_users
from ...spec.lang.property import invariant
from ...spec.lang.protocol import methods_of
from ...spec.lang.source import copy_method, place_class_at, span_of
from ..answers.evidence import Evidence
from ..answers.phrases import pluralise
from ..answers.text_report import describe_blocking_guard
from ..answers.verdict import Holds, Verdict, Violated
from ..discovery.tla_model import AnyModel
from ..explore.system import Gap, InitialProperty

__all__ = ["list_lost_invariants", "list_silent_gaps"]


def list_silent_gaps(
    model: AnyModel, verdict: Verdict, search: Callable[[Model], Verdict]
) -> Iterator[Gap]:
    """``search`` checks another model within a budget."""
    evidence = verdict.evidence
    if not isinstance(verdict, Holds) or evidence.remarks.assumptions_only:
        return
    counts = isinstance(model.expect, ExpectHolds) and model.expect != ExpectHolds()
    is_initial = any(isinstance(x, InitialProperty) for x in evidence.warnings)
    if evidence.has_no_properties and not (counts or is_initial):
        advice = "add an `@invariant`; to count states, write `expect=Holds(states=...)`"
        advice = advice if isinstance(model, Model) else "add an INVARIANT to the configuration"
        yield Gap("no property is stated, so nothing was checked", None, advice, entry="properties")
    if isinstance(model, Model):
        yield from list_lost_invariants(model, search)
    if not evidence.complete or evidence.gates is not None or evidence.cut_off:
        return
    silent = _list_silent(evidence)
    if isinstance(model, Model):
        if is_cluster(model.protocol):  # its long runs go beyond every model
            return
        silent -= _list_silent_in_base(model, silent, search)
        for other in _list_other_models(model) if silent else ():
            try:
                found = search(_selecting(other, model, silent))
            except (SpecError, Unsupported):  # its own check reports that
                continue
            is_complete = found.evidence.complete and isinstance(found, Holds)
            if not (silent := silent & _list_silent(found.evidence) if is_complete else set()):
                return
    for action in (x for x in evidence.dead if x.name in silent):
        advice = describe_blocking_guard(action)
        yield Gap(f"{action.name} was never enabled", None, advice, entry=action.name)
    for name in (x for x in evidence.vacuous if x in silent):
        advice = "correct the premise, or add a model that meets it"
        yield Gap(f"{name} is vacuous: its premise never holds", None, advice, entry=name)


def list_lost_invariants(model: Model, search: Callable[[Model], Verdict]) -> Iterator[Gap]:
    """Yield the uncalled methods beside an invariant that are true at first, and false later."""
    from ..frontend.diagnostics.uncalled_methods import list_unmarked_properties  # noqa: PLC0415  # TLA+ does not need it

    protocol = model.protocol
    with suppress(SpecError):  # a class has no source text
        for name in list_unmarked_properties(protocol):
            method = invariant(copy_method(getattr(protocol, name)))
            members = {name: method, "__module__": protocol.__module__}
            with suppress(SpecError, Unsupported):  # outside the language, it is no property
                marked = type(protocol.__name__, (protocol,), members)
                place_class_at(marked, protocol)
                only = replace(model, protocol=marked, properties=[name], expect=None)
                found = search(replace(only, deadlock=False))
                if isinstance(found, Violated) and found.steps:
                    after = pluralise(found.steps, "step")
                    message = f"{name}() is never called, and is false after {after}"
                    advice = "write `@invariant` above it, or remove it"
                    yield Gap(message, span_of(method), advice, entry=name)


def _list_silent_in_base(
    model: Model, silent: set[str], search: Callable[[Model], Verdict]
) -> set[str]:
    """Return the shipped members of a variant that are just as silent in its base."""
    shipped = {x for x in silent if not is_users(getattr(model.protocol, x, None))}
    if not shipped:
        return shipped
    base = next(x for x in model.protocol.__mro__ if not is_users(x))
    constants = {name: x for name, x in model.constants.items() if name in constants_of(base)}
    try:
        same = replace(model, protocol=base, constants=constants, fairness=())
        found = search(_selecting(same, same, shipped))
    except (SpecError, Unsupported):
        return shipped
    return shipped & _list_silent(found.evidence)


def _selecting(other: Model, model: Model, names: set[str]) -> Model:
    """Return a model that checks little but these properties, so that no other ends its search."""
    stated = [*methods_of(model.protocol, "invariant")]
    wanted = [x for x in names if x not in methods_of(model.protocol, "action")]
    return replace(other, expect=None, deadlock=False, properties=wanted or stated[:1] or None)


def _list_silent(evidence: Evidence) -> set[str]:
    return {*(x.name for x in evidence.dead), *evidence.vacuous}


def _list_other_models(model: Model) -> list[Model]:
    from ..discovery.discover import AS_GIVEN, own_or_inherited_models  # noqa: PLC0415  # TLA+ does not need it
    from ..discovery.protocols import has_same_steps  # noqa: PLC0415  # likewise
    from .inventory.waivers import list_beside  # noqa: PLC0415  # likewise

    found = [x for x in list_beside(model, Model) if has_same_steps(x.protocol, model.protocol)]
    found = found or [x.model for x in own_or_inherited_models(model.protocol, "")]
    others = (x for x in found if x != model and x.name != AS_GIVEN)
    return sorted(others, key=lambda x: x.slow)
