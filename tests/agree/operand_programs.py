"""Every operator, built-in function and method, applied to every combination of operands.

A program is a form with operands from a pool that has values of every sort, displays whose sort
is incomplete, and operands that raise an error in some states. The front end must refuse it, or
each engine must agree with plain Python on its value and on whether it raises, in all three states
of a small model. Many programs share one specification, each as one action.

``python -m tests.agree.operand_programs FAMILY [START STOP [ENGINE ...]]`` checks a family.
"""

from __future__ import annotations

import itertools
import math
import re
import sys
import warnings
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import astuple, is_dataclass
from enum import Enum
from functools import cache
from textwrap import indent
from typing import Any

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang import Sort, TotalOrder
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.execute import Execution

from .operand_engines import ENGINES, RAISES, UNSUPPORTED, plain_python, sample_states
from .two_engines import loaded

__all__ = ["FAMILIES", "STRIDE", "check_programs", "family_size", "programs_of"]


def _split(text: str) -> list[str]:
    return re.split(r"\s{2,}|\n", text.strip())


OPERANDS = _split("""
0  1  -1  n  True  n==1  None  "a"  self.maybe  self.flag  self.node  self.term  Color.RED
self.color  self.leader  Ping(n)  self.message  self.reply  Pair(n,1)  Node  Term  Color
()  (n,)  (None,)  (n,None)  (0,1)  (True,n)  ((),)  (self.maybe,1)  self.log
[]  [n]  [None]  [[]]  [n,1,0]  [True]  [(n,None)]  self.items  deque([n])
frozenset()  set()  {n}  {None}  {n,1}  {True}  frozenset({()})  {self.node}  {Ping(1)}
self.numbers  self.nodes  self.table  {}  {n:1}  {1:None}  {None:n}  {1:[]}  self.lookup
Counter([n])  range(0)  range(n)
""")
RAISING = _split("""
1//n  self.log[0]  inverse(n)  self.maybe+1  min(self.numbers)  self.lookup[1]  nothing(1//n)
(1//n,)  (None,1//n)  ((),1//n)  [1//n]  [(1//n,None)]  {1//n}  {1//n:None}  {1:1//n}
{1:1//n,1:0}  Ping(1//n)  Pair(0,1//n)  range(1//n)  ()[1//n:]  [None][:1//n]
[None for _ in range(1//n)]  [1//k for k in (1,n)]  {1//k for k in (1,n)}
""") + [f"{x} if 1//n else {x}" for x in OPERANDS]
"""Operands that raise an error where ``n`` is 0."""
OPTIONAL = [
    f"{x} if n else None"
    for x in _split("""
n  n==1  self.term  Ping(n)  Pair(n,1)  (n,1)  self.log  [n]  self.numbers  {n:1}  Counter([n])
""")
]
FEW = _split("""
0  n  True  None  self.maybe  self.node  ()  (n,None)  self.log  []  [n]  {n}  {}  {n:1}
1//n  (1//n,)  None if 1//n else None
""")

