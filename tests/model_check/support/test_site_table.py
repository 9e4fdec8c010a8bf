"""The table of ``compare --sites``, as people save it."""

import pytest

from ballotproof.model_check.support.site_table import Sites, read_sites
from ballotproof.spec.lang.errors import UsageError

DELAYS = {("A", "A"): 0.25, ("A", "B"): 31, ("B", "A"): 31, ("B", "B"): 0}


def read(text, folder, encoding="utf-8"):
    (folder / "sites.csv").write_bytes(text.encode(encoding))
    return read_sites(folder / "sites.csv")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize(
    "text",
    [
        "round trip (ms),A,B\nA,0.5,62\nB,62,0\n",
        "RTT,B,A\r\n a , ６２ ms,5E-01\r\nB,-,\r\n,,\r\n",
        "Delays, May 2026\n\n;One-way delay in ms;A;B;\n;A;0,25;;\n;B;31;;\n",
        'one way\tA\tB\n"A"\t.25\nB\t31\n',
    ],
)
def test_each_form_gives_the_same_delays(text, encoding, tmp_path):
    assert read(text, tmp_path, encoding) == Sites(["A", "B"], ["A", "B"], DELAYS)


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("", ":1: no first cell says"),
        ("site,A,B\nA,0,1\nB,1,0", ":1: no first cell says"),
        ("rtt (s),A,B\nA,0,1\nB,1,0", ":1: no first cell says"),
        ("rtt,A,a\nA,0,1", ":1: two columns"),
        ("rtt,A,B\nA,0,1", ":1: B has a column, but no row"),
        ("rtt,A,B\nA,0,1\n\nC,1,0", ":4: `C` names no further site of row 1; begin it with B"),
        ("rtt,A,B\nA,0,1\nB,1,0\nA,0,2", ":4: `A` names no further site of row 1; delete it"),
        ("rtt,A,B\nA,0,\nB,,0", ":2: the delay from A to B is missing"),
        ("rtt,A,B\nA,0,1\nB,0,0", ":3: the delay from B to A is 0"),
        ("rtt,A,B\nA,0,1,5\nB,1,0", ":2: `5` has no site above it"),
        ("rtt,A,B,C\nA,0,1,2\nB,0,3\nC,0", ":4: this row is too short"),
        *((f"rtt;A;B\nA;0;{x}\nB;1;0", f":2: `{x}` is no delay") for x in ("-1", "nan", "1,234")),
        ("rtt,nodes,A\nA,two,1", ":2: `two` is no number of nodes"),
        ("rtt,nodes,A\nA,10,1", ":1: a cluster needs 2 to 9 nodes"),
    ],
)
def test_a_bad_table_gets_its_row_and_a_remedy(text, said, tmp_path):
    with pytest.raises(UsageError) as refusal:
        read(text, tmp_path)
    assert f"sites.csv{said}" in str(refusal.value)
