"""Write specifications that depend on one of the first-order forms, or on a near miss of it.

The forms are counted majorities, ``max`` and ``min``, set updates in loops, and constant functions
and relations with assumptions. Each text has one property, which is true for every size or fails
in a few: with an even number of nodes, or an empty set. Its model is often too small to show that,
so the verdict rests on the encoding. :mod:`.from_text` searches whatever is proved in plain Python.
"""

# ruff: noqa: E501  # an alternative stays on one line

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import islice, product
from random import Random
from textwrap import indent

from ballotproof.spec.lang import Model
from ballotproof.spec.lang.model import evaluate_assumptions

__all__ = ["FAMILIES", "with_other_constants", "written"]

HEAD = """from __future__ import annotations
from ballotproof.spec.lang import *
class Node(Sort):
    pass
class Value(Sort):
    pass
class Term(TotalOrder):
    pass
@record
class Vote:
    node: Node
    value: Value
@record
class Ack:
    node: Node
class Spec(Protocol):
"""

NEAR_MISS = 0.2
"""How often an alternative that begins with ``?`` is taken."""


def _choose(chance: Random, alternatives: str, **parts: str) -> str:
    """Choose among texts that ``;`` or line breaks separate, and fill in the ``parts``. ``$`` is a
    line break in the result."""
    texts = [x.strip() for line in alternatives.splitlines() for x in line.split(";") if x.strip()]
    usual, near = [x for x in texts if x[0] != "?"], [x[1:] for x in texts if x[0] == "?"]
    text = chance.choice(near if near and chance.random() < NEAR_MISS else usual)
    for name, part in parts.items():
        text = text.replace(name, part)
    return text.replace("$", "\n")


def _method(role: str, name: str, parameters: str, body: str, result: str = "None") -> str:
    head = f"@{role}\n" * bool(role) + f"def {name}(self, {parameters}) -> {result}:"
    return f"{head}\n{indent(body, '    ')}"


def _invariant(body: str, name: str = "safe") -> str:
    *before, last = body.splitlines()
    return _method("invariant", name, "", "\n".join([*before, f"return {last}"]), "bool")


def _free_sets(sort: str, *names: str, more: str = "") -> list[str]:
    """Declare sets that can take any value."""
    made = [f"{x}: Set[{sort}]" for x in names]
    made.append(_method("", "init", "", "".join(f"self.{x} = Set()\n" for x in names) + more))
    return made + [_method("action", f"add_{x}", f"x: {sort}", f"self.{x}.add(x)") for x in names]


# ------------------------------------------------------------------------------------- counting
COUNTS = """
    len(SET); len(SET); sum(1 for n in SET); sum(1 for n in Node if n in SET); sum(n in SET for n in Node)
    len({n for n in Node if n in SET}); sum(1 if n in SET else 0 for n in Node); self.size(frozenset(j for j in SET))
    ?len([n for n in Node if n in SET]); ?sum([1 for n in Node if n in SET]); ?sum(0 if n not in SET else 1 for n in Node); self.size(frozenset(SET))
    ?sum(2 for n in SET); ?sum(1 for n in SET for m in SET); ?sum(1 for n in SET for v in Value); ?(len(SET) + 1)
    ?sum(1 for n in Node if n not in SET); ?sum(1 if n in SET else -1 for n in Node); ?len([n for n in SET for m in Node])
    ?len({m for n in SET for m in Node}); ?len({v for n in SET for v in Value}); ?sum(2 if n in SET else 0 for n in Node)
    ?(len(Node) - len(SET)); ?(len(SET) + len(SET))
"""
TOTALS = "len(Node); len(Node); len(frozenset(Node)); sum(1 for k in Node); ?len(Value); ?(len(Node) - 1); ?len(Node) // 2"
THRESHOLDS = """
    2 * COUNT > ALL; COUNT * 2 > ALL; COUNT > ALL // 2; COUNT >= ALL // 2 + 1; ALL < 2 * COUNT; 2 * COUNT >= ALL + 1
    not 2 * COUNT <= ALL; COUNT > ALL - COUNT; 3 * COUNT > 2 * ALL; 3 * COUNT >= 2 * ALL; COUNT == ALL; COUNT >= (ALL + 2) // 2
    ?2 * COUNT >= ALL; ?COUNT >= ALL // 2; ?COUNT >= (ALL + 1) // 2; ?COUNT > (ALL - 1) // 2; ?3 * COUNT > ALL; ?COUNT > ALL // 3
    ?COUNT >= ALL - 1; ?COUNT >= 2 * ALL // 3; ?COUNT == ALL // 2 + 1; ?COUNT != ALL; ?2 * COUNT < ALL; ?2 * COUNT > ALL + 1
    ?COUNT >= 2; ?COUNT > -ALL // -2 - 1; ?COUNT > ALL - ALL // 2 - 1; ?COUNT * COUNT > ALL
"""
COUNTING_CLAIMS = """
    implies(IN_A and IN_B, any(n in self.b for n in self.a)); implies(IN_A and IN_B, any(n in self.b for n in self.a))
    implies(IN_A, any(n in self.a for n in Node)); implies(IN_A and frozenset(self.a) <= frozenset(self.b), IN_B); not (IN_A and OUTSIDE_A)
    implies(all(n in self.a for n in Node), IN_A)
    ?IN_A or OUTSIDE_A; ?implies(IN_A, all(n in self.a for n in Node)); ?implies(IN_A and IN_B, IN_BOTH)
    ?implies(IN_A and frozenset(self.b) <= frozenset(self.a), IN_B); ?implies(IN_A, OTHER_A); ?not IN_A; ?implies(IN_A, len(self.a) >= 2)
"""
COUNTING_STEPS = """
    count = COUNT$require(REACHED); total = len(Node)$count = COUNT$require(REACHED); count = COUNT$if not (REACHED):$    return
    ?count = COUNT$self.a.discard(x)$require(REACHED); ?count = COUNT$if REACHED:$    self.a.discard(x)$require(REACHED)
    ?count = COUNT$count = count + 1$require(REACHED); ?count = COUNT$if x in self.a:$    count += 1$require(REACHED)
    ?count = COUNT$self.a = Set()$if not (REACHED):$    return; ?count = COUNT$for n in Node:$    self.a.discard(n)$require(REACHED)
"""
SIZE = _method("", "size", "of: frozenset[Node]", "return len(of)", "int")


