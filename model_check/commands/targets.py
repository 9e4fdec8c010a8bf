"""Resolve the targets of a command, and warn when they may not mean what the user expects."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TypeVar

import click

from ..frontend.discover import Found, FoundProof, find, is_shipped, module_of
from ..frontend.specifications import (
    files_in,
    has_configuration,
    has_models,
    is_ours,
    is_specification,
    skipped_files,
)

__all__ = ["found_by", "models_of"]

T = TypeVar("T", Found, FoundProof)


def found_by(look: Callable[[str], list[T]], targets: Sequence[str]) -> dict[str, list[T]]:
    """Resolve each target, with a warning for the user's files that are skipped.

    **Errors** SpecError; UsageError, also if Python confuses two files of the same name.
    """
    named: dict[str, list[T]] = {}
    for target in targets:
        named[target] = look(target)
        file = Path("".join(target.rpartition(".py")[:2]))
        if len(targets) > 1 and file.is_file():
            module_of(file)
        if own := _hidden_by(target):
            _warn(f"{target} names what comes with ballotproof; for your own, write {own}")
        elif Path(target).is_dir() and any(map(has_configuration, files_in(target, ".tla"))):
            _warn(f"the TLA+ modules there are left out; `ballotproof check {target}` checks them")
    folders = [target for target in targets if Path(target).is_dir() and not is_shipped(target)]
    files = [file for name in folders for end in (".py", ".tla") for file in files_in(name, end)]
    taken = list(filter(is_specification, files))
    taken += [Path(target.partition("::")[0]) for target in targets if target not in folders]
    for reason in skipped_files(folders, taken):
        _warn(f"{reason}, so it was not checked")
    return named


def models_of(target: str) -> list[Found]:
    """Resolve one target to its models."""
    return found_by(find, [target])[target]


def _hidden_by(target: str) -> str | None:
    """Return the user's own file or folder that a shipped name hides, if any."""
    name = target.partition("::")[0]
    if not is_shipped(name):
        return None
    if is_ours(Path(f"{name}.py")):
        return target.replace(name, f"{name}.py", 1)
    return f"./{name}" if Path(name).is_dir() and any(map(has_models, files_in(name))) else None


def _warn(text: str) -> None:
    click.echo(f"warning: {text}", err=True)
