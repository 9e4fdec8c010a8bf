"""Lazy sets, which are not enumerated: ``Nat``, ``SUBSET S``, ``[S -> T]``, ``Seq(S)``.

Each can test membership without enumeration, and is equal to the frozenset of its elements.
"""

from __future__ import annotations

import itertools
import math
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any, ClassVar

from ..errors import EvaluationError
from .comparability import (
    IncomparableValuesError,
    are_all_in_their_sets,
    equal,
    has_kind_of_set_elements,
    has_mixed_kinds,
    is_element,
    is_subset,
    maps_all_keys_into_set,
    require_distinguishable_elements,
    require_one_kind,
)
from .tlc_order import in_tlc_order
from .values import (
    DeferredArgumentError,
    Function,
    LazyFunction,
    Value,
    apply,
    contains,
    domain,
    make_canonical_function,
    show,
    type_error,
    values_equal,
)
from .work_budget import charge_work, check_budget_before_long_work

__all__ = [
    "BOOLEAN",
    "MANY",
    "Filtered",
    "Functions",
    "GeneratedSet",
    "Integers",
    "Interval",
    "LazySet",
    "Products",
    "Records",
    "Sequences",
    "Strings",
    "Subsets",
    "Union",
    "find_infinite_set",
    "interval",
    "is_finite",
    "require_countable",
]  # fmt: skip


BOOLEAN = frozenset({True, False})
MOST_KEPT = 4096
MOST_LISTED = 1 << 31
"""A larger set is never listed: no memory would hold it."""
LONGEST_EAGER_INTERVAL = 1_000_000
MANY = 1000
"""Iterating over a set with more elements than this counts as expensive work."""


class LazySet:
    """The base class of lazy sets. ``finite`` is true if the elements can be enumerated."""

    __slots__ = ("_all",)
    _all: frozenset[Value]
    finite: bool = True
    infinite_was_hashed: ClassVar[bool] = False
    """While this is false no state has an infinite set, so none has to be searched for one."""

    def __iter__(self) -> Iterator[Value]:
        return iter(self.force())

    def __contains__(self, x: object) -> bool:
        return is_element(x, self.force())

    def force(self) -> frozenset[Value]:
        """Enumerate the set into a frozenset. **Errors** EvaluationError if it is infinite."""
        try:
            return self._all
        except AttributeError:
            if not self.finite:
                _require_constituents_are_sets(self)
                raise EvaluationError(
                    f"the elements of {self!r} cannot be listed: it is infinite",
                    "choose from a finite set, or replace the set in the configuration, as in "
                    "`Nat <- 0..3`",
                ) from None
            if self.size_bound() > MOST_LISTED:
                advice = "only test membership in it, or choose smaller constants"
                raise EvaluationError(f"{self!r} has too many elements to list", advice) from None
            elements = frozenset(iter(self))
            require_one_kind(elements)
            self._all = elements
            return self._all

    def __len__(self) -> int:
        return len(self.force())

    def size_bound(self) -> int:
        """Return an upper bound on the size of a finite set, without enumerating it."""
        try:
            return len(self)
        except OverflowError:
            return sys.maxsize

    def __bool__(self) -> bool:
        return not self.finite or next(iter(self), self) is not self

    def __eq__(self, other: object) -> bool:
        if self is other:
            return True
        if not isinstance(other, frozenset | LazySet):
            return NotImplemented
        if self.finite and _is_enumerable(other):
            return self.force() == force_set(other)
        if self.finite or _is_enumerable(other):
            return is_finite(other if self.finite else self)
        if (answer := _decide_equality(self, other)) is None:
            raise _undecidable_error(f"{self!r} = {other!r}")
        return answer

    def __hash__(self) -> int:
        if self.finite:
            return hash(self.force())
        if not _is_certainly_infinite(self):  # like Seq({}), it may equal a set with another hash
            raise _undecidable_error(f"whether {self!r} equals another set")
        LazySet.infinite_was_hashed = True
        return 0  # equal ones can be written in many ways, so each is compared with all others

    def __or__(self, other: Any) -> Any:
        if all(
            not isinstance(x, LazySet) or (x.finite and x.size_bound() < 200) for x in (self, other)
        ):
            listed = self.force() | force_set(other)
            if not has_mixed_kinds(listed):
                return listed
        return Union(self, other)

    def __ror__(self, other: Any) -> Any:
        return self | other

    def __sub__(self, other: Any) -> Any:
        if not self.finite:
            removed = other if _is_enumerable(other) else None
            return Filtered(self, lambda x: not is_element(x, other), removed)
        return frozenset(x for x in self if not is_element(x, other))

    def __rsub__(self, other: Any) -> Any:
        return frozenset(x for x in other if x not in self)

    def __le__(self, other: Any) -> bool:
        if self.finite:
            return is_subset(self, other)
        if _is_enumerable(other):
            return is_finite(self)
        if isinstance(self, Integers) and isinstance(other, Integers):
            return _is_certain_subset(self, other)
        if _is_certain_subset(self, other):
            return True
        raise _undecidable_error(f"{self!r} \\subseteq {other!r}")

    def __ge__(self, other: Any) -> bool:
        return is_subset(other, self)


