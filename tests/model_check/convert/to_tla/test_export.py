"""Specifications as TLA+ modules: a person can read them, and they have the same states."""

import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking.check import check as check_ours
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.convert.to_tla.module import export
from ballotproof.model_check.convert.to_tla.pretty_printer import format_definition, format_inline
from ballotproof.model_check.convert.to_tla.simplify import simplify
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.tla.syntax.parse import parse_definitions, parse_expression
from ballotproof.spec.lang.errors import Unsupported
from ballotproof.spec.lang.model import Holds

from ....agree.two_engines import loaded
from ...tla.agree import as_expected, put
from ...tla.checking import check_module, traces_of
from ...tla.tlc import found, run


@pytest.mark.parametrize("name", [
    "voting/3-acceptors-2-ballots",  # with what it refines
    "commit.blocking/everybody-goes-on",  # with fairness
    "raft.membership_joint/2-servers-1-term-log-2-one-takes-over-from-the-other",  # with a bag
    "raft.election/2-servers-2-terms-lossy-queues",
])  # fmt: skip
def test_the_module_has_the_same_states(name: str, tmp_path: Path) -> None:
    model = find_models(name)[0].model
    made = export(model)
    verdict = check_module(put(made, tmp_path))
    assert made.left == ()
    assert isinstance(verdict, Holds)
    assert isinstance(model.expect, Holds)
    assert (verdict.evidence.states, verdict.evidence.depth) == (
        model.expect.states,
        model.expect.depth,
    )


@pytest.mark.skipif(not found(), reason="TLC needs Java")
def test_tlc_says_the_same(tmp_path: Path) -> None:
    model = find_models("commit.two_phase/3-resource-managers")[0].model
    said = run(put(export(model), tmp_path), deadlock=False, quick=True)
    assert as_expected(model, said), said.output


def test_files_are_written_and_not_replaced(tmp_path: Path) -> None:
    command = ["export", "voting/3-acceptors-2-ballots", "--to", "tla", "-o", str(tmp_path)]
    assert CliRunner().invoke(main, command).exit_code == 0
    there = {p.name for p in tmp_path.iterdir()}
    assert there == {"Consensus.tla", "Voting.cfg", "Voting.tla"}
    (tmp_path / "Voting.tla").write_text("mine")
    refused = CliRunner().invoke(main, command)
    assert refused.exit_code == 64
    assert "add --force" in refused.output
    assert (tmp_path / "Voting.tla").read_text() == "mine"


@pytest.mark.parametrize("text", [
    "a => (b => c)", "(a => b) => c", "a /\\ (b \\/ c)", "~(a = b) /\\ ~c", "x' \\in S \\X T",
    "(a - b) - c", "a - (b - c)", "(a + b) * c", "-a + b", "(f[x]).y[z, w]", "(a \\cup b)'",
    "(\\E x \\in S : p) /\\ q", "q /\\ \\E x \\in S : p", "(IF a THEN b ELSE c) + 1",
    "[f EXCEPT ![a, b].c = @ + 1]", "[](p => <>q)", "[][x' = 1]_<<x, y>>", "WF_x(<<A>>_x)",
    "{x + 1 : x \\in {y \\in S : y > 0}}", "[a |-> 1, b |-> <<>>].a", "SUBSET (S \\cup T)",
    "(SUBSET S) \\cup T", "M!N(x)!Op(y)", "CASE a -> 1 [] OTHER -> 2", "LET x == 1 IN x + x",
    "DOMAIN f \\subseteq 1..n + 1", "\\A <<x, y>> \\in S, z \\in T : x # z",
])  # fmt: skip
def test_text_means_what_was_read(text: str) -> None:
    read = parse_expression(text)
    assert parse_expression(format_inline(read)) == read
    for room in (8, 20, 40):
        made = "\n".join(format_definition(parse_definitions(f"It == {text}", "")[0], room))
        assert parse_definitions(made, "")[0].body == read, made


