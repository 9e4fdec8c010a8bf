"""Recognise the messages that a node sends again and again until they are answered.

The file that defines such a message lists it in ``RETRANSMITTED``, with the fields in which one
copy may differ from another. The host drops a copy while an earlier one is in flight. That is a
loss, which the checked network allows, and the node's timer makes up for it.

The host also drops a listed message while 4 MiB are in flight to the peer, or while the peer is
down.
"""

from __future__ import annotations

import json
import sys
from typing import Any

__all__ = ["Retransmitted", "tag_if_retransmitted"]


class Retransmitted(dict[str, Any]):
    """The JSON form of a message. All its copies have the same ``key``."""

    key: tuple[type, str]


def tag_if_retransmitted(message: object, data: Any) -> Any:
    """Return a message's JSON form, as :class:`Retransmitted` if its own class is listed."""
    kind = type(message)
    listed = getattr(sys.modules.get(kind.__module__), "RETRANSMITTED", None)
    if not (isinstance(listed, dict) and kind in listed and isinstance(data, dict)):
        return data
    tagged = Retransmitted(data)
    tagged.key = kind, json.dumps([x for name, x in data.items() if name not in listed[kind]])
    return tagged
