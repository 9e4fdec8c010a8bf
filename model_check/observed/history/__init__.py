"""Client histories of a running system, checked for linearizability and weaker consistency
models."""
