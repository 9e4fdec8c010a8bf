"""The dependency graph of a proof's lemmas, and its rendering as text, DOT and SVG.

An edge leads from a lemma to a property if some proof obligation of the property was proved with
that lemma. It is labelled with the actions of those obligations. A cycle is not a circular
argument, because an edge relates the pre-state of a step to its post-state. The lemmas that the
solver used are not always a minimal set; :mod:`.lemma_minimisation` computes one.

**Order** Properties are sorted topologically. Within a cycle, the first in the source comes first,
and edges back to it are drawn dashed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from html import escape

import msgspec

from ..support.json_text import encode_json
from .obligations.names import ObligationKey, unprimed
from .obligations.proof_obligations import VerificationConditions

__all__ = ["DEFINED", "LemmaGraph", "render_dot", "render_svg", "render_text"]

DEFINED = "defined"
"""The node that stands for the definedness obligations."""


class LemmaGraph(msgspec.Struct, frozen=True, kw_only=True, dict=True):
    """The lemmas used by each obligation of one proof.

    ``claims`` lists the lemmas in source order, then the protocol's properties. ``conditions`` has
    only the obligations that use an invariant other than their own; for an implied invariant it has
    only the implication.
    """

    proof: str
    goals: tuple[str, ...]
    claims: tuple[str, ...]
    conditions: dict[str, tuple[str, ...]]

    @classmethod
    def from_lemmas_used_by_obligations(
        cls,
        proof: str,
        conditions: VerificationConditions,
        lemmas: Mapping[str, Iterable[str] | None],
    ) -> LemmaGraph:
        """Build the graph from each obligation's lemmas, primed or not; None means unproved."""
        made: dict[str, tuple[str, ...]] = {}
        for name, found in lemmas.items():
            claim = ObligationKey.parse(name).claim
            implication = str(ObligationKey.of_implication(claim))
            if implication in lemmas and name != implication:
                continue
            used = dict.fromkeys(unprimed(x) for x in found or ())
            others = [x for x in conditions.invariant_order_indices if x in used and x != claim]
            if others:
                made[name] = tuple(others)
        steps = [p.name for p in conditions.steps]
        every = [*conditions.invariant_order_indices, *steps]
        claims = [x for x in every if x not in conditions.goals]
        claims += [x for x in conditions.goals if x in every]
        if any(ObligationKey.parse(name).claim == conditions.definedness_label for name in made):
            claims.append(conditions.definedness_label)
        return cls(proof=proof, goals=conditions.goals, claims=tuple(claims), conditions=made)

    @cached_property
    def edges(self) -> dict[tuple[str, str], tuple[str, ...]]:
        """For each pair of lemma and property, in source order, the actions whose obligations use
        the lemma."""
        made: dict[tuple[str, str], list[str]] = {}
        for name, lemmas in self.conditions.items():
            subject, claim = ObligationKey.parse(name)
            for lemma in lemmas:
                made.setdefault((lemma, claim), []).append(subject)
        place = {x: i for i, x in enumerate(self.claims)}
        order = sorted(made, key=lambda a: (place[a[1]], place[a[0]]))
        return {arrow: tuple(made[arrow]) for arrow in order}

    @cached_property
    def topological_order(self) -> dict[str, int]:
        """The position of each property. The next is always the first in the source that depends
        only on properties in its own strongly connected component."""
        left = dict.fromkeys(self.claims)
        made: dict[str, int] = {}
        while left:
            beyond = self._transitive_closure(left)
            first = next(x for x in left if all(y in beyond[x] for y in left if x in beyond[y]))
            made[first] = len(made)
            del left[first]
        return made

    def _transitive_closure(self, among: Iterable[str]) -> dict[str, set[str]]:
        """Return the nodes reachable from each node, within the subgraph of ``among``."""
        next_: dict[str, list[str]] = {x: [] for x in among}
        for lemma, claim in self.edges:
            if lemma in next_ and claim in next_:
                next_[lemma].append(claim)
        made: dict[str, set[str]] = {}
        for x, near in next_.items():
            found: set[str] = set()
            work = list(near)
            while work:
                y = work.pop()
                if y not in found:
                    found.add(y)
                    work += next_[y]
            made[x] = found
        return made

    def is_forward_edge(self, lemma: str, claim: str) -> bool:
        """Return whether an edge agrees with the topological order."""
        return self.topological_order[lemma] < self.topological_order[claim]

    def assign_drawing_layers(self) -> list[list[str]]:
        """Assign the properties to layers for drawing (Sugiyama's method).

        A property goes in the layer after the last of its earlier lemmas. One without lemmas goes
        in the layer before its first user. Each layer is then ordered to reduce edge crossings.
        """
        depth = dict.fromkeys(self.topological_order, 0)
        forward = (arrow for arrow in self.edges if self.is_forward_edge(*arrow))
        arrows = sorted(forward, key=lambda a: self.topological_order[a[1]])
        for lemma, claim in arrows:
            depth[claim] = max(depth[claim], depth[lemma] + 1)
        first: dict[str, int] = {}
        for lemma, claim in arrows:
            first[lemma] = min(first.get(lemma, depth[claim]), depth[claim])
        for lemma in first.keys() - {claim for _, claim in arrows}:
            depth[lemma] = first[lemma] - 1
        layers: list[list[str]] = [[] for _ in range(max(depth.values(), default=0) + 1)]
        for claim in self.topological_order:
            layers[depth[claim]].append(claim)
        return _reduce_crossings(layers, arrows)


