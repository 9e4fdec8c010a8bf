"""The stage that checks a variant for progress, in the progress models of its base.

Such a model's class adds only bounds and liveness properties to the base, so it can be mixed with
any variant. A variant's file opts out with ``PROGRESS = False``.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import is_dataclass, replace
from functools import cache, partial
from operator import itemgetter
from typing import Any

from ....spec.lang.contract import ReplicatedLog
from ....spec.lang.errors import BallotproofError, SpecError, Unsupported
from ....spec.lang.fault_assumptions import FaultAssumption, Kind, faults_end
from ....spec.lang.model import Model, constants_of, sorts_of
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of, is_cluster, roles_of
from ....spec.lang.protocol import field_names
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.stored_types import alternatives
from ....spec.lang.trial import state_promise
from ....spec.lang.values import SubsetOf
from ...answers.expectation import outcome_of
from ...answers.instance_bounds import liveness_property_names
from ...answers.stages import Detail
from ...answers.text_report import ModelResult
from ...answers.verdict import Holds, Unknown, Verdict, Violated, headline, violations_of
from ...checking.check import RuntimeErrorWithTrace, check, raise_if_interrupted
from ...checking.recovery_on_tables import NoStall, look_for_stall_on_tables
from ...discovery.companions import companions_of, is_feature, load_companion
from ...discovery.discover import SPEC, FoundModel
from ...discovery.system_loading import Engine
from ...explore.cpu_limit import CpuLimit
from ...explore.search import Limits, SearchContext, StopReason
from ...explore.system import Gap, Note, Remark
from ...support.cut_short import note_search_cut_short
from ...support.stage_status import report_stage
from ...support.worker_pool import run_in_parallel
from ..plans.names import PROGRESS, RECOVERY
from ..plans.stage import CannotRun, NotApplicable, Open, Outcome, Passed, Refuted, Turn, refuted_by
from ..variant_checks.subject import Subject

MOST_STATES, MOST_S = 25_000, 30.0
"""A variant may have far more states than its base. Only this many are examined in each model, and
for this much CPU time."""
MOST_WALL_S = 300.0
"""This ends a handler that loops for ever, during which no progress is reported."""

STAGE = "models of progress"
NO_GOAL = 'the file states no goal, such as `PROGRESS = "apply"`'
GOALS = ("apply", "reply", "output")
OPT_OUT = "if it is meant to stall, `PROGRESS = False` in the file turns the liveness tests off"
TO_ACCEPT = "to accept that, write `PROGRESS = False` in the file"
ROLLS_BACK = "nodes may roll back for ever"


def run_early(subject: Subject, turn: Turn) -> Outcome:
    """The plan goes on after a stall, since a later stage may find an unsafe state."""
    if not subject.is_compiled:
        return NotApplicable(subject.NOT_CHEAP)
    outcome = subject.take_pass(PROGRESS, turn) or run(subject, turn)
    return replace(outcome, is_final=False) if isinstance(outcome, Refuted) else outcome


def run(subject: Subject, turn: Turn) -> Outcome:
    if reason := why_not_tested(subject):
        return NotApplicable(reason)
    own = [x.model for x in list_tested(subject)]
    if not any(_pair_with_known(own)):
        has_no_goal = subject.is_node_code and choose_recovery(subject) is None
        return NotApplicable(
            NO_GOAL if has_no_goal else "the protocol has no base with models of progress"
        )
    if subject.is_node_code and description_of(own[0].protocol).faulty_role:
        return CannotRun(ROLLS_BACK, TO_ACCEPT)
    if has_features(own[0].protocol):
        return NotApplicable("features have too many states for its models")
    return ProgressCheck(subject, turn).run()


def _read_setting(subject: Subject) -> object:
    declared = (vars(x)["PROGRESS"] for x in subject.modules if "PROGRESS" in vars(x))
    # Any other value of that name is the user's own.
    return next((x for x in declared if x is False or (type(x) is str and x in GOALS)), True)


def list_tested(subject: Subject) -> list[FoundModel]:
    """Return the models whose progress is tested. One with liveness properties has said itself what
    progress means, unless the file names a goal too."""
    models = subject.list_expected_to_hold(of_progress=True)
    has_goal = isinstance(_read_setting(subject), str)
    return [x for x in models if has_goal or not liveness_property_names(x.model)]


def why_not_tested(subject: Subject) -> str:
    """Return the reason for which no test of progress applies; empty if there is none."""
    if subject.why_not_grown or subject.options.selected_properties:
        return subject.why_not_grown or "--property is given"
    if subject.keeps_nodes and subject.models[0].model.properties is not None:
        return "the call selects properties"
    if _read_setting(subject) is False:
        return "the file has `PROGRESS = False`"
    if subject.contract and not subject.contract.promises("progress"):
        return "the contract drops progress"
    if list_tested(subject):
        return ""
    if any(liveness_property_names(x.model) for x in subject.models):
        return "the models have liveness properties of their own"
    return "a model is expected to fail"


def choose_recovery(subject: Subject) -> tuple[RecoveryGoal, type[Any] | None] | None:
    """Return the goal of the test on a clock, and the base that declares it, if one does."""
    variant = list_tested(subject)[0].model.protocol
    if (chosen := _choose_goal(subject, variant)) is None:
        return None
    declared = ((x, companions_of(x).promise) for role in roles_of(variant) for x in role.__mro__)
    promises = tuple(load_companion(x, name) for x, name in declared if name)
    withstood = {companions_of(x).withstands for role in roles_of(variant) for x in role.__mro__}
    survives = withstood >= {"deaf followers", "deaf leaders"}
    return chosen[0]._replace(promises=promises, survives_one_way=survives), chosen[1]


def list_owed(subject: Subject) -> Iterator[tuple[object, Gap]]:
    """Yield the entries of the ledger for progress, which either test ticks off, and for each
    promise of a feature."""
    if why_not_tested(subject):
        return
    recovery = choose_recovery(subject) if subject.is_node_code else None
    if recovery or any(progress_models_of([x.model for x in list_tested(subject)])):
        yield PROGRESS, Gap("progress was not checked", advice=TO_ACCEPT, entry="progress")
    # A call that chooses the nodes may have too few for a trial: two have no minority.
    for promise in recovery[0].promises if recovery and not subject.keeps_nodes else ():
        message = f"this guarantee was never tried: {state_promise(promise).removesuffix('.')}"
        advice = (
            "its trial needs a stable leader, in the state that the feature itself would reach, "
            "and the feature's requests in the annotation of your `on_request`"
        )
        yield promise, Gap(message, advice=advice, entry="promises")


def has_features(variant: type[Any]) -> bool:
    return any(is_feature(x) for role in roles_of(variant) for x in role.__mro__)


def _choose_goal(
    subject: Subject, variant: type[Any]
) -> tuple[RecoveryGoal, type[Any] | None] | None:
    setting = _read_setting(subject)
    if isinstance(setting, str):
        return RecoveryGoal(setting), None  # type: ignore[arg-type]  # it is one of the literals
    base, contract = next(filter(_is_base, variant.__mro__), None), subject.contract
    if contract and contract.every_node_replies:
        return RecoveryGoal("reply"), None
    if base is None or (module := companions_of(base).progress) is None:
        if contract is None:
            return None
        if description_of(variant).has_history:
            return RecoveryGoal("reply"), None
        return RecoveryGoal("apply" if isinstance(contract, ReplicatedLog) else "output"), None
    goal = getattr(load_companion(base, module), "RECOVERY", {}).get(base)
    return None if goal is None else (goal, base)


def progress_models_of(models: Sequence[Model]) -> Iterator[Model]:
    """Yield the progress models for a variant, with the further sizes and constants of its own
    ``models``. A base whose rules a shipped class has changed gives it none."""
    return (adapted for _, adapted in _pair_with_known(models) if adapted is not None)


def _pair_with_known(models: Sequence[Model]) -> Iterator[tuple[Model, Model | None]]:
    variant = models[0].protocol
    base = next(filter(_is_base, variant.__mro__), None)
    if base is None or (module := companions_of(base).progress) is None:
        return
    for known in getattr(load_companion(base, module), "MODELS", ()):
        if _base_of(known.protocol) is base:
            adapted = (_adapt(known, own, base) for own in models if own.protocol is variant)
            distinct: list[Model] = []
            for model in filter(None, adapted):
                if all(
                    (x.constants, x.quorums) != (model.constants, model.quorums) for x in distinct
                ):
                    distinct.append(model)
            yield from ((known, x) for x in distinct)
            if not distinct:
                yield known, None


def _is_base(cls: type[Any]) -> bool:
    is_shipped = cls.__module__.startswith(f"{SPEC}.") and not is_feature(cls)
    return is_shipped or companions_of(cls).progress is not None


def _base_of(progress: type[Any]) -> type[Any]:
    return next(x for x in progress.__mro__ if x.__module__ != progress.__module__)


def _adapt(known: Model, own: Model, base: type[Any]) -> Model | None:
    """Return a progress model for the protocol of ``own``; None if that has constants or quorums
    which may be meant for another number of nodes."""
    nodes, count = next(iter(known.sizes.items()))
    subsets = [x for x in sorts_of(own.protocol) if issubclass(x, SubsetOf)]
    has_quorums = bool(own.quorums or set(subsets).difference(sorts_of(base)))
    has_constants = bool(constants_of(own.protocol).keys() - constants_of(base).keys())
    if (has_quorums or has_constants) and own.sizes.get(nodes) != count:
        return None
    classes: Any = known.protocol, own.protocol
    # Other quorums may need more than a majority on purpose.
    fairness = _keep_all_up(known, nodes) if has_quorums else known.fairness
    return replace(
        known,
        name=f"progress: {known.name}",
        protocol=_mix(*classes),
        sizes={**own.sizes, **known.sizes},
        quorums=own.quorums,
        constants={**own.constants, **known.constants},
        fairness=fairness,
        slow=False,
        expect=None,
    )


def _keep_all_up(model: Model, nodes: Any, but: int | None = None) -> list[Any]:
    """Return a model's assumptions, changed so that no node stays down, or just one."""
    ends = [
        x for x in model.fairness if isinstance(x, FaultAssumption) and x.kind is Kind.FAULTS_END
    ]
    faults = (name for x in ends for name in x.methods)
    assumed: Any = faults_end(nodes, *faults, down=0 if but is None else 1)
    return [replace(assumed, only=but), *(x for x in model.fairness if x not in ends)]


