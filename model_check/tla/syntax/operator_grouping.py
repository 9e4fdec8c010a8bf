"""Group the operators of a tree-sitter tree as SANY does, or reject what it does not group."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from ....spec.lang.errors import Span
from .precedence import ambiguous_precedence_error, binds_tighter, is_associative_chain
from .spellings import OPERATORS

if TYPE_CHECKING:
    from tree_sitter import Node

__all__ = ["OperatorGrouping"]

OPERATIONS = ("bound_prefix_op", "bound_infix_op", "bound_postfix_op")
SELECTIONS = ("function_evaluation", "record_value")


class OperatorGrouping:
    """Corrects the grouping in one file. ``moved_prefixes`` are the ids of the prefix operations
    that apply to more than the grammar has given them."""

    def __init__(
        self, span_of: Callable[[Node], Span], operator_name: Callable[[Node], str]
    ) -> None:
        self.span_of, self.operator_name = span_of, operator_name
        self.moved_prefixes: set[int] = set()
        self._correct: set[int] = set()  # or each link of a chain would look at all before it

    def move_misparsed_prefix_operator(self, node: Node) -> str | None:
        r"""Mark and return the prefix operator at the start of ``node`` if it extends over all of
        ``node``.

        The grammar reads ``~(a) \in S`` as if ``~(a)`` were a call. It means ``~((a) \in S)``.
        A prefix operator in front of that one, as in ``<>~(a) \in S``, extends equally far.
        """
        if node.id in self._correct:
            return None
        links: list[int] = []
        first, symbols = self.skip_moved_prefixes(node), list["Node | None"]()
        while first.type in (*SELECTIONS, "bound_infix_op", "bound_postfix_op"):
            links.append(first.id)
            symbols.append(first.child_by_field_name("symbol"))
            first = self.skip_moved_prefixes(first.children[0])
        call = first
        while call.type in (*SELECTIONS, "bound_prefix_op", "bound_postfix_op"):
            call = call.children[-1 if call.type == "bound_prefix_op" else 0]
        if not (symbols and (name := self.prefix_operator_parsed_as_call(call))):
            self._correct.update(links)
            return None
        looser = [x for x in symbols if x and not binds_tighter(OPERATORS[x.type], name)]
        if looser and not binds_tighter(name, outer := OPERATORS[looser[-1].type]):
            raise ambiguous_precedence_error(name, outer, self.span_of(call.children[0]))
        if looser:
            self._correct.update(links[: symbols.index(looser[-1]) + 1])
            return None
        self.moved_prefixes.add(first.id)
        return name if first is call else OPERATORS[first.children[0].type]

    def prefix_operator_parsed_as_call(self, node: Node) -> str | None:
        """Return the operator of a node such as ``~(a)``. Only ``-.(a)`` is a call in SANY too."""
        if node.type != "bound_nonfix_op" or node.children[0].type != "prefix_op_symbol":
            return None
        name = self.operator_name(node.children[0])
        return None if name == "-." or node.id in self.moved_prefixes else name

    def skip_moved_prefixes(self, node: Node) -> Node:
        """Return the operand that remains of a prefix operation whose operators were moved."""
        while node.id in self.moved_prefixes and node.type == "bound_prefix_op":
            node = node.children[-1]
        return node

    def leading_prefix_operator(self, node: Node) -> str | None:
        """Return the prefix operator of an operand such as ``~a``, ``~(a)`` or ``~(f)[i]``."""
        while node.type in (*SELECTIONS, "bound_postfix_op"):
            node = node.children[0]
        if node.type == "bound_prefix_op":
            return OPERATORS[node.children[0].type]
        return self.prefix_operator_parsed_as_call(node)

    def check_precedence(self, name: str, left: Node | None, right: Node | None) -> None:
        """Reject operators that need parentheses in TLA+, which the grammar groups anyway."""
        last = left = left and self.skip_moved_prefixes(left)
        while last is not None and last.type in ("bound_infix_op", "bound_prefix_op"):
            last = last.children[-1]
            if (prefix := self.leading_prefix_operator(last)) and not binds_tighter(prefix, name):
                raise ambiguous_precedence_error(prefix, name, self.span_of(last))
        for side, closed in ((left, "bound_postfix_op"), (right, "bound_prefix_op")):
            if side is None or side.type not in OPERATIONS or side.type == closed:
                continue
            symbol = side.child_by_field_name("symbol")
            assert symbol is not None
            inner = OPERATORS[symbol.type]
            if not binds_tighter(inner, name) and not (
                side is left and is_associative_chain(inner, name)
            ):
                raise ambiguous_precedence_error(inner, name, self.span_of(symbol))
