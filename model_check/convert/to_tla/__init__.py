"""Export Python specifications as TLA+ modules, for other tools to read."""
