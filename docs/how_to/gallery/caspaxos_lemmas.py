"""Why CASPaxos is safe: a later proposal descends from a chosen one.

**Theorem** A version of the register has one value (`one_value_per_version`).

**Idea** A proposal is *chosen* if a majority has voted for it, and only chosen contents are
acknowledged. A later proposer hears from a majority, which shares an acceptor with that one. So the
last vote of which it learns is for the chosen proposal, or for one in between. It proposes those
contents, or others of a higher version. By induction on the ballot, each later proposal has the
chosen contents or a higher version.
"""

from caspaxos import Accept, Accepted, Ballot, CasRegister, Contents, Host, Prepared, above

from ballotproof import lemma


def follows(new: Contents, old: Contents) -> bool:
    return new == old or new.version > old.version


class Lemmas(CasRegister):
    def ballot(self, h: Host) -> Ballot:
        return Ballot(self.nodes[h].counter, h)

    def proposed(self, b: Ballot | None, c: Contents | None) -> bool:
        return any(
            isinstance(m, Accept) and m.ballot == b and m.contents == c for _, _, m in self.sent
        )

    def voted(self, a: Host, b: Ballot) -> bool:
        return any(s == a and m == Accepted(b) for s, _, m in self.sent)

    def is_chosen(self, b: Ballot) -> bool:
        return 2 * len({a for a in Host if self.voted(a, b)}) > len(Host)

    def covers(self, a: Host, b: Ballot, last: Ballot | None) -> bool:
        """The acceptor has promised b, and has no vote between last and b."""
        return not above(b, self.nodes[a].promise) and all(
            not above(m.ballot, last)
            for s, _, m in self.sent
            if s == a and isinstance(m, Accepted) and m.ballot < b
        )

    def is_covered(self, b: Ballot, last: Ballot | None) -> bool:
        return 2 * len({a for a in Host if self.covers(a, b, last)}) > len(Host)

    @lemma
    def ballots_fresh(self) -> bool:
        """A host proposes only in its own ballots, and not in one that it still prepares."""
        return all(
            m.ballot.host == h
            and m.ballot <= self.ballot(h)
            and (m.ballot != self.ballot(h) or self.nodes[h].change is None)
            for h, _, m in self.sent
            if isinstance(m, Accept)
        )

    @lemma
    def proposed_once(self) -> bool:
        """A ballot has at most one proposal."""
        return all(
            m.contents == n.contents
            for _, _, m in self.sent
            for _, _, n in self.sent
            if isinstance(m, Accept) and isinstance(n, Accept) and m.ballot == n.ballot
        )

    @lemma
    def acceptors_true(self) -> bool:
        """An acceptor holds a proposal, of a ballot up to its promise."""
        return all(
            self.proposed(self.nodes[a].accepted_at, self.nodes[a].contents)
            and not above(self.nodes[a].accepted_at, self.nodes[a].promise)
            for a in Host
            if self.nodes[a].accepted_at is not None
        )

    @lemma
    def votes_remembered(self) -> bool:
        """An acceptor holds its highest vote."""
        return all(
            not above(m.ballot, self.nodes[a].accepted_at)
            for a, _, m in self.sent
            if isinstance(m, Accepted)
        )

    @lemma
    def promises_true(self) -> bool:
        """A promise reports the sender's last vote before that ballot."""
        return all(
            self.covers(a, m.ballot, m.accepted_at)
            and not above(m.accepted_at, m.ballot)
            and (m.accepted_at is None or self.proposed(m.accepted_at, m.contents))
            for a, _, m in self.sent
            if isinstance(m, Prepared)
        )

    @lemma
    def preparing(self) -> bool:
        """A proposer knows the last vote of all who have promised to it."""
        return all(
            all(
                self.covers(a, self.ballot(h), self.nodes[h].newest_at)
                for a in self.nodes[h].confirmations
            )
            and above(self.ballot(h), self.nodes[h].newest_at)
            and (
                self.nodes[h].newest_at is None
                or self.proposed(self.nodes[h].newest_at, self.nodes[h].newest)
            )
            for h in Host
            if self.nodes[h].change is not None
        )

    @lemma
    def writing(self) -> bool:
        """A proposer counts only votes for what it has proposed."""
        return all(
            self.proposed(self.ballot(h), self.nodes[h].writing)
            and all(self.voted(a, self.ballot(h)) for a in self.nodes[h].confirmations)
            for h in Host
            if self.nodes[h].writing is not None
        )

    @lemma(uses=[promises_true, preparing])
    def proposals_backed(self) -> bool:
        """A proposal descends from the last vote of some majority, if that has one."""
        return all(
            self.is_covered(m.ballot, None)
            or any(
                n.ballot < m.ballot
                and follows(m.contents, n.contents)
                and self.is_covered(m.ballot, n.ballot)
                for _, _, n in self.sent
                if isinstance(n, Accept)
            )
            for _, _, m in self.sent
            if isinstance(m, Accept)
        )

    @lemma
    def outputs_chosen(self) -> bool:
        """Only chosen contents are acknowledged."""
        return all(
            any(
                isinstance(m, Accept) and m.contents == c and self.is_chosen(m.ballot)
                for _, _, m in self.sent
            )
            for _, c in self.outputs
        )

    @lemma(induction=lambda m: m.ballot, follows_from=[proposed_once, proposals_backed])
    def later_proposals_descend(self) -> bool:
        """A later proposal descends from a chosen one."""
        return all(
            follows(m.contents, d.contents)
            for _, _, d in self.sent
            if isinstance(d, Accept) and self.is_chosen(d.ballot)
            for _, _, m in self.sent
            if isinstance(m, Accept) and m.ballot > d.ballot
        )
