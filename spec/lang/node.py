"""Node code: what one node does on a start, a message, a timeout and a request.

A handler changes the fields of its node, and asks its *host* for every other effect. The host is
either the cluster model (:mod:`.cluster`) or a process, so one class is checked, proved and run.

**Source** The handlers follow Stateright's ``Actor``.
"""

from __future__ import annotations

import ast
import copy
import dataclasses
import typing
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from difflib import get_close_matches
from enum import Enum
from inspect import unwrap
from itertools import pairwise
from types import FunctionType
from typing import TYPE_CHECKING, Any, Generic, NamedTuple, dataclass_transform, get_args

from .callees import named_objects, names_in, reachable_functions
from .diagnostics import Diagnostic
from .errors import SpecError
from .mutable_values import current_host
from .protocol import persistence
from .resolution import resolve_expression
from .sort_defaults import factory_over_sort
from .source import (
    annotated_names,
    class_span,
    member_span,
    method_ast,
    methods_in_class_body,
    show_type,
    span_of,
    valid_hints_and_errors,
    written_hints_of,
)
from .stored_types import adopt_record_class, alternatives, nested_types, union_of
from .values import Sort, SubsetOf

__all__ = [
    "Host",
    "Node",
    "NodeTypes",
    "durable_fields",
    "hosted_by",
    "node_types",
    "operation_types",
    "received_types",
    "recovered",
]

Id = typing.TypeVar("Id")
Message = typing.TypeVar("Message")
if TYPE_CHECKING:
    from _typeshed import DataclassInstance
    from typing_extensions import TypeVar

    Output = TypeVar("Output", default=Any)
else:
    Output = typing.TypeVar("Output")
N = typing.TypeVar("N", bound="Node[Any, Any]")

HANDLERS = {
    "on_start": (),
    "on_message": ("sender", "message"),
    "on_timeout": ("timer",),
    "on_request": ("request",),
}
"""The parameters of each handler."""

EFFECTS = ("send", "broadcast", "set_timer", "cancel_timer", "output", "reply")
"""The methods of a node that only call the host's method of the same name."""


INSTEAD_OF_INIT = (
    "remove it; use field defaults, as in `count: int = 0` in the class, and do the rest in "
    "on_start(). The node's own name is `self.me`"
)


class Host(typing.Protocol):
    """Receives the effects of a handler. None may be visible before the handler has returned and
    the durable fields are on stable storage. The host of a node with ``linearizable_as`` also has
    ``reply(node, result)``."""

    def send(self, node: Any, to: Any, message: Any) -> None: ...
    def broadcast(self, node: Any, message: Any) -> None: ...
    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None: ...
    def cancel_timer(self, node: Any, timer: Any) -> None: ...
    def output(self, node: Any, value: Any) -> None: ...


@contextmanager
def hosted_by(host: Host) -> Iterator[None]:
    """Pass the effects of the handlers that are called inside the block to ``host``."""
    token = current_host.set(host)
    try:
        yield
    finally:
        current_host.reset(token)


@dataclass_transform(field_specifiers=(dataclasses.field,))
class _Fields:
    """Tells type checkers that a node is a dataclass."""