def _ask_own_quorums(model: Model, nodes: Any, goal: str) -> list[Model]:
    """Return a model for each node that may stay down, whose goal is due only if the others are a
    quorum of the variant. The module of the model gives that goal in ``OWN_QUORUMS``."""
    module = sys.modules[model.protocol.__bases__[0].__module__]
    if (own := getattr(module, "OWN_QUORUMS", {}).get(goal)) is None:
        return []
    classes: Any = own[0], model.protocol
    return [
        replace(
            model,
            protocol=_mix(*classes),
            constants={**model.constants, "stays_down": down},
            properties=[own[1]],
            fairness=_keep_all_up(model, nodes, but=down),
        )
        for down in range(1, model.sizes[nodes] + 1)
    ]


def _find_added_request(verdict: Verdict, base: type[Any]) -> str | None:
    """Name a request in a counterexample that the base lacks. It may change the members, after
    which a majority of all nodes need not be a quorum."""
    if not is_cluster(base):
        return None
    known = alternatives(description_of(base).types.request)
    runs = filter(None, (x.counterexample.behaviour for x in violations_of(verdict)))
    steps = (x for run in runs for x in run.steps if x.action == "request")
    kinds = (type(x.arguments.get("request")) for x in steps)
    return next((x.__name__ for x in kinds if is_dataclass(x) and x not in known), None)


