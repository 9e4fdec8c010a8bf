"""Measurements of speed, memory and proofs, beside other tools in the same run.

``python -m benchmarks`` measures everything; names of rows measure those. Peers that are not
installed are left out, and the table says so. Nothing here is a test: what it prints depends on the
machine and on what else it does, which is why each figure comes with its spread.
"""

import sys
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path


class _CommandFinder:
    """Lets ``python -m benchmarks.NAME`` run the module NAME of any folder."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        package, _, last = name.partition(".")
        for file in Path(__file__).parent.glob(f"*/{last}.py") if package == __name__ else ():
            loader = SourceFileLoader(name, str(file))
            return ModuleSpec(f"{package}.{file.parent.name}.{last}", loader, origin=str(file))
        return None


sys.meta_path.append(_CommandFinder())