def _counting(chance: Random) -> list[str]:
    """Write a fact about sets that reach a threshold."""
    count, threshold = _choose(chance, COUNTS), _choose(chance, THRESHOLDS, ALL=_choose(chance, TOTALS))  # fmt: skip
    other = _choose(chance, THRESHOLDS, ALL="len(Node)")

    def reached(members: str, by: str = threshold) -> str:
        return f"({by.replace('COUNT', count.replace('SET', members))})"

    claim = _choose(
        chance,
        COUNTING_CLAIMS,
        IN_A=reached("self.a"),
        IN_BOTH=reached("frozenset(j for j in self.a if j in self.b)"),
        IN_B=reached("self.b", other if chance.random() < NEAR_MISS else threshold),
        OUTSIDE_A=reached("frozenset(j for j in Node if j not in self.a)"),
        OTHER_A=reached("self.a", other),
    )
    return [*_free_sets("Node", "a", "b"), SIZE, _invariant(claim)]


def _counted_guard(chance: Random) -> list[str]:
    """Write an action that keeps a count in a local, which may be stale when it is compared."""
    count, threshold = _choose(chance, COUNTS, SET="self.a"), _choose(chance, THRESHOLDS)
    step = _choose(chance, COUNTING_STEPS)
    local = threshold.replace("COUNT", "count").replace("ALL", "total" if "total" in step else "len(Node)")  # fmt: skip
    step = step.replace("COUNT", count).replace("REACHED", local)
    claim = threshold.replace("COUNT", count).replace("ALL", "len(Node)")
    return [
        "won: bool",
        *_free_sets("Node", "a", more="self.won = False"),
        SIZE,
        _method("action", "win", "x: Node", f"{step}\nself.won = True"),
        _invariant(f"implies(self.won, {claim})"),
    ]


VOTES = """
    Vote|Vote(x, v)|sum(1 for m in self.sent if TEST); Vote|Vote(x, v)|len({m for m in self.sent if TEST}); Vote|Vote(x, v)|sum(TEST for m in self.sent)
    Ack / Vote|Vote(x, v)|sum(1 for m in self.sent.of(Vote) if TEST); Ack / Vote|Vote(x, v)|sum(1 for m in self.sent if isinstance(m, Vote) and (TEST))
    tuple[Node, Value]|(x, v)|sum(1 for node, value in self.sent if TEST); Vote|Vote(x, v)|len({m.node for m in self.sent if TEST})
    Ack / Vote|Ack(x)|len(self.sent.of(Ack)); ?Vote|Vote(x, v)|len(self.sent); ?Vote|Vote(x, v)|sum(1 for m in self.sent for k in self.sent if TEST)
    ?Vote|Vote(x, v)|sum(1 for m in self.sent if any(m.value == k.value for k in self.sent))
"""
VOTE_TESTS = """
    m.value == w; w == m.value; m.value == w and m.node == m.node; m.value == (w if self.sent else None)
    ?m.value != w; ?m.value == m.value; ?m.value == w or m.node == m.node; ?not m.value == w; ?m.value == (m.value if self.sent else w)
"""
VOTE_CLAIMS = """
    implies(REACHED, VOTERS); implies(REACHED, VOTERS); REACHED == (VOTERS); implies(VOTERS, REACHED); implies(REACHED, len(self.sent) > 0)
"""


