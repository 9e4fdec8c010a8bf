"""Each program gets the models of the cores for which it was written."""

import runpy

import pytest

from ballotproof.model_check.discovery.discover import shipped_modules
from ballotproof.proofs.impl._release_0_2.recognition import is_written_for_0_2
from ballotproof.spec.lang.errors import UsageError

from .samples import DATA, run

ROOT = DATA.parents[1]
RAFT = """\
from ballotproof.proofs.impl.raft import RaftCore as Base, Id
class Between(Base): pass
class Mine(Between):
    """
PAXOS = "from ballotproof.proofs.impl.paxos import multi\nclass Mine(multi.MultiPaxosCore):\n    "


@pytest.mark.parametrize(
    ("text", "is_old"),
    [
        (RAFT + "def f(self): return self.window", True),
        (RAFT + "def f(self): return self.before.config.window", False),
        (RAFT + "clock: int\n    def f(self): return self.clock", False),
        (RAFT + "def f(self): return self.clock + self.longest_lease", False),
        (RAFT + "def f(self): return [self.due[a] for a in Id]", True),
        (RAFT + "def f(self): return [self.due[pair] for pair in self.due]", False),
        (RAFT + "def f(self, a): return self.log(a).choices.hint", True),
        (RAFT + "def f(self): return [x.applied for x, _ in self.answered]", True),
        (RAFT + "def restart(self, node, joins, synced): pass", True),
        (RAFT + "def restart(self, node, joins, synced, x): pass", False),
        (RAFT + "m = f(p.instances[0], constants=m.constants | {'lease_ticks': 0})", True),
        (RAFT + "m = f(p.instances[0], constants=m.constants | {'choices': ()})", False),
        (PAXOS + "def f(self): return self.window", False),
        (PAXOS + "def f(self): self.compact(1, 2)", True),
        (PAXOS + "m = Model(constants={**multi.OPTIONS, 'window': 1})", True),
        (PAXOS + "m = Model(constants={**multi.OPTIONS, 'image_names': {1}})", False),
    ],
)
def test_the_release_is_recognised(text, is_old, tmp_path):
    (tmp_path / "helper.py").write_text(text)
    (tmp_path / "main.py").write_text("from helper import Mine")
    assert is_written_for_0_2([str(tmp_path / "main.py")]) is is_old


@pytest.mark.parametrize(
    "line",
    [
        "from ballotproof.proofs.impl.raft_core.cluster import *",
        "from ballotproof.proofs.impl.raft import *",
        "import ballotproof.proofs.impl.raft as r; RaftCore = r.RaftCore",
        "import ballotproof.proofs.impl.raft; RaftCore = ballotproof.proofs.impl.raft.RaftCore",
    ],
)
def test_the_setting_chooses_the_release_for_any_import(line, tmp_path):
    def load(release):
        (file := tmp_path / "mine.py").write_text(f"BALLOTPROOF_CORE_MODELS = '{release}'\n{line}")
        return runpy.run_path(str(file))["RaftCore"]

    assert "clock" in load("0.2.0").__annotations__
    assert "clocks" in load("current").__annotations__
    with pytest.raises(UsageError, match=r'write "0\.2\.0" or "current"'):
        load("2")


def test_one_command_checks_both_releases_and_names_the_weaker_model(monkeypatch):
    monkeypatch.chdir(DATA)
    files = "version_4/programs/multi_model.py version_5/programs/multi_model.py"
    text = run(f"check {files} --steps 1 --engine interpret --json").stdout
    _, old, new = text.split('"module":')
    assert "the model of 0.2.0 applies" in old
    assert "0.2.0" not in new
    assert '"verdict": "unknown"' in new


@pytest.mark.slow
@pytest.mark.nightly
def test_our_own_code_uses_only_the_current_models():
    assert not [x for x in shipped_modules("ballotproof.proofs") if "_release_" in x]
    for room in ("benchmarks", "docs", "impl", "model_check", "proofs", "spec", "tests"):
        for file in (ROOT / room).rglob("*.py"):
            if {"data", "compatibility", "_release_0_2", "releases.py", "_build"} & {*file.parts}:
                continue
            text = file.read_bytes()
            assert b"_release_0_2" not in text
            assert b"proofs.impl" not in text or not is_written_for_0_2([str(file)]), file


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("file", ["raft_lemma.py", "multi_lemma.py"])
def test_a_whole_proof_of_0_2_0_holds_for_the_current_core(file, monkeypatch):
    monkeypatch.chdir(DATA / "version_4" / "programs")
    result = run(f"prove {file}")
    assert result.exit_code == 0, result.output
    assert "the model of 0.2.0 applies" in " ".join(result.output.split())
