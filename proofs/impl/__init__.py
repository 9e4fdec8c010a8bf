"""Proofs of the cores that the hosts run."""

from . import releases

releases.serve_by_release(__name__)