UNARY = _split("""
$a  -$a  +$a  ~$a  not $a  $a is None  $a is not None  $a is True  $a is Color.RED  $a==$a
len($a)  bool($a)  int($a)  abs($a)  sum($a)  min($a)  max($a)  all($a)  any($a)  tuple($a)
list($a)  set($a)  frozenset($a)  dict($a)  sorted($a)  sorted($a,reverse=True)  deque($a)
Counter($a)  deepcopy($a)  list(range($a))  list(reversed($a))  list(enumerate($a))
next(iter($a))  list(combinations($a,2))  math.ceil($a/2)  math.floor($a/2)  $a/2<1  $a**2  $a**0
isinstance($a,Ping)  isinstance($a,Ping|Pong)  isinstance($a,(Pong,Pair))  isinstance($a,int)
$a.k  $a.value  $a.name  $a[0]  $a[1]  $a[-1]  $a[:]  $a[:0]  $a[1:]  $a[:-1]  $a[::-1]  $a.copy()
list($a.keys())  sorted($a.values())  set($a.items())  len($a.values())  $a.total()  Ping($a)
Pair(0,$a).k  Pair(0,$a)[0]  len(Pair(0,$a))  replace($a,k=1)  $a._replace(k=1)  nothing($a)
replace(Ping($a),k=1)  constant($a)  ($a,1)[1]  [$a,$a][0]  len(($a,))  len([$a])  len({$a})
len({1:$a})  bool(($a,))  bool([$a])  ($a,) is None  [$a]*0  0*$a  $a*0  $a-$a  $a%1  $a and False
$a or True  1 if $a else 1  implies($a,True)  (*$a,)  [*$a,1]  {*$a}  {**$a}
[x for x in $a]  {x for x in $a}  {x:1 for x in $a}  [1 for _ in $a]  [x for x in $a if x]
[x for x in $a if False]  [x for x,_ in $a]  all(True for _ in $a)  any(False for _ in $a)
sum(0 for _ in $a)  sum(1 for _ in $a)  len([$a for _ in range(2)])  any(True for _ in [$a])
len({k:$a for k in Node})  all(False for _ in $a for _ in ())  max($a,key=lambda x:0)
sorted($a,key=lambda x:-x)  min([1],key=lambda x:$a)  sorted([1],key=lambda x:$a)
v=$a;True  v=$a;v=$a;v  v,w=$a;v  v,_=1,$a;v  v,*w=$a;w  assert $a;True  if $a: pass;True
for _ in $a: pass;True  v=0;for _ in $a: v+=1;v  v=$a;w=v.pop();(w,len(v))  v=$a;v.pop();v
v=$a;v.clear();v  v=$a;v.sort();v  v=$a;v.reverse();v  v=$a;v.popleft();v
len($a)==0  len($a)>0  $a.one()  $a.zero  $a.union()  $a[:]==$a
""") + [
    f"v=0;match $a:;\tcase {pattern}: v=1;v"
    for pattern in _split('_  None  1  True  "a"  ()  (_,)  (_,None)  [_,*_]  Ping()  Ping(1)')
]
BINARY = [
    f"$a {operator} $b"
    for operator in _split("+  -  *  //  %  |  &  ^  ==  !=  <  <=  >  >=  in  not in  is  and  or")
] + _split("""
$a[$b]  $a[$b:]  $a[:$b]  $a if n==1 else $b  min($a,$b)  max($a,$b)  min($a,default=$b)
sum($a,$b)  list(range($a,$b))  list(zip($a,$b))  list(enumerate($a,$b))  implies($a,$b)
next((x for x in $a),$b)  dict.fromkeys($a,$b)  [$a,$b]  {$a,$b}  {$a:$b}  $a in ($b,)  $a in {$b}
($a,1)==($b,1)  ($a,0)<($b,1)  [$a]==[$b]  $a in $b.values()  $a in $b.keys()  $a in $b.items()
[$b for _ in $a]  any(x==$b for x in $a)  $a.get($b)  $a.count($b)  $a.index($b)  $a.union($b)
$a.intersection($b)  $a.difference($b)  $a.symmetric_difference($b)  $a.issubset($b)
$a.issuperset($b)  $a.isdisjoint($b)  v=$a;del v[$b];v  v=$a;v+=$b;v  v=$a;v-=$b;v  v=$a;v|=$b;v
v=$a;v&=$b;v
""") + [
    f"v=$a;v.{method}($b);v"
    for method in _split("""
append  appendleft  extend  remove  pop  add  discard  update  difference_update
intersection_update
""")
]  # fmt: skip
TERNARY = _split("""
$a<$b<$c  $a==$b!=$c  $a if $b else $c  $a[$b:$c]  max($a,$b,$c)  list(range($a,$b,$c))
$a.get($b,$c)  $a in ($b,$c)  ($a,$b)==$c  $a and $b or $c  v=$a;v[$b]=$c;v  v=$a;v[$b]+=$c;v
v=$a;v.insert($b,$c);v  v=$a;v.setdefault($b,$c);v  v=$a;w=v.pop($b,$c);w  v=$a;v.pop($b,$c);v
""")
FAMILIES = {
    "unary": (UNARY, OPERANDS + RAISING + OPTIONAL),
    "binary": (BINARY, OPERANDS, OPERANDS),
    "left raises": (BINARY, RAISING, OPERANDS),
    "right raises": (BINARY, OPERANDS, RAISING),
    "left optional": (BINARY, OPTIONAL, FEW),
    "right optional": (BINARY, FEW, OPTIONAL),
    "ternary": (TERNARY, FEW, FEW, FEW),
}
STRIDE = 1_000_003
"""A prime: the programs of a family are visited in this stride, so any range is a fair sample."""
SAMPLE = 200
"""How many programs of each family the tests take."""
BATCH = 60

