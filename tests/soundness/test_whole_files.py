"""A pass accounts for everything in the user's file. The inputs are model-written."""

import shutil
from pathlib import Path

import pytest

from ballotproof import check, prove
from ballotproof.model_check.discovery.discover import find_models, find_protocol, import_file

from ..docs.command import run_here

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
        ("check two_paxos.py --no-grow", "HastyCluster/3-nodes-2-ballots: agreement violated"),
        ("check beside_spec.py", "LeaderlessCluster/two: agreement violated"),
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
        ("class Lemmas(Sequencers, Cluster[Twice]): ...", ["Lemmas"]),
        ("class TwiceCluster(Sequencers): ...", ["TwiceCluster", "MyTwiceCluster"]),
        (
            "class Other(Sequencer): ...\nclass A(Sequencers, Cluster[Twice]): ...\n"
            "class B(A, Cluster[Other]): ...",
            ["A", "B"],
        ),
    ],
    ids=["bare", "written", "name taken", "cluster of a sibling"],
)
def test_a_cluster_stands_only_for_those_that_run_its_nodes(more, expected, tmp_path):
    text = (FILES / "sequencer.py").read_text().partition("MODELS")[0] + VARIANT + more
    (file := tmp_path / f"unlisted_{len(more)}.py").write_text(text)
    assert [x.model.protocol.__name__ for x in find_models(str(file))][: len(expected)] == expected
