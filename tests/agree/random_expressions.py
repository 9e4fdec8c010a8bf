"""Random conditions and comprehensions, and with them all expressions."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from ballotproof.model_check.ir import sorts as ir
from ballotproof.model_check.ir.sorts import BOOL, INT

from .choices import Choices
from .random_numbers import Numbers
from .random_values import MANY, MYPY_KNOWS, UNTYPED, WANTED, Make
from .vocabulary import Expr, Local, Scope, StateField, World, fits, records_of

__all__ = ["MYPY_KNOWS", "UNTYPED", "WANTED", "Expressions"]

NAMES = ("x", "y", "z", "u", "v", "w")  # variables of comprehensions: reused, so that they shadow
MORE_NAMES = tuple(f"x{i}" for i in range(50))


@dataclass(frozen=True)
class Domain:
    """What a variable can run over.

    ``most`` bounds the number of elements, ``low..high`` their values if they are ints. ``row`` is
    true of what has an order of its own. The elements of a ``heap`` come in no order at all: there
    it would be open which of several mistakes is met first.
    """

    text: str
    sort: ir.Sort
    most: int = MANY
    low: int | None = None
    high: int | None = None
    row: bool = False
    heap: bool = False


class Expressions(Numbers):
    """Draws expressions over one world."""

    def __init__(self, choices: Choices, world: World) -> None:
        super().__init__(choices, world)
        self._hides: tuple[str, ...] = ()

    # ------------------------------------------------------------------------------ conditions
    def condition(self, scope: Scope, depth: int, *, truthy: bool = False) -> Expr:
        """A bool. With ``truthy``, sets and sequences may stand for "not empty"."""
        ways: list[tuple[int, Make]] = []
        ways.append((10, lambda: self._about(self.subject(scope), scope, depth)))
        if scope.states == () or self.c.chance(3):
            ways.append((10, lambda: Expr(self.c.pick(("True", "False")), BOOL)))
        lookups = list(scope.maps())
        if lookups:
            ways.append((4, lambda: self._about(self._looked_up(scope), scope, depth)))
        if truthy:
            collections = self._truthy(scope)
            if collections:
                ways.append((len(collections), lambda: self.c.pick(collections)))
        if depth > 0:
            ways.append((6, lambda: self._both(scope, depth, truthy)))
            ways.append((6, lambda: self._either(scope, depth, truthy)))
            ways.append((2, lambda: self._not(scope, depth)))
            ways.append((7, lambda: self._quantified(scope, depth)))
            ways.append((4, lambda: self._compared(scope, depth)))
            ways.append((3, lambda: self._member(scope, depth)))
            ways.append((1, lambda: self._sets_compared(scope, depth)))
            ways.append((1, lambda: self._implies(scope, depth)))
            ways += self._general(BOOL, scope, depth, UNTYPED)
            ways += self._states_compared(scope)
            ways += self._quorums(scope, depth)
        return self._one_of(ways)

    def subject(self, scope: Scope) -> Expr:
        """Something with a name that can be asked about; preferably a local one."""
        known = list(scope.paths())
        local = [e for e in known if not e.text.startswith(("self.", "after."))]
        if local and not self.c.chance(30):
            return self.c.pick(local)
        return self.c.pick(known) if known else self.number(scope, 0)

    def _looked_up(self, scope: Scope) -> Expr:
        """An entry of a map."""
        ready = [(t, f) for t, f in scope.maps() if all(self._key_can(k, scope) for k in f.keys)]
        if not ready:
            return self.subject(scope)
        text, f = self.c.pick(ready)
        return scope.read(f"{text}[{self.key(f.keys, scope)}]", f.sort)

    def _about(self, e: Expr, scope: Scope, depth: int) -> Expr:
        """A condition on a value: its simplest comparisons, by type."""
        below = max(0, depth - 1)
        match e.sort:
            case ir.BoolSort():
                return e
            case ir.IntSort():
                other = self.other_than(e.text, lambda: self.number(scope, below))
                return self._ordered(e, other)
            case ir.EnumSort() if self.c.chance(20):
                members = ", ".join(f"{e.sort.name}.{m}" for m in self.c.some(e.sort.members, 2, 2))
                return Expr(f"{e.text} in ({members})", BOOL)
            case ir.ElementSort(ordered=True) if self.c.chance(60):
                other = self.other_than(e.text, lambda: self.value(e.sort, scope, below))
                return self._ordered(e, other)
            case ir.OptionSort():
                return self._about_optional(e, scope, below)
            case ir.SeqSort() if self.c.chance(50) or not self.can(e.sort, scope):
                return self._ordered(Expr(f"len({e.text})", INT), self.number(scope, 0))
            case ir.SetSort() if self.c.chance(60) and self.can(e.sort.of, scope):
                return Expr(f"{self.value(e.sort.of, scope, below).text} in {e.text}", BOOL)
            case ir.SetSort() if self.c.chance(50):
                return Expr(f"not {e.text}", BOOL)
            case ir.SubsetSort() if self.can(e.sort.of, scope):
                return Expr(f"{self.value(e.sort.of, scope, below).text} in {e.text}", BOOL)
            case ir.SubsetSort() if self.c.chance(80):
                return self._ordered(Expr(f"len({e.text})", INT), self.number(scope, 0))
            case ir.UnionSort() if e.path and self.c.chance(60):
                return self._isinstance(e)
            case ir.RecordSort() if self.c.chance(70) and e.sort.fields:
                name, inner = self.c.pick(e.sort.fields)
                inner = scope.facts.get(f"{e.text}.{name}", inner) if e.path else inner
                return self._about(scope.read(f"{e.text}.{name}", inner, path=e.path), scope, below)
            case _:
                return self._equal(e, scope, below)

    def _equal(self, e: Expr, scope: Scope, depth: int) -> Expr:
        other = e
        if self.can(e.sort, scope):
            other = self.other_than(e.text, lambda: self.value(e.sort, scope, depth))
        operator = "==" if other.text == e.text else self.c.pick(("==", "!="))
        return Expr(f"{e.text} {operator} {other.text}", BOOL)

    def other_than(self, text: str, make: Make) -> Expr:
        """Something else than ``text``, if that is easy to find."""
        made = make()
        for _ in range(2):
            if made.text == text:
                made = make()
        return made

    def _about_optional(self, e: Expr, scope: Scope, depth: int) -> Expr:
        assert isinstance(e.sort, ir.OptionSort)
        here = {e.text: e.sort.of} if e.path else {}
        match self.c.below(6):
            case 0:
                return Expr(f"{e.text} is None", BOOL, no=here)
            case 1:
                return Expr(f"{e.text} is not None", BOOL, yes=here)
            case 2 | 3 if e.path:
                inner = self._about(
                    scope.read(e.text, e.sort.of, path=True), scope.knowing(here), depth
                )
                return Expr(f"({e.text} is None or {inner.text})", BOOL, no={**here, **inner.no})
            case 4 if e.path:
                inner = self._about(
                    scope.read(e.text, e.sort.of, path=True), scope.knowing(here), depth
                )
                text = f"({e.text} is not None and {inner.text})"
                return Expr(text, BOOL, yes={**here, **inner.yes})
            case _:
                return self._equal(e, scope, depth)

    def _isinstance(self, e: Expr) -> Expr:
        assert isinstance(e.sort, ir.UnionSort)
        record = self.c.pick(e.sort.records)
        rest = tuple(r for r in e.sort.records if r != record)
        others = rest[0] if len(rest) == 1 else ir.UnionSort(rest)
        text = f"isinstance({e.text}, {record.name})"
        return Expr(text, BOOL, yes={e.text: record}, no={e.text: others})

    def _ordered(self, a: Expr, b: Expr) -> Expr:
        operators = ("<=", "==", ">=", "<", ">", "!=")
        operator = self.c.pick(operators[:3] if a.text == b.text else operators)
        return Expr(f"{a.text} {operator} {b.text}", BOOL)

    def _compared(self, scope: Scope, depth: int) -> Expr:
        """Numbers or elements of an order, sometimes in a chain."""
        orders: list[ir.Sort] = [INT, *(s for s in self.world.elements if s.ordered)]
        sort = self.c.pick(orders)
        count = 3 if self.c.chance(25) else 2

        def part() -> str:
            e = self.number(scope, depth - 1) if sort == INT else self.value(sort, scope, depth - 1)
            return e.text

        text = part()
        for _ in range(count - 1):
            text += f" {self.c.pick(('<', '<=', '==', '>', '>=', '!='))} {part()}"
        return Expr(f"({text})", BOOL)

    def _both(self, scope: Scope, depth: int, truthy: bool) -> Expr:
        parts, facts, no = [], dict[str, ir.Sort](), dict[str, ir.Sort]()
        for i in range(2 + self.c.below(2)):
            e = self.condition(scope.knowing(facts), depth - 1, truthy=truthy)
            parts.append(e.text)
            facts.update(e.yes)
            no = e.no if i == 0 else {}
        return Expr(f"({' and '.join(parts)})", BOOL, yes=facts, no=no if len(parts) == 1 else {})

    def _either(self, scope: Scope, depth: int, truthy: bool) -> Expr:
        parts, facts = [], dict[str, ir.Sort]()
        for _ in range(2 + self.c.below(2)):
            e = self.condition(scope.knowing(facts), depth - 1, truthy=truthy)
            parts.append(e.text)
            facts.update(e.no)
        return Expr(f"({' or '.join(parts)})", BOOL, no=facts)

    def _not(self, scope: Scope, depth: int) -> Expr:
        e = self.condition(scope, depth - 1, truthy=True)
        return Expr(f"(not {e.text})", BOOL, yes=e.no, no=e.yes)

    def _implies(self, scope: Scope, depth: int) -> Expr:
        """``implies(p, q)``; mypy does not narrow q by p, a call being a call."""
        premise = self.condition(scope, depth - 1)
        if any(records_of(sort) for sort in premise.yes.values()):  # the front end does
            conclusion = self.condition(scope.knowing(premise.yes), depth - 1)
            return Expr(f"(not {premise.text} or {conclusion.text})", BOOL)
        conclusion = self.condition(scope, depth - 1)
        return Expr(f"implies({premise.text}, {conclusion.text})", BOOL)

    def _quantified(self, scope: Scope, depth: int) -> Expr:
        text, inner = self.generators(scope, depth - 1)
        body = self.condition(inner, depth - 1, truthy=True)
        return Expr(f"{self.c.pick(('all', 'any'))}({body.text} {text})", BOOL)

    def _truthy(self, scope: Scope) -> list[Expr]:
        """Sets and sequences, which are true when they hold something."""
        found = [e.text for e in scope.paths() if isinstance(e.sort, ir.SetSort | ir.SeqSort)]
        found += [text for text, _ in scope.collections("set", "bag")]
        return [Expr(text, BOOL) for text in found]

    def _member(self, scope: Scope, depth: int) -> Expr:
        """``x in <collection>``."""
        ways: list[tuple[int, Make]] = []
        operator = "not in" if self.c.chance(25) else "in"

        def inside(sort: ir.Sort, collection: Callable[[], str] | str) -> Make:
            def make() -> Expr:
                element = self.wider(sort, scope) or self.value(sort, scope, depth - 1).text
                of = collection if isinstance(collection, str) else collection()
                return Expr(f"({element} {operator} {of})", BOOL)

            return make

        def numbers() -> str:
            if self.c.chance(50):
                low = self.c.below(2)
                return f"range({low}, {low + 1 + self.c.below(3)})"
            return f"range({self.number(scope, 0).text})"

        ways.append((1, inside(INT, numbers)))
        for text, f in scope.collections("set", "bag", "network"):
            if self.can(f.sort, scope):
                ways.append((4, inside(f.sort, text)))
        ways += [
            (2, inside(e.sort.of, e.text))
            for e in scope.paths()
            if isinstance(e.sort, ir.SetSort | ir.SeqSort | ir.SubsetSort)
            if self.can(e.sort.of, scope)
        ]
        ways += [
            (1, inside(sort, partial(self.set_display, ir.SetSort(sort), scope, 0)))
            for sort in self.world.named()
            if self.can(sort, scope)
        ]
        return self._one_of(ways)

    def _sets_compared(self, scope: Scope, depth: int) -> Expr:
        sort = self._set_sort()
        left = self.value(sort, scope, depth - 1).text
        right = self.value(sort, scope, depth - 1).text
        return Expr(f"({left} {self.c.pick(('<=', '>=', '==', '!='))} {right})", BOOL)

    def _states_compared(self, scope: Scope) -> list[tuple[int, Make]]:
        """Whole fields, before and after a step."""
        fields = [f for f in self.world.fields if f.name in scope.readable and f.kind != "network"]
        if "after" not in scope.states or not fields:
            return []

        def compare() -> Expr:
            f = self.c.pick(fields)
            operator = self.c.pick(("==", "!="))
            sets = f.kind == "scalar" and isinstance(f.sort, ir.SetSort)
            if sets and self.c.chance(60):
                operator = self.c.pick(("<=", ">="))
            return Expr(f"(self.{f.name} {operator} after.{f.name})", BOOL)

        return [(4, compare)]

    def _quorums(self, scope: Scope, depth: int) -> list[tuple[int, Make]]:
        """What quorums, or majorities, say of a set that changes: of its members or voters."""
        node = self.world.elements[0]
        of_nodes = ir.SetSort(node)
        changing = [e for e in scope.paths() if e.sort == of_nodes]
        changing += [
            scope.read(f"{text}[{self.key(f.keys, scope)}]", f.sort)
            for text, f in scope.maps()
            if f.sort == of_nodes and all(self._key_can(k, scope) for k in f.keys)
        ]
        if not changing:
            return []

        def ask() -> Expr:
            group = self.c.pick(changing).text
            quorums = [s for s in self.world.subsets if s.of == node]
            if quorums and not self.c.chance(30):
                q = next(x for x in (*NAMES, *MORE_NAMES) if x not in scope.locals)
                all_of = f"frozenset({q})"
                tests = (f"{all_of} <= {group}", f"{group} <= {all_of}", f"{all_of} & {group}")
                test = (
                    f"{self.c.pick(('any', 'all'))}({self.c.pick(tests)} for {q} in {quorums[0]})"
                )
                return Expr(test, BOOL)
            voters = self.value(of_nodes, scope, depth - 1).text
            return Expr(f"(2 * len({voters} & {group}) > len({group}))", BOOL)

        return [(8, ask)]

    # -------------------------------------------------------------------------- comprehensions
    def generators(
        self, scope: Scope, depth: int, binding: ir.Sort | None = None
    ) -> tuple[str, Scope]:
        """``for x in ... if ... for y in ...`` with the scope of what stands before it.

        With ``binding`` the scope is one in which a value of that type can be made.
        """
        count = self.c.weighted([(6, 1), (3, 2), (1, 3)]) if depth > 0 else 1
        text, inner = "", scope
        for i in range(count):
            # A variable that hides an outer name hides it in the whole comprehension but for the
            # first domain; so only the first variable may.
            self._hides = (*NAMES, *self._dispensable(scope)) if i == 0 else ()
            last = i == count - 1
            wanted = binding if last and binding and not self.can(binding, inner) else None
            part, inner, _ = self._generator(inner, depth, binding=wanted)
            text += f" {part}"
            for _ in range(self.c.weighted([(5, 0), (4, 1), (1, 2)])):
                test = self.condition(inner, max(0, depth - 1), truthy=True)
                text += f" if {test.text}"
                inner = inner.knowing(test.yes)
        return text.strip(), inner

    def _dispensable(self, scope: Scope) -> list[str]:
        """Locals without which everything can still be made that can be made with them."""
        literal = (ir.BoolSort, ir.IntSort, ir.EnumSort, ir.SetSort)
        return [x for x, local in scope.locals.items() if isinstance(local.sort, literal)]

    def row_generator(self, scope: Scope, depth: int) -> tuple[str, Scope, int]:
        return self._generator(scope, depth, ordered=True)

    def _generator(
        self, scope: Scope, depth: int, *, ordered: bool = False, binding: ir.Sort | None = None
    ) -> tuple[str, Scope, int]:
        """``for x in <domain>``; the scope with x; how many elements there are at most."""
        d = self.domain(scope, depth, ordered=ordered, binding=binding)
        inner = scope.fork()
        inner.total = scope.total or d.heap
        target = self.bind_element(d, inner, self._variable)
        return f"for {target} in {d.text}", inner, d.most

    def bind_element(self, d: Domain, scope: Scope, name: Callable[[Scope], str]) -> str:
        """A variable for the elements of a domain, bound in ``scope``; tuples are taken apart."""
        if isinstance(d.sort, ir.TupleSort) and self.c.chance(60):
            trial, names = scope.fork(), []
            for item in d.sort.items:
                names.append(name(trial))
                trial.bind(names[-1], Local(item))
            if len(set(names)) == len(names):
                for part, item in zip(names, d.sort.items, strict=True):
                    scope.bind(part, Local(item))
                return ", ".join(names)
        single = name(scope)
        scope.bind(single, Local(d.sort, low=d.low, high=d.high))
        return single

    def _variable(self, scope: Scope) -> str:
        """A name for a comprehension; now and then one that hides another."""
        if self._hides and self.c.chance(10):
            name = self.c.pick(self._hides)
            if name not in scope.locals or name in self._dispensable(scope):
                return name
        return next(n for n in (*NAMES, *MORE_NAMES) if n not in scope.locals)

    def domain(
        self, scope: Scope, depth: int, *, ordered: bool = False, binding: ir.Sort | None = None
    ) -> Domain:
        """What a variable can run over; with ``ordered`` only what has an order."""
        ways: list[tuple[int, Callable[[], Domain]]] = []

        def add(weight: int, sort: ir.Sort, row: bool, make: Callable[[], Domain]) -> None:
            if (binding is None or fits(sort, binding)) and (row or not ordered):
                ways.append((weight, make))

        def known(weight: int, d: Domain) -> None:
            add(weight, d.sort, d.row, lambda: d)

        sorts: list[ir.Sort] = [*self.world.elements, *self.world.enums, *self.world.subsets]
        for s in sorts:
            row = isinstance(s, ir.EnumSort) or (isinstance(s, ir.ElementSort) and s.ordered)
            most = len(s.members) if isinstance(s, ir.EnumSort) else 3
            known(4, Domain(str(s), s, most, row=row))
        add(2, INT, True, lambda: self._range(scope))
        for text, f in scope.collections("set", "bag", "network"):
            known(5, Domain(text, f.sort, heap=True))
            if isinstance(f.sort, ir.UnionSort):
                for r in f.sort.records:
                    known(4, Domain(f"{text}.of({r})", r, heap=True))
        for e in scope.paths():
            match e.sort:
                case ir.SetSort() | ir.SubsetSort():
                    known(3, Domain(e.text, e.sort.of, heap=True))
                case ir.SeqSort():
                    known(3, Domain(e.text, e.sort.of, e.high, row=True))
                case _:
                    pass
        for text, f in scope.maps():
            if isinstance(f.sort, ir.SetSort | ir.SeqSort) and all(
                self._key_can(k, scope) for k in f.keys
            ):
                row = isinstance(f.sort, ir.SeqSort)
                add(3, f.sort.of, row, partial(self._entry, text, f, scope))
        if depth > 0 and not ordered:
            sort = ir.SetSort(binding if binding is not None else self.world.elements[0])
            if not isinstance(sort.of, ir.UnionSort | ir.OptionSort):
                add(1, sort.of, False, lambda: self._computed(sort, scope, depth))
        if not ways:
            assert binding is not None
            return Domain(f"frozenset[{binding}]()", binding, 0, heap=True)
        return self.c.weighted(ways)()

    def _entry(self, text: str, f: StateField, scope: Scope) -> Domain:
        assert isinstance(f.sort, ir.SetSort | ir.SeqSort)
        row = isinstance(f.sort, ir.SeqSort)
        most = self.world.length if row else MANY
        return Domain(f"{text}[{self.key(f.keys, scope)}]", f.sort.of, most, row=row, heap=not row)

    def _computed(self, sort: ir.SetSort, scope: Scope, depth: int) -> Domain:
        return Domain(self.value(sort, scope, depth - 1).text, sort.of, heap=True)

    def _range(self, scope: Scope) -> Domain:
        if self.c.chance(30):
            end = self.natural(scope, 0)
            if end.high <= self.world.length + 2:
                last = max(0, end.high - 1)
                return Domain(f"range({end.text})", INT, end.high, 0, last, row=True)
        low, most = self.world.low + self.c.below(2), 1 + self.c.below(3)
        text = f"range({low}, {low + most})" if low else f"range({most})"
        return Domain(text, INT, most, low, low + most - 1, row=True)
