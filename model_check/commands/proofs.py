"""Declare the commands for proofs: ``prove``, ``mutate`` and ``suggest``.

Implementations are imported only when a command runs, so that ``--help`` is fast.
"""

from __future__ import annotations

from typing import Any

import click

from .arguments import DEBUG, JOBS, JSON, POSITIVE, RESOURCES, file_to_write, typed
from .options import Options, ProveOptions
from .shell import main


@main.command(short_help="Prove a protocol safe for every number of nodes, ballots, terms.")
@click.argument("targets", nargs=-1, metavar="[TARGET]...")
@click.option("--all", "every_model", is_flag=True, help="Slow proofs too.")
@click.option(
    "--bounded", is_flag=True, help="On the finite instances of the proof, with counterexamples."
)
@click.option(
    "--cell",
    "cells",
    metavar="NAME",
    multiple=True,
    help="Only this condition, as accept/agreement; or all of an action or of a claim. Repeatable.",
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
    help="Most work for one question, in Z3's own unit; about a million is a second.",
)
@click.option(
    "--ctis",
    type=click.IntRange(min=0),
    default=3,
    show_default=True,
    metavar="N",
    help="With --bounded: show so many counterexamples to induction, of different claims first.",
)
@click.option(
    "--candidate",
    "candidates",
    metavar="NAME",
    multiple=True,
    help="With --bounded: hold this invariant back, and say which counterexamples it would "
    "exclude. May be repeated.",
)
@click.option(
    "--states",
    "max_states",
    type=POSITIVE,
    metavar="N",
    help="With --bounded: explore so many states at most to see whether the first one of a "
    "counterexample can be reached. [default: a million]",
)
@click.option(
    "--depth",
    "steps",
    type=click.IntRange(min=0),
    default=10,
    show_default=True,
    metavar="K",
    help="With --bounded: where that leaves it open, ask for all behaviours of at most K steps.",
)
@JOBS
@click.option(
    "--seeds",
    type=click.IntRange(min=0),
    default=0,
    metavar="N",
    help="Not with --bounded: prove each condition with N seeds more, and say how often it "
    "succeeds.",
)
@click.option(
    "--smtlib",
    type=click.Path(file_okay=False, writable=True),
    metavar="DIR",
    help="Not with --bounded: write every question as a file in SMT-LIB 2.6.",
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
    help="Not with --bounded: whether a condition whose text has not changed is taken as proved. "
    "[default: cache]",
)
@click.option(
    "--minimise",
    is_flag=True,
    help="Not with --bounded: which lemmas can be left out, and what is lost without others.",
)
@file_to_write(
    "--graph",
    "Not with --bounded: write which lemma supports which; .svg draws one proof, .dot, .json "
    "and .txt take several.",
)
@click.option(
    "--details",
    is_flag=True,
    help="Not with --bounded: each condition with its strategy, lemmas, time.",
)
@JSON
@click.option("--quiet", "-q", is_flag=True, help="One line for each proof or instance.")
@DEBUG
def prove(**given: Any) -> int:
    """Prove that a protocol is safe whatever the number of nodes, ballots, terms, values, entries.

    A proof is a class that extends the protocol by invariants and ghost fields, and is listed in
    PROOFS of its file. Its invariants must hold initially and be kept by every action. Each pair of
    an action and a claim is a condition, a question to Z3 in first-order logic, and all must be
    answered.

    With --bounded the same is asked of the finite instances of the proof: every state that the
    types allow is considered at once, reachable or not, and a condition that fails is shown as a
    counterexample to induction: a state, a step, and what it breaks. Then it is looked whether that
    state can be reached: if so, the way there is shown, and the protocol or the claim is wrong; if
    not, a lemma is missing.

    Without a TARGET: all shipped proofs that are quick. A TARGET is a module or folder of proofs, a
    protocol class, or a file with or without ::Class.

    With --json the answer is one document in both cases: each condition by name with how it stands,
    and each behaviour, step and state shown as an ITF trace.

    \b
    Exit codes: 0 proved; 12 an invariant is false in a reachable state; 10 an instance contradicts
    an assumption; 14 a condition is open, was not asked about, or is not certified; 15 proved of
    nothing: an action never happens; 64 wrong usage; 65 a mistake in the proof; 70 solvers
    disagree.

    \b
    Examples:
      ballotproof prove paxos.single_decree
      ballotproof prove paxos.single_decree --solver both --details
      ballotproof prove mine.py::MyProof --cell accept
      ballotproof prove --bounded mine.py --cell accept/agreement
      ballotproof prove voting --smtlib questions
      ballotproof prove paxos.single_decree --certify certificates
      ballotproof prove raft.election --minimise --graph election.svg
    """
    elsewhere = EVERY_SIZE if given["bounded"] else FINITE
    for name, advice in elsewhere.items():
        if name in typed():
            raise click.UsageError(advice)
    if given["bounded"]:
        if given["solver"] == "both":
            raise click.UsageError("--solver both is not for --bounded; there are z3 and cadical")
        from .prove_bounded import run_bounded  # noqa: PLC0415  # keeps --help quick

        return run_bounded(Options(**{x: v for x, v in given.items() if x not in elsewhere}))
    if given["solver"] == "cadical":
        raise click.UsageError("--solver cadical is for --bounded")
    from .prove import run_prove  # noqa: PLC0415  # keeps --help quick

    del given["bounded"]
    return run_prove(ProveOptions(**{x: v for x, v in given.items() if x not in elsewhere}))


