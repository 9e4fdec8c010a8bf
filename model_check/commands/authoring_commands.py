"""Declare the commands that create, show, convert and compare specifications.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from ..runs.options import Options
from .arguments import (
    CONFIG,
    DEBUG,
    INSTANCE,
    JOBS,
    JSON,
    NO_CACHE,
    POSITIVE,
    TARGETS,
    TLA_CONSTANTS,
    Duration,
    complete_example,
    complete_target,
    force_option,
    output_file_option,
    target_argument,
)
from .main_command import main


@main.command(short_help="Create a protocol or a variant, with a test.")
@click.argument("name")
@click.option(
    "--base",
    metavar="TARGET",
    shell_complete=complete_target,
    help="Create a variant of this protocol. [default: a small new protocol]",
)
@click.option(
    "--change",
    metavar="RULE",
    multiple=True,
    help="A method to change; may be repeated. [default: the first]",
)
@click.option(
    "--feature",
    metavar="NAME",
    multiple=True,
    help="A feature of Raft to inherit, such as pre_vote or read_index; may be repeated.",
)
@click.option("--node", is_flag=True, help="Create node code, which can also be run.")
@click.option(
    "--lab", type=click.Choice(["paxos", "raft"]), help="Create a skeleton that `check` grades."
)
@DEBUG
def new(
    name: str,
    base: str | None,
    change: tuple[str, ...],
    node: bool,
    lab: str | None = None,
    feature: tuple[str, ...] = (),
) -> int:
    """Write NAME.py and test_NAME.py: a small starter protocol, or a variant of BASE with a copy
    of some methods for you to change.

    \b
    Examples:
      ballotproof new my_lock
      ballotproof new my_vote --node
      ballotproof new solution --lab raft
      ballotproof new my_raft --base nodes.raft --change may_commit
      ballotproof new my_raft --feature pre_vote --feature read_index
      ballotproof new my_paxos --base paxos.single_decree --change accept
    """
    from .new import run_new  # noqa: PLC0415  # keeps --help quick

    return run_new(name, base, change, node=node, lab=lab, features=feature)


@main.command(short_help="Show how a variant differs from its base protocol.")
@target_argument("targets", nargs=-1, required=True, metavar="[BASE] MINE")
@INSTANCE
@CONFIG
@click.option("--all", "every_model", is_flag=True, help="Include slow instances.")
@click.option(
    "--time",
    "time_s",
    type=Duration(),
    help="The time limit for the whole run. [default: 20s for each search]",
)
@click.option(
    "--proof-time",
    type=Duration(),
    default="4s",
    show_default=True,
    help="Processor time for the proof obligations that the change affects.",
)
@click.option("--no-proof", is_flag=True, help="Do not try the proof of BASE on the variant.")
@click.option(
    "--sites",
    type=click.Path(dir_okay=False),
    metavar="FILE",
    help="Measure latencies between the sites of this CSV file: a matrix of delays, whose first "
    "cell is `round trip (ms)` or `one-way (ms)`.",
)
@output_file_option("--table", "Save the table of costs, as FILE.csv or FILE.tex.")
@force_option()
@JOBS
@NO_CACHE
@click.option("--details", is_flag=True, help="Show both runs, and the steps of each action.")
@JSON
@DEBUG
def compare(proof_time: float, no_proof: bool, **given: Any) -> int:
    """Compare a variant with the protocol that it extends, or with BASE, in each of its instances.

    Shows state counts, properties gained and lost, whether either refines the other,
    the shortest runs that only one of them allows, and which proof obligations still hold. For node
    code, it also shows what a write, a read and a failover cost in simulated runs.

    With --size or a similar option, only the first instance is used, with these changes. Two TLA+
    modules are compared on the variables of BASE, each with its own configuration.

    \b
    Exit codes: 0 the variant violates no property, as it defines it, that BASE does not violate
    too; 10 to 13 it does; 14 it drops one; 20 time ran out first.

    \b
    Examples:
      ballotproof compare examples.my_paxos
      ballotproof compare my_raft.py --sites sites.csv --table costs.tex
      ballotproof compare raft.election mine.py::MyElection --size Server=4
      ballotproof compare Base.tla Mine.tla
    """
    if len(given["targets"]) > 2:
        raise click.UsageError("two protocols are compared: BASE and MINE, or MINE alone")
    from .compare import run_compare  # noqa: PLC0415  # keeps --help quick

    return run_compare(Options(**given), None if no_proof else proof_time)


@main.command("list", short_help="Say which Raft and which Paxos to use, or list models.")
@TARGETS
@click.option("--all", "everything", is_flag=True, help="List the implementations too.")
@JSON
@DEBUG
def list_(*, everything: bool, **given: Any) -> int:
    """List the available models, with their bounds and expected verdicts.

    Without a target or --all, say instead which Raft and which Paxos to use.

    \b
    Examples:
      ballotproof list
      ballotproof list broken
      ballotproof list mine.py
    """
    from .list_and_show import run_list  # noqa: PLC0415  # keeps --help quick

    return run_list(Options(**given), everything=everything)


@main.command(short_help="Show a specification, its IR or its generated code.")
@target_argument("target", metavar="TARGET")
@click.option("--ir", "form", flag_value="ir", help="Show the intermediate representation.")
@click.option(
    "--python", "form", flag_value="python", help="Show the interpreter's generated Python."
)
@click.option(
    "--native",
    "form",
    flag_value="native",
    help="Show the program that the native engine compiles; CPython can run it too.",
)
@INSTANCE
@DEBUG
def show(target: str, form: str | None, **given: Any) -> int:
    """Show the source of a specification, its intermediate representation, or generated code.

    \b
    Examples:
      ballotproof show single_decree
      ballotproof show single_decree --ir
      ballotproof show mine.py::MyPaxos --python
      ballotproof show single_decree --native > search.py; python search.py
    """
    from .list_and_show import run_show  # noqa: PLC0415  # keeps --help quick

    return run_show(Options(targets=(target,), form=form or "text", **given))


@main.command(short_help="Step through a model interactively in a browser.")
@target_argument("target", metavar="TARGET")
@output_file_option("--html", "Write one page with all states instead of serving.")
@force_option()
@click.option("--port", type=click.IntRange(0, 65535), default=0, help="The port to serve on.")
@INSTANCE
@CONFIG
@DEBUG
def explore(target: str, html: str | None, port: int, **given: Any) -> int:
    """Step through a model interactively: choose among the enabled steps, stop and restart
    servers, and see which properties are violated. The page is served on localhost only.

    \b
    Examples:
      ballotproof explore raft.election/3-servers-1-term
      ballotproof explore mine.py::MyPaxos --size Acceptor=3
      ballotproof explore examples.seat::OneKey --html seat.html
      ballotproof explore Foo.tla
    """
    from .explore import run_explore  # noqa: PLC0415  # keeps --help quick

    return run_explore(Options(targets=(target,), **given), html, port)


@main.command("import", short_help="Translate a TLA+ module to a Python specification.")
@click.argument("file", type=click.Path(dir_okay=False))
@CONFIG
@TLA_CONSTANTS
@DEBUG
def import_(file: str, config: str | None, constants: tuple[str, ...]) -> int:
    """Translate a TLA+ module to a Python specification with the same states.

    The result can be extended with lemmas, mutated, and used for trace validation. A construct
    that cannot be translated is refused with its location.

    \b
    Examples:
      ballotproof import Foo.tla > foo.py; ballotproof check foo.py
    """
    from .tla import run_import  # noqa: PLC0415  # brings the parser

    return run_import(file, config, constants)


@main.command(short_help="List, print or copy the manual's example files.")
@click.argument("name", required=False, shell_complete=complete_example)
@click.option("--save", is_flag=True, help="Write the file into this folder.")
@DEBUG
def example(name: str | None, save: bool) -> int:
    """List the examples; with a NAME, show the text of one.

    \b
    Examples:
      ballotproof example
      ballotproof example lease
      ballotproof example lease --save
      ballotproof check examples.lease
    """
    from .example import run_example  # noqa: PLC0415  # keeps --help quick

    return run_example(name, save=save)


SKILL_HEADER = """---
name: ballotproof
description: Write, model-check, prove and repair distributed protocols such as Paxos and Raft in
  typed Python with ballotproof. Use it for specifications, counterexamples and open proofs.
