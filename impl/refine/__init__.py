"""Refinement checking: do the implementations do only what the specifications allow?

This is the only part of ``impl`` that imports both.
"""