FINITE = {
    "ctis": "--ctis is of finite instances; add --bounded",
    "candidates": "--candidate is of finite instances; add --bounded, or list the invariant in "
    "candidates of the Proof",
    "max_states": "--states is of finite instances; add --bounded",
    "steps": "--depth is of finite instances; add --bounded",
}
"""The options of ``prove`` that need ``--bounded``, each with its error message."""

EVERY_SIZE = {
    "seeds": "--seeds is of proofs for every size; leave out --bounded",
    "smtlib": "--smtlib writes questions about every size; leave out --bounded",
    "certify": "--certify is for proofs for every size; leave out --bounded",
    "cache": "finite instances are asked about anew each time; leave out --cache and --no-cache, "
    "or --bounded",
    "minimise": "--minimise is of proofs for every size; leave out --bounded",
    "graph": "--graph is of proofs for every size; leave out --bounded",
    "details": "--details is of proofs for every size; leave out --bounded, or ask for --json, "
    "which has each condition by name",
}
"""The options that ``--bounded`` excludes, each with its error message."""


@main.command(short_help="Take out or alter one thing of a proof after another: what is needed?")
@click.argument("targets", nargs=-1, required=True, metavar="TARGET...")
@click.option(
    "--action",
    "actions",
    metavar="NAME",
    multiple=True,
    help="Only mutants of this action. May be repeated.",
)
@click.option("--limit", type=POSITIVE, metavar="N", help="Only the first N mutants.")
@click.option(
    "--states",
    type=POSITIVE,
    metavar="N",
    help="So many states of each instance are explored at most. [default: 5000; 300000 by machine "
    "code, where that shows nothing and the invariant is broken]",
)
@RESOURCES
@JOBS
@click.option(
    "--cache/--no-cache",
    default=True,
    help="Whether a mutant whose text has not changed is judged as before. [default: cache]",
)
@click.option("--details", is_flag=True, help="The behaviour that kills a mutant, step by step.")
@JSON
@click.option("--quiet", "-q", is_flag=True, help="No progress, and one line for each proof.")
@DEBUG
def mutate(**given: Any) -> int:
    """Ask of each initial value, guard, condition, update, message, invariant and law of quorums
    whether it is needed: leave it out, or alter it, and see what becomes of the proof.

    A mutant is killed if a behaviour of a small instance breaks a claim; CTI only if none was
    found, but a step from some state breaks the invariant; dead if an action can no longer happen;
    still proved if the proof does without, for every size: then what was left out is redundant, or
    no claim speaks of it. The proof must hold as it is.

    \b
    Exit codes: 0 every mutant has a class; 14 some are undecided, or a condition of the proof is
    open; 10, 12, 15 the proof does not hold as it is, as of prove; 64 wrong usage; 65 a mistake in
    the proof.

    \b
    Examples:
      ballotproof mutate commit.two_phase
      ballotproof mutate paxos.single_decree --action accept --details
      ballotproof mutate mine.py::MyProof --limit 20 --json
    """
    from .mutate import MutateOptions, run_mutate  # noqa: PLC0415  # keeps --help quick

    return run_mutate(MutateOptions(**given))


@main.command(short_help="Propose lemmas for a proof whose induction fails.")
@click.argument("targets", nargs=-1, required=True, metavar="TARGET...")
@click.option(
    "--states",
    type=POSITIVE,
    metavar="N",
    help="So many states of each instance must have what is proposed. [default: 1000]",
)
@RESOURCES
@JSON
@click.option("--quiet", "-q", is_flag=True, help="No progress.")
@DEBUG
def suggest(**given: Any) -> int:
    """Propose lemmas for a proof, or for a protocol without one, whose induction fails.

    A lemma that is missing is false of the state of a counterexample to induction, and true of all
    that can be reached. Candidates say of messages, nodes and entries of maps what their fields and
    sorts allow: equal, at most, a member of, None, so for all of a quorum, one under the condition
    of another. Those that are true of states met in small instances, exclude counterexamples and
    are kept by every action of the instance are tried for every size. What is shown is text to
    paste, and says how far it was proved.

    \b
    Exit codes: 0 nothing fails in the instance, or all is proved with what is proposed; 14 some
    conditions stay open; 12 an invariant is false in a reachable state; 64 wrong usage; 65 a
    mistake in the proof.

    \b
    Examples:
      ballotproof suggest mine.py::MyProof
      ballotproof suggest mine.py --states 5000
    """
    from .suggest import SuggestOptions, run_suggest  # noqa: PLC0415  # keeps --help quick

    return run_suggest(SuggestOptions(**given))
