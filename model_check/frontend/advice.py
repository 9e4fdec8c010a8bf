"""Fix suggestions for diagnostics, built from the source text that caused the error.

:class:`~...spec.lang.diagnostics.Diagnostic` has general advice for each diagnostic code. The
functions here give more specific advice for common Python idioms, or return None if they have none.
"""

from __future__ import annotations

import ast
import dataclasses
import re
import typing
from collections.abc import Callable
from enum import Enum
from types import UnionType
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span
from ...spec.lang.network import Network
from ...spec.lang.protocol import Protocol
from ...spec.lang.source import annotated_names, import_of, show_type, text_of
from ...spec.lang.values import Bag, Const, Map, Set, Sort, TotalOrder
from ..ir import sorts as ir

__all__ = ["first_value", "for_decorator", "for_loading", "for_mistake", "for_type"]

Values = dict[str, Any]
Ask = Callable[[str], Any]


def for_mistake(diagnostic: Diagnostic, node: ast.AST, values: Values, ask: Ask) -> str | None:
    """Return specific advice for a diagnostic at ``node``, or None.

    ``values`` fill the placeholders of its message, and ``ask`` resolves a global name.
    """
    make = ADVICE.get(diagnostic)
    return None if make is None else make(node, values, ask)


# ------------------------------------------------------------------------------------- loading
BY_NAME = {
    "Model": "Model(name=..., protocol=..., sizes=...)",
    "Proof": "Proof(name=..., protocol=..., of=...)",
}


def for_loading(error: BaseException, span: Span | None) -> str | None:
    """Return advice for an exception that Python raised at ``span`` while importing a file."""
    if isinstance(error, NameError):
        return import_of(error.name or "")
    if not isinstance(error, TypeError) or span is None:
        return None
    if text_of(span).startswith("Map["):
        return "write `Map[Node, int]`, with a key type and a value type"
    called = re.match(r"(\w+)(?:\.__init__)?\(\) (takes|missing) ", str(error))
    name = "" if called is None else called.group(1)
    if name in BY_NAME:
        return f"name the arguments: `{BY_NAME[name]}`"
    if import_of(name) and text_of(span) == f"{name}()":
        return f"write `@{name}`, without brackets"
    return None


# --------------------------------------------------------------------------------------- types
def for_type(annotation: Any, *, whole: bool) -> str | None:
    """Suggest a replacement for an unsupported type. ``whole`` is set for a state field's type."""
    origin = typing.get_origin(annotation)
    name = getattr(annotation, "__name__", "")
    if origin in (typing.Union, UnionType):
        return "a union can contain only records: wrap each alternative in a class marked @record"
    if origin is typing.Literal:
        return "declare these names, `class Kind(Enum)`, and write `Kind`"
    if origin is Const:
        return f"a constant is assigned, not annotated: write `name = {show_type(annotation)}()`"
    if origin is not None:
        return _collection(annotation, whole=whole)
    if not isinstance(annotation, type):
        return None
    if annotation in NAMED:
        named, declared = NAMED[annotation]
        return f"declare what it stands for, {declared}, and write `{named}`"
    if annotation in (float, complex):
        return "write `int`, and count in smaller units"
    if annotation in BARE:
        return f"give the element type, as in `{BARE[annotation]}`"
    if annotation in (Sort, TotalOrder, Enum):
        return f"declare a subclass, as in `class Node({name}):`"
    if annotation.__module__ in ("builtins", "typing"):
        return None
    if issubclass(annotation, Protocol):
        return f"a protocol is not a value: inherit its fields with `class ...({name}):`"
    if annotated_names(annotation):
        return f"write `@record` above `class {name}:`, and remove its other decorators and bases"
    return f"write `class {name}(Sort):`, or with fields `@record` above `class {name}:`"


NAMED = {
    str: ("Name", "`class Name(Enum)`"),
    bytes: ("Name", "`class Name(Enum)`"),
    int: ("Slot", "`class Slot(TotalOrder)`"),  # as a key
}
BARE = {
    dict: "Map[Node, int]", Map: "Map[Node, int]", Set: "Set[Node]", Bag: "Bag[Promise]",
    Network: "Network[Promise]", list: "tuple[int, ...]", tuple: "tuple[int, ...]",
    set: "frozenset[int]", frozenset: "frozenset[int]",
}  # fmt: skip


