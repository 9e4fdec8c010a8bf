"""Parse the text of a TLA+ module into a syntax tree.

The grammar is that of tree-sitter-tlaplus (https://github.com/tlaplus-community/tree-sitter-tlaplus,
``grammar.js``), whose node types are the strings matched here.
"""

from __future__ import annotations

import itertools
import re
import warnings
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ...spec.lang.errors import Span, UsageError
from . import syntax as s
from .comments import above, comment_text
from .errors import TlaError, out_of_reach
from .precedence import binds_tighter, chains
from .spellings import OPERATORS

if TYPE_CHECKING:
    from tree_sitter import Node, Parser

__all__ = ["parse", "parse_expression"]

SYMBOLS = ("prefix_op_symbol", "infix_op_symbol", "postfix_op_symbol")
OPERATIONS = ("bound_prefix_op", "bound_infix_op", "bound_postfix_op")
SETS = {
    "nat_number_set": "Nat",
    "int_number_set": "Int",
    "real_number_set": "Real",
    "string_set": "STRING",
    "boolean_set": "BOOLEAN",
}
COMMENTS = ("comment", "block_comment")
NOT_READ = (*COMMENTS, "use_or_hide", "single_line", "double_line", "header_line")


@cache
def parser() -> Parser:
    """Create the tree-sitter parser. **Errors** UsageError if the ``tla`` extra is missing."""
    try:
        import tree_sitter as t  # noqa: PLC0415  # an extra
        import tree_sitter_tlaplus as grammar  # noqa: PLC0415  # likewise
    except ImportError as error:
        raise UsageError(
            "reading TLA+ needs two more packages: pip install 'ballotproof[tla]'"
        ) from error
    with warnings.catch_warnings():
        # The grammar passes its language pointer as an integer, which tree-sitter deprecates.
        warnings.simplefilter("ignore", DeprecationWarning)
        return t.Parser(t.Language(grammar.language()))


def parse(text: str, file: str) -> list[s.Module]:
    """Parse the modules in a text, usually one. **Errors** TlaError for a syntax error."""
    source = plain(text).encode()
    # SANY counts a supplementary character as two columns. Replacing it with two characters of two
    # bytes each does the same and preserves all byte offsets.
    aligned = SUPPLEMENTARY.sub("\xe9\xe9", source.decode()).encode()
    tree = parser().parse(aligned)
    if tree.root_node.has_error:  # the grammar reserves these names, but fields may use them
        tree = parser().parse(re.sub(rb"\b(Nat|Int|Real)\b", lambda m: m[0].lower(), aligned))
    reader = _Reader(source, file)
    modules = [n for n in tree.root_node.children if n.type == "module"]
    if not modules and "MODULE" not in text:
        raise TlaError(
            f"there is no module in {Path(file).name}",
            f"begin it with `---- MODULE {Path(file).stem} ----` and end it with `====`",
            Span(file, 1, 0, 1, 0),
        )
    if not modules or any(module.has_error for module in modules):
        raise mistake(plain(text), file)
    return [reader.module(module) for module in modules]


def parse_expression(text: str, file: str = "<expression>") -> s.Expr:
    """Parse one expression from a configuration or the command line."""
    return parse_definitions(f"It == {text}", file)[0].body  # type: ignore[return-value]  # no INSTANCE follows `==` here


def parse_definitions(text: str, file: str) -> tuple[s.Definition, ...]:
    """Parse definitions that have no enclosing module."""
    return parse(f"---- MODULE It ----\n{text}\n====", file)[0].definitions


def plain(text: str) -> str:
    """Remove a byte-order mark and carriage returns, and expand tabs.

    As in SANY, a tab advances to the next multiple of eight columns. This matters because junction
    lists are parsed by column. A tab inside a string stays a tab.
    """
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    if "\t" not in text:
        return text
    escaped = COMMENT_OR_STRING.sub(lambda m: m[1] or m[0].replace("\t", "\\t"), text)
    widened = SUPPLEMENTARY.sub(lambda m: m[0] + "\udc00", escaped)  # a second column
    return widened.expandtabs(8).replace("\udc00", "")


SUPPLEMENTARY = re.compile("[\U00010000-\U0010ffff]")
"""A character of two UTF-16 units, such as an emoji."""