class NonSetOperand(LazySet):
    """Stands for the 3 in ``SUBSET 3`` or ``[a : 3]``. As in TLC, only its use is an error."""

    __slots__ = ("value",)
    finite = False

    def __init__(self, value: Value) -> None:
        self.value = value

    def __contains__(self, x: object) -> bool:
        raise type_error(self.value, "set")

    def __repr__(self) -> str:
        return show(self.value)


def _wrap_non_set_to_defer_error(s: Value) -> Any:
    return s if isinstance(s, (frozenset, LazySet)) else NonSetOperand(s)


def _require_constituents_are_sets(s: Any) -> None:
    """Check that a set is built from sets. **Errors** EvaluationError."""
    if isinstance(s, NonSetOperand):
        raise type_error(s.value, "set")
    for component in _constituent_sets(s).values():
        _require_constituents_are_sets(component)


def _is_enumerable(s: Any) -> bool:
    return not isinstance(s, LazySet) or s.finite


def _undecidable_error(question: str) -> EvaluationError:
    return EvaluationError(
        f"{question} cannot be decided, since the elements cannot be listed",
        "use a finite set, or replace the set in the configuration, as in `Nat <- 0..3`",
    )


def find_infinite_set(value: Value) -> LazySet | None:
    """Return a set inside a value whose elements cannot be listed; None if there is none."""
    if isinstance(value, LazySet) and not value.finite:
        return value
    if isinstance(value, LazySet | LazyFunction):
        value = value.force()
    if not isinstance(value, dict | tuple | frozenset):
        return None
    parts: Iterable[Value] = value.items() if isinstance(value, dict) else value
    return next((found for x in parts if (found := find_infinite_set(x)) is not None), None)


def is_finite(s: Any) -> bool:
    """Whether a set is finite. One that cannot be enumerated may still be finite, so this raises
    EvaluationError when in doubt."""
    if not _is_enumerable(s) and not _is_certainly_infinite(s):
        raise _undecidable_error(f"IsFiniteSet({s!r})")
    return _is_enumerable(s)


def require_countable(s: Any) -> None:
    """Check that the size of a set is defined: its elements, or those of the sets that it is built
    from, are certainly different. **Errors** EvaluationError."""
    if s.__class__ is frozenset:
        require_distinguishable_elements(s)
    elif LazySet.infinite_was_hashed:
        for component in _constituent_sets(s).values():
            if component.__class__ is not frozenset or find_infinite_set(component) is not None:
                require_countable(component)


def _constituent_sets(s: LazySet) -> dict[object, Any]:
    match s:
        case Subsets() | Sequences():
            return {"of": s.of}
        case Functions():
            return {"domain": s.domain, "range": s.range}
        case Records():
            return {name: of for name, of in s.fields.items()}  # noqa: C416  # widens the key type
        case Products():
            return dict(enumerate(s.parts, 1))
        case _:
            return {}


def _is_certainly_infinite(s: Any) -> bool:
    """Whether a set is certainly infinite."""
    if _is_enumerable(s):
        return False
    _require_constituents_are_sets(s)
    if isinstance(s, Filtered):
        return s.removed is not None and _is_certainly_infinite(s.of)
    if isinstance(s, Union):
        return _is_certainly_infinite(s.left) or _is_certainly_infinite(s.right)
    if isinstance(s, Functions) and _is_enumerable(s.range) and len(s.range) < 2:
        return False
    return all(
        bool(x) if _is_enumerable(x) else _is_certainly_infinite(x)
        for x in _constituent_sets(s).values()
    )


