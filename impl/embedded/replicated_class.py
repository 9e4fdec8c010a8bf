"""The user's class: its commands and queries, and how its instances and calls are encoded.

The class stays an ordinary class. The decorators only mark methods, so it can be used and tested
without replication, and plain Python defines what each command means.
"""

from __future__ import annotations

import decimal
import inspect
import sys
import time
import typing
from collections.abc import Callable, Iterator
from contextlib import suppress
from contextvars import Context, copy_context
from dataclasses import dataclass, field
from random import Random
from types import FunctionType
from typing import Any, Generic, TypeVar

from msgspec import Struct

from .codec import (
    FULL,
    Codec,
    EncodedAttribute,
    Format,
    ValueEncoder,
    encode_scalar_tuple,
    find_unencodable_base_class,
    is_record_or_enum_class,
    read_instance_attributes,
)
from .errors import EncodingError, IncompatibleClass, InvalidClass
from .nondeterminism import list_nondeterminism
from .outside_values import list_outside_values
from .source_analysis import (
    compute_code_fingerprint,
    compute_deep_fingerprint,
)
from .unsaved_state import check_class_attributes, check_command_writes, is_constant

__all__ = [
    "EncodedState",
    "LoggedMethodCall",
    "ReplicatedClass",
    "ReplicatedMethod",
    "command",
    "query",
]

T = TypeVar("T")
F = TypeVar("F", bound=Callable[..., Any])

MARK = "__ballotproof_kind__"


def command(method: F) -> F:
    """Mark a method that changes the object. Every replica runs it, in the same order, so it must
    depend only on the object and its arguments."""
    return _mark_as_command_or_query(method, "command")


def query(method: F) -> F:
    """Mark a method that only reads the object. It runs on one replica, and is not logged."""
    return _mark_as_command_or_query(method, "query")


def _mark_as_command_or_query(method: F, kind: str) -> F:
    if not inspect.isfunction(method):
        raise InvalidClass(f"@{kind} marks an ordinary method, not a {type(method).__name__}")
    suspends = inspect.CO_COROUTINE | inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR
    if method.__code__.co_flags & suspends:
        raise InvalidClass(
            f"{method.__qualname__}: a {kind} runs in one step, so it cannot be async or yield"
        )
    setattr(method, MARK, kind)
    return typing.cast("F", method)


class LoggedMethodCall(Struct, frozen=True, array_like=True, tag=0):
    """A command in the log. The fingerprints identify the caller's version of its code, and
    ``parameters`` names the positional arguments. ``time`` and ``seed`` are for
    :mod:`.command_context`. Earlier releases lack some of the last four fields."""

    name: str
    fingerprint: int
    arguments: bytes
    keywords: bytes = b""
    parameters: str | None = None
    deep_fingerprint: int = 0
    time: float = 0.0
    seed: int = 0


class EncodedState(Struct, frozen=True, array_like=True):
    """An instance. ``declared`` lists the attributes that its class defined at the time."""

    attributes: dict[str, EncodedAttribute]
    declared: list[str]

    @property
    def size_bytes(self) -> int:
        return sum(len(x.data) for x in self.attributes.values())


