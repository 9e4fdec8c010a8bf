"""An executable implementation of Raft."""