def _collection(annotation: Any, *, whole: bool) -> str | None:
    declared: dict[str, None] = {}
    written = _instead(annotation, declared, whole=whole)
    if written == show_type(annotation):
        return None
    if written.startswith("Map[") and not whole:
        return "make it a separate field with a tuple key: `Map[tuple[K, L], V]`"
    return f"write `{written}`" + "".join(f", with {text}" for text in declared)


def _instead(annotation: Any, declared: dict[str, None], *, whole: bool) -> str:
    """Rewrite a Python collection type in the specification language. The classes that the user
    must declare for it are added to ``declared``."""
    origin, arguments = typing.get_origin(annotation), typing.get_args(annotation)

    def named(part: Any) -> str:
        name, text = NAMED[part]
        declared[text] = None
        return name

    def inner(part: Any) -> str:
        return named(part) if part in (str, bytes) else _instead(part, declared, whole=False)

    if origin in (typing.Union, UnionType) or not arguments:
        return show_type(annotation)
    match getattr(origin, "__name__", ""):
        case "list" | "Sequence" | "deque" | "Iterable" | "Collection":
            return f"tuple[{inner(arguments[0])}, ...]"
        case "set":
            return f"{'Set' if whole else 'frozenset'}[{inner(arguments[0])}]"
        case "dict" | "defaultdict" | "Mapping" | "Counter":
            key = named(int) if arguments[0] is int else inner(arguments[0])
            return f"Map[{key}, {inner(arguments[1]) if arguments[1:] else 'int'}]"
        case _:
            return show_type(annotation)


def first_value(sort: ir.Sort, changing: str | None) -> str:
    """Suggest an initial value for a field. ``changing`` is Map, Set, Bag, Network or None."""
    match sort:
        case _ if changing in ("Set", "Bag", "Network"):
            return f"{changing}()"
        case ir.MapSort(key=key, value=value):
            keys = key.items if isinstance(key, ir.TupleSort) else (key,)
            written = ", ".join(map(str, keys))
            return (
                f"fill({f'({written})' if len(keys) > 1 else written}, {first_value(value, None)})"
            )
        case ir.IntSort():
            return "0"
        case ir.BoolSort():
            return "False"
        case ir.OptionSort():
            return "None"
        case ir.SeqSort():
            return "()"
        case ir.SetSort():
            return "frozenset()"
        case ir.EnumSort(name=name, members=[first, *_]):
            return f"{name}.{first}"
        case ir.ElementSort(name=name, ordered=True):
            return f"{name}.first()"
        case _:
            return "..."


# --------------------------------------------------------------------------------------- calls
CALLS = {
    "print": "remove it: `ballotproof simulate --sample` shows a run, and a counterexample shows "
    "what each step changes",
    "list": "write `tuple(... for ...)`; a set or sort is unordered, so choose one of its elements "
    "with an action parameter",
    "dict": "write `Map({k: ... for k in Node})` for the value of a whole map",
    "set": "write `Set()` for an empty field, and `frozenset(...)` for a value",
    "next": "choose the element with an action parameter: every value is tried",
    "iter": "choose the element with an action parameter: every value is tried",
    "enumerate": "write `for i in range(len(s))`, and `s[i]` for the element",
    "zip": "write `for i in range(len(s))`, and `s[i]` for the elements",
    "map": "write a comprehension, `(f(x) for x in s)`",
    "filter": "write a comprehension, `(x for x in s if ...)`",
    "reversed": "write `s[len(s) - 1 - i]`, with `for i in range(len(s))`",
    "sorted": "use `min(s)` or `max(s)`, or keep the sequence in order as it grows",
    "abs": "write `max(x, -x)`",
    "int": "remove it: all numbers are int",
    "round": "remove it: all numbers are int",
    "bool": "remove it, and write a comparison",
    "str": "remove it: there are no strings; use members of an `enum.Enum` for names",
    "float": "remove it, and count in smaller units: all numbers are int",
    "replace": "import it: `from dataclasses import replace`",
    "copy": "remove it: values are immutable",
    "deepcopy": "remove it: values are immutable",
    "input": "model external input with an action parameter",
    "open": "model external input with an action parameter",
    "id": "compare the values themselves, with ==",
    "hash": "compare the values themselves, with ==",
    "type": "write `isinstance(m, Promise)`, or `match`",
}


