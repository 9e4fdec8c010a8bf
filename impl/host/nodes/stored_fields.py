"""The store of a node class. A record is all durable fields as a JSON object, or a patch of them.

The key ``""`` of the object says how its values are written, and under which constants and quorums.
Version 0.3 did not store those. Version 0.2 stored no patches and no such key, and wrote the nodes
as ``s1``, ``s2``, ... whatever their sort.
"""

from __future__ import annotations

import json
from typing import Any

from msgspec import Struct

from ..live.trace_file_writer import TimestampedTraceLines
from ..storage.kept import Format
from .node_class import NodeClass
from .patches import replay_patches
from .tree_check import is_constant_type

__all__ = ["FORM", "SettingChanged", "StoredFields", "read_fields", "write_fields"]

HEADER = ""


class SettingChanged(Exception):
    """A store was written under another constant or quorum system, which no verdict covers."""


class StoredFields(Struct, omit_defaults=True):
    """The last whole record, and the ``patches`` since. ``stamp`` belongs to the last step."""

    durable: str
    stamp: TimestampedTraceLines
    patches: list[str] = []

    def merge(self) -> str:
        """Apply the patches, and return the fields."""
        if self.patches:
            self.durable, self.patches = replay_patches(self.durable, self.patches), []
        return self.durable


class _Step(Struct):
    record: str
    stamp: TimestampedTraceLines


def _apply_step(stored: StoredFields, step: _Step) -> StoredFields:
    if not step.record.startswith("["):
        return StoredFields(step.record, step.stamp)
    patches = stored.patches or []  # the blank state is shared, so its list stays empty
    patches.append(step.record)
    return StoredFields(stored.durable, step.stamp, patches)


class _MergingFormat(Format[StoredFields, Any]):
    """A snapshot merges the patches, so they never take much more room than the fields."""

    def packed(self, what: Any) -> bytes:
        if isinstance(what, StoredFields):
            what.merge()
        return super().packed(what)


FORM = _MergingFormat(StoredFields("{}", TimestampedTraceLines()), _Step, _apply_step)


def _header(code: NodeClass) -> dict[str, Any]:
    header = {"types": code.identity, "sorts": code.spelling}
    return {**header, "settings": code.settings} if code.settings else header


def read_fields(code: NodeClass, text: str) -> tuple[dict[str, Any], bool]:
    """Return the stored fields, and whether patches can follow them: whether this class would have
    written them in the same way. Call it inside the universe.

    **Errors** ValueError, SettingChanged.
    """
    data = json.loads(text)
    header = data.pop(HEADER, None)
    for name, stored in (header or {}).get("settings", {}).items():
        if code.settings.get(name, stored) != stored:
            raise SettingChanged(
                f"its store was written with {name}={stored}, and now "
                f"{name}={code.settings[name]}. Restore the first model of the file and the "
                "options, or name a new folder with --data"
            )
    values = code.make_codec(None if header is None else header["sorts"])
    values = values.keeping_padding(is_constant_type)
    fields = {name: values.decode(x, code.durable[name]) for name, x in data.items()}
    return fields, header == _header(code)


def write_fields(code: NodeClass, node: Any) -> str:
    """Return the record with all durable fields. **Errors** ValueError."""
    fields = {x: code.store_json.encode(getattr(node, x), kind) for x, kind in code.durable.items()}
    return json.dumps({HEADER: _header(code), **fields})
