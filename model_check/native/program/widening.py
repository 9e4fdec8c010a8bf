"""Generate a program that converts the keys of one layout to the words of a wider one."""

from __future__ import annotations

from ...ir import nodes as n
from ..kernels import join_kernel_sources
from ..lower import terms as t
from ..lower.code_writer import GeneratedFunction, ProgramWriter, render_lines
from ..lower.expressions import ExpressionWriter
from ..lower.static_evaluation import StaticEvaluator
from .source import Source

__all__ = ["generate_widening_program"]


def generate_widening_program(old: Source, new: Source) -> tuple[str, int]:
    """Return the program's text and its words of scratch memory. **Errors** Unsupported."""
    out, layout = ProgramWriter(new.bounds), new.layout

    def write_widen_state() -> GeneratedFunction:
        function = ExpressionWriter(out, old.layout, StaticEvaluator(layout.spec, layout.codec))
        function.write_state_loads("st", "s", "w")
        function.layout = layout
        fields = [(f.name, n.Field(f.name, f.sort)) for f in layout.spec.fields]
        for i, word in enumerate(function.lower_fields_to_words(fields, layout)):
            function.add_line(f"sto(out, o + {i}, {t.to_source(word)})")
        lines = [
            "def widen_state(st, s, out, o, tmp):",
            *render_lines(function.lines),
            "    return 0",
        ]
        return GeneratedFunction("widen_state", "\n".join(lines))

    out.functions.append(out.generate_unrolled_or_compact("widen", write_widen_state))
    head = (
        f"W = {new.words}\nSTRIDE = {old.stride}\nKEY = {out.allocate_scratch(old.packing.words)}"
    )
    parts = head, f"OLD = {out.allocate_scratch(old.words)}", out.text(), old.packing.text()
    return "\n".join([*parts, join_kernel_sources("widening")]), out.scratch_words