class Node(_Fields, Generic[Id, Message, Output]):
    """The base class of node code: ``class Elector(Node[Id, Message])``.

    ``Id`` is the sort of the nodes. A third argument is the type of the outputs, if properties read
    them. Each field has a default, to which a restart resets it unless it is ``Durable``.

    ``linearizable_as = Register`` makes each request a call, which :meth:`reply` answers, and gives
    the cluster the invariant ``linearizable``. ``Register`` is a dataclass with a default for each
    field, whose method ``apply(request)`` changes it and returns the result.

    With ``max_drift_percent = 10``, timers respect their delays, and a field ``now: int = 0`` has
    the milliseconds since the node's latest start. ``max_pause_ms`` bounds how late a timer is.

    With ``max_faulty_nodes = 1``, one node of the class may go back to any earlier state of its
    disk. Properties find it in the cluster's field ``faulty_nodes``.
    """

    me: Id
    __node__ = True

    if not TYPE_CHECKING:

        def __class_getitem__(cls, types):
            is_pair = cls is Node and isinstance(types, tuple) and len(types) == 2
            return super().__class_getitem__((*types, Any) if is_pair else types)

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        _declare_fields(cls)

    def on_start(self) -> None:
        """Handle the first start, and each restart."""

    def on_message(self, sender: Any, message: Any, /) -> None:
        """Handle a message, which may be late or a duplicate."""

    def on_timeout(self, timer: Any, /) -> None:
        """Handle a timer that has expired. The annotation of ``timer`` is the type of timers."""

    def on_request(self, request: Any, /) -> None:
        """Handle a client's request. The annotation of ``request`` is the type of requests."""

    # Type checkers accept any record, since a variant may add one. `check` knows the exact types.
    def send(self, to: Id | Sort, message: Message | DataclassInstance) -> None:
        """Send a message to one node, which may be this one."""
        current_host.get().send(self.me, to, message)

    def broadcast(self, message: Message | DataclassInstance) -> None:
        """Send a message to every node, including this one."""
        current_host.get().broadcast(self.me, message)

    def set_timer(self, timer: Any, delay_ms: int = 200) -> None:
        """Start or restart a timer. It expires once, after a random time between the delay and
        twice the delay; in a model without time, at any time."""
        current_host.get().set_timer(self.me, timer, delay_ms)

    def cancel_timer(self, timer: Any) -> None:
        """Stop a timer, if it is set."""
        current_host.get().cancel_timer(self.me, timer)

    def output(self, value: Output | DataclassInstance) -> None:
        """Give a value to the clients of this node."""
        if (record := getattr(current_host.get(), "output", None)) is not None:
            record(self.me, value)  # a cluster records only outputs of a declared type

    def reply(self, result: Any) -> None:
        """Answer the latest request to this node, unless that was answered or preceded a restart.
        The class must set ``linearizable_as``."""
        current_host.get().reply(self.me, result)


dataclasses.dataclass(init=False, repr=False, eq=False)(Node)  # subclasses inherit the field `me`


class CopyOf(NamedTuple):
    """The factory of a field whose default is mutable."""

    value: Any
    kept: frozenset[int] = frozenset()  # the `id` of each global that the copies refer to as well

    def __call__(self) -> Any:
        from .nodes.objects import copy_graph  # noqa: PLC0415  # few classes need it

        return copy_graph(self.value, self.kept)


def _error(cls: type[Any], problem: str, advice: str, member: str = "") -> SpecError:
    method = getattr(cls, member, None)
    at = span_of(method) if hasattr(method, "__code__") and method else member_span(cls, member)
    return Diagnostic.NODE_CLASS.error(
        at or class_span(cls), cls=cls.__name__, problem=problem, advice=advice
    )


def _may_be_mutable(value: Any) -> bool:
    if isinstance(value, tuple):
        return any(map(_may_be_mutable, value))
    return type(value).__hash__ is None or dataclasses.is_dataclass(value)


def _copy_of_object(default: Any) -> Any:
    """Return the factory for an object of any other class, unless it is a named constant."""
    if isinstance(default, int | str | bytes | Enum | dataclasses.Field | FunctionType | None):
        return None
    if type(default) in (tuple, frozenset) and not default:
        return None
    from .nodes.life_cycle import global_objects  # noqa: PLC0415  # few classes need it
    from .nodes.objects import copy_graph, reachable_objects  # noqa: PLC0415  # likewise

    if copy_graph(default) is default:
        return None
    kept = global_objects().intersection(map(id, reachable_objects([default])))
    return None if id(default) in kept else CopyOf(default, kept)


def _is_class_variable(cls: type[Any], name: str) -> bool:
    """A postponed annotation is still a text, which dataclasses reads in the same way."""
    try:
        hint = cls.__annotations__[name]
    except NameError:  # since Python 3.14, of a class that is defined later
        return False
    if isinstance(hint, str):
        return hint.removeprefix("typing.").partition("[")[0] == "ClassVar"
    return typing.ClassVar in (hint, typing.get_origin(hint))


