"""Translate the restricted Python of generated programs to LLVM assembly.

A program is a module of constants, constant tables (tuples of ints), and functions from ints to an
int. The statements are ``=`` and ``+=`` (with any operator) on a local, ``if``/``else``, ``while``,
``for`` over a ``range`` without a step, ``break``, ``continue``, ``return`` and calls. Comparisons
may be chained, and ``in`` takes a tuple. Annotations are ignored, and ``module.NAME`` is the
constant ``NAME``. If ``M`` is a parameter of the program, ``M[i]`` is the word ``i`` of the memory
at that address, and can be assigned. Every value is a signed 64-bit integer, and a local is 0 until
it is assigned. The same text runs in CPython (:mod:`.runtime`). Native code behaves like CPython as
long as no number exceeds 64 bits, and otherwise wraps around, which only hashing does.

A *numbered* local, such as ``x1``, that is mentioned only within a loop does not keep its value
from one iteration to the next. Otherwise LLVM would carry thousands of them around every loop,
which takes it seconds.

**Source** the instruction set is that of LLVM; llvmlite compiles it for this processor.
"""

from __future__ import annotations

import ast
import re
from functools import cached_property, reduce
from typing import NamedTuple

from llvmlite import binding as llvm  # type: ignore[import-untyped]  # it has no types

from ....spec.lang.errors import InternalError, Unsupported
from ..kernels import join_kernel_sources, split_statements
from .assembly import FunctionBuilder
from .bounds_violation import BoundsCheckKind
from .llvm_intrinsics import INSTRUCTIONS
from .parsing import parse_generated

__all__ = ["clear_translation_cache", "to_llvm"]

ACCESSES = {
    "ld": (64, 64), "sto": (64, 64), "ld32": (32, 32), "sto32": (32, 32), "ldu": (8, 64),
    "stu": (8, 64), "ld8": (8, 8), "st8": (8, 8),
}  # fmt: skip
"""For each memory access, the unit of its index and the width of its value, in bits."""

ARITHMETIC: dict[type, str] = {
    ast.Add: "add", ast.Sub: "sub", ast.Mult: "mul", ast.BitAnd: "and", ast.BitOr: "or",
    ast.BitXor: "xor", ast.LShift: "shl", ast.RShift: "ashr",
}  # fmt: skip
COMPARISONS: dict[type, tuple[str, str]] = {
    ast.Eq: ("eq", "ne"), ast.NotEq: ("ne", "eq"), ast.Lt: ("slt", "sge"), ast.LtE: ("sle", "sgt"),
    ast.Gt: ("sgt", "sle"), ast.GtE: ("sge", "slt"),
}  # fmt: skip
"""The LLVM predicate of each comparison, and that of its negation."""

MOST_RUNS = 2
"""For a mask with more runs of ones, x86's PEXT and PDEP are used where they exist."""

MOVES = ("@llvm.x86.bmi.pdep.64", "@llvm.x86.bmi.pext.64")

SMALL = 850
"""A function whose body has at most this many characters is inlined."""

EAGER = 250
"""A harmless operand of at most this many characters is evaluated even if it is not needed: that is
cheaper than an unpredictable branch."""

HARMFUL = re.compile(r"\w(?<!\bmin)(?<!\bmax)[(\[](?!(?<=\bld.)tmp, \d+\))")
HARMFUL_IF_CHECKED = re.compile(r"\w[(\[]|(<<|>>) (?!\d+\))")
ASSIGNED = re.compile(r"^ +(?:for )?(\w+) (?:[-+*&|^]?= |<<= |>>= |in range)", re.MULTILINE)
NUMBERED = re.compile(r"\b[a-z]\d+\b")

DECLARED = """\
declare i64 @llvm.cttz.i64(i64, i1)
declare i64 @llvm.ctpop.i64(i64)
declare i64 @llvm.x86.bmi.pext.64(i64, i64)
declare i64 @llvm.x86.bmi.pdep.64(i64, i64)
declare i64 @llvm.vector.reduce.add.v8i64(<8 x i64>)
declare void @llvm.prefetch.p0(ptr, i32, i32, i32)"""

