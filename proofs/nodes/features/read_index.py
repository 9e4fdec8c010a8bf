"""Why reads by ReadIndex are linearizable: a read sees all that was committed when it began.

**Theorem** In :mod:`ballotproof.spec.nodes.features.read_index`, the properties of Raft hold, and
the calls are linearizable. This holds for any number of servers, terms, calls and restarts.

**Idea** The committed entries form one growing log, `chosen`. A write takes effect at its index in
that log, and a read right after the last write that its server has applied.

The length of `chosen` when a call begins is the call's *floor*. At that moment, a quorum has
reached the term that has committed the floor (`floors_reached`). One of its servers confirms the
read, so the leader is of no earlier term (`rounds_fresh`). That leader has committed an entry of
its own, so the read index is at least the floor (`serving_complete`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Citations, Map, Proof, action, fill, lemma
from ....spec.lang.linearization import LinearizationPoints
from ....spec.nodes.features.feature import AnyMessage
from ....spec.nodes.features.read_index import (
    MODELS,
    AskIndex,
    Confirm,
    Confirmed,
    ReadAt,
    ReadIndexCluster,
)
from ....spec.nodes.raft import Command, Entry, Id, Quorum, Read, Register, Submit
from ..raft import LEMMAS
from .commits import OwnCommits

KEEPING = ("commit_agrees", "commit_in_log", "appends_truthful")
"""Why a follower keeps its committed entries."""


class FreshReads(OwnCommits, ReadIndexCluster):
    """The argument that a read waits for all entries that were committed when it began."""

    chosen: tuple[Entry, ...]  # the entries that any server knows to be committed
    floor: Map[Id, int]  # their number when the server's latest call began
    floor_term: Map[Id, int]  # the term of the last of them
    informed: Map[Id, frozenset[Id]]  # the servers that had reached that term by then

    def init(self) -> None:
        super().init()
        self.chosen = ()
        self.floor = fill(Id, 0)
        self.floor_term = fill(Id, 0)
        self.informed = fill(Id, frozenset())

    def observe(self, s: Id) -> None:
        super().observe(s)
        self.observe_chosen(s)

    def observe_chosen(self, s: Id) -> None:
        known = len(self.chosen)
        if self.leads(s) and known < self.known_commit(s):
            self.chosen = tuple(
                self.chosen[j] if j < known else self.recorded(self.entry(s, j))
                for j in range(self.known_commit(s))
            )

    @action
    def request(self, node: Id, request: Submit | Read) -> None:
        floor, term = len(self.chosen), self.chosen_term()
        super().request(node, request)
        self.floor[node] = floor
        self.floor_term[node] = term
        self.informed[node] = frozenset(s for s in Id if self.term(s) >= term)
        self.observe(node)

    def chosen_term(self) -> int:
        return self.chosen[len(self.chosen) - 1].term if len(self.chosen) > 0 else 0

    # ------------------------------------------------------------------------ the committed log
    @lemma
    def decided_chosen(self) -> bool:
        """What a leader has committed is chosen."""
        return all(i < len(self.chosen) for _, i in self.decided)

    @lemma(follows_from=[decided_chosen, "last_commit_decided", "commit_in_log"])
    def commits_chosen(self) -> bool:
        """No server has committed more than is chosen."""
        return all(self.known_commit(s) <= len(self.chosen) for s in Id)

    @lemma(uses=[commits_chosen, "commit_in_log", "terms_positive", "leaders_elected"])
    def chosen_ends_decided(self) -> bool:
        """The last chosen entry was committed in its own term."""
        return len(self.chosen) == 0 or (self.chosen_term(), len(self.chosen) - 1) in self.decided

    @lemma(uses=["commit_decided", "commit_in_log"])
    def chosen_decided(self) -> bool:
        """Each chosen entry is committed."""
        return all(
            any(j <= i and (t, j, self.chosen[j]) in self.led for t, i in self.decided)
            for j in range(len(self.chosen))
        )

    @lemma(follows_from=[chosen_decided, "led_backed"])
    def chosen_created(self) -> bool:
        """The leader of its term has it."""
        return all(
            (self.chosen[j].term, j, self.chosen[j]) in self.led for j in range(len(self.chosen))
        )

    @lemma(
        follows_from=[
            commits_chosen, chosen_decided, "commit_decided", "commit_in_log", "decided_backed",
            "led_unique",
        ]
    )  # fmt: skip
    def chosen_agrees(self) -> bool:
        """Up to its commit index, a server has the chosen entries."""
        return all(
            self.recorded(self.entry(s, j)) == self.chosen[j]
            for s in Id
            for j in range(min(self.known_commit(s), len(self.nodes[s].log), len(self.chosen)))
        )

    # ------------------------------------------------------------------------- numbers of reads
    def is_used(self, reader: Id, number: int) -> bool:
        """The server's later reads have higher numbers."""
        latest = self.nodes[reader].number
        return number <= (latest if latest > 0 else self.nodes[reader].reserved)

    def is_running(self, reader: Id, number: int) -> bool:
        return self.nodes[reader].is_reading and self.nodes[reader].number == number

    @lemma
    def numbers_reserved(self) -> bool:
        """A read has a number, which is reserved on disk."""
        return all(
            (1 if self.nodes[s].is_reading else 0) <= self.nodes[s].number <= self.nodes[s].reserved
            for s in Id
        )

    @lemma(uses=[numbers_reserved])
    def questions_numbered(self) -> bool:
        """A server asks only for a read that has begun."""
        return all(self.is_used(r, m.number) for r, _, m in self.sent if isinstance(m, AskIndex))

    @lemma(uses=[numbers_reserved, questions_numbered])
    def confirms_numbered(self) -> bool:
        """So a leader asks only for those."""
        return all(
            self.is_used(m.reader, m.number) for _, _, m in self.sent if isinstance(m, Confirm)
        )

    @lemma(uses=[numbers_reserved, confirms_numbered])
    def confirmations_numbered(self) -> bool:
        """Only those are confirmed."""
        return all(
            self.is_used(m.question.reader, m.question.number)
            for _, _, m in self.sent
            if isinstance(m, Confirmed)
        )

    @lemma(uses=[numbers_reserved, questions_numbered])
    def rounds_numbered(self) -> bool:
        """Only those have a round."""
        return all(self.is_used(r, x.number) for c in Id for r, x in self.nodes[c].rounds.items())

    @lemma(uses=[numbers_reserved, rounds_numbered])
    def answers_numbered(self) -> bool:
        """Only those get an index."""
        return all(self.is_used(r, m.number) for _, r, m in self.sent if isinstance(m, ReadAt))

    # -------------------------------------------------------------------------------- the leader
    @lemma(uses=["commit_in_log", "terms_positive", "leaders_elected"])
    def rounds_served(self) -> bool:
        """A leader with a round has committed an entry of its own."""
        return all(
            not self.stands(c) and (not self.leads(c) or self.has_own_commit(c))
            for c in Id
            for _ in self.nodes[c].rounds
        )

    def has_own_commit(self, c: Id) -> bool:
        return self.has(c, self.known_commit(c) - 1, self.term(c))

    @lemma(
        follows_from=[
            "decided_known", "decided_created", "decided_led", "leaders_elected",
            "leader_log_kept", "log_terms_rise",
        ]
    )  # fmt: skip
    def serving_complete(self) -> bool:
        """Such a leader knows all that was committed in its term and before."""
        return all(
            i < self.known_commit(c)
            for t, i in self.decided
            for c in Id
            if self.leads(c) and t <= self.term(c) and self.has_own_commit(c)
        )

    # --------------------------------------------------------------------------------- the floor
    @lemma(uses=[chosen_ends_decided])
    def floors_decided(self) -> bool:
        """The entry at a floor was committed in its own term."""
        return all(
            self.floor[r] == 0 or (self.floor_term[r], self.floor[r] - 1) in self.decided
            for r in Id
        )

    @lemma(uses=[chosen_ends_decided, "decided_held", "held_created"])
    def floors_reached(self) -> bool:
        """So a quorum had reached that term when the call began."""
        return all(
            self.floor[r] == 0 or any(all(s in self.informed[r] for s in q) for q in Quorum)
            for r in Id
        )

    @lemma
    def informed_stay(self) -> bool:
        """Those servers never return to an earlier term."""
        return all(self.term(s) >= self.floor_term[r] for r in Id for s in self.informed[r])

    @lemma(uses=[informed_stay, confirmations_numbered, numbers_reserved])
    def confirmations_fresh(self) -> bool:
        """So they confirm the read for no earlier leader."""
        return all(
            m.question.term >= self.floor_term[m.question.reader]
            for s, _, m in self.sent
            if isinstance(m, Confirmed)
            and self.is_running(m.question.reader, m.question.number)
            and s in self.informed[m.question.reader]
        )

    @lemma(uses=[confirmations_fresh, rounds_numbered, numbers_reserved])
    def rounds_fresh(self) -> bool:
        """A leader that counts one of them is not of an earlier term."""
        return all(
            self.term(c) >= self.floor_term[r]
            for c in Id
            for r, x in self.nodes[c].rounds.items()
            for s in x.servers
            if self.is_running(r, x.number) and s in self.informed[r]
        )

    @lemma(
        uses=[
            rounds_fresh, confirmations_fresh, floors_reached, floors_decided, rounds_served,
            serving_complete, answers_numbered, numbers_reserved,
        ]
    )  # fmt: skip
    def answers_fresh(self) -> bool:
        """A read index is at least the floor, because quorums intersect."""
        return all(
            m.index >= self.floor[r]
            for _, r, m in self.sent
            if isinstance(m, ReadAt) and self.is_running(r, m.number)
        )

    @lemma(uses=[answers_fresh])
    def awaited_fresh(self) -> bool:
        """A read waits for at least that many entries."""
        return all(
            self.nodes[s].awaited >= self.floor[s]
            for s in Id
            if self.nodes[s].is_reading and self.nodes[s].awaited > 0
        )


