"""List the entries that a plan owes: the classes of a file, their properties and their clauses.

The key of a property is its class and its name, and that of a clause :func:`key_of_clause`. A
command may check the models of a file in several processes. An entry that one of them takes is on
the ledger of that model alone. An entry that none takes has the key None, which nothing ticks off.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from inspect import getattr_static
from typing import Any

from ....spec.lang.contract import Contract
from ....spec.lang.contract.binding import bind_contract, contract_of, is_agreement_misnamed
from ....spec.lang.model import Model, NoFailure, NoViolationFound, Violated
from ....spec.lang.nodes.description import is_layer, is_node_class, roles_of
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import Protocol
from ....spec.lang.source import span_of
from ...discovery.discover import FoundModel, FoundProof, Selection, list_subjects
from ...discovery.protocols import SAFETY, adds_actions, answers_for, has_same_steps, makes_claims
from ...explore.system import Gap, Note, Remark, Waiver
from ..plans.judge import Ledger
from .changes import list_idle_variants, list_properties_of_bases
from .items import list_classes, list_properties, list_unreachable, place_of
from .waivers import list_beside, waivers_of

__all__ = [
    "TO_DROP",
    "key_of_clause",
    "ledger_of_models",
    "ledger_of_proof",
    "list_dropped_invariants",
    "list_unchecked_classes",
]

TO_DROP = 'if it need not hold, declare the contract `.without("{}")`'
TO_SELECT = "add it to the `properties` of a model"

Entries = Iterator[tuple[object, Gap]]


def key_of_clause(model: Model | Proof, clause: str, contract: Contract) -> object:
    return model.protocol.__name__, model.name, clause, contract.output.__qualname__


def ledger_of_models(
    found: Sequence[FoundModel], monitored: Sequence[Model] = (), *, is_whole: bool = True
) -> Ledger:
    """Return what a check of these models owes, and of the contract in the ``monitored`` ones. It
    is not ``is_whole`` if an option selects properties."""
    own, owed = [x.model for x in found], list[tuple[object, Gap]]()
    for model in (x for x in own if is_whole and isinstance(x.expect, NoFailure)):
        owed += _list_selected(model)
    for model in (x for x in monitored if isinstance(x.expect, NoFailure)):
        owed += _list_clauses(model, model.protocol, "checked")
    remarks = [y for x in dict.fromkeys(x.protocol for x in own) for y in _list_remarks(x)]
    for selection in filter(None, (x.selection for x in found)):
        remarks += _list_unnamed(selection)
        owed += ((None, x) for x in list_unchecked_classes(selection))
        owed += ((None, x) for x in _list_unselected(selection) if is_whole)
    return Ledger(owed, waivers_of(own[0]).apply, remarks)


def ledger_of_proof(found: FoundProof, *, is_whole: bool = True) -> Ledger:
    """Return what a proof owes. It leaves liveness and reachable states to ``check``."""
    proof, owed = found.proof, list[tuple[object, Gap]]()
    if found.selection is not None:
        owed += ((None, x) for x in list_unchecked_classes(found.selection, is_proof=True))
    if not any(map(is_users, (proof.of, *roles_of(proof.of)))):
        return Ledger(owed, waivers_of(proof).apply)
    if is_whole:
        owed += _list_clauses(proof, proof.of, "proved")
        owed += _list_goals(proof, found.checked_beside)
    return Ledger(owed, waivers_of(proof).apply, [*_list_remarks(proof.of)])


# ---------------------------------------------------------------------------------------- classes
def _list_unchecked(selection: Selection) -> Iterator[type[Any]]:
    """Yield the classes of a file that claim something, and that no model or proof runs."""
    taken = [x for x in selection.subjects if selection.takes_proofs or isinstance(x, Model)]
    proofs = [x for x in selection.subjects if isinstance(x, Proof)]
    lemmas = {y for x in proofs for y in x.protocol.__mro__ if y not in x.of.__mro__}
    for cls in list_classes(selection.module):
        is_run = any(_runs(x, cls) for x in taken)
        if not is_run and cls not in lemmas and makes_claims(cls, selection.module):
            yield cls


def _runs(subject: Model | Proof, cls: type[Any]) -> bool:
    if isinstance(subject, Model):
        return answers_for(subject, subject.protocol if cls in roles_of(subject.protocol) else cls)
    return any(cls in roles_of(x) or has_same_steps(x, cls) for x in (subject.protocol, subject.of))


def _list_unnamed(selection: Selection) -> Iterator[Note]:
    """Yield the imported classes that have no model, and are no base. A command owes only those of
    the named files."""
    run = (y for x in selection.subjects for y in (x.protocol, *roles_of(x.protocol)))
    bases = {y for x in run for y in x.__mro__}
    for module in selection.unnamed:
        imported = Selection("", module, (), (*selection.subjects, *list_subjects(module)))
        for cls in (x for x in _list_unchecked(imported) if x not in bases and is_users(x)):
            message = f"{cls.__name__} was not checked, since its file is only imported"
            yield Note(message, place_of(cls), "name that file too, or its folder", urgent=True)


def list_unchecked_classes(selection: Selection, *, is_proof: bool = False) -> Iterator[Gap]:
    """Yield a gap for each class of a file that the command owes and does not run."""
    for cls in _list_unchecked(selection):
        name, bases = cls.__qualname__, ", ".join(x.__name__ for x in cls.__bases__)
        message, advice = f"no model checks {name}", f"write `protocol={name}` in a model"
        if vars(selection.module).get(cls.__name__) is not cls:
            advice = f"define it at the top level of {selection.file}, or give it a model"
        elif is_proof:
            message = f"no proof covers {name}"
            advice = (
                f"add it to PROOFS; `ballotproof prove --auto {selection.file}::{name}` tries it"
            )
        elif is_node_class(cls):
            message = f"no cluster checks {name}"
            advice = f"add `class {name}Cluster(Cluster[{name}]):` with its properties and a model"
        advice += f"\nif it is only a base for others, add `abc.ABC` after its base {bases}"
        yield Gap(message, place_of(cls), advice)


# ------------------------------------------------------------------------------------- properties
def _list_claims(protocol: type[Any]) -> dict[str, Any]:
    """Return the properties that a protocol has not removed, without its lemmas."""
    found = ((name, x) for _, name, x in list_properties(protocol) if not hasattr(x, "__lemma__"))
    return {name: x for name, x in found if getattr_static(protocol, name) is x}


def _selects(model: Model, protocol: type[Any], name: str) -> bool:
    """A model that expects a failure says nothing of any other property. One with fewer actions
    says nothing at all, and one with more shows only safety."""
    if not (has_same_steps(model.protocol, protocol) or has_same_steps(protocol, model.protocol)):
        return False
    is_safety = getattr(getattr_static(protocol, name, None), "__kind__", None) in SAFETY
    carries_over = is_safety and isinstance(model.expect, NoFailure)
    if adds_actions(protocol, model.protocol) or (
        adds_actions(model.protocol, protocol) and not carries_over
    ):
        return False
    if not isinstance(model.expect, NoFailure):
        return isinstance(model.expect, Violated) and model.expect.property == name
    is_selected = model.properties is None or name in model.properties
    return is_selected and getattr_static(model.protocol, name, None) is not None


def _list_selected(model: Model) -> Entries:
    """Yield the properties of a model. One with a budget may leave them to a complete search."""
    protocol, complete = model.protocol, list[Model]()
    if isinstance(model.expect, NoViolationFound):
        beside = list_beside(model, Model)
        complete = [x for x in beside if not isinstance(x.expect, NoViolationFound)]
    for name, method in _list_claims(protocol).items():
        if _selects(model, protocol, name) and not any(
            _selects(x, protocol, name) for x in complete
        ):
            message = f"{name} was not checked, since no model of it was searched completely"
            advice = "add a smaller model that selects it"
            entry = f"{protocol.__name__}.{name}"
            yield (protocol, name), Gap(message, span_of(method), advice, entry=entry)


def _list_unselected(selection: Selection) -> Iterator[Gap]:
    """Yield the properties of the user's that no model selects. Those of safety, and agreement, are
    owed in each setting of the constants."""
    models = [x for x in selection.subjects if isinstance(x, Model)]
    holding = [x for x in selection.own if isinstance(x, Model) and isinstance(x.expect, NoFailure)]
    for protocol in dict.fromkeys(x.protocol for x in holding):
        if not any(map(is_users, (protocol, *roles_of(protocol)))):
            continue
        own, agreement = [x for x in holding if x.protocol is protocol], _find_agreement(protocol)
        claims = {name: x for name, x in _list_claims(protocol).items() if is_users(x)}
        for name, method in claims.items():
            if not (takers := [x for x in models if _selects(x, protocol, name)]):
                yield _report_unselected(protocol, name)
            elif method.__kind__ in SAFETY and name != agreement:
                yield from _list_other_settings(own, takers, name)
        alike = [x for x in models if roles_of(x.protocol) == roles_of(protocol)]
        for name, gap in list_properties_of_bases(protocol):
            is_dropped = getattr_static(protocol, name, name) is None
            if not (
                is_dropped or name in claims or any(_selects(x, x.protocol, name) for x in alike)
            ):
                yield gap
        if agreement is not None:
            takers = [x for x in alike if _selects(x, x.protocol, agreement)]
            yield from _list_other_settings(own, takers, agreement)
    failing = (x.protocol for x in selection.own if isinstance(x, Model))
    for protocol in dict.fromkeys(x for x in failing if all(y.protocol is not x for y in holding)):
        yield from _list_unselected_of_bug(protocol, models)


def _list_other_settings(own: Sequence[Model], takers: Sequence[Model], name: str) -> Iterator[Gap]:
    """Yield the models in whose setting none of the ``takers`` of a property is."""
    for model in (x for x in own if x not in takers):
        from ...rounds.instances import Growth  # noqa: PLC0415  # slow to load

        if not any(Growth(model).is_covered_by(x, name) for x in takers):
            message = f"no model with the setting of `{model.name}` selects {name}"
            yield Gap(message, model.span, TO_SELECT, entry=f"{model.protocol.__name__}.{name}")


def _list_unselected_of_bug(protocol: type[Any], models: Sequence[Model]) -> Iterator[Gap]:
    """A class whose models all expect a failure may break its other properties too. It owes only
    those of its file that no model selects, and that no correct class owes."""
    for name, method in _list_claims(protocol).items():
        is_taken = any(
            isinstance(x.expect, NoFailure) or x.properties is None or name in x.properties
            for x in models
            if getattr_static(x.protocol, name, None) is method
        )
        if is_users(method) and method.__module__ == protocol.__module__ and not is_taken:
            yield _report_unselected(protocol, name)


def _report_unselected(protocol: type[Any], name: str) -> Gap:
    of, at = protocol.__name__, span_of(getattr_static(protocol, name))
    return Gap(f"no model of {of} selects {name}", at, TO_SELECT, entry=f"{of}.{name}")


def _list_goals(proof: Proof, models: Sequence[Model]) -> Entries:
    """Yield the properties of safety, except those that another proof or model has as its goal."""
    others = [x for x in list_beside(proof, Proof) if x.span != proof.span]
    for name, method in (_list_claims(proof.of) | _list_claims(proof.protocol)).items():
        if method.__kind__ not in SAFETY or not is_users(method):
            continue
        if name in proof.candidates and not hasattr(proof.of, name):
            continue  # the author has set this lemma aside
        if not hasattr(proof.of, name) and not proof.is_argument:
            continue  # a lemma of a written or inferred proof
        is_refinement = method.__kind__ == "refines"
        taken = (x.refinements if is_refinement else {name} - {*x.candidates} for x in others)
        pairs = zip(others, taken, strict=True)
        if any(name in names and has_same_steps(x.of, proof.of) for x, names in pairs):
            continue
        if not any(_selects(x, proof.of, name) for x in models):
            advice = f"add it to the `{'refinements' if is_refinement else 'goals'}` of a Proof"
            yield name, Gap(f"no proof covers {name}", span_of(method), advice, entry=name)


def list_dropped_invariants(proof: Proof, dropped: Sequence[str]) -> Iterator[Gap]:
    """Yield the user's invariants that inference has left out, except lemmas and candidates."""
    for name, method in _list_claims(proof.protocol).items():
        if name in dropped and name not in proof.candidates and is_users(method):
            advice = "correct it, remove it, or list it in the `candidates` of the Proof"
            yield Gap(f"the invariant {name} is not proved", span_of(method), advice, entry=name)


