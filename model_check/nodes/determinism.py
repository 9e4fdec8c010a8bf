"""Check that a handler is a function of its node and its input, as a table of it presumes.

The front end guarantees that of the code that it accepts. Other code is read for the clock and for
random sources, run under several orders of its sets, and watched for changes to global values.
"""

from __future__ import annotations

import ast
import dataclasses
import dis
import inspect
import random
import sys
from collections import deque
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, nullcontext
from types import CodeType, FunctionType
from typing import Any

from ...spec.lang.callees import is_user_function, named_objects, names_in
from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span, SpecError
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.nodes.draws import delay_calls
from ...spec.lang.source import class_span, method_ast, span_of
from .effects import Call, Effects, Fields
from .iteration_orders import Orders
from .values import Values, is_immutable, record_field_names

__all__ = ["DeterminismChecks", "DictOrderMatters", "PythonChecks", "find_functions"]

OUTSIDE = {
    "time": "the clock",
    "random": "a random source",
    "_random": "a random source",
    "secrets": "a random source",
    "uuid": "a random source",
    **dict.fromkeys(("os", "posix", "nt", "io", "_io", "pathlib"), "the operating system"),
    **dict.fromkeys(("socket", "_socket", "subprocess", "threading"), "the operating system"),
}
"""What the functions and classes of these modules read."""
CLOCKS = frozenset({"now", "utcnow", "today"})
ADVICE = {
    "the clock": "write `max_drift_percent = 10` and `now: int = 0`, and read `self.now`",
    "a random source": "draw only the delay in a call of set_timer(), or let a request carry it",
}
REPEAT_FIRST, REPEAT_EVERY = 64, 61
"""The first calls, and a sample of the later ones, are repeated."""


class DictOrderMatters(Exception):
    """The code observes the order of a dict, so the tables have to be made again with it."""


def find_functions(*classes: type[Any]) -> list[FunctionType]:
    """Return the user's methods of some classes, and the functions and methods that they name."""
    return [x for x in _find_code(*classes) if inspect.isfunction(x)]


def _find_code(*classes: type[Any]) -> list[Any]:
    work: list[Any] = list(classes)
    seen = set(map(id, work))
    for item in work:  # the list grows during iteration
        for x in _members(item) if isinstance(item, type) else named_objects(item):
            x = inspect.unwrap(x) if callable(x) and not isinstance(x, type) else x  # noqa: PLW2901
            x = x if is_user_function(x) or isinstance(x, type) else type(x)  # noqa: PLW2901
            if id(x) not in seen and (is_user_function(x) or isinstance(x, type)):
                seen.add(id(x))
                work.append(x)
    return work


def _members(cls: type[Any]) -> Iterator[Any]:
    """Yield the user's methods of a class, and the classes of its fields' defaults."""
    for base in cls.__mro__:
        for member in list(vars(base).values()):
            inner = getattr(member, "fget", None) or getattr(member, "__func__", member)
            if is_user_function(inner):
                yield inner
    for field in getattr(cls, "__dataclass_fields__", {}).values():
        yield from (getattr(field.default_factory, "value", field.default_factory), field.default)


class DeterminismChecks:
    """The checks for code that the front end has accepted, which needs none."""

    are_properties_pure = True

    def __init__(self, node_class: type[Any], values: Values) -> None:
        self.node_class, self.values = node_class, values  # the role of the latest call
        self._errors: dict[str, SpecError] = {}

    def applying(self) -> AbstractContextManager[object]:
        """Return the context in which handlers and predicates have to be called."""
        return nullcontext()

    def run_handler(self, call: Call, handler: str, fields: Fields) -> list[Effects]:
        """Return the effects of a call. **Errors** SpecError, DictOrderMatters."""
        return call()

    def run_predicate(self, call: Callable[[], bool], method: Callable[..., Any]) -> bool:
        """Return the value of a property. **Errors** SpecError, DictOrderMatters."""
        return call()

    def number_fields(self, fields: Mapping[str, Any], handler: str) -> dict[str, int]:
        """Return the numbers of the fields that a call has touched. **Errors** SpecError."""
        number = self.values.number
        return {name: number(value) for name, value in fields.items()}

    def check_outside_state(self) -> None:
        """**Errors** SpecError if some call has changed a value outside its node."""

    def error(self, problem: str, advice: str, at: Span | None) -> SpecError:
        if problem not in self._errors:
            cls = self.node_class
            self._errors[problem] = Diagnostic.NODE_CLASS.error(
                at or class_span(cls), cls=cls.__name__, problem=problem, advice=advice
            )
        return self._errors[problem]

    def _span(self, handler: str) -> Span | None:
        return (
            span_of(getattr(self.node_class, handler))
            if hasattr(self.node_class, handler)
            else None
        )

    def changing_result_error(self, handler: str) -> SpecError:
        problem = f"gives different results in two calls of {handler}() with equal nodes and inputs"
        return self.error(problem, "keep all that it depends on in fields", self._span(handler))

    def undeclared_field_error(self, handler: str, name: str) -> SpecError:
        problem = f"assigns self.{name} in {handler}(), but declares no such field"
        return self.error(problem, f"add `{name}: ... = ...` to the class", self._span(handler))

    def changed_message_error(self, handler: str) -> SpecError:
        problem = f"changes a value in {handler}() after it has sent it or given it as an output"
        return self.error(problem, "send a copy, such as `list(self.log)`", self._span(handler))


