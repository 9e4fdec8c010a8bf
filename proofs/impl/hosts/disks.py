"""What the monitors do to a host's disk: crash it, fail it, and delay its snapshots."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Executor
from functools import partial
from types import SimpleNamespace
from typing import Any

from ....impl.host.storage.failures import StorageFailure
from ....impl.host.storage.in_memory_files import InMemoryFiles
from ....impl.host.storage.kept import Kept


def reopen_after_crash(disk: Kept[Any, Any]) -> Kept[Any, Any]:
    """Return a copy that has only what was synced."""
    files: Any = disk.store.files
    image = tuple((name, x.durable) for name, x in files.durable_names.items())
    return Kept.open(disk.form, InMemoryFiles(image), disk.store.identity)


def fail_syncs(disk: Kept[Any, Any]) -> None:
    def fail(_name: str) -> None:
        raise StorageFailure("the disk is broken")

    vars(disk.store.files)["sync"] = fail


class LateExecutor(Executor):
    """Runs a job only when its result is awaited."""

    def submit(self, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        return SimpleNamespace(result=partial(fn, *args, **kwargs))
