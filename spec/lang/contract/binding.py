"""Find the contract of a cluster, and where its requests and outputs have the index and command."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from typing import Any, NamedTuple

from ..diagnostics import Diagnostic
from ..errors import Span, SpecError
from ..nodes.description import roles_of
from ..nodes.life_cycle import field_hints
from ..nodes.roles import cluster_types
from ..source import class_span, member_span, show_type
from ..stored_types import alternatives
from . import Contract, ReplicatedLog
from .request_data import Path, RequestData, find_request_data

__all__ = [
    "INDEX_NAMES",
    "Binding",
    "bind_contract",
    "contract_of",
    "find_declaration",
    "is_agreement_misnamed",
    "lacks_agreement",
]

INDEX_NAMES = ("index", "slot")
"""Among several ints of an output, one with such a name is its index."""


class Declaration(NamedTuple):
    """The contract of the node class ``role``. Its outputs were first declared by the attribute
    ``name`` of ``owner``, of which the role may be a variant."""

    contract: Contract
    role: Any
    owner: Any
    name: str

    @property
    def place(self) -> Span:
        return member_span(self.owner, self.name) or class_span(self.owner)

    def error(self, problem: str, advice: str) -> SpecError:
        problem = f"has a contract {problem}"
        return Diagnostic.NODE_CLASS.error(
            self.place, cls=self.owner.__name__, problem=problem, advice=advice
        )


class Binding(NamedTuple):
    """A contract, resolved against the types of a cluster."""

    declaration: Declaration
    output: Any  # the declared class, or the record with which a variant has replaced it
    data: RequestData
    entry_index: Path | None  # None for a single decision
    snapshot_index: Path | None

    @property
    def contract(self) -> Contract:
        return self.declaration.contract

    def name_in_request(self, path: Path) -> str:
        return ".".join([show_type(self.contract.request), *path])

    def name_in_output(self, path: Path) -> str:
        return ".".join([show_type(self.output), *path])

    def is_commit(self, value: object) -> bool:
        """Return whether an output says that a command has taken effect at its node."""
        return isinstance(value, (self.output, getattr(self.contract, "snapshot", None) or ()))


def find_declaration(roles: tuple[Any, ...]) -> Declaration | None:
    """Return the contract of the first role that has one."""
    for role in roles:
        found = [
            Declaration(x, role, cls, name)
            for cls in role.__mro__
            for name, x in vars(cls).items()
            if isinstance(x, Contract)
        ]
        if found:
            return _merge(found)
    return None


def contract_of(protocol: type[Any]) -> Contract | None:
    """Return the contract of a cluster's nodes, and None for any other protocol."""
    declared = find_declaration(roles_of(protocol))
    return declared.contract if declared else None


def lacks_agreement(protocol: type[Any]) -> bool:
    """Return whether a contract leaves agreement to an invariant that its cluster does not have."""
    contract = contract_of(protocol)
    name = contract.agreement if contract and contract.promises("agreement") else None
    return name is not None and not hasattr(protocol, name)


def is_agreement_misnamed(cluster: type[Any], contract: Contract) -> bool:
    """Return whether the member to which a contract leaves agreement cannot state it: because it is
    no property of safety, is a lemma in the place of one, or was written for another output."""
    owners = [x for x in cluster.__mro__ if contract.agreement in vars(x)]
    if not owners or (member := vars(owners[0])[contract.agreement or ""]) is None:
        return False
    if getattr(member, "__kind__", None) not in ("invariant", "step_invariant", "refines"):
        return True
    written_for = contract_of(owners[0]) or contract
    is_replaced_by_lemma = hasattr(member, "__lemma__") and len(owners) > 1
    return written_for.output != contract.output or is_replaced_by_lemma


def _merge(found: list[Declaration]) -> Declaration:
    """The nearest declaration counts. If it comes from one feature, another feature may still add
    snapshots, or drop a clause."""
    first = found[0]
    contract: Any = first.contract
    for other in (x.contract for x in found if not issubclass(first.owner, x.owner)):
        contract = replace(contract, dropped=tuple(dict.fromkeys(contract.dropped + other.dropped)))
        if isinstance(contract, ReplicatedLog) and isinstance(other, ReplicatedLog):
            contract = replace(contract, snapshot=contract.snapshot or other.snapshot)

    def outputs_of(x: Contract) -> tuple[object, ...]:
        return x.output, getattr(x, "snapshot", None), getattr(x, "applied_count", None)

    alike = [x for x in found if outputs_of(x.contract) == outputs_of(contract)] or [first]
    return alike[-1]._replace(contract=contract)


@cache
def bind_contract(roles: tuple[Any, ...]) -> Binding | None:
    """Return None without a contract, or if a variant has replaced the outputs of which an
    inherited one speaks. **Errors** BP150 if a contract does not fit the class that declares it."""
    if (declared := find_declaration(roles)) is None:
        return None
    try:
        return _bind(declared, roles)
    except SpecError:
        if declared.owner is declared.role:
            raise
        return None


def _bind(declared: Declaration, roles: tuple[Any, ...]) -> Binding:
    contract = declared.contract
    output = _find_output(declared, contract.output, roles)
    index = snapshot_index = None
    if isinstance(contract, ReplicatedLog):
        index = _find_index(declared, output, contract.index)
        if contract.snapshot is not None:
            snapshot = _find_output(declared, contract.snapshot, roles)
            same = index[0] if index[0] in field_hints(snapshot) else None
            snapshot_index = _find_index(declared, snapshot, same)
        if contract.applied_count not in (None, *declared.role.__dataclass_fields__):
            problem = f"with applied_count={contract.applied_count!r}, which is no field"
            raise declared.error(problem, "name a field of the node, or leave that out")
    node_sorts = alternatives(cluster_types(roles).id)
    data = find_request_data(contract.request, output, index, contract.command, node_sorts)
    if data is None:
        problem = f"that does not tell where {show_type(output)} has the data of a request"
        advice = f"give it a field with the type of one of {show_type(contract.request)}"
        raise declared.error(problem, f'{advice}, and name it, as in `command="value"`')
    return Binding(declared, output, data, index, snapshot_index)


def _find_output(declared: Declaration, kind: Any, roles: tuple[Any, ...]) -> Any:
    outputs = alternatives(cluster_types(roles).output)
    if kind in outputs:
        return kind
    needed = field_hints(kind).keys()
    alike = [x for x in outputs if needed and needed <= field_hints(x).keys()]
    if len(alike) != 1:
        name = show_type(kind)
        advice = f"declare it, as in `Node[Id, Message, {name}]`"
        raise declared.error(f"for {name}, which is none of its outputs", advice)
    return alike[0]


def _find_index(declared: Declaration, record: Any, given: str | None) -> Path:
    names = [k for k, x in field_hints(record).items() if x is int and given in (None, k)]
    names = [x for x in names if x in INDEX_NAMES] or names
    if len(names) != 1:
        problem = f"that does not tell which int of {show_type(record)} is its index"
        raise declared.error(problem, 'name that field, as in `index="position"`')
    return (names[0],)
