"""Assemble the modules of the TLA+ kernel into a program, and translate its parts."""

from __future__ import annotations

import ast
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from ..kernels import read_kernel_sources
from ..machine.emit import to_llvm
from ..machine.parsing import parse_generated
from .kernel import layout
from .kernel_parts import COLD, CORE, NOT_INLINED, Part

__all__ = ["translate_part", "read_functions"]


@cache
def read_functions() -> dict[str, str]:
    """Return the text of every function of the kernel, by name."""
    folder = Path(layout.__file__).parent
    modules = [read_kernel_sources(file.stem, folder) for file in sorted(folder.glob("*.py"))]
    return {name: text for module in modules for name, text in module.items()}


def translate_part(part: Part, cpu: str | None = None) -> str:
    """Return the LLVM assembly of one part, for one of LLVM's processors or for this one."""
    inlined, imported = (*read_functions().keys() - NOT_INLINED,), () if part == CORE else CORE
    return to_llvm(
        _assemble_program(part),
        part,
        inlined=inlined,
        apart=NOT_INLINED,
        cold=COLD,
        imported=imported,
        cpu=cpu,
    )


def _assemble_program(exported: Iterable[str]) -> str:
    """Return the constants and functions. An exported node that no module has is an operator's."""
    constants = [f"{name} = {x}" for name, x in vars(layout).items() if isinstance(x, int)]
    nodes = [_instantiate_operator_node(name) for name in exported if name not in read_functions()]
    return "\n".join([*constants, *read_functions().values(), *nodes, ""])


def _parse_function(name: str) -> ast.FunctionDef:
    (definition,) = parse_generated(read_functions()[name]).body
    assert isinstance(definition, ast.FunctionDef)
    return definition


@cache
def _instantiate_operator_node(name: str) -> str:
    template = _parse_function("evaluate_operator_node")
    template.name = name
    operator = name.removeprefix("evaluate_").removesuffix("_node")
    return ast.unparse(_OperatorSubstitution(operator).visit(template))


class _OperatorSubstitution(ast.NodeTransformer):
    """Specialises :mod:`.kernel.operator_node` for one operator."""

    def __init__(self, operator: str) -> None:
        names = {"OPERATOR": f"apply_{operator}_operator", "PREFETCH": f"prefetch_{operator}"}
        self._callees = {k: _parse_function(x) for k, x in names.items() if x in read_functions()}
        parameters = [a.arg for a in self._callees["OPERATOR"].args.args]
        self._flags = {
            "HAS_B": "b" in parameters,
            "HAS_C": "c" in parameters,
            "WRITES_DRAFTS": "to" in parameters,
            "PREFETCHES": "PREFETCH" in self._callees,
        }

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return ast.Constant(self._flags[node.id]) if node.id in self._flags else node

    def visit_Call(self, node: ast.Call) -> ast.expr:
        if not (isinstance(node.func, ast.Name) and node.func.id in self._callees):
            return node
        callee, given = self._callees[node.func.id], {k.arg: k.value for k in node.keywords}
        return ast.Call(ast.Name(callee.name), [given[a.arg] for a in callee.args.args], [])
