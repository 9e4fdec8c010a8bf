"""Python expressions as immutable trees, from which predicates and lemmas are built.

Every node is a :class:`Term`, so one traversal serves all kinds. Text is produced last, by
:mod:`.term_source`, and is read only by the front end and by people.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

__all__ = [
    "FALSE", "HOLE", "MEMBER", "NONE", "TRUE", "Term", "alpha_normalise", "argument", "arithmetic",
    "attribute", "call", "compare", "conjunction", "disjunction", "exists", "field", "fold",
    "is_argument", "item", "loop", "name", "negate", "test", "tuple_of", "variable",
]  # fmt: skip

Kind = Literal[
    "argument", "variable", "name", "field", "attribute", "item", "slice", "call", "tuple", "set",
    "not", "and", "or", "compare", "arithmetic", "conditional", "fold", "for", "if", "is",
    "default",
]  # fmt: skip

OPPOSITES = {"==": "!=", "<": ">=", ">": "<=", "in": "not in", "is": "is not"}
OPPOSITES |= {y: x for x, y in OPPOSITES.items()}


class Term(NamedTuple):
    """An expression, or a *clause* of a comprehension.

    ========================  ==================  ==========================================
    kind                      label               parts
    ========================  ==================  ==========================================
    argument                  its number
    variable, name, field     the identifier
    attribute                 the identifier      the object
    item, slice                                   the collection, and the key or two bounds
    call                                          the function and its arguments
    compare, arithmetic       the operator        two operands
    conditional                                   the test and two values
    fold                      ``any``, ``sum``    the body and the clauses
    for                                           the target and the domain
    is                                            a value, and the argument that it equals
    ========================  ==================  ==========================================

    The other kinds have only their operands. A ``name`` is a literal, a class or a builtin.
    """

    kind: Kind
    label: str = ""
    parts: tuple[Term, ...] = ()

    def subterms(self) -> Iterator[Term]:
        """Yield this term and all within it, each before its parts."""
        yield self
        for part in self.parts:
            yield from part.subterms()

    def substitute(self, values: Mapping[Term, Term]) -> Term:
        """Replace some subterms, all at once."""
        return self.rewrite(values.get)

    def rewrite(self, rule: Callable[[Term], Term | None]) -> Term:
        """Replace each outermost subterm for which a rule has a result."""
        return rule(self) or self._replace(parts=tuple(x.rewrite(rule) for x in self.parts))

    def apply(self, arguments: Sequence[Term]) -> Term:
        """Return the term with these values for its arguments."""
        return self.rewrite(lambda x: arguments[x.number] if x.kind == "argument" else None)

    def labels(self, kind: Kind) -> list[str]:
        """Return the distinct labels of the subterms of one kind, in order."""
        return list(dict.fromkeys(x.label for x in self.subterms() if x.kind == kind))

    @property
    def number(self) -> int:
        """The position of an argument."""
        return int(self.label)

    @property
    def size(self) -> int:
        """The number of nodes."""
        return 1 + sum(x.size for x in self.parts)

    @property
    def root(self) -> Term:
        """The field or variable of which this is an attribute or an item, at any depth."""
        return self.parts[0].root if self.kind in ("attribute", "item") else self


def argument(number: int) -> Term:
    return Term("argument", str(number))


def variable(label: str) -> Term:
    return Term("variable", label)


def name(value: object) -> Term:
    return Term("name", str(value))


def field(label: str) -> Term:
    """A field, constant or method of the protocol."""
    return Term("field", label)


NONE, TRUE, FALSE = name(None), name(True), name(False)

MEMBER = variable("a_")
"""The node about which the condition of a quorum test speaks."""

HOLE = variable("@")
"""The place of that condition in the *frame* of the test."""


def attribute(of: Term, label: str) -> Term:
    return Term("attribute", label, (of,))


def item(of: Term, key: Term) -> Term:
    return Term("item", "", (of, key))


def call(function: Term | str, *arguments: Term) -> Term:
    return Term("call", "", (name(function) if isinstance(function, str) else function, *arguments))


def tuple_of(items: Iterable[Term]) -> Term:
    return Term("tuple", "", tuple(items))


def compare(left: Term, operator: str, right: Term) -> Term:
    """A comparison. Its operands must have a total order if the operator needs one."""
    return Term("compare", operator, (left, right))


def arithmetic(left: Term, operator: str, right: Term) -> Term:
    """An operation on two numbers, sets or sequences, which has no opposite."""
    return Term("arithmetic", operator, (left, right))


def _connect(kind: Kind, parts: Iterable[Term], neutral: Term) -> Term:
    flat = [y for x in parts for y in (x.parts if x.kind == kind else (x,)) if y != neutral]
    return Term(kind, "", tuple(flat)) if len(flat) > 1 else next(iter(flat), neutral)


def conjunction(*parts: Term) -> Term:
    return _connect("and", parts, TRUE)


def disjunction(*parts: Term) -> Term:
    return _connect("or", parts, FALSE)


def negate(formula: Term) -> Term:
    """Return the opposite of a formula, without ``not`` where an operator can say it."""
    if formula.kind == "compare":
        return formula._replace(label=OPPOSITES[formula.label])
    return formula.parts[0] if formula.kind == "not" else Term("not", "", (formula,))


def loop(target: Term, domain: Term) -> Term:
    """The clause ``for target in domain``."""
    return Term("for", "", (target, domain))


def test(condition: Term) -> Term:
    """The clause ``if condition``."""
    return Term("if", "", (condition,))


def is_argument(value: Term, placeholder: Term) -> Term:
    """The clause that a value is an argument: a test, or a way to enumerate the argument."""
    return Term("is", "", (value, placeholder))


def fold(function: str, body: Term, *clauses: Term) -> Term:
    return Term("fold", function, (body, *clauses))


def exists(clauses: Sequence[Term]) -> Term:
    """Return the formula that some choice of the loop variables passes all tests."""
    if not clauses:
        return TRUE
    first, *rest = clauses
    if first.kind != "for":
        condition = first.parts[0] if first.kind == "if" else Term("compare", "==", first.parts)
        return conjunction(condition, exists(rest))
    target, domain = first.parts
    if rest and rest[0].kind == "is" and rest[0].parts[0] == target:
        x = rest[0].parts[1]
        others = [y.substitute({target: x}) for y in rest[1:]]
        return conjunction(_membership(x, domain), exists(others))
    return fold("any", exists(rest), first)


def _membership(x: Term, domain: Term) -> Term:
    match domain:
        case Term("call", _, (Term("name", "range"), high)):
            return conjunction(compare(name(0), "<=", x), compare(x, "<", high))
        case Term("call", _, (Term("name", "range"), _, Term("arithmetic", "+", (high, _)))):
            return conjunction(compare(name(0), "<", x), compare(x, "<=", high))
        case _:
            return compare(x, "in", domain)


def alpha_normalise(term: Term) -> Term:
    """Return a term that is equal for those that differ only in the names of bound variables."""
    names = term.labels("variable")
    return term.substitute({variable(x): variable(f"x{i}_") for i, x in enumerate(names)})
