"""The stage for a variant that counts votes where its base asks for a quorum.

The proof of a base covers all quorums that intersect, so it cannot relate them to a count. A
variant that elects with any such quorum, but commits with a majority, is indeed unsafe for some of
them. This stage proves it for the quorums that its models have: the majorities.

It does not run if a model has other quorums, or if the lemmas about quorums hold without that
assumption.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....spec.lang.assumed_majorities import Majorities, assumed_majorities, has_majorities
from ....spec.lang.errors import Unsupported
from ....spec.lang.execute import Execution
from ....spec.lang.model import sorts_of
from ....spec.lang.mutable_values import thaw_fields
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.values import QuorumOf
from ....spec.machine.language import list_subsets
from ...backends.fol.signature import EncodingOptions
from ...induction.argument.prover import ArgumentProver
from ...induction.inference.overrides import Override, quorum_tests_of
from ...induction.inference.proof_source import LANGUAGE, ProofSource
from ...induction.inference.starting_proof import StartingProof, with_overrides
from ...induction.obligations.names import ObligationKey
from ...induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ...induction.solving.queries import QueryEncoder
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import SetSort
from ..plans.stage import NotApplicable, Open, Outcome, Turn
from ..proving.drafts import Draft, Drafts, source_of_lemmas
from ..proving.proof_subject import ProofSubject

DECLARATION = "assumed_quorums"
NO_COUNT = NotApplicable("the variant does not count in place of a quorum")


@source_of_lemmas
def run(subject: ProofSubject, _: Turn) -> Drafts[Outcome]:
    """Try the base's lemmas. The later stages keep the assumption, since they need it too."""
    start, conditions = subject.start, subject.given.conditions
    sorts = [x for x in sorts_of(start.proof.protocol) if issubclass(x, QuorumOf)]
    if not (subject.is_node_code and start.inherited and start.proof.instances) or len(sorts) != 1:
        return NO_COUNT
    if not _has_only_majorities(start, sorts[0]):
        return NotApplicable("a model has other quorums than majorities")
    if not assumed_majorities(start.proof.protocol):
        actions = _list_counting_actions(conditions, sorts[0].base().__name__)
        tests = quorum_tests_of(start.proof.protocol, start.proof.of, sorts[0])
        lemmas = [x for x in tests if x in conditions.invariants_by_name]
        if _are_proved(subject, start, [str(ObligationKey(x, y)) for x in actions for y in lemmas]):
            return NO_COUNT
        subject.begin_with(start := with_overrides(start, [_declare_majorities(sorts[0])]))
    source = ProofSource(_as_argument(start), dropped=tuple(subject.given.unused))
    yield Draft(source, subject.log_prover_settings)
    return Open("the base's lemmas do not suffice")


def assume_majorities(subject: ProofSubject) -> StartingProof | None:
    """Return the start with that assumption, if the code counts and the models allow it."""
    start = subject.start
    sorts = [x for x in sorts_of(start.proof.protocol) if issubclass(x, QuorumOf)]
    if len(sorts) != 1 or assumed_majorities(start.proof.protocol):
        return None
    if not (_has_only_majorities(start, sorts[0]) and counts_votes(subject)):
        return None
    return with_overrides(start, [_declare_majorities(sorts[0])])


def list_smaller_quorums(start: StartingProof) -> list[str]:
    """Return the user's tests of quorums that a minority passes, in a model whose sort of quorums
    has the majorities. The base's lemmas are about that sort, and so are false."""
    sorts = [x for x in sorts_of(start.proof.protocol) if issubclass(x, QuorumOf)]
    if not (start.machine and start.proof.instances and len(sorts) == 1):
        return []
    if not _has_only_majorities(start, sorts[0]):
        return []
    execution, ids = Execution(start.proof.instances[0]), start.machine.ids
    with execution.universe:
        cluster: Any = thaw_fields(execution.thaw(next(iter(execution.initial()))))
        minorities = [x for x in list_subsets(ids) if 2 * len(x) <= len(ids)]
        nodes = [cluster.nodes[s] for s in ids]
        return [
            name
            for name in start.machine.quorums
            if is_users(getattr(type(nodes[0]), name))
            if not hasattr(cluster, name)  # there, it corrects a guess of the theorem of logs
            if any(getattr(node, name)(x) for node in nodes for x in minorities)
        ]


def _has_only_majorities(start: StartingProof, sort: type[QuorumOf[Any]]) -> bool:
    return all(has_majorities(x, sort) for x in (*start.models, *start.proof.instances))


def counts_votes(subject: ProofSubject) -> bool:
    sorts = (x for x in sorts_of(subject.start.proof.protocol) if issubclass(x, QuorumOf))
    return any(_list_counting_actions(subject.given.conditions, x.base().__name__) for x in sorts)


def _declare_majorities(sort: type) -> Override:
    line = f"    {DECLARATION} = {Majorities.__name__}({sort.__name__})"
    homes = {Majorities.__name__: LANGUAGE, sort.__name__: sort.__module__}
    return Override(DECLARATION, (line,), homes)


def _as_argument(start: StartingProof) -> StartingProof:
    """The triggers of the base's proof are chosen for its own code, and that prover needs none."""
    return replace(start, proof=replace(start.proof, triggers="automatic"))


def _list_counting_actions(conditions: VerificationConditions, sort: str) -> list[str]:
    """Return the actions that compare a number of elements of the sort with a threshold."""
    found = []
    for action in filter(_may_count, conditions.spec.actions):
        encoder = QueryEncoder(conditions, EncodingOptions(tags=False))
        encoder.evaluator.collecting = True  # so that no set is left for lazy evaluation
        with suppress(Unsupported):
            encoder.action_cases(action)
            if any(x.measure.of.name == sort for x in encoder.thresholds.found.values()):
                found.append(action.name)
    return found


def _may_count(action: n.Action) -> bool:
    """A threshold needs the size of something that is not stored, such as a sort or a list."""
    sizes = (e.of for e in walk.subexpressions(action.body) if isinstance(e, n.Size))
    return any(not isinstance(x, n.Attr | n.MapGet) or isinstance(x.sort, SetSort) for x in sizes)


def _are_proved(subject: ProofSubject, start: StartingProof, obligations: Sequence[str]) -> bool:
    """Return whether these hold for all quorums, as they do if the counts only steer timeouts."""
    if not obligations:
        return True
    subject.begin_phase("testing whether any quorums will do")
    conditions = generate_obligations(_as_argument(start).proof)
    prover = ArgumentProver(conditions, replace(subject.log_prover_settings, thorough=False), {})
    return all(
        (prover.trivial_or_cached_result(x) or prover.prove_obligation(x)).status.holds
        for x in conditions.select_obligations(obligations)
    )
