"""The figure of a counterexample, and the pseudocode of a variant, for a paper."""

import re
import shutil
import subprocess
from xml.etree import ElementTree

import pytest

from ballotproof.model_check.answers.paper_figure import (
    CALL_TINT,
    COLUMN,
    FAINT,
    LEASE_TINTS,
    MARK,
    Figure,
    Label,
    render_figure_as_svg,
    render_figure_as_tikz,
)
from ballotproof.model_check.support.latex_symbols import typeset_text

from ...docs.command import run_here
from ...docs.pages import ROOT

BUG = "broken.node_raft_no_up_to_date_check/3-servers-2-terms"
ODD = Figure(400, 20, [Label(0, 4, "\\end{x} 100% & $a_b^c ~#<ü>")])


def typeset(text, folder):
    if shutil.which("pdflatex") is None:
        pytest.skip("pdflatex is not installed")
    (folder / "paper.tex").write_text(text, "utf-8")
    command = ["pdflatex", "-draftmode", "-halt-on-error", "-no-shell-escape", "paper.tex"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if "tikz.sty' not found" in done.stdout:
        pytest.skip("TikZ is not installed")
    assert done.returncode == 0, done.stdout
    return done.stdout


@pytest.mark.slow
def test_the_svg_has_the_logs_and_the_changed_method(tmp_path):
    assert run_here(["check", BUG, "--figure", "run.svg"], tmp_path)[0] == 0
    root = ElementTree.parse(tmp_path / "run.svg").getroot()
    texts = [x.text for x in root if x.text]
    assert float(root.get("width").removesuffix("pt")) <= COLUMN
    assert {"1 c1", "2 c1", "current term", "log"} <= {*texts}
    assert "request vote (term 2)" in " ".join(texts)
    assert "departs from Raft: is up to date" in " ".join(texts)


@pytest.mark.slow
def test_the_tikz_compiles_and_fits_a_column(tmp_path):
    assert run_here(["check", BUG, "--figure", "run.tex"], tmp_path)[0] == 0
    (tmp_path / "odd.tex").write_text(render_figure_as_tikz(ODD), "utf-8")
    measure = r"\sbox0{\input{%s}\unskip}\typeout{WIDTH \the\wd0}"
    body = measure % "run" + measure % "odd"
    text = r"\documentclass{article}\usepackage{tikz}\begin{document}%s\end{document}"
    widths = re.findall(r"WIDTH ([\d.]+)pt", typeset(text % body, tmp_path))
    assert [0 < float(x) <= COLUMN for x in widths] == [True, True]


TRUSTING = """from ballotproof.spec.nodes.multi_paxos import Accept, Ballot, Id, MultiPaxos

class Trusting(MultiPaxos):
    trusted: int = 0

    def may_join(self, ballot: Ballot) -> bool:
        return True

    def on_accept(self, sender: Id, m: Accept) -> None:
        self.trusted = m.slot
        super().on_accept(sender, m)
"""


def test_a_paxos_variant_has_its_slots_its_field_and_its_messages(tmp_path):
    (tmp_path / "trusting.py").write_text(TRUSTING, "utf-8")
    words = ["check", "trusting.py/3-nodes-2-ballots", "--no-grow", "--figure", "run.svg"]
    assert run_here(words, tmp_path)[0] == 12
    texts = [x.text for x in ElementTree.parse(tmp_path / "run.svg").getroot() if x.text]
    assert {"accepted", "trusted"} <= {*texts}
    assert len({x[-2:] for x in texts if re.fullmatch(r"\d\.n\d c\d", x)}) == 2
    assert any(re.match(r"accept \(ballot \d\.n\d, slot 1, command c\d\)", x) for x in texts)


def test_a_users_text_stays_text_in_svg():
    assert ElementTree.fromstring(render_figure_as_svg(ODD))[1].text == ODD.shapes[0].text


@pytest.mark.parametrize(
    ("target", "file", "advice"), [(BUG, "run.png", ".svg"), ("examples.lease", "a.svg", "--html")]
)
def test_an_unfit_figure_is_refused_before_the_search(target, file, advice, tmp_path):
    code, said = run_here(["check", target, "--figure", file], tmp_path)
    assert (code, advice in said, "violated" in said) == (64, True, False)


def test_latin_letters_are_typeset_as_they_are(tmp_path):
    names = "Tromsø Gießen Kraków\N{EN DASH}Poznań Łódź"
    assert typeset_text(names) == names
    letters = " ".join(typeset_text(chr(x)) for x in range(0xA1, 0x250))
    typeset(
        rf"\documentclass{{article}}\begin{{document}}{names} {letters}\end{{document}}", tmp_path
    )


@pytest.mark.slow
@pytest.mark.parametrize("target", [BUG, "nodes.paxos", "nodes.lease", "nodes.abd"])
def test_the_latex_of_node_code_has_its_methods_and_no_cluster_model(target, tmp_path):
    assert run_here(["export", target, "--to", "latex"], tmp_path)[0] == 0
    (text,) = (x.read_text("utf-8") for x in tmp_path.glob("*.tex"))
    assert r"\begin{specdef}{\textit{on\_message}(\textit{sender}" in text
    assert not re.search(r"create\\_nodes|inbox|\\_enter|\\_crash", text)
    if target == BUG:
        changed, _, inherited = text.partition("inherits from Raft")
        assert r"{\textit{is\_up\_to\_date}(m)}" in changed
        assert r"\textit{voted\_for} \gets \textit{sender}" in inherited
    typeset(text, tmp_path)


def test_tikz_has_symbols_for_signs_and_greek_letters():
    text = render_figure_as_tikz(Figure(40, 20, [Label(0, 4, "τ ⊥ □")]))
    assert r"{\(\tau\) \(\bot\) \(\Box\)};" in text
    assert text.startswith(r"% Needs \usepackage{tikz,amssymb}.")


GREEK = """
from ballotproof import Cluster, Durable, Model, Node, Sort

class Id(Sort): ...

class Peer(Node[Id, bool]):
    τ: Durable[int] = 0
    log: Durable[tuple[str, ...]] = ()

    def on_request(self, request: bool) -> None:
        λ = 1
        self.τ = λ
        self.log = ("⊥",)

class Peers(Cluster[Peer]): ...

MODELS = [Model(name="two", protocol=Peers, sizes={Id: 2})]
"""


def test_the_latex_of_node_code_has_symbols_for_signs_and_greek_letters(tmp_path):
    (tmp_path / "greek.py").write_text(GREEK, "utf-8")
    assert run_here(["export", "greek.py", "--to", "latex"], tmp_path)[0] == 0
    (text,) = (x.read_text("utf-8") for x in tmp_path.glob("*.tex"))
    assert text.isascii()
    assert all(x in text for x in (r"\tau", r"\lambda", r"\bot"))


RIVALS = """
from ballotproof import Model
from ballotproof.spec.nodes.raft import Command, Id, Raft

class Alone(Raft):
    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        return True

MODELS = [Model(name="m", protocol=Alone, sizes={Id: 2, Command: 2},
                constants={"max_term": 1, "max_log": 1}, properties=["state_machine_safety"])]
"""


def test_a_figure_shows_both_leaders_and_their_conflicting_entries(tmp_path):
    (tmp_path / "rivals.py").write_text(RIVALS, "utf-8")
    assert run_here(["check", "rivals.py", "--no-grow", "--figure", "run.svg"], tmp_path)[0] == 12
    shapes = ElementTree.parse(tmp_path / "run.svg").getroot()
    (a, b), (c, d) = list_bars(shapes, FAINT)
    assert max(a, c) < min(b, d)
    assert len({x.get("fill") for x in shapes if x.get("stroke") == f"#{MARK}"}) == 2


def list_bars(shapes, tint):
    """Return the top and the bottom of each bar of a colour, without that of the legend."""
    corners = (x.get("points").split() for x in shapes if x.get("fill") == f"#{tint}")
    return [[float(y.partition(",")[2]) for y in x[1:3]] for x in corners][:-1]


def test_a_stale_read_lies_under_its_lease_and_after_the_write(tmp_path):
    model = ROOT / "spec/broken/features/lease_reads_forgotten_promise.py" / "2-servers-2-calls"
    instance = "--size Id=3 --const max_term=2 --const max_log=2 --const max_calls=3"
    instance += " --const ticks_ms=300,500 --const max_time_ms=800"
    steps = "aSbScSaW.300cTa5c6cRc8a9b9aW.500c11cTb14.1c15bXaTb18a19aR.1b21a22cR"
    words = ["check", str(model), *instance.split(), "--run", steps, "--figure", "run.svg"]
    assert run_here(words, tmp_path)[0] == 12
    shapes = ElementTree.parse(tmp_path / "run.svg").getroot()
    texts = {x.text for x in shapes if x.text}
    assert {"a client asks s3: read", "grant (term 1)", "s3 replies none", "has lease"} <= texts
    assert not any(re.search(r"_|=|None|\w\(", x) for x in texts)
    write, read = list_bars(shapes, CALL_TINT)
    (promise,), (lease,) = (list_bars(shapes, x) for x in LEASE_TINTS[:2])
    assert promise[0] < lease[0] < promise[1] < write[0] < write[1] < read[0] < read[1] < lease[1]
