"""Symmetry reduction: generate the code that maps a state to the representative of its orbit.

The permutations of the unordered sorts are decomposed into factors (:mod:`...backends.symmetry`),
with one *level* for each. A level sorts its elements by their *signatures*. A signature summarises
what the state says about an element. It follows the element when elements are swapped, and no swap
on a later level changes it. Elements with equal signatures are *tied*. If swapping them does not
change the state, the level is done. Otherwise every order of them is tried, each is canonicalised
by the later levels, and the lexicographically least result is taken. So two states of one orbit
yield the same member of that orbit.

Equal signatures only affect how many orders are tried, so a signature may ignore or conflate
anything.

If a level has more than :data:`MOST_TRIED` orders, only the first ones are tried, and states of one
orbit may yield different members. That is sound, because each member stands for the whole orbit,
but more states are explored than necessary.

**Source** the approach of nauty, to refine by invariants and then try what is left: B. D. McKay, A.
Piperno, "Practical graph isomorphism, II" (J. Symbolic Computation 60, 2014).
"""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from typing import Any

from ...backends.symmetry import GroupFactor, Permutation, SymmetryGroup
from ...ir.sorts import ElementSort
from . import terms as t
from .code_writer import FunctionWriter, GeneratedFunction, ProgramWriter, render_lines
from .layout import Layout
from .permutation import PermutationCodeWriter
from .permutation_orders import generators_and_tour_of_group, swaps_through_all_block_permutations
from .symmetry_signatures import SignatureWriter
from .terms import Name

__all__ = ["generate_canonicaliser", "has_unique_representatives"]

MOST_TRIED = 720
"""The most orders that are tried on one level."""
FEWER_TRIED = 120
"""The same limit for a level with many possible ties."""
MOST_TIED = 9
"""With more pairs of adjacent elements than this, no orders are tried."""
NONE = "def canonical(st, s, tmp):\n    return 0"


def has_unique_representatives(symmetry: SymmetryGroup | None) -> bool:
    """Test whether all states of an orbit are certain to yield the same representative."""
    for f in () if symmetry is None else symmetry.factors:
        if f.blocks and f.order > _permutation_limit_for_ties(sum(len(b) - 1 for b in f.blocks)):
            return False
    return True


def _permutation_limit_for_ties(pairs: int) -> int:
    return 1 if pairs > MOST_TIED else MOST_TRIED if pairs < 6 else FEWER_TRIED


def generate_canonicaliser(
    layout: Layout, program: ProgramWriter, symmetry: SymmetryGroup | None
) -> str:
    """Return ``canonical(st, s, tmp)``, which replaces the state at ``st[s:]`` by the
    representative of its orbit. Its helper functions are added to the program."""
    factors = () if symmetry is None else symmetry.factors
    if symmetry is None or not factors:
        return NONE
    listed = [f for f in factors if f.members]
    ordered = [f for f in factors if f.blocks]
    # Small sorts first: there is least to try of them, and the last sort sees most.
    ordered.sort(key=lambda f: f.order)
    levels = [*listed, *ordered]
    words = layout.words
    starts = [program.allocate_scratch(words) for _ in levels]
    end = program.allocate_scratch(words)
    for i, factor in enumerate(levels):
        following = starts[i + 1] if i + 1 < len(levels) else None
        later = frozenset(s.name for f in levels[i + 1 :] for s in f.sorts)
        level = _GroupFactorCanonicaliserWriter(
            layout, program, symmetry, i, starts[i], end, following, later
        )
        level.write_canonicalising_function(factor)
    lines = ["def canonical(st, s, tmp):"]
    lines += [f"    sto(tmp, {starts[0] + k}, ld(st, s + {k}))" for k in range(words)]
    lines.append("    r = least_0(tmp)")
    lines += [f"    sto(st, s + {k}, ld(tmp, r + {k}))" for k in range(words)]
    return "\n".join([*lines, "    return 0"])


