"""`check` and `prove` hold a protocol to its contract. The protocol is that of the manual."""

import re
import shlex

import pytest

from ballotproof.model_check.induction.certificates import checker

from ....docs.command import run_here
from ....docs.pages import DOCS, blocks

SEQUENCER = next(x.text for x in blocks(DOCS / "how_to" / "contract.md") if x.language == "python")
TWICE = "self.output(message)\n", "self.output(message)\n            self.output(message)\n"
FORGETS = "numbered: Durable[int]", "numbered: int"
INVENTS = (
    "self.broadcast(Done(self.numbered, request.command))",
    "self.broadcast(Done(self.numbered, Command.first()))",
)
ORDERED = "class Command(Sort)", "class Command(TotalOrder)"
PLAIN_PYTHON = "self.applied += 1", "self.applied += int('{}'.format(1))"
PROMISES_PROGRESS = '.without("progress")', ""
DROPS_ORDER = '"progress"', '"progress", "order"'
WITHOUT_CLUSTER = (
    FORGETS,
    (SEQUENCER[SEQUENCER.index("class Sequencers") : SEQUENCER.index("MODELS")], ""),
    ("protocol=Sequencers", "protocol=Sequencer"),
)
COUNTS_FROM_ONE = (
    ("applied: Durable[int] = 0", "applied: Durable[int] = 1"),
    (".applied + 1", ".applied"),
)


def run_on(folder, command, *edits, options=()):
    text = SEQUENCER
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    (folder / "sequencer.py").write_text(text, "utf-8")
    return run_here([command, "sequencer.py", "--jobs", "1", *options], folder)


TWO_PARTS = (
    ("class Put:\n", "class Put:\n    at: Id\n"),
    ("    number: int\n", "    number: int\n    at: Id\n"),
    ("self.numbered, request.command", "self.numbered, request.at, request.command"),
)
CHECKS = {
    "two parts": (TWO_PARTS, 0, "no sampled run breaks order and validity"),
    "correct": ([], 0, "contract: no sampled run breaks order; validity holds"),
    "plain Python": ([PLAIN_PYTHON], 0, "no sampled run breaks order and validity"),
    "order in plain Python": ([PLAIN_PYTHON, TWICE], 12, "applies_in_order violated"),
    "agreement": ([FORGETS], 12, "agreement violated"),
    "cause": ([FORGETS], 12, "resets numbered; a field survives only if its type is `Durable"),
    "validity": ([ORDERED, INVENTS], 12, "applies_only_submitted violated"),
    "progress": ([PROMISES_PROGRESS], 13, "recovers violated"),
    "no cluster": (WITHOUT_CLUSTER, 12, "agreement violated"),
    "dropped": ([TWICE, DROPS_ORDER], 0, "the contract drops order"),
}


@pytest.mark.parametrize(("edits", "code", "text"), CHECKS.values(), ids=CHECKS)
def test_one_declaration_gives_check_every_clause(edits, code, text, tmp_path):
    found, said = run_on(tmp_path, "check", *edits, options=["--details"] * (not code))
    assert (found, text in " ".join(said.split())) == (code, True), said


@pytest.mark.critical
def test_a_wrong_order_fails_and_its_run_is_replayed(tmp_path):
    code, said = run_on(tmp_path, "check", TWICE)
    assert (code, "applies_in_order violated" in said) == (12, True), said
    assert "IndexInsteadOf(1, 2)" in said, said
    code, said = run_here(shlex.split(re.search("to replay: ballotproof (.*)", said)[1]), tmp_path)
    assert (code, "applies_in_order violated" in said) == (12, True), said


PROOFS = {
    "correct": ([], 0, "also proved, of the contract: order, validity"),
    "order": ([TWICE], 12, "violates applies_in_order"),
    "no count": (COUNTS_FROM_ONE, 15, "not proved: order (contract)"),
}


@pytest.mark.slow
@pytest.mark.parametrize(("edits", "code", "text"), PROOFS.values(), ids=PROOFS)
def test_prove_proves_refutes_or_names_each_clause(edits, code, text, tmp_path):
    found, said = run_on(tmp_path, "prove", *edits, options=["--details"])
    assert (found, text in said) == (code, True), said


OTHER_REQUEST = (
    ("class Done:", "class Hint:\n    command: Command\n\n\n@record\nclass Done:"),
    ("request: Put)", "request: Put | Hint)"),
    ("if self.me == Id.first():", "if self.me == Id.first() and isinstance(request, Put):"),
)
REMEMBERS_HINT = (
    *OTHER_REQUEST,
    ("    applied: Durable", "    hint: Command | None = None\n    applied: Durable"),
    ("Hint) -> None:\n", "Hint) -> None:\n        self.hint = request.command\n"),
)
CERTIFICATES = {
    "correct": ([], ["order", "validity"], "no other property is declared"),
    "not proved": (COUNTS_FROM_ONE, ["validity"], "order (contract)"),
    "other request": (OTHER_REQUEST, ["order", "validity"], "no other property is declared"),
    "stored hint": (REMEMBERS_HINT, ["order"], "validity (contract)"),
}


@pytest.mark.critical
@pytest.mark.parametrize(("edits", "clauses", "left_out"), CERTIFICATES.values(), ids=CERTIFICATES)
def test_a_certificate_covers_each_clause_or_names_it(edits, clauses, left_out, tmp_path, capsys):
    code, said = run_on(tmp_path, "prove", *edits, options=["--certify", "made"])
    expected = 15 if "(contract)" in left_out else 0
    assert (code, f"with {' and '.join(clauses)};" in said) == (expected, True), said
    assert checker.main([str(tmp_path / "made")]) == 0
    report = capsys.readouterr().out
    assert re.findall(r": (order|validity): verified", report) == clauses
    assert re.findall("not proved: (.*)", report)[0] == left_out
    assert ("applies_only_submitted" in report) == ("validity" in clauses)


ROTATES = """\
from dataclasses import replace
from ballotproof.spec.nodes.raft import Raft

class Rotates(Raft):
    def replicate(self) -> None:
        super().replicate()
        self.set_timer("timer", 500)
"""


@pytest.mark.parametrize("is_meant", [False, True])
def test_elections_without_a_fault_warn_unless_they_are_declared(is_meant, tmp_path):
    declared = "    contract = replace(Raft.contract, stable_leader=False)\n" * is_meant
    (tmp_path / "rotates.py").write_text(ROTATES + declared, "utf-8")
    code, said = run_here(["check", "rotates.py", "--jobs", "1", "--effort", "0.02"], tmp_path)
    assert (code, "no leader lasts" in said) == (0, not is_meant), said
