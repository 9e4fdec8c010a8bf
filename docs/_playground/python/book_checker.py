"""Search a scenario of the book, with one function of a core replaced by the reader's text."""

from __future__ import annotations
import __future__

import importlib
import linecache
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import count
from types import CodeType
from typing import Any

from book_runs import Run
from book_scenarios import SCENARIOS
from page_checker import MAX_STATES, Answer
from printed_steps import NoSuchStep

from ballotproof.impl.core import Receive
from ballotproof.model_check.answers.verdict import Holds, violations_of
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.search import Limits
from ballotproof.spec.lang.errors import BallotproofError

PACKAGE = "ballotproof.impl"
_numbers = count(1)


class BadEdit(Exception):
    """The reader's text does not define the function."""


def find_function(path: str) -> Any:
    """Return a core's function by a path such as ``raft.terms.adopt``."""
    module, _, name = path.rpartition(".")
    return getattr(importlib.import_module(f"{PACKAGE}.{module}"), name)


@contextmanager
def edited(path: str, source: str) -> Iterator[CodeType]:
    """Run a text in a function's module, and let all callers use the new function in the block.

    **Errors** SyntaxError, BadEdit.
    """
    old = find_function(path)
    file = f"/edit{next(_numbers)}/impl/{path.rpartition('.')[0].replace('.', '/')}.py"
    code = compile(source, file, "exec", __future__.annotations.compiler_flag, dont_inherit=True)
    modules = [vars(x) for name, x in sys.modules.items() if name.startswith(PACKAGE)]
    saved = [(x, dict(x)) for x in modules if x.get(old.__name__) is old]
    linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
    try:
        try:
            exec(code, old.__globals__)  # the reader's own code, in the reader's browser
        except Exception as error:
            raise BadEdit(f"{type(error).__name__}: {error}") from None
        new: Any = old.__globals__.get(old.__name__)
        if new is old or not hasattr(new, "__code__"):
            raise BadEdit(f"The text must define the function {old.__name__}.")
        for names, _ in saved:
            names[old.__name__] = new
        yield new.__code__
    finally:
        for names, before in saved:
            for added in names.keys() - before.keys():
                del names[added]
            names.update(before)
        linecache.cache.pop(file, None)


def check_edit(
    source: str, function: str, scenario: str, report: Callable[[int], None] = lambda states: None
) -> Answer:
    """Search all runs of a scenario. ``report`` is called with the number of states so far."""
    try:
        with edited(function, source) as code:
            return _search(Run(SCENARIOS[scenario], code), report)
    except SyntaxError as error:
        line, column = error.lineno or 1, max(0, (error.offset or 1) - 1)
        return {
            "status": "error",
            "report": f"line {line}: {error.msg}",
            "diagnostics": [
                {
                    "severity": "error",
                    "message": error.msg,
                    "line": line,
                    "column": column,
                    "end_line": line,
                    "end_column": column + 1,
                }
            ],
        }
    except NoSuchStep as error:
        reason = f"With this code the scenario cannot begin: {error}."
        return {"status": "unknown", "headline": "no verdict", "warnings": reason, "report": reason}
    except (BadEdit, BallotproofError) as error:
        return {"status": "error", "report": str(error)}
    except Exception as error:  # the edited recovery code also runs outside any step
        return {"status": "error", "report": f"{type(error).__name__}: {error}"}


def _search(run: Run, report: Callable[[int], None]) -> Answer:
    try:
        run.open()
    except NoSuchStep:
        if run.find_violated_property() is None:
            raise
    summary, searched = run.scenario.summary, "The opening violates it."
    if run.find_violated_property() is None:
        run.become_initial_state()
        verdict = check(
            run.build_model(),
            engine=Engine.INTERPRET,
            limits=Limits(states=MAX_STATES),
            report=lambda so_far: report(so_far.states),
            reduces=True,
        )
        searched = f"{verdict.evidence.states:,} states were searched."
        violations = violations_of(verdict)
        if not violations:
            holds = isinstance(verdict, Holds)
            return {
                "status": "holds" if holds else "unknown",
                "headline": "no violation" if holds else "the search did not finish",
                "bounds": f"this scenario: {summary}",
                "report": f"{searched} An edit may still be wrong in another scenario.",
            }
        behaviour = violations[0].counterexample.behaviour
        for step in () if behaviour is None else behaviour.steps:
            node, *given = step.arguments.values()
            arrival = Receive(given[0].index + 1, given[1]) if len(given) == 2 else None
            run.take(node.index + 1, arrival or given[0])
    violated = run.find_violated_property()
    assert violated is not None, "the live hosts have taken the steps of a counterexample"
    trace = run.build_trace(violated)
    steps = [f"{n}. {call}" for n, call in enumerate(run.calls, 1)]
    return {
        "status": "violated",
        "headline": trace["title"],
        "report": "\n".join([*steps, "", *trace["end"], searched]),
        "trace": trace,
    }
