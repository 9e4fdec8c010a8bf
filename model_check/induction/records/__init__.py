"""The record of a finished proof: its format, its replay, its making, and its files."""
