"""Deterministic simulation of protocol cores, with a simulated network, clocks, disks and clients.
The same plan and the same random decisions give the same run, event by event.

- **The network** loses, duplicates, delays and reorders messages. Links are cut for a while, in one
  direction or both.
- **Clocks** run at different rates and start at different times. A server may be paused.
- **Disks** take time to sync, and later effects queue behind the sync (group commit). A prefix of
  the unsynced records survives a crash. A sync may fail, which stops the host. If a program
  declares a storage format, a real store is used, on a disk with torn writes and bit rot
  (:mod:`.disks`). Any of its operations may fail; the host then stops, or does not start, until the
  disk is repaired.
- **Clients** make one call at a time, retry at other servers, and eventually give up. What they saw
  is the history of the run.

A step is a core's reaction to one input. ``observe`` is called when all effects of a step have been
executed. A step that a crash interrupted is reported with the number of its executed effects. A
step of which no record survived and which had no effect is not reported.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any, Protocol

from ...core import Deliver, NodeId, Persist, ProtocolError, Receive, Send, SetTimer, TimerExpired
from ..key_value_store import KeyValueStore, encode_command
from ..storage.failures import Damaged, StorageFailure
from ..storage.kept import Format
from .disks import SimulatedDisk
from .event_loop import EventLoop
from .faults import (
    Ask,
    Call,
    Crash,
    Cut,
    DiskFails,
    FaultProfile,
    Pause,
    Plan,
    Skew,
    SyncFails,
    Volume,
)
from .random_decisions import RandomDecisions
from .results import DataLoss, Observed, Operation, Result, Violation

__all__ = ["DataLoss", "Observed", "Operation", "Program", "Result", "Simulator", "Violation"]

MESSAGE, TIMER, SYNCED, GIVEN, FAULT, RESTART, CLIENT, REQUEST, REPLY, PATIENCE = range(10)

Event = tuple[int, int, Any, Any]
"""One of the codes above, the server or client that it concerns, and two arguments."""

PATIENCE_TICKS = 150
"""How long a client waits for an answer before it tries another server."""

MOST_ATTEMPTS = 12
"""The number of attempts after which a client gives up."""


class Program(Protocol):
    """The interface that a protocol implements in order to be simulated."""

    nodes: tuple[NodeId, ...]
    words: tuple[str, ...]
    form: Format[Any, Any] | None
    """The storage format of records. With None, the disk is modelled as their accumulated state."""

    def blank(self) -> Any:
        """Return the state of an empty disk."""
        ...

    def written(self, disk: Any, record: Any) -> Any:
        """Return the state of a disk after one more record."""
        ...

    def recovered(self, node: NodeId, disk: Any, lost: bool) -> tuple[Any, Sequence[Any]]:
        """Return a core that starts from this disk, and its first effects."""
        ...

    def step(self, core: Any, given: Any) -> tuple[Any, Sequence[Any]]: ...

    def propose(self, data: bytes) -> Any: ...

    def read(self, name: int, now: int) -> Any | None:
        """Return the input that requests a read; None if reads go through the log."""
        ...

    def asked(self, word: str, node: NodeId, core: Any) -> Any | None:
        """Return the input for an operator's request, or None if it is not for this server."""
        ...

    def delivered(self, host: SimulatedHost, value: Any) -> None:
        """Handle a Deliver effect: update the state machine, or answer a client."""
        ...

    def watch(self, time: int, node: NodeId, before: Any, after: Any) -> None:
        """Check safety after a step has changed a server. **Errors** Violation."""
        ...


