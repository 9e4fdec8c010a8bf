"""Declare the commands that check running systems: ``linearize`` and ``conform``.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

import click

from .arguments import DEBUG, POSITIVE, Duration, file_to_write
from .shell import main

CONSISTENCY = (
    "linearizable",
    "sequential",
    "causal",
    "pram",
    "monotonic-reads",
    "monotonic-writes",
    "writes-follow-reads",
    "read-your-writes",
    "eventual",
)


@main.command(short_help="Judge what clients of a running system saw.")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option(
    "--of",
    type=click.Choice(["register", "kv", "queue"]),
    default="kv",
    show_default=True,
    help="The object: one register, a register for each key, or a queue.",
)
@click.option(
    "--model",
    type=click.Choice(CONSISTENCY, case_sensitive=False),
    default="linearizable",
    show_default=True,
    metavar="MODEL",
    help=f"The consistency model: {', '.join(CONSISTENCY)}.",
)
@file_to_write("--picture", "Draw a violation, as an HTML page.")
@click.option("--time", type=Duration(), metavar="TIME", help="Give up after 90, 90s, 5m or 1h.")
@click.option(
    "--configurations",
    type=POSITIVE,
    default=10_000_000,
    show_default=True,
    metavar="N",
    help="Give up after so many partial orders have been tried.",
)
@DEBUG
def linearize(
    file: str, of: str, model: str, picture: str | None, time: float | None, configurations: int
) -> int:
    """Judge what clients of a running system saw: is the history in FILE linearizable?

    FILE has events in Jepsen's words, as JSON objects or as EDN: process, type (invoke, ok, fail,
    info), f (read, write, append, cas, enqueue, dequeue), key, value; on the answer of cas, result.
    Other keys are not read. write, append, enqueue and cas (a pair) are called with a value; read
    and dequeue are answered with one. Each value may be a pair of a key and a value, as with
    Jepsen's independent keys. Lines of a nemesis are passed over.

    \b
    Exit codes: 0 the model holds; 12 not; 14 undecided; 64 the file cannot be read, or says
    what is none of this.

    \b
    Examples:
      ballotproof linearize history.ndjson
      ballotproof linearize history.ndjson --of register --picture violation.html
      ballotproof linearize history.ndjson --model causal
    """
    from ..observed.history.linearize import Budget  # noqa: PLC0415
    from .linearize import run_linearize  # noqa: PLC0415  # keeps --help quick

    return run_linearize(file, of, picture, Budget(configurations, time), model)


@main.command(short_help="Replay a log against a specification.")
@click.argument("files", nargs=-1, required=True, type=click.Path(dir_okay=False))
@click.option("--spec", metavar="TARGET", help="The specification, if the log does not say it.")
@click.option(
    "--unseen",
    type=click.IntRange(min=0),
    default=3,
    show_default=True,
    metavar="N",
    help="So many steps in a row may have left no line.",
)
@click.option(
    "--invariants/--no-invariants",
    default=None,
    help="Check the invariants after each line. On by default, except for shipped protocols.",
)
@DEBUG
def conform(files: tuple[str, ...], spec: str | None, unseen: int, invariants: bool | None) -> int:
    """Could the run that FILES are logs of be a behaviour of the specification?

    Each line of a log is a JSON object: a step that was taken, something of the state after it, or
    both. A log need not tell everything; what it does not tell is searched for. The first line that
    cannot be explained is shown, with what comes nearest. Of several files, one of each server,
    lines are ordered by their logical clock, "at". The answer names the instance that was judged.

    \b
    Exit codes: 0 explained; 12 not, or only by violating an invariant; 64 a file is no log of this
    specification: it has a key, a name or a value that there is not.

    \b
    Examples:
      ballotproof conform trace.ndjson --spec raft.replication
      ballotproof conform s1.ndjson s2.ndjson s3.ndjson --unseen 2
    """
    from .conform import run_conform  # noqa: PLC0415  # keeps --help quick

    return run_conform(files, spec, unseen, invariants)
