"""Sample node code before a long search of its model, which may never end.

The search is stopped and later starts again, so the sampling shares no state with it.
"""

from __future__ import annotations

import sys
from dataclasses import replace

from ....spec.lang.model import Holds, Model
from ...discovery.discover import FoundModel
from ...support.time_limit import Deadline
from ..options import Options

LONG_S = 30.0
"""A search is long after this much CPU time."""
LEAST_LIMIT_S = 600.0
"""A shorter ``--time`` is left to the search."""


def may_sample_first(model: Model, options: Options, deadline: Deadline) -> bool:
    """Not if the user has asked for a particular search, or expects a particular result."""
    is_particular = options.engine != "auto" or options.full or options.selected_properties
    is_limited = options.max_states or options.depth or deadline.cap(LEAST_LIMIT_S) < LEAST_LIMIT_S
    is_lasting = options.checkpoint or options.disk or options.keep_going
    is_plain = not (is_particular or is_limited or is_lasting or options.run)
    return options.grow and is_plain and model.expect in (None, Holds())


def list_models_of_class(found: FoundModel) -> list[FoundModel]:
    """Return the models that a file has for the class of this one, or else only this one."""
    protocol = found.model.protocol
    listed = getattr(sys.modules.get(protocol.__module__), "MODELS", ())
    own = [x for x in listed if isinstance(x, Model) and x.protocol is protocol]
    return [replace(found, model=x) for x in own] or [found]
