"""What ``check`` does for a variant after its models: test the change in larger instances.

A variant that has kept the models of its base inherits larger instances too. Any variant whose
change altered no step is grown until the change does, or else reported as untested. With an
effort above 1, any protocol gets further instances.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ....spec.lang.errors import SpecError, Unsupported, UsageError
from ....spec.lang.model import Holds as ExpectHolds
from ....spec.lang.model import Model, NoViolationFound
from ....spec.lang.protocol import Protocol
from ...answers.expectation import outcome_of
from ...answers.phrases import pluralise
from ...answers.stages import Detail
from ...answers.text_report import ModelResult
from ...answers.verdict import Holds, Verdict, Violated
from ...discovery.companions import companions_of
from ...discovery.discover import SPEC, FoundModel
from ...discovery.protocols import models_of
from ...explore.system import UntestedChange
from ...support.shell import join_words
from ...sweep.further_instances import list_further_instances
from ...sweep.inherited_instances import inherited_instances
from ...sweep.large_instances import EnlargedInstance, grow_gradually
from ...sweep.variant_search import FailedInstance, VariantSearch
from ..auxiliary import GuaranteeStatus, auxiliary_names, mark_as_auxiliary, violates_only_auxiliary
from ..plans.stage import Turn, refuted_by
from .subject import Subject, setting_of
from .unaltered_variant_warning import (
    alters_a_step,
    changed_base_of,
    is_copy_of_base,
    warn_if_variant_equals_base,
)
from .unaltered_variants import LARGER_INSTANCE

__all__ = [
    "LargerInstances",
]

COMPARISON_S = 10.0
"""A variant is compared with its base for this long, plus as long as its check took."""
GROWTH_S = 6.0
"""An instance in which the change alters a step is looked for during this much CPU time."""
FURTHER_S = 6.0
"""The CPU time for further instances, for each unit of effort."""

WITHOUT_COUNTS = None, ExpectHolds(), NoViolationFound()
"""The expectations of a variant that is meant to be correct."""


class LargerInstances:
    """Searches instances beyond the models of one variant. Each search returns its failure."""

    def __init__(self, subject: Subject, turn: Turn) -> None:
        self._subject, self._turn, self._deadline = subject, turn, turn.deadline
        self._models = subject.list_expected_to_hold(of_progress=False)

    def search_declared(self) -> ModelResult | None:
        """Search the instances that the base of some node code declares for its variants."""
        protocol = self._subject.models[0].model.protocol
        base = next((x for x in protocol.__mro__[1:] if companions_of(x).instances), None)
        if base is None or not self._models:
            return None
        instances = list(inherited_instances(self._models, base))
        bases = {x.model.protocol: base for x in instances}
        return self._search(instances, VariantSearch(bases, self._deadline), only_guarantees=False)

    def search_for_change(self) -> ModelResult | None:
        """Search the inherited instances, and one in which the change alters a step."""
        subject = self._subject
        models, every, verdicts = [f.model for f in self._models], subject.listed, subject.verdicts
        classes = {f.model.protocol for f in (*self._models, *every)}
        bases = {cls: x for cls in classes if (x := changed_base_of(cls)) is not None}

        def should_hold(model: Model) -> bool:
            return model.protocol in bases and model.expect in WITHOUT_COUNTS

        is_translated = all(x.evidence.remarks.is_translated for x in verdicts)
        if not (is_translated and any(map(should_hold, models))):  # translations are compared
            return None
        base = next(bases[x.protocol] for x in models if should_hold(x))
        self._models = [x for x in self._models if x.model.protocol in bases]
        may_grow = not subject.why_not_enlarged and not is_copy_of_base(models[0], base)
        if may_grow and _has_models_of_base(models):
            slow = [f for f in every if f.model.slow and should_hold(f.model)]
            instances = list(inherited_instances(self._models, base, slow))
            if failure := self._search(
                instances,
                VariantSearch(bases, self._deadline),
                only_guarantees=bool(subject.failed),
            ):
                return failure
        # A recorded count or violation shows that the author has seen the change at work.
        is_plain = all(should_hold(x.model) for x in subject.models)
        if is_plain and all(isinstance(x, Holds) for x in verdicts):
            return self._test_change(bases, may_grow=may_grow)
        return None

    def search_further(self, effort: float) -> ModelResult | None:
        """Search ever larger instances, and other constants that the assumptions allow."""
        models = self._subject.list_expected_to_hold(of_progress=False)
        settings = [(setting_of(x.model), x.model.assume, x.model.properties) for x in models]
        families = [
            [x for x, its in zip(models, settings, strict=True) if its == setting]
            for number, setting in enumerate(settings)
            if setting not in settings[:number]
        ]
        seed = self._subject.options.seed or 0
        instances = list_further_instances(families, effort, seed)
        search = VariantSearch({}, self._deadline, FURTHER_S * effort, seed)
        return self._search(instances, search, only_guarantees=False)

    def _test_change(
        self, bases: dict[type[Protocol], type[Protocol]], *, may_grow: bool
    ) -> ModelResult | None:
        turn, models, failure = self._turn, [f.model for f in self._models], None
        seconds = COMPARISON_S + sum(x.evidence.seconds for x in self._subject.verdicts)
        target = self._models[0].module
        if not (same := warn_if_variant_equals_base(models, target, self._deadline.cap(seconds))):
            return None
        turn.warnings.append(UntestedChange(same.message, same.place, same.advice, same.urgent))
        if may_grow and (instance := self._grow_until_a_step_is_altered(bases)):
            turn.covered.append(f"the change first alters a step with {instance.model.name}")
            reported = len(turn.covered)
            failure = self._search(
                [instance], VariantSearch(bases, self._deadline), only_guarantees=False
            )
            if failure is not None or len(turn.covered) > reported:
                turn.warnings.pop()
        return failure

    def _grow_until_a_step_is_altered(
        self, bases: dict[type[Protocol], type[Protocol]]
    ) -> EnlargedInstance | None:
        until_cpu_s = time.process_time() + GROWTH_S
        with suppress(SpecError, Unsupported, UsageError):  # the warning then stays
            for instance in grow_gradually(self._models):
                seconds = self._deadline.cap(GROWTH_S / 2)
                if not seconds or time.process_time() > until_cpu_s:
                    break
                if alters_a_step(instance.model, bases[instance.model.protocol], seconds):
                    return instance
        return None

    def _search(
        self,
        instances: Sequence[EnlargedInstance],
        search: VariantSearch,
        *,
        only_guarantees: bool,
    ) -> ModelResult | None:
        auxiliary = [name for x in instances for name in auxiliary_names(x.model)]
        found = search.find_violation(instances, auxiliary if only_guarantees else ())
        if found is not None and violates_only_auxiliary(found.model, found.verdict):
            same_first = sorted(instances, key=lambda x: x.overrides != found.overrides)
            status = GuaranteeStatus.undecided("a short search found no violation of a guarantee")
            first = _result_of(found, mark_as_auxiliary(found.origin.model, found.verdict, status))
            self._turn.refute(refuted_by(first))
            worse = search.find_violation(same_first, auxiliary)
            return first if worse is None else _result_of(worse, worse.verdict)
        if found is not None:
            return _result_of(found, found.verdict)
        if search.error is not None and not only_guarantees:
            instance, error = search.error
            error.instance = join_words([instance.origin.identity, *instance.overrides.words()])
            return ModelResult(_as_found(instance.origin, instance.model), None, error)
        if search.searched:
            what = "violation of a guarantee" if only_guarantees else "violation"
            where = pluralise(len(search.searched), "larger instance")
            line = f"a short search of {where} found no {what}"
            self._turn.covered.append(Detail(line, f"a partial search of {where}"))
        return None


def _as_found(origin: FoundModel, model: Model) -> FoundModel:
    return replace(origin, model=replace(model, name=LARGER_INSTANCE))


def _result_of(attempt: FailedInstance, verdict: Verdict) -> ModelResult:
    assert isinstance(verdict, Violated)
    evidence = verdict.evidence
    words = join_words([attempt.origin.identity, *attempt.overrides.words()])
    notes = (f"instance: {words}", "--no-grow checks only the models of the file")
    remarks = replace(evidence.remarks, notes=(*evidence.remarks.notes, *notes))
    verdict = verdict.with_evidence(replace(evidence, remarks=remarks))
    return ModelResult(_as_found(attempt.origin, attempt.model), outcome_of(verdict, None))


def _has_models_of_base(models: Sequence[Model]) -> bool:
    """Whether a variant has all quick models of a declared base, and so is meant for its faults."""

    def is_kept(known: Model) -> bool:
        return any(
            (m.name, m.network) == (known.name, known.network)
            and m.restarts >= known.restarts
            and known.sizes.items() <= m.sizes.items()
            for m in models
        )

    for base in {cls for model in models for cls in model.protocol.__mro__}:
        if base.__module__.startswith(f"{SPEC}.") or any(companions_of(base)):
            known = models_of(base)
            if any(map(is_kept, known)) and all(m.slow or is_kept(m) for m in known):
                return True
    return False