class SimulatedHost:
    """One simulated server: its core, disk, clock and state machine."""

    __slots__ = (
        "app", "begin", "compacted", "core", "counts", "crash", "disk", "down", "fails", "life",
        "lost", "mending", "node", "out_of", "paused", "queue", "reads", "simulator", "started",
        "store", "syncing", "timers", "visible", "waiting",
    )  # fmt: skip

    def __init__(self, simulator: Simulator, node: NodeId) -> None:
        self.simulator, self.node = simulator, node
        self.disk = simulator.program.blank()
        form = simulator.program.form
        self.store = None if form is None else SimulatedDisk(form, node)
        self.counts, self.out_of, self.begin = 1, 1, 0
        self.paused = 0
        self.fails: SyncFails | DiskFails | None = None
        self.mending = 0
        self.crash: Crash | None = None
        self.life = 0
        self.down = True
        self.lost = False
        self.core: Any = None
        self.app = KeyValueStore()
        self.compacted = 0
        self.waiting: set[tuple[int, int]] = set()
        self.reads: dict[int, tuple[int, int, str]] = {}
        self.timers: dict[Any, int] = {}
        self.queue: list[Any] = []
        self.syncing = 0
        self.visible: Any = None

    def now(self) -> int:
        """Return the time on this server's clock."""
        return self.begin + self.simulator.time * self.counts // self.out_of

    # -------------------------------------------------------------------------------- steps
    def give(self, given: Any) -> None:
        """Step the core with one input, and execute the effects."""
        simulator = self.simulator
        before = self.core
        try:
            after, effects = simulator.program.step(before, given)
        except ProtocolError as error:
            raise Violation(f"server {self.node} must stop: {error}") from error
        if after is not before:
            simulator.program.watch(simulator.time, self.node, before, after)
            self.core = after
        crash = self.crash
        if crash is not None and any(e.__class__ is Persist for e in effects):
            self.crash = None
            self.execute_effects(effects[: crash.effects])
            if not self.down:
                if simulator.observe is not None:
                    self.record_step_interrupted_by_crash(
                        (given, before, after, tuple(effects)), crash.effects or 0
                    )
                simulator.stop(self, crash.down, crash.lost)
            return
        self.execute_effects(effects)
        if simulator.observe is not None and not self.down:
            step = (given, before, after, tuple(effects))
            if self.queue:
                self.queue.append(step)
            else:
                self.visible = after
                simulator.tell(self, step, None)

    def record_step_interrupted_by_crash(self, step: tuple[Any, ...], done: int) -> None:
        """Record the step that a crash interrupts."""
        self.queue.append((*step, done))

    def execute_effects(self, effects: Sequence[Any]) -> None:
        queue = self.queue
        for effect in effects:
            kind = effect.__class__
            if queue:
                queue.append(effect)
            elif kind is Persist:
                if self.simulator.sync_ticks or self.has_pending_fault():
                    queue.append(effect)
                    self.begin_disk_sync()
                else:
                    self.disk = self.simulator.program.written(self.disk, effect.record)
                    if self.store is not None:
                        self.store.persist((effect.record,))
            else:
                self.execute_effect(effect, kind)

    def execute_effect(self, effect: Any, kind: type) -> None:
        simulator = self.simulator
        if kind is Send:
            simulator.send(self.node, effect.to, effect.message)
        elif kind is SetTimer:
            ticks = simulator.chance.choose_timeout(self.node, effect.least, effect.most)
            if self.counts != self.out_of:
                ticks = -(-ticks * self.out_of // self.counts)
            stamp = simulator.push(simulator.time + ticks, TIMER, self.node, effect.timer, None)
            self.timers[effect.timer] = stamp
        else:
            assert kind is Deliver
            simulator.program.delivered(self, effect.value)

    # --------------------------------------------------------------------------------- disk
    def has_pending_fault(self) -> bool:
        """Return whether a storage fault is pending."""
        return self.fails is not None or (self.store is not None and self.store.has_pending_fault())

    def begin_disk_sync(self) -> None:
        self.syncing = len(self.queue)
        simulator = self.simulator
        due = simulator.time + simulator.sync_ticks
        simulator.push(due, SYNCED, self.node, self.life, None)

    def on_sync_complete(self) -> None:
        """Execute the effects that waited for the sync, and begin the next sync if one is
        needed."""
        simulator = self.simulator
        if self.fails is not None:
            down = self.fails.down
            self.fails = None
            simulator.note("server %d: the sync failed", self.node)
            simulator.stop(self, down, lost=False)
            return
        whole = self.syncing
        ready = self.queue[:whole]
        if self.store is not None:
            try:
                self.store.persist([e.record for e in ready if e.__class__ is Persist])
            except StorageFailure as error:
                simulator.note("server %d: the disk fails: %s", self.node, error)
                simulator.stop(self, self.mending, lost=False)
                return
        self.queue = self.queue[whole:]
        written = simulator.program.written
        for effect in ready:
            if effect.__class__ is Persist:
                self.disk = written(self.disk, effect.record)
        ready.reverse()
        while ready:
            self.execute_deferred_effect(ready.pop())
        queue = self.queue
        while queue and queue[0].__class__ is not Persist:
            self.execute_deferred_effect(queue.pop(0))
        if queue and not self.down:
            self.begin_disk_sync()

    def execute_deferred_effect(self, effect: Any) -> None:
        kind = effect.__class__
        if kind is tuple:
            self.visible = effect[2]
            self.simulator.tell(self, effect, None)
        elif kind is not Persist:
            self.execute_effect(effect, kind)

    # ------------------------------------------------------------------------------ clients
    def answer(self, client: int, number: int, result: Any) -> None:
        if (client, number) in self.waiting:
            self.waiting.discard((client, number))
            self.simulator.reply(self.node, client, number, True, result)

    def refuse(self, client: int, number: int, leader: NodeId | None) -> None:
        self.waiting.discard((client, number))
        self.simulator.reply(self.node, client, number, False, leader)


class SimulatedClient:
    """A simulated client, which makes one call at a time."""

    __slots__ = ("attempts", "calls", "current", "name", "number", "operation", "stamp", "target")

    def __init__(self, name: int) -> None:
        self.name = name
        self.calls: list[Call] = []
        self.current: Call | None = None
        self.operation: Operation | None = None
        self.number = 0
        self.attempts = 0
        self.target = 0
        self.stamp = 0


class Simulator(EventLoop[Event]):
    """Executes one run.

    ``observe`` is called for each step. With ``journal``, the result includes a line for each
    event.
    """

    def __init__(
        self,
        program: Program,
        plan: Plan,
        chance: RandomDecisions,
        dose: FaultProfile,
        observe: Callable[[Observed], None] | None = None,
        journal: bool = False,
    ) -> None:
        super().__init__()
        self.program, self.chance, self.observe = program, chance, observe
        self.sync_ticks = dose.sync
        self.ticks = dose.ticks
        self.events = 0
        self.journal: list[str] | None = [] if journal else None
        self.cuts: dict[tuple[NodeId, NodeId], int] = {}
        self.history: list[Operation] = []
        self.place = 0
        self.names = 0
        self.plan = plan
        self.hosts = {node: SimulatedHost(self, node) for node in program.nodes}
        self.clients: dict[int, SimulatedClient] = {}
        self.callers: dict[int, SimulatedClient] = {}

    # --------------------------------------------------------------------------------- parts
    def push(self, time: int, code: int, node: int, a: Any, b: Any) -> int:
        """Schedule an event and return its ID."""
        return self.schedule(time, (code, node, a, b))

    def note(self, form: str, *what: Any) -> None:
        """Add a line to the journal, if there is one."""
        if self.journal is not None:
            self.journal.append(f"{self.time:>6}  {form % what}")

    def send(self, sender: NodeId, to: NodeId, message: Any) -> None:
        if self.cuts and self.cuts.get((sender, to)):
            return
        time = self.time
        for ticks in (1,) if sender == to else self.chance.choose_message_delays(sender, to):
            self.schedule(time + ticks, (MESSAGE, to, sender, message))

    def tell(self, host: SimulatedHost, step: tuple[Any, ...], crashed: int | None) -> None:
        """Report a step to ``observe``."""
        assert self.observe is not None
        given, before, after, effects = step[:4]
        self.observe(Observed(self.time, host.node, given, before, after, effects, crashed))

    def stop(self, host: SimulatedHost, down: int, lost: bool, rot: bool = False) -> None:
        """Crash a server. Some of its unsynced records survive."""
        self.note("server %d stops", host.node)
        queue, host.queue = host.queue, []
        records = sum(x.__class__ is Persist for x in queue)
        if host.store is None:
            survive = (
                0
                if lost or not records
                else self.chance.choose_surviving_record_count(host.node, records)
            )
        else:
            writing = [x.record for x in queue[: host.syncing] if x.__class__ is Persist]
            survive, lost = self.left(host, host.store, writing, lost, rot)
            for error in host.store.refused:
                self.note("server %d: the disk cannot be read: %s", host.node, error)
                down += host.mending
        disk = self.program.blank() if lost else host.disk
        host.life += 1
        host.down = True
        host.syncing = 0
        host.timers.clear()
        host.waiting.clear()
        host.reads.clear()
        host.fails = None
        host.crash = None
        host.lost = lost
        told = self.observe is not None and not lost
        steps: list[tuple[Any, ...]] = []
        cut: tuple[tuple[Any, ...], int] | None = None
        done = 0
        for i, x in enumerate(queue):
            if x.__class__ is Persist and survive:
                survive -= 1
                disk = self.program.written(disk, x.record)
                done = i + 1
        host.disk = disk
        if host.store is not None and host.store.kept.state != disk:
            raise DataLoss(f"server {host.node} finds what it has not stored")
        if told:
            for i, x in enumerate(queue):
                if x.__class__ is tuple:
                    first = i - (len(x[3]) if len(x) == 4 else x[4])
                    if len(x) == 4 and (done >= i or (done > first and i == len(queue) - 1)):
                        steps.append(x)
                    elif done > max(first, 0):
                        cut = (x, done - first)
                        break
                    elif len(x) == 5 and not records:
                        cut = (x, x[4])
        core, effects = self.program.recovered(host.node, disk, lost)
        if told:
            self.tell_crash(host, steps, cut, core)
        host.core = host.visible = core
        host.app = KeyValueStore()
        host.compacted = 0
        self.push(self.time + down, RESTART, host.node, host.life, tuple(effects))

    def left(
        self, host: SimulatedHost, disk: SimulatedDisk, writing: list[Any], lost: bool, rot: bool
    ) -> tuple[int, bool]:
        """Crash a real store. Return how many of the records being written survive, and whether the
        disk is lost or was rejected as damaged."""
        if lost:
            disk.replace_with_empty()
            return 0, True
        number = self.chance.choose_crash_seed(host.node)
        if rot:
            refused = disk.inject_bit_flip(number)
            self.note(
                "server %d: a bit flips, and is %s", host.node, ("harmless", "noticed")[refused]
            )
            return 0, refused
        try:
            survive, how = disk.crash(writing, number)
        except Damaged as error:
            raise DataLoss(f"server {host.node} takes a torn write for damage: {error}") from error
        if not 0 <= survive <= len(writing):
            raise DataLoss(f"server {host.node} finds {survive} of {len(writing)} records")
        self.note("server %d: %s; %d of %d records are left", host.node, how, survive, len(writing))
        return survive, False

    def tell_crash(
        self,
        host: SimulatedHost,
        steps: list[tuple[Any, ...]],
        cut: tuple[tuple[Any, ...], int] | None,
        core: Any,
    ) -> None:
        """Report the steps that survived a crash, and then the crash itself."""
        for step in steps:
            self.tell(host, step, None)
            host.visible = step[2]
        if cut is None:
            self.tell(host, (None, host.visible, core, ()), 0)
        else:
            step, done = cut
            self.tell(host, (step[0], step[1], core, step[3]), done)

    def restart(self, host: SimulatedHost, effects: Sequence[Any]) -> None:
        self.note("server %d starts", host.node)
        host.down = False
        host.execute_effects(effects)

    # ------------------------------------------------------------------------------- clients
    def reply(self, node: NodeId, client: int, number: int, ok: bool, what: Any) -> None:
        for ticks in self.chance.choose_message_delays(node, -1 - client % 1000):
            self.push(self.time + ticks, REPLY, client, number, (ok, what))

    def next_call(self, client: SimulatedClient) -> None:
        if client.calls:
            call = client.calls[-1]
            self.push(max(self.time + 1, call.at), CLIENT, client.name, None, None)

    def call(self, client: SimulatedClient) -> None:
        """Start the client's next operation."""
        call = client.current = client.calls.pop()
        self.place += 1
        argument = tuple(call.argument) if call.name == "cas" else call.argument
        client.operation = Operation(client.name, call.name, call.key, argument, self.place)
        self.history.append(client.operation)
        client.number += 1
        client.attempts = 0
        self.note("client %d calls %s(%s, %s)", client.name, call.name, call.key, argument)
        self.attempt(client)

    def attempt(self, client: SimulatedClient) -> None:
        call = client.current
        assert call is not None
        if client.attempts == MOST_ATTEMPTS:
            self.give_up(client)
            return
        client.attempts += 1
        nodes = self.program.nodes
        node = nodes[client.target % len(nodes)]
        for ticks in self.chance.choose_message_delays(-1 - client.name % 1000, node):
            self.push(self.time + ticks, REQUEST, node, (client.name, client.number), call)
        due = self.time + PATIENCE_TICKS
        client.stamp = self.push(due, PATIENCE, client.name, None, None)

    def give_up(self, client: SimulatedClient) -> None:
        """Abandon an operation. Its outcome is unknown, so the remaining calls use a new client
        ID."""
        self.note("client %d gives up", client.name)
        client.current = client.operation = None
        new = SimulatedClient(client.name + 1000)
        new.calls, new.target = client.calls, client.target
        client.calls = []
        self.callers[new.name] = new
        self.next_call(new)

    def answered(self, client: SimulatedClient, number: int, ok: bool, what: Any) -> None:
        """Handle a server's reply at a client."""
        if client.operation is None or number != client.number:
            return
        nodes = self.program.nodes
        if not ok:
            if what in nodes:  # the next attempt increments the target first
                client.target = nodes.index(what) - 1
            client.stamp = self.push(self.time + 10, PATIENCE, client.name, None, None)
            return
        self.place += 1
        client.operation.returned = self.place
        client.operation.result = what
        self.note("client %d is answered %s", client.name, what)
        client.current = client.operation = None
        self.next_call(client)

    def request(self, host: SimulatedHost, caller: tuple[int, int], call: Call) -> None:
        client, number = caller
        if not call.log and call.name == "read":
            self.names += 1
            given = self.program.read(self.names, host.now())
            if given is not None:
                host.reads[self.names] = (client, number, call.key)
                host.waiting.add(caller)
                host.give(given)
                return
        host.waiting.add(caller)
        host.give(
            self.program.propose(encode_command(client, number, call.name, call.key, call.argument))
        )

    # -------------------------------------------------------------------------------- faults
    def fault(self, item: Any) -> None:
        self.note("%s", item)
        match item:
            case Crash(_, node, down, effects, lost, rot):
                host = self.hosts[node]
                if not host.down and effects is None:
                    self.stop(host, down, lost, rot)
                elif not host.down:
                    host.crash = item
            case Cut(_, until, senders, receivers):
                for pair in [(a, b) for a in senders for b in receivers if a != b]:
                    self.cuts[pair] = self.cuts.get(pair, 0) + 1
                    self.push(until, FAULT, -1, pair, None)
            case (sender, to):
                self.cuts[sender, to] -= 1
                if not self.cuts[sender, to]:
                    del self.cuts[sender, to]
            case Pause(_, until, node):
                self.hosts[node].paused = until
            case SyncFails(_, node):
                if not self.hosts[node].down:
                    self.hosts[node].fails = item
            case DiskFails(_, node, down, fault, operation, reading):
                host = self.hosts[node]
                if host.store is not None:
                    host.mending = down
                    host.store.schedule_fault(fault, operation, reading)
                elif not host.down:
                    host.fails = item
            case Ask(_, word, node):
                for host in self.hosts.values():
                    given = None if host.down else self.program.asked(word, node, host.core)
                    if given is not None:
                        host.give(given)
            case _:
                raise TypeError(f"{item!r} is not a fault")

    # --------------------------------------------------------------------------------- a run
    def begin(self) -> None:
        for item in self.plan:
            match item:
                case Skew(node, counts, out_of, begin):
                    host = self.hosts[node]
                    host.counts, host.out_of, host.begin = counts, out_of, begin
                case Volume(node, family):
                    store = self.hosts[node].store
                    if store is not None:
                        store.file_system_kind = family
                case Call():
                    client = self.clients.setdefault(item.client, SimulatedClient(item.client))
                    client.calls.append(item)
                case _:
                    self.push(item.at, FAULT, -1, item, None)
        for node in self.program.nodes:
            host = self.hosts[node]
            host.core, effects = self.program.recovered(node, host.disk, False)
            host.visible = host.core
            host.down = False
            host.execute_effects(effects)
        self.callers = dict(self.clients)
        for client in self.clients.values():
            client.calls.sort(key=lambda c: -c.at)
            self.next_call(client)

    def run(self) -> Result:
        """Execute the run to its end or to the first violation."""
        violation, lost = None, False
        try:
            self.begin()
            self.loop()
        except Violation as found:
            violation, lost = f"at tick {self.time}: {found}", isinstance(found, DataLoss)
        applied = max(host.app.applied for host in self.hosts.values())
        faults: Counter[str] = Counter()
        for host in self.hosts.values():
            if host.store is not None:
                faults += host.store.ends
        return Result(
            self.events,
            self.time,
            self.history,
            violation,
            applied,
            self.journal,
            dict(faults),
            lost,
        )

    def loop(self) -> None:
        """Process all events up to the end of the run."""
        self.process_events(self.ticks)

    def dispatch(self, event_id: int, event: Event) -> None:
        code, node, a, b = event
        if code > GIVEN:
            self.events += 1
            self.other(code, node, a, b, event_id)
            return
        host = self.hosts[node]
        if self.time < host.paused:
            postponed = self.schedule(host.paused, event)
            if code == TIMER and host.timers.get(a) == event_id:
                host.timers[a] = postponed
        elif code == MESSAGE:
            self.events += 1
            if not host.down:
                if self.journal is not None:
                    self.note("%d -> %d  %s", a, node, b)
                host.give(Receive(a, b, host.now()))
        elif code == TIMER:
            if host.timers.get(a) == event_id:
                self.events += 1
                self.note("server %d: %s", node, a)
                host.give(TimerExpired(a, host.now()))
        elif code == SYNCED:
            if a == host.life:
                self.events += 1
                host.on_sync_complete()
        elif not host.down and a == host.life:
            self.events += 1
            host.give(b)

    def other(self, code: int, node: int, a: Any, b: Any, stamp: int) -> None:
        """Dispatch a fault, a restart or a client's event, none of which a pause delays."""
        match code:
            case c if c == FAULT:
                self.fault(a)
            case c if c == RESTART:
                if a == self.hosts[node].life:
                    self.restart(self.hosts[node], b)
            case c if c == CLIENT:
                self.call(self.callers[node])
            case c if c == REQUEST:
                if not self.hosts[node].down:
                    self.request(self.hosts[node], a, b)
            case c if c == REPLY:
                self.answered(self.callers[node], a, *b)
            case _:
                client = self.callers[node]
                if client.stamp == stamp and client.operation is not None:
                    client.target += 1
                    self.attempt(client)
