"""Record the steps of a Python implementation as a log for ``ballotproof conform``."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TextIO

from ..json_objects import encode_json

__all__ = ["Recorder"]


class Recorder:
    """Writes a log: the header at once, then one line for each call of :meth:`record`.

    >>> import sys
    >>> log = Recorder(sys.stdout, "raft.election", sizes={"Server": 3})
    {"spec":"raft.election","sizes":{"Server":3}}
    >>> log.record("s1", "timeout", {"s": "s1"}, role="CANDIDATE")
    {"step":"timeout","with":{"s":"s1"},"state":{"role":{"s1":"CANDIDATE"}}}
    """

    def __init__(self, file: TextIO, spec: str, **header: Any) -> None:
        self._file = file
        self._write({"spec": spec, **header})

    def record(
        self,
        server: str,
        step: str | None = None,
        arguments: Mapping[str, Any] | None = None,
        /,
        **state: Any,
    ) -> None:
        """Record a server's step, its variables after the step, or both."""
        line: dict[str, Any] = {} if step is None else {"step": step, "with": arguments or {}}
        self._write({**line, "state": {name: {server: x} for name, x in state.items()}})

    def _write(self, line: Mapping[str, Any]) -> None:
        self._file.write(encode_json(line).decode() + "\n")
        self._file.flush()  # a crash must not lose the steps that led to it
