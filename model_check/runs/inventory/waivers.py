r"""Read the waivers in a user's file. Each names one entry of the ledger, and gives a reason::

    WAIVED = {"Lock.recover": "it needs a third node"}

A TLA+ module or its configuration has a comment instead: ``\* WAIVED Recover: the reason``.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from types import ModuleType
from typing import Any, NamedTuple, TypeVar

from ....spec.lang.errors import UsageError, shown_path
from ....spec.lang.model import Model
from ....spec.lang.proof import Proof
from ...discovery.tla_model import TlaModel
from ...explore.system import Gap, Remark, Waiver
from ...support.text_files import read_text

__all__ = ["Waivers", "list_beside", "waivers_of"]

T = TypeVar("T")

COMMENT = re.compile(r"\\\*[ \t]*WAIVED[ \t]+([\w!]+):[ \t]*(\S.*)")


class Waivers(NamedTuple):
    """The ``reasons`` by entry. An entry in Python begins with a class, by default ``owner``."""

    reasons: Mapping[str, str]
    owner: str = ""

    def apply(self, remarks: Iterable[Remark]) -> list[Remark]:
        """Turn each waived gap into a waiver, and tell each other one how it can be waived."""
        return [self._apply(x) if isinstance(x, Gap) and x.entry else x for x in remarks]

    def _apply(self, gap: Gap) -> Remark:
        entry = f"{self.owner}.{gap.entry}" if self.owner and "." not in gap.entry else gap.entry
        if entry in self.reasons:
            accepted = f"the file accepts this gap: {gap.message}"
            return Waiver(f"{entry}: {self.reasons[entry]}", advice=accepted, entry=entry)
        line = f'WAIVED = {{"{entry}": "why"}}' if self.owner else rf"\* WAIVED {entry}: why"
        advice = f"{gap.advice}\nto accept the gap, write `{line}`"
        return replace(gap, advice=advice.lstrip(), entry=entry)


def waivers_of(subject: Model | Proof | TlaModel) -> Waivers:
    """Return the waivers in the files of a model or proof, and of its class.

    **Errors** UsageError if one has no reason.
    """
    if isinstance(subject, TlaModel):
        files = subject.path, subject.configuration or subject.path.with_suffix(".cfg")
        texts = (read_text(x) for x in files if x.is_file())
        return Waivers({name: why.strip() for x in texts for name, why in COMMENT.findall(x)})
    reasons: dict[str, str] = {}
    for module in _list_homes(subject):
        given = vars(module).get("WAIVED", {})
        if not isinstance(given, dict) or not all(
            isinstance(x, str) and x.strip() for pair in given.items() for x in pair
        ):
            raise UsageError(
                f"{shown_path(str(module.__file__))}: WAIVED needs a reason for each entry, as in "
                '`WAIVED = {"Lock.recover": "it needs a third node"}`'
            )
        reasons |= given
    return Waivers(
        reasons, (subject.of if isinstance(subject, Proof) else subject.protocol).__name__
    )


def list_beside(subject: Model | Proof, kind: type[T]) -> list[T]:
    """Return the models or the proofs that the same files list."""
    lists = (vars(x).get(name) for x in _list_homes(subject) for name in ("MODELS", "PROOFS"))
    return [x for each in lists if isinstance(each, list | tuple) for x in each if type(x) is kind]


def _list_homes(subject: Model | Proof) -> Iterator[ModuleType]:
    """Yield the modules that define a model or proof, and its class."""
    classes: list[Any] = [subject.protocol, getattr(subject, "of", subject.protocol)]
    names, file = {x.__module__ for x in classes}, subject.span.file if subject.span else ""
    for name, module in [*sys.modules.items()]:
        if type(module) is ModuleType and (name in names or vars(module).get("__file__") == file):
            yield module