def _show_annotation(cls: type[Any], name: str) -> str:
    kind = cls.__dataclass_fields__[name].type
    return kind if isinstance(kind, str) else show_type(kind)


def _declare_fields(cls: type[Any]) -> None:
    """Make a node class a dataclass, in which each node gets its own copy of a mutable default."""
    own = annotated_names(cls)
    for name in sorted(vars(cls).keys() & cls.__dataclass_fields__.keys() - set(own)):
        if isinstance(vars(cls)[name], FunctionType):
            raise _error(cls, f"has a field and a method called {name}", "rename the method", name)
        advice = f"repeat its type: `{name}: {_show_annotation(cls, name)} = ...`"
        raise _error(cls, f"redefines the field {name} without a type", advice, name)
    for name in own:
        if name in ("me", *EFFECTS, *HANDLERS) and name != "reply":  # few nodes need that method
            raise _error(cls, f"declares {name}, which every node has", "rename the field", name)
        if name not in vars(cls):
            advice = "add one after the type, such as `= 0`, `= frozenset()` or `= None`"
            if "Const[" in str(cls.__annotations__[name]):
                advice = f"write `{name} = Const[...]()`, with `=` and parentheses"
            raise _error(cls, f"gives {name} no initial value", advice, name)
        default = vars(cls)[name]
        if _is_class_variable(cls, name):
            continue
        if isinstance(default, deque) and default.maxlen is not None:
            raise _error(cls, f"gives {name} a maxlen", "remove items with popleft()", name)
        if type(default) in (list, set, dict, deque) and not default:
            setattr(cls, name, dataclasses.field(default_factory=type(default)))
        elif over_sort := factory_over_sort(default):
            factory: Any = over_sort
            setattr(cls, name, dataclasses.field(default_factory=factory))
        elif _may_be_mutable(default):
            factory = CopyOf(default)
            setattr(cls, name, dataclasses.field(default_factory=factory))
        elif factory := _copy_of_object(default):
            setattr(cls, name, dataclasses.field(default_factory=factory))
    if "__init__" in vars(cls):
        raise _error(cls, "defines __init__()", INSTEAD_OF_INIT, "__init__")
    dataclasses.dataclass(cls)


class NodeTypes(NamedTuple):
    """The types of a node class. The last three are None if it does not declare them."""

    id: type[Sort]
    message: Any
    timer: Any
    request: Any
    output: Any


def overrides(cls: type[Any], method: str) -> bool:
    """Return whether a node class has its own version of a method of :class:`Node`."""
    return getattr(cls, method) is not getattr(Node, method)


def node_types(cls: type[Any]) -> NodeTypes:
    """Read the types of a node class from its base and its handlers. **Errors** BP150."""
    bases = (x for c in cls.__mro__ for x in vars(c).get("__orig_bases__", ()))
    ids, message, output = next(
        (get_args(x) for x in bases if typing.get_origin(x) is Node), (None, None, None)
    )
    if not (isinstance(ids, type) and issubclass(ids, Sort)) or issubclass(ids, SubsetOf):
        advice = (
            f"write `class Id(Sort): ...` and `class {cls.__name__}(Node[Id, Message, Output])`, "
            "with the types of the nodes, the messages and the outputs in that order"
        )
        raise _error(cls, "does not name the sort of its nodes", advice)
    for name, parameters in HANDLERS.items():
        code = getattr(unwrap(getattr(cls, name)), "__code__", None)
        if code is None or code.co_argcount != 1 + len(parameters):
            advice = f"write `def {name}({', '.join(('self', *parameters))})`, with types"
            raise _error(cls, f"has the wrong parameters for {name}()", advice, name)
    _refuse_uncalled_handlers(cls)
    timer, request = _input_type(cls, "on_timeout"), _unite_requests(cls)
    message = _with_records(message, received_types(cls))
    output = None if output is Any else _with_records(output, _added_outputs(cls))
    return NodeTypes(ids, message, timer, request, output)


