"""The syntax tree of the Python that the import generates. :mod:`.printer` turns it into text.

Unlike those of :mod:`ast`, nodes are immutable and compare by structure. So rules can share them,
and analyses can use them as keys and ask whether one occurs in another.

Read sets, the order of statements and the guards of partial operations come from this tree, because
equal spelling does not mean equal operands: ``1 // x`` is no part of ``y * 1 // x``.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from ....spec.lang.classes import dataclass

__all__ = [
    "Node",
    "Name",
    "Number",
    "Literal",
    "Attribute",
    "Subscript",
    "Slice",
    "Call",
    "RecursiveCall",
    "Keyword",
    "Tuple",
    "List",
    "Braces",
    "Entry",
    "Binary",
    "Minus",
    "Not",
    "Compare",
    "Between",
    "BoolOp",
    "IfExp",
    "Loop",
    "Generator",
    "Group",
    "AllEntries",
    "Expr",
    "Annotated",
    "Assign",
    "Return",
    "If",
    "For",
    "Statement",
    "Method",
    "StateField",
    "Class",
    "TypeAlias",
    "Restriction",
    "ModelList",
    "Import",
    "Declaration",
    "Module",
    "SELF",
    "AFTER",
    "NONE",
    "TRUE",
    "FALSE",
    "ELLIPSIS",
    "OPPOSITE",
    "string",
    "strings",
    "call",
    "call_method",
    "index",
    "generic",
    "comprehension",
    "frozen_set",
    "indices_of",
    "group",
    "rewrite",
    "rename",
    "find_all",
    "mentions",
    "free_names",
    "is_call",
    "is_token",
    "is_path",
]


class Node:
    """Base of all nodes. ``children`` are the direct parts, in the order of the text."""

    children: tuple[Node, ...]
    descendants: frozenset[Node]
    values: tuple[object, ...]
    _hash: int

    def __post_init__(self) -> None:
        values, children = tuple(vars(self).values()), list[Node]()
        for value in values:
            if isinstance(value, tuple):
                children += value
            elif isinstance(value, Node):
                children.append(value)
        vars(self).update(
            children=tuple(children),
            descendants=frozenset(children).union(*[x.descendants for x in children]),
            values=values,
            _hash=hash((type(self), values)),
        )

    def __hash__(self) -> int:
        return self._hash

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Node) or type(other) is not type(self):
            return False
        return self._hash == other._hash and self.values == other.values

    def __contains__(self, part: Node) -> bool:
        return part in self.descendants or part == self


N = TypeVar("N", bound=Node)


# ------------------------------------------------------------------------------- expressions
@dataclass(frozen=True, eq=False)
class Name(Node):
    name: str


@dataclass(frozen=True, eq=False)
class Number(Node):
    value: int


@dataclass(frozen=True, eq=False)
class Literal(Node):
    """Any other literal, such as ``None`` or a string in its quotes."""

    spelling: str


@dataclass(frozen=True, eq=False)
class Attribute(Node):
    base: Expr
    name: str


@dataclass(frozen=True, eq=False)
class Subscript(Node):
    base: Expr
    keys: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class Slice(Node):
    low: Expr | None
    high: Expr | None


@dataclass(frozen=True, eq=False)
class Call(Node):
    function: Expr
    args: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class RecursiveCall(Node):
    """A call of a helper under construction, whose name and captured names are not yet known."""

    helper: int
    args: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class Keyword(Node):
    """The argument ``name=value``."""

    name: str
    value: Expr


@dataclass(frozen=True, eq=False)
class Tuple(Node):
    items: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class List(Node):
    items: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class Braces(Node):
    """A set, or a dictionary if its items are entries. A sole generator makes a comprehension."""

    items: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class Entry(Node):
    key: Expr
    value: Expr


@dataclass(frozen=True, eq=False)
class Binary(Node):
    left: Expr
    sign: str
    right: Expr


@dataclass(frozen=True, eq=False)
class Minus(Node):
    operand: Expr


@dataclass(frozen=True, eq=False)
class Not(Node):
    operand: Expr


@dataclass(frozen=True, eq=False)
class Compare(Node):
    left: Expr
    sign: str
    right: Expr


@dataclass(frozen=True, eq=False)
class Between(Node):
    """``low <= item <= high``"""

    low: Expr
    item: Expr
    high: Expr


@dataclass(frozen=True, eq=False)
class BoolOp(Node):
    word: str
    parts: tuple[Expr, ...]


@dataclass(frozen=True, eq=False)
class IfExp(Node):
    then: Expr
    test: Expr
    orelse: Expr


@dataclass(frozen=True, eq=False)
class Loop(Node):
    """The clause ``for targets in over``, with the ``if test`` that follows it."""

    targets: tuple[Expr, ...]
    over: Expr
    test: Expr | None = None


@dataclass(frozen=True, eq=False)
class Generator(Node):
    element: Expr
    loops: tuple[Loop, ...]


@dataclass(frozen=True, eq=False)
class Group(Node):
    """Parentheses that precedence may not require."""

    inner: Expr


@dataclass(frozen=True, eq=False)
class AllEntries(Node):
    """The evaluation of every entry of a symbolic function: an operand that is in no tree."""

    function: int


Expr = (
    Name
    | Number
    | Literal
    | Attribute
    | Subscript
    | Slice
    | Call
    | RecursiveCall
    | Keyword
    | Tuple
    | List
    | Braces
    | Entry
    | Binary
    | Minus
    | Not
    | Compare
    | Between
    | BoolOp
    | IfExp
    | Generator
    | Group
    | AllEntries
)


# -------------------------------------------------------------------------------- statements
@dataclass(frozen=True, eq=False)
class Annotated(Node):
    """``target: annotation``: a parameter, a field of a record, or the target of an assignment."""

    target: Name
    annotation: Expr


@dataclass(frozen=True, eq=False)
class Assign(Node):
    target: Expr | Annotated
    value: Expr


@dataclass(frozen=True, eq=False)
class Return(Node):
    value: Expr


@dataclass(frozen=True, eq=False)
class If(Node):
    test: Expr
    then: tuple[Statement, ...]
    orelse: tuple[Statement, ...] = ()


@dataclass(frozen=True, eq=False)
class For(Node):
    loop: Loop
    body: Statement


Statement = Assign | Return | If | For | Call


# ------------------------------------------------------------------------------ declarations
@dataclass(frozen=True, eq=False)
class Method(Node):
    """A method. ``parameters`` follow ``self``, and ``comment`` becomes the docstring."""

    decorator: Expr | None
    name: str
    parameters: tuple[Annotated, ...]
    result: Expr
    comment: str
    body: tuple[Statement, ...]


@dataclass(frozen=True, eq=False)
class StateField(Node):
    declaration: Annotated
    comment: str


@dataclass(frozen=True, eq=False)
class Class(Node):
    name: str
    base: Expr | None
    comment: str = ""
    constants: tuple[Assign, ...] = ()
    fields: tuple[Annotated | StateField, ...] = ()
    methods: tuple[Method, ...] = ()
    decorator: Expr | None = None


@dataclass(frozen=True, eq=False)
class TypeAlias(Node):
    name: str
    value: Expr


@dataclass(frozen=True, eq=False)
class Restriction(Node):
    """The call that states the limits of the translation."""

    call: Call


@dataclass(frozen=True, eq=False)
class ModelList(Node):
    """``MODELS``. Each line of ``notes`` becomes a comment above it."""

    notes: str
    models: tuple[Call, ...]


@dataclass(frozen=True, eq=False)
class Import(Node):
    module: str
    names: tuple[Name, ...]


Declaration = Class | TypeAlias | Restriction | ModelList


@dataclass(frozen=True, eq=False)
class Module(Node):
    title: str
    standard_imports: tuple[Import, ...]
    language_import: Import
    declarations: tuple[Declaration, ...]


# ---------------------------------------------------------------------------------- building
SELF, AFTER = Name("self"), Name("after")
NONE, TRUE, FALSE, ELLIPSIS = map(Literal, ("None", "True", "False", "..."))
OPPOSITE = {"==": "!=", "<": ">=", ">": "<=", "in": "not in", "is": "is not"}
OPPOSITE |= {b: a for a, b in OPPOSITE.items()}


def string(value: str) -> Literal:
    return Literal(json.dumps(value))


def strings(values: Iterable[str]) -> List:
    return List(tuple(map(string, values)))


def call(function: str, /, *args: Expr, **keywords: Expr) -> Call:
    return Call(Name(function), (*args, *(Keyword(*x) for x in keywords.items())))


def call_method(owner: Expr, name: str, *args: Expr) -> Call:
    return Call(Attribute(owner, name), args)


def index(base: Expr, *keys: Expr) -> Expr:
    """Build ``base[keys]``; without keys, just ``base``."""
    return Subscript(base, keys) if keys else base


def generic(name: str, *args: Expr) -> Subscript:
    return Subscript(Name(name), args)


def comprehension(function: str, element: Expr, *loops: Loop) -> Call:
    return call(function, Generator(element, loops))


def frozen_set(items: Sequence[Expr]) -> Call:
    return call("frozenset", Braces(tuple(items))) if items else call("frozenset")


def indices_of(sequence: Expr) -> Call:
    return call("range", call("len", sequence))


def group(collection: Expr) -> Expr:
    """Put a collection in parentheses if it has an operator."""
    return Group(collection) if isinstance(collection, Binary | IfExp) else collection


def rewrite(node: N, rule: Callable[[Node], Node]) -> N:
    """Apply a rule to every node, from the leaves up. It must keep a node's syntactic role."""

    def visit(x: object) -> Any:
        if isinstance(x, Node):
            return rule(type(x)(*map(visit, x.values)) if x.children else x)
        return tuple(map(visit, x)) if isinstance(x, tuple) else x

    rewritten: N = visit(node)
    return rewritten


