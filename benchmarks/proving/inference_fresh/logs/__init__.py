"""Replicated logs and variants of the node bases, written by a language model from the manual.

The local lemmas were designed with multi_paxos, raft_batched, sequence_paxos and viewstamped in
view, and with paxos_nacks, raft_fast_backtrack, raft_flexible, raft_noop and raft_sticky_prevote.
"""
