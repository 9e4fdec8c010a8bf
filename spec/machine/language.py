"""The language of abstract machines: a state is a class, and its variables are methods.

A machine has no messages. In each step, one server, ``me``, changes what is *observed* of it. All
else is *history*, which the machine computes. A decorator says which a method is:

=============  ===================================================================================
``observed``   a part of a server's state; the :class:`View` reads it from the node's fields
``variable``   a history variable; its body gives its value after a step, from ``self.before``
``recorded``   written once, in the first step after which a condition holds
``derived``    an abbreviation within one state
``parameter``  a choice that the machine leaves to the protocol, such as its quorums
=============  ===================================================================================

At first, each number is 0, each bool is False, and each optional value is None. Running this module
defines what a machine means, on a finished run. :mod:`ballotproof.model_check.induction.local`
reads the same text as formulas.

**Source** M. Abadi and L. Lamport, "The Existence of Refinement Mappings" (1991), for history
variables. A recorded value can be read before it is written, and is then a prophecy variable.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import Enum, auto
from functools import cache, wraps
from itertools import combinations
from typing import Annotated, Any, Self, TypeAlias, TypeVar, cast, get_type_hints

F = TypeVar("F", bound=Callable[..., Any])
T = TypeVar("T")

Term: TypeAlias = Annotated[int, "term"]
Position: TypeAlias = Annotated[int, "position"]
"""A place in a log, from 0. An *index* is a number of entries, so it is the position plus one."""

FARTHEST = 200
"""In plain Python, :func:`first` looks at this many numbers. No sampled run is longer."""


class Kind(Enum):
    """What a decorator has made of a function."""

    OBSERVED = auto()
    VARIABLE = auto()
    RECORDED = auto()
    DERIVED = auto()
    PARAMETER = auto()
    DOMAIN = auto()
    TAG = auto()
    RULE = auto()
    FACT = auto()
    PATTERN = auto()


@dataclass(frozen=True)
class Declaration:
    """``body`` is the function as it was written. ``when`` is the condition of a recorded one."""

    kind: Kind
    body: Callable[..., Any]
    when: Callable[..., bool] | None = None


def declaration_of(member: object) -> Declaration | None:
    """Return what a decorator of this module has declared, if one has."""
    found = getattr(member, "__dict__", {}).get("declaration")
    return found if isinstance(found, Declaration) else None


def members_of(machine: type[State], kind: Kind) -> dict[str, Callable[..., Any]]:
    """Return a machine's methods of one kind, in the order of the text."""
    every = {name: x for cls in reversed(machine.__mro__) for name, x in vars(cls).items()}
    return {k: x for k, x in every.items() if (d := declaration_of(x)) and d.kind is kind}


@dataclass(frozen=True)
class View:
    """A refinement mapping: it has a method for each observed function and each parameter.

    ``node`` and ``cluster`` are after a step, and ``history`` is before it. ``request`` is None
    unless the step takes one, and so are ``sender`` and ``message``. ``sent`` has what a handler
    sends before any loop without a formula. A parameter is read from a node in its initial state.
    """

    history: Any
    node: Any
    cluster: Any = None
    request: Any = None
    sender: Any = None
    message: Any = None
    sent: Any = ()


class State:
    """One state of a run. It adds itself to ``run``, whose first state has no step before it."""

    before: Self
    me: Any

    def __init__(self, run: list[Self], view: View, me: object = None) -> None:
        self.run, self.view, self.me = run, view, me
        self.known_values: dict[tuple[object, ...], Any] = {}
        self.before = run[-1] if run else self
        run.append(self)

    def collect(self, read: Callable[[Any], Iterable[T]]) -> set[T]:
        """Return all that a function finds in the views of a finished run."""
        known = self.run[0].known_values
        if (key := (read.__code__,)) not in known:
            known[key] = {x for state in self.run for x in read(state.view)}
        return cast("set[T]", known[key])

    def default_of(self, kind: Any) -> Any:
        """Return the value of a function of this type at first, or if it is never recorded."""
        return {int: 0, bool: False}.get(kind)


def _declare(
    kind: Kind,
    body: F,
    compute: Callable[..., Any] | None = None,
    when: Callable[..., bool] | None = None,
) -> F:
    """Declare a function. With ``compute``, a state remembers each of its values."""
    made: Any = body
    if compute is not None:

        @wraps(body)
        def look_up(state: State, *arguments: object) -> Any:
            if (key := (body, *arguments)) not in state.known_values:
                state.known_values[key] = compute(state, *arguments)
            return state.known_values[key]

        made = look_up
    made.declaration = Declaration(kind, body, when)
    return cast("F", made)


