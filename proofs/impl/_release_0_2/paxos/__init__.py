"""Proofs of the Paxos cores."""