COMMENT_OR_STRING = re.compile(r'(\\\*.*|\(\*(?s:.*?)\*\))|"(?:[^"\\\n]|\\.)*"')


UNIT = re.compile(
    r"^(?:[A-Za-z_]\w*(?:\(.*\)|\[.*\])?\s*(?:==|≜)|(?:LOCAL|EXTENDS|VARIABLES?|CONSTANTS?|ASSUME|"
    r"ASSUMPTION|AXIOM|THEOREM|LEMMA|RECURSIVE|INSTANCE)\b)",
    re.MULTILINE,
)
"""Matches the usual start of a declaration or definition, at the beginning of a line."""

MISSING = {"identifier_ref": "an expression", "identifier": "a name"}
"""Readable names for grammar nodes that are not a single symbol."""


def mistake(text: str, file: str) -> TlaError:
    """Build the error for a text that does not parse.

    After an error tree-sitter may find no structure at all, so each definition is parsed separately
    and the first one that fails is reported.
    """
    starts = [m.start() for m in UNIT.finditer(text)]
    for start, end in itertools.pairwise([*starts, len(text)]):
        unit = re.split(r"^(?:----|====)", text[start:end], maxsplit=1, flags=re.MULTILINE)[0]
        source = f"---- MODULE It ----\n{unit}\n====".encode()
        root = parser().parse(source).root_node
        if not root.has_error:
            continue
        first = text.count("\n", 0, start) + 1
        found = next((n for n in errors_in(root) if n.start_point[0] > 0), None)
        if found is None:  # the parser found no error node: the definition ends too early
            lines = unit.rstrip().split("\n")
            at = Span(file, first + len(lines) - 1, 0, first + len(lines) - 1, len(lines[-1]))
            what = "this definition is not complete"
        else:
            row, column = min(found.start_point[0], unit.count("\n") + 1), found.start_point[1]
            line = unit.split("\n")[row - 1]
            at = Span(file, first + row - 1, column, first + row - 1, max(len(line), column + 1))
            missing = f"{MISSING.get(found.type, found.type)} is missing here"
            what = missing if found.is_missing else "this is not valid TLA+"
        return TlaError(
            what,
            "look for a missing bracket, operand, `==` or `IN`, and for `/\\` and `\\/` that are "
            "not aligned in one column",
            at,
            "TLA101",
        )
    ended = parser().parse(f"{text}\n====".encode()).root_node
    if not ended.has_error or (re.search(r"----\s*MODULE", text) and "====" not in text):
        lines = text.rstrip().split("\n")
        last = Span(file, len(lines), 0, len(lines), len(lines[-1]))
        return TlaError("the module has no end", "add a last line `====`", last, "TLA101")
    if late := next((at for at in starts[1:] if text.startswith("EXTENDS", at)), 0):
        row = text.count("\n", 0, late) + 1
        advice = "name all modules in one EXTENDS, right after the line with MODULE"
        return TlaError("EXTENDS comes too late", advice, Span(file, row, 0, row, 7), "TLA101")
    return TlaError(
        f"{Path(file).name} is not a TLA+ module",
        "begin it with `---- MODULE Name ----` and end it with `====`",
        Span(file, 1, 0, 1, 1),
        "TLA101",
    )


def errors_in(node: Node) -> Iterator[Node]:
    """Yield the error and missing nodes of a tree, innermost first."""
    for child in node.children:
        if child.has_error or child.is_missing:
            yield from errors_in(child)
    if node.is_error or node.is_missing:
        yield node


