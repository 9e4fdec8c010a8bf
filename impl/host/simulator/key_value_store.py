"""The public path of :mod:`ballotproof.impl.host.key_value_store`."""

from ..key_value_store import Command, KeyValueStore, decode_command, encode_command

__all__ = ["Command", "KeyValueStore", "decode_command", "encode_command"]
