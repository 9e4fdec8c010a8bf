"""Tell the first model or proof of a file what else the command takes from that file.

Each has a verdict of its own, perhaps in a process of its own. That of the first also answers for
the rest of the file: see :mod:`..runs.inventory`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TypeVar

from ...spec.lang.model import Model
from ...spec.lang.proof import Proof
from .discover import FoundModel, FoundProof, Selection, import_target_module

__all__ = ["list_whole_files", "with_selections"]

T = TypeVar("T", bound=FoundModel | FoundProof)


def list_whole_files(named: Mapping[str, Sequence[FoundModel | FoundProof]]) -> set[str]:
    """Return the files for which some targets stand as a whole, given what each target names."""
    whole = (found for target, found in named.items() if Path(target).exists())
    return {_file_of(x) for found in whole for x in found if _file_of(x).lower().endswith(".py")}


def with_selections(
    found: Sequence[T],
    files: Collection[str],
    named: Iterable[FoundModel | FoundProof],
    reported: Iterable[type] = (),
) -> list[T]:
    """Return ``found``, of which one for each of the ``files`` has a selection. ``named`` also has
    what is left out as slow, and the caller has ``reported`` some protocols as unchecked."""
    subjects, made = tuple(map(_subject_of, named)), [*found]
    for file in files:
        own = [i for i, x in enumerate(found) if _file_of(x) == file]
        for first in sorted(own, key=lambda i: _subject_of(found[i]).slow)[:1]:
            selection = Selection(file, import_target_module(file), subjects, (*reported,))
            made[first] = replace(made[first], selection=selection)
    return made


def _file_of(found: FoundModel | FoundProof) -> str:
    return found.module.partition("::")[0]


def _subject_of(found: FoundModel | FoundProof) -> Model | Proof:
    return found.model if isinstance(found, FoundModel) else found.proof
