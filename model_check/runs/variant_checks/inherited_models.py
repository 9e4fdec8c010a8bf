"""Search the models of a variant's bases, also if the variant has models of its own.

Without them it would be checked in those of its base. So a model of its own only adds to them:
otherwise a small one could turn a failure into a pass. A waiver leaves one out.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

from ....spec.lang.errors import SpecError, Unsupported, UsageError
from ....spec.lang.model import Deadlocks, Model, NoFailure, constants_of, sorts_of
from ....spec.lang.model import Violated as ExpectViolated
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.protocol import methods_of
from ...answers.expectation import outcome_of
from ...answers.instance_bounds import liveness_property_names
from ...answers.stages import Detail
from ...answers.text_report import ModelResult
from ...answers.verdict import Holds, Verdict, Violated
from ...checking.check import RuntimeErrorWithTrace, check, raise_if_interrupted
from ...discovery.discover import FoundModel, inherit_models, slug_of
from ...discovery.protocols import has_same_steps, makes_claims, models_of
from ...explore.search import Limits
from ...explore.system import Gap
from ...support.time_limit import poll_deadline
from ...sweep.grid import explain_invalid_instance, safety_property_names
from ..auxiliary import auxiliary_names
from ..budgets import SHORT_TURN, Budget, budget_of
from ..inventory.waivers import list_beside, waivers_of
from ..plans.stage import Turn
from .subject import Subject, setting_of
from .unaltered_variants import LARGER_INSTANCE

__all__ = ["list_owed", "search_inherited_models", "search_within_budget"]


class Inherited(NamedTuple):
    """A ``model`` of a ``base`` for the variant that ``origin`` checks."""

    origin: FoundModel
    base: type[Any]
    model: Model

    @property
    def entry(self) -> str:
        return f"{self.model.protocol.__name__}.models.{slug_of(self.model.name)}"

    def describe(self) -> str:
        return f"the model `{self.model.name}` of {self.base.__name__}"


def list_owed(subject: Subject) -> Iterator[tuple[object, Gap]]:
    """Yield an entry of the ledger for each inherited model."""
    for x in _list_inherited(subject):
        message = f"{x.model.protocol.__name__} was not checked in {x.describe()}"
        yield x.entry, Gap(message, x.model.span, entry=x.entry)


def search_inherited_models(subject: Subject, turn: Turn) -> ModelResult | None:
    """Return the result of the first inherited model that fails, if there is one."""
    for x in _list_inherited(subject):
        if x.entry in waivers_of(subject.written[0].model).reasons:
            continue
        model, budget = replace(x.model, name=LARGER_INSTANCE), budget_of(x.model, subject.options)
        if model.protocol is not x.origin.model.protocol:
            budget = SHORT_TURN  # only its subclass may have the bounds
        found = replace(x.origin, model=model)
        try:
            verdict = search_within_budget(model, budget, turn)
        except RuntimeErrorWithTrace as error:
            error.instance = x.describe()
            return ModelResult(found, None, error)
        except (SpecError, Unsupported, UsageError) as error:
            message = f"{x.describe()} cannot be checked: {getattr(error, 'message', error)}"
            turn.warnings.append(Gap(message, x.model.span, entry=x.entry))
            continue
        if isinstance(verdict, Violated):
            notes = (
                f"this is {x.describe()}, which {model.protocol.__name__} inherits",
                f'if it is not meant for this instance, write `WAIVED = {{"{x.entry}": "why"}}`',
            )
            remarks = verdict.evidence.remarks
            remarks = replace(remarks, notes=(*remarks.notes, *notes))
            verdict = verdict.with_evidence(replace(verdict.evidence, remarks=remarks))
            return ModelResult(found, outcome_of(verdict, None))
        how = "a complete" if isinstance(verdict, Holds) else "a partial"
        tested = f"{how} search of {x.describe()}"
        turn.tick([x.entry], Detail(f"{tested} found no violation", tested))
    return None


def search_within_budget(model: Model, budget: Budget, turn: Turn) -> Verdict:
    """**Errors** TimeoutError at the time limit of the turn, unless there is a violation."""
    limits = Limits(states=budget.states, seconds=turn.deadline.left_s)
    verdict = raise_if_interrupted(check(model, limits=limits, work_limit=budget.work))
    if not isinstance(verdict, Violated):
        poll_deadline()
    return verdict


def _list_inherited(subject: Subject) -> Iterator[Inherited]:
    """A class that no model expects to hold is a known bug, and inherits nothing."""
    if subject.why_not_enlarged or subject.options.selected_properties:
        return
    own = [x.model for x in subject.models]
    holding = {x.model.protocol: x for x in subject.models if isinstance(x.model.expect, NoFailure)}
    taken = [*own]
    for protocol, origin in holding.items():
        for variant in _list_represented(protocol):
            for base, inherited in _list_models_of_bases(variant, own):
                model = _select_properties(inherited, base, own)
                if (model.properties or model.deadlock) and not _is_taken(model, base, taken):
                    taken.append(model)
                    yield Inherited(origin, base, model)


def _list_represented(protocol: type[Any]) -> Iterator[type[Any]]:
    """Yield a protocol, and the classes of its file that have no model because it has their steps,
    and only adds bounds to them."""
    yield protocol
    for cls in protocol.__mro__[1:]:
        if cls.__module__ == protocol.__module__ and has_same_steps(protocol, cls):
            bounds = ("constraint", "assumption")
            is_bounded = any(methods_of(cls, x) != methods_of(protocol, x) for x in bounds)
            if is_bounded and not models_of(cls) and makes_claims(cls, sys.modules[cls.__module__]):
                yield cls


def _list_models_of_bases(
    variant: type[Any], own: Sequence[Model]
) -> Iterator[tuple[type[Any], Model]]:
    """Yield the models of the user's bases and of the nearest shipped one, if they are expected to
    hold there and are instances of the variant. None says anything of the variant's new quorums."""
    beside = list_beside(own[0], Model)
    listed = {
        x: models_of(x) or [y for y in beside if y.protocol is x] for x in variant.__mro__[1:]
    }
    bases = [x for x, models in listed.items() if models]
    for base in bases:
        holding = [x for x in listed[base] if isinstance(x.expect, NoFailure)]
        has_new_quorums = any(x not in sorts_of(base) for model in own for x in model.quorums)
        has_constants = base is bases[0] or constants_of(variant).keys() <= {*constants_of(base)}
        if has_constants and not has_new_quorums:
            for model in inherit_models(variant, base, holding):
                with suppress(SpecError):  # an assumption fails in that instance
                    if not explain_invalid_instance(model):
                        yield base, model
        if not is_users(base):
            return


