"""The Python of the kernel as LLVM assembly."""

from __future__ import annotations

import ast
import re

from ...native.machine.emit import to_llvm
from .instructions import INSTRUCTIONS
from .kernel import layout

__all__ = ["assembly"]

APART = (
    "grow", "settle", "sort", "sort_many", "drafted_set", "numbers", "united", "derived",
    "compared", "exchanged", "computed", "into", "operands", "having", "bodies", "collect", "sweep",
    "learn", "enlarge", "seat", "screened", "asked", "look_up", "linked", "taken", "is_fair",
    "descend", "shape_for", "acquire", "by_parents", "moving_steps", "keyed", "entered", "added",
    "booked", "rush", "survey", "lacking",
)  # fmt: skip
"""Besides these, those called by Python and the nodes, functions are written out where called."""


def assembly(source: str, called: tuple[str, ...]) -> str:
    source += "".join(node_of(*found) for found in re.findall(r"def op_(\w+)\((.*)\)", source))
    constants = vars(layout)
    source = re.sub(r"(?m)^from .* import (\([^)]*\)|.*)", "", source)
    source = re.sub(
        r"\b(?:at\.)?([A-Z][A-Z_]*)\b", lambda x: str(constants.get(x[1], x[0])), source
    )
    functions = {d.name: d for d in ast.parse(source).body if isinstance(d, ast.FunctionDef)}
    text = "\n".join(ast.unparse(_Plain().visit(d)) for d in functions.values())
    exported = (*called, *APART, *(x for x in functions if x.startswith("do_")))
    return to_llvm(text, exported, inlined=tuple(functions), given=INSTRUCTIONS)


def node_of(name: str, parameters: str) -> str:
    """The text of the node that computes an operator in each lane."""
    names: list[str] = re.findall(r"(\w+):", parameters)
    operands = [x for x in names if x in "abc"]
    meant = {x: f"ld32({x}, lane)" for x in operands} | {"to": "next_draft(queue, waiting)"}
    columns = "; ".join(
        f"{x} = operand(m, n, {i}, lanes, count, free + {i} * COLUMN)"
        for i, x in enumerate(operands)
    )
    drafts = "to" in names
    return f"""
def do_{name}(m, n, lanes, count, out, free):
    {columns}
    x = ld(n, X)
    {"queue = free + 3 * COLUMN; waiting = no_drafts(queue)" * drafts}
    for i in range(count):
        lane = ld32(lanes, i)
        v = op_{name}({", ".join(meant.get(x, x) for x in names)})
        sto32(out, lane, v)
        {"if v == DRAFT: waiting = queued(m, queue, waiting, lane, out)" * drafts}
    {"settle(m, queue, waiting, out)" * drafts}
"""


class _Plain(ast.NodeTransformer):
    """Says the kernel in the few statements that the compiler takes."""

    def visit_Return(self, node: ast.Return) -> ast.stmt:
        return ast.Return(self.visit(node.value or ast.Constant(0)))

    def visit_AugAssign(self, node: ast.AugAssign) -> ast.stmt:
        value = ast.BinOp(node.target, node.op, self.visit(node.value))
        return ast.Assign([node.target], value, lineno=node.lineno)

    def visit_Compare(self, node: ast.Compare) -> ast.expr:
        self.generic_visit(node)
        match node.ops, node.comparators:
            case [ast.In()], [ast.Tuple(items)]:
                tests: list[ast.expr] = [ast.Compare(node.left, [ast.Eq()], [x]) for x in items]
                return ast.BoolOp(ast.Or(), tests)
            case [first, second], [middle, last]:
                below = ast.Compare(node.left, [first], [middle])
                return ast.BoolOp(ast.And(), [below, ast.Compare(middle, [second], [last])])
            case _:
                return node

    def visit_For(self, node: ast.For) -> list[ast.stmt]:
        self.generic_visit(node)
        assert isinstance(node.iter, ast.Call)
        *_, first, end = "0", *map(ast.unparse, node.iter.args)
        i, last = ast.unparse(node.target), f"end_{node.lineno}"
        made = ast.parse(f"{i} = {first}\n{last} = {end}\nwhile {i} < {last}: {i} = {i} + 1").body
        assert isinstance(made[-1], ast.While)
        assert not any(isinstance(x, ast.Continue) for x in ast.walk(node))
        made[-1].body[:0] = node.body
        return made
