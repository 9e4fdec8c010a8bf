"""The settings of a project: the table ``[tool.ballotproof]`` of its pyproject.toml."""

from __future__ import annotations

import tomllib
from dataclasses import replace
from pathlib import Path

import msgspec

from ...spec.lang.errors import UsageError
from ..discovery.discover import import_file
from ..discovery.specification_files import find_specifications, has_lemmas
from ..support.resources import parse_duration
from ..support.text_files import read_text
from .options import Options

__all__ = ["apply_project_settings", "select_project_targets"]


class ProjectSettings(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """``specs`` are files, folders and patterns. ``time`` is for each model."""

    specs: list[str] = msgspec.field(default_factory=list)
    time: str | int | None = None
    slow: bool = False
    strict: bool = False


def apply_project_settings(options: Options, folder: Path = Path()) -> Options:
    """Fill in missing options from the pyproject.toml in a folder. **Errors** UsageError."""
    file = folder / "pyproject.toml"
    if not file.exists():
        return options
    try:
        tools = msgspec.convert(tomllib.loads(read_text(file)).get("tool", {}), dict[str, object])
        found = msgspec.convert(tools.get("ballotproof", {}), ProjectSettings)
        limit = None if found.time is None else parse_duration(found.time)
    except (ValueError, msgspec.ValidationError) as error:
        raise UsageError(f"pyproject.toml, [tool.ballotproof]: {error}") from None
    return replace(
        options,
        targets=options.targets or tuple(found.specs),
        time_s=options.time_s or limit,
        every_model=options.every_model or found.slow,
        strict=options.strict or found.strict,
    )


def select_project_targets(options: Options, listed: str) -> Options:
    """Return the options for a command without targets. In a project, these are its files with the
    list ``MODELS`` or ``PROOFS``; all its files, if none has one. **Errors** UsageError, SpecError.
    """
    project = apply_project_settings(options)
    if not project.targets:
        return options
    files = list(find_specifications(project.targets))

    def has_list(file: Path) -> bool:
        """A TLA+ module has a model, and a variant without either list has those of its base."""
        names = {*vars(import_file(file))} if file.suffix == ".py" else set()
        if names and has_lemmas(file):
            names.add("PROOFS")
        return listed in names or (listed == "MODELS" and "PROOFS" not in names)

    chosen = [*filter(has_list, files)]
    return replace(project, targets=tuple(map(str, chosen or files)), time_s=options.time_s)
