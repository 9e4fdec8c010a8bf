"""Are the properties of the bases strong enough? Mutate their handlers, and list what passes.

    python -m benchmarks.checking.base_mutants FOLDER [--first 0] [--count 100]

Each mutant is a copy of a base's file with one mechanical change, and is written to FOLDER. It gets
the random stages of ``check`` at a low effort: recovery, sampling, and the monitors of the
contract. A survivor is printed with its label from ``base_mutants.toml``, or as UNREAD: read it,
give it to ``ballotproof check`` if it is a fault, and add its label.
"""

from __future__ import annotations

import argparse
import ast
import inspect
import multiprocessing
import re
import tomllib
from collections.abc import Iterator
from copy import copy
from importlib import import_module
from pathlib import Path
from random import Random

from ballotproof.impl.refine.recovery.stability import describe_needless_elections
from ballotproof.impl.refine.recovery.variant_cluster import HandlerFailed
from ballotproof.impl.refine.recovery.variants import find_stall, instance_for_recovery
from ballotproof.model_check.checking.clause_plan import monitor_model, plan_clauses
from ballotproof.model_check.discovery.companions import companions_of, load_companion
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign, is_translated
from ballotproof.spec.lang.contract.binding import find_declaration
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.model import Model
from ballotproof.spec.lang.nodes.description import roles_of
from ballotproof.spec.lang.reflection_cache import caching_reflection

BASES = {
    "paxos": "Paxos",
    "multi_paxos": "MultiPaxos",
    "raft": "Raft",
    "raft_members": "RaftMembers",
    "raft_snapshots": "RaftSnapshots",
}
NEIGHBOURS: dict[type[ast.cmpop], ast.cmpop] = {
    ast.Lt: ast.LtE(), ast.LtE: ast.Lt(), ast.Gt: ast.GtE(), ast.GtE: ast.Gt(),
    ast.Eq: ast.NotEq(), ast.NotEq: ast.Eq(),
}  # fmt: skip
EFFORT, RECOVERIES, MOST_S = 0.1, 24, 60


def list_changes(method: ast.FunctionDef) -> Iterator[tuple[ast.expr | ast.stmt, str]]:
    """Yield a part of a method, and the text that replaces it."""
    for node in (x for statement in method.body for x in ast.walk(statement)):
        match node:
            case (
                ast.Expr(ast.Call())
                | ast.AugAssign()
                | ast.Assign([ast.Attribute() | ast.Subscript()])
            ):
                yield node, "pass"
            case ast.If(test):
                yield test, "True"
            case ast.BoolOp(_, values):
                yield from ((node, f"({ast.unparse(x)})") for x in values)
            case ast.Compare(_, [op]) if type(op) in NEIGHBOURS:
                changed = copy(node)
                changed.ops = [NEIGHBOURS[type(op)]]
                yield node, ast.unparse(changed)
            case ast.BinOp(left, ast.Add() | ast.Sub(), ast.Constant()):
                yield node, ast.unparse(left)
            case ast.Call(ast.Name("min" | "max"), [a, b]):
                yield from ((node, f"({ast.unparse(x)})") for x in (a, b))
            case _:
                pass


def make_mutant(number: int) -> tuple[str, str]:
    """Return the text of a mutant, and a description. The bases take turns."""
    turn, position = divmod(number, len(BASES))
    base, name = [*BASES.items()][position]
    text = inspect.getsource(import_module(f"ballotproof.spec.nodes.{base}"))
    mutated, description = mutate_class(text, name, turn)
    return re.sub(r"Holds\([^()]*\)", "Holds()", mutated), f"{base}.{description}"


def mutate_class(text: str, name: str, turn: int) -> tuple[str, str]:
    """Return a module's text with one change of a class, and a description. Each ``turn`` has
    another change, in a fixed random order."""
    (cls,) = (x for x in ast.parse(text).body if isinstance(x, ast.ClassDef) and x.name == name)
    methods = [x for x in cls.body if isinstance(x, ast.FunctionDef)]
    changes = [(method.name, *x) for method in methods for x in list_changes(method)]
    Random(0).shuffle(changes)
    method, old, new = changes[turn]
    lines, last = text.splitlines(keepends=True), old.end_lineno or old.lineno
    changed = lines[old.lineno - 1][: old.col_offset] + new + lines[last - 1][old.end_col_offset :]
    lines[old.lineno - 1 : last] = [changed]
    return "".join(lines), f"{method}: {ast.unparse(old)} -> {new}"


def fails_in_samples(model: Model) -> bool:
    campaign = Campaign([model], is_translated=is_translated(model))
    return campaign.search(EFFORT, lambda c, shards: (c.search_shard(x) for x in shards))


@caching_reflection()
def find_fault(file: Path) -> str:
    """Name the first stage that refutes a mutant."""
    small, large = (x.model for x in find_models(str(file))[:2])
    cluster = large.protocol
    goal = load_companion(cluster, companions_of(cluster).progress or "").RECOVERY[cluster]
    declared = find_declaration(roles_of(cluster))
    assert declared is not None
    request = declared.contract.request
    instance = instance_for_recovery(large)
    try:
        if find_stall(instance, goal, request, RECOVERIES, 0, lambda _: None):
            return "recovery"
        if describe_needless_elections(instance, goal, request, ()):
            return "elections"
    except HandlerFailed:
        return "crash"
    if fails_in_samples(small):
        return "sampling"
    clauses = plan_clauses(small).monitored
    return "contract" if clauses and fails_in_samples(monitor_model(small, clauses)) else "SURVIVES"


def judge(file: Path) -> str:
    try:
        return find_fault(file)
    except SpecError:  # as for a handler that nothing calls
        return "refused"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--first", type=int, default=0)
    parser.add_argument("--count", type=int, default=100)
    options = parser.parse_args()
    options.folder.mkdir(parents=True, exist_ok=True)
    labels = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    for number in range(options.first, options.first + options.count):
        text, description = make_mutant(number)
        (file := options.folder / f"mutant_{number}.py").write_text(text, "utf-8")
        with multiprocessing.get_context("fork").Pool(1) as pool:
            try:
                outcome = pool.apply_async(judge, [file]).get(MOST_S)
            except multiprocessing.TimeoutError:
                outcome = "TIME"
        if outcome == "SURVIVES":
            outcome = next((k for k, x in labels.items() if description in x), "UNREAD")
        print(f"{number:3} {outcome:10} {description}", flush=True)


if __name__ == "__main__":
    main()
