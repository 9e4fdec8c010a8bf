"""The state machine of a replicated object: it applies the log to an instance of the user's class.

It extends the cluster's state machine, which supplies the client sessions that make each command
take effect once, and the directory of members.
"""

from __future__ import annotations

import logging
import zlib
from collections import Counter, deque
from collections.abc import Callable, Iterable, Sized
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass
from functools import partial
from typing import Any

from msgspec import DecodeError, Struct, msgpack

from ..cluster.commands import Command, Invoke
from ..cluster.errors import EtcdError
from ..cluster.request_types_and_json import Answer
from ..cluster.responses import encode_if_small
from ..cluster.state_machine import (
    EntryOutcome,
    Result,
    Run,
    StateMachine,
    find_logged_commands_of_type,
)
from ..core import NodeId
from ..raft import sessions
from ..raft.log import Entry
from .attribute_digests import AttributeCosts, repeat_digests
from .codec import FULL, Format, read_instance_attributes
from .command_context import running_command
from .consistency_audit import AuditReport, StartAudit, StateAudit, compute_attribute_digests
from .errors import CommandFailed, EncodingError, IncompatibleClass, InvalidClass, OutcomeUnknown
from .receipts import Receipt, ReceiptBook
from .recovery import AdoptState, Recovery
from .replicated_class import EncodedState, LoggedMethodCall, ReplicatedClass, ReplicatedMethod
from .size_estimate import least_size_bytes
from .state_digest import LARGE_BYTES, digest_attribute, digest_sample, digest_state
from .versions import ClusterVersions

__all__ = [
    "ObjectStateMachine",
    "Observer",
    "check_log_is_replayable",
    "encode_as_invoke_command",
    "find_recovery_source",
]

log = logging.getLogger(__name__)

SMALL_BYTES = 1024
"""A state up to this size is compared in full before and after every query."""
HISTORY_ENTRIES = 4096
"""The commands of this many entries can be named after a divergence."""
KEEP_OLD_CLASS = "Nothing is lost: start the replica with a version of the class that fits"
REPLAY_ADVICE = (
    "Nothing is lost: start and close the replica with the old code and settings, or pass "
    "replay_changed_commands=True to accept what the new ones compute"
)

Observer = Callable[["ObjectStateMachine", LoggedMethodCall, Answer], None]
"""Called after each command. The simulator uses it to compare the replicas at every step."""


class ObjectSnapshot(Struct, frozen=True, array_like=True):
    cluster: bytes
    state: EncodedState
    commands: int


@dataclass(frozen=True, slots=True)
class MajorityConfirmedSnapshot:
    """The latest snapshot that a majority agreed on."""

    index: int
    commands: int
    data: bytes


_decode_operation = msgpack.Decoder(LoggedMethodCall | StartAudit | AuditReport | AdoptState).decode
_decode_snapshot = msgpack.Decoder(ObjectSnapshot).decode
_decode_state = msgpack.Decoder(EncodedState).decode
_encode = msgpack.Encoder().encode
_CHECK_PREFIX = _encode(StartAudit(()))[:-1]


def encode_as_invoke_command(
    operation: LoggedMethodCall | StartAudit | AuditReport | AdoptState,
) -> Invoke:
    return Invoke(_encode(operation))


def _describe_exception(error: BaseException) -> str:
    try:
        return f"{type(error).__name__}: {error}".encode(errors="replace").decode()
    except Exception:
        return type(error).__name__


def _replace_exception_with_text(result: Result) -> Answer | str:
    """Replace an exception by its text. MessagePack would encode one that is a dataclass by its
    fields, and fail on some."""
    if isinstance(result, BaseException):
        return _describe_exception(result)
    return {"error": _describe_exception(result["error"])} if "error" in result else result


