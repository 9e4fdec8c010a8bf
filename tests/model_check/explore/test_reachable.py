"""The breadth-first iterator, on a ring of ten states in which a step adds 1 or 3."""

from itertools import islice
from typing import cast

from ballotproof.model_check.explore.reachable import ReachableStates
from ballotproof.model_check.explore.system import State, Transition


def ring(state: State) -> list[Transition]:
    return [Transition("add", (n,), (cast("int", state) + n) % 10) for n in (1, 3)]


def test_each_state_is_visited_once_at_its_distance() -> None:
    visits = [(visit.state, visit.depth) for visit in ReachableStates([0, 0], ring)]
    assert visits == [
        (0, 0), (1, 1), (3, 1), (2, 2), (4, 2), (6, 2), (5, 3), (7, 3), (9, 3), (8, 4),
    ]  # fmt: skip


def test_a_path_is_a_shortest_one() -> None:
    states = ReachableStates([0], ring)
    assert len(list(states)) == 10
    assert states.path_to(states.lookup_discovered_state(7)).states() == [0, 1, 4, 7]


def test_a_state_is_expanded_once_and_only_when_the_loop_goes_on() -> None:
    expanded: list[State] = []

    def successors(state: State) -> list[Transition]:
        expanded.append(state)
        return ring(state)

    states = ReachableStates([0], successors)
    for visit in islice(states, 3):
        if visit.state == 1:
            assert [step.target for step in states.expand(visit)] == [2, 4]
    assert (expanded, len(states)) == ([0, 1], 5)


def test_states_outside_the_constraint_are_visited_but_not_expanded() -> None:
    states = ReachableStates([0], ring, within=lambda state: state in (0, 1))
    assert [visit.state for visit in states] == [0, 1, 3, 2, 4]


def test_keys_and_aliases_merge_states() -> None:
    by_key = ReachableStates([0], ring, key=lambda state: cast("int", state) % 5)
    by_alias = ReachableStates([0], ring, aliases=lambda state: [(cast("int", state) + 5) % 10])
    assert [v.state for v in by_key] == [v.state for v in by_alias] == [0, 1, 3, 2, 4]


def test_the_loop_may_choose_the_steps_to_follow() -> None:
    states = ReachableStates([0])
    for visit in states:
        states.discover_targets(visit, (s for s in ring(visit.state) if s.target in (2, 3, 6, 7)))
    assert states.path_to(states.visits[-1]).states() == [0, 3, 6, 7]
    assert (7 in states, 2 in states) == (True, False)


def test_newest_first_visits_each_state_once() -> None:
    visited = [visit.state for visit in ReachableStates([0], ring).newest_first()]
    assert visited == [0, 3, 6, 9, 2, 5, 8, 7, 4, 1]
