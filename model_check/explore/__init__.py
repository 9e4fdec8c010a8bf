"""State-space search algorithms, which run on any :class:`.system.System`."""
