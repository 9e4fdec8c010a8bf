"""The guide for coding assistants is true, and ``llms.txt`` leads to files that exist."""

from __future__ import annotations

import re

import pytest

from .command import run_here
from .pages import DOCS

SITE = DOCS / "_build" / "html"


def test_the_example_of_the_guide_holds_and_its_commands_exist(tmp_path):
    _, guide = run_here(["guide"], tmp_path)
    (source,) = re.findall(r"(?s)```python\n(.*?)```", guide)
    (tmp_path / "election.py").write_text(source, encoding="utf-8")
    code, said = run_here(["check", "election.py", "--strict"], tmp_path)
    assert code == 0, said
    for command, rest in re.findall(r"`ballotproof (\w+)(.*?)`", guide):
        code, said = run_here([command, "--help"], tmp_path)
        assert code == 0
        assert all(option in said for option in re.findall(r"--[\w-]+", rest))


@pytest.mark.skipif(not (SITE / "index.html").exists(), reason="`make docs` builds the site")
def test_the_links_of_llms_txt_lead_to_files():
    links = re.findall(r"(?m)^- \[.*?\]\((.*?)\)", (SITE / "llms.txt").read_text(encoding="utf-8"))
    assert {"guide.md", "verdict.schema.json", "book/03_elections.md"} <= set(links)
    assert [link for link in links if not (SITE / link).exists()] == []
