"""Grade one stage of a solution, by trials on simulated timers and by the search by rounds.

The grader takes only the node class from a solution, and builds its own cluster of it. So no
constraint, property or model in the file changes a grade.
"""

from __future__ import annotations

import io
import math
import random
from collections.abc import Iterator
from contextlib import redirect_stdout
from dataclasses import replace
from typing import Any, NamedTuple, assert_never

from ..impl.refine.recovery.costs import measure_costs
from ..impl.refine.recovery.timed_cluster import Stalled
from ..model_check.answers.call_history import explain_history
from ..model_check.answers.cost_table import format_cost_table
from ..model_check.answers.counterexample import Behaviour, Counterexample, ViolatedProperty
from ..model_check.answers.evidence import CheckedProperty, Evidence, ReportOnlyDetails
from ..model_check.answers.instance_bounds import InstanceBounds
from ..model_check.answers.node_steps import list_nodes
from ..model_check.answers.node_values import format_value
from ..model_check.answers.verdict import Holds, Verdict, Violated, Violation
from ..model_check.checking.check import RuntimeErrorWithTrace, check, raise_if_interrupted
from ..model_check.discovery.system_loading import Engine
from ..model_check.explore.property_checks import PropertyKind
from ..model_check.explore.search import Limits
from ..model_check.rounds.campaign import Campaign
from ..model_check.rounds.verdicts import evidence_of_sampling
from ..model_check.support.stage_status import report_stage
from ..spec.lang import Model, assumption
from ..spec.lang.cluster import cluster_of
from ..spec.lang.diagnostics import Diagnostic
from ..spec.lang.errors import SpecError, Unsupported
from ..spec.lang.instrumentation import iteration_limit
from ..spec.lang.leniency import as_in_host
from ..spec.lang.model import constants_of
from ..spec.lang.node import node_types
from ..spec.lang.nodes.description import description_of, roles_of
from ..spec.lang.source import class_span, show_type
from ..spec.lang.stored_types import alternatives
from ..spec.nodes import paxos, raft
from .adversary import Adversary
from .clients import Broken, Clients, Decree, Elections, Registers, Replication
from .host import Solution
from .manual import locate_page
from .paxos_rules import PaxosRules
from .raft_rules import Applied, Leads, RaftRules
from .trials import PATIENCE, Failure, Past, Trial

__all__ = ["grade"]

SIZES = (3, 4, 5)
SHARES = (0.45, 0.1, 0.45)
"""Of the trials. Two majorities of four nodes share two, which hides most bugs."""
VALUES = 1000
"""More than the requests of any trial."""
REIGNS = (2, 3, 3, 4, 4, 7)
"""The lengths of the pasts. The first trial of each size has none."""
FIRST_TRIALS = 100
"""This many trials precede the search by rounds, whose runs shrink better."""
MOST_ITERATIONS = 2000
"""Of a ``while``, which may go through the longest log of a trial."""
LONGEST_STATE = 300


class Task(NamedTuple):
    """What a stage asks of a node class, and the work that is spent on it."""

    clients: type[Clients]
    requests: tuple[type, ...]
    restarts: bool
    trials: int
    effort: float  # of the search by rounds
    chapters: tuple[str, ...]


TASKS = {
    "single decree": Task(Decree, (paxos.Propose,), True, 4000, 0.3, ("13_paxos",)),
    "elections": Task(Elections, (), False, 400, 0.1, ("03_elections",)),
    "replication": Task(
        Replication, (raft.Submit,), False, 2500, 0.3, ("04_replication", "05_commit")
    ),
    "restarts": Task(Replication, (raft.Submit,), True, 1000, 0.1, ("08_recovery",)),
    "register": Task(Registers, (raft.Read, raft.Submit), True, 1000, 0.1, ("11_reads",)),
}


def grade(stage: Model, seed: int, effort: float) -> Verdict:
    """**Errors** SpecError for a mistake in the solution; Unsupported if this is no stage."""
    if stage.name not in TASKS or len(roles_of(stage.protocol)) != 1:
        raise Unsupported(
            "a stage needs a cluster of one node class; keep MODELS as `new` wrote it"
        )
    state, token = random.getstate(), iteration_limit.set(MOST_ITERATIONS)
    try:
        with redirect_stdout(io.StringIO()):  # a handler's prints, from thousands of runs
            return _Grader(stage, seed, effort).run()
    except RuntimeErrorWithTrace as error:
        if error.code == Diagnostic.INDEX_OUT_OF_RANGE.code:  # the usual advice is a `require`
            error.advice = "test the index with `if`, or find the earlier step that makes it wrong"
        raise
    finally:
        random.setstate(state)
        iteration_limit.reset(token)


IN_PYTHON = (
    "  that is fewer than usual, since the code runs as plain Python, as it does with a print"
)


