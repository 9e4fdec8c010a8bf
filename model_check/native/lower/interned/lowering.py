"""The entry point of the interned lowering: the same functions as in :mod:`..lowering`."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial
from itertools import count

from ....backends.codec import Codec, Value
from ....backends.python.stateless_compiler import StateFreeExpressionCompiler
from ....backends.symmetry import SymmetryGroup
from ....ir import nodes as n
from ....ir import walk
from ....passes.inline import inline
from ....passes.partition_sets import partition_sets
from ...kernels import join_kernel_sources
from ..code_writer import GeneratedFunction, ProgramWriter, assemble_function
from ..shapes import MapShape
from .actions import ActionWriter
from .expressions import LookupWriter
from .layout import InternedLayout
from .memo_table import MemoTable

__all__ = ["InternedLowering"]


class InternedLowering:
    """Writes the functions of a specification after ``inline``, which has no refinements."""

    def __init__(self, spec: n.Spec, codec: Codec, program: ProgramWriter) -> None:
        self.spec, self.program = partition_sets(_inline_state_readers(spec)), program
        self.layout = InternedLayout(self.spec, codec, program.bounds, MemoTable())
        # The original helpers run faster. They serve unless a pass has made a quantifier strict.
        unchanged = inline(codec.spec, sparing=True).functions
        strict = {f.name: f for f in spec.functions if f not in unchanged}
        helpers = tuple(strict.get(f.name, f) for f in codec.spec.functions)
        self._python = StateFreeExpressionCompiler(
            replace(spec, functions=helpers), codec, caches_helpers=False
        )

    def generate_action(self, number: int) -> GeneratedFunction:
        f = ActionWriter(self.program, self.layout, self._python)
        successors = f.write_action(self.spec.actions[number])
        return self._finish(f"act_{number}", "st, s, out, o, tmp", f, successors)

    def generate_state_predicate(self, name: str, value: n.Expr) -> GeneratedFunction:
        return self.generate_step_predicate(name, value, still=True)

    def generate_step_predicate(
        self, name: str, value: n.Expr, *, still: bool = False
    ) -> GeneratedFunction:
        f = LookupWriter(self.program, self.layout, self._python)
        f.span = value.span
        if still:
            f.next_state = f.state
        f.add_line(f"return {f.lower(value)}")
        return self._finish(name, "st, s, tmp" if still else "st, s, out, t, tmp", f)

    def _finish(
        self, name: str, parameters: str, f: LookupWriter, successors: int = 0
    ) -> GeneratedFunction:
        function = assemble_function(name, parameters, f.lines, successors=successors)
        self.program.functions.append(function)
        return function

    def generate_runtime(self, symmetry: SymmetryGroup | None) -> str:
        """Return the kernels for lookups and for symmetry, with their constants."""
        layout, codec = self.layout, self.layout.codec
        moves: list[int] = []
        permutations = symmetry.group[1:] if symmetry else ()
        for number, permutation in enumerate(permutations):
            assert symmetry is not None
            for name, shape in layout.fields.items():
                sort, sources = shape.sort, [0]
                if isinstance(shape, MapShape):
                    sort, key = shape.of.sort, shape.sort.key
                    move = symmetry.value_permuter(key, permutation) or (lambda x: x)
                    targets = [codec.key_index(key, move(x)) for x in codec.all_values(key)]
                    sources = sorted(range(shape.keys), key=targets.__getitem__)
                sites = partial(_permuting_sites, symmetry.value_permuter(sort, permutation))
                site = layout.table.add_sites((sort, number), sites)
                moves += (site << 32 | layout.first_slot(name) + i for i in sources)
        constants = {
            **layout.table.kernel_constants(),
            "PERMUTATIONS": len(permutations),
            "SLOTS": sum(map(len, layout.places.values())),
            "SLOT_MOVES": (*moves, 0),
            "UNPERMUTED": self.program.allocate_scratch(layout.words),
        }
        head = "".join(f"{name} = {value}\n" for name, value in constants.items())
        return head + join_kernel_sources("memo_table", "interned_symmetry")


def _permuting_sites(
    move: Callable[[Value], Value] | None,
) -> list[Callable[[Value, Value], Value]]:
    return [lambda x, _: x if move is None else move(x)]


def _inline_state_readers(spec: n.Spec) -> n.Spec:
    """Inline the remaining helpers that read the state, so that each read names its slot."""
    copies = count()

    @cache
    def reads_state(name: str) -> bool:
        return any(
            reads_state(e.function)
            if isinstance(e, n.Call)
            else isinstance(e, n.Field | n.NextField)
            for e in walk.subexpressions(spec.function(name).body)
        )

    def expand(e: n.Expr) -> n.Expr:
        e = walk.map_children(expand, e)
        if not isinstance(e, n.Call) or not reads_state(e.function):
            return e
        helper, copy = spec.function(e.function), next(copies)
        (value,) = walk.direct_expressions(*helper.body)
        names = {x: f"{x}!{copy}" for x in (*dict(helper.parameters), *walk.bound_names(value))}
        value = expand(walk.rename_variables(value, names))
        for (name, _), argument in reversed(list(zip(helper.parameters, e.args, strict=True))):
            value = n.LetIn(names[name], argument, value, e.sort, span=e.span)
        return value

    pure = tuple(f for f in spec.functions if not reads_state(f.name))
    return replace(walk.map_spec_expressions(expand, replace(spec, functions=())), functions=pure)
