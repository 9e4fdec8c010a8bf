"""Keep the module paths and names of earlier releases working.

An earlier name is bound to the same object as the current one when its module is imported, so the
cores contain only current names. To override a method in a subclass, use its current name.
"""

import sys
from collections.abc import Callable, Sequence
from functools import cache, wraps
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from inspect import getattr_static
from operator import attrgetter
from types import ModuleType
from typing import Any

__all__ = ["MOVED", "RENAMED", "EarlierNameFinder"]

MOVED = {
    "host.live.address": "host.transport.address",
    "host.live.belonging": "host.transport.cluster_identity",
    "host.live.certificates": "host.transport.demo_certificates",
    "host.live.security": "host.transport.security",
    "host.simulator.application": "host.simulator.key_value_store",
    "host.simulator.decisions": "host.simulator.random_decisions",
    "host.simulator.multi": "host.simulator.multi_paxos",
    "host.storage.families": "host.storage.fsync_failure_behaviour",
    "host.storage.modelled": "host.storage.in_memory_files",
    "host.storage.promises": "host.storage.mount_warnings",
    "paxos.multi.answers": "paxos.multi.acceptor_reply_handlers",
    "paxos.multi.promises": "paxos.multi.lower_ballot_rules",
    "refine.nodes": "host.nodes",
    "refine.nodes.clock": "host.nodes.clock",
    "refine.nodes.diagnosis": "host.nodes.diagnosis",
    "refine.nodes.host": "host.nodes.host",
    "refine.nodes.node_class": "host.nodes.node_class",
    "refine.nodes.patches": "host.nodes.patches",
    "refine.nodes.schema": "host.nodes.schema",
    "refine.nodes.stored_fields": "host.nodes.stored_fields",
    "refine.nodes.trace": "host.nodes.trace",
    "refine.nodes.tracked": "host.nodes.tracked",
    "refine.nodes.transactions": "host.nodes.transactions",
}
"""The current path of each module, below ``impl``."""

