"""``ballotproof live``: minimal Raft servers that log every step for trace validation."""
