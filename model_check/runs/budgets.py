"""Budgets of work for the search of a model that may be too large to finish.

A budget counts work and not time, so that a search ends at the same point on every machine.

A model that expects ``NoViolationFound()`` gets about ten CPU seconds of a reduced search. Any
other search gets 500,000 states of node code, or 2,000,000 of a specification. The model also gets
the usual sampled runs of node code; without those, 200 random walks, or 2,000 for a specification.
"""

from __future__ import annotations

from typing import NamedTuple

from ...spec.lang.model import Holds, Model
from ...spec.lang.nodes.description import is_cluster
from ..answers.verdict import Unknown, Verdict
from ..explore.search import SearchProgress, SimulationSettings, StopReason
from .options import Options
from .settings import effort_from_options

__all__ = [
    "SHORT_TURN",
    "TO_ACCEPT",
    "Budget",
    "budget_of",
    "chooses_extent",
    "is_too_large",
    "may_be_accepted",
    "walks_of",
]

TO_ACCEPT = (
    "to pass after a fixed amount of work, give the model this argument:",
    "    expect=NoViolationFound(),  # from ballotproof import NoViolationFound",
)


class Budget(NamedTuple):
    """``work`` limits a reduced search of node code, in units of about a microsecond. ``states``
    limits any other search."""

    work: float
    states: int

    def is_spent_by(self, so_far: SearchProgress) -> bool:
        return so_far.states >= self.states if so_far.work is None else so_far.work >= self.work


SHORT_TURN = Budget(2_000_000, 50_000)
"""For a written model, before most of the sampling. The models of the bases just fit it."""
OF_NODE_CODE, OF_SPECIFICATION = Budget(10_000_000, 500_000), Budget(0, 2_000_000)
"""A reduced search that needs more than this seldom ends within a minute."""
WALKS_OF_NODE_CODE, WALKS_OF_SPECIFICATION = 200, 2_000
"""Of 100 steps each: a few seconds in the interpreter."""


def budget_of(model: Model, options: Options) -> Budget:
    """Return the budget after which a model counts as too large to finish."""
    work, states = OF_NODE_CODE if is_cluster(model.protocol) else OF_SPECIFICATION
    effort = effort_from_options(options)
    return Budget(work * effort, max(1, int(states * effort)))


def walks_of(model: Model, options: Options) -> SimulationSettings:
    """Return the random walks for such a model, if the stage of sampling does not cover it."""
    number = WALKS_OF_NODE_CODE if is_cluster(model.protocol) else WALKS_OF_SPECIFICATION
    number = max(1, int(number * effort_from_options(options)))
    return SimulationSettings(seed=options.seed or 0, number=number)


def chooses_extent(x: Options) -> bool:
    """Whether an option says how far a search goes, or prepares a long one. It gets no budget."""
    return any((x.checkpoint, x.disk, x.full, x.max_states, x.depth, x.cluster, x.run))


def may_be_accepted(model: Model) -> bool:
    """Whether ``NoViolationFound()`` could replace the expectation. Counts show that it ends."""
    return model.expect in (None, Holds())


def is_too_large(verdict: Verdict) -> bool:
    """Whether a search that had a budget has run out of it."""
    return isinstance(verdict, Unknown) and verdict.why is StopReason.STATES