def _detach_exception(error: BaseException) -> None:
    """Replace the values in an exception and its causes by copies: they may be in the state."""
    errors = [error]
    for x in errors:
        if isinstance(x, AttributeError):
            x.obj = None
        linked = [
            x.__cause__,
            x.__context__,
            *(x.exceptions if isinstance(x, BaseExceptionGroup) else ()),
        ]
        errors.extend(e for e in linked if e is not None and all(e is not seen for seen in errors))
        copies: dict[int, Any] = {id(e): e for e in errors}
        object.__setattr__(x, "args", tuple(_try_copy(value, copies) for value in x.args))
        for name, value in read_instance_attributes(x).items():
            if (copied := _try_copy(value, copies)) is not value:
                with suppress(AttributeError):
                    object.__setattr__(x, name, copied)


def _try_copy(value: object, copies: dict[int, Any]) -> object:
    try:
        return deepcopy(value, copies)
    except Exception:  # all of a valid state can be copied
        return value


def check_log_is_replayable(
    definition: ReplicatedClass[Any], entries: Iterable[Entry], *, changed: bool
) -> None:
    """Check that the class can replay these entries, whose outcomes are unknown. Unless ``changed``
    is set, their code must be the same as when they were called. **Errors** IncompatibleClass."""
    context = definition.create_context()
    for logged in find_logged_commands_of_type(entries, Invoke):
        if isinstance(call := _decode_operation(logged.call), LoggedMethodCall):
            try:
                method = context.run(definition.decode_call, call)[0]
            except IncompatibleClass as error:
                raise IncompatibleClass(f"{error}. {KEEP_OLD_CLASS}") from None
            if not changed and method.has_changed_since(call):
                raise IncompatibleClass(
                    f"the code of {method.title} has changed, and the log has calls of it that no "
                    f"snapshot covers. {REPLAY_ADVICE}"
                )


def find_recovery_source(entries: Iterable[Entry]) -> NodeId | None:
    """Return the replica whose state these entries propose to adopt, if any."""
    operations = (_decode_operation(x.call) for x in find_logged_commands_of_type(entries, Invoke))
    return next((x.source for x in operations if isinstance(x, AdoptState)), None)


