"""The drafts of "Write the argument" get the answers that it shows, and the gallery is proved."""

import re
import shutil
import sys

import pytest

from .command import run_here
from .pages import DOCS, texts

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

import gallery_pages

HOW_TO = DOCS / "how_to"

TWINS = {
    "caspaxos": ("promise: Durable[Ballot | None]", "promise: Ballot | None", "promises_true"),
    "omnipaxos": (
        "promised_rnd: Durable[Round | None]",
        "promised_rnd: Round | None",
        "logs_copied",
    ),
    "ben_or": ("if most(len(zeros)):", "if zeros:", "proposals_backed"),
    "tendermint": ("self.locked_round <= m.valid_round", "True", "prevotes_respect_locks"),
    "two_phase_commit": ("yes_record: Durable[bool]", "yes_record: bool", "votes_true"),
    "stoppable": ("any(j > slot and", "False and any(j > slot and", "none_after_stop"),
    "delos": ("sealed: Durable[frozenset[int]]", "sealed: frozenset[int]", "seals_last"),
}
"""For each protocol of the gallery, an unsafe edit and a lemma that it breaks."""


def test_each_draft_gets_the_answer_that_the_guide_shows(tmp_path):
    """The solver and the sampler may choose other values, so the states are not compared."""
    shutil.copy(HOW_TO / "argument/dependencies.py", tmp_path)
    whole = (HOW_TO / "argument/dependencies_proof.py").read_text("utf-8")
    head, *lemmas = whole.replace("a in self.nodes[r].seen", "r in self.nodes[a].seen").split(
        "    @lemma\n"
    )
    shown = texts(HOW_TO / "prove.md", "text", "Write the argument")
    for count, code, text in zip((1, 3, 4), (14, 14, 12), shown, strict=True):
        draft = "    @lemma\n".join([head, *lemmas[:count]])
        (tmp_path / "dependencies_proof.py").write_text(draft, "utf-8")
        result, said = run_here(["prove", "dependencies_proof.py", "--jobs=1"], tmp_path)
        lines = re.findall(r"(?m)^ {2,4}[a-z].*", text)
        assert len(lines) >= 4
        assert (result, [x for x in lines if x not in said]) == (code, []), said


def test_each_page_of_the_gallery_has_its_theorem_every_lemma_and_the_protocol():
    pages = {path.stem: text for path, text in gallery_pages.pages().items()}
    assert pages.keys() == TWINS.keys()
    for name, page in pages.items():
        protocol, proof = (
            (HOW_TO / f"gallery/{name}{end}.py").read_text("utf-8") for end in ("", "_lemmas")
        )
        lemmas = re.findall(r"(?s)@lemma.*?def (\w+)", proof)
        assert re.findall(r"(?m)^\*\*(\w+)\*\* &ensp; \w", page) == lemmas
        assert protocol[protocol.index("\nclass ") :] in page
        theorem = re.search(r"(?s)\*\*Theorem\.\*\*(.+?)\*\*Idea\.\*\*", page)[1]
        assert re.findall(r"`(\w+)`", theorem) == re.findall(r"@invariant\s+def (\w+)", protocol)


@pytest.mark.slow
@pytest.mark.nightly("caspaxos", "omnipaxos", "ben_or", "tendermint", "stoppable", "delos")
@pytest.mark.parametrize("name", TWINS)
def test_a_proof_of_the_gallery_is_certified_and_its_unsafe_twin_is_not_proved(name, tmp_path):
    shutil.copytree(HOW_TO / "gallery", tmp_path, dirs_exist_ok=True)  # with the lock files
    command = ["prove", f"{name}_lemmas.py", "--jobs=1"]
    if name == "stoppable":  # its text shows validity, for which no certificate is found
        code, said = run_here([*command, "--strict"], tmp_path)
        assert code == 0, said
        with (tmp_path / "stoppable_lemmas.py").open("a", encoding="utf-8") as file:
            file.write('WAIVED = {"StoppableCluster.validity": "it has no certificate"}\n')
    code, said = run_here([*command, "--strict", "--certify", "out"], tmp_path)
    assert code == 0, said
    old, new, lemma = TWINS[name]
    text = (tmp_path / f"{name}.py").read_text("utf-8")
    (tmp_path / f"{name}.py").write_text(text.replace(old, new, 1), "utf-8")
    code, said = run_here([*command, "--obligation", lemma], tmp_path)
    assert code in (12, 14)
    assert re.search(rf"{lemma} +(false|not inductive)", said), said
