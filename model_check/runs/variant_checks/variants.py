"""What ``check`` does for a variant after its models: test the change in larger instances.

A variant that has kept the models of its base inherits larger instances too. Any variant whose
change altered no step is grown until the change does, or else reported as untested.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from ....spec.lang.errors import SpecError, Unsupported, UsageError
from ....spec.lang.model import Holds as ExpectHolds
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.protocol import Protocol
from ...answers.expectation import outcome_of
from ...answers.phrases import pluralise
from ...answers.text_report import ModelResult
from ...answers.verdict import Holds, Verdict, Violated, violations_of
from ...discovery.companions import companions_of
from ...discovery.discover import SPEC, FoundModel, own_or_inherited_models
from ...explore.property_checks import PropertyKind
from ...explore.system import UnusedCodeWarning
from ...support.shell import join_words
from ...support.time_limit import Deadline
from ...sweep.inherited_instances import inherited_instances
from ...sweep.large_instances import EnlargedInstance, grow_gradually
from ...sweep.strategy import SearchAttempt
from ...sweep.variant_search import VariantSearch
from ..auxiliary import GuaranteeStatus, auxiliary_names, mark_as_auxiliary, violates_only_auxiliary
from ..options import Options
from ..settings import apply_options_to_model
from .progress import ProgressCheck
from .unaltered_variant_warning import (
    alters_a_step,
    changed_base_of,
    is_copy_of_base,
    warn_if_variant_equals_base,
)
from .unaltered_variants import LARGER_INSTANCE, is_same_variant

if TYPE_CHECKING:
    from ...rounds.campaign import Campaign

__all__ = ["VariantCheck", "instances_of_other_classes"]

COMPARISON_S = 10.0
"""A variant is compared with its base for this long, plus as long as its check took."""
GROWTH_S = 6.0
"""An instance in which the change alters a step is looked for during this much CPU time."""


class VariantCheck:
    """Continues the check of one variant, whose ``results`` it annotates.

    With ``stands_for_file``, the file's other models are checked separately, and the first of them
    stands for all. ``lines`` and ``warning`` are for the summary of the run.
    """

    def __init__(
        self,
        results: Sequence[ModelResult],
        options: Options,
        deadline: Deadline,
        *,
        stands_for_file: bool,
        campaigns: list[Campaign] | None = None,
    ) -> None:
        self._results, self._options, self._deadline = results, options, deadline
        self._stands_for_file, self._campaigns = stands_for_file, campaigns
        self._models = [x.found for x in results if isinstance(x.found, FoundModel)]
        self._verdicts = [x.outcome.verdict for x in results if x.outcome is not None]
        self._wants_progress = False
        self.lines: list[str] = []
        self.skipped: list[UnusedCodeWarning] = []
        """The checks that were left out or not finished."""
        self.warning: UnusedCodeWarning | None = None

    def run(self, related: Sequence[type[Protocol]]) -> ModelResult | None:
        """Return the result of a larger instance that fails, if one is found. ``related`` are the
        classes of the file that have the same change."""
        pairs = zip(self._models, self._verdicts, strict=True)
        failed = [(f.model, x) for f, x in pairs if not _is_safe(x)]
        if not all(violates_only_auxiliary(*x) for x in failed):
            return None
        every = list(self._listed_models(related))
        listed = [f for f in every if not f.model.slow] or every
        if self._stands_for_file:
            if [f.model for f in listed[:1]] != [self._models[0].model]:
                return None
            self._models = listed
        models = [f.model for f in self._models]
        is_whole = bool(listed) and all(f.model in models for f in listed)
        self._wants_progress = (
            is_whole and self._options.grow and not self._options.selected_properties
        )
        is_translated = all(x.evidence.remarks.is_translated for x in self._verdicts)
        if is_cluster(models[0].protocol) and self._options.grow and is_whole and not failed:
            from .node_growth import NodeGrowth  # noqa: PLC0415  # only for node code

            others = [f for f in every if f.model not in models]
            growth = NodeGrowth(
                self._models,
                others,
                self._options,
                is_translated=is_translated,
                campaigns=self._campaigns,
            )
            if result := growth.run():
                return result
            self.lines += growth.describe_coverage()
            if not is_translated and len(self._verdicts) > 1:
                first = join_words([self._models[0].identity])
                self.lines.append(f"run as plain Python; `ballotproof check {first}` says why")
            if growth.has_sampled:
                return None
        elif is_cluster(models[0].protocol) and self._options.network and not failed:
            self.lines.append("sampled: nothing, since --network chooses one instance")
        if not is_translated:
            return None  # the test of a change compares the translations
        classes = {f.model.protocol for f in (*self._models, *every)}
        bases = {cls: x for cls in classes if (x := changed_base_of(cls)) is not None}

        def should_hold(model: Model) -> bool:
            return model.protocol in bases and model.expect in (None, ExpectHolds())

        if not all(map(should_hold, models)):
            return None
        base = bases[models[0].protocol]
        may_grow = self._options.grow and is_whole and not is_copy_of_base(models[0], base)
        if may_grow and _has_models_of_base(models):
            slow = [f for f in every if f.model.slow and should_hold(f.model)]
            instances = list(inherited_instances(self._models, base, slow))
            if result := self._search(instances, bases, only_guarantees=bool(failed)):
                return result
        if not all(isinstance(x, Holds) for x in self._verdicts):
            return None
        seconds = COMPARISON_S + sum(x.evidence.seconds for x in self._verdicts)
        target = self._models[0].module
        self.warning = warn_if_variant_equals_base(models, target, self._deadline.cap(seconds))
        if self.warning and may_grow and (instance := self._grow_until_a_step_is_altered(bases)):
            self.lines.append(f"the change first alters a step with {instance.model.name}")
            reported = len(self.lines)
            result = self._search([instance], bases, only_guarantees=False)
            if result is not None or len(self.lines) > reported:
                self.warning = None
            return result
        return None

    def check_progress(self) -> ModelResult | None:
        """After :meth:`run` has found the variant safe, return a progress model that it fails."""
        if not self._wants_progress:
            return None
        progress = ProgressCheck(self._models, self._deadline)
        try:
            return progress.run()
        finally:
            self.lines += progress.lines
            self.skipped += progress.skipped

    def _listed_models(self, related: Sequence[type[Protocol]]) -> Iterator[FoundModel]:
        """Yield the models that the file has for these classes."""
        first = self._models[0]
        listed = getattr(sys.modules.get(first.model.protocol.__module__), "MODELS", ())
        own = [m for m in listed if isinstance(m, Model) and m.protocol in related]
        own = own or [f.model for f in own_or_inherited_models(first.model.protocol, "")]
        given = self._options
        selection = Options(
            properties=given.selected_properties, deadlock=given.deadlock, symmetry=given.symmetry
        )
        for model in own:
            found = replace(first, model=model)
            if "::" in found.module:  # it names the class of the first model
                found = replace(found, module=found.source)
            with suppress(UsageError):  # another class need not have the selected property
                yield apply_options_to_model(found, selection)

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
        bases: dict[type[Protocol], type[Protocol]],
        *,
        only_guarantees: bool,
    ) -> ModelResult | None:
        search = VariantSearch(bases, self._deadline)
        auxiliary = [name for x in instances for name in auxiliary_names(x.model)]
        found = search.find_violation(instances, auxiliary if only_guarantees else ())
        if found is not None and violates_only_auxiliary(found.model, found.verdict):
            same_first = sorted(instances, key=lambda x: x.overrides != found.overrides)
            with suppress(KeyboardInterrupt):  # also that of the deadline: keep what was found
                if worse := search.find_violation(same_first, auxiliary):
                    return _result_of(worse, worse.verdict)
            status = GuaranteeStatus.undecided("a short search found no violation of a guarantee")
            return _result_of(found, mark_as_auxiliary(found.origin.model, found.verdict, status))
        if found is not None:
            return _result_of(found, found.verdict)
        if search.error is not None and not only_guarantees:
            instance, error = search.error
            error.instance = join_words([instance.origin.identity, *instance.overrides.words()])
            return ModelResult(_as_found(instance.origin, instance.model), None, error)
        if search.searched:
            what = "violation of a guarantee" if only_guarantees else "violation"
            where = pluralise(len(search.searched), "larger instance")
            self.lines.append(f"a short search of {where} found no {what}")
        return None


def instances_of_other_classes(models: Sequence[FoundModel]) -> list[EnlargedInstance]:
    """Return the inherited instances that a sweep of the first model's class cannot reach, because
    they need another class with the same change, as those of ``raft.deployed`` do."""
    protocol = models[0].model.protocol
    models = [f for f in models if f.model.expect in (None, ExpectHolds())]
    own = [f for f in models if f.model.protocol is protocol]
    others = [f for f in models if f not in own and is_same_variant(f.model.protocol, protocol)]
    if not (own and others and _has_models_of_base([f.model for f in models])):
        return []
    return [x for x in inherited_instances(own, protocol, others) if x.origin in others]


def _is_safe(verdict: Verdict) -> bool:
    """Whether no safety property fails. An unreached state may need a larger instance."""
    kinds = {x.kind for x in violations_of(verdict)}
    return isinstance(verdict, Holds) or kinds == {PropertyKind.REACHABLE}


def _as_found(origin: FoundModel, model: Model) -> FoundModel:
    return replace(origin, model=replace(model, name=LARGER_INSTANCE))


def _result_of(attempt: SearchAttempt, verdict: Verdict) -> ModelResult:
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
            listed = getattr(sys.modules[base.__module__], "MODELS", ())
            known = [m for m in listed if m.protocol is base]
            if any(map(is_kept, known)) and all(m.slow or is_kept(m) for m in known):
                return True
    return False
