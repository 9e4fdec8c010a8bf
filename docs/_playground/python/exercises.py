"""Mark the answer to an exercise. static/words.js has the words for each mark."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import TypedDict

from ballotproof.model_check.answers.verdict import Verdict, violations_of
from ballotproof.model_check.explore.property_checks import PropertyKind


class Exercise(TypedDict):
    """The reader gets the file ``given``, and has to reach the ``goal``: ``holds`` or ``violates``,
    and then any names of properties.

    A smaller model or a weaker property would reach it too. So an answer may ``change`` only the
    definitions of these names, and must contain the regular expression ``needs``. If there is an
    ``exam``, the answer must also pass that text of :mod:`exams`.
    """

    goal: str
    given: str
    change: list[str]
    needs: str
    exam: str


class Mark(TypedDict):
    """``kind`` says what the answer has achieved, or why it is not solved, about these names."""

    is_solved: bool
    kind: str
    names: list[str]


def parse_goal(goal: str) -> tuple[str, list[str]]:
    """Split the goal of an exercise into ``holds`` or ``violates``, and names of properties."""
    kind, *names = goal.replace(",", " ").split()
    if kind not in ("holds", "violates"):
        raise ValueError(f"a goal begins with `holds` or `violates`, not with `{kind}`")
    return kind, names


def mark_answer(exercise: Exercise, source: str, verdict: Verdict, *, is_refuted: bool) -> Mark:
    """A text can be refuted by the run of a known bug, although its search holds."""
    kind, names = parse_goal(exercise["goal"])
    faults = (
        *_list_misses(kind, names, verdict, is_refuted=is_refuted),
        *_list_other_changes(exercise, source),
    )
    said, names = faults[0] if faults else (kind, names)
    return {"is_solved": not faults, "kind": said, "names": names}


def _list_misses(
    kind: str, names: list[str], verdict: Verdict, *, is_refuted: bool
) -> Iterator[tuple[str, list[str]]]:
    """A protocol that does nothing is safe, so ``holds`` requires that every action can happen."""
    evidence = verdict.evidence
    if kind == "violates":
        broken = {v.name for v in violations_of(verdict) if v.counterexample.behaviour is not None}
        if not (broken.intersection(names) if names else broken):
            yield "mustViolate", names
        return
    if not verdict or is_refuted:
        yield "mustHold", []
    checked = {p.name for p in evidence.properties if p.kind is not PropertyKind.REACHABLE}
    if missing := [name for name in names if name not in checked]:
        yield "unchecked", missing
    if evidence.dead:
        yield "dead", [x.name for x in evidence.dead]
    if evidence.cut_off:
        yield "cutOff", []


def _list_other_changes(exercise: Exercise, source: str) -> Iterator[tuple[str, list[str]]]:
    tree = ast.parse(source)
    before, after = {*_list_definitions(ast.parse(exercise["given"]))}, {*_list_definitions(tree)}
    if changed := {name for _, name, _ in before ^ after}.difference(exercise["change"]):
        yield "changed", sorted(changed)
    if not re.search(exercise["needs"], ast.unparse(tree)):
        yield "other", []


def _list_definitions(owner: ast.Module | ast.ClassDef) -> Iterator[tuple[str, str, str]]:
    """Yield the class, the name and the code of each statement, except imports and docstrings."""
    home = getattr(owner, "name", "")
    for statement in owner.body:
        match statement:
            case ast.Import() | ast.ImportFrom() | ast.Expr(ast.Constant()):
                pass
            case ast.ClassDef(name, bases):
                yield home, name, ", ".join(map(ast.unparse, bases))
                yield from _list_definitions(statement)
            case (
                ast.FunctionDef(name) | ast.AnnAssign(ast.Name(name)) | ast.Assign([ast.Name(name)])
            ):
                yield home, name, ast.unparse(statement)
            case _:
                yield home, ast.unparse(statement), ""
