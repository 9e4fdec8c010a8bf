"""The search on packed states against the ordinary breadth-first search, on generated clusters."""

from collections import Counter
from dataclasses import replace

import pytest

from ballotproof import Cluster, invariant
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, RuntimeErrorFound, SearchContext
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.packed_search import PackedSearch
from ballotproof.spec.nodes import abd, raft

from .differential import generate_model
from .generated_nodes import LAYERED

pytestmark = pytest.mark.critical

MOST_STATES = 300


def map_successors(search):
    """Return the states that a search has expanded, each with its successors among them."""
    shown = {x: search.packed.unpack(x) for x in search._states[: search._expanded]}
    return {
        state: [shown[x] for x in search._list_targets(packed)[1] if x in shown]
        for packed, state in shown.items()
    }


def compare(model):
    """Return how both searches end. Each has its own tables, which number the states alike."""
    context = SearchContext(Limits(states=MOST_STATES))
    with model.universe() as universe:
        one, other = (tabulate(model, universe, is_translated=True) for _ in range(2))
        search = PackedSearch(other, PropertyChecker(other), context)
        try:
            wanted = breadth_first(one, PropertyChecker(one), context)
        except RuntimeErrorFound:
            with pytest.raises(RuntimeErrorFound):
                search.run()
            return "error"
        found = search.run()
        for name in ("states", "transitions", "levels", "stopped", "halted", "unreached"):
            if not (wanted.halted and name in ("states", "levels")):  # the last one is not stored
                assert getattr(found, name) == getattr(wanted, name), (model, name)
        assert [x.name for x in found.findings] == [x.name for x in wanted.findings]
        past = map_successors(search)
        assert [*map(other.show, past)] == [*map(one.show, wanted.expanded)]
        for state, targets in past.items():
            assert {*targets} == {x.target for x in other.successors(state)} & past.keys()
        assert not found.complete or found.outside == wanted.outside
    return "violated" if found.halted else "holds" if found.complete else "stopped"


def test_it_counts_and_finds_what_the_ordinary_search_does(tmp_path, sample):
    count = 4 if sample else 20
    seeds = (*range(count), *range(LAYERED, LAYERED + count))
    ends = Counter(compare(generate_model(x, tmp_path)) for x in seeds)
    assert ends.keys() >= ({"holds"} if sample else {"holds", "violated", "stopped"})


class FewMessages(raft.RaftCluster, Cluster[raft.Raft]):
    @invariant
    def few_messages(self) -> bool:
        return len(self.sent) < 4


def test_a_property_that_reads_the_network_is_evaluated_for_each_network():
    assert compare(replace(raft.MODELS[0], protocol=FewMessages, expect=None)) == "violated"


class Crashing(raft.Raft):
    def become_leader(self) -> None:
        assert self.current_term == 0


class CrashingCluster(raft.RaftCluster, Cluster[Crashing]): ...


def test_an_error_of_a_handler_ends_it():
    assert compare(replace(raft.MODELS[0], protocol=CrashingCluster, expect=None)) == "error"


def test_calls_are_counted_over_all_nodes():
    assert compare(abd.MODELS[0]) in ("holds", "stopped")
