"""The kernel as machine code. It is the same for all models: compiled once, then in the cache.

Optimising it takes a second, which a small model need not wait for: until some search turns out
long, it is compiled without that.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterable
from ctypes import CFUNCTYPE, c_int64
from functools import cache
from pathlib import Path
from typing import Any

from ...native.machine import objects
from ...native.machine.cache import Cache, folder, key
from .kernel import layout

__all__ = ["address", "function", "optimise"]

KERNEL = Path(__file__).with_name("kernel")
FILES = [
    KERNEL / f"{name}.py"
    for name in ("values", "operators", "control", "loops", "recall", "states", "cycles")
]
OTHERS = (__file__, KERNEL / "layout.py", KERNEL / "words.py", KERNEL.with_name("instructions.py"))
CALLED = {
    "made": 3, "constant": 2, "acted": 4, "emptied": 3, "expand": 3,
    "mark_action": 4, "mark_atom": 4, "accepts": 2,
}  # fmt: skip
"""What Python calls, with the number of arguments."""

APART = (
    "grow", "settle", "sort", "sort_many", "drafted_set", "numbers", "united", "derived",
    "compared", "exchanged", "computed", "into", "operands", "having", "bodies", "collect", "sweep",
    "learn", "enlarge", "seat", "screened", "asked", "look_up", "linked", "taken", "is_fair",
    "descend", "shape_for",
)  # fmt: skip
"""Besides these, those called by Python and the nodes, functions are written out where called."""

_LOADED: dict[bool, Any] = {}
"""By whether it was compiled quickly."""


@cache
def address(name: str) -> int:
    found: int = engine().get_function_address(name)
    assert found, name
    return found


@cache
def function(name: str) -> Callable[..., int]:
    return CFUNCTYPE(c_int64, *[c_int64] * CALLED[name])(address(name))


def engine() -> Any:
    """The best code that there is without waiting long."""
    if not _LOADED:
        code = Cache(folder()).get(name_of(quick=False))
        _LOADED[code is None] = loaded(quick=True) if code is None else objects.loaded(code)
    return _LOADED[min(_LOADED)]


def optimise() -> None:
    """From now on, addresses are those of optimised code. The others stay valid."""
    if False not in _LOADED:
        _LOADED[False] = loaded(quick=False)
        address.cache_clear()
        function.cache_clear()


def text_of(files: Iterable[str | Path]) -> str:
    return "\n".join(Path(file).read_text(encoding="utf-8") for file in files)


def name_of(*, quick: bool) -> str:
    return key([*objects.identity(), text_of([*FILES, *OTHERS]), str(quick)])


def loaded(*, quick: bool) -> Any:
    kept, name = Cache(folder()), name_of(quick=quick)
    if (code := kept.get(name)) is not None:
        return objects.loaded(code)
    from ...native.machine.emit import to_llvm  # noqa: PLC0415  # only the first time
    from .instructions import INSTRUCTIONS  # noqa: PLC0415  # likewise

    source = text_of(FILES)
    source += "".join(node_of(*found) for found in re.findall(r"def op_(\w+)\((.*)\)", source))
    functions = [d for d in ast.parse(source).body if isinstance(d, ast.FunctionDef)]
    text = "\n".join(ast.unparse(_Plain().visit(d)) for d in functions)
    exported = (*CALLED, *APART, *re.findall(r"def (do_\w+)", source))
    made, code = objects.machine_code(
        to_llvm(text, exported, inlined=tuple(d.name for d in functions), given=INSTRUCTIONS),
        quick=quick,
        inlined=True,
    )
    kept.put(name, code)
    return made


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

    def visit_Attribute(self, node: ast.Attribute) -> ast.expr:
        return ast.Constant(getattr(layout, node.attr))

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return ast.Constant(getattr(layout, node.id)) if node.id.isupper() else node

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