RENAMED = {
    "cluster.errors": {
        "Again": "StaleRequestRetry",
        "Code": "GrpcCode",
        "Failure": "RequestError",
        "Failure.document": "json_body",
        "Why": "EtcdError",
    },
    "detector": {"Detector.heard": "record_heartbeat"},
    "host.cluster.client": {"Client.connection": "connect", "Refusal": "RequestFailed"},
    "host.key_value_store": {"KeyValueStore.act": "execute"},
    "host.live.client": {
        "Client.asked": "send_call",
        "Client.attempt": "try_one_server",
        "Client.call": "call_with_retries",
        "Unsayable": "InvalidKeyOrValue",
    },
    "host.simulator.cluster": {
        "Reply": "SimulatedClientResponse",
        "Reply.answer": "respond",
        "Reply.full": "is_send_buffer_full",
        "Reply.pour": "write_chunk",
        "Reply.send": "send_stream_message",
        "Stuck": "WaitTimedOut",
        "World": "SimulatedCluster",
        "World.after": "schedule_after",
        "World.leader": "wait_for_leader",
        "World.until": "run_until",
    },
    "host.simulator.disks": {
        "Disk": "SimulatedDisk",
        "Disk.is_killed": "simulate_process_kill",
        "Disk.is_lost": "replace_with_empty",
        "Disk.keep": "persist",
        "Disk.may_fail": "has_pending_fault",
        "Disk.power_fails": "simulate_power_failure",
        "Disk.rots": "inject_bit_flip",
        "Disk.stops": "crash",
        "Disk.will_fail": "schedule_fault",
    },
    "host.simulator.faults": {"Dose.plan": "generate_plan"},
    "host.simulator.key_value_store": {"KeyValue": "KeyValueStore", "command": "encode_command"},
    "host.simulator.multi_paxos": {
        "MultiProgram": "MultiPaxosProgram",
        "MultiProgram.compact": "schedule_compaction_if_due",
        "MultiProgram.same_state": "check_state_machines_agree",
    },
    "host.simulator.raft": {
        "RaftProgram.agree": "check_applied_entries_agree",
        "RaftProgram.same_state": "check_state_machines_agree",
        "RaftProgram.watch_configurations": "check_membership_change_rules",
        "RaftProgram.watch_size": "check_message_size",
    },
    "host.simulator.random_decisions": {
        "Chance": "RandomDecisions",
        "Chance.disk": "choose_crash_seed",
        "Chance.message": "choose_message_delays",
        "Chance.survivors": "choose_surviving_record_count",
        "Chance.timer": "choose_timeout",
        "Noted": "RecordedDecisions",
        "Noted.disk": "choose_crash_seed",
        "Noted.message": "choose_message_delays",
        "Noted.survivors": "choose_surviving_record_count",
        "Noted.timer": "choose_timeout",
        "Noted.note": "record",
        "Recalled": "ReplayedDecisions",
        "Recalled.disk": "choose_crash_seed",
        "Recalled.message": "choose_message_delays",
        "Recalled.survivors": "choose_surviving_record_count",
        "Recalled.timer": "choose_timeout",
        "Recalled.recall": "next_recorded_decision",
    },
    "host.simulator.simulator": {"Loss": "DataLoss"},
    "host.storage.failures": {"NoStore": "StoreMissing"},
    "host.storage.fsync_failure_behaviour": {
        "Family": "FileSystemKind",
        "Family.names_in_order": "preserves_directory_order",
        "Family.pages": "pages_after_failed_sync",
        "Family.readable": "is_readable_after_metadata_failure",
        "Pages": "PagesAfterFailedSync",
    },
    "host.storage.in_memory_files": {
        "Family": "FileSystemKind",
        "ModelledFiles": "InMemoryFiles",
        "ModelledFiles.after_every_power_failure": "enumerate_crash_images",
        "ModelledFiles.after_power_failure": "sample_crash_image",
        "ModelledFiles.cleared": "resume_suspended_zfs_pool",
        "ModelledFiles.fails_unheard": "fail_writeback_silently",
        "ModelledFiles.faulted": "has_faulted",
        "image": "make_disk_image",
    },
    "host.storage.mount_warnings": {
        "mount_of": "find_mount",
        "unpromised": "list_durability_warnings",
    },
    "host.transport.address": {
        "cluster_of": "parse_peer_addresses",
        "name_of": "format_server_name",
        "node_of": "parse_server_name",
    },
    "host.transport.cluster_identity": {
        "Belonging": "ClusterIdentity",
        "Belonging.meets": "require_same_cluster",
        "Foreign": "ClusterMismatch",
        "certified": "find_cluster_names_in_certificate",
    },
    "host.transport.demo_certificates": {"make": "generate_certificates"},
    "host.transport.security": {
        "Security": "TlsContexts",
        "Security.connecting": "client_context",
        "Security.listening": "server_context",
        "Security.on": "is_enabled",
        "Security.read": "load_credentials",
        "Security.renew": "reload_if_changed",
        "names_of": "get_peer_dns_names",
    },
    "paxos.multi.leaders": {
        "abdicate": "step_down",
        "advance": "propose_in_free_slots",
        "election_timeout": "on_election_timeout",
        "heartbeat_timeout": "on_heartbeat_timeout",
        "heartbeats": "build_heartbeats",
        "propose": "queue_entry_for_proposal",
        "welcome": "send_prepare_to_new_members",
    },
    "paxos.multi.learners": {
        "learn": "learn_and_execute_chosen_entries",
        "learn_from_leader": "learn_slots_chosen_by_leader",
        "on_install": "on_install_snapshot",
        "on_missing": "on_missing_entries_request",
    },
    "paxos.multi.lower_ballot_rules": {
        "refusal": "refuse_lower_ballot",
        "yielding": "abandon_own_lower_ballot",
    },
    "paxos.multi.server": {
        "Change": "ChangeMembership",
        "Executed": "SlotChosen",
        "Installed": "SnapshotInstalled",
        "Leading": "LeaderState",
        "Proposal": "ProposalWithVotes",
        "Record": "DurableStateUpdate",
        "Server.decides": "is_quorum",
        "Server.everybody": "all_members",
        "Server.executed": "last_executed_slot",
        "Server.group": "acceptors_for_slot",
        "Server.others": "other_members",
        "blank": "initial_durable_state",
        "election_timer": "make_election_timer_effect",
        "executing": "append_chosen_entry",
        "groups_after": "compute_acceptor_sets_after_slot",
        "heartbeat_timer": "make_heartbeat_timer_effect",
        "recovered": "recover",
        "written": "apply_record",
    },
    "paxos.single_decree": {"Server.quorum": "quorum_size", "recovered": "recover"},
}
"""For each current module, the current name of each earlier one. A class precedes its members."""

