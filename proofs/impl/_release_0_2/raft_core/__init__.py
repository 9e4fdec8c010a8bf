"""The Raft core as a protocol, and the lemmas of the proof in :mod:`..raft`."""
