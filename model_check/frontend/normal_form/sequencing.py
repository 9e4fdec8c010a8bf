"""Give a side effect inside an expression a statement of its own (A-normal form).

What Python evaluates before it is kept in locals, and ``and``, ``or`` and a conditional expression
become ``if`` statements. Only the effects that a translation has refused are moved.

**Keeps the meaning** if all that Python evaluates before the effect is saved first. An effect that
may run never or repeatedly, as in a comprehension, stays where it is, and is refused.

**Source** C. Flanagan et al., "The Essence of Compiling with Continuations" (PLDI 1993).
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.syntax_trees import locate, names_in, rewrite
from .variables import Function, Versions, blocks_in

__all__ = ["list_operands", "sequence_effects", "split_chained_assignments"]

IsEffect = Callable[[ast.AST], bool]


def sequence_effects(tree: Function, is_refused: IsEffect, versions: Versions) -> None:
    def is_effect(node: ast.AST) -> bool:
        return isinstance(node, ast.Call | ast.NamedExpr) and is_refused(node)

    for block in blocks_in(tree):
        i = 0
        while i < len(block):
            if (new := _split(block[i], is_effect, versions)) is None:
                i += 1
            else:
                block[i : i + 1] = [locate(x, block[i]) for x in new]


def split_chained_assignments(tree: Function, is_refused: IsEffect) -> None:
    """Write ``x = self.d[k] = []`` as a store, and then a read of that place."""

    def split(s: ast.stmt) -> list[ast.stmt]:
        if not isinstance(s, ast.Assign) or len(s.targets) != 2 or not is_refused(s.targets[0]):
            return [s]
        name, place = sorted(s.targets, key=lambda x: not isinstance(x, ast.Name))
        plain = (ast.Attribute, ast.Constant, ast.expr_context, ast.Name, ast.Tuple)
        if not isinstance(name, ast.Name) or not isinstance(place, ast.Attribute | ast.Subscript):
            return [s]
        if name.id in names_in(place) or not all(
            isinstance(x, plain) for x in [*ast.walk(place)][1:]
        ):
            return [s]
        read = copy.deepcopy(place)
        read.ctx = ast.Load()
        return [locate(ast.Assign([place], s.value), s), locate(ast.Assign([name], read), s)]

    for block in blocks_in(tree):
        block[:] = [x for s in block for x in split(s)]


def _split(s: ast.stmt, is_effect: IsEffect, versions: Versions) -> list[ast.stmt] | None:
    """Take one step towards the normal form; return None if there is none to take."""

    def has_effect(*nodes: ast.AST) -> bool:
        return any(is_effect(x) for node in nodes for x in ast.walk(node))

    operands = list_operands(s)
    if not has_effect(*operands) or any(is_draw(x) for e in operands for x in ast.walk(e)):
        return None
    match s:
        case ast.While(test, body, []):
            return [ast.While(ast.Constant(True), [ast.If(test, body, [ast.Break()])], [])]
        case ast.While():
            return None
        case ast.If(ast.UnaryOp(ast.Not(), ast.BoolOp() as test), body, orelse):
            return [ast.If(test, orelse or [ast.Pass()], body)]
        case ast.If(ast.BoolOp(op, [first, *rest]), body, orelse):
            test = locate(ast.BoolOp(op, rest), rest[0]) if rest[1:] else rest[0]
            if isinstance(op, ast.And):
                return [ast.If(first, [ast.If(test, body, orelse)], copy.deepcopy(orelse))]
            return [ast.If(first, copy.deepcopy(body), [ast.If(test, body, orelse)])]
        case ast.Expr(ast.BoolOp(op, [*guards, last])):
            test = ast.BoolOp(op, guards) if guards[1:] else guards[0]
            then: list[ast.stmt] = [ast.Expr(last)]
            is_and = isinstance(op, ast.And)
            return [ast.If(test, then, []) if is_and else ast.If(test, [ast.Pass()], then)]
        case (
            ast.Expr(ast.IfExp() as e)
            | ast.Assign(_, ast.IfExp() as e)
            | ast.Return(ast.IfExp() as e)
        ):
            a, b = copy.deepcopy(s), copy.deepcopy(s)
            a.value, b.value = e.body, e.orelse
            return [ast.If(e.test, [a], [b])]
        case ast.Assign([ast.Name(name)], ast.BoolOp(op, [first, *rest])):
            kept = ast.Name(name := versions.fresh(name), ast.Load())
            later = _assign(name, locate(ast.BoolOp(op, rest), rest[0]) if rest[1:] else rest[0])
            test = kept if isinstance(op, ast.And) else ast.UnaryOp(ast.Not(), kept)
            last_ = ast.Assign(s.targets, copy.copy(kept))
            return [_assign(name, first), ast.If(test, [later], []), last_]
        case _:
            return _hoist(s, has_effect, is_effect, versions)


def _hoist(
    s: ast.stmt, has_effect: Callable[..., bool], is_effect: IsEffect, versions: Versions
) -> list[ast.stmt] | None:
    """Move the first effect ahead of its statement, together with all that precedes it."""
    earlier: list[ast.expr] = []
    node: ast.AST = s
    while operands := list_operands(node):
        if (i := next((i for i, x in enumerate(operands) if has_effect(x)), None)) is None:
            break
        earlier += operands[:i]
        node = operands[i]
    if not (is_effect(node) or isinstance(node, ast.BoolOp | ast.IfExp)):
        return None
    match s:
        case ast.Expr(whole) | ast.Assign([ast.Name()], whole) if whole is node:
            return None
        case _:
            pass
    assert isinstance(node, ast.expr)
    rebound = {x.target.id for x in ast.walk(node) if isinstance(x, ast.NamedExpr)}
    if isinstance(s, ast.AugAssign) and names_in(s.target) & rebound:
        return None
    moved = [x for x in earlier if not _is_stable(x) or names_in(x) & rebound]
    if any(isinstance(x, ast.Starred) or type(getattr(x, "ctx", 0)) is ast.Store for x in moved):
        return None
    names: dict[ast.AST, str] = {x: versions.fresh("operand") for x in moved}
    first = [locate(_assign(names[x], x), x) for x in moved]
    if isinstance(node, ast.NamedExpr):  # its own name keeps what a test says about it
        names[node], value = node.target.id, node.value
    else:
        names[node], value = versions.fresh("operand"), node
    first.append(locate(_assign(names[node], value), node))
    rest = rewrite(s, lambda x: locate(ast.Name(names[x], ast.Load()), x) if x in names else None)
    return [*first, rest]


def _assign(name: str, value: ast.expr) -> ast.stmt:
    return ast.Assign([ast.Name(name, ast.Store())], value)


def _is_stable(e: ast.expr) -> bool:
    """Return whether no effect can change what an expression gives."""
    match e:
        case ast.Name() | ast.Constant() | ast.List([]) | ast.Tuple([]) | ast.Dict([]):
            return True
        case _:
            return False


def _leaves_fields(call: ast.Call) -> bool:
    """Return whether a call cannot give another value to a field of ``self``."""
    match call.func:
        case ast.Attribute(of, "get" | "pop" | "popleft" | "setdefault"):
            return ast.unparse(of) not in ("self", "super()")
        case _:
            return ast.unparse(call.func) in ("frozenset", "len", "set")


def list_operands(node: ast.AST) -> list[ast.expr]:
    """Return the parts of a statement or expression that are always evaluated, in their order.
    Return none for an expression that is moved as a whole, or not at all."""
    match node:
        case ast.Assign([ast.Subscript(of, key)], value):
            return [value, of, key]
        case ast.AugAssign(ast.Name(), _, value) | ast.Assign(_, value):
            return [value]
        case ast.AugAssign(ast.Attribute(ast.Name("self")), _, value) if all(
            _leaves_fields(x) for x in ast.walk(value) if isinstance(x, ast.Call)
        ):
            return [value]
        case ast.Expr(e) | ast.Return(ast.expr() as e) | ast.AnnAssign(value=ast.expr() as e):
            return [e]
        case ast.If(e) | ast.While(e) | ast.For(_, e) | ast.Match(e) | ast.Assert(e):
            return [e]
        case ast.Call(ast.Name() | ast.Attribute() as f, given, keywords):
            owner = [f.value] if isinstance(f, ast.Attribute) else []
            is_super = any(ast.unparse(x) == "super()" for x in owner)
            return [*([] if is_super else owner), *given, *(x.value for x in keywords)]
        case ast.BinOp(a, _, b) | ast.Compare(a, [_], [b]) | ast.Subscript(a, b):
            return [a, b]
        case ast.UnaryOp(_, e) | ast.Attribute(e) | ast.NamedExpr(_, e):
            return [e]
        case ast.Tuple(items) | ast.List(items) | ast.Set(items):
            return items
        case _:
            return []
