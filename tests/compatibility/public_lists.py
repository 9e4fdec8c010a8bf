"""The public lists and tuples of a version, which programs unpack and index.

``python -m tests.compatibility.public_lists VERSION`` lists them, as `lists.txt` does.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Iterator

from ballotproof import Model, Proof

from .samples import DATA


def listing(version: str) -> Iterator[str]:
    """Yield the name and length of each, and the names of the models and proofs in it."""
    place = ""
    for line in (DATA / version / "names.txt").read_text(encoding="utf-8").splitlines():
        if not line.startswith(" "):
            place, names = line, ["MODELS", "PROOFS"]
        else:
            names = [x for x in [line.strip()] if x.isupper() and x not in ("MODELS", "PROOFS")]
        for name in names:
            value = getattr(importlib.import_module(place), name, None)
            if isinstance(value, list | tuple):
                items = [x.name for x in value if isinstance(x, Model | Proof)]
                yield "; ".join([f"{place}.{name} {len(value)}", *items])


if __name__ == "__main__":
    print("\n".join(listing(sys.argv[1])))