SWEEPS = 8


def _reduce_crossings(layers: list[list[str]], arrows: list[tuple[str, str]]) -> list[list[str]]:
    """Order each layer by the barycentre heuristic, sweeping forwards and backwards in turn."""
    near: dict[str, list[str]] = {x: [] for layer in layers for x in layer}
    for lemma, claim in arrows:
        near[lemma].append(claim)
        near[claim].append(lemma)
    for sweep in range(SWEEPS):
        height = {x: (i + 0.5) / len(layer) for layer in layers for i, x in enumerate(layer)}
        order = range(len(layers)) if sweep % 2 == 0 else reversed(range(len(layers)))
        for i in order:
            mean = {
                x: sum(height[y] for y in near[x]) / len(near[x]) if near[x] else height[x]
                for x in layers[i]
            }
            layers[i] = sorted(layers[i], key=lambda x: (mean[x], x))
            height.update({x: (j + 0.5) / len(layers[i]) for j, x in enumerate(layers[i])})
    return layers


# -------------------------------------------------------------------------------------- as text
def render_text(s: LemmaGraph) -> list[str]:
    """List each property with the lemmas that it depends on, and the actions that need them."""
    lines = [s.proof]
    arrows = s.edges
    for claim in s.topological_order:
        goal = " (claimed)" if claim in s.goals else ""
        lines.append(f"  {claim}{goal}")
        for (lemma, of), rows in arrows.items():
            if of == claim:
                circle = "" if s.is_forward_edge(lemma, claim) else ", which rests on it,"
                lines.append(f"    from {lemma}{circle} {_describe_actions(rows)}")
    return lines


def _describe_actions(rows: tuple[str, ...]) -> str:
    return "in any state" if rows == ("any state",) else f"for {', '.join(rows)}"


def render_dot(s: LemmaGraph) -> list[str]:
    """Render the graph for Graphviz, with an edge from each lemma to the properties that use it."""
    lines = [f'digraph "{s.proof}" {{', "  rankdir=LR;", "  node [shape=box];"]
    lines += [f"  {x}{' [style=bold]' if x in s.goals else ''};" for x in s.topological_order]
    for (lemma, claim), rows in s.edges.items():
        dashed = "" if s.is_forward_edge(lemma, claim) else ", style=dashed, constraint=false"
        lines.append(f'  {lemma} -> {claim} [tooltip="{", ".join(rows)}"{dashed}];')
    return [*lines, "}"]


# ----------------------------------------------------------------------------------- as a picture
CHARACTER, HEIGHT, GAP, LANE, MARGIN = 7.3, 24, 14, 36, 10
"""**Units** pixels: the width of a character, the height of a box, the gap between boxes, the space
between layers, and the margin of the picture."""
MAX_ROW_WIDTH = 900
"""A wider layer wraps to the next row, so that the picture fits a page."""


