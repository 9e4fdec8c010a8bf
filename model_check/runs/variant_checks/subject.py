"""What the stages of ``check`` know of the protocol that they examine."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING

from ....spec.lang.contract import Contract
from ....spec.lang.contract.binding import contract_of
from ....spec.lang.errors import BallotproofError, UsageError
from ....spec.lang.model import Deadlocks, Model, NoFailure, Violated
from ....spec.lang.nodes.description import is_cluster
from ...answers.instance_bounds import liveness_property_names
from ...answers.verdict import Verdict
from ...discovery.discover import SPEC, FoundModel, own_or_inherited_models
from ...support.resources import count_processors
from ...support.time_limit import Deadline
from ...support.worker_pool import can_fork, is_one_of_several_jobs
from ...sweep.grid import safety_property_names
from ..options import Options
from ..plans.stage import Outcome, Turn
from ..settings import apply_instance_options, apply_options_to_model
from ..stages.written_models import WrittenModels
from .unaltered_variants import is_same_variant

if TYPE_CHECKING:
    from .node_growth import NodeGrowth

__all__ = ["Subject", "complete_if_chosen", "setting_of"]


def complete_if_chosen(found: FoundModel, options: Options) -> FoundModel:
    """Give node code from scratch the sizes that its file does not."""
    if found.model.sizes or not (found.is_chosen and is_cluster(found.model.protocol)):
        return found
    from .chosen_models import complete_model  # noqa: PLC0415  # only for such code

    with suppress(BallotproofError):  # the search reports it
        return complete_model(found, options)
    return found


def setting_of(model: Model) -> tuple[object, ...]:
    """Return what the larger instances of a model have in common with it."""
    parameters = {name: x for name, x in model.constants.items() if type(x) is not int}
    if is_cluster(model.protocol):
        from ...rounds.instances import Growth  # noqa: PLC0415  # only for node code

        parameters = Growth(model).parameters
    return model.protocol, model.quorums, parameters


def _list_open_parameters(model: Model, options: Options) -> tuple[str, ...]:
    """Return the ``--const`` options that complete a model of node code, and so choose no instance:
    the model has no value for their constants, and those are not bounds of the search."""
    if not options.constants or options.cluster or not is_cluster(model.protocol):
        return ()  # the workers of a Ray cluster load the model as it is listed
    from ...rounds.instances import Growth  # noqa: PLC0415  # only for node code

    bounds = Growth(apply_instance_options(model, Options(constants=options.constants))).bounds
    taken = {*model.constants, *bounds}
    return tuple(x for x in options.constants if x.partition("=")[0].strip() not in taken)


class Subject(WrittenModels):
    """A user's protocol, of which the command checks the ``written`` models.

    With ``stands_for_file``, each model of the file gets a check of its own, as in ``ci``, and that
    of the first includes the stages for all. With ``is_alone``, as in ``verify``, nothing says that
    the first is checked. So any other model of node code has the stages too, on its own nodes.

    **Errors** UsageError if an option does not fit a model.
    """

    give_short_turn: Callable[[Deadline], Verdict | None]
    """Searches the written models briefly, and returns the first violation."""
    describe_stages: Callable[[], Sequence[str]]
    """Returns the lines of the stages that have ended."""

    PROVED = "the proof covers it"
    NOT_CHEAP = "it comes after the written models, unless the handlers are compiled"

    def __init__(
        self,
        written: Sequence[FoundModel],
        options: Options,
        *,
        stands_for_file: bool = False,
        is_alone: bool = False,
    ) -> None:
        super().__init__(written)
        self._given = [apply_options_to_model(x, options) for x in written]
        self.options, self._stands_for_file = options, stands_for_file
        self.is_node_code = is_cluster(written[0].model.protocol)
        self.keeps_nodes = is_alone and self.is_node_code and self.is_left_to_first
        self.has_smaller_model = False
        """Whether a smaller instance has taken the place of one that ``check`` chose."""
        self.early_violation: Verdict | None = None
        """What a written model has shown in its short turn."""
        self.is_proved = False
        """Whether a proof covers every safety property and clause of the models, at every size."""
        self.ahead: dict[str, Callable[[Turn], Outcome | None]] = {}
        self.workers = ExitStack()
        """Closing it ends the stages that run ``ahead``; see :mod:`..stages.ahead`."""

    def take_pass(self, stage: str, turn: Turn) -> Outcome | None:
        """Wait for a stage that another process has begun, and return its outcome if it passes."""
        return self.ahead.pop(stage)(turn) if stage in self.ahead else None

    @cached_property
    def contract(self) -> Contract | None:
        return contract_of(self._given[0].model.protocol)

    @cached_property
    def growth(self) -> NodeGrowth:
        """The compiled handlers and the samples of node code, which the stages share."""
        from .node_growth import NodeGrowth  # noqa: PLC0415  # only for node code

        return NodeGrowth(
            self.models, self.listed, self.options, self.jobs, self.keeps_nodes, is_main=True
        )

    @property
    def has_sampled(self) -> bool:
        return "growth" in vars(self) and self.growth.has_sampled

    @property
    def is_compiled(self) -> bool:
        """Whether the sampling has run the handlers in native code."""
        return "growth" in vars(self) and self.growth.is_compiled

    @cached_property
    def modules(self) -> list[ModuleType]:
        """The user's files whose ``MODELS`` have the first model, and then that of its class."""
        first = self._given[0].model
        named = Path(self._given[0].module.partition("::")[0]).resolve()

        def lists_model(module: ModuleType) -> bool:
            listed = vars(module).get("MODELS")
            return isinstance(listed, list | tuple) and any(
                isinstance(x, Model) and (x.protocol, x.name) == (first.protocol, first.name)
                for x in listed
            )

        def distance(module: ModuleType) -> tuple[bool, bool, bool]:
            """Another file may list a model of that name, and the options have copied this one."""
            models = [x for x in module.MODELS if isinstance(x, Model)]
            return (
                Path(vars(module).get("__file__") or "").resolve() != named,
                all(x is not first for x in models),
                all(x.span != first.span for x in models),
            )

        loaded = [x for name, x in [*sys.modules.items()] if not name.startswith(f"{SPEC}.")]
        listing = [x for x in loaded if type(x) is ModuleType and lists_model(x)]
        listing.sort(key=distance)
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
        chosen = [] if own else own_or_inherited_models(first.model.protocol, "")
        own += [complete_if_chosen(f, given).model for f in chosen]
        selection = Options(
            properties=given.selected_properties, deadlock=given.deadlock, symmetry=given.symmetry
        )
        for model in own:
            found = replace(first, model=model, made_by=())
            if "::" in found.module:  # it names the class of the first model
                found = replace(found, module=found.source)
            with suppress(UsageError):  # another class need not have the selected property
                constants = _list_open_parameters(model, given)
                yield apply_options_to_model(found, replace(selection, constants=constants))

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

    def list_expected_to_hold(self, *, of_progress: bool) -> list[FoundModel]:
        """Return the models that a test of progress, or else of safety, starts from. A model that
        expects a failure excuses only that property, and only with its own setting."""
        found = []
        for one in (x for x in self.models if isinstance(x.model.expect, NoFailure)):
            failing = (x.model for x in self.models if not isinstance(x.model.expect, NoFailure))
            controls = [x for x in failing if setting_of(x) == setting_of(one.model)]
            known = {x.expect.property for x in controls if isinstance(x.expect, Violated)}
            if of_progress:
                stalls = (not known.isdisjoint(liveness_property_names(x)) for x in controls)
                if not (any(stalls) or any(isinstance(x.expect, Deadlocks) for x in controls)):
                    found.append(one)
            elif known.isdisjoint(names := safety_property_names(one.model)):
                found.append(one)
            elif others := tuple(x for x in names if x not in known):
                found.append(replace(one, model=replace(one.model, properties=others)))
        return found

    @property
    def why_not_monitored(self) -> str:
        """The reason for which this check does not owe the contract; empty if it does."""
        if not self.options.grow or self.options.selected_properties:
            return "--property is given" if self.options.grow else "--no-grow is given"
        is_listed = any(x.model == self._given[0].model for x in self._quick)
        return self.why_not_grown if self.is_left_to_first and is_listed else ""

    @property
    def why_not_enlarged(self) -> str:
        """The reason for which no larger instance is searched completely, if there is one."""
        return self.why_not_grown or ("the call chooses one instance" if self.keeps_nodes else "")

    @property
    def why_not_grown(self) -> str:
        """The reason for which only the given models are checked; empty if there is none."""
        options, models = self.options, [x.model for x in self.models]
        if not options.grow:
            return "--no-grow is given"
        if self.keeps_nodes:
            return ""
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

    @cached_property
    def jobs(self) -> int:
        """The number of processes for the searches of a stage, also of one that runs ``ahead``. A
        limit on memory covers one."""
        is_alone = self.options.memory_bytes or is_one_of_several_jobs() or not can_fork()
        return 1 if is_alone else self.options.threads or count_processors()

    @property
    def verdicts(self) -> list[Verdict]:
        return [x.outcome.verdict for x in self.results if x.outcome is not None]
