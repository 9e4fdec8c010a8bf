"""Proofs of the cores that the hosts run."""

from . import _releases

_releases.serve_by_release(__name__)
