"""Fair loss, faults that end and random timing, against their definitions on random protocols.

The oracle runs the tables of a protocol itself, and tries every set of steps as the cycle.
"""

import itertools
import random

import pytest

from ballotproof import (
    Const,
    Map,
    Model,
    Network,
    Protocol,
    Sort,
    action,
    always_eventually,
    eventually,
    eventually_always,
    fair_loss,
    faults_end,
    fill,
    leads_to,
    random_timing,
    record,
    require,
    strongly_fair,
    weakly_fair,
)
from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine

MOST_STEPS = 12
TICK = 2  # the input of a rule that needs no message


class Peer(Sort): ...


@record
class Note:
    source: Peer
    dest: Peer
    kind: int


class Tabled(Protocol):
    """A rule is a peer, its phase, its input, its next phase, and what it sends or -1."""

    rules = Const[frozenset[tuple[Peer, int, int, int, int]]]()
    first = Const[Peer]()
    goal = Const[frozenset[tuple[int, int]]]()

    phase: Map[Peer, int]
    network: Network[Note]

    def init(self) -> None:
        self.phase = fill(Peer, 0)
        self.network = Network()

    def follow(self, p: Peer, given: int) -> None:
        now = self.phase[p]
        found = {(b, x) for q, a, i, b, x in self.rules if q == p and a == now and i == given}
        require(len(found) > 0)
        kind = max(x for _, x in found)
        self.phase[p] = max(b for b, _ in found)
        for q in Peer:
            if q != p and kind >= 0:
                self.network.send(Note(p, q, kind))

    @action
    def tick(self, p: Peer) -> None:
        self.follow(p, 2)

    @action
    def hear(self, m: Note) -> None:
        self.network.receive(m)
        self.follow(m.dest, m.kind)

    @action
    def crash(self, p: Peer) -> None:
        require(self.phase[p] == 2)
        self.phase[p] = 0

    def is_goal(self) -> bool:
        return any(
            (self.phase[self.first], self.phase[q]) in self.goal for q in Peer if q != self.first
        )

    @eventually
    def once(self) -> bool:
        return self.is_goal()

    @always_eventually
    def often(self) -> bool:
        return self.is_goal()

    @eventually_always
    def for_good(self) -> bool:
        return self.is_goal()

    @leads_to
    def answered(self) -> tuple[bool, bool]:
        return self.phase[self.first] == 1, self.is_goal()


def steps_from(rules, state):
    """Yield the action, peer, received and sent message, and target of each step."""
    phases, network = state
    for p in (0, 1):
        for given in (0, 1, TICK):
            received = None if given == TICK else (p, given)
            if (p, phases[p], given) in rules and (received is None or received in network):
                after, kind = rules[p, phases[p], given]
                sent = None if kind < 0 else (1 - p, kind)
                target = (*phases[:p], after, *phases[p + 1 :]), network | {sent} - {None}
                if target != state or sent:
                    yield "hear" if received else "tick", p, received, sent, target
        if phases[p] == 2:
            yield "crash", p, None, None, ((*phases[:p], 0, *phases[p + 1 :]), network)


def reach(starts, successors):
    found = list(dict.fromkeys(starts))
    for state in found:
        found += [x for x in dict.fromkeys(successors(state)) if x not in found]
    return found


def is_fair(steps, states, cycle, up, strong):
    """The definition, for a behaviour that repeats these states and steps for ever."""
    taken = [step for _, step in cycle]
    sent, received = {x[3] for x in taken} - {None}, {x[2] for x in taken} - {None}
    for p in up:
        enabled = [any(x[:2] == ("tick", p) for x in steps[state]) for state in states]
        if (any if strong else all)(enabled) and not any(x[:2] == ("tick", p) for x in taken):
            return False
    has_effect = (m for m in sent if all(any(x[2] == m for x in steps[s]) for s in states))
    return received <= sent and (len(up) < 2 or received >= set(has_effect))


