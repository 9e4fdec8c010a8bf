"""Lower the IR of a cluster to a step program: the four functions that ``generated.pyi`` declares.

*In* the result of the front end. *Out* a text in the language of the kernels. *Keeps* the steps,
the errors and the safety properties, with two exceptions: a tick may have any length, and every
value of ``draw`` gives an outcome.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from ....spec.lang.errors import Span
from ....spec.lang.nodes.description import is_in_cluster_model
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from ...passes.inline_effects import inline_effects
from ..machine.parsing import ascii_name
from . import layout as at
from .expressions import lower, refuse
from .own_actions import write_own_actions
from .statements import lower_block, lower_branch, return_on_failure
from .writer import (
    FunctionWriter,
    Parameter,
    ParameterKind,
    ProgramWriter,
    Role,
    is_mask,
    is_record,
    list_fields_read,
)

__all__ = ["ACTIONS", "ACTION_NAMES", "StepProgram", "lower_cluster"]

ACTIONS = {
    "receive": at.RECEIVE,
    "timeout": at.TIMEOUT,
    "request": at.REQUEST,
    "restart": at.RESTART,
    "start": at.START,
    "tick": at.TICK,
}
ACTION_NAMES = {code: name for name, code in ACTIONS.items()}
PAYLOADS = ("message", "timer", "request")


class StepProgram(NamedTuple):
    """The text of a program, and what a caller needs to fill and read its memory."""

    spec: n.Spec
    source: str
    parameters: tuple[Parameter, ...]
    roles: tuple[Role, ...]
    addresses: dict[str, int]  # of the fields other than `sent` and those of the roles
    first_row: int
    row_width: int
    node_sort: ir.Sort  # of the nodes of all roles
    payload_sorts: dict[int, ir.Sort]  # by action
    own_actions: tuple[n.Action, ...]
    branches: tuple[Span, ...]  # where each helper and each block of an `if` begins
    lines_only: frozenset[Span]  # further `branches`: the statements and operands of the user
    watched: tuple[str, ...]  # the invariants that only the question `NEAR_MISS` evaluates


def lower_cluster(
    spec: n.Spec, node_fields: Sequence[str], watched: Sequence[str] = ()
) -> StepProgram:
    """``node_fields`` are the fields that hold the nodes, by role. Without any, the specification
    need not be a cluster, and all its actions are its own. **Errors** Unsupported."""
    program = ProgramWriter(spec, node_fields)
    actions = [x for x in spec.actions if node_fields and x.name in ACTIONS]
    own = tuple(x for x in spec.actions if x not in actions)
    if own:  # a helper may choose a parameter
        own = inline_effects(replace(spec, actions=own)).actions
    sorts = _find_payload_sorts(program, actions)
    write_own_actions(program, own)
    _write_take_step(program, actions, sorts)
    _write_admit_step(program)
    invariants = _write_properties(program, n.PropertyKind.INVARIANT)
    _write_judge_state(program, {k: x for k, x in invariants.items() if x.name not in watched})
    functions = {x.name: function for function, x in invariants.items()}
    _write_query(program, sorts, [functions[x] for x in watched])
    written = 0
    while waiting := [*program.helpers.items()][written:]:  # a helper may call further ones
        for name, label in waiting:
            helper = spec.function(name)
            with program.function(label, [x for x, _ in helper.parameters]) as f:
                lower_branch(_without_choices(helper.body, spec), f)
        written += len(waiting)
    return StepProgram(
        spec,
        "".join(f"\n{x}\n" for x in program.functions),
        tuple(program.parameters),
        tuple(program.roles.values()),
        program.addresses,
        program.first_row,
        program.row_width,
        program.item_sort("sent", 0) if node_fields else ir.NEVER,
        sorts,
        own,
        tuple(program.branches)[: at.MOST_BRANCHES],
        frozenset(program.lines_only),
        tuple(watched),
    )


def _find_payload_sorts(program: ProgramWriter, actions: Sequence[n.Action]) -> dict[int, ir.Sort]:
    sorts = {at.RECEIVE: program.item_sort("sent", 2)} if program.roles else {}
    for action in actions:
        for parameter in action.parameters:
            if parameter.name in PAYLOADS:
                sorts.setdefault(ACTIONS[action.name], parameter.sort)
    return sorts


# -------------------------------------------------------------------------------------------- steps
def _write_take_step(
    program: ProgramWriter, actions: Sequence[n.Action], sorts: dict[int, ir.Sort]
) -> None:
    for action in actions:
        with program.function(
            f"take_{ascii_name(action.name)}", [x.name for x in action.parameters]
        ) as f:
            lower_block(_without_choices(action.body, program.spec), f)
    with program.function("take_step", ["event"]) as f:
        event = f.names["event"]
        f.write("begin_call()")
        code = f.let(f"{event} >> {at.ACTION_SHIFT} & {at.ACTION_MASK}")
        for action in actions:
            with f.block(f"if {code} == {ACTIONS[action.name]}:"):
                sort = sorts.get(ACTIONS[action.name])
                arguments = [_read_argument(x, event, sort, f) for x in action.parameters]
                f.write(f"return take_{ascii_name(action.name)}({', '.join(arguments)})")
        with f.block(f"if {code} == {at.OWN}:"):
            f.write(f"return take_own_step({event} >> {at.PAYLOAD_SHIFT})")
        f.write(f"fail({at.DISABLED})")


def _without_choices(body: Sequence[n.Stmt], spec: n.Spec) -> list[n.Stmt]:
    """Drop the choices of the cluster model, which the search makes in its place. The search offers
    any message that was sent, so a user's ``inbox`` still has to be asked."""

    def is_ensured(s: n.Stmt) -> bool:
        if not isinstance(s, n.Choose) or not is_in_cluster_model(s.span):
            return False
        calls = (x for x in walk.subexpressions(s.domain) if isinstance(x, n.Call))
        spans = (spec.function(x.function).span for x in calls)
        return s.name != "message" or all(map(is_in_cluster_model, spans))

    return [x for x in body if not is_ensured(x)]


