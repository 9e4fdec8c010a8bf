"""Random nests of branches and jumps, in each kind of block that may have them.

    python -m tests.agree.jump_programs 0 2000

Each must mean what it means in Python after ``join_paths``, which here joins wherever it can.
"""

import sys
from collections import Counter
from random import Random
from unittest import mock

from ballotproof.model_check.frontend import join_paths
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.wellformed import LoweringStage, check_wellformed
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects

from .paper_programs import check_handler
from .two_engines import compare, loaded

SPECIFICATION = """
from ballotproof import *
class P(Protocol):
    done: int
    last: int
    def init(self) -> None:
        self.done, self.last = 0, 0
    def pure(self, start: int) -> int | None:
{pure}
        return x
    def effect(self, start: int) -> None:
{effect}
    def both(self, start: int) -> int | None:
{both}
        return x
    @action
    def go(self, a: bool, b: bool) -> None:
        start = (2 if a else 0) + (1 if b else 0)
{action}
    @action
    def call(self, a: bool) -> None:
        self.effect(self.pure(self.done) or 0)
        got = self.both(1 if a else 2)
        self.last = 3 if got is None else got % 4
MODELS = [Model(name="", protocol=P)]
"""
CHOICES = ((0, 1, 6), (0, 1, 3, 4, 4, 5), (3, 4, 5))
"""The kinds of statement at each depth."""
VALUES = ("return None", "return 1", "return x", "return 6 // (x - 4)")


def write_block(rng, jumps, *, has_effects, depth=0):
    """``x`` is assigned before. A new local is assigned only on the paths that go on."""

    def test():
        name = rng.choice(["x", "start", "self.done", "self.last"])
        return f"({name} + x) % 3 == {rng.randrange(3)}"

    def nested():
        return indent(write_block(rng, jumps, has_effects=has_effects, depth=depth + 1))

    lines = []
    for _ in range(rng.randint(1, 2) if depth else rng.randint(2, 3)):
        match rng.choice(CHOICES[depth]):
            case 0:
                lines += [
                    f"if {test()}:",
                    f"    if {test()}:",
                    f"        {rng.choice(jumps)}",
                    *nested(),
                ]
            case 1:
                y = f"y{rng.randrange(10**6)}"
                lines += [f"if {test()}:", f"    if {test()}:", f"        {rng.choice(jumps)}"]
                lines += [f"    {y} = x + 1", "else:", f"    {y} = 2", f"x = (x + {y}) % 5"]
            case 3:
                lines += [f"if {test()}:", f"    {rng.choice(jumps)}"]
            case 4 if has_effects:
                lines += [f"self.{rng.choice(['done', 'last'])} = (x + {rng.randrange(4)}) % 4"]
            case 4 | 5:
                lines += [f"x = (2 * x + start + {rng.randrange(3)}) % 5"]
            case _:
                lines += [f"if {test()}:", *nested(), "else:", *nested()]
    return lines


def indent(lines, levels=1):
    return ["    " * levels + x for x in lines]


def write_body(rng, jumps, *, has_effects):
    lines = ["x = start", *write_block(rng, jumps, has_effects=has_effects)]
    if rng.random() < 0.4:
        inner = write_block(rng, [*jumps, "break", "continue"], has_effects=has_effects)
        lines += ["for _ in range(2):", *indent(inner)]
        if "break" in "".join(inner) and rng.random() < 0.5:
            lines += ["else:", "    x = (x + 1) % 5"]
    return [*lines, "self.last = x % 4"] if has_effects else lines


def check_program(seed):
    """Return the outcomes of a specification and of a handler. **Errors** Any, for a difference."""
    rng = Random(seed)
    bodies = {
        name: "\n".join(indent(write_body(rng, jumps, has_effects=name != "pure"), 2))
        for name, jumps in (
            ("pure", VALUES),
            ("both", VALUES),
            ("effect", ["return"]),
            ("action", ["return"]),
        )
    }
    handler = ["start = r.start", *write_body(rng, ["return"], has_effects=True)]
    with (
        mock.patch.object(join_paths, "_are_too_many", bool),
        mock.patch.object(join_paths, "_defer_jumps", wraps=join_paths._defer_jumps) as joins,
    ):
        with loaded(SPECIFICATION.format(**bodies)) as (model,):
            compare(model, spec=(spec := read(model.protocol, model)))
            check_wellformed(inlined := inline(inline_effects(spec)), LoweringStage.INLINED)
            compare(model, spec=inlined)
        yield check_handler(";".join(handler).replace("    ", "\t"))
    yield "joined" if joins.called else "not joined"


if __name__ == "__main__":
    seeds = range(*map(int, sys.argv[1:]))
    print(Counter(x for seed in seeds for x in check_program(seed)))
