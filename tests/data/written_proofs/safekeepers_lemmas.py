from safekeepers import *

from ballotproof import lemma

Log = tuple[Wal, ...]


class Lemmas(Neon):
    led: dict[int, Log]
    begun: dict[int, int]
    leader: dict[int, Compute]
    held: Set[tuple[Keeper, int, int]]

    def init(self) -> None:
        super().init()
        self.led = {}
        self.begun = {}
        self.leader = {}
        self.held = Set()

    def observe_leader(self, c: Compute) -> None:
        t = self.nodes[c].term
        if self.nodes[c].state == "streaming":
            self.led[t] = tuple(self.nodes[c].log)
            self.begun[t] = self.nodes[c].start
            if t not in self.leader:
                self.leader[t] = c

    @action
    def receive(self, node: Compute | Keeper, sender: Compute | Keeper, message: Message) -> None:
        super().receive(node, sender, message)
        if isinstance(node, Compute) and isinstance(message, Vote):
            self.observe_leader(node)
        if isinstance(node, Keeper) and isinstance(message, Append):
            if self.nodes[node].log and self.nodes[node].epoch() == self.nodes[node].term:
                self.held.add((node, self.nodes[node].term, len(self.nodes[node].log) - 1))

    @action
    def request(self, node: Compute, request: Write) -> None:
        super().request(node, request)
        self.observe_leader(node)

    def log(self, k: Keeper) -> Log:
        return tuple(self.nodes[k].log)

    def voted(self, k: Keeper, t: int, c: Compute) -> bool:
        return any(
            s == k and to == c and isinstance(m, Vote) and m.term == t for s, to, m in self.sent
        )

    def has(self, t: int, i: int, u: int) -> bool:
        return t in self.led and 0 <= i < len(self.led[t]) and self.led[t][i].term == u

    def shares(self, t: int, log: Log, n: int) -> bool:
        return (
            t in self.led
            and n <= len(self.led[t])
            and n <= len(log)
            and all(log[j] == self.led[t][j] for j in range(n))
        )

    def is_dropped(self, t: int, u: int, i: int) -> bool:
        return any(u < w <= t and not self.has(w, i, u) for w in self.led)

    def covers(self, k: Keeper, t: int, log: Log, n: int) -> bool:
        return self.nodes[k].term >= t and all(
            (n > 0 and (u, i) < (log[n - 1].term, n)) or self.is_dropped(t - 1, u, i)
            for r, u, i in self.held
            if r == k and u < t
        )

    def is_vote(self, v: Vote) -> bool:
        n = len(v.log)
        return v.epoch < v.term and (
            v.epoch == 0
            if n == 0
            else v.epoch == v.log[n - 1].term and self.shares(v.epoch, v.log, n)
        )

    def has_held(self, k: Keeper, t: int, n: int) -> bool:
        return (
            t in self.led
            and 0 <= n <= len(self.led[t])
            and all((k, t, i) in self.held for i in range(self.begun[t], n))
        )

    def is_chosen(self, u: int, i: int) -> bool:
        return 2 * len({k for k in Keeper if (k, u, i) in self.held}) > len(Keeper)

    @lemma
    def votes_unique(self) -> bool:
        return all(
            c == d
            for k, c, m in self.sent
            for j, d, n in self.sent
            if isinstance(k, Keeper)
            and isinstance(m, Vote)
            and isinstance(n, Vote)
            and k == j
            and m.term == n.term
        )

    @lemma
    def leaders_elected(self) -> bool:
        return all(
            2 * len({k for k in Keeper if self.voted(k, t, self.leader[t])}) > len(Keeper)
            for t in self.led
        )

    @lemma
    def terms_begun(self) -> bool:
        return (
            all(self.nodes[c].commit >= 0 for c in Compute)
            and all(
                t in self.begun
                and t in self.leader
                and 0 <= self.begun[t] <= len(self.led[t])
                and 0
                < t
                <= self.nodes[self.leader[t]].term
                - (1 if self.nodes[self.leader[t]].state == "voting" else 0)
                for t in self.led
            )
            and all(t in self.led for t in self.leader)
        )

    @lemma(uses=["leaders_elected", "votes_stored", "votes_unique", "terms_begun"])
    def one_leader(self) -> bool:
        return all(
            self.leader.get(self.nodes[c].term) == c
            for c in Compute
            if self.nodes[c].state == "streaming"
        )

    @lemma
    def leaders_recorded(self) -> bool:
        return all(
            self.shares(self.nodes[c].term, tuple(self.nodes[c].log), len(self.nodes[c].log))
            and len(self.nodes[c].log) == len(self.led[self.nodes[c].term])
            and self.begun[self.nodes[c].term] == self.nodes[c].start
            for c in Compute
            if self.nodes[c].state == "streaming"
        )

    @lemma
    def led_terms(self) -> bool:
        return all(
            0 < self.led[t][i].term <= t and (self.led[t][i].term == t) == (i >= self.begun[t])
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @lemma(uses=["votes_true", "votes_stored", "terms_begun", "leaders_recorded"])
    def led_backed(self) -> bool:
        return all(
            self.shares(self.led[t][i].term, self.led[t], i + 1)
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @lemma
    def logs_copied(self) -> bool:
        return all(
            0 <= self.nodes[k].following <= self.nodes[k].term
            and (
                len(self.log(k)) == 0
                or self.shares(self.nodes[k].following, self.log(k), len(self.log(k)))
            )
            for k in Keeper
        )

    @lemma
    def votes_true(self) -> bool:
        return all(
            self.is_vote(m) and m.term <= self.nodes[k].term
            for k, _, m in self.sent
            if isinstance(k, Keeper) and isinstance(m, Vote)
        )

    @lemma
    def votes_stored(self) -> bool:
        return all(
            self.nodes[c].state == "voting"
            and v.term == self.nodes[c].term
            and self.voted(k, v.term, c)
            and self.is_vote(v)
            for c in Compute
            for k, v in self.nodes[c].votes.items()
        )

    @lemma(follows_from=["logs_copied", "led_backed", "led_terms"])
    def logs_sorted(self) -> bool:
        """Hence terms do not fall along a log."""
        return all(
            self.log(k)[i].term <= self.nodes[k].epoch()
            for k in Keeper
            for i in range(len(self.log(k)))
        )

    @lemma
    def messages_true(self) -> bool:
        return all(
            m.term in self.led
            and len(m.history) == self.begun[m.term]
            and all(m.history[i] == self.led[m.term][i].term for i in range(len(m.history)))
            for _, _, m in self.sent
            if isinstance(m, Elected)
        ) and all(
            m.term in self.led
            and 0 <= m.lsn < len(self.led[m.term])
            and self.led[m.term][m.lsn] == m.wal
            for _, _, m in self.sent
            if isinstance(m, Append)
        )

    @lemma
    def held_recorded(self) -> bool:
        return all(
            u <= self.nodes[k].following and self.has(u, i, u) for k, u, i in self.held
        ) and all(
            self.has_held(k, self.nodes[k].following, len(self.log(k)))
            for k in Keeper
            if self.nodes[k].following > 0
        )

    @lemma
    def flushed_held(self) -> bool:
        return all(
            self.has_held(k, m.term, m.lsn)
            for k, _, m in self.sent
            if isinstance(k, Keeper) and isinstance(m, Flushed)
        ) and all(
            self.nodes[c].state == "streaming" and self.has_held(k, self.nodes[c].term, n)
            for c in Compute
            for k, n in self.nodes[c].flushed.items()
        )

    @lemma
    def held_kept(self) -> bool:
        return all(
            (i < len(self.log(k)) and self.log(k)[i].term == u)
            or self.is_dropped(self.nodes[k].following, u, i)
            for k, u, i in self.held
        )

    @lemma(uses=["held_kept", "logs_sorted", "logs_copied", "held_recorded"])
    def votes_cover(self) -> bool:
        return all(
            self.covers(k, m.term, m.log, len(m.log))
            for k, _, m in self.sent
            if isinstance(k, Keeper) and isinstance(m, Vote)
        ) and all(
            self.covers(k, v.term, v.log, len(v.log))
            for c in Compute
            for k, v in self.nodes[c].votes.items()
        )

    @lemma(
        uses=[
            "votes_cover",
            "votes_stored",
            "votes_true",
            "led_terms",
            "terms_begun",
            "logs_copied",
            "held_recorded",
        ]
    )
    def leaders_cover(self) -> bool:
        return all(
            2 * len({k for k in Keeper if self.covers(k, t, self.led[t], self.begun[t])})
            > len(Keeper)
            for t in self.led
        )

    @lemma(uses=["flushed_held", "leaders_recorded"])
    def commits_chosen(self) -> bool:
        return all(
            self.nodes[c].state == "streaming"
            and self.nodes[c].commit <= len(self.nodes[c].log)
            and self.is_chosen(self.nodes[c].term, self.nodes[c].commit - 1)
            for c in Compute
            if self.nodes[c].commit > 0
        )

    @lemma(uses=["leaders_recorded", "terms_begun"])
    def outputs_chosen(self) -> bool:
        return all(
            any(
                0 <= c.lsn <= i and self.is_chosen(u, i) and self.led[u][c.lsn] == c.wal
                for _, u, i in self.held
            )
            for _, c in self.outputs
        )

    @lemma(follows_from=["leaders_cover"])
    def chosen_covered(self) -> bool:
        """Hence, as majorities meet."""
        return all(
            (self.begun[t] > 0 and (u, i) < (self.led[t][self.begun[t] - 1].term, self.begun[t]))
            or self.is_dropped(t - 1, u, i)
            for _, u, i in self.held
            if self.is_chosen(u, i)
            for t in self.led
            if u < t
        )

    @lemma(
        induction=lambda t: t,
        follows_from=["chosen_covered", "terms_begun", "led_backed", "led_terms", "held_recorded"],
    )
    def leaders_complete(self) -> bool:
        """Hence a later proposer has what is chosen."""
        return all(
            self.has(t, i, u)
            for _, u, i in self.held
            if self.is_chosen(u, i)
            for t in self.led
            if u <= t
        )