def _with_records(declared: Any, kinds: Iterable[Any]) -> Any:
    """Add to a type the records among some types."""
    added = [x for x in kinds if adopt_record_class(x) and x not in alternatives(declared)]
    return union_of([declared, *added]) if added and declared not in (Any, object) else declared


def _variants_in(cls: type[Any]) -> list[type[Any]]:
    """Return the classes and mixins that a node adds to the first node class that it extends."""
    first = next(x for x in reversed(cls.__mro__) if Node in x.__bases__)
    return list(cls.__mro__[: cls.__mro__.index(first)])


def received_types(cls: type[Any]) -> Iterator[Any]:
    """Yield the messages in the annotations of a variant's ``on_message``."""
    for method in filter(None, (vars(x).get("on_message") for x in _variants_in(cls))):
        hints, _ = valid_hints_and_errors(method)
        for name in method.__code__.co_varnames[2:3]:
            yield from alternatives(hints.get(name))


def _unite_requests(cls: type[Any]) -> Any:
    """Return the type of a node's requests. In ``class Both(First, Second)``, it has those of both
    handlers, if the first passes requests on. A handler replaces the requests of the classes that
    its own class extends."""
    if (own := _input_type(cls, "on_request")) in (None, Any, object):
        return own
    owners = [x for x in cls.__mro__ if "on_request" in vars(x) and x is not Node]
    kinds = [own]
    for earlier, owner in pairwise(owners):
        methods = methods_in_class_body(earlier).values()
        if not any("on_request" in names_in(unwrap(x).__code__) for x in methods):
            break
        if not any(owner in x.__mro__[1:] for x in owners):
            method = unwrap(vars(owner)["on_request"])
            hints, _ = valid_hints_and_errors(method)
            kinds += (hints.get(name) for name in method.__code__.co_varnames[1:2])
    added = [x for x in kinds[1:] if x not in (None, Any, object)]
    return union_of([own, *added]) if added else own


def _added_outputs(cls: type[Any]) -> Iterator[Any]:
    """Yield the class of each value that a method of a variant constructs and outputs."""
    methods = (x for variant in _variants_in(cls) for x in methods_in_class_body(variant).values())
    for method in (x for x in methods if "output" in x.__code__.co_names):
        made: dict[str, list[ast.expr]] = {}  # the classes that each local is assigned
        given: list[str] = []
        for node in ast.walk(method_ast(method)):
            match node:
                case ast.Call(ast.Attribute(ast.Name(), "output"), [ast.Call(record)]):
                    yield resolve_expression(method, record)
                case ast.Call(ast.Attribute(ast.Name(), "output"), [ast.Name(name)]):
                    given.append(name)
                case ast.Assign([ast.Name(name)], ast.Call(record)):
                    made.setdefault(name, []).append(record)
                case _:
                    pass
        yield from (resolve_expression(method, x) for name in given for x in made.get(name, ()))


def _refuse_uncalled_handlers(cls: type[Any]) -> None:
    """Refuse a method that looks like a handler but is never called: the check would be vacuous."""
    called = {x for f in reachable_functions(cls) for x in names_in(f.__code__)}
    for name in dir(cls):
        if name.startswith("on_") and name not in (*HANDLERS, *called):
            if callable(getattr(cls, name)) and not may_be_called_back(cls, name, called):
                advice = f"rename it to {_guess_handler(cls, name)}, or call it from a handler"
                for record in _list_unreceived_records(cls, name)[:1]:
                    advice = (
                        f"call it from on_message(), with `| {record.__name__}` in the type of the "
                        "message, and pass the other messages to `super().on_message(...)`"
                    )
                raise _error(cls, f"has {name}(), which nothing calls", advice, name)


