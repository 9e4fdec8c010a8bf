"""What the fields and messages of Raft mean, in the words of the machine.

A fact applies to each subclass of the class in its annotation, so the facts of features combine as
their code does. Nothing here is trusted: ``prove`` proves each fact again for the class at hand,
and leaves out one that a variant breaks. A variant's fact of the same name replaces it.
"""

# Type checkers take each node of a cluster for a `Raft`, and do not know of its calls.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ...spec.machine.language import fact, mention, on
from ...spec.machine.raft import History
from ...spec.nodes.raft import (
    AppendEntries,
    AppendReply,
    Applied,
    Entry,
    Id,
    Raft,
    RaftCluster,
    RequestVote,
    Role,
    Submit,
    Vote,
)
from ...spec.nodes.raft_members import Configuration
from ...spec.nodes.raft_snapshots import InstallSnapshot, RaftSnapshots, Snapshot, SnapshotsCluster


# --------------------------------------------------------------------------------------- elections
def remembers_vote(h: History, s: Id, u: int) -> bool:
    vote, has_voted = h.vote(s), h.has_voted(s, u)
    return has_voted == (vote is not None) and (not has_voted or vote == h.vote_of(s, u))


@fact
def vote_remembered(h: History, node: Raft) -> bool:
    """A server remembers its vote."""
    return remembers_vote(h, node.me, node.current_term)


@fact
def candidate_counts_votes(h: History, node: Raft) -> bool:
    """A candidate has the log with which it began to stand, and counts only votes for that log."""
    u, end = node.current_term, h.end_on_entering(node.me, node.current_term)
    return node.role != Role.CANDIDATE or (
        end[0] < u
        and u >= 1
        and not h.won(node.me, u)
        and end == h.end(node.me)
        and all(h.voted(s, u, node.me, end) for s in node.votes)
    )


@fact
def request_names_log(h: History, sender: Id, to: Id, m: RequestVote) -> bool:
    """A request for votes has the end of the candidate's log."""
    return h.end_on_entering(sender, m.term) == (m.last_log_term, m.last_log_index)


@fact
def vote_was_cast(h: History, sender: Id, to: Id, m: Vote) -> bool:
    """A voter has voted only for this candidate, whose log is at least as up to date."""
    return h.voted(sender, m.term, to, h.end_on_entering(to, m.term))


# ------------------------------------------------------------------------------------- replication
@fact
def leader_knows_followers(h: History, node: Raft) -> bool:
    """A leader's next index for each server is in its log, and after the one that matches."""
    return node.role != Role.LEADER or all(
        s in node.next_index
        and s in node.match_index
        and 0 <= node.match_index[s] < node.next_index[s] <= len(node.log) + 1
        for s in Id
    )


@fact
def matches_are_stored(h: History, node: Raft) -> bool:
    """A server has stored, in this term, the entries that its leader counts for it."""
    return all(n <= h.acked(s, node.current_term) for s, n in node.match_index.items())


@fact
def applied_is_counted(h: History, node: Raft) -> bool:
    """A state machine has only entries that some server has applied."""
    return 0 <= node.commit_index <= h.applied()


@fact
def commits_are_chosen(h: History, node: Raft) -> bool:
    """What a server takes to be committed is committed, and is in its log."""
    n = h.known(node.me)
    return n <= h.committed(node.current_term) and h.has_committed(node.me, n)


@fact
def entries_are_led(h: History, sender: Id, to: Id, m: AppendEntries) -> bool:
    """The entry and its predecessor are in the log of the term's leader."""
    n = m.prev_log_index
    has_entry = m.entry is None or (n < h.led_length(m.term) and m.entry == h.led(m.term, n))
    return h.is_led_end(m.term, n, m.prev_log_term) and has_entry


@fact
def commit_is_true(h: History, sender: Id, to: Id, m: AppendEntries) -> bool:
    """A leader announces only what is committed."""
    return m.leader_commit <= h.committed(m.term)


@fact
def reply_is_stored(h: History, sender: Id, to: Id, m: AppendReply) -> bool:
    """The sender has stored this much of its leader's log."""
    return not m.success or h.has_acked(sender, m.term, m.index)


