"""``ballotproof compare``: show how a variant differs from its base protocol."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

import click
import msgspec

from ...spec.lang.errors import BallotproofError, UsageError
from ...spec.lang.model import Model
from ...spec.lang.protocol import Protocol, fields_of, methods_of
from ..answers.bounds import claims_of_long_run
from ..answers.comparison import Compared, Comparison, Difference, Side, Standing, side_of
from ..answers.counterexample import Behaviour
from ..answers.paint import PLAIN, Paint, paint_for
from ..answers.progress import Progress
from ..answers.replay import replay
from ..answers.verdict import ExitCode, code_of
from ..cache_keys import CacheKeys, verdict_cache
from ..check import Mistake, check, property_names
from ..compare import Direction, Pair, in_place_of
from ..explore.search import Limits
from ..frontend.discover import Found, find
from ..induction.proof_reuse import check_proof_on_variant
from ..induction.worker_pool import run_in_parallel
from .common import describe, say
from .options import Options
from .run import instance
from .targets import models_of

__all__ = ["run_compare"]

Failure = tuple[str, int]
"""An error as text and exit code."""

FEW_STATES = 5_000
"""A variant that violates a property may have far more states than its base. The search for further
violations stops after this many states more than the base has."""


def run_compare(options: Options, proof_s: float | None) -> int:
    """Compare in every instance of the variant, and try the base's proof for ``proof_s``
    seconds."""
    *first, last = options.targets
    found = variant(last, options)
    mine = found[0].model.protocol
    base = base_of(mine, first[0]) if first else parent_of(mine, last)
    paint = PLAIN if options.json else paint_for(sys.stdout)
    # Files list their large models last; begun first, they leave no processor idle at the end.
    tasks: list[Callable[[], Compared | Standing]] = [
        partial(compared, base, one.model, options, paint) for one in reversed(found)
    ]
    if proof_s is not None:
        tasks.insert(0, partial(check_proof_on_variant, base, mine, proof_s, cache=options.cache))
    whole = Comparison(base=base.__name__, mine=mine.__name__)
    progress = Progress(sys.stderr, quiet=options.json)
    progress.start_phase(f"comparing {whole.mine} with {whole.base}")
    results = list(run_in_parallel([partial(tried, t) for t in tasks], options.jobs))
    progress.clear()
    for result in results:
        match result:
            case Compared():
                whole.instances.insert(0, result)
            case Standing():
                whole.proof = result
            case (text, code):
                click.echo(text, err=True)
                return code
    say(whole.json() if options.json else list(whole.text(paint)))
    return whole.code


def tried(task: Callable[[], Compared | Standing]) -> Compared | Standing | Failure:
    try:
        return task()
    except BallotproofError as error:
        return describe(error)


# ----------------------------------------------------------------------------- what is meant
def variant(target: str, options: Options) -> list[Found]:
    """Return the instances of the protocol that a target names; only the first if options change
    it."""
    found = models_of(target)
    mine = found[0].model.protocol
    if others := {f.model.protocol.__name__: f for f in found if f.model.protocol is not mine}:
        click.echo(
            f"warning: only {mine.__name__} is compared, not {', '.join(others)}; name one, as in "
            f"`ballotproof compare {next(iter(others.values())).source}`",
            err=True,
        )
    found = [f for f in found if f.model.protocol is mine]
    found = [f for f in found if options.every_model or not f.model.slow] or found
    first = instance(found[0], options)
    return found if first.model == found[0].model else [first]


def base_of(mine: type[Protocol], target: str) -> type[Protocol]:
    """Among the protocols that a target names, choose the variant's nearest ancestor."""
    there = list(dict.fromkeys(f.model.protocol for f in find(target)))
    near = [cls for cls in mine.__mro__ if cls in there]
    return near[0] if near else there[0]


def parent_of(mine: type[Protocol], target: str) -> type[Protocol]:
    """The protocol that a variant extends. **Errors** UsageError if it extends none."""
    for cls in mine.__mro__[1:]:
        if issubclass(cls, Protocol) and cls is not Protocol and methods_of(cls, "action"):
            return cls
    raise UsageError(
        f"{mine.__name__} extends no protocol; name the one to compare it with: "
        f"ballotproof compare BASE {target}"
    )


# ------------------------------------------------------------------------------ one instance
def compared(base: type[Protocol], model: Model, options: Options, paint: Paint) -> Compared:
    ours, theirs = in_place_of(model, model.protocol), in_place_of(model, base)
    pair = Pair(theirs, ours)
    found = pair.differences(options.time_s)
    orbits = pair.symmetric or bool(model.symmetry)
    orbits &= not claims_of_long_run(ours) and not claims_of_long_run(theirs)
    there = here = side(replace(theirs, symmetry=orbits), options)
    if found.identical:  # by their translations, so that of the variant is validated all the same
        check(ours, limits=Limits(states=FEW_STATES), cache=options.cache)
    else:
        most = there.states + FEW_STATES
        here = side(replace(ours, symmetry=orbits), options, most)
        if not here.complete and here.states >= most and not here.loses(there):
            here = side(replace(ours, symmetry=orbits), options)
    return Compared(
        name=model.name,
        base=there,
        mine=here,
        gained=difference(found.gained, theirs, paint),
        lost=difference(found.lost, ours, paint),
        reworded=tuple(pair.reworded),
        narrowing=tuple(pair.narrowing),
        remarked=tuple(x for x in there.claims if kind_of(base, x) != kind_of(model.protocol, x)),
    )


def kind_of(protocol: type[Protocol], name: str) -> str | None:
    """The kind of property or action that a method is decorated as."""
    return getattr(getattr(protocol, name, None), "__kind__", None)


def side(model: Model, options: Options, most: int | None = None) -> Side:
    """Check every property. The result is cached, since the base rarely changes between runs."""
    kept, name = verdict_cache(enabled=options.cache), CacheKeys().key_for(model, "compare")
    if (known := kept.get(name)) is not None:
        return msgspec.json.decode(known, type=Side)
    limits = Limits(states=most, seconds=options.time_s)
    try:
        verdict = check(model, limits=limits, keep_going=True, cache=options.cache)
    except Mistake:  # it may follow from a violated property, which is then reported instead
        verdict = check(model, limits=limits, cache=options.cache)
    if code_of(verdict) is ExitCode.INTERRUPTED:
        raise KeyboardInterrupt
    made = side_of(verdict, property_names(model))
    if made.complete:
        kept.put(name, msgspec.json.encode(made))
    return made


def difference(found: Direction, other: Model, paint: Paint) -> Difference:
    if found.run is None:
        return Difference(found=False, complete=found.complete, steps=found.steps)
    text = [*found.run.text(paint), *reasons(other, found.run)]
    return Difference(found=True, complete=True, steps=len(found.run.steps), text=text)


def reasons(other: Model, run: Behaviour) -> Iterator[str]:
    """Explain why the other protocol rejects the last step, if the run has all of its fields."""
    if fields_of(other.protocol).keys() <= run.last.keys():
        last = replay(other, run).states[-1]
        yield from (f"     there: {reason}" for reason in last.reasons)
