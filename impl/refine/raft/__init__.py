"""Refinement mappings for the Raft implementation."""
