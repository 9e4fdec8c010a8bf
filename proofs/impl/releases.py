"""Give each program the models of the cores for which it was written.

Release 0.3.0 changed fields and actions of the models under the same names, so no one class serves
programs of both releases. When a program of 0.2.0 takes a name from one of those modules, it gets
that of ``_release_0_2``. The choice is made for each program, so one command can check both kinds.
"""

from __future__ import annotations

import os
import sys
from importlib import import_module
from types import FrameType, ModuleType
from typing import Any

from ...spec.lang.errors import UsageError

SETTING = "BALLOTPROOF_CORE_MODELS"
"""A global of the program, or a variable of the environment, that overrides the recognition."""

RAFT_PARTS = "cluster contract_tests ghosts hints history instance leases reads servers snapshots"
CHANGED = frozenset(
    {
        *("raft", *(f"raft_core.{x}" for x in RAFT_PARTS.split())),
        *("paxos.multi", "paxos.multi_contract_tests", "paxos.multi_servers"),
        "searches.multi_paxos",
    }
)
PACKAGES = ("paxos", "raft_core", "searches")

_PACKAGE = __name__.rpartition(".")[0]
_LIBRARIES = frozenset({__name__.partition(".")[0], *sys.stdlib_module_names})


def serve_by_release(name: str) -> None:
    sys.modules[name].__class__ = _ModuleByRelease


class _ModuleByRelease(ModuleType):
    """A module that has changed since 0.2.0, or a package with one."""

    def __setattr__(self, name: str, value: Any) -> None:
        """Python binds each submodule in its package before the importer sees it."""
        if isinstance(value, ModuleType) and _path_of(value.__name__) in (*CHANGED, *PACKAGES):
            value.__class__ = _ModuleByRelease
        super().__setattr__(name, value)

    def __getattribute__(self, name: str) -> Any:
        caller = sys._getframe().f_back
        if caller is None or _package_of(caller) in _LIBRARIES:  # most often, in contract tests
            return super().__getattribute__(name)
        if not name.startswith("__") or name in ("__all__", "__dict__"):  # those of `import *`
            own, inner = _path_of(self.__name__), _path_of(f"{self.__name__}.{name}")
            if (own in CHANGED or inner in CHANGED) and _wants_0_2(caller):
                return getattr(_import_0_2(own), name) if own in CHANGED else _import_0_2(inner)
        return super().__getattribute__(name)


def _path_of(module: str) -> str:
    return module.removeprefix(f"{_PACKAGE}.") if module.startswith(_PACKAGE) else ""


def _import_0_2(path: str) -> ModuleType:
    return import_module(f"{_PACKAGE}._release_0_2.{path}")


def _package_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def _wants_0_2(frame: FrameType) -> bool:
    """Whether this frame belongs to a program of 0.2.0: its file, those that are importing it, and
    their neighbours that they import."""
    program, outer = [frame], frame
    while outer.f_back is not None:
        outer = outer.f_back
        if _package_of(outer) == "importlib":
            continue
        if outer.f_code.co_name != "<module>" or _package_of(outer) in _LIBRARIES:
            break
        program.append(outer)
    settings = (*(x.f_globals.get(SETTING) for x in program), os.environ.get(SETTING))
    if release := next(filter(None, settings), None):
        if release not in ("0.2.0", "current"):
            raise UsageError(f'{SETTING} is {release!r}; write "0.2.0" or "current"')
        return bool(release == "0.2.0")
    from ._release_0_2.recognition import is_written_for_0_2  # noqa: PLC0415  # only for users' code

    return is_written_for_0_2([x.f_code.co_filename for x in program])
