"""A single step does the same under both engines, or is refused."""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.backends.plain_python import PlainPythonSystem
from ballotproof.model_check.frontend.read import read

from ...agree.aliasing_programs import check_program
from ...agree.two_engines import loaded
from .steps import ACCEPTED, NEAR_MISSES, write_step


@pytest.mark.parametrize("body", ACCEPTED)
def test_an_accepted_step_means_what_python_means(body: str) -> None:
    with loaded(write_step(body)) as (model,):
        fast = Interpreter(read(model.protocol, model), model)
        plain = PlainPythonSystem(model)
        plain.execution.universe = fast.codec.universe
        work = [fast.decode(s) for s in fast.initial()]
        for snapshot in work:  # grows while it is read
            steps = {
                (t.action, fast.decode(t.target)) for t in fast.successors(fast.encode(snapshot))
            }
            assert steps == {(t.action, t.target) for t in plain.successors(snapshot)}
            work += [x for x in {target for _, target in steps} if len(work) < 60 and x not in work]


@pytest.mark.parametrize("body", NEAR_MISSES)
def test_a_near_miss_is_refused_or_agrees(body: str) -> None:
    assert check_program(write_step(body)) in ("refused", "agrees")
