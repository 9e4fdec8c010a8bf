"""The exercises of the lessons, done as the pages say: a right answer passes, a wrong one fails."""

from __future__ import annotations

import re
import shlex
import textwrap

import pytest

from ballotproof.proofs.machine import raft_facts
from ballotproof.spec.machine.raft import Rules

from .command import run_here
from .pages import DOCS


def fenced(lesson, language):
    text = (DOCS / "tutorial" / f"{lesson}.md").read_text(encoding="utf-8")
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", text)


def marked(folders, name, text, command):
    folder = folders.mktemp("exercise")
    (folder / name).write_text(text, encoding="utf-8")
    return run_here(shlex.split(command)[1:], folder)[1]


def test_repair_paxos_and_break_it_again(tmp_path_factory, tmp_path):
    def mark(text):
        return marked(tmp_path_factory, "my_paxos.py", text, "ballotproof check my_paxos.py")

    repaired = run_here(["example", "my_paxos"], tmp_path)[1].replace("# ", "")
    assert "but the change is untested" in mark(repaired)  # it is Paxos again
    assert "promises_truthful violated" in mark(re.sub(r"self.vote\[a\] = .*", "", repaired))


def test_a_protocol_from_an_empty_file(tmp_path_factory):
    (check,) = fenced("8_your_own", "sh")

    def mark(text):
        return marked(tmp_path_factory, "seat.py", text, check)

    *parts, answer = fenced("8_your_own", "python")
    typed = "\n\n".join(parts)
    assert "sold_once violated" in mark(typed)
    guard = next(line for line in answer.splitlines() if "require" in line)
    fixed = typed.replace("receive(m)\n", f"receive(m)\n    {guard}\n")
    assert "holds in every run on 3 offices" in mark(fixed)
    assert "key_travels never reached" in mark(fixed.replace("m.number >", "m.number - 1 =="))


def test_the_missing_lemma(tmp_path_factory, tmp_path):
    given = run_here(["example", "seat_proof"], tmp_path)[1]

    def answer_for(lemma):
        text = given.replace("    # Your lemma goes here.", textwrap.indent(lemma, "    "))
        return marked(tmp_path_factory, "seat_proof.py", text, *fenced("9_proof", "sh"))

    def proves(lemma):
        return " is proved for every size" in answer_for(lemma)

    answer = fenced("9_proof", "python")[-1]
    assert proves(answer)
    assert proves(re.sub(r"all\(.*", "sum(1 for o in Office if self.has_key[o]) <= 1", answer))
    said = answer_for(answer.replace("o == p", "o != p"))
    assert (" is proved for every size" in said, "a reachable state violates" in said) == (
        False,
        True,
    ), said


def test_the_proof_without_that_lemma_is_called_not_inductive(tmp_path):
    said = run_here(["prove", "examples.seat_proof::Lemmas"], tmp_path)[1]
    assert "sell/no_key_after_sale: not inductive" in said
    assert "neither proved nor refuted" not in said


def test_the_lesson_on_safety_names_rules_and_facts_that_exist():
    text = (DOCS / "tutorial" / "production_6_proof.md").read_text(encoding="utf-8")
    rules = re.findall(r"(?m)^\| `([a-z_]+)` \|", text)
    facts = re.findall(r"(?m)^\| `\w+` \| `(\w+)` \|", text)
    assert (len(rules), len(facts)) == (7, 5)
    assert [x for x in rules if not hasattr(Rules, x)] == []
    assert [x for x in facts if not hasattr(raft_facts, x)] == []


@pytest.mark.slow
def test_the_variant_of_that_lesson_is_proved_with_its_fact(tmp_path_factory):
    text = "\n\n".join(fenced("production_6_proof", "python"))
    (command,) = fenced("production_6_proof", "sh")
    said = marked(tmp_path_factory, "notices.py", text, f"{command} --details")
    assert ": proved for every size" in said, said
    assert "1 written" in said, said
