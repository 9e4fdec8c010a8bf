"""Generate a program that converts the keys of one layout to the words of a wider one."""

from __future__ import annotations

from ...ir import nodes as n
from ..kernels import kernel_text
from ..lower import terms as t
from ..lower.expressions import Body
from ..lower.static import Static
from ..lower.write import Program, Written, render
from .source import Source

__all__ = ["widening_program"]


def widening_program(old: Source, new: Source) -> tuple[str, int]:
    """Return the program's text and its words of scratch memory. **Errors** Unsupported."""
    out, layout = Program(new.bounds), new.layout

    def write_widen_state() -> Written:
        function = Body(out, old.layout, Static(layout.spec, layout.codec))
        function.load("st", "s", "w")
        function.layout = layout
        fields = [(f.name, n.Field(f.name, f.sort)) for f in layout.spec.fields]
        for i, word in enumerate(function.words_of(fields, layout)):
            function.line(f"sto(out, o + {i}, {t.show(word)})")
        lines = ["def widen_state(st, s, out, o, tmp):", *render(function.lines), "    return 0"]
        return Written("widen_state", "\n".join(lines))

    out.functions.append(out.function("widen", write_widen_state))
    head = f"W = {new.words}\nSTRIDE = {old.stride}\nKEY = {out.scratch(old.packing.words)}"
    parts = head, f"OLD = {out.scratch(old.words)}", out.text(), old.packing.text()
    return "\n".join([*parts, kernel_text("widening")]), out.scratch_words
