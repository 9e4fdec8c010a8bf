"""Random programs in the style of papers: lists without an order, reused names, and loops.

``python -m tests.agree.paper_programs FIRST END [ENGINE ...]`` compares them with plain Python, in
the frame of :mod:`.operand_programs`. With the one engine ``handlers``, it generates handlers of a
node instead, whose loops have effects and ties; with ``invariants``, those loops get invariants;
with ``idioms``, the handlers use unions, special methods and the standard library.
``<X>`` stands for any production of ``X``.
"""

# ruff: noqa: E501  # a production stays on one line

from __future__ import annotations

import random
import re
import sys
from collections import Counter
from collections.abc import Iterable
from textwrap import indent

from ballotproof.model_check.backends.codec import Codec
from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.obligations.proof_obligations import (
    VerificationConditions,
    generate_obligations,
)
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.induction.validation.formulas import FormulaValidator
from ballotproof.model_check.validation.reference import PythonReference
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.reflection_cache import caching_reflection

from .operand_engines import ENGINES
from .operand_programs import check_programs
from .step_engine import compare_steps
from .two_engines import compare, loaded

GRAMMAR = {
    "PROGRAM": [
        "xs = <LIST>;<USE>",
        "xs = <LIST>;<CHANGE>;<USE>",
        "xs = <LIST>;<CHANGE>;<CHANGE>;<USE>",
        "xs = [];<APPENDING>;<CHANGE>;<USE>",
        "xs: list[int] = <LIST>;n += 1;xs = [y + n for y in xs];<USE>",
        "xs = <LAZY>;m = max(xs, default=3);d = {1: m};d |= self.lookup;<SMALL>",
        "x = <ANY>;<REUSE>;<REUSE>;x",
        "x = <INT>;<REUSE>;y = x;x = <ANY>;<REUSE>;y",
        "x = <INT>;<FUNCTION>;x = <INT>;<CALL>",
        "a = <INT>;b = 0;for i in <RANGE>:;\t<ROUND>;\t<ROUND>;a + 2 * b",
        "a = <INT>;b = 0;i = n;while <WHILE>:;\t<ROUND>;\ti -= 1;a + 2 * b + i",
        "d, xs = dict(self.lookup), list(self.log);try:;\t<ATTEMPT>;except <CAUGHT>:;\tx = 3;x + len(d) + len(xs)",
        "d, xs = dict(self.lookup), [*self.log, 2];x = <WITHEFFECT> <OPERATOR> <WITHEFFECT>;x + len(d) + len(xs)",
        "x = <OPERAND> <CONNECTIVE> <OPERAND> <CONNECTIVE> <INT>;x",
        "<LIBRARY>",
    ],
    "ATTEMPT": ["x = <LOOKUP>", "x = <INT> + <LOOKUP>", "x = <LOOKUP> // n", "x = 2 // n + <LOOKUP>", "x = <LOOKUP>;\tx += <LOOKUP>", "xs.append(1);\tx = <LOOKUP>", "d[<INT>] += 1;\tx = 0", "xs.remove(<INT>);\tx = 0", "del d[<INT>];\tx = 0"],
    "LOOKUP": ["d[<INT>]", "d.pop(<INT>)", "xs[<INT>]", "xs[-1]", "xs.pop()", "xs.index(<INT>)"],
    "CAUGHT": ["KeyError", "IndexError", "ValueError", "LookupError", "(LookupError, ValueError)"],
    "WITHEFFECT": ["xs.pop()", "len(xs)", "d.pop(<INT>, 2)", "d.setdefault(<INT>, 2)", "len(d)", "(n := <INT>)", "n", "(xs.pop(0) if n else 1)"],
    "OPERATOR": ["+", "-", "or", "and"],
    "OPERAND": ["<INT>", "self.maybe", "self.lookup.get(<INT>)", "1 // n"],
    "CONNECTIVE": ["or", "or", "and"],
    "LIBRARY": [
        "functools.reduce(<REDUCER>, <SOURCE>, <INT>)", "functools.reduce(operator.or_, ({y, n} for y in <SOURCE>), set())",
        "any(a - b == n for a, b in itertools.permutations(<SOURCE>, 2))", "any(a - b == n for a, b in itertools.product(self.numbers, repeat=2))",
        "[y for y in range(<INT>, 4, <STRIDE>)]", "type(<ANY>) is Ping",
        "d = dict(self.lookup);d.update((y + <INT>, n) for y in <SOURCE>);d", "list(self.log).count(self.maybe)", "xs = tuple(<SOURCE>);<USE>", "Ping(*(<INT>,))",
        "list(map(lambda a, b: a - b, self.log, self.items))", "self.color.value + n",
    ],
    "REDUCER": ["max", "min", "operator.add"],
    "STRIDE": ["2", "len(Node)"],
    "INT": ["n", "1", "0", "2 - n", "len(self.log)"],
    "SOURCE": ["self.table.values()", "self.lookup.values()", "self.numbers", "self.log", "self.lookup"],
    "PART": ["[<INT>]", "list(<SOURCE>)", "[self.table[p] for p in Node if p != self.node]", "[y % 2 for y in <SOURCE>]", "[y for p in Node for y in self.log[:1]]"],
    "LIST": ["<PART>", "<PART> + <PART>", "[*<SOURCE>, <INT>]", "[<INT>, *<SOURCE>]", "list((*<SOURCE>, n))", "list(map(lambda y: y + 1, <SOURCE>))", "list(filter(None, <SOURCE>))"],
    "APPENDING": [
        "for y in <SOURCE>:;\txs.append(y)",
        "for p in Node:;\tif p == self.node:;\t\txs.append(<INT>);\telse:;\t\txs.append(self.table[p])",
        "for y in <SOURCE>:;\tz = 2 // (y + n);\tif y == 0:;\t\tcontinue;\txs.append(z)",
    ],
    "CHANGE": ["xs.append(<INT>)", "xs.sort()", "xs.sort(reverse=True)", "xs += [n]", "if n:;\txs.append(0)", "ys = xs;xs.append(1);xs = ys", "xs = sorted(xs)"],
    "USE": [
        "len(xs) > 2", "sum(y >= 1 for y in xs) >= 2", "max(xs)", "min(xs, default=3)", "xs.count(1) > 1", "n in xs", "n in {*xs, 2}",
        "sorted(xs)[<INDEX>]", "sorted(xs, reverse=True)[<INDEX>]", "xs[<INDEX>]", "sorted(xs)[-n:]", "heapq.nlargest(n, xs)[-1]",
        "heapq.nsmallest(n - 1, xs)", "statistics.median_low(xs)", "statistics.median_high(xs)", "sum(xs, n)",
        "sorted(self.lookup.items(), key=operator.itemgetter(0))[-1][1]", "sorted(xs, key=lambda y: -y)",
    ],
    "LAZY": ["range(n)", "(y + 1 for y in <SOURCE>)", "self.lookup.values()"],
    "SMALL": ["d[1]", "divmod(m, n)", "max(m, *<SOURCE>)", "d.keys() >= self.numbers", "len(self.numbers - d.keys())", "(y,) = set(<SOURCE>);y"],
    "INDEX": ["0", "-1", "len(xs) // 2", "len(Node) // 2", "-n", "-(len(Node) // 2) - 1"],
    "ANY": ["<INT>", "<INT>", "self.maybe", "None", "Ping(n)", "self.reply", "Pong(1)", "n > 0"],
    "REUSE": [
        "x = <ANY>", "if n == 1:;\tx = <ANY>", "if x is None:;\tx = <INT>", "x = x is None",
        "if n:;\tx = <ANY>;else:;\tx = <ANY>", "for x in self.log:;\tpass", "for x in range(3):;\tif x == n:;\t\tbreak",
        "for k in self.log:;\tk += 1;\tx = None if x == k else k", "match self.message:;\tcase Ping(x):;\t\tpass",
        "for k in range(n):;\tif k:;\t\tcontinue;\tx = <ANY>", "x = [x for x in [x]][0]",
    ],
    "FUNCTION": ["f = lambda y: x + y", "def f(y):;\treturn sum(x >= y for x in self.log) + x", "def f(x):;\tz = 1 // x;\tif n:;\t\treturn 0;\treturn z", "def f(y):;\treturn len({y} | {x})"],
    "CALL": ["f(<INT>)", "f(f(n))", "f(1 // n)", "max(f(x) for x in (1, 2))", "max((1, 2), key=f)"],
    "RANGE": ["range(n + 1)", "range(n, 3)", "range(2, n - 1, -1)", "self.log", "sorted(self.numbers)"],
    "WHILE": ["i > 0", "i >= a", "i >= 0 and b < 1"],
    "TEST": ["i == 1", "i > a", "b > 0", "i in self.numbers", "i != n"],
    "ROUND": [
        "a = max(a, i)", "if <TEST>:;\t\tb = i", "if <TEST>:;\t\ta = i;\t\tbreak", "if <TEST>:;\t\tbreak", "b = max(b, a)",
        "if <TEST>:;\t\ta = max(a, i);\telse:;\t\tb = 1;\t\tbreak",
        "c = 0;\tfor p in Node:;\t\tif self.table[p] >= i:;\t\t\tc += 1;\tif c > 1:;\t\tb = i;\t\tbreak",
    ],
    # ---------------------------------------------------------------------------------- handlers
    "HANDLER": [
        "for i in <POSITIONS>:;\t<EFFECT>;\t<EFFECT>",
        "i = len(r.votes);while i > self.done:;\tif <GUARD>:;\t\tself.commit(i);\t\tbreak;\ti -= 1;self.last = i",
        "<VOTES>if <NEWER>:;\t\t\tself.best[v.slot] = v",
        "best = {};<VOTES>old = best.get(v.slot);\t\tif old is None or v.ballot <SIGN> old.ballot:;\t\t\tbest[v.slot] = v;self.best = best",
        "best = None;<VOTES>if best is None or <RANKS>:;\t\t\tbest = v;self.last = best.value if best else 5",
        "top, value = 1, 0;<VOTES>if v.ballot <SIGN> top:;\t\t\ttop, value = v.ballot, v.value;self.last = value",
        "for v in r.votes:;\tself.done += 1;\tself.best[<KEY>] = v",
        "for p in sorted(self.match):;\tif self.last == 0:;\t\tself.acks.add(p);\t\tif len(self.acks) > r.start:;\t\t\tself.last = 1;\t\t\tself.acks.clear();\t\t\tself.output(7)",
        "for p in self.match:;\tself.send(p, 1);\tif self.last < r.start:;\t\tself.last += 1",
        "xs = [*self.match.values(), r.start];self.last = sorted(xs)[<MIDDLE>]",
        "for p in list(self.match):;\tif self.match[p] <SIGN> r.start:;\t\tdel self.match[p]",
        "for k, v in sorted(self.best.items()):;\tself.output(k + v.ballot)",
        "for v in r.votes:;\tif v.ballot <SIGN> self.last:;\t\tself.last = v.ballot;\t\tself.best[v.slot] = v;\t\tself.broadcast(v.slot)",
        "self.last = Counter(self.match.values()).most_common(1)[0][0]",
        "self.send(random.choice([p for p in sorted(Id) if self.match.get(p, 0) <= r.start]), 1)",
        "while <PENDING>:;\t<STEP>;\t<STEP>;\t<ADVANCE>",
        "while True:;\tv = self.best.get(self.done - r.start);\tif v is None or <STOP>:;\t\tbreak;\t<STEP>;\tself.done += 1;else:;\tself.last = 9",
        "while self.queue and not <STOP>:;\t<STEP>;\tself.output(self.queue.pop(<END>));\t<STEP>",
        "for i, v in enumerate(r.votes<START>):;\t<STEP>;\t<OWN>;\t<OWN>",
        "for i in range(3):;\tif <STOP>:;\t\tbreak;\tv = Vote(i, 1, 2);\t<OWN>;\t<STEP>",
        "for i, v in enumerate(self.log):;\tif <PASSES>:;\t\tself.log[i] = replace(v, ballot=i + r.start);\t\tself.output(self.log[i].ballot)",
        "self.log = <LISTED>",
        "xs = <LISTED>;if r.start:;\txs = xs + <LISTED>;if xs:;\tself.last = xs[<END>].value;self.case = Case(0, tuple(xs))",
        "for v in <LISTED>:;\t<STEP>;\tself.log.append(v)",
        "self.last = self.find(r) if r.start < 2 and self.find(r) != 1 else 5;@def find(self, r: Case) -> int:;\tk = 0;\tfor v in r.votes:;\t\tif <PASSES>:;\t\t\t<LEAVE>;\t\tk += 1;\treturn k",
        "for v in <UNORDERED>:;\tif <PASSES>:;\t\t<ACT>",
        "for v in r.votes:;\tif <PASSES>:;\t\tx = v.value;\t\tbreak;else:;\t<OTHERWISE>;self.last = x",
        "<GROUPED>",
        "self.last = <TAKEN>",
        "match <SUBJECT>:;\tcase <PATTERN>:;\t\tself.last = 1;\tcase <PATTERN> if r.start:;\t\tself.last = 2",
        "while <STRIDING>:;\t<STEP>;\tself.done += <GAIN>",
        "for x in self.each(r):;\t<READER>;@def each(self, r: Case) -> typing.Iterator[int]:;\t<YIELDING>",
        "self.last = <CONSUMED>;@def each(self, r: Case) -> typing.Iterator[int]:;\t<YIELDING>",
        "self.again(r, r.start);@def again(self, r: Case, k: int) -> None:;\tif k > 2 or <STOP>:;\t\treturn;\t<STEP>;\tself.again(r, k + 1)",
        "self.last = self.size(<PASSED>) + N.size(<PASSED>);@@staticmethod;def size(xs: <ABSTRACT>, *, k: int = 1) -> int:;\treturn <MEASURE>",
        "x = <FRESH> <OPERATOR> <FRESH>;self.output(x);@def fresh(self) -> int:;\tself.done += 1;\treturn self.done - 1",
        "self.last = next(k for k in itertools.count(<FIELD>) if k not in <PASSED>)",
        "for k in itertools.count(r.start):;\tif k > 2 or <STOP>:;\t\tbreak;\t<STEP>",
        "a = <LEVEL>;b = <LEVEL>;self.last = 1 if <ORDERED> else 0",
        "<DRAWN>",
        "<MERGE>",
    ],
    "DRAWN": [
        "self.send(random.choice(list(<NODES>)), 1)", "xs = [p for p in <NODES> if p != self.me];if xs:;\tself.send(random.choice(xs), 1)",
        "self.counts[0] = 7;self.last = random.choice(list(<PASSED>))", "self.last = random.choice([v.value for v in <LISTED>] + [0])",
        "self.best[-1] = Vote(1, 2, 0);self.last = random.choice([v.value for v in self.best.values() if <PASSES>])",
    ],
    "MERGE": [
        "<VOTES>self.counts[v.slot] = <EXTREME>(self.counts.get(v.slot, <DEFAULT>), v.ballot)", "d = {};<VOTES>d[v.value] = <EXTREME>(v.ballot, d.get(v.value, <DEFAULT>));self.counts = d",
        "<VOTES>self.best[v.slot] = <EXTREME>(self.best.get(v.slot, v), v, key=lambda x: <BY>)", "d = {};<VOTES>d[v.slot] = <EXTREME>(v, d.get(v.slot, v), key=lambda x: <BY>);self.best = d",
        "for x in self.replies.values():;\tself.best.update({k: v for k, v in x.items() if k not in self.best or v.value <SIGN> self.best[k].value})",
        "d = defaultdict(list);<VOTES>d[v.slot].append(v);for k, vs in d.items():;\t<MERGED>", "d = {};<VOTES>d.setdefault(v.slot, []).append(v);for k in sorted(d):;\tself.best[k] = <EXTREME>(d[k], key=lambda x: <BY>)",
    ],
    "MERGED": ["self.best[k] = <EXTREME>(vs, key=lambda x: <BY>)", "self.counts[k] = <EXTREME>(x.ballot for x in vs)", "self.counts[k] = len(vs)"],
    "DEFAULT": ["0", "2", "v.ballot", "v.value"],
    "BY": ["(x.ballot, x.value)", "(x.ballot, x.value)", "x.ballot"],
    "NODES": ["Id", "self.match", "self.voters[2]", "set(Id) - self.acks", "sorted(Id, reverse=True)"],
    "STRIDING": ["self.done < 5", "self.done * len(Id) + r.start <= 7", "self.done < 5 and not <STOP>", "7 > 2 * self.done"],
    "GAIN": ["1", "2", "len(Id)", "r.start + 1"],
    "YIELDING": ["for v in <YIELDED>:;\t\tif <PASSES>:;\t\t\tyield v.ballot + <FIELD>", "yield <FIELD>;\tyield from self.queue", "return (2 // v.ballot + <FIELD> for v in <YIELDED>)", "yield 1;\tyield 2 // r.start"],
    "YIELDED": ["r.votes", "self.log", "self.heard"],
    "FIELD": ["0", "self.last", "self.done"],
    "READER": ["self.output(x)", "self.last += x", "if x > self.last:;\t\tself.last = x", "self.counts[x] = 1", "self.queue.append(x);\tif len(self.queue) > 3:;\t\tbreak", "if x == 1:;\t\treturn"],
    "CONSUMED": ["sum(self.each(r))", "max(self.each(r), default=0)", "len(set(self.each(r)))", "1 if 1 in self.each(r) else 0", "1 if any(x == 1 for x in self.each(r)) else 0", "1 if self.each(r) else 0"],
    "PASSED": ["self.queue", "self.counts", "self.counts.values()", "set(self.queue)", "range(r.start)", "(v.ballot for v in r.votes)"],
    "ABSTRACT": ["typing.Iterable[int]", "typing.Collection[int]", "set[int]"],
    "MEASURE": ["len(xs) + k", "sum(xs) + k", "max(xs, default=k) + sum(xs)", "k if 1 in xs else 0", "k if xs else 0"],
    "FRESH": ["self.fresh()", "self.fresh()", "self.done", "(self.fresh() if r.start else 0)", "self.counts.pop(self.done, 3)"],
    "LEVEL": ["Level.LOW if r.start else Level.HIGH", "Level.MIDDLE if r.votes else Level.LOW", "Level.MIDDLE"],
    "ORDERED": ["a <SIGN> b", "(a, 1) <SIGN> (b, r.start)", "max(a, b) is a", "min([a, b]) is Level.LOW", "sorted([a, b])[0] is a", "a.is_high", "a.above(r.start) <SIGN> b.value"],
    "PENDING": ["self.done - r.start in self.best", "self.done < 3", "len(self.voters.get(self.done, ())) > 0", "self.done != 3 and not <STOP>"],
    "STOP": ["self.done > 1", "len(self.log) > 2", "r.start == 1", "self.done not in self.counts"],
    "STEP": ["pass", "self.output(self.done)", "self.last += 2", "self.log.append(Vote(len(self.log), 0, 0))", "self.counts.pop(self.done, None)", "self.counts[self.done + 1] = self.last", "if r.start == 1:;\t\tself.send(self.me, len(self.log))"],
    "ADVANCE": ["self.done += 1", "self.done += 1;\t<STEP>", "self.done += 1;\tif <STOP>:;\t\tbreak", "if r.start:;\t\tself.done += 1;\t\tcontinue;\tself.done += 1"],
    "END": ["0", "-1"],
    "START": ["", ", r.start"],
    "OWN": ["self.voters.setdefault(<SLOT>, set()).add(self.me)", "if <SLOT> in self.best:;\t\tself.output(self.best.pop(<SLOT>).value)", "self.best[<SLOT>] = v", "self.output(len(self.voters.get(<SLOT>, ())))", "self.counts[<SLOT>] = self.counts.get(<SLOT>, 0) + v.value"],
    "SLOT": ["i", "i", "i", "i + 1", "v.ballot"],
    "PASSES": ["v.ballot > 1", "v.value != r.start", "v.slot == 0", "v.slot not in self.counts"],
    "LISTED": [
        "[v for v in r.votes if <PASSES>]", "sorted(r.votes, key=lambda v: <RANK><REVERSE>)", "[v for _, v in sorted(self.best.items())]",
        "sorted(self.heard, key=lambda v: (v.ballot, v.value, v.slot))", "[Vote(k, x, 0) for k, x in sorted(self.counts.items()<REVERSE>) if x < 2]",
        "[Vote(k, 0, 0) for k in sorted(self.voters<REVERSE>)]", "[Vote(x, 0, 0) for x in sorted(self.match.values()<REVERSE>)]",
    ],
    "RANK": ["v.ballot", "-v.value", "(v.slot, v.ballot)"],
    "REVERSE": ["", ", reverse=True"],
    "LEAVE": ["break", "return k + v.value", "continue"],
    "UNORDERED": ["self.heard", "self.heard", "self.best.values()", "set(r.votes)"],
    "ACT": [
        "self.last = v.value", "self.output(v.ballot);\t\treturn", "self.done += v.slot;\t\tbreak;else:;\tself.last = 4", "self.best[v.ballot] = v",
        "self.best.setdefault(v.slot, v)", "self.best[v.value] = v;\t\tself.output(v.ballot)", "x = 4 // (v.ballot - r.start);\t\tself.last = x",
    ],
    "OTHERWISE": ["x = 0", "return", "self.output(1)"],
    "GROUPED": [
        "d = defaultdict(set);for v in <UNORDERED>:;\td[v.slot].add(v.value);<READ>", "d = {};for v in r.votes:;\tif <PASSES>:;\t\td.setdefault(v.slot, set()).add(v.value);self.last = len(d.get(0, ())) + 4 * len(d)",
        "d = defaultdict(int);for v in <UNORDERED>:;\td[v.slot] += v.value;self.last = d[r.start]<AGAIN>", "d = {};for v in <UNORDERED>:;\td[v.value] = d.get(v.value, 0) + 1;self.counts = d",
        "d = Counter();for v in <UNORDERED>:;\td[v.slot] += 1;self.last = d[1]<AGAIN>",
    ],
    "READ": ["self.last = len(d[r.start])<AGAIN>", "for k in d:;\tself.output(k + len(d[k]))", "self.last = sum(len(x) for x in d.values())"],
    "AGAIN": ["", " + 4 * len(d)"],
    "TAKEN": [
        "next((v.value for v in <UNORDERED> if <PASSES>), r.start)", "{v.slot: v.value for v in <UNORDERED> if <PASSES>}.get(0, 7)",
        "len(dict((v.value, v.slot) for v in <UNORDERED>))", "max(set(self.queue), key=self.queue.count) if self.queue else 0",
        "0;xs = {v.value for v in r.votes if <PASSES>};if xs:;\tself.last = xs.pop() + len(xs)",
    ],
    "SUBJECT": ["self.queue", "r.start, len(r.votes)"],
    "PATTERN": ["(0, _)", "[1 | 2, 2]", "(_, 1)", "[]", "[*_, 2]"],
    "POSITIONS": ["range(self.done + 1, 4)", "range(3, self.done, -1)", "sorted({v.ballot for v in r.votes})"],
    "GUARD": ["i != r.start + 1", "i > self.done + 1", "sum(m >= i for m in self.match.values()) > 0", "i <= len(r.votes)"],
    "EFFECT": ["if <GUARD>:;\t\tself.commit(i)", "if <GUARD>:;\t\tself.commit(i);\t\tbreak", "if not <GUARD>:;\t\tbreak", "if <GUARD>:;\t\tcontinue", "self.last = self.done"],
    "VOTES": ["for v in r.votes:;\tif v.value:;\t\t", "for v in self.heard:;\tif v.value:;\t\t", "for reply in self.replies.values():;\tfor v in reply.values():;\t\t"],
    "NEWER": ["v.slot not in self.best or v.ballot <SIGN> self.best[v.slot].ballot", "v.slot not in self.best", "v.slot not in self.best or v.value > self.best[v.slot].ballot"],
    "RANKS": ["v.ballot <SIGN> best.ballot", "(best.ballot, best.slot) <SIGN> (v.ballot, v.slot)"],
    "SIGN": [">", ">=", "<"],
    "KEY": ["v.slot", "self.done"],
    "MIDDLE": ["len(xs) // 2", "-(len(xs) // 2 + 1)", "len(Id) // 2"],
    # ------------------------------------------------------------------------------------ idioms
    "IDIOM": [
        "<FILLER>$x = <MIXED> if r.start else <MIXED>;self.u = x;<INSPECT>;@u: <UNION> = None",
        "<FILLER>$self.u = <MIXED>;if r.start == 1:;\tself.u = <MIXED>;x = self.u;<INSPECT>;@u: <UNION> = None",
        "d<ANNOTATED> = defaultdict(set);for v in r.votes:;\td[v.slot].add(v.value);<SETUSE>;<SETUSE>;self.last += 8 * len(d)",
        "d = self.d;self.d[r.start].add(1);self.last = len(self.d[<SMALLINT>]);<SETUSE>;<RESET>;self.d[2] |= {3};@d: <DEFAULTING>",
        "self.d[<SMALLINT>] += <SMALLINT>;self.last = self.d[<SMALLINT>] + 8 * len(self.d);<COUNTUSE>;@d: <COUNTING>",
        "d = defaultdict(<NUMBERS>);d[<SMALLINT>] -= 1;self.last = d[<SMALLINT>] + 8 * len(d)",
        "self.last = <POWER>",
        "self.last = 1 if <SEQUENCES> else 0",
        "self.last = <CHOSEN>",
        "<RANKED>$a, b = B(r.start, 1), B(<SMALLINT>, len(r.votes));self.last = 1 if a <COMPARE> b else 0",
        "@dataclass;class L:;\txs: list[int] = field(default_factory=list);\tdef __len__(self) -> int:;\t\treturn len(self.xs) + 1;\tdef __getitem__(self, i: int) -> int:;\t\treturn self.xs[i - 1];\tdef __contains__(self, x: int) -> bool:;\t\treturn x > len(self.xs)$self.l.xs.extend([7, 8]);self.last = <WRAPPED>;@l: L = <NEWLOG>",
        "h = <HEAP>;heapq.heappush(h, <SMALLINT>);heapq.heappush(h, <SMALLINT>);self.last = heapq.heappop(h) + 4 * heapq.heappop(h);self.queue = h",
        "self.queue = sorted(self.queue);bisect.<INSORT>(self.queue, <SMALLINT>);self.last = bisect.<BISECT>(self.queue, <SMALLINT>)",
        "self.queue = list(<ITERATOR>)",
        "for x in itertools.takewhile(lambda y: y > self.last, self.queue):;\tself.last += 1;\tself.output(x)",
        "x = <SMALLINT>;def g(y):;\treturn y + x;self.last = self.apply(<GIVEN>, x);self.each(<GIVEN>);@def apply(self, f: typing.Callable[[int], int], x: int) -> int:;\treturn sum(f(y) for y in self.queue) + f(x);def each(self, f: typing.Callable[[int], int]) -> None:;\tfor x in self.queue:;\t\tself.done += 1;\t\tself.output(f(x));def twice(self, k: int) -> int:;\treturn 2 * k + self.done",
        "self.emit(<SPREAD>);@def emit(self, k: int, *xs: int) -> None:;\tself.last = k + len(xs);\tfor x in xs:;\t\tself.output(x)",
        "f = self.commit if <STOP> else self.output;self.done += 1;f(3);(self.output if r.start else self.commit)(<SMALLINT>)",
        "<CHAINED>",
        "for i, (a, b) in enumerate(zip(self.log, r.votes<STRICT>)):;\tif a != b:;\t\t<TRUNCATE>;\t\tself.last = a.ballot;\t\t<LEAVING>",
        "k = <SMALLINT>;def f(y: int) -> None:;\tnonlocal k;\tif y == 1:;\t\tself.output(k);\t\treturn;\tk += y;def g(y: int):;\tfor v in r.votes:;\t\tif v.ballot > y:;\t\t\treturn <FOUND>;\treturn 5;f(r.start);f(<SMALLINT>);self.last = k + g(r.start)",
        "match self.queue:;\tcase <STARRED>:;\t\trest.append(3);\t\tself.last = sum(rest)",
        "xs = self.counts.values();self.last = max(xs);<BETWEEN>;self.done = sum(xs)",
        "<BALLOT>;\tn: int;\tp: Id | None$a, b = B(r.start, self.me), B(<SMALLINT>, self.me if r.start else <PROPOSER>);self.last = 1 if a <COMPARE> b or B(0, None) <COMPARE> B(0, None) else 0",
        "@dataclass;class S:;\tk: int = 1;\tacks: set[Id] = field(default_factory=set)$self.d[r.start].acks.add(self.me);s = self.d[<SMALLINT>];s.k += 1;self.last = self.d[<SMALLINT>].k + 8 * len(self.d);@d: dict[int, S] = defaultdict(S)",
    ],
    "BALLOT": ["class B(typing.NamedTuple):", "@dataclass(frozen=True, order=True);class B:"],
    "PROPOSER": ["max(Id)", "None"],
    "SMALLINT": ["0", "1", "2", "r.start", "len(r.votes)"],
    "FILLER": ["class F(Enum):;\tJUNK = 1", "class F(Enum):;\tJUNK = 1;\tHOLE = 2"],
    "UNION": ["Id | F | Vote | int | str | None", 'Vote | F | Id | typing.Literal[0, 1, 2, "no"] | None'],
    "MIXED": ["F.JUNK", "F.JUNK", "self.me", "self.log[0]", "r.start", '"no"', "None"],
    "INSPECT": [
        "self.last = 1 if <ASKED> else 2 if <ASKED> else 3", "if isinstance(x, int):;\tself.last = x + 1;elif isinstance(x, Id):;\tself.send(x, 1)",
        "match self.u:;\tcase F.JUNK:;\t\tself.last = 1;\tcase int() as k:;\t\tself.last = 5 + k;\tcase Id() | str():;\t\tself.last = 2;\tcase Vote(slot):;\t\tself.last = 10 + slot;\tcase _:;\t\tself.last = 3",
        "if x is not F.JUNK and x is not None and not isinstance(x, (Id, int, str)):;\tself.last = x.ballot",
    ],
    "ASKED": ["x is F.JUNK", "x != F.JUNK", 'x == "no"', "x == 1", "x == self.me", "isinstance(x, F)", "x in (F.JUNK, None)", "x in {self.u}", "x is None", "x == self.u"],
    "ANNOTATED": ["", ": defaultdict[int, set[int]]"],
    "SETUSE": ["self.last += len(d[<SMALLINT>])", "if r.start in d and d[r.start]:;\tself.last += 1", "self.last += sum(len(d[k]) for k in d)", "d[<SMALLINT>] |= {5}", "if r.start and 1 in d[3]:;\tself.last += 2", "d.pop(0, None)", "self.last += sum(len(d[k]) for k in range(2))"],
    "RESET": ["pass", "self.d.clear()", "self.d = defaultdict(set)", "self.d = {2: {1}}"],
    "DEFAULTING": ["dict[int, set[int]] = defaultdict(set)", "defaultdict[int, set[int]] = field(default_factory=lambda: defaultdict(set))"],
    "COUNTING": ["Counter[int] = Counter()", "Durable[Counter[int]] = field(default_factory=Counter)", "defaultdict[int, int] = defaultdict(int)"],
    "COUNTUSE": ["pass", "self.d.clear()", "self.done = self.d.pop(1, 4)", "if 1 in self.d:;\tdel self.d[1]", "self.d[0] -= 1"],
    "NUMBERS": ["int", "lambda: -1", "lambda: 2"],
    "POWER": ["3 << <SMALLINT>", "(r.start - 7) >> <SMALLINT>", "3 ** <SMALLINT>", "min(5 * 2 ** <SMALLINT>, 12)", "(r.start - 3) ** 3", "(r.start > 0) * 3", "(4, 5, 6, 7)[<SMALLINT>]", "int((r.start > 0) <BITWISE> (len(r.votes) > 1))", "max(1, *self.queue, r.start)"],
    "BITWISE": ["&", "|", "^"],
    "SEQUENCES": ["self.queue <COMPARE> <OTHERLIST>", "<OTHERLIST> <COMPARE> self.queue", "tuple(self.queue) <COMPARE> (2, r.start)", "[(v.slot, v.ballot) for v in r.votes] <COMPARE> [(0, 1), (0, r.start)]"],
    "OTHERLIST": ["[1, 2]", "[2]", "[]", "[2, r.start, 2]", "self.queue[:1]"],
    "COMPARE": ["<", "<=", ">", ">="],
    "CHOSEN": [
        "max((min(q) for q in itertools.combinations(<POOL>, <SIZE>)), default=7)", "1 if any(all(x > 0 for x in q) for q in itertools.combinations(<POOL>, <SIZE>)) else 0",
        "sum(sum(q) + 1 for q in itertools.combinations(<POOL>, <SIZE>))", "sum(sum(q) + 1 for q in itertools.product(<POOL>, repeat=r.start))",
        "<EXTREME>(((v.ballot, v) for v in <UNORDERED>), default=(0, self.log[0]))[1].value", "sorted((v.ballot + 2 * v.slot, v) for v in self.log)[-1][1].value",
    ],
    "POOL": ["self.queue", "self.match.values()", "self.counts", "range(3)", "(0, 1)", "set(self.queue)"],
    "SIZE": ["1", "3", "r.start + 1", "len(Id) // 2 + 1"],
    "EXTREME": ["max", "min"],
    "RANKED": ["<TOTAL>@dataclass(frozen=True);class B:;\tn: int;\tk: int;\tdef __lt__(self, other: <OTHER>) -> bool:;\t\treturn self.n < other.n;\tdef __str__(self) -> str:;\t\treturn str(self.n)"],
    "TOTAL": ["", "@functools.total_ordering;"],
    "OTHER": ['"B"', "object", "typing.Self"],
    "WRAPPED": ["len(self.l)", "self.l[len(self.l) - 1]", "1 if 2 * r.start in self.l else 0"],
    "NEWLOG": ["L()", "L([1])", "field(default_factory=L)"],
    "HEAP": ["[]", "[0, 3, 1, 4, 5, 2]", "list(self.queue)", "[3, 2, 1]"],
    "INSORT": ["insort", "insort_left"],
    "BISECT": ["bisect", "bisect_left"],
    "ITERATOR": [
        "itertools.takewhile(lambda y: y > r.start, self.queue)", "itertools.dropwhile(lambda y: y > r.start, self.queue)", "itertools.islice(self.queue, <SMALLINT>)",
        "itertools.islice(self.queue, <SMALLINT>, <BOUND>)", "itertools.accumulate(self.queue)", "dict.fromkeys(self.queue)", "[(a or 7) + (b or 9) for a, b in itertools.zip_longest(self.queue, [1, 2])]",
        "heapq.nlargest(<SMALLINT>, self.queue, key=lambda y: y % 2)", "heapq.nsmallest(<SMALLINT>, self.queue, key=lambda y: -y)", "[next(reversed(self.queue), 4), next(iter(self.queue), 5)]",
        "sorted({**self.counts, **{1: 4}, 2: 5, **{r.start: 6}}.values())", "r.start * [2]",
    ],
    "BOUND": ["2", "None"],
    "GIVEN": ["lambda y: y + x", "lambda x: x + self.done", "self.twice", "g"],
    "SPREAD": ["1", "r.start, 2", "1, 2, 3", "1, *self.queue"],
    "CHAINED": ["self.pairs = self.other = ();@other: tuple[int, ...] = (1,)", "s = self.voters[r.start] = set();s.add(self.me)", "self.queue = xs = [1];xs.append(r.start)", "self.heard = self.other = frozenset();@other: frozenset[Id] = frozenset()"],
    "STRICT": ["", "[:0] + tuple(self.log[::-1]), strict=True"],
    "TRUNCATE": ["del self.log[i:]", "self.log.append(b)", "self.log.clear()"],
    "LEAVING": ["break", "return", "continue", "if r.start:;\t\t\tbreak"],
    "FOUND": ["v.value", "1"],
    "STARRED": ["[2, *rest]", "[*rest, 1 | 2]", "[_, *rest, _]"],
    "BETWEEN": ["pass", "self.counts[5] = 3", "self.counts = {1: 9}", "self.commit(1)"],
}  # fmt: skip

