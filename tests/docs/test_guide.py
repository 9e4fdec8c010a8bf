"""The guide for coding assistants is true, and ``llms.txt`` leads to files that exist."""

from __future__ import annotations

import ast
import re

import pytest

from .command import run_here
from .pages import DOCS

SITE = DOCS / "_build" / "html"


def test_the_example_of_the_guide_holds_and_its_commands_exist(tmp_path):
    _, guide = run_here(["guide"], tmp_path)
    source = re.findall(r"(?s)```python\n(.*?)```", guide)[0]
    (tmp_path / "election.py").write_text(source, encoding="utf-8")
    code, said = run_here(["check", "election.py", "--strict"], tmp_path)
    assert code == 0, said
    for command, rest in re.findall(r"`ballotproof (\w+)(.*?)`", guide):
        code, said = run_here([command, "--help"], tmp_path)
        assert code == 0
        assert all(option in said for option in re.findall(r"--[\w-]+", rest))


def test_each_pattern_of_the_skill_is_a_lemma_of_a_proof_that_holds(tmp_path):
    _, skill = run_here(["guide", "--skill"], tmp_path)
    assert skill.startswith("---\nname: ballotproof\ndescription: ")
    _, example = run_here(["example", "lemma_patterns"], tmp_path)
    patterns = re.findall(r"(?s)```python\n(.*?)```", skill)[1:]
    assert len(patterns) == 6
    methods = {ast.dump(x) for x in ast.walk(ast.parse(example))}
    assert [x for x in patterns if not {*map(ast.dump, ast.parse(x).body)} <= methods] == []
    code, said = run_here(["prove", "examples.lemma_patterns", "--jobs=1"], tmp_path)
    assert code == 0, said


@pytest.mark.skipif(not (SITE / "index.html").exists(), reason="`make docs` builds the site")
def test_the_links_of_llms_txt_lead_to_files():
    links = re.findall(r"(?m)^- \[.*?\]\((.*?)\)", (SITE / "llms.txt").read_text(encoding="utf-8"))
    assert {"guide.md", "verdict.schema.json", "book/03_elections.md"} <= set(links)
    assert [link for link in links if not (SITE / link).exists()] == []
