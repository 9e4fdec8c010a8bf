"""An action for eight states at once, in the vector instructions of AVX-512.

Most of an action's time goes to jumps that the processor cannot foresee. Here every local is a
vector with one state in each *lane*, and a mask says which lanes have taken the way at hand; a jump
is left only where it passes over much that no lane needs. Successors that differ from their state
are pressed together into columns, one for each word. Those of one state keep their order.

A handler of messages would have few lanes busy, as most messages are for other handlers. So its
loop only puts those that are its own into a queue, and its body takes eight at a time from there.

This relies on what :mod:`..lower.action` writes. A local that is assigned in one place means
nothing unless that assignment has run in the same round. One whose name begins with ``u`` counts
rounds, and is the same in all lanes that are still in the loop. Only the last line returns without
a failure. An action with anything else in it stays as it is.

**Source** the LLVM Language Reference, for the instructions.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

from .emit import ARITHMETIC, ASSIGNED, COMPARISONS

__all__ = ["DECLARED", "LANES", "Action", "InPlace", "NotForVectors", "Program"]

LANES = 8
PASSED_OVER = 300
"""A block of more characters is jumped over if no lane needs it."""
QUEUED = 1_000
"""And the body of a handler with more has a queue."""
QUEUE = 128
"""Which is worked off once it is so long."""

WORDS, BITS = f"<{LANES} x i64>", f"<{LANES} x i1>"
ZERO = "zeroinitializer"
ONES = f"<{', '.join(['i1 true'] * LANES)}>"
COUNTING = f"<{', '.join(f'i64 {i}' for i in range(LANES))}>"
PRESS, GATHER = "@llvm.x86.avx512.mask.compress.v8i64", "@llvm.x86.avx512.mask.gather.qpq.512"
PERMUTE = {16: "@llvm.x86.avx512.vpermi2var.hi.512", 64: "@llvm.x86.avx512.vpermi2var.q.512"}
CALLS = {"min": "smin", "max": "smax", "popcount": "ctpop", "ctz": "cttz"}
DECLARED = f"""\
declare {WORDS} @llvm.smin.v8i64({WORDS}, {WORDS})
declare {WORDS} @llvm.smax.v8i64({WORDS}, {WORDS})
declare {WORDS} @llvm.ctpop.v8i64({WORDS})
declare {WORDS} @llvm.cttz.v8i64({WORDS}, i1)
declare i64 @llvm.vector.reduce.or.v8i64({WORDS})
declare <32 x i16> {PERMUTE[16]}(<32 x i16>, <32 x i16>, <32 x i16>)
declare {WORDS} {PERMUTE[64]}({WORDS}, {WORDS}, {WORDS})
declare {WORDS} {PRESS}({WORDS}, {WORDS}, {BITS})
declare {WORDS} {GATHER}({WORDS}, ptr, {WORDS}, {BITS}, i32)"""

LOCAL = re.compile(r"\b[a-z]\d+\b")
SCRATCH = re.compile(r"sto\(tmp, (\d+),")
STEP = "o = o + "
FLATTENED = " if 1:\n"
"""Marks a very deep action, in which the words of one successor stand in separate blocks."""

OWN = {"on": BITS, "looping": BITS, "moves": "i64", "steps": "i64", "queued": "i64"}
"""Locals that the action has not, and that are no vectors of words: the lanes that are at work,
those that have not left the loop, and counts."""


class NotForVectors(Exception):
    """The action has something for which there are no vector instructions here."""


class Program(NamedTuple):
    constants: Mapping[str, int]
    tables: Mapping[str, list[int]]
    functions: Mapping[str, str]


class Action:
    """The assembly of ``name(n, tmp)``, which takes an action in the first n states of a group.

    It reads the columns at OLD_COLUMNS, and writes those at NEW_COLUMNS of the words that are
    ``changed``; the one after the last word names the states. At TALLY it adds up the successors in
    the columns, all steps, and a bit for each state that has one. It returns 0, or why one of the
    states could not go on. **Errors** NotForVectors.
    """

    def __init__(self, name: str, program: Program) -> None:
        self.constants, self.tables, self.functions = program
        self.name, text = f"{name}_abreast", self.functions[name]
        if FLATTENED in text:
            raise NotForVectors
        self.source = text.split("\n")
        self.last = {x: i for i, line in enumerate(self.source, 1) for x in LOCAL.findall(line)}
        self.scratch = sorted(map(int, SCRATCH.findall(text))) or [0]
        stored = re.findall(r"sto\(out, o(?: \+ (\d+))?, (.*)\)", text)
        self.changed = sorted({int(k or 0) for k, word in stored if word != f"w{k or 0}"})
        self.lines: list[str] = []
        self.env: dict[str, str] = {}
        self.known: dict[str, str] = {}
        self.truths = {_all(0): ZERO, _all(1): ONES}
        self.successor: list[str] = []
        self.label = ""
        self.body = _parsed(text).body[:-1]
        self.handler, self.carried = self.handler_in(self.body)

    def text(self) -> str:
        self.function(self.name, self.body, self.from_group)
        if self.handler is not None:
            handled, self.handler = self.handler.body, None
            self.function(f"{self.name}.queued", handled, self.from_queue, ", ptr noalias %queue")
        return "\n".join(self.lines)

    def text_of(self, body: list[ast.stmt]) -> str:
        lines = self.source[body[0].lineno - 1 : body[-1].end_lineno]
        return "\n".join(" " + x.lstrip() for x in lines)

    def handler_in(self, body: list[ast.stmt]) -> tuple[ast.If | None, list[str]]:
        """The block at the end of a loop that has all steps and leaves nothing behind, and the
        locals that it is given."""
        match body:
            case [*_, ast.While(body=[*_, ast.If(orelse=[]) as last])]:
                inside, before = self.text_of(last.body), "\n".join(self.source[: last.lineno])
            case _:
                return None, []
        outer = set(LOCAL.findall(before))
        if (
            len(inside) < QUEUED
            or STEP in before
            or "return" in before
            or _leaves(last.body)
            or not outer.isdisjoint(ASSIGNED.findall(inside))
        ):
            return None, []
        read = LOCAL.findall(re.sub(r"sto\(out, o \+ (\d+), w\1\)", "", inside))
        needed = outer.intersection(read) | {f"w{k}" for k in self.changed}
        return last, ["state", *["thorough"] * self.constants["STILL"], *sorted(needed)]

    # ------------------------------------------------------------------------ instructions
    def anew(self, instruction: str) -> str:
        value = f"%v{len(self.lines)}"
        self.lines.append(f"{value} = {instruction}")
        return value

    def pure(self, instruction: str) -> str:
        if instruction not in self.known:
            self.known[instruction] = self.anew(instruction)
        return self.known[instruction]

    def begin(self, label: str) -> None:
        self.label = label
        self.lines.append(f"{label}:")

    def fork(self, truth: str) -> str:
        """Go on where this holds; the label of the other way."""
        at = len(self.lines)
        self.lines.append(f"br i1 {truth}, label %yes{at}, label %no{at}")
        self.begin(f"yes{at}")
        return f"no{at}"

    def stop(self, truth: str, code: str) -> None:
        other = self.fork(truth)
        self.lines.append(f"ret i64 {code}")
        self.begin(other)

    def both(self, a: str, b: str) -> str:
        return self.pure(f"and {BITS} {a}, {b}")

    def opposite(self, a: str) -> str:
        return self.pure(f"xor {BITS} {a}, {ONES}")

    def some(self, mask: str) -> str:
        return self.pure(f"icmp ne i8 {self.pure(f'bitcast {BITS} {mask} to i8')}, 0")

    def count(self, name: str, mask: str) -> None:
        bits = self.pure(f"zext i8 {self.pure(f'bitcast {BITS} {mask} to i8')} to i64")
        more = self.pure(f"call i64 @llvm.ctpop.i64(i64 {bits})")
        self.env[name] = self.pure(f"add i64 {self.env[name]}, {more}")

    def spread(self, x: str) -> str:
        one = self.pure(f"insertelement {WORDS} poison, i64 {x}, i32 0")
        return self.pure(f"shufflevector {WORDS} {one}, {WORDS} poison, <{LANES} x i32> {ZERO}")

    def place(self, memory: str, start: int, index: str = "0") -> str:
        at = self.pure(f"getelementptr i64, ptr {memory}, i64 {index}")
        return f"ptr {self.pure(f'getelementptr i64, ptr {at}, i64 {start}')}, align 8"

    def column(self, memory: str, start: int) -> str:
        return self.anew(f"load {WORDS}, {self.place(memory, start, self.env['u'])}")

    def press(self, x: str, mask: str, place: str) -> None:
        x = self.pure(f"call {WORDS} {PRESS}({WORDS} {x}, {WORDS} {x}, {BITS} {mask})")
        self.lines.append(f"store {WORDS} {x}, {place}")

    # -------------------------------------------------------------------------------- ways
    def perhaps(self, truth: str, write: Callable[[], None]) -> None:
        """What is done only if this holds."""
        env, known, start = dict(self.env), dict(self.known), self.label
        end = self.fork(truth)
        write()
        came = self.label
        self.lines.append(f"br label %{end}")
        self.begin(end)
        self.known = known
        for x, new in self.env.items():
            if new != (old := env.get(x, ZERO)):
                self.env[x] = self.anew(f"phi {_kind(x)} [{old}, %{start}], [{new}, %{came}]")

    def loop(self, names: Iterable[str], test: Callable[[], str], body: Callable[[], None]) -> None:
        """Rounds that hand these locals on, and the counts."""
        head, start = f"loop{len(self.lines)}", self.label
        self.lines.append(f"br label %{head}")
        self.begin(head)
        phis = {}
        for x in dict.fromkeys((*names, "moves", "steps", "queued", "enabled")):
            phis[x] = len(self.lines)
            self.env[x] = self.anew(f"phi {_kind(x)} [{self.env.get(x, ZERO)}, %{start}]")
        end = self.fork(test())
        env, known = dict(self.env), dict(self.known)
        body()
        for x, line in phis.items():
            self.lines[line] += f", [{self.env[x]}, %{self.label}]"
        self.lines.append(f"br label %{head}")
        self.begin(end)
        self.env, self.known = env, known

    # --------------------------------------------------------------------------- functions
    def function(
        self, name: str, body: list[ast.stmt], load: Callable[[str], None], more: str = ""
    ) -> None:
        self.lines.append(f"define internal i64 @{name}(i64 %n, i64 %at{more}) nounwind {{")
        self.begin("entry")
        self.known = {}
        self.lines.append("%tmp = inttoptr i64 %at to ptr")
        self.lines.append(f"%own = alloca [{self.scratch[-1] - self.scratch[0] + 1} x {WORDS}]")
        if self.handler is not None:
            self.lines.append(f"%queue = alloca [{(QUEUE + LANES) * len(self.carried)} x i64]")
        tally = [self.place("%tmp", self.constants["TALLY"] + i) for i in range(3)]
        moves, steps, enabled = (self.anew(f"load i64, {x}") for x in tally)
        self.env = {"moves": moves, "steps": steps, "looping": ZERO}

        def eight() -> None:
            lanes = self.pure(f"add {WORDS} {self.spread(self.env['u'])}, {COUNTING}")
            self.env["on"] = self.pure(f"icmp slt {WORDS} {lanes}, {self.spread('%n')}")
            load(lanes)
            self.block(body)
            self.env["u"] = self.pure(f"add i64 {self.env['u']}, {LANES}")

        self.loop(["u"], lambda: self.pure(f"icmp slt i64 {self.env['u']}, %n"), eight)
        if self.handler is not None:
            self.work_off()
        else:
            new = self.pure(f"call i64 @llvm.vector.reduce.or.v8i64({WORDS} {self.env['enabled']})")
            sums = self.env["moves"], self.env["steps"], self.pure(f"or i64 {enabled}, {new}")
            self.lines += [f"store i64 {x}, {place}" for x, place in zip(sums, tally, strict=True)]
        self.lines.append("ret i64 0\n}")

    def from_group(self, lanes: str) -> None:
        c = self.constants
        self.env |= {"state": lanes, "thorough": self.column("%tmp", c["THOROUGH"])}
        for k in range(c["W"]):
            self.env[f"w{k}"] = self.column("%tmp", c["OLD_COLUMNS"] + k * c["GROUP"])

    def from_queue(self, _: str) -> None:
        for i, x in enumerate(self.carried):
            self.env[x] = self.anew(f"freeze {WORDS} {self.column('%queue', i * (QUEUE + LANES))}")

    def enqueue(self, mask: str) -> None:
        for i, x in enumerate(self.carried):
            place = self.place("%queue", i * (QUEUE + LANES), self.env["queued"])
            self.press(self.value(ast.Name(x)), mask, place)
        self.count("queued", mask)
        self.perhaps(self.pure(f"icmp sge i64 {self.env['queued']}, {QUEUE}"), self.work_off)

    def work_off(self) -> None:
        given = f"i64 {self.env['queued']}, i64 %at, ptr %queue"
        code = self.anew(f"call i64 @{self.name}.queued({given})")
        self.stop(self.pure(f"icmp ne i64 {code}, 0"), code)
        self.env["queued"] = "0"

    # -------------------------------------------------------------------------- statements
    def block(self, body: list[ast.stmt]) -> None:
        for s in body:
            env = self.env
            match s:
                case ast.Assign([ast.Name("o")]):
                    self.step()
                case ast.Assign(value=ast.Call(args=[ast.Name("st"), _])) | ast.Pass():
                    pass
                case ast.Assign([ast.Name(x)]) if x[0] == "u":
                    env[x] = self.uniform(s.value)
                case ast.Assign([ast.Name(x)]):
                    new = self.value(s.value)
                    env[x] = self.select(env["on"], new, env[x]) if x in env else new
                case ast.Expr(ast.Call(ast.Name("sto"), [ast.Name("out"), _, word])):
                    self.successor.append(self.value(word))
                case ast.Expr(ast.Call(ast.Name("sto"), [ast.Name("tmp"), at, word])):
                    self.lines.append(f"store {WORDS} {self.value(word)}, {self.own(at)}")
                case ast.If():
                    self.if_(s)
                case ast.While():
                    self.while_(s)
                case ast.Return(ast.UnaryOp(ast.USub(), ast.Constant(int(code)))):
                    self.stop(self.some(env["on"]), str(-code))
                case ast.Break():
                    env["looping"] = self.both(env["looping"], self.opposite(env["on"]))
                    env["on"] = ZERO
                case ast.Continue():
                    env["on"] = ZERO
                case _:
                    raise NotForVectors

    def if_(self, s: ast.If) -> None:
        before, test = self.env["on"], self.truth(s.test)
        if s is self.handler:
            self.enqueue(self.both(before, test))
            return
        after = self.way(self.both(before, test), s.body)
        leaves = _leaves([s])
        if s.orelse or leaves:
            other = self.way(self.both(before, self.opposite(test)), s.orelse)
            after = self.pure(f"or {BITS} {after}, {other}")
        self.env["on"] = after if leaves else before

    def way(self, mask: str, body: list[ast.stmt]) -> str:
        """A block for these lanes; those that reach its end."""
        self.env["on"] = mask
        before = set(self.env)

        def write() -> None:
            self.block(body)
            for x in self.env.keys() - before:
                if self.last.get(x, len(self.source)) <= (body[-1].end_lineno or 0):
                    del self.env[x]

        if body and len(self.text_of(body)) > PASSED_OVER:
            self.perhaps(self.some(mask), write)
        else:
            write()
        return self.env["on"]

    def while_(self, s: ast.While) -> None:
        outer = {x: self.env[x] for x in ("on", "looping")}
        self.env["looping"] = self.env["on"]

        def test() -> str:
            self.env["on"] = self.env["looping"]
            self.env["on"] = self.env["looping"] = self.both(self.env["on"], self.truth(s.test))
            return self.some(self.env["on"])

        assigned = ASSIGNED.findall(self.text_of(s.body))
        names = [x for x in assigned if x in self.env or self.last.get(x, 0) > (s.end_lineno or 0)]
        self.loop(["looping", *names], test, lambda: self.block(s.body))
        self.env |= outer

    def step(self) -> None:
        """Count a step in each lane that is at work, and keep those that change their state."""
        env, c, pure = self.env, self.constants, self.pure
        words, self.successor = [*self.successor, env["state"]], []
        differs = env["thorough"] if c["STILL"] else ZERO
        for k in self.changed:
            bits = pure(f"xor {WORDS} {words[k]}, {env[f'w{k}']}")
            differs = pure(f"or {WORDS} {differs}, {bits}")
        moving = self.both(env["on"], pure(f"icmp ne {WORDS} {differs}, {ZERO}"))
        for k in (*self.changed, c["W"]):
            start = c["NEW_COLUMNS"] + k * (c["CROWD"] + LANES)
            self.press(words[k], moving, self.place("%tmp", start, env["moves"]))
        self.count("moves", moving)
        self.count("steps", env["on"])
        self.stop(pure(f"icmp sgt i64 {env['steps']}, {c['CROWD']}"), str(c["CROWD"] + 1))
        bit = pure(f"shl {WORDS} {_all(1)}, {env['state']}")
        more = pure(f"or {WORDS} {env['enabled']}, {bit}")
        env["enabled"] = self.select(env["on"], more, env["enabled"])

    # ------------------------------------------------------------------------- expressions
    def uniform(self, e: ast.expr) -> str:
        match e:
            case ast.Constant(int(x)):
                return str(x)
            case ast.Name(x) if x[0] == "u":
                return self.env[x]
            case ast.BinOp(left, ast.Add(), right):
                return self.pure(f"add i64 {self.uniform(left)}, {self.uniform(right)}")
            case _:
                raise NotForVectors

    def own(self, at: ast.expr) -> str:
        """A word of scratch memory, which each lane has for itself."""
        index = self.pure(f"mul i64 {self.uniform(at)}, {LANES}")
        return self.place("%own", -LANES * self.scratch[0], index)

    def select(self, mask: str, yes: str, no: str) -> str:
        if yes in self.truths and no in self.truths:
            yes, no = self.truths[yes], self.truths[no]
            return self.number(self.pure(f"select {BITS} {mask}, {BITS} {yes}, {BITS} {no}"))
        return self.pure(f"select {BITS} {mask}, {WORDS} {yes}, {WORDS} {no}")

    def number(self, mask: str) -> str:
        made = self.pure(f"zext {BITS} {mask} to {WORDS}")
        self.truths[made] = mask
        return made

    def truth(self, e: ast.expr) -> str:
        match e:
            case ast.Compare(left, [op], [right]):
                sign = COMPARISONS[type(op)][0]
                return self.pure(f"icmp {sign} {WORDS} {self.value(left)}, {self.value(right)}")
            case ast.UnaryOp(ast.Not(), operand):
                return self.opposite(self.truth(operand))
            case ast.BoolOp():
                made, *others = map(self.truth, e.values)
                for x in others:
                    made = self.pure(f"{type(e.op).__name__.lower()} {BITS} {made}, {x}")
                return made
            case _:
                x = self.value(e)
                return self.truths.get(x) or self.pure(f"icmp ne {WORDS} {x}, {ZERO}")

    def value(self, e: ast.expr) -> str:
        pure = self.pure
        match e:
            case ast.Constant(int(number)):
                return _all(number)
            case ast.Name(x) if x != "o" and x[0] != "u":
                return self.env.get(x, ZERO)
            case ast.BinOp():
                op, left, right = ARITHMETIC[type(e.op)], self.value(e.left), self.value(e.right)
                if op in ("shl", "ashr"):
                    right = pure(f"and {WORDS} {right}, {_all(63)}")
                return pure(f"{op} {WORDS} {left}, {right}")
            case ast.IfExp():
                return self.select(self.truth(e.test), self.value(e.body), self.value(e.orelse))
            case ast.UnaryOp(ast.USub(), ast.Constant(int(number))):
                return _all(-number)
            case ast.Compare() | ast.UnaryOp(ast.Not()) | ast.BoolOp():
                return self.number(self.truth(e))
            case ast.Call(ast.Name("ld"), [ast.Name("tmp"), at]):
                return self.anew(f"load {WORDS}, {self.own(at)}")
            case ast.Call(ast.Name(x)) if x in CALLS:
                given = [f"{WORDS} {self.value(a)}" for a in e.args] + ["i1 false"] * (x == "ctz")
                return pure(f"call {WORDS} @llvm.{CALLS[x]}.v8i64({', '.join(given)})")
            case ast.Call(ast.Name("wmul"), [a, b]):
                return pure(f"mul {WORDS} {self.value(a)}, {self.value(b)}")
            case ast.Call(ast.Name("lshr"), [a, ast.Constant(int(by))]):
                return pure(f"lshr {WORDS} {self.value(a)}, {_all(by)}")
            case ast.Call(ast.Name("mixed"), [a]):
                return self.called(_parsed(self.functions["mixed"]), self.value(a))
            case ast.Subscript(ast.Name(table)):
                return self.entry(table, self.value(e.slice))
            case _:
                raise NotForVectors

    def called(self, function: ast.FunctionDef, argument: str) -> str:
        """Of a function that only computes."""
        outer, self.env = self.env, {"on": ONES, function.args.args[0].arg: argument}
        *body, last = function.body
        assert isinstance(last, ast.Return)
        assert last.value is not None
        self.block(body)
        made, self.env = self.value(last.value), outer
        return made

    def entry(self, table: str, index: str) -> str:
        """A small table is permuted in registers: to gather from memory takes far longer."""
        pure, numbers = self.pure, self.tables[table]
        if len(numbers) > 64:
            mask = pure(f"icmp ult {WORDS} {index}, {_all(len(numbers))}")
            given = f"{WORDS} {ZERO}, ptr @{table}, {WORDS} {index}, {BITS} {mask}, i32 8"
            return pure(f"call {WORDS} {GATHER}({given})")
        if all(0 <= x < 1 << 15 for x in numbers):
            made = self.permuted(numbers, pure(f"bitcast {WORDS} {index} to <32 x i16>"), 16)
            made = pure(f"bitcast <32 x i16> {made} to {WORDS}")
            return pure(f"and {WORDS} {made}, {_all((1 << max(numbers).bit_length()) - 1)}")
        made = self.permuted(numbers, index, 64)
        for at in range(16, len(numbers), 16):
            later = pure(f"icmp sge {WORDS} {index}, {_all(at)}")
            made = self.select(later, self.permuted(numbers[at:], index, 64), made)
        return made

    def permuted(self, numbers: list[int], index: str, bits: int) -> str:
        """Entries of as many numbers as two vectors hold."""
        each = 512 // bits
        kind, shown = f"<{each} x i{bits}>", [f"i{bits} {x}" for x in numbers + [0] * 2 * each]
        low, high = (f"{kind} <{', '.join(shown[at : at + each])}>" for at in (0, each))
        return self.pure(f"call {kind} {PERMUTE[bits]}({low}, {kind} {index}, {high})")


class InPlace(Action):
    """The same for a function without loops or failures, which is given the first n successors at
    NEW_COLUMNS and stores their new words there."""

    def starts(self) -> list[int]:
        c = self.constants
        return [c["NEW_COLUMNS"] + k * (c["CROWD"] + LANES) for k in range(c["W"] + 1)]

    def from_group(self, lanes: str) -> None:
        self.env["on"] = ONES
        self.env |= {f"w{k}": self.column("%tmp", x) for k, x in enumerate(self.starts()[:-1])}

    def block(self, body: list[ast.stmt]) -> None:
        super().block(body)
        if body is self.body:
            for x, start in zip(self.successor, self.starts(), strict=True):
                self.lines.append(f"store {WORDS} {x}, {self.place('%tmp', start, self.env['u'])}")


def _parsed(text: str) -> ast.FunctionDef:
    (definition,) = ast.parse(text).body
    assert isinstance(definition, ast.FunctionDef)
    return definition


def _all(number: int) -> str:
    return f"splat (i64 {(number + (1 << 63)) % (1 << 64) - (1 << 63)})"


def _kind(name: str) -> str:
    return "i64" if name[0] == "u" else OWN.get(name, WORDS)


def _leaves(body: list[ast.stmt]) -> bool:
    """Whether a lane can leave the round in this block."""
    return any(
        isinstance(s, ast.Break | ast.Continue)
        or (isinstance(s, ast.If) and _leaves(s.body + s.orelse))
        for s in body
    )
