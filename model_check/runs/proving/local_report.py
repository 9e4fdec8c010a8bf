"""Say on which facts a local proof rests, or which handler may break which rule."""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator
from dataclasses import fields
from itertools import islice
from typing import Any, cast

from ....spec.lang.errors import shown_path
from ....spec.lang.nodes.life_cycle import is_users
from ...answers.phrases import join_names
from ...answers.value_formatting import render
from ...induction.local.examples import find_example
from ...induction.local.facts import Fact
from ...induction.local.obligations import (
    ANY_STATE,
    DEFINED,
    LATER_STEP,
    MIRROR,
    OTHERS_STEP,
    QUORUMS,
    Context,
)
from ...induction.local.prover import Failure
from ...induction.local.runs import Step
from ...induction.replicated_log.blame import find_handler_of_node
from ...induction.validation.compared_cases import list_executed_lines
from .inference_result import LocalReport
from .local_proofs import LocalProof

MORE_RUNS = 37
"""After a failure, so many runs look for a step that shows it."""
MOST_METHODS = 3
ALWAYS_SHOWN = ("current_term", "log", "role", "promised", "accepted")


def describe_proof(proof: LocalProof) -> LocalReport:
    """Describe a finished proof."""
    needed, texts = proof.list_needed(), proof.guesses.texts
    lost = {k: x.list_chain()[0].context.name for k, x in proof.result.lost.items()}
    own = (x for x in proof.written if is_users(x.function) and x.name in lost)
    return LocalReport(
        shipped=tuple(x.name for x in needed if not (x.is_guess or is_users(x.function))),
        written=tuple(x.name for x in needed if not x.is_guess and is_users(x.function)),
        guessed={x.name: texts[x.function.__name__] for x in needed if x.is_guess},
        unproved={x.name: f"{x.place}: {_name_step(lost[x.name])}" for x in own},
    )


def describe_failure(proof: LocalProof) -> LocalReport:
    """Describe why a proof has failed. **Errors** SpecError if a run of the code raises one."""
    failure = proof.result.failure
    if failure is None:  # a sampled run has broken a rule or a fact
        goal = proof.list_broken()[0]
        step = proof.violations[goal]
        contexts = proof.list_contexts()
        name = " ".join(
            [
                step.action,
                *(
                    type(step.arguments[x]).__name__
                    for x in ("message", "request")
                    if x in step.arguments
                ),
            ]
        )
        timer = f"{name} {step.arguments.get('timer')}"
        context = next((x for x in contexts if x.name in (name, timer)), None)
        lines = [*_explain(proof, context, name if context is None else context.name, goal)]
        said = (*lines, *(() if goal == QUORUMS else _show_step(step)))
        return LocalReport(failure=said, heading=len(lines), trail=step.trail)
    root, *later = failure.list_chain()
    lines = [*_explain(proof, root.context, root.context.name, root.goal)]
    heading = len(lines)
    if root.goal == DEFINED and (span := proof.prover.find_error(root.context, proof.result.alive)):
        lines[0] += f" at {span}"
    chain = [x.goal for x in (root, *later)]
    if unseen := [x for x in chain if x not in proof.violations]:
        wanted = [proof.facts[x] for x in unseen if x in proof.facts]
        proof.violations = proof.sampler.find_violations(wanted, MORE_RUNS) | proof.violations
    shown = None if root.goal == QUORUMS else proof.violations.get(root.goal)  # no step's fault
    lines += _list_known(proof, root) if shown is None else _show_step(shown)
    lines += islice(_list_lost_exceptions(proof, root), 1)
    lines += (
        f"without that fact, {_state_claim(proof, x.context.name, x.goal)}" for x in later[:1]
    )
    trails = [proof.violations[x].trail for x in chain if x in proof.violations]
    trail = trails[-1] if trails else ()  # the most harmful
    return LocalReport(failure=tuple(lines), heading=heading, trail=trail)


def describe_stall(proof: LocalProof, context: Context, goal: str) -> str:
    """Name the step at which a stopped proof has stalled, and its goal if that is known."""
    return f"stuck: {_state_claim(proof, context.name, goal or 'a rule or a fact')}"


def _list_lost_exceptions(proof: LocalProof, root: Failure) -> Iterator[str]:
    """The first step to break a fact may be harmless. One that breaks its exception is not."""
    for name, x in proof.lost_again.items():
        if name.startswith(f"{root.goal}_unless_") and x.context.name != root.context.name:
            weaker = _show_guess(proof, proof.facts[name])
            yield f"that step keeps `{weaker}`, but {_name_step(x.context.name)} may break it"


def _name_step(context: str) -> str:
    action, _, detail = context.partition(",")[0].partition(" ")
    names = {
        "receive": f"the handler of {detail}",
        "request": f"the handler of {detail or 'a request'}",
        "timeout": f"the timer {detail!r}" if detail else "a timeout",
        "restart": "a restart",
        "start": "the first start",
    }
    return names.get(action, context)


def _summarise(function: Any) -> str:
    return " ".join((inspect.getdoc(function) or "").partition("\n\n")[0].split())


