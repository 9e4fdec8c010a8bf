"""Check a written argument: an answer for each lemma and handler, within seconds."""
