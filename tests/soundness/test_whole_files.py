"""A pass accounts for everything in the user's file. The inputs are model-written."""

import os
import shutil
from itertools import islice
from pathlib import Path
from textwrap import indent

import pytest

from ballotproof import check, prove
from ballotproof.model_check.checking.clause_plan import monitor_model
from ballotproof.model_check.discovery.discover import find_models, find_protocol, import_file
from ballotproof.model_check.rounds.campaign import search_by_rounds

from ..docs.command import run_here
from .whole_files.trials import is_wrong, list_trials, run_commands

FILES = Path(__file__).parents[1] / "data" / "whole_files"


@pytest.fixture
def folder(tmp_path):
    return shutil.copytree(FILES, tmp_path / "files")


def run(folder, line):
    code, said = run_here([*line.split(), "--jobs", "1"], folder)
    return code, " ".join(said.split())


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (
            "check two_paxos.py --no-grow --details",
            "HastyCluster/3-nodes-2-ballots: agreement violated",
        ),
        ("check beside_spec.py --details", "LeaderlessCluster/two: agreement violated"),
        ("prove beside_spec.py", "a reachable state violates agreement"),
        ("ci beside_spec.py", "agreement violated"),
        ("check counting.py", "only_first_numbers violated"),
        ("check counting.py::Counting", "only_first_numbers violated"),
        ("prove counting.py", "a reachable state violates only_first_numbers"),
    ],
)
def test_every_variant_is_checked_against_every_cluster_of_its_base(line, expected, folder):
    code, said = run(folder, line)
    assert (code, expected in said) == (12, True), said


VARIANT = """
class Twice(Sequencer):
    def on_request(self, request: Put) -> None:
        super().on_request(request)
        self.numbered += 1
"""


def test_the_python_api_takes_every_cluster_of_the_base(tmp_path):
    (file := tmp_path / "with_two_clusters.py").write_text(
        (FILES / "base.py").read_text() + VARIANT
    )
    node = import_file(file).Twice
    assert "only_first_numbers violated" in check(node).headline
    assert prove(node).counterexample is not None
    assert all(find_protocol(x.source) is x.model.protocol for x in find_models(str(file)))


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ("", ["Sequencers", "TwiceCluster"]),
        ("class Lemmas(Sequencers, Cluster[Twice]): ...", ["Sequencers", "Lemmas"]),
        ("class TwiceCluster(Sequencers): ...", ["TwiceCluster", "MyTwiceCluster"]),
        (
            "class Other(Sequencer): ...\nclass A(Sequencers, Cluster[Twice]): ...\n"
            "class B(A, Cluster[Other]): ...",
            ["Sequencers", "A", "B"],
        ),
    ],
    ids=["bare", "written", "name taken", "cluster of a sibling"],
)
def test_a_cluster_stands_only_for_those_that_run_its_nodes(more, expected, tmp_path):
    text = (FILES / "sequencer.py").read_text().partition("MODELS")[0] + VARIANT + more
    (file := tmp_path / f"unlisted_{len(more)}.py").write_text(text)
    assert [x.model.protocol.__name__ for x in find_models(str(file))][: len(expected)] == expected


