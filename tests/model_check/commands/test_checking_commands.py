"""`check` does no work twice, and says where an option cannot help."""

import json
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.commands import checking_commands
from ballotproof.model_check.runs import models as run_models


def check(*arguments):
    return CliRunner().invoke(main, ["check", *map(str, arguments)])


def test_one_instance_is_searched_once(monkeypatch, tmp_path):
    file = tmp_path / "alike.py"
    file.write_text(
        "from dataclasses import replace\n"
        "from ballotproof.spec.voting import MODELS as KNOWN, Ballot\n"
        "A = replace(KNOWN[0], name='a')\n"
        "B = replace(A, name='b', sizes={**A.sizes, Ballot: 9})\n"
        "MODELS = [A, B, replace(A, name='c', deadlock=True)]\n",
        encoding="utf-8",
    )
    monkeypatch.setattr(run_models, "check", Mock(wraps=run_models.check))
    given = file, "--size", "Ballot=1", "--quorum", "Quorum=at_least:3"
    assert check(*given, "--details").output.count("the same instance as a-with") == 1
    assert run_models.check.call_count == 2
    assert [m["exit_code"] for m in json.loads(check(*given, "--json").stdout)["models"]] == [
        0,
        0,
        11,
    ]


def test_advice_for_a_module(monkeypatch, tmp_path):
    file = tmp_path / "M.tla"
    file.write_text(
        "---- MODULE M ----\nVARIABLE x\nI == x = 0\nN == x' = x\n====", encoding="utf-8"
    )
    file.with_suffix(".cfg").write_text("INIT I NEXT N", encoding="utf-8")
    result = check(file, "--symmetry")
    assert result.exit_code == 0
    assert "has no SYMMETRY" in result.stdout
    full = Mock(side_effect=MemoryError)
    monkeypatch.setattr(
        "ballotproof.model_check.checking.languages.tla.LoadedModule._check_postconditions", full
    )
    result = check(file)
    assert "try more --memory" in result.stdout
    assert "warning" not in result.output
    resource = pytest.importorskip("resource")
    monkeypatch.setattr(resource, "getrlimit", lambda _: (900 << 20, resource.RLIM_INFINITY))
    limited = check(file).stdout
    assert "out of memory (`ulimit -v` is 900 MiB)" in limited
    assert "try a higher `ulimit -v`, smaller constants" in limited


def test_the_help_lists_what_a_module_refuses():
    listed = check("--help-all").output.split("Not for TLA+ modules:")[1].split("Examples:")[0]
    values = {"--size": "A=1", "--quorum": "Q=majority", "--network": "set", "--cluster": "local"}
    takes_value = {
        p.opts[0] for p in checking_commands.check.params if not getattr(p, "is_flag", False)
    }
    assert len(listed.split()) == 8
    for flag in listed.split():
        result = check("Any.tla", flag, *[values.get(flag, "1")] * (flag in takes_value))
        assert (result.exit_code, flag in result.stderr) == (64, True)
