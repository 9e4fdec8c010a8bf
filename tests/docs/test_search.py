"""The site's search finds a right page for the terms of the field."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from .pages import DOCS

SEARCH_PAGE = DOCS / "_build" / "html" / "search.html"
FIRST_FIVE = """query => {
  const results = Search._performSearch(...Search._parseQuery(query)).reverse();
  return [...new Set(results.map(([page]) => page))].slice(0, 5);
}"""


@pytest.mark.skipif(not SEARCH_PAGE.exists(), reason="`make docs` builds the search index")
def test_a_right_page_is_among_the_first_five_results(tab):
    lines = Path(__file__).with_name("search_terms.txt").read_text(encoding="utf-8").splitlines()
    tab.goto(SEARCH_PAGE.as_uri())
    tab.wait_for_function("Search.hasIndex()")
    missed = {}
    for query, right in (line.split(" = ") for line in lines if not line.startswith("#")):
        found = tab.evaluate(FIRST_FIVE, query)
        if not any(re.search(right, page) for page in found):
            missed[query] = found
    for query in ("Raft", "Paxos"):
        found = tab.evaluate(FIRST_FIVE, query)
        assert {page.split("/")[0] for page in found[:4]} == {"tutorial", "book"}
    assert not missed, "\n".join(f"{query}: {found}" for query, found in missed.items())
