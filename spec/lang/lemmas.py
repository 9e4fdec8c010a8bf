"""The decorator ``@lemma``, with which an author states the argument for a protocol's safety."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from types import FunctionType
from typing import Any, NamedTuple, TypeAlias, TypeVar, overload

from .diagnostics import Diagnostic
from .method_roles import with_role
from .protocol import Protocol, methods_of
from .source import called_from

__all__ = ["lemma"]

F = TypeVar("F", bound=Callable[..., Any])
Citations: TypeAlias = Sequence[Callable[..., bool] | str]


class Justification(NamedTuple):
    """Why a lemma holds. If it ``is_derived``, it follows from others within one state; otherwise
    every step preserves it. ``induction`` is the lambda that computes the key of its induction."""

    cites: tuple[str, ...]
    is_derived: bool
    induction: Callable[..., object] | None


@overload
def lemma(f: F, /) -> F: ...
@overload
def lemma(*, uses: Citations = ...) -> Callable[[F], F]: ...
@overload
def lemma(
    *, follows_from: Citations = ..., induction: Callable[..., object] = ...
) -> Callable[[F], F]: ...
def lemma(
    f: F | None = None,
    /,
    *,
    uses: Citations | None = None,
    follows_from: Citations | None = None,
    induction: Callable[..., object] | None = None,
) -> F | Callable[[F], F]:
    """Declare an invariant that helps to prove the protocol's properties. ``prove`` checks a class
    with lemmas as it is written, and needs no ``PROOFS``.

    A plain lemma holds initially, and every step preserves it. ``uses`` names the lemmas that
    matter most for that. A lemma with ``follows_from`` is a consequence of others within one state.
    Both take methods or their names, and the solver looks for any that they leave out.

    With ``induction=lambda m: m.ballot``, a lemma ``all(... for m in ...)`` follows within one
    state, and may assume itself for lower ballots. The lambda's parameters name variables of that
    ``all``. It returns an int, an element of a ``TotalOrder``, or a tuple or ordered record of
    those.
    """
    is_derived = follows_from is not None or induction is not None
    if f is not None and not callable(f):
        raise _misuse("has an argument without a keyword", "write `@lemma(uses=[other_lemma])`")
    if uses is not None and is_derived:
        raise _misuse(
            "has `uses`, which is for steps, but follows within one state",
            "name those lemmas in `follows_from`",
        )
    if induction is not None and getattr(induction, "__name__", "") != "<lambda>":
        raise _misuse(
            "has an `induction` that is not a lambda", "write `induction=lambda m: m.ballot`"
        )
    cites = (*_names_in("uses", uses), *_names_in("follows_from", follows_from))

    def mark(f: F) -> F:
        result = with_role("invariant", f)
        vars(result)["__lemma__"] = Justification(cites, is_derived, induction)
        return result

    return mark if f is None else mark(f)


def lemmas_of(protocol: type[Protocol]) -> dict[str, Justification]:
    """Return the justification of each ``@lemma`` of a class, base class first."""
    methods = methods_of(protocol, "invariant").items()
    return {name: vars(x)["__lemma__"] for name, x in methods if "__lemma__" in vars(x)}


def _names_in(keyword: str, cited: object) -> list[str]:
    if cited is None:
        return []
    if isinstance(cited, list | tuple) and all(isinstance(x, str | FunctionType) for x in cited):
        return [x if isinstance(x, str) else x.__name__ for x in cited]
    raise _misuse(
        f"has a `{keyword}` that is not a list of lemmas",
        f'write `{keyword}=[earlier_lemma, "later_lemma"]`',
    )


def _misuse(problem: str, fix: str) -> Exception:
    return Diagnostic.LEMMA.error(called_from(), problem=problem, fix=fix)
