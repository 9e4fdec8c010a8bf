"""A program that turns the keys of one layout into the words of a wider one."""

from __future__ import annotations

from ...ir import nodes as n
from ..lower import terms as t
from ..lower.expressions import Body
from ..lower.static import Static
from ..lower.write import Program, Written, render
from .source import Source

__all__ = ["widening"]

WIDEN = '''
def widen(st, first, end, out, tmp):
    """Write the words of some states; 0, or what a function returns that could not go on."""
    n = first
    while n < end:
        fetch(st, n * STRIDE, tmp, KEY)
        unpack(tmp, KEY, tmp, OLD)
        r = wider(tmp, OLD, out, (n - first) * W, tmp)
        if r < 0:
            return r
        n = n + 1
    return 0
'''


def widening(old: Source, new: Source) -> tuple[str, int]:
    """The program, and its words of scratch memory. **Errors** Unsupported."""
    out, layout = Program(new.bounds), new.layout

    def write() -> Written:
        function = Body(out, old.layout, Static(layout.spec, layout.codec))
        function.load("st", "s", "w")
        function.layout = layout
        fields = [(f.name, n.Field(f.name, f.sort)) for f in layout.spec.fields]
        for i, word in enumerate(function.words_of(fields, layout)):
            function.line(f"sto(out, o + {i}, {t.show(word)})")
        lines = ["def wider(st, s, out, o, tmp):", *render(function.lines), "    return 0"]
        return Written("wider", "\n".join(lines))

    out.functions.append(out.function("widen", write))
    head = f"W = {new.words}\nSTRIDE = {old.stride}\nKEY = {out.scratch(old.packing.words)}"
    parts = head, f"OLD = {out.scratch(old.words)}", out.text(), old.packing.text(), WIDEN
    return "\n".join(parts), out.scratch_words
