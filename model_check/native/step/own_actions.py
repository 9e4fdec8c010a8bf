"""Lower the actions that are no part of the cluster model, such as a hand-written fault.

The search knows nothing of their parameters, so the program lists the steps that it may try. A step
is the interned sequence ``number of the action, argument, ...``.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack
from itertools import takewhile

from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from . import layout as at
from .expressions import each_element, lower, refuse
from .statements import lower_block
from .writer import FunctionWriter, ProgramWriter, is_record, list_fields_read

__all__ = ["write_own_actions"]


def write_own_actions(program: ProgramWriter, actions: Sequence[n.Action]) -> None:
    """Write ``take_own_step(step)``, and ``list_own_steps(number)`` for one action. A step may
    be taken only in a state for which it has been listed."""
    for i, action in enumerate(actions):
        with program.function(f"take_own_{i}", [x.name for x in action.parameters]) as f:
            lower_block([x for x in action.body if not isinstance(x, n.Choose)], f)
        with program.function(f"list_own_{i}", []) as f:
            _list_steps(i, action, f)
    with program.function("take_own_step", ["step"]) as f:
        step = f.names["step"]
        for i, action in enumerate(actions):
            arguments = (f"M[{step} + {2 + j}]" for j in range(len(action.parameters)))
            with f.block(f"if M[{step} + 1] == {i}:"):
                f.write(f"return take_own_{i}({', '.join(arguments)})")
    with program.function("list_own_steps", ["number"]) as f:
        for i in range(len(actions)):
            with f.block(f"if {f.names['number']} == {i}:"):
                f.write(f"return list_own_{i}()")


def _is_pure(s: n.Stmt) -> bool:
    """Whether a statement only tests or computes, and has guards only at its top level."""
    inner = [*walk.statements_in([s])][1:]
    is_plain = all(isinstance(x, n.Let | n.Branch | n.Loop) for x in inner)
    return is_plain and isinstance(s, n.Require | n.Choose | n.Let | n.Branch | n.Loop)


def _list_steps(number: int, action: n.Action, f: FunctionWriter) -> None:
    """List the arguments that pass the guards before the action's first effect. The loop over a
    parameter opens just before the first statement that needs it."""
    guards = [*takewhile(_is_pure, action.body)]
    if late := [x for x in action.body[len(guards) :] if isinstance(x, n.Choose)]:
        raise refuse("a parameter that is chosen after an effect", late[0])
    unbound = {x.name: x.sort for x in action.parameters if not x.drawn}
    kept = f"M[{at.LISTED + number}]"
    if is_constant := number < at.MOST_KEPT_LISTS and not list_fields_read(guards, f.program.spec):
        with f.block(f"if {kept}:"):
            f.write(f"return {kept}")
    chosen, base = dict[str, str](), f.let(f"M[{at.TOP}]")
    with ExitStack() as blocks:

        def bind(name: str, sort: ir.Sort, domain: n.Expr) -> None:
            chosen[name] = word = blocks.enter_context(each_element(domain, "1", f))
            if test := _test_of_sort(word, domain, sort, f):
                blocks.enter_context(f.block(f"if {test}:"))
            f.write(f"{f.local(name)} = {word}")

        for s in (*guards, None):
            for name in [x for x in unbound if s is None or _mentions(s, x)]:
                sort = unbound.pop(name)
                bind(name, sort, n.WholeSort(sort, ir.SeqSort(sort)))
            if isinstance(s, n.Choose):
                bind(s.name, s.sort, s.domain)
            elif isinstance(s, n.Require):
                blocks.enter_context(f.block(f"if {lower(s.condition, f)}:"))
            elif s is not None:
                lower_block([s], f)
        step = f.let(f"M[{at.TOP}]")
        for word in (number, *(chosen[x.name] for x in action.parameters)):
            f.write(f"push({word})")
        f.write(f"push(intern({step}))")
    steps = f.let(f"intern({base})")
    if is_constant:
        f.write(f"{kept} = {steps}")
    f.write(f"return {steps}")


def _mentions(s: n.Stmt, name: str) -> bool:
    assigned = (x.name for x in walk.statements_in([s]) if isinstance(x, n.Let))
    return name in walk.variable_names([s]) or name in assigned


def _test_of_sort(word: str, domain: n.Expr, sort: ir.Sort, f: FunctionWriter) -> str:
    """A domain may have elements of a wider sort than the parameter. Return what excludes them."""
    wider = getattr(domain.sort, "of", sort)
    is_optional = isinstance(sort, ir.OptionSort)
    inner = sort.of if isinstance(sort, ir.OptionSort) else sort
    tests = [f"{word} != {at.NONE}"] if isinstance(wider, ir.OptionSort) else []
    if wider != sort and is_record(inner):
        tags = "".join(f"{f.program.tags[x]}, " for x in ir.record_alternatives(inner))
        tests.append(f"M[{word} + 1] in ({tags})")
    test = " and ".join(tests)
    return f"{word} == {at.NONE} or {test}" if is_optional and test else test
