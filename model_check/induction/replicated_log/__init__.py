"""Apply the theorem of replicated logs to a user's node code. Nothing here is trusted.

:mod:`.runs` samples deep runs. :mod:`.whole_log_guess` or :mod:`.slot_guess` finds what the fields
mean, and :mod:`.history` adds ghost fields for that. :mod:`.candidates` enumerates local lemmas
that the runs do not refute, and :mod:`.selection` keeps an inductive set of them.
"""
