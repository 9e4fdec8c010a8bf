"""Compile the operators of the modules TLC and TLCExt that observe or steer the search.

Generated code calls them through the helpers named here, by which :mod:`..side_effects` finds them.
"""

from __future__ import annotations

import ast
from collections.abc import Sequence

from .. import syntax as s
from ..errors import TlaError
from ..names import Scope
from .compiler_interface import Compiler
from .frames import Frame, PartialState
from .registers import COUNTERS, REGISTERS, is_user_register, unsupported_error

__all__ = ["compile_tlc_operator"]


def compile_tlc_operator(
    x: Compiler, name: str, args: Sequence[tuple[s.Expr, Scope]], e: s.Expr, frame: Frame
) -> ast.expr | None:
    """Compile a call; None if the operator is an ordinary function of its arguments."""
    code = x.code
    known = x.known_value(*args[0]) if name in ("TLCGet", "TLCSet", "TLCEvalDefinition") else None
    match name, known:
        case "TLCGet", ("level",):
            return compile_level(x, e, frame)
        case "TLCGet", ("config",):
            return code.name(x.store_global(REGISTERS["config"], "config"))
        case "TLCGet", (str(key),) if key in COUNTERS:
            helper = "get_counter"
        case "TLCGet", (key,) if not is_user_register(key) and key not in ("all", "all:named"):
            return None
        case "TLCGet", None:
            helper = "get_any"
        case "TLCGet", _:
            helper = "get_register"
        case "TLCSet", ("exit",):
            helper = "request_exit"
        case "TLCSet", (key,) if not is_user_register(key):
            return None
        case "TLCSet", _:
            helper = "set_register"
        case "TLCGetOrDefault", _:
            helper = "register_or_default"
        case "TLCGetAndSet", _:
            helper = "update_register"
        case "Trace", _:
            if frame.now is None or frame.now.ahead != 0:
                advice = "use it without a prime, in an invariant, a constraint or an action"
                raise unsupported_error("Trace in this place", advice, e.at)
            helper, x.asks_level = "get_trace", True
        case "TLCDefer", _:
            return code.constant(True)  # TLC evaluates the argument only when it prints a trace
        case "TLCEvalDefinition", (str(definition),) if x.root.scope.find(definition):
            return x.compile_expression(s.Apply(definition, at=e.at), x.root.scope, frame)
        case "TLCEvalDefinition", _:
            what = "TLCEvalDefinition needs the name of a definition, as a constant string"
            raise TlaError(what, "write the name itself", e.at, "TLA202")
        case _:
            return None
    x.impure = name
    return code.call(helper, *[x.compile_argument(a, frame) for a in args])


def compile_level(x: Compiler, e: s.Expr, frame: Frame) -> ast.expr:
    """Compile ``TLCGet("level")``: 0 for constants and in Init, else the depth of the state."""
    code, state = x.code, frame.now
    if state is None or (isinstance(state, PartialState) and not state.prime):
        return code.constant(0)
    if state.ahead is None:
        what = 'TLCGet("level") of the next state of ENABLED or inside \\cdot'
        raise unsupported_error(what, "count the steps in a variable", e.at)
    x.asks_level = True
    now = code.call("level")
    return code.binary(now, ast.Add(), code.constant(state.ahead)) if state.ahead else now