NODE = """
import bisect, contextlib, functools, heapq, itertools, math, operator, statistics, typing
import random
from collections import Counter, defaultdict, deque
from dataclasses import dataclass, field, replace
from enum import Enum, IntEnum
from ballotproof import *
from ballotproof import Cluster, Node, loop_invariant
class Id(TotalOrder): pass
class Level(IntEnum):
    HIGH = 5
    LOW = -1
    MIDDLE = 2
    @property
    def is_high(self) -> bool:
        return self is Level.HIGH
    def above(self, k: int) -> int:
        return self.value - k
Term = typing.NewType("Term", int)
@record
class Vote:
    slot: int
    ballot: int
    value: int
@record
class Case:
    start: int
    votes: tuple[Vote, ...]
class N(Node[Id, int, int]):
    case: Case | None = None
    done: int = 0
    last: int = 0
    acks: set[Id] = set()
    match: dict[Id, int] = dict()
    heard: frozenset[Vote] = frozenset()
    best: dict[int, Vote] = dict()
    replies: dict[int, dict[int, Vote]] = dict()
    log: list[Vote] = list()
    queue: list[int] = list()
    pairs: tuple[tuple[Id, int], ...] = ()
    counts: dict[int, int] = dict()
    voters: dict[int, set[Id]] = dict()
    def commit(self, index: int) -> None:
        for k in range(self.done, index):
            self.output(k)
        self.done = max(self.done, index)
    def on_request(self, r: Case) -> None:
        self.case, self.done = r, r.start
        self.heard = frozenset(r.votes)
        self.match = {p: 0 if p == self.me else len(r.votes) for p in Id if r.start or p != self.me}
        self.best = {0: Vote(0, r.start, 3)}
        self.replies = {k: {0: r.votes[k]} for k in range(len(r.votes))}
        self.log = [Vote(0, 1, 1), *r.votes[1:]]
        self.queue = [v.ballot for v in r.votes]
        self.counts = {1: 0, 2: r.start}
        self.voters = {1: {self.me}, 2: set(self.match)}
        self.set_timer("run")
    def on_timeout(self, timer: str) -> None:
        if self.case is not None:
            self.run(self.case)
    def run(self, r: Case) -> None:
BODY
class C(Cluster[N]):
    restart = None
    def requests(self, node: Id) -> frozenset[Case]:
        a, b, c = Vote(0, 1, 1), Vote(0, 2, 2), Vote(1, 2, 1)
        cases = frozenset({Case(0, ()), Case(0, (a, b)), Case(2, (b, a)), Case(1, (c, a, b)), Case(1, (a, Vote(0, 1, 2)))})
        return cases if node == Id.first() and self.nodes[node].case is None else frozenset()
    @invariant
    def counts_up(self) -> bool:
        return all(self.nodes[s].done >= 0 for s in Id)
MODELS = [Model(name="m", protocol=C, sizes={Id: 3})]
"""
INVARIANT = """    @loop_invariant(N.run, {0})
    def keeps_pairs_{0}(self, before: "C", me: Id) -> bool:
        return self.nodes[me].pairs == before.nodes[me].pairs
"""


