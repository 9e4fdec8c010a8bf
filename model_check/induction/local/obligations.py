"""The obligations of a local proof, and the rule that joins them to the machine's theorem.

The invariant is the conjunction of the theorem's lemmas, the facts about each node, those about
each message and output, and those about the cluster. It is inductive if these *contexts* hold:

==================  ==============================================================================
the first state     The facts hold, and the quorums are sound.
each handler        It raises no error. It obeys the rules, so the lemmas hold after it. The facts
                    hold of its node, of what it sends and outputs, and of the cluster.
another server      Its step keeps the facts of a node, and those of each class of messages.
any other action    It keeps all facts, while the machine stands still.
any state           The facts and the lemmas imply the properties.
==================  ==============================================================================

A property that they do not imply becomes a fact about the cluster itself. A handler with a loop
may count as several (:mod:`.segments`).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import partial
from typing import NamedTuple

from ....spec.lang.errors import InternalError, Unsupported, UsageError
from ....spec.lang.nodes.life_cycle import is_users
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.environment import Fields, SymbolicEnvironment
from ...backends.fol.execute import SymbolicActionResult, name_case
from ...backends.fol.named_sets import tag
from ...backends.fol.terms import Function, Term
from ...ir import nodes as n
from ..obligations.proof_obligations import ObligationKind, ProofObligation
from .facts import Fact, Subject
from .machine import MachineState
from .neighbours import tag_neighbours
from .segments import Start, list_starts
from .solver import Axioms
from .subject import MAILBOXES, LocalSubject
from .values import Symbolic, UnreadableError

Lazy = Callable[[], Term]

DEFINED, QUORUMS, UNSTARTED, MIRROR = "no error", "sound quorums", "not started", "view is current"
"""Each has a space, so that no fact or property has its name."""
FIRST_STATE, ANY_STATE = "the first state", "any state"
OTHERS_STEP, LATER_STEP = "another server's step", "a later step"
INPUTS = ("request", "request"), ("receive", "sender"), ("receive", "message")
"""The action and the parameter of each input that a view sees, in the order of its fields."""


class Group(Enum):
    """Premises that a query gets together. Fewer are quicker."""

    OWN = auto()  # about the node and the message at hand
    CLUSTER = auto()
    ALL_MESSAGES = auto()
    ALL_NODES = auto()
    COUNTS = auto()  # the laws of sizes, which make a new element for each pair of sets
    MORE_TERMS = auto()
    RARE = auto()
    LEASES = auto()
    QUORUMS = auto()


class Premise(NamedTuple):
    """It may be used while its ``fact`` is not dropped. Without one, it is a lemma or a law."""

    group: Group
    fact: str
    formula: Lazy

    @property
    def key(self) -> str:
        return f"{self.group.name} {self.fact}"


def facts_in(keys: Iterable[str]) -> tuple[str, ...]:
    """Return the facts of some premises."""
    return (*dict.fromkeys(fact for x in keys if (fact := x.partition(" ")[2])),)


class Context(NamedTuple):
    """What is proved of one step or state. All ``rules`` must hold. After them, so do the formulas
    that are ``granted``. Each of the ``goals`` is the fact or property of its name."""

    name: str
    assumed: Callable[[], Iterable[Term]]
    premises: Sequence[Premise]
    goals: Mapping[str, Lazy]
    rules: Mapping[str, Lazy] = {}
    granted: Callable[[], Iterable[Term]] = tuple
    in_step: Mapping[Function, Sequence[Term]] = {}
    case: SymbolicActionResult | None = None


class Obligations:
    """The contexts of one protocol, for some facts. Each invariant may become a fact.

    A name stands for a premise and for the goals that justify it, so no two facts may share one.
    """

    def __init__(self, subject: LocalSubject, facts: Sequence[Fact]) -> None:
        self.subject, self._encoder, self._theorem = subject, subject.encoder, subject.theorem
        self._machine, self._state = subject.machine, subject.encoder.before
        self._spec, self._wrap = subject.encoder.conditions.spec, subject.vocabulary.wrap
        self._sorts = {x.name: x.sort for x in self._spec.fields}
        names = Counter([*subject.names, *(x.name for x in facts)])
        if shared := [name for name, count in names.items() if count > 1]:
            raise InternalError(f"two claims of a proof have the name {shared[0]}")
        self.facts = facts = [x for x in facts if self._is_readable(x)]
        self._messages = [x for x in facts if x.subject is Subject.MESSAGE]
        self._of_node: dict[str, Callable[[MachineState, Fields, Term], Term]] = {
            MIRROR: self._state_mirror,
            **{x.name: partial(self._state_of_node, x) for x in facts if x.subject is Subject.NODE},
        }
        self._of_cluster: dict[str, Callable[[MachineState, Fields], Term]] = {
            **{
                x.name: partial(self._state_of_cluster, x)
                for x in facts
                if x.subject is Subject.CLUSTER
            },
            **{p.name: partial(self._state_invariant, p) for p in subject.invariants},
        }
        if "started" in self._sorts:
            self._of_node[UNSTARTED] = self._state_unstarted
        self.subjects = {
            **dict.fromkeys(self._of_node, "node"),
            **{x.name: "message" for x in self._messages},
            **dict.fromkeys(self._of_cluster, "cluster"),
        }
        """What each possible fact is about."""
        self.has_cuts = False
        """Whether one of the contexts so far is only a part of a handler."""
        self.built_in = [x for x in (MIRROR, UNSTARTED) if x in self._of_node]

    def axioms_of(self, context: Context, abstract: Callable[[Term], Term] = lambda x: x) -> Axioms:
        of_handlers = context.case and self._theorem.select_definitions_for_handlers()
        definitions = [of_handlers or self._machine.in_state, context.in_step]
        return Axioms(self.subject.vocabulary, definitions, self._theorem.is_hidden, abstract)

    def _is_readable(self, fact: Fact) -> bool:
        """A variant may have changed the fields that one of our facts reads.

        **Errors** UsageError for a fact of the user's that has no formula.
        """
        a, me = self._machine.before, self._machine.me
        try:
            if fact.subject is Subject.NODE:
                made = self._state_of_node(fact, a, self._state, me)
            elif fact.subject is Subject.CLUSTER:
                made = self._state_of_cluster(fact, a, self._state)
            else:
                made = self._state_of_message(fact, a, me, me, self._any_message(fact))
            self.subject.vocabulary.check_members([made], fact.place)
        except UnreadableError as error:
            if is_users(fact.function) and not fact.is_guess:
                raise UsageError(str(error)) from None
            return False
        return True

    def _any_message(self, fact: Fact) -> Symbolic:
        sort = next(x for x in self._spec.records if x.name == fact.about.__name__)
        return self._wrap(
            self._encoder.signature.uninterpreted_value(f"message.{sort}", sort), sort
        )

    # --------------------------------------------------------------------------------- formulas
    def _state_mirror(self, state: MachineState, fields: Fields, s: Term) -> Term:
        interpreter = self._machine.interpreter
        view = interpreter.call(self.subject.view, state, self.subject.node_in(fields, s))
        return interpreter.holds(interpreter.read_attribute(view, "is_current"))

    def _state_unstarted(self, _: MachineState, fields: Fields, s: Term) -> Term:
        """A node that has not started is as it was made."""
        now, first = (_entry(x["nodes"], s) for x in (fields, self.subject.first.fields))
        assert isinstance(now, v.RecordValue)
        assert isinstance(first, v.RecordValue)
        rows = zip(now.sort.fields, now.parts, first.parts, strict=True)
        same = t.conjunction(_is_initial(x, y) for (name, _), x, y in rows if name != "me")
        return t.disjunction((v.as_term(_entry(fields["started"], s)), same))

    def _state_of_node(self, fact: Fact, state: MachineState, fields: Fields, s: Term) -> Term:
        return self._machine.interpreter.holds(
            fact.function, state, self.subject.node_in(fields, s)
        )

    def _state_of_cluster(self, fact: Fact, state: MachineState, fields: Fields) -> Term:
        return self._machine.interpreter.holds(
            fact.function, state, self.subject.cluster_in(fields)
        )

    def _state_invariant(self, p: n.Property, _: MachineState, fields: Fields) -> Term:
        return self._encoder.evaluator.evaluate_formula(p.value, SymbolicEnvironment({}, fields))

    def _state_of_message(self, fact: Fact, state: MachineState, *given: Symbolic) -> Term:
        return self._machine.interpreter.holds(fact.function, state, *given)

    def _state_of_messages(self, fact: Fact, state: MachineState, sets: Iterable[v.Value]) -> Term:
        """Return the formula that a fact holds of all its messages and outputs in some sets."""
        made = []
        for f in (x for one in sets for x in _list_families(one)):
            assert isinstance(f.value, v.TupleValue)
            *owners, value = f.value.parts
            is_record = isinstance(value, v.RecordValue | v.UnionValue)
            for when, record in v.guarded_record_alternatives(value) if is_record else ():
                if record.sort.name == fact.about.__name__:
                    m = self._wrap(record, record.sort)
                    holds = self._state_of_message(fact, state, owners[0], owners[-1], m)
                    made.append(t.forall(f.binders, f.guard, t.implies(when, holds), f.patterns))
        return t.conjunction(made)

    # --------------------------------------------------------------------------------- premises
    def _list_premises(
        self, fields: Fields, s: Term | None, received: str = ""
    ) -> Iterator[Premise]:
        """Yield the invariant in the state before. A node and a class of messages are at hand."""
        a, theorem = self._machine.before, self._theorem
        other = t.fresh_variable("s", self._machine.me.sort)

        def of_all(state: Callable[[Term], Term]) -> Lazy:
            return lambda: t.forall((other,), tag(other), state(other), [(tag(other),)])

        for name, state in self._of_node.items():
            if s is not None:
                yield Premise(Group.OWN, name, partial(state, a, fields, s))
            if name != UNSTARTED:
                yield Premise(Group.ALL_NODES, name, of_all(partial(state, a, fields)))
        yield Premise(Group.ALL_NODES, "", lambda: t.conjunction(theorem.list_given(a, None)))
        boxes = [fields[x] for x in MAILBOXES if x in fields]
        for x in self._messages:
            group = Group.OWN if x.about.__name__ == received else Group.ALL_MESSAGES
            yield Premise(group, x.name, partial(self._state_of_messages, x, a, boxes))
            if fields is not self._state and group is not Group.OWN:  # sent since the handler began
                sent = _list_new(fields, self._state)
                yield Premise(Group.OWN, x.name, partial(self._state_of_messages, x, a, sent))
        for name, whole in self._of_cluster.items():
            yield Premise(Group.CLUSTER, name, partial(whole, a, fields))
        if s is not None:
            sets, is_mixed = self.subject.vocabulary.sets, self.subject.vocabulary.majorities
            if sets.is_counted or is_mixed:
                yield Premise(Group.COUNTS, "", partial(sets.state_laws_of_counts, s))
            small = sets.state_small_sets
            rare = partial(theorem.state_rare, a, s)
            yield Premise(Group.RARE, "", lambda: t.conjunction((rare(), small())))
            yield Premise(Group.LEASES, "", partial(theorem.state_rare, a, s, "OF_LEASES"))
        yield Premise(Group.QUORUMS, "", self.subject.state_laws_of_quorums)

    def _list_goals(
        self, state: MachineState, fields: Fields, s: Term, *earlier: Fields
    ) -> dict[str, Lazy]:
        """Return the facts about one node, the cluster, and what an ``earlier`` state lacks."""
        goals: dict[str, Lazy] = {k: partial(x, state, fields, s) for k, x in self._of_node.items()}
        new = _list_new(fields, *earlier)
        goals |= {x.name: partial(self._state_of_messages, x, state, new) for x in self._messages}
        goals |= {k: partial(x, state, fields) for k, x in self._of_cluster.items()}
        if self.subject.has_logs:  # its machine has hints for positions
            return goals
        return {k: partial(_with_neighbours, x) for k, x in goals.items()}

    # --------------------------------------------------------------------------------- contexts
    def list_contexts(self) -> Iterator[Context]:
        yield self._state_any_state()
        yield from self._list_first_state()
        for action in self._spec.actions:
            names, cases = Counter[str](), self._encoder.action_cases(action)
            errors = ProofObligation(ObligationKind.DEFINED, action, None)
            if not cases and self._encoder.queries(errors, ()):  # only a case has a context
                raise Unsupported(f"its action `{action.name}` has no step, but may raise an error")
            for case in cases:
                name = " ".join([action.name, *name_case(case.parameters.values())])
                names[name] += 1
                name += f" ({names[name]})" * (names[name] > 1)
                yield from self._list_of_case(name, action, case)
        yield from self._list_of_others()

    def _list_first_state(self) -> Iterator[Context]:
        machine, subject, first = self._machine, self.subject, self.subject.first

        def assumed() -> Iterator[Term]:
            yield from (*subject.list_common(), *machine.describe_first_state(), *first.facts)

        laws = [Premise(Group.QUORUMS, "", subject.state_laws_of_quorums)]
        rules: dict[str, Lazy] = {DEFINED: partial(_state_defined, first)}
        rules[QUORUMS] = self._theorem.state_premise
        goals = self._list_goals(machine.before, first.fields, machine.me)
        yield Context(FIRST_STATE, assumed, laws, goals, rules, lambda: [first.guard])

    def _list_of_case(
        self, name: str, action: n.Action, case: SymbolicActionResult
    ) -> Iterator[Context]:
        node = self._find_acting_node(case, case.fields)
        # A step invariant is about a whole handler.
        starts = [*list_starts(case, self._state, cuts=not self.subject.steps)]
        states = (y for x in starts for y in (x.fields, *(z.fields for z in x.steps.values())))
        if node is None or any(
            x is not self._state and self._find_acting_node(case, x) is None for x in states
        ):
            starts = [*list_starts(case, self._state, cuts=False)]
        self.has_cuts |= len(starts) > 1
        for start in starts:
            yield from self._list_from(name + start.name, action, start, node)

    def _list_from(
        self, name: str, action: n.Action, start: Start, node: Term | None
    ) -> Iterator[Context]:
        machine, case = self._machine, start.errors
        s = machine.me if node is None else node
        message = case.parameters.get("message")
        received = message.sort.name if isinstance(message, v.RecordValue) else ""
        premises = [*self._list_premises(start.fields, s, received)]

        def before() -> Iterator[Term]:
            yield from (*self.subject.list_common(), *case.facts, t.equal(machine.me, s))
            yield from (start.condition, *self._theorem.list_given(machine.before, machine.me))

        # A guard that fails later does not excuse an error, so this context does not have it.
        rules: dict[str, Lazy] = {DEFINED: partial(_state_defined, case)}
        yield Context(f"{name}, for errors", before, premises, {}, rules, case=case)
        for ending, step in start.steps.items():
            state = machine.before if node is None else machine.after
            goals = self._list_goals(state, step.fields, s, start.fields, self._state)
            goals |= {
                p.name: partial(self._state_step_invariant, p, step) for p in self.subject.steps
            }
            context = Context(
                name + ending, partial(_add, before, step.guard), premises, goals, case=step
            )
            if node is not None:
                context = self._add_machine_step(context, action, start, step, node)
            yield context

    def _add_machine_step(
        self, context: Context, action: n.Action, start: Start, case: SymbolicActionResult, s: Term
    ) -> Context:
        """Let the machine observe the node after a case, which must then obey the rules."""
        machine, theorem, subject = self._machine, self._theorem, self.subject
        seen = [subject.node_in(case.fields, s), subject.cluster_in(case.fields)]
        sorts = {(action.name, x.name): x.sort for x in action.parameters}
        seen += (
            self._wrap(case.parameters[x[1]], sorts[x]) if x in sorts else None for x in INPUTS
        )
        sent, *_ = _list_new(case.fields, self._state)
        seen.append(self._wrap(sent, self._sorts["sent"]) if start.fields is self._state else ())

        def assumed() -> Iterator[Term]:
            yield from (*context.assumed(), *machine.observe(subject.view, *seen))

        def granted() -> Iterator[Term]:
            yield from (
                *theorem.list_given(machine.after, machine.me),
                *theorem.list_given_of_step(),
            )

        hint = partial(theorem.state_hint, "more_terms", machine.step)
        return context._replace(
            assumed=assumed,
            premises=[*context.premises, Premise(Group.MORE_TERMS, "", hint)],
            rules={k: partial(t.conjunction, [x]) for k, x in theorem.state_rules().items()},
            granted=granted,
            in_step=machine.in_step,
        )

    def _find_acting_node(self, case: SymbolicActionResult, fields: Fields) -> Term | None:
        """Return the one node whose ``fields`` a case has changed. Its formulas must show that."""
        node = case.parameters.get("node")
        if not isinstance(node, Term) or node.sort != self._machine.me.sort:
            return None
        other = t.variable("other!", node.sort)
        differs = {t.equal(other, node): t.FALSE, t.equal(node, other): t.FALSE}
        nodes = fields["nodes"]
        assert isinstance(nodes, v.MapValue)
        if nodes.update is None or nodes.update[:2] != (self._state["nodes"], node):
            return None
        if "started" in self._sorts:
            old, new = (v.as_term(_entry(x["started"], other)) for x in (self._state, fields))
            if t.replace_subterms(new, differs) is not old:
                return None
        return node

    def _state_step_invariant(self, p: n.Property, case: SymbolicActionResult) -> Term:
        env = SymbolicEnvironment({}, self._state, case.fields)
        return t.conjunction(self._encoder.encode_with_definedness(p, env))

    def _list_of_others(self) -> Iterator[Context]:
        """The machine's ``me`` takes a step. The node `s`, and the messages, stay as they are."""
        machine, theorem = self._machine, self._theorem
        a, b, ids = machine.before, machine.after, machine.me.sort
        s, to = (t.apply_function(Function(x, (), ids)) for x in ("other", "recipient"))

        def assumed(*more: Term) -> Iterator[Term]:
            yield from (*self.subject.list_common(), tag(s), tag(to), *more)
            yield from (*theorem.list_given(a, s), *theorem.list_given(b, s))
            yield from theorem.list_about_others(s)

        goals = {k: partial(x, b, self._state, s) for k, x in self._of_node.items()}
        premises = [
            Premise(Group.OWN, k, partial(x, a, self._state, s)) for k, x in self._of_node.items()
        ]
        premises.append(rare := Premise(Group.RARE, "", partial(theorem.state_rare, b, s)))
        differs = t.negate(t.equal(s, machine.me))
        yield Context(
            OTHERS_STEP,
            partial(assumed, differs),
            premises,
            goals,
            in_step=machine.frames,
        )
        goals, premises = {}, [rare]
        for x in self._messages:
            # Each premise is about a message of its own class, which need not exist for another.
            exists = t.apply_function(Function(f"exists.{x.about.__name__}", (), t.BOOL))
            old, new = (
                partial(self._state_if, exists, x, state, s, to, self._any_message(x))
                for state in (a, b)
            )
            premises.append(Premise(Group.OWN, x.name, old))
            goals[x.name] = new
        yield Context(LATER_STEP, assumed, premises, goals, in_step=machine.frames)

    def _state_if(self, exists: Term, fact: Fact, state: MachineState, *given: Symbolic) -> Term:
        return t.implies(exists, self._state_of_message(fact, state, *given))

    def _state_any_state(self) -> Context:
        subject, a = self.subject, self._machine.before
        env = SymbolicEnvironment({}, self._state)
        pairs = [
            (p.name, self._encoder.encode_with_definedness(p, env)) for p in subject.invariants
        ]
        goals: dict[str, Lazy] = {name: partial(t.conjunction, [x]) for name, (_, x) in pairs}
        rules: dict[str, Lazy] = {DEFINED: partial(t.conjunction, [x for _, (x, _) in pairs])}
        if subject.has_calls:
            rules["linearizable"] = subject.state_linearizable

        def assumed() -> Iterator[Term]:
            yield from (*subject.list_common(), *subject.vocabulary.list_members_of_entries())
            yield from self._theorem.list_given(a, None, of_servers=False)

        return Context(ANY_STATE, assumed, [*self._list_premises(self._state, None)], goals, rules)


