"""Recognise the files that ``prove --write`` has written, and say how to renew them."""

from __future__ import annotations

import re
from pathlib import Path

from ...spec.lang.errors import shown_path
from ..support.shell import quote_word

__all__ = ["MARK", "advise_renewal", "is_inferred_proof"]

MARK = "lemmas that `ballotproof prove --auto` inferred."
"""The end of the first line of such a file, in all versions."""


def is_inferred_proof(file: Path) -> bool:
    """Return whether the file begins as ``prove --write`` begins it."""
    try:
        return file.read_text("utf-8").partition("\n")[0].endswith(MARK)
    except (OSError, ValueError):
        return False


def advise_renewal(file: Path) -> str | None:
    """Return the advice for an error in a saved proof; None for any other file."""
    if not is_inferred_proof(file):
        return None
    modules = re.findall(r"(?m)^from (\w+) import ", file.read_text("utf-8"))
    beside = {x for name in modules if (x := file.with_name(f"{name}.py")).exists()}
    source = quote_word(shown_path(str(beside.pop()))) if len(beside) == 1 else "PROTOCOL_FILE"
    return (
        "This proof was inferred. If the protocol has changed, infer it again:\n"
        f"  ballotproof prove {source} --auto --write {quote_word(shown_path(str(file)))} --force"
    )
