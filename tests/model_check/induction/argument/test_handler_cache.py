"""After an edit, the cache of handlers gives the answers of a run without a cache."""

import random

import pytest

from ballotproof.model_check.induction.solving.queries import QueryEncoder

from ....docs.command import run_here
from .drafts import list_failures, read_answer

NODES = """
from ballotproof import *
from ballotproof.spec.lang.cluster import Cluster
from ballotproof.spec.lang.node import Node


class Id(Sort): ...


@record
class Up:
    by: int


@record
class Reset:
    to: int


class {name}(Node[Id, Up | Reset]):
    count: int = 0

    def on_start(self) -> None:
        self.broadcast(Up(1))
        self.broadcast(Reset(0))

    def add(self, by: int) -> None:
        x_1 = by
        x_2 = -by
        self.count += {picked}

    def on_message(self, sender: Id, message: Up | Reset) -> None:
        if isinstance(message, {first}):
            {up}
        else:
            {reset}


class Counters(Cluster[{name}]):
    @invariant
    def never_negative(self) -> bool:
        return all(self.nodes[s].count >= {least} for s in Id)

    @constraint
    def few(self) -> bool:
        return all(self.nodes[s].count <= 1 for s in Id)


MODELS = [Model(name="one", protocol=Counters, sizes={{Id: 1}})]


class Lemmas(Counters):
    @lemma
    def messages_right(self) -> bool:
        return all(m.by >= {step} if isinstance(m, Up) else m.to == 0 for _, _, m in self.sent)
"""
SAFE = {
    "name": "Counter",
    "picked": "x_1",
    "first": "Up",
    "up": "self.add(message.by)",
    "reset": "if self.count > 0:\n\tself.count -= 1\nself.add(0)",
    "least": 0,
    "step": 1,
}
UNPROVED = {
    "another local": {"picked": "x_2"},
    "another argument": {"up": "self.add(-message.by)"},
    "after the block": {"reset": "if self.count > 0:\n\tpass\nself.count -= 1\nself.add(0)"},
    "in the other block": {
        "reset": "if self.count > 0:\n\tpass\nelse:\n\tself.count -= 1\nself.add(0)"
    },
    "another test": {"reset": "if self.count >= 0:\n\tself.count -= 1\nself.add(0)"},
    "a loop": {"reset": "for _ in Id:\n\tself.count -= 1"},
    "the other class": {"first": "Reset", "up": "self.add(message.to - 1)"},
    "a weaker lemma": {"step": -1},
    "a stronger claim": {"least": 1},
}
PROVED = {
    "a new helper call": {"up": "self.add(message.by)\nself.add(1)"},
    "another name": {"name": "Tally"},
    "a reset": {"reset": "self.count = 0"},
}


@pytest.fixture
def prove(tmp_path, monkeypatch):
    """Prove an edit of the safe file. Return the exit code, and the failures of each lemma."""
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))

    def run(edit, *options):
        parts = {k: str(x).replace("\n", "\n\t\t\t") for k, x in (SAFE | edit).items()}
        (folder := tmp_path / f"run{len([*tmp_path.iterdir()])}").mkdir()
        (folder / "counter.py").write_text(NODES.format(**parts).expandtabs(4), "utf-8")
        code, said = run_here(["prove", "counter.py", "--jobs=1", "--json", *options], folder)
        return code, {k: list_failures(x) for k, x in read_answer(said)[1].items()}

    return run


@pytest.fixture
def encoded(monkeypatch):
    """The cases of `receive` after which a lemma is encoded."""
    seen, encode = set(), QueryEncoder.queries

    def queries(self, obligation, *args, **kwargs):
        made = encode(self, obligation, *args, **kwargs)
        if "settled" in kwargs and obligation.name == "receive/never_negative":
            seen.update(x.name.rpartition(".")[2] for x in made)
        return made

    monkeypatch.setattr(QueryEncoder, "queries", queries)
    return seen