class _Reader:
    """Converts the tree-sitter nodes of one file into the nodes of :mod:`.syntax`."""

    def __init__(self, source: bytes, file: str) -> None:
        self.source = source
        self.file = file
        self.ascii = source.isascii()
        self.lines = [] if self.ascii else source.split(b"\n")
        self.rows = source.decode().split("\n")

    # ---------------------------------------------------------------------------- places
    def at(self, node: Node) -> Span:
        start, end = node.start_point, node.end_point
        if self.ascii:
            return Span(self.file, start[0] + 1, start[1], end[0] + 1, end[1])
        return Span(self.file, start[0] + 1, self.column(*start), end[0] + 1, self.column(*end))

    def column(self, row: int, byte: int) -> int:
        return len(self.lines[row][:byte].decode(errors="replace"))

    def text(self, node: Node) -> str:
        return self.source[node.start_byte : node.end_byte].decode()

    # --------------------------------------------------------------------------- modules
    def module(self, node: Node) -> s.Module:
        """Convert a module with its declarations, definitions and comments."""
        parts: dict[str, list[Any]] = {
            k: []
            for k in (
                "extends", "constants", "variables", "definitions", "instances", "assumptions",
                "theorems", "modules", "remarks", "recursive", "statements",
            )
        }  # fmt: skip
        comment: list[str] = []
        header: list[str] = []
        last = -1
        recent: list[str] = []
        for child in node.children:
            if child.type in COMMENTS:
                words = comment_text(self.text(child))
                below = child.start_point[1] > 0 and child.start_point[0] == last + 1
                if words and below and parts["definitions"] and recent:
                    said = parts["definitions"][-1]
                    if said.name == recent[-1] and not said.comment:
                        parts["definitions"][-1] = replace(said, comment=words)
                elif words and child.start_point[0] > last:
                    comment.append(words)
                elif words and recent:
                    parts["remarks"].append((recent[-1], words))
                continue
            if child.type not in ("header_line", "identifier", "MODULE") and last < 0:
                header, comment = comment, []
            recent = self.unit(child, parts, "\n".join(comment)) or recent
            if child.type not in ("header_line", "identifier", "MODULE", "extends"):
                comment = []
            if child.type not in ("header_line", "identifier", "MODULE"):
                last = child.end_point[0]
        name = node.child_by_field_name("name")
        assert name is not None
        return s.Module(
            name=self.text(name),
            **{k: tuple(v) for k, v in parts.items()},
            comment="\n".join(header),
            at=self.at(name),
        )

    def unit(self, node: Node, parts: dict[str, list[Any]], comment: str) -> list[str]:
        """Add one top-level unit of a module to ``parts`` and return the names that it declares."""
        local = node.type == "local_definition"
        if local:
            node = self.named(node)[0]
        match node.type:
            case "extends":
                parts["extends"] += [self.text(c) for c in self.named(node)]
            case "variable_declaration":
                return self.variables(node, parts)
            case "constant_declaration":
                found = [self.declared(c) for c in self.named(node)]
                parts["constants"] += found
                return [c.name for c in found]
            case "operator_definition" | "function_definition" | "module_definition":
                made = self.definition(node)
                said = above(self.rows, node.start_point[0]) or made.comment or comment
                made = replace(made, local=local, comment=said)
                parts["definitions"].append(made)
                return [made.name]
            case "recursive_declaration":
                parts["recursive"] += map(self.declared, self.named(node))
            case "instance":
                parts["instances"].append((self.instance(node), local))
            case "assumption" | "theorem":
                self.claim(node, parts)
            case "module":
                parts["modules"].append(self.module(node))
            case _:
                pass
        return []

    def variables(self, node: Node, parts: dict[str, list[Any]]) -> list[str]:
        found = []
        for child in node.children:
            if child.type == "identifier":
                found.append(s.Parameter(self.text(child), at=self.at(child)))
            elif child.type in COMMENTS and found:
                words = comment_text(self.text(child))
                if words:
                    parts["remarks"].append((found[-1].name, words))
        parts["variables"] += found
        return [v.name for v in found]

    def claim(self, node: Node, parts: dict[str, list[Any]]) -> None:
        name = node.child_by_field_name("name")
        label = "" if name is None else self.text(name)
        assumed = node.type == "assumption"
        stated = self.named(node)[-1] if assumed else node.child_by_field_name("statement")
        body = None
        if stated is not None and stated.type != "assume_prove":
            body = self.expression(stated)
            parts["assumptions" if assumed else "theorems"].append((label, body))
        constant = assumed and not self.text(node).startswith("AXIOM")
        parts["statements"].append(s.Statement(label, body, constant, at=self.at(name or node)))

    def declared(self, node: Node) -> s.Parameter:
        """Convert a declared name: ``x``, ``Op(_, _)`` or ``_ (+) _``."""
        if node.type != "operator_declaration":
            return s.Parameter(self.text(node), at=self.at(node))
        name = node.child_by_field_name("name")
        assert name is not None
        arity = sum(c.type == "placeholder" for c in node.children)
        return s.Parameter(self.operator(name), arity, at=self.at(node))

    def operator(self, node: Node) -> str:
        """Return the canonical name of an operator symbol or identifier."""
        if node.type in SYMBOLS:
            return OPERATORS[self.named(node)[0].type]
        return SETS.get(node.type) or self.text(node)

    def definition(self, node: Node) -> s.Definition:
        name = node.child_by_field_name("name")
        assert name is not None
        at = self.at(name)
        if node.type == "function_definition":
            bounds = tuple(self.bound(c) for c in self.named(node) if c.type == "quantifier_bound")
            function = s.FunctionLiteral(bounds, self.field(node, "definition"), at=self.at(node))
            return s.Definition(self.text(name), (), function, function=True, at=at)
        parameters = tuple(
            self.declared(c)
            for c in node.children_by_field_name("parameter")
            if c.is_named and c.type not in COMMENTS
        )
        body = node.child_by_field_name("definition")
        assert body is not None
        made = self.instance(body) if body.type == "instance" else self.expression(body)
        said = [comment_text(self.text(c)) for c in node.children if c.type in COMMENTS]
        comment = "\n".join(filter(None, said))
        return s.Definition(self.operator(name), parameters, made, comment=comment, at=at)

    def instance(self, node: Node) -> s.Instance:
        module, *rest = self.named(node)
        substitutions = []
        for child in rest:
            parts = [c for c in self.named(child) if c.type != "gets"]
            substitutions.append((self.operator(parts[0]), self.argument(parts[1])))
        return s.Instance(self.text(module), tuple(substitutions), at=self.at(node))

    # ----------------------------------------------------------------------- expressions
    def named(self, node: Node) -> list[Node]:
        return [c for c in node.children if c.is_named and c.type not in COMMENTS]

    def field(self, node: Node, name: str) -> s.Expr:
        child = node.child_by_field_name(name)
        assert child is not None
        return self.expression(child)

    def argument(self, node: Node) -> s.Expr:
        """Convert an argument, which may be an operator symbol without operands."""
        if node.type in SYMBOLS:
            return s.Apply(self.operator(node), at=self.at(node))
        return self.expression(node)

    def bound(self, node: Node) -> s.Bound:
        intro = node.children_by_field_name("intro")
        names = [c for c in intro if c.type == "identifier"]
        pattern = next((c for c in intro if c.type == "tuple_of_identifiers"), None)
        if pattern is not None:
            names = [c for c in self.named(pattern) if c.type == "identifier"]
        found = tuple(map(self.text, names))
        return s.Bound(found, self.field(node, "set"), pattern is not None, at=self.at(node))

    def bounds(self, nodes: Iterator[Node] | list[Node]) -> tuple[s.Bound, ...]:
        return tuple(self.bound(c) for c in nodes if c.type == "quantifier_bound")

    def expression(self, node: Node) -> s.Expr:
        read = READERS.get(node.type)
        if read is not None:
            return read(self, node)
        raise out_of_reach(
            f"`{self.text(node).splitlines()[0][:40]}` ({node.type.replace('_', ' ')})",
            "write the expression out, or define an operator for it",
            self.at(node),
        )

    def number(self, node: Node) -> s.Expr:
        if node.type == "nat_number":
            return s.Number(int(self.text(node)), at=self.at(node))
        base = {"binary_number": 2, "octal_number": 8, "hex_number": 16}[node.type]
        return s.Number(int(self.text(node)[2:], base), at=self.at(node))

    def string(self, node: Node) -> s.Expr:
        escapes = {"n": "\n", "t": "\t", "r": "\r", "f": "\f"}
        text, value, i = self.text(node)[1:-1], "", 0
        while i < len(text):
            if text[i] == "\\":
                i += 1
                value += escapes.get(text[i], text[i])
            else:
                value += text[i]
            i += 1
        return s.String(value, at=self.at(node))

    def name(self, node: Node) -> s.Expr:
        return s.Apply(SETS.get(node.type) or self.text(node), at=self.at(node))

    def inner(self, node: Node) -> s.Expr:
        return self.expression(self.named(node)[0])

    def label(self, node: Node) -> s.Expr:
        return self.field(node, "expression")

    def bound_op(self, node: Node) -> s.Expr:
        name = node.child_by_field_name("name")
        assert name is not None
        args = node.children_by_field_name("parameter")
        found = tuple(self.argument(c) for c in args if c.is_named and c.type not in COMMENTS)
        return s.Apply(self.text(name), found, at=self.at(node))

    def symbol_op(self, node: Node) -> s.Expr:
        """Convert a symbol applied like a named operator: ``-(x)``, ``+(x, y)``."""
        symbol, *args = self.named(node)
        return s.Apply(self.operator(symbol), tuple(map(self.expression, args)), at=self.at(node))

    def prefixed(self, node: Node) -> s.Expr:
        prefix, op = node.child_by_field_name("prefix"), node.child_by_field_name("op")
        assert prefix is not None
        assert op is not None
        path, steps = self.path(prefix)
        if steps:
            return self.refuse_part(node)
        made = self.expression(op)
        assert isinstance(made, s.Apply)
        return replace(made, path=tuple(path), at=self.at(node))

    def path(self, prefix: Node) -> tuple[list[tuple[str, tuple[s.Expr, ...]]], list[str]]:
        """Split what precedes the last ``!`` into instance names and subexpression selectors."""
        path, steps = [], []
        for part in self.named(prefix):
            inside = self.named(part)
            if part.type == "subexpr_tree_nav":
                steps.append(self.text(part))
            elif part.type != "subexpr_component" or not inside:
                self.refuse_part(prefix)
            else:
                applied = self.expression(inside[0])
                assert isinstance(applied, s.Apply)
                path.append((applied.name, applied.args))
        return path, steps

    def subexpression(self, node: Node) -> s.Expr:
        """Convert a subexpression reference, such as ``Inv!2`` or ``Init!:``."""
        prefix, last = self.named(node)
        path, steps = self.path(prefix)
        steps.append(self.text(last))
        if any(x != ":" and not x.isdigit() and x not in ("<<", ">>") for x in steps):
            return self.refuse_part(node)
        name, args = path.pop()
        whole = s.Apply(name, args, tuple(path), at=self.at(prefix))
        named = {"<<": "1", ">>": "2"}
        return s.Part(whole, tuple(named.get(x, x) for x in steps), at=self.at(node))

    def refuse_part(self, node: Node) -> s.Expr:
        raise out_of_reach(
            f"the subexpression reference {self.text(node)}",
            "give that part a definition of its own, and use its name",
            self.at(node),
        )

    def operation(self, node: Node) -> s.Expr:
        """Convert a prefix, infix or postfix operation. A chain of conjunctions becomes one
        node."""
        symbol = node.child_by_field_name("symbol")
        assert symbol is not None
        name = OPERATORS[symbol.type]
        sides = [node.child_by_field_name(side) for side in ("lhs", "rhs")]
        self.check_precedence(name, *sides)
        args = [self.expression(side) for side in sides if side is not None]
        if name in ("/\\", "\\/") and isinstance(args[0], s.Apply) and args[0].name == name:
            left = sides[0]
            if left is not None and left.type == "bound_infix_op":
                args[0:1] = args[0].args
        if name == "\\X" and isinstance(args[0], s.Apply) and args[0].name == name:
            left = sides[0]
            if left is not None and left.type == "bound_infix_op":
                args[0:1] = args[0].args
        return s.Apply(name, tuple(args), infix=name in ("/\\", "\\/"), at=self.at(node))

    def check_precedence(self, name: str, left: Node | None, right: Node | None) -> None:
        """Reject operators that need parentheses in TLA+, which the grammar groups anyway."""
        for side, closed in ((left, "bound_postfix_op"), (right, "bound_prefix_op")):
            if side is None or side.type not in OPERATIONS or side.type == closed:
                continue
            symbol = side.child_by_field_name("symbol")
            assert symbol is not None
            inner = OPERATORS[symbol.type]
            if not binds_tighter(inner, name) and not (side is left and chains(inner, name)):
                raise TlaError(
                    f"TLA+ does not say how `{inner.replace('-.', '-')}` and "
                    f"`{name.replace('-.', '-')}` are grouped here",
                    "add parentheses",
                    self.at(symbol),
                    "TLA101",
                )

    def junction(self, node: Node) -> s.Expr:
        name = "/\\" if node.type == "conj_list" else "\\/"
        items = tuple(self.expression(self.named(c)[-1]) for c in self.named(node))
        return items[0] if len(items) == 1 else s.Apply(name, items, at=self.at(node))

    def quantified(self, node: Node) -> s.Expr:
        quantifier = node.child_by_field_name("quantifier")
        assert quantifier is not None
        kind = {
            "forall": "\\A", "exists": "\\E", "temporal_forall": "\\AA", "temporal_exists": "\\EE",
        }[quantifier.type]  # fmt: skip
        if node.type == "bounded_quantification":
            bounds = self.bounds(node.children_by_field_name("bound"))
        else:
            names = [c for c in node.children_by_field_name("intro") if c.is_named]
            bounds = (s.Bound(tuple(map(self.text, names)), None, at=self.at(node)),)
        return s.Quantified(kind, bounds, self.field(node, "expression"), at=self.at(node))

    def choose(self, node: Node) -> s.Expr:
        intro, domain = node.child_by_field_name("intro"), node.child_by_field_name("set")
        assert intro is not None
        pattern = intro.type == "tuple_of_identifiers"
        names = [c for c in self.named(intro) if c.type == "identifier"] if pattern else [intro]
        where = None if domain is None else self.expression(domain)
        bound = s.Bound(tuple(map(self.text, names)), where, pattern, at=self.at(intro))
        return s.Choose(bound, self.field(node, "expression"), at=self.at(node))

    def set_literal(self, node: Node) -> s.Expr:
        return s.SetLiteral(tuple(map(self.expression, self.named(node))), at=self.at(node))

    def tuple_literal(self, node: Node) -> s.Expr:
        items = [c for c in self.named(node) if "bracket" not in c.type]
        return s.TupleLiteral(tuple(map(self.expression, items)), at=self.at(node))

    def set_filter(self, node: Node) -> s.Expr:
        generator = node.child_by_field_name("generator")
        assert generator is not None
        return s.Filter(self.bound(generator), self.field(node, "filter"), at=self.at(node))

    def set_map(self, node: Node) -> s.Expr:
        bounds = self.bounds(node.children_by_field_name("generator"))
        return s.Image(self.field(node, "map"), bounds, at=self.at(node))

    def function_literal(self, node: Node) -> s.Expr:
        children = self.named(node)
        return s.FunctionLiteral(
            self.bounds(children), self.expression(children[-1]), at=self.at(node)
        )

    def function_set(self, node: Node) -> s.Expr:
        domain, _, values = self.named(node)
        return s.FunctionSet(self.expression(domain), self.expression(values), at=self.at(node))

    def record(self, node: Node) -> s.Expr:
        parts = [c for c in self.named(node) if c.type != "all_map_to"]
        pairs = zip(parts[::2], parts[1::2], strict=True)
        fields = tuple((self.text(name), self.expression(value)) for name, value in pairs)
        if node.type == "record_literal":
            return s.RecordLiteral(fields, at=self.at(node))
        return s.RecordSet(fields, at=self.at(node))

    def dot(self, node: Node) -> s.Expr:
        record, name = self.named(node)
        return s.Dot(self.expression(record), self.text(name), at=self.at(node))

    def index(self, node: Node) -> s.Expr:
        function, *args = self.named(node)
        return s.Index(
            self.expression(function), tuple(map(self.expression, args)), at=self.at(node)
        )

    def excepted(self, node: Node) -> s.Expr:
        function, *updates = self.named(node)
        return s.Except(
            self.expression(function), tuple(map(self.update, updates)), at=self.at(node)
        )

    def update(self, node: Node) -> s.Update:
        specifier = node.child_by_field_name("update_specifier")
        found = [c for c in self.named(node) if c.type == "except_update_specifier"]
        if not found:
            assert specifier is not None
            found = [specifier]
        path: list[s.Expr] = []
        for step in self.named(found[0]):
            inside = self.named(step)
            if step.type == "except_update_record_field":
                path.append(s.String(self.text(inside[0]), at=self.at(step)))
            elif len(inside) == 1:
                path.append(self.expression(inside[0]))
            else:
                keys = tuple(map(self.expression, inside))
                path.append(s.TupleLiteral(keys, at=self.at(step)))
        return s.Update(tuple(path), self.field(node, "new_val"), at=self.at(node))

    def previous(self, node: Node) -> s.Expr:
        return s.Apply(s.AT, at=self.at(node))

    def box(self, node: Node) -> s.Expr:
        parts = [c for c in self.named(node) if "bracket" not in c.type]
        action, subscript = map(self.expression, parts)
        angle = node.type == "step_expr_no_stutter"
        return s.Box(action, subscript, angle, at=self.at(node))

    def fairness(self, node: Node) -> s.Expr:
        subscript, action = map(self.expression, self.named(node))
        strong = self.text(node).startswith("SF_")
        return s.Fair(strong, subscript, action, at=self.at(node))

    def conditional(self, node: Node) -> s.Expr:
        return s.If(*(self.field(node, x) for x in ("if", "then", "else")), at=self.at(node))

    def case(self, node: Node) -> s.Expr:
        arms, other = [], None
        for arm in self.named(node):
            parts = [c for c in self.named(arm) if c.type != "case_arrow"]
            if arm.type == "case_arm":
                arms.append((self.expression(parts[0]), self.expression(parts[1])))
            elif arm.type == "other_arm":
                other = self.expression(parts[-1])
        return s.Case(tuple(arms), other, at=self.at(node))

    def let(self, node: Node) -> s.Expr:
        definitions = tuple(
            self.definition(c)
            for c in node.children_by_field_name("definitions")
            if c.type in ("operator_definition", "function_definition", "module_definition")
        )
        recursive = tuple(
            self.declared(x)
            for c in node.children
            if c.type == "recursive_declaration"
            for x in self.named(c)
        )
        return s.Let(definitions, self.field(node, "expression"), recursive, at=self.at(node))

    def lambda_(self, node: Node) -> s.Expr:
        *names, body = self.named(node)
        found = tuple(self.text(c) for c in names if c.type == "identifier")
        return s.Lambda(found, self.expression(body), at=self.at(node))


