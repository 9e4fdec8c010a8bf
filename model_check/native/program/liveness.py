"""Generate the program that builds the state graph and checks liveness properties on it.

Fairness needs the action and the arguments of each step, and a property is checked for each choice
of its parameters. Both are held in *ghost* fields, whose bits are 0 in every stored state. So
actions and properties are compiled as usual, and the ghost fields of a successor label its step.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ...backends.codec import Value
from ...backends.interpret import Interpreter
from ...explore.fairness import FairnessAssumption
from ...explore.system import LivenessInstance, Transition
from ...ir import nodes as n
from ...ir.sorts import BOOL, INT
from ...passes.lift_fields_to_parameters import lift_fields_to_parameters
from ..kernels import read_kernel_sources
from ..lower.adaptive_bounds import Bounds
from ..lower.code_writer import GeneratedFunction, ProgramWriter
from ..lower.layout import Layout
from ..lower.lowering import Lowering
from ..lower.outlining import split_long_functions
from ..machine.interface import FINDING, ROWS, GraphCounter, Node

__all__ = ["LivenessProgram"]

ACTION = "ghost action"
"""The ghost field for the action's number from 1, or 0 if no fairness assumption mentions it."""
LABELS = 1 << 12
"""The initial capacity for distinct labels."""

Ghosts = Mapping[str, n.Parameter]


class LivenessProgram:
    """The program for the liveness properties with these ``names``. **Errors** Unsupported."""

    def __init__(
        self,
        system: Interpreter,
        bounds: Bounds,
        names: Sequence[str],
        demands: Sequence[FairnessAssumption],
    ) -> None:
        spec = lift_fields_to_parameters(system.inlined_spec)
        properties = [p for p in spec.properties if p.name in names]
        self.names = [p.name for p in properties]
        self._actions = spec.actions
        self._ghost_fields = {p.name: _ghost_fields(p.parameters) for p in properties}
        actions = list(spec.actions)
        for i, a in enumerate(spec.actions):
            if places := [d.places[a.name] for d in demands if a.name in d.places]:
                kept = sorted({k for some in places for k in some})
                self._ghost_fields[a.name] = _ghost_fields(a.parameters[k] for k in kept)
                actions[i] = _add_step_label_assignments(a, i + 1, self._ghost_fields[a.name])
        sorts = {x: p.sort for some in self._ghost_fields.values() for x, p in some.items()}
        more = [n.FieldDecl(x, sort) for x, sort in {ACTION: INT, **sorts}.items()]
        spec = replace(spec, fields=(*spec.fields, *more), actions=tuple(actions))
        bounds.widen_to_include_int(ACTION, len(actions))
        for f in more:
            if f.sort == INT and f.name != ACTION:
                bounds.widen_to_include_int(f.name, 63)
        self.layout = layout = Layout(spec, system.codec, bounds)
        self.labels = LABELS * bounds.capacity("labels") ** 4

        out = ProgramWriter(bounds)
        lowering = Lowering(spec, layout, out)
        acts = [lowering.generate_action(i) for i in range(len(actions))]
        lines = ["def successors(st, s, out, o, tmp):"]
        for act in acts:
            lines += ["    if o >= 0:", f"        o = {act.name}(st, s, out, o, tmp)"]
        lines += ["    return o", "def within_constraint(st, s, tmp):", "    r = 1"]
        for i, p in enumerate(spec.properties_of_kind(n.PropertyKind.CONSTRAINT)):
            asked = _predicate_call_or_constant_text(
                lowering.generate_state_predicate(f"within_{i}", p.value)
            )
            lines += ["    if r == 1:", f"        r = {asked}"]
        lines += ["    return r", "def evaluate_property(claim, st, s, tmp):"]
        for i, p in enumerate(properties):
            asked = _predicate_call_or_constant_text(
                lowering.generate_state_predicate(
                    f"truth_{i}", _premise_and_conclusion_bits(p, self._ghost_fields[p.name])
                )
            )
            lines += [f"    if claim == {i}:", f"        return {asked}"]
        lines += ["    return -1", *_generate_label_extraction(layout, more)]
        split_long_functions(out)
        constants = {
            "W": layout.words,
            "LABEL": out.allocate_scratch(layout.words),
            "STEPS": out.allocate_scratch(layout.words * sum(a.successors for a in acts)),
            "MORE_LABELS": -2 - bounds.id_of_bound("room", "labels"),
            "ROWS": ROWS,
            **{x.name: x.value for x in Node},
            **{x.name: x.value for x in GraphCounter},
        }
        head = [f"{name} = {value}" for name, value in constants.items()]
        kernels = (x for name, x in read_kernel_sources("cycles").items() if name not in FINDING)
        self.text = "\n".join([*head, out.text(), *lines, *kernels, ""])
        self.scratch = out.scratch_words

    def transition_for_label(self, label: Iterable[int]) -> Transition:
        """Return a step with this label. Only the parts that fairness depends on are filled in."""
        values: dict[str, Value] = dict(
            zip(self.layout.fields, self.layout.words_to_state(label), strict=True)
        )
        action = self._actions[values[ACTION] - 1]
        kept = {p.name: values[x] for x, p in self._ghost_fields[action.name].items()}
        return Transition(action.name, tuple(kept.get(p.name) for p in action.parameters), ())

    def encode_property_arguments(self, claim: LivenessInstance) -> bytes:
        """Return the state words that pass its arguments to a property."""
        pairs = zip(self._ghost_fields[claim.name], claim.arguments, strict=True)
        return self.layout.state_batch_to_words({ACTION: [0], **{name: [x] for name, x in pairs}})


