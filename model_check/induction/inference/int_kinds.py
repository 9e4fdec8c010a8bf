"""Divide a protocol's ints into kinds, such as terms, log indices and counts of nodes.

Two ints are of one kind if the text assigns, compares or adds them. Each kind then acts as an
ordered sort of its own, with its own range, so no lemma compares a term with an index.

**Source** R. O'Callahan, D. Jackson, "Lackwit: A Program Understanding Tool Based on Type
Inference" (ICSE 1997).
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk

__all__ = ["ELEMENT", "INDEX", "IntKind", "IntKinds", "Shape", "is_count"]

ELEMENT, INDEX = "element", "index"
MAX_LITERAL = 5
MAX_OFFSET = 10


@dataclass(frozen=True, slots=True)
class IntKind(s.IntSort):
    """One kind of ints. ``low`` is the least that the text mentions, and ``high`` shows enough of
    them; for an index it is added to the greatest length. ``offsets`` are added to them: literals,
    and constants by name."""

    number: int
    low: int
    high: int
    is_index: bool
    is_stored: bool
    counted: s.ElementSort | None
    offsets: tuple[int | str, ...]


class Shape:
    """A type variable (a node of a union-find structure), with one for each part of its values."""

    def __init__(self, *facts: tuple[str, Hashable]) -> None:
        self._parent = self
        self._parts: dict[Hashable, Shape] = {}
        self.facts = set(facts)
        self.kind: IntKind | None = None

    @property
    def root(self) -> Shape:
        while self._parent is not self._parent._parent:
            self._parent = self._parent._parent
        return self._parent

    def part(self, key: Hashable) -> Shape:
        """Return the shape of the elements, the indices or an item."""
        return self.root._parts.setdefault(key, Shape(("part", key)))

    def unify(self, *others: Shape) -> Shape:
        """Merge shapes. Kinds that have been named stay as they are."""
        for other in others:
            a, b = sorted((self.root, other.root), key=lambda x: x.kind is None)
            if a is not b and b.kind is None:
                b._parent = a
                a.facts |= b.facts
                for key, part in list(b._parts.items()):
                    a.part(key).unify(part)
        return self


def is_count(e: n.Expr) -> bool:
    """Return whether an expression is a sum, or the size of a set that is no whole sort."""
    if isinstance(e, n.Size):
        return not isinstance(e.of.sort, s.SeqSort) and not isinstance(e.of, n.WholeSort)
    return isinstance(e, n.Fold) and e.op is n.FoldOp.SUM


class IntKinds:
    """The kinds of an inlined specification. ``stored`` are those that occur in its state, and
    ``stored_apart`` those that also occur outside the values of the sorts ``wholes``."""

    def __init__(self, spec: n.Spec, wholes: Collection[s.Sort] = ()) -> None:
        self._declared: defaultdict[Hashable, Shape] = defaultdict(Shape)
        self._counts: dict[int, tuple[n.Expr, Shape]] = {}
        self._named = 0
        self._constants = [name for name, _ in spec.constants]
        for body in (x.body for xs in ((spec.init,), spec.actions, spec.properties) for x in xs):
            self._visit_block(body, defaultdict(Shape))

        def stored_parts(unopened: Collection[s.Sort]) -> list[tuple[s.Sort, Shape]]:
            roots = [(f.sort, self.of_field(f.name)) for f in spec.fields]
            return [x for root in roots for x in self._parts_within(*root, unopened)]

        for sort, shape in stored_parts(wholes):
            if sort in wholes:
                self.of_whole(sort).unify(shape)
        shapes = [shape for sort, shape in stored_parts(()) if sort == s.INT]
        for shape in shapes:
            shape.root.facts.add(("stored", True))
        self.stored = list(dict.fromkeys(map(self.kind_of, shapes)))
        apart = {self.kind_of(shape) for sort, shape in stored_parts(wholes) if sort == s.INT}
        self.stored_apart = [x for x in self.stored if x in apart]

    def stored_in(self, name: str, spec: n.Spec) -> set[IntKind]:
        """Return the kinds that occur in a field."""
        sorts = (f.sort for f in spec.fields if f.name == name)
        parts = (x for sort in sorts for x in self._parts_within(sort, self.of_field(name), ()))
        return {self.kind_of(shape) for sort, shape in parts if sort == s.INT}

    def of_whole(self, sort: s.Sort) -> Shape:
        """Return the shape of the values of a sort that is kept whole."""
        return self._declared[sort]

    def of_field(self, name: str, record: str = "") -> Shape:
        """Return the shape of a field of the state or of a record, or that of a constant."""
        return self._declared[record, name]

    def parts_of(
        self, sort: s.RecordSort | s.TupleSort, shape: Shape
    ) -> list[tuple[s.Sort, Shape]]:
        """Return the sort and the shape of each field or item."""
        if isinstance(sort, s.RecordSort):
            return [(x, self.of_field(name, sort.name)) for name, x in sort.fields]
        return [(x, shape.part(i)) for i, x in enumerate(sort.items)]

    def _parts_within(
        self, sort: s.Sort, shape: Shape, unopened: Collection[s.Sort]
    ) -> Iterator[tuple[s.Sort, Shape]]:
        yield sort, shape
        if sort in unopened:
            return
        parts: list[tuple[s.Sort, Shape]]
        match sort:
            case s.RecordSort() | s.TupleSort():
                parts = self.parts_of(sort, shape)
            case s.UnionSort():
                parts = [(x, shape) for x in sort.records]
            case s.OptionSort():
                parts = [(sort.of, shape)]
            case s.MapSort():
                parts = [(sort.value, shape.part(ELEMENT))]
            case s.SetSort() | s.BagSort():
                parts = [(sort.of, shape.part(ELEMENT))]
            case s.SeqSort():
                parts = [(s.INT, shape.part(INDEX)), (sort.of, shape.part(ELEMENT))]
            case _:
                parts = []
        for part in parts:
            yield from self._parts_within(*part, unopened)

    def kind_of(self, shape: Shape) -> IntKind:
        """Return the kind of an int."""
        root = shape.root
        if root.kind is None:
            literals = [x for k, x in root.facts if k == "literal" and isinstance(x, int)]
            added = [x for k, x in root.facts if k == "offset"]
            offsets: list[int | str] = [*sorted(x for x in added if isinstance(x, int))]
            offsets += [x for x in self._constants if x in added]
            counted = [x for _, x in root.facts if isinstance(x, s.ElementSort)]
            is_index = ("part", INDEX) in root.facts
            steps = [min(x, MAX_OFFSET) if isinstance(x, int) else 2 for x in offsets]
            high = max(3, min(max([0, *literals]), MAX_LITERAL) + 1, *(x + 2 for x in steps))
            self._named += 1
            root.kind = IntKind(
                self._named,
                max(-2, min([0, *literals])),
                int(1 in literals) if is_index else high,
                is_index,
                ("stored", True) in root.facts,
                min(counted, key=str, default=None),
                tuple(offsets),
            )
        return root.kind

    def counted_sort(self, e: n.Expr) -> s.ElementSort | None:
        """Return the sort with whose size a count is compared, unless such counts are stored."""
        if id(e) not in self._counts:
            return None
        kind = self.kind_of(self._counts[id(e)][1])
        return None if kind.is_stored else kind.counted

    def _visit_block(self, body: Iterable[n.Stmt], names: defaultdict[str, Shape]) -> None:
        for x in walk.statements_in(body):
            shapes = [self.shape_of(e, names) for e in walk.direct_expressions(x)]
            if isinstance(x, n.Choose | n.Loop):
                names[x.name] = shapes[0].part(ELEMENT)
            elif isinstance(x, n.Let):
                names[x.name].unify(*shapes)
            elif isinstance(x, n.Assign):
                self.of_field(x.field).unify(*shapes)

    def shape_of(self, e: n.Expr, names: Mapping[str, Shape]) -> Shape:
        """Infer the shape of an expression, given those of its variables."""
        match e:
            case n.Var():
                return names.get(e.name) or Shape()
            case n.LetIn():
                return self.shape_of(e.body, {**names, e.name: self.shape_of(e.value, names)})
            case n.Fold():
                made = self._shape_of_fold(e, dict(names))
            case _:
                made = self._combine(e, [self.shape_of(x, names) for x in walk.children(e)])
        if isinstance(e, n.Size) or is_count(e):
            self._counts[id(e)] = e, made
        return made

    def _shape_of_fold(self, e: n.Fold, names: dict[str, Shape]) -> Shape:
        for g in e.generators:
            names[g.name] = self.shape_of(g.domain, names).part(ELEMENT)
            if g.where is not None:
                self.shape_of(g.where, names)
        body = self.shape_of(e.body, names)
        if e.op in (n.FoldOp.SET, n.FoldOp.SEQ):
            (made := Shape()).part(ELEMENT).unify(body)
            return made
        if e.op is n.FoldOp.LOOP:
            name, first, _ = walk.split_loop_fold(e)
            return body.unify(names[name], self.shape_of(first, names))
        return body if e.default is None else body.unify(self.shape_of(e.default, names))

    def _combine(self, e: n.Expr, parts: list[Shape]) -> Shape:
        made = Shape()
        match e:
            case n.Literal() if e.sort == s.INT:
                return Shape(("literal", e.value))
            case n.Field() | n.NextField() | n.Constant():
                return self.of_field(e.name)
            case n.Record() | n.Tuple():
                assert isinstance(e.sort, s.RecordSort | s.TupleSort)
                for (_, shape), part in zip(self.parts_of(e.sort, made), parts, strict=True):
                    shape.unify(part)
            case n.Attr():
                made.unify(
                    *(self.of_field(e.name, x.name) for x in s.record_alternatives(e.of.sort))
                )
            case n.TupleItem():
                return parts[0].part(e.index)
            case n.Add(right=n.Literal(int(k))) | n.Sub(right=n.Literal(int(k))):
                return parts[0].unify(Shape(("offset", abs(k))))
            case n.Add(right=n.Constant(name)) | n.Sub(right=n.Constant(name)):
                return Shape(("offset", name)).unify(*parts)
            case n.Eq() | n.Lt() | n.Le() | n.IsSubset():
                Shape().unify(*parts)
            case n.Binary() | n.Some() | n.Unwrap() | n.Cast() | n.ClassFilter():
                made.unify(*parts)
            case n.If():
                made.unify(*parts[1:])
            case n.MapGet():
                return parts[0].part(ELEMENT)
            case n.MapPut() | n.WithElement() | n.WithoutElement():
                made.unify(parts[0]).part(ELEMENT).unify(parts[-1])
            case n.ConstantMap() | n.MapComprehension() | n.SetOf() | n.Seq() | n.Range():
                made.part(ELEMENT).unify(*parts)
            case n.In():
                parts[1].part(ELEMENT).unify(parts[0])
            case n.Size(n.WholeSort(of)):
                return Shape(("size", of))
            case n.Size() if isinstance(e.of.sort, s.SeqSort):
                return parts[0].part(INDEX)
            case n.SeqItem() | n.Slice():
                parts[0].part(INDEX).unify(*parts[1:])
                return parts[0] if isinstance(e, n.Slice) else parts[0].part(ELEMENT)
            case _:
                pass
        return made
