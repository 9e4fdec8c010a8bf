"""TLA+ values as Python objects, which are equal when the values are equal.

Python also considers ``True`` equal to 1 and ``False`` equal to 0; :func:`values_equal` and
:func:`contains` do not.

| TLA+ | here |
|---|---|
| number, boolean, string | ``int``, ``bool``, ``str`` |
| set | ``frozenset``, or a :class:`~.sets.LazySet` that is equal to it |
| sequence, tuple: a function on 1..n | ``tuple`` |
| any other function, and so a record | :class:`Function` |
| model value | :class:`ModelValue` |
"""

from __future__ import annotations

import itertools
import math
import os
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ..errors import EvaluationError
from .work_budget import charge_work

__all__ = [
    "DeferredArgumentError",
    "Function",
    "LazyFunction",
    "ModelValue",
    "Value",
    "agree_on_boolean_versus_integer",
    "apply",
    "contains",
    "domain",
    "make_canonical_function",
    "show",
    "sort_values",
    "type_error",
    "values_equal",
]

Value = Any
"""A value of TLA+: its kind is known only where it is used."""


class ModelValue:
    """A value that is equal only to itself. ``number`` is its position in declaration order.

    As in TLC, a name such as ``A_1`` has the ``type`` A, and other names have None.
    """

    __slots__ = ("name", "number", "type")
    made: dict[str, ModelValue] = {}  # noqa: RUF012  # one for each name, in all modules
    numbered: set[str] = set()  # noqa: RUF012  # the names that the current model has declared
    numbers = itertools.count()

    def __init__(self, name: str, number: int) -> None:
        self.name = name
        self.number = number
        self.type = name[0] if len(name) > 2 and name[1] == "_" else None

    @classmethod
    def get_or_create(cls, name: str) -> ModelValue:
        if name not in cls.numbered:
            cls.numbered.add(name)
            cls.made.setdefault(name, ModelValue(name, 0)).number = next(cls.numbers)
        return cls.made[name]

    @classmethod
    def restart_numbering(cls) -> None:
        """Let the next model declare its own order, whatever was checked before it."""
        cls.numbered.clear()

    def __repr__(self) -> str:
        return self.name

    def __reduce__(self) -> tuple[Any, ...]:
        return (ModelValue.get_or_create, (self.name,))


NAMES = frozenset({str, ModelValue})
"""The classes whose values Python compares as TLA+ does."""


class Function(dict[Value, Value]):
    """A function whose domain is not 1..n. It is never modified after construction."""

    __slots__ = ("_hash",)
    _hash: int

    def __hash__(self) -> int:  # type: ignore[override]  # a dict has none; this one is frozen
        try:
            return self._hash
        except AttributeError:
            self._hash = hash(frozenset(self.items()))
            return self._hash

    def __repr__(self) -> str:
        return show(self)


class LazyFunction:
    """A function given by a rule, whose values are computed on demand and memoised."""

    __slots__ = ("_known", "_rule", "_whole", "domain")

    def __init__(self, domain: Any, rule: Callable[[Value], Value]) -> None:
        self.domain = domain
        self._rule = rule
        self._known: dict[Value, Value] = {}
        self._whole: Value = None

    def apply(self, argument: Value) -> Value:
        if contains(self._known, argument):
            return self._known[argument]
        if not contains(self.domain, argument):
            raise domain_error(self, argument)
        charge_work(1)
        found = self._rule(argument)
        self._known.setdefault(argument, found)
        return found

    def force(self) -> Value:
        if self._whole is None:
            self._whole = make_canonical_function(
                {x: self.apply(x) for x in sort_values(self.domain)}
            )
        return self._whole

    def __eq__(self, other: object) -> bool:
        return bool(self.force() == (other.force() if isinstance(other, LazyFunction) else other))

    def __hash__(self) -> int:
        return hash(self.force())

    def __repr__(self) -> str:
        return show(self.force())


class DeferredArgumentError:
    """An argument whose evaluation failed. Passing it on is fine; reading it raises the error."""

    def __init__(self, error: Exception) -> None:
        self.error = error

    def _raise_error(self, *_: object) -> Any:
        raise self.error

    __eq__ = __hash__ = __iter__ = __len__ = __contains__ = __lt__ = __le__ = __gt__ = __ge__ = (
        _raise_error
    )
    __getattr__ = _raise_error
    __add__ = __radd__ = __sub__ = __rsub__ = __or__ = __ror__ = __and__ = __bool__ = _raise_error


def agree_on_boolean_versus_integer(a: Value, b: Value) -> bool:
    """Given two values that Python considers equal, check that neither has TRUE for a 1."""
    if a is b or isinstance(a, (int, str)):
        return a.__class__ is b.__class__
    if a.__class__ is not b.__class__ or hasattr(a, "force"):
        a, b = (x.force() if getattr(x, "finite", hasattr(x, "force")) else x for x in (a, b))
    if isinstance(a, tuple):
        return all(map(agree_on_boolean_versus_integer, a, b))
    if isinstance(a, dict):
        for key, x in a.items():
            if not (x is b[key] or agree_on_boolean_versus_integer(x, b[key])):
                return False
            if not (key.__class__ is str or key.__class__ is ModelValue or contains(b, key)):
                return False
        return True
    return not isinstance(a, frozenset) or all(contains(b, x) for x in a)


def values_equal(a: Value, b: Value) -> bool:
    return bool(a == b) and agree_on_boolean_versus_integer(a, b)


