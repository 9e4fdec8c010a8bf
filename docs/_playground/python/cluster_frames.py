"""The live cluster's entry point under Pyodide: JSON data in, JSON data out."""

from __future__ import annotations

import msgspec

from ballotproof.impl.host.simulator.interactive import Script, ScriptPlayer

SESSION = ScriptPlayer()


def compute_frames(script: object, since: int, until: int) -> object:
    """Return the frames of a script from ``since`` to ``until``."""
    frames = SESSION.compute_frames(msgspec.convert(script, Script), since, until)
    return msgspec.to_builtins(frames)
