"""What discovery does with the names that a user's file imports or refers to."""

import sys
from importlib import import_module

import pytest

from ballotproof.model_check.discovery.companions import load_companion
from ballotproof.model_check.discovery.copied_bases import rebind_to_copy
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang.errors import SpecError, UsageError
from ballotproof.spec.nodes.raft import RaftCluster

pytestmark = pytest.mark.critical


def test_a_companion_must_exist_in_its_module():
    with pytest.raises(UsageError, match="has no Missing"):
        load_companion(RaftCluster, "ballotproof.spec.nodes.raft::Missing")


def test_a_misspelt_import_gets_the_closest_name(tmp_path):
    (file := tmp_path / "misspelt.py").write_text("from ballotproof import invariantt\n", "utf-8")
    with pytest.raises(SpecError, match="did you mean `invariant`"):
        find_models(str(file))


def test_a_module_that_imports_the_original_from_its_package_gets_the_copy(tmp_path, monkeypatch):
    files = {
        "copied/__init__.py": "",
        "copied/original.py": "COMPANIONS = {}\nNAME = 'original'\n",
        "copied/copy.py": "COMPANIONS = {}\nNAME = 'copy'\n",
        "copied/user.py": "from . import original\nFOUND = original.NAME\n",
    }
    (tmp_path / "copied").mkdir()
    for name, text in files.items():
        (tmp_path / name).write_text(text, "utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    try:
        user, original, copy = (import_module(f"copied.{x}") for x in ("user", "original", "copy"))
        assert (user.FOUND, rebind_to_copy(user, original, copy).FOUND) == ("original", "copy")
    finally:
        for name in [x for x in sys.modules if x.partition(".")[0] == "copied"]:
            del sys.modules[name]