class ReadIndexLemmas(LinearizationPoints, FreshReads):
    """The order of the calls, and why it explains their results."""

    placed: dict[int, tuple[int, Entry]]  # by the number of a write: a position and its entry
    seen: dict[int, int]  # by the number of a read that has returned: the index of its write, or 0

    def init(self) -> None:
        super().init()
        self.placed = {}
        self.seen = {}

    @action
    def request(self, node: Id, request: Submit | Read) -> None:
        call, position = self.call_count, len(self.nodes[node].log)
        super().request(node, request)
        if isinstance(request, Submit) and position < len(self.nodes[node].log):
            self.placed[call] = (position, self.recorded(Entry(self.term(node), request.command)))
        if isinstance(request, Read):
            self.observe_read(node, call)

    @action
    def receive(
        self, node: Id, sender: Id, message: AnyMessage | AskIndex | Confirm | Confirmed | ReadAt
    ) -> None:
        call = self.pending[node] if self.nodes[node].is_reading else None
        super().receive(node, sender, message)  # type: ignore[arg-type]  # it is widened
        self.observe_read(node, call)

    @action
    def timeout(self, node: Id, timer: str) -> None:
        call = self.pending[node] if self.nodes[node].is_reading else None
        super().timeout(node, timer)
        self.observe_read(node, call)

    def observe_read(self, s: Id, call: int | None) -> None:
        """With a lease or a state machine in the background, a read may return in any handler."""
        if call is not None and self.pending[s] is None:
            self.seen[call] = self.last_write(s)

    def last_write(self, s: Id) -> int:
        applied = min(self.nodes[s].commit_index, len(self.chosen))
        return max((j + 1 for j in range(applied) if self.is_write(j)), default=0)

    def value_at(self, index: int) -> Command | None:
        return self.chosen[index - 1].command if 0 < index <= len(self.chosen) else None

    def is_write(self, j: int) -> bool:
        return 0 <= j < len(self.chosen) and self.chosen[j].command is not None

    def is_chosen(self, j: int, e: Entry) -> bool:
        return 0 <= j < len(self.chosen) and self.chosen[j] == e

    def index_of(self, call: int) -> int:
        return self.placed[call][0] + 1 if call in self.placed else self.seen.get(call, 0)

    def has_effect(self, call: int) -> bool:
        if call in self.placed:
            return self.is_chosen(self.placed[call][0], self.placed[call][1])
        return call in self.seen

    def linearization_point(self, call: int) -> tuple[int, int] | None:
        if not self.has_effect(call):
            return None
        return self.index_of(call), 0 if call in self.placed else 1

    def state_after(self, call: int) -> Register:
        return Register(self.value_at(self.index_of(call)))

    # ------------------------------------------------------------------------------------- calls
    @lemma
    def calls_numbered(self) -> bool:
        """Each call has a number of its own."""
        return all(a < self.call_count for a, _ in self.calls) and all(
            r == s for a, r in self.calls for b, s in self.calls if a == b
        )

    @lemma
    def placed_called(self) -> bool:
        """A write's entry has its command."""
        return all(
            a < self.call_count and e.command is not None and (a, Submit(e.command)) in self.calls
            for a, (_, e) in self.placed.items()
        )

    @lemma
    def pending_once(self) -> bool:
        """A call is pending at one server."""
        return all(self.is_pending_only_at(s, self.pending[s]) for s in Id)

    def is_pending_only_at(self, s: Id, call: int | None) -> bool:
        return call is None or (
            call < self.call_count and all(r == s for r in Id if self.pending[r] == call)
        )

    @lemma(uses=[pending_once, placed_called, "seen_written"])
    def reads_pending(self) -> bool:
        """A server that reads has a pending read."""
        return all(self.is_open_read(self.pending[s]) for s in Id if self.nodes[s].is_reading)

    def is_open_read(self, call: int | None) -> bool:
        return (
            call is not None
            and (call, Read()) in self.calls
            and call not in self.seen
            and call not in self.placed
        )

    @lemma(uses=[reads_pending, pending_once])
    def seen_written(self) -> bool:
        """A read has seen a chosen write, or none."""
        return all(
            a < self.call_count
            and (a, Read()) in self.calls
            and a not in self.placed
            and (k == 0 or self.is_write(k - 1))
            for a, k in self.seen.items()
        )

    @lemma(uses=[placed_called, "log_backed", "leader_log_recorded"])
    def created_placed(self) -> bool:
        """Each entry with a command is that of a write."""
        return all(
            any(x == (j, e) for x in self.placed.values())
            for t, j, e in self.led
            if e.term == t and e.command is not None
        )

    @lemma(follows_from=[created_placed, "chosen_created"])
    def chosen_placed(self) -> bool:
        """So is each such entry that is chosen."""
        return all(
            any(x == (j, self.chosen[j]) for x in self.placed.values())
            for j in range(len(self.chosen))
            if self.is_write(j)
        )

    @lemma(uses=[placed_called, "log_backed", "appends_truthful", "led_unique"])
    def awaited_placed(self) -> bool:
        """A write waits for its own entry, which stays in the log during its term."""
        return all(
            self.awaits_own_entry(s, self.pending[s], self.nodes[s].awaited - 1)
            for s in Id
            if self.nodes[s].awaited > 0 and not self.nodes[s].is_reading
        )

    def awaits_own_entry(self, s: Id, call: int | None, j: int) -> bool:
        return (
            call is not None
            and call in self.placed
            and self.has(s, j, self.term(s))
            and self.placed[call] == (j, self.recorded(self.entry(s, j)))
        )

    # ----------------------------------------------------------------------------------- results
    @lemma(uses=["chosen_agrees", "commits_chosen", *KEEPING])
    def values_chosen(self) -> bool:
        """A state machine has the last command among the chosen entries that it has applied."""
        return all(self.is_value(self.nodes[s].value, self.nodes[s].commit_index) for s in Id)

    def is_value(self, value: Command | None, n: int) -> bool:
        if value is None:
            return not any(self.is_write(j) for j in range(n))
        return any(
            self.value_at(k + 1) == value and not any(self.is_write(j) for j in range(k + 1, n))
            for k in range(n)
        )

    @lemma(
        uses=[
            awaited_placed, reads_pending, placed_called, seen_written, "chosen_agrees",
            "commits_chosen", "commit_in_log",
        ]
    )  # fmt: skip
    def returns_chosen(self) -> bool:
        """A call that has returned has taken effect."""
        return all(
            a < later <= self.call_count and self.has_effect(a) for a, later, _ in self.returns
        )

    @lemma(follows_from=[returns_chosen, placed_called, seen_written])
    def returns_written(self) -> bool:
        """Its index is that of a chosen write, or 0."""
        return all(
            self.index_of(a) == 0 or self.is_write(self.index_of(a) - 1) for a, _, _ in self.returns
        )

    @lemma(
        uses=[
            returns_chosen, returns_written, values_chosen, awaited_placed, reads_pending,
            "commits_chosen",
        ]
    )  # fmt: skip
    def returns_right(self) -> bool:
        """It returns the command at that index."""
        return all(x == self.value_at(self.index_of(a)) for a, _, x in self.returns)

    # --------------------------------------------------------------------------------- real time
    @lemma(uses=[returns_chosen, returns_written, reads_pending, pending_once])
    def floors_after_returns(self) -> bool:
        """A call's floor includes each call that had returned when it began."""
        return all(
            self.index_of(a) <= self.floor[s]
            for a, later, _ in self.returns
            for s in Id
            if self.has_begun_since(self.pending[s], later)
        )

    def has_begun_since(self, call: int | None, later: int) -> bool:
        return call is not None and call >= later

    @lemma(
        uses=[
            floors_after_returns, returns_chosen, returns_written, reads_pending, seen_written,
            pending_once, "awaited_fresh", "answers_fresh",
        ]
    )  # fmt: skip
    def reads_after_returns(self) -> bool:
        """So a read sees the write of each such call, or a later one."""
        return all(
            self.index_of(a) <= k
            for a, later, _ in self.returns
            for b, k in self.seen.items()
            if b >= later
        )

    @lemma(
        uses=[
            returns_chosen, returns_written, reads_pending, placed_called, "chosen_created",
            "leader_log_kept",
        ]
    )  # fmt: skip
    def writes_after_returns(self) -> bool:
        """A write's entry is new, so it is not chosen up to the index of such a call."""
        return all(
            not self.is_chosen(j, e)
            for a, later, _ in self.returns
            for b, (j, e) in self.placed.items()
            if b >= later and j < self.index_of(a)
        )

    citations = Citations(
        linearizable=[
            calls_numbered, placed_called, seen_written, chosen_placed, returns_chosen,
            returns_right, reads_after_returns, writes_after_returns,
        ],
    )  # fmt: skip


PROOFS = [
    Proof(
        name="any size",
        protocol=ReadIndexLemmas,
        of=ReadIndexCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=ReadIndexLemmas, expect=None)],
        slow=True,
    )
]