HEAD = """
import functools, heapq, itertools, math, operator, statistics
from collections import Counter, deque
from copy import deepcopy
from dataclasses import replace
from enum import Enum
from itertools import combinations
from typing import NamedTuple
from ballotproof.spec.lang import *
class Node(Sort): "A node."
class Term(TotalOrder): "A term."
class Color(Enum):
    RED = 0
    BLUE = 1
@record
class Ping:
    k: int
    def one(self) -> int:
        return 1
    @property
    def zero(self) -> int:
        return 0
@record
class Pong:
    k: int
class Pair(NamedTuple):
    k: int
    other: int
def inverse(k: int) -> int:
    return 1 // k
def constant(k: int) -> int:
    return 1
def nothing(k: int) -> int | None:
    return None
class P(Protocol):
    program: int
    enabled: bool
    out: bool
    n: int
    maybe: int | None
    flag: bool | None
    node: Node
    leader: Node | None
    term: Term
    color: Color
    message: Ping | Pong
    reply: Ping | None
    log: tuple[int, ...]
    items: list[int]
    numbers: frozenset[int]
    nodes: Set[Node]
    table: Map[Node, int]
    lookup: dict[int, int]
    def init(self, n: int, node: Node) -> None:
        require(n in range(3))
        self.program = 0
        self.enabled = False
        self.out = False
        self.n = n
        self.maybe = None if n == 0 else n - 1
        self.flag = None if n == 1 else n == 2
        self.node = node
        self.leader = None if n == 2 else node
        self.term = Term.first() if n == 1 else max(t for t in Term)
        self.color = Color.RED if n == 1 else Color.BLUE
        self.message = Ping(n) if n < 2 else Pong(1)
        self.reply = Ping(1) if n == 1 else None
        self.log = tuple(1 - k for k in range(n))
        self.items = [0, 1][:n]
        self.numbers = frozenset(range(n))
        self.nodes = Set(x for x in Node if n == 2 or (n == 1 and x == node))
        self.table = Map({x: n if x == node else 1 for x in Node})
        self.lookup = {k + 1: k for k in range(n)}
    @action
    def select(self) -> None:
        require(not self.enabled and self.program < LAST)
        self.program += 1
    @invariant
    def selected(self) -> bool:
        return self.program >= 0
"""
TAIL = '\nMODELS = [Model(name="m", protocol=P, sizes={Node: 2, Term: 2}, deadlock=False)]\n'


def family_size(family: str) -> int:
    return math.prod(map(len, FAMILIES[family]))


def programs_of(family: str, start: int, stop: int) -> Iterator[str]:
    """Yield programs of a family: statements and then an expression, separated by semicolons."""
    size = family_size(family)
    for number in range(start, min(stop, size)):
        rest, picks = number * STRIDE % size, []
        for options in FAMILIES[family]:
            rest, i = divmod(rest, len(options))
            picks.append(options[i])
        program, *operands = picks
        for hole, operand in zip(("$a", "$b", "$c"), operands, strict=False):
            program = program.replace(hole, f"({operand})")
        yield program


def _function_body(program: str, ending: str) -> str:
    *statements, result = program.replace("\t", "    ").split(";")
    return "\n".join(["n = self.n", *statements, ending.replace("$", f"({result})")])


@cache
def _base_model() -> tuple[dict[str, Any], Execution, list[Any]]:
    with loaded(HEAD + TAIL) as (model,):
        execution = Execution(model)
        return vars(sys.modules[model.protocol.__module__]), execution, sample_states(execution)


def python_values(program: str) -> list[object]:
    """Return the program's value, or the exception that it raises, for each value of ``n``."""
    names, execution, states = _base_model()
    exec(f"def run(self):\n{indent(_function_body(program, 'return $'), ' ')}", names)
    values: list[object] = []
    with execution.universe:
        for state in states:
            try:
                values.append(names["run"](execution.thaw(state)))
            except Exception as error:
                values.append(error)
    return values


def _literal(value: Any) -> str:
    """Return an expression with this value, in the states that ``_base_model`` returns."""
    match value:
        case Enum():
            return str(value)
        case TotalOrder():
            return "Term.first()" if value == type(value).first() else "max(t for t in Term)"
        case Sort():
            return "self.node"  # for the other node the comparison is false, in Python too
        case _ if is_dataclass(value) and not isinstance(value, type):
            return type(value).__name__ + _literal(astuple(value))
        case dict():
            return "{" + ",".join(f"{_literal(k)}:{_literal(x)}" for k, x in value.items()) + "}"
        case tuple() | list() | set() | frozenset() | deque():
            parts = [f"{_literal(x)}," for x in value]
            is_set = isinstance(value, set | frozenset)
            items = "".join(sorted(parts) if is_set else parts)
            if is_set:
                return f"frozenset({{{items}}})" if items else "frozenset()"
            forms = {list: "[%s]", deque: "deque([%s])"}
            return forms.get(type(value), "(%s)") % items
        case int() | str() | None:
            return repr(value)
    return "None"