# ---------------------------------------------------------------------------------------- clauses
def _list_contracts(role: type[Any]) -> list[Contract]:
    found = [(x, y) for x in role.__mro__ for y in vars(x).values() if isinstance(y, Contract)]
    return [y for x, y in found if not any(x in other.__mro__[1:] for other, _ in found)]


def _list_clauses(subject: Model | Proof, cluster: type[Protocol], done: str) -> Entries:
    """Agreement is a property of the cluster. Progress has entries of its own."""
    main = contract_of(cluster)
    for role in roles_of(cluster):
        contracts = _list_contracts(role)
        for contract, clause in ((x, y) for x in contracts for y in x.CLAUSES if y != "progress"):
            is_main = main is not None and contract.output == main.output
            if any(clause in x.dropped for x in contracts):
                continue
            if clause == "agreement" and is_main and _find_agreement(cluster):
                continue
            of = f"{role.__name__} promises for {getattr(contract.output, '__name__', '')}"
            message, entry = f"{clause}, which {of}, is not {done}", f"{cluster.__name__}.{clause}"
            gap = Gap(message, place_of(cluster), TO_DROP.format(clause), entry=entry)
            yield key_of_clause(subject, clause, contract), gap


def _find_agreement(cluster: type[Any]) -> str | None:
    """Return the name of the invariant that states agreement."""
    if (contract := contract_of(cluster)) is None or not contract.promises("agreement"):
        return None
    name = contract.agreement
    if name is not None and not is_agreement_misnamed(cluster, contract):
        return name if getattr_static(cluster, name, None) is not None else None
    from ....spec.lang.contract.monitoring import find_agreement  # noqa: PLC0415  # slow to load

    binding = bind_contract(roles_of(cluster))
    return None if binding is None else find_agreement(cluster, binding)


def _list_remarks(protocol: type[Any]) -> Iterator[Remark]:
    """Yield what the code shows by itself, and the inherited members that the user has removed. The
    bounds of a verdict name the clauses that a contract drops."""
    yield from list_unreachable(protocol)
    yield from list_idle_variants(protocol)
    for cls in (x for x in protocol.__mro__ if is_users(x) and not is_layer(x)):
        for name in (name for name, x in vars(cls).items() if x is None):
            is_removed = getattr_static(protocol, name) is None
            if is_removed and any(hasattr(vars(x).get(name), "__kind__") for x in cls.__mro__):
                yield Waiver(f"{name}: it is None in {cls.__name__}")