def _read_argument(
    parameter: n.Parameter, event: str, payload_sort: ir.Sort | None, f: FunctionWriter
) -> str:
    payload, refusal = f"({event} >> {at.PAYLOAD_SHIFT})", f"return fail({at.DISABLED})"
    match parameter.name:
        case "node":
            return _read_node(f"{event} & {at.NODE_MASK}", parameter.sort, refusal, f)
        case "sender":
            number = f"{event} >> {at.SENDER_SHIFT} & {at.NODE_MASK}"
            return _read_node(number, parameter.sort, refusal, f)
        case name if name in PAYLOADS and payload_sort is not None:
            return payload if is_record(payload_sort) else f"M[{payload} + 2]"
        case "ms":
            return payload
        case "fast" if not is_mask(parameter.sort):
            return f"nodes_as_set(M[{at.DRAW}])"
        case "fast" | "draw":
            return f"M[{at.DRAW}]"
        case _:
            raise refuse("a choice among equal values", parameter)


def _read_node(number: str, sort: ir.Sort, refusal: str, f: FunctionWriter) -> str:
    """Return a numbered node as a value of a sort, which may have only some of the roles."""
    node = f.let(number)
    if len(f.program.roles) == 1:
        return node
    word = f.let(f"M[{at.NODE_WORDS} + {node}]")
    records = ir.record_alternatives(sort)
    if isinstance(sort, ir.ElementSort):
        records = (ir.tag_element_sort(sort),)
    tags = "".join(f"{f.program.tags[x]}, " for x in records)
    with f.block(f"if not M[{word} + 1] in ({tags}):"):
        f.write(refusal)
    return word if is_record(sort) else f"M[{word} + 2]"


# --------------------------------------------------------------------------------------- properties
def _write_properties(program: ProgramWriter, kind: n.PropertyKind) -> dict[str, n.Property]:
    """Write a function for each property of a kind, and return the properties by function."""
    written = {}
    for i, x in enumerate(program.spec.properties_of_kind(kind)):
        written[f"{kind.value}_{i}"] = x
        is_linearizable = x.name == "linearizable" and is_in_cluster_model(x.span)
        if is_linearizable:
            with program.function("is_linearization", ["order"]) as f:
                f.write(f"return {program.helper('_is_linearization')}({f.names['order']})")
        with program.function(f"{kind.value}_{i}", []) as f:
            if is_linearizable:
                f.write(f"return can_complete_order(0, M[{program.addresses['call_count']}])")
            else:
                lower_block(x.body, f)
    return written


