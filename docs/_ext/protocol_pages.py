"""A page for every protocol, written from its specification when the documentation is built.

The pages go to docs/protocols, which git ignores: what they say is said in spec/ and nowhere else.
A file is rewritten only when its text changes, so that Sphinx reads again only what is new, and a
page whose specification is gone goes too.
"""

from __future__ import annotations

from pathlib import Path

from family import family_svg
from library import (
    MISTAKE_HEAD,
    Library,
    expectation,
    heading_of,
    library_of_specs,
    page_of,
    target,
)
from markup import one_line, put, table, toctree, wanted
from mistake_page import MistakePage
from protocol_page import ProtocolPage
from spec_text import (
    ROOT,
    SpecModule,
)
from sphinx.application import Sphinx

from ballotproof.spec.lang import Holds, Model

OUTPUT = ROOT / "docs" / "protocols"


def overview(library: Library) -> str:
    parts = [
        "# Protocols",
        "{.lead}\nEach protocol is one file of `spec/`, and each page here is written from that "
        "file. What you read is what is checked.",
    ]
    for family in dict.fromkeys(m.family for m in library.modules if not m.is_broken):
        modules = [m for m in library.modules if m.family == family]
        heading, lead = heading_of(family)
        rows = [
            [f"[{m.title}]({page_of(m.name)})", library.prose(m.claim, m), best_model(m)]
            for m in modules
        ]
        parts += [
            f"## {heading}",
            library.prose(lead, modules[0]),
            table(["protocol", "in a sentence", "checked"], rows),
        ]
        parts.append(toctree(m.name.replace(".", "/") for m in modules))
    parts += [
        "## Known bugs",
        f"[{len(library.mistakes())} ways to get it wrong](broken/index.md), each with the "
        "counterexample that the checker finds.",
        "## Properties by name",
        "Papers state the same properties under many names. Each has an id here, and "
        "[one page](properties.md) lists the protocols that state it.",
        "[Formulas](/themes/formulas.md) explains the notation beside the Python.",
        "## Family tree",
        "{.facts}\nSolid: *extends*, a variant that says only what differs. "
        "Dashed: *refines*, every step is a step of the protocol it points to. "
        "A number counts the known bugs that change the protocol.",
        "```{raw} html\n" + family_svg(library) + "\n```",
        toctree(["properties"]),
    ]
    return "\n\n".join(parts) + "\n"


def mistakes_page(library: Library) -> str:
    """All known mistakes, under the protocols that they change."""
    parts = [
        "# Known bugs",
        "{.lead}\nEach of these changes one rule of a protocol, and each is refuted. "
        "They show what the rule is for.",
        "Some occurred in published systems, and their reports are cited. "
        "`ballotproof check broken` finds all that are quick to find; it fails if one of them "
        "passes. In a checkout, `make zoo` finds every one, and prints method, length and time. "
        "A model called *guided* fixes who talks to whom, and leaves the order to the search.",
    ]
    groups: dict[str, list[SpecModule]] = {}
    for module in library.modules:
        if module.is_broken:
            home = library.home[library.changed_by(module)]
            groups.setdefault(home.name, []).append(module)
    for home in (m for m in library.modules if m.name in groups):
        parts.append(f"## {home.title}")
        parts.append(table(MISTAKE_HEAD, (library.mistake_row(m) for m in groups[home.name])))
    names = [m.name.rpartition(".")[2] for m in library.modules if m.is_broken]
    parts.append(toctree(names))
    return "\n\n".join(parts) + "\n"


def best_model(module: SpecModule) -> str:
    """The largest model that holds, or the first that does not."""
    holding = [m for m in module.models if isinstance(m.expect, Holds) and m.expect.states]
    if holding:

        def size(m: Model) -> int:
            return m.expect.states or 0 if isinstance(m.expect, Holds) else 0

        return expectation(max(holding, key=size))
    return expectation(module.models[0]) if module.models else ""


def properties_page(library: Library) -> str:
    parts = [
        "# Properties",
        "{.lead}\nEvery property with an id, and the protocols that state it.",
        "The letters give the topic: P for consensus and Paxos, M for logs of many "
        "decisions, R for Raft, AC for atomic commit, L for liveness. A docstring names the id, "
        "and this page is made of those docstrings.",
    ]
    for name, uses in library.properties.items():
        kinds = dict.fromkeys(method.name for _, method in uses)
        parts.append(f"(property-{name})=\n## {name}: {', '.join(kinds)}")
        rows = [
            [
                f"[`{p.name}.{m.name}`](#{target(p.cls, m.name)})",
                {"refines": "refinement", None: ""}.get(m.kind, (m.kind or "").replace("_", " ")),
                library.prose(one_line(m.doc), library.home[p.cls]),
            ]
            for p, m in uses
        ]
        parts.append(table(["stated by", "kind", "statement"], rows))
    return "\n\n".join(parts) + "\n"


def pages(library: Library) -> dict[Path, str]:
    """Every generated file with its text."""
    found = {
        OUTPUT / "index.md": overview(library),
        OUTPUT / "broken" / "index.md": mistakes_page(library),
        OUTPUT / "properties.md": properties_page(library),
    }
    for module in library.modules:
        path = OUTPUT / f"{module.name.replace('.', '/')}.md"
        found[path] = (MistakePage if module.is_broken else ProtocolPage)(library, module).text()
    return found


def write(app: Sphinx) -> None:
    """Write what has changed, and remove what has no specification any more."""
    if wanted(app):
        put(OUTPUT, pages(library_of_specs()))


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("builder-inited", write)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
