"""Why the rules of Paxos are safe: each ballot that wins a slot has the same value.

**Theorem** In each run of :mod:`ballotproof.spec.machine.paxos` that obeys the rules, a ballot that
wins a slot has the chosen value, and so has each higher one (`later_ballots_agree`). This holds for
any number of servers, ballots and slots.

**Idea** A ballot has *lost* a slot once each of its quorums of phase 2 has a server that has left
it without a vote. Phase 1 of a higher ballot shows that, since the quorums intersect. Each ballot
below a proposal has lost, or has the same value (`lower_ballots_agree`).
"""

from __future__ import annotations

from ...spec.machine.language import derived, implies, mention, on, tagged
from ...spec.machine.lemmas import consequence, inductive, of_step
from ...spec.machine.paxos import Ballot, Rules, Server, Servers, Slot, Value, at_most


class PaxosTheorem(Rules):
    """All lemmas. The last ones say what a step can change."""

    ALWAYS = "votes_recorded proposals_usable"
    ABOUT_OTHERS = "history_grows others_stay"
    HIDDEN = "is_decided winner chosen"
    ONLY_SHOWN = "can_prepare can_choose"
    OPAQUE = RARE = ""
    NOT_GIVEN = "proposals_are_safe"

    @derived
    def has_lost(self, c: Ballot, i: Slot) -> bool:
        return not self.has_quorum(
            self.can_choose, c, lambda s: at_most(self.promised(s), c) or self.has_voted(s, c, i)
        )

    def allows(self, c: Ballot, i: Slot, value: Value) -> bool:
        """The ballot c cannot choose another value."""
        return self.has_lost(c, i) or self.proposes(c, i, value)

    @inductive(is_given=True)
    def votes_recorded(self) -> bool:
        return all(
            implies(
                self.has_voted(s, b, i), self.is_proposed(b, i) and at_most(b, self.last_vote(s, i))
            )
            for s in self.servers()
            for b in self.ballots()
            for i in self.slots()
            if on(self.has_voted(s, b, i))
        )

    @inductive(is_given=True)
    def proposals_usable(self) -> bool:
        return all(
            implies(self.is_proposed(b, i), self.is_usable(b))
            for b in self.ballots()
            for i in self.slots()
            if on(self.is_proposed(b, i))
        )

    @inductive(is_given=True)
    def reports_are_past(self) -> bool:
        return all(
            implies(self.has_joined(s, b), self.reports(s, b, i, self.last_vote(s, i)))
            for s in self.servers()
            for b in self.ballots()
            for i in self.slots()
            if on(self.vote_on_joining(s, b, i))
        )

    @inductive("votes_recorded'")
    def reports_are_complete(self) -> bool:
        return all(
            at_most(c, self.vote_on_joining(s, b, i))
            for s in self.servers()
            for b in self.ballots()
            for c in self.ballots()
            for i in self.slots()
            if on(self.vote_on_joining(s, b, i), self.has_voted(s, c, i))
            if self.has_joined(s, b) and self.has_voted(s, c, i) and c < b
        )

    @of_step()
    def outcomes_stay(self) -> bool:
        a = self.before
        return all(
            implies(a.has_lost(b, i), self.has_lost(b, i))
            and implies(a.has_won(b, i), self.has_won(b, i))
            for b in self.ballots()
            for i in self.slots()
            if on(a.has_lost(b, i))
            if on(a.has_won(b, i))
            if on(self.has_lost(b, i))
            if on(self.has_won(b, i))
        )

    @of_step("reports_are_complete' outcomes_stay lower_ballots_agree")
    def proposals_agree(self) -> bool:
        return all(
            self.allows(c, i, self.proposal(b, i)) or self.before.is_chosen(i, self.proposal(b, i))
            for b in self.ballots()
            for c in self.ballots()
            for i in self.slots()
            if on(self.is_proposed(b, i), self.is_usable(c))
            if self.is_proposed(b, i) and self.is_usable(c) and c < b
        )

    def hint_proposals_agree(self) -> bool:
        return all(tagged(Server, b.proposer) for b in self.ballots() if on(self.is_usable(b)))

    @inductive("outcomes_stay proposals_agree")
    def winners_agree(self) -> bool:
        return all(
            self.has_won(self.winner(i), i)
            and self.chosen(i) == self.proposal(self.winner(i), i)
            and all(
                implies(self.is_usable(c) and c < self.winner(i), self.allows(c, i, self.chosen(i)))
                for c in self.ballots()
                if on(self.is_usable(c))
            )
            for i in self.slots()
            if self.is_decided(i)
        )

    def hint_winners_agree(self) -> bool:
        return all(
            tagged(Slot, b.round) and tagged(Server, b.proposer)
            for b in self.ballots()
            for i in self.slots()
            if on(self.has_won(b, i))
        )

    @inductive("proposals_agree outcomes_stay winners_agree")
    def lower_ballots_agree(self) -> bool:
        return all(
            self.allows(c, i, self.proposal(b, i)) or self.is_chosen(i, self.proposal(b, i))
            for b in self.ballots()
            for c in self.ballots()
            for i in self.slots()
            if on(self.is_proposed(b, i), self.is_usable(c))
            if self.is_proposed(b, i) and self.is_usable(c) and c < b
        )

    @inductive()
    def winners_decide(self) -> bool:
        return all(
            implies(self.has_won(b, i), self.is_decided(i))
            for b in self.ballots()
            for i in self.slots()
            if on(self.has_won(b, i))
        )

    @consequence("winners_decide winners_agree lower_ballots_agree", is_given=True)
    def later_ballots_agree(self) -> bool:
        return all(
            self.is_chosen(i, self.proposal(b, i))
            for b in self.ballots()
            for c in self.ballots()
            for i in self.slots()
            if on(self.is_proposed(b, i), self.has_won(c, i))
            if self.is_proposed(b, i) and self.has_won(c, i) and c <= b
        )

    @consequence(is_given=True)
    def proposals_may_win(self) -> bool:
        """It only makes the solver ask whether a proposal has won."""
        return all(
            mention(self.has_won(b, i))
            for b in self.ballots()
            for i in self.slots()
            if on(self.is_proposed(b, i))
        )

    @of_step("outcomes_stay winners_agree", is_given=True)
    def history_grows(self) -> bool:
        a = self.before
        return (
            all(at_most(a.promised(s), self.promised(s)) for s in self.servers())
            and all(implies(a.is_decided(i), self.is_decided(i)) for i in self.slots())
            and all(
                implies(a.has_voted(s, b, i), self.has_voted(s, b, i))
                for s in self.servers()
                for b in self.ballots()
                for i in self.slots()
                if on(a.has_voted(s, b, i))
                if on(self.has_voted(s, b, i))
            )
            and all(
                implies(a.is_proposed(b, i), self.is_proposed(b, i))
                and implies(a.has_won(b, i), self.has_won(b, i))
                for b in self.ballots()
                for i in self.slots()
                if on(a.is_proposed(b, i))
                if on(self.is_proposed(b, i))
                if on(self.has_won(b, i))
            )
            and all(
                implies(a.has_stood(b), self.has_stood(b))
                for b in self.ballots()
                if on(self.has_stood(b))
            )
            and all(
                implies(a.is_free(b, i), self.is_free(b, i))
                for b in self.ballots()
                for i in self.slots()
                if on(self.is_free(b, i))
            )
            and all(
                implies(a.is_bound(b, i, c), self.is_bound(b, i, c))
                for b in self.ballots()
                for c in self.ballots()
                for i in self.slots()
                if on(self.is_bound(b, i, c))
            )
        )

    @of_step()
    def others_stay(self, s: Server) -> bool:
        a = self.before
        return s == self.me or (
            all(a.last_vote(s, i) == self.last_vote(s, i) for i in self.slots())
            and all(
                implies(b.proposer == s, a.has_stood(b) == self.has_stood(b))
                for b in self.ballots()
                if on(self.has_stood(b))
            )
            and all(
                a.has_voted(s, b, i) == self.has_voted(s, b, i)
                and implies(b.proposer == s, a.is_proposed(b, i) == self.is_proposed(b, i))
                for b in self.ballots()
                for i in self.slots()
                if on(self.has_voted(s, b, i))
                if on(self.is_proposed(b, i))
            )
        )

    def hint_more_terms(self) -> bool:
        """For node code: try all who have voted, or have reported, as a quorum."""
        return (
            all(
                tagged(Servers, {s for s in self.servers() if self.has_voted(s, b, i)})
                for b in self.ballots()
                for i in self.slots()
                if on(self.has_won(b, i))
            )
            and all(
                tagged(Servers, {s for s in self.servers() if self.reports(s, b, i, None)})
                for b in self.ballots()
                for i in self.slots()
                if on(self.is_free(b, i))
            )
            and all(
                tagged(Servers, {s for s in self.servers() if self.reports(s, b, i, c)})
                for b in self.ballots()
                for c in self.ballots()
                for i in self.slots()
                if on(self.is_bound(b, i, c))
            )
        )
