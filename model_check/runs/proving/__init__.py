"""The run of ``prove``: selection, lemma inference, certification and reports."""
