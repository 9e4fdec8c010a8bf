"""Refinement mappings for the Paxos implementations."""
