"""Node classes on which `benchmarks.checking.nodes` times the reduced search."""