def _select_properties(model: Model, base: type[Any], own: Sequence[Model]) -> Model:
    """Leave out what a model of the same setting expects to fail. A property that the variant's
    models leave out is auxiliary, or has its own entry if it is the user's. Liveness may need the
    fairness of new actions, a goal may need more room, and the variant may need longer values."""
    controls = [x.expect for x in own if setting_of(x)[1:] == setting_of(model)[1:]]
    failing = {x.property for x in controls if isinstance(x, ExpectViolated)}
    names, auxiliary = safety_property_names(model), auxiliary_names(model)
    if methods_of(model.protocol, "action").keys() == methods_of(base, "action").keys():
        names += liveness_property_names(model)

    def is_left_out(name: str) -> bool:
        is_selected = any(x.properties is None or name in x.properties for x in own)
        return not is_selected and (name in auxiliary or is_users(getattr(model.protocol, name)))

    names = [x for x in names if x not in failing and not is_left_out(x)]
    deadlock = model.deadlock and not any(isinstance(x, Deadlocks) for x in controls)
    return replace(model, properties=names, deadlock=deadlock, lengths=None, integers=None)


def _is_taken(model: Model, base: type[Any], others: Sequence[Model]) -> bool:
    """Whether another model checks as much in the same instance. For a variant of shipped node
    code, the sampling and the larger searches leave the sizes and bounds of a model behind."""
    is_grown = is_cluster(base) and not is_users(base)

    def instance_of(x: Model) -> tuple[object, ...]:
        size = () if is_grown and isinstance(x.expect, NoFailure) else (x.sizes, x.constants)
        return setting_of(x), x.network, x.restarts, *size

    return any(
        instance_of(x) == instance_of(model)
        and x.deadlock >= model.deadlock
        and (x.properties is None or {*(model.properties or ())} <= {*x.properties})
        for x in others
    )
