"""Choose unique TLA+ names for an exported module, because TLA+ forbids shadowing."""

from __future__ import annotations

import re

from ....spec.lang.errors import Unsupported
from ...ir import nodes as n
from ...tla.syntax.spellings import RESERVED_WORDS

__all__ = ["NameTable", "camel_case", "require_ascii_names"]

WORDS = """
SF_ WF_ TRUE FALSE BOOLEAN STRING Nat Int Seq Len Head Tail Append SubSeq SelectSeq Cardinality
IsFiniteSet Print PrintT Assert JavaTime Permutations SortSeq RandomElement Any ToString
TLCGet TLCSet TLCEval Init Next Spec vars None IsABag BagToSet SetToBag BagIn EmptyBag
CopiesIn BagUnion SubBag BagOfAll BagCardinality Sum Least Greatest Slice Smaller Larger
Elements Quotient Remainder Fold InOrder
"""
RESERVED = RESERVED_WORDS.union(WORDS.split())
"""The keywords of TLA+, the names of its standard modules, and the names that we generate."""


def camel_case(name: str) -> str:
    """Convert ``handle_vote`` to ``HandleVote``, and the next-state helper ``chosen'`` to
    ``ChosenAfter``."""
    name = re.sub(r"\W", "_", name.replace("'", "_after"))
    return "".join(part[:1].upper() + part[1:] for part in name.split("_") if part)


def require_ascii_names(text: str) -> str:
    """Return generated text. **Errors** Unsupported for a name that TLA+ cannot spell."""
    words = re.findall(r"\w+", re.sub(r'"(?:\\.|[^"\\])*"|\\\*.*', "", text))
    if name := next((x for x in words if not x.isascii()), None):
        raise Unsupported(
            f"a name in TLA+ may have only ASCII letters, digits and `_`, and the module would "
            f"have `{name}`; rename that in the Python file"
        )
    return text


class NameTable:
    """The TLA+ name of each part of a specification.

    Definitions are capitalised, and the names bound inside them are lower case. A name that would
    collide with another gets a trailing underscore.
    """

    def __init__(self, spec: n.Spec) -> None:
        self.fields = {f.name: f.name for f in spec.fields}
        self.taken = {*RESERVED, *self.fields}
        self.constants = {name: self.fresh_name(camel_case(name)) for name, _ in spec.constants}
        self.sorts = {sort.name: self.fresh_name(sort.name) for sort in spec.sorts}
        self.actions = {a.name: self.fresh_name(camel_case(a.name)) for a in spec.actions}
        self.functions = {f.name: self.fresh_name(camel_case(f.name)) for f in spec.functions}
        self.properties = {p.name: self.fresh_name(camel_case(p.name)) for p in spec.properties}

    def fresh_name(self, name: str) -> str:
        while name in self.taken:
            name += "_"
        self.taken.add(name)
        return name