@cache
def _result_type(body: Callable[..., Any]) -> Any:
    return get_type_hints(body)["return"]


def observed(body: F) -> F:
    """Declare a function of a server, which only that server's steps change. It has no body."""

    def compute(state: State, server: object, *rest: object) -> Any:
        if state.before is state:
            return state.default_of(_result_type(body))
        if server == state.me:
            return getattr(state.view, body.__name__)(*rest)
        return getattr(state.before, body.__name__)(server, *rest)

    return _declare(Kind.OBSERVED, body, compute)


def variable(body: F) -> F:
    """Declare a history variable."""

    def compute(state: State, *arguments: object) -> Any:
        is_first = state.before is state
        return state.default_of(_result_type(body)) if is_first else body(state, *arguments)

    return _declare(Kind.VARIABLE, body, compute)


def recorded(when: Callable[..., bool]) -> Callable[[F], F]:
    """Declare a function that has the same values in all states: those of its body in the first
    state in which ``when`` holds of the arguments. From then on, ``when`` must stay true."""

    def decorate(body: F) -> F:
        def compute(state: State, *arguments: object) -> Any:
            initial = state.run[0]
            if state is not initial:
                return getattr(initial, body.__name__)(*arguments)
            found = next((x for x in state.run if when(x, *arguments)), initial)
            if found is initial:
                return state.default_of(_result_type(body))
            return body(found, *arguments)

        return _declare(Kind.RECORDED, body, compute, when)

    return decorate


def derived(body: F) -> F:
    """Declare a function of one state, which a formula names instead of repeating its body."""
    return _declare(Kind.DERIVED, body, body)


def parameter(body: F) -> F:
    """Declare a function that the view defines, and that no step changes. It has no body."""

    def compute(state: State, *arguments: object) -> Any:
        initial = state.run[0]
        source = initial.view if state is initial else initial
        return getattr(source, body.__name__)(*arguments)

    return _declare(Kind.PARAMETER, body, compute)


def domain(body: F) -> F:
    """Declare all values of a type, for ``all`` and ``any``. The body lists those of a run."""
    return _declare(Kind.DOMAIN, body)


def rule(body: F) -> F:
    """Declare a condition that every step must meet."""
    return _declare(Kind.RULE, body)


def fact(body: F) -> F:
    """Declare something that is always true, for ``prove`` to prove and use. The annotations say
    what it is about: ``(history, node)``, ``(history, sender, to, message)`` or
    ``(history, cluster)``. For an output, ``sender`` and ``to`` are the node that gave it."""
    return _declare(Kind.FACT, body)


def pattern(body: F) -> F:
    """Declare a guess about any values that have the types of its parameters after the history."""
    return _declare(Kind.PATTERN, body)


def list_subsets(values: Iterable[T]) -> list[frozenset[T]]:
    """Return all sets of these values, for a domain."""
    every = [*values]
    return [frozenset(x) for n in range(len(every) + 1) for x in combinations(every, n)]


def implies(premise: bool, conclusion: bool) -> bool:  # they are operands
    """Both operands are evaluated; write ``not a or b`` if ``b`` could raise an error."""
    return not premise or conclusion


# ----------------------------------------------- each of these is the whole body of a declaration
def last(count: int, holds: Callable[[int], bool]) -> int:
    """Return the index of the last of the first ``count`` positions that qualifies, or 0."""
    return next((j + 1 for j in reversed(range(count)) if holds(j)), 0)


def first(low: int, holds: Callable[[int], bool]) -> int:
    """Return the least number from ``low`` on that qualifies. If none does, any will do."""
    return next(filter(holds, range(low, low + FARTHEST)), low)


def some(values: Iterable[T], holds: Callable[[T], bool]) -> T:
    """Return a value that qualifies. If none does, any will do."""
    every = [*values]
    return next(filter(holds, every), every[0])


# ------------------------------------------------- these are true, and only guide the solver
def on(*_terms: object) -> bool:
    """In the ``if`` of a quantifier: instantiate it where all these terms occur (a trigger)."""
    return True


def mention(*_terms: object) -> bool:
    """Make these terms occur."""
    return True


def tagged(_kind: object, _value: object) -> bool:
    """Try this value in each quantifier over its kind, such as ``Position``, without a trigger."""
    return True


def tag(body: F) -> F:
    """Declare a predicate that is true of everything, so that a lemma can have it as a trigger."""
    return _declare(Kind.TAG, body, lambda *_: True)