def generate(seed: int, text: str = "<PROGRAM>") -> str:
    rng, count = random.Random(seed), 1
    while count:
        text, count = re.subn(r"<([A-Z]+)>", lambda x: rng.choice(GRAMMAR[x[1]]), text)
    return text


def write_node(program: str, *, has_invariants: bool = False) -> str:
    """Return the file with a handler. Helpers and fields follow it after ``@``, and declarations of
    the module precede it before ``$``. With ``has_invariants``, each loop of the handler gets one
    that says what the loop leaves alone."""
    declarations, _, code = program.replace(";", "\n").replace("\t", "    ").rpartition("$")
    handler, _, helper = code.partition("@")
    loops = len(re.findall(r"^ *(for|while) ", handler, re.MULTILINE)) if has_invariants else 0
    invariants = "".join(INVARIANT.format(x + 1) for x in range(loops))
    text = NODE.replace("MODELS =", f"{invariants}MODELS =")
    text = text.replace("class N(", f"{declarations}\nclass N(") if declarations else text
    return text.replace("BODY", indent(handler, " " * 8) + indent(helper, " " * 4))


def check_handler(program: str, *, has_invariants: bool = False) -> str:
    """Compare the interpreter, the compiled step and the formulas with plain Python, in five
    states. Return how far the handler is read.

    **Errors** AssertionError or InternalError for a difference.
    """
    text = write_node(program, has_invariants=has_invariants)
    with loaded(text) as (model,), caching_reflection():
        try:
            spec = read(model.protocol, model)
        except SpecError:
            return "refused"
        if not has_invariants:
            system = Interpreter(spec, model)
            compare(model, lambda *_: system, spec=spec)
            assert "random." in program or compare_steps(spec, system, 7) >= 5
        try:
            conditions = generate_obligations(build_starting_proof(model.protocol, [model]).proof)
        except SpecError as error:
            if "takes no invariant" not in str(error):
                raise
            return "takes no invariant"
        return _compare_formulas(model, conditions)


