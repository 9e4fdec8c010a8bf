"""Why two committed commands see each other: their quorums have a replica in common."""

from dependencies import Dependencies, Id, PreAcceptOK, Quorum

from ballotproof import Model, Proof, invariant


class Lemmas(Dependencies):
    def has_answered(self, r: Id, a: Id, deps: frozenset[Id]) -> bool:
        """Replica r has answered command a, with dependencies that are all among these."""
        return any(
            source == r and to == a and m.deps <= deps
            for source, to, m in self.sent
            if isinstance(m, PreAcceptOK)
        )

    @invariant
    def commits_have_quorums(self) -> bool:
        """A commit includes the answers of a quorum, by `replies_are_answers`."""
        return all(
            any(all(self.has_answered(r, a, x.deps) for r in q) for q in Quorum)
            for a, x in self.outputs
        )

    @invariant
    def replies_are_answers(self) -> bool:
        """A replica counts only answers that were sent, and keeps their dependencies."""
        return all(
            self.has_answered(r, a, self.nodes[a].deps) for a in Id for r in self.nodes[a].replies
        )

    @invariant
    def answers_are_ordered(self) -> bool:
        """A replica's later answer names the earlier command, by `answered_are_seen`."""
        return all(
            a in y.deps or b in x.deps
            for r, a, x in self.sent
            for s, b, y in self.sent
            if isinstance(x, PreAcceptOK) and isinstance(y, PreAcceptOK) and r == s and a != b
        )

    @invariant
    def answered_are_seen(self) -> bool:
        """A replica remembers each command that it has answered."""
        return all(a in self.nodes[r].seen for r, a, m in self.sent if isinstance(m, PreAcceptOK))


PROOFS = [
    Proof(
        name="by hand",
        protocol=Lemmas,
        of=Dependencies,
        instances=[Model(name="2 replicas", protocol=Lemmas, sizes={Id: 2})],
    )
]
