"""Print a term as Python, with the brackets that it needs and within the width of a file."""

from __future__ import annotations

import keyword
from collections.abc import Iterator
from itertools import count

from .terms import NONE, Term, tuple_of, variable

__all__ = ["WIDTH", "format_return", "format_term", "shorten_names", "wrap_term"]

WIDTH = 100

CONDITIONAL, OR, AND, NOT, COMPARISON, ATOM = 1, 2, 3, 4, 5, 10
PRECEDENCE = {"<=": COMPARISON, "|": 6, "&": 7, "+": 8, "-": 8, "*": 9, "//": 9, "%": 9}
PRECEDENCE |= {"conditional": CONDITIONAL, "or": OR, "and": AND, "not": NOT, "compare": COMPARISON}


def format_term(term: Term, least: int = 0) -> str:
    """Print a term, in brackets if it binds less tightly than ``least``.

    >>> from .terms import argument, compare, field, item, negate
    >>> format_term(negate(compare(item(field("term"), argument(0)), ">", argument(1))))
    'self.term[$0] <= $1'
    """
    own = PRECEDENCE.get(term.label if term.kind == "arithmetic" else term.kind, ATOM)
    text = _format_node(term, own)
    return f"({text})" if own < least else text


def _format_node(term: Term, own: int) -> str:
    kind, label, parts = term
    match kind:
        case "argument":
            return f"${label}"
        case "variable" | "name":
            return label
        case "field":
            return f"self.{label}"
        case "attribute":
            return f"{format_term(parts[0], ATOM)}.{label}"
        case "item":
            return f"{format_term(parts[0], ATOM)}[{_format_without_brackets(parts[1])}]"
        case "slice":
            low, high = ("" if x == NONE else format_term(x, OR) for x in parts[1:])
            return f"{format_term(parts[0], ATOM)}[{low}:{high}]"
        case "call":
            return f"{format_term(parts[0], ATOM)}({', '.join(map(format_term, parts[1:]))})"
        case "tuple":
            return f"({', '.join(map(format_term, parts))}{',' * (len(parts) == 1)})"
        case "set":
            return f"frozenset({{{', '.join(map(format_term, parts))}}})"
        case "not":
            return f"not {format_term(parts[0], own)}"
        case "and" | "or":
            return f" {kind} ".join(format_term(x, NOT) for x in parts)
        case "compare" | "arithmetic":
            left = format_term(parts[0], own + (own == COMPARISON))
            return f"{left} {label} {format_term(parts[1], own + 1)}"
        case "conditional":
            condition, then, orelse = (format_term(x, OR) for x in parts)
            return f"{then} if {condition} else {orelse}"
        case "fold" if parts[-1].kind == "default":
            return f"{label}(({' '.join(map(format_term, parts[:-1]))}), {format_term(parts[-1])})"
        case "fold":
            return f"{label}({' '.join(map(format_term, parts))})"
        case "for":
            return f"for {_format_without_brackets(parts[0])} in {format_term(parts[1], OR)}"
        case "if":
            return f"if {format_term(parts[0], OR)}"
        case "is":
            return f"if {format_term(Term('compare', '==', parts))}"
        case "default":
            return f"default={format_term(parts[0])}"


def _format_without_brackets(term: Term) -> str:
    is_list = term.kind == "tuple" and len(term.parts) > 1
    return ", ".join(map(format_term, term.parts)) if is_list else format_term(term)


def _fresh_name(hint: str, used: set[str]) -> str:
    """Return an unused name with the first letter of a hint, and add it to ``used``."""
    letter = hint[0].lower() if hint[0].isalpha() else "x"
    names = (letter if i == 1 else f"{letter}{i}" for i in count(1))
    made = next(x for x in names if x not in used and not keyword.iskeyword(x))
    used.add(made)
    return made


def shorten_names(term: Term) -> Term:
    """Give each variable a name of one letter, and a number if that is taken."""
    used, targets = (
        set(term.labels("name")),
        [x.parts[0] for x in term.subterms() if x.kind == "for"],
    )
    bound = tuple_of(targets).labels("variable")
    names = [*(x for x in term.labels("variable") if x not in bound), *bound]
    return term.substitute({variable(x): variable(_fresh_name(x, used)) for x in names})


def format_return(term: Term) -> list[str]:
    """Format the body of a method that returns a term."""
    if term.kind in ("and", "or") and 15 + len(format_term(term)) > WIDTH:
        return ["        return (", *wrap_term(term, 12, ""), "        )"]
    return list(wrap_term(term, 8, "return "))


def wrap_term(term: Term, indent: int, front: str) -> Iterator[str]:
    """Yield the lines of a term, which is broken at its loops and connectives if it is too long."""
    margin, text = " " * indent, format_term(term)
    if indent + len(front) + len(text) <= WIDTH:
        yield f"{margin}{front}{text}"
    elif term.kind == "fold" and term.parts[-1].kind != "default":
        yield f"{margin}{front}{term.label}("
        for part in term.parts:
            yield from wrap_term(part, indent + 4, "")
        yield f"{margin})"
    elif term.kind in ("for", "if") and term.parts[-1].kind != "conditional":
        target = f" {_format_without_brackets(term.parts[0])} in" * (term.kind == "for")
        yield from wrap_term(term.parts[-1], indent, f"{term.kind}{target} ")
    elif term.kind in ("and", "or"):
        for i, part in enumerate(term.parts):
            word = f"{term.kind} " if i else front
            if part.kind in ("and", "or", "conditional"):
                yield from (f"{margin}{word}(", *wrap_term(part, indent + 4, ""), f"{margin})")
            else:
                yield from wrap_term(part, indent, word)
    else:
        yield f"{margin}{front}{text}"