def check_formulas(program: str) -> str:
    """Compare only the formulas, of a handler that only a proof can read."""
    with loaded(write_node(program)) as (model,), caching_reflection():
        try:
            conditions = generate_obligations(build_starting_proof(model.protocol, [model]).proof)
        except SpecError:
            return "refused"
        return _compare_formulas(model, conditions)


def _compare_formulas(model: Model, conditions: VerificationConditions) -> str:
    (action,) = (x for x in conditions.spec.actions if x.name == "timeout")
    reference = PythonReference(model, Codec(conditions.spec, model))
    encoder, execution = QueryEncoder(conditions, EncodingOptions()), Execution(model)
    validator, defined = FormulaValidator(encoder, reference, random.Random(0)), 0
    try:
        encoder.action_cases(action)
        for step in [*execution.steps_of("request", next(iter(execution.initial())))]:
            validator.load_state(tuple(reference.codec.encode_state(step.state)))
            undetermined = validator.undetermined
            validator.check_defining_axioms()
            validator.undetermined = undetermined
            if validator.compare_action(action) is not None:
                defined += validator._definedness_obligation_holds(action, None)
    except Unsupported:
        return "no formula"
    said = f"agrees in {defined} states" + ", and is not evaluable" * bool(validator.undetermined)
    return said + ", but forgets a loop" * bool(encoder.evaluator.forgotten_loops)


