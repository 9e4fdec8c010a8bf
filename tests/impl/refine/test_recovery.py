"""The cores and the node bases recover from random pasts, and their faulty versions do not."""

import subprocess
import sys
from pathlib import Path

import pytest

from ballotproof.recovery import check_recovery
from ballotproof.spec.lang.errors import UsageError

from ..mutants import Mutant, changed
from .progress_bugs import MISSED, REPORTED, SHIPPED

TARGETS = [
    *("impl.raft", "impl.paxos.multi", "impl.paxos.single_decree"),
    *("nodes.raft::Raft", "nodes.raft::RaftRegister", "nodes.abd", "nodes.paxos"),
]


@pytest.mark.parametrize("target", TARGETS)
def test_each_bare_majority_recovers(target):
    goal = "output" if target == "nodes.paxos" else None
    found = check_recovery(target, recoveries=500, goal=goal)
    assert (found.stall, found.recoveries) == (None, 500)


def test_a_users_stall_is_found_and_its_seed_repeats_it(tmp_path):
    (tmp_path / "stubborn.py").write_text(
        "from ballotproof import Cluster, Model\n"
        "from ballotproof.spec.nodes import raft\n"
        "class Stubborn(raft.Raft):\n"
        "    def on_append_reply(self, sender: raft.Id, m: raft.AppendReply) -> None:\n"
        "        if m.success:\n"
        "            super().on_append_reply(sender, m)\n"
        "class Stubborns(raft.RaftCluster, Cluster[Stubborn]): ...\n"
        "MODELS = [Model(name='m', protocol=Stubborns, sizes={raft.Id: 3, raft.Command: 1},\n"
        "                constants={'max_term': 1, 'max_log': 1})]\n"
    )
    found = check_recovery(str(tmp_path / "stubborn.py"))
    assert "fail to output a new command" in found.stall
    seed = int(found.stall.partition("seed=")[2].split()[0])
    assert check_recovery(str(tmp_path / "stubborn.py"), seed=seed).stall == found.stall


def test_the_limit_on_messages_is_enforced():
    assert "within 3 messages" in check_recovery("impl.raft", messages=3).stall


@pytest.mark.parametrize("wrong", [{"recoveries": 0}, {"goal": "commit"}, {"servers": 3}])
def test_wrong_arguments_are_refused(wrong):
    with pytest.raises(UsageError):
        check_recovery("impl.raft", **wrong)


def test_each_bug_has_its_place():
    for name, edit in (REPORTED | SHIPPED).items():
        assert changed(Mutant(name, *edit)).text


@pytest.mark.slow
@pytest.mark.nightly
def test_each_bug_is_found():
    names = [x for x in REPORTED | SHIPPED if x not in MISSED]
    command = [sys.executable, "-m", "tests.impl.refine.progress_bugs", *names]
    text = subprocess.check_output(command, cwd=Path(__file__).parents[3], text=True)
    assert text.count(", stall: ") == len(names), text
