"""A program whose actions take several states abreast, where the processor can (:mod:`.vectors`).

It finds the same successors in the same order as the program that it is made of, so either can
take over from the other.
"""

from __future__ import annotations

import re
from contextlib import suppress

from llvmlite import binding as llvm  # type: ignore[import-untyped]  # it has no types

from .vectors import DECLARED, LANES, NotForVectors, Vectors

__all__ = ["abreast", "has_vectors"]

FEATURES = ("avx512f", "avx512dq", "avx512cd", "avx512bw", "avx512vl")
ACTION = re.compile(r"^def act_(\d+)\(.*(?:\n .*)*", re.MULTILINE)
CONSTANT = re.compile(r"^(\w+) = (\d+)$", re.MULTILINE)
TABLE = re.compile(r"^(T\d+) = \((.*),\)", re.MULTILINE)


def has_vectors() -> bool:
    features = llvm.get_host_cpu_features()
    return llvm.llvm_version_info >= (18,) and all(map(features.get, FEATURES))


def abreast(source: str) -> tuple[str, dict[str, str]]:
    """The program, and the functions that it is to be given in assembly."""
    constants = {name: int(x) for name, x in CONSTANT.findall(source)}
    if not constants.get("NEW_COLUMNS") or not has_vectors():
        return source, {}
    tables = {name: [int(x, 0) for x in row.split(",")] for name, row in TABLE.findall(source)}
    given: dict[str, str] = {}
    cases: list[str] = []
    for action in ACTION.finditer(source):
        with suppress(NotForVectors, SyntaxError, RecursionError):
            made = Vectors(f"act_{action[1]}_abreast", action[0], constants, tables)
            given[made.name] = made.text
            cases += [f"if a == {action[1]}:", *("    " + x for x in _case(made, constants["W"]))]
            source = source.replace(action[0], action[0].partition("\n")[0] + "\n    return o")
    if not given:
        return source, {}
    head = "def listed(a, n, cnt, tmp):"
    source = source.replace(head, "\n    ".join([head, *cases]))
    return source.replace("\nABREAST = 0", "\nABREAST = 1") + SUMMED_UP, {"": DECLARED, **given}


def _case(made: Vectors, words: int) -> list[str]:
    """Take the action, and turn the columns into rows."""

    def new(k: int) -> str:
        return f"ld(tmp, NEW_COLUMNS + {k} * (CROWD + {LANES}) + y)"

    return [
        f"moves = summed_up({made.name}(n, tmp), a, cnt, tmp)",
        "y = 0",
        "while y < moves and moves <= CROWD:",
        f"    j = {new(words)}",
        *["    copy(tmp, OLDS + j * W, tmp, OUT + y * W)"] * (len(made.changed) < words),
        *(f"    sto(tmp, OUT + y * W + {k}, {new(k)})" for k in made.changed),
        "    sto(tmp, MOVES + y, OUT + y * W | j << 32)",
        "    y = y + 1",
        "return moves",
    ]


SUMMED_UP = """
def summed_up(code, a, cnt, tmp):
    if code == 0:
        code = ld(tmp, TALLY)
        count_steps(a, ld(tmp, TALLY + 1), ld(tmp, TALLY + 2), cnt, tmp)
    sto(tmp, TALLY, 0)
    sto(tmp, TALLY + 1, 0)
    sto(tmp, TALLY + 2, 0)
    return code
"""
