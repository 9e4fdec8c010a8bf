"""Resolve the targets of a command, and warn when they may not mean what the user expects."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TypeVar

import click

from ..discovery.discover import (
    FoundModel,
    FoundProof,
    find_models,
    find_unchecked_bases,
    import_file,
    is_shipped,
)
from ..discovery.specification_files import (
    explain_skipped_files,
    files_with_unchecked_models,
    files_without_models,
    imports_ballotproof,
    is_specification,
    list_project_files,
)

__all__ = [
    "expand_folders_to_tla_modules",
    "has_unchecked_specification",
    "import_file_of_target",
    "models_of_target",
    "resolve_targets",
]

T = TypeVar("T", FoundModel, FoundProof)


def resolve_targets(
    look: Callable[[str], list[T]], targets: Sequence[str], *, skips_tla: bool = True
) -> dict[str, list[T]]:
    """Resolve each target, with a warning for the user's files that are skipped.

    **Errors** SpecError; UsageError, also if Python confuses two files of the same name.
    """
    named: dict[str, list[T]] = {}
    for target in targets:
        named[target] = look(target)
        if len(targets) > 1:
            import_file_of_target(target)
        if own := _user_path_hidden_by_shipped_name(target):
            _warn(f"{target} names what comes with ballotproof; for your own, write {own}")
        elif skips_tla and _tla_modules_in(target):
            _warn(f"the TLA+ modules there are left out; `ballotproof check {target}` checks them")
    if not any("::" in target for target in targets):
        for base in find_unchecked_bases(f for found in named.values() for f in found):
            _warn(f"{base} is left out, because the file extends it; name it to check it")
    _warn_of_skipped_files(targets)
    return named


def import_file_of_target(target: str) -> None:
    """Import the file of a target, if it has one. **Errors** as for :func:`import_file`."""
    if (file := Path("".join(target.rpartition(".py")[:2]))).is_file():
        import_file(file)


def expand_folders_to_tla_modules(targets: Sequence[str]) -> tuple[str, ...]:
    """Add the configured TLA+ modules of each folder, and drop a folder that has nothing else."""
    expanded: list[str] = []
    for target in targets:
        modules = _tla_modules_in(target)
        if not modules or any(map(is_specification, list_project_files(target))):
            expanded.append(target)
        else:
            _warn_of_skipped_files([target])
        expanded += map(str, modules)
    return tuple(expanded)


def _tla_modules_in(target: str) -> list[Path]:
    if not Path(target).is_dir() or is_shipped(target):
        return []
    return list(filter(is_specification, list_project_files(target, ".tla")))


def has_unchecked_specification(targets: Sequence[str]) -> bool:
    """Return whether a folder among the targets has a file with a protocol and no models, or one
    whose models are skipped."""
    found = _folders_and_checked_files(targets)
    return bool(files_without_models(*found) or files_with_unchecked_models(*found))


def _folders_and_checked_files(targets: Sequence[str]) -> tuple[list[str], list[Path]]:
    folders = [target for target in targets if Path(target).is_dir() and not is_shipped(target)]
    files = [
        file
        for name in folders
        for end in (".py", ".tla")
        for file in list_project_files(name, end)
    ]
    checked = list(filter(is_specification, files))
    checked += [Path(target.partition("::")[0]) for target in targets if target not in folders]
    return folders, checked


def _warn_of_skipped_files(targets: Sequence[str]) -> None:
    for reason in explain_skipped_files(*_folders_and_checked_files(targets)):
        _warn(f"{reason}, so it was not checked")


def models_of_target(target: str) -> list[FoundModel]:
    """Resolve one target to its models."""
    return resolve_targets(find_models, [target])[target]


def _user_path_hidden_by_shipped_name(target: str) -> str | None:
    """Return the user's own file or folder that a shipped name hides, if any."""
    name = target.partition("::")[0]
    if not is_shipped(name):
        return None
    if imports_ballotproof(Path(f"{name}.py")):
        return target.replace(name, f"{name}.py", 1)
    files = (
        [*list_project_files(name), *list_project_files(name, ".tla")]
        if Path(name).is_dir()
        else []
    )
    return f"./{name}" if any(map(is_specification, files)) else None


def _warn(text: str) -> None:
    click.echo(f"warning: {text}", err=True)
