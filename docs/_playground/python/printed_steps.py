"""Take the steps of a printed run again, when the site is built and in the page."""

from __future__ import annotations

import re
from typing import Any

from ballotproof.model_check.answers.counterexample import Behaviour, Step
from ballotproof.model_check.answers.itf import ItfCodec
from ballotproof.model_check.answers.value_formatting import render_call
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.execute import Step as Taken
from ballotproof.spec.lang.nodes.description import is_cluster

STEP = re.compile(r"(?m)^ {0,4}(\d+)[ .] ((\w+)(?:\(|: | -> | ms pass).*)$")


class NoSuchStep(Exception):
    """The specification does not allow one of the printed steps."""


def taken(model: Model, text: str) -> Behaviour:
    """The behaviour whose steps are printed. Plain Python takes them: it needs no compiling."""
    execution = Execution(model)
    is_node_code = is_cluster(model.protocol)
    codec = ItfCodec(model.protocol, execution.universe)

    def state(step: Taken) -> dict[str, Any]:
        counter = {"restarts": step.state[-1]} if execution.counts_restarts else {}
        with execution.universe:
            return vars(execution.thaw(step.state)) | counter

    def shown(step: Taken) -> Step:
        arguments = zip(codec.action_parameter_types(step.action), step.arguments, strict=True)
        return Step(step.action, dict(arguments), state(step))

    ways = [[Taken("", (), state)] for state in execution.initial()]
    printed = STEP.findall(text)
    for number, call, action in printed:
        ways = [
            [*way, step]
            for way in ways
            for step in (
                execution.successors(way[-1].state)
                if is_node_code
                else execution.steps_of(action, way[-1].state)
            )
            if (shown(step).call() if is_node_code else render_call(action, step.arguments)) == call
        ]
        if not ways:
            raise NoSuchStep(f"{model.name}: there is no step {number}, {call}")
    back = re.search(r"back to step (\d+)", text)
    loop = int(back[1]) - 1 if back else len(printed) if text.endswith("any more") else None
    first, *others = (Behaviour(state(way[0]), tuple(map(shown, way[1:])), loop) for way in ways)
    return next((b for b in others if "\n".join(b.text()) == text), first)
