"""Declare the commands for proofs: ``prove`` and ``mutate``.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

import gc
from typing import TYPE_CHECKING, Any

import click

from ..runs.options import Options
from .arguments import (
    CONFIG,
    DEBUG,
    INSTANCE,
    JOBS,
    JSON,
    POSITIVE,
    PROPERTIES,
    RESOURCES,
    Duration,
    explicitly_given_flags,
    force_option,
    output_file_option,
    target_argument,
)
from .main_command import YOUNG_IN_STAGES, main

if TYPE_CHECKING:
    from ..answers.verdict import ImportTimeoutError


@main.command(short_help="Prove a protocol safe for every number of nodes, ballots, terms.")
@target_argument("targets", nargs=-1, metavar="[TARGET]...")
@click.option("--all", "every_model", is_flag=True, help="Slow proofs too.")
@click.option(
    "--auto",
    is_flag=True,
    help="Infer the lemmas that are missing. This is implied for a file without a proof.",
)
@click.option(
    "--time",
    "time_s",
    type=Duration(),
    metavar="TIME",
    help="Stop after 90, 90s, 5m or 1h (exit code 14). [default: 10m for each inference]",
)
@click.option(
    "--write",
    type=click.Path(dir_okay=False, writable=True),
    metavar="FILE",
    help="Write the inferred proof as a new Python file, which is checked without a search.",
)
@force_option(is_passed_on=True)
@click.option(
    "--bounded", is_flag=True, help="Check the proof's finite instances, with counterexamples."
)
@click.option(
    "--obligation",
    "--cell",
    "cells",
    metavar="NAME",
    multiple=True,
    help="Only this proof obligation, as accept/agreement, or all those of an action or a "
    "property. May be repeated.",
)
@click.option(
    "--solver",
    type=click.Choice(["z3", "both", "cadical"]),
    default="z3",
    show_default=True,
    help="both: cvc5 must not contradict Z3, and is reported where it agrees; cadical: with "
    "--bounded only.",
)
@click.option(
    "--resources",
    type=POSITIVE,
    metavar="N",
    help="Z3's resource limit for one query; a million is about a second.",
)
@click.option(
    "--ctis",
    type=click.IntRange(min=0),
    default=3,
    metavar="N",
    help="With --bounded: show N counterexamples to induction, one per property first. "
    "[default: 1; 3 with --details or --json]",
)
@click.option(
    "--candidate",
    "candidates",
    metavar="NAME",
    multiple=True,
    help="With --bounded: do not assume this invariant, and say which counterexamples it would "
    "exclude. May be repeated.",
)
@click.option(
    "--max-states",
    "--states",
    "max_states",
    type=POSITIVE,
    metavar="N",
    help="With --bounded: search at most N states to decide whether the first state of a "
    "counterexample is reachable. [default: a million]",
)
@click.option(
    "--depth",
    "--steps",
    "steps",
    type=click.IntRange(min=0),
    default=10,
    show_default=True,
    metavar="K",
    help="With --bounded: if that search is undecided, use bounded model checking up to K steps.",
)
@JOBS
@click.option(
    "--seeds",
    type=click.IntRange(min=0),
    default=0,
    metavar="N",
    help="Not with --bounded: prove each obligation with N more random seeds, and say how often it "
    "succeeds.",
)
@click.option(
    "--smtlib",
    type=click.Path(file_okay=False, writable=True),
    metavar="DIR",
    help="Not with --bounded: write every solver query as an SMT-LIB 2.6 file.",
)
@click.option(
    "--certify",
    type=click.Path(file_okay=False, writable=True),
    metavar="DIR",
    help="Not with --bounded: write a certificate for every proof obligation, and a checker that "
    "needs no solver: python -I -S DIR/check.py. Earlier certificates in DIR are replaced.",
)
@click.option(
    "--cache/--no-cache",
    default=True,
    help="Not with --bounded: reuse the proofs of obligations that have not changed. "
    "[default: cache]",
)
@click.option(
    "--lock/--no-lock",
    default=None,
    help="Not with --bounded: save a finished proof of FILE.py as FILE.lock, so that "
    "it replays without a search; or ignore such files. [default: replay them]",
)
@click.option(
    "--minimise",
    is_flag=True,
    help="Not with --bounded: find the redundant lemmas, and say why the others are needed.",
)
@output_file_option(
    "--graph",
    "Not with --bounded: write the lemmas' dependency graph; .svg draws one proof, .dot, .json "
    "and .txt take several.",
)
@click.option(
    "--details",
    is_flag=True,
    help="Show the lemmas, every obligation and the statistics.",
)
@click.option(
    "--strict",
    is_flag=True,
    help="Exit with 15 on a note too, such as an unread field.",
)
@INSTANCE
@PROPERTIES
@CONFIG
@JSON
@click.option("--quiet", "-q", is_flag=True, help="One line for each proof or instance.")
@DEBUG
def prove(**given: Any) -> int:
    """Prove a protocol safe for any number of nodes, ballots, terms, values and entries.

    A proof is a class that extends the protocol with lemmas and ghost fields. It has a @lemma, or
    is listed in PROOFS in its file. Its invariants must be inductive: they hold initially, and
    every action preserves them. Each pair of an action and a property is a proof obligation, which
    Z3 must prove in first-order logic.

    For a file without a proof, or with --auto, the lemmas are inferred from small instances, and
    then proved in the same way. A variant starts from the lemmas and ghost fields of its base.

    With --bounded, the obligations are checked on the proof's finite instances, over all states
    that the types allow, reachable or not. A failure is shown as a counterexample to induction: a
    state, a step, and the violated property. If that state is reachable, the path to it is shown,
    and the protocol or the property is wrong. If it is not, a lemma is missing.

    A TARGET is a module of proofs, a folder, a protocol class, or a file with or without ::Class.
    The default is the specs of [tool.ballotproof], or else all shipped proofs that are not slow.

    --size, --quorum and --const choose the instance that is searched for violations; the proof is
    still for every size. --network and --restarts choose the faults that it covers.

    A TLA+ module is imported, and lemmas for its invariants are inferred. The verdict names what
    the import fixes or leaves out, and is inconclusive (14) if that includes a property.

    With --json, the output is one document, with the status of each obligation and every behaviour
    as an ITF trace.

    \b
    Exit codes: 0 proved; 12 an invariant is false in a reachable state; 10 an instance violates an
    assumption; 14 an obligation is open, was not selected, or is not certified; 15 the proof may be
    vacuous: an action never happens; 64 wrong usage; 65 an error in the proof; 70 solvers disagree.

    \b
    Examples:
      ballotproof prove mine.py --write mine_proof.py
      ballotproof prove paxos.single_decree
      ballotproof prove paxos.single_decree --solver both --details
      ballotproof prove mine_lemmas.py --lock
      ballotproof prove mine.py::MyProof --obligation accept
      ballotproof prove --bounded mine.py --obligation accept/agreement
      ballotproof prove voting --smtlib queries
      ballotproof prove Foo.tla
      ballotproof prove paxos.single_decree --certify certificates
      ballotproof prove raft.election --minimise --graph election.svg
    """
    elsewhere = EVERY_SIZE if given["bounded"] else FINITE
    for name, advice in elsewhere.items():
        if name in explicitly_given_flags():
            raise click.UsageError(advice)
    if given["bounded"]:
        if given["solver"] == "both":
            raise click.UsageError("--solver both is not for --bounded; there are z3 and cadical")
        from .prove_bounded import run_bounded_induction_check  # noqa: PLC0415  # keeps --help quick

        return run_bounded_induction_check(
            Options(**{x: v for x, v in given.items() if x not in elsewhere}),
            shown_ctis=None if given["details"] or "ctis" in explicitly_given_flags() else 1,
        )
    if given["solver"] == "cadical":
        raise click.UsageError("--solver cadical is for --bounded")
    from ..answers.verdict import ImportTimeoutError  # noqa: PLC0415  # keeps --help quick
    from .prove import run_prove  # noqa: PLC0415  # likewise

    del given["bounded"]
    gc.set_threshold(YOUNG_IN_STAGES)  # the main command restores it
    try:
        return run_prove(Options(**{x: v for x, v in given.items() if x not in elsewhere}))
    except ImportTimeoutError as error:
        if not given["json"]:
            raise
        return _print_import_timeout_as_json(error)


def _print_import_timeout_as_json(error: ImportTimeoutError) -> int:
    from ..answers.json_output import error_to_json  # noqa: PLC0415  # keeps --help quick
    from ..induction.bounded.bounded_json import ProofErrorJson  # noqa: PLC0415  # likewise
    from ..runs.proving.prove_json import ProveRunJson  # noqa: PLC0415  # likewise
    from .common import echo_json, print_error  # noqa: PLC0415  # likewise

    code = int(print_error(error))
    entry = ProofErrorJson(
        module=error.module,
        proof="invariants",
        model=None,
        exit_code=code,
        error=error_to_json(error),
    )
    echo_json(ProveRunJson(exit_code=code, proofs=[], errors=[entry], warnings=[], versions={}))
    return code


FINITE = {
    "ctis": "--ctis applies only to finite instances; add --bounded",
    "candidates": "--candidate applies only to finite instances; add --bounded, or list the "
    "invariant in candidates of the Proof",
    "max_states": "--max-states applies only to finite instances; add --bounded",
    "steps": "--depth applies only to finite instances; add --bounded",
}
"""The options of ``prove`` that need ``--bounded``, each with its error message."""

EVERY_SIZE = {
    "auto": "--auto is for proofs for every size; leave out --bounded",
    "write": "--write is for --auto; leave it out, or leave out --bounded",
    "force": "--force is for --write; leave it out, or leave out --bounded",
    "seeds": "--seeds is for proofs for every size; leave out --bounded",
    "smtlib": "--smtlib is for proofs for every size; leave out --bounded",
    "certify": "--certify is for proofs for every size; leave out --bounded",
    "cache": "results on finite instances are not cached; leave out --cache and --no-cache, "
    "or --bounded",
    "lock": "--lock and --no-lock are for proofs for every size; leave out --bounded",
    "minimise": "--minimise is for proofs for every size; leave out --bounded",
    "graph": "--graph is for proofs for every size; leave out --bounded",
}
"""The options that ``--bounded`` excludes, each with its error message."""


@main.command(short_help="Mutation testing: find what a protocol and its proof do not need.")
@target_argument("targets", nargs=-1, required=True, metavar="TARGET...")
@click.option(
    "--action",
    "actions",
    metavar="NAME",
    multiple=True,
    help="Only mutants of this action. May be repeated.",
)
@click.option("--limit", type=POSITIVE, metavar="N", help="Only the first N mutants.")
@click.option(
    "--max-states",
    "--states",
    "states",
    type=POSITIVE,
    metavar="N",
    help="Search at most N states of each instance. [default: 5000; then 300000 in native "
    "code if the invariant is not inductive]",
)
@RESOURCES
@JOBS
@click.option(
    "--cache/--no-cache",
    default=True,
    help="Reuse the results of mutants that have not changed. [default: cache]",
)
@click.option(
    "--details", is_flag=True, help="Show the behaviour that kills a mutant, step by step."
)
@JSON
@click.option("--quiet", "-q", is_flag=True, help="No progress, and one line for each proof.")
@DEBUG
def mutate(**given: Any) -> int:
    """Drop or alter each initial value, guard, condition, update, message, invariant and assumption
    in turn, and check whether the proof notices (mutation testing).

    A mutant is "killed" if a behaviour of a small instance violates a property; "CTI only" if there
    is just a counterexample to induction; "dead" if an action can no longer happen; and "still
    proved" if the proof holds for every size, so that the dropped part is redundant or no property
    depends on it. The unmutated proof must hold.

    \b
    Exit codes: 0 every mutant is classified; 14 some are undecided, or an obligation of the proof
    is open; 10, 12, 15 the unmutated proof does not hold (see prove); 64 wrong usage; 65 an error
    in the proof.

    \b
    Examples:
      ballotproof mutate commit.two_phase
      ballotproof mutate paxos.single_decree --action accept --details
      ballotproof mutate mine.py::MyProof --limit 20 --json
    """
    from .mutate import MutateOptions, run_mutate  # noqa: PLC0415  # keeps --help quick

    return run_mutate(MutateOptions(**given))
