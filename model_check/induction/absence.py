"""Whether a specification gains where a message is *not* there.

A proof takes the network for a set that only grows. That stands for every other network, one that
loses, delays, reorders or delivers once, if each step that is possible with some messages is also
possible, and does the same, with more of them; and if each claim that is true with more messages is
true with fewer. Then whatever another network does, the growing set can do too: by induction over
the steps, with the same state but for the network, which holds at least as much (a simulation:
Lynch and Vaandrager, "Forward and Backward Simulations", 1995).

Both are read off the text, as the direction in which an expression can change when messages are
added. What this cannot tell counts as both directions, so that a proof is never said to cover more
than it does.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ...spec.lang.classes import dataclass
from ..ir import nodes as n
from ..ir import walk

__all__ = ["absences"]


@dataclass(frozen=True, slots=True)
class Change:
    """How a value can change when messages are added. Truth rises from false to true, a number to a
    larger one, a set to one with more elements; any other value that changes does both."""

    rises: bool = False
    falls: bool = False

    def __or__(self, other: Change) -> Change:
        return Change(self.rises or other.rises, self.falls or other.falls)

    def __neg__(self) -> Change:
        return Change(self.falls, self.rises)

    def __bool__(self) -> bool:
        return self.rises or self.falls


NONE = Change()
BOTH = Change(rises=True, falls=True)

Locals = Mapping[str, Change]


def absences(spec: n.Spec, claims: Collection[str]) -> tuple[n.Expr, ...]:
    """The expressions that may gain from the absence of a message, in the order of the text: of the
    actions, and of the claims that are named. Empty if there are none, or there is no network.

    **In** a specification without helpers whose network is a set.
    """
    networks = frozenset(f.name for f in spec.fields if f.network is not None)
    if not networks:
        return ()
    reader = _Reader(networks)
    found = [e for a in (spec.init, *spec.actions) for e in reader.of_block(a.body, {})]
    for p in spec.properties:
        if p.name in claims:
            found += reader.of_claim(p)
    return tuple(dict.fromkeys(found))


@dataclass(frozen=True, slots=True)
class _Reader:
    networks: frozenset[str]

    # ------------------------------------------------------------------------------ statements
    def of_block(self, body: tuple[n.Stmt, ...], known: Locals) -> Iterator[n.Expr]:
        """What a block does otherwise, or no longer, when messages are added."""
        scope = dict(known)
        for s in body:
            match s:
                case n.Require(condition=e) | n.Choose(domain=e):
                    if self.change(e, scope).falls:
                        yield from self.smallest(e, scope)
                case n.Let():
                    scope[s.name] = self.change(s.value, scope)
                    if _may_come_to_fail(s.value, scope[s.name]):
                        yield s.value
                case n.Assign():
                    change = self.change(s.value, scope)
                    if change.falls if s.field in self.networks else change:
                        yield s.value
                case n.Branch():
                    if self.change(s.test, scope):
                        yield s.test
                    yield from self.of_block(s.then, scope)
                    yield from self.of_block(s.orelse, scope)
                    scope |= self.written(s, scope)
                case n.Loop():
                    if self.change(s.domain, scope):
                        yield s.domain
                    scope |= self.written(s, scope)
                    yield from self.of_block(s.body, scope)
                case n.Perform() | n.Return():
                    raise AssertionError("helpers are expanded before")

    def written(self, s: n.Branch | n.Loop, scope: Locals) -> dict[str, Change]:
        """The locals that a branch or loop gives a value. If nothing in it changes, they can
        change as before: they may have kept their value."""
        inside = list(walk.statements_in((s,)))
        changes = any(self.change(e, scope) for x in inside for e in walk.expressions_of(x))
        names = [x.name for x in inside if isinstance(x, n.Let)]
        return {x: BOTH if changes else scope.get(x, NONE) for x in names}

    def of_claim(self, p: n.Property) -> Iterator[n.Expr]:
        """What may be true with more messages only."""
        scope: dict[str, Change] = {}
        for s in p.body:
            match s:
                case n.Let():
                    scope[s.name] = self.change(s.value, scope)
                    if _may_come_to_fail(s.value, scope[s.name]):
                        yield s.value
                case n.Return(value=n.Node() as value):
                    if self.change(value, scope).rises:
                        yield value
                case _:  # a claim with branches
                    for e in walk.everything_in((s,)):
                        if self.change(e, scope):
                            yield e
                            break

    def smallest(self, e: n.Expr, scope: Locals) -> Iterator[n.Expr]:
        """The conjuncts that are to blame."""
        if isinstance(e, n.And):
            for part in e.parts:
                if self.change(part, scope).falls:
                    yield from self.smallest(part, scope)
        else:
            yield e

    # ----------------------------------------------------------------------------- expressions
    def change(self, e: n.Expr, scope: Locals) -> Change:
        """How the value of an expression can change."""

        def of(x: n.Expr) -> Change:
            return self.change(x, scope)

        match e:
            case n.Field() | n.After():
                return Change(rises=True) if e.name in self.networks else NONE
            case n.Var():
                return scope.get(e.name, NONE)
            case n.Not():
                return -of(e.of)
            case n.And() | n.Or():
                return self.in_order(e.parts, scope, until=isinstance(e, n.Or))
            case n.Implies() if of(e.left).falls and walk.may_fail(e.right):
                return BOTH
            case n.Implies() | n.Lt() | n.Le() | n.Within():
                return -of(e.left) | of(e.right)
            case n.Sub() | n.Minus():
                return of(e.left) | -of(e.right)
            case n.Add() | n.UnionOf() | n.Intersect() | n.Min() | n.Max():
                return of(e.left) | of(e.right)
            case n.Of() | n.Members():
                return self.only(e, e.collection if isinstance(e, n.Of) else e.of, scope)
            case n.In() | n.With():
                return self.only(e, e.collection, scope)
            case n.Without():
                return self.only(e, e.collection, scope)
            case n.Size():
                return of(e.of)
            case n.If() if not of(e.test):
                return of(e.then) | of(e.orelse)
            case n.Bind():
                bound = of(e.value)
                if _may_come_to_fail(e.value, bound):
                    return BOTH
                return self.change(e.body, {**scope, e.name: bound})
            case n.Fold():
                return self.of_fold(e, scope)
            case _:
                return BOTH if any(map(of, walk.children(e))) else NONE

    def in_order(self, parts: tuple[n.Expr, ...], scope: Locals, *, until: bool) -> Change:
        """Parts of which each is asked while those before are true, or ``until`` one is.

        Where a message that is missing lets a later part be asked, that part may be a mistake, such
        as an index outside a sequence, that nobody meets while messages are kept.
        """
        found = NONE
        for part in parts:
            if (found.rises if until else found.falls) and walk.may_fail(part):
                return BOTH
            found |= self.change(part, scope)
        return found

    def only(self, e: n.Expr, changing: n.Expr, scope: Locals) -> Change:
        """The change of one part, if no other part changes."""
        others = [x for x in walk.children(e) if x is not changing]
        if any(self.change(x, scope) for x in others):
            return BOTH
        return self.change(changing, scope)

    def of_fold(self, e: n.Fold, scope: Locals) -> Change:
        """A comprehension: which bindings there are, and what it makes of each."""
        if e.default is not None and self.change(e.default, scope):
            return BOTH
        bindings, inner = NONE, dict(scope)
        for g in e.generators:
            if bindings.falls and walk.may_fail(g.domain):
                return BOTH
            bindings |= self.change(g.domain, inner)
            inner[g.name] = NONE  # an element is what it is, whatever comes beside it
            if g.where is not None:
                where = self.change(g.where, inner)
                if bindings.falls and walk.may_fail(g.where):
                    return BOTH
                bindings |= where
        if bindings.falls and walk.may_fail(e.body):
            return BOTH
        body = self.change(e.body, inner)
        match e.op:
            case n.Op.ANY:
                return bindings | body
            case n.Op.ALL:
                return -bindings | body
            case n.Op.SET if not body:
                return bindings
            case n.Op.SUM if isinstance(e.body, n.Literal) and (e.body.value or 0) >= 0:
                return bindings
            case n.Op.SUM if not bindings:
                return body
            case _:
                return BOTH if bindings or body else NONE


def _may_come_to_fail(value: n.Expr, change: Change) -> bool:
    """Whether the value of a local may be an error once a message is gone. That matters even if
    nothing reads the local."""
    return change == BOTH and walk.may_fail(value)
