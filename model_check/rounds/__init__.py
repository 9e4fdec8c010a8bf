"""The search by rounds: sampled long runs of node code, in instances beyond the written model.

:mod:`.campaign` is the entry point. It needs only plain Python.
"""