@pytest.mark.parametrize(("long", "brief"), [
    ("~~(a = b)", "a = b"),
    ("~(x \\in S)", "x \\notin S"),
    ("\\A m \\in {n \\in S : n.k = 1} : m.x = 2", "\\A m \\in S : m.k = 1 => m.x = 2"),
    ("\\E x \\in S : \\E y \\in S : x # y", "\\E x, y \\in S : x # y"),
    ("[f EXCEPT ![s] = f[s] \\o <<x>>]", "[f EXCEPT ![s] = Append(@, x)]"),
    ("[g EXCEPT ![s] = g[s] + 1][s]", "g[s] + 1"),
    ("x = None \\/ x < y", "x # None => x < y"),  # TLC would look at both sides in an action
    ("x = None \\/ x = y", "x = None \\/ x = y"),
    ("LET a == 0 IN LET b == m.k IN b + a", "LET b == m.k IN b"),
])  # fmt: skip
def test_what_can_be_said_briefly(long: str, brief: str) -> None:
    assert format_inline(simplify(parse_expression(long))) == brief


def test_fairness_for_each_message_is_exported(tmp_path: Path) -> None:
    (found,) = find_models("broken.raft_prevote_lower_term_reply_dropped/2-of-3-servers-go-on")
    made = export(found.model)
    assert not made.left
    assert len(traces_of(check_module(put(made, tmp_path)))) == 1


def test_where_it_may_end_is_defined_before_next() -> None:
    (found,) = find_models(
        "paxos.state_machine_replication/2-replicas-2-ballots-1-write-and-1-read"
    )
    text = export(found.model).module
    assert text.index("\nAllIdle ==") < text.index("\nNext ==")


LOOPS = """
from ballotproof.spec.lang import *

class Node(Sort): pass

@record
class Ping:
    to: Node
    hops: int

class Loops(Protocol):
    x: int
    sent: Set[Ping]

    def init(self) -> None:
        self.x = 0
        self.sent = Set(Ping(a, i) for a in Node for i in range(2))

    @action
    def take(self, m: Ping) -> None:
        require(m in self.sent)
        self.sent.discard(m)
        for i in tuple(j + k for j in range(2) for k in range(m.hops + 1)):
            require(i < 3)
            self.x = (2 * self.x + i + sum(1 for s in subsets(Node) for a in s)) % 7

    @eventually
    def done(self) -> bool:
        return not self.sent

FAIR = [weakly_fair(Loops.take, each="m")]
MODELS = [Model(name="m", protocol=Loops, sizes={Node: 2}, fairness=FAIR)]
"""


def test_loops_in_order_and_fairness_for_messages_with_numbers(tmp_path: Path) -> None:
    with loaded(LOOPS) as (model,):
        made, states = export(model), check_ours(model).evidence.states
    assert "PROPERTY Done" in made.configuration
    verdict = check_module(put(made, tmp_path))
    assert isinstance(verdict, Holds)
    assert verdict.evidence.states == states > 16
    if found():
        said = run(put(made, tmp_path), deadlock=False, quick=True)
        assert (said.complete, said.states) == (True, states), said.output


NAMED = '''
from ballotproof import *


class Site(Sort, prefix="s"): ...


class Lamps(Protocol):
    """Лампы."""

    lit: Set[Site]

    def init(self) -> None:
        self.lit = Set()

    @action
    def light(self, site: Site) -> None:
        self.lit.add(site)

    @invariant
    def known(self) -> bool:
        return all(each in Site for each in self.lit)


MODELS = [Model(name="two", protocol=Lamps, sizes={Site: 2})]
'''


@pytest.mark.parametrize("name", ["Site", "Lamps", "lit", "light", "site", "known", "each", "s"])
def test_a_name_that_is_not_ascii_is_refused_as_such(name: str) -> None:
    with loaded(NAMED) as (model,):
        assert "Лампы" in export(model).module
    with (
        loaded(re.sub(rf"\b{name}\b", "Имя", NAMED)) as (model,),
        pytest.raises(Unsupported, match=r"(?i)only ASCII.*`имя"),
    ):
        export(model)