---

"""


@main.command(short_help="Print a short guide for coding assistants.")
@click.option("--skill", is_flag=True, help="Add the header of an agent skill (SKILL.md).")
def guide(skill: bool) -> int:
    """Print a guide to the language, the verdicts, the repair of a protocol, and its lemmas.

    It is Markdown, and fits into the instructions of a coding assistant.

    \b
    Examples:
      ballotproof guide >> AGENTS.md
      ballotproof guide --skill > SKILL.md
    """
    from importlib.resources import files  # noqa: PLC0415  # keeps --help quick

    guide, lemmas = (
        files("ballotproof").joinpath(x).read_text(encoding="utf-8")
        for x in ("guide.md", "lemmas.md")
    )
    click.echo(f"{SKILL_HEADER * skill}{guide}\n# Proving it\n\n{lemmas}", nl=False)
    return 0


@main.command(short_help="Write a specification as TLA+, SMT-LIB, DOT, LaTeX or ITF.")
@target_argument("target", metavar="TARGET")
@click.option(
    "--to",
    type=click.Choice(["tla", "smt2", "dot", "latex", "itf"]),
    default="tla",
    show_default=True,
    help="The output format.",
)
@click.option(
    "--output",
    "-o",
    "folder",
    type=click.Path(file_okay=False),
    default=".",
    metavar="DIR",
    help="The output directory. [default: the current one]",
)
@click.option("--force", is_flag=True, help="Replace existing files, and keep copies.")
@click.option(
    "--steps", type=click.IntRange(min=0), metavar="N", help="dot, itf: take at most N steps."
)
@click.option(
    "--max-states",
    type=POSITIVE,
    metavar="N",
    help="The limit of states to draw (dot: 2,000) or to search (itf: 1,000,000).",
)
@INSTANCE
@CONFIG
@DEBUG
def export(target: str, to: str, folder: str, force: bool, steps: int | None, **given: Any) -> int:
    """Write a specification for another tool. A TLA+ module can be written as dot or itf.

    \b
    tla    a module, and the configuration of one instance: TLC finds the same states
    smt2   the obligations of its inductive proof, for any SMT solver
    dot    the state graph of one instance, for Graphviz
    latex  its state, actions and properties as mathematics
    itf    a shortest counterexample, or else a sample behaviour

    \b
    Examples:
      ballotproof export single_decree --to tla
      ballotproof export mine.py::MyPaxos --size Acceptor=5 --output tla
      ballotproof export raft.election --to dot --steps 2
      ballotproof export Foo.tla --to dot
    """
    from .export import run_export  # noqa: PLC0415  # keeps --help quick

    return run_export(Options(targets=(target,), **given), to, Path(folder), steps, force=force)


@main.command(short_help="Run the language server for editors.")
@click.option(
    "--time", type=Duration(), default="5m", show_default=True, help="The limit per check."
)
@click.option("--stdio", is_flag=True, hidden=True, expose_value=False)  # some editors add it
@DEBUG
def lsp(time: float) -> None:
    """Speak the Language Server Protocol on standard input and output. An editor starts this; it
    then marks the errors of a specification, and offers "check this model" above each model.

    \b
    Examples:
      ballotproof lsp --time 1m
    """
    from importlib.util import find_spec  # noqa: PLC0415  # keeps --help quick

    if find_spec("pygls") is None:
        raise click.ClickException("the language server needs the extra [lsp]: pip install pygls")
    from .editor.server import serve  # noqa: PLC0415  # likewise

    serve(time)
