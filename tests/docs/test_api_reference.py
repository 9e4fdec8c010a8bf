"""The generated API reference has a signature and a description for every public name."""

import inspect
import re
import sys

import pytest

import ballotproof

from .pages import DOCS

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from api_reference import list_entries, render_docstring

PAGES = sorted((DOCS / "reference" / "api").glob("*.md"))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_every_public_name_is_described(page):
    (module,) = re.findall(r"\{api\} (\S+)", page.read_text(encoding="utf-8"))
    described = {x.name for x in list_entries(module) if x.doc and x.name in x.signature}
    assert set(sys.modules[module].__all__) - described == set()


def test_a_signature_has_every_parameter():
    entries = {x.name: x for x in list_entries("ballotproof")}
    for name in ("check", "prove", "Model", "Proof", "Ranking", "Recorder"):
        parameters = set(inspect.signature(getattr(ballotproof, name)).parameters) - {"span"}
        assert parameters <= set(re.findall(r"(\w+):", entries[name].render())), name


def test_examples_become_code():
    doc = "See :func:`.check`::\n\n    a\n\n    b\n\n>>> 1\n1"
    assert (
        render_docstring(doc) == "See `check`:\n\n```text\na\n\nb\n```\n\n```pycon\n>>> 1\n1\n```"
    )
