"""Parse the text of a TLA+ module into a syntax tree.

tree-sitter does the parsing, with the grammar of tree-sitter-tlaplus, and :mod:`.tree_builder`
converts its result. This module also locates syntax errors.
"""

from __future__ import annotations

import itertools
import re
import warnings
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from ....spec.lang.errors import Span, UsageError
from .. import syntax as s
from ..errors import TlaError
from .comments import blank_comments
from .large_literals import find_large_literals, hollow_out
from .long_lines import LineWrapping
from .tree_builder import TAB_PADDING, SyntaxTreeBuilder, replace_tabs_with_spaces

if TYPE_CHECKING:
    from tree_sitter import Node, Parser, Tree

__all__ = ["parse", "parse_expression"]


@cache
def load_parser() -> Parser:
    """Create the tree-sitter parser. **Errors** UsageError if the ``tla`` extra is missing."""
    try:
        import tree_sitter as t  # noqa: PLC0415  # an extra
        import tree_sitter_tlaplus as grammar  # noqa: PLC0415  # likewise
    except ImportError as error:
        raise UsageError(
            "reading or writing TLA+ needs two more packages: pip install 'ballotproof[tla]'"
        ) from error
    with warnings.catch_warnings():
        # The grammar passes its language pointer as an integer, which tree-sitter deprecates.
        warnings.simplefilter("ignore", DeprecationWarning)
        return t.Parser(t.Language(grammar.language()))


CHUNK_BYTES = 1 << 11
"""tree-sitter holds the global interpreter lock, and takes about a millisecond for this much."""


def run_parser(source: bytes) -> Tree:
    """Run tree-sitter. It reads a large text in chunks, between which Ctrl-C and a time limit can
    stop it."""
    if len(source) <= CHUNK_BYTES:
        return load_parser().parse(source)
    return load_parser().parse(lambda offset, _: source[offset : offset + CHUNK_BYTES])


def parse(text: str, file: str) -> list[s.Module]:
    """Parse the modules in a text, usually one. **Errors** TlaError for a syntax error."""
    source = normalise_whitespace(text)
    bare = blank_comments(replace_tabs_with_spaces(source))
    literals = [x for x in find_large_literals(bare, file) if source.find("\t", x.start, x.end) < 0]
    source, bare = hollow_out(source, literals), hollow_out(bare, literals)
    wrapping = LineWrapping(bare)
    bare = wrapping.wrap(bare)
    # SANY counts a supplementary character as two columns. Replacing it with two characters of two
    # bytes each does the same and preserves all byte offsets.
    aligned = SUPPLEMENTARY.sub("\xe9\xe9", bare).encode()
    tree = run_parser(aligned)
    if tree.root_node.has_error:  # the grammar reserves these names, but fields may use them
        tree = run_parser(re.sub(rb"\b(Nat|Int|Real)\b", lambda m: m[0].lower(), aligned))
    reader = SyntaxTreeBuilder(source, file, wrapping, [x.value for x in literals])
    modules = [n for n in tree.root_node.children if n.type == "module"]
    if not modules and "MODULE" not in text:
        raise TlaError(
            f"there is no module in {Path(file).name}",
            f"begin it with `---- MODULE {Path(file).stem} ----` and end it with `====`",
            Span(file, 1, 0, 1, 0),
        )
    if not modules or any(module.has_error for module in modules):
        error = locate_syntax_error(bare, file)
        error.span = error.span and wrapping.restore(error.span)
        raise error
    return [reader.parse_module(module) for module in modules]


def parse_expression(text: str, file: str = "<expression>") -> s.Expr:
    """Parse one expression from a configuration or the command line. **Errors** TlaError."""
    # The second definition is lost if the text ends the module.
    module = parse(f"---- MODULE It ----\nIt == {text}\nEnd == 0\n====", file)[0]
    definitions = module.definitions
    rest = replace(module, definitions=(), remarks=(), comment="")
    if [each.name for each in definitions] == ["It", "End"] and rest == s.Module("It"):
        if not isinstance(body := definitions[0].body, s.Instance):
            return body
    raise TlaError(f"`{text}` is not one expression", "remove what follows it", code="TLA101")


def parse_definitions(text: str, file: str) -> tuple[s.Definition, ...]:
    """Parse definitions that have no enclosing module."""
    return parse(f"---- MODULE It ----\n{text}\n====", file)[0].definitions


def normalise_whitespace(text: str) -> str:
    """Remove a byte-order mark and carriage returns, and pad each tab to its width.

    As in SANY, a tab advances to the next multiple of eight columns, also in a string or a comment.
    This matters because junction lists are parsed by column.
    """
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    return "\n".join(map(pad_tabs, text.split("\n"))) if "\t" in text else text


def pad_tabs(line: str) -> str:
    *pieces, last = line.split("\t")
    widths = (len(piece) + len(SUPPLEMENTARY.findall(piece)) for piece in pieces)
    pairs = zip(pieces, widths, strict=True)  # each piece starts at a multiple of eight
    return "".join(f"{piece}\t{TAB_PADDING * (7 - width % 8)}" for piece, width in pairs) + last


SUPPLEMENTARY = re.compile("[\U00010000-\U0010ffff]")
"""A character of two UTF-16 units, such as an emoji."""

UNIT = re.compile(
    r"^(?:[A-Za-z_]\w*(?:\(.*\)|\[.*\])?\s*(?:==|≜)|(?:LOCAL|EXTENDS|VARIABLES?|CONSTANTS?|ASSUME|"
    r"ASSUMPTION|AXIOM|THEOREM|LEMMA|RECURSIVE|INSTANCE)\b)",
    re.MULTILINE,
)
"""Matches the usual start of a declaration or definition, at the beginning of a line."""

MISSING = {"identifier_ref": "an expression", "identifier": "a name"}
"""Readable names for grammar nodes that are not a single symbol."""


def locate_syntax_error(text: str, file: str) -> TlaError:
    """Build the error for a text that does not parse.

    After an error tree-sitter may find no structure at all, so each definition is parsed separately
    and the first one that fails is reported.
    """
    starts = [m.start() for m in UNIT.finditer(text)]
    for start, end in itertools.pairwise([*starts, len(text)]):
        unit = re.split(r"^(?:----|====)", text[start:end], maxsplit=1, flags=re.MULTILINE)[0]
        source = f"---- MODULE It ----\n{unit}\n====".encode()
        root = run_parser(source).root_node
        if not root.has_error:
            continue
        first = text.count("\n", 0, start) + 1
        found = next((n for n in error_nodes(root) if n.start_point[0] > 0), None)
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
    ended = run_parser(f"{text}\n====".encode()).root_node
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


def error_nodes(node: Node) -> Iterator[Node]:
    """Yield the error and missing nodes of a tree, innermost first."""
    for child in node.children:
        if child.has_error or child.is_missing:
            yield from error_nodes(child)
    if node.is_error or node.is_missing:
        yield node
