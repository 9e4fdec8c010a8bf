"""Translate a TLA+ module into a typed Python specification: the ``ballotproof import`` command."""