class _Grader:
    def __init__(self, stage: Model, seed: int, effort: float) -> None:
        self._stage, self._seed, self._effort = stage, seed, effort
        self._task = task = TASKS[stage.name]
        (self._cls,) = roles_of(stage.protocol)
        is_paxos = task.clients is Decree
        self._id: Any = paxos.Id if is_paxos else raft.Id
        self._require_interface((paxos.Value,) if is_paxos else (Leads, Applied))
        rules = PaxosRules if is_paxos else RaftRules
        self._model = Model(
            name=stage.name,
            protocol=self._extend(rules, cluster_of(self._cls)),
            sizes={self._id: SIZES[0], task.clients.data: 2},
            constants={"max_calls": 2} if task.clients is Registers else {},
        )
        loaded = check(self._model, engine=Engine.INTERPRET, limits=Limits(states=1), reduces=True)
        self._is_translated = raise_if_interrupted(loaded).evidence.remarks.is_translated
        self._campaign = Campaign(
            [self._restrict()],
            is_translated=self._is_translated,
            seed=seed,
            follows_dict_order=True,
        )
        self._trials = self._steps = self._planned_trials = 0

    def _require_interface(self, outputs: tuple[type, ...]) -> None:
        cls, requests = self._cls, self._task.requests
        types, cluster = node_types(cls), cluster_of(cls)
        is_register = self._task.clients is Registers
        if types.id is not self._id or {*alternatives(types.output)} != {*outputs}:
            names = " | ".join(map(show_type, outputs))
            advice = f"extend `Node[Id, Message, {names}]`, with the lab's Id and outputs"
        elif not {*requests} <= {*alternatives(types.request)}:
            advice = f"define `on_request(self, request: {' | '.join(map(show_type, requests))})`"
        elif getattr(cls, "linearizable_as", None) is not (raft.Register if is_register else None):
            advice = "write `linearizable_as = Register`, with the lab's, only in the last stage"
        elif description_of(cluster).timing:
            advice = "remove max_drift_percent, since safety must not depend on clocks here"
        elif constants := sorted(constants_of(cluster).keys() - {"max_calls"}):
            advice = f"make {constants[0]} a plain constant of the module"
        else:
            return
        problem = f"does not fit the stage `{self._stage.name}`"
        raise Diagnostic.NODE_CLASS.error(
            class_span(cls), cls=cls.__name__, problem=problem, advice=advice
        )

    def _extend(self, *bases: type[Any], **members: Any) -> type[Any]:
        own = self._stage.protocol
        return type(own.__name__, bases, {"__module__": own.__module__, **members})

    def _restrict(self) -> Model:
        """Return the model for the search by rounds, with only the stage's faults and requests."""
        task, sizes = self._task, dict(self._model.sizes)
        members: dict[str, Any] = {"few_nodes": _few_proposers}
        if task.clients is not Decree:
            members = {"few_nodes": _few_servers}
            if not task.requests:
                members["request"] = None
            elif not self._is_translated:  # compiled code is fast enough to try every request
                sizes[raft.Command] = SIZES[-1]
                members["requests"] = _list_calls if task.clients is Registers else _list_commands
        if not task.restarts:
            members["restart"] = None
        return replace(
            self._model, protocol=self._extend(self._model.protocol, **members), sizes=sizes
        )

    # -------------------------------------------------------------------------------- searches
    def run(self) -> Verdict:
        """The tables come first, since they refuse code whose runs would not repeat."""
        trials = range(max(FIRST_TRIALS, math.ceil(self._task.trials * self._effort)))
        few = trials[: len(trials) // 10]
        self._planned_trials = len(trials) + len(few) * (2 if self._task.restarts else 1)
        found = (
            self._search_by_rounds(most_shards=1)
            or self._run_trials(trials[:FIRST_TRIALS])
            or self._search_by_rounds(most_shards=None)
            or self._run_trials(trials[FIRST_TRIALS:])
            or self._run_trials(few, Adversary.run_repair)
        )
        if found is None and self._task.restarts:
            found = self._run_trials(few, Adversary.run_comeback)
        if found is None:
            return Holds(self._describe_pass())
        violation = Violation(found.claim.kind, found.claim.name, found)
        assert found.behaviour is not None
        return Violated(self._describe_failure(found.behaviour), (violation,))

    def _search_by_rounds(self, most_shards: int | None) -> Counterexample | None:
        sampling = self._campaign.run(self._task.effort * self._effort, most_shards=most_shards)
        if (run := sampling.failure) is None:
            if sampling.refusal:
                raise Unsupported(f"{self._cls.__name__} cannot be graded: {sampling.refusal}")
            return None
        if run.error is not None:
            raise RuntimeErrorWithTrace(run.error, run.behaviour)
        assert run.violation is not None
        return run.violation.counterexample

    def _run_trials(self, numbers: range, draw: Past = Adversary.run) -> Counterexample | None:
        task, model = self._task, self._model
        draws = bool(description_of(model.protocol).draws) or not self._is_translated
        for size, share in zip(SIZES, SHARES, strict=True):
            instance = replace(model, sizes={self._id: size, task.clients.data: VALUES})
            with instance.universe(), as_in_host():
                solution = Solution(self._cls, tuple(self._id), draws)
                for number in range(int(share * numbers.start), int(share * numbers.stop)):
                    report_stage("faults and recoveries", self._trials / self._planned_trials)
                    trial = Trial(task.clients, solution, self._seed << 32 | number << 3 | size)
                    reigns = REIGNS[number % len(REIGNS)] if number else 0
                    if failure := trial.run(draw, reigns, restarts=task.restarts):
                        return self._explain(trial, failure)
                    self._trials += 1
                    self._steps += trial.steps
        return None

    # --------------------------------------------------------------------------------- reports
    def _explain(self, trial: Trial, failure: Failure) -> Counterexample:
        error, behaviour = failure.error, failure.behaviour
        match error:
            case SpecError():
                raise RuntimeErrorWithTrace(error, behaviour)
            case Broken():
                claim = ViolatedProperty(PropertyKind.INVARIANT, error.name, str(error))
                if error.name == "linearizable":
                    claim = claim.with_reasons(*explain_history(self._cls, behaviour.states()))
            case Stalled():
                claim = ViolatedProperty(PropertyKind.LIVENESS, "progress")
                claim = claim.with_reasons(*_explain_stall(trial, failure))
            case _:
                assert_never(error)
        return Counterexample(claim, behaviour)

    def _describe(self, size: int, steps: int, remarks: ReportOnlyDetails) -> Evidence:
        task = self._task
        checked = [CheckedProperty(PropertyKind.INVARIANT, x) for x in task.clients.properties]
        return replace(
            evidence_of_sampling(self._model, remarks, 0),
            bounds=InstanceBounds(
                sizes=(("Id", size),),
                never_restarted=not task.restarts,
                node_classes=(self._cls.__name__,),
            ),
            properties=(*checked, CheckedProperty(PropertyKind.LIVENESS, "progress")),
            states=steps + 1,
            transitions=steps,
        )

    def _describe_pass(self) -> Evidence:
        sampling, costs = self._campaign.sampling, tuple(self._describe_costs())
        notes = (
            f"safety: {sampling.describe()}",
            *([] if self._is_translated else [IN_PYTHON]),
            f"safety and progress: {self._trials:,} runs in which the faults end",
            *costs,
        )
        effort = "" if self._effort == 1 else f" with effort {self._effort:g}"
        remarks = ReportOnlyDetails(
            caveat=f"in the grader's runs{effort}", notes=notes, costs=costs
        )
        return self._describe(SIZES[-1], self._steps + sampling.steps, remarks)

    def _describe_costs(self) -> Iterator[str]:
        if not self._task.requests:
            return
        sizes = ({**self._model.sizes, self._id: x} for x in (SIZES[0], SIZES[-1]))
        models = (replace(self._model, sizes=x) for x in sizes)
        yield from format_cost_table([measure_costs(x, self._effort) for x in models], [""])

    def _describe_failure(self, behaviour: Behaviour) -> Evidence:
        pages = tuple(f"book/{x}" for x in self._task.chapters)
        numbers = [str(int(x.partition("_")[0])) for x in self._task.chapters]
        notes = (
            f"task and hints: {locate_page('paxos' if self._task.clients is Decree else 'raft')}",
            f"the manual's book explains this stage in chapter {' and chapter '.join(numbers)}",
        )
        remarks = ReportOnlyDetails(qualifier="one run", notes=notes, pages=pages)
        return self._describe(len(list_nodes(behaviour.initial)), len(behaviour.steps), remarks)


def _explain_stall(trial: Trial, failure: Failure) -> Iterator[str]:
    last, limit = failure.last, PATIENCE.timeouts
    healthy = ", ".join(str(last.ids[n]) for n in trial.healthy)
    yield (
        f"After step {failure.faulty_steps}, the messages in flight are lost. "
        f"From then on only {healthy} run, without faults."
    )
    yield f"They {failure.error}.".replace(f"{limit} timeouts", f"{limit} s")
    if len(elected := last.list_elections_after(failure.faulty_steps)) > 1:
        yield (
            f"They elect {len(elected):,} leaders, one after another; "
            f"the second in step {elected[1]:,}."
        )
    yield f"Only the beginning is shown. After {len(last.history):,} steps, the nodes are:"
    for n in sorted(last.up):
        text = format_value(last.servers[n], named=True)
        if len(text) > LONGEST_STATE:
            text = f"{text[: LONGEST_STATE // 3]} ... {text[-2 * LONGEST_STATE // 3 :]}"
        yield f"  {text}"


# ------------------------------------------------------------- members of the grader's cluster
@assumption
def _few_proposers(self: Any) -> bool:
    return len(paxos.Id) <= SIZES[-1]


@assumption
def _few_servers(self: Any) -> bool:
    return len(raft.Id) <= SIZES[-1]


def _list_commands(self: Any, node: raft.Id) -> frozenset[raft.Submit]:
    """Each server has one command, so the entries of two leaders usually differ. The third server
    has that of the first, as if a client tries again."""
    return frozenset({raft.Submit(list(raft.Command)[0 if node.index == 2 else node.index])})


def _list_calls(self: Any, node: raft.Id) -> frozenset[raft.Read | raft.Submit]:
    return _list_commands(self, node) | {raft.Read()}