class ObjectStateMachine(StateMachine):
    """One replica of the object. **Errors** IncompatibleClass, after which it must stop.

    The constructor, the commands and the queries of the user's class run on the node's thread,
    because they may use what belongs to it. Only encoding and decoding the state is slow work.
    ``blank`` is a new instance of the class. During a ``recovery``, commands are only counted.
    """

    applies_on_any_thread = False

    def __init__(
        self,
        definition: ReplicatedClass[Any],
        observer: Observer | None,
        group: int,
        index: int,
        snapshot: bytes | None,
        blank: object = None,
        *,
        receipts: ReceiptBook | None = None,
        recovery: Recovery | None = None,
    ) -> None:
        self.recovery = recovery if recovery and index <= recovery.after_index else None
        self._running: list[Any] = []
        """The value of ``running_command``, refilled for each call, which is cheaper than a set."""
        self.adopted_index = 0
        """The last entry that replaced the state with that of a recovery's source."""
        self._parts: dict[tuple[int, int], dict[int, bytes]] = {}
        self._history: deque[tuple[int, int, list[LoggedMethodCall]]] = deque()
        """The latest entries since the last confirmed snapshot: index, last number, and calls."""
        self.receipts = receipts or ReceiptBook()
        self.definition, self.observer = definition, observer
        try:
            saved = None if snapshot is None else _decode_snapshot(snapshot)
        except DecodeError:
            raise IncompatibleClass("the snapshot is not that of a replicated object") from None
        super().__init__(group, index, None if saved is None else saved.cluster)
        self.commands = 0 if saved is None else saved.commands
        self.confirmed = MajorityConfirmedSnapshot(index, self.commands, snapshot or b"")
        self.audit: StateAudit | None = None
        self.encoding_error: EncodingError | None = None
        """Why the last audit could not encode the state."""
        try:
            self.instance = (
                definition.create_instance()
                if saved is None
                else definition.decode_state(saved.state, blank)
            )
        except IncompatibleClass as error:
            raise IncompatibleClass(f"{error}. {KEEP_OLD_CLASS}") from None
        self._base = definition.encode_state(self.instance) if saved is None else saved.state
        self._since_base: list[LoggedMethodCall] = []
        """The commands that lead from ``_base`` to the current state."""
        self.size_bytes = self._base.size_bytes
        self._costs = AttributeCosts()
        self._costs.note_state(self._base)
        self._logged_bytes = 0
        """The arguments since ``size_bytes`` was measured, as an estimate of the state's growth."""
        self._check: StartAudit | None = None
        self._queries: Counter[str] = Counter()
        self.versions = self.restored_versions = ClusterVersions(definition, self.state.directory)
        self.changed_index = index
        """The last entry that ran a command or changed the versions."""
        self.foreign_index = 0
        """The last entry with a call that was made with other code."""
        self._answers: list[Answer] = []
        self._unreceipted: tuple[bytes, list[LoggedMethodCall], list[Answer]] | None = None
        self._load_saved_state_if_due()

    # ------------------------------------------------------------------------------ the log
    def apply(self, data: bytes, run: Run) -> EntryOutcome | None:
        versions, context = self.versions, self.definition.create_context()
        context.run(running_command.set, self._running)
        done = context.run(super().apply, data, run)
        if self.recovery is not None:
            self._check = None
        elif (
            self._answers
            or self.adopted_index == self.index
            or (self.versions.distinct != versions.distinct and self.commands)
        ):
            self.changed_index = self.index
            answers, self._answers = self._answers, []
            calls = self._since_base[len(self._since_base) - len(answers) :]
            self._history.append((self.index, self.commands, calls))
            if len(self._history) > HISTORY_ENTRIES:
                self._history.popleft()
            self._unreceipted = data, calls, answers
            if self.receipts.count_entry(self.index, len(calls)) or not calls:
                self.issue_receipt()
        if self._check is not None:  # only now is the state that of a whole entry
            check, self._check = self._check, None
            blank = self.definition.create_instance() if self.definition.codec.validates else None
            self.follow_up = lambda: context.run(self._snapshot_and_hash_for_audit, check, blank)
        return done

    def issue_receipt(self) -> None:
        """Give the entry at ``changed_index`` its receipt, unless it has one.

        **Errors** IncompatibleClass if the entry had another outcome before a restart.
        """
        if (entry := self._unreceipted) is not None:
            self._unreceipted = None
            self.definition.create_context().run(self._issue_or_check_receipt, *entry)

    def _issue_or_check_receipt(
        self, data: bytes, calls: list[LoggedMethodCall], answers: list[Answer]
    ) -> None:
        index, checksum = self.changed_index, zlib.crc32(data)
        book, codec, form = self.receipts, self.definition.codec, self.versions.canonical
        attributes = self.definition.read_state(self.instance, form)
        sample, partial_names = digest_sample(codec, form, attributes, calls)
        earlier = book.find(index, checksum)
        whole, parts = b"" if partial_names else sample, dict[int, bytes]()
        if earlier is None:
            self._costs.forget_shrunk(unsampled := {x: attributes[x] for x in partial_names})
            if not whole:
                whole, parts = self._digest_affordable(attributes, unsampled)
        elif not whole and earlier.state:
            digests = book.state_digests[index] = digest_state(codec, form, attributes, None)[0]
            whole = earlier.state if earlier.state in digests else b"".join(digests[:1])
        elif earlier.attributes:
            digest = partial(digest_attribute, codec, form)
            parts = repeat_digests(digest, attributes, earlier.attributes)
        results = self._digest_results(answers, form)
        receipt = Receipt(index, checksum, results, sample, whole, parts)
        if earlier is None:
            book.add(receipt, durable=not self.is_in_doubt)
        elif receipt != earlier:
            raise IncompatibleClass(self._describe_replay(calls, receipt.has_state_of(earlier)))
        elif whole:
            book.verified_index = index

    def _digest_affordable(
        self, attributes: dict[str, Any], unsampled: dict[str, Any]
    ) -> tuple[bytes, dict[int, bytes]]:
        """Return the digest of the whole state if that is affordable, or else of some attributes.
        While the state is small, the credit is saved for the former."""
        book, codec, form = self.receipts, self.definition.codec, self.versions.canonical
        is_large = self.size_bytes > LARGE_BYTES or self._costs.is_state_large
        is_tried = book.can_afford_digest and not is_large
        if is_tried:
            digests, work = digest_state(codec, form, attributes, book.credit)
            if digests:
                book.charge(work, finished=True)
                book.state_digests[self.changed_index] = digests
                return digests[0], {}
        credit = book.credit if (is_large or is_tried) and not book.is_busy else 0
        digest = partial(digest_attribute, codec, form)
        parts, spent = self._costs.digest_affordable(digest, unsampled, credit)
        book.credit -= spent
        if is_tried and not self._costs.is_state_large:
            book.charge(0, finished=False)
        return b"", parts

    def measure_least_size_bytes(self) -> int:
        """Return a lower bound of the size that an audit would find, in bounded time."""
        return least_size_bytes(read_instance_attributes(self.instance).values())

    @property
    def is_in_doubt(self) -> bool:
        """Whether a call has run with other code than its caller's, with an unchecked outcome."""
        checked = max(self.receipts.verified_index, self.confirmed.index)
        return self.foreign_index > checked and not self.receipts.accepts_changes

    def _digest_results(self, answers: list[Answer], form: Format) -> int:
        """An exception counts by its class, since its text may hold an address."""
        results = [x.get("value") or type(x["error"]).__name__ for x in answers]
        if form != FULL:
            codec = self.definition.codec
            with suppress(IncompatibleClass, EncodingError):
                results = [
                    x if isinstance(x, str) else codec.encode(codec.decode(x), form)
                    for x in results
                ]
        return zlib.crc32(_encode(results))

    def _describe_replay(self, calls: list[LoggedMethodCall], has_same_state: bool) -> str:
        methods = self.definition.methods
        titles = ", ".join(sorted({methods[x.name].title for x in calls})) or self.definition.name
        cause = "a helper, default, library or setting has changed, or it is not deterministic"
        for call in calls:
            if methods[call.name].has_changed_since(call):
                cause = f"the code of {methods[call.name].title} has changed"
        return (
            f"replaying command {self.commands:,} ({titles}) gives another "
            f"{'result' if has_same_state else 'state'} than before the restart: {cause}. "
            f"{REPLAY_ADVICE}"
        )

    def may_be_slow_to_apply(self, data: bytes) -> bool:
        """An audit encodes the whole state, which may have grown since it was last measured."""
        return _CHECK_PREFIX in data

    def execute_command(self, command: Command) -> Answer:
        """Execute a command. The answer to a call has its encoded ``value``, or its ``error``."""
        if type(command) is not Invoke:
            answer = super().execute_command(command)
            if not self.versions.describes(self.state.directory):
                self.versions = ClusterVersions(self.definition, self.state.directory)
            return answer
        operation = _decode_operation(command.call)
        if type(operation) is LoggedMethodCall:
            if self.recovery is not None:
                return self._count_call_during_recovery(self.recovery, operation)
            answer = self.execute_call(self.instance, operation)
            self.commands += 1
            self._answers.append(answer)
            self._since_base.append(operation)
            self._logged_bytes += len(operation.arguments) + len(operation.keywords)
            if self.observer is not None:
                self.observer(self, operation, answer)
            return answer
        if isinstance(operation, StartAudit):
            self._check = operation
        elif isinstance(operation, AdoptState):
            self._collect_part(operation)
        elif self.audit and self.audit.index == operation.index and operation.is_comparable:
            self.audit.reports[operation.node] = operation.digests
        return {}

    def execute_call(self, instance: object, call: LoggedMethodCall) -> Answer:
        """Run a command on an instance. As in plain Python, what it changed before raising an
        exception stays changed; that is the same on every replica."""
        try:
            method, arguments, keywords = self.definition.decode_call(call)
        except IncompatibleClass as error:
            raise IncompatibleClass(f"{error}. {KEEP_OLD_CLASS}") from None
        is_same = call.deep_fingerprint == method.deep_fingerprint
        if not is_same and method.has_changed_since(call):
            self.foreign_index = self.index
        self._running[:] = (call,)
        return self._call_method_and_encode_result(method, instance, arguments, keywords)

    def _call_method_and_encode_result(
        self,
        method: ReplicatedMethod,
        instance: object,
        arguments: Iterable[Any],
        keywords: dict[str, Any],
    ) -> Answer:
        try:
            value = method.function(instance, *arguments, **keywords)
        except KeyboardInterrupt:
            raise
        except BaseException as error:
            if isinstance(error, Exception) and not isinstance(error, StopIteration):
                _detach_exception(error)
                return {"error": error}
            # These would end the caller's event loop or coroutine.
            return {"error": CommandFailed(f"{method.title} raised {_describe_exception(error)}")}
        try:
            return {"value": self.definition.codec.encode(value)}
        except EncodingError as error:
            ran = "took effect" if method.is_command else "ran"
            return {
                "error": EncodingError(f"{method.title} {ran}, but its result is lost: {error}")
            }

    def _encode_results(self, results: list[Result]) -> bytes:
        """A text in place of an answer stands for an unknown outcome."""
        if self.recovery is not None:
            return encode_if_small(["recovery"] * len(results))
        return encode_if_small(
            [
                x if type(x) is dict and "value" in x else _replace_exception_with_text(x)
                for x in results
            ]
        )

    def get_cached_session_results(self, outcome: sessions.Outcome) -> list[Result]:
        if not isinstance(outcome, sessions.Answered) or not outcome.response:
            return []
        results: list[Result] = []
        for answer in msgpack.decode(outcome.response):
            if isinstance(answer, str):
                results.append(EtcdError.TIMEOUT())
            elif "error" in answer:
                results.append({"error": CommandFailed(f"the command raised {answer['error']}")})
            else:
                results.append(answer)
        return results

    # --------------------------------------------------------------------------- divergence
    def describe_commands(self, after_index: int, last_index: int) -> str:
        """Name the commands in these entries, as in ``command 2 (App.order)``; empty for none."""
        found = [x for x in self._history if after_index < x[0] <= last_index and x[2]]
        if not found:
            return ""
        first, last = found[0][1] - len(found[0][2]) + 1, found[-1][1]
        names = dict.fromkeys(call.name for _, _, calls in found for call in calls)
        titles = ", ".join(self.definition.methods[x].title for x in names)
        if len(self._history) == HISTORY_ENTRIES and found[0] is self._history[0]:
            first, titles = self.confirmed.commands + 1, f"{titles}, ..."
        numbers = f"command {last:,}" if first == last else f"commands {first:,} to {last:,}"
        return f"{numbers} ({titles})"

    def _count_call_during_recovery(self, recovery: Recovery, call: LoggedMethodCall) -> Answer:
        """Only the source runs a call, and only if its saved state lacks it."""
        self.commands += 1
        if recovery.saved is not None and self.commands > recovery.saved.commands:
            try:
                self.execute_call(self.instance, call)
            except IncompatibleClass as error:
                raise IncompatibleClass(
                    f"command {self.commands} ({call.name}) came after the saved state, and may "
                    f"have been acknowledged; let the class take its arguments again. {error}"
                ) from None
        self._load_saved_state_if_due()
        return {"error": OutcomeUnknown(f"{call.name} was called during a recovery")}

    def _load_saved_state_if_due(self) -> None:
        saved = None if self.recovery is None else self.recovery.saved
        if saved is not None and saved.commands == self.commands:
            self._replace_state(saved.state)

    def _replace_state(self, state: EncodedState) -> None:
        try:
            self.instance = self.definition.decode_state(state)
        except IncompatibleClass as error:
            raise IncompatibleClass(f"{error}. {KEEP_OLD_CLASS}") from None
        self._base, self._since_base, self._answers = state, [], []
        self._costs.note_state(state)
        self.size_bytes, self._logged_bytes = state.size_bytes, 0

    def _collect_part(self, x: AdoptState) -> None:
        parts = self._parts.setdefault((x.commands, x.checksum), {})
        parts[x.part] = x.data
        if len(parts) == x.parts and x.commands == self.commands:
            data = b"".join(parts[n] for n in range(x.parts))
            self._replace_state(_decode_state(data))
            self.recovery, self.audit, self._check = None, None, None
            self.adopted_index, self.foreign_index = self.index, 0
            self._parts.clear()
            self._history.clear()

    # ------------------------------------------------------------------------------ queries
    def run_query_rejecting_mutation(
        self, method: ReplicatedMethod, arguments: tuple[Any, ...], keywords: dict[str, Any]
    ) -> Answer:
        """Run a query. If it changes the object, undo that and answer with an error.

        A full comparison costs as much as a snapshot. So a medium state gets one only at the
        1st, 2nd, 4th, ... call of a query, and a large state never. Otherwise the attributes'
        identities and lengths are compared. An audit finds what that misses.
        """
        calls = self._queries[method.name] = self._queries[method.name] + 1
        limit = LARGE_BYTES if calls.bit_count() == 1 else SMALL_BYTES
        thorough = self.observer or self.size_bytes + self._logged_bytes <= limit
        before = self._try_encode_state() if thorough else None
        outline = self._capture_attribute_ids_and_lengths()
        answer = self._call_method_and_encode_result(method, self.instance, arguments, keywords)
        after = self._capture_attribute_ids_and_lengths()
        changed = [n for n in outline | after if outline.get(n, [0])[:2] != after.get(n, [0])[:2]]
        if before is not None:
            now = self._try_encode_state(keep=False)
            new = {} if now is None else now.attributes
            changed = [n for n in before.attributes | new if before.attributes.get(n) != new.get(n)]
        if not changed:
            return answer
        self.instance = self.definition.decode_state(self._base)
        foreign_index = self.foreign_index
        running_command.set(self._running)
        for call in self._since_base:
            self.execute_call(self.instance, call)
        self.foreign_index = foreign_index
        return {
            "error": InvalidClass(
                f"{method.title} is a query, but changed attribute {changed[0]}. The change was "
                "undone; mark the method with @command, or only read in it"
            )
        }

    def _capture_attribute_ids_and_lengths(self) -> dict[str, list[object]]:
        """Return each attribute's identity and length, and its value to keep the identity valid."""
        return {
            name: [id(x), len(x) if isinstance(x, Sized) else 0, x]
            for name, x in read_instance_attributes(self.instance).items()
        }

    def _try_encode_state(self, *, keep: bool = True) -> EncodedState | None:
        try:
            state = self.definition.encode_state(self.instance)
        except EncodingError:
            return None
        if keep:
            self.size_bytes, self._logged_bytes = state.size_bytes, 0
        return state

    # ---------------------------------------------------------------------------- snapshots
    def _snapshot_and_hash_for_audit(self, check: StartAudit, blank: object) -> None:
        try:
            state = self.definition.encode_state(self.instance, self.versions.canonical)
            if self.definition.codec.validates:  # a snapshot replaces the log, so it must be usable
                self.definition.decode_state(state, blank)
        except Exception as error:
            self.audit = None
            self.encoding_error = EncodingError(
                f"the state of {self.definition.name} cannot be saved: {error}. Nothing is lost, "
                "but the log grows until a command removes that value"
            )
            return
        self._base, self._since_base, self.encoding_error = state, [], None
        self.size_bytes, self._logged_bytes = state.size_bytes, 0
        self._costs.note_state(state)
        data = _encode(ObjectSnapshot(super().snapshot(), state, self.commands))
        self.audit = StateAudit(
            self.index, self.commands, check.voters, compute_attribute_digests(state), data
        )

    def make_snapshot_loader(self, index: int, snapshot: bytes) -> Callable[[], StateMachine]:
        definition, blank = self.definition, self.definition.create_instance()
        return partial(
            ObjectStateMachine,
            definition,
            self.observer,
            self.group,
            index,
            snapshot,
            blank,
            receipts=self.receipts,
            recovery=self.recovery,
        )

    def adopt_audited_snapshot(self, audit: StateAudit) -> None:
        """Accept the audited state as the snapshot that may replace the log."""
        self.confirmed = MajorityConfirmedSnapshot(audit.index, audit.commands, audit.snapshot)
        while self._history and self._history[0][0] <= audit.index:
            self._history.popleft()

    @property
    def snapshot_index(self) -> int:
        return self.confirmed.index

    def snapshot(self) -> bytes:
        return self.confirmed.data
