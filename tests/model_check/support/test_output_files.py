"""No option that names an output damages a file that is there."""

import json
import os
import re
import shutil
import sys
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from ballotproof.cluster_commands import write_curl_options
from ballotproof.impl.host.cluster.admin import write_backup
from ballotproof.impl.host.cluster.config import InvalidConfiguration
from ballotproof.impl.host.live.history_file import record_call
from ballotproof.impl.host.live.options import InvalidUsage
from ballotproof.impl.refine import soak
from ballotproof.model_check.cli import main
from ballotproof.model_check.commands import group  # noqa: F401  # declares all commands
from ballotproof.model_check.induction.certificates.earlier_copy import keeping_earlier_certificates
from ballotproof.model_check.support.output_files import write_file
from ballotproof.spec.lang.errors import UsageError
from tests.docs.pages import DOCS, ROOT

pytestmark = pytest.mark.critical

MINE = "# A day's work.\n"
EXAMPLES = ROOT / "src" / "ballotproof" / "examples"

OUTPUTS = [
    "check lease.py --html out.html",
    "check lease.py --itf out.json",
    "check Votes.tla --itf out.json",
    "check Votes.tla --replay-module out.tla",
    "check election.py --figure out.svg",
    "check election.py --figure out.tex",
    *(f"compare echo.py --table out.{x}" for x in ("csv", "tex")),
    "bound lease.py --itf out.json",
    "simulate lease.py --itf out.json",
    "explore Votes.tla --html out.html",
    "linearize stale.ndjson --html out.html",
    *(f"ci lease.py --{x} out.txt" for x in ("junit", "sarif", "gitlab", "markdown")),
    *(f"prove consensus --graph out.{x}" for x in ("txt", "dot", "svg", "json")),
]

READ = {
    "--sites", "--config", "--cert", "--key", "--ca", "file", "files", "targets", "traces", "trace",
}  # fmt: skip
GUARDED_ELSEWHERE = {
    "check --checkpoint", "check --disk", "resume folder", "resume --disk", "simulate --traces",
    "export --output", "prove --write", "prove --smtlib", "prove --certify", "request --history",
    "run --log", "conform --logs", "certificates directory",
    "backup --dir",
}  # fmt: skip
"""Folders, and files that are appended to. The tests of each command cover them."""


def list_path_parameters(command):
    if hasattr(command, "load"):
        name, command = command.name, command.load()
    else:
        name = command.name
    for below in getattr(command, "commands", {}).values():
        yield from list_path_parameters(below)
    for x in command.params:
        words = ("FILE", "DIR", "FOLDER", "PATH")
        if isinstance(x.type, click.Path | click.File) or (x.metavar or "").startswith(words):
            yield name, x.opts[0]


def test_each_option_with_a_path_is_known_here():
    tried = {(x.split()[0], x.split()[2]) for x in OUTPUTS}
    found = {*list_path_parameters(main)}
    assert tried <= found
    others = {f"{command} {x}" for command, x in found - tried if x not in READ | {"--data"}}
    assert others <= GUARDED_ELSEWHERE


@pytest.fixture
def folder(tmp_path, monkeypatch):
    for name in ("lease", "election"):
        shutil.copy(EXAMPLES / f"{name}.py", tmp_path)
    for name in ("Votes.tla", "Votes.cfg", "stale.ndjson"):
        shutil.copy(DOCS / "how_to" / name, tmp_path)
    shutil.copy(ROOT / "tests" / "data" / "stages" / "echo.py", tmp_path)
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize("line", OUTPUTS)
def test_another_file_is_refused(folder, line):
    out = folder / line.split()[-1]
    out.write_text(MINE)
    result = CliRunner().invoke(main, line.split())
    assert (result.exit_code, out.read_text()) == (64, MINE)
    assert "--force" in result.output


@pytest.mark.parametrize("line", OUTPUTS)
def test_force_keeps_a_copy_and_own_output_needs_no_force(folder, line):
    out = folder / line.split()[-1]
    out.write_text(MINE)
    CliRunner().invoke(main, [*line.split(), "--force"])
    assert out.with_name(f"{out.name}.bak").read_text() == MINE
    changed = out.read_text() + "\n"
    write_file(out, changed)
    assert re.fullmatch(r"(<!-- checksum \w+ -->\n)?", out.read_text().removeprefix(changed))
    with pytest.raises(UsageError, match="--force"):
        write_file(out, MINE)


@pytest.mark.parametrize(
    "start", ['<!DOCTYPE html>\n<main class="ballotproof">', '<svg xmlns="" class="ballotproof">']
)
def test_a_page_or_drawing_is_kept_only_if_it_was_edited(tmp_path, start):
    write_file(out := tmp_path / "out", f"{start}\nfirst\n")
    out.write_bytes(out.read_bytes().replace(b"\n", b"\r\n"))
    assert write_file(out, f"{start}\nsecond\n") is None
    out.write_text(edited := out.read_text().replace("second", "my notes"))
    assert write_file(out, f"{start}\nthird\n").read_text() == edited


@pytest.mark.parametrize(
    "start", ['{\n "#meta": {\n  "tool": "ballotproof ', "P\n  safe (claimed)\n"]
)
def test_any_other_output_is_kept_only_if_it_was_edited(tmp_path, start):
    write_file(out := tmp_path / "out", f"{start}\nfirst\n")
    assert write_file(out, f"{start}\nsecond\n") is None
    out.write_text(edited := out.read_text().replace("second", "my own"))
    assert write_file(out, f"{start}\nthird\n").read_text() == edited


