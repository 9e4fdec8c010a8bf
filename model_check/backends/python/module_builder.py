"""Emit the generated module: constant tables, and a function for each part of a specification."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BagSort
from ..codec import Codec
from ..state_layout import StateLayout
from .function_builder import FunctionBuilder, GuardFailureCode, emit_expression
from .source_text import format_tuple
from .statements import emit_action_body, emit_statement
from .tables import GeneratedFunction, ModuleSourceAndConstants

__all__ = ["GeneratedFunction", "GeneratedModule", "emit_module"]


@dataclass
class GeneratedModule:
    """The generated module, and the function for each part of the specification.

    ``shown`` returns the source tidied for display. ``guards`` lists, for each action, the Require
    and Choose statements that ``counters`` count. ``looping`` are the helpers that iterate over a
    collection.
    """

    text: str
    shown: Callable[[], str]
    initial: GeneratedFunction
    actions: list[GeneratedFunction]
    successors: GeneratedFunction
    properties: dict[str, GeneratedFunction]
    premises: dict[str, GeneratedFunction]
    images: dict[str, GeneratedFunction]
    counters: dict[str, GeneratedFunction]
    guards: dict[str, tuple[n.Require | n.Choose, ...]]
    looping: list[GeneratedFunction]
    helpers: dict[str, GeneratedFunction]


def emit_module(
    spec: n.Spec,
    codec: Codec,
    cells: StateLayout,
    premises: dict[str, n.Expr],
    abstract: dict[str, StateLayout],
    *,
    counting: bool = False,
) -> GeneratedModule:
    """Generate the Python source of a specification in one universe.

    **In** ``spec`` after :func:`~...passes.inline_effects.inline_effects`. ``premises`` gives the
    premise of each invariant that has one, and ``abstract`` the state layout of each refinement's
    abstract protocol. Guard counters are emitted only with ``counting``.
    """
    module = ModuleBuilder(spec, codec, cells)
    initial = module.emit_initial_states_function()
    steps = [module.emit_action(a) for a in spec.actions]
    successors = module.emit_successors(steps)
    return GeneratedModule(
        initial=initial,
        actions=steps,
        successors=successors,
        properties={p.name: module.emit_property(p) for p in spec.properties},
        premises={name: module.emit_invariant_premise(name, e) for name, e in premises.items()},
        images={
            r.name: module.emit_refinement_mapping(r, abstract[r.name]) for r in spec.refinements
        },
        counters={a.name: module.emit_guard_counting_action(a) for a in spec.actions if counting},
        guards={a.name: tuple(walk.guard_statements_in(a.body)) for a in spec.actions},
        looping=[
            r for name, r in module.helpers.items() if _has_comprehension(spec.function(name))
        ],
        helpers=module.helpers,
        text=module.source_text(),
        shown=partial(module.source_text, tidied=True),
    )


def _mentions_name(text: str, name: str) -> bool:
    return any(not after[:1].isalnum() for after in text.split(name)[1:])


def _has_comprehension(f: n.Function) -> bool:
    return any(isinstance(e, n.Fold) for e in walk.subexpressions(f.body))


class ModuleBuilder(ModuleSourceAndConstants):
    """Emits the functions of one specification."""

    unguarded = False  # whether helpers also run on values that guards exclude

    def emit_helper(self, name: str) -> GeneratedFunction:
        """Return the generated function of a helper, emitting it on first use."""
        if name not in self.helpers:
            function = self.spec.function(name)
            builder = FunctionBuilder(self, unguarded=self.unguarded)
            parameters = [builder.allocate_local_name(x) for x, _ in function.parameters]
            builder.emit_declaration_comment(function)
            for s in function.body:
                emit_statement(s, builder)
            self.helpers[name] = self.add_function_with_signature(
                builder, self.functions[name], parameters
            )
        return self.helpers[name]

    def emit_property(self, p: n.Property) -> GeneratedFunction:
        builder = FunctionBuilder(self)
        builder.emit_declaration_comment(p)
        parameters = [builder.allocate_local_name(x.name) for x in p.parameters]
        for s in p.body:
            emit_statement(s, builder)
        return self.add_function_with_signature(builder, self.properties[p.name], parameters)

    def emit_invariant_premise(self, name: str, e: n.Expr) -> GeneratedFunction:
        builder = FunctionBuilder(self)
        builder.write_line(f"# whether {name} says anything of the state")
        emit_statement(n.Return(e, span=e.span), builder)
        return self.add_function_with_signature(
            builder, self.fresh_global_name(f"{name}_premise"), []
        )

    def add_function_with_signature(
        self, builder: FunctionBuilder, name: str, parameters: Sequence[str]
    ) -> GeneratedFunction:
        """Emit a function's signature, now that its body has determined which cells it reads."""
        before = [c for c in self.cells.all_cells if c.number in builder.read]
        after = [c for c in self.cells.all_cells if c.number in builder.read_after]
        arguments = [*parameters, *(builder.before[c.number].name for c in before)]
        arguments += [builder.after[c.number] for c in after]
        self.blocks.append([f"def {name}({', '.join(arguments)}):", *builder.lines])
        return GeneratedFunction(
            name, tuple(c.number for c in before), tuple(c.number for c in after)
        )

    def emit_initial_states_function(self) -> GeneratedFunction:
        builder = FunctionBuilder(
            self, blank=True, fail=GuardFailureCode(("return out",), leaves=True)
        )
        builder.emit_declaration_comment(self.spec.init)
        builder.write_line("out = []")
        emit_action_body(
            self.spec.init,
            builder,
            lambda: builder.write_line(f"out.append({builder.emit_state_tuple()})"),
        )
        builder.write_line("return out")
        self.blocks.append(["def initial():", *builder.lines])
        return GeneratedFunction("initial")

    def emit_action(self, a: n.Action) -> GeneratedFunction:
        name = self.actions[a.name]
        builder = FunctionBuilder(self)
        builder.emit_declaration_comment(a)
        cells = [builder.before[c.number].name for c in self.cells.all_cells]
        builder.write_line(f"{format_tuple(cells)} = state")
        chosen = {p.name: builder.allocate_local_name(p.name) for p in a.parameters}

        written: set[int] = set()

        def emit_successor() -> None:
            arguments = "".join(f"{chosen[p.name]}, " for p in a.parameters)
            written.update(c for c, slot in builder.now.items() if slot != builder.before[c])
            target = builder.emit_state_tuple() if walk.fields_written(a.body) else "state"
            builder.write_line(f"out.append(({a.name!r}, ({arguments}), {target}))")

        emit_action_body(a, builder, emit_successor)
        self.blocks.append([f"def {name}(state, out):", *builder.lines])
        # `read` also has cells that are only passed on unchanged, so search the source instead.
        apart = ("#", "out.append((")
        _, *lines = (x for x in builder.lines if not x.lstrip().startswith(apart))
        text = " ".join(lines)
        read = {c for c in builder.read if _mentions_name(text, builder.before[c].name)}
        return GeneratedFunction(name, tuple(sorted(written | read)))

    def emit_guard_counting_action(self, a: n.Action) -> GeneratedFunction:
        """Emit a copy of an action that counts how often each guard is evaluated and holds."""
        name = self.fresh_global_name(f"count_{a.name}")
        builder = FunctionBuilder(self, counting=True)
        cells = [builder.before[c.number].name for c in self.cells.all_cells]
        builder.write_line(f"{format_tuple(cells)} = state")
        for p in a.parameters:
            builder.allocate_local_name(p.name)
        emit_action_body(a, builder, lambda: builder.write_line("pass"))
        self.blocks.append([f"def {name}(state, asked, held):", *builder.lines])
        return GeneratedFunction(name)

    def emit_successors(self, steps: list[GeneratedFunction]) -> GeneratedFunction:
        body = ["out = []", *(f"{r.name}(state, out)" for r in steps)]
        body.append("return transitions(out)")
        self.blocks.append(["def successors(state):", *(f"    {line}" for line in body)])
        return GeneratedFunction("successors")

    def emit_refinement_mapping(self, r: n.Refinement, abstract: StateLayout) -> GeneratedFunction:
        """Emit the refinement mapping from a state to the cells of the abstract state."""
        builder = FunctionBuilder(self)
        builder.emit_declaration_comment(r)
        for let in r.bindings:
            emit_statement(let, builder)
        values: list[str] = []
        mapping = dict(r.mapping)
        for f in r.abstract.fields:
            value = builder.assign_temporary(emit_expression(mapping[f.name], builder), "value")
            for cell in abstract.of_field[f.name]:
                bag = isinstance(f.sort, BagSort)
                values.append(
                    value if cell.record is None else builder.emit_class_filter(value, cell, bag)
                )
        builder.write_line(f"return {format_tuple(values)}")
        return self.add_function_with_signature(builder, self.images[r.name], [])