@fact
def applied_is_chosen(h: History, sender: Id, to: Id, m: Applied) -> bool:
    """An applied entry is the committed one."""
    return 1 <= m.index <= h.applied() and m.entry == h.chosen(m.index - 1)


# --------------------------------------------------------------------------------------- snapshots
def stands_for(h: History, placeholder: Entry, n: int) -> bool:
    """It has the last term, and the configuration, of the first n committed entries."""
    if n <= 0:
        return placeholder.term == 0
    i = h.chosen_change(n)
    c = h.chosen(i - 1) if i > 0 else h.first_configuration()
    return 1 <= placeholder.term == h.chosen(n - 1).term and (
        not isinstance(h.first_configuration(), Configuration) or is_like(placeholder, c)
    )


def is_like(a: Entry, b: Entry) -> bool:
    """Both are configurations with the same voters, and the same old voters if they are joint."""
    if not (isinstance(a, Configuration) and isinstance(b, Configuration)):
        return False
    return a.voters == b.voters and getattr(a, "old", None) == getattr(b, "old", None)


def is_compacted(h: History, u: int, n: int, placeholder: Entry) -> bool:
    return 0 <= n <= h.applied() and n <= h.committed(u) and stands_for(h, placeholder, n)


def is_snapshot(h: History, u: int, x: Snapshot) -> bool:
    return is_compacted(h, u, x.index, x.placeholder) and x.value == h.value_at(x.index)


@fact
def snapshot_is_chosen(h: History, node: RaftSnapshots) -> bool:
    """A snapshot stands for entries that its server has applied and stored."""
    n = node.snapshot.index
    return (
        is_snapshot(h, node.current_term, node.snapshot)
        and n <= node.commit_index
        and n <= h.stored(node.me)
        and (n <= 0 or stands_for(h, node.log[n - 1], n))
    )


@fact
def value_is_applied(h: History, node: RaftSnapshots) -> bool:
    """The state machine has the last applied command."""
    return node.value == h.value_at(node.commit_index)


@fact
def snapshot_is_led(h: History, sender: Id, to: Id, m: InstallSnapshot) -> bool:
    """A leader sends only a snapshot of committed entries."""
    return h.won(sender, m.term) and is_snapshot(h, m.term, m.snapshot)


@fact
def outputs_have_no_gap(h: History, cluster: SnapshotsCluster) -> bool:
    """Each entry of a state machine was applied by some server, and not only restored."""
    return all(
        any(isinstance(x, Applied) and x.index == j + 1 for _, x in cluster.outputs)
        for j in range(h.applied())
    )


# ------------------------------------------------------------------------------------------- calls
@fact
def calls_are_counted(h: History, cluster: RaftCluster) -> bool:
    """The machine numbers the calls as the cluster does."""
    return not hasattr(cluster, "calls") or (
        cluster.call_count == h.calls()
        and all(cluster.pending[s] == (h.latest_call(s) if h.is_open(s) else None) for s in Id)
    )


@fact
def calls_are_recorded(h: History, cluster: RaftCluster) -> bool:
    """The machine knows the command of each call."""
    return not hasattr(cluster, "calls") or (
        all(
            h.is_call(c) and h.call_command(c) == (x.command if isinstance(x, Submit) else None)
            for c, x in cluster.calls
        )
        and all(
            any(c == other for other, _ in cluster.calls)
            for c in range(h.calls())
            if on(h.call_index(c))
            if mention(h.call_index(c))
        )
    )


@fact
def only_writes_append(h: History, cluster: RaftCluster) -> bool:
    """A leader appends a command only in the step that takes its request."""
    return not hasattr(cluster, "calls") or not h.has_stray_command()


@fact
def replies_are_fresh(h: History, cluster: RaftCluster) -> bool:
    """A write returns once its entry is committed. A read returns the value after all that was
    committed when it began."""
    return not hasattr(cluster, "calls") or all(
        h.is_closed(c)
        and later == h.next_call(c)
        and h.takes_effect(c)
        and h.index_of(c) <= h.ceiling(c)
        and result == h.result_of(c)
        for c, later, result in cluster.returns
    )
