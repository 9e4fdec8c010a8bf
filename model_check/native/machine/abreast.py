"""A program that takes several states abreast, where the processor can (:mod:`.vectors`).

It finds the same successors in the same order as the program that it is made of, so either can
take over from the other.
"""

from __future__ import annotations

import re
from contextlib import suppress

from llvmlite import binding as llvm  # type: ignore[import-untyped]  # it has no types

from .vectors import DECLARED, LANES, Action, InPlace, NotForVectors, Program

__all__ = ["abreast", "has_vectors"]

FEATURES = ("avx512f", "avx512dq", "avx512cd", "avx512bw", "avx512vl")
FUNCTION = re.compile(r"^def (\w+)\(.*(?:\n .*)*", re.MULTILINE)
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
    texts = {x[1]: x[0] for x in FUNCTION.finditer(source)}
    program, words = Program(constants, tables, texts), constants["W"]
    given: dict[str, str] = {}
    first: dict[str, list[str]] = {"listed": []}  # lines to come before those of a function
    for a in range(constants["NA"]):
        with suppress(NotForVectors, SyntaxError, RecursionError):
            made = Action(f"act_{a}", program)
            given[made.name] = made.text()
            first["listed"] += [f"if a == {a}:", *("    " + x for x in _case(made, words))]
            first[f"act_{a}"] = ["return o"]
    if "presorted" in texts:
        with suppress(NotForVectors, SyntaxError, RecursionError):
            sorting = InPlace("presorted", program)
            given[sorting.name] = sorting.text()
            first |= _presorting(sorting.name, words)
    if not given:
        return source, {}
    for name, lines in first.items():
        head, _, body = texts[name].partition("\n")
        rest = "" if name.startswith("act_") else "\n" + body
        source = source.replace(texts[name], "\n    ".join([head, *lines]) + rest)
    return source.replace("\nABREAST = 0", "\nABREAST = 1") + SUMMED_UP, {"": DECLARED, **given}


def _column(k: int) -> str:
    return f"tmp, NEW_COLUMNS + {k} * (CROWD + {LANES}) + y"


def _presorting(name: str, words: int) -> dict[str, list[str]]:
    return {
        "presort": [
            "y = 0",
            "while y < moves:",
            "    t = ld32(tmp, 2 * (MOVES + y))",
            *(f"    sto({_column(k)}, ld(tmp, t + {k}))" for k in range(words)),
            "    y = y + 1",
            f"{name}(moves, tmp)",
        ],
        "represented": [
            f"if ld({_column(words)}) == 0:",
            *(f"    sto(tmp, t + {k}, ld({_column(k)}))" for k in range(words)),
            "    return 0",
        ],
    }


def _case(made: Action, words: int) -> list[str]:
    """Take the action, and turn the columns into rows."""
    return [
        f"moves = summed_up({made.name}(n, tmp), a, cnt, tmp)",
        "y = 0",
        "while y < moves and moves <= CROWD:",
        f"    j = ld({_column(words)})",
        *["    copy(tmp, OLDS + j * W, tmp, OUT + y * W)"] * (len(made.changed) < words),
        *(f"    sto(tmp, OUT + y * W + {k}, ld({_column(k)}))" for k in made.changed),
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
