"""Stable storage: the write-ahead log to which a host writes a core's ``Persist`` effects."""
