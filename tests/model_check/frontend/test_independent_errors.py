"""One run reports the errors that do not follow from each other, and unsafe aliases are refused."""

from __future__ import annotations

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ...agree.two_engines import loaded
from .idioms import Idiom

ROWS = Idiom(
    fields="rows: list[list[int]]\nd: dict[int, list[int]]",
    init="self.rows = [[1]]\nself.d = {1: [1]}",
)


@pytest.mark.parametrize(
    ("step", "codes"),
    [
        ("print(1)\nx = [0]\nself.rows.append(x)\nx.append(1)", {"BP304", "BP227"}),
        ("print([x for x in self.log])\nfor x in self.log:\n    k = x**x", {"BP304", "BP309"}),
        ("for row in self.rows:\n    row.append(1)\n    self.rows.append([])", {"BP301"}),
        ("for row in self.d.values():\n    row.append(1)\n    self.d[2] = []", {"BP301"}),
        ("for row in self.d.values():\n    row.append(len(self.d[1]))", {"BP208"}),
        ("d = self.d\nfor k in {1, 2}:\n    d[k] = [len(d)]", {"BP208"}),
        ("x = self.d.get(1)\nself.d[1] = []\nif x:\n    x.append(1)", {"BP228"}),
        ("x = self.d[1]\nself.d.pop(1).append(2)\nself.n = len(x)", {"BP229"}),
        ("x = self.d[1] if self.n else []\nself.d[1].extend(k for k in x)", {"BP227"}),
    ],
)
def test_the_errors_of_one_run(step: str, codes: set[str]) -> None:
    with loaded(ROWS._replace(step=step).text) as (model,), pytest.raises(SpecError) as raised:
        read(model.protocol, model)
    assert {x.code for x in raised.value.each} == codes


def test_a_refinement_gets_no_error_that_follows_from_an_earlier_one() -> None:
    top = "class A(Protocol):\n    k: int\n    def init(self) -> None: self.k = 0\n"
    top += "    @action\n    def keep(self) -> None: self.k = self.k"
    methods = "@refines(A)\ndef abstract(self) -> A:\n    return A(k=self.odd)"
    text = Idiom(top=top, fields="odd: complex", methods=methods).text
    with loaded(text) as (model,), pytest.raises(SpecError) as raised:
        read(model.protocol, model)
    assert [x.code for x in raised.value.each] == ["BP105"]
