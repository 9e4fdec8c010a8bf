"""Edits that a reader makes in the book's editors: a name, the editor, the old text and the new.

Their kinds are model-labelled.
"""

# fmt: off
# ruff: noqa: E501  # one edit a line
VOTE = "two-candidates", "raft.elections.on_request_vote"
APPEND = "diverged-logs", "raft.replication.on_append_entries"
NEWER = "stale-candidate", "raft.elections.up_to_date"
COMMIT = "figure-8", "raft.replication.advance_commit"
RESTART = "restart", "raft.restart.recovered"
CHANGE = "early-change", "raft.membership.change_membership"
READ = "new-leader", "raft.reads.read"
PROMISE = "second-proposer", "paxos.single_decree.on_promise"
STEP = "failing-write", "raft.step.step"
CAMPAIGN = "pre-vote", "raft.elections.campaign"
SNAPSHOT = "late-snapshot", "raft.snapshots.on_install_snapshot"
CHANGED = "two-at-once", "raft.membership.changed"
READY = "deposed-leader", "raft.reads.is_ready"
TRANSFER = "lease-and-transfer", "raft.transfer.transfer"
PERFORM = "late-retry", "raft.sessions.perform"
PREPARE = "second-leader", "paxos.multi.acceptors.on_prepare"
PAIRS = "(last_term, last_index) >= (s.log.last_term, s.log.last_index)"

# The chapter's own text calls each of these unsafe.
UNSAFE = [
    ("3: vote without comparing logs", VOTE, "and up_to_date(s, m.last_index, m.last_term)", ""),
    ("4: obey an old leader", APPEND, "if m.term < s.term:", "if False:"),
    ("4: always truncate", APPEND, "    if conflict is not None:\n",
     "    if m.prev_index >= s.commit:\n        s = append(s, m.prev_index, m.entries)\n"
     "    elif conflict is not None:\n"),
    ("4: commit beyond the message", APPEND, "min(m.commit, match)", "min(m.commit, s.log.last_index)"),
    ("4: acknowledge the whole log", APPEND, "True, match, None", "True, s.log.last_index, None"),
    ("4: let the commit index fall", APPEND, "if commit > s.commit:", "if True:"),
    ("5: compare lengths only", NEWER, PAIRS, "last_index >= s.log.last_index"),
    ("8: forget the vote", RESTART, "disk.voted_for,", "None,"),
    ("8: forget the term", RESTART, "disk.term,", "0,"),
    ("8: forget the log", RESTART, "        disk.log,\n", "        Durable().log,\n"),
    ("10: two changes at once", CHANGE, "if latest(s.configurations).index > s.commit:", "if False:"),
    ("11: reuse an old round", READ, "reads.round + 1", "reads.round"),
    ("13: adopt the lowest vote", PROMISE, "m.vote.ballot > highest.ballot", "m.vote.ballot < highest.ballot"),
    ("13: propose without a quorum", PROMISE, "len(promised_by) < s.quorum_size", "False"),
]
USELESS = [
    ("3: never vote", VOTE, "and s.counts", "and False"),
    ("4: never accept entries", APPEND, "if m.term < s.term:", "if True:"),
    ("5: never commit", COMMIT, "return replace(s, commit=stored)", "return s"),
    ("9: never install", SNAPSHOT, "if incoming.received < m.size:", "if True:"),
    ("10: never change", CHANGED, "if final is None or not final.voters:", "if True:"),
    ("11: never read", READY, "p.index <= s.commit", "False"),
    ("11: never hand over", TRANSFER, "transfer=asked.to, ", ""),
    ("13: wait for all", PROMISE, "s.quorum_size", "len(s.members)"),
    ("14: never promise", PREPARE, "Send(sender, promise)", ""),
]
HARMLESS = [
    ("10: always go through a joint configuration", CHANGED, "<= 1", "<= 0"),
    ("11: wait for the whole log", READ, "max(s.commit, reads.first)", "s.log.last_index"),
    ("13: adopt an equal vote", PROMISE, "m.vote.ballot > highest.ballot", "m.vote.ballot >= highest.ballot"),
    ("3: reorder a tuple", VOTE, "(None, sender)", "(sender, None)"),
    ("5: spell out the comparison", NEWER, PAIRS,
     "last_term > s.log.last_term or last_term == s.log.last_term and last_index >= s.log.last_index"),
]


# The editors are known to miss these of the two lists below.
MISSED = ("9: mix the chunks of two leaders", "9: acknowledge the whole log",
          "3: a transfer skips the comparison", "14: check only the first slot")