NOTING = """\
@broken_at = internal global [3 x i64] zeroinitializer
define internal void @note(i64 %line, i64 %number, i64 %limit) {
  %before = load i64, ptr @broken_at
  %none = icmp eq i64 %before, 0
  br i1 %none, label %first, label %done
first:
  store i64 %line, ptr @broken_at
  store i64 %number, ptr getelementptr (i64, ptr @broken_at, i64 1)
  store i64 %limit, ptr getelementptr (i64, ptr @broken_at, i64 2)
  br label %done
done:
  ret void
}
define i64 @broken(i64 %i) {
  %place = getelementptr i64, ptr @broken_at, i64 %i
  %found = load i64, ptr %place
  store i64 0, ptr %place
  ret i64 %found
}"""
"""The functions by which a checked program records and reports its first failed bounds check."""


def to_llvm(
    source: str,
    exported: tuple[str, ...],
    *,
    checked: bool = False,
    inlined: tuple[str, ...] = (),
    apart: tuple[str, ...] = (),
    cold: tuple[str, ...] = (),
    imported: tuple[str, ...] = (),
    parameters: tuple[str, ...] = (),
    cpu: str | None = None,
) -> str:
    """Translate a program to LLVM assembly, for one of LLVM's processors or for this one.

    The functions in ``inlined`` are inlined however long they are, and those in ``apart`` never
    are. Those in ``imported`` are left to the linker. ``parameters`` are constants whose
    addresses are left to it too, so that one object file serves for all their values. One that
    is called holds the address of a function.
    Callers keep their registers for the paths that do not call a ``cold`` function.

    With ``checked``, the code tests every memory index against the word count stored before the
    memory (at index -1), every table index against the table's size, every shift distance, and the
    arguments of ``check_fits``. The first failure is recorded, and ``broken(i)`` reports it: first
    its line times 4 plus its :class:`.bounds_violation.BoundsCheckKind`, then the offending number,
    then the limit. After a failure, index 0 is used instead and all loops exit.
    """
    module = _ModuleTranslator(source, checked, cpu)
    for name in parameters:
        module.constants[name] = f"@{name}"
        module.parts.append(f"@{name} = external constant i64")
    needed = [name for name in exported if name in module.functions]
    for name in needed:  # a work list: functions that are never called are not translated
        if name not in module.functions:
            module.parts.append(INSTRUCTIONS[name])
            continue
        text, line = module.functions[name]
        hint = "cold" if name in cold else ""
        if name in imported:
            words = ["i64"] * len(_parse_function(text).args.args)
            module.parts.append(f"declare i64 @{name}({', '.join(words)}) nounwind {hint}")
            continue
        linkage = "" if name in exported else "internal"
        size = sum(map(len, text.partition(":\n")[2].split('"""')[::2]))
        small = size <= SMALL and name not in apart
        attributes = "alwaysinline" if linkage and (small or name in inlined) else hint
        made = _translate_cached(module, text, line)
        needed += [x for x in made.called if x not in needed]
        module.parts.append(made.text(name, linkage, attributes))
    return "\n".join(module.parts) + "\n"


def clear_translation_cache() -> None:
    """Free the memory of the cached translations."""
    _KEPT.clear()


class _CachedTranslation(NamedTuple):
    """The translation of a function, valid wherever its constants have these values. The syntax
    tree is kept only if the function uses constants, as the kernels do."""

    constants: dict[str, str]
    made: FunctionBuilder | None
    definition: ast.FunctionDef | None


_KEPT: dict[tuple[str, bool], _CachedTranslation] = {}
MOST_KEPT = 400


def _translate_cached(module: _ModuleTranslator, text: str, line: int) -> FunctionBuilder:
    """Translate a function, or reuse its translation for another tier, wider bounds or another
    model."""
    key = text, module.gathers
    constants, made, definition = _KEPT.get(key, _CachedTranslation({}, None, None))
    if made and not module.checked and constants.items() <= module.constants.items():
        if all(map(module.has_function, made.called)):
            return made
    if len(_KEPT) >= MOST_KEPT:
        clear_translation_cache()
    function = _FunctionTranslator(module, text, line, definition or _parse_function(text))
    _KEPT[key] = _CachedTranslation({}, None, function.definition)
    made = function.translate()
    definition = function.definition if function.constants else None
    _KEPT[key] = _CachedTranslation(
        function.constants, None if module.checked else made, definition
    )
    return made