def adds_history(variant: type[Any], base: type[Any]) -> bool:
    """Whether only the variant bounds its calls. The base's goal may then need more than it has."""
    if not is_cluster(base):
        return False
    return description_of(variant).has_history and not description_of(base).has_history


def _find_clash(model: Model) -> str | None:
    """Return a name that both the class of a progress model and the variant add to their base."""
    progress, variant = model.protocol.__bases__
    added = {x for x in dir(progress) if x[0] != "_"}.difference(dir(_base_of(progress)))
    return min(added & {*dir(variant), *field_names(variant)}, default=None)


@cache
def _mix(progress: type[Any], variant: type[Any]) -> type[Any]:
    members = {"__module__": variant.__module__, "__qualname__": variant.__qualname__}
    return type(variant.__name__, (progress, variant), members | {"__doc__": variant.__doc__})


class ProgressCheck:
    """Searches the progress models of a variant's base."""

    def __init__(self, subject: Subject, turn: Turn) -> None:
        self._subject, self._turn = subject, turn
        self._found, self._deadline = list_tested(subject), turn.deadline
        self._is_partial = False
        self._undecided: dict[str, list[str]] = {}  # the names of models, by their verdict

    def _skip(self, message: str, advice: str = "", kind: type[Remark] = Note) -> None:
        opt_out = "write `PROGRESS = False` in the file"
        advice = f"{advice}, or {opt_out}" if advice else f"to accept that, {opt_out}"
        self._turn.warnings.append(kind(message, advice=advice))

    def _warn_of_other_sizes(self, own: Sequence[Model]) -> None:
        """Only in the largest progress models may a node be down."""
        sizes = [(*next(iter(x.sizes.items())), y) for x, y in _pair_with_known(own)]
        if sizes:
            sort, count, adapted = max(sizes, key=itemgetter(1))
            if adapted is None:
                self._skip(
                    f"progress was not checked with {sort.__name__}={count}, "
                    "since the constants or quorums are given only for other sizes",
                    "add a model of that size",
                )

    def run(self) -> Outcome:
        if getattr(self._subject.contract, "stores_log", None):
            return NotApplicable("its models expect every node to store the log")
        if failure := self._check_models([x.model for x in self._found]):
            return refuted_by(failure)
        self._warn_of_undecided()
        if self._turn.warnings:
            return Open("a model of progress was left out or undecided")
        if self._is_partial:
            return Open(f"some of its models have over {MOST_STATES:,} states")
        return Passed()

    def _check_models(self, own: Sequence[Model]) -> ModelResult | None:
        """Return the result of the first progress model that fails, if there is one."""
        variant, models = own[0].protocol, [*progress_models_of(own)]
        held = list[str]()
        if self._subject.keeps_nodes:
            nodes = node_types(roles_of(variant)[0]).id
            models = [x for x in models if x.sizes[nodes] <= own[0].sizes[nodes]]
        else:
            self._warn_of_other_sizes(own)
        passed = self._pass_quickly(models)
        for done, model in enumerate(models):
            report_stage(STAGE, done / len(models))
            name = model.name.removeprefix("progress: ")
            progress = model.protocol.__bases__[0]
            if clash := _find_clash(model):
                self._skip(f"progress was not checked: it needs the name {clash}", "rename yours")
                return None
            if done < len(passed):
                if (why := passed[done].stopped) is None:
                    held.append(name)
                else:
                    self._note_unknown(name, f"unknown: stopped at the {why.value}", why)
                continue
            try:
                verdict = self._check(model)
                if request := _find_added_request(verdict, _base_of(progress)):
                    nodes = node_types(roles_of(progress)[0]).id
                    assert isinstance(verdict, Violated)
                    asked = _ask_own_quorums(model, nodes, verdict.property)
                    verdict = self._check(replace(model, fairness=_keep_all_up(model, nodes)))
                    if isinstance(verdict, Holds) and not (
                        asked and all(isinstance(self._check(x), Holds) for x in asked)
                    ):
                        self._skip(
                            f"after a request {request}, progress needs more than a majority of "
                            f"all nodes, and was checked with all of them up ({name})",
                            kind=Gap,
                        )
                        continue
                if excuse := self._excuse(model, verdict):
                    self._turn.tick([PROGRESS])  # a weaker goal holds
                    self._skip(f"{excuse} ({name})")
                    continue
            except RuntimeErrorWithTrace as error:
                error.instance = f"the model of progress `{name}`"
                return ModelResult(replace(self._found[0], model=model), None, error)
            except (SpecError, Unsupported) as error:
                reason = getattr(error, "message", error)
                self._skip(f"progress was not checked ({name}): {reason}")
                continue
            if isinstance(verdict, Violated) and adds_history(variant, _base_of(progress)):
                self._skip(f"progress is undecided, since `max_calls` limits the requests ({name})")
                break
            if isinstance(verdict, Violated):
                evidence = verdict.evidence
                remarks = replace(evidence.remarks, notes=(*evidence.remarks.notes, OPT_OUT))
                verdict = verdict.with_evidence(replace(evidence, remarks=remarks))
                return ModelResult(replace(self._found[0], model=model), outcome_of(verdict, None))
            if isinstance(verdict, Holds):
                held.append(name)
            else:
                why = verdict.why if isinstance(verdict, Unknown) else None
                self._note_unknown(name, headline(verdict), why)
        if held:
            said = f"progress holds once faults end: {', '.join(dict.fromkeys(held))}"
            line = Detail(said, "liveness in small models", is_of_liveness=True)
            self._turn.tick([PROGRESS], line)
        return None

    def _excuse(self, model: Model, verdict: Verdict) -> str:
        """Return a warning if a goal is missed only because the model is small. The module of the
        model says in ``WEAKER_GOALS`` what has to hold then."""
        module = sys.modules[model.protocol.__bases__[0].__module__]
        goals: dict[str, tuple[str, str]] = getattr(module, "WEAKER_GOALS", {})
        if not isinstance(verdict, Violated) or verdict.property not in goals:
            return ""
        goal, warning = goals[verdict.property]
        is_missed = isinstance(self._check(replace(model, properties=[goal])), Violated)
        return "" if is_missed else warning

    def _note_unknown(self, name: str, said: str, why: StopReason | None) -> None:
        if why is StopReason.STATES:  # like a sampled run, such a search is a test
            self._turn.tick([PROGRESS])
        if why is StopReason.STATES and isinstance(self._turn.earlier.get(RECOVERY), Passed):
            self._is_partial = True  # progress is then sampled, as safety is in large instances
            return
        if why is StopReason.TIME:
            note_search_cut_short()
        self._undecided.setdefault(said, []).append(name)

    def _warn_of_undecided(self) -> None:
        most = f"at most {MOST_STATES:,} states and {MOST_S:g} CPU seconds"
        for said, names in self._undecided.items():
            self._skip(f"progress is {said} ({', '.join(names)}); each search gets {most}")

    def _pass_quickly(self, models: Sequence[Model]) -> list[NoStall]:
        """Return the results of the first models that do not fail, if there is a faster way to get
        them: the tables of node code, or several processes. The others get an ordinary check."""
        jobs, attempt = min(self._subject.jobs, len(models)), self._try_ordinary_check
        if self._is_translated_node_code():
            attempt = self._try_on_tables
        elif jobs < 2:
            return []
        passed = list[NoStall]()
        with closing(run_in_parallel([partial(attempt, x) for x in models], jobs)) as results:
            for result in results:
                if result is None:
                    break
                passed.append(result)
                report_stage(STAGE, len(passed) / len(models))
        return passed

    def _is_translated_node_code(self) -> bool:
        verdicts = self._subject.verdicts
        is_translated = all(x.evidence.remarks.is_translated for x in verdicts)
        is_translated &= bool(verdicts) or self._subject.is_compiled
        return self._subject.is_node_code and is_translated

    def _try_ordinary_check(self, model: Model) -> NoStall | None:
        with suppress(BallotproofError):
            return NoStall() if isinstance(self._check(model), Holds) else None
        return None

    def _try_on_tables(self, model: Model) -> NoStall | None:
        context = SearchContext(self._limits(), report=CpuLimit(MOST_S))
        if _find_clash(model):
            return None
        compiled = self._found[0].model if self._subject.is_compiled else None
        return look_for_stall_on_tables(model, context, compiled)

    def _limits(self) -> Limits:
        return Limits(states=MOST_STATES, seconds=self._deadline.cap(MOST_WALL_S))

    def _check(self, model: Model) -> Verdict:
        search = partial(check, model, limits=self._limits(), report=CpuLimit(MOST_S))
        try:
            return raise_if_interrupted(search(engine=Engine.INTERPRET))
        except SpecError as error:  # node code that only the tables can run
            if isinstance(error, RuntimeErrorWithTrace) or not is_cluster(model.protocol):
                raise
            return raise_if_interrupted(search())
