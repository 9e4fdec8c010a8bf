"""The lab, in which a reader writes Paxos and then Raft, and ``check`` grades them.

:mod:`.paxos` and :mod:`.raft` have the requests, outputs and stages that a solution imports.
"""