def _counted_votes(chance: Random) -> list[str]:
    """Write that to count messages is to count their senders, which a loose filter makes false."""
    sort, vote, count = _choose(chance, VOTES).split("|")
    test, threshold = _choose(chance, VOTE_TESTS), _choose(chance, THRESHOLDS, ALL="len(Node)")
    sender = "any(SENT for m in self.sent.of(Vote))".replace("SENT", f"m.node == n and ({test})")
    if "tuple" in sort:
        test = test.replace("m.", "")
        sender = f"any(node == n and ({test}) for node, value in self.sent)"
    elif "Ack" in vote:
        sender = "Ack(n) in self.sent"
    claim = _choose(
        chance,
        VOTE_CLAIMS,
        REACHED=f"({threshold.replace('COUNT', 'self.votes(self.same(w))')})",
        VOTERS=threshold.replace("COUNT", f"len({{n for n in Node if {sender}}})"),
    )
    return [
        f"sent: Set[{sort.replace('/', '|')}]",
        _method("", "init", "", "self.sent = Set()"),
        _method("action", "send", "x: Node, v: Value", f"self.sent.add({vote})"),
        _method("", "same", "w: Value", "return w if self.sent else w", "Value"),
        _method("", "votes", "w: Value", f"return {count.replace('TEST', test)}", "int"),
        _invariant(f"all({claim} for w in Value)"),
    ]


# -------------------------------------------------------------------------------------- extrema
EXTREMA = """
    OP(SET, default=Term.first()); OP((t for t in Term if t in SET), default=Term.first()); OP(frozenset(SET) | {Term.first()})
    (OP(SET) if SET else Term.first()); OP((t for t in SET for u in SET if u <= t), default=Term.first())
    ?OP(SET); ?OP(t for t in Term); ?OP((t for t in SET if t > Term.first()), default=Term.first())
    ?OP((u for t in SET for u in Term if u < t), default=Term.first()); ?OP(SET, default=max(Term))
"""
EXTREMUM_CLAIMS = """
    all(t BELOW OF_A for t in self.a); implies(len(self.a) > 0, OF_A in self.a); implies(self.a == self.b, OF_A == OF_B)
    implies(frozenset(self.a) <= frozenset(self.b) and len(self.a) > 0, OF_A BELOW OF_B); all(UP_TO_K <= k for k in self.a)
    ?OF_A in self.a; ?OF_A == OF_B; ?implies(frozenset(self.a) <= frozenset(self.b), OF_A BELOW OF_B); ?all(t BELOW OF_A for t in self.b)
    ?all(t BELOW OF_A for t in Term); ?all(UP_TO_K == OF_A for k in self.a); ?all(t == OF_A for t in self.a)
"""
EXTREMUM_STEPS = """
    self.a.add(x)$self.top = OF_A; self.a.discard(x)$self.top = OF_A; self.b.add(x)$self.a.add(OF_B)$self.top = OF_A
    ?self.top = OF_A$self.a.add(x); ?old = OF_A$self.a.add(x)$require(old == OF_A or x in self.b); ?self.a.add(x)$self.top = OF_B
    ?self.a.add(x)$self.top = x
"""
OFFSETS = """
    all(self.load[n] <= max(self.load[m] for m in Node) for n in Node); any(self.load[n] == min(self.load[m] for m in Node) for n in Node)
    all(max(self.load[m] - self.load[n] for m in Node) >= 0 for n in Node); max((self.load[m] for m in self.a), default=-1) >= -1
    ?all(max(self.load[m] - self.load[n] for m in Node) == 0 for n in Node); ?max((self.load[m] for m in self.a), default=-1) >= 0
    ?min(self.load[m] for m in Node) == max(self.load[m] for m in Node); ?max(self.load[m] for m in self.a) >= 0
    ?max((self.load[m] for m in self.a), default=1) >= min(self.load[m] for m in Node) + 1
"""


