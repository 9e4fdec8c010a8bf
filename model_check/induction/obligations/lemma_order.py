"""Order the lemmas of a proof by what they cite, and refuse a circular argument.

``follows_from`` speaks of one state, so a circle of such citations would prove anything. ``uses``
speaks of the state before a step, where lemmas may support each other. It still moves the cited
lemma forward where it can, because an earlier lemma may also be assumed after the step.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from difflib import get_close_matches
from graphlib import CycleError, TopologicalSorter

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.lemmas import Citations, Justification
from ...ir import nodes as n

__all__ = ["check_citations", "check_citations_of_class", "order_by_citations"]


def check_citations(lemmas: Mapping[str, Justification], known: Mapping[str, n.Property]) -> None:
    """**Errors** SpecError if a lemma cites none of the ``known`` invariants, or in a circle."""
    for name, why in lemmas.items():
        for cited in (x for x in why.cites if x not in known):
            near = get_close_matches(cited, known.keys() - {name}, n=1)
            raise Diagnostic.LEMMA.error(
                known[name].span,
                problem=f"{name} cites {cited}, which is neither a lemma nor an invariant",
                fix=f"did you mean {near[0]}?" if near else "remove it, or give it `@lemma`",
            )
    try:
        TopologicalSorter({x: why.cites for x, why in lemmas.items() if why.is_derived}).prepare()
    except CycleError as error:
        first, *others = reversed(error.args[1])
        raise Diagnostic.LEMMA.error(
            known[first].span,
            problem=f"{first} follows from {', which follows from '.join(others)}: a circle",
            fix="remove one of these citations, or prove one of the lemmas by steps, with `uses`",
        ) from None


def check_citations_of_class(
    given: Citations, known: Collection[str], others: Collection[str]
) -> None:
    """**Errors** SpecError for a name that is not one of the ``known`` invariants. Lemmas may also
    be cited for the ``others``."""
    for name, cited in given.cited.items():
        for x, allowed in ((name, [*known, *others]), *((x, known) for x in cited)):
            if x not in allowed:
                near = get_close_matches(x, allowed, n=1)
                raise Diagnostic.LEMMA.error(
                    given.span,
                    problem=f"{x}, which `Citations` names, does not exist",
                    fix=f"did you mean {near[0]}?" if near else "remove it, or give it `@lemma`",
                )


def order_by_citations(names: Sequence[str], lemmas: Mapping[str, Justification]) -> list[str]:
    """Return the names in their order, except that a lemma comes after those that it cites."""
    cites = {x: [y for y in why.cites if y in names] for x, why in lemmas.items()}
    earlier = {x: cited for x, cited in cites.items() if lemmas[x].is_derived}

    def postorder(roots: Sequence[str], seen: set[str]) -> Iterator[str]:
        for x in roots:
            if x not in seen:
                seen.add(x)
                yield from postorder(earlier.get(x, ()), seen)
                yield x

    for name in reversed(names):  # so that of two mutual citations, the backward one counts
        if name in cites and name not in earlier:
            earlier[name] = [x for x in cites[name] if name not in postorder([x], set())]
    return list(postorder(names, set()))
