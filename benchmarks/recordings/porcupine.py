"""Porcupine, a linearizability checker in Go, and the histories that come with it.

Go fetches it as a module, the first time over the network. Its 102 histories of etcd are by Jepsen;
six are of a key-value store as students write one.
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..process import Failed, run

__all__ = ["Checked", "Porcupine", "public_histories"]

PEER = Path(__file__).parents[1] / "peers" / "porcupine"
MODULE = "github.com/anishathalye/porcupine"

ETCD = re.compile(r"INFO +jepsen\.util - (\d+)\s+:(\w+)\s+:(\w+)\s+(.*)")
STORE = re.compile(r'{:process (\d+), :type :(\w+), :f :(\w+), :key "(.*)", :value (?:nil|"(.*)")}')
NAMES = {"get": "read", "put": "write", "append": "append"}


@dataclass(frozen=True)
class Checked:
    """``Ok``, ``Illegal`` or ``Unknown``. **Units** seconds of wall time, without reading."""

    verdict: str
    took_s: float


class Porcupine:
    """The program, made in a folder. **Errors** Failed when there is no Go, or no module."""

    def __init__(self, folder: Path) -> None:
        if shutil.which("go") is None:
            raise Failed("needs Go")
        self.program = folder / "porcupine"
        run(["go", "build", "-o", self.program, "."], folder=PEER)
        found = run(["go", "list", "-m", "-f", "{{.Dir}}", MODULE], folder=PEER)
        self.home = Path(found.output.strip())

    def check(self, files: Sequence[Path], most_s: int = 60) -> list[Checked]:
        told = run([self.program, f"{most_s}s", *files]).output.split()
        return [Checked(x, float(y)) for x, y in zip(told[::2], told[1::2], strict=True)]


def public_histories(home: Path, folder: Path) -> list[Path]:
    """Those that come with Porcupine, as files that ``linearize`` reads."""
    written = []
    for file in sorted((home / "test_data").rglob("*.*")):
        lines = file.read_text(encoding="utf-8").splitlines()
        events = [event for line in lines for event in _event(line)]
        if events:
            path = folder / f"{file.stem}.ndjson"
            path.write_text("".join(json.dumps(x) + "\n" for x in events), encoding="utf-8")
            written.append(path)
    return written


def _event(line: str) -> list[dict[str, Any]]:
    if found := ETCD.fullmatch(line):
        process, kind, name, said = found.groups()
        event = {"process": int(process), "type": kind, "f": name}
        if re.fullmatch(r"nil|\d+|\[\d+ \d+\]", said):
            event["value"] = json.loads(said.replace("nil", "null").replace(" ", ", "))
        if (kind, name) == ("fail", "cas"):  # it was done, and found another value
            event |= {"type": "ok", "result": False}
        return [event]
    if found := STORE.fullmatch(line):
        process, kind, name, key, value = found.groups()
        event = {"process": int(process), "type": kind, "f": NAMES[name], "key": key}
        return [{**event, "value": value or None}]  # what was never written reads as ""
    return []
