"""Emit the generated module: constant tables, and a function for each part of a specification."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BagSort
from ..cells import Cells
from ..codec import Codec
from .function import Fail, Function, python
from .statements import statement, steps
from .tables import Routine, Tables

__all__ = ["Emitted", "Routine", "emit"]


@dataclass
class Emitted:
    """The generated module, and the function for each part of the specification.

    ``shown`` returns the source tidied for display. ``guards`` lists, for each action, the Require
    and Choose statements that ``counters`` count. ``looping`` are the helpers that iterate over a
    collection.
    """

    text: str
    shown: Callable[[], str]
    initial: Routine
    actions: list[Routine]
    successors: Routine
    properties: dict[str, Routine]
    premises: dict[str, Routine]
    images: dict[str, Routine]
    counters: dict[str, Routine]
    guards: dict[str, tuple[n.Require | n.Choose, ...]]
    looping: list[Routine]
    helpers: dict[str, Routine]


def emit(
    spec: n.Spec,
    codec: Codec,
    cells: Cells,
    premises: dict[str, n.Expr],
    abstract: dict[str, Cells],
    *,
    counting: bool = False,
) -> Emitted:
    """Generate the Python source of a specification in one universe.

    **In** ``spec`` after :func:`~..passes.inline_effects.inline_effects`. ``premises`` gives the
    premise of each invariant that has one, and ``abstract`` the state layout of each refinement's
    abstract protocol. Guard counters are emitted only with ``counting``.
    """
    module = Module(spec, codec, cells)
    initial = module.initial()
    steps = [module.action(a) for a in spec.actions]
    successors = module.successors(steps)
    return Emitted(
        initial=initial,
        actions=steps,
        successors=successors,
        properties={p.name: module.property(p) for p in spec.properties},
        premises={name: module.premise(name, e) for name, e in premises.items()},
        images={r.name: module.image(r, abstract[r.name]) for r in spec.refinements},
        counters={a.name: module.counter(a) for a in spec.actions if counting},
        guards={a.name: tuple(walk.conditions_of(a.body)) for a in spec.actions},
        looping=[r for name, r in module.helpers.items() if _loops(spec.function(name))],
        helpers=module.helpers,
        text=module.text(),
        shown=partial(module.text, tidied=True),
    )


def _mentions(text: str, name: str) -> bool:
    return any(not after[:1].isalnum() for after in text.split(name)[1:])


def _loops(f: n.Function) -> bool:
    return any(isinstance(e, n.Fold) for e in walk.everything_in(f.body))


class Module(Tables):
    """Emits the functions of one specification."""

    unguarded = False  # whether helpers also run on values that guards exclude

    def helper(self, name: str) -> Routine:
        """Return the generated function of a helper, emitting it on first use."""
        if name not in self.helpers:
            function = self.spec.function(name)
            made = Function(self, unguarded=self.unguarded)
            parameters = [made.bound(x) for x, _ in function.parameters]
            made.comment_declaration(function)
            for s in function.body:
                statement(s, made)
            self.helpers[name] = self.finish(made, self.functions[name], parameters)
        return self.helpers[name]

    def property(self, p: n.Property) -> Routine:
        made = Function(self)
        made.comment_declaration(p)
        parameters = [made.bound(x.name) for x in p.parameters]
        for s in p.body:
            statement(s, made)
        return self.finish(made, self.properties[p.name], parameters)

    def premise(self, name: str, e: n.Expr) -> Routine:
        made = Function(self)
        made.write(f"# whether {name} says anything of the state")
        statement(n.Return(e, span=e.span), made)
        return self.finish(made, self.name(f"{name}_premise"), [])

    def finish(self, made: Function, name: str, parameters: Sequence[str]) -> Routine:
        """Emit a function's signature, now that its body has determined which cells it reads."""
        before = [c for c in self.cells.all if c.number in made.read]
        after = [c for c in self.cells.all if c.number in made.read_after]
        arguments = [*parameters, *(made.before[c.number].name for c in before)]
        arguments += [made.after[c.number] for c in after]
        self.blocks.append([f"def {name}({', '.join(arguments)}):", *made.lines])
        return Routine(name, tuple(c.number for c in before), tuple(c.number for c in after))

    def initial(self) -> Routine:
        made = Function(self, blank=True, fail=Fail(("return out",), leaves=True))
        made.comment_declaration(self.spec.init)
        made.write("out = []")
        steps(self.spec.init, made, lambda: made.write(f"out.append({made.state()})"))
        made.write("return out")
        self.blocks.append(["def initial():", *made.lines])
        return Routine("initial")

    def action(self, a: n.Action) -> Routine:
        name = self.actions[a.name]
        made = Function(self)
        made.comment_declaration(a)
        made.write(f"({', '.join(made.before[c.number].name for c in self.cells.all)},) = state")
        chosen = {p.name: made.bound(p.name) for p in a.parameters}

        written: set[int] = set()

        def reached() -> None:
            arguments = "".join(f"{chosen[p.name]}, " for p in a.parameters)
            written.update(c for c, slot in made.now.items() if slot != made.before[c])
            target = made.state() if walk.fields_written(a.body) else "state"
            made.write(f"out.append(({a.name!r}, ({arguments}), {target}))")

        steps(a, made, reached)
        self.blocks.append([f"def {name}(state, out):", *made.lines])
        # `read` also has cells that are only passed on unchanged, so search the source instead.
        apart = ("#", "out.append((")
        _, *lines = (x for x in made.lines if not x.lstrip().startswith(apart))
        text = " ".join(lines)
        read = {c for c in made.read if _mentions(text, made.before[c].name)}
        return Routine(name, tuple(sorted(written | read)))

    def counter(self, a: n.Action) -> Routine:
        """Emit a copy of an action that counts how often each guard is evaluated and holds."""
        name = self.name(f"count_{a.name}")
        made = Function(self, counting=True)
        made.write(f"({', '.join(made.before[c.number].name for c in self.cells.all)},) = state")
        for p in a.parameters:
            made.bound(p.name)
        steps(a, made, lambda: made.write("pass"))
        self.blocks.append([f"def {name}(state, asked, held):", *made.lines])
        return Routine(name)

    def successors(self, steps: list[Routine]) -> Routine:
        body = ["out = []", *(f"{r.name}(state, out)" for r in steps)]
        body.append("return transitions(out)")
        self.blocks.append(["def successors(state):", *(f"    {line}" for line in body)])
        return Routine("successors")

    def image(self, r: n.Refinement, abstract: Cells) -> Routine:
        """Emit the refinement mapping from a state to the cells of the abstract state."""
        made = Function(self)
        made.comment_declaration(r)
        for let in r.bindings:
            statement(let, made)
        values: list[str] = []
        mapping = dict(r.mapping)
        for f in r.abstract.fields:
            value = made.named(python(mapping[f.name], made), "value")
            for cell in abstract.of_field[f.name]:
                bag = isinstance(f.sort, BagSort)
                values.append(value if cell.record is None else made.part(value, cell, bag))
        made.write(f"return ({', '.join(values)},)")
        return self.finish(made, self.images[r.name], [])
