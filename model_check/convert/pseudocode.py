"""Typeset a method of node code as pseudocode, line by line from its Python text.

The IR would not do, because it has the handlers inlined into the steps of the cluster model.
"""

from __future__ import annotations

import ast
import io
import keyword
import tokenize
from collections.abc import Callable, Iterator
from copy import deepcopy
from typing import Any

from ...spec.lang.source import method_ast

__all__ = ["typeset_method"]

WORDS = {
    "and": r"\land", "or": r"\lor", "not": r"\lnot", "in": r"\in", "not in": r"\notin", "is": "=",
    "is not": r"\ne", "None": r"\bot", "elif": r"\textbf{else if}\ ", "True": r"\textsc{true}",
    "False": r"\textsc{false}", "==": "=", "!=": r"\ne", "<=": r"\le", ">=": r"\ge",
    "{": r"\{", "}": r"\}", "|": r"\cup", "&": r"\cap", "%": r"\bmod", "*": r"\ast",
    "//": r"\mathbin{\textrm{div}}", "^": r"\oplus", "~": r"\sim", ",": r",\allowbreak",
    "->": r"\to", ":": r"\colon",
}  # fmt: skip
"""The LaTeX of Python's operators and of some keywords. Other keywords are set in bold."""


class _Simplifier(ast.NodeTransformer):
    """Drops annotations, and ``self.`` unless a local variable has the same name."""

    def __init__(self, function: ast.AST, me: str) -> None:
        self._me = me
        names = (x for x in ast.walk(function) if isinstance(x, ast.Name | ast.arg))
        self._taken = {x.id if isinstance(x, ast.Name) else x.arg for x in names}

    def visit_Attribute(self, node: ast.Attribute) -> ast.AST:
        is_own = isinstance(node.value, ast.Name) and node.value.id == self._me
        if is_own and node.attr not in self._taken:
            return ast.Name(node.attr, node.ctx)
        return self.generic_visit(node)

    def visit_AugAssign(self, node: ast.AugAssign) -> ast.AST:
        value = ast.BinOp(deepcopy(node.target), node.op, node.value)
        return self.generic_visit(ast.Assign([node.target], value, lineno=0))

    def visit_AnnAssign(self, node: ast.AnnAssign) -> ast.AST:
        if node.value is None:
            return ast.Pass()
        return self.generic_visit(ast.Assign([node.target], node.value, lineno=0))

    def visit_Call(self, node: ast.Call) -> ast.AST:
        match node:
            case ast.Call(ast.Name("frozenset" | "set"), []):
                return ast.Name("{}")
            case ast.Call(ast.Name("frozenset" | "set"), [ast.GeneratorExp(element, generators)]):
                return self.generic_visit(ast.SetComp(element, generators))
            case ast.Call(ast.Name(name), [ast.GeneratorExp() as values], []):
                return ast.Name(name + ast.unparse(self.visit(values)))  # one pair of parentheses
            case _:
                return self.generic_visit(node)


def typeset_method(
    method: Callable[..., Any], escape: Callable[[str], str]
) -> tuple[list[str], list[tuple[int, str]]]:
    """Return the parameters, and the depth and the formula of each line."""
    function = deepcopy(method_ast(method))
    me, *parameters = [x.arg for x in (*function.args.posonlyargs, *function.args.args)] or [""]
    simplifier = _Simplifier(function, me)
    body = function.body[ast.get_docstring(function) is not None :]
    text = "".join(ast.unparse(simplifier.visit(x)) + "\n" for x in body)
    return parameters, list(_typeset_lines(text, escape))


def _typeset_lines(text: str, escape: Callable[[str], str]) -> Iterator[tuple[int, str]]:
    depth, words = 1, list[tokenize.TokenInfo]()
    for token in tokenize.generate_tokens(io.StringIO(text).readline):
        depth += {tokenize.INDENT: 1, tokenize.DEDENT: -1}.get(token.type, 0)
        if token.type == tokenize.NEWLINE:
            yield depth, " ".join(_typeset_tokens(words, escape))
            words = []
        elif token.string.strip():
            words.append(token)


def _typeset_tokens(
    tokens: list[tokenize.TokenInfo], escape: Callable[[str], str]
) -> Iterator[str]:
    brackets, texts = 0, [x.string for x in tokens]
    for i, token in enumerate(tokens):
        word, pair = token.string, " ".join(texts[i : i + 2])
        brackets += (word in ("(", "[", "{")) - (word in (")", "]", "}"))
        is_statement = i == 0 and word in ("match", "case") and texts[-1] == ":"
        if i and " ".join(texts[i - 1 : i + 1]) in ("not in", "is not"):
            continue
        if token.type == tokenize.NUMBER:
            yield word.replace("_", "")
        elif token.type not in (tokenize.NAME, tokenize.OP):
            yield rf"\texttt{{{escape(word)}}}"
        elif pair in WORDS or word in WORDS:
            yield WORDS.get(pair) or WORDS[word]
        elif word == "=":
            yield "=" if brackets else r"\gets"
        elif keyword.iskeyword(word) or is_statement:
            yield r"\ " * bool(i) + rf"\textbf{{{word}}}\ "
        else:
            yield rf"\textit{{{escape(word)}}}" if token.type == tokenize.NAME else word