def _test_of(values: Sequence[object]) -> str:
    """Return a condition on the result ``$`` that tells Python's values from all others."""
    known = {n: x for n, x in enumerate(values) if not isinstance(x, Exception)}
    if not known:
        return "$ is None"
    if all(isinstance(x, bool) for x in known.values()):
        return "bool($)"
    if all(x is None for x in known.values()):
        return "$ is None"
    with _base_model()[1].universe:
        *others, (_, last) = ((n, _literal(x)) for n, x in known.items())
    return "$ == (" + "".join(f"{x} if n == {n} else " for n, x in others if x != last) + f"{last})"


def _write_methods(number: int, program: str, test: str) -> str:
    """Return the action of a program. Half of the programs are in a helper, to be inlined."""
    head = f"@action\ndef p{number}(self) -> None:\n"
    head += f"    require(self.enabled and self.program == {number})\n"
    if sum(program.encode()) % 2:
        head += f"    self.out = self.h{number}()\ndef h{number}(self) -> bool:\n"
        body = _function_body(program, f"return {test}")
    else:
        body = _function_body(program, f"self.out = {test}")
    return indent(head + indent(body, " " * 4), " " * 4) + "\n"


def write_sample(family: str) -> Iterator[tuple[str, str]]:
    """Yield each program of the sample that does not always raise, with a module of its own."""
    for program in programs_of(family, 0, SAMPLE):
        with warnings.catch_warnings(action="ignore", category=SyntaxWarning):
            values = python_values(program)
        if not all(isinstance(x, Exception) for x in values):
            action = _write_methods(0, program, _test_of(values))
            yield program, HEAD.replace("LAST", "1") + action + TAIL


def _check_batch(batch: dict[str, str], engines: Sequence[str]) -> Iterator[str]:
    """Yield the outcomes of programs, each of which is given with the test of its result."""
    methods = [_write_methods(i, *x) for i, x in enumerate(batch.items())]
    head = HEAD.replace("LAST", str(len(batch)))
    with loaded(head + "".join(methods) + TAIL) as (model,):
        try:
            spec = read(model.protocol, model)
        except SpecError as error:
            owners = [None] * head.count("\n")
            owners += [p for p, x in zip(batch, methods, strict=True) for _ in x.splitlines()]
            refused = {owners[at.line - 1] for x in error.each for at in (x.span, *x.again)}
            if None in refused:
                raise
        else:
            expected = plain_python(model, len(batch))
            for engine in engines:
                results = ENGINES[engine](spec, model, len(batch))
                for program, wanted, found in zip(batch, expected, results, strict=True):
                    yield f"{engine}: {_classify(program, wanted, found)}"
            return
    yield from ["refused"] * len(refused)
    if rest := {p: test for p, test in batch.items() if p not in refused}:
        yield from _check_batch(rest, engines)


def _classify(program: str, expected: Sequence[object], found: Sequence[object]) -> str:
    if UNSUPPORTED in found:
        return "unsupported"
    if expected == found:
        return "agrees"
    stricter = all(y in (x, RAISES) for x, y in zip(expected, found, strict=True))
    return f"{'STRICTER' if stricter else 'DIFFERS'} {program}: Python {expected}, not {found}"


def check_programs(
    programs: Iterable[str], engines: Sequence[str], *, well_typed: bool = False
) -> Counter[str]:
    """Count the outcomes. With ``well_typed``, skip programs that raise in every state."""
    outcomes = Counter[str]()
    with warnings.catch_warnings(action="ignore", category=SyntaxWarning):
        tests = (
            (program, _test_of(values))
            for program in programs
            for values in [python_values(program)]
            if not (well_typed and all(isinstance(x, Exception) for x in values))
        )
        while batch := dict(itertools.islice(tests, BATCH)):
            outcomes.update(_check_batch(batch, engines))
    return outcomes


if __name__ == "__main__":
    chosen, *options = sys.argv[1:]
    first, end = map(int, options[:2] or (0, family_size(chosen)))
    counts = check_programs(programs_of(chosen, first, end), options[2:] or list(ENGINES))
    sys.stdout.writelines(f"{times} {outcome}\n" for outcome, times in sorted(counts.items()))
    sys.exit(any("DIFFERS" in outcome for outcome in counts))
