"""Write the instances that a search has found as steps of a record. Nothing here is trusted."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import islice

from ...backends.fol import terms as t
from ...backends.fol.terms import Term
from ..argument.instantiation import GroundInstance
from .instances import ANY, INSTANCE, WITNESS, Scope, list_closed_quantifiers, to_word

__all__ = ["write_steps"]


def write_steps(scope: Scope, instances: Sequence[tuple[GroundInstance, bool]]) -> tuple[str, ...]:
    """Return the steps that make the needed instances again. Each is also taken in ``scope``, so
    the names are those that a replay will have."""
    writer = _Writer(scope)
    for x in _select(scope, instances):
        writer.add(x)
    return (*writer.steps,)


def _select(scope: Scope, instances: Sequence[tuple[GroundInstance, bool]]) -> list[GroundInstance]:
    """Return the needed instances, each after one in which its quantifier occurs.

    The search may have met a quantifier first in a lemma that was not needed, and that the scope
    lacks. Its instances then wait until it turns up elsewhere.
    """
    origins: dict[Term, GroundInstance | None] = dict.fromkeys(scope.terms.values())
    needed = [x for x, is_needed in instances if is_needed]
    unmade = {y for x in needed if x.is_witness for y in x.chosen}
    ordered, waiting = list[GroundInstance](), [x for x, _ in instances]
    while waiting:
        later = []
        for x in waiting:
            mentioned = () if x.is_witness else (z for y in x.chosen for z in t.subterms(y))
            if x.quantifier in origins and unmade.isdisjoint(mentioned):
                ordered.append(x)
                unmade.difference_update(x.chosen if x.is_witness else ())
                for q in list_closed_quantifiers(x.body):
                    origins.setdefault(q, x)
            else:
                later.append(x)
        waiting = later if len(later) < len(waiting) else []
    kept = set(needed)
    for x in reversed(ordered):
        if x in kept:
            inner = (q for y in x.chosen for q in list_closed_quantifiers(y))
            kept.update(filter(None, map(origins.get, (x.quantifier, *inner))))
    return [x for x in ordered if x in kept]


class _Writer:
    """``_words`` has the name of each term of the search. A replay has other witnesses, but the
    same quantifiers in the same order."""

    def __init__(self, scope: Scope) -> None:
        self._scope, self.steps = scope, list[str]()
        self._functions = {f: word for word, f in scope.functions.items()}
        self._words = {x: word for word, x in reversed(scope.terms.items())}

    def add(self, instance: GroundInstance) -> None:
        if (quantifier := self._words.get(instance.quantifier)) is None:
            return
        chosen = [] if instance.is_witness else [*map(self._write, instance.chosen)]
        known = len(self._scope.terms)
        self._take(WITNESS if instance.is_witness else INSTANCE, quantifier, *chosen)
        own = (*instance.chosen * instance.is_witness, *list_closed_quantifiers(instance.body))
        for x, word in zip(own, islice(self._scope.terms, known, None), strict=False):
            self._words.setdefault(x, word)

    def _take(self, *words: str) -> str:
        self.steps.append(" ".join(words))
        self._scope.take(self.steps[-1])
        return f"#{len(self.steps) - 1}"

    def _write(self, x: Term) -> str:
        if x not in self._words:
            head = x.op if x.function is None else self._functions.get(x.function)
            if x.op == "number":
                self._words[x] = str(x.value)
            elif head is None or x.binders or x.op == "member":  # the problem says nothing of it
                self._words[x] = self._take(ANY, to_word(x.sort))
            else:
                self._words[x] = self._take(head, *map(self._write, x.args)) if x.args else head
        return self._words[x]
