"""Write a known bug, or a one-line mutant, into the file that ``ballotproof new`` generates."""

from __future__ import annotations

import ast
import copy
import importlib
import inspect
import re
import sys
import textwrap
from collections.abc import Iterator
from importlib.util import resolve_name
from pathlib import Path

from ballotproof.model_check.commands.new import generate_variant_source
from ballotproof.spec.lang.protocol import Protocol, methods_of
from ballotproof.spec.raft.deployed import Deployed

__all__ = ["bug_source", "mutant_sources"]

BROKEN = "ballotproof.spec.broken"

UNGUIDED = {
    "Guided": "raft.history.RaftWithHistory",
    "GuidedSingleServerChange": "raft.membership_single.SingleServerChangeWithHistory",
    "GuidedJointConsensus": "raft.membership_joint.JointConsensusWithHistory",
    "GuidedEgalitarian": "paxos.egalitarian.Egalitarian",
    "SingleServerChange": "raft.membership_single.SingleServerChangeWithHistory",
    "JointConsensus": "raft.membership_joint.JointConsensusWithHistory",
    "Staged": "raft.deployed.Deployed",
}
"""The class that ``new`` would extend, for each that has a guide or no models."""

WITHOUT_HISTORY = {
    "Guided": "raft.replication.Raft",
    "RaftWithHistory": "raft.replication.Raft",
    "ElectionWithHistory": "raft.election.Election",
}
"""The same for a bug that writes no history variable. It is harder to find without them."""

WEAKER: dict[type[ast.cmpop], type[ast.cmpop]] = {ast.Gt: ast.GtE, ast.Lt: ast.LtE, ast.Eq: ast.LtE}


def bug_source(bug: type[Protocol], folder: Path) -> str:
    """Copy a bug's classes into a folder on ``sys.path``, and return a variant that has them."""
    module, name = _copy_module(bug.__module__, folder), bug.__name__.removesuffix("Scheduled")
    importlib.invalidate_caches()
    ancestors = getattr(importlib.import_module(module), name).__mro__
    listed = [m for x in ancestors for m in getattr(sys.modules[x.__module__], "MODELS", ())]
    base = next(x for x in ancestors if any(m.protocol is x for m in listed))
    text = generate_variant_source("Mine", Deployed if Deployed in ancestors else base, "init")
    own = f"from {module} import {name}\n\n\nclass Mine({name}): ...\n\n\n"
    return re.sub(r"class Mine\(.*?\n\n\n", own, text, count=1, flags=re.DOTALL)


def _copy_module(name: str, folder: Path) -> str:
    """Copy a module of ``spec/broken`` without its models and guides; return its new name."""
    text = inspect.getsource(importlib.import_module(name)).partition("\nMODELS = ")[0]
    text = text.replace("(Guided, ", "(")
    has_history = re.search(r"self\.(elected|committed|apply)\b", text)
    replaced = UNGUIDED | ({} if has_history else WITHOUT_HISTORY)
    lines = []
    for statement in ast.parse(text).body:
        if not isinstance(statement, ast.ImportFrom) or not statement.level:
            lines.append(ast.unparse(statement))
            continue
        relative = "." * statement.level + (statement.module or "")
        for alias in statement.names:
            home, real = resolve_name(relative, name.rpartition(".")[0]), alias.name
            if real in replaced:
                home, _, real = f"ballotproof.spec.{replaced[real]}".rpartition(".")
            elif home == BROKEN:
                lines.append(
                    f"import {_copy_module(f'{home}.{real}', folder)} as {alias.asname or real}"
                )
                continue
            elif home.startswith(BROKEN) and real != "staged":
                home = _copy_module(home, folder)
            lines.append(f"from {home} import {real} as {alias.asname or alias.name}")
    own = name.removeprefix(f"{BROKEN}.").replace(".", "_")
    (folder / f"{own}.py").write_text("\n".join(lines), encoding="utf-8")
    return own


def mutant_sources(base: type[Protocol]) -> Iterator[tuple[str, str]]:
    """Yield a description and a file for each weakening of one line of an action or its helpers."""
    rules = list(methods_of(base, "action"))
    for rule in rules:  # grows while it is read
        source = textwrap.dedent(inspect.getsource(getattr(base, rule))).rstrip()
        called = dict.fromkeys(re.findall(r"self\.(\w+)\(", source))
        rules += [name for name in called if name not in rules]
        text, tree = generate_variant_source("Mine", base, rule), ast.parse(source)
        for node in ast.walk(tree):
            for what, weaker in _weaken(node):
                mutant = ast.unparse(copy.deepcopy(tree, {id(node): weaker}))
                old, new = (textwrap.indent(x, "    ") for x in (source, mutant))
                yield f"{base.__name__}.{rule}: {what}", text.replace(old, new)


def _weaken(node: ast.AST) -> Iterator[tuple[str, ast.AST]]:
    """Drop a guard, an update or a conjunct, or relax a comparison of terms or ballots. Domains and
    tests for None stay, since the mutant would not be well typed."""
    text = ast.unparse(node) if isinstance(node, ast.stmt | ast.expr) else ""
    match node:
        case ast.Expr() | ast.Assign() if re.match(
            r"require\((?!\w+ in )|self\.(adopt|\w+\[)", text
        ):
            yield f"drop {text}", ast.Pass()
        case ast.BoolOp(ast.And(), values):
            for x in values:
                if not ast.unparse(x).endswith("is not None"):
                    rest = [y for y in values if y is not x]
                    yield f"drop {ast.unparse(x)}", ast.BoolOp(ast.And(), rest)
        case ast.Compare(left, [op], right) if type(op) in WEAKER and re.search(
            "term|ballot", text
        ):
            weaker = ast.Compare(left, [WEAKER[type(op)]()], right)
            yield f"write {ast.unparse(weaker)}", weaker
        case _:
            pass
