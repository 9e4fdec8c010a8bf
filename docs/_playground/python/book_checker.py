"""Judge the reader's text of one function of a core: by scenarios, progress and random runs."""

from __future__ import annotations
import __future__

import importlib
import inspect
import linecache
import sys
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import count
from types import CodeType
from typing import Any

from book_progress import check_progress
from book_rounds import search_by_rounds, search_differences
from book_runs import Failure, Run
from book_scenarios import SCENARIOS
from page_checker import Answer
from printed_steps import NoSuchStep

from ballotproof.impl.core import ProtocolError, Receive
from ballotproof.model_check.answers.verdict import Holds, violations_of
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.search import Limits

PACKAGE = "ballotproof.impl"
MAX_STATES = 100_000
"""For one scenario. An edit can make its states endless."""
STEPS, GUIDED_STEPS, STEPS_AFTER_A_LEAD = 60_000, 120_000, 300_000
"""The search by rounds takes some seconds in a browser, and goes on if a rule is broken."""

_numbers = count(1)

Report = Callable[[str], None]
Stage = Callable[[CodeType], Failure | None]


class Unfinished(Exception):
    """A scenario has not been searched to its end."""


class BadEdit(Exception):
    """The reader's text does not define the function."""

    def __init__(self, message: str, line: int | None = None) -> None:
        super().__init__(message)
        self.line = line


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
            raise BadEdit(f"{type(error).__name__}: {error}", _find_line(error, file)) from None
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
    source: str, function: str, scenario: str, report: Report = lambda stage: None
) -> Answer:
    """Try the chapter's scenario, random runs, the goals of progress, and the other scenarios.

    ``report`` is told what is being tried. The result is the same each time.
    """
    others = [k for k, x in SCENARIOS.items() if k != scenario and x.may_reach(function)]
    stages = _list_searches([scenario])
    stages[f"{STEPS:,} steps of random runs"] = partial(_search_random_runs, function)
    stages["progress on a fair schedule, with servers cut off and restarted"] = partial(
        check_progress, function
    )
    if source.strip() != inspect.getsource(original := find_function(function)).strip():
        stages["random runs that go on from where the edit makes a difference"] = partial(
            search_differences, function, original, GUIDED_STEPS
        )
    return _judge(source, function, stages | _list_searches(others), report)


def check_scenario(source: str, function: str, scenario: str) -> Answer:
    """Take only the first stage of :func:`check_edit`."""
    return _judge(source, function, _list_searches([scenario]), lambda stage: None)


def _list_searches(names: list[str]) -> dict[str, Stage]:
    return {f"every run of a scenario: {SCENARIOS[x].summary}": partial(_search, x) for x in names}


def _judge(source: str, function: str, stages: dict[str, Stage], report: Report) -> Answer:
    """**Errors** whatever a stage raises with the unedited function too, which is our fault."""
    tried: list[str] = []
    unfinished: list[str] = []
    doubt: Answer | None = None
    for number, (name, stage) in enumerate(stages.items(), 1):
        report(f"{number}/{len(stages)}: {name}")
        code = original = find_function(function).__code__
        try:
            with edited(function, source) as code:
                failure = stage(code)
        except SyntaxError as error:
            return _describe_error(error.msg, source, error.lineno or 1)
        except BadEdit as error:
            return _describe_error(str(error), source, error.line)
        except Unfinished as reason:
            unfinished.append(f"- {name} ({reason})")
            continue
        except Exception as error:  # outside a step: in a start, or when a property reads a result
            stage(original)
            return _describe_exception(error, source, code)
        if failure is None:
            tried.append(f"- {name}")
        elif failure.is_certain:
            return _describe_failure(failure, source, code)
        else:
            doubt = _describe_failure(failure, source, code)
    lines = ["Tried:", *tried, *(["Not finished:", *unfinished] if unfinished else [])]
    caveat = "some searches did not finish" if unfinished else "this is not a proof"
    return doubt or {
        "status": "unknown" if unfinished else "passed",
        "headline": f"no bug found, but {caveat}",
        "report": "\n".join([*lines, "The code may still be wrong in another run."]),
    }


