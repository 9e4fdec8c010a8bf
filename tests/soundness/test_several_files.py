"""A file means the same alone and beside others, and every model that it lists is checked."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.model_check.commands.test_ci import afresh, counter, write

FAILING = "Model(name='stops', protocol=Counter, deadlock=True)"


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))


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
