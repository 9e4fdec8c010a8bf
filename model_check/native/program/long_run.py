"""The program that judges claims about the long run.

Fairness asks which action a step is of, and with which arguments; a claim is made for each choice
of its parameters. Both travel in *ghost* fields, whose bits are 0 in every stored state. So actions
and claims are compiled as any others, and the ghosts of a successor are the label of its step.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ...backends.codec import Value
from ...backends.interpret import Interpreter
from ...explore.fairness import Demand
from ...explore.system import LongRun, Transition
from ...ir import nodes as n
from ...ir.sorts import BOOL, INT
from ...passes.close import close
from ..lower.bounds import Bounds
from ..lower.layout import Layout
from ..lower.lower import Lowering
from ..lower.write import Program, Written
from .cycles import CYCLES, ROWS, Node, Tally

__all__ = ["LongRunProgram"]

ACTION = "ghost action"
"""The number of the action from 1, or 0 if no assumption speaks of it."""
LABELS = 1 << 12
"""Room for different labels at first."""

Ghosts = Mapping[str, n.Parameter]


class LongRunProgram:
    """For the claims of these ``names``. **Errors** Unsupported."""

    def __init__(
        self, system: Interpreter, bounds: Bounds, names: Sequence[str], demands: Sequence[Demand]
    ) -> None:
        spec = close(system.inlined)
        claims = [p for p in spec.properties if p.name in names]
        self.names = [p.name for p in claims]
        self._actions = spec.actions
        self._ghosts = {p.name: _ghosts(p.parameters) for p in claims}
        actions = list(spec.actions)
        for i, a in enumerate(spec.actions):
            if places := [d.places[a.name] for d in demands if a.name in d.places]:
                told = sorted({k for some in places for k in some})
                self._ghosts[a.name] = _ghosts(a.parameters[k] for k in told)
                actions[i] = _labelled(a, i + 1, self._ghosts[a.name])
        sorts = {x: p.sort for some in self._ghosts.values() for x, p in some.items()}
        more = [n.FieldDecl(x, sort) for x, sort in {ACTION: INT, **sorts}.items()]
        spec = replace(spec, fields=(*spec.fields, *more), actions=tuple(actions))
        bounds.admit(ACTION, len(actions))
        for f in more:
            if f.sort == INT and f.name != ACTION:
                bounds.admit(f.name, 63)
        self.layout = layout = Layout(spec, system.codec, bounds)
        self.labels = LABELS * bounds.length("labels") ** 4

        out = Program(bounds)
        lowering = Lowering(spec, layout, out)
        acts = [lowering.action(i) for i in range(len(actions))]
        lines = ["def successors(st, s, out, o, tmp):"]
        for act in acts:
            lines += ["    if o >= 0:", f"        o = {act.name}(st, s, out, o, tmp)"]
        lines += ["    return o", "def within(st, s, tmp):", "    r = 1"]
        for i, p in enumerate(spec.of_kind(n.PropertyKind.CONSTRAINT)):
            asked = _call(lowering.property(f"within_{i}", p.value))
            lines += ["    if r == 1:", f"        r = {asked}"]
        lines += ["    return r", "def truth(claim, st, s, tmp):"]
        for i, p in enumerate(claims):
            asked = _call(lowering.property(f"truth_{i}", _truth(p, self._ghosts[p.name])))
            lines += [f"    if claim == {i}:", f"        return {asked}"]
        lines += ["    return -1", *_detaching(layout, more)]
        constants = {
            "W": layout.words,
            "LABEL": out.scratch(layout.words),
            "STEPS": out.scratch(layout.words * sum(a.successors for a in acts)),
            "MORE_LABELS": -2 - bounds.number("room", "labels"),
            "ROWS": ROWS,
            **{x.name: x.value for x in Node},
            **{x.name: x.value for x in Tally},
        }
        head = [f"{name} = {value}" for name, value in constants.items()]
        self.text = "\n".join([*head, out.text(), *lines, CYCLES])
        self.scratch = out.scratch_words

    def step_of(self, label: Iterable[int]) -> Transition:
        """A step with this label, as far as fairness looks at it."""
        values: dict[str, Value] = dict(
            zip(self.layout.fields, self.layout.unpack(label), strict=True)
        )
        action = self._actions[values[ACTION] - 1]
        told = {p.name: values[x] for x, p in self._ghosts[action.name].items()}
        return Transition(action.name, tuple(told.get(p.name) for p in action.parameters), ())

    def choice(self, claim: LongRun) -> bytes:
        """The words that tell a claim its parameters."""
        pairs = zip(self._ghosts[claim.name], claim.arguments, strict=True)
        return self.layout.packed({ACTION: [0], **{name: [x] for name, x in pairs}})


def _ghosts(parameters: Iterable[n.Parameter]) -> Ghosts:
    """A field for each; actions and claims share them where they can."""
    return {f"ghost {i} {p.sort}": p for i, p in enumerate(parameters)}


def _labelled(a: n.Action, number: int, ghosts: Ghosts) -> n.Action:
    noted = [n.Assign(x, n.Var(p.name, p.sort), span=a.span) for x, p in ghosts.items()]
    return replace(a, body=(*a.body, *noted, n.Assign(ACTION, n.Literal(number, INT), span=a.span)))


def _truth(p: n.Property, ghosts: Ghosts) -> n.Expr:
    def either(test: n.Expr, then: int, orelse: int) -> n.Expr:
        return n.If(test, n.Literal(then, INT), n.Literal(orelse, INT), INT)

    made = either(p.value, 3, 1)
    if p.kind is n.PropertyKind.LEADS_TO:
        pair = n.Var("pair!", p.result)
        both = n.Add(either(n.Item(pair, 0, BOOL), 1, 0), either(n.Item(pair, 1, BOOL), 2, 0))
        made = n.Bind(pair.name, p.value, both, INT)
    for name, x in ghosts.items():
        made = n.Bind(x.name, n.Field(name, x.sort), made, INT)
    return made


def _call(f: Written) -> str:
    return f"{f.name}(st, s, tmp)" if f.constant is None else str(f.constant)


def _detaching(layout: Layout, ghosts: Iterable[n.FieldDecl]) -> list[str]:
    """``detach(tmp, o)``: move the ghosts of a successor to LABEL."""
    masks: dict[int, int] = {}
    for p in (p for f in ghosts for p in layout.places[f.name]):
        masks[p.word] = masks.get(p.word, 0) | (1 << p.lane.width) - 1 << p.offset
    lines = ["def detach(tmp, o):"]
    for k, mask in masks.items():
        lines.append(f"    sto(tmp, LABEL + {k}, ld(tmp, o + {k}) & {mask})")
        lines.append(f"    sto(tmp, o + {k}, ld(tmp, o + {k}) & {~mask})")
    return [*lines, "    return 0"]
