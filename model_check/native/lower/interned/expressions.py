"""Lower expressions to lookups, each of which depends on as little of the state as possible.

An *input* of an expression is a slot or a free variable. A variable of a small sort, such as a
node, is no input: it selects one of several sites. An expression with one input is one lookup.
Others are taken apart, because combinations of inputs recur less often than their results.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Hashable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from itertools import count, product
from math import prod

from ....backends.codec import Value
from ....backends.prelude import in_canonical_order
from ....backends.python.stateless_compiler import StateFreeExpressionCompiler
from ....ir import nodes as n
from ....ir import sorts as s
from ....ir import walk
from ..code_writer import SPEC_ERROR, FunctionWriter, ProgramWriter
from .layout import InternedLayout
from .memo_table import EMPTY_SET, EMPTY_TUPLE, END, SMALL_INTS, item_or_end

__all__ = ["LookupWriter"]

FIRST_ITEMS = 8
MOST_SITES = 1024
"""The most sites of one expression. Further variables of small sorts become operands."""

PROJECTIONS = (n.Attr, n.TupleItem, n.Size, n.IsNone)
"""These cannot fail, so they may be evaluated before the guards around them."""
CONSTRUCTORS = (n.Record, n.Tuple, n.Some, n.Cast, n.Range, n.SetOf, n.Seq)
"""These lose no information, so a lookup of their own would gain nothing."""
NEUTRAL = {n.FoldOp.ALL: 1, n.FoldOp.ANY: 0, n.FoldOp.SUM: 0, n.FoldOp.SET: EMPTY_SET}

Address = tuple[str, str]
"""A memory, and the word at which a state begins there."""


class LookupWriter(FunctionWriter):
    """Writes one function. A lowered value is the text of a local or number: its identifier."""

    def __init__(
        self, program: ProgramWriter, layout: InternedLayout, python: StateFreeExpressionCompiler
    ) -> None:
        super().__init__(program, layout)
        self.slots, self._python = layout, python
        self.env: dict[str, str] = {}
        self.state: Address = "st", "s"
        self.next_state: Address = "out", "t"
        self._operands = count()
        self._known_inputs: dict[int, tuple[n.Expr, dict[n.Expr, dict[n.Expr, n.Expr]]]] = {}

    def local(self, text: str | int) -> str:
        name = self.fresh_name().text
        self.add_line(f"{name} = {text}")
        return name

    def write_if(self, condition: str, *lines: str) -> None:
        self.lines += [f"if {condition}:", list(lines)]

    # ----------------------------------------------------------------------------- lookups
    def look_up(self, site: str | int, a: str = "0", b: str = "0") -> str:
        result = self.local(
            f"look_up_one({site}, {a})" if b == "0" else f"look_up({site}, {a}, {b})"
        )
        self.write_if(f"{result} < 0", f"return {SPEC_ERROR}")
        return result

    def apply(self, function: Callable[[Value, Value], Value], a: str, b: str) -> str:
        return self.look_up(self.slots.table.add_sites(function, lambda: [function]), a, b)

    def _pack(self, values: Sequence[str]) -> str:
        if len(values) == 1:
            return self.apply(_append, str(EMPTY_TUPLE), values[0])
        packed = self.apply(_pair, *values[:2])
        for x in values[2:]:
            packed = self.apply(_append, packed, x)
        return packed

    def small_size(self, sort: s.Sort) -> int:
        """Return the size of a sort whose values are their own identifiers, or else 0."""
        if not isinstance(sort, s.BoolSort | s.ElementSort | s.EnumSort | s.SubsetSort):
            return 0
        return size if (size := self.codec.sort_size(sort)) <= SMALL_INTS else 0

    def _memoise(self, e: n.Expr, then: Callable[[Value], Value] | None = None) -> str:
        """Write one lookup for an expression that reads no state. Expressions that differ only in
        their names share their sites."""
        sizes: dict[str, int] = {}
        operands: list[str] = []
        for name, sort in self._free_variables(e).items():
            if 0 < self.small_size(sort) * prod(sizes.values()) <= MOST_SITES:
                sizes[name] = self.small_size(sort)
            else:
                operands.append(name)
        if not (sizes or operands or walk.may_raise_error(e)) and e.sort == s.BOOL:
            return str(int(self._python.compile_expression(e, ())()))
        names = {x: f"v{i}" for i, x in enumerate([*sizes, *operands, *walk.bound_names(e)])}
        e = walk.rename_variables(e, names)

        def build() -> Iterator[Callable[[Value, Value], Value]]:
            function = self._python.compile_expression(e, [names[x] for x in (*sizes, *operands)])
            for fixed in product(*map(range, sizes.values())):
                yield _as_site(partial(function, *fixed), len(operands), then)

        key: Hashable = e, then
        offset = _mixed_radix([(self.env[x], size) for x, size in sizes.items()])
        values = [self.env[x] for x in operands]
        if len(values) > 2:
            values = [self._pack(values[:-1]), values[-1]]
        return self.look_up(f"{self.slots.table.add_sites(key, build)} + {offset}", *values)

    def _free_variables(self, e: n.Expr) -> dict[str, s.Sort]:
        found: dict[str, s.Sort] = {}

        def visit(x: n.Expr, bound: frozenset[str]) -> n.Expr:
            if isinstance(x, n.Var) and x.name not in bound:
                found.setdefault(x.name, x.sort)
            return _map_scoped(visit, x, bound)

        visit(e, frozenset())
        return found

    def _operand(self, e: n.Expr) -> n.Var:
        """Lower an expression, and return a variable that stands for it."""
        name = f"operand!{next(self._operands)}"
        value = self.lower(e)
        self.env[name] = value
        return n.Var(name, e.sort)

    # ------------------------------------------------------------------------------ inputs
    def is_whole_map(self, e: n.Expr) -> bool:
        return isinstance(e, n.Field | n.NextField) and self.slots.has_slot_for_each_key(e.name)

    def _is_input(self, e: n.Expr, bound: frozenset[str]) -> bool:
        if isinstance(e, n.MapGet) and self.is_whole_map(e.of):
            return all(
                x.name not in bound if isinstance(x, n.Var) else isinstance(x, n.Tuple | n.Literal)
                for x in walk.subexpressions(e.key)
            )
        if isinstance(e, n.Var):
            return e.name not in bound and not self.small_size(e.sort)
        return isinstance(e, n.Field | n.NextField)

    def _map_uses(self, f: Callable[[n.Expr, n.Expr], n.Expr], e: n.Expr) -> n.Expr:
        """Replace each *use*, an input under its projections, by ``f(input, use)``."""

        def visit(x: n.Expr, bound: frozenset[str]) -> n.Expr:
            root = x
            while isinstance(root, PROJECTIONS):
                root = root.of
            return f(root, x) if self._is_input(root, bound) else _map_scoped(visit, x, bound)

        return visit(e, frozenset())

    def _inputs(self, e: n.Expr) -> dict[n.Expr, dict[n.Expr, n.Expr]]:
        if id(e) not in self._known_inputs:
            found: dict[n.Expr, dict[n.Expr, n.Expr]] = {}
            self._map_uses(lambda root, use: found.setdefault(root, {}).setdefault(use, use), e)
            self._known_inputs[id(e)] = e, found  # keeping it alive keeps its id unique
        return self._known_inputs[id(e)][1]

    def _lower_as_whole(self, e: n.Expr, then: Callable[[Value], Value] | None = None) -> str:
        """Write one lookup. Of several inputs, it gets only the parts that it uses."""
        inputs = {root: dict(uses) for root, uses in self._inputs(e).items()}
        for root, uses in inputs.items():
            if len(inputs) == 1 or root in uses or self.is_whole_map(root):
                whole = self._operand(root)
                uses.update({x: _replace_root(x, whole) for x in uses})
            else:
                parts = self._operand(n.Tuple((*uses,), s.TupleSort(tuple(x.sort for x in uses))))
                uses.update({x: n.TupleItem(parts, i, x.sort) for i, x in enumerate(uses)})
        return self._memoise(self._map_uses(lambda root, use: inputs[root][use], e), then)

    def _is_simple(self, e: n.Expr) -> bool:
        inputs = self._inputs(e)
        return len(inputs) <= 1 and not any(map(self.is_whole_map, inputs))

    # ------------------------------------------------------------------------------- slots
    def slot(self, field: n.Expr, index: str | int = 0) -> str:
        """Return the memory and the half word of a slot, as arguments of a load or store."""
        assert isinstance(field, n.Field | n.NextField)
        memory, start = self.state if isinstance(field, n.Field) else self.next_state
        return f"{memory}, 2 * {start} + {self.slots.first_slot(field.name)} + {index}"

    def lower_key(self, of: n.Expr, key: n.Expr) -> str:
        """Return the position of a key in a map."""
        assert isinstance(of.sort, s.MapSort)
        sort = of.sort.key
        if not isinstance(sort, s.TupleSort):
            return self.lower(key)
        if isinstance(key, n.Tuple):
            items = key.items
        else:
            whole = self._operand(key)
            items = tuple(n.TupleItem(whole, i, x) for i, x in enumerate(sort.items))
        sizes = map(self.codec.sort_size, sort.items)
        return _mixed_radix(list(zip(map(self.lower, items), sizes, strict=True)))

    # ------------------------------------------------------------------------- expressions
    def lower(self, e: n.Expr) -> str:
        match e:
            case n.Var():
                return self.env[e.name]
            case n.Literal(int(number)) if 0 <= number < SMALL_INTS:
                return str(int(number))
            case n.Field() | n.NextField():
                keys = range(len(self.slots.places[e.name]))
                entries = [self.local(f"ld32({self.slot(e, i)})") for i in keys]
                return self._pack(entries) if self.is_whole_map(e) else entries[0]
            case n.MapGet() if self.is_whole_map(e.of):
                return self.local(f"ld32({self.slot(e.of, self.lower_key(e.of, e.key))})")
            case _:
                return self._lower_as_whole(e) if self._is_simple(e) else self._lower_in_parts(e)

    def _lower_in_parts(self, e: n.Expr) -> str:
        match e:
            case n.Not():
                return self.local(f"{self.lower(e.of)} == 0")
            case n.And() | n.Or():
                result = self.local(self.lower(e.parts[0]))
                for part in e.parts[1:]:
                    with self.indented_block(f"if {result} == {int(isinstance(e, n.And))}:"):
                        self.add_line(f"{result} = {self.lower(part)}")
                return result
            case n.Implies():
                return self.lower(n.Or((n.Not(e.left), e.right)))
            case n.If():
                test, result = self.lower(e.test), self.local(0)
                for head, part in ((f"if {test}:", e.then), ("else:", e.orelse)):
                    with self.indented_block(head):
                        self.add_line(f"{result} = {self.lower(part)}")
                return result
            case n.LetIn():
                with self.binding(e.name, self.lower(e.value)):
                    return self.lower(e.body)
            case n.Eq() if e.left.sort == e.right.sort:
                return self.local(f"{self.lower(e.left)} == {self.lower(e.right)}")
            case n.UnionOf() if isinstance(e.sort, s.SetSort):
                result = self.local(self.lower(e.left))
                self._accumulate(n.FoldOp.SET, result, self.lower(e.right))
                return result
            case n.Fold() if e.op in NEUTRAL and any(map(self.is_whole_map, self._inputs(e))):
                return self._lower_fold(e)
            case n.Fold() | n.MapComprehension():
                return self._lower_as_whole(e)
            case _:
                return self._memoise(walk.map_children(self._lower_operand, e))

    def _lower_operand(self, e: n.Expr) -> n.Expr:
        if isinstance(e, n.Var) or not self._inputs(e):
            return e
        if isinstance(e, CONSTRUCTORS) and sum(map(bool, map(self._inputs, walk.children(e)))) == 1:
            return walk.map_children(self._lower_operand, e)
        return self._operand(e)

    @contextmanager
    def binding(self, name: str, value: str) -> Iterator[None]:
        outer = self.env
        self.env = {**outer, name: value}
        yield
        self.env = outer

    # ------------------------------------------------------------------------------- loops
    @contextmanager
    def loop(self, domain: n.Expr, *, distinct: bool = False) -> Iterator[str]:
        """Write a loop in which ``continue`` works, and yield its element."""
        if isinstance(domain, n.WholeSort) and (size := self.small_size(domain.of)):
            i = self.local(-1)
            with self.indented_block(f"while {i} < {size - 1}:"):
                self.add_line(f"{i} += 1")
                yield i
            return
        assert isinstance(domain.sort, s.SetSort | s.BagSort | s.SeqSort | s.SubsetSort)
        x = n.Var("element!", domain.sort.of)
        each = n.Generator(x.name, x.sort, domain, None)
        if not self._is_simple(domain):
            each = replace(each, domain=self._operand(domain))
        items = self._lower_as_whole(
            n.Fold(n.FoldOp.SEQ, x, (each,), s.SeqSort(x.sort)),
            _distinct_in_order if distinct else None,
        )
        i = self.local(0)
        with self.indented_block(f"while {items} != {EMPTY_TUPLE}:"):
            element = self.lower_item(items, i)
            self.write_if(f"{element} == {END}", "break")
            self._accumulate(n.FoldOp.SUM, i, "1")
            yield element

    def lower_item(self, items: str, i: str) -> str:
        """Return an item of a tuple, or END. The first few have sites with one operand."""
        firsts = [_as_site(partial(item_or_end, i=k), 1, None) for k in range(FIRST_ITEMS)]
        site, item = self.slots.table.add_sites("first items", lambda: firsts), self.local(0)
        with self.indented_block(f"if {i} < {FIRST_ITEMS}:"):
            self.add_line(f"{item} = {self.look_up(f'{site} + {i}', items)}")
        with self.indented_block("else:"):
            self.add_line(f"{item} = {self.apply(item_or_end, items, i)}")
        return item

    def _lower_fold(self, e: n.Fold) -> str:
        """Write a loop for the first generator."""
        first, *rest = e.generators
        if rest:
            body: n.Expr = replace(e, generators=tuple(rest))
        else:
            body = n.SetOf((e.body,), e.sort) if e.op is n.FoldOp.SET else e.body
        result = self.local(NEUTRAL[e.op])
        with self.loop(first.domain) as x, self.binding(first.name, x):
            if first.where is not None:
                self.write_if(f"{self.lower(first.where)} == 0", "continue")
            self._accumulate(e.op, result, self.lower(body))
        return result

    def _accumulate(self, op: n.FoldOp, result: str, x: str) -> None:
        if op in (n.FoldOp.ALL, n.FoldOp.ANY):
            self.write_if(f"{x} != {NEUTRAL[op]}", f"{result} = {x}", "break")
        elif op is n.FoldOp.SUM:
            self.write_if(f"{result} + {x} < {SMALL_INTS}", f"{result} += {x}")
            with self.indented_block("else:"):
                self.add_line(f"{result} = {self.apply(operator.add, result, x)}")
        else:
            with self.indented_block(f"if {x} != {EMPTY_SET}:"):
                self.add_line(f"{result} = {self.apply(operator.or_, result, x)}")


def _pair(a: Value, b: Value) -> Value:
    return a, b


def _append(items: tuple[Value, ...], x: Value) -> Value:
    return (*items, x)


def _distinct_in_order(items: tuple[Value, ...]) -> Value:
    return tuple(in_canonical_order(frozenset(items))) if len(items) > 1 else items


def _as_site(
    f: Callable[..., Value], operands: int, then: Callable[[Value], Value] | None
) -> Callable[[Value, Value], Value]:
    """Adapt a function to two operands. If it has more, the first holds all but the last."""
    adapters = (lambda _a, _b: f(), lambda a, _: f(a), f, lambda a, b: f(*a, b))
    site: Callable[[Value, Value], Value] = adapters[min(operands, 3)]
    return site if then is None else lambda a, b: then(site(a, b))


def _mixed_radix(digits: Sequence[tuple[str, int]]) -> str:
    weights = (prod(size for _, size in digits[i + 1 :]) for i in range(len(digits)))
    return " + ".join(f"{x} * {w}" for (x, _), w in zip(digits, weights, strict=True)) or "0"


def _replace_root(use: n.Expr, root: n.Expr) -> n.Expr:
    return replace(use, of=_replace_root(use.of, root)) if isinstance(use, PROJECTIONS) else root


def _map_scoped(
    f: Callable[[n.Expr, frozenset[str]], n.Expr], e: n.Expr, bound: frozenset[str]
) -> n.Expr:
    """Rebuild an expression with ``f`` applied to each child and the names bound there."""
    match e:
        case n.LetIn():
            return replace(e, value=f(e.value, bound), body=f(e.body, bound | {e.name}))
        case n.MapComprehension():
            return replace(e, value=f(e.value, bound | {*e.names}))
        case n.Fold():
            default, generators = e.default and f(e.default, bound), []
            for g in e.generators:
                domain, bound = f(g.domain, bound), bound | {g.name}
                generators.append(replace(g, domain=domain, where=g.where and f(g.where, bound)))
            return replace(e, generators=(*generators,), body=f(e.body, bound), default=default)
        case _:
            return walk.map_children(lambda x: f(x, bound), e)
