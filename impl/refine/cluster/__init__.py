"""Trace validation of real and simulated runs of ``ballotproof serve``."""
