"""A mistake in a variant is reported at the user's line, with advice that fits node code."""

import itertools

import pytest

from ballotproof import check
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.diagnostics.idle_node_code import warn_of_idle_node_code
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import description_of

HEAD = """\
from ballotproof import Cluster, Const, Durable, invariant, record
from ballotproof.spec.nodes.raft import Id, Raft, RaftCluster, Vote
@record
class Hello: ...
class Mine(Raft):
    """
CLUSTER = "pass\nclass Mines(RaftCluster, Cluster[Mine]):\n    "
STANDS = "def start_election(self) -> None:\n        "
IDLE = {
    "def is_uptodate(self, m): return True": "def is_up_to_date(",
    "def can_commit(self, index): return super().can_commit(index)": "def may_commit(",
    "def short_run(self): return True": "move it to the cluster",
    "restart = None": "move it to the cluster",
    "max_term = 5": "--const max_term=",
    "HEARTBEAT_MS = 5": "override the methods that use it",
    "comit_index: Durable[int] = 0": "write `commit_index`",
    "def on_start(self): pass": "super().on_start()",
    f"{STANDS}voted_for = None": "self.voted_for",
    f"{STANDS}super().start_election": "super().start_election(...)",
    f"{STANDS}def may_commit(self, index): return True": "indent it",
    f"{CLUSTER}def may_commit(self, index): return True": "move it to Mine",
    "def may_commit(self, index) -> bool: index > 0 and self.log": "write `return` before it",
}
ERRORS = {
    f"{CLUSTER}max_faulty_nodes = 1": "move that line to the node class Mine",
    f"{CLUSTER}promise = Raft.contract": "move that line to the node class Mine",
    "@invariant\n    def idle(self) -> bool: return False": "(RaftCluster, Cluster[Mine]):",
    "contract = Raft.contract.without('ordering')": "'order'",
    "limit = Const[int]()": "--const limit=",
    "def become_leader(self) -> None: self.append(None)": "super().become_leader()",
    "def enter_term(self) -> None: pass": "def enter_term(self, term)",
    f"{STANDS}self.current_term = self.log[-1].term": "if self.log",
    f"{STANDS}self.role = Role.LEADER": "from ballotproof.spec.nodes.raft import Role",
    f"{STANDS}self.current_term = self.term": "`current_term`",
    f"{STANDS}self.broadcast(Hello())": "message: Message | Hello",
    f"{STANDS}self.broadcast(Vote())": "Vote(term)",
    f"{STANDS}self.send(Vote(1), self.me)": "self.send(to, message)",
    f"{STANDS}self.start_election()": "super().start_election(",
    "def on_hello(self, sender: Id, m: Hello) -> None: pass": "call it from on_message()",
    f"{STANDS}for x in (table := {{1: 1, 2: 2}}): del table[x]": "loop over a copy",
}
numbers = itertools.count()


def first_model(folder, text):
    (file := folder / f"mistake_{next(numbers)}.py").write_text(f"{HEAD}{text}\n")
    return find_models(str(file))[0].model


@pytest.mark.critical
@pytest.mark.parametrize(("text", "advice"), IDLE.items(), ids=range(len(IDLE)))
def test_code_without_an_effect_gets_one_warning(text, advice, tmp_path):
    (warning,) = warn_of_idle_node_code(first_model(tmp_path, text).protocol)
    assert advice in warning.advice


@pytest.mark.sampled(2, "0")
@pytest.mark.parametrize(("text", "advice"), ERRORS.items(), ids=range(len(ERRORS)))
def test_an_error_begins_with_the_users_line(text, advice, tmp_path):
    with pytest.raises(SpecError) as caught:
        check(first_model(tmp_path, text), max_states=200)
    assert "mistake_" in str(caught.value).partition(": error")[0]
    assert advice in caught.value.advice


@pytest.mark.parametrize(
    ("text", "faulty"),
    [
        ("max_faulty_nodes = 1", 1),
        ("max_faulty_nodes = Const[int]()", 0),
        ("def max_faulty_nodes(self) -> int: return 1", 0),
    ],
)
def test_only_a_plain_number_declares_faulty_nodes(text, faulty, tmp_path):
    assert description_of(first_model(tmp_path, text).protocol).max_faulty_nodes == faulty
