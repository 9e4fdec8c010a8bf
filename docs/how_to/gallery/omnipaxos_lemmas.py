"""Why Omni-Paxos is safe: each later leader begins with what is chosen.

**Theorem** Servers decide the same command at each index (`uniform_agreement`). This is the log
replication of Omni-Paxos, without reconfiguration.

**Idea** Ghost fields keep each leader's log, and how much of it each server has held. A prefix is
*chosen* if a majority has held it in one round, and a server decides only such a prefix. A new
leader takes over the most recent log of some majority, which shares a server with that one. By
induction on the round, that log has the chosen prefix.
"""

from omnipaxos import (
    Accept,
    Accepted,
    AcceptSync,
    Cmd,
    Decide,
    Message,
    OmniPaxos,
    Pid,
    Prepare,
    Promise,
    Proposal,
    Round,
    Stage,
    later,
)

from ballotproof import action, lemma


class Lemmas(OmniPaxos):
    led: dict[Round, tuple[Cmd, ...]]  # the log of each round's leader
    begun: dict[Round, int]  # how much of it was taken over
    source: dict[Round, Round | None]  # and from which round
    held: dict[tuple[Pid, Round], int]

    def init(self) -> None:
        super().init()
        self.led = {}
        self.begun = {}
        self.source = {}
        self.held = {}

    def observe(self, p: Pid) -> None:
        r, best = self.nodes[p].accepted_rnd, self.nodes[p].max_prom
        if r is not None:
            self.held[p, r] = len(self.nodes[p].log)
            if self.nodes[p].stage == Stage.LEADER_ACCEPT and best is not None:
                self.led[r] = self.nodes[p].log
                self.begun[r] = best.log_idx
                self.source[r] = best.acc_rnd

    @action
    def receive(self, node: Pid, sender: Pid, message: Message) -> None:
        prepares = self.nodes[node].stage == Stage.LEADER_PREPARE
        super().receive(node, sender, message)
        if isinstance(message, AcceptSync | Accept) or (isinstance(message, Promise) and prepares):
            self.observe(node)

    @action
    def request(self, node: Pid, request: Proposal) -> None:
        super().request(node, request)
        self.observe(node)

    def is_length(self, r: Round | None, n: int) -> bool:
        return n == 0 if r is None else r in self.led and self.begun[r] <= n <= len(self.led[r])

    def has(self, r: Round | None, part: tuple[Cmd, ...], k: int, n: int) -> bool:
        """The leader of r has this part from position k up to n."""
        return r is None or all(part[i - k] == self.led[r][i] for i in range(k, n))

    def is_suffix(self, m: Promise, k: int) -> bool:
        return len(m.sfx) == max(0, m.log_idx - k) and self.has(m.acc_rnd, m.sfx, k, m.log_idx)

    def is_chosen(self, u: Round, n: int) -> bool:
        return 2 * len({p for p in Pid if self.held.get((p, u), 0) >= n}) > len(Pid)

    def covers(self, p: Pid, t: Round, r: Round | None, n: int) -> bool:
        return not later(t, self.nodes[p].promised_rnd) and all(
            later(r, k[1]) or (r == k[1] and x <= n)
            for k, x in self.held.items()
            if k[0] == p and k[1] < t
        )

    def waits(self, p: Pid, t: Round) -> bool:
        return self.nodes[p].promised_rnd == t and self.nodes[p].accepted_rnd != t

    def describes(self, p: Pid, m: Prepare | Promise) -> bool:
        return (
            not later(m.n, self.nodes[p].promised_rnd)
            and m.log_idx >= 0
            and m.dec_idx >= 0
            and (
                not self.waits(p, m.n)
                or (m.acc_rnd, m.log_idx, m.dec_idx)
                == (self.nodes[p].accepted_rnd, len(self.nodes[p].log), self.nodes[p].decided_idx)
            )
        )

    def is_usable(self, p: Pid, m: Promise) -> bool:
        own = self.nodes[p].accepted_rnd
        return (
            later(m.n, m.acc_rnd)
            and self.is_length(m.acc_rnd, m.log_idx)
            and not later(m.n, self.nodes[p].promised_rnd)
            and (
                not self.waits(p, m.n)
                or later(own, m.acc_rnd)
                or self.is_suffix(
                    m, len(self.nodes[p].log) if own == m.acc_rnd else self.nodes[p].decided_idx
                )
            )
        )

    def leads(self, p: Pid, best: Promise | None) -> bool:
        if best is None or best.n != self.nodes[p].promised_rnd or best.n.pid != p:
            return False
        own, n = self.nodes[p].accepted_rnd, len(self.nodes[p].log)
        if self.nodes[p].stage == Stage.LEADER_PREPARE:
            return (
                best.n not in self.led
                and self.is_usable(p, best)
                and (later(best.acc_rnd, own) or (best.acc_rnd == own and best.log_idx >= n))
            )
        return (
            own == best.n
            and n == len(self.led[best.n])
            and (self.source[best.n], self.begun[best.n]) == (best.acc_rnd, best.log_idx)
        )

    def has_counted(self, p: Pid, best: Promise | None) -> bool:
        if best is None:
            return True
        if self.nodes[p].stage == Stage.LEADER_PREPARE:
            return all(
                m.n == best.n
                and self.describes(q, m)
                and self.covers(q, m.n, best.acc_rnd, best.log_idx)
                for q, m in self.nodes[p].promises.items()
            )
        return all(
            q in self.nodes[p].accepted
            and self.nodes[p].accepted[q] <= self.held.get((q, best.n), 0)
            for q in Pid
        )

    @lemma
    def rounds_begun(self) -> bool:
        """A round's leader has promised it, and has taken over from an earlier round."""
        return all(
            t in self.begun
            and t in self.source
            and not later(t, self.nodes[t.pid].promised_rnd)
            and later(t, self.source[t])
            and 0 <= self.begun[t] <= len(self.led[t])
            for t in self.led
        )

    @lemma
    def rounds_copied(self) -> bool:
        """A leader's log begins with a prefix of that earlier round's log."""
        return all(
            self.is_length(self.source[t], self.begun[t])
            and self.has(self.source[t], self.led[t], 0, self.begun[t])
            for t in self.led
        )

    @lemma
    def logs_copied(self) -> bool:
        """A server's log is a prefix of that of the round which it has accepted."""
        return all(
            not later(self.nodes[p].accepted_rnd, self.nodes[p].promised_rnd)
            and self.is_length(self.nodes[p].accepted_rnd, len(self.nodes[p].log))
            and self.has(self.nodes[p].accepted_rnd, self.nodes[p].log, 0, len(self.nodes[p].log))
            for p in Pid
        )

    @lemma
    def held_kept(self) -> bool:
        """The history has the length that each server has reached in each round."""
        return all(
            self.is_length(k[1], n)
            and not later(k[1], self.nodes[k[0]].accepted_rnd)
            and (k[1] != self.nodes[k[0]].accepted_rnd or n == len(self.nodes[k[0]].log))
            for k, n in self.held.items()
        ) and all(
            (p, r) in self.held for p in Pid for r in self.led if r == self.nodes[p].accepted_rnd
        )

    @lemma(uses=[logs_copied, "promises_true", "decided_taken_over"])
    def leaders_true(self) -> bool:
        """A leader has a usable best promise, or has already taken over from it."""
        return all(
            self.leads(p, self.nodes[p].max_prom)
            for p in Pid
            if self.nodes[p].stage != Stage.FOLLOWER
        )

    @lemma
    def leaders_count(self) -> bool:
        """A leader counts only promises and acknowledgements that are true."""
        return all(
            self.has_counted(p, self.nodes[p].max_prom)
            for p in Pid
            if self.nodes[p].stage != Stage.FOLLOWER
        )

    @lemma
    def prepares_true(self) -> bool:
        """A Prepare describes its sender's log, as long as the sender waits."""
        return all(self.describes(p, m) for p, _, m in self.sent if isinstance(m, Prepare))

    @lemma
    def promises_true(self) -> bool:
        """A Promise covers its sender's past, and has the suffix that the leader lacks."""
        return all(
            self.describes(p, m)
            and self.covers(p, m.n, m.acc_rnd, m.log_idx)
            and self.is_usable(to, m)
            for p, to, m in self.sent
            if isinstance(m, Promise)
        )

    @lemma
    def syncs_true(self) -> bool:
        """An AcceptSync has the leader's log from a position up to which the follower agrees."""
        return all(
            m.n in self.led
            and m.sync_idx >= 0
            and (
                m.sync_idx > self.begun[m.n]
                or (
                    self.is_length(m.n, m.sync_idx + len(m.sfx))
                    and self.has(m.n, m.sfx, m.sync_idx, m.sync_idx + len(m.sfx))
                )
            )
            and not later(m.n, self.nodes[p].promised_rnd)
            and (
                not self.waits(p, m.n)
                or m.sync_idx == self.nodes[p].decided_idx
                or (
                    self.nodes[p].accepted_rnd == self.source[m.n]
                    and m.sync_idx == min(len(self.nodes[p].log), self.begun[m.n])
                )
            )
            for _, p, m in self.sent
            if isinstance(m, AcceptSync)
        )

    @lemma
    def accepts_true(self) -> bool:
        """An Accept has an entry of its leader's log."""
        return all(
            m.n in self.led and 0 <= m.idx < len(self.led[m.n]) and self.led[m.n][m.idx] == m.cmd
            for _, _, m in self.sent
            if isinstance(m, Accept)
        )

    @lemma
    def acks_true(self) -> bool:
        """A server acknowledges only what it has held."""
        return all(
            m.log_idx <= self.held.get((p, m.n), 0)
            for p, _, m in self.sent
            if isinstance(m, Accepted)
        )

    @lemma
    def decides_true(self) -> bool:
        """A Decide names a length that a majority has held."""
        return all(self.is_chosen(m.n, m.dec_idx) for _, _, m in self.sent if isinstance(m, Decide))

    @lemma(uses=[leaders_true, leaders_count, promises_true, logs_copied])
    def rounds_covered(self) -> bool:
        """A leader takes over the most recent log of some majority."""
        return all(
            2 * len({p for p in Pid if self.covers(p, t, self.source[t], self.begun[t])}) > len(Pid)
            for t in self.led
        )

    @lemma(uses=[logs_copied, held_kept, leaders_true, promises_true])
    def decided_chosen(self) -> bool:
        """What a server has decided was chosen in a round up to its own."""
        return all(
            0 < self.nodes[p].decided_idx <= len(self.nodes[p].log)
            and any(
                not later(u, self.nodes[p].accepted_rnd)
                and self.is_chosen(u, self.nodes[p].decided_idx)
                for u in self.led
            )
            for p in Pid
            if self.nodes[p].decided_idx != 0
        )

    @lemma
    def outputs_decided(self) -> bool:
        """A server outputs only decided entries of its log."""
        return all(
            0 <= x[0] < self.nodes[p].decided_idx and self.nodes[p].log[x[0]] == x[1]
            for p, x in self.outputs
        )

    @lemma(induction=lambda t: t, follows_from=[rounds_begun, rounds_copied, rounds_covered])
    def chosen_taken_over(self) -> bool:
        """Each later leader begins with what is chosen."""
        return all(
            self.nodes[p].decided_idx <= self.begun[t]
            and self.has(u, self.led[t], 0, self.nodes[p].decided_idx)
            for p in Pid
            for u in self.led
            if self.is_chosen(u, self.nodes[p].decided_idx)
            for t in self.led
            if u < t
        )

    @lemma(follows_from=[chosen_taken_over, decided_chosen, logs_copied])
    def decided_taken_over(self) -> bool:
        """So it begins with what a server of an earlier round has decided."""
        return all(
            self.nodes[p].decided_idx <= self.begun[t]
            and self.has(t, self.nodes[p].log, 0, self.nodes[p].decided_idx)
            for p in Pid
            for t in self.led
            if later(t, self.nodes[p].accepted_rnd)
        )
