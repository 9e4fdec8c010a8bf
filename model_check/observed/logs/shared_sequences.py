"""Structure sharing for sequences that grow with a log, such as a server's replicated log.

Appending to a tuple copies it, and a helper that looks for the latest configuration reads all of
it, so n entries would cost O(n²). A :class:`SharedSequence` is a prefix of an append-only list,
which it shares with the sequences that it was derived from. The list also caches, for each prefix,
the result of each helper that folds a sequence (:func:`make_incremental_fold`).
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import wraps
from itertools import islice
from typing import Any

from ....spec.lang.execute import DomainSource
from ....spec.lang.source import method_ast

__all__ = [
    "SharedSequence",
    "appended_elements",
    "make_incremental_fold",
    "to_shared_sequence_if_long",
]

SHORT = 16
"""Sequences up to this length stay tuples."""

FOLDS: dict[str, Callable[..., Any]] = {f.__name__: f for f in (max, min, sum, any, all)}


@dataclass(slots=True)
class _SequenceBuffer:
    """The append-only list behind shared sequences. ``folded[helper][n]`` is the helper's result
    for the first n items, in a tuple that is empty if no item contributes."""

    items: list[Any]
    folded: dict[object, list[tuple[Any, ...]]] = field(default_factory=dict)
    hashes: dict[int, int] = field(default_factory=dict)

    def copy_prefix(self, length: int) -> _SequenceBuffer:
        return _SequenceBuffer(
            self.items[:length], {f: x[: length + 1] for f, x in self.folded.items()}
        )


class SharedSequence(tuple[Any, ...]):  # a tuple can have no slots of its own
    """A prefix of a shared buffer that behaves like a tuple in every way a specification can
    observe.

    **Cost** O(1) to take a prefix and to append, unless something else was appended there before.
    """

    stock: _SequenceBuffer
    length: int

    @classmethod
    def from_buffer_prefix(cls, stock: _SequenceBuffer, length: int) -> SharedSequence:
        row = cls()
        row.stock, row.length = stock, length
        return row

    def __len__(self) -> int:
        return self.length

    def __iter__(self) -> Iterator[Any]:
        return islice(self.stock.items, self.length)

    def __getitem__(self, at: Any) -> Any:
        if not isinstance(at, slice):
            if not -self.length <= at < self.length:
                raise IndexError(at)
            return self.stock.items[at % self.length]
        places = range(self.length)[at]
        if places.start == 0 and places.step == 1:
            return SharedSequence.from_buffer_prefix(self.stock, len(places))
        return tuple(map(self.stock.items.__getitem__, places))

    def __add__(self, more: tuple[Any, ...]) -> SharedSequence:
        tuple.__add__((), more)  # raises the TypeError of a tuple
        stock, new = self.stock, list(more)
        there = stock.items[self.length : self.length + len(new)]
        if there != new[: len(there)]:
            stock, there = stock.copy_prefix(self.length), []
        stock.items += new[len(there) :]
        return SharedSequence.from_buffer_prefix(stock, self.length + len(new))

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, tuple) or len(other) != self.length:
            return False
        return (isinstance(other, SharedSequence) and other.stock is self.stock) or [*self] == [
            *other
        ]

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        hashes = self.stock.hashes
        if self.length not in hashes:
            hashes[self.length] = hash(tuple(self))
        return hashes[self.length]

    def __radd__(self, before: tuple[Any, ...]) -> tuple[Any, ...]:
        return (*before, *self)


def _make_method_delegating_to_tuple(name: str) -> Callable[..., Any]:
    method = getattr(tuple, name)
    return lambda *given: method(*(tuple(x) if isinstance(x, SharedSequence) else x for x in given))


for _name in ("contains", "repr", "lt", "le", "gt", "ge", "mul", "rmul"):
    setattr(SharedSequence, f"__{_name}__", _make_method_delegating_to_tuple(f"__{_name}__"))
for _name in ("count", "index"):
    setattr(SharedSequence, _name, _make_method_delegating_to_tuple(_name))


def to_shared_sequence_if_long(new: Any, old: Any) -> Any:
    """Return the sequence that replaces ``old``, as a shared sequence if it is long."""
    if type(new) is not tuple or len(new) <= SHORT:
        return new
    if isinstance(old, SharedSequence) and old == new[: len(old)]:
        return old + new[len(old) :]
    return SharedSequence.from_buffer_prefix(_SequenceBuffer(list(new)), len(new))


def appended_elements(old: tuple[Any, ...], new: tuple[Any, ...]) -> tuple[Any, ...]:
    """Return the elements of ``new`` after ``old``; all of them unless one is a prefix of the
    other."""
    return new[len(old) :] if new[: len(old)] == old[: len(new)] else new


# --------------------------------------------------------------------------------------- folds
def make_incremental_fold(helper: Callable[..., Any]) -> Callable[..., Any] | None:
    """Return a version of a helper that visits each element of a shared sequence only once.

    Return None unless the helper only folds its one parameter, as in ``return max(... for i in
    range(len(log)) if ...log[i]...)``. The terms are evaluated in a state without fields. If that
    fails, they depend on the state or raise an error, and the original helper is used from then on.
    """
    if helper.__code__.co_argcount != 2 or FOLDS.keys().isdisjoint(helper.__code__.co_names):
        return None
    if len(inspect.signature(helper).parameters) != 2:
        return None
    name = helper.__code__.co_varnames[1]
    shadowed = {*helper.__globals__, *helper.__code__.co_freevars}
    match [x for x in method_ast(helper).body if not _is_docstring(x)]:
        case [ast.Return(ast.Call(ast.Name(called), [ast.GeneratorExp() as terms], keywords))] if (
            called in FOLDS
            and shadowed.isdisjoint((called, "range", "len"))
            and all(x.arg == "default" and isinstance(x.value, ast.Constant) for x in keywords)
            and (one := _specialise_terms_to_one_index(terms, name)) is not None
        ):
            fold, term = FOLDS[called], DomainSource((), one)
        case _:
            return None
    stateless = True

    @wraps(helper)
    def incremental_helper(state: Any, /, *given: Any, **named: Any) -> Any:
        nonlocal stateless
        if not (stateless and given and isinstance(row := given[0], SharedSequence)):
            return helper(state, *given, **named)
        known = row.stock.folded.setdefault(helper, [()])
        try:
            for at in range(len(known) - 1, len(row)):
                new = term.evaluate(helper, object.__new__(type(state)), {name: row, "__at__": at})
                known.append((fold([*known[-1], *new]),) if new else known[-1])
        except Exception:
            stateless = False
        if not stateless:
            return helper(state, row)
        return known[len(row)][0] if known[len(row)] else helper(state, ())

    return incremental_helper


def _is_docstring(statement: ast.stmt) -> bool:
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)


def _specialise_terms_to_one_index(terms: ast.GeneratorExp, row: str) -> ast.expr | None:
    """Return the terms for index ``__at__`` of a sequence; None if they read another index."""
    first, *others = terms.generators
    inside = [x for part in (terms.elt, *first.ifs, *others) for x in ast.walk(part)]
    names = [x for x in inside if isinstance(x, ast.Name)]
    uses = sum(x.id == row for x in names)
    index, domain = ast.unparse(first.target), ast.unparse(first.iter)
    own = sum(isinstance(x, ast.Subscript) and ast.unparse(x) == f"{row}[{index}]" for x in inside)
    hidden = any(x.id == index and isinstance(x.ctx, ast.Store) for x in names)
    hidden |= any(isinstance(x, ast.arg) and x.arg == index for x in inside)
    if domain == row and not uses:
        place = f"{row}[__at__],"
    elif domain == f"range(len({row}))" and uses == own and not hidden:
        place = "__at__,"
    else:
        return None
    only = ast.comprehension(first.target, ast.parse(place, mode="eval").body, first.ifs, 0)
    return ast.ListComp(terms.elt, [only, *others])
