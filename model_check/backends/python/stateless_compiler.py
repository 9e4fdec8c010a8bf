"""Compile single expressions that read no state to Python functions of their variables."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from types import CodeType

from ...ir import nodes as n
from .. import prelude
from ..codec import Codec, Value
from ..state_layout import StateLayout
from .function_builder import FunctionBuilder, emit_expression
from .module_builder import ModuleBuilder

__all__ = ["StateFreeExpressionCompiler"]


class StateFreeExpressionCompiler:
    """Compiles expressions of one instance, whose helpers read no state."""

    def __init__(self, spec: n.Spec, codec: Codec, *, caches_helpers: bool = True) -> None:
        self._caches_helpers = caches_helpers
        bare = replace(spec, fields=(), actions=(), properties=(), refinements=())
        self._module = ModuleBuilder(bare, codec, StateLayout(bare, codec))
        self._module.unguarded = True
        self._globals = {name: getattr(prelude, name) for name in prelude.__all__}

    def compile_expression(self, e: n.Expr, variables: Sequence[str]) -> Callable[..., Value]:
        """Compile an expression. Where it is undefined, the function raises LookupError, ValueError
        or ZeroDivisionError."""
        builder = FunctionBuilder(self._module, unguarded=True)
        tables, helpers = len(self._module.tables), len(self._module.helpers)
        parameters = ", ".join(map(builder.allocate_local_name, variables))
        text = f"lambda {parameters}: {emit_expression(e, builder)}"
        while self._module.blocks:
            exec(_compile_cached("\n".join(self._module.blocks.pop()), "exec"), self._globals)
        for helper in list(self._module.helpers.values())[helpers:] if self._caches_helpers else ():
            self._globals[helper.name] = cache(self._globals[helper.name])
        for name, value in list(self._module.tables.items())[tables:]:
            self._globals[name] = eval(_compile_cached(value), self._globals)
        function: Callable[..., Value] = eval(_compile_cached(text), self._globals)
        return function


@lru_cache(4096)
def _compile_cached(text: str, mode: str = "eval") -> CodeType:
    """Compile source that was generated from the specification alone."""
    with warnings.catch_warnings(action="ignore", category=SyntaxWarning):
        code: CodeType = compile(text, "<expression>", mode)
    return code
