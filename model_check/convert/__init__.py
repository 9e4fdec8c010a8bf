"""Converters between formats: TLA+ to Python, and the IR to TLA+, SMT-LIB, LaTeX and DOT."""
