"""Checks of what running systems have recorded: client histories and traces."""
