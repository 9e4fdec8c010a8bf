"""Why a register on Raft is linearizable: a call takes effect at the position of its entry.

**Theorem** The calls of `RaftRegister` in :mod:`ballotproof.spec.nodes.raft` are linearizable. This
holds for any number of servers, terms, calls and restarts.

**Idea** A call has a linearization point once its entry is *chosen*: once a leader has committed
it. By :mod:`.raft`, one entry is chosen at a position. The entry of a read repeats the one before
it (`chosen_follows`). A call returns after its own leader has committed it, so a later call's entry
is either further on, or not in that leader's log and never chosen (`real_time_order`).
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang import Proof, action, invariant
from ...spec.lang.linearization import LinearizationPoints
from ...spec.nodes.raft import MODELS, Entry, Id, Read, Register, RegisterCluster, Submit
from .raft import LEMMAS, RaftLemmas


class RegisterProof(LinearizationPoints, RaftLemmas, RegisterCluster):
    """The register, with a record of the entry that each call has created."""

    placed: dict[int, tuple[int, Entry]]  # by the number of the call: a position and its entry

    def init(self) -> None:
        super().init()
        self.placed = {}

    @action
    def request(self, node: Id, request: Read | Submit) -> None:
        call, position = self.call_count, len(self.nodes[node].log)
        super().request(node, request)
        self.observe(node)
        if position < len(self.nodes[node].log):
            self.placed[call] = (position, self.nodes[node].log[position])

    def is_chosen(self, j: int, e: Entry) -> bool:
        return any(j <= i and (t, j, e) in self.led for t, i in self.decided)

    def linearization_point(self, call: int) -> int | None:
        if call in self.placed and self.is_chosen(self.placed[call][0], self.placed[call][1]):
            return self.placed[call][0]
        return None

    def state_after(self, call: int) -> Register:
        return Register(self.placed[call][1].command if call in self.placed else None)

    @invariant
    def calls_numbered(self) -> bool:
        """Each call has a number of its own.

        Holds because the count only rises.
        """
        return all(a < self.call_count for a, _ in self.calls) and all(
            r == s for a, r in self.calls for b, s in self.calls if a == b
        )

    @invariant
    def placed_created(self) -> bool:
        """A call's entry is in its leader's log, and that of a write has its command.

        Holds because the leader appends it (`calls_numbered`).
        """
        return all(
            (e.term, j, e) in self.led
            and (
                ((a, Read()) in self.calls and (j > 0 or e.command is None))
                or (e.command is not None and (a, Submit(e.command)) in self.calls)
            )
            for a, (j, e) in self.placed.items()
        )

    @invariant
    def created_placed(self) -> bool:
        """Each entry is that of a call.

        Holds because a leader creates no other (`log_backed`, `placed_created`, `calls_numbered`).
        """
        return all(
            any(x == (j, e) for x in self.placed.values()) for t, j, e in self.led if e.term == t
        )

    @invariant
    def placed_once(self) -> bool:
        """No two calls have the same entry.

        Holds because a leader only appends (`leader_log_kept`, `placed_created`).
        """
        return all(a == b for a, x in self.placed.items() for b, y in self.placed.items() if x == y)

    @invariant
    def reads_repeat(self) -> bool:
        """The entry of a read has the command of the one before it in its leader's log.

        Holds because the leader copies it (`leader_log_recorded`, `placed_created`,
        `calls_numbered`).
        """
        return all(
            any(t == e.term and i == j - 1 and f.command == e.command for t, i, f in self.led)
            for a, (j, e) in self.placed.items()
            if j > 0 and (a, Read()) in self.calls
        )

    @invariant
    def awaited_placed(self) -> bool:
        """A leader awaits the entry of its latest call, which is of its term.

        Holds because it only appends, and awaits nothing from an earlier term.
        """
        return all(
            self.awaits_own_call(s, self.pending[s], self.nodes[s].awaited - 1)  # type: ignore[attr-defined]  # of the variant
            for s in Id
        )

    def awaits_own_call(self, s: Id, call: int | None, j: int) -> bool:
        log = self.nodes[s].log
        if j < 0 or not self.leads(s):
            return j < 0 or not self.stands(s)
        return (
            call is not None
            and call in self.placed
            and j < len(log)
            and self.placed[call] == (j, log[j])
            and log[j].term == self.term(s)
        )

    @invariant
    def returns_decided(self) -> bool:
        """A call returns the command of its entry, after its leader has committed that.

        Holds because the leader awaits that entry (`awaited_placed`, `placed_created`,
        `calls_numbered`).
        """
        return all(
            a in self.placed
            and later <= self.call_count
            and x == self.placed[a][1].command
            and (self.placed[a][1].term, self.placed[a][0]) in self.decided
            for a, later, x in self.returns
        )

    @invariant
    def later_calls_apart(self) -> bool:
        """Up to a call that has returned, its leader's log has no entry of a later call.

        Holds because that entry is new (`leader_log_kept`, `led_backed`), and that part of the log
        is complete (`leader_log_recorded`, `returns_decided`, `placed_created`, `calls_numbered`).
        """
        return all(
            (self.placed[a][1].term, j, e) not in self.led
            for a, later, _ in self.returns
            for b, (j, e) in self.placed.items()
            if b >= later and a in self.placed and j <= self.placed[a][0]
        )

    @invariant
    def chosen_once(self) -> bool:
        """At most one call is chosen at a position.

        Holds because later leaders have what was committed (`decided_backed`, `led_unique`,
        `placed_once`).
        """
        return all(
            a == b
            for a, (i, e) in self.placed.items()
            for b, (j, f) in self.placed.items()
            if i == j and self.is_chosen(i, e) and self.is_chosen(j, f)
        )

    @invariant
    def chosen_follows(self) -> bool:
        """Right before a chosen read, a call with the same command is chosen.

        Holds because the committing leader has that entry too (`reads_repeat`, `led_extends`,
        `led_backed`, `created_placed`).
        """
        return all(
            any(
                i == j - 1 and f.command == e.command and self.is_chosen(i, f)
                for i, f in self.placed.values()
            )
            for b, (j, e) in self.placed.items()
            if j > 0 and (b, Read()) in self.calls and self.is_chosen(j, e)
        )

    @invariant
    def real_time_order(self) -> bool:
        """A call that begins after another has returned is chosen only at a later position.

        Holds because leaders agree on what is committed (`later_calls_apart`, `returns_decided`,
        `decided_led`, `decided_backed`, `placed_created`, `led_by_leader`).
        """
        return all(
            j > self.placed[a][0]
            for a, later, _ in self.returns
            for b, (j, e) in self.placed.items()
            if b >= later and a in self.placed and self.is_chosen(j, e)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=RegisterProof,
        of=RegisterCluster,
        lemmas=LEMMAS
        | {
            "any state/chosen_once": ("decided_backed", "led_unique", "placed_once"),
            "any state/chosen_follows": (
                "reads_repeat", "led_extends", "led_backed", "created_placed",
            ),
            "any state/real_time_order": (
                "later_calls_apart", "returns_decided", "decided_led", "decided_backed",
                "placed_created", "led_by_leader",
            ),
            "any state/linearizable": (
                "calls_numbered", "placed_created", "returns_decided", "chosen_once",
                "chosen_follows", "real_time_order", "led_terms",
            ),
            "later_calls_apart": (
                "leader_log_kept", "leader_log_recorded", "led_backed", "placed_created",
                "returns_decided", "calls_numbered", "led_by_leader", "elected_once'",
                "candidates_not_elected",
            ),
            "request/awaited_placed": ("placed_created", "calls_numbered"),
            "request/returns_decided": ("placed_created", "calls_numbered", "commit_in_log"),
            "receive/defined": (*LEMMAS["receive/defined"], "awaited_placed"),
            "timeout/defined": (*LEMMAS["timeout/defined"], "awaited_placed"),
        },
        instances=[replace(MODELS[3], protocol=RegisterProof, expect=None)],
        slow=True,
    )
]  # fmt: skip
