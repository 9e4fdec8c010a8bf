"""Checking one model: its assumptions, then a search, then the verdict with all it rests on.

This is what the command line calls, and what a test of a user's own protocol calls.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from enum import Enum
from functools import partial
from typing import TYPE_CHECKING

from ..spec.lang.diagnostics import Diagnostic
from ..spec.lang.errors import InternalError, Unsupported, UsageError
from ..spec.lang.model import Deadlocks, Model
from ..spec.lang.model import Holds as ExpectHolds
from ..spec.lang.model import Violated as ExpectViolated
from ..spec.lang.protocol import methods_of
from .answers.bounds import claims_of_long_run
from .answers.counterexample import Behaviour, behaviour_of
from .answers.nearest import hint_for
from .answers.verdict import (
    Holds,
    Unknown,
    Verdict,
)
from .engine import Engine, system_of
from .examination import Examination, Mistake, Walks, versions
from .explore.breadth_first import breadth_first
from .explore.claims import Claims
from .explore.resources import NO_RESOURCES, Resources
from .explore.search import NO_LIMITS, Exploration, Limits, Report, Why
from .explore.system import Form, System
from .explore.takeover import with_takeover

if TYPE_CHECKING:
    from .backends.symmetry import Symmetry

__all__ = [
    "Examination",
    "Mistake",
    "Order",
    "Walks",
    "check",
    "property_names",
    "sample",
    "simulate",
    "versions",
    "with_options",
]


WORTH_WALKING = 500_000
"""From so many steps on walks are native unasked. The walks of a seed depend on it."""

WORTH_SIFTING = 10_000
"""From so many steps on, machine code that has made a search judges the long run too."""

MOST_EXCHANGED = 200
"""With more elements of a sort, the default engine keeps to states: sorting them costs too much."""


class Order(Enum):
    """In which order states are visited."""

    BREADTH_FIRST = "breadth first"
    DEPTH_FIRST = "depth first"


# ------------------------------------------------------------------------------------ options
def with_options(
    model: Model,
    *,
    properties: Sequence[str] = (),
    deadlock: bool | None = None,
    symmetry: bool | None = None,
) -> Model:
    """The model, checked for other properties, and with deadlocks allowed or not.

    What was expected of it is kept as far as it still speaks of what is checked.
    **Errors** UsageError for a property that the protocol does not have.
    """
    expect = model.expect
    if properties:
        known = property_names(model)
        for name in properties:
            if name not in known:
                hint = hint_for(name, known, "it has")
                raise UsageError(f"{model.protocol.__name__} has no property {name}; {hint}")
        model = replace(model, properties=tuple(properties))
        if isinstance(expect, ExpectViolated) and expect.property not in properties:
            expect = None
    if deadlock is not None and deadlock != model.deadlock:
        model = replace(model, deadlock=deadlock)
        if isinstance(expect, Deadlocks):
            expect = None
    if symmetry is not None and symmetry != model.symmetry:
        counted = model.symmetry is True
        model = replace(model, symmetry=symmetry)
        if isinstance(expect, ExpectHolds) and symmetry is not counted:
            expect = replace(expect, states=None)
    return replace(model, expect=expect)


def property_names(model: Model) -> list[str]:
    """All that can be checked of a model, by name."""
    kinds = ("invariant", "step_invariant", "reachable", *(f.value for f in Form), "refines")
    return [name for kind in kinds for name in methods_of(model.protocol, kind)]


# -------------------------------------------------------------------------------------- check
def check(
    model: Model,
    *,
    engine: Engine = Engine.AUTO,
    order: Order = Order.BREADTH_FIRST,
    limits: Limits = NO_LIMITS,
    keep_going: bool = False,
    cache: bool = True,
    checked: bool = False,
    report: Report | None = None,
    resources: Resources = NO_RESOURCES,
    coverage: bool = False,
) -> Verdict:
    """Explore every state of a model, within the limits, and judge all that is claimed of it.

    ``cache`` says whether machine code is kept between runs, ``checked`` whether it tests every
    index and bound; ``resources`` are for the engine native, and make AUTO choose it. With
    ``coverage``, lines that are never reached are among the warnings.

    **Errors** SpecError when the specification cannot be read, or makes a mistake at run time.
    """
    given: object = model
    if not isinstance(given, Model):
        name = getattr(given, "__name__", "Lease")
        raise UsageError(
            f"this takes a Model; for a protocol, `from ballotproof import check` and write "
            f"check({name}, {{Client: 2}}), with a number of elements for each sort"
        )
    if model.symmetry and order is not Order.BREADTH_FIRST:
        raise UsageError("symmetry is for breadth-first search; leave out --search dfs")

    if engine is Engine.AUTO and resources.need_machine_code:
        engine = Engine.NATIVE
    if engine is Engine.NATIVE and order is not Order.BREADTH_FIRST:
        raise UsageError("the engine native searches breadth first; leave out --search dfs")
    long_run = claims_of_long_run(model)
    if long_run and model.symmetry:
        raise Diagnostic.LIVENESS_SYMMETRY.error(model.at("symmetry"), name=long_run[0])

    if replace(resources, forget_outside=False) != NO_RESOURCES and engine is not Engine.NATIVE:
        raise UsageError(
            "--threads, --memory, --disk, --checkpoint, --every, --cluster and --fingerprint are "
            "for the engine native; add --engine native"
        )
    if checked and engine is not Engine.NATIVE:
        raise UsageError("--checked is for the engine native; add --engine native")
    if resources.workers is not None and resources.cluster is None:
        raise UsageError("--workers is for --cluster")
    if resources.cluster is not None and (resources.checkpoint or resources.threads):
        raise UsageError("--threads and --checkpoint are for one machine; leave out --cluster")
    if resources.cluster is not None and resources.forget_outside:
        raise UsageError("the workers of a cluster keep all states; leave out --forget-outside")
    if resources.checkpoint is not None and keep_going:
        raise UsageError("--checkpoint keeps one search; leave out --keep-going")
    if resources.checkpoint is not None and resources.disk is not None:
        raise UsageError("the directory of --checkpoint has all states; leave out --disk")
    if resources.fingerprint is not None:
        refuse_fingerprints(resources, long_run)

    def explore(system: System, claims: Claims) -> Exploration:
        nonlocal report
        report = examination.watched(system, report)
        found = visit(system, claims)
        if claims.liveness and found.complete and (keep_going or not found.findings):
            found = in_the_long_run(system, claims, found)
        if resources.checkpoint and found.checkpoint and found.stopped in (None, Why.CONSTRAINT):
            from .native.search.checkpoint import discard  # noqa: PLC0415  # loaded by the search

            discard(resources.checkpoint)
            found.checkpoint = None
        return found

    def in_the_long_run(system: System, claims: Claims, found: Exploration) -> Exploration:
        from .explore.fairness import demands_of  # noqa: PLC0415  # for the long run
        from .explore.liveness import judge_long_run  # noqa: PLC0415  # for the long run

        demands, watch = demands_of(model), report
        if found.sifter:
            from .native.search.memory import watching_long_run  # noqa: PLC0415  # loaded by then

            watch = watching_long_run(resources.memory_bytes, report)
        judge = partial(judge_long_run, system, claims, keep_going=keep_going, report=watch)
        if found.sifter and found.transitions >= WORTH_SIFTING and not expects_a_lasso(model):
            judged = replace(found, findings=list(found.findings))
            try:
                judge(judged, demands, limits, sift=found.sifter(found, claims.liveness))
            except Unsupported as reason:
                examination.note = f"native cannot judge the long run: {reason}"
            else:
                return judged
        if found.sifter or engine is Engine.NATIVE:
            again = states_again(system, found, limits, watch)
            found.memory_bytes = max(found.memory_bytes, again.memory_bytes)
            if again.stopped is not None:  # of some of the states, nothing can be said
                return replace(found, stopped=again.stopped, stopped_by=again.stopped_by)
            found.expanded = again.expanded
        judge(found, demands, limits)
        return found

    def visit(system: System, claims: Claims) -> Exploration:
        symmetry = symmetry_of(system) if by_orbits(model, engine, order) else None
        if symmetry is not None and (model.symmetry or symmetry.order > 1):
            examination.permutations = symmetry.order
        if engine is Engine.NATIVE:
            return natively(
                system,
                claims,
                limits,
                keep_going=keep_going,
                cache=cache,
                checked=checked,
                report=report,
                symmetry=symmetry,
                resources=resources,
            )
        if order is not Order.BREADTH_FIRST:
            from .explore.depth_first import depth_first  # noqa: PLC0415  # when asked for

            return depth_first(system, claims, limits, keep_going=keep_going, report=report)
        orbit = None if symmetry is None else symmetry.orbit
        if engine is Engine.AUTO and not expects_a_lasso(model):
            return begun(system, claims, symmetry)
        return breadth_first(
            system, claims, limits, keep_going=keep_going, report=report, orbit=orbit
        )

    def begun(system: System, claims: Claims, symmetry: Symmetry | None) -> Exploration:
        """By the interpreter, until the native engine takes over."""

        def other(rest: Limits) -> Exploration:
            wanted = model.expect if isinstance(model.expect, ExpectHolds) else ExpectHolds()
            exact = (wanted.states, wanted.depth, rest.states) != (None, None, None)
            if exact or model.symmetry is not None or long_run:
                return compiled(symmetry, rest, report)
            from .explore.outgrowing import by_states_or_orbits  # noqa: PLC0415  # if taken over

            orbits = symmetry_of(system)
            found, reduced = by_states_or_orbits(
                partial(compiled, None),
                partial(compiled, orbits),
                lambda: orbits.most_elements <= MOST_EXCHANGED and orbits.order > 1,
                rest,
                report,
            )
            examination.permutations = orbits.order if reduced else None
            return found

        def compiled(symmetry: Symmetry | None, rest: Limits, report: Report | None) -> Exploration:
            return natively(
                system,
                claims.anew(),
                rest,
                keep_going=keep_going,
                cache=cache,
                report=report,
                symmetry=symmetry,
                resources=resources,
            )

        expected = None
        if isinstance(model.expect, ExpectHolds):
            expect = model.expect
            expected = expect.states if symmetry is None else expect.orbits or expect.states
        outcome = with_takeover(
            system,
            claims,
            other,
            limits,
            expected_states=expected,
            to_the_end=model.expect is None or isinstance(model.expect, ExpectHolds),
            keep_going=keep_going,
            report=report,
            orbit=None if symmetry is None else symmetry.orbit,
        )
        if outcome.taken_over:
            examination.engines = "interpret, then native"
        elif outcome.refused is not None:
            examination.note = f"native cannot run it: {outcome.refused}"
        if symmetry is None and not outcome.taken_over:  # the interpreter has counted states
            examination.permutations = None
        return outcome.result

    examination = Examination(model, engine, order.value)
    examination.covers = coverage
    verdict = examination.verdict(explore, shortest=order is Order.BREADTH_FIRST)
    if isinstance(verdict, Holds) and not verdict.evidence.states:
        return Unknown(verdict.evidence, Why.NOTHING)  # a claim about no state is no news
    return verdict


def expects_a_lasso(model: Model) -> bool:
    """Whether the length of a counterexample of the long run is expected. That is not the least
    possible one, but the one that the interpreter finds among all states."""
    match model.expect:
        case ExpectViolated(name, steps, cycle):
            return (steps, cycle) != (None, None) and name in claims_of_long_run(model)
        case _:
            return False


def refuse_fingerprints(resources: Resources, long_run: Sequence[str]) -> None:
    """**Errors** UsageError where states are needed that a search with fingerprints forgets."""
    if resources.cluster is not None:
        raise UsageError(
            "the workers of a cluster keep states as a whole; leave out --cluster or --fingerprint"
        )
    if resources.checkpoint is not None:
        raise UsageError(
            "a checkpoint holds states as a whole, which --fingerprint does not keep; "
            "leave out --checkpoint or --fingerprint"
        )
    if resources.disk is not None:
        raise UsageError(
            "states on disk are known as a whole, and fingerprints stay in memory; "
            "leave out --disk or --fingerprint"
        )
    if long_run:
        raise UsageError(
            f"{long_run[0]} speaks of the long run, which is judged on all states as a whole; "
            "leave out --fingerprint, or choose other claims with --property"
        )


def states_again(
    system: System, found: Exploration, limits: Limits, report: Report | None
) -> Exploration:
    """All states, for the long run, from the interpreter: machine code keeps them in a form of its
    own, and a sample in this one. **Errors** InternalError when there are more, or less."""
    again = breadth_first(system, Claims(system, ()), limits, report=report)
    if again.stopped is None and again.states != found.states:
        raise InternalError(
            f"engines disagree: {found.states:,} states in machine code, and {again.states:,} in "
            "the interpreter"
        )
    return again


def by_orbits(model: Model, engine: Engine, order: Order) -> bool:
    """Whether one state of each orbit is explored.

    Where the model leaves it open, the native engine does so, unless only a number of all states is
    expected, which could then not be compared, or something is claimed of the long run.
    """
    if model.symmetry is not None:
        return model.symmetry
    if engine is not Engine.NATIVE or order is not Order.BREADTH_FIRST:
        return False
    if claims_of_long_run(model):
        return False
    expect = model.expect
    return not isinstance(expect, ExpectHolds) or expect.states is None or expect.orbits is not None


def natively(
    system: System,
    claims: Claims,
    limits: Limits,
    *,
    keep_going: bool,
    cache: bool,
    checked: bool = False,
    report: Report | None,
    symmetry: Symmetry | None,
    resources: Resources,
) -> Exploration:
    """Breadth-first search by machine code. **Errors** Unsupported for what it cannot do."""
    from .backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for
    from .native.machine.cache import PROGRAM, Cache, folder  # noqa: PLC0415  # likewise
    from .native.machine.machine import Compiled  # noqa: PLC0415  # likewise
    from .native.search.search import native  # noqa: PLC0415  # likewise

    assert isinstance(system, Interpreter)
    # The optimiser needs memory too: under a limit it runs before the rest is given to states.
    quick = resources.memory_bytes is None
    code = partial(Compiled, cache=cache, checked=checked, quick=quick)
    make = None
    if resources.cluster is not None:
        from .native.search.cluster import Clustered, Spread  # noqa: PLC0415  # only when it is asked for

        spread = Spread(
            resources.workers, resources.cluster, every_s=resources.every_s, cache=cache
        )
        make = partial(Clustered, spread=spread)
    return native(
        system,
        claims,
        limits,
        keep_going=keep_going,
        report=report,
        code=code,
        symmetry=symmetry,
        resources=resources,
        checked=checked,
        make=make,
        kept=Cache(folder() if cache else None, kind=PROGRAM),
    )


def symmetry_of(system: System) -> Symmetry:
    """The symmetry of a model. **Errors** UsageError for an engine that does not know it."""
    from .backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for

    if not isinstance(system, Interpreter):
        raise UsageError("symmetry is for the engine interpret; leave out --engine python")
    return system.symmetry()


def simulate(
    model: Model,
    walks: Walks,
    *,
    engine: Engine = Engine.AUTO,
    limits: Limits = NO_LIMITS,
    keep_going: bool = False,
    cache: bool = True,
    checked: bool = False,
    report: Report | None = None,
) -> Verdict:
    """Take random walks, and judge all that is claimed of the model in each of their states.

    Where there are many steps to take, AUTO is the engine native, if it can run the model. A seed
    gives the same walks again on the same engine. ``cache`` and ``checked`` are as in
    :func:`check`.

    **Errors** SpecError when the specification cannot be read, or makes a mistake at run time.
    """
    if checked and engine is not Engine.NATIVE:
        raise UsageError("--checked is for the engine native; add --engine native")
    if model.properties and set(model.properties) <= set(claims_of_long_run(model)):
        names = ", ".join(model.properties)
        raise Unsupported(f"{names}: claimed of the long run, and a walk ends; `check` can tell")

    def explore(system: System, claims: Claims) -> Exploration:
        if engine is Engine.NATIVE:
            return natively_walked(system, claims)
        if engine is Engine.AUTO and walks.number * walks.steps >= WORTH_WALKING:
            try:
                found = natively_walked(system, claims)
            except Unsupported as reason:
                examination.note = f"native cannot run it: {reason}"
            else:
                examination.engines = Engine.NATIVE.value
                return found
        from .explore.random_walk import random_walks  # noqa: PLC0415  # when asked for

        return random_walks(
            system,
            claims,
            limits,
            seed=walks.seed,
            walks=walks.number,
            steps=walks.steps,
            first=walks.first,
            keep_going=keep_going,
            report=report,
        )

    def natively_walked(system: System, claims: Claims) -> Exploration:
        from .backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for
        from .native.search.walks import Plan, compiled, native_walks  # noqa: PLC0415  # brings the compiler

        assert isinstance(system, Interpreter)
        return native_walks(
            system,
            claims,
            Plan(seed=walks.seed, walks=walks.number, steps=walks.steps, first=walks.first),
            limits,
            keep_going=keep_going,
            report=report,
            code=partial(compiled, cache=cache, checked=checked),
            checked=checked,
        )

    examination = Examination(model, engine, "random walks", walks)
    return examination.verdict(explore, shortest=False)


def sample(model: Model, walks: Walks, *, engine: Engine = Engine.AUTO) -> Behaviour | None:
    """The first of the walks, unchecked, as a behaviour to look at."""
    system = system_of(model, engine)
    from .explore.random_walk import walk  # noqa: PLC0415  # when asked for

    path = walk(system, seed=walks.seed, number=walks.first, steps=walks.steps)
    return None if path is None else behaviour_of(system, path)
