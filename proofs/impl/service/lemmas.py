"""Client sessions: the hosts of any replicated log refine the service.

**The argument** The service takes a step when the first host applies an entry. The table of
sessions then represents the service's open sessions and their unacknowledged responses. Ghost
fields give the position of each in the table, so that the solver need not find it.

A read awaits every entry that was delivered before it began, so it sees a state from after its
beginning.
"""

# The sessions' instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Any

from ....spec.lang import Model, Proof, action, invariant, refines
from ..hosts import contract_tests as _host_tests
from .contract_tests import CONTRACT_TESTS
from .hosts import Hosts
from .instance import is_sorted, sessions
from .sorts import Call, Command, Host, Query, Response, State
from .specification import Service


class HostsProof(Hosts):
    """The hosts, with the service's fields as ghosts."""

    answered: dict[int, int]
    responses: dict[tuple[int, int], Response]
    reads: dict[Query, int]
    places: dict[int, int]  # the position of each open session in the table
    slots: dict[tuple[int, int], int]  # the position of each cached response in its session
    evicted: int
    read_at: int

    def init(self) -> None:
        super().init()
        self.answered = {}
        self.responses = {}
        self.reads = {}
        self.places = {}
        self.slots = {}
        self.evicted = 0
        self.read_at = 0

    def apply(self, a: Host, c: Call, operation: sessions.Operation) -> None:
        old, state = self.table, self.states[-1]
        super().apply(a, c, operation)
        self.evicted = 0
        if isinstance(operation, sessions.Open):
            self.evicted = old.least_recently_used() if len(old.open) >= self.most else 0
            self.note_closed(self.evicted)
            self.answered[len(self.entries)] = 1
            self.places[len(self.entries)] = len(self.table.open) - 1
        elif isinstance(operation, sessions.Close):
            self.note_closed(operation.session)
        elif (session := old.find(operation.session)) is not None:
            self.note_performed(operation, session, state)

    def note_closed(self, name: int) -> None:
        if name in self.answered:
            self.answered.pop(name)
            self.places = {s: i - 1 if s > name else i for s, i in self.places.items()}

    def note_performed(self, x: sessions.Perform, old: sessions.Session, state: State) -> None:
        name, kept = old.name, sessions.mark_used_and_drop_acknowledged(old, 0, x.answered)
        dropped, place = old.place_of(kept.answered), kept.place_of(x.sequence)
        self.answered[name] = kept.answered
        self.slots = {k: i - dropped if k[0] == name else i for k, i in self.slots.items()}
        outcome = sessions.perform(kept, state, x, self.function())[2]
        if isinstance(outcome, sessions.Answered) and not outcome.repeated:
            self.responses[name, x.sequence] = outcome.response
            self.slots = {
                k: i + 1 if k[0] == name and i >= place else i for k, i in self.slots.items()
            }
            self.slots[name, x.sequence] = place

    @action
    def begin_read(self, q: Query) -> None:
        super().begin_read(q)
        self.reads[q] = len(self.entries)

    @action
    def end_read(self, q: Query, a: Host) -> None:
        super().end_read(q, a)
        self.read_at = self.applied[a]

    def last_evicted(self) -> int:
        return self.evicted

    def last_read(self) -> int:
        return self.read_at

    @refines(Service)
    def service(self) -> Service:
        return Service(
            calls=self.calls,
            rejected=self.rejected,
            outcomes=self.outcomes,
            replies=self.replies,
            seen=self.seen,
            states=self.states,
            answered=self.answered,
            responses=self.responses,
            reads=self.reads,
        )

    # ------------------------------------------------------------------------------- the log
    @invariant
    def inputs_given(self) -> bool:
        """The cores have only the hosts' calls and images. Holds because hosts give them those."""
        return all(c in self.calls and c not in self.rejected for c in self.log.accepted) and all(
            self.is_image(k, i) for i, k in self.log.taken
        )

    @invariant
    def within_log(self) -> bool:
        """Each host and each image has a prefix of the entries.

        Holds because a host applies one at a time, or restores an image (`same_images`).
        """
        n = len(self.entries)
        return (
            len(self.states) == n + 1
            and all(0 <= self.applied[a] <= n for a in Host)
            and all(0 <= x <= n for x in self.images)
        )

    @invariant
    def entries_delivered(self) -> bool:
        """The entries were delivered at their indices. Holds because hosts apply only those
        (`within_log`)."""
        n, delivered = len(self.entries), self.log.delivered
        is_last_delivered = n == 0 or (n, self.entries[n - 1]) in delivered
        return is_last_delivered and all((i + 1, self.entries[i]) in delivered for i in range(n))

    @invariant
    def outcomes_accepted(self) -> bool:
        """Only an accepted call has an outcome. Holds because of `only_accepted`."""
        return all(c in self.log.accepted for c, _ in self.outcomes)

    @invariant
    def reads_begun(self) -> bool:
        """A read arrives after the entries that were applied before it began.

        Holds because those were delivered (`entries_delivered`, `within_log`, `reads_fresh`).
        """
        return all(q in self.arrived for q in self.reads) and all(
            q in self.reads and self.reads[q] <= max(0, n) for q, n in self.arrived.items()
        )

    # ----------------------------------------------------------------------------- the table
    @invariant
    def names_sorted(self) -> bool:
        """Sessions are sorted by the indices that opened them. Holds because a new one comes last
        (`within_log`)."""
        table = self.table
        return (
            table.most == self.most
            and len(table.open) <= self.most
            and is_sorted(table.open)
            and all(0 < x.name <= len(self.entries) for x in table.open)
        )

    @invariant
    def newest_exists(self) -> bool:
        """A table that is not empty has a last session, which gives the solver a position in it.

        Holds because of `names_sorted`.
        """
        table = self.table.open
        last = max((i for i in range(len(table)) if table[i].name > 0), default=-1)
        return not table or (table[0].name > 0 and last >= 0)

    @invariant
    def sessions_open(self) -> bool:
        """Each session in the table is open, with its client's highest acknowledgement.

        Holds because closing removes it (`names_sorted`).
        """
        return all(
            x.name in self.answered and self.answered[x.name] == x.answered for x in self.table.open
        )

    @invariant
    def sessions_kept(self) -> bool:
        """Each open session is in the table. Holds because only closing removes one
        (`names_sorted`, `sessions_open`)."""
        return all(
            name in self.places
            and 0 <= self.places[name] < len(self.table.open)
            and self.table.open[self.places[name]].name == name
            for name in self.answered
        )

    @invariant
    def responses_sorted(self) -> bool:
        """A session's responses are sorted by number. Holds because each is inserted in its place
        (`names_sorted`)."""
        return all(
            x.responses[i][0] < x.responses[j][0]
            for x in self.table.open
            for i in range(len(x.responses))
            for j in range(len(x.responses))
            if i < j
        )

    @invariant
    def responses_true(self) -> bool:
        """A cached response is that of its request.

        Holds because a request runs only if it has none (`names_sorted`, `responses_sorted`).
        """
        return all(
            (x.name, n) in self.responses and self.responses[x.name, n] == response
            for x in self.table.open
            for n, response in x.responses
        )

    @invariant
    def responses_past(self) -> bool:
        """A new session has no responses. Holds because its name is new (`names_sorted`,
        `sessions_kept`)."""
        return all(name <= len(self.entries) for name, _ in self.responses)

    @invariant
    def responses_kept(self) -> bool:
        """A session keeps each response until its client acknowledges it.

        Holds because only acknowledged ones are dropped (`names_sorted`, `responses_sorted`,
        `responses_past`).
        """
        return all(
            (name, n) in self.slots
            and 0 <= self.slots[name, n] < len(x.responses)
            and x.responses[self.slots[name, n]][0] == n
            for x in self.table.open
            for name, n in self.responses
            if name == x.name and n >= x.answered
        )