def _decide_equality(a: Any, b: Any) -> bool | None:
    """Whether two sets are equal; None if the way in which they are built does not decide it."""
    if _is_enumerable(a) and _is_enumerable(b):
        try:
            return equal(a, b)
        except IncomparableValuesError:
            return None
    if _is_certainly_equal(a, b):
        return True
    if not all(_is_enumerable(s) or _is_certainly_infinite(s) for s in (a, b)):
        return None
    if _is_enumerable(a) or _is_enumerable(b):
        return False
    if isinstance(a, Filtered | Union) or isinstance(b, Filtered | Union):
        return None
    (shape, mine), (other_shape, theirs) = _shape_and_factors(a), _shape_and_factors(b)
    if shape != other_shape:
        return False
    if not (same_keys := _decide_equality(frozenset(mine), frozenset(theirs))):
        return same_keys
    answers = {_decide_equality(x, theirs[key]) for key, x in mine.items()}
    return False if False in answers else None if None in answers else True


def _shape_and_factors(s: LazySet) -> tuple[object, dict[object, Any]]:
    """Describe an infinite set so that ``[1..2 -> Nat]`` and ``Nat \\X Nat`` look the same."""
    if isinstance(s, Functions) and _is_enumerable(s.domain):
        return Products, dict.fromkeys(s.domain, s.range)
    factors = _constituent_sets(s)
    return Products if isinstance(s, Records) else type(s) if factors else repr(s), factors


def _is_certainly_equal(a: Any, b: Any) -> bool:
    """Whether two sets are certainly equal, because they are built in the same way."""
    if a is b or (_is_enumerable(a) and _is_enumerable(b)):
        return a is b or values_equal(a, b)
    if type(a) is not type(b):
        return False
    if isinstance(a, Filtered):
        known = a.removed is not None and b.removed is not None
        return (
            known and _is_certainly_equal(a.of, b.of) and _is_certainly_equal(a.removed, b.removed)
        )
    if isinstance(a, Union):
        return _is_certainly_equal(a.left, b.left) and _is_certainly_equal(a.right, b.right)
    mine, theirs = _constituent_sets(a), _constituent_sets(b)
    if not mine:
        return repr(a) == repr(b)
    return mine.keys() == theirs.keys() and all(
        _is_certainly_equal(x, theirs[k]) for k, x in mine.items()
    )


def _is_certain_subset(a: LazySet, b: LazySet) -> bool:
    """Whether ``a`` is certainly a subset of ``b``, where neither can be enumerated."""
    if isinstance(a, Integers) and isinstance(b, Integers):
        return b.low <= a.low and (a.name != "Real" or b.name == "Real")
    return _is_certainly_equal(a, b) or (isinstance(a, Filtered) and _is_certain_subset(a.of, b))


def force_set(s: Any) -> frozenset[Value]:
    return s.force() if isinstance(s, LazySet) else s


class Integers(LazySet):
    """The set ``Int``, or ``Nat`` if ``low`` is 0. Also ``Real``: no value is a fraction."""

    __slots__ = ("low", "name")
    finite = False

    def __init__(self, name: str, low: float) -> None:
        self.name = name
        self.low = low

    def __contains__(self, x: Value) -> bool:
        return has_kind_of_set_elements(x, int, self) and bool(x >= self.low)

    def __repr__(self) -> str:
        return self.name


class Strings(LazySet):
    finite = False
    __slots__ = ()

    def __contains__(self, x: object) -> bool:
        return has_kind_of_set_elements(x, str, self)

    def __repr__(self) -> str:
        return "STRING"


class GeneratedSet(LazySet):
    """A set whose elements are generated one by one. If it is small, they are cached from the
    second iteration on."""

    __slots__ = ("_made", "_seen")
    is_ordered = True
    _seen: bool
    _made: tuple[Value, ...]

    def generate(self) -> Iterator[Value]:
        """Yield the elements in order."""
        raise NotImplementedError

    def __iter__(self) -> Iterator[Value]:
        try:
            charge_work(len(self._made))
            return iter(self._made)
        except AttributeError:
            pass
        size = self.size_bound()
        if size > MANY:
            check_budget_before_long_work()
        if size > MOST_KEPT or not hasattr(self, "_seen"):
            self._seen = True
            return self.generate_with_budget()
        self._made = tuple(self.generate())
        return iter(self._made)

    def generate_with_budget(self) -> Iterator[Value]:
        for x in self.generate():
            charge_work(1)
            yield x


