"""Add the :mod:`.clauses` of its contract to a cluster.

Agreement needs no state, and becomes an invariant of the cluster itself. The monitors of order and
validity go into a second, *monitored* cluster. So the states, the counts and the written proofs of
the user's cluster do not depend on them, and every engine runs them as ordinary node code.
"""

from __future__ import annotations

import ast
import dis
import linecache
import sys
from functools import cache
from itertools import count
from types import FunctionType, ModuleType
from typing import Any

from ..callees import names_in, reachable_functions
from ..cluster import cluster_of
from ..instantiation import instantiate
from ..node import durable_fields, node_types, overrides
from ..nodes.description import description_of, is_node_class, roles_of
from ..nodes.life_cycle import field_hints, nested_hints
from ..nodes.options import with_faults
from ..nodes.overrides import list_restricting_overrides
from ..nodes.roles import accepted_by, cluster_types, names_used_by
from ..property import invariant
from ..protocol import methods_of
from ..source import method_ast, place_class_at
from ..stored_types import alternatives, union_of
from . import clauses
from .binding import Binding, bind_contract
from .validity_lemmas import write_validity_lemmas

__all__ = [
    "INVARIANTS",
    "SUFFIX",
    "add_agreement",
    "guess_applied_counts",
    "monitored",
    "with_order_lemmas",
    "with_validity_lemmas",
    "why_not_monitored",
]

INVARIANTS = {"order": "applies_in_order", "validity": "applies_only_submitted"}
"""The invariant of each clause that needs a monitor."""
SUFFIX = {("order",): "Order", ("validity",): "Validity", ("order", "validity"): "Contract"}
"""What the name of a monitored cluster adds to that of the user's, by its clauses."""
MONITOR_FIELDS = ("entries_output", "misapplied", "most_entries_output", "commands_submitted")

_numbers = count(1)


def add_agreement(cluster: type[Any], binding: Binding) -> None:
    """Give a cluster the invariant ``agreement``, or take away one that its contract drops. A
    cluster's own member of that name stays."""
    contract = binding.contract
    if not contract.promises("agreement"):
        setattr(cluster, contract.agreement or "agreement", None)
    elif contract.agreement is None and not hasattr(cluster, "agreement"):
        cluster.agreement = _instantiate_clauses(roles_of(cluster), None).Agreement.agreement


def why_not_monitored(cluster: type[Any], clause: str) -> str | None:
    """Say why the monitor of a clause could miss what happens in a cluster; None if it cannot."""
    description = description_of(cluster)
    if (binding := bind_contract(description.roles)) is None:
        return "the nodes have other outputs than their contract names"
    replaced = (x.rpartition(".")[2] for x in list_restricting_overrides(cluster))
    if "nodes" in names_used_by(cluster, ["init", *description.own_actions, *replaced]):
        return "the cluster's own steps may change its nodes"
    role = binding.declaration.role
    for name in (x for x in MONITOR_FIELDS if hasattr(role, x) or x in field_hints(role)):
        return f"the monitor needs the name {name}"
    if clause == "order" and _bypasses_output(role):
        return "an output may bypass `self.output`"
    if clause == "validity":
        if description.faulty_role is not None:
            return "nodes may roll back"
        sources = [
            (x, kind)
            for x in description.roles
            for kind in alternatives(node_types(x).request)
            if binding.command_type in nested_hints(kind)
        ]
        if sources != [(role, binding.contract.request)]:
            return "other requests than that of the contract carry commands"
        if not isinstance(binding.command_type, type):
            return "the type of a command is not one class"
    return None


@cache
def monitored(cluster: type[Any], checked: tuple[str, ...]) -> type[Any]:
    """Return a cluster with the monitors and invariants of some clauses, which are a key of
    ``SUFFIX``. It has no other invariant."""
    binding = _binding_of(roles_of(cluster))
    field = getattr(binding.contract, "applied_count", None)
    made, monitors, properties = _instantiate_clauses(roles_of(cluster), field), [], []
    if "order" in checked:
        if _may_transfer_state(binding):
            monitors.append(made.TransferMonitor)
        elif _may_resume(binding):
            monitors.append(made.ResumingMonitor)
        monitors.append(made.SnapshotMonitor if binding.snapshot_index else made.OrderMonitor)
        properties.append(made.Order)
    if "validity" in checked:
        monitors.append(made.ValidityMonitor)
        properties.append(made.Validity)
    return _combine(cluster, SUFFIX[checked], monitors, properties)


def with_order_lemmas(cluster: type[Any], field: str) -> type[Any]:
    """Return a cluster whose invariants imply order, and are inductive if a field of the node
    counts its applied entries."""
    binding, made = _binding_of(roles_of(cluster)), _instantiate_clauses(roles_of(cluster), field)
    monitors = [made.BriefMonitor]
    if binding.snapshot_index:
        monitors.append(made.SnapshotMonitor)
    if field in durable_fields(binding.declaration.role):
        monitors.insert(0, made.DurableMonitor)
    lemmas = [made.OrderLemma]
    if binding.snapshot_index and description_of(cluster).has_start:
        lemmas.append(made.StartLemma)
    return _combine(cluster, "OrderProof", monitors, lemmas)


def with_validity_lemmas(cluster: type[Any]) -> type[Any]:
    """Return a cluster whose invariants imply validity, and are inductive if its nodes get their
    commands only from requests."""
    made = _instantiate_clauses(roles_of(cluster), None)
    text, classes = write_validity_lemmas(cluster, _binding_of(roles_of(cluster)).command_type)
    module = _load_text(text, {**classes, "Validity": made.Validity, "invariant": invariant})
    return _combine(cluster, "ValidityProof", [made.ValidityMonitor], [module.ValidityLemmas])


