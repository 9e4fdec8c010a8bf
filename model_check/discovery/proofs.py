"""Resolve command-line targets to proofs. :mod:`.discover` describes the targets."""

from __future__ import annotations

import fnmatch
from collections import Counter
from collections.abc import Iterable, Sequence
from types import ModuleType

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import UsageError
from ...spec.lang.lemmas import lemmas_of
from ...spec.lang.model import Model
from ...spec.lang.proof import Proof
from ...spec.lang.protocol import Protocol
from ...spec.lang.source import list_in_file_of
from ..support.spelling_suggestions import did_you_mean
from .discover import (
    TARGETS,
    FoundModel,
    FoundProof,
    example_modules,
    import_target,
    list_imported,
    matches_module,
    own_or_inherited_models,
    read_models_or_proofs_list,
    shipped_modules,
    slug_of,
    span_of_model_list,
    split_target,
)
from .importing import PROOFS, PROVED_BY_RULES, import_by_name
from .protocols import protocols_in

__all__ = [
    "NoProofsError",
    "find_proofs",
    "find_written_arguments",
    "proof_of_lemmas",
    "shipped_proofs",
]


def shipped_proofs(modules: Iterable[str] | None = None) -> list[FoundProof]:
    """The shipped proofs, or those of some modules of ``proofs``. **Errors** SpecError."""
    names = shipped_modules(PROOFS) if modules is None else modules
    return [f for x in names for f in _read_and_validate_proofs(import_by_name(f"{PROOFS}.{x}"), x)]


def _read_and_validate_proofs(module: ModuleType, name: str) -> list[FoundProof]:
    proofs = read_models_or_proofs_list(module, "PROOFS")
    if not isinstance(proofs, list | tuple) or not all(isinstance(p, Proof) for p in proofs):
        raise Diagnostic.NO_PROOFS.error(span_of_model_list(module, "PROOFS"), name=name)
    for proof in proofs:
        proof.check_arguments("name", "protocol", "of")
    found = [FoundProof(name, proof) for proof in proofs]
    alike = Counter(f.identity for f in found)
    found = [f.qualified_by_class() if alike[f.identity] > 1 else f for f in found]
    seen: set[str] = set()
    for f in found:
        if f.identity in seen:
            raise Diagnostic.PROOF_TWICE.error(
                f.proof.span, name=f.proof.name, protocol=f.proof.protocol.__name__
            )
        seen.add(f.identity)
    return found


class NoProofsError(UsageError):
    """A file has no ``PROOFS``."""


def find_proofs(target: str, *, keep_imported: bool = False) -> list[FoundProof]:
    """All proofs that a target names: a module of ``proofs`` or a folder there, a protocol or the
    class of a proof, or a file. Unless ``keep_imported`` is set, proofs that a file has imported
    do not stand for its own protocols. **Errors** UsageError when there is none, SpecError."""
    left, name, slug = split_target(target)
    if "::" in target or left.lower().endswith(".py") or left in example_modules():
        shown, module = import_target(left)
        proofs = _read_and_validate_proofs(module, shown)
        is_named = slug or any(name in _protocol_and_proof_class_names(p) for p in proofs)
        is_imported = len(list_imported(module, "PROOFS")) == len(proofs)
        if is_imported and protocols_in(module) and not (keep_imported or is_named):
            proofs = []
        proofs += find_written_arguments(module, shown, proofs, name)
        chosen = [
            p
            for p in proofs
            if (not name or name in _protocol_and_proof_class_names(p))
            and slug in ("", slug_of(p.proof.name))
        ]
        if not chosen:
            known = list(dict.fromkeys(f"{left}::{p.proof.protocol.__name__}" for p in proofs))
            if not known:
                raise NoProofsError(
                    f"{left} has no PROOFS, a list of Proof(...); `ballotproof prove {left} --auto "
                    "--write proof.py` infers one and writes it"
                )
            raise UsageError(f"nothing is called {target!r}; its proofs are {', '.join(known)}")
        return chosen
    modules = shipped_modules(PROOFS)
    pattern, _, slug = left.lower().partition("/")
    if (private := TARGETS.PROGRESS.get(left.lower())) is not None:
        return [FoundProof(pattern, x.proof) for x in shipped_proofs([private])]
    if pattern.startswith(PROVED_BY_RULES):
        raise NoProofsError(
            f"{pattern} has no lemmas, since it obeys the rules of Raft; "
            f"`ballotproof prove {pattern}` proves that"
        )
    named = [m for m in modules if matches_module(pattern, m)]
    found = shipped_proofs(named or None)
    if named:
        found = [f for f in found if slug in ("", slug_of(f.proof.name))]
    else:
        found = [
            f
            for f in found
            if any(
                fnmatch.fnmatchcase(c.lower(), pattern) for c in _protocol_and_proof_class_names(f)
            )
        ]
    if found:
        return found
    every = shipped_proofs()
    modules = list(dict.fromkeys(f.module for f in every))  # the others hold shared lemmas
    classes = [c for f in every for c in _protocol_and_proof_class_names(f)]
    known = [*modules, *(part for m in modules for part in m.split(".")), *classes]
    raise UsageError(
        f"there is no proof of {target!r}{did_you_mean(target, known)}\n"
        f"there are proofs of {', '.join(modules) or 'nothing'}"
    )


def find_written_arguments(
    module: ModuleType, shown: str, listed: Sequence[FoundProof] = (), name: str = ""
) -> list[FoundProof]:
    """Return a proof for each class of a module that has a ``@lemma`` and no ``listed`` proof. One
    that another class only extends with more lemmas is left out, unless it has this ``name``."""
    covered = {x for found in listed for x in found.proof.protocol.__mro__}
    classes = [x for x in protocols_in(module) if lemmas_of(x) and x not in covered]
    if not classes:
        return []
    from .written_arguments import find_argued_protocol  # noqa: PLC0415  # only for lemmas

    argued = {x: find_argued_protocol(x) for x in classes}
    extended = {y for x in classes for y in x.__mro__[1:] if argued.get(y) is argued[x]}
    chosen = [x for x in classes if x not in extended or x.__name__ == name]
    found = [FoundProof(shown, proof_of_lemmas(x)) for x in chosen]
    return [x.qualified_by_class() for x in found] if len(found) > 1 else found


def proof_of_lemmas(lemmas: type[Protocol], models: Sequence[Model] = ()) -> Proof:
    """Return the proof that a class with a ``@lemma`` stands for. Its instances are the ``models``,
    by default those of its protocol."""
    from .written_arguments import build_proof_of_lemmas, find_argued_protocol  # noqa: PLC0415  # only for lemmas

    of = find_argued_protocol(lemmas)
    beside = {id(x): x for cls in (lemmas, of) for x in list_in_file_of(cls, "MODELS", Model)}
    found = own_or_inherited_models(of, "", [FoundModel("", x) for x in beside.values()])
    return build_proof_of_lemmas(lemmas, models or [x.model for x in found])


def _protocol_and_proof_class_names(found: FoundProof) -> tuple[str, str]:
    return found.proof.of.__name__, found.proof.protocol.__name__
