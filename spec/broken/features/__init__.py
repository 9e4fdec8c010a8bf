"""Bugs that real systems had in the features of Raft. Each is checked as a variant of a user."""
