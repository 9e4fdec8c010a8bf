"""An oversized input gets an answer or a refusal, without a traceback."""

import hashlib
import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ballotproof.model_check.induction.certificates import checker

NODE = """
from ballotproof import Cluster, Durable, Model, Node, Sort, invariant, record
class Id(Sort): pass
@record
class R0: pass
{types}
class N(Node[Id, R0, int]):
    x: Durable[{stored} | None] = None
    def on_request(self, request: {request}) -> None:
        self.output(1)
class P(Cluster[N]):
    @invariant
    def small(self) -> bool:
        return all(x <= 1 for _, x in self.outputs)
MODELS = [Model(name="1 node", protocol=P, sizes={{Id: 1}})]
"""


def nest(depth, fields):
    return "".join(f"@record\nclass R{i + 1}:\n" + fields.format(f"R{i}") for i in range(depth))


FLAGS = "@record\nclass Q:\n" + "".join(f"    b{i}: bool\n" for i in range(40))
FILES = {
    "flags": (FLAGS, "R0", "Q"),
    "doubling": (nest(30, "    a: {0} | None\n    b: {0} | None\n"), "R30", "R0"),
    "deep": (nest(400, "    a: {0}\n"), "R400", "R0"),
}


def run(*arguments):
    done = subprocess.run(
        [sys.executable, *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert "Traceback" not in done.stderr
    return done.returncode, done.stdout + done.stderr


@pytest.mark.parametrize(
    ("name", "arguments", "codes"),
    [
        ("flags", ["check", "--time=1"], (20, 65)),
        ("flags", ["bound", "--time=1"], (20, 65)),
        ("doubling", ["check", "--time=20"], (65,)),
        ("deep", ["check"], (65,)),
        ("deep", ["run", "--insecure"], (65,)),
    ],
)
def test_an_oversized_node_class(name, arguments, codes, tmp_path, monkeypatch):
    types, stored, request = FILES[name]
    monkeypatch.chdir(tmp_path)
    Path("large.py").write_text(NODE.format(types=types, stored=stored, request=request))
    code, text = run("-m", "ballotproof", *arguments, "large.py")
    assert code in codes, text


@pytest.fixture
def certificate(tmp_path):
    """Yield the two files of a stored proof as data, and a function that saves and checks them."""
    samples = Path(__file__).parents[1] / "data/version_3/certificates"
    shutil.copytree(min(samples.rglob("manifest.json")).parent, tmp_path, dirs_exist_ok=True)
    manifest = json.loads((tmp_path / "manifest.json").read_text())
    entry = manifest["proofs"][0]
    files = {x: tmp_path / f"{entry['files']}.{x}.json" for x in ("system", "certificate")}
    data = {x: json.loads(file.read_text()) for x, file in files.items()}

    def check(*options):
        for part, file in files.items():
            file.write_text(json.dumps(data[part]))
            entry[part] = hashlib.sha256(file.read_bytes()).hexdigest()
        (tmp_path / "manifest.json").write_text(json.dumps(manifest))
        return run("-I", "-S", checker.__file__, tmp_path, *options)

    return data["system"], data["certificate"][0]["refutations"][0], check


def test_a_term_with_very_many_variables_is_rejected(certificate):
    system, refutation, check = certificate
    last, refutation["terms"] = len(system["terms"]), []
    for i in range(30_000):
        refutation["terms"].append(["variable", [i + 10, "Bool"]])
        refutation["terms"].append(["and", None, last + 1 + 2 * i, last + 2 * i if i else 1])
    code, text = check()
    assert (code, "more than 256 free variables" in text) == (1, True), text


def test_shared_terms_are_shown_once(certificate):
    system, _, check = certificate
    last = len(system["terms"])
    system["terms"] += [["number", 1], *(["+", None, last + i, last + i] for i in range(1, 60))]
    system["terms"].append(["<=", None, last + 1, last + 60])
    system["axioms"]["large"] = last + 61
    code, text = check("--show")
    assert (code, text.count("\n  #") > 3, len(text) < 1 << 20) == (0, True, True)


def test_a_shared_sum_is_added_once():
    terms, total = checker.TermTable({}, {"x": ["Int"]}), {}
    x = doubled = terms.make("apply", "x")
    for _ in range(80):
        doubled = terms.make("+", None, doubled, doubled)
    terms.add_to_linear_sum(total, 3, doubled)
    assert total == {x: 3 << 80}


def test_the_checker_gives_up_at_its_time_limit(certificate):
    system, refutation, check = certificate
    last = len(system["terms"])
    refutation["terms"] = [["variable", [i, "Bool"]] for i in range(200_000)]
    refutation["steps"] = [["equality", *range(last + 1, last + 200_000)]]
    assert check("--time=0.01") == (1, "NOT VERIFIED: the time limit was reached\n")