def _list_unreceived_records(cls: type[Any], name: str) -> list[Any]:
    """Return the records that a variant's method takes after a sender, and no other method does."""

    def list_hints(method: Any) -> list[Any]:
        hints = valid_hints_and_errors(method)[0] if isinstance(method, FunctionType) else {}
        return [x for hint in hints.values() for x in alternatives(hint)]

    others = (getattr(cls, x) for x in dir(cls) if x.startswith("on_") and x != name)
    known = [x for method in others for x in list_hints(method)]
    taken = list_hints(getattr(cls, name))[1:2] if _variants_in(cls) else []
    return [x for x in taken if dataclasses.is_dataclass(x) and x not in known]


def _guess_handler(cls: type[Any], name: str) -> str:
    """Return the inherited method with the closest name, preferring those with as many
    parameters."""
    inherited: dict[str, Any] = {
        x: getattr(y, x) for y in cls.__bases__ for x in dir(y) if x.startswith("on_")
    }
    inherited.pop(name, None)
    if any(isinstance(getattr(x, name[3:], None), FunctionType) for x in cls.__bases__):
        if name[3:] not in EFFECTS:
            return name[3:]  # as for `on_become_leader`

    def count_parameters(method: Any) -> int | None:
        return getattr(getattr(method, "__code__", None), "co_argcount", None)

    count = count_parameters(getattr(cls, name))
    fitting = [x for x, method in inherited.items() if count_parameters(method) == count]
    close = get_close_matches(name, [*inherited], 1, 0.8)
    return (close or get_close_matches(name, fitting or [*inherited], 1, 0))[0]


def may_be_called_back(cls: type[Any], name: str, called: set[str]) -> bool:
    """Whether a library's class calls a method, or ``getattr`` may find it by a computed name."""
    if "getattr" in called and not get_close_matches(name, HANDLERS, 1, 0.8):
        return True
    named = [x for hint in valid_hints_and_errors(cls)[0].values() for x in nested_types(hint)]
    named += [x for f in reachable_functions(cls) for x in named_objects(f)]
    classes = {x for x in named if isinstance(x, type)}
    return any(name in names_in(f.__code__) for x in classes for f in reachable_functions(x))


def _input_type(cls: type[Any], handler: str) -> Any:
    if not overrides(cls, handler):
        return None
    method = unwrap(getattr(cls, handler))
    name = method.__code__.co_varnames[1]
    if name not in (hints := written_hints_of(method)):
        advice = f"annotate `{name}` with a sort, an enumeration, a record or str"
        if handler == "on_timeout":
            advice = f"write `{name}: str`, or the type that set_timer() is given"
        raise _error(cls, f"gives the parameter of {handler}() no type", advice, handler)
    return hints[name]


def operation_types(cls: type[Any]) -> tuple[Any, Any] | None:
    """Return the sequential class that a node class names and the type of its results, or None.

    **Errors** BP150.
    """
    if (sequential := getattr(cls, "linearizable_as", None)) is None:
        return None
    hints = written_hints_of(sequential.apply) if hasattr(sequential, "apply") else {}
    is_dataclass = isinstance(sequential, type) and dataclasses.is_dataclass(sequential)
    if not is_dataclass or len(hints) != 2 or "return" not in hints:
        advice = "name a dataclass with `def apply(self, request: ...) -> ...`, with both types"
        raise _error(cls, "is not linearizable as a sequential class", advice, "linearizable_as")
    if not overrides(cls, "on_request"):
        raise _error(cls, "has no calls to linearize", "define on_request()", "linearizable_as")
    return sequential, hints["return"]


def durable_fields(cls: type[Any]) -> dict[str, Any]:
    """Return the types of the fields that survive a crash."""
    if "__durable__" not in vars(cls):
        written_hints_of(cls)  # reports an invalid annotation
        marked = typing.get_type_hints(cls, include_extras=True)
        cls.__durable__ = tuple(k for k, x in marked.items() if persistence(x)[1] == "durable")
    return {name: written_hints_of(cls)[name] for name in cls.__durable__}


def recovered(node: N) -> N:
    """Return what a crash leaves of a node: its durable fields, and defaults for the others."""
    kept = {name: copy.deepcopy(getattr(node, name)) for name in durable_fields(type(node))}
    return type(node)(node.me, **kept)
