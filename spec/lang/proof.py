"""A proof: an inductive invariant that shows a protocol safe for every size."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from types import FunctionType
from typing import Any, Literal

from .classes import dataclass
from .diagnostics import Diagnostic
from .errors import Span
from .fairness import Fairness
from .lemmas import lemmas_of
from .model import Model, evaluate_assumptions, is_class
from .network import NetworkModel
from .protocol import Protocol, methods_of
from .ranking import Ranking
from .source import called_from, part_of_call
from .values import Universe

__all__ = ["Method", "Proof", "properties_except"]

Method = Callable[..., Any]


@dataclass(frozen=True, kw_only=True)
class Proof:
    """A parameterized proof: for any number of nodes, ballots, terms, values and entries.

    ``protocol`` extends the specification ``of`` with invariants and *ghost* fields: history
    variables on which no guard and no other field depends. All invariants of ``protocol``,
    inherited ones included, are proved together by induction: they hold initially, and every action
    preserves them. Its step invariants are proved for every step from a state in which the
    invariants hold. ``goals`` names the properties of ``of`` to be established, by default all its
    invariants and step invariants; the others are lemmas.

    ``instances`` are finite models. They show that the assumptions and actions are satisfiable, and
    they are searched for steps that break an invariant. ``network`` is the network model of the
    proof, by default a set that only grows, which covers loss, duplication and reordering.
    ``restarts`` lets nodes crash and restart any number of times, if fields are declared durable
    and volatile.

    ``order`` selects the encoding of total orders: by axioms, or embedded in the integers. Both are
    sound for every total order; which is faster depends on the proof.

    ``lemmas`` is a hint for the solver: for a proof obligation such as ``"accept/agreement"``, it
    names the invariants from which it follows. The key ``"agreement"`` means all obligations of
    that property. A name with a prime, such as ``"votes_final'"``, means that invariant in the
    state after the step; it must come before the property in the argument, where lemmas in source
    order precede the protocol's properties. Invariants that a property's docstring names in
    backquotes are tried without a hint.

    ``last`` names lemmas that are moved to the end of that order, so that an inherited lemma can
    use those of a subclass after the step. In ``lemmas``, the key ``"any state/agreement"`` says
    that an invariant follows from others without induction; the solver then spends more on that.

    ``triggers`` controls to which values the solver applies a lemma that holds for all values.
    ``triggers="reads"`` suits code that computes with indices: the solver instantiates a lemma only
    where its sequences and maps are read. It then relies on the hints, and ignores ``order``.
    ``"positions"``, which inferred proofs of replicated logs have, also keeps terms apart from
    indices. ``"automatic"`` selects the prover that a class with a ``@lemma`` always gets.

    ``candidates`` names invariants of ``protocol`` that are neither assumed nor proved.
    ``prove --bounded`` says which of them would exclude the first state of a counterexample to
    induction. An invariant of ``of`` can be a candidate only if ``goals`` leaves it out.

    ``scenario`` leads the search of an instance to actions that random walks seldom reach. Each
    step is an action with its first arguments, such as ``"on_vote s1 s2"``.

    ``contract_tests`` compare code that the proof does not read with what stands in its place. Each
    is called with many seeded ``random.Random`` objects first, and raises if they differ. An
    attribute ``seeds`` of the function says with how many, by default 200. The proof also stops
    if the tests give a condition in unread code only one outcome.

    With ``quorums_intersect=False`` the proof does not assume that any two quorums intersect, so it
    covers protocols whose actions themselves test which sets are quorums.

    ``refinements`` names the ``@refines`` methods of ``protocol`` to be proved; they may read ghost
    fields. ``abstract_steps`` limits the abstract actions that the solver tries for an action. A
    parameter of an abstract action takes the value of the concrete action's parameter of the same
    name and type, if there is one. ``witnesses`` maps an abstract action to a method of
    ``protocol`` that computes its last parameters from earlier ones, those of the concrete action,
    and the state after the step. A parameter of type int needs such a method, because the solver
    cannot try every number.

    ``inherits`` is a proof of a protocol that this one refines; it is proved first. Its invariants
    need no induction here, if ``protocol`` has them too and the mapping copies their fields.

    ``rankings`` prove liveness properties of ``of``, for the behaviours that satisfy ``fairness``.
    ``timing`` says in words what the guards of ``of`` assume about time; it is only quoted.
    """

    name: str
    protocol: type[Protocol]
    of: type[Protocol]
    instances: Sequence[Model] = ()
    network: NetworkModel | None = None
    restarts: bool = False
    goals: Iterable[str] | None = None
    order: Literal["axioms", "int"] = "axioms"
    lemmas: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    candidates: Iterable[str] = ()
    fairness: Sequence[Fairness] = ()
    rankings: Sequence[Ranking] = ()
    timing: Sequence[str] = ()
    slow: bool = False
    last: Sequence[str] = field(default=(), kw_only=True)
    quorums_intersect: bool = field(default=True, kw_only=True)
    refinements: Sequence[str] = field(default=(), kw_only=True)
    abstract_steps: Mapping[Method, Sequence[Method]] = field(default_factory=dict)
    witnesses: Mapping[Method, Method] = field(default_factory=dict)
    triggers: Literal["tags", "reads", "positions", "automatic"] = "tags"
    scenario: Sequence[str] = ()
    contract_tests: Sequence[Callable[[Any], None]] = field(default=(), kw_only=True)
    inherits: Proof | None = field(default=None, repr=False)
    span: Span | None = field(default=None, compare=False, repr=False)  # where it is written

    def __post_init__(self) -> None:
        if self.span is None:
            object.__setattr__(self, "span", called_from())

    def check(self) -> None:
        """Raise SpecError for an argument of the wrong type, or an instance of another protocol."""
        self.check_arguments()
        for model in self.instances:
            if model.protocol is not self.protocol:
                raise Diagnostic.PROOF_INSTANCE.error(
                    model.at("protocol") or self.at("instances"),
                    name=model.name,
                    other=getattr(model.protocol, "__name__", repr(model.protocol)),
                    protocol=self.protocol.__name__,
                )

    def check_arguments(self, *some: str) -> None:
        """Raise SpecError for an argument of the wrong type; with ``some``, check only those."""
        for argument, is_right, wanted, example in self._argument_rules():
            given = getattr(self, argument)
            if (not some or argument in some) and not is_right(given):
                raise Diagnostic.PROOF_ARGUMENT.error(
                    self.at(argument) or self.span,
                    argument=argument,
                    given=getattr(given, "__name__", repr(given)),
                    wanted=wanted,
                    example=f"`{example}`",
                )

    def _argument_rules(self) -> Iterator[tuple[str, Callable[[Any], bool], str, str]]:
        """Yield each argument's name, its validator, a description of its type, and an example."""
        yield "name", lambda x: isinstance(x, str), "a string", 'name="any size"'
        for argument in ("protocol", "of"):
            yield argument, _is_protocol, "a protocol", f"{argument}=Voting"
        example = 'instances=[Model(name="...", protocol=..., sizes={...: 2})]'
        yield "instances", _is_list_of(Model), "a list of models", example
        example = "network=FifoNetwork(capacity=1)"
        yield "network", _is_network, "a network", example
        yield "restarts", lambda x: isinstance(x, bool), "True or False", "restarts=True"
        example = "quorums_intersect=False"
        yield "quorums_intersect", lambda x: isinstance(x, bool), "True or False", example
        wanted, example = "a list of names", 'goals=["agreement"]'
        yield "goals", lambda x: x is None or _is_name_collection(x), wanted, example
        yield "candidates", _is_name_collection, wanted, 'candidates=["agreement"]'
        yield "last", _is_name_collection, wanted, 'last=["votes_final"]'
        yield "refinements", _is_name_collection, wanted, 'refinements=["voting"]'
        example = "abstract_steps={Concrete.action: [Abstract.action]}"
        yield "abstract_steps", _is_step_mapping, "a dict of lists of actions", example
        example = "witnesses={Abstract.action: Proof.method}"
        yield "witnesses", _is_method_mapping, "a dict of methods", example
        example = "inherits=PROOF_OF_THE_ABSTRACT_PROTOCOL"
        yield "inherits", lambda x: x is None or isinstance(x, Proof), "a proof", example
        wanted = '"axioms" or "int"'
        yield "order", lambda x: x in ("axioms", "int"), wanted, 'order="axioms"'
        wanted = '"tags", "reads", "positions" or "automatic"'
        known = ("tags", "reads", "positions", "automatic")
        yield "triggers", lambda x: x in known, wanted, 'triggers="tags"'
        example = 'lemmas={"action/claim": ("invariant", ...)}'
        yield "lemmas", _is_lemma_mapping, "a dict of tuples of names", example
        example = "fairness=[weakly_fair(...)]"
        yield "fairness", _is_list_of(Fairness), "a list of fairness assumptions", example
        example = "rankings=[Ranking(of=..., rank=..., helpful={...})]"
        yield "rankings", _is_list_of(Ranking), "a list of rankings", example
        yield "timing", _is_list_of(str), "a list of strings", 'timing=["timeouts settle"]'
        yield "scenario", _is_list_of(str), "a list of strings", 'scenario=["timeout s1"]'
        yield (
            "contract_tests",
            _is_list_of(FunctionType),
            "a list of functions",
            "contract_tests=[log]",
        )

    @property
    def is_argument(self) -> bool:
        """Whether this is a written argument, whose lemmas are answered handler by handler."""
        return self.triggers == "automatic" or bool(lemmas_of(self.protocol))

    def evaluate_assumptions(
        self, model: Model, universe: Universe | None = None
    ) -> dict[str, bool]:
        """Evaluate the assumptions of this proof in an instance, whose universe may be given."""
        found = evaluate_assumptions(model.protocol, universe or model.universe())
        declared = methods_of(model.protocol, "assumption")
        return {x: true for x, true in found.items() if self.quorums_intersect or x in declared}

    def at(self, argument: str, key: str | None = None) -> Span | None:
        """Return the span of an argument of the proof, or of one entry of a dict argument."""
        return part_of_call(self.span, argument, key)


