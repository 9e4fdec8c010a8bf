"""The names that a file of ``prove --write`` may import from the modules of the shipped proofs.

Such a file repeats some lemmas of its base, and takes their global names from the base's module,
even those that this module has only imported. ``python -m tests.compatibility.proof_imports``
lists them, in the format of `names.txt`.
"""

import ast
import importlib
import inspect
import pkgutil
import sys
from collections import defaultdict

import ballotproof.proofs


def proof_classes():
    for found in pkgutil.walk_packages(ballotproof.proofs.__path__, "ballotproof.proofs."):
        if "._" not in found.name:
            for proof in getattr(importlib.import_module(found.name), "PROOFS", ()):
                yield from (x for x in proof.protocol.__mro__ if x not in proof.of.__mro__)


def listing():
    names = defaultdict(set)
    for cls in set(proof_classes()):
        if cls.__module__.startswith("ballotproof.proofs.") and "<locals>" not in cls.__qualname__:
            body = ast.parse(inspect.getsource(cls)).body[0].body
            used = {x.id for part in body for x in ast.walk(part) if isinstance(x, ast.Name)}
            names[cls.__module__] |= {cls.__name__, *used} & vars(
                sys.modules[cls.__module__]
            ).keys()
    for module in sorted(names):
        yield module
        yield from (f"  {name}" for name in sorted(names[module]))


if __name__ == "__main__":
    print("\n".join(listing()))
