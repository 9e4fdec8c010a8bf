"""Compile terms to the nodes that the kernel interprets.

There are two optimisations. A term that costs more than a lookup is memoised by the parts of the
state that it reads, and the kernel stops that where it does not pay. In a disjunction of many
actions, the guards that read the same variable are looked up together.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterator, Sequence
from ctypes import memmove

from ....tla.evaluate.tlc_order import in_tlc_order
from ....tla.evaluate.values import Value
from ...kernels.intrinsics import ld32, sto
from ..heap import Heap, NotCompilable
from ..kernel import layout as at
from ..kernel_loader import function_address, switch_to_best_tier
from .operators import lazy_set_constant_as_term
from .pushdown import narrow_loop_set
from .tag_filters import filter_by_tag
from .terms import LOOPS, RecursiveOperator, Term, TermFactory, slot_numbers_in_mask
from .unswitching import find_invariant_guard

__all__ = ["NodeProgram"]

CHUNK = 1 << 20
MOST_PATHS = 3
"""If more parts of a variable are read, the whole variable is the memoisation key."""
MOST_GUARDS = 30
MOST_SERIAL = 12
"""A loop over a constant set of this size takes one element at a time for all lanes."""

Keys = tuple[Term, ...]

SETS, TUPLES, FUNCTIONS = (256 << kind for kind in (at.SET, at.TUPLE, at.FUNCTION))
MADE_OF = {
    "any": at.ANY | SETS, "all": at.ALL | SETS,
    "all_values": at.ALL | at.STRICT | TUPLES | FUNCTIONS,
    "choose": at.CHOOSE | TUPLES, "filter": at.FILTER | SETS, "select_seq": at.FILTER | TUPLES,
    "image": at.IMAGE | SETS, "function": at.MAP | SETS,
    "eager_exists": at.ANY | SETS | at.STRICT,
}  # fmt: skip
WORK = {
    "memo": 0, "shared_path": 0, "field": 2, "apply": 3, "in": 4, "in_domain": 3, "loop": 6,
    "constant_loop": 2, "except": 6,
    "set_insert": 12, "cup": 25, "cap_or_minus": 20, "subset": 12, "merge": 50, "ordered": 6,
    "permuted": 8, "order_dependent": 50, "construct": 4, "equal_to_atom": 2, "checked_equal": 2,
    "python": 10_000,
}  # fmt: skip
"""Rough nanoseconds per lane, where not 1, without the work that the kernel counts itself."""


class NodeProgram:
    """The nodes of one model, in the kernel's memory.

    ``watched`` maps the line of a CHOOSE to the address of a flag, which is set if the result has
    depended on the order of values that SYMMETRY permutes.
    """

    def __init__(self, heap: Heap, terms: TermFactory, width: int) -> None:
        self.heap, self.t, self.width = heap, terms, width
        self.operands: dict[Term, int] = {}
        self.remembered: dict[Term, int] = {}
        self.actions: dict[Term, int] = {}
        self.constants: dict[int, int] = {}
        self.procedures: dict[RecursiveOperator, int] = {}
        self.paths: dict[Term, frozenset[Term]] = {}
        self.of_elements: set[Term] = set()  # bodies of loops that read nothing else
        self.nodes: list[tuple[int, str]] = []
        self.memo_tables: list[tuple[int, int]] = []  # the offset of each header, and the width
        self.python: list[Term] = []
        self.watched: dict[int, int] = {}
        self.action_numbers = [0]  # for each label; labels with the same name are one action
        self.chunk, self.used = 0, CHUNK
        self.owned = 0
        self.narrows_loops = True
        self.hoisted: list[Term] = []  # the guards that stand before the enclosing loops
        self.has_many_lanes = True  # false for Init, whose loops have to fill the lanes
        heap.words[at.ALL_LANES] = self.store_bytes(array("i", range(at.LANES)).tobytes())
        heap.words[at.LEVELS] = self.reserve_words(2 * at.COLUMN // 8)
        self.intern_constant_slot(at.BAD)
        self.intern_constant_slot(at.TRUE)
        self.initialise_thread(heap.words, heap.room)

    def initialise_thread(self, words: memoryview, room: int) -> None:
        """Allocate a thread's working memory, and a share of ``room`` bytes for its results."""
        heap, width, arena = self.heap, self.width, min(room // 128, 1 << 26)
        words[at.STACK] = heap.allocate(at.STACK_BYTES // 8)
        words[at.DERIVED] = heap.allocate_huge_page_aligned(2 << at.DERIVED_BITS)
        words[at.POSITION_KINDS] = heap.allocate(1 << at.POSITION_BITS - 1)
        words[at.MISSED_KEYS] = heap.allocate(1 << at.MISSED_KEY_BITS - 1)
        words[at.THREAD_LOCAL] = heap.allocate(at.MOST_OWNED // 8 + arena + at.SLACK)
        words[at.ARENA] = words[at.THREAD_LOCAL] + at.MOST_OWNED
        words[at.ARENA_END] = words[at.ARENA] + 8 * arena
        words[at.LANE_BY_KEY] = self.reserve_words(2 * at.LANES)
        words[at.POLL_AT] = at.BETWEEN_POLLS
        words[at.SLOTS + 2 * width] = heap.words[at.ALL_LANES]
        columns = self.reserve_words(2 * width * at.COLUMN // 8 + 16) + 63 & -64
        for i in range(2 * width):
            words[at.SLOTS + i] = columns + i * at.COLUMN

    def reserve_thread_local(self, size: int) -> int:
        """Reserve ``size`` bytes in the memory of each thread, and return their offset."""
        self.owned += size
        if self.owned > at.MOST_OWNED:
            raise NotCompilable("definitions that are too large when they are written out")
        return self.owned - size

    def reserve_words(self, words: int) -> int:
        """Reserve zeroed words, and return their address."""
        if self.used + words >= CHUNK:
            self.chunk, self.used = self.heap.allocate(max(CHUNK, words)), 0
        self.used += words
        return self.chunk + 8 * (self.used - words)

    def store_bytes(self, data: bytes) -> int:
        place = self.reserve_words(len(data) // 8)
        memmove(place, data, len(data))
        return place

    def store_words(self, words: Sequence[int]) -> int:
        return self.store_bytes(array("q", words).tobytes())

    def emit_node(self, op: str, operands: Sequence[int], *data: int) -> int:
        """Write a node, and return its address."""
        if len(operands) > at.MOST_OPERANDS:
            raise NotCompilable(f"an expression of more than {at.MOST_OPERANDS:,} parts")
        head = function_address(f"evaluate_{op}_node"), len(operands), WORK.get(op, 1)
        node = self.store_words([*head, *(*data, 0, 0, 0)[:3], *operands])
        self.nodes.append((node, op))
        return node

    def switch_to_optimised_code(self) -> None:
        """Switch the nodes to optimised code. The kernel may be running one of them."""
        switch_to_best_tier()
        while self.nodes:
            node, op = self.nodes.pop()
            sto(node, 0, function_address(f"evaluate_{op}_node"))

    # ------------------------------------------------------------------------------ values
    def compile_operand(self, term: Term, around: Keys | None = None) -> int:
        """Compile a term, memoised if that pays. ``around`` are the keys of an enclosing memo."""
        if term.path or term.acts or term.cost < 2 + (term.slots.bit_count() > 1):
            return self.compile_operand_without_memo_table(term, None)
        if term in self.remembered:
            return self.remembered[term]
        if self.narrows_loops and term.op in LOOPS:
            if (shared := filter_by_tag(self.t, term, 2 * self.width + 2)) is not term:
                return self.compile_operand(shared, None if shared.op == "filter" else around)
        keys = self.choose_memo_keys(term)
        lookup = 1 + sum(0.5 + key.cost for key in keys)
        if term.cost < 1.3 * lookup or (keys == around and term.uses < 2):
            return self.compile_operand_without_memo_table(term, around)
        operands = [
            self.compile_operand_without_memo_table(term, keys),
            *map(self.compile_operand, keys or [self.t.true]),
        ]
        header = self.reserve_thread_local(
            8 * at.MEMO_HEADER + 4 * at.FIRST_RESULTS * len(operands)
        )
        self.memo_tables.append((header, len(operands)))
        self.remembered[term] = self.emit_node("memo", operands, header)
        return self.remembered[term]

    def compile_boolean_operand(self, term: Term, around: Keys | None = None) -> int:
        """Compile an operand that is BAD unless it is TRUE or FALSE."""
        found = self.compile_operand(term, around)
        return found if term.is_boolean else self.emit_node("as_boolean", [found])

    def compile_invariant_operand(self, term: Term) -> int:
        """Compile an operand that is TRUE where a conjunction is; elsewhere the evaluator decides.

        So each conjunct is needed only once, and those that read the same variables share one
        lookup.
        """
        groups: dict[int, list[Term]] = {}
        distinct = dict.fromkeys(conjuncts(term))
        if not 1 < len(distinct) <= at.MOST_OPERANDS:
            return self.compile_boolean_operand(term)
        for part in distinct:
            groups.setdefault(part.slots, []).append(part)
        parts = [self.compile_boolean_operand(self.t("and", *group)) for group in groups.values()]
        return self.emit_node("junction", parts, at.TRUE)

    def compile_operand_without_memo_table(self, term: Term, around: Keys | None) -> int:
        if term not in self.operands:
            found = self.compile_term(term, around)
            if term.path and term.args and not term.slots >> 2 * self.width:
                found = self.emit_node(
                    "shared_path", [found], self.reserve_thread_local(64 + at.COLUMN) + 64
                )
            self.operands[term] = found
        return self.operands[term]

    def compile_term(self, term: Term, around: Keys | None) -> int:
        op, args, data = term.op, term.args, term.data
        truths = 0  # how many of the operands must be Boolean
        match op:
            case "slot":
                return int(at.SLOTS + data[0])
            case "constant":
                if (listed := lazy_set_constant_as_term(self.t, term)) is not term:
                    return self.compile_operand(listed)
                return self.intern_constant_slot(self.encode_and_pin_value(term.value))
            case "bad" | "sequences":
                return self.intern_constant_slot(at.BAD)
            case "and" | "or":
                op, data, truths = "junction", (at.TRUE if op == "and" else at.FALSE,), len(args)
            case "otherwise":
                op, data = "junction", (at.BAD,)
            case "not" | "if":
                truths = 1
            case "guard_bits":
                truths = len(args)
            case "checked_equal" if args[1].is_constant and is_scalar_or_empty(args[1].value):
                number = self.encode_and_pin_value(args[1].value)
                kind = at.INTEGER if number & 1 else self.heap.halves[number]
                kinds = 1 << kind | (kind == at.TUPLE) << at.FUNCTION
                if number != at.BAD:
                    op, args, data = "equal_to_atom", args[:1], (number << 8 | kinds,)
            case "field":
                args, data = args[:1], (self.encode_and_pin_value(args[1].value),)
            case "cup" if (only := self.singleton_element(args[1])) is not None:
                op, args = "set_insert", (args[0], only)
            case "product" if args[0].op == "function" and args[0].args[1].may_be_undefined:
                # The range of [S -> T] must have a value even if S is empty.
                to, slot = self.compile_operand(args[0].args[1]), at.SLOTS + args[0].data[0]
                functions = self.emit_node(op, [self.compile_operand(args[0], around)])
                return self.emit_node("let", [to, functions], slot)
            case "cap" | "minus":
                op, data = "cap_or_minus", (op == "cap",)
            case "set" | "tuple":
                op, data = "construct", (at.SET if op == "set" else at.TUPLE,)
            case "record":
                fields = dict(zip(map(self.heap.encode, data), args, strict=True))
                args = tuple(fields[key] for key in sorted(fields))
                domain = self.heap.pin(self.heap.intern(at.SET, sorted(fields)))
                op, data = "construct", (domain,)
            case "call":
                data = (at.SLOTS + data[0].first, self.compile_recursive_operator(data[0]))
            case "python":
                args, data = tuple(a for a in args if not a.is_constant), (len(self.python),)
                self.python.append(term)
            case "order_dependent":
                data = (self.watched.setdefault(data[0], self.reserve_words(1)),)
            case "let":
                data = (at.SLOTS + data[0], data[1])
            case _ if op in LOOPS:
                body = (
                    self.compile_operand
                    if op in ("image", "function")
                    else self.compile_boolean_operand
                )
                if args[1].slots == 1 << data[0]:
                    self.of_elements.add(args[1])
                if op in ("any", "all"):
                    return self.compile_quantifier(term, body(args[1]))
                return self.compile_loop(term, body(args[1]), MADE_OF[op])
            case _:
                pass
        operands = [self.compile_boolean_operand(arg, around) for arg in args[:truths]]
        return self.emit_node(
            op, operands + [self.compile_operand(x, around) for x in args[truths:]], *data
        )

    def singleton_element(self, s: Term) -> Term | None:
        """Return the element of a set that is written as a singleton, or None."""
        if isinstance(s.value, frozenset) and len(s.value) == 1:
            return self.t.constant(next(iter(s.value)))
        return s.args[0] if s.op == "set" and len(s.args) == 1 else None

    def compile_quantifier(self, term: Term, body: int) -> int:
        """Compile a quantifier that is undefined if, in TLC's order, an element without a value
        comes before one that decides it. Only such a set, or a large one, is sorted.
        """
        over, what = term.args[0], MADE_OF[term.op]
        if isinstance(over.value, frozenset):
            listed = self.t.constant(tuple(in_tlc_order(over.value)))
            return self.compile_loop(term, body, what | TUPLES, over=listed)
        in_order = self.compile_loop(term, body, what | TUPLES, over=self.t("ordered", over))
        if term.args[1].calls:  # a second attempt at each depth would take exponential time
            return in_order
        strict = self.compile_loop(term, body, what | at.STRICT | at.FEW * (term.op == "any"))
        return self.emit_node("junction", [strict, in_order], at.BAD)

    def compile_loop(
        self, term: Term, body: int, what: int, *guard: int, over: Term | None = None
    ) -> int:
        (slot,) = term.data
        read = [at.SLOTS + i for i in slot_numbers_in_mask(term.args[1].slots) if i != slot]
        operands = self.compile_operand(over or term.args[0]), body, *guard
        op = "constant_loop" if self.iterates_one_at_a_time(term) else "loop"
        return self.emit_node(
            op, operands, at.SLOTS + slot, self.store_words([len(read), *read]), what
        )

    def iterates_one_at_a_time(self, loop: Term) -> bool:
        """Whether a loop is a quantifier or an action that takes one element at a time."""
        over = loop.args[0].value
        if loop.op not in ("any", "all") or not isinstance(over, frozenset):
            return False
        if loop.acts and not self.has_many_lanes:
            return False
        return 0 < len(over) <= MOST_SERIAL and self.encode_and_pin_value(over) != at.BAD

    def compile_action_loop(self, term: Term) -> int:
        """Compile ``\\E`` in an action, with :mod:`.pushdown` or else :mod:`.unswitching`."""
        t, found = self.t, None
        over = narrow_loop_set(t, term) if self.narrows_loops else term.args[0]
        if self.narrows_loops and over is term.args[0]:
            found = find_invariant_guard(t, term, (1 << self.width) - 1)
        if found is None or found[0] in self.hoisted:
            return self.compile_action_loop_over(term, over)
        guard, prefix = found
        self.hoisted.append(guard)
        loop = self.compile_action_loop_over(term, over)
        self.hoisted.pop()
        may_hold = self.compile_operand(t("otherwise", guard, t.true))
        return self.emit_node("guard", [may_hold, loop, self.compile_action(prefix)])

    def compile_action_loop_over(self, term: Term, over: Term) -> int:
        """Compile that loop over a set. Its first guards get a loop of their own if they read far
        fewer slots than the rest, whose bindings are then copied only where those guards hold."""
        t, body = self.t, term.args[1]
        slots, guards = 0, list[Term]()
        for part in body.args if body.op == "and" and not self.iterates_one_at_a_time(term) else ():
            slots |= part.slots
            if part.acts or 2 * slots.bit_count() > body.slots.bit_count():
                break
            guards.append(part)
        if not guards:
            return self.compile_loop(term, self.compile_action(body), at.EACH | SETS, over=over)
        guard, rest = t.conjunction(*guards), t.conjunction(*body.args[len(guards) :])
        test = self.compile_loop(
            t("filter", over, guard, data=term.data), self.compile_boolean_operand(guard), 0
        )
        loop = t("any", over, rest, data=term.data)
        return self.compile_loop(loop, self.compile_action(rest), at.EACH | SETS, test)

    def encode_and_pin_value(self, value: Value) -> int:
        try:
            return self.heap.pin(self.heap.encode(value))
        except MemoryError:
            raise
        except Exception:  # states that need this value go to the evaluator
            return at.BAD

    def intern_constant_slot(self, number: int) -> int:
        if number not in self.constants:
            slot = self.constants[number] = at.CONSTANTS + len(self.constants)
            if slot >= at.SLOTS_END:
                raise NotCompilable("too many constants")
            self.heap.words[slot] = self.store_bytes(array("i", [number]).tobytes() * at.LANES)
        return self.constants[number]

    def compile_recursive_operator(self, procedure: RecursiveOperator) -> int:
        if procedure not in self.procedures:
            place = self.procedures[procedure] = self.store_words([0])
            sto(place, 0, self.compile_operand(procedure.body))
        return self.procedures[procedure]

    def serve_python_call_from_kernel(self, which: int, place: int) -> int:
        """Call a Python function for the kernel, with the arguments at an address."""
        heap, term = self.heap, self.python[which]
        given = (ld32(place, i) for i in range(len(term.args)))
        try:
            args = [a.value if a.is_constant else heap.decode(next(given)) for a in term.args]
            return at.BAD if heap.conflated else heap.encode(term.data[0](*args))
        except MemoryError:
            raise
        except Exception:  # this state goes to the evaluator, which reports the error
            return at.BAD

    # -------------------------------------------------------------------------------- keys
    def choose_memo_keys(self, term: Term) -> Keys:
        """Return paths whose values determine that of the term."""
        if term.op == "guard_bits" or term in self.of_elements:
            return tuple(map(self.t.slot, slot_numbers_in_mask(term.slots)))
        by_root: dict[Term, list[Term]] = {}
        for path in self.state_paths_read_by(term):
            root = path
            while root.args:
                root = root.args[0]
            by_root.setdefault(root, []).append(path)
        whole = 0
        for root, paths in by_root.items():
            if root in paths or len(paths) > MOST_PATHS:
                for path in paths:
                    whole |= path.slots
        parts = sorted(
            (p for p in self.state_paths_read_by(term) if p.slots & ~whole), key=lambda p: p.number
        )
        return (*map(self.t.slot, slot_numbers_in_mask(whole)), *parts)

    def state_paths_read_by(self, term: Term) -> frozenset[Term]:
        """Return the longest paths in a term that do not depend on its bound names."""
        if term not in self.paths:
            found: set[Term] = set()
            if term.path and term.slots and can_be_memo_key(term):
                found.add(term)
            elif term.op == "let" or term.op in LOOPS:
                found.update(self.state_paths_read_by(term.args[0]))
                for body in term.args[1:]:
                    for path in self.state_paths_read_by(body):
                        found.update(subpaths_without_slot(path, 1 << term.data[0]))
            else:
                found.update(*map(self.state_paths_read_by, term.args))
                if term.op == "call":
                    found.update(map(self.t.slot, slot_numbers_in_mask(term.data[0].around)))
            self.paths[term] = frozenset(found)
        return self.paths[term]

    # ----------------------------------------------------------------------------- actions
    def compile_action(self, term: Term) -> int:
        if term not in self.actions:
            self.actions[term] = self.compile_action_uncached(term)
        return self.actions[term]

    def compile_initial(self, term: Term) -> int:
        """Compile an action that starts from a single lane."""
        self.has_many_lanes = False
        try:
            return self.compile_action(term)
        finally:
            self.has_many_lanes = True

    def compile_action_uncached(self, term: Term) -> int:
        args, data = term.args, term.data
        match term.op:
            case _ if not term.acts:  # it is false, or an error
                return self.emit_node(
                    "guard", [self.compile_boolean_operand(term), self.emit_node("fail", [])]
                )
            case "step":
                action, changed = self.action_numbers[data[0]], self.store_words(data[1:])
                return self.emit_node("step", [*map(self.compile_operand, args)], action, changed)
            case "and":
                return self.emit_node(
                    "guard",
                    [
                        self.compile_boolean_operand(args[0]),
                        self.compile_action(self.t.conjunction(*args[1:])),
                    ],
                )
            case "if":
                return self.emit_node(
                    "guard",
                    [self.compile_boolean_operand(args[0]), *map(self.compile_action, args[1:])],
                )
            case "let":
                operands = self.compile_operand(args[0]), self.compile_action(args[1])
                return self.emit_node("let", operands, at.SLOTS + data[0], data[1], True)
            case "any":
                return self.compile_action_loop(term)
            case _:
                assert term.op == "or"
                starts = range(0, len(args), MOST_GUARDS)
                parts = [self.compile_disjunction(args[i : i + MOST_GUARDS]) for i in starts]
                return parts[0] if len(parts) == 1 else self.emit_node("choice", parts)

    def compile_disjunction(self, actions: Sequence[Term]) -> int:
        """Compile a disjunction. First guards that read the same slots are evaluated together."""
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
                guards = t("guard_bits", *[actions[i].args[0] for i in group], data=(bits,))
                opens.append(self.compile_operand(guards))
                for i in group:
                    rests[i] = t.conjunction(*actions[i].args[1:])
        operands = [*map(self.compile_action, rests), *opens]
        return self.emit_node(
            "guarded_choice" if opens else "choice", operands, len(rests), guarded
        )


def conjuncts(term: Term) -> list[Term]:
    return [x for arg in term.args for x in conjuncts(arg)] if term.op == "and" else [term]


def is_scalar_or_empty(value: Value) -> bool:
    return type(value) in (int, bool, str) or (type(value) in (tuple, frozenset) and not value)


def can_be_memo_key(path: Term) -> bool:
    """Whether a path can be a key: none of its constants is a lazy set."""
    return not path.is_lazy_set and all(map(can_be_memo_key, path.args))


def subpaths_without_slot(path: Term, slot: int) -> Iterator[Term]:
    """Yield the longest parts of a path that do not read a slot."""
    if path.slots & slot:
        for part in path.args:
            yield from subpaths_without_slot(part, slot)
    elif path.slots:
        yield path
