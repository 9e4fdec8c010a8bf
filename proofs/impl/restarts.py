"""What a crash may take from a Raft server: the core's proof assumes it, and the turn's proves it.

The rule reads the server's role and commit index. A core gains nothing by changing those, because
the turn keeps the rule for a core that sets them at will.
"""


def may_lose_suffix(is_leader: bool, commit: int, synced: int, is_own_term: bool) -> bool:
    """Whether the entries after ``synced`` may be lost, although others have seen them."""
    return is_leader and is_own_term and commit <= synced