def check_handlers(
    seeds: Iterable[int], start: str, *, has_invariants: bool = False
) -> Counter[str]:
    """Count the outcomes of the different handlers that some seeds give."""
    outcomes = Counter[str]()
    for program in dict.fromkeys(generate(x, start) for x in seeds):
        if has_invariants and not re.search(r"(^|;)\t*(for|while) ", program.partition("@")[0]):
            continue
        try:
            outcomes[check_handler(program, has_invariants=has_invariants)] += 1
        except Exception as error:  # go on, to find all of them
            if getattr(error.__cause__, "is_stricter", False):
                outcomes["left to Python"] += 1
                continue
            outcomes[f"DIFFERS {program!r}: {error!r:.300}"] += 1
    return outcomes


if __name__ == "__main__":
    first, end, *engines = sys.argv[1:]
    seeds = range(int(first), int(end))
    if engines in (["handlers"], ["invariants"]):
        counts = check_handlers(seeds, "<HANDLER>", has_invariants=engines == ["invariants"])
    elif engines == ["idioms"]:
        counts = check_handlers(seeds, "<IDIOM>")
    else:
        counts = check_programs(dict.fromkeys(map(generate, seeds)), engines or list(ENGINES))
    sys.stdout.writelines(f"{times} {outcome}\n" for outcome, times in sorted(counts.items()))
    sys.exit(any("DIFFERS" in outcome for outcome in counts))
