"""Compile and run generated programs, which are written in a subset of Python."""