@dataclass(slots=True)
class ReplicatedMethod:
    """A command or a query. ``title`` is its name in messages, such as ``Counter.add``."""

    name: str
    title: str
    function: Callable[..., Any]
    is_command: bool
    fingerprint: int
    deep_fingerprint: int = 0
    accepted: set[tuple[object, ...]] = field(default_factory=set)
    parameters: list[inspect.Parameter] = field(init=False)
    prefixes: list[str] = field(init=False)
    """At index n, the names of the first n positional parameters."""
    positional_calls: dict[int, str] = field(default_factory=dict)
    """The same, for the numbers of arguments that are known to make a whole call."""

    def __post_init__(self) -> None:
        self.parameters = list(inspect.signature(self.function).parameters.values())[1:]
        names = [x.name for x in self.parameters if x.kind < x.VAR_POSITIONAL]
        self.prefixes = [" ".join(names[:n]) for n in range(len(names) + 1)]

    def name_arguments(self, count: int) -> str:
        return self.prefixes[count if count < len(self.prefixes) else -1]

    def has_changed_since(self, call: LoggedMethodCall) -> bool:
        """Return whether the call was made with other source text."""
        if call.deep_fingerprint:
            return self.deep_fingerprint not in (0, call.deep_fingerprint)
        return len({0, call.fingerprint, self.fingerprint}) == 3

    def bind_by_name(
        self, names: list[str], arguments: tuple[Any, ...], keywords: dict[str, Any]
    ) -> tuple[tuple[Any, ...], dict[str, Any]]:
        """Adapt a call that was made with other parameters. **Errors** TypeError."""
        known = {x.name for x in self.parameters if x.kind not in (x.VAR_POSITIONAL, x.VAR_KEYWORD)}
        if missing := set(names) - known:
            raise TypeError(f"{self.title}: there is no parameter {min(missing)!r}")
        if len(arguments) > len(names):
            raise TypeError(f"{self.title}: the parameters before the * have changed")
        values = dict(zip(names, arguments, strict=True))
        leading = [
            values.pop(x.name, x.default) for x in self.parameters if x.kind is x.POSITIONAL_ONLY
        ]
        if any(x is inspect.Parameter.empty for x in leading):
            raise TypeError(f"{self.title}: a positional-only argument is missing")
        return tuple(leading), values | keywords

    def check_arguments(self, arguments: tuple[Any, ...], keywords: dict[str, Any]) -> None:
        """Check that the arguments fit the parameters. **Errors** TypeError."""
        if not keywords and len(arguments) in self.positional_calls:
            return
        shape = (len(arguments), *keywords)
        if shape not in self.accepted:
            try:
                inspect.signature(self.function).bind(None, *arguments, **keywords)
            except TypeError as error:
                raise TypeError(f"{self.title}: {error}") from None
            if len(self.accepted) < 100:
                self.accepted.add(shape)
                if not keywords:
                    self.positional_calls[len(arguments)] = self.name_arguments(len(arguments))


