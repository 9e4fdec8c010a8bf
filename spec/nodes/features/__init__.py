"""The features of a production Raft, as classes that combine by inheritance."""

from .async_apply import AsyncApply
from .async_disk import AsyncDisk
from .check_quorum import CheckQuorum
from .joint_consensus import JointConsensus
from .lease_reads import LeaseReads
from .pipelining import Pipelining
from .pre_vote import PreVote
from .production import ProductionRaft
from .read_index import ReadIndex
from .snapshot_chunks import SnapshotChunks
from .transfer import Transfer

__all__ = [
    "AsyncApply",
    "AsyncDisk",
    "CheckQuorum",
    "JointConsensus",
    "LeaseReads",
    "Pipelining",
    "PreVote",
    "ProductionRaft",
    "ReadIndex",
    "SnapshotChunks",
    "Transfer",
]