class _TypeStrictKey:
    """A wrapper that looks a value up in a set or a dict without confusing TRUE with 1."""

    __slots__ = ("value",)

    def __init__(self, value: Value) -> None:
        self.value = value

    def __hash__(self) -> int:
        return hash(self.value)

    def __eq__(self, other: object) -> bool:
        return self.value is other or values_equal(self.value, other)


def contains(s: Any, x: Value) -> bool:
    """Whether a value is in a set, or among the keys of a dict."""
    if x not in s:
        return False
    kind = x.__class__
    if kind is str or kind is ModelValue or (kind is int and x > 1):
        return True
    return not isinstance(s, (frozenset, dict, set)) or _TypeStrictKey(x) in s


def make_canonical_function(entries: dict[Value, Value]) -> Value:
    """Build a function in its canonical form: a tuple if the domain is 1..n.

    >>> make_canonical_function({1: "a", 2: "b"})
    ('a', 'b')
    """
    size = len(entries)
    if not size:
        return ()
    if contains(entries, 1) and size in entries:
        try:
            return tuple([entries[i] for i in range(1, size + 1)])
        except KeyError:
            pass
    return Function(entries)


def apply(f: Value, argument: Value) -> Value:
    """Evaluate ``f[argument]``."""
    kind = f.__class__
    if kind is Function:
        if argument in f if argument.__class__ in NAMES else contains(f, argument):
            return f[argument]
        raise domain_error(f, argument)
    if kind is tuple:
        if argument.__class__ is int and 0 < argument <= len(f):
            return f[argument - 1]
        raise domain_error(f, argument)
    if kind is LazyFunction:
        return f.apply(argument)
    raise EvaluationError(
        f"{show(f)} is not a function, so it cannot be applied to {show(argument)}",
        "guard the expression so that it is only evaluated where there is a function",
    )


def type_error(value: Value, wanted: str) -> Exception:
    if isinstance(value, DeferredArgumentError):
        return value.error
    return EvaluationError(
        f"{show(value)} is not a {wanted}",
        "look at what each name can be here: numbers, truth values, sets, functions and strings do "
        "not mix",
    )


def domain_error(f: Value, argument: Value) -> EvaluationError:
    if isinstance(f, Function) and f == dict(os.environ):  # IOEnv, which may hold secrets
        return EvaluationError(
            f"the environment variable {show(argument)} is not set",
            f"set it, or test `{show(argument)} \\in DOMAIN IOEnv` first",
        )
    shown = show(f) if not isinstance(f, LazyFunction) else f"a function on {show(f.domain)}"
    return EvaluationError(
        f"{show(argument)} is not in the domain of {shown}",
        "guard the expression so that it is only evaluated for an argument in the domain",
    )


def domain(f: Value) -> Any:
    """Evaluate ``DOMAIN f``."""
    if f.__class__ is tuple:
        return frozenset(range(1, len(f) + 1))
    if f.__class__ is Function:
        return frozenset(f)
    if isinstance(f, LazyFunction):
        return f.domain
    raise EvaluationError(
        f"{show(f)} has no domain: it is not a function", "use DOMAIN of a function"
    )


# ------------------------------------------------------------------------------------- order
def sort_values(values: Iterable[Value]) -> list[Value]:
    """Sort values for display. Evaluation follows :mod:`.tlc_order` instead.

    Numbers are ordered by size, strings alphabetically and model values as declared. Sets and
    sequences are ordered by their number of elements first.
    """
    found = list(values)
    if all(x.__class__ is int for x in found):
        return sorted(found)
    return sorted(found, key=_sort_key)


def _sort_key(value: Value) -> tuple[Any, ...]:
    match value:
        case bool():
            return (0, value)
        case int():
            return (1, value)
        case str():
            return (2, value)
        case ModelValue():
            return (6, value.number)
        case tuple():
            return (4, len(value), *map(_sort_key, value))
        case Function():
            keys = sort_values(value)
            return (5, len(value), *map(_sort_key, keys), *[_sort_key(value[k]) for k in keys])
        case LazyFunction():
            return _sort_key(value.force())
        case _ if not getattr(value, "finite", True):
            return (3, math.inf, repr(value))
        case _:
            return (3, len(value), *map(_sort_key, sort_values(value)))


# ----------------------------------------------------------------------------------- showing
def show(value: Value) -> str:
    """Format a value as TLA+.

    >>> show(Function({"a": 1, "b": (True, frozenset({"x"}))}))
    '[a |-> 1, b |-> <<TRUE, {"x"}>>]'
    """
    match value:
        case bool():
            return "TRUE" if value else "FALSE"
        case int() | ModelValue():
            return str(value)
        case str():
            return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
        case tuple():
            return "<<" + ", ".join(map(show, value)) + ">>"
        case frozenset():
            return "{" + ", ".join(map(show, sort_values(value))) + "}"
        case Mapping():
            return _show_function(value)
        case _:
            return repr(value)


def _show_function(f: Mapping[Value, Value]) -> str:
    if all(isinstance(k, str) and k.isidentifier() for k in f):
        return "[" + ", ".join(f"{k} |-> {show(v)}" for k, v in f.items()) + "]"
    return "(" + " @@ ".join(f"{show(k)} :> {show(f[k])}" for k in _sorted_keys(f)) + ")"


def _sorted_keys(f: Mapping[Value, Value]) -> Iterator[Value]:
    return iter(sort_values(f))
