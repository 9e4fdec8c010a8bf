"""The first files that a reader checks: the README's variant, and the lock of the first check."""

from .pages import ROOT, texts

README = ROOT / "README.md"
(VARIANT,) = texts(README, "python")

LEASE = (
    (ROOT / "src/ballotproof/examples/lease.py")
    .read_text("utf-8")
    .partition("\n\nMODELS")[0]
    .replace("Map, Model,", "Map,")
)
"""Without its model, so that the sizes come from the command or the test."""
LEASE_TEST = """
from ballotproof import verify
from lease import Client, Lease

def test_lease() -> None:
    verify(Lease, {Client: 2})
"""
