"""One state of each orbit: the representative to which the generated program turns a state.

Permutations of the elements of unordered sorts are taken apart into factors
(:mod:`...backends.symmetry`), one *level* for each. A level orders its elements by a *signature*: a
number made of what the state says of an element, which goes with the element when elements are
exchanged, and which no exchange on a later level changes. Elements with equal signatures are
*tied*. If exchanging them does not change the state, nothing is left to decide; otherwise every
order of them is tried, each one being brought to order on the later levels, and of the states that
result the least is taken, word by word. So two states of one orbit end in one and the same state,
which is theirs.

Which signatures are equal decides only how much there is to try. Hence a signature may forget or
mix up whatever is inconvenient.

Where a level has too many orders to try (:data:`MOST_TRIED`) only the first of them are, and states
of one orbit may end in different ones of its members: sound, since each still stands for the whole
orbit, but more is explored than necessary.

**Source** the shape of the idea is that of nauty: B. D. McKay, A. Piperno, "Practical graph
isomorphism, II" (J. Symbolic Computation 60, 2014): refine by invariants, then try what is left.
"""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from typing import Any

from ...backends.symmetry import Factor, Permutation, Symmetry
from ...ir.sorts import ElementSort
from . import terms as t
from .layout import Layout
from .moving import Mover
from .orders import all_orders, tour
from .signature import Signer
from .terms import Name
from .write import Program, Writer, Written, render

__all__ = ["canonical", "is_exact"]

MOST_TRIED = 720
"""Orders of the elements of one level that are tried at most."""
FEWER_TRIED = 120
"""The same where there are many ways to be tied."""
MOST_TIED = 9
"""With more pairs of neighbours than this, no orders are tried."""
NONE = "def canonical(st, s, tmp):\n    return 0"


def is_exact(symmetry: Symmetry | None) -> bool:
    """Whether all states of an orbit are sure to end in the same one."""
    for f in () if symmetry is None else symmetry.factors:
        if f.blocks and f.order > _most_tried(sum(len(b) - 1 for b in f.blocks)):
            return False
    return True


def _most_tried(pairs: int) -> int:
    return 1 if pairs > MOST_TIED else MOST_TRIED if pairs < 6 else FEWER_TRIED


def canonical(layout: Layout, program: Program, symmetry: Symmetry | None) -> str:
    """``canonical(st, s, tmp)``: turn the state at ``st[s:]`` into the representative of its orbit.

    Its helpers are added to the program.
    """
    factors = () if symmetry is None else symmetry.factors
    if symmetry is None or not factors:
        return NONE
    listed = [f for f in factors if f.members]
    ordered = [f for f in factors if f.blocks]
    # Small sorts first: there is least to try of them, and the last sort sees most.
    ordered.sort(key=lambda f: f.order)
    levels = [*listed, *ordered]
    words = layout.words
    starts = [program.scratch(words) for _ in levels]
    end = program.scratch(words)
    for i, factor in enumerate(levels):
        following = starts[i + 1] if i + 1 < len(levels) else None
        later = frozenset(s.name for f in levels[i + 1 :] for s in f.sorts)
        level = _Level(layout, program, symmetry, i, starts[i], end, following, later)
        level.write(factor)
    lines = ["def canonical(st, s, tmp):"]
    lines += [f"    sto(tmp, {starts[0] + k}, ld(st, s + {k}))" for k in range(words)]
    lines.append("    r = least_0(tmp)")
    lines += [f"    sto(st, s + {k}, ld(tmp, r + {k}))" for k in range(words)]
    return "\n".join([*lines, "    return 0"])


