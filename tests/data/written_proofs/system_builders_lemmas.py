from paper_system_builders import *

from ballotproof import lemma


class Lemmas(Replicas):
    floor: Map[ServerId, int]  # the slots above this one are covered by the promises

    def init(self) -> None:
        super().init()
        self.floor = fill(ServerId, 0)

    @action
    def receive(self, node: ServerId, sender: ServerId, message: Message) -> None:
        prepares = self.nodes[node].status == "preparing"
        super().receive(node, sender, message)
        if isinstance(message, PrepareOk) and prepares:
            self.floor[node] = self.nodes[node].local_aru

    def proposed(self, p: Proposal) -> bool:
        return any(m == p for _, _, m in self.sent)

    def voted(self, a: ServerId, view: int, seq: int) -> bool:
        return any(s == a and m == Accept(view, seq) for s, _, m in self.sent)

    def is_chosen(self, p: Proposal) -> bool:
        return is_majority(frozenset(a for a in ServerId if self.voted(a, p.view, p.seq)))

    def is_ordered(self, seq: int, update: Update) -> bool:
        return any(
            isinstance(m, Proposal) and m.seq == seq and m.update == update and self.is_chosen(m)
            for _, _, m in self.sent
        )

    def has_told(self, a: ServerId, s: ServerId, after: int) -> bool:
        return self.nodes[a].last_installed >= self.nodes[s].last_installed and all(
            m.seq in self.nodes[s].constraining and m.view <= self.nodes[s].constraining[m.seq].view
            for b, _, m in self.sent
            if b == a
            and isinstance(m, Accept)
            and m.view < self.nodes[s].last_installed
            and m.seq > after
        )

    def supports(self, a: ServerId, p: Proposal) -> bool:
        return self.nodes[a].last_installed >= p.view and all(
            any(
                isinstance(n, Proposal)
                and n.seq == p.seq
                and n.update == p.update
                and m.view <= n.view < p.view
                for _, _, n in self.sent
            )
            for b, _, m in self.sent
            if b == a and isinstance(m, Accept) and m.view < p.view and m.seq == p.seq
        )

    @lemma
    def floors_low(self) -> bool:
        return all(
            self.floor[s] <= self.nodes[s].local_aru
            and (self.nodes[s].status != "leader" or self.floor[s] <= self.nodes[s].last_proposed)
            for s in ServerId
        )

    @lemma
    def views_fresh(self) -> bool:
        return all(
            s == leader_of(m.view)
            and m.view <= self.nodes[s].last_installed
            and (
                m.view < self.nodes[s].last_installed
                or (
                    self.nodes[s].status != "preparing"
                    and (self.nodes[s].status != "leader" or m.seq <= self.nodes[s].last_proposed)
                )
            )
            for s, _, m in self.sent
            if isinstance(m, Proposal)
        )

    @lemma
    def proposed_once(self) -> bool:
        return all(
            m.update == n.update
            for _, _, m in self.sent
            for _, _, n in self.sent
            if isinstance(m, Proposal)
            and isinstance(n, Proposal)
            and m.view == n.view
            and m.seq == n.seq
        )

    @lemma
    def history_true(self) -> bool:
        return all(
            p.seq == seq and p.view <= self.nodes[s].last_installed and self.proposed(p)
            for s in ServerId
            for seq, p in self.nodes[s].history.items()
        )

    @lemma
    def votes_remembered(self) -> bool:
        return all(
            m.seq in self.nodes[a].history and m.view <= self.nodes[a].history[m.seq].view
            for a, _, m in self.sent
            if isinstance(m, Accept)
        )

    @lemma
    def prepares_true(self) -> bool:
        return all(
            m.local_aru <= self.nodes[s].local_aru
            for s, _, m in self.sent
            if isinstance(m, Prepare)
        )

    @lemma
    def promises_true(self) -> bool:
        return all(
            m.view <= self.nodes[a].last_installed
            and all(p.view <= m.view and self.proposed(p) for p in m.data_list)
            for a, _, m in self.sent
            if isinstance(m, PrepareOk)
        )

    @lemma
    def promises_complete(self) -> bool:
        return all(
            any(p.seq == n.seq and p.view >= n.view for p in m.data_list)
            for a, to, m in self.sent
            if isinstance(m, PrepareOk)
            for b, _, n in self.sent
            if b == a
            and isinstance(n, Accept)
            and n.view < m.view
            and n.seq > self.nodes[to].local_aru
        )

    @lemma
    def constraints_true(self) -> bool:
        return all(
            s == leader_of(self.nodes[s].last_installed)
            and all(
                p.seq == seq and p.view < self.nodes[s].last_installed and self.proposed(p)
                for seq, p in self.nodes[s].constraining.items()
            )
            for s in ServerId
            if self.nodes[s].status == "preparing" or self.nodes[s].status == "leader"
        )

    @lemma
    def promises_counted(self) -> bool:
        return all(
            self.has_told(a, s, self.floor[s])
            for s in ServerId
            if self.nodes[s].status == "preparing" or self.nodes[s].status == "leader"
            for a in self.nodes[s].prepare_oks
        )

    @lemma
    def leaders_elected(self) -> bool:
        return all(
            is_majority(self.nodes[s].prepare_oks)
            for s in ServerId
            if self.nodes[s].status == "leader"
        )

    @lemma(uses=["floors_low", "leaders_elected"])
    def proposals_backed(self) -> bool:
        return all(
            is_majority(frozenset(a for a in ServerId if self.supports(a, m)))
            for _, _, m in self.sent
            if isinstance(m, Proposal)
        )

    @lemma
    def accepts_counted(self) -> bool:
        return all(
            seq in self.nodes[s].history and self.voted(a, self.nodes[s].history[seq].view, seq)
            for s in ServerId
            for seq, voters in self.nodes[s].accepts.items()
            for a in voters
        )

    @lemma
    def ordered_chosen(self) -> bool:
        return all(
            self.is_ordered(seq, u) for s in ServerId for seq, u in self.nodes[s].ordered.items()
        )

    @lemma(uses=["ordered_chosen", "history_true", "accepts_counted"])
    def outputs_chosen(self) -> bool:
        return all(self.is_ordered(e.seq, e.update) for _, e in self.outputs)

    @lemma(induction=lambda m: m.view, follows_from=["proposed_once", "proposals_backed"])
    def later_proposals_agree(self) -> bool:
        """Hence a later proposal repeats a chosen one."""
        return all(
            m.update == d.update
            for _, _, d in self.sent
            if isinstance(d, Proposal) and self.is_chosen(d)
            for _, _, m in self.sent
            if isinstance(m, Proposal) and m.seq == d.seq and m.view >= d.view
        )
