"""Collect garbage less often, from the start: imports and searches make objects that stay alive."""

import gc

gc.set_threshold(100_000)
