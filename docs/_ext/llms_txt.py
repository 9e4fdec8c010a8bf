"""Write ``llms.txt`` (https://llmstxt.org): an index of the manual for language models.

Each page that it names is copied to the site as Markdown, beside its HTML.
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path

from sphinx import addnodes
from sphinx.application import Sphinx

import ballotproof

SUMMARY = (
    "Paxos and Raft in typed Python, proved from the code that runs, with the model checker and "
    "the prover for protocols of your own."
)
GUIDE = "- [Guide for coding assistants](guide.md): the language, patterns, verdicts and repairs"
LEAD = re.compile(r"(?m)^\{\.lead\}\n((?:.+\n)+)")


def list_pages(app: Sphinx, pages: list[str]) -> Iterator[str]:
    """Yield written pages, each before those below it. Of the generated ones, only the indices."""
    for page in pages:
        if page in app.env.titles:
            yield page
            if not page.startswith(("protocols/", "proofs/")):
                yield from list_pages(app, app.env.toctree_includes.get(page, []))


def write(app: Sphinx, error: Exception | None) -> None:
    if error is not None or app.builder.format != "html":
        return
    site = Path(app.outdir)
    shutil.copy(Path(ballotproof.__file__).with_name("guide.md"), site)
    shutil.copy(Path(app.srcdir, "reference", "verdict.schema.json"), site)
    lines = ["# ballotproof", "", f"> {SUMMARY}", "", "## Read first", "", GUIDE]
    lines.append("- [JSON Schema](verdict.schema.json): what each command prints with `--json`")
    for tree in app.env.tocs[app.config.root_doc].findall(addnodes.toctree):
        lines += ["", f"## {tree['caption']}", ""]
        for page in list_pages(app, tree["includefiles"]):
            text = Path(app.env.doc2path(page)).read_text(encoding="utf-8")
            (site / page).parent.mkdir(parents=True, exist_ok=True)
            (site / f"{page}.md").write_text(text, encoding="utf-8")
            # A page that a directive fills in has its content only as HTML.
            is_filled_in = re.search(r"```\{(?!run|edit|lemma|experiment|toctree|glossary)", text)
            address = f"{page}.html" if is_filled_in else f"{page}.md"
            lead = LEAD.search(text)
            note = re.sub(r"\[(.*?)\]\(.*?\)", r"\1", " ".join(lead[1].split())) if lead else ""
            lines.append(f"- [{app.env.titles[page].astext()}]({address}){note and ': '}{note}")
    (site / "llms.txt").write_text("\n".join(lines) + "\n", encoding="utf-8")


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("build-finished", write)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
