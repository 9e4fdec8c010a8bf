"""Import a module by its path in an earlier release, and get the very module of today's path."""

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

__all__ = ["MOVED", "MovedModuleFinder"]

MOVED = {
    "cluster_faults": "nodes.layers.faults",
    "cluster_model": "nodes.layers.model",
    "cluster_options": "nodes.options",
    "cluster_roles": "nodes.layers.roles",
    "cluster_time": "nodes.layers.time",
    "draws": "nodes.draws",
    "roles": "nodes.roles",
}
"""The new path of each module below ``spec.lang``."""


class MovedModuleFinder:
    """The finder and loader of old paths, for ``sys.meta_path``."""

    keeps_earlier_names = True

    def __init__(self, prefix: str, moved: dict[str, str]) -> None:
        self.prefix, self.moved = prefix, moved

    def current_path(self, name: str) -> str | None:
        """Return the path of a module that has moved, or None for any other."""
        if not name.startswith(self.prefix):
            return None
        old = path = name.removeprefix(self.prefix)
        while old and old not in self.moved:
            old = old.rpartition(".")[0]
        return self.prefix + self.moved[old] + path.removeprefix(old) if old else None

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        new = self.current_path(name)
        if new is None:
            return None
        from importlib.util import find_spec  # noqa: PLC0415  # only for an old path

        # Deriving from importlib.abc.Loader would slow down the start of every command.
        return ModuleSpec(name, self) if find_spec(new) else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create the placeholder that :meth:`exec_module` replaces."""

    def exec_module(self, module: ModuleType) -> None:
        new = self.current_path(module.__name__)
        assert new is not None
        sys.modules[module.__name__] = import_module(new)
        parent, _, last = module.__name__.rpartition(".")
        sibling = sys.modules.get(f"{sys.modules[parent].__name__}.{last}")
        if sibling is not None and new.startswith(f"{sibling.__name__}."):
            # Python binds the result in the parent, where a package now has this name.
            for key in sys.modules[new].__all__:
                setattr(sibling, key, getattr(sys.modules[new], key))
            sys.modules[module.__name__] = sibling
