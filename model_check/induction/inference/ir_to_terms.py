"""Convert an expression of the IR to a term, with an argument for each value from outside it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .expansion import expand_locals
from .predicates import VARIABLE_SORTS, Predicate
from .terms import Term
from .whole_values import VariableSort, WholeValues, compare_values, lexicographic_operands

__all__ = [
    "MAX_ARITY",
    "NoSourceFormError",
    "TermBuilder",
    "closed_term",
    "counts_in",
    "to_predicate",
]

MAX_ARITY = 4

COMPARISONS: Mapping[type[n.Expr], str] = {n.Eq: "==", n.Lt: "<", n.Le: "<=", n.In: "in"}
OPERATORS: Mapping[type[n.Expr], str] = {
    n.Add: "+", n.Sub: "-", n.Mul: "*", n.Div: "//", n.Mod: "%", n.Concat: "+",
    n.UnionOf: "|", n.Intersect: "&", n.SetMinus: "-", n.IsSubset: "<=",
}  # fmt: skip
FOLDS = {n.FoldOp.ALL: "all", n.FoldOp.ANY: "any", n.FoldOp.SUM: "sum", n.FoldOp.SET: "frozenset"}
FOLDS |= {n.FoldOp.MIN: "min", n.FoldOp.MAX: "max"}

Wholes = Mapping[s.Sort, WholeValues]


class NoSourceFormError(Exception):
    """The expression reads a local that no variable can stand for, or has no source form here."""


def to_predicate(
    e: n.Expr, word: str, wholes: Wholes, *, keep_reads: bool = False
) -> Predicate | None:
    """Return an expression with its free terms as arguments; None if it has no source form."""
    builder = TermBuilder({}, wholes, keep_reads=keep_reads)
    try:
        formula = builder.convert(e)
    except NoSourceFormError:
        return None
    return Predicate(builder.sorts, formula, word)


def closed_term(e: n.Expr) -> Term | None:
    """Convert an expression without free variables; return None for any other."""
    p = to_predicate(e, "", {})
    return None if p is None or p.sorts else p.formula


def counts_in(e: n.Expr) -> list[n.Expr]:
    """Return what may be counts in an arithmetic formula: sums, calls of helpers with arguments,
    and the sizes of sets other than whole sorts."""
    if isinstance(e, n.Call):
        return [e] if e.sort == s.INT and e.args else []
    if isinstance(e, n.Size):
        return [e] if isinstance(e.of.sort, s.SetSort) and not isinstance(e.of, n.WholeSort) else []
    if isinstance(e, n.Binary):
        return [*counts_in(e.left), *counts_in(e.right)]
    return [e] if isinstance(e, n.Fold) and e.op is n.FoldOp.SUM else []


class TermBuilder:
    """Converts expressions that share their ``arguments``. With ``keep_reads``, a value that reads
    the state is never an argument."""

    def __init__(
        self, definitions: Mapping[str, n.Expr], wholes: Wholes, *, keep_reads: bool = False
    ) -> None:
        self.definitions, self.wholes, self.keep_reads = definitions, wholes, keep_reads
        self.arguments: list[n.Expr] = []

    @property
    def sorts(self) -> tuple[VariableSort, ...]:
        """The sorts of the arguments so far."""
        return tuple(self.wholes.get(x.sort, x.sort) for x in self.arguments)

    def convert(self, e: n.Expr, bound: frozenset[str] = frozenset()) -> Term:
        """Convert an expression under quantifiers that bind the names ``bound``."""
        if self._comes_from_outside(e, bound):
            if e not in self.arguments:
                self.arguments.append(e)
            if len(self.arguments) > MAX_ARITY + 1:
                raise NoSourceFormError
            return t.argument(self.arguments.index(e))
        match e:
            case n.Var(name) if name in bound:
                return _variable(name)
            case n.Var(name) if name in self.definitions:
                return self.convert(self.definitions[name])
            case n.LetIn():
                return self.convert(expand_locals(e.body, {e.name: e.value}), bound)
            case n.Fold(op) if op in FOLDS:
                return self._convert_fold(e, bound)
            case n.Or() if (pair := lexicographic_operands(e)) and pair[0].sort in self.wholes:
                left, right = (self.convert(x, bound) for x in pair[:2])
                sort = self.wholes[pair[0].sort]
                return compare_values(left, "<" if pair[2] else "<=", right, sort)
            case _:
                made = _convert_node(e, [self.convert(x, bound) for x in walk.children(e)])
                whole = self.wholes.get(e.sort) if isinstance(e.sort, s.SeqSort) else None
                may_be_list = isinstance(e, n.Field | n.Attr | n.MapGet | n.TupleItem)
                return (
                    t.call("tuple", made) if whole and whole.needs_tuple and may_be_list else made
                )

    def _comes_from_outside(self, e: n.Expr, bound: frozenset[str]) -> bool:
        if not isinstance(e, n.Var | n.Attr | n.TupleItem | n.MapGet | n.Unwrap):
            return False
        if not isinstance(e.sort, VARIABLE_SORTS) and e.sort not in self.wholes:
            return False
        names = walk.variable_names(e)
        return bool(names) and not names & bound and not (self.keep_reads and walk.fields_read(e))

    def _convert_fold(self, e: n.Fold, bound: frozenset[str]) -> Term:
        clauses: list[Term] = []
        default = [Term("default", "", (self.convert(e.default, bound),))] if e.default else []
        for g in e.generators:
            domain = self.convert(g.domain, bound)
            if isinstance(g.domain.sort, s.SetSort) and g.domain.sort.is_dict:
                domain = t.call(t.attribute(domain, "items"))
            clauses.append(t.loop(_variable(g.name), domain))
            bound |= {g.name}
            clauses += [] if g.where is None else [t.test(self.convert(g.where, bound))]
        return t.fold(FOLDS[e.op], self.convert(e.body, bound), *clauses, *default)


def _variable(name: str) -> Term:
    """Return a variable of the protocol. Its label differs from those that are generated."""
    return t.variable(f"{name}'")


def _convert_node(e: n.Expr, parts: Sequence[Term]) -> Term:
    """Convert one node, given its children."""
    match e:
        case n.Literal(int(index), s.EnumSort(s.STRINGS, members)):
            return t.name(repr(s.string_for_enum_member(members[index])))
        case n.Literal(int(index), s.EnumSort(name, members)):
            return t.attribute(t.name(name), members[index])
        case n.Literal():
            return t.name(e.value)
        case n.LeastElement():
            return t.call(t.attribute(t.name(e.sort), "first"))
        case n.Field() | n.Constant():
            return t.field(e.name)
        case n.WholeSort():
            return t.name(e.of)
        case n.Some() | n.Unwrap() | n.Cast() | n.SubsetMembers():
            return parts[0]
        case n.Record():
            return t.call(e.sort.name, *parts)
        case n.Call() if e.function.isidentifier():
            return t.call(t.field(e.function), *parts)
        case n.Call() if e.function.startswith("dict.entry."):
            return t.item(*parts)
        case n.Tuple() | n.Seq():
            return t.tuple_of(parts)
        case n.SetOf() if parts:
            return Term("set", "", tuple(parts))
        case n.Attr():
            return t.attribute(parts[0], e.name)
        case n.TupleItem():
            return t.item(parts[0], t.name(e.index))
        case n.MapGet() | n.SeqItem():
            return t.item(*parts)
        case n.Slice():
            bounds = parts[1] if e.low else t.NONE, parts[-1] if e.high else t.NONE
            return Term("slice", "", (parts[0], *bounds))
        case n.ClassFilter():
            return t.call(t.attribute(parts[0], "of"), t.name(e.record))
        case n.IsRecord():
            return t.call("isinstance", parts[0], t.name(e.record))
        case n.IsNone():
            return t.compare(parts[0], "is", t.NONE)
        case n.Not():
            return t.negate(parts[0])
        case n.And():
            return t.conjunction(*parts)
        case n.Or():
            return t.disjunction(*parts)
        case n.Implies():
            return t.disjunction(t.negate(parts[0]), parts[1])
        case n.If():
            return Term("conditional", "", tuple(parts))
        case n.Size():
            return t.call("len", *parts)
        case n.Range():
            return t.call("range", *parts)
        case n.IsSubset(left=n.SubsetMembers()):
            x = t.variable("n_")
            return t.fold("all", t.compare(x, "in", parts[1]), t.loop(x, parts[0]))
        case n.Lt() | n.Le() if counts_in(e.right) and not counts_in(e.left):  # the count is first
            return t.compare(parts[1], ">" if isinstance(e, n.Lt) else ">=", parts[0])
        case _ if type(e) in COMPARISONS:
            return t.compare(parts[0], COMPARISONS[type(e)], parts[1])
        case _ if type(e) in OPERATORS:
            return t.arithmetic(parts[0], OPERATORS[type(e)], parts[1])
        case _:
            raise NoSourceFormError
