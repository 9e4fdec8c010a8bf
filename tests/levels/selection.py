"""Choose the tests of `make test`, and those that CI adds. Only the files and git decide."""

import hashlib
import re
import zlib
from collections import Counter, defaultdict
from dataclasses import dataclass
from functools import cache
from math import inf, sqrt
from pathlib import Path

import pytest

from ..affected import DIRECT, ROOT, ImportGraph, git, list_changed, list_sources, places_of
from .durations import function_of

ALWAYS = ("tests/compatibility/", "tests/soundness/")
RECENT_COMMITS = 50
SHARE_FOR_CHANGES = 0.8
"""The rest of the budget, and what the changes leave of this share, goes to the rotation."""
SHARE_FOR_NEW = 0.5
"""In addition to the budget. It limits only the further cases of a new test, not its first."""


@dataclass(frozen=True)
class Case:
    nodeid: str
    seconds: float
    is_new: bool = False
    is_required: bool = False


def fit_each_test(seconds, limit_s, *, at_least_one=False):
    """Return the ids of the cases that fit, if each test function gets ``limit_s``.

    A hash orders the cases: every n-th one could always miss one value of a parameter.
    """
    kept, spent_s = set(), defaultdict(float)
    for nodeid in sorted(seconds, key=lambda x: zlib.crc32(x.partition("::")[2].encode())):
        test = function_of(nodeid)
        if (at_least_one and test not in spent_s) or spent_s[test] + seconds[nodeid] <= limit_s:
            kept.add(nodeid)
            spent_s[test] += seconds[nodeid]
    return kept


class Changes:
    """The uncommitted changes and the recent commits. Without git there are none.

    The day of the last commit seeds the rotation. With the commit's hash as the seed, any further
    commit would hide a failure, and a fix would not be tested.
    """

    def __init__(self, root=ROOT):
        self.day, self.ages = "", {}
        self.places, self.names = defaultdict(float), defaultdict(float)
        try:
            self.day = git("log", "--max-count=1", "--format=%as", root=root).strip()
            changes, graph = list_recent_changes(root), ImportGraph(list_sources(root), root)
        except pytest.UsageError:
            return
        for age, files in enumerate(changes):
            for file in files:
                self.ages.setdefault(file, age)
        for file, age in self.ages.items():
            for place, closeness in graph.find_affected(file).items():
                self.places[place] = max(self.places[place], closeness / (1 + age))
            if name := name_in_case_ids(file):
                self.names[name] = max(self.names[name], 2 * DIRECT / (1 + age))
        self.weigh_file = cache(self.weigh_file)

    def weigh_file(self, file):
        return max(self.places.get(x, 0) for x in places_of(file))

    def weigh(self, nodeid):
        """How likely the changes are to affect a test: 0 for not at all."""
        words = re.findall(r"[\w.]+", nodeid.partition("[")[2])
        by_name = (self.names.get(x.removeprefix("proofs."), 0) for x in words)
        return max([self.weigh_file(nodeid.partition("::")[0]), *by_name])


def list_recent_changes(root):
    """Return the files of each change, the newest first. The oldest commit of a shallow clone has
    no parent and would seem to add every file, so it is left out."""
    options = "--first-parent -m --min-parents=1 --no-renames --relative --name-only --format=%x00"
    log = git("log", f"--max-count={RECENT_COMMITS}", *options.split(), "HEAD", "--", root=root)
    commits = ([Path(x) for x in part.splitlines() if x] for part in log.split("\0"))
    return [x for x in (list_changed("HEAD", root), *commits) if x]


def name_in_case_ids(file):
    """Tests over the shipped protocols have `raft.election` in the id of a case."""
    if file.parts[0] in ("spec", "proofs"):
        return ".".join(file.with_suffix("").parts[1:])
    return None


def choose(cases, changes, budget_s):
    """Return the reason for each chosen case, the most important first."""

    def draw(case):
        return hashlib.sha256(f"{changes.day} {case.nodeid}".encode()).digest()

    weights = {x: changes.weigh(x.nodeid) for x in cases}
    shuffled = sorted(cases, key=draw)
    ranks, seen = {}, Counter()  # the first case of a function tells more than the tenth of another
    for case in sorted(shuffled, key=lambda x: -weights[x]):
        ranks[case] = seen[function_of(case.nodeid)]
        seen[function_of(case.nodeid)] += 1

    chosen = {x: "always" for x in cases if x.is_required or x.nodeid.startswith(ALWAYS)}

    def fill(candidates, reason, limit_s):
        """Return the seconds that are spent."""
        spent_s = 0
        for case in candidates:
            if case not in chosen and spent_s + case.seconds <= limit_s:
                chosen[case] = reason
                spent_s += case.seconds
        return spent_s

    def value(case):
        """Roots, so that a long test of the last change beats a short one of an old change."""
        return weights[case] / sqrt((1 + case.seconds) * (1 + ranks[case]))

    new = sorted((x for x in shuffled if x.is_new), key=ranks.get)
    fill((x for x in new if ranks[x] == 0), "new", inf)
    fill(new, "new", SHARE_FOR_NEW * budget_s)
    affected = sorted(filter(weights.get, shuffled), key=value, reverse=True)
    spent_s = fill(affected, "changed", SHARE_FOR_CHANGES * budget_s)
    fill(shuffled, "rotation", budget_s - spent_s)
    return chosen
