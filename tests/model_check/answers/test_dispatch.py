"""The page of a counterexample quotes the method that handles each message."""

import json
import re

import pytest

from ballotproof.model_check.answers.player.dispatch import find_message_handler
from ballotproof.spec.nodes.raft import AppendReply, Raft, RequestVote, Vote

from ...docs.command import run_here


class Poll: ...


class Support: ...


class HintedReply(AppendReply): ...


class Polling(Raft):
    def on_message(self, sender, message):
        if not isinstance(message, RequestVote):
            self.count_other_message()
        if isinstance(message, Poll):
            self.on_poll(sender)
        elif isinstance(message, Support | Vote):
            self.votes |= {sender}
        else:
            super().on_message(sender, message)


@pytest.mark.parametrize(
    ("message", "handler"),
    [
        (Poll, "on_poll"),
        (RequestVote, "on_request_vote"),
        (HintedReply, "on_append_reply"),
        (Support, None),
        (Vote, None),
        (int, None),
    ],
)
def test_the_first_branch_for_a_class_decides(message, handler):
    assert find_message_handler([Polling.on_message, Raft.on_message], message) == handler


def test_a_page_quotes_the_handler_with_the_method_that_the_variant_has_changed(tmp_path):
    bug = "broken.node_raft_no_up_to_date_check/3-servers-2-terms"
    assert run_here(["check", bug, "--html", "run.html"], tmp_path)[0] == 0
    page = (tmp_path / "run.html").read_text(encoding="utf-8")
    story = json.loads(re.search(r'<script type="application/json">(.*?)</script>', page)[1])
    step = next(x for x in story["moments"] if "RequestVote" in x["call"])
    rule = story["rules"][step["rule"]]
    quoted = re.findall(r"(?m)^def (\w+)", rule["text"])
    assert quoted == ["is_up_to_date", "on_message", "enter_term", "on_request_vote"]
    assert re.fullmatch(r"spec.broken.node_raft_no_up_to_date_check\.py:\d+", rule["place"])
