"""Generate the routine lemmas of a written argument, such as "a stored reply was sent"."""
