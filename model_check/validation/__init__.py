"""Translation validation: before a green result, compare the translation with plain Python.

Plain Python defines what a specification means. Every engine runs a translation of it: generated
Python, native code, a circuit, or first-order formulas. Instead of trusting the translators, each
run compares its own translation with plain Python on a sample of its own states. A disagreement
ends the run with exit code 70.

**Source** A. Pnueli, M. Siegel and E. Singerman, "Translation Validation" (TACAS 1998). They prove
each translation correct; we test it, so states outside the sample remain trusted.
"""