class ReplicatedClass(Generic[T]):
    """A validated class. **Errors** InvalidClass."""

    def __init__(self, kind: type[T]) -> None:
        if not isinstance(typing.cast("object", kind), type):
            raise InvalidClass(f"pass the class {type(kind).__name__}, not an instance of it")
        self.kind, self.name = kind, kind.__name__
        if base := find_unencodable_base_class(typing.cast("Any", kind)):
            raise InvalidClass(
                f"{self.name} extends {base.__name__}, whose contents no snapshot would save; keep "
                f"the {base.__name__} in an attribute"
            )
        self._context, self._decimal_context = copy_context(), decimal.getcontext().copy()
        self.clock: Callable[[], float] = time.time
        self.draw_bits = Random().getrandbits
        """The sources of each call's time and seed, which a simulation replaces."""
        self.codec = Codec(_find_record_classes(kind))
        self._shared: dict[str, EncodedAttribute] = {}
        self.methods = {x.name: x for x in self._find_commands_and_queries()}
        self._by_function = {x.function: x for x in self.methods.values()}
        self._defaults = self._find_attribute_defaults()
        try:
            inspect.signature(kind).bind()
        except TypeError as error:
            raise InvalidClass(f"{self.name}() must work without arguments: {error}") from None
        self._declared = sorted(read_instance_attributes(self.create_instance()))
        instances = self.create_instance(), self.create_instance()
        try:
            first, second = map(self.encode_state, instances)
        except EncodingError as error:
            raise InvalidClass(f"{self.name}: {error}") from None
        for name, value in first.attributes.items():
            if second.attributes.get(name) != value:
                raise InvalidClass(
                    f"{self.name}.{name} starts with a different value each time, so the replicas "
                    "would differ; set it with a command"
                )
        one, other = map(read_instance_attributes, instances)
        self.initial_values = {name: self.codec.encode(x) for name, x in one.items()}
        if self._find_mutable_objects(one) & self._find_mutable_objects(other):
            self._shared = first.attributes
        commands = [name for name, x in self.methods.items() if x.is_command]
        self.warnings = [
            message
            for name in commands
            for message in check_command_writes(kind, name, self.methods, self._declared)
        ]
        """Notes on global objects that commands change and no method reads, such as metrics."""
        sets = [name for name, x in one.items() if isinstance(x, set | frozenset)]
        for name in commands:
            for cause in list_nondeterminism(kind, name, self.codec.classes.values(), sets):
                raise InvalidClass(cause)
        for cause in list_outside_values(kind, commands, self.codec.classes.values(), one):
            raise InvalidClass(cause)
        if not commands:
            raise InvalidClass(f"{self.name} has no command; mark a method with @command")

    def _find_mutable_objects(self, attributes: dict[str, Any]) -> set[int]:
        encoder = ValueEncoder(self.codec)
        with suppress(OverflowError):
            for value in attributes.values():
                encoder.encode_value(value, 0)
        return set(encoder.shared)

    def create_context(self) -> Context:
        """Return the context variables as they were when the class was loaded. Methods run in
        these, so that no result depends on the thread, or on the task that woke the replica."""
        context = self._context.copy()
        context.run(decimal.setcontext, self._decimal_context.copy())
        return context

    def _find_commands_and_queries(self) -> Iterator[ReplicatedMethod]:
        for name in dir(self.kind):
            members = [vars(base)[name] for base in self.kind.__mro__ if name in vars(base)]
            marks = [getattr(getattr(x, "__func__", x), MARK, None) for x in members]
            mark, title = next(filter(None, marks), None), f"{self.name}.{name}"
            if mark not in ("command", "query"):
                continue
            _mark_as_command_or_query(
                members[0], mark
            )  # validates an override, which inherits the mark
            if mark == "query":
                yield ReplicatedMethod(name, title, members[0], False, 0)
            else:
                yield ReplicatedMethod(
                    name,
                    title,
                    members[0],
                    True,
                    compute_code_fingerprint(self.kind, name),
                    compute_deep_fingerprint(self.kind, name, records=self.codec.classes.values()),
                )

    def _find_attribute_defaults(self) -> dict[str, object]:
        """Return the annotated class attributes, which are initial values of the state."""
        defaults: dict[str, object] = {}
        for base in reversed(self.kind.__mro__[:-1]):
            annotations = _read_annotations(base)
            check_class_attributes(base, annotations, self.kind)
            for name, value in vars(base).items():
                if (
                    name.startswith("__")
                    or is_constant(name, annotations)
                    or hasattr(value, "__get__")
                ):
                    continue
                if name in annotations or name in defaults:
                    defaults[name] = value
        return defaults

    def find_method(self, function: Callable[..., Any]) -> ReplicatedMethod:
        """Return the method that a caller names as ``Class.method``. **Errors** InvalidClass."""
        if (found := self._by_function.get(function)) is not None:
            return found
        name = getattr(function, "__name__", "")
        if any(vars(base).get(name) is function for base in self.kind.__mro__):
            if name in self.methods:  # the caller names the method of a base class
                return self.methods[name]
            raise InvalidClass(f"mark {self.name}.{name} with @command or @query")
        titles = ", ".join(x.title for x in self.methods.values())
        raise InvalidClass(f"the first argument must be one of {titles}, not {function!r}")

    # -------------------------------------------------------------------------------- state
    def create_instance(self) -> T:
        instance = self.create_context().run(self.kind)
        present = read_instance_attributes(instance)
        for name, value in self._defaults.items():
            if name not in present:
                object.__setattr__(instance, name, value)
        if self._shared:  # the constructor uses a global container, which commands must not change
            self._restore_attributes(instance, self._shared)
        return instance

    def read_state(self, instance: T, form: Format) -> dict[str, Any]:
        """Return the attributes of an instance, except those that the format omits."""
        attributes = read_instance_attributes(instance)
        for name in form.omitted.get("", ()):
            with suppress(EncodingError, KeyError):
                if self.codec.encode(attributes[name]) == self.initial_values[name]:
                    del attributes[name]
        return attributes

    def encode_state(self, instance: T, form: Format = FULL) -> EncodedState:
        """Encode all attributes of an instance. **Errors** EncodingError."""
        attributes = self.read_state(instance, form)
        declared = {*self._declared, *(n for n in attributes if hasattr(self.kind, n))}
        if form.omitted:
            declared -= read_instance_attributes(instance).keys() - attributes.keys()
        return EncodedState(self.codec.encode_attributes(attributes, form), sorted(declared))

    def decode_state(self, state: EncodedState, blank: T | None = None) -> T:
        """Give the stored attributes to ``blank``, or to a new instance. Those that the class has
        gained since keep their initial values. **Errors** IncompatibleClass."""
        instance = self.create_instance() if blank is None else blank
        for name in state.declared:
            if name not in state.attributes:  # a command has deleted it
                with suppress(AttributeError):
                    object.__delattr__(instance, name)
            elif not hasattr(instance, name):
                raise IncompatibleClass(
                    f"attribute {self.name}.{name} is stored, but no longer defined"
                )
        self._restore_attributes(instance, state.attributes)
        return instance

    def _restore_attributes(self, instance: T, stored: dict[str, EncodedAttribute]) -> None:
        for name, value in self.create_context().run(self.codec.decode_attributes, stored).items():
            member = inspect.getattr_static(self.kind, name, None)
            if isinstance(member, property | FunctionType) and name not in self._declared:
                raise IncompatibleClass(
                    f"attribute {self.name}.{name} is stored, but is now a {type(member).__name__}"
                )
            if isinstance(instance, Struct):
                setattr(instance, name, value)
            elif inspect.ismemberdescriptor(member) or not hasattr(instance, "__dict__"):
                object.__setattr__(instance, name, value)
            else:  # a descriptor must not convert the stored value again
                vars(instance)[name] = value

    # -------------------------------------------------------------------------------- calls
    def encode_call(
        self,
        method: ReplicatedMethod,
        arguments: tuple[Any, ...],
        keywords: dict[str, Any],
        form: Format = FULL,
    ) -> LoggedMethodCall:
        """Encode a command. **Errors** EncodingError, also if it could not be decoded again: such a
        command would stop every replica."""
        names = None if keywords else method.positional_calls.get(len(arguments))
        now, seed = self.clock(), self.draw_bits(63)
        if names is not None and (data := encode_scalar_tuple(arguments)):
            return LoggedMethodCall(
                method.name,
                method.fingerprint,
                data,
                b"",
                names,
                method.deep_fingerprint,
                now,
                seed,
            )
        encode = self.codec.encode
        try:
            call = LoggedMethodCall(
                method.name,
                method.fingerprint,
                encode(arguments, form),
                encode(keywords, form) if keywords else b"",
                method.name_arguments(len(arguments)),
                method.deep_fingerprint,
                now,
                seed,
            )
            self.create_context().run(self.decode_call, call)
        except Exception as error:
            raise EncodingError(f"{method.title} was not called: {error}") from None
        return call

    def decode_call(
        self, call: LoggedMethodCall
    ) -> tuple[ReplicatedMethod, tuple[Any, ...], dict[str, Any]]:
        """Return the method and the arguments of a logged command. **Errors** IncompatibleClass."""
        method = self.methods.get(call.name)
        if method is None or not method.is_command:
            raise IncompatibleClass(f"{self.name}.{call.name} is in the log, but is not a command")
        arguments = self.codec.decode(call.arguments)
        if not call.keywords and method.positional_calls.get(len(arguments), 0) == call.parameters:
            return method, arguments, {}
        keywords = self.codec.decode(call.keywords) if call.keywords else {}
        try:
            if (names := call.parameters) is not None and names != method.name_arguments(
                len(arguments)
            ):
                arguments, keywords = method.bind_by_name(names.split(), arguments, keywords)
            method.check_arguments(arguments, keywords)
        except TypeError as error:
            raise IncompatibleClass(f"a call in the log does not fit {error}") from None
        return method, arguments, keywords


