"""Handlers for the node of `paper_programs.py`, written as for `write_node`."""

# ruff: noqa: E501  # a text stays on one line

import re
from pathlib import Path

DATA = Path(__file__).parents[1] / "data" / "as_python"

WRITTEN = re.findall(
    r"^# (.*): (.*)\n([^#]*)",
    (DATA / "paper_handlers.txt").read_text(encoding="utf-8"),
    re.MULTILINE,
)
"""The name of each, how it runs, and its text."""

NEAR_MISSES = {
    "rank": "for v in self.heard:;\tif v.ballot > self.last:;\t\tself.last = v.value",
    "or": "for v in self.heard:;\tif v.slot or v.ballot > self.last:;\t\tself.last = v.ballot",
    "alias": "d = self.best;for v in self.heard:;\tif len(d) < 2:;\t\tif v.slot not in self.best or v.ballot > self.best[v.slot].ballot:;\t\t\tself.best[v.slot] = v",
    "counter": "for p in self.match:;\tself.last += 1;\tself.send(p, self.last)",
    "live keys": "for p in self.match:;\tdel self.match[p]",
    "size": "for p in list(self.match):;\tif len(self.match) > 1:;\t\tdel self.match[p]",
    "position": "xs = [*self.match.values(), 1];self.last = xs[0]",
    "second name": "xs = list(self.match.values());ys = xs;xs.append(1);self.last = len(ys)",
    "equal numbers": "self.u = Level.LOW;self.last = 1 if self.u == -1 else 0;@u: Level | int = 0",
    "lost factory": "self.d = {};self.last = self.d[1];@d: dict[int, int] = defaultdict(int)",
    "stored factory": "d = defaultdict(int);self.counts = d",
    "one list": "self.queue = self.other = [];@other: list[int] = []",
    "later round": "for i, v in enumerate(self.log):;\tdel self.log[i:];\tif r.start:;\t\tbreak",
    "replaced dict": "xs = self.counts.values();self.last = max(xs);self.counts = {1: 9};self.done = sum(xs)",
    "repeated factor": "self.last = sum(1 for _ in itertools.product(self.queue, repeat=r.start))",
}
"""Each differs a little from a form that is translated, and has another meaning."""

LOOPS = {
    "append": "for x in self.counts.values():;\tself.queue.append(x)",
    "last": "for k, x in self.counts.items():;\tself.last = 2 * self.last + k",
    "break": "for k in self.counts:;\tself.last += k;\tif k == 2:;\t\tbreak",
    "return": "for k in self.counts:;\tself.output(k);\tif k == 2:;\t\treturn;self.done = 7",
    "inner": "for p in range(2):;\tfor k in self.counts:;\t\tself.last = 2 * self.last + k",
    "helper": "self.each();@def each(self) -> None:;\tfor k in self.counts:;\t\tself.last = k",
}
"""Each depends on the order of a dict. A proof reads it, and a search leaves it to Python."""
