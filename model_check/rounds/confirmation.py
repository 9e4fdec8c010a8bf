"""Replay a script in plain Python, with no table between its steps, and describe what fails."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from dataclasses import replace
from typing import Any, NamedTuple

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import InternalError, SpecError
from ...spec.lang.execute import action_parameters
from ...spec.lang.leniency import is_error_of_translation
from ...spec.lang.long_loops import is_loop_limit, loops_end
from ...spec.lang.model import Model
from ...spec.lang.node import node_types
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.protocol import methods_of
from ...spec.lang.values import Sort, current_universe
from ..answers.counterexample import Behaviour, Counterexample, behaviour_from_path
from ..answers.node_steps import append_prints, format_node_step
from ..answers.verdict import Violation
from ..answers.violation_explanation import describe_violated_property
from ..backends.plain_python import PlainPythonSystem
from ..explore.property_checks import PropertyKind
from ..explore.search import Path
from ..explore.system import Transition
from ..nodes.local_graph import NotLocal
from ..nodes.replay import replay_on_live_nodes, take_snapshot
from ..nodes.system import Move, TabulatedSystem
from .compiled_steps import Disagreement
from .instances import list_exceeded_constraints, needs_whole_states
from .scripts import Cue, Played, format_script, play, write_script
from .shrinking import split_into_rounds
from .simulator import ERROR, Reading, Simulator, Tick, simulating
from .whole_states import WholeStatePlayer

__all__ = ["ConfirmedRun", "confirm", "find_harmless_error_of_translation"]


class ConfirmedRun(NamedTuple):
    """A run of the instance ``model``. It ends in a ``violation``, just before an ``error``, or in
    neither. ``exceeded`` names the constraints that it ignores, and ``script`` replays it."""

    model: Model
    behaviour: Behaviour
    violation: Violation | None
    error: SpecError | None
    exceeded: list[str]
    script: str


def confirm(model: Model, reading: Reading, script: Sequence[Cue]) -> ConfirmedRun:
    """**Errors** InternalError if plain Python disagrees with the tables."""
    if needs_whole_states(model):
        return _confirm_on_whole_states(model, reading, script)
    with simulating(model, reading) as simulator:
        played, tables = play(simulator, script, thorough=True), simulator.system
        path, failing, name = _build_path(simulator, played), None, played.failure
        if any(map(tables.graph.error_of, played.states[-1].locals)):
            path, failing = Path(path.initial, path.steps[:-1]), path.steps[-1]
        system: Any = PlainPythonSystem(model) if reading.is_translated else tables
        replayed, error, broken = path, None, list[str]()
        try:
            if reading.is_translated:
                replayed = Path(take_snapshot(system.execution, tables.whole(path.initial)))
                if replayed.initial not in system.initial():
                    raise InternalError("the tables and plain Python have different initial states")
                for step in (*path.steps, *filter(None, [failing])):
                    replayed = replayed.extended_by(_take(system, tables, replayed.last, step))
            else:
                replay_on_live_nodes(tables, path, failing)
            broken += _list_broken(model, system, replayed, name)
        except SpecError as raised:
            error = raised
        if error is None and failing is not None:  # one that only the tables notice
            error = next(filter(None, map(tables.graph.error_of, played.states[-1].locals)))
        if error is None and name is not None and name not in broken:
            raise InternalError(f"plain Python does not confirm {name} after a sampled run")
        script = write_script(simulator, played.trail)
        behaviour = _show_in_rounds(system, replayed, script, tables.graph.ids)
        if failing is not None and len(replayed.steps) == len(path.steps):
            said = format_node_step(failing.action, tables.arguments_by_name(failing))
            said = append_prints(said, tables.list_prints(path.last, failing))
            behaviour = replace(behaviour, _failing=said)
        violation = None if error else _describe_violation(model, name, behaviour)
        wholes = [*map(tables.whole, played.states[:-1])]
        exceeded = list_exceeded_constraints(model.protocol, wholes)
        return ConfirmedRun(model, behaviour, violation, error, exceeded, format_script(script))


def find_harmless_error_of_translation(
    model: Model, reading: Reading, script: Sequence[Cue]
) -> SpecError | None:
    """Return the error at the end of a run of translated code, if plain Python need not have it:
    Python gives its dicts an order, and accepts a negative index and a long loop."""
    if not reading.is_translated or needs_whole_states(model):
        return None

    def repeat() -> None:
        if (raised := confirm(model, reading, script).error) is not None:
            raise raised

    error = confirm(model, reading, script).error
    if not (loops_end(repeat) if is_loop_limit(error) else is_error_of_translation(error)):
        return None
    try:
        plain = confirm(model, reading._replace(is_translated=False), script).error
    except (SpecError, NotLocal):
        return None
    return None if plain is not None and plain.code == Diagnostic.NODE_CLASS.code else error


def _confirm_on_whole_states(model: Model, reading: Reading, script: Sequence[Cue]) -> ConfirmedRun:
    with (
        model.universe() as universe,
        closing(WholeStatePlayer.load(model, universe, reading)) as player,
    ):
        name, write_taken = player.play(script, thorough=True)
        script, system = write_taken(), PlainPythonSystem(model)
        try:
            path, error, failing = player.repeat_in_python()
        except Disagreement as reason:
            raise InternalError(str(reason)) from None
        try:
            is_confirmed = error or name is None or name in _list_broken(model, system, path, name)
        except SpecError as raised:
            is_confirmed = error = raised
        if not is_confirmed:
            raise InternalError(f"plain Python does not confirm {name} after a sampled run")
        ids = [x for cls in roles_of(model.protocol) for x in node_types(cls).id]
        behaviour = _show_in_rounds(system, path, script, ids)
        if failing is not None:
            said = format_node_step(failing.action, system.arguments_by_name(failing))
            behaviour = replace(behaviour, _failing=said or failing.action)
        violation = None if error else _describe_violation(model, name, behaviour)
        exceeded = player.list_exceeded(script)
        return ConfirmedRun(model, behaviour, violation, error, exceeded, format_script(script))


def _list_broken(model: Model, system: Any, path: Path, name: str | None) -> list[str]:
    """Check the end of a path: by the named property, or else by all. **Errors** SpecError."""
    names = model.properties if name in (None, ERROR) else [name]
    broken = [*system.broken_invariants(path.last, names)]
    if path.steps:
        broken += system.broken_step_invariants(*path.states()[-2:], names)
    return broken


def _show_in_rounds(
    system: Any, path: Path, script: Sequence[Cue], ids: Sequence[Sort]
) -> Behaviour:
    rounds = split_into_rounds(script[: len(path.steps)])
    shown = tuple((ids[x.actor], len(x.cues)) for x in rounds)
    return replace(behaviour_from_path(system, path), rounds=shown)


def _describe_violation(model: Model, name: str | None, behaviour: Behaviour) -> Violation | None:
    if name is None:
        return None
    is_of_states = name in methods_of(model.protocol, "invariant")
    kind = PropertyKind.INVARIANT if is_of_states else PropertyKind.STEP_INVARIANT
    claim = describe_violated_property(model, current_universe(), kind, name, behaviour)
    return Violation(kind, name, Counterexample(claim, behaviour))


def _build_path(simulator: Simulator, played: Played) -> Path:
    graph, steps = simulator.graph, list[Transition]()
    for step, before, after in zip(played.trail, played.states, played.states[1:], strict=False):
        if isinstance(step, Tick):
            slow = (graph.advance(x, step.ms)[False] for x in before.locals)
            pairs = zip(graph.ids, slow, after.locals, strict=True)
            fast = frozenset(
                me for me, a, b in pairs if graph.pass_barrier(graph.pass_barrier(a)) != b
            )
            steps.append(Transition("tick", (*map(graph.values.number, (step.ms, fast)),), after))
        else:
            move = Move(step.node, simulator.label_of(step.event))
            steps.append(simulator.system.transition(move, after))
    return Path(played.states[0], tuple(steps))


def _take(
    plain: PlainPythonSystem, tables: TabulatedSystem, state: Any, step: Transition
) -> Transition:
    """Take one step in the cluster model. Only if its own arguments are not enough, as for a draw,
    are the other steps of its action tried."""
    execution, given = plain.execution, tuple(tables.arguments_by_name(step).values())
    target = take_snapshot(execution, tables.whole(step.target))
    if len(action_parameters(execution.protocol, execution.actions[step.action])) == len(given):
        if execution.take(state, step.action, given) == target:
            return Transition(step.action, given, target)
    steps = [x for x in execution.steps_of(step.action, state) if x.state == target]
    if not steps:
        raise InternalError(f"plain Python cannot take a step {step.action} of a sampled run")
    same = next((x for x in steps if x.arguments[: len(given)] == given), steps[0])
    return Transition(same.action, same.arguments, target)