class _GroupFactorCanonicaliserWriter:
    """Generates ``least_k(tmp)``, which returns the address of the least state that the
    permutations of level ``k`` and later levels produce from the state at ``start``."""

    def __init__(
        self,
        layout: Layout,
        program: ProgramWriter,
        symmetry: SymmetryGroup,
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

    def write_canonicalising_function(self, factor: GroupFactor) -> None:
        if factor.blocks:
            self.write_sorting_by_signature(factor.sorts[0], factor.blocks)
        else:
            generators, steps = generators_and_tour_of_group(factor.members)
            self.add_permutation_function(generators)
            lines = self.load_state_lines()
            lines += [f"sto(tmp, {self.next + k}, {x.text})" for k, x in enumerate(self.names)]
            table = self.program.intern_table((*steps, -1))
            self.add_least_state_function(
                [
                    *lines,
                    *self.call_next_factor_lines(),
                    *self.try_all_permutations_lines(table.text, "0"),
                ]
            )

    # ------------------------------------------------------------------------------ a sort
    def write_sorting_by_signature(
        self, sort: ElementSort, blocks: tuple[tuple[int, ...], ...]
    ) -> None:
        """Write a level that sorts elements by their signatures."""
        size = self.layout.codec.sort_size(sort)
        f = FunctionWriter(self.program, self.layout)
        signer = SignatureWriter(f, sort, self.later)
        neighbours = [(x, y) for b in blocks for x, y in itertools.pairwise(b)]
        exchanges = {(x, y): self.transposition(sort, size, x, y) for x, y in neighbours}
        for x in sorted({x for b in blocks for x in b}):
            name = signer.write_signature(self.layout, self.names, x)
            f.add_line(f"g{x} = {name.text}")
        if len(neighbours) > MOST_TIED:
            self.add_permutation_function(list(exchanges.values()))
            self.add_least_state_function(
                [
                    *self.load_state_lines(),
                    *_render_unindented(f.lines),
                    *self.sorting_loop_lines(blocks),
                    *self.call_next_factor_lines(),
                ]
            )
            return
        for block in blocks:
            for end in range(len(block) - 1, 0, -1):
                for x, y in itertools.pairwise(block[: end + 1]):
                    with f.indented_block(f"if g{y} < g{x}:"):
                        self.write_permutation(f, exchanges[x, y])
                        f.add_line(f"g = g{x}")
                        f.add_line(f"g{x} = g{y}")
                        f.add_line(f"g{y} = g")
        f.add_line("tied = 0")
        f.add_line("open = 0")
        for k, (x, y) in enumerate(neighbours):
            with f.indented_block(f"if g{x} == g{y}:"):
                f.add_line(f"tied = tied | {1 << k}")
                with f.indented_block("if open == 0:"):
                    new = PermutationCodeWriter(f, self.symmetry, exchanges[x, y]).permute_state(
                        self.layout, self.names
                    )
                    same = t.conjunction(map(t.equal, new, self.names))
                    f.add_line(f"open = {t.to_source(t.negation(same))}")
        for k, word in enumerate(self.names):
            f.add_line(f"sto(tmp, {self.next + k}, {word.text})")
        self.add_permutation_function([exchanges[pair] for pair in neighbours])
        lines = [
            *self.load_state_lines(),
            *_render_unindented(f.lines),
            *self.call_next_factor_lines(),
        ]
        starts, steps = self.swap_sequence_tables_for_ties(blocks, len(neighbours))
        where = self.program.intern_table(starts)
        table = self.program.intern_table(steps)
        lines.append("if open:")
        lines += [
            "    " + x for x in self.try_all_permutations_lines(table.text, f"{where.text}[tied]")
        ]
        self.add_least_state_function(lines)

    def sorting_loop_lines(self, blocks: tuple[tuple[int, ...], ...]) -> list[str]:
        """Return a loop that sorts many elements by swaps. Unrolled, its size would be
        quadratic."""
        lines = [f"sto(tmp, {self.next + k}, {x.text})" for k, x in enumerate(self.names)]
        move = 0
        for block in blocks:
            at = self.program.allocate_scratch(len(block))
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

    def transposition(self, sort: ElementSort, size: int, x: int, y: int) -> Permutation:
        """Return the permutation that swaps two elements."""
        to = list(range(size))
        to[x], to[y] = y, x
        permutation = self.symmetry.try_extend_to_symmetry({sort.name: to})
        assert permutation is not None
        return permutation

    def write_permutation(self, f: FunctionWriter, permutation: Permutation) -> None:
        """Write code that permutes the state in the word locals."""
        new = PermutationCodeWriter(f, self.symmetry, permutation).permute_state(
            self.layout, self.names
        )
        changed = [
            (w, f.assign_to_local(x)) for w, x in zip(self.names, new, strict=True) if w != x
        ]
        for word, x in changed:
            f.add_line(f"{word.text} = {x.text}")

    def swap_sequence_tables_for_ties(
        self, blocks: tuple[tuple[int, ...], ...], pairs: int
    ) -> tuple[tuple[int, ...], tuple[int, ...]]:
        """Return two tables: for each set of tied neighbours, where its sequence of swaps begins;
        and the sequences, each of which visits all orders and ends with -1."""
        most = _permutation_limit_for_ties(pairs)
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
            steps += itertools.islice(swaps_through_all_block_permutations(groups), most - 1)
            steps.append(-1)
        return tuple(starts), tuple(steps)

    # --------------------------------------------------------------------------- functions
    def load_state_lines(self) -> list[str]:
        return [f"{w.text} = ld(tmp, {self.start + k})" for k, w in enumerate(self.names)]

    def call_next_factor_lines(self) -> list[str]:
        """Return the lines that pass the state at ``next`` to the following level."""
        if self.following is None:
            return [f"r = {self.next}"]
        return [f"r = least_{self.number + 1}(tmp)"]

    def add_permutation_function(self, permutations: Sequence[Permutation]) -> None:
        """Add ``move_k(tmp, at, number)``, which applies one of the permutations to a state in
        memory."""
        lines = [f"def move_{self.number}(tmp, at, number):"]
        for i, p in enumerate(permutations):
            f = FunctionWriter(self.program, self.layout)
            for k, w in enumerate(self.names):
                f.add_line(f"{w.text} = ld(tmp, at + {k})")
            new = PermutationCodeWriter(f, self.symmetry, p).permute_state(self.layout, self.names)
            changed = [(k, f.assign_to_local(x)) for k, x in enumerate(new) if x != self.names[k]]
            for k, x in changed:
                f.add_line(f"sto(tmp, at + {k}, {x.text})")
            f.add_line("return 0")
            lines.append(f"    if number == {i}:")
            lines += render_lines(f.lines, 2)
        self.add_function(f"move_{self.number}", [*lines, "    return 0"])

    def try_all_permutations_lines(self, table: str, start: str) -> list[str]:
        """Return lines that try every order in a table of swaps, and leave the least state at
        ``best``."""
        words = range(self.words)
        walk, best = (
            self.program.allocate_scratch(self.words),
            self.program.allocate_scratch(self.words),
        )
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

    def add_least_state_function(self, lines: list[str]) -> None:
        name = f"least_{self.number}"
        self.add_function(name, [f"def {name}(tmp):", *("    " + x for x in lines), "    return r"])

    def add_function(self, name: str, lines: list[str]) -> None:
        self.program.functions.append(GeneratedFunction(name, "\n".join(lines)))


def _render_unindented(lines: Any) -> list[str]:
    """Render nested lines, with no indentation for the outermost ones."""
    return [x[4:] for x in render_lines(lines)]