def rename(body: Iterable[N], names: Mapping[str, str]) -> list[N]:
    renamed: dict[Node, Node] = {Name(old): Name(new) for old, new in names.items()}
    return [rewrite(x, lambda part: renamed.get(part, part)) for x in body]


# ----------------------------------------------------------------------------------- queries
def find_all(kind: type[N], *nodes: Node) -> set[N]:
    return {x for node in nodes for x in (node, *node.descendants) if isinstance(x, kind)}


def mentions(name: str, *nodes: Node) -> bool:
    """Whether a name is read or bound. An attribute or a keyword is not a name."""
    wanted = Name(name)
    return any(wanted in x for x in nodes)


def free_names(*nodes: Node) -> frozenset[Name]:
    """Return the names that no loop binds. Generated code shadows no name."""
    return frozenset(find_all(Name, *nodes)).difference(
        *[x.targets for x in find_all(Loop, *nodes)]
    )


def is_call(node: Node, *functions: str) -> bool:
    return (
        isinstance(node, Call)
        and isinstance(node.function, Name)
        and node.function.name in functions
    )


def is_token(node: Node) -> bool:
    return isinstance(node, Name | Literal) or (isinstance(node, Number) and node.value >= 0)


def is_path(node: Node) -> bool:
    """Whether this is one token, followed by any number of attributes."""
    return is_path(node.base) if isinstance(node, Attribute) else is_token(node)
