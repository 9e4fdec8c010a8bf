"""A merge of replies is proved, unless it keeps the wrong entry or may have a tie."""

from textwrap import indent

import pytest

from ballotproof.model_check.discovery.written_arguments import build_proof_of_lemmas
from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.spec.lang.reflection_cache import caching_reflection
from tests.agree.two_engines import has_failing_run, loaded
from tests.model_check.induction.argument.drafts import run_here

FRAME = """
from collections import defaultdict
from ballotproof import Cluster, Model, Node, Sort, invariant, lemma, record
class Id(Sort): pass
@record
class Vote:
    ballot: int
    value: int
class N(Node[Id, int, int]):
    replies: dict[int, dict[int, Vote]] = dict()
    def on_request(self, x: int) -> None:
        self.replies[x] = {0: Vote(BALLOT, x)}
        self.set_timer("merge")
    def on_timeout(self, timer: str) -> None:
MERGE
        assert all(s in top and top[s] >= w.ballot for r in self.replies.values() for s, w in r.items())
class C(Cluster[N]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset({0, 1})
    @invariant
    def is_silent(self) -> bool:
        return not self.sent
class Argument(C):
    @lemma
    def outputs_nothing(self) -> bool:
        return not self.outputs
MODELS = [Model(name="m", protocol=C, sizes={Id: 1})]
"""  # noqa: E501  # a text stays on one line
EACH = "for reply in self.replies.values():\n    for k, v in reply.items():\n        "
RANK, TOP = "(x.ballot, x.value)", "\ntop = {k: v.ballot for k, v in best.items()}"
MERGES = {
    "numbers": f"top = {{}}\n{EACH}top[k] = max(top.get(k, 0), v.ballot)",
    "key": f"best = {{}}\n{EACH}best[k] = max(best.get(k, v), v, key=lambda x: {RANK}){TOP}",
    "groups": f"d = defaultdict(list)\n{EACH}d[k].append(v)\n"
    f"top = {{k: max(vs, key=lambda x: {RANK}).ballot for k, vs in d.items()}}",
}


def write(merge, ballot="x"):
    return FRAME.replace("MERGE", indent(merge, " " * 8)).replace("BALLOT", ballot)


def is_proved(merge, ballot="x"):
    text = write(merge, ballot).replace("protocol=C", "protocol=Argument")
    with loaded(text) as (model,), caching_reflection():
        conditions = generate_obligations(build_proof_of_lemmas(model.protocol, [model]))
        own = [x for x in conditions.obligations if x.action_name == "timeout"]
        results = ArgumentProver(conditions, ProverSettings(thorough=False)).prove(own)
    return all(x.status.holds for x in results.values())


@pytest.mark.parametrize("name", MERGES)
def test_a_merge_is_proved_but_not_its_twin(name):
    assert has_failing_run(write(MERGES[name].replace("max", "min")))
    assert [is_proved(MERGES[name].replace("max", x)) for x in ("max", "min")] == [True, False]


def test_a_tie_is_left_to_python_and_not_proved(tmp_path):
    """The assertion is true, and is proved if the key breaks the tie."""
    tied = MERGES["key"].replace(RANK, "x.ballot")
    assert [is_proved(x, ballot="1") for x in (MERGES["key"], tied)] == [True, False]
    (tmp_path / "tied.py").write_text(write(tied, ballot="1"), encoding="utf-8")
    code, said = run_here(["check", "tied.py", "--threads=1"], tmp_path)
    assert (code, "ran in Python" in " ".join(said.split())) == (0, True), said
