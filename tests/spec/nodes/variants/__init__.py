"""Published optimisations, as variants of the bases."""