def _size_power_or_overflow(base: int, exponent: int) -> int:
    """Compute the size of a set. **Errors** OverflowError, before that would take long."""
    if base > 1 and exponent >= sys.maxsize.bit_length():
        raise OverflowError("the set has too many elements to count")
    return int(base**exponent)


class Interval(GeneratedSet):
    """``low..high``, if it is too long to be listed in advance."""

    __slots__ = ("numbers",)

    def __init__(self, numbers: range) -> None:
        self.numbers = numbers

    def __contains__(self, x: object) -> bool:
        return has_kind_of_set_elements(x, int, self) and x in self.numbers

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Interval):
            return self.numbers == other.numbers
        return super().__eq__(other)

    __hash__ = LazySet.__hash__

    def generate(self) -> Iterator[Value]:
        return iter(self.numbers)

    def __len__(self) -> int:
        return len(self.numbers)

    def __repr__(self) -> str:
        return f"{self.numbers[0]}..{self.numbers[-1]}"


class Subsets(GeneratedSet):
    """``SUBSET of``"""

    __slots__ = ("finite", "of")

    def __init__(self, of: Any) -> None:
        self.of = _wrap_non_set_to_defer_error(of)
        self.finite = _is_enumerable(self.of)

    def __contains__(self, x: object) -> bool:
        if not isinstance(x, frozenset | LazySet):
            raise IncomparableValuesError(
                f"{show(x)} is in {self!r}"
            )  # as in TLC, even for a model value
        return x <= self.of if isinstance(x, LazySet) else is_subset(x, self.of)

    def generate(self) -> Iterator[Value]:
        items = tuple(in_tlc_order(self.of))
        for size in range(len(items) + 1):
            yield from map(frozenset, itertools.combinations(items, size))

    def __len__(self) -> int:
        return _size_power_or_overflow(2, len(self.of))

    def __le__(self, other: Any) -> bool:
        if isinstance(other, Subsets):
            return self.of in other
        return super().__le__(other)

    def __repr__(self) -> str:
        return f"SUBSET {show(self.of)}"


def _is_function(x: Value, of: LazySet) -> bool:
    """Whether a candidate for a set of functions is one. As in TLC, each entry needs a value."""
    if isinstance(x, LazyFunction) and _is_enumerable(x.domain):
        x.force()
    return has_kind_of_set_elements(x, dict, of)


class Functions(GeneratedSet):
    """``[domain -> range]``"""

    __slots__ = ("domain", "finite", "range")

    def __init__(self, domain: Any, range_: Any) -> None:
        self.domain = _wrap_non_set_to_defer_error(domain)
        self.range = _wrap_non_set_to_defer_error(range_)
        if (
            isinstance(domain, frozenset)
            and not domain
            and not isinstance(range_, DeferredArgumentError)
        ):
            self.range = domain  # the only function is the empty one
        self.finite = _is_enumerable(self.domain) and _is_enumerable(self.range)

    def __contains__(self, x: Value) -> bool:
        if not _is_function(x, self) or not equal(keys := domain(x), self.domain):
            return False
        return maps_all_keys_into_set(partial(apply, x), keys, self.range)

    def generate(self) -> Iterator[Value]:
        keys, values = tuple(in_tlc_order(self.domain)), in_tlc_order(self.range)
        for chosen in itertools.product(values, repeat=len(keys)):
            yield make_canonical_function(dict(zip(keys, chosen, strict=True)))

    def __len__(self) -> int:
        return _size_power_or_overflow(len(self.range), len(self.domain))

    def __repr__(self) -> str:
        return f"[{show(self.domain)} -> {show(self.range)}]"


