"""A mistake in a variant is reported at the user's line, with advice that fits node code."""

import itertools

import pytest

from ballotproof import check
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.diagnostics.idle_node_code import warn_of_idle_node_code
from ballotproof.model_check.frontend.diagnostics.unused_code_warnings import (
    warn_of_unused_code,
    warn_of_unused_parts,
)
from ballotproof.model_check.runs.variant_checks.long_searches import advise_on_growing_field
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import description_of

from ...docs.command import run_here

HEAD = """\
from ballotproof import Cluster, Const, Durable, invariant, record
from ballotproof.spec.nodes.raft import Id, Raft, RaftCluster, Vote
@record
class Hello: ...
class Mine(Raft):
    """
CLUSTER = "pass\nclass Mines(RaftCluster, Cluster[Mine]):\n    "
STANDS = "def start_election(self) -> None:\n        "
LEADS = "def become_leader(self) -> None:\n        super().become_leader()\n        "
INVARIANT = f"{CLUSTER}@invariant\n    def mine(self) -> bool: return "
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
    "def may_commit(self, index): super().may_commit(index)": "write `return` before it",
    "async def on_vote(self, sender): super().on_vote(sender)": "remove `async`",
    "def on_request_vote(self, m, sender): pass": "def on_request_vote(self, sender, m)",
    "def on_vote(self, sender): return Vote(1)": "self.send(sender, Vote(1))",
    "def on_message(self, sender, message): self.enter_term(1)": "super().on_message(",
    "def on_request_vote(self, sender, m): assert m != Vote": "isinstance(m, Vote)",
    "def on_timeout(self, t: str): t == 'vote' and super().on_timeout(t)": "test for 'timer'",
    f"{STANDS}self.set_timer('ping', 9)": "handle `timer == 'ping'` there",
    f"{STANDS}Vote(1)": "self.broadcast(...)",
    f"{STANDS}self.votes.union({{self.me}})": "self.votes = self.votes.union(",
    f"{STANDS}self.role = 'leader'": "Role.LEADER",
    f"{STANDS}match self.role:\n            case Vote: pass": "case Vote():",
    "last: int = 0\n    def commit(self, index): self.last = index": "super().commit(index)",
    "def on_start(self): super().on_start(); self.voted_for = None": "where the field is declared",
    "def on_request(self, r: Vote): assert not isinstance(r, Hello)": "r: Vote | Hello",
    "def may_commit(self, index): return super().current_term > 0": "self.current_term",
    f"{STANDS}self.votes |= {{self}}": "self.me",
    f"{STANDS}self.set_timer('timer', 0.15)": "write 150",
    "pass\nHEARTBEAT_MS = 5": "override the methods that use it",
    "def on_vote(self, sender): super().on_vote(sender)\n"
    "    def on_message(self, sender, message): assert message": "super().on_message(",
    "promise = type(Raft.contract)": "ReplicatedLog(request=",
}
ERRORS = {
    f"{CLUSTER}max_faulty_nodes = 1": "move that line to the node class Mine",
    f"{CLUSTER}promise = Raft.contract": "move that line to the node class Mine",
    "@invariant\n    def idle(self) -> bool: return False": "(RaftCluster, Cluster[Mine]):",
    "contract = Raft.contract.without('ordering')": "'order'",
    "limit = Const[int]()": "--const limit=",
    "def become_leader(self) -> None: self.append(None)": "super().become_leader()",
    "def become_leader(self) -> None: super().become_leader; self.append(None)": "leader()` first",
    "pass\nfrom ballotproof import Model\n"
    "MODELS = [Model(name='a', protocol=Mine, sizes={Mine: 2},"
    " constants={'max_term': 1, 'max_log': 1})]": "Id: 2",
    "def may_commit(self, index: int) -> bool: return self.role == 'LEADER'": "Role.LEADER",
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
    f"{STANDS}self.voted_for = max(Id)": "key=lambda x: x.index",
    f"{STANDS}self.send(self.me + 1, Vote(1))": "for x in Id",
    f"{STANDS}self.send(Id, Vote(1))": "self.broadcast(message)",
    f"{STANDS}self.votes += {{self.me}}": "self.votes |= {self.me}",
    f"{STANDS}self.votes.add(self.me)": "self.votes |= {x}",
    f"{STANDS}self.log += [None]": "self.log += (None,)",
    f"{STANDS}self.log.pop()": "self.log = self.log[:-1]",
    f"{STANDS}self.commit_index = int(self.votes > 1)": "len(self.votes)",
    f"{STANDS}self.role = LEADER": "Role.LEADER",
    f"{STANDS}self.commit_index = len(self.peers)": "len(Id)",
    f"{STANDS}self.voted_for = self.id": "self.me",
    f"{STANDS}self.set_timer(100)": "with the name first",
    f"seen: set[Id] = {{}}\n    {STANDS}self.seen.add(self.me)": "write `= set()`",
    f"{STANDS}self.voted_for = Id[0]": "for x in Id",
    f"{STANDS}self.commit_index = self.log.length": "len(self.log)",
    f"{STANDS}Raft.enter_term(1)": "super().enter_term(",
    f"{STANDS}self.broadcast(Vote(Vote(1)))": "its field `.term`",
    f"{LEADS}self.append('noop')": "write `None`",
    f"{LEADS}assert all(x >= 0 for x in self.match_index)": "self.match_index.values()",
    f"n: int = 0,\n    {STANDS}self.n += 1": "remove the comma",
    f"n = Const[int]\n    {STANDS}self.commit_index += self.n": "with parentheses",
    "leader: 'Id | None' = None\n"
    "from ballotproof.spec.nodes.paxos import Id": "from ballotproof.spec.nodes.raft import Id",
    "def may_commit(self, index: int) -> bool: return self.role == Role.LEADER\n"
    "from ballotproof.spec.nodes.multi_paxos import Role": "nodes.raft import Role",
    "won: int = 0\nclass Mines(RaftCluster):\n    @invariant\n"
    "    def mine(self) -> bool: return all(self.nodes[n].won == 0 for n in Id)": "Cluster[Mine]",
    "enter_term: int = 0": "rename the field",
    "def log(self): pass": "rename the method",
    "commit_index = 0": "commit_index: int = ...",
    "def on_become_leader(self): pass": "rename it to become_leader",
    f"{INVARIANT}self.commit_index >= 0": "self.nodes[n].commit_index",
    f"{INVARIANT}all(n.commit_index >= 0 for n in Id)": "self.nodes[n].commit_index",
    f"{INVARIANT}all(n.commit_index >= 0 for n in self.nodes)": "for n in Id",
    "pass\nclass Mines(Cluster[Mine]): ...": "class Mines(RaftCluster, Cluster[Mine])",
    "pass\nclass Mines(RaftCluster, Mine): ...": "Cluster[Mine]",
    "pass\nfrom ballotproof import Paxos": "from ballotproof.spec.nodes.paxos import Paxos",
    "pass\nfrom ballotproof.nodes.raft import Role": "from ballotproof.spec.nodes.raft import Role",
    "pass\nfrom ballotproof.spec.nodes.raft import Votes": "did you mean `Vote`",
    "entry: Entry | None = None": "from ballotproof.spec.nodes.raft import Entry",
    "later: Later | None = None\n@record\nclass Later: ...": "move it above",
    "count: int = Durable(0)": "Durable[int]",
    "pass\nclass Both(Raft, Mine): ...": "leave out Raft",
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


@pytest.mark.parametrize(("text", "advice"), ERRORS.items(), ids=range(len(ERRORS)))
def test_an_error_begins_with_the_users_line(text, advice, tmp_path):
    with pytest.raises(SpecError) as caught:
        check(first_model(tmp_path, text), max_states=200)
    assert "mistake_" in str(caught.value).partition(": error")[0]
    assert advice in caught.value.advice


MODEL = (
    "[Model(name='a', protocol={}, sizes={{Id: 2, Command: 1}}, constants={{{}: 1, 'max_log': 1}})]"
)
IMPORTS = "pass\nfrom ballotproof import Model\nfrom ballotproof.spec.nodes.raft import Command\n"


@pytest.mark.critical
def test_models_under_another_name_are_a_gap(tmp_path):
    model = first_model(tmp_path, f"{IMPORTS}models = {MODEL.format('Mine', repr('max_term'))}")
    assert ["MODELS = " in x.advice for x in warn_of_unused_code(model) if x.urgent] == [True]


@pytest.mark.critical
def test_a_cluster_without_that_of_the_base_does_not_drop_agreement_quietly(tmp_path):
    cluster = first_model(tmp_path, "pass\nclass Mines(Cluster[Mine]): ...").protocol
    (warning,) = (x for x in warn_of_unused_parts(cluster) if "agreement" in x.message)
    assert "class Mines(RaftCluster, Cluster[Mine])" in warning.advice


@pytest.mark.parametrize(
    ("field", "size"), [("n: int = 0", "self.nodes[n].n <="), ("n: tuple[int, ...] = ()", "len(")]
)
def test_a_field_that_grows_gets_a_constraint(field, size, tmp_path):
    cluster = first_model(tmp_path, f"{field}\n    {STANDS}self.n += self.n").protocol
    advice = advise_on_growing_field(cluster)
    assert size in advice
    assert "class MineCluster(RaftCluster, Cluster[Mine])" in advice


def test_a_misspelt_constant_is_no_internal_error(tmp_path):
    text = f"{HEAD}{IMPORTS}MODELS = {MODEL.format('Mine', repr('max_terms'))}\n"
    (tmp_path / "typo.py").write_text(text, "utf-8")
    code, said = run_here(["check", "typo.py", "--jobs", "1"], tmp_path)
    assert (code, "has no constant max_terms" in said) == (65, True), said


@pytest.mark.parametrize(
    "text",
    [
        "def on_vote(self, sender): return super().on_vote(sender)",
        "def on_vote(self, voter): return None",
        "held: int = 0\n    def append(self, command): self.held = 1\n"
        "    def become_leader(self): super().become_leader(); self.log += ()",
        f"{STANDS}self.set_timer('timer', 9)",
        f"{STANDS}self.set_timer('ping', 9)\n    def on_timeout(self, timer: str) -> None:\n"
        "        if timer != 'ping': super().on_timeout(timer)",
    ],
)
def test_correct_code_that_resembles_a_mistake_gets_no_warning(text, tmp_path):
    assert not [*warn_of_idle_node_code(first_model(tmp_path, text).protocol)]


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


def test_a_name_that_the_star_leaves_out_gets_its_import(tmp_path):
    name = "LinearizationPoints"
    (file := tmp_path / "starred.py").write_text(f"from ballotproof import *\n{name}\n", "utf-8")
    with pytest.raises(SpecError, match=f"add `from ballotproof import {name}`"):
        find_models(str(file))


def test_the_home_of_fact_is_named(tmp_path):
    (file := tmp_path / "facts.py").write_text("from ballotproof import fact\n", "utf-8")
    with pytest.raises(SpecError, match=r"from ballotproof\.spec\.machine\.language import fact"):
        find_models(str(file))


def test_a_called_sort_is_told_how_a_model_names_a_node(tmp_path):
    (file := tmp_path / "called.py").write_text(f"{HEAD}WITNESS = Id(2)\n", "utf-8")
    with pytest.raises(SpecError, match="gives an element of Id by its number"):
        find_models(str(file))
