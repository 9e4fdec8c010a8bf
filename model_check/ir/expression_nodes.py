"""The expressions of the IR. Use them through :mod:`.nodes`, which has the grammar."""

from __future__ import annotations

from dataclasses import field
from enum import Enum

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span
from .sorts import BOOL, INT, ElementSort, RecordSort, Sort

__all__ = [
    "Add",
    "And",
    "AnyExpr",
    "Attr",
    "BagCount",
    "Binary",
    "Call",
    "Cast",
    "ClassFilter",
    "Concat",
    "Constant",
    "ConstantMap",
    "Div",
    "Eq",
    "Expr",
    "Field",
    "Fold",
    "FoldOp",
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
    "LetIn",
    "Literal",
    "Lt",
    "MapComprehension",
    "MapGet",
    "MapPut",
    "Max",
    "Min",
    "Mod",
    "Mul",
    "NOWHERE",
    "NextField",
    "Node",
    "Not",
    "Or",
    "Range",
    "Record",
    "Seq",
    "SeqItem",
    "SetMinus",
    "SetOf",
    "Size",
    "Slice",
    "Some",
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
]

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
