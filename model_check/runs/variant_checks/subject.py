"""What the stages of ``check`` know of the protocol that they examine, and what each returns."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from types import ModuleType

from ....spec.lang.errors import UsageError
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import is_cluster
from ...answers.stages import StageStatus
from ...answers.text_report import ModelResult
from ...answers.verdict import Holds, Verdict, violations_of
from ...discovery.discover import SPEC, FoundModel, own_or_inherited_models
from ...explore.property_checks import PropertyKind
from ...explore.system import UnusedCodeWarning
from ...support.resources import count_processors
from ...support.time_limit import Deadline
from ...support.worker_pool import can_fork, is_one_of_several_jobs
from ..options import Options
from ..settings import apply_options_to_model
from .unaltered_variants import is_same_variant

__all__ = ["Findings", "Subject", "is_safe"]


@dataclass
class Findings:
    """A stage fills this in as it goes, so that it is also true when the stage is interrupted."""

    status: StageStatus = StageStatus.PASSED
    reason: str = ""
    covered: list[str] = field(default_factory=list)
    warnings: list[UnusedCodeWarning] = field(default_factory=list)
    failure: ModelResult | None = None
    is_untested: bool = False
    """Whether the change of a variant has altered no step."""

    def skip(self, reason: str) -> None:
        self.status, self.reason = StageStatus.NOT_RUN, reason

    def cut_short(self, reason: str) -> None:
        self.status, self.reason = StageStatus.CUT_SHORT, self.reason or reason


def is_safe(verdict: Verdict) -> bool:
    """Whether no safety property fails. An unreached state may need a larger instance."""
    kinds = {x.kind for x in violations_of(verdict)}
    return isinstance(verdict, Holds) or kinds == {PropertyKind.REACHABLE}


class Subject:
    """A user's protocol, of which the command checks the ``given`` models.

    With ``stands_for_file``, each model of the file gets a check of its own, as in ``ci``, and that
    of the first includes the stages for all.
    """

    def __init__(
        self,
        given: Sequence[FoundModel],
        options: Options,
        deadline: Deadline,
        *,
        stands_for_file: bool,
    ) -> None:
        self.options, self.deadline = options, deadline
        self._given, self._stands_for_file = [*given], stands_for_file
        self.results: list[ModelResult] = []
        """Those of the given models, once they are checked."""
        self.is_node_code = is_cluster(given[0].model.protocol)
        self.is_compiled = False
        """Whether the sampling has run its handlers in native code, which later stages share."""

    @cached_property
    def modules(self) -> list[ModuleType]:
        """The user's files whose ``MODELS`` have the first model, and then that of its class."""
        first = self._given[0].model

        def lists_model(module: ModuleType) -> bool:
            listed = vars(module).get("MODELS")
            return isinstance(listed, list | tuple) and any(
                isinstance(x, Model) and (x.protocol, x.name) == (first.protocol, first.name)
                for x in listed
            )

        loaded = [x for name, x in [*sys.modules.items()] if not name.startswith(f"{SPEC}.")]
        listing = [x for x in loaded if type(x) is ModuleType and lists_model(x)]
        listing.sort(key=lambda x: not any(y is first for y in x.MODELS))
        return [*listing[:1], *filter(None, [sys.modules.get(first.protocol.__module__)])]

    @cached_property
    def listed(self) -> list[FoundModel]:
        """All models that the file has for classes with the same change, the slow ones too."""
        return [*self._list_models()]

    def _list_models(self) -> Iterator[FoundModel]:
        first, given = self._given[0], self.options
        listed = getattr(self.modules[0], "MODELS", ()) if self.modules else ()
        models = (x for x in listed if isinstance(x, Model))
        own = [x for x in models if is_same_variant(x.protocol, first.model.protocol)]
        own = own or [f.model for f in own_or_inherited_models(first.model.protocol, "")]
        selection = Options(
            properties=given.selected_properties, deadlock=given.deadlock, symmetry=given.symmetry
        )
        for model in own:
            found = replace(first, model=model)
            if "::" in found.module:  # it names the class of the first model
                found = replace(found, module=found.source)
            with suppress(UsageError):  # another class need not have the selected property
                yield apply_options_to_model(found, selection)

    @cached_property
    def _quick(self) -> list[FoundModel]:
        return [x for x in self.listed if not x.model.slow] or self.listed

    @property
    def is_left_to_first(self) -> bool:
        """Whether the check of another model has the stages of this one."""
        first = [x.model for x in self._quick[:1]]
        return self._stands_for_file and first != [self._given[0].model]

    @property
    def models(self) -> list[FoundModel]:
        """The models that the later stages start from."""
        return self._quick if self._stands_for_file and not self.is_left_to_first else self._given

    @property
    def why_not_grown(self) -> str:
        """The reason for which only the given models are checked; empty if there is none."""
        options, models = self.options, [x.model for x in self.models]
        if not options.grow:
            return "--no-grow is given"
        if options.network:
            return "--network chooses one instance"
        if options.sizes or options.constants or options.quorums or options.restarts is not None:
            if not all(x.model in models for x in self._quick):
                return "an option chooses one instance"
        if not self._quick or not any(x.model in models for x in self.listed):
            return "this model is not in a list MODELS"
        if self.is_left_to_first:
            return f"they belong to the check of {self._quick[0].identity}"
        is_whole = all(x.model in models for x in self._quick)
        return "" if is_whole else "only some of the file's models are named"

    @property
    def jobs(self) -> int:
        """The number of processes for the searches of a stage. A limit on memory covers one."""
        is_alone = self.options.memory_bytes or is_one_of_several_jobs() or not can_fork()
        return 1 if is_alone else self.options.threads or count_processors()

    @property
    def verdicts(self) -> list[Verdict]:
        return [x.outcome.verdict for x in self.results if x.outcome is not None]

    @property
    def unsafe(self) -> list[tuple[Model, Verdict]]:
        """The given models that are not known to be safe."""
        checked = ((x.found.model, x.outcome) for x in self.results)
        return [
            (model, x.verdict)
            for model, x in checked
            if isinstance(model, Model) and x is not None and not is_safe(x.verdict)
        ]
