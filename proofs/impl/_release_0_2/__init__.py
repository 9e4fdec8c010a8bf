"""The models and proofs of the cores as release 0.2.0 had them, over today's cores.

They serve programs that extend them, and only ``../releases.py`` imports them. Their theorems are
weaker than today's, and each verdict says so. Edit a file here only when a change of a core breaks
``tests/compatibility``.
"""
