"""Write a distributed protocol as a Python class, and see the shortest run that breaks it.

Everything that a specification needs, and the functions that check it, in one import::

    from ballotproof import Map, Protocol, Sort, action, check, invariant, require

Nothing is loaded before it is used (PEP 562), so that ``import ballotproof`` costs next to nothing.
"""

import os

TYPE_CHECKING = False  # as type checkers know it; `typing` itself would be most of the import
if TYPE_CHECKING:
    from .api import check, check_history, prove, read_history, verify
    from .histories import HistoryResult as HistoryResult
    from .model_check.answers.result import Result as Result
    from .model_check.observed.logs.recorder import Recorder as Recorder
    from .spec.lang import (
        AssumptionFails,
        Bag,
        BagNetwork,
        Citations,
        Const,
        Deadlocks,
        Durable,
        FifoNetwork,
        Holds,
        Majorities,
        Map,
        Model,
        Network,
        NoViolationFound,
        Proof,
        Protocol,
        QuorumOf,
        Ranking,
        Set,
        SetNetwork,
        Sort,
        SubsetOf,
        TotalOrder,
        Violated,
        Volatile,
        action,
        all_values,
        always_eventually,
        any_set,
        assumption,
        at_least,
        columns,
        constraint,
        eventually,
        eventually_always,
        explicit,
        fair_loss,
        faults_end,
        fill,
        functions,
        grid,
        implies,
        invariant,
        leads_to,
        lemma,
        loop_invariant,
        majority,
        no_loss,
        random_timing,
        reachable,
        record,
        recursive,
        refines,
        require,
        restrict,
        rows,
        sequences,
        step_invariant,
        strongly_fair,
        subsets,
        terminal,
        the,
        weakly_fair,
        weighted,
    )
    from .spec.lang.cluster import Cluster
    from .spec.lang.contract import ReplicatedLog, SingleDecision
    from .spec.lang.linearization import LinearizationPoints as LinearizationPoints
    from .spec.lang.node import Node

__version__ = "0.8.0"

# In a source tree without symbolic links, the four subpackages are found at the top of the tree.
if not os.path.isdir(os.path.join(__path__[0], "model_check")):
    __path__.append(os.path.dirname(os.path.dirname(__path__[0])))

__all__ = [
    # checking
    "check",
    "check_history",
    "prove",
    "read_history",
    "verify",
    # the language
    "AssumptionFails",
    "Bag",
    "BagNetwork",
    "Citations",
    "Cluster",
    "Const",
    "Deadlocks",
    "Durable",
    "FifoNetwork",
    "Holds",
    "Majorities",
    "Map",
    "Model",
    "Network",
    "NoViolationFound",
    "Node",
    "Proof",
    "Protocol",
    "QuorumOf",
    "Ranking",
    "ReplicatedLog",
    "Set",
    "SetNetwork",
    "SingleDecision",
    "Sort",
    "SubsetOf",
    "TotalOrder",
    "Violated",
    "Volatile",
    "action",
    "all_values",
    "always_eventually",
    "any_set",
    "assumption",
    "at_least",
    "columns",
    "constraint",
    "eventually",
    "eventually_always",
    "explicit",
    "fill",
    "functions",
    "grid",
    "implies",
    "invariant",
    "leads_to",
    "lemma",
    "loop_invariant",
    "majority",
    "reachable",
    "record",
    "recursive",
    "refines",
    "require",
    "restrict",
    "rows",
    "sequences",
    "step_invariant",
    "strongly_fair",
    "subsets",
    "terminal",
    "the",
    "weakly_fair",
    "fair_loss",
    "faults_end",
    "no_loss",
    "random_timing",
    "weighted",
]

if not TYPE_CHECKING:  # to a type checker, any name would then be there
    _HOMES = {
        "HistoryResult": "histories",  # not for a star, which loads all that it gives
        "Node": "spec.lang.node",
        "Cluster": "spec.lang.cluster",
        "LinearizationPoints": "spec.lang.linearization",
        "ReplicatedLog": "spec.lang.contract",
        "SingleDecision": "spec.lang.contract",
        "Recorder": "model_check.observed.logs.recorder",
        "Result": "model_check.answers.result",
        "check": "api",
        "check_history": "api",
        "prove": "api",
        "read_history": "api",
        "verify": "api",
    }

    def __getattr__(name):
        """A public name, on first use."""
        if name not in __all__ and name not in _HOMES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from importlib import import_module  # noqa: PLC0415  # not before something is used

        value = getattr(import_module(f"{__name__}.{_HOMES.get(name, 'spec.lang')}"), name)
        globals()[name] = value
        return value

    def __dir__():
        return sorted({*globals(), *__all__, *_HOMES})
