"""The proof of ``impl/raft/turn.py``, which is the second proof of ``impl.raft``."""
