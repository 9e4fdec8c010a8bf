"""Declare the model-checking commands: ``check``, ``bound``, ``simulate`` and related ones.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

from typing import Any

import click

from .arguments import (
    ANEW,
    CLAIMS,
    DEBUG,
    EVERY,
    INSTANCE,
    JOBS,
    LIMITS,
    MACHINE,
    OUTPUT,
    POSITIVE,
    PROPERTIES,
    RESOURCES,
    SOLVER,
    TARGETS,
    Duration,
    Memory,
    file_to_write,
    typed,
)
from .options import Options
from .shell import EXIT_CODES, main

CONFIG = click.option(
    "--config",
    type=click.Path(dir_okay=False),
    metavar="FILE",
    help="Of a TLA+ module: its configuration. [default: the .cfg of the same name]",
)


@main.command(
    epilog=EXIT_CODES, short_help="Explore every state; the verdict, or a counterexample."
)
@TARGETS
@click.option("--all", "every_model", is_flag=True, help="Slow models too.")
@INSTANCE
@CLAIMS
@click.option(
    "--symmetry/--no-symmetry",
    default=None,
    help="Explore one state of each orbit: elements of a sort are interchangeable, so states that "
    "differ only by exchanging them behave alike. [default: as the model says; else with "
    "--engine native or past two million states, where no number of states is expected]",
)
@click.option(
    "--search",
    type=click.Choice(["bfs", "dfs"]),
    default="bfs",
    show_default=True,
    help="Breadth first: shortest counterexamples. Depth first: often sooner at a deep one, which "
    "is then shortened.",
)
@click.option(
    "--depth", type=POSITIVE, metavar="N", help="Only states on paths of at most N states."
)
@LIMITS
@MACHINE
@click.option(
    "--checkpoint",
    type=click.Path(file_okay=False),
    metavar="DIR",
    help="Put the search of the engine native down in a directory now and then, and when a limit "
    "or Ctrl-C ends it; resume takes it up again.",
)
@EVERY
@click.option(
    "--cluster",
    metavar="ADDRESS",
    help="With --engine native: spread the search over a Ray cluster, or over processes of this "
    "machine if ADDRESS is local. Needs ballotproof[scale].",
)
@click.option(
    "--workers",
    type=click.IntRange(1, 4096),
    metavar="N",
    help="With --cluster: how many processes. [default: one for each processor]",
)
@click.option(
    "--forget-outside",
    is_flag=True,
    help="Let machine code check the states beyond a constraint without keeping them, as TLC does. "
    "Saves time and memory; only their number is then not known.",
)
@click.option(
    "--fingerprint",
    is_flag=True,
    help="Keep 128 bits of a hash of each state in the place of longer "
    "states. The verdict says how probable it is at most that one was omitted.",
)
@click.option(
    "--hash-only",
    type=click.Choice([64, 128]),
    help="As --fingerprint, with so many bits.",
)
@click.option(
    "--fingerprint-seed",
    metavar="HEX",
    help="The hash of another run, as its verdict names it. [default: a new one]",
)
@click.option(
    "--strict", is_flag=True, help="Exit code 15 if something that is written had no effect."
)
@click.option(
    "--coverage", is_flag=True, help="Show how often each line of the protocol was reached."
)
@CONFIG
@file_to_write(
    "--replay-module",
    "Of a TLA+ module: write the counterexample as one that TLC replays, with its .cfg.",
    "FILE.tla",
)
@file_to_write("--itf", "Write the counterexample as an ITF trace (of one model).")
@file_to_write(
    "--html",
    "Write the answer as a page in which to step through the counterexample (of one model).",
)
@OUTPUT
@DEBUG
def check(**given: Any) -> int:
    """Explore every reachable state of the models, and judge all that they claim.

    Without a TARGET: all shipped models that are quick. A model that says what it is expected to
    yield, known bugs among them, must yield exactly that.

    --threads, --memory, --disk, --checkpoint, --fingerprint and --hash-only imply --engine native
    for specifications in Python.

    \b
    Not for TLA+ modules:
      --size --quorum --network --restarts --checked --search --disk
      --checkpoint --every --cluster --workers --forget-outside --fingerprint
      --hash-only --fingerprint-seed --strict --coverage --html

    \b
    Examples:
      ballotproof check single_decree
      ballotproof check broken --quiet
      ballotproof check mine.py::MyPaxos --size Acceptor=3 --size Ballot=2 --size Value=2
      ballotproof check broken.paxos_own_value --html bug.html --itf bug.itf.json
      ballotproof check raft.election --invariant one_leader_at_a_time --time 5m
      ballotproof check Foo.tla --config Small.cfg
    """
    if any(target.lower().endswith(".tla") for target in given["targets"]):
        from .tla import run_tla  # noqa: PLC0415  # brings the parser

        return run_tla(Options(**given), typed())
    for name, flag in typed().items():
        if name in ("config", "replay_module"):
            raise click.UsageError(f"{flag} is for TLA+ modules; name Foo.tla, or leave it out")
    from .run import run_check  # noqa: PLC0415  # keeps --help quick

    return run_check(Options(**given))


@main.command(epilog=EXIT_CODES, short_help="Ask Z3 about all behaviours of so many steps at once.")
@TARGETS
@click.option("--all", "every_model", is_flag=True, help="Slow models too.")
@click.option(
    "--depth",
    "steps",
    type=POSITIVE,
    default=8,
    show_default=True,
    metavar="K",
    help="Behaviours of at most K steps.",
)
@INSTANCE
@PROPERTIES
@SOLVER
@RESOURCES
@click.option(
    "--time",
    "time_s",
    type=Duration(),
    metavar="TIME",
    help="Ask no further question about a model after 90, 90s, 5m or 1h (exit code 20).",
)
@click.option(
    "--memory",
    "memory_bytes",
    type=Memory(),
    metavar="SIZE",
    help="Stop when the process has taken 500MiB or 4GiB (exit code 20). "
    "[default: three quarters of what the machine has]",
)
@file_to_write("--itf", "Write the counterexample as an ITF trace (of one model).")
@click.option(
    "--strict",
    is_flag=True,
    help="Exit code 15 if a claim is left to `check`, a method is called by nobody, or a "
    "constraint cuts off every step.",
)
@OUTPUT
@DEBUG
def bound(**given: Any) -> int:
    """Ask Z3 whether a behaviour of at most K steps breaks an invariant or step invariant.

    All behaviours are one formula, so that no state is visited; a counterexample is the shortest
    there is, and is taken again step by step before it is believed. Refinements, deadlocks and what
    must be reachable are left to `check`.

    \b
    Examples:
      ballotproof bound single_decree --depth 17
      ballotproof bound mine.py::MyPaxos --size Acceptor=5 --depth 10
      ballotproof bound broken.paxos_own_value --depth 12
    """
    from .run import run_bound  # noqa: PLC0415  # keeps --help quick

    return run_bound(Options(**given))


@main.command(epilog=EXIT_CODES, short_help="Explore, ask Z3, and prove: one table.")
@TARGETS
@click.option("--all", "every_model", is_flag=True, help="Slow models too.")
@click.option(
    "--depth",
    "steps",
    type=POSITIVE,
    default=4,
    show_default=True,
    metavar="K",
    help="Z3 is asked about behaviours of at most K steps.",
)
@click.option(
    "--cache/--no-cache",
    default=True,
    help="Whether a condition of a proof whose text has not changed is taken as proved, and "
    "machine code kept. [default: cache]",
)
@click.option(
    "--quiet", "-q", is_flag=True, help="Only what is not as it should be, and the table."
)
@DEBUG
def survey(**given: Any) -> int:
    """Judge what models claim in three ways: every state of each instance is explored, Z3 is
    asked about all behaviours of the first steps, and what has a proof is proved for every size.

    The table has a row for each specification. A mark (!) stands where something is not as it
    should be; known mistakes are as they should be when they are found.

    \b
    Examples:
      ballotproof survey
      ballotproof survey raft --depth 6
      ballotproof survey mine.py
    """
    from .survey import run_survey  # noqa: PLC0415  # keeps --help quick

    return run_survey(Options(**given))


@main.command(epilog=EXIT_CODES, short_help="Take random walks, for models too large to explore.")
@TARGETS
@click.option("--all", "every_model", is_flag=True, help="Slow models too.")
@click.option(
    "--seed", type=click.IntRange(min=0), help="Which walks. [default: by chance, printed]"
)
@click.option(
    "--walks", type=POSITIVE, help="How many walks. [default: 100; with --time, until it is over]"
)
@click.option(
    "--steps",
    "--depth",
    "steps",
    type=POSITIVE,
    default=100,
    show_default=True,
    help="Steps of each at most.",
)
@click.option(
    "--first",
    type=click.IntRange(min=0),
    default=0,
    metavar="K",
    help="Begin with walk K of the seed: takes one walk again with --walks 1.",
)
@click.option("--sample", is_flag=True, help="Show the first walk and check nothing.")
@INSTANCE
@CLAIMS
@LIMITS
@CONFIG
@file_to_write("--itf", "Write the counterexample, or the sample, as an ITF trace (of one model).")
@OUTPUT
@DEBUG
def simulate(**given: Any) -> int:
    """Take random walks through the models, and judge all that they claim on the way.

    For models too large to be explored. Walks prove nothing, so the best exit code is 14; what they
    break is shortened and shown. The seed is printed, and gives the same walks again on the same
    engine. From half a million steps on, auto is native.

    \b
    Examples:
      ballotproof simulate ongaro --walks 1000 --steps 200
      ballotproof simulate ongaro --seed 7 --first 42 --walks 1
      ballotproof simulate raft.replication --time 1h --steps 500
      ballotproof simulate single_decree --sample
      ballotproof simulate Foo.tla --walks 1000
    """
    if any(target.lower().endswith(".tla") for target in given["targets"]):
        from .tla import run_tla  # noqa: PLC0415  # brings the parser

        return run_tla(Options(**given), typed(), "simulate")
    if given["config"] is not None:
        raise click.UsageError("--config is for TLA+ modules; name Foo.tla, or leave it out")
    from .run import run_simulate  # noqa: PLC0415  # keeps --help quick

    return run_simulate(Options(**given))


@main.command(epilog=EXIT_CODES, short_help="Take up a search that was put down.")
@click.argument("folder", type=click.Path(file_okay=False), metavar="DIR")
@LIMITS
@MACHINE
@EVERY
@OUTPUT
@DEBUG
def resume(folder: str, **given: Any) -> int:
    """Take up a search that `check --checkpoint` has put down in a directory.

    It ends with the figures of one that was never put down, whatever ended it, and whatever the
    number of threads. Limits are those of before, unless others are given. One of states counts all
    states, and ends with the search that it has ended; one of time counts the time of this run. The
    directory is emptied when there is nothing left to search or to judge.

    \b
    Examples:
      ballotproof check single_decree --size Ballot=4 --checkpoint run --time 1m
      ballotproof resume run
      ballotproof resume run --threads 2 --time 1h
    """
    from .run import run_resume  # noqa: PLC0415  # keeps --help quick

    return run_resume(folder, Options(**given))


@main.command(short_help="Take the steps of an ITF trace again, in plain Python.")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option(
    "--protocol",
    metavar="TARGET",
    help="The protocol to replay in, as file.py::Class. [default: as the file says]",
)
@OUTPUT
@DEBUG
def replay(file: str, protocol: str | None, **given: Any) -> int:
    """Take the steps of an ITF trace again, as the plain Python that the specification is.

    Says of each step whether it is one, and which properties break where.

    \b
    Exit codes: 0 every step is real and nothing breaks; 11, 12 or 13 every step is real and a
    property breaks; 1 some step is none; 64 the file or the protocol cannot be found.

    \b
    Examples:
      ballotproof replay bug.itf.json
      ballotproof replay bug.itf.json --protocol mine.py::Repaired
    """
    from .replay import run_replay  # noqa: PLC0415  # keeps --help quick

    return run_replay(file, protocol, Options(**given))


@main.command(
    epilog=EXIT_CODES, short_help="Check all models and proofs of a project, for a pipeline."
)
@click.argument("targets", nargs=-1, metavar="[FILE|FOLDER]...")
@click.option("--all", "every_model", is_flag=True, help="Slow ones too.")
@click.option("--strict", is_flag=True, help="Exit code 15 for what is written and had no effect.")
@click.option(
    "--time", "time_s", type=Duration(), help="The most time for each model: 90s, 5m, 2h."
)
@JOBS
@ANEW
@click.option("--junit", metavar="FILE", help="Write a JUnit report (XML).")
@click.option("--sarif", metavar="FILE", help="Write a SARIF report, for GitHub's code scanning.")
@click.option("--gitlab", metavar="FILE", help="Write a code quality report for GitLab.")
@click.option("--markdown", metavar="FILE", help="Write a summary to read.")
@DEBUG
def ci(
    junit: str | None, sarif: str | None, gitlab: str | None, markdown: str | None, **given: Any
) -> int:
    """Check every model and proof in the specifications of a project. Answers are kept, and taken
    again while the protocol, the instance, the options and ballotproof are the same.

    Without FILE or FOLDER, pyproject.toml says what to check:

    \b
      [tool.ballotproof]
      specs = ["specs"]
      time = "5m"

    On GitHub, what is wrong is marked in the change, and the summary of the job tells its story.

    \b
    Examples:
      ballotproof ci specs
      ballotproof ci --junit report.xml --sarif report.sarif
    """
    from .ci import run_ci  # noqa: PLC0415  # keeps --help quick

    reports = {"junit": junit, "sarif": sarif, "gitlab": gitlab, "markdown": markdown}
    return run_ci(Options(**given), reports)
