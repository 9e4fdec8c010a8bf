"""Executable implementations of the Paxos family."""