def _search_random_runs(function: str, code: CodeType) -> Failure | None:
    failure = search_by_rounds(function, code, STEPS)
    if failure is None or failure.is_certain:
        return failure
    return search_by_rounds(function, code, STEPS_AFTER_A_LEAD)


def _search(scenario: str, code: CodeType) -> Failure | None:
    """Search all runs of a scenario. **Errors** Unfinished."""
    run = Run(SCENARIOS[scenario], code)
    try:
        run.open()
    except NoSuchStep as error:
        raise Unfinished(f"it cannot begin: {error}") from None
    if run.find_violated_property() is None:
        run.become_initial_state()
        verdict = check(
            run.build_model(),
            engine=Engine.INTERPRET,
            limits=Limits(states=MAX_STATES),
            reduces=True,
        )
        if isinstance(verdict, Holds):
            return None
        if not (violations := violations_of(verdict)):
            raise Unfinished(f"stopped after {verdict.evidence.states:,} states")
        behaviour = violations[0].counterexample.behaviour
        for step in () if behaviour is None else behaviour.steps:
            node, *given = step.arguments.values()
            arrival = Receive(given[0].index + 1, given[1]) if len(given) == 2 else None
            run.take(node.index + 1, arrival or given[0])
    violated = run.find_violated_property()
    assert violated is not None, "the live hosts have taken the steps of a counterexample"
    return Failure(run.build_trace(violated), f"The scenario: {run.scenario.summary}.", run.error)


def _describe_failure(failure: Failure, source: str, code: CodeType) -> Answer:
    trace = failure.trace
    steps = [f"{n}. {moment['call']}" for n, moment in enumerate(trace["moments"])]
    answer: Answer = {
        "status": "violated",
        "headline": trace["title"],
        "warnings": "\n".join(trace["end"][1:]),
        "report": "\n".join([failure.where, *steps[1:], "", *trace["end"]]),
        "trace": trace,
    }
    if not failure.is_certain:
        answer["status"] = "unknown"
        answer["warnings"] += (
            "\nThe proof rests on this rule. No run was found that harms a client."
        )
    if failure.error is not None and _is_python_mistake(failure.error, code):
        answer |= _describe_exception(failure.error, source, code)
        answer["warnings"] = ""
    return answer


def _is_python_mistake(error: BaseException, code: CodeType) -> bool:
    """Other errors come from a wrong protocol, such as an acknowledged index that no log has."""
    if isinstance(error, TypeError | AttributeError):
        return True
    return not isinstance(error, ProtocolError) and _find_line(error, code.co_filename) is not None


def _describe_exception(error: BaseException, source: str, code: CodeType) -> Answer:
    """Blame the innermost line of the edit, or its first line if the error comes after it."""
    if line := _find_line(error, code.co_filename):
        return _describe_error(f"{type(error).__name__}: {error}", source, line)
    message = f"with this {code.co_name}, other code raises {type(error).__name__}: {error}"
    return _describe_error(message, source, code.co_firstlineno)


def _find_line(error: BaseException, file: str) -> int | None:
    frames = reversed(list(traceback.walk_tb(error.__traceback__)))
    return next((line for frame, line in frames if frame.f_code.co_filename == file), None)


def _describe_error(message: str, source: str, line: int | None) -> Answer:
    if line is None:
        return {"status": "error", "report": message}
    text = "".join(source.split("\n")[line - 1 : line])
    return {
        "status": "error",
        "headline": f"line {line}: {message}".partition("\n")[0],
        "report": f"line {line}: {message}\n{text}",
        "diagnostics": [
            {
                "severity": "error",
                "message": message,
                "line": line,
                "column": len(text) - len(text.lstrip()),
                "end_line": line,
                "end_column": len(text),
            }
        ],
    }
