"""Ways to find the highest index that a majority has stored, and wrong ones."""

# ruff: noqa: E501  # a text stays on one line

from textwrap import indent

FRAME = """
import heapq, statistics
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): pass
class Leader(Node[Id, int, int]):
    size: int = 0
    done: int = 0
    match: dict[Id, int] = dict()
    def has(self, s: Id, n: int) -> bool:
        return self.size >= n if s == self.me else self.match[s] >= n
    def commit(self, n: int) -> None:
        for i in range(self.done, n):
            self.output(i)
        self.done = max(self.done, n)
    def on_request(self, request: bool) -> None:
        if not all((s in self.match) == (s != self.me) for s in Id):
            return
        old, k = self.done, len(Id) // 2 + 1
RULE
        for q in subsets(Id):
            assert self.done == old or 2 * len(q) <= len(Id) or any(self.has(s, self.done) for s in q)
class C(Cluster[Leader]):
    @invariant
    def idle(self) -> bool:
        return not self.sent
MODELS = [Model(name="m", protocol=C, sizes={Id: 2})]
"""
ALL = "[*self.match.values(), self.size]"
STORED = "1 + sum(m >= n for m in self.match.values()) >= k"
RULES = {
    "star": f"xs = sorted({ALL})\nself.commit(xs[(len(xs) - 1) // 2])",
    "plus": "xs = sorted([self.size] + list(self.match.values()), reverse=True)\nself.commit(xs[len(Id) // 2])",
    "append and sort": "xs = [m for p, m in self.match.items() if p != self.me]\nxs.append(self.size)\nxs.sort(reverse=True)\nself.commit(xs[len(xs) // 2])",
    "from the end": "xs = [self.size]\nfor p in Id:\n if p != self.me:\n  xs.append(self.match[p])\nself.commit(sorted(xs)[-k])",
    "own entry": "d = dict(self.match)\nd[self.me] = self.size\nxs = sorted(d.values())\nself.commit(xs[len(xs) - k])",
    "largest": f"self.commit(heapq.nlargest(k, {ALL})[-1])",
    "median": f"self.commit(statistics.median_low({ALL}))",
    "greatest on a majority": f"xs = {ALL}\nself.commit(max((n for n in xs if sum(m >= n for m in xs) >= k), default=old))",
    "least of the largest": f"self.commit(min(sorted({ALL}, reverse=True)[:k]))",
    "last of a filter": f"ns = [n for n in range(self.size + 1) if {STORED}]\nif ns:\n self.commit(ns[-1])",
    "walk forward": "ms = [m for p, m in self.match.items() if p != self.me]\nbest = None\nn = self.done + 1\nwhile n <= self.size and 1 + sum(m >= n for m in ms) > (len(ms) + 1) / 2:\n best = n\n n += 1\nif best is not None:\n self.commit(best)",
    "binary search": "lo, hi = self.done, self.size\nwhile lo < hi:\n n = (lo + hi + 1) // 2\n if " + STORED + ":\n  lo = n\n else:\n  hi = n - 1\nself.commit(lo)",
    "local function": "def agree(n):\n return {self.me} | {s for s in self.match if self.match[s] >= n}\nns = {n for n in range(self.size + 1) if len(agree(n)) >= k}\nif ns:\n self.commit(max(ns))",
    "each index": f"for n in range(self.done + 1, self.size + 1):\n if {STORED}:\n  self.commit(n)",
    "scan down": "for n in range(self.size, self.done, -1):\n count = 1\n for m in self.match.values():\n  if m >= n:\n   count += 1\n if count >= k:\n  self.commit(n)\n  break",
    "while": f"n = self.size\nwhile n > self.done:\n if {STORED}:\n  self.commit(n)\n  break\n n -= 1",
}  # fmt: skip
ONE_AT_A_TIME = "while self.done < self.size and 1 + sum(m > self.done for m in self.match.values()) >= k:\n self.commit(self.done + 1)"
RANKED = f"for c, m in enumerate(sorted({ALL}, reverse=True), 1):\n if 2 * c > len(Id):\n  self.commit(m)\n  break"
COUNTED = (
    f"c = 0\nfor m in sorted({ALL}, reverse=True):\n c += 1\n if c >= k:\n  self.commit(m)\n  break"
)
WRONG = {
    "above the median": RULES["star"].replace(
        "(len(xs) - 1) // 2", "min((len(xs) + 1) // 2, len(xs) - 1)"
    ),
    "the leader twice": RULES["plus"].replace("[self.size]", "[self.size, self.size]"),
    "one too few": RULES["each index"].replace(">= k", ">= k - 1"),
    "walks too far": RULES["walk forward"].replace("1 + sum", "2 + sum"),
    "searches too far": RULES["binary search"].replace(">= k", ">= k - 1"),
}


def write_rule(rule):
    return FRAME.replace("RULE", indent(rule, " " * 8))
