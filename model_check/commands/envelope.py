"""The envelope of ``--json``: the fields that every command's document has, also after an error.

``docs/reference/verdict.schema.json`` is its JSON Schema. A command passes its own fields to
:func:`wrap_in_envelope`. If it ends without having done so, the command group prints an envelope.
"""

from __future__ import annotations

import re

from ... import __version__

__all__ = ["INVOCATION", "Invocation", "status_of", "wrap_in_envelope"]

STATUSES = {0: "passed", 14: "inconclusive", 20: "inconclusive", 130: "interrupted"}
ERROR_CODES = (64, 65, 70)
PRINTED_ERROR = r"(?:(.+?:\d+:\d+): )?error\[(\w+)\]: (.*)"


class Invocation:
    """What the running command has to say in its envelope."""

    def __init__(self) -> None:
        self.begin()

    def begin(self) -> None:
        self.command, self.wants_json, self.has_printed = "", False, False
        self.is_program = False
        """Whether the command has the process to itself."""
        self.errors: list[BaseException | str] = []
        """Of an error from a worker process or a cache, only the text is left."""


INVOCATION = Invocation()


def status_of(code: int) -> str:
    """Return the keyword for an exit code."""
    return "error" if code in ERROR_CODES else STATUSES.get(code, "failed")


def wrap_in_envelope(document: bytes) -> bytes:
    """Add the common fields to a JSON object. A field that it already has keeps its value."""
    from msgspec import Raw, json  # noqa: PLC0415  # slow to load

    from ..support.json_text import encode_json  # noqa: PLC0415  # likewise

    own = json.decode(document, type=dict[str, Raw])
    code = json.decode(own.get("exit_code", b"0"), type=int)
    envelope = {
        "format": "ballotproof",
        "version": 1,
        "command": INVOCATION.command,
        "status": status_of(code),
        "exit_code": code,
        "diagnostics": _list_diagnostics() if INVOCATION.errors else [],
    }
    versions = json.decode(own.get("versions", own.get("tool", b"{}")), type=dict[str, str])
    whole = {**envelope, **own, "versions": {"ballotproof": __version__, **versions}}
    # The same string, but no command to GitHub's runner.
    return json.format(encode_json(whole)).replace(b"##[", rb"#\u0023[")


def _list_diagnostics() -> list[object]:
    from ..answers.json_output import ErrorJson, error_to_json  # noqa: PLC0415  # slow to load

    found: list[object] = []
    for error in INVOCATION.errors:
        if not isinstance(error, str):
            one = error_to_json(error)
        elif printed := re.search(PRINTED_ERROR, error):
            advice = "\n".join(re.findall(r"(?m)^ += (.*)", error))
            one = ErrorJson(code=printed[2], message=printed[3], advice=advice, place=printed[1])
        else:
            code = "internal" if error.startswith("internal error") else "usage"
            one = ErrorJson(code=code, message=error.removeprefix("error: "))
        if one not in found:
            found.append(one)
    return found
