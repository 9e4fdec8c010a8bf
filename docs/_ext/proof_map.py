"""The map of a proof: its lemmas in at most twelve steps."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import groupby
from typing import NamedTuple

MOST_STEPS = 12
FEW_SECTIONS = 3


class Lemma(NamedTuple):
    """``section`` is the heading above it in its file, or else the file's title."""

    name: str
    page: str
    section: str
    statement: str


class Step(NamedTuple):
    """Lemmas in the order of their file, which puts a conclusion last."""

    title: str
    lemmas: tuple[Lemma, ...]


def build_steps(lemmas: Sequence[Lemma], edges: Iterable[tuple[str, str]]) -> list[Step]:
    """Return the sections of a proof, joining the shortest if there are too many. If there are too
    few, the steps are the lemmas that most others use. An edge leads from a lemma to its user."""
    sections = groupby(lemmas, key=_title_of)
    steps = [Step(title, tuple(members)) for title, members in sections]
    if len(steps) < FEW_SECTIONS:
        users = Counter(lemma for lemma, _ in edges)
        main = sorted(lemmas, key=lambda x: users[x.name])[-MOST_STEPS:]  # in a tie, the later
        return [Step("", (x,)) for x in lemmas if x in main]
    while len(steps) > MOST_STEPS:
        i = min(range(len(steps) - 1), key=lambda i: _cost_of_joining(steps[i], steps[i + 1]))
        members = steps[i].lemmas + steps[i + 1].lemmas
        steps[i : i + 2] = [Step(_join_titles(members), members)]
    return steps


def _title_of(lemma: Lemma) -> str:
    """Return its section without a number, since the map has its own numbers."""
    return re.sub(r"(?i)^step \d+: ", "", lemma.section)


def _join_titles(lemmas: Sequence[Lemma]) -> str:
    """Name a step after its two largest sections."""
    sizes = Counter(map(_title_of, lemmas))
    first, *others = (title for title in sizes if title in dict(sizes.most_common(2)))
    others = [x[:1].lower() + x[1:] if x[1:].islower() else x for x in others]
    return (", and " if " " in first else " and ").join([first, *others])


def _cost_of_joining(a: Step, b: Step) -> tuple[bool, int]:
    return a.lemmas[-1].page != b.lemmas[0].page, len(a.lemmas) + len(b.lemmas)
