"""Declare the commands that create, show, convert and compare specifications.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from .arguments import (
    ANEW,
    DEBUG,
    INSTANCE,
    JOBS,
    JSON,
    POSITIVE,
    TARGETS,
    Duration,
)
from .options import Options
from .shell import main


@main.command(short_help="Begin a protocol, or a variant of one: a file that runs, and a test.")
@click.argument("name")
@click.option(
    "--base",
    metavar="TARGET",
    help="Begin with this one, and change a rule. [default: a small protocol of your own]",
)
@click.option(
    "--change", metavar="RULE", help="The action or helper to change. [default: the first]"
)
@DEBUG
def new(name: str, base: str | None, change: str | None) -> int:
    """Write NAME.py and test_NAME.py: a small protocol to begin with, or a variant of BASE with the
    text of one rule to be changed.

    \b
    Examples:
      ballotproof new my_lock
      ballotproof new my_raft --base raft
      ballotproof new my_paxos --base paxos.single_decree --change accept
    """
    from .new import run_new  # noqa: PLC0415  # keeps --help quick

    return run_new(name, base, change)


@main.command(short_help="What a variant does otherwise than the protocol that it varies.")
@click.argument("targets", nargs=-1, required=True, metavar="[BASE] MINE")
@INSTANCE
@click.option("--all", "every_model", is_flag=True, help="In slow instances too.")
@click.option(
    "--time",
    "time_s",
    type=Duration(),
    default="20s",
    show_default=True,
    help="The most time for each search.",
)
@click.option(
    "--proof-time",
    type=Duration(),
    default="4s",
    show_default=True,
    help="Processor time for the proof conditions that the change touches.",
)
@click.option("--no-proof", is_flag=True, help="Do not try the proof of BASE on the variant.")
@JOBS
@ANEW
@JSON
@DEBUG
def compare(proof_time: float, no_proof: bool, **given: Any) -> int:
    """Compare a variant with the protocol that it extends, or with BASE, in each instance of the
    variant: states and coverage, claims gained and lost, whether either refines the other, the
    shortest runs that only one of them allows, and which conditions of the proof still hold.

    With --size and the like, only the first instance is taken, changed as they say.

    \b
    Exit codes: 0 the variant keeps every property, as it words it; 10 to 13 it breaks one that
    BASE does not break; 14 it drops one; 20 the time ended before that was known.

    \b
    Examples:
      ballotproof compare examples.my_paxos
      ballotproof compare raft.election mine.py::MyElection --size Server=4
    """
    if len(given["targets"]) > 2:
        raise click.UsageError("two protocols are compared: BASE and MINE, or MINE alone")
    from .compare import run_compare  # noqa: PLC0415  # keeps --help quick

    return run_compare(Options(**given), None if no_proof else proof_time)


@main.command(short_help="Check ever larger instances, until one fails or the time is over.")
@click.argument("target")
@click.option(
    "--time", type=Duration(), default="60s", show_default=True, help="For the whole sweep."
)
@click.option("--size", "sizes", metavar="SORT=RANGE", multiple=True, help="Elements of a sort.")
@click.option("--const", "constants", metavar="NAME=RANGE", multiple=True, help="An int constant.")
@click.option("--restarts", metavar="RANGE", default="", help="How often nodes may restart.")
@click.option("--network", metavar="NETWORK", multiple=True, help="As for check. May be repeated.")
@click.option(
    "--property", "properties", metavar="NAME", multiple=True, help="Check only this property."
)
@JSON
@DEBUG
def sweep(target: str, time: float, network: tuple[str, ...], restarts: str, **given: Any) -> int:
    """Check the invariants and refinements of a protocol over a grid of sizes, networks and
    restarts, the cheapest instance first. Print what was covered, and which known mistakes are
    shown in larger instances only.

    A RANGE is 3, 3..5 or 3.. without an end. What is not given grows from the least that the
    models of TARGET have.

    \b
    Exit codes: 0 nothing is broken, and every range with an end was covered; 11 to 13 a
    claim is broken; 14 there was no instance; 20 the time ended too soon.

    \b
    Examples:
      ballotproof sweep mine.py --time 5m
      ballotproof sweep raft.election --size Server=3..4 --restarts 0..1 --network bag:2:lossy
    """
    from .sweep import run_sweep  # noqa: PLC0415  # keeps --help quick

    return run_sweep(Options(targets=(target,), **given), time, network, restarts)


@main.command("list", short_help="List the models there are.")
@TARGETS
@JSON
@DEBUG
def list_(**given: Any) -> int:
    """List the models there are: their bounds, and what they are expected to yield.

    \b
    Examples:
      ballotproof list
      ballotproof list broken
      ballotproof list mine.py
    """
    from .run import run_list  # noqa: PLC0415  # keeps --help quick

    return run_list(Options(**given))


@main.command(short_help="Show a specification, or what is made of it.")
@click.argument("target", metavar="TARGET")
@click.option("--ir", "form", flag_value="ir", help="What the front end makes of it.")
@click.option("--python", "form", flag_value="python", help="What the interpreter runs.")
@click.option(
    "--native",
    "form",
    flag_value="native",
    help="What the native engine compiles, as a program that CPython runs as well.",
)
@INSTANCE
@DEBUG
def show(target: str, form: str | None, **given: Any) -> int:
    """Show a specification: its text, or what the machine makes of it.

    \b
    Examples:
      ballotproof show single_decree
      ballotproof show single_decree --ir
      ballotproof show mine.py::MyPaxos --python
      ballotproof show single_decree --native > search.py; python search.py
    """
    from .run import run_show  # noqa: PLC0415  # keeps --help quick

    return run_show(Options(targets=(target,), form=form or "text", **given))


@main.command(short_help="Walk about in a model: choose each step yourself, in a browser.")
@click.argument("target", metavar="TARGET")
@click.option("--html", metavar="FILE", help="Write a page with all states in it, and serve none.")
@click.option("--port", type=click.IntRange(0, 65535), default=0, help="Where to serve it.")
@INSTANCE
@DEBUG
def explore(target: str, html: str | None, port: int, **given: Any) -> int:
    """Walk about in a model: choose each step among those that are possible, stop servers and start
    them again, and see which claim breaks. The page is served to this machine only.

    \b
    Examples:
      ballotproof explore raft.election/3-servers-1-term
      ballotproof explore mine.py::MyPaxos --size Acceptor=3
      ballotproof explore examples.seat::OneKey --html seat.html
    """
    from .explore import run_explore  # noqa: PLC0415  # keeps --help quick

    return run_explore(Options(targets=(target,), **given), html, port)


@main.command("import", short_help="Write a TLA+ module anew, as a specification in Python.")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option(
    "--config",
    type=click.Path(dir_okay=False),
    metavar="FILE",
    help="Its configuration. [default: the .cfg of the same name]",
)
@click.option(
    "--const",
    "constants",
    metavar="NAME=VALUE",
    multiple=True,
    help="Value of a constant: any expression of TLA+. May be repeated.",
)
@DEBUG
def import_(file: str, config: str | None, constants: tuple[str, ...]) -> int:
    """Write a TLA+ module anew, as a specification in Python with the same states.

    From there all else works: proofs, mutants, drawings, running logs held against it. What our
    language has no words for is refused with its place.

    \b
    Examples:
      ballotproof import Foo.tla > foo.py; ballotproof check foo.py
    """
    from .tla import run_import  # noqa: PLC0415  # brings the parser

    return run_import(file, config, constants)


@main.command(short_help="Show the files that the manual speaks of, to begin with.")
@click.argument("name", required=False)
@click.option("--save", is_flag=True, help="Write the file into this folder.")
@DEBUG
def example(name: str | None, save: bool) -> int:
    """List the examples; with a NAME, show the text of one.

    \b
    Examples:
      ballotproof example
      ballotproof example lease > lease.py
      ballotproof example lease --save
      ballotproof check examples.lease
    """
    from .example import run_example  # noqa: PLC0415  # keeps --help quick

    return run_example(name, save=save)


@main.command(short_help="Write a specification as TLA+, SMT-LIB, DOT, LaTeX or ITF.")
@click.argument("target", metavar="TARGET")
@click.option(
    "--to",
    type=click.Choice(["tla", "smt2", "dot", "latex", "itf"]),
    default="tla",
    show_default=True,
    help="The language.",
)
@click.option(
    "--output",
    "-o",
    "folder",
    type=click.Path(file_okay=False),
    default=".",
    metavar="DIR",
    help="Where the files go. [default: here]",
)
@click.option("--force", is_flag=True, help="Replace files that are there.")
@click.option(
    "--steps", type=click.IntRange(min=0), metavar="N", help="dot, itf: go so many steps at most."
)
@click.option(
    "--max-states",
    type=POSITIVE,
    metavar="N",
    help="The most states to draw (dot: 2,000) or to search (itf: 1,000,000).",
)
@INSTANCE
@DEBUG
def export(target: str, to: str, folder: str, force: bool, steps: int | None, **given: Any) -> int:
    """Write a specification for another tool.

    \b
    tla    a module, and the configuration of one instance: TLC finds the same states
    smt2   the conditions of its proof by induction, for any SMT solver
    dot    the graph of states of one instance, for Graphviz
    latex  its state, actions and claims as mathematics
    itf    a shortest counterexample, or else a sample behaviour

    \b
    Examples:
      ballotproof export single_decree --to tla
      ballotproof export mine.py::MyPaxos --size Acceptor=5 --output tla
      ballotproof export raft.election --to dot --steps 2
    """
    from .export import run_export  # noqa: PLC0415  # keeps --help quick

    return run_export(Options(targets=(target,), **given), to, Path(folder), steps, force=force)


@main.command(short_help="A language server: mistakes and verdicts in your editor.")
@click.option("--time", type=Duration(), default="5m", show_default=True, help="For each check.")
@click.option("--stdio", is_flag=True, hidden=True, expose_value=False)  # some editors add it
@DEBUG
def lsp(time: float) -> None:
    """Speak the Language Server Protocol on standard input and output. An editor starts this; it
    then marks the mistakes of a specification, and offers "check this model" above each model.

    \b
    Examples:
      ballotproof lsp --time 1m
    """
    from importlib.util import find_spec  # noqa: PLC0415  # keeps --help quick

    if find_spec("pygls") is None:
        raise click.ClickException("the language server needs the extra [lsp]: pip install pygls")
    from .editor.server import serve  # noqa: PLC0415  # likewise

    serve(time)