def _ghost_fields(parameters: Iterable[n.Parameter]) -> Ghosts:
    """Return a ghost field for each parameter. Actions and properties share them where possible."""
    return {f"ghost {i} {p.sort}": p for i, p in enumerate(parameters)}


def _add_step_label_assignments(a: n.Action, number: int, ghosts: Ghosts) -> n.Action:
    noted = [n.Assign(x, n.Var(p.name, p.sort), span=a.span) for x, p in ghosts.items()]
    return replace(a, body=(*a.body, *noted, n.Assign(ACTION, n.Literal(number, INT), span=a.span)))


def _premise_and_conclusion_bits(p: n.Property, ghosts: Ghosts) -> n.Expr:
    """Return an expression that is 1 where the premise holds, plus 2 where the conclusion does."""

    def choose_int(test: n.Expr, then: int, orelse: int) -> n.Expr:
        return n.If(test, n.Literal(then, INT), n.Literal(orelse, INT), INT)

    made = choose_int(p.value, 3, 1)
    if p.kind is n.PropertyKind.LEADS_TO:
        pair = n.Var("pair!", p.result)
        both = n.Add(
            choose_int(n.TupleItem(pair, 0, BOOL), 1, 0),
            choose_int(n.TupleItem(pair, 1, BOOL), 2, 0),
        )
        made = n.LetIn(pair.name, p.value, both, INT)
    for name, x in ghosts.items():
        made = n.LetIn(x.name, n.Field(name, x.sort), made, INT)
    return made


def _predicate_call_or_constant_text(f: GeneratedFunction) -> str:
    return f"{f.name}(st, s, tmp)" if f.constant is None else str(f.constant)


def _generate_label_extraction(layout: Layout, ghosts: Iterable[n.FieldDecl]) -> list[str]:
    """Return ``detach_label(tmp, o)``, which moves the ghost fields of a successor to LABEL."""
    masks: dict[int, int] = {}
    for p in (p for f in ghosts for p in layout.places[f.name]):
        masks[p.word] = masks.get(p.word, 0) | (1 << p.lane.width) - 1 << p.offset
    lines = ["def detach_label(tmp, o):"]
    for k, mask in masks.items():
        lines.append(f"    sto(tmp, LABEL + {k}, ld(tmp, o + {k}) & {mask})")
        lines.append(f"    sto(tmp, o + {k}, ld(tmp, o + {k}) & {~mask})")
    return [*lines, "    return 0"]
