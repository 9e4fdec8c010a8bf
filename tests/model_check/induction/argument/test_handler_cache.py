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
