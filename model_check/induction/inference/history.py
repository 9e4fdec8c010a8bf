"""Add history variables for what a protocol forgets, such as whom a node voted for in each term.

A history is a ghost set with every value that two places of a node have had together. It does not
change the protocol, which the prover checks as it does for any ghost field.

**Source** M. Abadi, L. Lamport, "The Existence of Refinement Mappings" (TCS 1991), section 5.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, reduce
from operator import or_

from ....spec.lang.source import show_type, written_hints_of
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .instance_encoding import EncodedInstance
from .predicates import Predicate, Stage
from .substitution import InputDependencyFinder
from .term_source import shorten_names, wrap_term
from .terms import Term

__all__ = ["declare_histories"]

MAX_HISTORIES = 2


def declare_histories(instance: EncodedInstance) -> Iterator[list[str]]:
    """Yield the field and the methods that keep each promising history, as the body of a class."""
    protocol, spec = instance.conditions.proof.protocol, instance.conditions.spec
    taken = {*dir(protocol), *(f.name for f in spec.fields)}
    for facts in _forgotten_facts(instance)[:MAX_HISTORIES]:
        name, (sorts, tuples) = f"{facts[-1].word}_history", _format_current_tuples(facts)
        lines = [f"    {name}: frozenset[tuple[{sorts}]]", ""]
        lines += [
            "    def record_history(self) -> None:",
            *wrap_term(shorten_names(tuples), 8, f"self.{name} |= "),
        ]
        lines += [
            "",
            *_format_override(protocol, spec.init, [f"        self.{name} = frozenset()"]),
        ]
        read = set(tuples.labels("field"))
        for action in spec.actions:
            if not action.added and read & walk.fields_written(action.body):
                lines += ["", "    @action", *_format_override(protocol, action, ())]
        if taken.isdisjoint((name, "record_history")):
            yield lines


def _forgotten_facts(instance: EncodedInstance) -> list[tuple[Predicate, ...]]:
    """Return the places that hold a ballot with a value, and then the pairs of a ballot and a value
    that the same steps overwrite."""
    support = InputDependencyFinder(instance.circuit).input_dependencies_of
    writes = [reduce(or_, (support(2 * x) for x in step.changes), 0) for step in instance.steps]

    @cache
    def writers(p: Predicate) -> set[int]:
        read = reduce(or_, map(support, instance.ground_atoms(p).values()))
        return {i for i, x in enumerate(writes) if x & read}

    facts = [
        p
        for p in instance.vocabulary.fields.facts
        if p.stage is Stage.BASIC and p in instance.vocabulary.formulas and writers(p)
    ]
    places = [p for p in facts if not p.loops]
    is_ballot = instance.protocol.is_ballot
    records = [(p,) for p in places if len(p.bound) > 1 and any(map(is_ballot, p.sorts))]
    pairs = [
        (q, p)
        for q in places
        for p in facts
        if p.bound == q.bound == [len(q.sorts) - 1] and p.sorts[:-1] == q.sorts[:-1]
        if is_ballot(q.sorts[-1]) and p.sorts[-1] != q.sorts[-1]
        if isinstance(p.sorts[-1], s.ElementSort) and writers(q) <= writers(p)
    ]
    return [*records, *sorted(pairs, key=lambda x: x[1] not in places)]


def _format_current_tuples(facts: Sequence[Predicate]) -> tuple[str, Term]:
    """Return the sorts of the arguments of facts with the same keys, and the set of their
    values."""
    sorts = [x for i, x in enumerate(facts[0].sorts) if i not in facts[0].bound]
    keys = [t.variable(f"{x}#{i}") for i, x in enumerate(sorts)]
    loops = [t.loop(k, t.name(x)) for k, x in zip(keys, sorts, strict=True)]
    loops = loops or [t.loop(t.variable("x_"), t.tuple_of([t.name(0)]))]
    values = [*keys, *(x.parts[0] for p in facts for x in p.clauses if x.kind == "is")]
    loops += [x for p in facts for x in p.clauses if x.kind != "is"]
    sorts += [p.sorts[i] for p in facts for i in p.bound]
    return ", ".join(map(str, sorts)), t.fold("frozenset", t.tuple_of(values), *loops).apply(keys)


def _format_override(protocol: type, action: n.Action, more: Sequence[str]) -> Iterator[str]:
    hints = written_hints_of(getattr(protocol, action.name))
    names = [p.name for p in action.parameters]
    parameters = ", ".join(["self", *(f"{x}: {show_type(hints.get(x))}" for x in names)])
    yield f"    def {action.name}({parameters}) -> None:"
    yield f"        super().{action.name}({', '.join(names)})"
    yield from (*more, "        self.record_history()")