@pytest.mark.parametrize(
    ("line", "code", "expected"),
    [
        ("check one_field.py", 12, "agreement violated"),
        ("prove one_field.py", 12, "violates agreement"),
        ("check new_output.py", 12, "outputs Executed"),
        ("check named_agreement.py", 12, "agreement_of_contract violated"),
        ("prove named_agreement.py", 12, "violates agreement_of_contract"),
        ("prove lemma_named.py", 12, "violates agreement_of_contract"),
        ("check other_request.py", 15, "validity was not checked: a node may apply a command from"),
        ("prove other_request.py", 15, "validity was not proved"),
        ("check notice.py", 15, "order was not checked: Committed may make a node skip"),
        ("prove notice.py", 15, "snapshot=Restored"),
        ("check sequencer.py", 0, "agreement compares Done.command at each Done.number"),
        ("check quorum_size.py --no-grow", 15, "since nothing reads quorum_size"),
    ],
)
def test_a_strict_pass_has_compared_all_of_the_contract(line, code, expected, folder, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.02")
    found, said = run(folder, f"{line} --strict")
    assert (found, expected in said) == (code, True), said


def test_the_last_line_counts_the_gaps_and_notes(folder):
    code, said = run_here(["check", "dedented.py", "--no-grow", "--jobs", "1", "--details"], folder)
    assert (code, said.splitlines()[-1]) == (
        15,
        "0 passed, 2 failed: not fully checked (exit code 15); 1 gap, 1 note",
    )


HIDES = "if self.chosen[slot].command is not None:"


@pytest.mark.parametrize(("test", "code"), [(HIDES, 0), (f"{HIDES[:-1]} and slot > 1:", 12)])
def test_a_node_may_hide_a_no_op_but_no_command(test, code, folder):
    (file := folder / "gaps_skipped.py").write_text(file.read_text().replace(HIDES, test))
    model = monitor_model(import_file(file).MODELS[0], ("order",))
    failure = search_by_rounds(model, is_translated=True, effort=0.2).failure
    assert (failure and failure.violation.name) == ("applies_in_order" if code else None)


STREAMS = (
    ("    number: int\n    command: Command", "    number: int\n    command: Command | None"),
    (
        "self.numbered += 1\n",
        "self.numbered += 2\n            self.broadcast(Done(self.numbered - 1, None))\n",
    ),
    ("numbered <= 2", "numbered <= 4"),
    (
        "self.output(message)",
        "if message.command is not None:\n                self.output(message)",
    ),
)
KEEPS_VALUE = (
    (
        "    key: Key\n\n\n@record\nclass Done",
        "    key: Key\n    value: Value\n\n\n@record\nclass Done",
    ),
    ("request.key))", "request.key, request.value))"),
)
SENDS_VALUE = (*KEEPS_VALUE, ("self.payloads[message.key]", "message.value"))
MIXES_REQUESTS = (
    *SENDS_VALUE,
    ("written:", "value:"),
    ("request.key, request.value))", "request.key, self.first))"),
    ("    applied: D", "    first: Durable[Value | None] = None\n    applied: D"),
    (
        "        if self.me ==",
        "        if self.first is None:\n            self.first = request.value\n"
        "        if self.me ==",
    ),
)
WRAPS_VALUE = (
    *SENDS_VALUE,
    ("written: Value", "written: frozenset[Value]"),
    ("message.value))", "frozenset(Value)))"),
)
NOT_COVERED = "validity does not cover Put.value, which is only inside Done.written"
SELECTS = ("Command: 2})]", 'Command: 2}, properties=["agreement"])]')
TWICE = ("self.output(message)", "self.output(message)\n            self.output(message)")
SMALL = (
    (
        "    @constraint",
        "    @invariant\n    def small(self) -> bool:\n"
        "        return len(self.outputs) < 1\n\n    @constraint",
    ),
    ("import constraint", "import invariant, constraint"),
)
CANCEL = ("class Done:", "class Cancel: ...\n\n\n@record\nclass Done:")
LISTS = """\
    def requests(self, node: Id) -> frozenset[Put | Cancel]:
        return frozenset(Put(x) for x in Command)

    @constraint"""
KEEPS = """
class Keeps(Sequencer):
    def on_request(self, request: Put) -> None:
        assert self.numbered >= 0
class Cancels(Sequencer):
    def on_request(self, request: Put | Cancel) -> None:
        self.numbered = 0
class Both(Keeps, Cancels): ...
MODELS ="""
LEMMAS = """
class Lemmas(Sequencers):
    @lemma
    def numbered_once(self) -> bool:
        return all(
            a.number <= self.nodes[Id.first()].numbered and (a.number != b.number or a == b)
            for _, _, a in self.sent
            for _, _, b in self.sent
        )

    @lemma
    def was_sent(self) -> bool:
        return all(any(m == x for _, _, m in self.sent) for _, x in self.outputs)
"""
EDITS = {
    "hidden no-ops": ("check sequencer", STREAMS, 0, "; in-order execution and validity"),
    "hidden command": (
        "check sequencer",
        (*STREAMS, ("is not None:", "is not None and message.number > 2:")),
        12,
        "applies_in_order violated",
    ),
    "guessed part": ("check one_field", (), 12, "Done.written is taken for Put.value; if it is no"),
    "two parts": ("check one_field", SENDS_VALUE, 0, "compares Done.key and Done.written at"),
    "two parts, proved": (
        "prove one_field",
        SENDS_VALUE,
        0,
        "in-order execution and validity hold",
    ),
    "parts of two requests": (
        "check one_field",
        MIXES_REQUESTS,
        12,
        "applies_only_submitted violated",
    ),
    "lost part": (
        "check one_field",
        [("    written: Value\n", ""), (", self.payloads[message.key]", "")],
        65,
        "does not compare Put.value",
    ),
    "part in a container": ("check one_field", WRAPS_VALUE, 65, NOT_COVERED),
    "part in a container, proved": ("prove one_field", WRAPS_VALUE, 65, NOT_COVERED),
    "order of a selection": ("check sequencer", (SELECTS, TWICE), 12, "applies_in_order violated"),
    "unselected property": (
        "check sequencer",
        (SELECTS, *SMALL),
        15,
        "of Sequencers selects small",
    ),
    "removed agreement": (
        "check sequencer",
        [("    @constraint", "    agreement = None\n\n    @constraint")],
        15,
        "agreement, which Sequencer promises for Done, is not checked",
    ),
    "unlisted request": (
        "check sequencer",
        (
            CANCEL,
            ("request: Put)", "request: Put | Cancel)"),
            ("Id.first():", "Id.first() and isinstance(request, Put):"),
            ("    @constraint", LISTS),
        ),
        15,
        "no client sends Cancel",
    ),
    "request not passed on": (
        "check sequencer",
        (CANCEL, ("\nMODELS =", KEEPS)),
        15,
        "the request Cancel never reaches Cancels.on_request()",
    ),
    "replaced variant": (
        "check sequencer",
        [
            (
                "\nMODELS =",
                VARIANT
                + VARIANT.replace("Twice(Sequencer)", "Other(Twice)").replace(
                    "super().on_request(request)", "pass"
                )
                + "\nMODELS =",
            )
        ],
        15,
        "no run has applied a command",
    ),
    "lemma in place of the clause": (
        "prove sequencer",
        [
            ("\nMODELS =", LEMMAS.replace("was_sent", "agreement") + "\nMODELS ="),
            ("import constraint", "import lemma, constraint"),
        ],
        65,
        "the proof changes agreement",
    ),
    "no change": (
        "ci sequencer",
        [("\nMODELS =", "class Same(Sequencer): ...\nMODELS =")],
        15,
        "Same changes nothing in Sequencer",
    ),
    "no cluster": (
        "check sequencer",
        [("\nMODELS =", "class Spare(Node[Id, Done]): ...\nMODELS =")],
        15,
        "no cluster checks Spare",
    ),
    "nested variant": (
        "check sequencer",
        [("\nMODELS =", f"class Variants:{indent(VARIANT, '    ')}\nMODELS =")],
        15,
        "no model checks Variants.Twice",
    ),
    "variant in a list": (
        "check sequencer",
        [("\nMODELS =", f"{VARIANT}\nALL = [Twice]\ndel Twice\nMODELS =")],
        15,
        "no model checks Twice",
    ),
    "variant beside lemmas": (
        "prove sequencer",
        [
            ("\nMODELS =", LEMMAS + VARIANT + "\nMODELS ="),
            ("import constraint", "import lemma, constraint"),
        ],
        15,
        "no proof covers Twice",
    ),
}


@pytest.mark.parametrize(("line", "edits", "code", "expected"), EDITS.values(), ids=EDITS)
def test_what_no_stage_covers_is_named(line, edits, code, expected, folder, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.02")
    text = (file := folder / f"{line.split()[1]}.py").read_text()
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    file.write_text(text)
    found, said = run(folder, f"{line}.py --strict")
    assert (found, expected in said) == (code, True), said


@pytest.mark.parametrize("is_safe", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_the_commands_agree_with_a_plain_search_on_generated_files(is_safe, sample, tmp_path):
    trials = list_trials(int(os.environ.get("BALLOTPROOF_SEED", "0")), is_safe=is_safe)
    for trial in islice(trials, (2 if sample else 8) // (1 + is_safe)):
        (folder := tmp_path / str(trial.seed)).mkdir()
        for _, code, said in run_commands(trial, folder):
            assert not is_wrong(trial, code), f"BALLOTPROOF_SEED={trial.seed}\n{said}"
