"""The nodes of the IR, a small, typed and immutable syntax tree with a source span on each node.

The file is as long as the grammar: each node is a class.

Grammar (``e`` expression, ``s`` statement, ``x`` name; brackets mean a tuple of nodes)::

    Spec     ::= name fields constants records init actions functions properties refinements
    Action   ::= x [Parameter] [s]                    Parameter ::= x sort drawn?
    Function ::= x [x sort] [s] result                a helper; `writes` lists the fields it changes

    s ::= Require(e)                                  not enabled unless e
        | Choose(x, e)                                the drawn parameter x takes each element of e
        | Let(x, e)                                   a local; may be given a new value of its sort
        | Assign(field, e)                            the whole field takes a new value
        | Branch(e, [s], [s])
        | Loop(x, e, [s])                             for each element of a finite domain
        | EffectCall(function, [e])                   a helper called for its effect
        | Return(e?)

    e ::= Literal(bool | int | enum index | None) | LeastElement(sort)
        | Var(x) | Field(x) | NextField(x) | Constant(x)                  NextField: after a step
        | Record(sort, [e]) | Attr(e, x) | IsRecord(e, sort) | Cast(e, sort)
        | Tuple([e]) | TupleItem(e, i)
        | Some(e) | Unwrap(e) | IsNone(e)             Unwrap of None is an error at run time
        | Not(e) | And([e]) | Or([e]) | Implies(e, e) | If(e, e, e)       left to right, lazily
        | Eq(e, e) | Lt(e, e) | Le(e, e)
        | Add(e, e) | Sub(e, e) | Mul(e, e) | Div(e, e) | Mod(e, e)       int; by 0 is an error
        | Min(e, e) | Max(e, e)                       of any order
        | MapGet(map, key) | MapPut(map, key, e) | ConstantMap(e) | MapComprehension([x], e)
        | In(e, coll) | WithElement(coll, e) | WithoutElement(coll, e)      coll: set, bag, sequence
        | BagCount(bag, e) | UnionOf(e, e) | Intersect(e, e) | SetMinus(e, e) | IsSubset(e, e)
        | SetOf([e]) | Size(e) | SeqItem(seq, e) | Slice(seq, e?, e?) | Concat(seq, seq) | Seq([e])
        | WholeSort(sort) | Range(e, e) | SubsetMembers(subset) | ClassFilter(coll, record)
        | Fold(op, e, [Generator], default?)          op: all any sum min max set seq
        | LetIn(x, e, e)                              let x = e in e
        | Call(function, [e])                         a helper called for its value

    Generator ::= x in e, where e                     later generators see earlier names

Actions, properties and functions are closed: their variables are their parameters, their locals and
those bound by Fold, MapComprehension, Loop and LetIn. A name is bound once on each path, except by
Let.
"""

from __future__ import annotations

from dataclasses import field
from enum import Enum

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span
from .sorts import BOOL, INT, ElementSort, RecordSort, Sort, SubsetSort, TupleSort

__all__ = [
    "LIVENESS",
    "NOWHERE",
    "Action",
    "Add",
    "And",
    "AnyExpr",
    "Assign",
    "Attr",
    "BagCount",
    "Branch",
    "Call",
    "Cast",
    "Choose",
    "ClassFilter",
    "Concat",
    "Constant",
    "ConstantMap",
    "Div",
    "EffectCall",
    "Eq",
    "Expr",
    "Field",
    "FieldDecl",
    "Fold",
    "FoldOp",
    "Function",
    "Generator",
    "If",
    "Implies",
    "In",
    "Intersect",
    "IsNone",
    "IsRecord",
    "IsSubset",
    "Le",
    "LeastElement",
    "Let",
    "LetIn",
    "Literal",
    "Loop",
    "Lt",
    "MapComprehension",
    "MapGet",
    "MapPut",
    "Max",
    "Min",
    "Mod",
    "Mul",
    "Network",
    "NextField",
    "Not",
    "Or",
    "Parameter",
    "Persistence",
    "Property",
    "PropertyKind",
    "Range",
    "Record",
    "Refinement",
    "Require",
    "Return",
    "Seq",
    "SeqItem",
    "SetMinus",
    "SetOf",
    "Size",
    "Slice",
    "Some",
    "Spec",
    "Stmt",
    "Sub",
    "SubsetMembers",
    "Tuple",
    "TupleItem",
    "UnionOf",
    "Unwrap",
    "Var",
    "WholeSort",
    "WithElement",
    "WithoutElement",
]  # fmt: skip

NOWHERE = Span("<built>", 0, 0, 0, 0)


@dataclass(frozen=True, slots=True, kw_only=True)
class Node:
    """The base class of expressions, statements and declarations. Equality ignores the span."""

    span: Span = field(default=NOWHERE, compare=False, repr=False)