FURTHER_UNSAFE = [
    ("1: two always suffice", ("even-cluster", "raft.configuration.majority"), "len(of) // 2 + 1", "min(2, len(of))"),
    ("2: a candidate writes nothing", STEP, "(*record,", "(*(() if after.role is Role.CANDIDATE else record),"),
    ("2: reads before entries", STEP, "*entries, *reads)", "*reads, *entries)"),
    ("3: do not note the vote", VOTE, "voted_for=sender, ", ""),
    ("3: a transfer overrides the vote", VOTE, "s.voted_for in (None, sender)", "(m.handed_over or s.voted_for in (None, sender))"),
    ("4: heartbeats skip the check", APPEND, "if not log.holds(", "if (m.entries or m.prev_index > log.last_index) and not log.holds("),
    ("4: never overwrite", APPEND, "if conflict is not None:", "if conflict is not None and conflict > log.last_index:"),
    ("5: compare terms only", NEWER, PAIRS, "last_term >= s.log.last_term"),
    ("5: a later term or a longer log", NEWER, PAIRS, "last_term > s.log.last_term or last_index >= s.log.last_index"),
    ("5: commit the whole log", COMMIT, "commit=stored", "commit=s.log.last_index"),
    ("6: a probe confirms its guess", ("pipeline", "raft.progress.succeeded"), "match + 1), match=match)", "match + 1), match=max(match, p.next))"),
    ("7: no vote for itself", CAMPAIGN, "voted_for=s.me", "voted_for=None"),
    ("8: vote at once after a restart", RESTART, "recent=config.check_quorum", "recent=False"),
    ("9: mix the chunks of two leaders", SNAPSHOT, "(incoming.term, incoming.last_index) != (m.term, m.last_index)", "incoming.last_index != m.last_index"),
    ("9: acknowledge the whole log", SNAPSHOT, "True, s.commit, None", "True, s.log.last_index, None"),
    ("10: compare sizes only", CHANGED, "len((old - new) | (new - old))", "abs(len(old) - len(new))"),
    ("11: join the round under way", READ, "reads.round + 1", "reads.confirmed + 1"),
    ("12: keep only the last response", PERFORM, "(*responses[:place], (asked.sequence, response), *responses[place:])", "((asked.sequence, response),)"),
    ("13: count older promises", PROMISE, "if ballot == m.ballot", "if ballot >= m.ballot"),
    ("14: do not note the promise", PREPARE, "promised=m.ballot", "promised=s.durable.promised"),
]

SUCCEEDED = "pipeline", "raft.progress.succeeded"
LEARN = "outdated-vote", "paxos.multi.learners.learn_slots_chosen_by_leader"
# The editors were not adapted to these.
HELD_OUT = [
    ("1: more than a third", ("even-cluster", "raft.configuration.majority"), "len(of) // 2 + 1", "len(of) // 3 + 1"),
    ("2: write only when the log changes", STEP, "(*record,", "(*(record if after.log is not s.log else ()),"),
    ("3: a candidate yields to a longer log", VOTE, "s.voted_for in (None, sender)", "(s.voted_for in (None, sender) or m.last_index > s.log.last_index)"),
    ("3: a transfer skips the comparison", VOTE, "up_to_date(s, m.last_index, m.last_term)", "(m.handed_over or up_to_date(s, m.last_index, m.last_term))"),
    ("4: obey the previous term", APPEND, "if m.term < s.term:", "if m.term < s.term - 1:"),
    ("4: commit on a refusal", APPEND, "        refused: Refused | None = None\n", "        refused = None\n        s = replace(s, commit=max(s.commit, min(m.commit, log.last_index)))\n"),
    ("5: compare with the commit index", NEWER, PAIRS, "(last_term, last_index) >= (s.log.last_term, s.commit)"),
    ("5: the last entry has the term", COMMIT, "s.log.term_at(stored)", "s.log.last_term"),
    ("6: count what is in flight", SUCCEEDED, "max(match, p.match), p.inflight", "max(match, p.next - 1), p.inflight"),
    ("7: keep the earlier votes", CAMPAIGN, "votes=frozenset({s.me})", "votes=s.votes | {s.me}"),
    ("7: ask with the current term", CAMPAIGN, "s.log.last_term, handed", "s.term - 1, handed"),
    ("8: forget the configurations in the log", RESTART, "first, later),", "first, ()),"),
    ("9: keep the own configuration", SNAPSHOT, "m.configuration, join", "s.configuration, join"),
    ("9: label a snapshot with the leader's term", SNAPSHOT, "Snapshot(m.last_index, m.last_term,", "Snapshot(m.last_index, m.term,"),
    ("10: count only removals", CHANGED, "(old - new) | (new - old)", "old - new"),
    ("10: leave a joint configuration at once", CHANGE, "if latest(s.configurations).index > s.commit:", "if asked.changes and latest(s.configurations).index > s.commit:"),
    ("11: a lease never ends", READ, "has_valid_lease(s, asked.now)", "reads.lease is not None"),
    ("12: append the response", PERFORM, "(*responses[:place], (asked.sequence, response), *responses[place:])", "(*responses, (asked.sequence, response))"),
    ("13: adopt the last vote", PROMISE, " and (highest is None or m.vote.ballot > highest.ballot)", ""),
    ("14: check only the first slot", LEARN, "votes[at].ballot != ballot", "votes[first].ballot != ballot"),
]