@pytest.mark.critical
@pytest.mark.parametrize("edit", UNPROVED)
def test_a_wrong_edit_fails_as_it_does_without_the_cache(edit, prove):
    assert prove({})[0] == 0
    code, failures = prove(UNPROVED[edit])
    assert (code, failures) == prove(UNPROVED[edit], "--no-cache")
    assert code in (12, 14)
    assert "not inductive" in failures["never_negative"].values()


@pytest.mark.parametrize(
    ("edit", "cases"),
    [("a new helper call", {"Up"}), ("another name", set()), ("a reset", {"Reset"})],
)
def test_only_a_handler_that_differs_is_encoded(edit, cases, prove, encoded):
    assert (prove({})[0], encoded) == (0, {"Up", "Reset"})
    encoded.clear()
    assert (prove(PROVED[edit])[0], encoded) == (0, cases)


@pytest.mark.parametrize("option", ["--no-cache", "--lock", "--seeds=1"])
def test_an_option_that_needs_the_solver_encodes_every_handler(option, prove, encoded):
    assert prove({})[0] == 0
    encoded.clear()
    assert (prove(PROVED["a reset"], option)[0], encoded) == (0, {"Up", "Reset"})


@pytest.mark.critical
def test_random_edits_with_one_cache(prove, sample):
    draw, edits = random.Random(131), [*UNPROVED.values(), *PROVED.values()]
    for _ in range(2 if sample else 12):
        edit = {k: x for own in draw.sample(edits, 2) for k, x in own.items()}
        if edit.get("first") == "Reset":
            edit["up"] = UNPROVED["the other class"]["up"]
        assert prove(edit) == prove(edit, "--no-cache"), edit


STEPS = """
from ballotproof import *


class Site(Sort): ...


class Group({groups}[Site]): ...


class Steps(Protocol):
    step = Const[int]()

    x: int
    y: int
    ok: bool

    def init(self) -> None:
        self.x = 0
        self.y = 0
        self.ok = True

    @assumption
    def forward(self) -> bool:
        return self.step >= {step}

    @action
    def move(self) -> None:
        self.x += self.step
        self.y = self.x

    @action
    def meet(self, p: Group, q: Group) -> None:
        self.ok = any(s in q for s in p)

    @invariant
    def have_met(self) -> bool:
        return self.ok

    @constraint
    def few(self) -> bool:
        return self.x <= 1


MODELS = [Model(name="one", protocol=Steps, sizes={{Site: 1}}, constants={{"step": 1}})]


class Lemmas(Steps):
    @lemma
    def {first}_positive(self) -> bool:
        return self.{first} >= 0

    @lemma(uses=[{first}_positive])
    def {second}_positive(self) -> bool:
        return self.{second} >= 0
"""


@pytest.mark.critical
@pytest.mark.parametrize(
    ("before", "after", "failing"),
    [
        ({}, {"step": -1}, "x_positive"),
        ({}, {"groups": "SubsetOf"}, "have_met"),
        # Each lemma follows from the other after the step, so only the first one fails.
        ({"step": -1}, {"step": -1, "first": "y", "second": "x"}, "y_positive"),
    ],
    ids=["a weaker assumption", "no quorums", "a later lemma after the step"],
)
def test_a_handler_is_proved_again_if_it_may_assume_less(
    before, after, failing, tmp_path, monkeypatch
):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))

    def list_failing(name, edit):
        parts = {"groups": "QuorumOf", "step": 1, "first": "x", "second": "y"} | edit
        (folder := tmp_path / name).mkdir()
        (folder / "steps.py").write_text(STEPS.format(**parts), "utf-8")
        _, said = run_here(["prove", "steps.py", "--jobs=1", "--json"], folder)
        return [k for k, x in read_answer(said)[1].items() if list_failures(x)]

    assert failing not in list_failing("before", before)
    assert list_failing("after", after) == [failing]
