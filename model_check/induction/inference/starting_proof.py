"""Make the proof from which inference starts: one without lemmas, or that of a base class."""

from __future__ import annotations

import sys
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import field, replace

from ....spec.lang.assumed_majorities import assumed_majorities
from ....spec.lang.classes import dataclass
from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.model import Model, constants_of, evaluate_assumptions, sorts_of
from ....spec.lang.network import BagNetwork, NetworkModel, SetNetwork
from ....spec.lang.nodes.description import is_cluster, roles_of
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import Protocol
from ....spec.lang.reflection_cache import caching_reflection
from ....spec.lang.values import SubsetOf
from ....spec.machine.description import MachineDescription
from ...discovery.companions import companions_of
from ...discovery.copied_bases import is_rebound
from ..bounded.finite_instance import adapt_model_to_proof
from ..local.facts import find_machine
from ..obligations.names import unprimed
from ..obligations.proof_obligations import VerificationConditions, generate_obligations
from ..proof_reuse import combine_proof_with_variant, find_existing_proof, inherit_solver_hints
from .compile_subclasses import load_source_as_module, protocol_types_by_name
from .overrides import Override, ghost_updates_for
from .restated_lemmas import restate_lemmas

__all__ = ["StartingProof", "build_starting_proof", "hints_with_own_invariants", "with_overrides"]

MAX_INSTANCES = 3


@dataclass(frozen=True, slots=True)
class StartingProof:
    """A proof to which lemmas are added, in a class with these ``bases``.

    ``inherited`` is the proof of a base whose lemmas and ghost state it has. ``note`` says why
    there is none, if a base has a proof that does not fit. ``models`` are the user's own.
    """

    proof: Proof
    bases: tuple[type[Protocol], ...]
    inherited: Proof | None = None
    note: str = ""
    models: Sequence[Model] = ()
    may_drop_lemmas: bool = False
    """Whether a false lemma of the user's is replaced, as an inherited one always is."""
    models_on_other_networks: Sequence[Model] = ()
    """The user's models whose network is not the proof's, unless the user chose the latter."""
    mixins: tuple[type[Protocol], ...] = ()
    """The further classes of lemmas that it has besides those of ``inherited``."""
    overrides: Sequence[Override] = ()
    """The methods of the inherited proof that are adapted to the variant."""
    functions: Mapping[str, str] = field(default_factory=dict)
    """The module of each of the protocol's functions that generated lemmas may call."""
    machine: MachineDescription | None = None
    """The abstract machine whose rules are tried first. The proof then has no lemmas yet."""
    faults: tuple[NetworkModel | None, bool | None] = (None, None)
    """With a machine, the network and the restarts that were asked for."""
    needs_lemmas: bool = True
    """Whether a proof by the rules of a guessed machine will not do."""
    is_declared: bool = False
    """Whether a file has this proof already."""

    def with_lemmas_of_base(self) -> StartingProof:
        """Return the start for a protocol that its machine does not prove."""
        if self.machine is None:
            return self
        network, restarts = self.faults
        return build_starting_proof(self.proof.of, self.models, network=network, restarts=restarts)

    @property
    def imported_names(self) -> dict[str, str]:
        """The module of each global name that the overrides and the lemmas use."""
        used = {name: module for x in self.overrides for name, module in x.imports.items()}
        return {**self.functions, **used}

    @property
    def scope(self) -> dict[str, object]:
        """The values of those names, and the bases."""
        names = {x: getattr(sys.modules[module], x) for x, module in self.imported_names.items()}
        return {**names, **{x.__name__: x for x in self.bases}}

    @classmethod
    def from_user_proof(cls, proof: Proof) -> StartingProof:
        """Start from a proof that the user wrote."""
        return cls(proof, (proof.protocol,))


