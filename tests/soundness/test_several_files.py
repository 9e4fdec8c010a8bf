"""A file means the same alone and beside others, and every model that it lists is checked."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from tests.model_check.commands.test_ci import afresh, counter, write

FAILING = "Model(name='stops', protocol=Counter, deadlock=True)"


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    for name, module in list(sys.modules.items()):  # earlier tests leave their files imported
        if str(getattr(module, "__dict__", {}).get("__file__")).startswith(str(tmp_path.parent)):
            monkeypatch.delitem(sys.modules, name)


@pytest.mark.parametrize(
    ("folder", "statement"),
    [
        ("", "import os; from limit import MOST"),
        ("", "import importlib\nMOST = importlib.import_module('limit').MOST"),
        ("lib/", "import sys\nsys.path.insert(0, __file__[:-7] + 'lib')\nfrom limit import MOST"),
        ("lib/", "import sys\nsys.path.append(__file__[:-7] + 'lib')\nfrom limit import MOST"),
    ],
)
def test_modules_of_one_name_are_not_confused(folder: str, statement: str) -> None:
    for home, most in (("a", 2), ("b", 3)):
        write({f"s/{home}/spec.py": counter(statement)})
        write({f"s/{home}/{folder}limit.py": f"MOST = {most}"})
    code, output = afresh("check", "s")
    assert code == 64
    assert "are both imported as limit" in output


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize("change", ["MOST = 2", "Counter.up = action(stay)"])
def test_a_file_may_not_change_another_target(order: int, change: str) -> None:
    patch = (
        "import base\nfrom ballotproof import *\ndef stay(self) -> None: pass\n"
        f"base.{change}\nMODELS = [Model(name='patched', protocol=base.Counter)]"
    )
    write({"s/base.py": counter("MOST = 3"), "s/patch.py": patch})
    write({"s/user.py": "from base import *\nMODELS = [Model(name='plain', protocol=Counter)]"})
    code, output = afresh("ci", "-j1", *["s/patch.py", "s/user.py"][::order])
    assert code == 64
    assert f"patch.py assigns base.{change.partition(' ')[0]}" in output
    assert afresh("ci", "-j1", "s/user.py")[0] == 12  # no wrong verdict was cached


def test_a_file_alone_may_change_what_it_imports() -> None:
    patch = "import base\nfrom base import *\nbase.MOST = 2\nMODELS = MODELS[:]\nPROOFS = []"
    write({"base.py": counter("MOST = 3"), "patched.py": patch})
    assert afresh("ci", "-j1", "patched.py")[0] == 0


@pytest.mark.parametrize(
    "added", ["[replace(MODELS[0], name='stops', deadlock=True)]", "[make()]", "other.MODELS"]
)
def test_a_model_made_elsewhere_may_join_an_imported_list(added: str) -> None:
    variant = (
        "import other\nfrom dataclasses import replace\nfrom base import *\n"
        f"class Own(Counter): ...\nMODELS += [Model(name='own', protocol=Own)]\nMODELS += {added}"
    )
    write({"base.py": counter("MOST = 2") + f"def make(): return {FAILING}"})
    write({"other.py": f"from base import *\nMODELS = [{FAILING}]", "variant.py": variant})
    code, output = afresh("check", "variant.py")
    assert code == 11
    assert "/one" not in output


def test_an_importer_cannot_remove_a_model() -> None:
    write({"s/base.py": counter("MOST = 3")})
    replaced = "MODELS[0] = Model(name='none', protocol=Counter, properties=[])\nMODELS += []"
    write({"s/variant.py": f"from base import *\n{replaced}"})
    assert afresh("check", "s")[0] == 12


@pytest.mark.parametrize("form", ["MODELS, OTHER = [{}], 1", "if True: MODELS = [{}]"])
def test_every_assignment_of_the_list_is_found(form: str) -> None:
    write({"s/base.py": counter("MOST = 2")})
    write({"s/more.py": "from base import *\n" + form.format(FAILING)})
    assert afresh("check", "s")[0] == 11


def test_the_named_package_comes_before_an_installed_copy(monkeypatch: pytest.MonkeyPatch) -> None:
    for place, most in (("edited", 3), ("installed", 2)):
        write({f"{place}/twice/__init__.py": "", f"{place}/twice/c.py": counter(f"MOST = {most}")})
        monkeypatch.syspath_prepend(Path(place).resolve())
    assert afresh("check", "edited/twice/c.py")[0] == 12


def test_a_neighbour_of_another_target_hides_no_module(monkeypatch: pytest.MonkeyPatch) -> None:
    write({"s/a/first.py": counter("MOST = 2"), "s/a/limit.py": "MOST = 2"})
    write({"s/b/second.py": counter("from limit import MOST"), "lib/limit.py": "MOST = 3"})
    monkeypatch.syspath_prepend(Path("lib").resolve())
    code, output = afresh("check", "s")
    assert code == 64
    assert "are both imported as limit" in output
    assert afresh("check", "s/b/second.py")[0] == 12


def test_compare_does_not_confuse_the_modules_of_two_versions() -> None:
    for home, most in (("old", 3), ("new", 2)):
        write({f"{home}/spec.py": counter("from limit import MOST")})
        write({f"{home}/limit.py": f"MOST = {most}"})
    code, output = afresh("compare", "old/spec.py", "new/spec.py")
    assert code == 64
    assert "are both imported as limit" in output


@pytest.mark.parametrize(
    ("definition", "change", "use"),
    [
        ("L = {'most': [3]}", "L['most'][0] = 2", "L['most'][0]"),
        ("L = {1, 2, 3}", "L.pop()", "L.__len__()"),
        ("L = [None] * 3", "L.pop()", "L.__len__()"),
        ("class L: _most = 3", "L._most = 2", "L._most"),
        ("class K: most = 3\nL = K()", "L.most = 2", "L.most"),
        ("import types\nL = types.SimpleNamespace(most=3)", "L.most = 2", "L.most"),
    ],
)
def test_a_file_may_not_change_a_shared_object(definition: str, change: str, use: str) -> None:
    write({"s/shared.py": definition})
    write({"s/a.py": counter(f"from shared import L\n{change}\nMOST = {use}")})
    write({"s/b.py": counter(f"from shared import L\nMOST = {use}")})
    code, output = afresh("check", "s")
    assert code == 64
    assert "a.py assigns shared.L" in output


def test_a_file_may_not_change_a_model_of_another() -> None:
    base = counter("MOST = 2") + "MODELS = [Model(name='m', protocol=Counter, constants={})]"
    variant = "from base import *\nMODELS[0].constants['most'] = 1\nMODELS = MODELS[:]"
    write({"s/base.py": base, "s/variant.py": variant})
    code, output = afresh("check", "s")
    assert code == 64
    assert "variant.py assigns base.MODELS" in output


@pytest.mark.parametrize(
    ("imports", "code"),
    [
        ("from limit import MOST\nimport patch", 64),
        ("import patch\nfrom limit import MOST", 0),
    ],
)
def test_a_shared_change_must_come_before_every_use(imports: str, code: int) -> None:
    write({"s/limit.py": "MOST = 3", "s/patch.py": "import limit\nlimit.MOST = 2"})
    write({"s/a.py": counter("import patch\nMOST = 2"), "s/b.py": counter(imports)})
    assert afresh("check", "s")[0] == code


def test_variants_may_share_a_base_and_add_to_its_list() -> None:
    write({"s/base.py": counter("from sys import path\nMOST = 2")})
    for name in ("v", "w"):
        variant = "class Own(Counter): ...\nMODELS += [Model(name='own', protocol=Own)]"
        write({f"s/{name}.py": f"from base import *\n{variant}".replace("Own", name.upper())})
    code, output = afresh("compare", "s/base.py", "s/v.py")
    assert code == 0
    assert "V beside Counter" in output
    assert afresh("check", "s")[0] == 0


@pytest.mark.slow
def test_a_file_may_have_the_name_of_a_standard_module() -> None:
    write({f"s/{name}.py": counter("MOST = 2") for name in ("queue", "random")})
    command = [sys.executable, "-m", "ballotproof", "ci", "s"]
    run = subprocess.run(command, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stderr
    assert "2 passed" in run.stdout


def test_an_import_may_give_an_object_that_is_no_module(monkeypatch: pytest.MonkeyPatch) -> None:
    """Pyodide's ``js`` is one; it cannot be hashed."""
    monkeypatch.setitem(sys.modules, "stand_in", [])
    write({"base.py": counter("import stand_in\nMOST = 2")})
    assert afresh("check", "base.py")[0] == 0