class PythonChecks(DeterminismChecks):
    """The checks for any Python. **Errors** SpecError if it names the clock or the like."""

    are_properties_pure = False

    def __init__(self, cluster: type[Any], values: Values) -> None:
        super().__init__(roles_of(cluster)[0], values)
        self._functions = find_functions(*roles_of(cluster), cluster)
        self._orders = Orders(permutes_dicts=not values.ordered_dicts)
        self._unordered = Values()
        self._calls = 0
        later = (f for f in self._functions if f.__name__ not in ("__init__", "__post_init__"))
        self._assigned = {x for f in later for x in _assigned(f.__code__, "STORE_ATTR")}
        self._global_parts: dict[int, object] = {}
        self._unordered.visit = lambda part: self._global_parts.update({id(part): part})
        self._globals: dict[int, tuple[Any, Any, FunctionType]] = {}
        classes = [x for x in _find_code(*roles_of(cluster), cluster) if isinstance(x, type)]
        variables = {(c, x) for c in classes for x in _list_class_variables(c)}
        self._attributes: dict[tuple[type, str], tuple[Any, FunctionType]] = {}
        for function in self._functions:
            self._refuse_outside_sources(function)
            names = {x for x in names_in(function.__code__) if not x.startswith("__")}
            places = [x for x in variables if x[1] in names]
            shared = [getattr(*x) for x in places]
            self._attributes |= {x: (getattr(*x), function) for x in places}
            for value in (*named_objects(function), *(function.__defaults__ or ()), *shared):
                if isinstance(value, Iterator):
                    problem = f"uses an iterator in {function.__name__}() that is not in a field"
                    raise self.error(problem, "count in a field of the node", span_of(function))
                if id(value) not in self._globals and _holds_state(value):
                    self._globals[id(value)] = value, self._snapshot(value), function
        self._unordered.visit = None

    def _refuse_outside_sources(self, function: FunctionType) -> None:
        names = set(names_in(function.__code__))
        for x in named_objects(function):
            source = OUTSIDE.get(module := _module_of(x))
            if module == "datetime" and names & CLOCKS:
                source = "the clock"
            elif x is input or ((x is id or x is hash) and function.__name__ != "__hash__"):
                source = "a value that differs between processes"
            elif module in ("random", "_random") and _draws_only_delays(function):
                continue
            if source is not None:
                name = getattr(x, "__name__", type(x).__name__)
                advice = ADVICE.get(source, "keep all that it depends on in fields")
                problem = f"reads {source} through `{name}` in {function.__name__}()"
                raise self.error(problem, advice, _place_of_name(function, name))
        for name in _assigned(function.__code__, "STORE_GLOBAL"):
            problem = f"assigns the global `{name}` in {function.__name__}()"
            raise self.error(problem, "make it a field", _place_of_name(function, name))

    def _snapshot(self, value: Any) -> Any:
        try:
            return self._unordered.pack(value)
        except (TypeError, RecursionError):  # it cannot be copied, as a lock or a file
            return None

    def applying(self) -> AbstractContextManager[object]:
        with ExitStack() as stack:
            if logging := sys.modules.get("logging"):  # the calls are not those of a behaviour
                stack.callback(logging.disable, logging.root.manager.disable)
                logging.disable()
            stack.enter_context(self._orders.controlling(self._functions))
            return stack.pop_all()

    def check_outside_state(self) -> None:
        for (cls, name), (before, function) in self._attributes.items():
            if getattr(cls, name) is not before:
                problem = f"assigns {cls.__name__}.{name}, which is not in a field of the node"
                raise self.error(problem, "make it a field", span_of(function))
        for value, before, function in self._globals.values():
            if self._snapshot(value) != before:
                problem = f"changes a {type(value).__name__} that is not in a field of the node"
                raise self.error(problem, "make it a field", span_of(function))

    def run_handler(self, call: Call, handler: str, fields: Fields) -> list[Effects]:
        orders = self._orders
        orders.met_dict = False
        orders.largest = 0
        found = list(first := call())
        self._calls += 1
        if self._calls <= REPEAT_FIRST or self._calls % REPEAT_EVERY == 0:
            self.check_outside_state()
            if self._outline(call(), fields) != self._outline(first, fields):
                raise self.changing_result_error(handler)
        for _ in orders.further_turns() if orders.largest else ():
            if (other := call()) != first:
                if self._outline(other, fields) != self._outline(first, fields):
                    error = self._order_error(getattr(self.node_class, handler))
                    orders.turn = 0
                    return [Effects(error=error)]  # it counts only if this state is reachable
                # A dict was filled from a set, which can happen in any order.
                found += [x for x in other if x not in found and x.error is None]
        return found

    def run_predicate(self, call: Callable[[], bool], method: Callable[..., Any]) -> bool:
        self._orders.met_dict = False
        self._orders.largest = 0
        first = bool(call())
        for _ in self._orders.further_turns():
            if bool(call()) != first:
                raise self._order_error(method)
        return first

    def _outline(self, outcomes: list[Effects], fields: Fields) -> set[Any]:
        """Return the effects of a call without the order of dicts and the identity of errors."""

        def unordered(number: int) -> Any:
            ordered = self.values.ordered_dicts
            return self._unordered.pack(self.values.copy(number)) if ordered else number

        return {
            (
                x.error is None,
                frozenset((i, unordered(v)) for i, v in x.writes)
                - {(i, unordered(fields[i])) for i, _ in x.writes if self.values.ordered_dicts},
                x.timers,
                x.delays,
                x.reply < 0 or (unordered(x.reply),),
                frozenset(map(unordered, x.outputs)),
                frozenset((source, to, unordered(v)) for source, to, v in x.sends),
            )
            for x in outcomes
        }

    def _order_error(self, method: Callable[..., Any]) -> SpecError:
        if self._orders.met_dict:
            raise DictOrderMatters
        problem = f"depends on the order of a set in {method.__name__}(), which Python leaves open"
        advice = "sort the elements first; for nodes, declare `class Id(TotalOrder)`"
        return self.error(problem, advice, span_of(method))

    def number_fields(self, fields: Mapping[str, Any], handler: str) -> dict[str, int]:
        values, met = self.values, list[object]()
        values.visit = met.append
        try:
            numbers = {name: values.number(value) for name, value in fields.items()}
        except (TypeError, RecursionError):
            problem = f"stores a value in {handler}() that cannot be copied"
            raise self.error(problem, "store plain data", self._span(handler)) from None
        finally:
            values.visit = None
        if met and len({*map(id, met)} - self._global_parts.keys()) < len(met):
            self._refuse_sharing(met, handler)
        return numbers

    def _refuse_sharing(self, met: list[object], handler: str) -> None:
        """The tables give each place its own copy, and a host does not. That makes no difference
        only for an object whose fields nothing assigns."""
        for part in (x for x in met if id(x) in self._global_parts or sum(x is y for y in met) > 1):
            cls: Any = type(part)
            is_object = hasattr(part, "__dict__") and not isinstance(part, Collection)
            names = record_field_names(cls) or (vars(part) if is_object else None)
            if names is None or not self._assigned.isdisjoint(names):
                problem = (
                    f"leaves one {cls.__name__} in two places after {handler}(), so that a "
                    "change of one would change both"
                )
                raise self.error(problem, "store a copy, such as `list(x)`", self._span(handler))