def _call(node: ast.AST, values: Values, ask: Ask) -> str | None:
    name = values["name"]
    value = ask(name)
    if isinstance(value, type):
        if issubclass(value, TotalOrder):
            return (
                f"write `{name}.first()` for the least element, or choose one with a parameter `x: "
                f"{name}`"
            )
        if issubclass(value, Sort):
            return (
                f"choose an element with a parameter, as in `def init(self, first: {name})`: every "
                "value is tried"
            )
        if issubclass(value, Enum):
            return f"write `{name}.{next(iter(value.__members__), 'NAME')}`"
        if dataclasses.is_dataclass(value):
            return f"write `@record` above `class {name}:`, instead of @dataclass"
    return CALLS.get(name)


def _object(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match values["kind"], values["name"]:
        case "a module", "random" | "secrets":
            return (
                "model the random choice with an action parameter: every value is tried; for an "
                "int add `require(x in range(...))`"
            )
        case "a module", "time" | "datetime":
            return "keep the time in a field, `now: int`, and write an action that advances it"
        case "a function", name:
            return CALLS.get(name, f"call it: `{name}(...)`")
        case "a record class", name:
            return f"construct a record: `{name}(...)`"
        case _:
            return None


# ---------------------------------------------------------------------------------- statements
STATEMENTS = {
    "assert": "write `require(...)` for a guard of an action, or an @invariant for what must "
    "always hold",
    "raise": "write `require(...)` instead, which disables a step that must not happen",
    "try": "test the condition first, with `if` or `require(...)`: there is nothing to catch",
    "with": "remove it: a step is atomic and needs no lock",
    "del": "assign another value, such as None: a map always has an entry for every key",
    "import": "move it to the top of the file",
    "from": "move it to the top of the file",
    "global": "keep it in a field, `self.x`",
    "nonlocal": "keep it in a field, `self.x`",
    "def": "write it as a method of the protocol, and call `self.name(...)`",
    "class": "move it to the top of the file",
}


def _statement(node: ast.AST, values: Values, ask: Ask) -> str | None:
    return STATEMENTS.get(values["statement"])


def _no_effect(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.Expr(value=ast.Compare(left=left, ops=[ast.Eq()], comparators=[right]) as test):
            written, value = ast.unparse(left), ast.unparse(right)
            return (
                f"write `{written} = {value}` to assign, `require({ast.unparse(test)})` for a "
                "guard, or `return` before it in a property"
            )
        case _:
            return None


def _target(node: ast.AST, values: Values, ask: Ask) -> str | None:
    if isinstance(node, ast.Tuple):
        return "write one assignment for each target"
    return None


def _arguments(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.Call(func=ast.Name("require"), args=[test, ast.Constant(value=str() as said)]):
            return f"write `require({ast.unparse(test)})  # {said}`"
        case _:
            return None


# ---------------------------------------------------------------------------------- collections
def _operation(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.Call(func=ast.Attribute(value=of, attr=name), args=args):
            collection, given = ast.unparse(of), ", ".join(map(ast.unparse, args))
        case _:
            return None
    kind, key = values["type"].partition("[")[0], _key_of(values["type"])
    match kind, name:
        case "tuple", "append":
            return f"write `{collection} = {collection} + ({given},)`"
        case "tuple", "extend":
            return f"write `{collection} = {collection} + {given}`"
        case "tuple", "pop" | "clear" | "insert" | "remove" | "sort" | "reverse":
            return f"build a new tuple, as in `{collection} = {collection}[1:]`"
        case "tuple", "count":
            return f"write `sum(1 for x in {collection} if x == {given})`"
        case "tuple", "index":
            return f"write `min(i for i in range(len({collection})) if {collection}[i] == {given})`"
        case "Map", "get" if args:
            return f"write `{collection}[{ast.unparse(args[0])}]`: a map has an entry for every key"
        case "Map", "keys" | "values" | "items" if key:
            return f"write `for k in {key}`, and `{collection}[k]` for the entry"
        case "Set", "remove":
            return f"write `{collection}.discard({given})`"
        case "Set", "clear":
            return f"write `{collection} = Set()`"
        case "Set", "update":
            return f"write `for x in ...: {collection}.add(x)`"
        case "Set" | "Bag", "pop":
            return f"choose the element with a parameter, and write `require(x in {collection})`"
        case _:
            return None


def _key_of(type_: str) -> str | None:
    """Return the key sort named in the text of a map type, or None."""
    found = re.match(r"Map\[(\w+), ", type_)
    return found.group(1) if found else None


def _iterate(node: ast.AST, values: Values, ask: Ask) -> str | None:
    key = _key_of(str(values["type"]))
    return f"iterate over its keys: `for k in {key}`" if key is not None else None


def _comprehension(node: ast.AST, values: Values, ask: Ask) -> str | None:
    name = values["name"]
    match node:
        case ast.ListComp(elt=elt, generators=generators):
            return f"remove the brackets: `{name}{ast.unparse(ast.GeneratorExp(elt, generators))}`"
        case ast.Call(func=ast.Attribute(value=of, attr="values")):
            return f"write `{name}({ast.unparse(of)}[k] for k in ...)`, with the sort of its keys"
        case _:
            return f"write `{name}(x for x in {ast.unparse(node)})`"


def _list(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.ListComp(elt=elt, generators=generators):
            of = generators[0].iter
            sort = ask(of.id) if isinstance(of, ast.Name) else None
            unordered = isinstance(sort, type) and issubclass(sort, Sort)
            made = "frozenset" if unordered else "tuple"
            return f"write `{made}{ast.unparse(ast.GeneratorExp(elt, generators))}`"
        case ast.List(elts=elts) if not any(isinstance(x, ast.Starred) for x in elts):
            return f"write `{ast.unparse(ast.Tuple(elts, ast.Load()))}`"
        case ast.List(elts=[ast.Starred(value=old), *new]) if not any(
            isinstance(x, ast.Starred) for x in new
        ):
            return f"write `{ast.unparse(old)} + {ast.unparse(ast.Tuple(new, ast.Load()))}`"
        case _:
            return None


def _dict(node: ast.AST, values: Values, ask: Ask) -> str | None:
    return f"write `Map({ast.unparse(node)})`" if isinstance(node, ast.DictComp) else None


# ---------------------------------------------------------------------------------------- values
def _condition(node: ast.AST, values: Values, ask: Ask) -> str | None:
    text, type_ = ast.unparse(node), values["type"]
    if type_ == "int":
        return f"write `{text} != 0`, or another comparison"
    if isinstance(cls := ask(type_), type) and issubclass(cls, Sort):
        return f"compare it, as in `{text} == other`: every element counts as true in Python"
    return f"write `{text} is not None`" if type_.endswith("| None") else None


def _expected(node: ast.AST, values: Values, ask: Ask) -> str | None:
    expected, found = values["expected"], values["found"]
    match expected, found:
        case ir.SeqSort(of=of), _ if found == of:
            return f"write `({ast.unparse(node)},)`: a sequence of one element has a comma"
        case ir.IntSort(), ir.BoolSort():
            return "write `1 if ... else 0`"
        case ir.IntSort(), ir.ElementSort(name=name):
            return f"an element of a sort is not a number: declare what holds it as `{name}`"
        case _, ir.OptionSort(of=of) if str(of) == "?":
            return f"declare it as `{expected} | None`, if it may be missing"
        case _:
            return None


def _order(node: ast.AST, values: Values, ask: Ask) -> str | None:
    name = values["types"]
    if not (isinstance(cls := ask(name), type) and issubclass(cls, Sort)):
        return None
    ordered = f"write `class {name}(TotalOrder):`, if its elements have an order"
    if isinstance(node, ast.Call):
        return (
            f"{ordered}; otherwise choose one with a parameter, as in `def init(self, first: "
            f"{name})`"
        )
    return ordered


def _incomparable(node: ast.AST, values: Values, ask: Ask) -> str | None:
    for one, other in (("left", "right"), ("right", "left")):
        cls = ask(values[one])
        if values[other] == "int" and isinstance(cls, type) and issubclass(cls, Sort):
            return f"an element is not a number: compare it with another {values[one]}"
    return None


def _identity(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.Compare(left=left, ops=[ast.Is() | ast.IsNot() as op], comparators=[right]):
            sign = "==" if isinstance(op, ast.Is) else "!="
            return f"write `{ast.unparse(left)} {sign} {ast.unparse(right)}`; `is` is for None"
        case _:
            return None


def _expression(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match node:
        case ast.UnaryOp(op=ast.Invert(), operand=operand):
            return f"write `not {ast.unparse(operand)}` to negate a bool"
        case ast.UnaryOp(op=ast.UAdd(), operand=operand):
            return f"write `{ast.unparse(operand)}`"
        case ast.Starred(value=value):
            return f"concatenate sequences with +, as in `{ast.unparse(value)} + (x,)`"
        case _:
            return None


def _arithmetic(node: ast.AST, values: Values, ask: Ask) -> str | None:
    match values["left"]:
        case ir.ElementSort(name=name, ordered=True):
            text = ast.unparse(node.left) if isinstance(node, ast.BinOp) else "x"
            return (
                f"choose the new value with a parameter `later: {name}`, and write `require(later "
                f"> {text})`"
            )
        case _:
            return None


def _field(node: ast.AST, values: Values, ask: Ask) -> str | None:
    if isinstance(sort := values["type"], ir.ElementSort):
        field = f"{values['name']}: Map[{sort}, ...]"
        return f"keep per-element data in a field of the protocol, `{field}`"
    return None


DECORATORS = {
    "property": "remove it, and call the method: `self.{name}()`",
    "cached_property": "remove it, and call the method: `self.{name}()`",
    "staticmethod": "remove it, and write `def {name}(self, ...)`",
    "classmethod": "remove it, and write `def {name}(self, ...)`",
    "cache": "remove it: a specification needs no caching",
}


def for_decorator(decorator: ast.expr, name: str) -> str | None:
    """Suggest what to write instead of a Python decorator on the method ``name``."""
    written = ast.unparse(decorator).partition("(")[0].rpartition(".")[2]
    advice = DECORATORS.get(written)
    return None if advice is None else advice.format(name=name)


ADVICE: dict[Diagnostic, Callable[[ast.AST, Values, Ask], str | None]] = {
    Diagnostic.ARGUMENT_COUNT: _arguments,
    Diagnostic.ARITHMETIC: _arithmetic,
    Diagnostic.ASSIGN_TARGET: _target,
    Diagnostic.CONDITION_NOT_BOOL: _condition,
    Diagnostic.DICT_DISPLAY: _dict,
    Diagnostic.EXPECTED: _expected,
    Diagnostic.EXPRESSION: _expression,
    Diagnostic.EXPRESSION_STATEMENT: _no_effect,
    Diagnostic.FOREIGN_CALL: _call,
    Diagnostic.FOREIGN_OBJECT: _object,
    Diagnostic.INCOMPARABLE: _incomparable,
    Diagnostic.IS_NOT_NONE: _identity,
    Diagnostic.LIST_DISPLAY: _list,
    Diagnostic.NOT_ITERABLE: _iterate,
    Diagnostic.NO_COMPREHENSION: _comprehension,
    Diagnostic.NO_FIELD: _field,
    Diagnostic.NO_ORDER: _order,
    Diagnostic.SET_METHOD: _operation,
    Diagnostic.STATEMENT: _statement,
}
