"""What the reader of a guide does between its commands: save files, and edit them."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import reduce
from pathlib import Path

from .pages import Session, apply_diff, blocks, saved_files

KEEPS_EDITS = {"how_to/case_study"}
"""The reader of any other guide undoes each edit after the command that follows it."""


def save_python_above(session: Session, folder: Path, *, with_edits: bool) -> None:
    """Write the Python above the command into the files that the page tells the reader to save."""
    above = [x for x in blocks(session.page) if x.line < session.line]
    edits = [x.text for x in above if x.language == "diff" and with_edits]
    for name, saved in saved_files(session.page, session.line).items():
        text = reduce(lambda text, diff: apply_diff(diff, text), edits, saved)
        (folder / name).write_text(text, encoding="utf-8")


@contextmanager
def edit_above(session: Session, folder: Path) -> Iterator[None]:
    """Apply the ``diff`` block that precedes the command's block in its section, then undo it."""
    *above, _ = (x for x in blocks(session.page) if x.line <= session.line)
    lines = session.page.read_text(encoding="utf-8").splitlines()
    between = lines[above[-1].line : session.line] if above else []
    if not above or above[-1].language != "diff" or any(x.startswith("## ") for x in between):
        yield
        return
    diff = above[-1].text
    originals = {file: file.read_text(encoding="utf-8") for file in folder.rglob("*.py")}
    (file,) = (file for file, text in originals.items() if apply_diff(diff, text) != text)
    file.write_text(apply_diff(diff, originals[file]), encoding="utf-8")
    yield
    file.write_text(originals[file], encoding="utf-8")
