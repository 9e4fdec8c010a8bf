"""A replacement that would change the TLA+ definition of a built-in operator is refused."""

import re

import pytest

from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.tla.evaluate.built_in_modules import MODULES
from ballotproof.model_check.tla.evaluate.community.dependencies import DIRECT_USES
from benchmarks.oracles.tlc_oracle import our_answer

from ..native.tla.test_native import put

HEAD = """EXTENDS Integers, Sequences, SequencesExt, Functions, Graphs, CSV
VARIABLE x
Init == x = 0
Next == x' = x
G == [node |-> {0}, edge |-> {}]
Empty(a) == {}
One(a) == 1
No(a, b) == FALSE
Yes(a, b, c) == TRUE
"""


def answer(folder, formula, replacements=""):
    constants = replacements and f"CONSTANTS {replacements}"
    module = put(
        folder, f"{HEAD}Inv == {formula}", f"INIT Init NEXT Next INVARIANT Inv {constants}"
    )
    return our_answer(module, Engine.AUTO)


@pytest.mark.parametrize(
    ("formula", "replacements", "advice"),
    [
        ("AreConnectedIn(x, x, G)", "SimplePath <- Empty", "AreConnectedIn"),
        ("IsTreeWithRoot(G, x)", "SimplePath <- Empty", "IsTreeWithRoot"),
        ("IsStrictPrefix(<<>>, <<x>>)", "IsPrefix <- No", "IsStrictPrefix"),
        ("Last(<<x, 5>>) = 5", "Len <- [SequencesExt]One", "Last"),
    ],
)
def test_a_user_of_a_replaced_operator_is_refused(formula, replacements, advice, tmp_path):
    assert f"is replaced, and {advice} is" in answer(tmp_path, formula, replacements).detail


@pytest.mark.parametrize(
    ("formula", "replacements"),
    [
        ("SimplePath(G) = {} /\\ IsDirectedGraph(G)", "SimplePath <- Empty"),
        ("AreConnectedIn(x, 7, G)", "SimplePath <- Empty AreConnectedIn <- Yes"),
    ],
)
def test_other_operators_are_accepted(formula, replacements, tmp_path):
    assert answer(tmp_path, formula, replacements).verdict == "holds"


def test_the_table_names_only_built_in_operators():
    assert set(re.findall(r"[^\s(),]+", DIRECT_USES)) <= set().union(*MODULES.values())


def test_a_byte_order_mark_alone_is_a_csv_record(tmp_path):
    (file := tmp_path / "table.csv").write_bytes(b"\xef\xbb\xbf")
    assert answer(tmp_path, f'CSVRecords("{file}") = 1').verdict == "holds"
