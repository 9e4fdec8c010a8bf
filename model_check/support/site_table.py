"""Read the table of ``compare --sites``: the delays between sites, as a matrix in a CSV file."""

from __future__ import annotations

import csv
import re
import unicodedata
from io import StringIO
from itertools import product, zip_longest
from pathlib import Path
from typing import NamedTuple

from ...spec.lang.errors import UsageError
from .text_files import read_text

__all__ = ["Sites", "read_sites"]

CORNER = re.compile(
    r"(?:(?P<both>round[\W_]?trips?|rtts?)|one[\W_]?way)"
    r"(?:[\W_]|delays?|times?|latency|latencies|in|ms|milliseconds)*",
    re.IGNORECASE,
)
"""The first cell. Measurements are usually round trips, and a guess would be wrong by half."""
DELAY = re.compile(
    r"(\d{1,4}(?:\.\d+|,\d\d?)?(?:e(?:-\d\d?|\+?0?[0-2]))?|\.\d+) ?(?:ms)?", re.IGNORECASE
)
"""``1,234`` is refused, since it has two meanings."""
MOST_NODES = 9
"""The simulator tries every set of nodes that may be down."""


class Sites(NamedTuple):
    """``of_nodes`` has the site of each node, and ``one_way_ms`` the delay for each ordered pair of
    sites. That of a site with itself lies between two of its machines."""

    names: list[str]
    of_nodes: list[str]
    one_way_ms: dict[tuple[str, str], float]


def read_sites(path: Path) -> Sites:
    """An empty cell has the delay of the opposite direction, or 0 within a site.

    **Errors** UsageError, with the row and a remedy.
    """
    (first, header), *rows = _read_rows(path)
    start = next(i for i, x in enumerate(header) if x)
    share = 0.5 if (corner := CORNER.fullmatch(header[start])) and corner["both"] else 1
    columns = [x.casefold() for x in header[start + 1 :]]
    names = {x.casefold(): x for x in header[start + 1 :] if x.casefold() not in ("", "nodes")}
    if twice := [x for x in filter(None, columns) if columns.count(x) > 1]:
        raise UsageError(f"{path}:{first}: two columns have the name {twice[0]}; delete one")
    counts, given, places = dict[str, int](), dict[tuple[str, str], float](), dict[str, str]()
    for number, row in rows:
        at, (name, *cells) = f"{path}:{number}", row[start:] or [""]
        if (site := names.get(name.casefold())) is None or site in counts:
            left = " or ".join(x for x in names.values() if x not in counts)
            remedy = f"begin it with {left}, or delete it" if left else "delete it"
            raise UsageError(f"{at}: `{name}` names no further site of row {first}; {remedy}")
        counts[site], places[site] = 1, at
        ends_at_diagonal = len(cells) - columns.index(site.casefold()) in (0, 1)
        if any(cells) and any(columns[len(cells) :]) and not ends_at_diagonal:
            raise UsageError(f"{at}: this row is too short; give every row commas for empty cells")
        for column, cell in zip_longest(columns, cells, fillvalue=""):
            if cell in ("", "-", "\N{EN DASH}", "\N{EM DASH}"):
                continue
            if not column:
                raise UsageError(f"{at}: `{cell}` has no site above it in row {first}; delete it")
            if column == "nodes":
                if not re.fullmatch(r"\d{1,3}(\.0+)?", cell):
                    raise UsageError(f"{at}: `{cell}` is no number of nodes; write one such as 2")
                counts[site] = int(float(cell))
            elif delay := DELAY.fullmatch(cell):
                given[site, names[column]] = share * float(delay[1].replace(",", "."))
            else:
                raise UsageError(
                    f"{at}: `{cell}` is no delay from {site} to {names[column]}; "
                    "write milliseconds below 10000, such as 62 or 0.5, or delete that column"
                )
    if missing := [x for x in names.values() if x not in counts]:
        raise UsageError(f"{path}:{first}: {missing[0]} has a column, but no row; add its row")
    for a, b in product(counts, repeat=2):
        if a != b and (a, b) not in given and (b, a) not in given:
            raise UsageError(f"{places[a]}: the delay from {a} to {b} is missing; fill it in")
        if not given.setdefault((a, b), back := given.get((b, a), 0)) and back:
            raise UsageError(
                f"{places[a]}: the delay from {a} to {b} is 0, unlike that of the way back; "
                "leave the cell empty if they are the same"
            )
    if not 2 <= (total := sum(counts.values())) <= MOST_NODES:
        raise UsageError(
            f"{path}:{first}: a cluster needs 2 to {MOST_NODES} nodes, and this one has {total}; "
            "add a column `nodes` with the number at each site, or 0 for one with only clients"
        )
    return Sites([*counts], [x for x, count in counts.items() for _ in range(count)], given)


def _read_rows(path: Path) -> list[tuple[int, list[str]]]:
    """Return the numbers and cells of the rows that are not empty, from the header on."""
    text = unicodedata.normalize("NFKC", read_text(path))
    for delimiter in ",;\t":
        reader = csv.reader(StringIO(text), delimiter=delimiter, skipinitialspace=True)
        try:
            rows = [(reader.line_num, [" ".join(x.split()) for x in row]) for row in reader]
        except csv.Error as error:
            raise UsageError(f"{path}:{reader.line_num}: {error}; save it as CSV") from None
        rows = [(number, row) for number, row in rows if any(row)]
        for i, (_, row) in enumerate(rows):
            corner, *sites = filter(None, row)
            if sites and CORNER.fullmatch(corner):
                return rows[i:]
    raise UsageError(
        f"{path}:1: no first cell says if the delays are round trips or one-way, in ms; begin with "
        "a row such as `round trip (ms),Virginia,Ohio,Tokyo` or `one-way (ms),Virginia,Ohio,Tokyo`"
    )
