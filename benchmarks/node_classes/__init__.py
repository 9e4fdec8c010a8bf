"""Node classes on which `benchmarks.nodes` times the reduced search."""
