"""What users type, in shells, scripts and pipelines, still means something.

Goal: no command line of an earlier version is refused. Method: `commands.txt` has all commands of a
version with their arguments and options; today's may take more, but need no more.
"""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence

import click
import pytest

from .command_lines import PROGRAMS, choices, commands, has_value
from .samples import DATA, VERSIONS

OPTION = re.compile(
    r"(?P<names>[^=/. ]+)(?:/(?P<contrary>[^=. ]+))?(?:(?P<value>=)(?P<choices>[^=. ]*))?"
    r"(?P<many>\.\.\.)?(?P<required> required)?"
)


def lost(text: str, now: Mapping[str, Sequence[click.Parameter]]) -> Iterator[str]:
    """What can no longer be typed."""
    before: dict[str, list[str]] = {}
    for line in text.splitlines():
        if line.startswith(" "):
            before[next(reversed(before))].append(line.strip())
        else:
            before[line] = []
    for called, entries in before.items():
        if called not in now:
            yield f"{called} is gone"
            continue
        wrong = [
            *lost_arguments([e for e in entries if not e.startswith("-")], now[called]),
            *lost_options([e for e in entries if e.startswith("-")], now[called]),
        ]
        yield from (f"{called}: {one}" for one in wrong)


def lost_arguments(before: Sequence[str], now: Sequence[click.Parameter]) -> Iterator[str]:
    arguments = [p for p in now if isinstance(p, click.Argument)]
    for at, entry in enumerate(before):
        if at >= len(arguments):
            yield f"{entry} is gone"
        elif "..." in entry and arguments[at].nargs != -1:
            yield f"{entry} can be given once only"
        elif entry.startswith("[") and arguments[at].required:
            yield f"{entry} has to be given"
    yield from (f"{p.name} has to be given" for p in arguments[len(before) :] if p.required)


def lost_options(before: Sequence[str], now: Sequence[click.Parameter]) -> Iterator[str]:
    options = {name: p for p in now if isinstance(p, click.Option) for name in p.opts}
    contraries = {name for p in now for name in p.secondary_opts}
    known = set()
    for entry in before:
        was = OPTION.fullmatch(entry)
        assert was is not None, entry
        for name in was["names"].split(","):
            known.add(name)
            if name not in options:
                yield f"{name} is gone"
                continue
            option = options[name]
            if has_value(option) != bool(was["value"]):
                yield f"{name} takes {'a' if has_value(option) else 'no'} value"
            if choices(option) and not set(was["choices"].split("|")) <= set(choices(option)):
                yield f"{name} takes only {', '.join(choices(option))}"
            if was["many"] and not option.multiple:
                yield f"{name} can be given once only"
            if option.required and not was["required"]:
                yield f"{name} has to be given"
        if was["contrary"] and was["contrary"] not in contraries:
            yield f"{was['contrary']} is gone"
    for name, option in options.items():
        if option.required and not known.intersection(option.opts):
            yield f"{name} has to be given"


@pytest.mark.parametrize("version", VERSIONS)
def test_every_command_and_option_is_there(version: str) -> None:
    listing = (DATA / version / "commands.txt").read_text(encoding="utf-8")
    assert list(lost(listing, commands())) == []


@pytest.mark.slow
@pytest.mark.parametrize("program", [p for p in PROGRAMS if p.startswith("python -m ")])
def test_every_module_still_runs_as_a_program(program: str) -> None:
    words = [sys.executable, *program.split()[1:], "--help"]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.startswith(f"Usage: {program} ")


@pytest.mark.parametrize(
    ("line", "wrong"),
    [
        ("FILE", []),
        ("[FILE]", ["[FILE] has to be given"]),
        ("FILE...", ["FILE... can be given once only"]),
        ("--to,-t=...", []),
        ("--to", ["--to takes a value"]),
        ("--one=", ["--one takes no value"]),
        ("--one...", ["--one can be given once only"]),
        ("--one/--none", []),
        ("--one/--two", ["--two is gone"]),
        ("--two", ["--two is gone"]),
        ("--by=sea|air", []),
        ("--by=land|sea", ["--by takes only air, sea"]),
        ("--by=", ["--by takes only air, sea"]),
    ],
)
def test_what_is_lost_is_named(line: str, wrong: list[str]) -> None:
    now = [
        click.Argument(["file"]),
        click.Option(["--to", "-t"], multiple=True),
        click.Option(["--one/--none"]),
        click.Option(["--by"], type=click.Choice(["air", "sea"])),
    ]
    before = f"send\n  {line}" if not line.startswith("-") else f"send\n  FILE\n  {line}"
    assert list(lost(before, {"send": now})) == [f"send: {one}" for one in wrong]


def test_nothing_more_has_to_be_given() -> None:
    now = [click.Argument(["file"]), click.Option(["--to"], required=True)]
    assert list(lost("send\nreceive", {"send": now})) == [
        "send: file has to be given",
        "send: --to has to be given",
        "receive is gone",
    ]