class Records(GeneratedSet):
    """``[a : S, b : T]``"""

    __slots__ = ("fields", "finite")

    def __init__(self, fields: Mapping[str, Any]) -> None:
        self.fields = {name: _wrap_non_set_to_defer_error(of) for name, of in fields.items()}
        self.finite = all(map(_is_enumerable, self.fields.values()))

    def __contains__(self, x: Value) -> bool:
        if not _is_function(x, self) or not equal(domain(x), frozenset(self.fields)):
            return False
        return are_all_in_their_sets((apply(x, name), of) for name, of in self.fields.items())

    def generate(self) -> Iterator[Value]:
        names = in_tlc_order(frozenset(self.fields))
        for chosen in itertools.product(*[in_tlc_order(self.fields[name]) for name in names]):
            made = Function(self.fields)  # shown in the order in which they were written
            made.update(zip(names, chosen, strict=True))
            yield made

    def __len__(self) -> int:
        return math.prod(map(len, self.fields.values()))

    def __repr__(self) -> str:
        return "[" + ", ".join(f"{n} : {show(of)}" for n, of in self.fields.items()) + "]"


class Products(GeneratedSet):
    """``S \\X T``"""

    __slots__ = ("finite", "parts")

    def __init__(self, *parts: Any) -> None:
        self.parts = tuple(map(_wrap_non_set_to_defer_error, parts))
        self.finite = all(map(_is_enumerable, self.parts))

    def __contains__(self, x: Value) -> bool:
        if not _is_function(x, self) or not equal(domain(x), domain(self.parts)):
            return False
        return are_all_in_their_sets((apply(x, i), of) for i, of in enumerate(self.parts, 1))

    def generate(self) -> Iterator[Value]:
        return itertools.product(*map(in_tlc_order, self.parts))

    def __len__(self) -> int:
        return math.prod(map(len, self.parts))

    def __repr__(self) -> str:
        return " \\X ".join(map(show, self.parts))


class Sequences(LazySet):
    """``Seq(of)``"""

    __slots__ = ("of",)
    finite = False

    def __init__(self, of: Any) -> None:
        self.of = _wrap_non_set_to_defer_error(of)

    def __contains__(self, x: Value) -> bool:
        if isinstance(x, LazyFunction):
            x = x.force()
        if isinstance(x, tuple):
            return are_all_in_their_sets((v, self.of) for v in x)
        return has_kind_of_set_elements(x, dict, self) and equal(domain(x), interval(1, len(x)))

    def __repr__(self) -> str:
        return f"Seq({show(self.of)})"


class Union(LazySet):
    """The union of two sets, at least one of which is infinite or very large."""

    __slots__ = ("finite", "left", "right")

    def __init__(self, left: Any, right: Any) -> None:
        self.left, self.right = left, right
        self.finite = all(not isinstance(x, LazySet) or x.finite for x in (left, right))

    def __contains__(self, x: object) -> bool:
        try:
            if is_element(x, self.left):
                return True
        except IncomparableValuesError:
            if not is_element(x, self.right):
                raise
        return is_element(x, self.right)

    def size_bound(self) -> int:
        return sum(
            x.size_bound() if isinstance(x, LazySet) else len(x) for x in (self.left, self.right)
        )

    def __iter__(self) -> Iterator[Value]:
        yield from self.left
        yield from (x for x in self.right if not contains(self.left, x))

    def __repr__(self) -> str:
        return f"({show(self.left)} \\cup {show(self.right)})"


class Filtered(LazySet):
    """The elements of an infinite set that satisfy a predicate. ``removed`` is set if the predicate
    only removes a finite set."""

    __slots__ = ("of", "removed", "where")
    finite = False

    def __init__(self, of: Any, where: Callable[[Value], bool], removed: Any = None) -> None:
        self.of, self.where, self.removed = of, where, removed

    def __contains__(self, x: object) -> bool:
        return x in self.of and self.where(x)

    def __iter__(self) -> Iterator[Value]:
        return (x for x in self.of if self.where(x))

    def __repr__(self) -> str:
        return f"{{x \\in {show(self.of)} : ...}}"


def interval(low: int, high: int) -> Any:
    """Compute ``low..high``."""
    if low.__class__ is not int or high.__class__ is not int:
        raise EvaluationError(f"{show(low)}..{show(high)} is not a range of numbers", "use numbers")
    if high - low > LONGEST_EAGER_INTERVAL:
        return Interval(range(low, high + 1))
    charge_work(max(high - low, 0) // 8)
    return frozenset(range(low, high + 1))
