"""Model checking: speed and memory beside other tools, and the bugs that it finds."""
