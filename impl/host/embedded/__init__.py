"""``ballotproof.raft``'s replicas: :mod:`ballotproof.impl.embedded` on the host of ``serve``."""