def test_a_log_that_is_open_as_standard_output_keeps_its_lines(tmp_path):
    (log := tmp_path / "log").write_text(MINE)
    with log.open("a") as file:
        write_file(Path(f"/dev/fd/{file.fileno()}"), "more")
    assert log.read_text() == MINE + "more"


def test_a_failed_write_leaves_the_old_file_and_no_fragment(tmp_path, monkeypatch):
    def fail(_):
        raise OSError(28, "No space left on device")

    (old := tmp_path / "old").write_text(MINE)
    monkeypatch.setattr(os, "fsync", fail)
    for path in (old, tmp_path / "new"):
        with pytest.raises(UsageError, match="No space left"):
            write_file(path, "other", force=True)
    assert {x.name: x.read_text() for x in tmp_path.iterdir()} == {"old": MINE}


@pytest.mark.parametrize("old", [None, MINE], ids=["own output", "another file"])
def test_a_kill_at_any_moment_leaves_the_old_file_or_the_new(tmp_path, old):
    """Read the file before each line that runs, as a kill at that moment would leave it."""
    out, seen = tmp_path / "out", []
    first, second = (f"P\n  {x} (claimed)\n" for x in ("first", "second"))
    write_file(out, old or first)

    def look(*_):
        seen.append(out.read_text() if out.exists() else None)
        return look

    tracer = sys.gettrace()
    sys.settrace(look)
    try:
        write_file(out, second, force=True)
    finally:
        sys.settrace(tracer)
    assert len(seen) > 20
    assert set(seen) == {old or first, second}


def test_an_edited_curlrc_is_kept(tmp_path):
    edited = write_curl_options(tmp_path).read_text() + "max-time = 5\n"
    (tmp_path / "curlrc").write_text(edited)
    for _ in range(2):
        write_curl_options(tmp_path)
    assert [x.read_text() for x in tmp_path.glob("*.bak")] == [edited]


def test_a_failed_copy_of_certificates_leaves_no_fragment(tmp_path, monkeypatch):
    def fail(_, copy):
        copy.touch()
        raise OSError(28, "No space left on device")

    (tmp_path / "manifest.json").write_text('{"format": "ballotproof certificates 1"}')
    monkeypatch.setattr(shutil, "copyfile", fail)
    with pytest.raises(UsageError, match="No space left"), keeping_earlier_certificates(tmp_path):
        pass
    assert [x.name for x in tmp_path.iterdir()] == ["manifest.json"]


def test_links_and_permissions_stay_and_no_copy_is_replaced(tmp_path):
    (real := tmp_path / "real").write_text("first")
    real.chmod(0o600)
    (link := tmp_path / "link").symlink_to(real)
    copies = [write_file(link, text, force=True) for text in ("second", "third", "third")]
    assert [x and x.read_text() for x in copies] == ["first", "second", None]
    assert (link.is_symlink(), real.read_text(), real.stat().st_mode & 0o777) == (
        True,
        "third",
        0o600,
    )


def test_a_trace_of_another_tool_is_not_ours(tmp_path):
    theirs = json.dumps({"#meta": {"format": "ITF", "source": "A.tla"}, "states": []}, indent=1)
    (out := tmp_path / "a.itf.json").write_text(theirs)
    with pytest.raises(UsageError, match="--force"):
        write_file(out, theirs + " ")


def test_a_checkpoint_leaves_other_files_in_its_folder(folder):
    line = ["check", "consensus", "--checkpoint"]
    CliRunner().invoke(main, [*line, "first", "--max-states", "2"])
    names = {x.name for x in (folder / "first").iterdir()} - {"search.json"}
    assert "1-0.keys" in names
    names |= {"7-all.values", "search.json.new", "ssh-host.keys"}
    (mine := folder / "mine").mkdir()
    for name in names:
        (mine / name).write_text(MINE)
    assert CliRunner().invoke(main, [*line, "mine", "--max-states", "2"]).exit_code == 20
    assert CliRunner().invoke(main, ["resume", "mine"]).exit_code == 0
    assert {x.name: x.read_text() for x in mine.iterdir()} == dict.fromkeys(names, MINE)


def test_a_backup_replaces_no_file_and_no_link(tmp_path):
    (tmp_path / "file").write_text(MINE)
    (tmp_path / "link").symlink_to("unmounted")
    for name in ("file", "link"):
        with pytest.raises(InvalidConfiguration, match="already exists"):
            write_backup(b"backup", tmp_path / name)
    assert sorted(x.name for x in tmp_path.iterdir()) == ["file", "link"]


def test_simulated_runs_note_their_progress_in_no_other_file(tmp_path):
    (mine := tmp_path / "mine.py").write_text(MINE)
    result = CliRunner().invoke(soak.main, ["--resume", str(mine)])
    assert (mine.read_text(), "name another file" in result.output) == (MINE, True)


def test_calls_are_appended_only_to_a_history(tmp_path):
    (mine := tmp_path / "mine.py").write_text(MINE)
    with pytest.raises(InvalidUsage, match="not a history"), record_call(mine, "Ask()"):
        pass
    assert mine.read_text() == MINE