READERS: dict[str, Callable[[_Reader, Any], s.Expr]] = {
    "nat_number": _Reader.number,
    "binary_number": _Reader.number,
    "octal_number": _Reader.number,
    "hex_number": _Reader.number,
    "string": _Reader.string,
    "boolean": _Reader.name,
    **dict.fromkeys(SETS, _Reader.name),
    "identifier_ref": _Reader.name,
    "identifier": _Reader.name,
    "parentheses": _Reader.inner,
    "label": _Reader.label,
    "subexpression": _Reader.subexpression,
    "bound_op": _Reader.bound_op,
    "bound_nonfix_op": _Reader.symbol_op,
    "prefixed_op": _Reader.prefixed,
    "bound_prefix_op": _Reader.operation,
    "bound_infix_op": _Reader.operation,
    "bound_postfix_op": _Reader.operation,
    "bounded_quantification": _Reader.quantified,
    "unbounded_quantification": _Reader.quantified,
    "choose": _Reader.choose,
    "finite_set_literal": _Reader.set_literal,
    "set_filter": _Reader.set_filter,
    "set_map": _Reader.set_map,
    "function_evaluation": _Reader.index,
    "function_literal": _Reader.function_literal,
    "set_of_functions": _Reader.function_set,
    "record_literal": _Reader.record,
    "set_of_records": _Reader.record,
    "record_value": _Reader.dot,
    "except": _Reader.excepted,
    "prev_func_val": _Reader.previous,
    "tuple_literal": _Reader.tuple_literal,
    "step_expr_or_stutter": _Reader.box,
    "step_expr_no_stutter": _Reader.box,
    "fairness": _Reader.fairness,
    "if_then_else": _Reader.conditional,
    "case": _Reader.case,
    "let_in": _Reader.let,
    "conj_list": _Reader.junction,
    "disj_list": _Reader.junction,
    "lambda": _Reader.lambda_,
}
"""The method that converts each type of tree-sitter node."""
