"""Invariant inference: suggest the lemmas that a proof lacks, from its protocol's sorts and
fields."""
