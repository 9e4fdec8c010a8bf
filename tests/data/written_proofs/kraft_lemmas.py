from paper_kraft import *

from ballotproof import lemma

from ballotproof import Set, action

Log = tuple[LogRecord, ...]


class Lemmas(MetadataQuorum):
    led: dict[int, Log]
    begun: dict[int, int]
    leader: dict[int, Voter]
    voted: Set[tuple[Voter, int, Voter]]
    held: Set[tuple[Voter, int, int]]  # in this epoch, it has had an entry of this epoch here

    def init(self) -> None:
        super().init()
        self.led = {}
        self.begun = {}
        self.leader = {}
        self.voted = Set()
        self.held = Set()

    def observe_vote(self, s: Voter) -> None:
        c = self.nodes[s].voted_id
        if c is not None:
            self.voted.add((s, self.nodes[s].epoch, c))

    def observe_leader(self, s: Voter) -> None:
        t = self.nodes[s].epoch
        if self.nodes[s].state == QuorumState.LEADER:
            self.led[t] = self.log(s)
            self.begun[t] = self.nodes[s].epoch_start
            if t not in self.leader:
                self.leader[t] = s
            self.held.add((s, t, len(self.log(s)) - 1))

    def observe_log(self, s: Voter) -> None:
        for i in range(len(self.log(s))):
            if self.log(s)[i].epoch == self.nodes[s].epoch:
                self.held.add((s, self.nodes[s].epoch, i))

    @action
    def receive(self, node: Voter, sender: Voter, message: Rpc) -> None:
        super().receive(node, sender, message)
        if isinstance(message, VoteRequest):
            self.observe_vote(node)
        if isinstance(message, VoteResponse):
            self.observe_leader(node)
        if isinstance(message, FetchResponse):
            self.observe_log(node)

    @action
    def timeout(self, node: Voter, timer: str) -> None:
        super().timeout(node, timer)
        self.observe_vote(node)

    @action
    def request(self, node: Voter, request: Produce) -> None:
        super().request(node, request)
        self.observe_leader(node)

    def log(self, s: Voter) -> Log:
        return tuple(self.nodes[s].records)

    def stands(self, c: Voter, t: int) -> bool:
        return self.nodes[c].state == QuorumState.CANDIDATE and self.nodes[c].epoch == t

    def has(self, t: int, i: int, u: int) -> bool:
        return t in self.led and 0 <= i < len(self.led[t]) and self.led[t][i].epoch == u

    def shares(self, t: int, log: Log, n: int) -> bool:
        return (
            t in self.led
            and n <= len(self.led[t])
            and n <= len(log)
            and all(log[j] == self.led[t][j] for j in range(n))
        )

    def is_dropped(self, t: int, u: int, i: int) -> bool:
        return any(u < w <= t and not self.has(w, i, u) for w in self.led)

    def covers(self, s: Voter, t: int, log: Log, n: int, upto: int) -> bool:
        return self.nodes[s].epoch >= t and all(
            (n > 0 and (u, i) < (log[n - 1].epoch, n)) or self.is_dropped(upto, u, i)
            for r, u, i in self.held
            if r == s and u < t
        )

    def has_held(self, s: Voter, t: int, n: int) -> bool:
        return (
            t in self.led
            and n <= len(self.led[t])
            and all((s, t, i) in self.held for i in range(self.begun[t], n))
        )

    def is_chosen(self, u: int, i: int) -> bool:
        return 2 * len({s for s in Voter if (s, u, i) in self.held}) > len(Voter)

    @lemma
    def votes_remembered(self) -> bool:
        return all(
            t <= self.nodes[c].epoch
            and t <= self.nodes[s].epoch
            and (t < self.nodes[s].epoch or self.nodes[s].voted_id == c)
            for s, t, c in self.voted
        ) and all(
            (s, self.nodes[s].epoch, c) in self.voted
            for s in Voter
            for c in Voter
            if self.nodes[s].voted_id == c
        )

    @lemma
    def votes_unique(self) -> bool:
        return all(c == d for s, t, c in self.voted for r, u, d in self.voted if s == r and t == u)

    @lemma
    def requests_true(self) -> bool:
        return all(
            m.epoch <= self.nodes[c].epoch
            and (not self.stands(c, m.epoch) or m.end == self.nodes[c].log_end())
            for c, _, m in self.sent
            if isinstance(m, VoteRequest)
        )

    @lemma
    def votes_true(self) -> bool:
        return all(
            (s, m.epoch, c) in self.voted
            for s, c, m in self.sent
            if isinstance(m, VoteResponse) and m.granted
        ) and all(
            (s, self.nodes[c].epoch, c) in self.voted
            for c in Voter
            if self.nodes[c].state == QuorumState.CANDIDATE
            for s in self.nodes[c].granting
        )

    @lemma
    def epochs_begun(self) -> bool:
        return (
            all(self.nodes[s].epoch >= 0 and not self.stands(s, 0) for s in Voter)
            and all(
                t in self.begun
                and t in self.leader
                and 0 <= self.begun[t] < len(self.led[t])
                and 0 < t <= self.nodes[self.leader[t]].epoch
                and not self.stands(self.leader[t], t)
                for t in self.led
            )
            and all(t in self.led for t in self.leader)
        )

    @lemma
    def leaders_elected(self) -> bool:
        return all(
            2 * len({s for s in Voter if (s, t, self.leader[t]) in self.voted}) > len(Voter)
            for t in self.led
        )

    @lemma(uses=["leaders_elected", "votes_true", "votes_unique", "epochs_begun"])
    def one_leader(self) -> bool:
        return all(
            self.leader.get(self.nodes[s].epoch) == s
            for s in Voter
            if self.nodes[s].state == QuorumState.LEADER
        )

    @lemma
    def leaders_recorded(self) -> bool:
        return all(
            self.shares(self.nodes[s].epoch, self.log(s), len(self.log(s)))
            and len(self.log(s)) == len(self.led[self.nodes[s].epoch])
            and self.begun[self.nodes[s].epoch] == self.nodes[s].epoch_start
            for s in Voter
            if self.nodes[s].state == QuorumState.LEADER
        )

    @lemma
    def led_epochs(self) -> bool:
        return all(
            0 < self.led[t][i].epoch <= t and (self.led[t][i].epoch == t) == (i >= self.begun[t])
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @lemma
    def logs_backed(self) -> bool:
        return all(
            self.log(s)[i].epoch <= self.nodes[s].epoch
            and self.shares(self.log(s)[i].epoch, self.log(s), i + 1)
            for s in Voter
            for i in range(len(self.log(s)))
        )

    @lemma
    def led_backed(self) -> bool:
        return all(
            self.shares(self.led[t][i].epoch, self.led[t], i + 1)
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @lemma(follows_from=[])
    def logs_match(self) -> bool:
        """Hence Log Matching."""
        return all(
            self.shares(t, self.log(s), i + 1)
            for s in Voter
            for t in self.led
            for i in range(len(self.log(s)))
            if self.has(t, i, self.log(s)[i].epoch)
        )

    @lemma(follows_from=[])
    def logs_sorted(self) -> bool:
        """Hence epochs do not fall along a log."""
        return all(
            0 < self.log(s)[j].epoch <= self.log(s)[i].epoch
            for s in Voter
            for i in range(len(self.log(s)))
            for j in range(i + 1)
        )

    @lemma
    def held_recorded(self) -> bool:
        return all(u <= self.nodes[s].epoch and self.has(u, i, u) for s, u, i in self.held) and all(
            (s, self.nodes[s].epoch, i) in self.held
            for s in Voter
            for i in range(len(self.log(s)))
            if self.log(s)[i].epoch == self.nodes[s].epoch
        )

    @lemma
    def fetches_true(self) -> bool:
        return all(
            (
                m.position == LogEnd(0, 0)
                or self.has(m.position.epoch, m.position.offset - 1, m.position.epoch)
            )
            and m.position.epoch <= m.epoch
            and (
                m.position.epoch < m.epoch
                or m.epoch == 0
                or self.has_held(s, m.epoch, m.position.offset)
            )
            for s, _, m in self.sent
            if isinstance(m, FetchRequest)
        )

    @lemma
    def batches_true(self) -> bool:
        return all(
            m.epoch in self.led
            and (
                m.position.offset == 0 or self.has(m.epoch, m.position.offset - 1, m.position.epoch)
            )
            and m.position.offset + len(m.records) <= len(self.led[m.epoch])
            and all(
                m.records[i] == self.led[m.epoch][m.position.offset + i]
                for i in range(len(m.records))
            )
            for _, _, m in self.sent
            if isinstance(m, FetchResponse) and m.diverging is None
        )

    @lemma
    def divergences_true(self) -> bool:
        return all(
            m.epoch in self.led
            and m.position.epoch < m.epoch
            and 0 <= m.diverging.offset <= len(self.led[m.epoch])
            and all(
                self.led[m.epoch][i].epoch <= m.diverging.epoch
                if i < m.diverging.offset
                else self.led[m.epoch][i].epoch > m.position.epoch
                for i in range(len(self.led[m.epoch]))
            )
            for _, _, m in self.sent
            if isinstance(m, FetchResponse) and m.diverging is not None
        )

    @lemma
    def offsets_held(self) -> bool:
        return all(
            s in self.nodes[c].end_offsets
            and self.has_held(s, self.nodes[c].epoch, self.nodes[c].end_offsets[s])
            for c in Voter
            if self.nodes[c].state == QuorumState.LEADER
            for s in Voter
        )

    @lemma
    def held_kept(self) -> bool:
        return all(
            (i < len(self.log(s)) and self.log(s)[i].epoch == u)
            or self.is_dropped(self.nodes[s].epoch, u, i)
            for s, u, i in self.held
        )

    @lemma
    def candidates_cover(self) -> bool:
        return all(
            self.covers(s, t, self.log(c), len(self.log(c)), t)
            for s, t, c in self.voted
            if self.stands(c, t)
        )

    @lemma(uses=["candidates_cover", "votes_true", "leaders_recorded", "epochs_begun"])
    def leaders_cover(self) -> bool:
        return all(
            2 * len({s for s in Voter if self.covers(s, t, self.led[t], self.begun[t], t - 1)})
            > len(Voter)
            for t in self.led
        )

    @lemma(
        induction=lambda t: t,
        follows_from=["leaders_cover", "led_backed", "led_epochs", "held_recorded", "epochs_begun"],
    )
    def leaders_complete(self) -> bool:
        """Hence Leader Completeness."""
        return all(
            self.has(t, i, u)
            for _, u, i in self.held
            if self.is_chosen(u, i)
            for t in self.led
            if u <= t
        )

    @lemma
    def watermarks_sent(self) -> bool:
        return all(
            any(
                u <= m.epoch and m.high_watermark <= i + 1 and self.is_chosen(u, i)
                for _, u, i in self.held
            )
            for _, _, m in self.sent
            if isinstance(m, FetchResponse) and m.high_watermark > 0
        )

    @lemma
    def watermarks_chosen(self) -> bool:
        return all(
            any(
                u <= self.nodes[s].epoch
                and 0 < self.nodes[s].high_watermark <= i + 1
                and self.is_chosen(u, i)
                and self.shares(u, self.log(s), self.nodes[s].high_watermark)
                for _, u, i in self.held
            )
            for s in Voter
            if self.nodes[s].high_watermark != 0
        )

    @lemma
    def outputs_chosen(self) -> bool:
        return all(
            any(
                0 <= c.offset <= i and self.is_chosen(u, i) and self.led[u][c.offset] == c.entry
                for _, u, i in self.held
            )
            for _, c in self.outputs
        )