def _parse_function(text: str) -> ast.FunctionDef:
    try:
        (definition,) = parse_generated(text).body
    except SyntaxError as error:  # Python's parser allows at most 200 nested parentheses
        raise Unsupported(
            f"an expression nests too deeply ({error}); "
            "the interpreter can run it (--engine interpret)"
        ) from error
    assert isinstance(definition, ast.FunctionDef)
    return definition


class _ModuleTranslator:
    """The constants, tables and functions of a program, and the assembly emitted so far."""

    def __init__(self, source: str, checked: bool, cpu: str | None) -> None:
        self.checked = checked
        self.gathers = cpu == "x86-64-v3" if cpu else bool(llvm.get_host_cpu_features().get("bmi2"))
        self.parts = [f'target triple = "{llvm.get_default_triple()}"', DECLARED, NOTING * checked]
        self.constants: dict[str, str] = {}
        self.tables: dict[str, int] = {}  # their sizes
        self.functions: dict[str, tuple[str, int]] = {}  # their texts, and the lines before each
        line = 0
        for text in split_statements(source + join_kernel_sources("software_pext_pdep")):
            if text.startswith("def "):
                self.functions[text[4 : text.index("(")]] = text.rstrip(), line
            elif text.strip() and not text.startswith("#"):
                try:
                    self.define_constant(text)
                except ValueError:
                    said = f"generated line {line + 1}: not a statement of the restricted language"
                    raise InternalError(said) from None
            line += text.count("\n") + 1

    def has_function(self, function: str) -> bool:
        return function in self.functions or function in INSTRUCTIONS

    def define_constant(self, text: str) -> None:
        name, value = text.strip().split(" = ")
        numbers = [_format_signed_64_bit_literal(int(x, 0)) for x in value.strip("(,)").split(",")]
        if "," in value:
            self.tables[name] = len(numbers)
            held = ", i64 ".join(numbers)
            self.parts.append(f"@{name} = internal constant [{len(numbers)} x i64] [i64 {held}]")
        else:
            self.constants[name] = numbers[0]


