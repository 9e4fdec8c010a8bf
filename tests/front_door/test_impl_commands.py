"""The tools of `impl` give the same output and exit codes as subcommands and with `python -m`."""

from __future__ import annotations

import json
from pathlib import Path

import click
import pytest
from click.testing import CliRunner, Result

from ballotproof.impl.refine.raft import etcd
from ballotproof.impl_commands import impl
from ballotproof.model_check.cli import main
from ballotproof.model_check.commands.main_command import SECTIONS


def run(*words: object) -> Result:
    return CliRunner().invoke(main, list(map(str, words)), prog_name="ballotproof")


@pytest.mark.parametrize("line", ["live", "live serve", *(f"impl {x}" for x in impl.commands)])
def test_the_help_names_the_subcommand(line: str) -> None:
    result = run(*line.split(), "--help")
    assert result.exit_code == 0
    assert result.stdout.startswith(f"Usage: ballotproof {line} [OPTIONS]")


def test_output_and_exit_codes_pass_through(tmp_path: Path) -> None:
    text, file = run("impl", "etcd-trace", "--seed", 2).stdout, tmp_path / "trace.ndjson"
    assert text == CliRunner().invoke(etcd.main, ["--seed", "2"]).stdout
    file.write_text(text, encoding="utf-8")
    assert run("impl", "etcd-check", file).exit_code == 0
    lines = [line for line in text.splitlines() if "BecomeCandidate" not in line]
    file.write_text("\n".join(lines), encoding="utf-8")
    assert run("impl", "etcd-check", file).exit_code == 12
    assert json.loads(run("impl", "etcd-check", file, "--json").output)["exit_code"] == 12
    assert run("impl", "etcd-check", tmp_path / "missing").exit_code == 64


def test_a_usage_error_of_live_names_the_command_as_it_was_typed() -> None:
    result = run("live", "certificates", "--servers=0", "folder")
    assert result.exit_code == 64
    assert "See `ballotproof live certificates --help`" in result.stderr


def test_a_server_that_cannot_start_exits_with_1(tmp_path: Path) -> None:
    from benchmarks.serving.servers import free_addresses  # noqa: PLC0415  # imports the servers

    peer = f"--peer=s1={free_addresses(1)[0][0]}"
    result = run("live", "serve", "--id=s1", peer, "--insecure", "--data", tmp_path / "none")
    assert result.exit_code == 1
    assert "there is no store" in result.stderr


def test_the_main_help_lists_each_command_under_one_task() -> None:
    declared = main.list_commands(click.Context(main))
    assert sorted(name for names in SECTIONS.values() for name in names) == declared
    text = run("--help").stdout
    assert "model checker" in text
    assert all(f"\n{title}:\n  {names[0]} " in text for title, names in SECTIONS.items())