# ------------------------------------------------------------------------------- expressions
class Expr(Node):
    """The base class of expressions. A union of the node classes would slow type checkers by
    minutes."""

    __slots__ = ()
    sort: Sort


@dataclass(frozen=True, slots=True)
class Binary(Expr):
    """The base class of expressions with two operands; the left one is evaluated first."""

    left: Expr
    right: Expr


@dataclass(frozen=True, slots=True)
class Literal(Expr):
    """True, False, an int, the index of an enum member, or None (of an option sort)."""

    value: bool | int | None
    sort: Sort


@dataclass(frozen=True, slots=True)
class LeastElement(Expr):
    """The least element of a total order."""

    sort: ElementSort  # pyright: ignore[reportIncompatibleVariableOverride]  # frozen


@dataclass(frozen=True, slots=True)
class Var(Expr):
    name: str
    sort: Sort


@dataclass(frozen=True, slots=True)
class Field(Expr):
    """A state field. Inside an action it reflects the preceding assignments."""

    name: str
    sort: Sort


@dataclass(frozen=True, slots=True)
class NextField(Expr):
    """A state field after the step; in step invariants only."""

    name: str
    sort: Sort


@dataclass(frozen=True, slots=True)
class Constant(Expr):
    name: str
    sort: Sort


@dataclass(frozen=True, slots=True)
class Record(Expr):
    sort: RecordSort  # pyright: ignore[reportIncompatibleVariableOverride]  # frozen
    args: tuple[Expr, ...]


@dataclass(frozen=True, slots=True)
class Attr(Expr):
    """One field of a record, or of a union all of whose records have it."""

    of: Expr
    name: str
    sort: Sort


@dataclass(frozen=True, slots=True)
class IsRecord(Expr):
    of: Expr
    record: RecordSort
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Cast(Expr):
    """A union value known to be this record (after a test, as mypy narrows)."""

    of: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class Tuple(Expr):
    items: tuple[Expr, ...]
    sort: Sort


@dataclass(frozen=True, slots=True)
class TupleItem(Expr):
    of: Expr
    index: int
    sort: Sort


@dataclass(frozen=True, slots=True)
class Some(Expr):
    of: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class Unwrap(Expr):
    of: Expr
    sort: Sort
    passed_on: bool = False
    """Whether None needs a test of its own, because the value may only be stored or passed on."""