class _FunctionTranslator:
    """Translates the syntax tree of one function to LLVM instructions."""

    def __init__(
        self, module: _ModuleTranslator, text: str, before: int, definition: ast.FunctionDef
    ) -> None:
        parameters = [a.arg for a in definition.args.args]
        self.module = module
        self.definition = definition
        self.lines = text.split("\n")
        self.before = before
        self.constants: dict[str, str] = {}  # those that it has used
        self.locals = {*parameters, *ASSIGNED.findall(text)}
        self.out = FunctionBuilder(parameters)
        self.loops: list[tuple[str, str]] = []

    @cached_property
    def local_line_ranges(self) -> dict[str, tuple[int, int]]:
        """The first and the last line of each numbered local."""
        found: dict[str, tuple[int, int]] = {}
        for i, line in enumerate(self.lines, 1):
            for name in NUMBERED.findall(line):
                found[name] = found.get(name, (i,))[0], i
        return found

    def translate(self) -> FunctionBuilder:
        self.emit_statements(self.definition.body)
        self.out.terminate_block("ret i64 0")
        return self.out

    # -------------------------------------------------------------------------- statements
    def emit_statements(self, body: list[ast.stmt]) -> None:
        for s in body:
            if self.out.open:
                self.emit_statement(s)

    def emit_statement(self, s: ast.stmt) -> None:
        match s:
            case ast.Assign(targets=[ast.Name(id=name)]):
                self.out.assign_local(name, self.emit_expression(s.value))
            case ast.AugAssign(target=ast.Name(id=name)):
                updated = ast.copy_location(ast.BinOp(s.target, s.op, s.value), s)
                self.out.assign_local(name, self.emit_expression(updated))
            case ast.Assign(targets=[ast.Subscript() as word]):
                value = self.emit_expression(s.value)  # before the index, as in Python
                self.emit_load_or_store(64, 64, [*self.emit_place(word), value], word)
            case ast.AugAssign(target=ast.Subscript() as word) if type(s.op) in ARITHMETIC:
                place = self.emit_place(word)
                old = self.emit_load_or_store(64, 64, place, word)
                new = self.emit_arithmetic(s.op, old, self.emit_expression(s.value), word)
                self.emit_load_or_store(64, 64, [*place, new], word)
            case ast.If():
                self.emit_if(s)
            case ast.Expr(value=ast.Call()):
                self.emit_expression(s.value)
            case ast.Return(value=ast.expr() as value):
                self.out.terminate_block(f"ret i64 {self.emit_expression(value)}")
            case ast.Return():
                self.out.terminate_block("ret i64 0")
            case ast.While(orelse=[]):
                self.emit_loop(s, s.test, [])
            case ast.For(ast.Name(), ast.Call(ast.Name("range"), [_] | [_, _] as ends), orelse=[]):
                self.emit_for(s, ends)
            case ast.Break():
                self.out.jump(self.loops[-1][1])
            case ast.Continue():
                self.out.jump(self.loops[-1][0])
            case ast.Expr(value=ast.Constant()) | ast.Pass():
                pass
            case _:
                raise self.unsupported_syntax_error(s)

    def emit_branch_body(self, start: str, body: list[ast.stmt], end: str) -> None:
        out = self.out
        if out.begin_block(start):
            mark = out.begin_scope()
            self.emit_statements(body)
            out.jump(end)
            out.end_scope(mark)

    def emit_if(self, s: ast.If) -> None:
        out = self.out
        then, end = out.new_label(), out.new_label()
        orelse = out.new_label() if s.orelse else end
        self.emit_conditional_branch(s.test, then, orelse)
        self.emit_branch_body(then, s.body, end)
        if s.orelse:
            self.emit_branch_body(orelse, s.orelse, end)
        out.begin_block(end)

    def emit_for(self, s: ast.For, ends: list[ast.expr]) -> None:
        """Emit a loop over a range. As in Python, the body cannot change the iterations."""
        counter, end = ast.Name(f"next.{s.lineno}"), ast.Name(f"end.{s.lineno}")
        for local, value in zip((counter, end), [ast.Constant(0), *ends][-2:], strict=True):
            self.locals.add(local.id)
            self.out.assign_local(local.id, self.emit_expression(value))
        self.out.invalidate_cached_locals([counter.id])
        advance: list[ast.stmt] = [
            ast.Assign([s.target], counter),
            ast.AugAssign(counter, ast.Add(), ast.Constant(1)),
        ]
        self.emit_loop(s, ast.Compare(counter, [ast.Lt()], [end]), advance)

    def emit_loop(self, s: ast.While | ast.For, test: ast.expr, advance: list[ast.stmt]) -> None:
        """Emit a loop that runs ``advance`` and then its body, for as long as the test holds."""
        out = self.out
        head, body, end = out.new_label(), out.new_label(), out.new_label()
        out.jump(head)
        out.begin_block(head)
        assigned = ASSIGNED.findall("\n".join(self.lines[s.lineno - 1 : s.end_lineno]))
        out.invalidate_cached_locals(assigned)
        for name in dict.fromkeys(assigned):
            first, last = self.local_line_ranges.get(name, (0, 0))
            if s.lineno < first and last <= (s.end_lineno or 0):
                out.zero_local_at_loop_start(name)
        if self.module.checked:  # after a failed check, a loop might never end
            on, stop = out.new_label(), out.new_label()
            out.branch_if(
                out.emit_pure(f"icmp eq i64 {out.emit_impure('load i64, ptr @broken_at')}, 0"),
                on,
                stop,
            )
            out.begin_block(stop)
            out.terminate_block("ret i64 -1")
            out.begin_block(on)
        self.emit_conditional_branch(test, body, end)
        self.loops.append((head, end))
        self.emit_branch_body(body, advance + s.body, head)
        self.loops.pop()
        out.begin_block(end)

    def emit_conditional_branch(self, test: ast.expr, then: str, orelse: str) -> None:
        """Branch to ``then`` if the test holds, else to ``orelse``, short-circuiting as Python
        does."""
        out = self.out
        if isinstance(test, ast.BoolOp) and not self.can_evaluate_eagerly(
            test.values[1], test.values[-1]
        ):
            mark = None
            for v in test.values[:-1]:
                on = out.new_label()
                self.emit_conditional_branch(
                    v, *((on, orelse) if isinstance(test.op, ast.And) else (then, on))
                )
                mark = out.begin_scope() if mark is None else mark
                if not out.begin_block(on):
                    break
            else:
                self.emit_conditional_branch(test.values[-1], then, orelse)
            assert mark is not None
            out.end_scope(mark)
        elif isinstance(test, ast.UnaryOp) and isinstance(test.op, ast.Not):
            self.emit_conditional_branch(test.operand, orelse, then)
        else:
            out.branch_if(self.emit_condition(test), then, orelse)

    # ------------------------------------------------------------------------- expressions
    def can_evaluate_eagerly(self, first: ast.expr, last: ast.expr) -> bool:
        """Test whether the operands from ``first`` to ``last`` may be evaluated without a
        branch."""
        start, end = first.col_offset, last.end_col_offset or 0
        harmful = HARMFUL_IF_CHECKED if self.module.checked else HARMFUL
        return (
            first.lineno == last.end_lineno
            and end - start <= EAGER
            and not harmful.search(self.lines[first.lineno - 1], start, end)
        )

    def emit_condition(self, e: ast.expr, opposite: bool = False) -> str:
        """Emit an expression as an ``i1`` value, negated if ``opposite`` is set."""
        pure = self.out.emit_pure
        if isinstance(e, ast.Compare):
            signs = COMPARISONS.get(type(e.ops[0]))
            if signs is None or len(e.ops) > 1:
                holds = self.emit_compound_comparison(e)
                return pure(f"xor i1 {holds}, true") if opposite else holds
            left, right = self.emit_expression(e.left), self.emit_expression(e.comparators[0])
            return pure(f"icmp {signs[opposite]} i64 {left}, {right}")
        if isinstance(e, ast.UnaryOp) and isinstance(e.op, ast.Not):
            return self.emit_condition(e.operand, not opposite)
        if not isinstance(e, ast.BoolOp):
            value = self.emit_expression(e)
        elif self.can_evaluate_eagerly(e.values[1], e.values[-1]):
            op = "and" if isinstance(e.op, ast.And) != opposite else "or"
            made = self.emit_condition(e.values[0], opposite)
            for v in e.values[1:]:
                made = pure(f"{op} i1 {made}, {self.emit_condition(v, opposite)}")
            return made
        else:
            value = self.emit_lazy_conditional(e, ast.Constant(1), ast.Constant(0))
        if value[0] != "%":
            return "true" if (value == "0") == opposite else "false"
        return pure(f"icmp {'eq' if opposite else 'ne'} i64 {value}, 0")

    def emit_compound_comparison(self, e: ast.Compare) -> str:
        """Emit ``x in (a, b)`` or ``a < x < b`` without a branch, so ``b`` must be harmless."""
        pure, left = self.out.emit_pure, self.emit_expression(e.left)
        match e.ops, e.comparators:
            case [ast.In()], [ast.Tuple(items)] if items:
                tests = [pure(f"icmp eq i64 {left}, {self.emit_expression(x)}") for x in items]
                return reduce(lambda p, q: pure(f"or i1 {p}, {q}"), tests)
            case [ast.Lt() | ast.LtE(), ast.Lt() | ast.LtE()], [_, last] if (
                self.can_evaluate_eagerly(last, last)
            ):
                middle, right = map(self.emit_expression, e.comparators)
                first, second = (COMPARISONS[type(op)][0] for op in e.ops)
                above = pure(f"icmp {first} i64 {left}, {middle}")
                return pure(f"and i1 {above}, " + pure(f"icmp {second} i64 {middle}, {right}"))
            case _:
                raise self.unsupported_syntax_error(e)

    def emit_lazy_conditional(self, test: ast.expr, yes: ast.expr, no: ast.expr) -> str:
        """Emit a conditional expression that evaluates only the chosen operand."""
        out = self.out
        then, orelse, end = out.new_label(), out.new_label(), out.new_label()
        self.emit_conditional_branch(test, then, orelse)
        mark, incoming = out.begin_scope(), []
        for start, given in ((then, yes), (orelse, no)):
            if out.begin_block(start):
                value = self.emit_expression(given)
                incoming.append(f"[{value}, %{out.block}]")
                out.jump(end)
                out.end_scope(mark)
        out.begin_block(end)
        return out.emit_impure(f"phi i64 {', '.join(incoming)}")

    def emit_expression(self, e: ast.expr) -> str:
        out = self.out
        if type(e) is ast.Constant and isinstance(e.value, int):  # these three are nearly all
            return _format_signed_64_bit_literal(e.value)
        if type(e) is ast.Name and e.id in self.locals:
            return out.read_local(e.id)
        if type(e) is ast.BinOp and type(e.op) in ARITHMETIC:
            left, right = self.emit_expression(e.left), self.emit_expression(e.right)
            return self.emit_arithmetic(e.op, left, right, e)
        match e:
            case ast.IfExp():
                if self.can_evaluate_eagerly(e.body, e.body) and self.can_evaluate_eagerly(
                    e.orelse, e.orelse
                ):
                    return self.emit_select(
                        self.emit_condition(e.test),
                        self.emit_expression(e.body),
                        self.emit_expression(e.orelse),
                    )
                return self.emit_lazy_conditional(e.test, e.body, e.orelse)
            case ast.Call(func=ast.Name(id=name)):
                return self.emit_call(name, [self.emit_expression(x) for x in e.args], e)
            case ast.Name(id=name) | ast.Attribute(ast.Name(), name) if (
                name in self.module.constants
            ):
                x = self.constants.setdefault(name, self.module.constants[name])
                return out.emit_pure(f"load i64, ptr {x}") if x[0] == "@" else x
            case ast.UnaryOp(op=ast.USub()):
                x = self.emit_expression(e.operand)
                return (
                    out.emit_pure(f"sub i64 0, {x}")
                    if x[0] == "%"
                    else _format_signed_64_bit_literal(-int(x))
                )
            case ast.UnaryOp(op=ast.Invert()):
                return out.emit_pure(f"xor i64 {self.emit_expression(e.operand)}, -1")
            case ast.Compare() | ast.UnaryOp(op=ast.Not()) | ast.BoolOp():
                return out.emit_pure(f"zext i1 {self.emit_condition(e)} to i64")
            case ast.Subscript(value=ast.Name(id=name)) if name in self.module.constants:
                return self.emit_load_or_store(64, 64, self.emit_place(e), e)
            case ast.Subscript(value=ast.Name(id=table)):
                index = self.emit_expression(e.slice)
                if self.module.checked:
                    index = self.emit_index_check(index, str(self.module.tables[table]), e)
                place = out.emit_pure(f"getelementptr i64, ptr @{table}, i64 {index}")
                return out.emit_pure(f"load i64, ptr {place}")
            case _:
                raise self.unsupported_syntax_error(e)

    def emit_arithmetic(self, op: ast.operator, left: str, right: str, e: ast.expr) -> str:
        if isinstance(op, ast.LShift | ast.RShift):
            right = self.emit_shift_distance_limit(right, e)
        return self.out.emit_pure(f"{ARITHMETIC[type(op)]} i64 {left}, {right}")

    def emit_place(self, word: ast.Subscript) -> list[str]:
        """Return the memory and the index of ``M[i]``."""
        return [self.emit_expression(word.value), self.emit_expression(word.slice)]

    def emit_select(self, truth: str, yes: str, no: str) -> str:
        return self.out.emit_pure(f"select i1 {truth}, i64 {yes}, i64 {no}")

    def emit_call(self, name: str, args: list[str], e: ast.Call) -> str:
        out, pure = self.out, self.out.emit_pure
        if name in ACCESSES:
            return self.emit_load_or_store(*ACCESSES[name], args, e)
        match name:
            case "ctz":
                return pure(f"call i64 @llvm.cttz.i64(i64 {args[0]}, i1 false)")
            case "popcount":
                return pure(f"call i64 @llvm.ctpop.i64(i64 {args[0]})")
            case "min" | "max":
                sign = "slt" if name == "min" else "sgt"
                return self.emit_select(pure(f"icmp {sign} i64 {args[0]}, {args[1]}"), *args)
            case "div" | "mod":
                return self.emit_floor_division(name == "mod", *args)
            case "lshr":
                return pure(f"lshr i64 {args[0]}, {self.emit_shift_distance_limit(args[1], e)}")
            case "check_fits":
                if self.module.checked:
                    self.emit_bounds_check("ule", args[0], args[1], e, BoundsCheckKind.VALUE)
                return "0"
            case "wmul":
                return pure(f"mul i64 {args[0]}, {args[1]}")
            case "prefetch":
                place = self.emit_address(args[0], args[1], 64)
                out.emit_void_instruction(
                    f"call void @llvm.prefetch.p0(ptr {place}, i32 0, i32 3, i32 1)"
                )
                return "0"
            case "match_bytes":
                return self.emit_byte_match(
                    self.emit_checked_address(args[0], args[1], 8, 128, e), args[2]
                )
            case "words_equal" | "copy_words":
                return self.emit_vector_compare_or_copy(name == "words_equal", args, e)
            case "gather" | "scatter" if args[1][0] == "%":
                if not self.module.gathers:
                    return self.emit_call(f"{name}_by_runs", args, e)
                return pure(f"call i64 {MOVES[name == 'gather']}(i64 {args[0]}, i64 {args[1]})")
            case "gather" | "scatter":
                return self.emit_gather_or_scatter(
                    name == "gather", args[0], int(args[1]) % (1 << 64)
                )
            case _:
                callee = f"@{name}"
                if self.module.constants.get(name) == callee:
                    self.constants[name] = callee
                    callee = pure(f"load ptr, ptr {callee}")
                elif self.module.has_function(name):
                    out.called[name] = None
                else:
                    raise self.unsupported_syntax_error(e)
                return out.emit_impure(f"call i64 {callee}({', '.join(f'i64 {x}' for x in args)})")

    def emit_floor_division(self, rest: bool, x: str, y: str) -> str:
        """Emit Python's floor division or, with ``rest``, its remainder. The processor rounds
        towards 0, and must not divide by 0."""
        pure = self.out.emit_pure
        none = pure(f"icmp eq i64 {y}, 0")
        quotient = pure(f"sdiv i64 {x}, {self.emit_select(none, '1', y)}")
        left = pure(f"sub i64 {x}, " + pure(f"mul i64 {quotient}, {y}"))
        signs = pure(f"xor i64 {left}, {y}")
        some, differ = pure(f"icmp ne i64 {left}, 0"), pure(f"icmp slt i64 {signs}, 0")
        too_high = pure(f"and i1 {some}, {differ}")
        if rest:
            found = self.emit_select(too_high, pure(f"add i64 {left}, {y}"), left)
        else:
            found = self.emit_select(too_high, pure(f"sub i64 {quotient}, 1"), quotient)
        return self.emit_select(none, "0", found)

    def emit_gather_or_scatter(self, together: bool, x: str, mask: int) -> str:
        """Gather or scatter bits under a constant mask: with one instruction where that exists and
        pays, else run by run."""
        pure = self.out.emit_pure
        runs = [found.span() for found in re.finditer("1+", f"{mask:b}"[::-1])]
        if len(runs) > MOST_RUNS and self.module.gathers:
            return pure(
                f"call i64 {MOVES[together]}(i64 {x}, i64 {_format_signed_64_bit_literal(mask)})"
            )
        made, at = "0", 0
        for low, high in runs:
            start, end = (low, at) if together else (at, low)
            part = pure(f"lshr i64 {x}, {start}")
            part = pure(f"and i64 {part}, {_format_signed_64_bit_literal((1 << high - low) - 1)}")
            made = pure(f"or i64 {made}, " + pure(f"shl i64 {part}, {end}"))
            at += high - low
        return made

    # ------------------------------------------------------------------------------ memory
    def emit_load_or_store(self, unit: int, bits: int, args: list[str], e: ast.expr) -> str:
        out = self.out
        place = (
            f"ptr {self.emit_checked_address(args[0], args[1], unit, bits, e)}, align {unit // 8}"
        )
        if len(args) == 3:
            x = args[2] if bits == 64 else out.emit_pure(f"trunc i64 {args[2]} to i{bits}")
            out.emit_void_instruction(f"store i{bits} {x}, {place}")
            return "0"
        x = out.emit_impure(f"load i{bits}, {place}")
        widened = "zext" if bits == 8 else "sext"
        return x if bits == 64 else out.emit_pure(f"{widened} i{bits} {x} to i64")

    def emit_byte_match(self, place: str, byte: str) -> str:
        """Compare sixteen bytes with one value in a single vector instruction."""
        emit, row = self.out.emit_impure, "<16 x i8>"
        x = emit(f"trunc i64 {byte} to i8")
        x = emit(f"insertelement {row} poison, i8 {x}, i32 0")
        x = emit(f"shufflevector {row} {x}, {row} poison, <16 x i32> zeroinitializer")
        x = emit(f"icmp eq {row} {x}, " + emit(f"load {row}, ptr {place}, align 1"))
        x = emit(f"bitcast <16 x i1> {x} to i16")
        return emit(f"zext i16 {x} to i64")

    def emit_vector_compare_or_copy(self, compare: bool, args: list[str], e: ast.expr) -> str:
        """Compare or copy words in vectors of up to four. The last two vectors may overlap."""
        emit, words = self.out.emit_impure, int(args[4])
        width = min(4, 1 << words.bit_length() - 1)
        row = f"<{width} x i64>" if width > 1 else "i64"
        places = [
            self.emit_checked_address(args[k], args[k + 1], 64, 64 * words, e) for k in (0, 2)
        ]
        differing = "zeroinitializer"
        for at in (*range(0, words - width, width), words - width):
            p, q = (emit(f"getelementptr i64, ptr {place}, i64 {at}") for place in places)
            x = emit(f"load {row}, ptr {p}, align 8")
            if compare:
                x = emit(f"xor {row} {x}, " + emit(f"load {row}, ptr {q}, align 8"))
                differing = emit(f"or {row} {differing}, {x}")
            else:
                self.out.emit_void_instruction(f"store {row} {x}, ptr {q}, align 8")
        if not compare:
            return "0"
        x = emit(f"bitcast {row} {differing} to i{64 * width}")
        x = emit(f"icmp eq i{64 * width} {x}, 0")
        return emit(f"zext i1 {x} to i64")

    def emit_address(self, memory: str, index: str, unit: int) -> str:
        start = self.out.emit_pure(f"inttoptr i64 {memory} to ptr")
        return self.out.emit_pure(f"getelementptr i{unit}, ptr {start}, i64 {index}")

    def emit_checked_address(
        self, memory: str, index: str, unit: int, bits: int, e: ast.expr
    ) -> str:
        """Emit the address of an access of ``bits`` bits, with a bounds check in a checked
        program."""
        if self.module.checked:
            pure = self.out.emit_pure
            size = pure(f"load i64, ptr {self.emit_address(memory, '-1', 64)}")
            size = pure(f"mul i64 {size}, {64 // unit}")
            index = self.emit_index_check(index, pure(f"sub i64 {size}, {bits // unit - 1}"), e)
        return self.emit_address(memory, index, unit)

    # ----------------------------------------------------------------------------- checking
    def emit_index_check(self, index: str, size: str, e: ast.expr) -> str:
        """Return the index. A checked program replaces it by 0 unless it is below ``size``."""
        return (
            self.emit_bounds_check("ult", index, size, e, BoundsCheckKind.INDEX)
            if self.module.checked
            else index
        )

    def emit_shift_distance_limit(self, by: str, e: ast.expr) -> str:
        """Return a shift distance below 64, because LLVM leaves larger shifts undefined."""
        if by.isdigit() and int(by) < 64:
            return by
        if self.module.checked:
            return self.emit_bounds_check("ule", by, "63", e, BoundsCheckKind.SHIFT)
        return self.out.emit_pure(f"and i64 {by}, 63")

    def emit_bounds_check(
        self, sign: str, number: str, limit: str, e: ast.expr, breach: BoundsCheckKind
    ) -> str:
        """Return the number if it is within the limit; else record the failure and return 0."""
        out = self.out
        bad, good = out.new_label(), out.new_label()
        holds = out.emit_pure(f"icmp {sign} i64 {number}, {limit}")
        out.branch_if(holds, good, bad)
        out.begin_block(bad)
        line = self.before + e.lineno
        out.emit_void_instruction(
            f"call void @note(i64 {4 * line + breach}, i64 {number}, i64 {limit})"
        )
        out.jump(good)
        out.begin_block(good)
        return self.emit_select(holds, number, "0")

    def unsupported_syntax_error(self, node: ast.stmt | ast.expr) -> InternalError:
        name, line = self.definition.name, self.before + node.lineno
        return InternalError(f"generated {name}, line {line}: {ast.unparse(node)}")


def _format_signed_64_bit_literal(x: int) -> str:
    x &= (1 << 64) - 1
    return str(x - (1 << 64) if x >> 63 else x)
