"""Enforce ``--time`` and ``--memory`` from outside the process that does the work."""