def _state_claim(proof: LocalProof, context: str, goal: str) -> str:
    step, machine = _name_step(context), cast("Any", proof.subject.description.theorem)
    if goal in proof.subject.theorem.state_rules():
        rule = _summarise(getattr(machine, goal))
        return f"{step} may break the rule {goal}, on which the proof of safety rests: {rule}"
    if (fact := proof.facts.get(goal)) is not None:
        meaning = _summarise(fact.function) or _show_guess(proof, fact)
        claim = f"{step} may break the fact {fact.function.__name__} ({fact.place})"
        return f"{claim}: {meaning}" if meaning else claim
    claims = {
        DEFINED: f"{'a property' if context == ANY_STATE else step} may raise an error",
        QUORUMS: f"the quorums may miss each other. {_summarise(machine.are_quorums_sound)} Their "
        "methods may read only the configuration or the ballot, and constants; for a condition on "
        "constants, add an `@assumption`",
        MIRROR: f"after {step}, the node may differ from what {proof.subject.view.__name__} says",
        "linearizable": "the facts about calls do not imply linearizable",
    }
    return claims.get(goal, f"{step} may break {goal}")


def _show_guess(proof: LocalProof, fact: Fact) -> str:
    text = proof.guesses.texts[fact.function.__name__] if fact.is_guess else ""
    lines = re.sub(r"if (.*):\n +return True\n +(return )?", r"\1 or ", text).splitlines()[2:]
    return "; ".join(x.strip().removeprefix("return ") for x in lines)


def _explain(proof: LocalProof, context: Context | None, name: str, goal: str) -> Iterator[str]:
    yield _state_claim(proof, name, goal)
    if context is not None and (places := [*_list_methods(proof, context)]):
        yield f"  the step runs {join_names(places[-MOST_METHODS:])}"


def _list_methods(proof: LocalProof, context: Context) -> Iterator[str]:
    """Yield the user's methods that a case executes, with the last such line; else its handler."""
    methods = (x for cls in proof.node.__mro__ if is_users(cls) for x in vars(cls).values())
    codes = [x.__code__ for x in methods if inspect.isfunction(x)]
    owners = {(x.co_filename, line): x for x in codes for _, _, line in x.co_lines()}
    executed = list_executed_lines(context.case) if context.case else {}
    lines = {owners[x]: x for x in executed if x in owners}
    for code, (file, line) in lines.items():
        yield f"{code.co_name} ({shown_path(file)}:{line})"
    action, _, detail = context.name.partition(",")[0].partition(" ")
    if not lines and (found := find_handler_of_node(proof.node, action, detail)):
        yield f"{found[0]} ({found[1]})"


def _show_step(step: Step, lead: str = "") -> Iterator[str]:
    given = ", ".join(render(x) for x in step.arguments.values())
    where = lead or f"it does in step {len(step.trail)} of a sampled run,"
    yield f"  {where} {step.action}({given}):"
    if (node := step.arguments.get("node")) is None:
        return
    old, new = (x.nodes[node] for x in (step.before, step.after))
    for name in (x.name for x in fields(new) if x.name != "me"):
        before, after = getattr(old, name), getattr(new, name)
        if before != after:
            yield f"    {name}: {render(before)} -> {render(after)}"
        elif name in ALWAYS_SHOWN:
            yield f"    {name}: {render(after)}"
    sent = frozenset(step.after.sent) - frozenset(step.before.sent)
    yield from (f"    sends {render(m)} to {render(to)}" for _, to, m in sorted(sent, key=repr)[:2])


def _list_known(proof: LocalProof, failure: Failure) -> Iterator[str]:
    """Say what the proof knew of the message at hand, and of the user's fields."""
    if failure.goal == QUORUMS:
        return
    if failure.context.name in (OTHERS_STEP, LATER_STEP):
        yield (
            "  the rules allow such a step; if only your code rules it out, state the fact about "
            "the cluster, as `(h: History, cluster: MyCluster)`"
        )
        return
    if loops := failure.context.case.loops if failure.context.case else ():
        yield (
            f"  the loop at {loops[0].cut.domain.span} has no formula, so the proof forgets what "
            "it changes, but for the facts if it sends or outputs; write comprehensions, or let "
            "each message or timeout handle one element"
        )
        return
    yield "  no sampled run does so, so a fact may be missing"
    assumed = {*proof.result.alive, *(x.name for x in proof.written), failure.goal}
    facts = [x for k, x in proof.facts.items() if k in assumed and k not in proof.violations]
    if example := find_example(proof.sampler, failure.context.name, failure.goal, facts):
        value = f"{example.field} = {render(example.value)}"
        yield from _show_step(example.step, f"it does if {value}, which no fact excludes, in")
    received = failure.context.name.partition(",")[0].removeprefix("receive ")
    for cls in (proof.subject.messages.get(received), proof.node):
        if cls is not None and is_users(cls):
            known = (
                x for x in proof.facts.values() if x.about is cls and x.name in proof.result.alive
            )
            shown = [
                _show_guess(proof, x) or x.name for x in known if x.is_guess or is_users(x.function)
            ]
            if shown or cls is not proof.node:
                yield f"  known of {cls.__name__}: {'; '.join(shown) or 'nothing'}"
