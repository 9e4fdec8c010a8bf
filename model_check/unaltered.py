"""Warn when a variant behaves exactly like its base in all the models that were checked.

Such a check is vacuous: it has confirmed the base protocol again, and says nothing of the change.
"""

from __future__ import annotations

import inspect
import time
from collections.abc import Sequence

from ..spec.lang.errors import SpecError, Unsupported, UsageError
from ..spec.lang.model import Model
from ..spec.lang.protocol import Protocol, fields_of, methods_of
from ..spec.lang.source import span_of
from .answers.phrases import count
from .compare import ProtocolPair, base_protocol_of, with_protocol
from .explore.system import UnusedCodeWarning

__all__ = ["warn_of_unaltered_steps"]


def warn_of_unaltered_steps(
    models: Sequence[Model], target: str, seconds: float
) -> UnusedCodeWarning | None:
    """Compare a variant with its base in its ``models``, in turn, until they differ in a step.

    Return a warning if they never do within ``seconds``. A protocol that overrides no rule, or that
    has fields of its own, gets none: it may be meant to observe its base without changing it.
    """
    protocol, until_s = models[0].protocol, time.monotonic() + seconds
    base = base_protocol_of(protocol)
    if base is None or fields_of(base).keys() != fields_of(protocol).keys():
        return None
    rules = _overridden_rules(protocol, base)
    if not rules:
        return None
    complete = True
    for model in models:
        try:
            pair = ProtocolPair(with_protocol(model, base), model)
            if _has_identical_rules(pair):
                continue
            found = pair.find_differences(max(0.0, until_s - time.monotonic()))
        except (SpecError, Unsupported, UsageError):  # the base does not run in this instance
            return None
        if found.gained.run is not None or found.lost.run is not None:
            return None
        complete &= found.gained.complete and found.lost.complete
    where = f"in {count(len(models), 'model')}" + ("" if complete else ", as far as compared")
    return UnusedCodeWarning(
        f"the change to {', '.join(rules)} altered no step of {base.__name__} {where}",
        span_of(vars(protocol)[rules[0]]),
        f"so it was not tested; `ballotproof sweep {target}` tries larger instances",
    )


def _overridden_rules(protocol: type[Protocol], base: type[Protocol]) -> list[str]:
    """Return the actions and helpers of the base that the protocol's own class defines again."""
    actions = methods_of(protocol, "action")
    return [
        name
        for name, member in vars(protocol).items()
        if inspect.isfunction(member) and hasattr(base, name) and not name.startswith("__")
        if name in actions or not hasattr(member, "__kind__")
    ]


def _has_identical_rules(pair: ProtocolPair) -> bool:
    theirs, ours = pair.base.inlined, pair.mine.inlined
    parts = ("init", "actions", "functions")
    return all(getattr(theirs, part) == getattr(ours, part) for part in parts)
