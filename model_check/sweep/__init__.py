"""Find bugs with a portfolio of searches over ever larger instances (:mod:`.portfolio`)."""