def guess_applied_counts(binding: Binding) -> list[str]:
    """Return the declared count, and then the ints that a method assigns beside an output."""
    role, declared = binding.declaration.role, getattr(binding.contract, "applied_count", None)
    emitters = (x for x in reachable_functions(role) if "output" in names_in(x.__code__))
    stored = {x for method in emitters for x in _stored_attributes(method)}
    guessed = [k for k, x in field_hints(role).items() if x is int and k in stored]
    return [*dict.fromkeys(filter(None, [declared, *guessed]))]


def _bypasses_output(role: type[Any]) -> bool:
    """Whether a node may output something else than what it gives to ``self.output``."""
    emitters = (x for x in reachable_functions(role) if "output" in names_in(x.__code__))
    uses = (x for f in emitters for x in ast.walk(method_ast(f)) if isinstance(x, ast.Attribute))
    return overrides(role, "output") or any(
        x.attr == "output" and getattr(x.value, "id", None) not in ("self", "node") for x in uses
    )


def _binding_of(roles: tuple[Any, ...]) -> Binding:
    binding = bind_contract(roles)
    assert binding is not None, "why_not_monitored() says so"
    return binding


def _stored_attributes(method: FunctionType) -> set[str]:
    return {x.argval for x in dis.get_instructions(method) if x.opname == "STORE_ATTR"}


def _may_resume(binding: Binding) -> bool:
    """Whether a restart may keep the state machine. It does not if the declared count is volatile,
    unless a variant stores more than the class with the declaration."""
    contract, role, owner, _ = binding.declaration
    field, durable = getattr(contract, "applied_count", None), durable_fields(role)
    return field is None or field in durable or durable.keys() != durable_fields(owner).keys()


def _list_added_messages(binding: Binding) -> list[Any]:
    _, role, owner, _ = binding.declaration
    known = alternatives(node_types(owner if is_node_class(owner) else role).message)
    return [x for x in alternatives(node_types(role).message) if x not in known]


def _may_transfer_state(binding: Binding) -> bool:
    """Whether a variant adds a message, and a method that sets the count of applied entries."""
    contract, role, owner, _ = binding.declaration
    field = getattr(contract, "applied_count", None)
    added = {*reachable_functions(role)}.difference(reachable_functions(owner))
    sets_count = any(field in _stored_attributes(x) for x in added)
    return sets_count and not binding.snapshot_index and bool(_list_added_messages(binding))


def _combine(cluster: Any, suffix: str, monitors: list[Any], properties: list[Any]) -> type[Any]:
    description = description_of(cluster)
    role = _binding_of(description.roles).declaration.role
    node = type(f"Monitored{role.__name__}", tuple(monitors), {"__module__": role.__module__})
    place_class_at(node, role)
    kinds = ("invariant", "step_invariant", "reachable", "refines")
    members: dict[str, Any] = {name: None for x in kinds for name in methods_of(cluster, x)}
    members = {k: x for k, x in members.items() if k not in (*INVARIANTS.values(), "linearizable")}
    model = cluster_of(*(node if x is role else x for x in description.roles))
    members["__module__"] = cluster.__module__
    made = type(cluster.__name__ + suffix, (*properties, cluster, model), members)
    place_class_at(made, cluster)
    limit, has_network = description.max_restarts, description.has_network
    return with_faults(made, restarts=limit, has_network=has_network, is_fifo=description.is_fifo)


@cache
def _instantiate_clauses(roles: tuple[Any, ...], field: str | None) -> Any:
    binding = _binding_of(roles)
    role, contract = binding.declaration.role, binding.contract
    own, whole = node_types(role), cluster_types(roles)
    sender, message = accepted_by(role, roles) if roles[1:] else (own.id, own.message)
    classes = {
        "Submit": contract.request,
        "Applied": binding.output,
        "Restored": getattr(contract, "snapshot", None),
        "Server": role,
        "Command": binding.command_type,
    }
    (made,) = instantiate(
        clauses,
        Id=own.id,
        Sender=sender,
        Message=message,
        Request=own.request,
        Output=whole.output,
        AddedMessage=union_of(_list_added_messages(binding)),
        **classes,
        **_define_accessors(binding, field, classes),
    )
    return made


def _define_accessors(binding: Binding, field: str | None, types: dict[str, Any]) -> dict[str, Any]:
    """Return functions that follow the paths of a binding, with a text for the front end."""
    shift = 1 - getattr(binding.contract, "first_index", 1)

    def follow(path: tuple[str, ...] | None, offset: int = 0) -> str:
        return "1" if path is None else ".".join(["x", *path]) + (f" + {offset}" if offset else "")

    carried = binding.output
    for name in binding.command:
        carried = field_hints(carried)[name]
    accessors = {
        "command_in": ("Submit", "Command", follow(binding.command_in_request)),
        "command_of": ("Applied", "Carried", follow(binding.command)),
        "index_of": ("Applied", "int", follow(binding.entry_index, shift)),
        "index_of_snapshot": ("Restored", "int", follow(binding.snapshot_index, shift)),
        "applied_count_of": ("Server", "int", follow((field,) if field else None)),
    }
    text = "".join(
        f"def {name}(x: {given}) -> {result}:\n    return {body}\n"
        for name, (given, result, body) in accessors.items()
    )
    module = _load_text(text, {**types, "Carried": carried})
    return {name: getattr(module, name) for name in accessors}


def _load_text(text: str, names: dict[str, Any]) -> ModuleType:
    """Run generated code as a module whose source the front end can read."""
    module = ModuleType(f"contract_{next(_numbers)}")
    module.__file__ = file = f"<{module.__name__}>"
    sys.modules[module.__name__] = module
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    vars(module).update(names)
    exec(compile(text, file, "exec", dont_inherit=True), vars(module))  # its names are of fields
    return module