def _read_annotations(owner: object) -> dict[str, Any]:
    try:
        return dict(inspect.get_annotations(typing.cast("Any", owner)))
    except (NameError, TypeError):
        return {}


def _find_record_classes(kind: type) -> list[type]:
    """List the record classes that the annotations of a class name, directly or through other such
    classes, followed by those that their modules define or import."""
    found: list[type] = []
    owners, modules = [kind], list[str]()

    def visit(x: object) -> None:
        if isinstance(x, type) and is_record_or_enum_class(x) and x not in found:
            found.append(x)
            owners.append(x)
        for part in (*typing.get_args(x), *filter(None, [typing.get_origin(x)])):
            visit(part)

    for owner in owners:
        for base in owner.__mro__[:-1]:
            modules.append(base.__module__)
            for member in (base, *vars(base).values()):
                if isinstance(member, type) and member is not base:
                    visit(member)
                elif member is base or inspect.isfunction(member):
                    hints = _read_annotations(member)
                    with suppress(Exception):  # names that exist only for a type checker
                        hints = typing.get_type_hints(member)
                    for hint in hints.values():
                        visit(hint)
    own = [m for m in dict.fromkeys(modules) if m.partition(".")[0] not in sys.stdlib_module_names]
    for module in filter(None, map(sys.modules.get, own)):
        found += [x for x in vars(module).values() if is_record_or_enum_class(x)]
    return found
