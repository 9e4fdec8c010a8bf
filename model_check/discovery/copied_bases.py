"""Give an edited copy of a base's file the proof and the progress goals of the original.

Their modules are imported once more, with the copy in place of the original. Nothing here is
trusted: the result is checked like a file that the user has written.
"""

from __future__ import annotations

import builtins
import inspect
import sys
from functools import cache
from importlib import import_module
from itertools import count
from types import ModuleType, SimpleNamespace
from typing import Any

from ...spec.lang.errors import SpecError

__all__ = [
    "find_lasting_home",
    "format_rebound_import",
    "import_for_copy",
    "is_rebound",
    "rebind_to_copy",
]

_SOURCES: dict[str, tuple[ModuleType, ModuleType, ModuleType]] = {}
"""For each module that was imported again: the real module, the original and the copy."""
_numbers = count(1)


def rebind_to_copy(module: ModuleType, original: ModuleType, copy: ModuleType) -> ModuleType | None:
    """Return a module as if it imported the copy; None if the copy lacks something that it uses."""
    try:
        return _rebind(module, original, copy)
    except (AttributeError, ImportError, SpecError, TypeError):
        return None


def import_for_copy(module: str, original: str, copy: str) -> Any:
    """Import a module with a copy in place of the original. Written proofs call this."""
    return _rebind(*map(import_module, (module, original, copy)))


def format_rebound_import(module: str, name: str) -> list[str]:
    """Return the lines that bind a name of a module that was imported again, or else none."""
    arguments = [f'    "{x.__name__}",' for x in _SOURCES.get(module, ())]
    return [f"{name} = import_for_copy(", *arguments, f").{name}"] if arguments else []


@cache
def _rebind(module: ModuleType, original: ModuleType, copy: ModuleType) -> ModuleType:
    renamed = zip(original.COMPANIONS, copy.COMPANIONS, strict=False)
    substitute = SimpleNamespace(**({old.__name__: new for old, new in renamed} | vars(copy)))

    def import_with_copy(*arguments: Any) -> Any:
        found = __import__(*arguments)
        if found is original:
            return substitute
        names = vars(found)
        if found.__name__ == original.__package__:
            return SimpleNamespace(
                **{k: substitute if x is original else x for k, x in names.items()}
            )
        classes = (b for x in names.values() if isinstance(x, type) for b in x.__mro__)
        if any(x.__module__ == original.__name__ for x in classes):
            return _rebind(found, original, copy)
        return found

    made = ModuleType(f"rebound_{next(_numbers)}")
    made.__file__, made.__package__ = module.__file__, module.__package__
    vars(made)["__builtins__"] = vars(builtins) | {"__import__": import_with_copy}
    sys.modules[made.__name__], _SOURCES[made.__name__] = made, (module, original, copy)
    code = compile(inspect.getsource(module), inspect.getfile(module), "exec", dont_inherit=True)
    exec(code, vars(made))
    vars(made).update({k: copy for k, x in vars(made).items() if x is substitute})
    return made


def is_rebound(cls: type[Any]) -> bool:
    """Return whether a class was made for a copy, so that no `import` finds it."""
    return cls.__module__ in _SOURCES


def find_lasting_home(module: str, name: str) -> str:
    """Return the module from which a file can import a global name of some module."""
    if module not in _SOURCES:
        return module
    real, _, copy = _SOURCES[module]
    is_from_copy = vars(copy).get(name) is vars(sys.modules[module])[name]
    return copy.__name__ if is_from_copy else real.__name__