def render_svg(s: LemmaGraph) -> list[str]:
    """Draw the layers from top to bottom, with thick borders for the protocol's own properties.

    The tooltip of an edge lists its actions.
    """
    layers = s.assign_drawing_layers()
    box = _layout_boxes(layers)
    width = max((x + w for x, _, w in box.values()), default=0) + MARGIN
    height = max((y for _, y, _ in box.values()), default=0) + HEIGHT + MARGIN
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width:.0f} {height:.0f}" '
        f'width="{width:.0f}" role="img" font-family="monospace" font-size="12">',
        f"<title>{escape(s.proof)}: which lemma supports which</title>",
        '<defs><marker id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" '
        'markerHeight="6" orient="auto"><path d="M0 0L8 4L0 8z" fill="#888"/></marker></defs>',
    ]
    for (lemma, claim), rows in s.edges.items():
        dashed = "" if s.is_forward_edge(lemma, claim) else ' stroke-dasharray="4 3"'
        lines.append(
            f'<path d="{_svg_edge_path(box[lemma], box[claim])}" fill="none" stroke="#888"{dashed} '
            f'marker-end="url(#tip)"><title>{escape(f"{lemma} → {claim}")}: '
            f"{escape(', '.join(rows))}</title></path>"
        )
    for claim, (x, y, w) in box.items():
        thick = 2 if claim in s.goals else 0.8
        lines.append(
            f'<rect x="{x:.0f}" y="{y:.0f}" width="{w:.0f}" height="{HEIGHT}" rx="4" '
            f'fill="#fff" stroke="#447" stroke-width="{thick}"/>'
            f'<text x="{x + w / 2:.0f}" y="{y + 16:.0f}" text-anchor="middle" fill="#224">'
            f"{escape(claim)}</text>"
        )
    return [*lines, "</svg>"]


def _layout_boxes(layers: list[list[str]]) -> dict[str, tuple[float, float, float]]:
    """Return the left edge, top edge and width of each property's box."""

    def row_width(claims: list[str]) -> float:
        return sum(len(x) * CHARACTER + 12 + GAP for x in claims)

    rows: list[list[str]] = []
    for layer in layers:
        for i, claim in enumerate(layer):
            if i == 0 or row_width([*rows[-1], claim]) > MAX_ROW_WIDTH:
                rows.append([])
            rows[-1].append(claim)
    widest = max(map(row_width, rows), default=0)
    made: dict[str, tuple[float, float, float]] = {}
    for down, row in enumerate(rows):
        # Rows shift left and right in turn, so that long edges do not hide behind the boxes.
        left = MARGIN + (widest - row_width(row)) * (0.5, 0.15, 0.85)[down % 3]
        for i, claim in enumerate(row):
            made[claim] = (
                left + row_width(row[:i]),
                MARGIN + down * (HEIGHT + LANE),
                row_width([claim]) - GAP,
            )
    return made


def _svg_edge_path(start: tuple[float, float, float], end: tuple[float, float, float]) -> str:
    """Return the SVG path from the bottom of one box to the top of another; a back edge runs from
    top to bottom."""
    x, y, w = start
    u, v, z = end
    x, u = x + w / 2, u + z / 2
    y, leaves = (y + HEIGHT, 2 * GAP) if y <= v else (y, -2 * GAP)
    v, comes = (v, -2 * GAP) if y < v else (v + HEIGHT, 2 * GAP)
    return f"M{x:.0f} {y:.0f}C{x:.0f} {y + leaves:.0f} {u:.0f} {v + comes:.0f} {u:.0f} {v:.0f}"


# -------------------------------------------------------------------------------------- in files
def render_by_file_suffix(found: Iterable[LemmaGraph], suffix: str) -> Iterator[str]:
    """Yield the lines of a file with this suffix: ``.json`` or a key of :data:`RENDERERS`. An SVG
    file holds one proof."""
    found = list(found)
    if suffix == ".json":
        yield msgspec.json.format(encode_json(found), indent=1).decode()
        return
    for s in found:
        yield from RENDERERS[suffix](s)


def decode_graphs_from_json(made: bytes) -> list[LemmaGraph]:
    """Decode the graphs of a JSON file. **Errors** msgspec.MsgspecError."""
    return msgspec.json.decode(made, type=list[LemmaGraph])


RENDERERS = {".txt": render_text, ".dot": render_dot, ".svg": render_svg}
"""The renderer for each file suffix other than ``.json``, which stores the whole graph."""
