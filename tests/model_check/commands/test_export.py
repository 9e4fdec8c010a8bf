"""What `ballotproof export` writes is read by the tools that it is for."""

import json
import re
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
import z3
from click.testing import CliRunner
from itf_py import trace_from_json

from ballotproof.examples.lease import MODELS
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.cli import main
from ballotproof.model_check.convert import math_notation
from ballotproof.model_check.convert.dot import export_dot
from ballotproof.model_check.convert.latex import export_latex
from ballotproof.model_check.convert.smt2 import export_smt2
from ballotproof.model_check.discovery.discover import find_models, shipped_models
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.sorts import BOOL
from ballotproof.spec.lang import Model, Proof

from ...soundness.test_validation_alone import Lowest, Round

ODD = r'"; \N \undefined{ 100% & &lt; #_^~ <ü>'


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def run(command):
    return CliRunner().invoke(main, command.split())


def tool(*command, given=""):
    if shutil.which(command[0]) is None:
        pytest.skip(f"needs {command[0]}")
    done = subprocess.run(command, input=given.encode(), capture_output=True, check=False)
    assert done.returncode == 0, done.stdout[-1500:] + done.stderr
    return done.stdout.decode(errors="replace")


@pytest.mark.parametrize(
    ("target", "answers"),
    [("commit.two_phase", {"unsat"}), ("broken.twopc_unilateral_abort", {"unsat", "sat"})],
)
def test_z3_answers_the_script(target, answers):
    assert run(f"export {target} --to smt2").exit_code == 0
    text, context = next(Path().glob("*.smt2")).read_text(), z3.Context()
    said = z3.Z3_eval_smtlib2_string(context.ref(), text).splitlines()
    assert len(said) == 2 * text.count("(check-sat)")
    assert set(said[1::2]) == answers


def test_an_order_among_the_integers_has_consistent_axioms():
    small = Model(name="small", protocol=Lowest, sizes={Round: 2})
    script = export_smt2(
        Proof(name="p", protocol=Lowest, of=Lowest, instances=[small], order="int")
    )
    context, limits = z3.Context(), ":qi.max_instances 500 :mbqi.max_iterations 5"
    limited = script.replace("(check-sat)", f"(check-sat-using (using-params smt {limits}))")
    said = z3.Z3_eval_smtlib2_string(context.ref(), limited).splitlines()
    assert dict(zip(said[::2], said[1::2], strict=True))["begin/few"] in ("sat", "unknown")


def test_the_graph_has_every_state():
    nodes = re.findall(r"^  \d+ \[.*", export_dot(MODELS[0]), re.MULTILINE)
    within = [x for x in nodes if "now = 7" not in x]  # the constraint prunes the others
    assert len(within) == check(MODELS[0], keep_going=True).evidence.states
    assert ["color=red" in export_dot(MODELS[0], steps=k) for k in (3, 4)] == [False, True]


def test_graphviz_draws_names_as_they_are():
    drawn = json.loads(
        tool("dot", "-Tjson", given=export_dot(replace(MODELS[0], name=ODD), steps=1))
    )
    assert (len(drawn["objects"]), len(drawn["edges"])) == (4, 3)
    assert [x["text"] for x in drawn["_ldraw_"] if "text" in x] == [ODD]


def test_traces_are_read_by_apalaches_library_and_replayed():
    assert "one_holder violated in 4 steps" in run("export examples.lease --to itf").output
    trace = trace_from_json(json.loads(Path("Lease.itf.json").read_bytes()))
    assert [state.values["now"] for state in trace.states] == [0, 0, 1, 2, 2]
    assert run("replay Lease.itf.json").exit_code == 12
    assert "--force" in run("export examples.lease --to itf --steps 2").output
    assert "a sample" in run("export examples.lease --to itf --steps 2 --force").output
    assert run("replay Lease.itf.json").exit_code == 0


def test_latex_says_what_the_text_says():
    assert run("export examples.lease --to latex").exit_code == 0
    text = Path("Lease.tex").read_text()
    assert r"\textbf{when}\ \textit{free\_at} \le \textit{now}" in text
    assert r"\textit{mine\_until}[c] \gets \textit{now} + 3" in text


@pytest.mark.parametrize("target", ["raft.history", pytest.param("", marks=pytest.mark.slow)])
@pytest.mark.nightly
@pytest.mark.skipif(not shutil.which("pdflatex"), reason="needs pdflatex")
def test_pdflatex_sets_it(target):
    models = {
        f.model.protocol: f.model for f in (find_models(target) if target else shipped_models())
    }
    texts = [export_latex(replace(read(p, m), doc=ODD)) for p, m in models.items()]
    parts = [re.split(r"\\(?:begin|end)\{document\}", text) for text in texts]
    whole = [parts[0][0], r"\begin{document}", *(part[1] for part in parts), r"\end{document}"]
    Path("all.tex").write_text("".join(whole), encoding="utf-8")
    tool("pdflatex", "-draftmode", "-halt-on-error", "-no-shell-escape", "all.tex")


def test_a_formula_of_several_lines_keeps_its_parentheses(monkeypatch):
    monkeypatch.setattr(math_notation, "WIDTH", 6)
    a, b, c = (n.Field(name, BOOL) for name in "abc")
    assert list(math_notation.format_statements((n.Return(n.And((a, n.Or((b, c))))),))) == [
        "a",
        "∧ (b ∨ c)",
    ]


@pytest.mark.parametrize(
    ("options", "advice"),
    [
        ("--to dot --max-states 5", "--steps 1"),
        ("--to smt2 --size Client=3", "every size"),
        ("--to latex --steps 3", "--to dot"),
    ],
)
def test_refusals(options, advice):
    done = run(f"export examples.lease {options}")
    assert (done.exit_code, advice in done.output, list(Path().iterdir())) == (64, True, [])


def test_a_step_with_too_many_branches_is_refused_before_it_is_formatted():
    result = run("export nodes.paxos/2-nodes-2-ballots --to tla")
    assert (result.exit_code, "too many branches in a row" in result.output) == (64, True)


def test_an_item_of_a_sorted_list_is_refused_at_its_line():
    guide = (Path(__file__).parents[3] / "docs/how_to/nodes.md").read_text("utf-8")
    Path("views.py").write_text(re.search(r"(?s)```python\n(.*?)```", guide)[1], "utf-8")
    result = run("export views.py --to tla")
    assert result.exit_code == 64
    assert re.search(r"views.py:\d+:\d+: this expression cannot be exported", result.output)


def test_a_formula_leaves_out_the_tests_that_types_decide():
    model = find_models("nodes.paxos")[0].model
    (claim,) = (x for x in read(model.protocol, model).properties if x.name == "agreement")
    assert " ".join(math_notation.format_property(claim)) == "∀ v, w ∈ outputs : v.1 = w.1"


def test_the_trace_of_several_models_is_that_of_the_first_failure():
    assert (
        run("check broken.paxos_own_value paxos.single_decree --itf x.json --no-grow").exit_code
        == 0
    )
    assert run("replay x.json").exit_code == 12