SPLIT_OFF = {
    "host.live.belonging": {
        "named_in": "host.live.cluster_naming.get_replicated_cluster_name",
        "naming": "host.live.cluster_naming.make_cluster_name_command",
    },
}
"""For a module that has moved, the current path of each name that went elsewhere."""

_STEPS = ("paxos.multi.step", "raft.step")
"""The modules whose ``finish_step`` also has the form of 0.2.0."""

_PREFIX = f"{__package__}."


class EarlierNameFinder:
    """The finder of the modules in these tables, for ``sys.meta_path``."""

    keeps_earlier_names = True

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: object = None
    ) -> ModuleSpec | None:
        if not name.startswith(_PREFIX):
            return None
        if name.removeprefix(_PREFIX) in MOVED:
            return ModuleSpec(name, _MovedLoader(name, __file__))
        if name.removeprefix(_PREFIX) in (*RENAMED, *_STEPS):
            spec = PathFinder.find_spec(name, path)
            if spec is not None and isinstance(spec.loader, SourceFileLoader):
                spec.loader = _AliasingLoader(name, spec.loader.path)
                return spec
        return None


class _MovedLoader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        path = self.name.removeprefix(_PREFIX)
        moved = sys.modules[self.name] = import_module(_PREFIX + MOVED[path])
        for earlier, current in SPLIT_OFF.get(path, {}).items():
            home, _, name = current.rpartition(".")
            setattr(moved, earlier, getattr(import_module(_PREFIX + home), name))


class _AliasingLoader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        path = self.name.removeprefix(_PREFIX)
        if path in _STEPS:
            module.__class__ = _StepModule
        for earlier, current in RENAMED.get(path, {}).items():
            class_name, _, name = earlier.rpartition(".")
            owner = getattr(module, class_name) if class_name else module
            if name in vars(owner):
                continue
            if current in getattr(owner, "__dataclass_fields__", ()):
                _alias_field(owner, name, current)
            else:
                setattr(owner, name, getattr_static(owner, current))


def _alias_field(cls: Any, earlier: str, current: str) -> None:
    """Let a field of a dataclass be read, written and initialised by its earlier name."""
    initialise = cls.__init__

    @wraps(initialise)
    def initialise_by_either_name(self: object, *values: object, **fields: object) -> None:
        if earlier in fields:
            fields[current] = fields.pop(earlier)
        initialise(self, *values, **fields)

    cls.__init__ = initialise_by_either_name
    setattr(cls, earlier, property(attrgetter(current), lambda x, new: setattr(x, current, new)))


class _StepModule(ModuleType):
    """A module whose ``finish_step`` takes both forms when it is called from outside. The core's
    ``step`` reads the module's globals, so it calls the function that is proved, at no cost."""

    def __getattribute__(self, name: str) -> Any:
        """Without this method, Python 3.14 optimises a repeated lookup into a read of the module's
        globals, which skips the property."""
        return super().__getattribute__(name)

    @property
    def finish_step(self) -> Callable[..., Any]:
        return _accept_effects(vars(self)["finish_step"])

    @finish_step.setter
    def finish_step(self, function: Callable[..., Any]) -> None:
        is_restored = getattr(function, "__code__", None) is self.finish_step.__code__
        vars(self)["finish_step"] = vars(function)["__wrapped__"] if is_restored else function


@cache
def _accept_effects(finish_step: Callable[..., Any]) -> Callable[..., Any]:
    """Add the form of 0.2.0, which takes the handler's effects and returns all effects in order."""

    @wraps(finish_step)
    def finish(*states: Any, **named: Any) -> Any:
        if len(states) + len(named) < 3:
            return finish_step(*states, **named)
        effects = named.pop("effects") if "effects" in named else states[2]
        after, first, *later = finish_step(*states[:2], **named)
        return after, (*first, *effects, *(effect for part in later for effect in part))

    return finish
