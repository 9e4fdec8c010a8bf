"""The theorem of replicated logs, and the histories to which it applies.

These classes are templates. ``prove`` copies their members into the proof of a user's protocol,
with that protocol's types, and checks them there like any other lemma.
"""
