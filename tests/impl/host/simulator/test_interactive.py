"""The live cluster, seen through the frames that the page gets. Several tests follow the page's
list of things to try."""

from __future__ import annotations

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import replace

from ballotproof.impl.host.simulator.interactive import SHOWN_ENTRIES, Command, Script, ScriptPlayer

NODES = (1, 2, 3, 4, 5)


class Reader:
    """Operates a cluster as the page does, and keeps its frames."""

    def __init__(self, variant="paper", seed=1):
        self.session, self.script, self.now = ScriptPlayer(), Script(seed, variant), 0
        self.frames = self.session.compute_frames(self.script, 0, 0)

    def wait(self, ticks):
        self.frames += self.session.compute_frames(self.script, self.now + 1, self.now + ticks)
        self.now += ticks
        return self

    def give(self, name, *targets):
        kept = [c for c in self.script.commands if c.at <= self.now]
        new = [Command(self.now, name, target) for target in targets]
        self.script = replace(self.script, commands=(*kept, *new))
        self.frames = [frame for frame in self.frames if frame.time < self.now]
        self.frames += self.session.compute_frames(self.script, self.now, self.now)
        return self

    def server(self, node):
        return self.frames[-1].servers[node - 1]

    def having(self, role):
        return [node for node in NODES if self.server(node).role == role]

    def notices(self, kind):
        return [(n.server, n.number) for f in self.frames for n in f.notices if n.kind == kind]


def elected(variant="paper"):
    reader = Reader(variant).wait(300)
    (leader,) = reader.having("leader")
    return reader, leader


def test_a_request_is_redirected_committed_and_answered():
    reader, leader = elected()
    follower = reader.having("follower")[0]
    reader.give("request", follower).wait(200)
    assert [(reader.server(n).log, reader.server(n).commit) for n in NODES] == [
        ([(1, None), (1, 1)], 2)
    ] * 5
    replies = {(m.source, m.text) for f in reader.frames for m in f.messages if m.name == "Reply"}
    assert replies == {(follower, f"refused, leader={leader}"), (leader, "ok")}
    assert reader.notices("answered") == [(0, 1)]
    assert reader.frames[-1].checks == {
        "election_safety": 1,
        "leader_append_only": 1,
        "log_matching": 10,
        "leader_completeness": 1,
        "state_machine_safety": 10,
    }


def test_the_timer_that_expires_first_starts_the_election():
    first = Reader().frames[0]
    expires, node = min((s.timer[1], node) for node, s in enumerate(first.servers, 1))
    reader = Reader().wait(expires - 1)
    assert not reader.having("candidate")
    assert reader.wait(1).having("candidate") == [node]
    flights = [(m.name, m.source, 10 <= m.due - m.sent <= 15) for m in reader.frames[-1].messages]
    assert flights == [("RequestVote", node, True)] * 4


def test_a_crashed_leader_is_replaced_and_catches_up_after_its_restart():
    reader, old = elected()
    assert reader.give("stop", old).having("crashed") == [old]
    (new,) = reader.wait(400).having("leader")
    assert reader.server(old).log == [(1, None)]
    reader.give("restart", old).wait(150)
    assert (reader.server(old).role, reader.server(old).log) == ("follower", reader.server(new).log)


def test_a_minority_cannot_commit_and_loses_its_entry():
    reader, old = elected()
    reader.give("partition", old, reader.having("follower")[0]).give("request", old).wait(140)
    assert (reader.server(old).log, reader.server(old).commit) == ([(1, None), (1, 1)], 1)
    assert any(m.lost for frame in reader.frames for m in frame.messages)
    assert len(reader.wait(400).having("leader")) == 2
    (new,) = reader.give("join", *NODES).wait(300).having("leader")
    assert (1, 1) not in reader.server(old).log
    assert reader.server(old).log == reader.server(new).log


def test_four_candidates_split_the_vote():
    reader, old = elected()
    reader.give("stop", old).give("timeout", *NODES).wait(100)
    assert [reader.server(n).votes for n in reader.having("candidate")] == [
        [n] for n in NODES if n != old
    ]


