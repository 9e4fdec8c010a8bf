"""A cluster of node code together with its machine: what all obligations of a local proof share."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import cached_property, partial
from typing import Any

from ....spec.lang.errors import Unsupported
from ....spec.lang.linearization import follows_linearization_points
from ....spec.lang.nodes.description import description_of, roles_of
from ....spec.lang.protocol import action, methods_of
from ....spec.lang.source import place_class_at
from ....spec.machine.description import MachineDescription
from ....spec.machine.language import Kind, members_of
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.environment import Fields, SymbolicEnvironment
from ...backends.fol.named_sets import tag
from ...backends.fol.smtlib import sorts_in
from ...backends.fol.terms import Term
from ...ir.sorts import SetSort, TupleSort, record_alternatives
from ..obligations.proof_obligations import VerificationConditions, read_inlined_protocol_ir
from ..solving.queries import QueryEncoder
from ..solving.strategies import BY_DEPTH
from .facts import choose_view, list_classes
from .interpreter import Interpreter
from .machine import Machine
from .theorem import Theorem
from .values import Object, Symbolic, to_term
from .vocabulary import Vocabulary

STYLE = replace(BY_DEPTH, by_sets=True)

MAILBOXES = ("sent", "outputs")
"""The sets of a cluster to whose elements the facts about messages apply."""


@action
def _stand_still(self: Any) -> None:
    pass


class LocalSubject:
    """``conditions`` are those of the cluster without any lemma.

    **Errors** Unsupported if its code has no formulas; UnreadableError if its view has none.
    """

    def __init__(
        self,
        conditions: VerificationConditions,
        description: MachineDescription,
        members: list[object],
    ) -> None:
        self.description, self.cluster = description, conditions.proof.of
        (self.node,) = roles_of(self.cluster)
        self.has_logs = description.entry is not None
        self.has_calls = (
            "linearizable" in conditions.goals and description_of(self.cluster).has_history
        )
        if self.has_calls and description.points is None:
            raise Unsupported("its machine has no calls of clients")
        own = (
            p for p in conditions.invariants if not (self.has_calls and p.name == "linearizable")
        )
        self.invariants, self.steps = tuple(own), conditions.steps
        self.conditions = replace(conditions, invariants=self.invariants)
        self.encoder = encoder = QueryEncoder(self.conditions, STYLE)
        spec = conditions.spec
        self._sorts = {x.name: x.sort for x in spec.fields}
        if any(x.network is not None for x in spec.fields) or "sent" not in self._sorts:
            raise Unsupported("its network is not the set of all sent messages")
        if any(p.parameters for p in self.steps):
            raise Unsupported("a step invariant has parameters")
        classes = list_classes(self.cluster, {x.name for x in spec.records})
        ids, signature = description.ids, encoder.signature
        majorities = [x.name for x in conditions.majorities if x.of.name == ids.__name__]
        self.vocabulary = Vocabulary(signature, description, encoder.evaluator, classes, majorities)
        if any(x.name not in classes for x in self._list_message_sorts()):
            raise Unsupported("a union of its messages or outputs has a member that is no record")
        self.messages = {x.name: classes[x.name] for x in self._list_message_sorts()}
        self.members = members
        self.view = choose_view(description.view, self.members, self.node)
        firsts = encoder.action_cases(spec.init)
        if len(firsts) != 1:
            raise Unsupported("it has several kinds of initial states")
        (self.first,) = firsts
        interpreter = Interpreter(self.vocabulary)
        anyone = t.apply_function(t.Function("anyone", (), self.vocabulary.sets.of))
        parameters = interpreter.call(self.view, None, self.node_in(self.first.fields, anyone))
        self.machine = Machine(description.theorem, interpreter, parameters)
        self.theorem = Theorem(self.machine)
        properties = (p.name for p in (*conditions.invariants, *conditions.steps))
        self.names = {*properties, *members_of(description.theorem, Kind.RULE)}
        """Those of the properties and the rules, which a fact must not have."""

    def _list_message_sorts(self) -> Iterator[Any]:
        for sort in (self._sorts[x] for x in MAILBOXES if x in self._sorts):
            if isinstance(sort, SetSort) and isinstance(sort.of, TupleSort):
                yield from record_alternatives(sort.of.items[-1])

    def node_in(self, fields: Fields, server: Term) -> Symbolic:
        return self.vocabulary.wrap(fields["nodes"], self._sorts["nodes"]).get(server).value

    def cluster_in(self, fields: Fields) -> Object:
        parts = {k: partial(self.vocabulary.wrap, x, self._sorts[k]) for k, x in fields.items()}
        return Object([(self.cluster.__name__, t.TRUE, parts)], self.cluster)

    @cached_property
    def _assumptions(self) -> dict[Term, bool]:
        """Each of the protocol's assumptions, with whether it is about quorums."""
        signature = self.encoder.signature
        sorts = {*signature.subsets, self.vocabulary.sets.sort}
        return {
            x: any(sorts.intersection(f.domain) for f in t.function_symbols_in(x))
            for x in self.encoder.assumptions
        }

    @property
    def has_abstract_quorums(self) -> bool:
        """Whether its methods of quorums read a sort of quorums, as those of plain Raft do."""
        laws = (x for some in self.machine.in_state.values() for x in some)
        return any(sorts_in(x) & self.encoder.signature.subsets for x in laws)

    def list_common(self) -> Iterator[Term]:
        """Yield what every query assumes."""
        yield from (x for x, is_about_quorums in self._assumptions.items() if not is_about_quorums)
        yield from (tag(self.machine.me), *self.vocabulary.list_quorums_as_sets())

    def state_laws_of_quorums(self) -> Term:
        """Return all that makes quorums intersect: assumptions, their types, and counting."""
        signature = self.encoder.signature
        assumed = (x for x, is_about_quorums in self._assumptions.items() if is_about_quorums)
        of_types = (x for f in sorted(signature.unsaid, key=str) for x in signature.laws[f])
        return t.conjunction((*assumed, *of_types, *self.vocabulary.sets.list_laws()))

    def state_linearizable(self) -> Term:
        """Return the invariant of ``LinearizationPoints``, for the points that the machine gives.

        **Errors** Unsupported, or SpecError, if the cluster's object is not the machine's.
        """
        points, cluster, proof = self.description.points, self.cluster, self.conditions.proof
        kinds = ("action", "invariant", "step_invariant", "reachable", "constraint")
        members: dict[str, Any] = {x: None for kind in kinds for x in methods_of(cluster, kind)}
        del members["linearizable"]
        members["stand_still"] = (
            _stand_still  # a protocol needs an action, and the handlers are slow
        )
        made = type(
            cluster.__name__, (points, cluster), {**members, "__module__": cluster.__module__}
        )
        place_class_at(made, cluster)
        if not follows_linearization_points(made, cluster):
            raise Unsupported("it has a `linearizable` of its own")
        spec, fields = read_inlined_protocol_ir(proof, made), {**self.encoder.before}
        for field in spec.fields:
            if field.name not in fields:
                fields[field.name] = self._tabulate(field.name)
            elif field.name in ("calls", "returns") and field.sort != self._sorts[field.name]:
                raise Unsupported(f"the type of its field `{field.name}` depends on its actions")
        (goal,) = (p for p in spec.properties if p.name == "linearizable")
        return t.conjunction(
            self.encoder.encode_with_definedness(goal, SymbolicEnvironment({}, fields))
        )

    def _tabulate(self, name: str) -> v.SetValue:
        """Return the dict of those values of one of the machine's functions that are not None."""

        def list_items() -> Iterator[v.ElementFamily]:
            call = t.fresh_variable("call", t.INT)
            value = self.machine.apply(self.machine.before, name, call)
            yield v.ElementFamily((call,), value.some, v.TupleValue((call, to_term(value.value))))

        return v.set_from_families(list_items)
