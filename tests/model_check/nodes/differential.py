"""Compare the reduced search with the search of all states, on generated node classes.

``python -m tests.model_check.nodes.differential 5000`` compares that many.
"""

import itertools
import math
import random
import sys
import tempfile
from collections import Counter
from pathlib import Path
from unittest import mock

from ballotproof import Model, TotalOrder
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import RuntimeErrorFound, SearchContext
from ballotproof.model_check.nodes import search as reduced
from ballotproof.model_check.nodes.kernel import load_kernel
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.spec.lang.errors import InternalError, SpecError
from ballotproof.spec.lang.model import constants_of
from ballotproof.spec.lang.nodes.options import with_faults

from .generated_nodes import LAYERED, load_generated

MOST_STATES = 4_000


def generate_model(seed, folder, *, draws=True):
    module, choose = load_generated(seed, folder, draws=draws), random.Random(seed)
    cluster = module.Whole
    if cluster.restart is not None and choose.random() < 0.2:
        cluster = with_faults(cluster, restarts=choose.choice([1, 2]), has_network=False)
    if seed < LAYERED:
        return Model(name="m", protocol=cluster, sizes={module.Id: choose.choice([2, 2, 3])})
    sizes = {module.Id: 2}
    if hasattr(module, "Guest"):
        sizes = dict(
            zip((module.Id, module.Guest), choose.choice([(1, 2), (2, 1), (1, 1)]), strict=True)
        )
    given = {"ticks_ms": frozenset(choose.choice([{2}, {2}, {1, 2}])), "max_time_ms": 2}
    constants = {name: given[name] for name in constants_of(cluster)}
    return Model(name="m", protocol=cluster, sizes=sizes, constants=constants)


def list_all_states(system):
    """Return the states that a check evaluates; "error" for a run-time error, None if too many."""
    states = list(system.initial())
    seen = set(states)
    try:
        for state in states:
            if len(states) > MOST_STATES:
                return None
            for step in system.successors(state) if system.is_within_constraints(state) else ():
                if step.target not in seen:
                    seen.add(step.target)
                    states.append(step.target)
    except SpecError:
        return "error"
    return states


def run_reduced(system, *, head_start, native=True, small=False):
    """Return the local states on which `observed` is evaluated, and the result."""
    search = reduced.ReducedSearch(
        system, PropertyChecker(system), SearchContext(keep_going=True), load_kernel(native=native)
    )
    search.head_start, search.tries_small_network, seen = head_start, small, []
    search.threads = 1 + small
    search.on_combination = lambda name, x: seen.append(x) if name == "observed" else None
    with mock.patch.object(reduced, "TURN", 300):  # so that a quotient is often outdated
        try:
            return seen, search.run()
        except RuntimeErrorFound as found:
            return "error", found


def compare(seed, folder, *, native=True):
    """Return what kind of class a seed gives. **Errors** AssertionError if the searches differ."""
    model = generate_model(seed, folder)
    sort, size = max(model.sizes.items(), key=lambda x: x[1])
    ids = [sort.element(i) for i in range(size)]
    orders = [ids] if issubclass(sort, TotalOrder) else itertools.permutations(ids)
    turns = [dict(zip(ids, x, strict=True)) for x in orders]
    with model.universe() as universe:
        system = tabulate(model, universe, is_translated=True, permutations=turns)
        if (states := list_all_states(system)) is None:
            return "too large"
        graph, observed = system.graph, system.predicates["observed"]
        for head_start, small in ((math.inf, False), (-200_000, False), (0, True)):
            seen, found = run_reduced(system, head_start=head_start, native=native, small=small)
            assert (seen == "error") == (states == "error"), seed
            if seen == "error":
                assert list_all_states_from(system, found.path.last) == "error", seed
                continue
            images = (zip(*map(graph.images, x), strict=True) for x in seen)
            ours = {frozenset(map(observed.view, x)) for each in images for x in each}
            assert ours == {frozenset(map(observed.view, x.locals)) for x in states}, seed
            is_violated = any(system.broken_invariants(x) for x in states)
            assert [x.name for x in found.findings] == ["safe"] * is_violated, seed
            for finding in found.findings:
                require_counterexample(system, finding)
    return "error" if states == "error" else "violated" if is_violated else "holds"


def list_all_states_from(system, state):
    with mock.patch.object(system, "initial", return_value=[state]):
        return list_all_states(system)


def require_counterexample(system, finding):
    before = finding.path.states()[:-1]
    for state, step in zip(before, finding.path.steps, strict=True):
        assert system.is_within_constraints(state)
        assert step in system.successors(state)
    assert system.broken_invariants(finding.path.last) == [finding.name]


if __name__ == "__main__":
    kinds = Counter()
    with tempfile.TemporaryDirectory() as name:
        for number in itertools.count(int(sys.argv[2]) if sys.argv[2:] else 0):
            try:
                kinds[compare(number, Path(name))] += 1
            except (AssertionError, InternalError) as error:
                print(f"seed {number} differs: {error!r}", flush=True)
                kinds["different"] += 1
            if kinds.total() - kinds["too large"] == int(sys.argv[1]):
                break
    print(dict(kinds))
    sys.exit(bool(kinds["different"]))
