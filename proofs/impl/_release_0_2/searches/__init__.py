"""Finite clusters of the cores, which ``ballotproof check`` and ``ballotproof sweep`` search."""
