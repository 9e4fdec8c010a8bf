"""The plan of each command, the runner that carries it out, and the verdict on its outcomes."""
