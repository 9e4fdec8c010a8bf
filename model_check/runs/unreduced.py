"""What a check of node code reports when it has its reductions, and when an option drops them."""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang.errors import Unsupported
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import description_of, is_cluster
from ..answers.verdict import Unknown, Verdict, violations_of
from ..checking.check import check, raise_if_interrupted
from ..explore.search import Limits
from ..support.resources import Resources
from ..support.time_limit import Deadline
from .options import Options

__all__ = ["add_unreduced_counts", "describe_lost_reduction"]

MOST_STATES, SAMPLE_STATES = 2_000_000, 2_000
"""Native code counts the first number within seconds, and the interpreter the second at once."""
MOST_REDUCED_STATES = 1_000
"""A larger reduced search stands for more states than can be counted so quickly."""


def describe_lost_reduction(model: object, options: Options) -> str:
    """Say so if an option that is meant for large searches makes this one larger."""
    flags = {
        "--cluster": options.cluster,
        "--checkpoint": options.checkpoint,
        "--disk": options.disk,
        "--fingerprint": options.fingerprint,
        "--hash-only": options.hash_only,
    }
    flag = next((x for x, is_given in flags.items() if is_given), None)
    if (
        flag is None
        or options.full
        or not (isinstance(model, Model) and is_cluster(model.protocol))
    ):
        return ""
    both = " and --engine" if options.engine != "auto" else ""
    return f"the search is not reduced; without {flag}{both} it may be far quicker"


def add_unreduced_counts(
    model: Model, verdict: Verdict, options: Options, deadline: Deadline
) -> Verdict:
    """Give a reduced search the JSON fields ``depth`` and ``actions``, which scripts for 0.2.0
    read. They come from a second search of all states, and are lower bounds if that is cut off."""
    evidence = verdict.evidence
    if evidence.search != "decoupled" or evidence.remarks.interrupted:
        return verdict
    if not (evidence.remarks.is_translated and _is_plain(model.protocol)):
        return verdict
    is_small = evidence.states <= MOST_REDUCED_STATES and not isinstance(verdict, Unknown)
    limits = Limits(states=MOST_STATES if is_small else SAMPLE_STATES, seconds=deadline.left_s)
    resources = Resources(full=True)
    if is_small:
        resources = replace(resources, threads=options.threads, memory_bytes=options.memory_bytes)
    try:
        whole = check(
            model,
            limits=limits,
            deadline=deadline,
            cache=options.cache,
            resources=resources,
            keep_going=options.keep_going,
            coverage=False,
        )
    except Unsupported:  # the reduced verdict stands
        return verdict
    counted = raise_if_interrupted(whole).evidence
    if violations_of(whole) and not violations_of(verdict):
        return whole
    note = f"depth and actions are those of an exact search, of {counted.states:,} states"
    if isinstance(whole, Unknown):
        note = "depth and actions are lower bounds, from the first states; --full counts all"
    evidence = replace(evidence, depth=counted.depth or 1, levels=counted.levels)
    return verdict.with_evidence(replace(evidence, actions=counted.actions, engine_note=note))


def _is_plain(protocol: type) -> bool:
    """Whether 0.2.0 could check this cluster. It had no shipped bases, nor these features."""
    x = description_of(protocol)
    has_base = any(c.__module__.startswith("ballotproof.spec.nodes.") for c in x.roles[0].__mro__)
    return not (has_base or x.has_roles or x.timing or x.has_history or x.draws)
