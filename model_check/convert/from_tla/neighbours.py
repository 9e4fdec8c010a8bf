"""Search a TLA+ module in configurations next to its own, before its import is proved.

The import is compared with the module only in the configured instance, where different expressions
can have the same value. A proof claims more, so the module itself is also searched with other
values of the constants that the import has kept general.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from itertools import count, islice

from ....spec.lang.errors import SpecError
from ...answers.verdict import OtherConfigurationFails, Unknown, headline, violations_of
from ...check import SimulationSettings, check, simulate
from ...explore.search import Limits
from ...models import TlaModel
from ...tla.evaluate.order_dependence import model_values
from ...tla.evaluate.values import ModelValue, Value, show, sort_values

__all__ = ["neighbouring_constants", "search_neighbours"]

EVALUATION_ERRORS = "TLA3"
MOST_NEIGHBOURS = 12
LIMITS = Limits(states=1_000, seconds=5)
WALKS = SimulationSettings(seed=1, number=10, steps=50)


def search_neighbours(
    model: TlaModel, values: Mapping[str, Value], general: Collection[str]
) -> None:
    """Search the start of each neighbouring configuration for a violation or an error.

    ``values`` has the configured value of each constant. **Errors** OtherConfigurationFails,
    unless the configured instance fails too: the prover explains that.
    """
    model = replace(model, symmetry=False, deadlock=False, safety_only=True)
    for name, value in islice(neighbouring_constants(values, general), MOST_NEIGHBOURS):
        assignment = f"{name} = {show(value)}"
        kept = [x for x in model.constants if x.partition("=")[0].strip() != name]
        neighbour = replace(model, constants=(*kept, assignment))
        if (failure := _find_failure(neighbour)) is not None:
            if _find_failure(model) is not None:
                return
            raise OtherConfigurationFails(
                f"{model.path} has no proof for every size, because with {assignment}: {failure}\n"
                f"`{_format_command(neighbour)}` shows it; if that configuration is not meant, "
                "exclude it with an ASSUME"
            )


def neighbouring_constants(
    values: Mapping[str, Value], general: Collection[str]
) -> Iterator[tuple[str, Value]]:
    """Yield other values of the ``general`` constants that keep the types of all constants.

    >>> list(neighbouring_constants({"N": 2, "On": True, "Fixed": 1}, {"N", "On"}))
    [('N', 3), ('N', 1), ('On', False)]
    """
    sets = {name: x for name, x in values.items() if isinstance(x, frozenset)}
    for name, value in values.items():
        if name not in general:
            continue
        if isinstance(value, bool):
            yield name, not value
        elif isinstance(value, int):
            yield from ((name, value + 1), (name, value - 1))
        elif isinstance(value, ModelValue):
            sort = max((x for x in sets.values() if value in x), key=len, default=frozenset())
            yield from ((name, x) for x in sort_values(sort - {value})[-1:])
        elif isinstance(value, frozenset) and value:
            others = [x for other, x in values.items() if other != name]
            yield from ((name, x) for x in _neighbouring_sets(value, others))


def _neighbouring_sets(value: frozenset[Value], others: list[Value]) -> Iterator[frozenset[Value]]:
    """Yield a larger and a smaller set. ``others`` are the values of the other constants."""
    members = sort_values(value)
    if all(type(x) is int for x in members):
        yield value | {members[-1] + 1}
        yield from [frozenset(members[:1])] if members[1:] else []
    elif all(isinstance(x, ModelValue) for x in members):
        sort = max(
            (x for x in others if isinstance(x, frozenset) and value < x), key=len, default=None
        )
        used = {x for other in others for x in model_values(other)}
        if sort is None:
            names = {x.name for x in used | value}
            fresh = next(name for i in count(1) if (name := f"extra{i}") not in names)
            yield value | {ModelValue.named(fresh)}
            least = (value & used) or frozenset(members[:1])
        else:
            yield value | {sort_values(sort - value)[0]}
            least = frozenset(members[-1:])
        yield from [least] if least != value else []


def _find_failure(model: TlaModel) -> str | None:
    """Describe a violation or an error. A configuration with a false ASSUME has none."""
    try:
        verdict = check(model, limits=LIMITS)
        if isinstance(verdict, Unknown):
            verdict = simulate(model, WALKS, limits=replace(LIMITS, states=None))
    except SpecError as error:
        return error.message if error.code.startswith(EVALUATION_ERRORS) else None
    return headline(verdict) if violations_of(verdict) else None


def _format_command(model: TlaModel) -> str:
    words = ["ballotproof", "check", str(model.path), "--no-symmetry"]
    words += ["--config", str(model.configuration)] if model.configuration else []
    return shlex.join([*words, *(x for given in model.constants for x in ("--const", given))])
