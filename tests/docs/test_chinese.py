"""The landing page, lessons, themes and glossary are translated as they read today."""

from __future__ import annotations

import re

import pytest
from babel.messages.pofile import read_po
from markdown_it import MarkdownIt

from .pages import DOCS

PATTERNS = (
    "index.md",
    "glossary.md",
    "playground.md",
    "topics/*.md",
    "tutorial/*.md",
    "themes/*.md",
)
PAGES = sorted(page.relative_to(DOCS) for pattern in PATTERNS for page in DOCS.glob(pattern))
MARKDOWN = MarkdownIt().enable("table")


def passages(text):
    """Headings, paragraphs and cells, the entries of a glossary and the notes of a run."""
    for token in MARKDOWN.parse(re.sub(r"(?m)^:.*", "", text)):
        if token.type == "inline" and token.content:
            yield " ".join(token.content.split())
        elif token.info == "{glossary}":
            yield from passages(re.sub(r"(?m)^(\S.*)", r"\1\n", token.content))
        elif token.info.startswith("{run}"):
            yield from re.findall(r"(?m)^ +(\S.*)$", token.content)


def targets(text):
    return sorted(re.findall(r"\]\((.*?)\)", text)), text.count("{term}")


@pytest.mark.parametrize("page", PAGES, ids=str)
def test_every_passage_is_translated(page):
    """Otherwise it would be shown in English, and nobody would notice."""
    with (DOCS / "locale/zh_CN/LC_MESSAGES" / page.with_suffix(".po")).open("rb") as file:
        chinese = {m.id: m.string for m in read_po(file) if m.string and not m.fuzzy}
    for english in passages((DOCS / page).read_text(encoding="utf-8")):
        assert english in chinese, "run `make translations`, and fill in the entry"
        assert targets(english) == targets(chinese[english])
        assert "**" not in MARKDOWN.renderInline(chinese[english])
