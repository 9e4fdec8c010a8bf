"""Terms as nodes in the memory of the kernel.

Two things make them quick. A term that costs more than looking it up remembers its results by the
parts of the state that it reads; the kernel gives that up where it does not pay. And of many
actions, the guards that read the same variable are looked up all at once.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterator, Sequence
from ctypes import memmove

from ..evaluate.values import Value, sort_values
from .heap import Heap, Unfit
from .kernel import layout as at
from .kernel.words import ld32, sto
from .library import address, optimise
from .operators import opened
from .terms import LOOPS, Procedure, Term, Terms, slots_of

__all__ = ["Program"]

CHUNK = 1 << 20
MOST_OWNED = 1 << 26
MOST_PATHS = 3
"""A variable of which more parts are read is a key as a whole."""
MOST_GUARDS = 30

Keys = tuple[Term, ...]

SETS, TUPLES, FUNCTIONS = (256 << kind for kind in (at.SET, at.TUPLE, at.FUNCTION))
MADE_OF = {
    "any": at.ANY | SETS, "all": at.ALL | SETS, "all_values": at.ALL | TUPLES | FUNCTIONS,
    "choose": at.CHOOSE | TUPLES, "filter": at.FILTER | SETS, "select_seq": at.FILTER | TUPLES,
    "image": at.IMAGE | SETS, "function": at.MAP | SETS,
}  # fmt: skip
WORK = {
    "recall": 0, "shared": 0, "field": 2, "apply": 3, "in": 4, "has": 3, "loop": 6, "put": 6,
    "with": 12, "cup": 25, "sifted": 20, "subset": 12, "merge": 50, "ordered": 6, "exchanged": 8,
    "watched": 50, "built": 4, "same": 2, "compared": 2, "python": 10_000,
}  # fmt: skip
"""Rough nanoseconds for a lane where that is not one, without what the kernel counts itself."""


class Program:
    """``watched`` has, by the line of a choice, the address of a word that says whether it has
    depended on the order of values that SYMMETRY exchanges."""

    def __init__(self, heap: Heap, terms: Terms, width: int) -> None:
        self.heap, self.t, self.width = heap, terms, width
        self.operands: dict[Term, int] = {}
        self.remembered: dict[Term, int] = {}
        self.actions: dict[Term, int] = {}
        self.constants: dict[int, int] = {}
        self.procedures: dict[Procedure, int] = {}
        self.paths: dict[Term, frozenset[Term]] = {}
        self.of_elements: set[Term] = set()  # bodies of loops that read nothing else
        self.nodes: list[tuple[int, str]] = []
        self.python: list[Term] = []
        self.watched: dict[int, int] = {}
        self.action_numbers = [0]  # for each label; labels with the same name are one action
        self.chunk, self.used = 0, CHUNK
        self.owned = 0
        heap.words[at.EVERY] = self.copied(array("i", range(at.LANES)).tobytes())
        heap.words[at.LEVELS] = self.reserved(2 * at.COLUMN // 8)
        self.constant(at.BAD)
        self.constant(at.TRUE)
        self.equip(heap.words, heap.room)

    def equip(self, words: memoryview, room: int) -> None:
        """Give a thread what it computes with, and a part of so many bytes for its results."""
        heap, width, arena = self.heap, self.width, min(room // 128, 1 << 26)
        words[at.STACK] = heap.allocate(at.STACK_BYTES // 8)
        words[at.DERIVED] = heap.allocate(2 << at.DERIVED_BITS)
        words[at.OWN] = heap.allocate(MOST_OWNED // 8 + arena + at.SLACK)
        words[at.ARENA] = words[at.OWN] + MOST_OWNED
        words[at.ARENA_END] = words[at.ARENA] + 8 * arena
        words[at.TWINS] = self.reserved(2 * at.LANES)
        words[at.LOOK_AT] = at.BETWEEN_LOOKS
        words[at.SLOTS + 2 * width] = heap.words[at.EVERY]
        columns = self.reserved(2 * width * at.COLUMN // 8 + 16) + 63 & -64
        for i in range(2 * width):
            words[at.SLOTS + i] = columns + i * at.COLUMN

    def own(self, size: int) -> int:
        """The place of so many bytes in the memory of each thread."""
        self.owned += size
        if self.owned > MOST_OWNED:
            raise Unfit("definitions that are too large when they are written out")
        return self.owned - size

    def reserved(self, words: int) -> int:
        """The address of so many words, all 0."""
        if self.used + words >= CHUNK:
            self.chunk, self.used = self.heap.allocate(max(CHUNK, words)), 0
        self.used += words
        return self.chunk + 8 * (self.used - words)

    def copied(self, data: bytes) -> int:
        place = self.reserved(len(data) // 8)
        memmove(place, data, len(data))
        return place

    def written(self, words: Sequence[int]) -> int:
        return self.copied(array("q", words).tobytes())

    def laid(self, op: str, operands: Sequence[int], *data: int) -> int:
        """A node."""
        if len(operands) > at.MOST_OPERANDS:
            raise Unfit(f"an expression of more than {at.MOST_OPERANDS:,} parts")
        head = address(f"do_{op}"), len(operands), WORK.get(op, 1)
        node = self.written([*head, *(*data, 0, 0, 0)[:3], *operands])
        self.nodes.append((node, op))
        return node

    def optimise(self) -> None:
        """Let optimised code compute the nodes. The kernel may be in the middle of one."""
        optimise()
        while self.nodes:
            node, op = self.nodes.pop()
            sto(node, 0, address(f"do_{op}"))

    # ------------------------------------------------------------------------------ values
    def operand(self, term: Term, around: Keys | None = None) -> int:
        """``around`` are the keys by which a term that it is a part of is remembered already."""
        if term.path or term.acts or term.cost < 2 + (term.slots.bit_count() > 1):
            return self.computed(term, None)
        if term in self.remembered:
            return self.remembered[term]
        keys = self.keys(term)
        lookup = 1 + sum(0.5 + key.cost for key in keys)
        if term.cost < 1.3 * lookup or (keys == around and term.uses < 2):
            return self.computed(term, around)
        operands = [self.computed(term, keys), *map(self.operand, keys or [self.t.true])]
        books = self.own(8 * at.BOOKS + 4 * at.FIRST_RESULTS * len(operands))
        self.remembered[term] = self.laid("recall", operands, books)
        return self.remembered[term]

    def truth(self, term: Term, around: Keys | None = None) -> int:
        """An operand that is BAD unless it is TRUE or FALSE."""
        found = self.operand(term, around)
        return found if term.boolean else self.laid("truth", [found])

    def invariant(self, term: Term) -> int:
        """An operand that is TRUE where a conjunction is; elsewhere the evaluator is asked anyway.
        So each part is needed once, and those that read the same variables share one look-up."""
        groups: dict[int, list[Term]] = {}
        distinct = dict.fromkeys(conjuncts(term))
        if not 1 < len(distinct) <= at.MOST_OPERANDS:
            return self.truth(term)
        for part in distinct:
            groups.setdefault(part.slots, []).append(part)
        parts = [self.truth(self.t("and", *group)) for group in groups.values()]
        return self.laid("junction", parts, at.TRUE)

    def computed(self, term: Term, around: Keys | None) -> int:
        if term not in self.operands:
            found = self.node(term, around)
            if term.path and term.args and not term.slots >> 2 * self.width:
                found = self.laid("shared", [found], self.own(64 + at.COLUMN) + 64)
            self.operands[term] = found
        return self.operands[term]

    def node(self, term: Term, around: Keys | None) -> int:
        op, args, data = term.op, term.args, term.data
        truths = 0  # so many of the operands
        match op:
            case "slot":
                return int(at.SLOTS + data[0])
            case "constant":
                if (listed := opened(self.t, term)) is not term:
                    return self.operand(listed)
                return self.constant(self.number(term.value))
            case "bad" | "sequences":
                return self.constant(at.BAD)
            case "and" | "or":
                op, data, truths = "junction", (at.TRUE if op == "and" else at.FALSE,), len(args)
            case "otherwise":
                op, data = "junction", (at.BAD,)
            case "not" | "if":
                truths = 1
            case "open":
                truths = len(args)
            case "compared" if args[1].known and not args[1].described:
                number = self.number(args[1].value)
                kind = at.INTEGER if number & 1 else min(self.heap.halves[number], at.FUNCTION)
                op, args, data = "same", args[:1], (number << 8 | at.COMPARABLE >> 8 * kind & 255,)
            case "field":
                args, data = args[:1], (self.number(args[1].value),)
            case "cup" if (only := self.only(args[1])) is not None:
                op, args = "with", (args[0], only)
            case "cap" | "minus":
                op, data = "sifted", (op == "cap",)
            case "set" | "tuple":
                op, data = "built", (at.SET if op == "set" else at.TUPLE,)
            case "record":
                fields = dict(zip(map(self.heap.number, data), args, strict=True))
                args = tuple(fields[key] for key in sorted(fields))
                op, data = "built", (self.heap.made(at.SET, sorted(fields)),)
            case "call":
                data = (at.SLOTS + data[0].first, self.procedure(data[0]))
            case "python":
                args, data = tuple(a for a in args if not a.known), (len(self.python),)
                self.python.append(term)
            case "watched":
                data = (self.watched.setdefault(data[0], self.reserved(1)),)
            case "let":
                data = (at.SLOTS + data[0], data[1])
            case _ if op in LOOPS:
                body = self.operand if op in ("image", "function") else self.truth
                if args[1].slots == 1 << data[0]:
                    self.of_elements.add(args[1])
                return self.loop(term, body(args[1]), MADE_OF[op])
            case _:
                pass
        operands = [self.truth(arg, around) for arg in args[:truths]]
        return self.laid(op, operands + [self.operand(x, around) for x in args[truths:]], *data)

    def only(self, s: Term) -> Term | None:
        """The element of a set that is written with one."""
        if isinstance(s.value, frozenset) and len(s.value) == 1:
            return self.t.constant(next(iter(s.value)))
        return s.args[0] if s.op == "set" and len(s.args) == 1 else None

    def loop(self, term: Term, body: int, what: int) -> int:
        (slot,) = term.data
        read = [at.SLOTS + i for i in slots_of(term.args[1].slots) if i != slot]
        operands = self.operand(term.args[0]), body
        return self.laid("loop", operands, at.SLOTS + slot, self.written([len(read), *read]), what)

    def number(self, value: Value) -> int:
        try:
            if isinstance(value, frozenset):  # so that each run meets the elements in one order
                for x in sort_values(value):
                    self.number(x)
            return self.heap.number(value)
        except MemoryError:
            raise
        except Exception:  # the evaluator takes the states in which it is needed
            return at.BAD

    def constant(self, number: int) -> int:
        if number not in self.constants:
            slot = self.constants[number] = at.CONSTANTS + len(self.constants)
            if slot >= at.SLOTS_END:
                raise Unfit("too many constants")
            self.heap.words[slot] = self.copied(array("i", [number]).tobytes() * at.LANES)
        return self.constants[number]

    def procedure(self, procedure: Procedure) -> int:
        if procedure not in self.procedures:
            place = self.procedures[procedure] = self.written([0])
            sto(place, 0, self.operand(procedure.body))
        return self.procedures[procedure]

    def compute(self, which: int, place: int) -> int:
        """What the kernel asks of Python, with the arguments at an address."""
        heap, term = self.heap, self.python[which]
        given = (ld32(place, i) for i in range(len(term.args)))
        try:
            args = [a.value if a.known else heap.value(next(given)) for a in term.args]
            return heap.number(term.data[0](*args))
        except MemoryError:
            raise
        except Exception:  # the evaluator takes this state, and says what is wrong
            return at.BAD

    # -------------------------------------------------------------------------------- keys
    def keys(self, term: Term) -> Keys:
        """Paths whose values determine that of the term."""
        if term.op == "open" or term in self.of_elements:
            return tuple(map(self.t.slot, slots_of(term.slots)))
        by_root: dict[Term, list[Term]] = {}
        for path in self.read(term):
            root = path
            while root.args:
                root = root.args[0]
            by_root.setdefault(root, []).append(path)
        whole = 0
        for root, paths in by_root.items():
            if root in paths or len(paths) > MOST_PATHS:
                for path in paths:
                    whole |= path.slots
        parts = sorted((p for p in self.read(term) if p.slots & ~whole), key=lambda p: p.number)
        return (*map(self.t.slot, slots_of(whole)), *parts)

    def read(self, term: Term) -> frozenset[Term]:
        """The longest paths in a term that mean the same outside of it."""
        if term not in self.paths:
            found: set[Term] = set()
            if term.path and term.slots and is_plain(term):
                found.add(term)
            elif term.op == "let" or term.op in LOOPS:
                found.update(self.read(term.args[0]))
                for body in term.args[1:]:
                    for path in self.read(body):
                        found.update(without(path, 1 << term.data[0]))
            else:
                found.update(*map(self.read, term.args))
                if term.op == "call":
                    found.update(map(self.t.slot, slots_of(term.data[0].around)))
            self.paths[term] = frozenset(found)
        return self.paths[term]

    # ----------------------------------------------------------------------------- actions
    def action(self, term: Term) -> int:
        if term not in self.actions:
            self.actions[term] = self.acting(term)
        return self.actions[term]

    def acting(self, term: Term) -> int:
        args, data = term.args, term.data
        match term.op:
            case _ if not term.acts:  # it is false, or a mistake
                return self.laid("when", [self.truth(term), self.laid("fail", [])])
            case "step":
                action, changed = self.action_numbers[data[0]], self.written(data[1:])
                return self.laid("step", [*map(self.operand, args)], action, changed)
            case "and":
                return self.laid("when", [self.truth(args[0]), self.action(self.t.both(*args[1:]))])
            case "if":
                return self.laid("when", [self.truth(args[0]), *map(self.action, args[1:])])
            case "let":
                operands = self.operand(args[0]), self.action(args[1])
                return self.laid("let", operands, at.SLOTS + data[0], data[1], True)
            case "any":
                return self.loop(term, self.action(args[1]), at.EACH | SETS)
            case _:
                assert term.op == "or"
                starts = range(0, len(args), MOST_GUARDS)
                parts = [self.selected(args[i : i + MOST_GUARDS]) for i in starts]
                return parts[0] if len(parts) == 1 else self.laid("either", parts)

    def selected(self, actions: Sequence[Term]) -> int:
        """A disjunction in which first guards that read the same slots are computed together."""
        t = self.t
        groups: dict[int, list[int]] = {}
        for i, action in enumerate(actions):
            if action.op == "and" and action.acts:
                groups.setdefault(action.args[0].slots, []).append(i)
        rests, opens, guarded = list(actions), list[int](), 0
        for group in groups.values():
            if len(group) > 2:
                bits = sum(1 << i for i in group)
                guarded |= bits
                guards = t("open", *[actions[i].args[0] for i in group], data=(bits,))
                opens.append(self.operand(guards))
                for i in group:
                    rests[i] = t.both(*actions[i].args[1:])
        operands = [*map(self.action, rests), *opens]
        return self.laid("select" if opens else "either", operands, len(rests), guarded)


def conjuncts(term: Term) -> list[Term]:
    return [x for arg in term.args for x in conjuncts(arg)] if term.op == "and" else [term]


def is_plain(path: Term) -> bool:
    """Whether a path can be a key: none of its constants is a set that has to be listed first."""
    return not path.described and all(map(is_plain, path.args))


def without(path: Term, slot: int) -> Iterator[Term]:
    """The longest parts of a path that do not read a slot."""
    if path.slots & slot:
        for part in path.args:
            yield from without(part, slot)
    elif path.slots:
        yield path
