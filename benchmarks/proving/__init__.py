"""Proofs, certificates and lemma inference."""
