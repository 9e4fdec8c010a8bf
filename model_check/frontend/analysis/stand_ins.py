"""Refuse the operations that mean something else on a substituted type than on the real one.

``instantiate`` puts stand-ins in place of the types of a core. Most operations that differ are type
errors on the stand-in: a sort has no arithmetic, and is never equal to a number. These remain:

* **Truth.** Every element of a sort is true, but ``0`` and ``b""`` are not.
* **Equality.** Two stand-ins for ``bytes`` are never equal, and a stand-in that abstracts its value
  has another equality. Inside a record this is accepted, and is left to the comparison of the model
  with the code.
* **The class.** ``isinstance(x, Command)`` is true of all bytes, and ``NodeId`` cannot be iterated.
* **Containers.** A set for a tuple has other operators, and a tuple for an iterator can be read
  twice. Such a value may only be searched, counted and iterated; an iterator only once.

The rules apply to the instantiated modules, not to contracts, models and lemmas.
"""

from __future__ import annotations

import ast
import inspect
import typing
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from ....spec.lang.errors import SpecError
from ....spec.lang.instantiation import Instantiation, instantiation_of
from ....spec.lang.values import Sort, SubsetOf
from ...ir import sorts as ir
from ..python_sorts import CounterSort, has_counter

__all__ = ["find_inexact_uses", "refuse_inexact_equality", "refuse_inexact_truth"]

SCALARS = (int, bytes, str)
CONSUMERS = ("tuple", "list", "set", "frozenset", "sorted", "any", "all", "sum", "min", "max")
"""The built-in functions that read an iterable once."""


class _Method(typing.Protocol):
    """The part of a ``MethodContext`` that is needed here. Its module imports this one."""

    method: Callable[..., Any]
    node: Any
    declared: Any

    def unsupported_error(self, node: ast.AST, what: str, advice: str = "") -> SpecError: ...


@dataclass
class _StandIns:
    """``scalars`` has the real type of each stand-in for one. ``abstractions`` are the classes with
    another equality. ``members`` has the real container of each field, method or function whose
    stand-in is another container, and ``aliases`` the names of such types."""

    scalars: dict[type, type] = field(default_factory=dict)
    abstractions: set[type] = field(default_factory=set)
    members: dict[str, type] = field(default_factory=dict)
    aliases: set[str] = field(default_factory=set)


def _stand_ins_in(m: _Method) -> _StandIns | None:
    made = instantiation_of(m.method)
    found = None if made is None else _collect_stand_ins(made, len(made.instances))
    return None if found == _StandIns() else found


@lru_cache(maxsize=16)
def _collect_stand_ins(made: Instantiation, _size: int) -> _StandIns:
    found = _StandIns()
    for _, name, old, new in made.substitutions:
        if old in SCALARS and isinstance(new, type):
            found.scalars[new] = old
        if instantiation_of(new) is not made and _is_abstraction(old, new):
            found.abstractions.add(new)
        if typing.get_origin(new) is frozenset and typing.get_origin(old) not in (None, frozenset):
            found.aliases.add(name)
        results = [(name, _result_type(old), _result_type(new))]
        if isinstance(old, type) and new in found.abstractions:
            results += [(x, _member_type(old, x), _member_type(new, x)) for x in dir(new)]
        for member, real, abstract in results:
            kinds = typing.get_origin(real), typing.get_origin(abstract)
            if kinds[0] not in (None, kinds[1]) and kinds[1] in (tuple, frozenset):
                found.members[member] = kinds[0]
    for instance in made.instances if found.aliases else ():
        for node in ast.walk(ast.parse(inspect.getsource(instance))):
            match node:
                case ast.AnnAssign(ast.Name(name), hint) | ast.FunctionDef(name, returns=hint):
                    if _mentions(hint, found.aliases):
                        found.members[name] = tuple
                case _:
                    pass
    return found


def _is_abstraction(old: Any, new: Any) -> bool:
    """Whether two values may be equal as ``new``, and differ as ``old``, or the reverse."""
    if not isinstance(new, type) or old in (Any, Sort, None) or old is new:
        return False
    if issubclass(new, Sort):
        return issubclass(new, SubsetOf) and typing.get_origin(old) is tuple
    if not hasattr(new, "__match_args__"):
        return False
    parts = list(_field_types(new).values())
    is_wrapper = len(parts) == 1 and isinstance(parts[0], type) and issubclass(parts[0], Sort)
    return not (old in SCALARS and is_wrapper)


def _field_types(cls: type) -> dict[str, Any]:
    """The monitors share one record of substitutions, so a class may be from an earlier version of
    a file that has since been loaded again. Nothing uses such a class."""
    try:
        return typing.get_type_hints(cls)
    except (NameError, AttributeError):
        return {}