def properties_except(protocol: type[Protocol], *names: str) -> list[str]:
    """Return the names of the invariants and step invariants of a protocol, without these."""
    every = (*methods_of(protocol, "invariant"), *methods_of(protocol, "step_invariant"))
    return [name for name in every if name not in names]


def _is_protocol(given: object) -> bool:
    return is_class(given, Protocol)


def _is_network(given: object) -> bool:
    return given is None or isinstance(given, NetworkModel)


def _is_list_of(kind: type[Any]) -> Callable[[Any], bool]:
    return lambda given: isinstance(given, list | tuple) and all(isinstance(x, kind) for x in given)


def _is_name_collection(given: object) -> bool:
    """Return whether this is a collection of strings, and not itself a string."""
    if isinstance(given, str) or not isinstance(given, Collection):
        return False
    return all(isinstance(x, str) for x in given)


def _is_step_mapping(given: object) -> bool:
    are_methods = _is_list_of(FunctionType)
    return isinstance(given, Mapping) and all(map(are_methods, ([*given], *given.values())))


def _is_method_mapping(given: object) -> bool:
    return isinstance(given, Mapping) and _is_list_of(FunctionType)([*given, *given.values()])


def _is_lemma_mapping(given: object) -> bool:
    return isinstance(given, Mapping) and all(
        isinstance(cell, str) and _is_name_collection(names) for cell, names in given.items()
    )
