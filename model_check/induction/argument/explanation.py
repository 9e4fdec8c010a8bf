"""Say why a handler may not preserve a lemma, in terms of the author's source and values."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product

from msgspec.structs import replace

from ....spec.lang.errors import Span
from ....spec.lang.model import sorts_of
from ....spec.lang.nodes.description import is_in_cluster_model
from ....spec.lang.source import text_of
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.assertions import describe_problem, is_loop_invariant
from ...backends.fol.evaluate import SymbolicEnvironment
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.signature import strip_name_prefixes
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from ..obligations.proof_obligations import ObligationKind, ProofObligation
from ..solving.handler_answers import Answer, HandlerAnswer, Obstacle, Quote
from ..solving.queries import QueryEncoder
from .advice import advise, advise_on_gap
from .counterexamples import Failure
from .goals import Subgoal, signed, signed_parts
from .small_world import SmallWorld

__all__ = ["explain_failure", "find_partial_expression", "name_handler"]

ANY = "_"
"""Stands for a value that the query does not mention."""


def name_handler(obligation: ProofObligation, case: SymbolicActionResult | None) -> str:
    """Name an action with the class of the message that it takes, as in ``receive(Prepare)``."""
    if obligation.part is ObligationKind.DEFINED:
        return obligation.key.subject
    given = case.parameters.values() if case else ()
    records = [x.sort for x in given if isinstance(x, v.RecordValue)]
    names = ", ".join(x.name for x in records if ir.untag(x) is x)
    return f"{obligation.action_label}({names})" if names else obligation.action_label


def explain_failure(
    encoder: QueryEncoder,
    obligation: ProofObligation,
    case: SymbolicActionResult | None,
    failure: Failure,
    gap: Obstacle | None = None,
) -> HandlerAnswer:
    """Describe a failure of one case of an obligation's action, or of one without cases. With a
    ``gap``, its world is a counterexample only to the formulas."""
    world = failure.world
    found = HandlerAnswer(
        name_handler(obligation, case),
        Answer.UNDECIDED if world is None else Answer.NOT_INDUCTIVE,
        _find_conjunct(encoder, obligation, failure),
        () if case is None else (*dict.fromkeys(_list_tests(case, failure)),),
        () if world is None else (*_Printer(encoder, world).describe(obligation, case),),
        failure.needed,
        advise(encoder, obligation, failure) if world is None else None,
    )
    if gap is None:
        return found
    advice = advise_on_gap(gap, found.counterexample)
    return replace(found, answer=Answer.UNDECIDED, counterexample=(), advice=advice)


def _follow_origins(subgoal: Subgoal, world: SmallWorld | None) -> list[tuple[Term, bool]]:
    """Return the subformulas that lead to a subgoal, and on to the part that a world refutes."""
    chain = [*subgoal.origins]
    while world is not None and chain:
        parts, needs_all = signed_parts(*chain[-1])
        if not needs_all:
            parts = parts[1:] if chain[-1][0].op == "implies" else []
        wrong = (x for x in parts if world.evaluate(subgoal.close(signed(*x))) is t.FALSE)
        if (part := next(wrong, None)) is None:
            break
        chain.append(part)
    return chain


def find_partial_expression(
    encoder: QueryEncoder, subgoal: Subgoal, world: SmallWorld | None
) -> n.Expr | None:
    """Return the expression that a failing subgoal of definedness is about."""
    partial = {x: e for f, e in encoder.partial_expressions.items() for x in (f, *t.conjuncts(f))}
    return next(
        (partial[f] for f, _ in _follow_origins(subgoal, world)[::-1] if f in partial), None
    )


def _find_conjunct(
    encoder: QueryEncoder, obligation: ProofObligation, failure: Failure
) -> Quote | None:
    """Return the innermost expression of the lemma that has the wrong value, or may have."""
    if obligation.part is ObligationKind.DEFINED or obligation.goal is None:
        if (e := find_partial_expression(encoder, failure.subgoal, failure.world)) is None:
            return None
        problem = describe_problem(e) or ""
        return Quote(str(e.span), text_of(e.span), False, problem, is_loop_invariant(e))
    chain = _follow_origins(failure.subgoal, failure.world)
    own = {e.span for e in walk.subexpressions(obligation.goal.body)}
    found = [
        (e, not is_true)
        for f, is_true in reversed(chain)
        for e in reversed(encoder.sources.get(f, ()))
        if e.span in own and text_of(e.span)
    ]
    # A line of the lemma's own file says more than one of a helper of the protocol.
    home = obligation.goal.span.file
    found.sort(key=lambda x: x[0].span.file != home)
    wrong_part, value = found[0] if found else (obligation.goal.value, False)
    while not value and isinstance(wrong_part, n.Fold) and wrong_part.op is n.FoldOp.ALL:
        wrong_part = wrong_part.body
    return _quote(wrong_part.span, value) if text_of(wrong_part.span) else None


def _list_tests(case: SymbolicActionResult, failure: Failure) -> Iterator[Quote]:
    """Yield the tests of the handler whose outcome the counterexample or the subgoal fixes."""
    subgoal, world = failure.subgoal, failure.world
    assumed = (y for x in (*subgoal.path, *subgoal.premises) for y in (x, *t.conjuncts(x)))
    known = {y: value for x in assumed for y, value in ((x, t.TRUE), (t.negate(x), t.FALSE))}

    def evaluate(f: Term) -> Term | None:
        return t.replace_subterms(f, known) if world is None else world.evaluate(f)

    for is_reached, test, source in case.branches:
        if test is t.FALSE or is_in_cluster_model(source.span) or not text_of(source.span):
            continue
        if evaluate(is_reached) is not t.FALSE and (value := evaluate(test)) in (t.TRUE, t.FALSE):
            quote = _quote(source.span, value is t.TRUE)
            if isinstance(source, n.IsNone) and source.span == source.of.span:
                quote = Quote(quote.place, f"{quote.text} is None", quote.value)
            yield quote


def _quote(span: Span, value: bool) -> Quote:
    return Quote(str(span), text_of(span), value)


class _Printer:
    """Formats symbolic values as they are in the counterexample of a small world."""

    def __init__(self, encoder: QueryEncoder, world: SmallWorld) -> None:
        self._encoder, self._world = encoder, world
        self._sorts = {x.__name__: x for x in sorts_of(encoder.conditions.proof.protocol)}

    def describe(
        self, obligation: ProofObligation, case: SymbolicActionResult | None
    ) -> Iterator[str]:
        """Yield the step, and each field. A change is ``old -> new``, and a new element ``+x``."""
        encoder, spec = self._encoder, self._encoder.conditions.spec
        before = after = encoder.before
        if case is not None:
            given = ", ".join(f"{name}={self.show(x)}" for name, x in case.parameters.items())
            yield f"{obligation.action_name}({given})"
            after = case.fields
            before = after if encoder.conditions.is_initiation(obligation) else before
        for x in spec.fields:
            if (
                is_in_cluster_model(x.span)
                and x.sort == ir.INT
                and self.show(before[x.name]) == ANY
            ):
                continue  # such as its counters of random draws
            yield from self._describe_field(x.name, x.sort, before[x.name], after[x.name])
        for name, sort in spec.constants:
            value = encoder.evaluator.evaluate(n.Constant(name, sort), SymbolicEnvironment({}, {}))
            yield from self._describe_field(name, sort, value, value)
        for f in self._world.declared:
            if f.name.endswith(".member") and f.domain[1] not in encoder.thresholds.found:
                voters, sets = map(self._world.elements, f.domain)
                rows = (
                    [x for x in voters if self._holds(t.apply_function(f, (x, q)))] for q in sets
                )
                shown = (f"{{{', '.join(map(self.show, row))}}}" for row in rows)
                yield f"{strip_name_prefixes(f.domain[1])}: {', '.join(dict.fromkeys(shown))}"

    def _describe_field(
        self, name: str, sort: ir.Sort, old: v.Value, new: v.Value
    ) -> Iterator[str]:
        parts: Sequence[str]
        if isinstance(old, v.SetValue) and isinstance(new, v.SetValue):
            was, now = self._list_elements(old), self._list_elements(new)
            parts = [x if x in now else f"-{x}" for x in was]
            parts += [f"+{x}" for x in now if x not in was]
        elif isinstance(old, v.MapValue) and isinstance(new, v.MapValue):
            assert isinstance(sort, ir.MapSort)
            entries = [(self.show(x), old.at(x), new.at(x)) for x in self._list_keys(sort.key)]
            if isinstance(sort.value, ir.RecordSort | ir.MapSort):
                for key, a, b in entries:
                    yield from self._describe_field(f"{name}[{key}]", sort.value, a, b)
                return
            parts = [x for key, a, b in entries for x in self._show_change(f"{key}=", a, b)]
        elif isinstance(old, v.RecordValue) and isinstance(new, v.RecordValue):
            rows = zip(dict(old.sort.fields), old.parts, new.parts, strict=True)
            parts = [x for k, a, b in rows if k != "me" for x in self._show_change(f"{k}=", a, b)]
        else:
            parts = self._show_change("", old, new)
        if parts:
            yield f"{name}: {', '.join(parts)}"

    def _show_change(self, label: str, old: v.Value, new: v.Value) -> list[str]:
        was = self.show(old)
        now = was if new is old else self.show(new)
        if now not in (was, ANY):
            return [f"{label}{was} -> {now}"]
        return [] if was == ANY else [label + was]

    def _list_keys(self, sort: ir.Sort) -> Sequence[v.Value]:
        if isinstance(sort, ir.TupleSort):
            return [*map(v.TupleValue, product(*map(self._list_keys, sort.items)))]
        return self._world.elements(self._encoder.signature.sort_name(sort))

    def _holds(self, f: Term) -> bool:
        return self._world.evaluate(f) is t.TRUE

    def show(self, x: v.Value | None) -> str:
        match x:
            case Term() if (value := self._world.evaluate(x)) is not None:
                if (sort := self._sorts.get(strip_name_prefixes(value.sort))) is not None:
                    index = self._world.elements(value.sort).index(value)
                    return f"{sort.prefix}{index + sort.origin}"
                if value.op == "member":
                    return strip_name_prefixes(value.name).rpartition(".")[2]
                return str(value.value) if value.op == "number" else value.op.capitalize()
            case v.OptionValue():
                return "None" if self._holds(t.negate(x.some)) else self.show(x.value)
            case v.RecordValue() if ir.untag(x.sort) is not x.sort:
                return self.show(x.parts[0])
            case v.RecordValue() | v.TupleValue():
                name = x.sort.name if isinstance(x, v.RecordValue) else ""
                return f"{name}({', '.join(map(self.show, x.parts))})"
            case v.UnionValue():
                record = next((y for when, y in x.cases if self._holds(when)), None)
                shown = self.show(record)  # of a node, the query may mention only the role
                return f"a {ir.untag(record.sort)}" if record and shown == ANY else shown
            case v.SeqValue() if (length := self._world.evaluate(x.length)) is not None:
                items = (self.show(x.at(t.int_literal(i))) for i in range(length.value))
                return f"[{', '.join(items)}]"
            case v.SetValue() if self._world.list_families(x) or not [*v.element_families(x)]:
                return f"{{{', '.join(self._list_elements(x))}}}"
            case _:
                return ANY

    def _list_elements(self, x: v.SetValue) -> list[str]:
        return sorted({*map(self.show, self._world.list_members(x))})