def _result_type(function: Any) -> Any:
    function = getattr(function, "fget", function)
    if not inspect.isfunction(function) or "return" not in function.__annotations__:
        return None
    holder = type("Result", (), {"__annotations__": {"x": function.__annotations__["return"]}})
    try:
        return typing.get_type_hints(holder, function.__globals__)["x"]
    except (NameError, AttributeError):  # the front end reports it, if the function is read
        return None


def _member_type(cls: type, name: str) -> Any:
    if name.startswith("_"):
        return None
    return _field_types(cls).get(name) or _result_type(getattr(cls, name, None))


def _mentions(hint: ast.expr | str | None, aliases: set[str]) -> bool:
    tree = ast.parse(hint) if isinstance(hint, str) else hint
    return tree is not None and any(getattr(x, "id", None) in aliases for x in ast.walk(tree))


# ---------------------------------------------------------------------------- truth and equality
def _classes_in(m: _Method, sort: ir.Sort, *, nested: bool) -> Iterator[type[Any]]:
    """Yield the classes that a value may have. ``nested`` adds those in tuples and collections."""
    parts: tuple[ir.Sort, ...] = ()
    if isinstance(sort, ir.OptionSort):
        parts = (sort.of,)
    elif isinstance(sort, ir.UnionSort):
        parts = tuple(ir.record_alternatives(sort))
    elif (cls := m.declared.annotations.python_class_of_sort(sort)) is not None:
        yield cls
    elif nested and isinstance(sort, ir.TupleSort):
        parts = sort.items
    elif nested and isinstance(sort, ir.SeqSort | ir.SetSort):
        parts = (sort.of,)
    for part in parts:
        yield from _classes_in(m, part, nested=nested)


def refuse_inexact_truth(m: _Method, sort: ir.Sort, node: ast.expr) -> None:
    """Refuse to test the truth of a value that is a number, bytes or a tuple in the real code."""
    if (found := _stand_ins_in(m)) is None:
        return
    for cls in _classes_in(m, sort, nested=False):
        if cls in found.scalars or (cls in found.abstractions and not issubclass(cls, Sort)):
            real = found.scalars.get(cls)
            reason = f"{real()!r} is false when the code runs" if real else "it may differ"
            raise m.unsupported_error(
                node,
                f"testing the truth of a value for which {cls.__name__} stands",
                f"{reason}; write `{ast.unparse(node)} is not None`, if that is meant",
            )


def refuse_inexact_equality(m: _Method, a: ir.Sort, b: ir.Sort, node: ast.AST) -> None:
    """Refuse to compare values whose stand-ins may be equal when they are not, or the reverse.
    That is also so for a node with a Counter, whose ``==`` ignores the counts of 0."""
    if not isinstance(a, CounterSort) and has_counter(a):
        raise m.unsupported_error(node, "comparing nodes with a Counter", "compare their fields")
    if (found := _stand_ins_in(m)) is None:
        return
    left, right = (list(_classes_in(m, x, nested=True)) for x in (a, b))
    for x in left:
        for y in right:
            is_mixed = x is not y and found.scalars.get(x, x) is found.scalars.get(y, y)
            if is_mixed or (x is y and x in found.abstractions):
                names = " and ".join(dict.fromkeys((x.__name__, y.__name__)))
                raise m.unsupported_error(
                    node,
                    f"comparing values that are replaced by {names}",
                    "the real values have another equality; compare an index or a term instead",
                )


# ------------------------------------------------------------------------ classes and containers
def find_inexact_uses(m: _Method) -> Iterator[SpecError]:
    """Yield an error for each use of a stand-in's class, and each misuse of a container."""
    if (found := _stand_ins_in(m)) is None:
        return
    uses = _Uses(m.method, m.node, found)
    for node in uses.parents:
        if isinstance(node, ast.Name) and uses.is_scalar_class(node):
            what = f"using the class {node.id}, which a stand-in replaces,"
            yield m.unsupported_error(node, what, "use it only in annotations")
        elif isinstance(node, ast.MatchClass) and (name := uses.captured_container(node)):
            what = f"matching the field `{name}`, which another container replaces,"
            yield m.unsupported_error(node, what, "read it as an attribute")
        elif (kind := uses.container_of(node)) and not uses.is_exact(node, kind):
            text, name = ast.unparse(node), kind.__name__.lower()
            yield m.unsupported_error(
                node,
                f"this use of `{text}`, whose {name} is replaced by another container,",
                f"write `{'frozenset' if kind is tuple else 'tuple'}({text})`",
            )