def fair_cycles(steps, ups, strong):
    """Yield the states of each fair cycle or stop."""
    after = {s: reach([s], lambda v: [x[4] for x in steps[v]]) for s in steps}
    for component in {frozenset(t for t in after[s] if s in after[t]) for s in steps}:
        inner = [(s, x) for s in component for x in steps[s] if x[4] in component]
        inner = [(s, x) for s, x in inner if x[0] != "crash"]
        if len(inner) > MOST_STEPS:
            raise OverflowError
        found = [({s}, ()) for s in component]
        for size in range(1, len(inner) + 1):
            for cycle in itertools.combinations(inner, size):
                states = {s for s, _ in cycle}
                if states == {x[4] for _, x in cycle} and all(
                    set(reach([s], lambda v, c=cycle: [x[4] for t, x in c if t == v])) == states
                    for s in states
                ):
                    found.append((states, cycle))
        yield from (s for s, c in found if any(is_fair(steps, s, c, up, strong) for up in ups))


def draw(seed):
    chance = random.Random(seed)
    inputs = itertools.product((0, 1), range(3), range(3))
    rules = {
        x: (chance.randrange(3), chance.randint(-1, 1)) for x in inputs if chance.random() < 0.7
    }
    goal = {x for x in itertools.product(range(3), repeat=2) if chance.random() < 0.6} - {(0, 0)}
    start = (0, 0), frozenset()
    states = reach([start], lambda s: [x[4] for x in steps_from(rules, s)])
    steps = {s: list(steps_from(rules, s)) for s in states}

    def wait(starts):
        return set(
            reach(
                [s for s in starts if s[0] not in goal],
                lambda s: [x[4] for x in steps[s] if x[4][0] not in goal],
            )
        )

    waiting = {
        "once": wait([start]),
        "often": wait(states),
        "answered": wait(s for s in states if s[0][0] == 1),
    }
    down = int(chance.random() < 0.25)
    return rules, goal, steps, waiting, down, chance.random() < 0.5


def violated(rules, goal, fairness, engine, properties=None):
    listed = {(p + 1, *given, *result) for (p, *given), result in rules.items()}
    constants = {"rules": listed, "first": 1, "goal": goal}
    model = Model(
        name="drawn",
        protocol=Tabled,
        sizes={Peer: 2},
        constants=constants,
        fairness=fairness,
        properties=properties,
    )
    return {x.name for x in violations_of(check(model, engine=engine, keep_going=True))}


def compare_fair_loss(seed):
    """Return the violated properties; None if the oracle gives up."""
    rules, goal, steps, waiting, down, strong = draw(seed)
    try:
        cycles = list(fair_cycles(steps, [(0,), (1,)] if down else [(0, 1)], strong))
    except OverflowError:
        return None
    expected = {name for name, states in waiting.items() if any(x <= states for x in cycles)}
    expected |= {"for_good" for x in cycles if any(s[0] not in goal for s in x)}
    ticks = (strongly_fair if strong else weakly_fair)(Tabled.tick, each="p")
    fairness = [ticks, fair_loss(), faults_end(Peer, Tabled.crash, down=down)]
    engine = Engine.PYTHON if seed % 5 == 0 else Engine.INTERPRET
    assert violated(rules, goal, fairness, engine) == expected, f"seed {seed}"
    return expected


def compare_random_timing(seed):
    rules, goal, _, waiting, down, _ = draw(seed)

    def recovers(state, up):
        def successors(s):
            steps = steps_from(rules, s)
            return [x[4] for x in steps if x[0] != "crash" and x[1] in up]

        met = reach([(state[0], frozenset())], lambda s: [] if s[0] in goal else successors(s))
        return all(any(s[0] in goal for s in reach([x], successors)) for x in met)

    ups = [(0,), (1,), (0, 1)] if down else [(0, 1)]
    expected = {
        name
        for name, states in waiting.items()
        if not all(recovers(s, up) for s in states for up in ups)
    }
    fairness = [faults_end(Peer, Tabled.crash, down=down), random_timing()]
    engine = Engine.PYTHON if seed % 5 == 0 else Engine.INTERPRET
    assert violated(rules, goal, fairness, engine, list(waiting)) == expected, f"seed {seed}"
    return expected


@pytest.mark.critical
@pytest.mark.parametrize("compare", [compare_fair_loss, compare_random_timing])
def test_the_checker_agrees_with_the_definition(compare):
    results = [x for x in map(compare, range(40)) if x is not None]
    assert len(results) >= 20
    assert 0 < sum("often" in x for x in results) < len(results)
