"""Which leaves of a state a term reads.

In two states that agree on them, a claim has the same value, and an action makes the same changes,
to none but these leaves. ``pc' = [pc EXCEPT ![p] = "b"]`` reads ``pc[p]`` alone.
"""

from __future__ import annotations

from collections.abc import Mapping

from .parts import Part, Parts
from .terms import LOOPS, Term, slots_of

__all__ = ["Reads"]

Known = Part | frozenset[Part] | Term
"""What is known of a value. A part: it is that, but for leaves that count as read, in whose place
is something that the leaves read decide. A set: they decide the value, or which of these parts it
is in that way. A term: it is this constant."""
DECIDED = frozenset[Part]()
Names = Mapping[int, Known]


def parts_of(known: Known) -> frozenset[Part]:
    if isinstance(known, Part):
        return frozenset([known])
    return DECIDED if isinstance(known, Term) else known


def leaves_of(known: Known, *, inner: bool = True) -> int:
    found = 0
    for part in parts_of(known):
        found |= part.leaves if inner or not part.children else 0
    return found


class Reads:
    def __init__(self, parts: Parts) -> None:
        self.parts = parts
        self.variables: Names = dict(enumerate(parts.roots))
        self.found: dict[object, tuple[int, Known]] = {}

    def __call__(self, term: Term) -> int:
        return self.wholly(term, self.variables)

    def part(self, term: Term) -> Part | None:
        """That which a path of variables and constants names."""
        if not term.path or term.slots >> len(self.variables):
            return None
        known = self.of(term, self.variables)[1]
        return known if isinstance(known, Part) else None

    def wholly(self, term: Term, names: Names) -> int:
        read, known = self.of(term, names)
        return read | leaves_of(known)

    def of(self, term: Term, names: Names) -> tuple[int, Known]:
        """The leaves that are read to compute it, and what is known of its value."""
        if not term.slots:
            return 0, term if term.known and not term.described else DECIDED
        key = term, *map(names.get, slots_of(term.slots))
        if key not in self.found:
            self.found[key] = self.anew(term, names)
        return self.found[key]

    def anew(self, term: Term, names: Names) -> tuple[int, Known]:
        args, read = term.args, 0
        match term.op:
            case "slot":
                return 0, names.get(term.data[0], DECIDED)
            case "let":
                read, value = self.of(args[0], names)
                more, known = self.of(args[1], {**names, term.data[0]: value})
                return read | more, known
            case "field" | "apply":
                return self.applied(args[0], args[1], names)
            case "put":
                read, old = self.applied(args[0], args[1], names)
                read |= self.replacing(old, args[2], names)
                known = self.of(args[0], names)[1]
                return read, DECIDED if isinstance(known, Term) else known
            case "if":
                (yes, a), (no, b) = self.of(args[1], names), self.of(args[2], names)
                either = a if a is b else parts_of(a) | parts_of(b)
                return self.wholly(args[0], names) | yes | no, either
            case "domain" | "size" | "is":
                read, known = self.of(args[0], names)
                return read | leaves_of(known, inner=False), DECIDED
            case "step":
                for variable, new in zip(term.data[1:], args[1:], strict=True):
                    read |= self.replacing(self.parts.roots[variable], new, names)
                return read, DECIDED
            case "call":
                for slot in slots_of(term.data[0].around):
                    read |= leaves_of(names.get(slot, DECIDED))
            case op if op in LOOPS:
                read, args = self.wholly(args[1], {**names, term.data[0]: DECIDED}), args[:1]
            case _:
                pass
        for arg in args:
            read |= self.wholly(arg, names)
        return read, DECIDED

    def applied(self, function: Term, argument: Term, names: Names) -> tuple[int, Known]:
        (read, f), (more, key) = self.of(function, names), self.of(argument, names)
        read |= more | leaves_of(key) | leaves_of(f, inner=False)
        if not isinstance(key, Term):
            return read, frozenset(x for part in parts_of(f) for x in part.children.values())
        number = self.parts.program.number(key.value)
        found = [part.children[number] for part in parts_of(f) if number in part.children]
        return read, found[0] if found and isinstance(f, Part) else frozenset(found)

    def replacing(self, old: Known, new: Term, names: Names) -> int:
        read, known = self.of(new, names)
        if known is old and isinstance(old, Part):
            return read
        return read | leaves_of(old) | leaves_of(known)
