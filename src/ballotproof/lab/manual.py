"""Find the lab's pages of the manual, which a student needs without having the repository."""

from __future__ import annotations

from pathlib import Path

__all__ = ["locate_page"]


def locate_page(lab: str) -> Path:
    """Return the Markdown file with the task and the hints of ``paxos`` or ``raft``.

    The wheel has a copy of ``docs/lab``. In a checkout, this is the original.
    """
    here = Path(__file__).resolve().parent
    folder = here / "pages"
    return (folder if folder.is_dir() else here.parents[2] / "docs" / "lab") / f"{lab}.md"
