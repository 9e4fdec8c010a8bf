"""Directives whose figures and texts come from the sources, so that no page can state another one.

``{tlc-counts}`` is the table of our counts beside those of TLC, from reference/tlc.toml.
The build fails when a model that is named is gone, and when TLC's count is not ours.
``{claim}`` is a claim in Python beside its formula.
``{diagnostics}`` is the list of all diagnostics.
"""

from __future__ import annotations

import re
import tomllib
from dataclasses import dataclass
from pathlib import Path

from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from library import library_of_specs, page_of
from markup import table
from sides import claim_sides
from spec_text import ROOT, SpecModule
from sphinx.application import Sphinx
from sphinx.errors import ExtensionError
from sphinx.util.docutils import SphinxDirective

from ballotproof.spec.lang import Holds
from ballotproof.spec.lang.diagnostics import Diagnostic

CASES = ROOT / "tests" / "diagnostics" / "cases"
FACTS = ROOT / "docs" / "reference" / "tlc.toml"


@dataclass(frozen=True)
class Count:
    """What TLC counts on a public module, and the model of ours that is the same system.

    ``model`` is how its name begins.
    """

    module: str
    bounds: str
    distinct: int
    depth: int
    ours: str
    model: str


def read_counts(file: Path = FACTS) -> list[Count]:
    facts = tomllib.loads(file.read_text(encoding="utf-8"))
    return [Count(**entry) for entry in facts["count"]]


def count_table(modules: dict[str, SpecModule]) -> str:
    """**Errors** ExtensionError when ours and TLC's differ, or there is no such model of ours."""
    rows = []
    for count in read_counts():
        home = modules[count.ours]
        found = [m for m in home.models if m.name.startswith(count.model)]
        if not found:
            raise ExtensionError(f"{FACTS.name}: {home.file} has no model {count.model!r}")
        ours = found[0].expect
        if ours != Holds(count.distinct, count.depth):
            raise ExtensionError(f"{FACTS.name}: TLC says {count}, {home.file} says {ours}")
        rows.append(
            [
                f"*{count.module}*: {count.bounds}",
                f"{count.distinct:,}",
                str(count.depth),
                f"[{home.name}]({page_of(home.name)}), {count.model}",
                f"{ours.states:,}",
                str(ours.depth),
            ]
        )
    head = ["public module and bounds", "TLC distinct", "depth", "our model", "states", "depth"]
    return table(head, rows)


class TlcCounts(SphinxDirective):
    """No arguments, no content: the table stands where the directive does."""

    def run(self) -> list[nodes.Node]:
        self.env.note_dependency(str(FACTS))
        modules = library_of_specs().by_name
        for module in modules.values():
            self.env.note_dependency(str(module.path))
        return self.parse_text_to_nodes(count_table(modules))


class Claim(SphinxDirective):
    """Its arguments are a module of spec/ and ``Class.claim``."""

    required_arguments = 2

    def run(self) -> list[nodes.Node]:
        library = library_of_specs()
        module = library.by_name[self.arguments[0]]
        self.env.note_dependency(str(module.path))
        owner, _, name = self.arguments[1].partition(".")
        cls = getattr(module.module, owner)
        method = library.text[cls].method(name)
        if method is None:
            raise self.error(f"{owner} has no claim {name}")
        return self.parse_text_to_nodes(claim_sides(library.formulas.of(cls, name), method.source))


SECTIONS = {
    "BP1": "Declarations",
    "BP2": "Statements",
    "BP3": "Expressions",
    "BP4": "Sorts of values",
    "BP5": "At run time",
    "BP6": "Models",
    "BP7": "Files",
    "BP8": "Proofs",
}


class Diagnostics(SphinxDirective):
    """Every diagnostic, by the first digit of its code: what it says in general, and of a
    specification that is wrong in this way, from tests/diagnostics/cases."""

    def run(self) -> list[nodes.Node]:
        homeless = [d.code for d in Diagnostic if d.code[:3] not in SECTIONS]
        if homeless:
            raise self.error(f"{', '.join(homeless)} belong to no section")
        parts = []
        for prefix, heading in SECTIONS.items():
            parts.append(f"## {heading}")
            for diagnostic in Diagnostic:
                if diagnostic.code.startswith(prefix):
                    parts += self.entry(diagnostic)
        return self.parse_text_to_nodes("\n\n".join(parts), allow_section_headings=True)

    def entry(self, diagnostic: Diagnostic) -> list[str]:
        case = CASES / f"{diagnostic.code}.txt"
        self.env.note_dependency(str(case))
        title = f"({diagnostic.code})=\n**{diagnostic.code}** &ensp; {plain(diagnostic.message)}"
        report = case.read_text(encoding="utf-8")
        return [title, f"```text\n{report.rstrip()}\n```"]


def plain(template: str) -> str:
    """A message with its placeholders as names: ``{name}`` is *name*."""
    text = template.replace("{{", "\0").replace("}}", "\1")
    parts = re.split(r"(`[^`]*`)", text)
    shown = [
        re.sub(r"\{(\w+)\}", r"\1" if part.startswith("`") else r"*\1*", part) for part in parts
    ]
    return "".join(shown).replace("\0", "{").replace("\1", "}")


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_directive("tlc-counts", TlcCounts)
    app.add_directive("claim", Claim)
    app.add_directive("diagnostics", Diagnostics)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