@dataclass(frozen=True, slots=True)
class IsNone(Expr):
    of: Expr
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Not(Expr):
    of: Expr
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class And(Expr):
    parts: tuple[Expr, ...]
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Or(Expr):
    parts: tuple[Expr, ...]
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Implies(Binary):
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class If(Expr):
    test: Expr
    then: Expr
    orelse: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class Eq(Binary):
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Lt(Binary):
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Le(Binary):
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class Add(Binary):
    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class Sub(Binary):
    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class Mul(Binary):
    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class Div(Binary):
    """The quotient of ints, rounded down. A divisor of 0 is an error at run time."""

    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class Mod(Binary):
    """The remainder of :class:`Div`; it has the sign of the divisor."""

    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class Min(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class Max(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class MapGet(Expr):
    of: Expr
    key: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class MapPut(Expr):
    """The map with one entry replaced."""

    of: Expr
    key: Expr
    value: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class ConstantMap(Expr):
    """The map with the same value at every key."""

    value: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class MapComprehension(Expr):
    """The map with ``value`` at the key ``names`` (several for a tuple key)."""

    names: tuple[str, ...]
    value: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class In(Expr):
    """Membership in a set, bag, sequence, subset element or range."""

    of: Expr
    collection: Expr
    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class WithElement(Expr):
    """A set with the element, or a bag with one more copy."""

    collection: Expr
    element: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class WithoutElement(Expr):
    """A set without the element, or a bag with one copy less (which must be there)."""

    collection: Expr
    element: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class BagCount(Expr):
    bag: Expr
    element: Expr
    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class UnionOf(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class Intersect(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class SetMinus(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class IsSubset(Binary):
    """Subset or equal."""

    sort: Sort = BOOL


@dataclass(frozen=True, slots=True)
class SetOf(Expr):
    items: tuple[Expr, ...]
    sort: Sort


@dataclass(frozen=True, slots=True)
class Size(Expr):
    """The size of a sequence, set, subset or sort, or the total number of copies in a bag."""

    of: Expr
    sort: Sort = INT


@dataclass(frozen=True, slots=True)
class SeqItem(Expr):
    """An element of a sequence, 0-based. An index out of range is an error at run time."""

    of: Expr
    index: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class Slice(Expr):
    """``of[low:high]``, cut to the length as in Python; negative bounds are errors."""

    of: Expr
    low: Expr | None
    high: Expr | None
    sort: Sort


@dataclass(frozen=True, slots=True)
class Concat(Binary):
    sort: Sort


@dataclass(frozen=True, slots=True)
class Seq(Expr):
    items: tuple[Expr, ...]
    sort: Sort


@dataclass(frozen=True, slots=True)
class WholeSort(Expr):
    """All elements of a sort; ``sort`` is the set of them."""

    of: Sort
    sort: Sort
    as_set: bool = False
    """Whether Python has put them into a frozenset, which loses their order."""


@dataclass(frozen=True, slots=True)
class Range(Expr):
    """The ints from ``low`` to ``high`` exclusive, in order; ``sort`` is a sequence of int."""

    low: Expr
    high: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class SubsetMembers(Expr):
    """The set of the members of a subset element (a quorum)."""

    of: Expr
    sort: Sort
    as_set: bool = False
    """As for :class:`WholeSort`."""


@dataclass(frozen=True, slots=True)
class ClassFilter(Expr):
    """The distinct elements of a set or bag of records that are of this record class."""

    collection: Expr
    record: RecordSort
    sort: Sort


class FoldOp(Enum):
    """How a Fold reduces the values of its body, over all bindings of its generators."""

    ALL = "all"
    ANY = "any"
    SUM = "sum"
    MIN = "min"
    MAX = "max"
    SET = "set"
    SEQ = "seq"
    LOOP = "loop"
    """Created only by the pass ``inline``: see :func:`~.walk.split_loop_fold`."""


@dataclass(frozen=True, slots=True)
class Generator(Node):
    """``name`` takes each element of ``domain`` for which ``where`` holds."""

    name: str
    sort: Sort
    domain: Expr
    where: Expr | None


@dataclass(frozen=True, slots=True)
class Fold(Expr):
    """A comprehension. ``default`` is the value of MIN and MAX over an empty domain, if one is
    given."""

    op: FoldOp
    body: Expr
    generators: tuple[Generator, ...]
    sort: Sort
    default: Expr | None = None


@dataclass(frozen=True, slots=True)
class LetIn(Expr):
    name: str
    value: Expr
    body: Expr
    sort: Sort


@dataclass(frozen=True, slots=True)
class Call(Expr):
    """A pure helper applied to arguments; expanded by the pass ``inline``."""

    function: str
    args: tuple[Expr, ...]
    sort: Sort


AnyExpr = (
    Literal | LeastElement | Var | Field | NextField | Constant | Record | Attr | IsRecord | Cast
    | Tuple | TupleItem | Some | Unwrap | IsNone | Not | And | Or | Implies | If | Eq | Lt | Le
    | Add | Sub | Mul | Div | Mod | Min | Max | MapGet | MapPut | ConstantMap | MapComprehension
    | In | WithElement | WithoutElement | BagCount | UnionOf | Intersect | SetMinus | IsSubset
    | SetOf | Size | SeqItem | Slice | Concat | Seq | WholeSort | Range | SubsetMembers
    | ClassFilter | Fold | LetIn | Call
)  # fmt: skip
"""The union of all expression classes, for exhaustiveness checks of a ``match``."""


# -------------------------------------------------------------------------------- statements
@dataclass(frozen=True, slots=True)
class Require(Node):
    condition: Expr


@dataclass(frozen=True, slots=True)
class Choose(Node):
    """A nondeterministic choice, from ``require(x in domain)`` for a parameter without a value yet.

    There is one step for each element of the domain that has the parameter's sort. It occurs at the
    top level of an action, once for each drawn parameter. In an inlined helper whose ``x`` already
    has a value, it becomes a Require.
    """

    name: str
    sort: Sort
    domain: Expr


@dataclass(frozen=True, slots=True)
class Let(Node):
    """Assign a local, which may be assigned again."""

    name: str
    value: Expr


@dataclass(frozen=True, slots=True)
class Assign(Node):
    """Give a field a new value; ``self.f[k] = v`` is ``Assign(f, MapPut(Field(f), k, v))``."""

    field: str
    value: Expr


@dataclass(frozen=True, slots=True)
class Branch(Node):
    test: Expr
    then: tuple[Stmt, ...]
    orelse: tuple[Stmt, ...]


@dataclass(frozen=True, slots=True)
class Loop(Node):
    """Execute the body once for each element. The result does not depend on the order."""

    name: str
    sort: Sort
    domain: Expr
    body: tuple[Stmt, ...]


@dataclass(frozen=True, slots=True)
class EffectCall(Node):
    """A helper called for its effect; expanded by the pass ``inline_effects``."""

    function: str
    args: tuple[Expr, ...]


@dataclass(frozen=True, slots=True)
class Return(Node):
    value: Expr | None


Stmt = Require | Choose | Let | Assign | Branch | Loop | EffectCall | Return


# ------------------------------------------------------------------------------ declarations
class Persistence(Enum):
    """What a crash does to a field."""

    DURABLE = "durable"
    VOLATILE = "volatile"


class Network(Enum):
    """How a field declared as ``Network`` is represented, by the model's choice."""

    SET = "set"
    BAG = "bag"
    FIFO = "fifo"


@dataclass(frozen=True, slots=True)
class FieldDecl(Node):
    """A state field. ``network`` is set if it was declared as a Network: a FIFO network is a map
    from (source, dest) to the queue, the others are a set or bag."""

    name: str
    sort: Sort
    persistence: Persistence | None = None
    network: Network | None = None


@dataclass(frozen=True, slots=True)
class Parameter(Node):
    """A nondeterministic parameter of an action. It ranges over its whole sort (an element, subset
    or enum sort, bool, or an option of these), or, if ``drawn``, over the domain of its
    :class:`Choose`."""

    name: str
    sort: Sort
    drawn: bool = False


@dataclass(frozen=True, slots=True)
class Action(Node):
    """An action or ``init``. ``added`` names the model option that generated it, if any."""

    name: str
    parameters: tuple[Parameter, ...]
    body: tuple[Stmt, ...]
    doc: str = ""
    added: str | None = None


@dataclass(frozen=True, slots=True)
class Function(Node):
    """A helper. ``result`` is None if it is called for its effect; ``reads`` and ``writes`` list
    state fields, those of the helpers it calls included."""

    name: str
    parameters: tuple[tuple[str, Sort], ...]
    body: tuple[Stmt, ...]
    result: Sort | None
    reads: tuple[str, ...]
    writes: tuple[str, ...]
    doc: str = ""


class PropertyKind(Enum):
    INVARIANT = "invariant"
    STEP_INVARIANT = "step_invariant"
    REACHABLE = "reachable"
    EVENTUALLY = "eventually"
    LEADS_TO = "leads_to"
    ALWAYS_EVENTUALLY = "always_eventually"
    EVENTUALLY_ALWAYS = "eventually_always"
    ASSUMPTION = "assumption"
    CONSTRAINT = "constraint"
    TERMINAL = "terminal"


LIVENESS = (
    PropertyKind.EVENTUALLY,
    PropertyKind.LEADS_TO,
    PropertyKind.ALWAYS_EVENTUALLY,
    PropertyKind.EVENTUALLY_ALWAYS,
)
"""The kinds of liveness properties, the only properties that may have parameters."""


@dataclass(frozen=True, slots=True)
class Property(Node):
    """A property. ``body`` is a block that returns a bool, or for LEADS_TO a pair of bools. The
    property is checked separately for each choice of the ``parameters``."""

    name: str
    kind: PropertyKind
    body: tuple[Stmt, ...]
    doc: str = ""
    parameters: tuple[Parameter, ...] = ()

    @property
    def result(self) -> Sort:
        """The sort of what the body returns."""
        return TupleSort((BOOL, BOOL)) if self.kind is PropertyKind.LEADS_TO else BOOL

    @property
    def value(self) -> Expr:
        """The property as one expression; available after the pass ``inline``."""
        (returned,) = self.body
        assert isinstance(returned, Return)
        assert returned.value is not None
        return returned.value


@dataclass(frozen=True, slots=True)
class Refinement(Node):
    """A refinement mapping: for each field of the abstract protocol, its value in a concrete state.

    ``bindings`` are locals shared by the values, in order.
    """

    name: str
    abstract: Spec
    bindings: tuple[Let, ...]
    mapping: tuple[tuple[str, Expr], ...]
    doc: str = ""


@dataclass(frozen=True)  # no slots, so that it supports weak references
class Spec(Node):
    """A protocol, with the network model and restarts of one model already expanded into
    actions."""

    name: str
    fields: tuple[FieldDecl, ...]
    constants: tuple[tuple[str, Sort], ...]
    sorts: tuple[ElementSort | SubsetSort, ...]
    records: tuple[RecordSort, ...]
    init: Action
    actions: tuple[Action, ...]
    functions: tuple[Function, ...]
    properties: tuple[Property, ...]
    refinements: tuple[Refinement, ...]
    doc: str = ""
    float_operands: tuple[Span, ...] = field(default=(), compare=False, repr=False)
    """The operands of ``/`` that may be so large that Python rounds the result. The IR does not."""

    @property
    def declared_fields(self) -> tuple[FieldDecl, ...]:
        """The fields that the user declared, without the restart counter that a model may add."""
        counted = any(a.added == "restarts" for a in self.actions)
        return tuple(f for f in self.fields if not counted or f.name != "restarts")

    def field(self, name: str) -> FieldDecl:
        return next(f for f in self.fields if f.name == name)

    def function(self, name: str) -> Function:
        return next(f for f in self.functions if f.name == name)

    def properties_of_kind(self, kind: PropertyKind) -> tuple[Property, ...]:
        return tuple(p for p in self.properties if p.kind is kind)
