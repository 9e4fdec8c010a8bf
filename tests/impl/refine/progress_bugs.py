"""Bugs of progress, as edits of the cores. `python -m tests.impl.refine.progress_bugs [NAME...]`
runs the recovery test on each, or on those whose names contain a given one."""

import importlib
import sys

from ..mutants import Mutant, changed, forget

NO_OP = "s, sent = replicate(append_own(s, Entry(s.term, None)))"

REPORTED = {
    "etcd 8501: an outdated poll gets no answer": (
        "raft.pre_vote",
        "if m.term > s.term and loyal(s):",
        "if m.term <= s.term or loyal(s):",
    ),
    "openraft 1796: a refused poll does not spread the term": (
        "raft.pre_vote",
        "return adopt(s, m.term), ()",
        "return s, ()",
    ),
    "raft-rs 57: a learner does not vote": (
        "raft.elections",
        "and s.counts",
        "and s.counts and s.configuration.votes(s.me)",
    ),
    "openraft 2091: a server whose removal is uncommitted does not stand": (
        "raft.elections",
        "reversed(s.configurations)",
        "s.configurations[-1:]",
    ),
    "akka-raft 31: a repeated candidacy sets no timer": (
        "raft.timeout",
        "return poll(s, skip=not s.config.pre_vote)",
        "after, effects = poll(s, skip=not s.config.pre_vote)\n"
        "    if s.role is Role.CANDIDATE and after.role is Role.CANDIDATE:\n"
        "        return after, effects[1:]\n"
        "    return after, effects",
    ),
    "dgraph 2707: a lost snapshot is never sent again": (
        "raft.replication",
        "p, parts = chunks(s, lacking(s, p), anyway)",
        "if p.flow is Flow.SNAPSHOT and p.paused and anyway:\n"
        "            return p, (build_append_entries(s, s.log.last_index, ()),)\n"
        "        p, parts = chunks(s, lacking(s, p), False)",
    ),
    "hashicorp/raft 697: a snapshot keeps the conflicting entry at its index": (
        "raft.records",
        "not log.holds(snapshot.index, snapshot.term)",
        "log.last_index < snapshot.index",
    ),
    "camunda 10183: a partial snapshot blocks every other": (
        "raft.snapshots",
        "incoming = s.incoming\n",
        "incoming = s.incoming\n"
        "    if incoming and (incoming.term, incoming.last_index) != (m.term, m.last_index):\n"
        "        nothing = SnapshotReply(s.term, m.last_index, 0, m.round, s.counts)\n"
        "        return s, (*waits, Send(sender, nothing))\n",
    ),
    "etcd 12136: a new leader does not leave a joint configuration": (
        "raft.membership",
        "if here.automatic else",
        "if here.automatic and placed.index >= s.reads.first else",
    ),
    "dledger 305: a new leader appends no no-op": (
        "raft.elections",
        NO_OP,
        "from .replication import broadcast\n    s, sent = broadcast(s, anyway=True)",
    ),
    "RedisLabs/raft 31: a sole voter does not commit its no-op": (
        "raft.elections",
        NO_OP,
        "from .replication import broadcast\n"
        "    s, sent = broadcast(append_own(s, Entry(s.term, None)), anyway=False)",
    ),
    "dotNext 89: a refused vote restarts the election timer": (
        "raft.elections",
        "return s, (reply,)",
        "return s, (election_timer(s), reply)",
    ),
}
"""Reports from public trackers, which a language model has translated to our core."""

SHIPPED = {
    "0.3.0: no answer for a compacted slot": (
        "paxos.multi.acceptors",
        "return s, (*effects, *told)",
        "return s, (*effects, *told) if m.slot > s.durable.snapshot.through else effects",
    ),
    "0.3.0: a change waits for clients": (
        "paxos.multi.leaders",
        "max(free, handover, ",
        "max(free, ",
    ),
    "0.3.0: a late group asks only the founders": (
        "paxos.multi.learners",
        "m.start > s.last_executed_slot + 1",
        "False",
    ),
    "0.3.0: a deaf leader stays": (
        "paxos.multi.leaders",
        "if s.options.check_quorum:",
        "if False:",
    ),
    "0.3.0: a deaf follower starts ballots": (
        "paxos.multi.leaders",
        "not s.options.pre_vote",
        "True",
    ),
    "0.3.0: a deaf proposer stays ahead": (
        "paxos.single_decree",
        "s.attempts < MOST_DOUBLINGS",
        "True",
    ),
    "0.3.0: a lost disk passes the quorum check": (
        "raft.check_quorum",
        "(p.active and p.counts)",
        "p.active",
    ),
    "0.3.0: a new voter fails the quorum check": ("raft.membership", "*quorum_timer(s), ", ""),
    "0.4.0: a follower in a crash loop stops compaction": (
        "raft.snapshots",
        "if (m.last_index, m.received) > p.furthest:",
        "if True:",
    ),
    "0.4.0: a removed server of Raft is never told": (
        "raft.membership",
        "if not has_left(s, candidate):",
        "if True:",
    ),
    "0.4.0: the old group does not wait for the new one": (
        "paxos.multi.server",
        "self.is_quorum(self.last_executed_slot + 1, self.informed)",
        "True",
    ),
    "0.4.0: an idle group does not answer a removed server": (
        "paxos.multi.learners",
        "if not entries and sender in s.all_members:",
        "if not entries:",
    ),
}

MISSED = (
    "dotNext 89: a refused vote restarts the election timer",
    "0.3.0: no answer for a compacted slot",
    "0.3.0: a lost disk passes the quorum check",
    "0.3.0: a new voter fails the quorum check",
)
"""Those that the default number of recoveries does not reliably find."""


def main():
    for name, (module, old, new) in (REPORTED | SHIPPED).items():
        if any(x in name for x in sys.argv[1:] or [""]):
            forget()
            sys.modules.pop("ballotproof.recovery", None)
            finder = changed(Mutant(name, module, old, new))
            sys.meta_path.insert(0, finder)
            core = module if module == "paxos.single_decree" else module.rpartition(".")[0]
            found = importlib.import_module("ballotproof.recovery").check_recovery(f"impl.{core}")
            sys.meta_path.remove(finder)
            print(f"{name}; after {found.recoveries}, {str(found).splitlines()[0]}", flush=True)


if __name__ == "__main__":
    main()
