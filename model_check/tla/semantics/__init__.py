"""Semantic analysis: rejects the modules that SANY, the front end of TLC, rejects."""
