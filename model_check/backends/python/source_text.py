"""Helpers for Python source text: fresh identifiers, and tidying lines for display."""

from __future__ import annotations

import ast
import functools
import re
from collections.abc import Container, Sequence
from typing import ClassVar

__all__ = [
    "format_connective",
    "format_not",
    "format_test_with_known_result",
    "format_tuple",
    "is_name_or_number",
    "tidy_line",
    "to_identifier",
    "unique_name",
]


def to_identifier(text: str) -> str:
    """Convert an IR name, such as ``chosen'`` or ``Base.m``, to a Python identifier."""
    return re.sub(r"\W", "_", text.replace("'", "_after").replace("\u2032", "_after"))


def unique_name(name: str, used: set[str], also_used: Container[str] = ()) -> str:
    """Return the name, with a number appended if it is taken."""
    result, count = name, 1
    while result in used or result in also_used:
        count += 1
        result = f"{name}_{count}"
    return result


def is_name_or_number(text: str) -> bool:
    """Return whether a text is a name or number, which can be repeated at no cost."""
    return text.isidentifier() or text.isdigit()


def format_test_with_known_result(operand: str, result: bool) -> str:
    """Format a test whose result is known. Its operand is still evaluated, because it may raise."""
    return repr(result) if is_name_or_number(operand) else f"({operand}, {result})[1]"


def format_not(text: str) -> str:
    return f"(not {text})"


def format_connective(word: str, texts: Sequence[str]) -> str:
    """Join operands with ``and`` or ``or``."""
    if not texts:
        return repr(word == "and")
    return texts[0] if len(texts) == 1 else f"({f' {word} '.join(f'({t})' for t in texts)})"


def format_tuple(texts: Sequence[str]) -> str:
    """Format a tuple."""
    return f"({''.join(f'{t}, ' for t in texts)})"


class _NegationSimplifier(ast.NodeTransformer):
    """Rewrites ``not x in y`` to ``x not in y``. Sets are only partially ordered, so ``<=``
    stays."""

    opposite: ClassVar[dict[type[ast.cmpop], type[ast.cmpop]]] = {
        ast.Eq: ast.NotEq,
        ast.In: ast.NotIn,
        ast.Is: ast.IsNot,
        ast.NotEq: ast.Eq,
        ast.NotIn: ast.In,
        ast.IsNot: ast.Is,
    }

    def visit_UnaryOp(self, node: ast.UnaryOp) -> ast.expr:
        self.generic_visit(node)
        match node:
            case ast.UnaryOp(ast.Not(), ast.Compare(left, [op], [right])):
                if type(op) in self.opposite:
                    return ast.Compare(left, [self.opposite[type(op)]()], [right])
            case ast.UnaryOp(ast.Not(), ast.UnaryOp(ast.Not(), operand)):
                return operand
            case _:
                pass
        return node


@functools.lru_cache(maxsize=4096)
def tidy_line(line: str) -> str:
    """Remove redundant parentheses and negations from a line.

    The result is cached, because the same loops and tests are emitted for many actions and
    properties, and parsing a line costs more than generating it.
    """
    text = line.lstrip()
    indent = line[: len(line) - len(text)]
    if text.startswith(("else:", "#", "pass", "continue", "break")):
        return line
    if text.startswith("elif "):
        return f"{indent}el{tidy_line(text[2:])}"
    block = text.endswith(":")
    tree = _NegationSimplifier().visit(ast.parse(f"{text} pass" if block else text))
    result = ast.unparse(tree)
    return indent + (result.split("\n")[0] if block else result)
