"""Lower an action to a function that writes its successors, or tests for a given successor."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import assert_never

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError, Span
from ...backends.codec import Value
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import RecordSort, SeqSort, Sort, UnionSort, common_sort
from . import terms as t
from .choice import are_equal, chosen
from .domains import domain_of, each_bit, listing, loop_over, scanned
from .expressions import Body
from .fit import fit
from .function import Env, Fields
from .guards import Block, hoisted
from .layout import Layout
from .parts import as_record, entries_of, is_record, pieces_of, unlaned
from .rooms import changing
from .rounds import Carried, most_elements, written_out
from .sets import LARGEST_WRITTEN_OUT
from .shapes import MapShape, SetPart, SetShape, Shape, SplitShape
from .sieve import where_visited
from .static import Static
from .terms import FALSE, TRUE, Const, Name, Term
from .values import Computed, Entries, Known, Scan, Val, known
from .write import Lines, Program, if_line

__all__ = ["Action", "Arrival"]

MERGED = 30
"""A value merged after a branch is assigned to a local if its term is larger than this."""

MOST_ROUNDS = 64
"""A loop over a set with a larger capacity is not unrolled."""

STEPS = 256
"""The initial capacity for the successors of a compact function. The product of its loop bounds is
too coarse, so successors are counted at run time and this bound is widened like any other."""


@dataclass(frozen=True)
class Change:
    """An update of the bits ``mask`` of a word to ``bits``, shifted left by ``offset``. With
    ``only_sets``, all of these bits become 1 and need not be cleared first."""

    word: int
    mask: int
    offset: int
    bits: Term
    only_sets: bool = False


class Action(Body):
    """Generates the function that writes the successors of a state under one action."""

    def __init__(self, program: Program, layout: Layout, static: Static, action: n.Action) -> None:
        super().__init__(program, layout, static)
        self.action = action
        self.successors = 0
        self.loaded_fields: Fields = {}
        self._hoisted: dict[tuple[int, int], tuple[Block, Block]] = {}
        self._blocks: dict[int, bool] = {}
        self.assigned_at: dict[str, Span] = {}

    def write(self) -> None:
        """Write all instances of the action in turn, each starting from the same state."""
        self.loaded_fields = dict(self.fields)
        parameters = [p for p in self.action.parameters if not p.drawn]
        if self.program.compact:
            self.write_compact(parameters)
        else:
            self.instances(parameters, self.action.body)

    def write_compact(self, parameters: list[n.Parameter]) -> None:
        room = STEPS * self.program.bounds.length("steps of one action") ** 2
        self.line(f"end = o + {room * self.layout.words}")
        self.instances(parameters, self.action.body)
        self.successors = min(self.successors, room)

    def instances(self, parameters: list[n.Parameter], body: tuple[n.Stmt, ...]) -> None:
        """Write the body for all values of these parameters, behind the guards that need none of
        them."""
        if not parameters:
            first, body = self.hoisted(body, parameters)
            self.instance((*first, *body))
            return
        domains = [tuple(self.codec.values(p.sort)) for p in parameters]
        first, body = self.hoisted(body, parameters) if all(domains) else ((), body)
        p, *rest = parameters

        def each() -> None:
            env, fields, facts = self.env, self.fields, self.facts

            def visit(x: Val) -> None:
                self.env, self.fields = {**env, p.name: x}, fields
                self.instances(rest, body)

            if self.program.compact:
                loop_over(self, Known(SeqSort(p.sort), (domains[0],)), visit)
                return
            for x in domains[0]:
                visit(Known(p.sort, (x,)))
                self.facts = facts

        self.run(first, each)

    def hoisted(self, body: Block, parameters: list[n.Parameter]) -> tuple[Block, Block]:
        """Return the guards and locals that can precede these parameters, and the remaining
        statements."""
        key = id(body), len(parameters)
        if key not in self._hoisted:
            self._hoisted[key] = hoisted(body, {p.name for p in parameters})
        return self._hoisted[key]

    def instance(self, body: tuple[n.Stmt, ...]) -> None:
        """Write the rest of the action for the chosen arguments."""
        self.run(body, self.emit)

    def run(self, body: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write the statements. The continuation ``done`` writes what follows them."""
        for i, s in enumerate(body):
            if self.may_block(s):
                self.statement(s, body[i + 1 :], done)
                return
            self.statement(s, (), lambda: None)  # avoids deep recursion in a long action
        done()

    def may_block(self, s: n.Stmt) -> bool:
        """Test whether the code after a statement may run other than exactly once."""
        if id(s) not in self._blocks:
            inside = walk.statements_in((s,))
            self._blocks[id(s)] = any(isinstance(x, n.Require | n.Choose) for x in inside)
        return self._blocks[id(s)]

    def statement(self, s: n.Stmt, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        self.span = s.span
        match s:
            case n.Require():
                condition = self.test(s.condition)
                if condition != FALSE:
                    with self.when(condition):
                        self.run(rest, done)
            case n.Choose():
                self.choose(s, rest, done)
            case n.Let():
                value = self.named_value(self.value(s.value))
                self.env = {**self.env, s.name: value}
                self.run(rest, done)
            case n.Assign():
                self.fields = {**self.fields, s.field: self.stored(s.field, self.value(s.value))}
                self.assigned_at[s.field] = s.span
                self.run(rest, done)
            case n.Branch():
                self.branch(s, rest, done)
            case n.Loop():
                self.unrolled(s, rest, done)
            case n.Perform() | n.Return():
                raise InternalError(f"{s.span}: a statement that was to be expanded")
            case _:
                assert_never(s)

    def stored(self, name: str, v: Val) -> Val:
        """Convert a value to the shape in which a field stores it."""
        shape = self.layout.fields[name]
        return self._stored(shape, v, self.fields.get(name))

    def _stored(self, shape: Shape, v: Val, old: Val | None) -> Val:
        if isinstance(shape, MapShape):
            entries = entries_of(self, v)
            before = entries_of(self, old) if old is not None else (None,) * shape.keys
            pairs = zip(entries, before, strict=True)
            return Entries(shape.sort, tuple(self._stored(shape.of, x, y) for x, y in pairs))
        if v is old:
            return v
        made = fit(self, v, shape)
        return self.named_value(made)

    def choose(self, s: n.Choose, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write one step for each element of the domain that has the chosen variable's sort."""
        domain = domain_of(self, s.domain)
        outer_env, outer_fields = self.env, self.fields

        def take(x: Val) -> None:
            self.env, self.fields = {**outer_env, s.name: x}, outer_fields
            self.run(rest, done)
            self.env, self.fields = outer_env, outer_fields

        if isinstance(domain, Computed) and isinstance(domain.shape, SplitShape):
            wanted = s.sort.records if isinstance(s.sort, UnionSort) else (s.sort,)
            for record, piece in pieces_of(domain):
                if record in wanted:
                    self.choose_among(s, rest, piece, take)
        else:
            self.choose_among(s, rest, domain, take)

    def choose_among(
        self,
        s: n.Choose,
        rest: tuple[n.Stmt, ...],
        domain: Val | n.Range,
        take: Callable[[Val], None],
    ) -> None:
        if (
            isinstance(domain, Computed)
            and isinstance(domain.shape, SetShape)
            and not self.program.compact
        ):
            for part in domain.shape.parts:
                for k in range(len(part.sizes)):
                    self.choose_in_lane(s, rest, domain, part, k, take)
            return
        listed = self.listed_choice(domain)
        if listed is not None:
            for x, condition in listed:
                is_it = self.is_of(x, s.sort)
                facts = self.facts
                with self.when(t.both((condition, is_it))):
                    if t.both((condition, is_it)) != FALSE:
                        take(self.as_sort(x, s.sort))
                self.facts = facts
            return

        def visit(x: Val) -> None:
            is_it = self.is_of(x, s.sort)
            if is_it != FALSE:
                with self.when(is_it):
                    take(self.as_sort(x, s.sort))

        loop_over(self, domain, visit, once=True)

    def choose_in_lane(
        self,
        s: n.Choose,
        rest: tuple[n.Stmt, ...],
        domain: Computed,
        part: SetPart,
        number: int,
        take: Callable[[Val], None],
    ) -> None:
        """Write a choice among the elements in one lane of a bit set.

        If there are many, there is one loop for each combination of the fields that serve as map
        keys, so that each loop knows which entries of the state it accesses.
        """
        lane = domain.lanes[part.first + number]
        scan, _ = scanned(self, part, number)
        facts = self.facts
        if len(scan.domain) <= LARGEST_WRITTEN_OUT:
            for i, x in enumerate(scan.domain):
                with self.when(t.bit(lane, i)):
                    take(Known(part.element.sort, (x,)))
                self.facts = facts
            return
        for mask in self.groups(s, rest, part, scan):
            scan = Scan(self.fresh("i"), scan.domain)
            inside = known(
                part.element.sort,
                (scan,),
                partial(_element_at, scan),
            )
            visit = partial(take, where_visited(inside, scan, mask))
            each_bit(self, t.band(lane, Const(mask)), scan, visit)
            self.facts = facts

    def groups(self, s: n.Choose, rest: tuple[n.Stmt, ...], part: SetPart, scan: Scan) -> list[int]:
        """Return masks that group a lane's elements by the fields that the statements use as map
        keys."""
        record = part.element.sort
        if not isinstance(record, RecordSort):
            return [(1 << len(scan.domain)) - 1]
        keys = keys_used(s.name, rest)
        numbers = [i + 1 for i, (name, _) in enumerate(record.fields) if name in keys]
        found: dict[tuple[object, ...], int] = {}
        for i, x in enumerate(scan.domain):
            key = tuple(x[k] for k in numbers)
            found[key] = found.get(key, 0) | 1 << i
        if len(found) > LARGEST_WRITTEN_OUT:
            return [(1 << len(scan.domain)) - 1]
        return list(found.values())

    def listed_choice(self, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
        """Return the elements to choose from without duplicates, or None if they are too many to
        unroll."""
        listed = listing(self, domain)
        if listed is None or isinstance(domain, n.Range) or not isinstance(domain.sort, SeqSort):
            return listed
        once: list[tuple[Val, Term]] = []
        for x, condition in listed:
            new = [t.negation(t.both((c, are_equal(self, x, y)))) for y, c in once]
            once.append((x, t.both((condition, *new))))
        return once

    def is_of(self, x: Val, sort: Sort) -> Term:
        """Return the condition that an element has this sort."""
        match sort:
            case RecordSort():
                return is_record(self, x, sort)
            case UnionSort():
                return t.either(is_record(self, x, r) for r in sort.records)
            case _:
                return TRUE

    def as_sort(self, x: Val, sort: Sort) -> Val:
        return as_record(self, x, sort) if isinstance(sort, RecordSort) else x

    def branch(self, s: n.Branch, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        test = self.test(s.test)
        if isinstance(test, Const):
            self.run((*(s.then if test.value else s.orelse), *rest), done)
            return
        self.forked(
            self.assigned(test, "b") if t.size_of(test) > 3 else test,
            partial(self.run, s.then),
            partial(self.run, s.orelse),
            self.may_block(s),
            lambda: self.run(rest, done),
        )

    def forked(
        self,
        test: Term,
        then: Callable[[Callable[[], None]], None],
        orelse: Callable[[Callable[[], None]], None],
        may_block: bool,
        after: Callable[[], None],
    ) -> None:
        """Write both branches, then merge the values that either has changed, and write what
        follows."""
        start_env, start_fields = self.env, self.fields
        ends: list[tuple[Env, Fields] | None] = []
        blocks: list[Lines] = []
        going = self.fresh("b") if may_block else None
        for way, fact in ((then, test), (orelse, t.negation(test))):
            reached: list[tuple[Env, Fields]] = []

            def arrive(reached: list[tuple[Env, Fields]] = reached) -> None:
                reached.append((self.env, self.fields))
                if going is not None:
                    self.line(f"{going.text} = 1")

            self.env, self.fields = start_env, start_fields
            lines, _ = self.apart(partial(way, arrive), fact)
            if len(reached) > 1:
                raise InternalError(f"{self.span}: a choice inside a branch")
            ends.append(reached[0] if reached else None)
            blocks.append(lines)
        if going is not None:
            self.line(f"{going.text} = 0")
        then_lines, else_lines = blocks
        if then_lines:
            self.lines += [if_line(test), then_lines]
            if else_lines:
                self.lines += ["else:", else_lines]
        elif else_lines:
            self.lines += [if_line(t.negation(test)), else_lines]
        first, second = ends
        if first is None and second is None:
            return
        if first is None or second is None:
            one = first if first is not None else second
            assert one is not None
            self.env, self.fields = one
        else:
            self.fields = {
                name: self.merged(test, first[1][name], second[1][name]) for name in start_fields
            }
            names = first[0].keys() & second[0].keys()
            self.env = {x: self.merged(test, first[0][x], second[0][x]) for x in sorted(names)}
        if going is not None:
            with self.when(going):
                after()
        else:
            after()

    def merged(self, test: Term, a: Val, b: Val) -> Val:
        """Select between two values. A large result is assigned to a local: the following code may
        be written in both arms of the next branch, and the text would double at each branch."""
        return a if a is b or a == b else self.named_value(chosen(self, test, a, b), MERGED)

    def unrolled(self, s: n.Loop, rest: tuple[n.Stmt, ...], done: Callable[[], None]) -> None:
        """Write a loop's body once for each possible element, guarded by its membership. If there
        are too many, write a run-time loop."""
        domain = domain_of(self, s.domain)
        listed = self.listed_loop(domain)
        if listed is None:
            self.rounds(s, domain, partial(self.run, rest, done))
            return
        hidden = self.env.get(s.name)

        def step(number: int) -> None:
            if number == len(listed):
                env = {x: v for x, v in self.env.items() if x != s.name}
                self.env = env if hidden is None else {**env, s.name: hidden}
                self.run(rest, done)
                return
            x, condition = listed[number]

            def body(arrived: Callable[[], None]) -> None:
                self.env = {**self.env, s.name: x}
                self.run(s.body, arrived)

            if condition == TRUE:
                body(lambda: step(number + 1))
            elif condition == FALSE:
                step(number + 1)
            else:
                blocks = any(isinstance(y, n.Require) for y in walk.statements_in(s.body))
                self.forked(condition, body, _skip, blocks, lambda: step(number + 1))

        step(0)

    def listed_loop(self, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
        if self.program.compact:
            return None
        if isinstance(domain, Computed) and not isinstance(domain.sort, SeqSort):
            return written_out(self, domain) if most_elements(domain) <= MOST_ROUNDS else None
        return listing(self, domain)

    def rounds(self, s: n.Loop, domain: Val | n.Range, after: Callable[[], None]) -> None:
        """Write the body once, in a loop that carries the values it changes between iterations."""
        env, fields = self.env, self.fields
        sorts: dict[str, Sort] = {}
        for let in walk.statements_in(s.body):
            if isinstance(let, n.Let) and let.name in env:
                sort = common_sort(sorts.get(let.name, env[let.name].sort), let.value.sort)
                if sort is not None:  # else the name is left over from a block that has ended
                    sorts[let.name] = sort
        names = {x: Carried(self, fit(self, env[x], changing(self, sorts[x]))) for x in sorts}
        written = {
            x: Carried(self, fit(self, fields[x], self.layout.fields[x]))
            for x in sorted(walk.fields_written(s.body))
        }
        going = self.assigned(TRUE, "b")

        def look(at: Callable[[Carried], Computed]) -> None:
            self.env = {**env, **{x: unlaned(c.shape, at(c).lanes) for x, c in names.items()}}
            self.fields = fields | {x: unlaned(c.shape, at(c).lanes) for x, c in written.items()}

        def arrive() -> None:
            for carried, now in ((names, self.env), (written, self.fields)):
                for x, c in carried.items():
                    c.write(fit(self, now[x], c.shape))
            self.line(f"{going.text} = 1")

        def visit(x: Val) -> None:
            with self.under(f"if {going.text}:"):
                self.line(f"{going.text} = 0")
                look(Carried.read)
                self.env = {**self.env, s.name: x}
                self.run(s.body, arrive)

        loop_over(self, domain, visit)
        look(lambda c: c.value)
        with self.when(going if any(walk.conditions_of(s.body)) else TRUE):
            after()

    def emit(self) -> None:
        """Write the code that stores the successor."""
        self.program.spend(self.repeats / 2)
        if self.program.compact:
            facts = self.facts
            self.need_bound("room", "steps of one action", t.less(Name("o"), Name("end")))
            self.facts = facts  # the check must be repeated for the next successor
        for i, word in enumerate(self.successor(self.changed())):
            place_of = f"o + {i}" if i else "o"
            self.line(f"sto(out, {place_of}, {t.show(word)})")
        self.line(f"o = o + {self.layout.words}")
        self.successors += self.repeats

    def changed(self) -> list[Change]:
        """Return the updates of all bits that the assignments so far may have changed."""
        layout = self.layout
        changes: list[Change] = []
        for name, shape in layout.fields.items():
            if self.fields[name] is self.loaded_fields[name]:
                continue
            made = fit(self, self.fields[name], shape)
            if self.program.checked and self.fields[name] != self.loaded_fields[name]:
                self.span = self.assigned_at.get(name, self.action.span)
                self.keep(made)
            for place, x in zip(layout.places[name], made.lanes, strict=True):
                old: Term = t.Bits(Name(f"w{place.word}"), place.offset, place.lane.width)
                if place.lane.width == 0 or x == t.add(old, Const(place.lane.low)):
                    continue
                bits = t.subtract(x, Const(place.lane.low)) if place.lane.low else x
                match bits:
                    case t.Op("|", (t.Bits(_, at, _) as whole, Const(new))) if whole == old:
                        changes.append(Change(place.word, new << at, at, Const(new), True))
                    case _:
                        mask = ((1 << place.lane.width) - 1) << place.offset
                        changes.append(Change(place.word, mask, place.offset, bits))
        return changes

    def successor(self, changes: list[Change]) -> list[Term]:
        """Return the words of the successor."""
        words: list[Term] = [Name(f"w{i}") for i in range(self.layout.words)]
        for word in dict.fromkeys(c.word for c in changes):
            mine = [c for c in changes if c.word == word]
            cleared = 0
            for c in mine:
                cleared |= 0 if c.only_sets else c.mask
            added = t.side_by_side((c.bits, c.offset) for c in mine)
            kept = t.band(words[word], Const((1 << 63) - 1 ^ cleared)) if cleared else words[word]
            words[word] = t.bor(kept, added)
        return words


class Arrival(Action):
    """Generates a function that tests whether an action leads to the state in ``v0``, ``v1``, ...

    Guards cost more than effects. So the bits that an instance of the action leaves unchanged or
    sets to constants are compared before anything is computed, unless that could hide an error.
    """

    def __init__(self, program: Program, layout: Layout, static: Static, action: n.Action) -> None:
        super().__init__(program, layout, static, action)
        self._kept: list[int] = []
        self._set: list[dict[int, int]] = []

    def write_compact(self, parameters: list[n.Parameter]) -> None:
        self.instances(parameters, self.action.body)

    def hoisted(self, body: Block, parameters: list[n.Parameter]) -> tuple[Block, Block]:
        return (), body

    def instance(self, body: tuple[n.Stmt, ...]) -> None:
        words = self.layout.words
        self._kept = [(1 << 63) - 1] * words  # bits that no path through the action changes
        self._set = []  # for each path, the bits that become constants
        lines, _ = self.apart(partial(super().instance, body))
        if any(x.startswith("return ") and x != "return 1" for x in flat(lines)):
            self.lines += lines
            return
        if not self._set:
            return
        tests: list[Term] = []
        for k in range(words):
            before, after, kept = Name(f"w{k}"), Name(f"v{k}"), Const(self._kept[k])
            tests.append(t.equal(t.band(before, kept), t.band(after, kept)))
            for bit in range(63):
                found = {way.get(64 * k + bit) for way in self._set}
                if len(found) == 1 and None not in found:
                    (value,) = found
                    tests.append(t.tested(after, 1 << bit, (value or 0) << bit))
        with self.when(t.both(tests)):
            self.lines += lines

    def emit(self) -> None:
        changes = self.changed()
        constant: dict[int, int] = {}
        for c in changes:
            self._kept[c.word] &= ~c.mask
            if isinstance(c.bits, Const):
                value = c.bits.value << c.offset
                for bit in range(63):
                    if c.mask >> bit & 1:
                        constant[64 * c.word + bit] = value >> bit & 1
        self._set.append(constant)
        words = self.successor(changes)
        reached = t.both(t.equal(w, Name(f"v{i}")) for i, w in enumerate(words))
        with self.when(reached):
            self.line("return 1")


def flat(lines: Lines) -> Iterator[str]:
    """Yield all lines, including those of nested blocks."""
    for x in lines:
        if isinstance(x, str):
            yield x
        else:
            yield from flat(x)


def keys_used(name: str, body: Iterable[n.Stmt]) -> set[str]:
    """Return the fields of the record ``name`` that the statements use as map keys."""
    meaning: dict[str, n.Expr] = {}
    for s in walk.statements_in(body):
        if isinstance(s, n.Let):
            meaning.setdefault(s.name, s.value)
    for e in walk.everything_in(body):
        if isinstance(e, n.Bind):
            meaning.setdefault(e.name, e.value)

    def field(e: n.Expr, depth: int = 0) -> Iterator[str]:
        match e:
            case n.Attr(of=n.Var(name=x), name=attribute) if x == name:
                yield attribute
            case n.Var(name=x) if x in meaning and depth < 8:
                yield from field(meaning[x], depth + 1)
            case n.Item(of=n.Var(name=x), index=i) if x in meaning and depth < 8:
                value = meaning[x]
                if isinstance(value, n.Tuple):
                    yield from field(value.items[i], depth + 1)
            case n.Tuple():
                for item in e.items:
                    yield from field(item, depth + 1)
            case _:
                pass

    found: set[str] = set()
    for e in walk.everything_in(body):
        if isinstance(e, n.Get | n.Put):
            found.update(field(e.key))
    return found


def _element_at(scan: Scan, places: dict[Scan, int]) -> Value:
    """Return the element of a scan's domain at these loop positions."""
    return scan.domain[places[scan]]


def _skip(arrived: Callable[[], None]) -> None:
    arrived()
