"""Validate traces of etcd's Raft library: correct runs must be accepted, and seeded bugs caught.

    python -m benchmarks.etcd_traces

It needs Go, which fetches the library as a module. ``peers/etcd_raft`` drives five servers through
elections, partitions, crashes, snapshots and membership changes. The bugs are seeded in a copy of
the library. A bug shows only in some runs, so seeds are tried until a trace is rejected; the same
seed must then be accepted without the bug.
"""

from __future__ import annotations

import shutil
import stat
import tempfile
from collections import Counter
from pathlib import Path

import click
from click.testing import CliRunner

from ballotproof.model_check.commands.group import main as ballotproof

from ..process import Failed, run

PEER = Path(__file__).parents[1] / "peers" / "etcd_raft"
MODULE = "go.etcd.io/raft/v3"

BUGS = {
    "votes-twice": (
        "raft.go",
        "canVote := r.Vote == m.From ||",
        "canVote := BUG || r.Vote == m.From ||",
    ),
    "votes-for-stale-log": (
        "raft.go",
        "r.raftLog.isUpToDate(candLastID) {",
        "(BUG || r.raftLog.isUpToDate(candLastID)) {",
    ),
    "forgets-vote": ("raft.go", "r.Vote = state.Vote", "if !(BUG) { r.Vote = state.Vote }"),
    "commits-old-term": (
        "log.go",
        "at.index > l.committed && l.matchTerm(at)",
        "at.index > l.committed && (BUG || l.matchTerm(at))",
    ),
    "overlapping-changes": ("raft.go", "alreadyPending := r", "alreadyPending := !(BUG) && r"),
}
"""For each bug: a file of the library, a text in it, and its replacement."""


def build_drivers(folder: Path) -> tuple[Path, Path]:
    """Build the driver with the library as published, and with the bugs that ``BUG`` enables."""
    if shutil.which("go") is None:
        raise Failed("needs Go")
    correct, seeded = folder / "correct", folder / "seeded"
    build = ["go", "build", "-tags", "with_tla", "-o"]
    run([*build, correct, "."], folder=PEER)
    home = run(["go", "list", "-m", "-f", "{{.Dir}}", MODULE], folder=PEER).output.strip()
    library = shutil.copytree(home, folder / "raft")
    for path in (library, *library.rglob("*")):  # Go's module cache is read-only
        path.chmod(path.stat().st_mode | stat.S_IWUSR)
    for name, (file, old, new) in BUGS.items():
        text = (library / file).read_text(encoding="utf-8")
        if text.count(old) != 1:
            raise Failed(f"{name}: {file} has `{old}` {text.count(old)} times")
        patched = text.replace(old, new.replace("BUG", f'seededBug == "{name}"'))
        (library / file).write_text(patched, encoding="utf-8")
    switch = 'package raft\nimport "os"\nvar seededBug = os.Getenv("BUG")\n'
    (library / "seeded_bug.go").write_text(switch, encoding="utf-8")
    driver = shutil.copytree(PEER, folder / "driver")
    run(["go", "mod", "edit", f"-replace={MODULE}=../raft"], folder=driver)
    run([*build, seeded, "."], folder=driver)
    return correct, seeded


def validate_run(driver: Path, trace: Path, seed: int, events: int, bug: str) -> tuple[int, str]:
    """Record a run, and return the exit code and the output of ``conform``."""
    command: list[str | Path] = [driver, "-seed", str(seed), "-lines", str(events)]
    printed = run(command, variables={"BUG": bug}, accepted=(0, 3) if bug else (0,)).output
    trace.write_text(printed.partition("panic:")[0], encoding="utf-8")
    result = CliRunner().invoke(ballotproof, ["conform", str(trace)])
    return result.exit_code, result.output


@click.command()
@click.option("--runs", default=50, show_default=True, help="Correct runs, and seeds per bug.")
@click.option("--events", default=1500, show_default=True, help="Events in each run.")
@click.option("--keep", type=click.Path(path_type=Path), help="Keep the traces in this folder.")
def main(runs: int, events: int, keep: Path | None) -> None:
    """Exit code 1 if a correct run is rejected or a bug is missed."""
    with tempfile.TemporaryDirectory() as temporary:
        try:
            correct, seeded = build_drivers(Path(temporary))
        except Failed as error:
            raise click.ClickException(str(error)) from None
        folder = keep or Path(temporary)
        folder.mkdir(parents=True, exist_ok=True)
        accepted, caught, steps = set[int](), 0, Counter[str]()
        for seed in range(1, runs + 1):
            code, output = validate_run(correct, folder / f"{seed}.ndjson", seed, events, "")
            if code:
                click.echo(output)
                continue
            accepted.add(seed)
            rows = [x for x in map(str.split, output.splitlines()) if len(x) == 2]
            steps.update({action: int(number) for number, action in rows})
        click.echo(f"{len(accepted)} of {runs} correct runs accepted; steps: {dict(steps)}")
        for bug in BUGS:
            for seed in sorted(accepted):
                code, output = validate_run(seeded, folder / f"{bug}.ndjson", seed, events, bug)
                if code == 12:
                    caught += 1
                    click.echo(f"{bug}, seed {seed}:\n" + output.partition("\n\n")[2])
                    break
        click.echo(f"{caught} of {len(BUGS)} seeded bugs caught")
    raise SystemExit(len(accepted) < runs or caught < len(BUGS))


if __name__ == "__main__":
    main()
