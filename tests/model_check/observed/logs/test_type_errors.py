"""What is so in some state of a specification is never taken for what cannot be.

Method: of every shipped protocol, a walk; each of its states and steps is told in full, as a log
may tell it, and must be accepted, and fit.
"""

from __future__ import annotations

import random
from itertools import islice

from ballotproof.model_check.discovery.discover import shipped_models
from ballotproof.model_check.observed.logs.json_values import encode_value
from ballotproof.model_check.observed.logs.read import LogLine
from ballotproof.model_check.observed.logs.trace_validation import LogLineMatcher
from ballotproof.model_check.observed.logs.type_errors import value_type_errors
from ballotproof.spec.lang.execute import Snapshot
from ballotproof.spec.raft.election import Role

STEPS, FEW, SEED = 10, 20, 1


def told(search: LogLineMatcher, state: Snapshot) -> LogLine:
    with search.execution.universe:
        there = search.execution.thaw(state)
        return LogLine(
            state={name: encode_value(getattr(there, name)) for name in search.execution.fields}
        )


def test_states_and_steps_of_every_protocol_are_accepted() -> None:
    choice = random.Random(SEED)
    models = {found.model.protocol: found.model for found in reversed(shipped_models())}
    assert len(models) > 90
    for model in models.values():
        search = LogLineMatcher(model, 0, None)
        state = next(search.execution.initial())
        for _ in range(STEPS):
            line = told(search, state)
            search.check_line_types(line)
            assert not search.state_mismatches(line, state)
            steps = list(islice(search.execution.successors(state), FEW))
            if not steps:
                break
            step = choice.choice(steps)
            state = step.state
            if step.action in search.execution.actions:
                said = search.arguments_by_parameter_name(step.action, step.arguments).items()
                line = LogLine(
                    step=step.action, arguments={name: encode_value(x) for name, x in said}
                )
                search.check_line_types(line)
                assert not search.argument_mismatches(line, step.action, step.arguments), (
                    f"seed {SEED}"
                )


def test_a_value_of_several_kinds() -> None:
    """What comes nearest is told."""
    assert not list(value_type_errors(None, Role | None, "x"))
    assert list(value_type_errors("LEADR", Role | None, "x")) == [
        "x is a Role, not LEADR; there are FOLLOWER, CANDIDATE, LEADER"
    ]
    assert list(value_type_errors(True, int, "x")) == ["x is a whole number, not true"]
    assert list(value_type_errors("3", int, "x")) == ['x is a whole number, not "3"']
    assert list(value_type_errors([1], tuple[int, int], "x")) == ["x has 2 elements, not 1"]
    assert list(value_type_errors([1, "a"], tuple[int, ...], "x")) == [
        "x[2] is a whole number, not a"
    ]