def _extrema(chance: Random) -> list[str]:
    """Write a fact about the greatest or least element of a set, which may be empty."""
    op, below = _choose(chance, "max <=; min >=; ?max <; ?min >; ?max >=; ?min <=").split()
    form = _choose(chance, EXTREMA, OP=op)
    parts = {
        "OF_A": form.replace("SET", "self.a"),
        "OF_B": form.replace("SET", "self.b"),
        "UP_TO_K": form.replace("SET", "frozenset(j for j in self.a if j <= k)"),
        "BELOW": below,
    }
    if chance.random() < 0.6:
        return [*_free_sets("Term", "a", "b"), _invariant(_choose(chance, EXTREMUM_CLAIMS, **parts))]  # fmt: skip
    return [
        "a: Set[Term]\nb: Set[Term]\ntop: Term",
        _method("", "init", "", "self.a = Set()\nself.b = Set()\nself.top = Term.first()"),
        _method("action", "step", "x: Term", _choose(chance, EXTREMUM_STEPS, **parts)),
        _invariant(f"all(t {below} self.top for t in self.a)"),
    ]


def _integer_extrema(chance: Random) -> list[str]:
    """Write a fact about the greatest or least of some ints."""
    return [
        "load: Map[Node, int]",
        *_free_sets("Node", "a", more="self.load = fill(Node, 0)"),
        _method("action", "work", "x: Node", "self.load[x] = 1"),
        _invariant("all(0 <= self.load[n] <= 1 for n in Node)", "in_range"),
        _invariant(_choose(chance, OFFSETS)),
    ]


# ---------------------------------------------------------------------------------------- loops
LOOPS = """
    for n in DOMAIN:$    UPDATE; for n in DOMAIN:$    if n != x:$        UPDATE$self.a.discard(x)
    for n in Node:$    if n in DOMAIN:$        UPDATE; for m in Node:$    for n in DOMAIN:$        if m == n:$            UPDATE
    ?for n in DOMAIN:$    if n != x:$        UPDATE; ?for n in DOMAIN:$    UPDATE$    self.a.add(x); ?for n in DOMAIN:$    if x in self.a:$        UPDATE
    ?for n in DOMAIN:$    if n == x:$        self.a.add(n)$    else:$        UPDATE; ?for m in self.a:$    for n in DOMAIN:$        if m != n:$            UPDATE
    ?self.b.add(x)$for n in DOMAIN:$    UPDATE$    self.b.discard(n)
"""
LOOP_DOMAINS = "self.b; frozenset(self.b); frozenset(self.a) & frozenset(self.b); Node; frozenset(self.a); ?frozenset(self.a) - frozenset(self.b); ?{x}; ?frozenset(self.b) - {x}"
LOOP_UPDATES = "self.a.discard(n); self.a.discard(n); self.a.discard(n); ?self.a -= {n}; ?self.a.discard(x); ?self.a.add(n); ?self.a |= {n}; ?self.a.remove(n)"
LOOP_CLAIMS = """
    all(n not in after.a for n in self.b); all(n not in after.a for n in self.b); all(n in self.a for n in after.a); frozenset(after.a) == frozenset(self.a) - frozenset(self.b)
    ?all(n in after.a for n in self.a); ?len(after.a) == 0; ?after.b == self.b; ?all(n in after.a or n in self.b for n in self.a)
"""


def _loops(chance: Random) -> list[str]:
    """Write what a loop that updates a set has achieved."""
    domain, update = _choose(chance, LOOP_DOMAINS), _choose(chance, LOOP_UPDATES)
    loop = _choose(chance, LOOPS, DOMAIN=domain, UPDATE=update)
    claim = f"return implies(after.done and not self.done, {_choose(chance, LOOP_CLAIMS)})"
    return [
        "done: bool",
        *_free_sets("Node", "a", "b", more="self.done = False"),
        _method("action", "sweep", "x: Node", f"require(not self.done)\n{loop}\nself.done = True"),
        _method("step_invariant", "safe", "after: Spec", claim, "bool"),
    ]


