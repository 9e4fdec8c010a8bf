"""Lower an action to loops over its choices, and stores into a copy of the state."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack

from ....ir import nodes as n
from ....ir import sorts as s
from ....ir import walk
from .expressions import LookupWriter

__all__ = ["ActionWriter"]

STEPS = "steps of an action"
"""The bound on the successors of one state by one action. Each unit of it doubles them."""


class ActionWriter(LookupWriter):
    """Writes the body of ``act_k(st, s, out, o, tmp)``."""

    def write_action(self, action: n.Action) -> int:
        """Return the most successors that it writes."""
        bounds, words = self.program.bounds, self.layout.words
        most = 64 << bounds.capacity(STEPS)
        end = self.local(f"o + {(most - 1) * words}")
        unbound = {p.name: p.sort for p in action.parameters if not p.drawn}
        is_copied = False
        with ExitStack() as loops:
            once = self.local(1)
            loops.enter_context(self.indented_block(f"while {once}:"))
            self.add_line(f"{once} = 0")
            for i, x in enumerate(action.body):
                mentioned = walk.variable_names((x,)).union(walk.bound_names((x,)))
                for name in [name for name in unbound if name in mentioned]:
                    self.env[name] = loops.enter_context(self.loop(_all_of(unbound.pop(name))))
                    is_copied = False
                if isinstance(x, n.Choose):
                    self.env[x.name] = loops.enter_context(self.loop(_choices(x), distinct=True))
                    is_copied = False
                    continue
                if not is_copied and walk.fields_written((x,)):
                    is_last = not any(isinstance(y, n.Choose) for y in action.body[i:])
                    self._copy_state(to_output=is_last and not unbound)
                    is_copied = True
                for name in _assigned_locals(x):  # the next choice needs their old values
                    self.env[name] = self.local(self.env.get(name, 0))
                self._write_statement(x, ["continue"])
            for sort in unbound.values():
                loops.enter_context(self.loop(_all_of(sort)))
            if self.state != ("out", "o"):
                self._copy_state(to_output=True)
            self.write_if(f"o == {end}", f"return {-2 - bounds.id_of_bound('room', STEPS)}")
            self.add_line(f"o += {words}")
        self.add_line("return o")
        return most

    def _copy_state(self, *, to_output: bool) -> None:
        words, old = self.layout.words, self.state
        self.state = (
            ("out", "o") if to_output else ("tmp", str(self.program.allocate_scratch(words)))
        )
        self.add_line(f"copy_state({', '.join((*old, *self.state))})")

    def _write_statement(self, x: n.Stmt, disable: Sequence[str]) -> None:
        """``disable`` has the lines that follow a false guard."""
        self.span = x.span
        match x:
            case n.Require():
                self.write_if(f"{self.lower(x.condition)} == 0", *disable)
            case n.Let():
                self.add_line(f"{self.env[x.name]} = {self.lower(x.value)}")
            case n.Assign():
                self._write_assignment(n.Field(x.field, self.layout.fields[x.field].sort), x.value)
            case n.Branch():
                test = self.local(self.lower(x.test))
                if (flag := self.program.branch_flags.get(id(x))) is not None:
                    self.add_line(f"sto(tmp, {flag} + {test}, 1)")
                for outcome, block in ((1, x.then), (0, x.orelse)):
                    with self.indented_block(f"if {test} == {outcome}:"):
                        for y in block:
                            self._write_statement(y, disable)
            case _:
                assert isinstance(x, n.Loop)
                failed = self.local(0)
                with self.loop(x.domain) as element, self.binding(x.name, self.local(element)):
                    for y in x.body:
                        self._write_statement(y, [f"{failed} = 1", "break"])
                if any(walk.guard_statements_in(x.body)):
                    self.write_if(failed, *disable)

    def _write_assignment(self, field: n.Field, e: n.Expr) -> None:
        if not self.is_whole_map(field):
            self.add_line(f"sto32({self.slot(field)}, {self.lower(e)})")
        elif isinstance(e, n.MapPut) and e.of == field:
            slot = self.slot(field, self.lower_key(field, e.key))
            self.add_line(f"sto32({slot}, {self.lower(e.value)})")
        else:
            whole, i = self.lower(e), self.local(0)
            with self.indented_block(f"while {i} < {len(self.slots.places[field.name])}:"):
                self.add_line(f"sto32({self.slot(field, i)}, {self.lower_item(whole, i)})")
                self.add_line(f"{i} += 1")


def _assigned_locals(x: n.Stmt) -> dict[str, None]:
    return dict.fromkeys(y.name for y in walk.statements_in((x,)) if isinstance(y, n.Let))


def _all_of(sort: s.Sort) -> n.Expr:
    return n.WholeSort(sort, s.SetSort(sort))


def _choices(x: n.Choose) -> n.Expr:
    """Return the elements of a choice's domain that have the sort of its parameter."""
    assert isinstance(x.domain.sort, s.SetSort | s.BagSort | s.SeqSort | s.SubsetSort)
    element, wanted = n.Var("choice!", x.domain.sort.of), s.record_alternatives(x.sort)
    if not set(s.record_alternatives(element.sort)) - set(wanted):
        return x.domain
    fits = n.Or(tuple(n.IsRecord(element, record) for record in wanted))
    domain = n.Var("choices!", x.domain.sort)
    each, sort = n.Generator(element.name, element.sort, domain, fits), s.SetSort(element.sort)
    return n.LetIn(domain.name, x.domain, n.Fold(n.FoldOp.SET, element, (each,), sort), sort)
