"""The reports of `ci` put the bug of a variant at its changed line, once."""

import json

from tests.docs.command import run_here

BASE = """\
from ballotproof import Cluster, Node, Sort, invariant


class Id(Sort, prefix="s"): ...


class Gate(Node[Id, bool, bool]):
    def on_request(self, request: bool) -> None:
        if self.admits(request):
            self.output(request)

    def admits(self, request: bool) -> bool:
        return request


class Gates(Cluster[Gate]):
    @invariant
    def only_true(self) -> bool:
        return all(x for _, x in self.outputs)
"""

VARIANT = """\
from ballotproof import Cluster, Model
from gate_base import Gate, Gates, Id


class Open(Gate):
    def admits(self, request: bool) -> bool:
        return True


class OpenGates(Gates, Cluster[Open]): ...


MODELS = [Model(name=f"n{n}", protocol=OpenGates, sizes={Id: n}) for n in (1, 2)]
"""
CAUSE = "only_true violated in 1 step; in step 1, admits returns True; Gate returns False"


def list_findings(folder):
    options = ["--sarif", "out.sarif", "--gitlab", "out.json", "--jobs", "1"]
    code, output = run_here(["ci", "open_gate.py", *options], folder)
    assert code == 12, output
    assert "2 failed" in output
    (run,) = json.loads((folder / "out.sarif").read_text())["runs"]
    (result,), (issue,) = run["results"], json.loads((folder / "out.json").read_text())
    (annotation,) = (x for x in output.splitlines() if x.startswith("::error"))
    for text in (result["message"]["text"], issue["description"], annotation):
        assert CAUSE in text
    return [
        result["locations"][0]["physicalLocation"]["region"]["startLine"],
        issue["location"]["lines"]["begin"],
        int(annotation.partition("open_gate.py,line=")[2].partition(",")[0]),
    ]


def test_one_bug_is_one_finding_at_the_changed_line(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "kept"))
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    for name in ("GITHUB_WORKSPACE", "GITHUB_STEP_SUMMARY", "CI_PROJECT_DIR"):
        monkeypatch.delenv(name, raising=False)
    (tmp_path / "gate_base.py").write_text(BASE)
    (tmp_path / "open_gate.py").write_text(VARIANT)
    assert list_findings(tmp_path) == [7] * 3
    (tmp_path / "open_gate.py").write_text(f"# A comment moves each line.\n{VARIANT}")
    assert list_findings(tmp_path) == [8] * 3
