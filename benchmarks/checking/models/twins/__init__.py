"""Protocols as a newcomer writes them, with dataclasses, dicts, lists, strings and plain numbers.

Each module has a model ``natural``, and a model ``tuned`` with the same states and invariant.
Both were written by a model.
"""