@caching_reflection()
def build_starting_proof(
    protocol: type[Protocol],
    models: Sequence[Model],
    *,
    network: NetworkModel | None = None,
    restarts: bool | None = None,
    inherit: bool = True,
    by_machine: bool = False,
) -> StartingProof:
    """Return the proof of a protocol's properties to start from.

    By default it covers restarts if one of the models has them, and the set network unless none
    has that. ``by_machine`` leaves out the lemmas of a base if the protocol has a machine.
    """
    machine = find_machine(protocol) if by_machine else None
    if machine is not None:
        bare = build_starting_proof(
            protocol, models, network=network, restarts=restarts, inherit=False
        )
        if bare.models == [*models]:  # otherwise a model breaks an assumption
            return replace(bare, machine=machine, faults=(network, restarts))
    networks = [m.network for m in models]
    is_general = not models or any(x is None or isinstance(x, SetNetwork) for x in networks)
    proof = Proof(
        name="inferred",
        protocol=protocol,
        of=protocol,
        network=network or (None if is_general else networks[0]),
        restarts=any(m.restarts for m in models) if restarts is None else restarts,
    )
    proof.check()
    start = _inherit_base_lemmas(proof) if inherit else StartingProof.from_user_proof(proof)
    if start.inherited is not None and network is None and isinstance(proof.network, BagNetwork):
        # A bag has no first-order form, and the base's proof covers it with its own network.
        start = replace(start, proof=replace(start.proof, network=start.inherited.network))
    usable = [m for m in models if all(evaluate_assumptions(protocol, m.universe()).values())]
    chosen = [m for m in usable if not m.slow] or usable or models
    distinct = {repr((m.sizes, m.quorums, m.constants)): m for m in reversed(chosen)}
    chosen = [m for m in chosen if m in distinct.values()][:MAX_INSTANCES]
    instances = [
        replace(adapt_model_to_proof(start.proof, m), fairness=(), slow=False) for m in chosen
    ]
    if start.inherited is not None:
        instances += [
            adapt_model_to_proof(start.proof, m)
            for m in start.inherited.instances[:1]
            if _satisfies_assumptions(adapt_model_to_proof(start.proof, m))
        ]
    proved = start.proof.network or SetNetwork()
    others = [m for m in usable if network is None and (m.network or SetNetwork()) != proved]
    proof = replace(start.proof, instances=instances)
    start = replace(start, models=usable, models_on_other_networks=others)
    return replace(start, proof=proof, needs_lemmas=not by_machine)


def with_overrides(start: StartingProof, overrides: Sequence[Override]) -> StartingProof:
    """Return a starting proof with further overrides. **Errors** SpecError if it cannot be read."""
    known = start.imported_names  # an override of an override was read from generated source
    overrides = [
        x._replace(imports={k: known.get(k, v) for k, v in x.imports.items()}) for x in overrides
    ]
    start = replace(
        start, overrides=[*{x.name: x for x in (*start.overrides, *overrides)}.values()]
    )
    name, bases = f"{start.proof.of.__name__}Adapted", ", ".join(x.__name__ for x in start.bases)
    lines = [f"class {name}({bases}):", "    ...", *(x for y in start.overrides for x in y.lines)]
    module = load_source_as_module("\n".join([*lines, ""]), start.scope)
    proof = replace(start.proof, protocol=getattr(module, name))
    proof = replace(proof, instances=[adapt_model_to_proof(proof, m) for m in proof.instances])
    generate_obligations(proof)
    return replace(start, proof=proof)


def hints_with_own_invariants(
    start: StartingProof, conditions: VerificationConditions, dropped: Collection[str]
) -> dict[str, tuple[str, ...]]:
    """Add a variant's own invariants to the inherited hints for the actions that it has changed."""
    if start.inherited is None:
        return {}
    mine, base, written = start.proof.of, start.inherited, start.proof.lemmas
    own = [x for x in conditions.invariants_by_name if not hasattr(base.protocol, x)]
    made = {}
    for cell in conditions.obligations if own else ():
        name, claim = cell.action_name, cell.property_name
        if cell.action_label == name and getattr(mine, name, None) is not getattr(
            base.of, name, None
        ):
            cited = written.get(claim, conditions.lemmas_cited_in_docstring(claim))
            used = (*written.get(cell.name, cited), *own)
            if claim not in dropped:
                made[cell.name] = tuple(x for x in used if unprimed(x) not in dropped)
    return made


def _satisfies_assumptions(model: Model) -> bool:
    try:
        return all(evaluate_assumptions(model.protocol, model.universe()).values())
    except SpecError:
        return False


def _inherit_with_other_parameters(proof: Proof, known: Proof) -> StartingProof:
    """Put the variant before the lemmas, so that its actions hide the proof's, whose parameters no
    longer fit, and repeat the updates of ghost fields."""
    updates = list(ghost_updates_for(known.protocol, known.of, proof.of))
    start = with_overrides(StartingProof(proof, (proof.of, known.protocol), known), updates)
    return replace(start, proof=inherit_solver_hints(known, start.proof))


