"""A proof's map has at most twelve steps, and a long proof loses no lemma in it."""

from __future__ import annotations

import sys

from .pages import DOCS

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from proof_map import Lemma, build_steps


def test_short_sections_of_one_file_are_joined():
    lemmas = [Lemma(f"x{n}", f"page{n // 10}", f"Part no. {n // 2}", "") for n in range(40)]
    steps = build_steps(lemmas, [])
    assert len(steps) == 12
    assert [x for step in steps for x in step.lemmas] == lemmas
    assert all(len({x.page for x in step.lemmas}) == 1 for step in steps)
    assert steps[0].title == "Part no. 0, and part no. 1"


def test_titles_lose_their_numbers_and_are_not_repeated():
    titles = ("logs", "step 1: votes", "votes", "step 2: Election Safety")
    lemmas = [Lemma(f"x{n}", f"page{n}", title, "") for n, title in enumerate(titles)]
    assert [x.title for x in build_steps(lemmas, [])] == ["logs", "votes", "Election Safety"]


def test_without_sections_the_most_used_lemmas_are_the_steps():
    lemmas = [Lemma(f"x{n}", "page", "", "") for n in range(20)]
    steps = build_steps(lemmas, [(f"x{n}", "goal") for n in range(8, 20)])
    assert [x for step in steps for x in step.lemmas] == lemmas[8:]
