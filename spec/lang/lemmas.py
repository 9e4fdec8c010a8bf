"""The decorator ``@lemma``, with which an author states the argument for a protocol's safety."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from types import FunctionType
from typing import Any, NamedTuple, TypeAlias, TypeVar, overload

from .diagnostics import Diagnostic
from .method_roles import with_role
from .protocol import Protocol, methods_of
from .source import called_from

__all__ = ["Citations", "lemma"]

F = TypeVar("F", bound=Callable[..., Any])
Cited: TypeAlias = Sequence[Callable[..., bool] | str]
Cases: TypeAlias = Callable[..., Sequence[bool]]
Witness: TypeAlias = Callable[..., Mapping[str, object]]

EXAMPLES = {
    "induction": "lambda m: m.ballot",
    "cases": "lambda m: [m.ballot == 0, m.ballot > 0]",
    "witness": 'lambda m: {"b": m.ballot}',
}


class Justification(NamedTuple):
    """Why a lemma holds. If it ``is_derived``, it follows from others within one state; otherwise
    every step preserves it. The other fields are the lambdas of its decorator."""

    cites: tuple[str, ...]
    is_derived: bool
    induction: Callable[..., object] | None
    cases: Cases | None = None
    witness: Witness | None = None


@overload
def lemma(f: F, /) -> F: ...
@overload
def lemma(*, uses: Cited = ..., cases: Cases = ..., witness: Witness = ...) -> Callable[[F], F]: ...
@overload
def lemma(
    *,
    follows_from: Cited = ...,
    induction: Callable[..., object] = ...,
    cases: Cases = ...,
    witness: Witness = ...,
) -> Callable[[F], F]: ...
def lemma(
    f: F | None = None,
    /,
    *,
    uses: Cited | None = None,
    follows_from: Cited | None = None,
    induction: Callable[..., object] | None = None,
    cases: Cases | None = None,
    witness: Witness | None = None,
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

    Two hints divide a goal that the solver cannot prove whole. ``cases=lambda m: [m.ballot == 0]``
    lists conditions; each is a case, and so is the rest. ``witness=lambda m: {"b": m.ballot}``
    gives a value to the variable ``b`` of an ``any`` in the lemma. Their lambdas may also take
    ``self``. A wrong hint proves nothing false.
    """
    is_derived = follows_from is not None or induction is not None
    if f is not None and not callable(f):
        raise _misuse("has an argument without a keyword", "write `@lemma(uses=[other_lemma])`")
    if uses is not None and is_derived:
        raise _misuse(
            "has `uses`, which is for steps, but follows within one state",
            "name those lemmas in `follows_from`",
        )
    for keyword, given in zip(EXAMPLES, (induction, cases, witness), strict=True):
        if given is not None and getattr(given, "__name__", "") != "<lambda>":
            raise _misuse(
                f"has {'an' if given is induction else 'a'} `{keyword}` that is not a lambda",
                f"write `{keyword}={EXAMPLES[keyword]}`",
            )
    cites = (*_names_in("uses", uses), *_names_in("follows_from", follows_from))

    def mark(f: F) -> F:
        result = with_role("invariant", f)
        vars(result)["__lemma__"] = Justification(cites, is_derived, induction, cases, witness)
        return result

    return mark if f is None else mark(f)


class Citations:
    """An attribute of a class of lemmas, which cites lemmas for what has no decorator there: an
    inherited lemma, a property of the protocol, or ``defined``, the absence of errors.

    >>> class Lemmas:
    ...     citations = Citations(defined=["logs_are_filled"], agreement=["chosen_once"])
    >>> citations_of(Lemmas)["defined"]
    ('logs_are_filled',)
    """

    def __init__(self, **cited: Cited) -> None:
        self.cited = {name: (*_names_in(name, x),) for name, x in cited.items()}
        self.span = called_from()


def list_citations(protocol: type[Any]) -> list[Citations]:
    """Return the ``Citations`` of a class and of its bases, base class first."""
    members = (x for cls in reversed(protocol.__mro__) for x in vars(cls).values())
    return [x for x in members if isinstance(x, Citations)]


def citations_of(protocol: type[Any]) -> dict[str, tuple[str, ...]]:
    """Return what they cite for each name. A subclass's entry replaces that of its base."""
    return {name: x for each in list_citations(protocol) for name, x in each.cited.items()}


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