@pytest.mark.parametrize(("variant", "disturbed"), [("paper", True), ("pre_vote", False)])
def test_pre_vote_keeps_a_returning_follower_from_deposing_the_leader(variant, disturbed):
    reader, leader = elected(variant)
    follower = reader.having("follower")[0]
    reader.give("partition", follower).wait(700).give("join", follower).wait(400)
    assert (reader.server(leader).term > 1) == disturbed


def test_a_dropped_request_is_sent_again_and_a_hopeless_one_is_abandoned():
    reader, leader = elected()
    reader.give("request", leader)
    (request,) = (m for m in reader.frames[-1].messages if m.name == "Request")
    assert reader.give("drop", request.id).wait(100).server(leader).log == [(1, None)]
    assert reader.wait(300).notices("answered") == [(0, 1)]
    assert reader.give("stop", *NODES).give("request", 1).wait(2000).notices("abandoned") == [
        (0, 2)
    ]


def test_a_long_log_shows_its_end():
    reader, leader = elected()
    reader.give("request", *[leader] * 20).wait(140)
    assert reader.frames[-1].log_base == 21 - SHOWN_ENTRIES
    assert len(reader.server(leader).log) == SHOWN_ENTRIES


@pytest.mark.parametrize("variant", ["paper", "no_log_check"])
def test_a_stale_server_wins_only_if_voters_ignore_logs(variant):
    reader, leader = elected(variant)
    stale = reader.having("follower")[0]
    reader.give("stop", stale).give("request", leader).wait(100)
    reader.give("restart", stale).give("timeout", stale).wait(500)
    if variant == "paper":
        assert reader.frames[-1].failure is None
        return
    *_, before, last = msgspec.json.decode(msgspec.json.encode(reader.frames))
    assert before["failure"] is None
    assert last["failure"] == {
        "name": "leader_completeness",
        "text": f"server {stale} leads term 2 without entry 2, which was committed in term 1",
    }
    assert last["servers"][stale - 1]["role"] == "leader"


@pytest.mark.parametrize(("variant", "violated"), [("paper", None), ("no_disk", "election_safety")])
def test_a_restarted_majority_elects_twice_only_without_disks(variant, violated):
    reader, _ = elected(variant)
    majority = reader.having("follower")[:3]
    reader.give("stop", *majority).give("partition", *majority).wait(20)
    reader.give("restart", *majority).give("timeout", majority[0])
    failure = reader.wait(100).frames[-1].failure
    assert (failure and failure.name) == violated


ACTIONS = st.tuples(
    st.integers(-100, 200),
    st.sampled_from(["stop", "restart", "timeout", "request", "partition", "join", "drop"]),
    st.sampled_from(NODES),
)


@settings(max_examples=60, deadline=None)
@given(st.sampled_from(["paper", "pre_vote"]), st.integers(0, 99), st.lists(ACTIONS, max_size=25))
def test_continuing_and_rewinding_give_the_frames_of_one_run_from_the_start(variant, seed, actions):
    """A negative wait is a rewind. Correct Raft also never fails, whatever the reader does."""
    reader = Reader(variant, seed).wait(200)
    for wait, name, node in actions:
        if wait < 0:
            reader.now = max(0, reader.now + wait)
        else:
            reader.wait(wait)
        reader.give(name, node)
    assert reader.frames == ScriptPlayer().compute_frames(reader.script, 0, reader.now)
    assert reader.frames[-1].failure is None


@pytest.mark.parametrize(
    ("commands", "message"),
    [
        ([(5, "stop", 1), (4, "stop", 2)], "in the order of their times"),
        ([(5, "stop", 6)], "there is no server 6"),
        ([(5, "explode", 1)], "Invalid enum value 'explode'"),
    ],
)
def test_a_malformed_script_is_refused(commands, message):
    fields = [dict(zip(("at", "name", "target"), command, strict=True)) for command in commands]
    with pytest.raises(msgspec.ValidationError, match=message):
        msgspec.convert({"commands": fields}, Script)
