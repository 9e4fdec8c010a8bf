"""`serve` keeps the contract of the cluster model: no message reports more than is on the disk,
except for a leader's new entries. Each message of real servers is compared with the store."""

import pytest

from ballotproof.impl.cluster.replica import Replica
from ballotproof.impl.host.cluster.node_host import NodeHost
from ballotproof.impl.raft.messages import AppendEntries, AppendReply, RequestVote, VoteReply
from benchmarks.serving.servers import eventually

from .threads import Threaded


def unstored_claims(me, to, message, disk):
    if not isinstance(message, RequestVote | VoteReply | AppendEntries | AppendReply):
        return
    if message.term > disk.term:
        yield "term"
    if message.term != disk.term:
        return
    match message:
        case RequestVote() if disk.voted_for != me:
            yield "vote"
        case VoteReply(granted=True) if disk.voted_for != to:
            yield "vote"
        case AppendReply(success=True) if message.match > disk.log.last_index:
            yield "acknowledgement"
        case AppendEntries() if message.commit > disk.log.last_index:
            yield "commit"
        case AppendEntries() if message.prev_index + len(message.entries) > disk.log.last_index:
            yield "new entries"


@pytest.mark.critical
@pytest.mark.parametrize("is_hasty", [False, True], ids=["as shipped", "sends all before the sync"])
def test_only_a_leaders_entries_leave_before_the_sync(is_hasty, tmp_path, monkeypatch):
    claims, construct = set(), NodeHost.__init__

    def watched(host, *arguments, **options):
        construct(host, *arguments, **options)
        send = host.peers.send

        def compare(letters):
            if host.disk.store._waiting:
                claims.add("written, but not synced")
            for to, notes in letters.items():
                for group, note in notes:
                    if (disk := host.disk.state.groups.get(group)) is not None:
                        claims.update(unstored_claims(host.node.me, to, note, disk))
            send(letters)

        host.peers.send = compare

    monkeypatch.setattr(NodeHost, "__init__", watched)
    if is_hasty:
        monkeypatch.setattr(Replica, "_is_early", lambda *_: True)
    with Threaded(tmp_path) as cluster:
        for n in range(3):
            eventually(lambda n=n: cluster.client(n).ask("kv/put", key=b"k", value=b"v"))
    # Whether a term is seen to leave early depends on the timing of the first election.
    assert "acknowledgement" in claims if is_hasty else claims == {"new entries"}