def _with_neighbours(goal: Lazy) -> Term:
    return tag_neighbours(goal())


def _add(formulas: Callable[[], Iterable[Term]], last: Term) -> list[Term]:
    return [*formulas(), last]


def _state_defined(case: SymbolicActionResult) -> Term:
    return t.conjunction(x for x, _ in case.defined)


def _entry(of: v.Value, key: Term) -> v.Value:
    assert isinstance(of, v.MapValue)
    return of.at(key)


def _as_set(x: v.Value) -> v.SetValue:
    assert isinstance(x, v.SetValue)
    return x


def _list_new(fields: Fields, *earlier: Fields) -> list[v.Value]:
    """Return sets with at least the messages and outputs that one of the ``earlier`` states lacks:
    the first from which the encoder has visibly computed them."""
    made = list[v.Value]()
    for name in (x for x in MAILBOXES if x in fields):
        whole = _as_set(fields[name])
        added = (v.added_since(_as_set(x[name]), whole) for x in earlier)
        made.append(next((x for x in added if x is not whole), whole))
    return made


def _list_families(x: v.Value) -> Iterable[v.ElementFamily]:
    return v.element_families(_as_set(x))


def _is_initial(value: v.Value, first: v.Value) -> Term:
    """Return a formula that holds if a field has its first value. It leaves out a dict or a set
    that is not empty at first."""
    if isinstance(first, v.MapValue) or (
        isinstance(first, v.SetValue) and [*v.element_families(first)]
    ):
        return t.TRUE
    return v.values_equal(value, first)