class _Uses:
    """The context of each node in a function's body, outside its annotations."""

    def __init__(self, method: Callable[..., Any], tree: Any, found: _StandIns) -> None:
        self.names, self.tree, self.found = method.__globals__, tree, found
        self.made = instantiation_of(method)
        self.parents: dict[ast.AST, ast.AST] = {}
        nodes: list[ast.AST] = list(tree.body)
        for node in nodes:  # the list grows during iteration
            for child in ast.iter_child_nodes(node):
                if child is not getattr(node, "annotation", None):
                    self.parents[child] = node
                    nodes.append(child)
        arguments = (x for x in ast.walk(tree.args) if isinstance(x, ast.arg))
        self.locals: dict[str, type] = {
            x.arg: tuple for x in arguments if _mentions(x.annotation, found.aliases)
        }
        assignments = [x for x in nodes if isinstance(x, ast.Assign)]
        for _ in assignments:  # one may copy the target of another
            for x in assignments:
                if isinstance(x.targets[0], ast.Name) and (kind := self.container_of(x.value)):
                    self.locals[x.targets[0].id] = kind

    def is_scalar_class(self, node: ast.Name) -> bool:
        value, parent = self.names.get(node.id), self.parents[node]
        is_type_argument = isinstance(parent, ast.Subscript) and parent.slice is node
        return isinstance(value, type) and value in self.found.scalars and not is_type_argument

    def captured_container(self, node: ast.MatchClass) -> str | None:
        order = getattr(self.names.get(ast.unparse(node.cls)), "__match_args__", ())
        fields = (*order[: len(node.patterns)], *node.kwd_attrs)
        return next((x for x in fields if x in self.found.members), None)

    def container_of(self, node: ast.AST) -> type | None:
        """Return the real container of an expression, if it has another one here."""
        parent = self.parents.get(node)
        if isinstance(parent, ast.Call) and parent.func is node:
            return None
        match node:
            case ast.Name(name):
                is_read = isinstance(node.ctx, ast.Load) or isinstance(parent, ast.AugAssign)
                return self.locals.get(name) if is_read else None
            case ast.Call(ast.Name("enumerate" | "zip"), arguments):
                return Iterator if Iterator in map(self.container_of, arguments) else None
            case ast.Attribute(_, name) | ast.Call(ast.Attribute(_, name)):
                return self.found.members.get(name)
            case ast.Call(ast.Name(name)):
                kind = self.found.members.get(name)
                function = self.names.get(name)
                is_contract = function is not None and instantiation_of(function) is not self.made
                hint = getattr(function, "__annotations__", {}).get("return")
                return kind if is_contract or _mentions(hint, self.found.aliases) else None
            case _:
                return None

    def is_exact(self, node: ast.AST, kind: type) -> bool:
        """Whether the context of an expression treats both containers alike."""
        match self.parents[node]:
            case ast.For(iter=x) | ast.comprehension(iter=x) | ast.Starred(x) if x is node:
                return True
            case ast.Compare(_, [ast.In() | ast.NotIn()], [x]) if x is node:
                return True
            case ast.Call(ast.Name(name), [x]) if x is node and name in CONSUMERS:
                return name not in self.names
            case ast.Call(ast.Name("enumerate" | "zip" as name)):
                return name not in self.names
            case _ if kind is Iterator:
                return False
            case ast.Call(ast.Name("len" | "bool" as name)):
                return name not in self.names
            case ast.Assign([ast.Name()]):
                return True
            case ast.Subscript(x, index) if x is node:
                return kind is list and not isinstance(index, ast.Slice)
            case ast.Return():
                return _mentions(self.tree.returns, self.found.aliases)
            case ast.keyword(name):
                return name in self.found.members and self._is_record_call(self.parents[node])
            case ast.Call(ast.Name(name), arguments) if isinstance(node, ast.expr):
                callee = self.names.get(name)
                return node in arguments and self._takes_container(callee, arguments.index(node))
            case _:
                return self._is_condition(node)

    def _is_record_call(self, keyword: ast.AST) -> bool:
        call = self.parents[keyword]
        callee = self.names.get(ast.unparse(call.func)) if isinstance(call, ast.Call) else None
        return isinstance(callee, type) or getattr(callee, "__name__", "") == "replace"

    def _takes_container(self, callee: Any, position: int) -> bool:
        if inspect.isfunction(callee) and instantiation_of(callee) is not self.made:
            return True  # a contract
        hints = list(getattr(callee, "__annotations__", {}).values())
        return position < len(hints) and _mentions(str(hints[position]), self.found.aliases)

    def _is_condition(self, node: ast.AST) -> bool:
        match parent := self.parents.get(node):
            case ast.If(test) | ast.IfExp(test) | ast.Assert(test):
                return test is node
            case ast.UnaryOp(ast.Not()):
                return True
            case ast.comprehension(ifs=tests):
                return node in tests
            case ast.BoolOp():
                return self._is_condition(parent)
            case _:
                return False
