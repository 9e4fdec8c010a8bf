"""Whatever a module says, what comes back is a verdict or a message with what to do.

Method: modules are cut, and tokens of them left out, doubled, exchanged or replaced by others; the
seed of each is its parameter. ``python -m tests.model_check.tla.test_mistakes FROM TO`` runs more.
"""

import contextlib
import random
import re
import sys
import tempfile
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import comparison
from ballotproof.model_check.convert.from_tla.module import import_as_text
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load
from ballotproof.spec.lang.errors import BallotproofError

from .checking import check_module, report_of

MODULES = Path(__file__).parent / "modules"
TOKEN = re.compile(r"\w+|\s+|<<|>>|[|]->|==|/\\|\\/|\\\w+|.")
A_FEW = Limits(states=60, seconds=2)
SEEDS = 60
FOUND = (523, 3570, 6439)  # seeds that ended in one


def changed(text: str, seed: int) -> str:
    """The text with one to three mistakes."""
    draw = random.Random(seed)
    tokens = TOKEN.findall(text)
    for _ in range(draw.choice([1, 1, 2, 3])):
        if not tokens:
            break
        at, other = draw.randrange(len(tokens)), draw.randrange(len(tokens))
        match draw.randrange(6):
            case 0:
                del tokens[at]
            case 1:
                tokens.insert(at, tokens[other])
            case 2:
                tokens[at], tokens[other] = tokens[other], tokens[at]
            case 3:
                tokens[at] = draw.choice(["x", "1", "'", "(", "]", "{}", "TRUE", "Nat", "CHOOSE"])
            case 4:
                del tokens[at : at + draw.randrange(40)]
            case _:
                if not draw.randrange(4):
                    del tokens[at:]
    return "".join(tokens)


def run(seed: int, folder: Path) -> None:
    """**Errors** anything that is no message of ours."""
    names = ("Ferry", "Vote", "Expressions")
    name = names[seed % len(names)]
    for file in MODULES.iterdir():
        text = file.read_text(encoding="utf-8")
        mine = file.stem == name and (file.suffix == ".tla") == bool(seed % 5)
        (folder / file.name).write_text(changed(text, seed) if mine else text, encoding="utf-8")
    with contextlib.suppress(BallotproofError):
        path = folder / f"{name}.tla"
        report_of(check_module(path, limits=A_FEW))
        if name != "Expressions" and seed % 4 == 0:
            report_of(check_module(path, "native", limits=A_FEW))
            with patch.multiple(comparison, COMPARED=20, COUNTED=A_FEW):
                run_on_large_stack(lambda: import_as_text(load(path)))


@pytest.mark.parametrize("seed", [*range(SEEDS), *FOUND])
def test_no_mistake_ends_in_a_traceback(seed: int, tmp_path: Path) -> None:
    run(seed, tmp_path)


@pytest.mark.parametrize(("rest", "line", "advice"), [
    ("ASSUME Append(<<>>, 1) = <<1>>\n====", 2, "add Sequences to EXTENDS"),
    ("A == 1\nB == 2\n\n", 3, "add a last line `====`"),
    ("EXTENDS TLC\nEXTENDS Bags\n====", 3, "name all modules in one EXTENDS"),
])  # fmt: skip
def test_what_is_missing_is_named(rest, line, advice, tmp_path):
    (tmp_path / "M.tla").write_text(f"---- MODULE M ----\n{rest}", encoding="utf-8")
    with pytest.raises(BallotproofError) as raised:
        check_module(tmp_path / "M.tla")
    assert (raised.value.span.line, raised.value.advice[: len(advice)]) == (line, advice)


if __name__ == "__main__":
    for number in range(*map(int, sys.argv[1:3])):
        with tempfile.TemporaryDirectory() as made:
            try:
                run(number, Path(made))
            except Exception as error:
                trace = error.__traceback__
                while trace is not None and trace.tb_next is not None:
                    trace = trace.tb_next
                assert trace is not None
                where = f"{trace.tb_frame.f_code.co_filename}:{trace.tb_lineno}"
                print(f"{number}: {type(error).__name__}: {str(error)[:150]} {where}", flush=True)