def _is_copy_of_proved_base(protocol: type[Protocol]) -> bool:
    known = companions_of(protocol).proof and find_existing_proof(protocol)
    return isinstance(known, Proof) and is_rebound(known.protocol)


def _restate_base_lemmas(proof: Proof, known: Proof) -> StartingProof:
    bases, members = restate_lemmas(known, proof.of)
    start = with_overrides(StartingProof(proof, bases, known), members)
    return replace(start, proof=inherit_solver_hints(known, start.proof))


def _can_join(start: StartingProof, lemmas: type[Protocol]) -> bool:
    """Whether a further class of lemmas has a name of its own in the proof's source, needs no
    sort or constant that the instances lack, and does not narrow the theorem to majorities."""
    protocol = start.proof.protocol
    named = (*start.bases, *roles_of(protocol))
    return (
        lemmas.__name__ not in {*protocol_types_by_name(protocol), *(x.__name__ for x in named)}
        and all(issubclass(x, SubsetOf) for x in {*sorts_of(lemmas)} - {*sorts_of(protocol)})
        and constants_of(lemmas).keys() <= constants_of(protocol).keys()
        and {*assumed_majorities(lemmas)} <= {*assumed_majorities(protocol)}
    )


def _add_lemmas_of_mixins(start: StartingProof, first: Proof) -> StartingProof:
    """Also extend the proof of each other base that none of the chosen proofs is about, if it fits
    with them. ``class Mine(A, B)`` then gets ``class MineProof(AProof, BProof, Mine)``."""
    mine, chosen = start.proof.of, [first]
    for base in mine.__mro__[1:] if is_cluster(mine) and len(start.bases) > 1 else ():
        if not is_cluster(base) or any(issubclass(x.protocol, base) for x in chosen):
            continue
        with suppress(SpecError, Unsupported):
            if (known := find_existing_proof(base)) is None or is_rebound(known.protocol):
                continue
            if not _can_join(start, known.protocol):
                continue
            lemmas = [x.protocol for x in (*chosen, known)]
            combined = combine_proof_with_variant(lemmas[0], first.of, mine, lemmas[1:])
            proof = replace(start.proof, protocol=combined, lemmas={})
            for x in (known, *reversed(chosen)):  # the first decides on the encoding
                own = inherit_solver_hints(x, replace(proof, lemmas={}))
                joined = {
                    k: (*dict.fromkeys((*y, *proof.lemmas.get(k, ()))),)
                    for k, y in own.lemmas.items()
                }
                last = (*dict.fromkeys((*own.last, *proof.last)),)
                proof = replace(own, lemmas={**proof.lemmas, **joined}, last=last)
            start = replace(start, proof=proof, bases=(*lemmas, mine), mixins=(*lemmas[1:],))
            chosen.append(known)
    return start


def _inherit_base_lemmas(proof: Proof) -> StartingProof:
    """Add the lemmas and the ghost state of the nearest base whose proof fits, and of the further
    mixins."""
    mine, note = proof.of, ""
    for base in mine.__mro__:
        if base is mine and not _is_copy_of_proved_base(mine):
            continue
        if (
            base is Protocol
            or not issubclass(base, Protocol)
            or not (known := find_existing_proof(base))
        ):
            continue
        try:
            if is_rebound(known.protocol):
                with suppress(SpecError, Unsupported):  # as when it defines records
                    return _restate_base_lemmas(proof, known)
            combined = combine_proof_with_variant(known.protocol, base, mine)
            made = inherit_solver_hints(known, replace(proof, protocol=combined))
        except (SpecError, Unsupported) as error:
            with suppress(SpecError, Unsupported, TypeError, OSError):
                adapt = _restate_base_lemmas if is_cluster(mine) else _inherit_with_other_parameters
                return adapt(proof, known)
            said = getattr(error, "message", error)
            note = note or f"the proof of {base.__name__} does not fit: {said}"
            continue
        bases = (mine,) if combined is mine else (known.protocol, mine)
        return _add_lemmas_of_mixins(StartingProof(made, bases, known), known)
    return StartingProof(proof, (mine,), note=note)