def _write_test(name: str, tested: n.Property, status: int, f: FunctionWriter) -> None:
    is_selected = f.program.parameter(ParameterKind.IS_SELECTED, name=tested.name)
    with f.block(f"if {is_selected} and not M[{at.STATUS}] and not {name}():"):
        f.write(f"M[{at.BROKEN}] = {f.program.spec.properties.index(tested)}")
        f.write(f"fail({status})")


def _write_admit_step(program: ProgramWriter) -> None:
    constraints = _write_properties(program, n.PropertyKind.CONSTRAINT)
    step_invariants = _write_properties(program, n.PropertyKind.STEP_INVARIANT)
    with program.function("admit_step", ["event"]) as f:
        f.write("begin_call()")
        for name, x in constraints.items():
            _write_test(name, x, at.DISABLED, f)
        return_on_failure(f)
        if step_invariants:
            f.write("swap_states()")
            for name, x in step_invariants.items():
                _write_test(name, x, at.VIOLATED, f)
            f.write("swap_states()")


def _write_judge_state(program: ProgramWriter, invariants: dict[str, n.Property]) -> None:
    """An invariant that reads neither the nodes nor the network, as one about outputs, seldom has
    new arguments. It is evaluated once for each combination of them."""
    with program.function("judge_state", []) as f:
        f.write("begin_call()")
        for i, (name, x) in enumerate(invariants.items()):
            reads = list_fields_read(x.body, program.spec)
            is_new = "1"
            if all(field in program.addresses for field in reads):
                base = f.let(f"M[{at.TOP}]")
                f.write(f"push({at.MARK + i})")
                for field in reads:
                    f.write(f"push(M[{program.addresses[field]}])")
                is_new = f"is_new({base}) or M[{at.JUDGES_AGAIN}]"
            with f.block(f"if {is_new}:"):
                _write_test(name, x, at.VIOLATED, f)


# ------------------------------------------------------------------------------------------ queries
def _write_query(program: ProgramWriter, sorts: dict[int, ir.Sort], watched: Sequence[str]) -> None:
    def field(name: str) -> str:
        return f"M[{program.addresses[name]}]" if name in program.addresses else "0"

    def as_payloads(values: str, sort: ir.Sort) -> str:
        descriptor = 0 if is_record(sort) else program.parameter(ParameterKind.DESCRIPTOR, sort)
        return f"as_payloads({values}, {descriptor})"

    with program.function("query", ["question", "node"]) as f:
        question, node = f.names["question"], f.names["node"]
        f.write("begin_call()")
        with f.block(f"if {question} == {at.OWN}:"):
            f.write(f"return list_own_steps({node})")
        for number, name in enumerate(watched, 1):
            with f.block(f"if {question} == {at.NEAR_MISS} and not {name}():"):
                f.write(f"return {number}")
        if at.TIMEOUT in sorts:
            with f.block(f"if {question} == {at.TIMEOUT}:"):
                timers = f"list_due_timers({field('timers')}, {field('waits')}, {node})"
                f.write(f"return {as_payloads(timers, sorts[at.TIMEOUT])}")
        if at.REQUEST in sorts:
            with f.block(f"if {question} == {at.REQUEST}:"):
                f.write(f"return {as_payloads(_list_requests(node, f), sorts[at.REQUEST])}")
        for asked, name in ((at.WAITS, "waits"), (at.DEADLINES, "deadlines")):
            with f.block(f"if {question} == {asked}:"):
                f.write(f"return list_countdowns({field(name)}, {node})")
        with f.block(f"if {question} == {at.HISTORY} and {node} == 0:"):
            fields = ", ".join(map(field, ("calls", "returns", "pending")))
            f.write(f"return summarise_history({fields})")


def _list_requests(node: str, f: FunctionWriter) -> str:
    """Return the result of ``requests(node)`` as a sequence. A node that has not started gets no
    request, and that method may fail for it."""
    spec = f.program.spec
    requests = spec.function("requests")
    ((_, requester),) = requests.parameters
    assert requests.result is not None
    if started := next((x for x in spec.functions if x.name == "_has_started"), None):
        asked = _read_node(node, started.parameters[0][1], "return 0", f)
        with f.block(f"if not {f.program.helper(started.name)}({asked}):"):
            f.write("return 0")
    with f.binding("", f.let(_read_node(node, requester, "return 0", f))):
        listed = lower(n.Call(requests.name, (n.Var("", requester),), requests.result), f)
    return f"members_of({listed})" if is_mask(requests.result) else listed
