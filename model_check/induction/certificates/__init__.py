"""Proof certificates: producing them (untrusted) and checking them without a solver."""
