"""TLC's answers, with which the tests compare ours. Nothing here is timed."""
