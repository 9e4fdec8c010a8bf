"""List the models and proofs of one file, for tools that scan a whole project."""

from __future__ import annotations

import ast
from collections.abc import Iterable
from pathlib import Path
from types import ModuleType

from ...spec.lang.errors import UsageError, shown_path
from ...spec.lang.protocol import Protocol
from ..frontend.diagnostics.unchecked_code_warnings import is_used_in_sibling_file
from .discover import (
    FoundModel,
    FoundProof,
    find_models,
    find_proofs,
    find_unchecked_bases,
    find_written_arguments,
    import_file,
    protocols_extended_by,
    protocols_in,
    read_models_or_proofs_list,
)
from .selection import list_whole_files, with_selections

__all__ = [
    "definition_line_of",
    "describe_unlisted_protocols",
    "list_models_and_proofs",
    "protocols_without_proof",
]


def list_models_and_proofs(file: Path) -> list[FoundModel | FoundProof]:
    """Return all models and proofs of a file. **Errors** SpecError, UsageError."""
    if file.suffix != ".py":
        raise UsageError(f"{file} is not a Python file")
    module = import_file(file)
    has_proofs = read_models_or_proofs_list(module, "PROOFS")
    proofs = find_proofs(str(file), keep_imported=True) if has_proofs else []
    proofs = proofs or find_written_arguments(module, str(file))
    models = find_models(str(file)) if hasattr(module, "MODELS") or not proofs else []
    files = list_whole_files({str(file): models or proofs})
    if models:
        return [*with_selections(models, files, [*models, *proofs]), *proofs]
    return [*with_selections(proofs, files, proofs, protocols_without_proof(module, proofs))]


def describe_unlisted_protocols(file: Path) -> list[str]:
    """Describe each protocol that is not checked, because its file has PROOFS that do not cover it
    and no MODELS. A base class or the abstract side of a refinement counts as used, unless the
    file has neither list.

    **Errors** SpecError, UsageError.
    """
    module = import_file(file)
    if not (getattr(module, "PROOFS", None) or find_written_arguments(module, str(file))):
        bases = find_unchecked_bases(find_models(str(file)))
        return [f"{base} has no model, and the file extends it" for base in bases]
    if hasattr(module, "MODELS"):
        return []
    return [
        f"{shown_path(str(file))} has the protocol {p.__name__} in neither MODELS nor PROOFS"
        for p in protocols_without_proof(module, find_proofs(str(file), keep_imported=True))
        if not is_used_in_sibling_file(rf"\b{p.__name__}\b", file)
    ]


def protocols_without_proof(
    module: ModuleType, proofs: Iterable[FoundProof]
) -> list[type[Protocol]]:
    """Return the protocols of a module that have none of these proofs, and that no protocol there
    extends or refines."""
    protocols = protocols_in(module)
    proved = [found.proof.protocol for found in proofs]
    used: set[object] = {*proved, *protocols_extended_by([*protocols, *proved])}
    members = (x for p in (*protocols, *proved) for base in p.__mro__ for x in vars(base).values())
    used |= {getattr(x, "__abstract__", None) for x in members}
    return [p for p in protocols if p not in used]


def definition_line_of(found: FoundModel | FoundProof, file: Path) -> int:
    """Return the line on which a file defines a model or proof. For an imported one, return the
    line of its list or of its class."""
    subject, listed = (
        (found.model, "MODELS") if isinstance(found, FoundModel) else (found.proof, "PROOFS")
    )
    if subject.span is not None and Path(subject.span.file).resolve() == file.resolve():
        return subject.span.line
    line = 1
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Name) and node.id == listed:
            return node.lineno
        if isinstance(node, ast.ClassDef) and node.name == subject.protocol.__name__:
            line = node.lineno
    return line
