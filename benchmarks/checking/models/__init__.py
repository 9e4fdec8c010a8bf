"""The models that are measured. ``benchmarks/peers`` has the same systems for other tools."""