CALLED = ("within_log", "inputs_given", "only_accepted")
TABLE = ("names_sorted", "sessions_open", "sessions_kept")
RESPONSES = ("responses_sorted", "responses_true", "responses_kept")

NONE: frozenset[Any] = frozenset()
ADDITIONS = {
    *((frozenset({c}), frozenset({(c, c)}), NONE, NONE, 4, NONE) for c in (1, 2, 3)),
    (NONE, frozenset({(4, None)}), NONE, NONE, 4, frozenset({(4, 4)})),
    (NONE, NONE, frozenset({(3, 0)}), frozenset({(3, 0)}), 4, NONE),
}
SCENARIO = (
    "call c1 Open()", "call c2 Perform(session=1,", "call c3 Close(session=1)", *["replicate"] * 4,
    "apply_open h1", "apply_perform h1", "apply_close h1", "take_image h1", "replicate",
    "begin_read", "apply_nothing h1", "end_read",
)  # fmt: skip

SERVICE = Proof(
    name="service",
    protocol=HostsProof,
    of=Hosts,
    refinements=["service"],
    witnesses={Service.execute: HostsProof.last_evicted, Service.end_read: HostsProof.last_read},
    abstract_steps={
        HostsProof.call: [Service.call],
        HostsProof.reply: [Service.reply],
        HostsProof.reject: [Service.reject],
        HostsProof.apply_nothing: [Service.idle],
        HostsProof.apply_open: [Service.execute],
        HostsProof.apply_close: [Service.execute],
        HostsProof.apply_perform: [Service.execute],
        HostsProof.begin_read: [Service.begin_read],
        HostsProof.end_read: [Service.end_read],
    },
    instances=[
        Model(
            name="2 hosts, 3 calls",
            protocol=HostsProof,
            sizes={Host: 2, Call: 3, Query: 1, State: 2, Command: 1, Response: 2},
            constants={
                "initial": 1,
                "machine": {(1, 1): (2, 1), (2, 1): (1, 2)},
                "numbers": {1, 2},
                "most": 1,
                "additions": ADDITIONS,
            },
        )
    ],
    scenario=SCENARIO,
    contract_tests=(*CONTRACT_TESTS, *_host_tests.SERVICE_TESTS),
    triggers="reads",
    slow=True,
    lemmas={
        "any state/same_entries": ("entries_delivered", "commands_agree"),
        "any state/same_images": ("inputs_given", "images_taken"),
        "service_step": ("within_log", "inputs_given", "only_accepted"),
        "reject/service_step": ("outcomes_accepted",),
        "end_read/service_step": ("within_log", "reads_begun", "reads_fresh"),
        "apply_open/service_step": (*CALLED, *TABLE, "newest_exists"),
        "apply_close/service_step": (*CALLED, *TABLE),
        "apply_perform/service_step": (*CALLED, *TABLE, *RESPONSES),
        "apply_nothing/defined": CALLED,
        "apply_open/defined": (*CALLED, "names_sorted", "newest_exists"),
        "apply_close/defined": (*CALLED, "names_sorted"),
        "apply_perform/defined": (*CALLED, "names_sorted"),
        **{f"apply_open/{x}": (*TABLE, "newest_exists") for x in TABLE},
        "any state/newest_exists": ("names_sorted",),
        "begin_read/service_step": ("within_log", "reads_begun"),
        "restore/defined": ("same_images",),
        "end_read/defined": ("within_log",),
    },
)
