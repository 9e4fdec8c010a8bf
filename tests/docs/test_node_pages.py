"""What the pages on node code and on liveness say beside their models."""

from __future__ import annotations

import re

import pytest

from ballotproof.model_check.discovery.companions import companions_of
from ballotproof.model_check.discovery.discover import shipped_models, shipped_modules
from ballotproof.running import LocalCluster

from .command import run_here
from .pages import DOCS, blocks


def test_the_table_of_progress_models_has_every_base():
    page = (DOCS / "how_to" / "progress.md").read_text(encoding="utf-8")
    table = page.partition("| base | goals |\n")[2].partition("\n\n")[0]
    models = shipped_models(x for x in shipped_modules() if not x.startswith("broken."))
    bases = {x.module for x in models if companions_of(x.model.protocol).progress}
    assert set(re.findall(r"`([\w.]+)`", table)) == bases


def test_a_constant_picks_one_node(tmp_path):
    """The first example of node code, with a fixed leader in each of the two ways."""
    first = next(x.text for x in blocks(DOCS / "how_to" / "nodes.md") if x.language == "python")
    rotating = "sorted(Replica)[self.view % len(Replica)]"
    assert rotating in first
    by_constant = (
        first.replace(rotating, "self.leader")
        .replace("    view: Durable", "    leader = Const[Replica]()\n    view: Durable")
        .replace("expect=", 'constants={"leader": 1}, expect=')
    )
    for name, text in (("a", first.replace(rotating, "Replica.first()")), ("b", by_constant)):
        (tmp_path / f"fixed_{name}.py").write_text(text, encoding="utf-8")
        code, said = run_here(["check", f"fixed_{name}.py"], tmp_path)
        assert code == 0, said


@pytest.mark.costly
def test_a_constant_map_of_leaders_is_proved(tmp_path):
    first = next(x.text for x in blocks(DOCS / "how_to" / "nodes.md") if x.language == "python")
    for old, new in {
        "@record": "class View(Sort): ...\n@record",
        "view: int": "view: View",
        "Lead, int]": "Lead, View]",
        "view: Durable[int] = 0": "leader_of = Const[Map[View, Replica]]()",
        "request: bool": "view: View",
        "self.view += 1": "pass",
        "sorted(Replica)[self.view % len(Replica)]": "self.leader_of[view]",
        "self.view": "view",
        "all(self.nodes[n].view <= 1 for n in Replica)": "True",
        "2}, expect": '2, View: 2}, constants={"leader_of": {1: 0, 2: 1}}, expect',
    }.items():
        assert old in first
        first = first.replace(old, new)
    (tmp_path / "scheduled.py").write_text(first, encoding="utf-8")
    code, said = run_here(["prove", "scheduled.py", "--jobs=1"], tmp_path)
    assert code == 0, said


@pytest.mark.costly
def test_the_second_process_of_the_roles_is_a_client(tmp_path):
    roles = next(x.text for x in blocks(DOCS / "how_to" / "nodes.md") if "class User" in x.text)
    file = tmp_path / "roles.py"
    imports = "from ballotproof import *\nfrom ballotproof import Cluster, Node\nMODELS = []\n"
    file.write_text(imports + roles, encoding="utf-8")
    with LocalCluster(file, data=tmp_path / "ballotproof-run", insecure=True, timeout=60):
        code, said = run_here(["request", "--to", "s2", "Query()"], tmp_path)
    assert (code, said.strip()) == (0, "1")