def _list_class_variables(cls: type) -> Iterator[str]:
    """Yield the names under which a class of the user's has data."""
    for base in cls.__mro__:
        if base.__module__.partition(".")[0] not in sys.stdlib_module_names:
            for name in vars(base):
                value = inspect.getattr_static(cls, name)
                if not (callable(value) or hasattr(type(value), "__get__")):
                    yield name


def _draws_only_delays(function: FunctionType) -> bool:
    """Whether each random value of a function becomes a timer's delay, which the model ignores."""
    try:
        tree = method_ast(function)
    except SpecError:
        return False
    ignored = {x for call in delay_calls(tree) for x in ast.walk(call)}
    others = (x for x in ast.walk(tree) if isinstance(x, ast.Name) and x not in ignored)
    values = (function.__globals__.get(x.id) for x in others)
    return not any(x is random or _module_of(x) in ("random", "_random") for x in values)


def _module_of(x: Any) -> str:
    """Return the module that defines a function or class, or the class of any other object."""
    owner = getattr(x, "__self__", None)
    if owner is not None and not inspect.ismodule(owner):
        return type(owner).__module__
    return getattr(x if callable(x) else type(x), "__module__", None) or ""


def _holds_state(value: Any) -> bool:
    if isinstance(value, list | set | dict | deque | bytearray):
        return True
    is_own = dataclasses.is_dataclass(value) or any(map(is_user_function, _members(type(value))))
    return is_own and not callable(value) and not is_immutable(value)


def _assigned(code: CodeType, operation: str) -> Iterator[str]:
    yield from (x.argval for x in dis.get_instructions(code) if x.opname == operation)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _assigned(constant, operation)


def _place_of_name(function: FunctionType, name: str) -> Span | None:
    for x in dis.get_instructions(function):
        if x.argval == name and x.positions and (line := x.positions.lineno):
            _, last, first, end = x.positions
            return Span(function.__code__.co_filename, line, first or 0, last or line, end or 0)
    return span_of(function)