class _Level:
    """Writes ``least_k(tmp)``: the least state that can be reached by the permutations of level
    ``k`` and later ones, of the state at ``start``; returns where it is."""

    def __init__(
        self,
        layout: Layout,
        program: Program,
        symmetry: Symmetry,
        number: int,
        start: int,
        end: int,
        following: int | None,
        later: frozenset[str],
    ) -> None:
        self.layout = layout
        self.program = program
        self.symmetry = symmetry
        self.number = number
        self.start = start
        self.following = following
        self.next = end if following is None else following
        self.later = later
        self.words = layout.words
        self.names = [Name(f"w{i}") for i in range(self.words)]

    def write(self, factor: Factor) -> None:
        if factor.blocks:
            self.ordered(factor.sorts[0], factor.blocks)
        else:
            generators, steps = tour(factor.members)
            self.moves(generators)
            lines = self.leading()
            lines += [f"sto(tmp, {self.next + k}, {x.text})" for k, x in enumerate(self.names)]
            table = self.program.table((*steps, -1))
            self.finish([*lines, *self.descend(), *self.tries(table.text, "0")])

    # ------------------------------------------------------------------------------ a sort
    def ordered(self, sort: ElementSort, blocks: tuple[tuple[int, ...], ...]) -> None:
        """A level that orders elements by their signatures."""
        size = self.layout.codec.size(sort)
        f = Writer(self.program, self.layout)
        signer = Signer(f, sort, self.later)
        neighbours = [(x, y) for b in blocks for x, y in itertools.pairwise(b)]
        exchanges = {(x, y): self.exchange(sort, size, x, y) for x, y in neighbours}
        for x in sorted({x for b in blocks for x in b}):
            name = signer.signature(self.layout, self.names, x)
            f.line(f"g{x} = {name.text}")
        if len(neighbours) > MOST_TIED:
            self.moves(list(exchanges.values()))
            self.finish([*self.leading(), *_flat(f.lines), *self.sorting(blocks), *self.descend()])
            return
        for block in blocks:
            for end in range(len(block) - 1, 0, -1):
                for x, y in itertools.pairwise(block[: end + 1]):
                    with f.under(f"if g{y} < g{x}:"):
                        self.apply(f, exchanges[x, y])
                        f.line(f"g = g{x}")
                        f.line(f"g{x} = g{y}")
                        f.line(f"g{y} = g")
        f.line("tied = 0")
        f.line("open = 0")
        for k, (x, y) in enumerate(neighbours):
            with f.under(f"if g{x} == g{y}:"):
                f.line(f"tied = tied | {1 << k}")
                with f.under("if open == 0:"):
                    new = Mover(f, self.symmetry, exchanges[x, y]).words(self.layout, self.names)
                    same = t.both(map(t.equal, new, self.names))
                    f.line(f"open = {t.show(t.negation(same))}")
        for k, word in enumerate(self.names):
            f.line(f"sto(tmp, {self.next + k}, {word.text})")
        self.moves([exchanges[pair] for pair in neighbours])
        lines = [*self.leading(), *_flat(f.lines), *self.descend()]
        starts, steps = self.orders(blocks, len(neighbours))
        where = self.program.table(starts)
        table = self.program.table(steps)
        lines.append("if open:")
        lines += ["    " + x for x in self.tries(table.text, f"{where.text}[tied]")]
        self.finish(lines)

    def sorting(self, blocks: tuple[tuple[int, ...], ...]) -> list[str]:
        """Order many elements by a loop of moves: written out, it grows with their square."""
        lines = [f"sto(tmp, {self.next + k}, {x.text})" for k, x in enumerate(self.names)]
        move = 0
        for block in blocks:
            at = self.program.scratch(len(block))
            lines += [f"sto(tmp, {at + i}, g{x})" for i, x in enumerate(block)]
            lines += [
                f"p = {at}",
                f"while p < {at + len(block) - 1}:",
                "    g = ld(tmp, p + 1)",
                "    if g < ld(tmp, p):",
                "        sto(tmp, p + 1, ld(tmp, p))",
                "        sto(tmp, p, g)",
                f"        move_{self.number}(tmp, {self.next}, p - {at} + {move})",
                f"        p = max(p - 1, {at})",
                "    else:",
                "        p = p + 1",
            ]
            move += len(block) - 1
        return lines

    def exchange(self, sort: ElementSort, size: int, x: int, y: int) -> Permutation:
        """Two elements change places."""
        to = list(range(size))
        to[x], to[y] = y, x
        permutation = self.symmetry.extended({sort.name: to})
        assert permutation is not None
        return permutation

    def apply(self, f: Writer, permutation: Permutation) -> None:
        """Permute the words at hand."""
        new = Mover(f, self.symmetry, permutation).words(self.layout, self.names)
        changed = [(w, f.assigned(x)) for w, x in zip(self.names, new, strict=True) if w != x]
        for word, x in changed:
            f.line(f"{word.text} = {x.text}")

    def orders(
        self, blocks: tuple[tuple[int, ...], ...], pairs: int
    ) -> tuple[tuple[int, ...], tuple[int, ...]]:
        """For each set of neighbours that are tied: where the exchanges that try all orders begin,
        and all exchanges, ended by -1."""
        most = _most_tried(pairs)
        first = list(itertools.accumulate((len(b) - 1 for b in blocks), initial=0))
        starts: list[int] = []
        steps: list[int] = []
        for tied in range(1 << pairs):
            groups: list[tuple[int, int]] = []
            for b, block in enumerate(blocks):
                for k in range(first[b], first[b] + len(block) - 1):
                    if tied >> k & 1:
                        joins = k > first[b] and tied >> (k - 1) & 1
                        if joins:
                            at, count = groups.pop()
                            groups.append((at, count + 1))
                        else:
                            groups.append((k, 2))
            starts.append(len(steps))
            steps += itertools.islice(all_orders(groups), most - 1)
            steps.append(-1)
        return tuple(starts), tuple(steps)

    # --------------------------------------------------------------------------- functions
    def leading(self) -> list[str]:
        return [f"{w.text} = ld(tmp, {self.start + k})" for k, w in enumerate(self.names)]

    def descend(self) -> list[str]:
        """Go on with the state at ``next``."""
        if self.following is None:
            return [f"r = {self.next}"]
        return [f"r = least_{self.number + 1}(tmp)"]

    def moves(self, permutations: Sequence[Permutation]) -> None:
        """``move_k(tmp, at, number)``: what one of the permutations makes of a state in memory."""
        lines = [f"def move_{self.number}(tmp, at, number):"]
        for i, p in enumerate(permutations):
            f = Writer(self.program, self.layout)
            for k, w in enumerate(self.names):
                f.line(f"{w.text} = ld(tmp, at + {k})")
            new = Mover(f, self.symmetry, p).words(self.layout, self.names)
            changed = [(k, f.assigned(x)) for k, x in enumerate(new) if x != self.names[k]]
            for k, x in changed:
                f.line(f"sto(tmp, at + {k}, {x.text})")
            f.line("return 0")
            lines.append(f"    if number == {i}:")
            lines += render(f.lines, 2)
        self.add(f"move_{self.number}", [*lines, "    return 0"])

    def tries(self, table: str, start: str) -> list[str]:
        """Try every order that a table of moves leads to; the least state is left at ``best``."""
        words = range(self.words)
        walk, best = self.program.scratch(self.words), self.program.scratch(self.words)
        lines = [f"sto(tmp, {best + k}, ld(tmp, r + {k}))" for k in words]
        lines += [f"sto(tmp, {walk + k}, {w.text})" for k, w in enumerate(self.names)]
        lines += [
            f"p = {start}",
            f"k = {table}[p]",
            "while k >= 0:",
            f"    move_{self.number}(tmp, {walk}, k)",
        ]
        if self.following is None:
            lines.append(f"    r = {walk}")
        else:
            lines += [f"    sto(tmp, {self.next + k}, ld(tmp, {walk + k}))" for k in words]
            lines.append(f"    r = least_{self.number + 1}(tmp)")
        lines += [
            "    a = 0",
            f"    while a < {self.words - 1} and ld(tmp, r + a) == ld(tmp, {best} + a):",
            "        a = a + 1",
            f"    if ld(tmp, r + a) < ld(tmp, {best} + a):",
            *(f"        sto(tmp, {best + k}, ld(tmp, r + {k}))" for k in words),
        ]
        lines += ["    p = p + 1", f"    k = {table}[p]", f"r = {best}"]
        return lines

    def finish(self, lines: list[str]) -> None:
        name = f"least_{self.number}"
        self.add(name, [f"def {name}(tmp):", *("    " + x for x in lines), "    return r"])

    def add(self, name: str, lines: list[str]) -> None:
        self.program.functions.append(Written(name, "\n".join(lines)))


def _flat(lines: Any) -> list[str]:
    """Lines of source, as deep as they are below each other."""
    return [x[4:] for x in render(lines)]