# ------------------------------------------------------------------------------------ constants
DECLARATIONS = {
    "after": "Map[Node, Node]",
    "owner": "Map[Value, Node | None]",
    "edge": "frozenset[tuple[Node, Node]]",
}
ASSUMPTIONS = {
    "after": """all(implies(self.after[n] == self.after[m], n == m) for n in Node for m in Node); all(self.after[self.after[n]] == n for n in Node)
        ?True; ?any(self.after[n] == n for n in Node); ?all(self.after[self.after[n]] == self.after[n] for n in Node)""",
    "owner": """all(implies(self.owner[v] == self.owner[w], v == w) for v in Value for w in Value) and all(self.owner[v] is not None for v in Value)
        ?all(self.owner[v] is not None for v in Value); ?any(self.owner[v] is not None for v in Value)
        ?all(self.owner[v] is None or self.owner[v] != self.owner[w] for v in Value for w in Value if v != w)""",
    "edge": """all((p[1], p[0]) in self.edge for p in self.edge) and all((n, n) in self.edge for n in Node)
        all((n, m) in self.edge or (m, n) in self.edge for n in Node for m in Node)
        ?all((n, n) in self.edge for n in Node); ?all(any((n, m) in self.edge for m in Node) for n in Node); ?True""",
}
CONSTANT_USES = {
    "after": """self.a.add(self.after[x])|all(any(self.after[m] == n for m in Node) for n in self.a)
        self.a.add(x)|all(self.after[n] != self.after[m] for n in self.a for m in self.a if n != m)
        self.a.add(x)$self.a.add(self.after[x])|all(self.after[n] in self.a for n in self.a)
        ?self.a.add(x)|all(self.after[n] == n for n in self.a); ?self.a.add(x)|all(self.after[n] in self.a for n in self.a)""",
    "owner": """self.a.add(x)|all(v == w for n in self.a for v in Value for w in Value if self.owner[v] == n == self.owner[w])
        self.a.add(x)|all(any(self.owner[v] == n for n in Node) for v in Value)
        ?self.a.add(x)|all(any(self.owner[v] == n for v in Value) for n in self.a)""",
    "edge": """self.a.add(x)|all((n, n) in self.edge for n in self.a)
        require(all((x, n) in self.edge for n in self.a))$self.a.add(x)|all((n, m) in self.edge for n in self.a for m in self.a)
        ?self.a.add(x)|all((n, m) in self.edge for n in self.a for m in self.a)""",
}
CONSTANT_CHOICES, CONSTANT_DRAWS = 3, 200


def _constants(chance: Random) -> list[str]:
    """Write a fact that needs an assumption about a constant function or relation."""
    name = chance.choice(list(DECLARATIONS))
    step, claim = _choose(chance, CONSTANT_USES[name]).split("|")
    return [
        f"{name} = Const[{DECLARATIONS[name]}]()\na: Set[Node]",
        _method("assumption", "given", "", f"return {_choose(chance, ASSUMPTIONS[name])}", "bool"),
        _method("", "init", "", "self.a = Set()"),
        _method("action", "step", "x: Node", step),
        _invariant(claim),
    ]


def with_other_constants(model: Model, chance: Random) -> Iterator[Model]:
    """Yield a model with a few random values of its constant function or relation that satisfy the
    assumptions, or the model itself if it has no such constant."""
    if DECLARATIONS.keys().isdisjoint(model.constants):
        yield model
        return
    (name,), elements = model.constants, range(1, max(model.sizes.values()) + 1)

    def draw() -> object:
        if name == "edge":
            density = chance.choice((0.3, 0.7, 0.9))
            return {x for x in product(elements, elements) if chance.random() < density}
        return {x: chance.choice([*elements, *[None] * (name == "owner")]) for x in elements}

    drawn = (replace(model, constants={name: draw()}) for _ in range(CONSTANT_DRAWS))
    fitting = (m for m in drawn if all(evaluate_assumptions(m.protocol, m.universe()).values()))
    yield from islice(fitting, CONSTANT_CHOICES)


# ---------------------------------------------------------------------------------------- texts
FAMILIES: dict[Callable[[Random], list[str]], int] = {
    _counting: 6,
    _counted_guard: 3,
    _counted_votes: 3,
    _extrema: 4,
    _integer_extrema: 1,
    _loops: 3,
    _constants: 3,
}
"""The writers of class bodies, with their weights."""

FIRST_VALUES = {"after": {1: 1}, "owner": {1: 1}, "edge": {(1, 1)}}


def written(seed: int) -> str:
    """Return the module of a seed."""
    chance = Random(f"first-order form {seed}")
    (family,) = chance.choices(list(FAMILIES), list(FAMILIES.values()))
    body = "\n".join(family(chance))
    constants = {name: x for name, x in FIRST_VALUES.items() if f"{name} = Const" in body}
    size = 1 if constants else chance.choice((1, 1, 3))
    if size == 1 and chance.random() < 0.7:  # then no state of the model refutes the property
        before, _, claim = body.rpartition("return ")
        body = f"{before}return all(p == q for p in Node for q in Node) or ({claim})"
    sizes = ", ".join(f"{x}: {size}" for x in ("Node", "Value", "Term") if x in body)
    model = f"Model(name='small', protocol=Spec, sizes={{{sizes}}}, constants={constants})"
    return f"{HEAD}{indent(body, '    ')}\nMODELS = [{model}]\n"
