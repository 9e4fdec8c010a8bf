"""Clusters of node code: :mod:`.description` says what one has, and :mod:`.build` makes it."""
