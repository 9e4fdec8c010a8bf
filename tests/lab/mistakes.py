"""Faulty solutions (model-labelled): a correct one, the stage that fails, and replacements."""

from pathlib import Path

SOLUTIONS = Path(__file__).with_name("solutions")

SIMPLE, LEARNERS = ("paxos_simple", "single-decree"), ("paxos_learners", "single-decree")
ELECTIONS, LOG, RESTARTS, REGISTER = (
    ("raft_figure_2", x) for x in ("elections", "replication", "restarts", "register")
)
THESIS, READS = ("raft_thesis", "replication"), ("raft_thesis", "register")
WHOLE = "whole_logs", "replication"
FRESH = "(m.last_term, m.last_index) >= (self.term_at(len(self.log)), len(self.log))"
TIMER = 'self.set_timer("election", 300)  # '

# fmt: off
# ruff: noqa: E501  # one mistake a line
MISTAKES = {
    "last_report": (SIMPLE, " and (self.best is None or m.vote.ballot > self.best)", ""),
    "accept_without_promise": (SIMPLE, "= m\n                self.promised = m.ballot", "= m"),
    "old_promise": (SIMPLE, "== 1 and m.ballot.round == self.round", "== 1"),
    "old_acceptance": (SIMPLE, "== 2 and m.ballot.round == self.round", "== 2"),
    "volatile_round": (SIMPLE, "round: Durable[int]", "round: int"),
    "reuses_ballot": (("paxos_refusals", "single-decree"), "round: Durable[int]", "round: int"),
    "volatile_promise": (SIMPLE, "Durable[Ballot | None]", "Ballot | None"),
    "tally_by_value": (LEARNERS, "setdefault(p.n,", "setdefault(p.value.index,"),
    "no_retry": (LEARNERS, 'self.set_timer("retry", random.randint(100, 400))', "pass"),
    "half_elects": (ELECTIONS, "2 * len(self.votes) >", "2 * len(self.votes) >="),
    "old_vote": (ELECTIONS, "m.term == self.term and m.granted", "m.granted"),
    "heartbeat_clears_vote": (ELECTIONS, f"{TIMER}the", f"self.voted_for = None; {TIMER}the"),
    "one_candidacy": (ELECTIONS, f"{TIMER}after", "# after"),
    "ignores_heartbeats": (ELECTIONS, f"{TIMER}the", "# the"),
    "figure_8": (LOG, " and self.term_at(m.index) == self.term", ""),
    "longer_log": (LOG, FRESH, "m.last_index >= len(self.log)"),
    "always_truncates": (LOG, " and self.log[i].term != entry.term", ""),
    "commits_own_tail": (LOG, "min(m.commit, last)", "min(m.commit, len(self.log))"),
    "old_acknowledgement": (LOG, '"leader" and m.term == self.term', '"leader"'),
    "old_matches": (LOG, "= dict.fromkeys(Id, 0)", "= {s: self.match.get(s, 0) for s in Id}"),
    "deposed_without_timer": (LOG, f"{TIMER}a leader", "# a leader"),
    "never_backs_up": (LOG, "max(1, self.next[sender] - 1)", "self.next[sender]"),
    "loyal_for_ever": (THESIS, "= kind, None, {self.me}", "= kind, self.leader, {self.me}"),
    "late_copy": (
        WHOLE,
        "(m.term, len(m.log)) > (self.written_in, len(self.log))",
        "not self.leads",
    ),
    "volatile_vote": (RESTARTS, "Durable[Id | None]", "Id | None"),
    "volatile_stamp": (("whole_logs", "restarts"), "written_in: Durable[int]", "written_in: int"),
    "replies_for_lost_entry": (REGISTER, "self.waiting = 0  # its", "# its"),
    "reads_without_quorum": (READS, " and self.median(self.probed, self.probe) >= number", ""),
    "reuses_probe": (READS, "self.probe += 1", "self.probe = 1"),
    "lowest_report": (SIMPLE, "m.vote.ballot > self.best", "m.vote.ballot < self.best"),
    "compares_rounds_only": (SIMPLE, "m.ballot >= self.promised", "m.ballot.round >= self.promised.round"),
    "keeps_first_vote": (SIMPLE, "self.vote = m\n", "self.vote = m if self.vote is None else self.vote\n"),
    "keeps_best": (SIMPLE, "        self.best = None\n", ""),
    "promises_count_twice": (SIMPLE, "= 2\n            self.heard = frozenset()", "= 2"),
    "two_suffice": (SIMPLE, "2 * len(self.heard) > len(Id)", "len(self.heard) >= 2"),
    "reports_promise": (LEARNERS, "self.floor = p.n\n", "self.floor, self.last = p.n, (p.n if self.last[0] >= 0 else -1, self.last[1])\n"),
    "proposes_twice": (LEARNERS, "                self.reports = None\n", ""),
    "shared_ballots": (LEARNERS, " + sorted(Id).index(self.me)", ""),
    "volatile_last": (LEARNERS, "Durable[tuple[int, Value | None]]", "tuple[int, Value | None]"),
    "keeps_votes": (ELECTIONS, "self.votes = frozenset({self.me})", "self.votes |= {self.me}"),
    "no_own_vote": (ELECTIONS, "self.voted_for = self.me", "self.voted_for = None"),
    "follower_wins": (ELECTIONS, 'self.role == "candidate" and ', "", "granted = m.term == self.term and ", "granted = "),
    "vote_never_cleared": (ELECTIONS, "        self.voted_for = None\n", ""),
    "polls_count_as_votes": (("raft_thesis", "elections"), "kind, None, {self.me}", 'kind, None, self.grants if kind == "ask" else {self.me}'),
    "terms_only": (LOG, FRESH, "m.last_term >= self.term_at(len(self.log))"),
    "term_and_length": (LOG, FRESH, "m.last_term >= self.term_at(len(self.log)) and m.last_index >= len(self.log)"),
    "heartbeat_unchecked": (LOG, "self.term_at(m.prev) != m.prev_term", "(len(m.entries) > 0 and self.term_at(m.prev) != m.prev_term)"),
    "acknowledges_whole_log": (LOG, "True, last)", "True, len(self.log))"),
    "obeys_old_leader": (LOG, "if m.term < self.term:", "if m.term < self.term - 1:"),
    "counts_next": (LOG, "self.match[s] >= m.index", "self.next[s] > m.index", "self.term_at(m.index) == self.term", "self.term_at(len(self.log)) == self.term"),
    "commits_with_entries_only": (LOG, "self.apply(min(m.commit, last))", "self.apply(min(m.commit, last) if m.entries else 0)"),
    "matches_what_was_sent": (THESIS, "max(self.stored[sender], m.index)", "self.sent[sender]"),
    "adopts_longest": (WHOLE, "(m.written_in, len(m.log)) > (self.best.written_in, len(self.best.log))", "len(m.log) > len(self.best.log)"),
    "volatile_term": (RESTARTS, "term: Durable[int]", "term: int"),
    "applies_log_at_start": (RESTARTS, "on_start(self) -> None:", "on_start(self) -> None:\n        self.apply(len(self.log))"),
    "durable_commit_only": (READS, "    commit: int = 0\n    value", "    commit: Durable[int] = 0\n    value"),
    "answers_earlier_call": (REGISTER, "self.waiting = len(self.log) if", "self.waiting = (self.waiting or len(self.log)) if"),
    "idle_leader_reads_alone": (READS, "self.flush()\n\n    def handle_stored", "self.flush()\n            self.reply(self.value) if self.commit == len(self.log) - 1 else None\n\n    def handle_stored"),
    "call_outlives_term": (("whole_logs", "register"), "self.asked_in == self.term", "self.asked_in > 0"),
}
HARMLESS = {
    # Two of four servers meet every three that elect, as in Flexible Paxos.
    "upper_median": (THESIS, "(len(Id) - 1) // 2", "len(Id) // 2"),
    # Each message that confirms a read has the no-op too.
    "reads_before_no_op": (READS, " and is_current", ""),
}
# fmt: on


def read_solution(name, *replacements):
    text = (SOLUTIONS / f"{name}.py").read_text("utf-8")
    for old, new in zip(replacements[::2], replacements[1::2], strict=True):
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    return text


def write_mistake(name, folder):
    """Return the target of the stage that it concerns."""
    (solution, stage), *replacements = (MISTAKES | HARMLESS)[name]
    (file := folder / f"{name}.py").write_text(read_solution(solution, *replacements), "utf-8")
    return f"{file}/{stage}"