UP_TO = """
from ballotproof import *
class Node(Sort): pass
class Base(Protocol):
    up: Map[Node, bool]
    def init(self) -> None:
        self.up = fill(Node, False)
    def limit(self) -> int:
        return 2
    @action
    def start(self, n: Node) -> None:
        require(sum(1 for x in Node if self.up[x]) < self.limit())
        self.up[n] = True
    @invariant
    def few(self) -> bool:
        return sum(1 for n in Node if self.up[n]) <= 2
MODELS = [Model(name="three", protocol=Base, sizes={Node: 3})]
"""
WITH_A_CONSTANT = """
from base import *
class More(Base):
    most = Const[int]()
    def limit(self) -> int:
        return self.most
def small(most: int) -> Model:
    return Model(name="small", protocol=More, sizes={Node: 2}, constants={"most": most})
MODELS = [small(2)]
"""


@pytest.mark.parametrize("command", ["check", "ci"])
@pytest.mark.parametrize(
    "model",
    ["small(3)", "Model(name='small', protocol=More, sizes={Node: 2}, constants={'most': 3})"],
    ids=["from a helper", "written"],
)
def test_a_model_is_not_taken_for_its_namesake_in_another_file(command: str, model: str) -> None:
    """Only the inherited model of three nodes shows the bug of b.py."""
    write({"base.py": UP_TO, "a.py": WITH_A_CONSTANT})
    write({"b.py": f"from a import *\nMODELS = [{model}]"})
    code, output = afresh(command, "a.py", "b.py", "-j1")
    assert (code, "few violated in 3 steps" in output) == (12, True), output
