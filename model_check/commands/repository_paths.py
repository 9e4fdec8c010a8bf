"""Make the paths in reports relative to the repository's root, where code hosts look files up."""

from __future__ import annotations

import os
from pathlib import Path

from msgspec.structs import replace

from ..answers.ci_reports import ReportEntry, SourceLocation

__all__ = ["find_repository_root", "make_entry_paths_relative"]

WORKSPACE_VARIABLES = ("GITHUB_WORKSPACE", "CI_PROJECT_DIR")


def find_repository_root() -> Path:
    """Return the root of the repository that contains the working directory, or else that
    directory. The job's workspace wins over a submodule in it, but not over a checkout below it."""
    here = Path.cwd().resolve()
    named = (Path(x).resolve() for x in map(os.environ.get, WORKSPACE_VARIABLES) if x)
    workspaces = [x for x in named if here.is_relative_to(x)]
    checkouts = [x for x in (*workspaces, here, *here.parents) if os.path.exists(x / ".git")]
    return [*checkouts, *workspaces, here][0]


def make_entry_paths_relative(entry: ReportEntry, root: Path) -> ReportEntry:
    """Rewrite an entry's paths, which are absolute or relative to the working directory. Its name
    begins with one too, so the projects of one repository get distinct names and fingerprints."""
    here = Path.cwd().resolve()

    def relocate_path(text: str) -> str:
        path = Path(os.path.normpath(here / text))
        return path.relative_to(root).as_posix() if path.is_relative_to(root) else text

    def relocate(at: SourceLocation) -> SourceLocation:
        return replace(at, file=relocate_path(at.file))

    file, slash, model = entry.name.rpartition("/")
    return replace(
        entry,
        name=f"{relocate_path(file)}/{model}" if slash else entry.name,
        at=relocate(entry.at),
        steps=tuple((call, relocate(at)) for call, at in entry.steps),
    )
