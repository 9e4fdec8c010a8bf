"""Walking about in a model, from a server on this machine or in a page."""

from __future__ import annotations

import json
from http.client import HTTPConnection
from threading import Thread

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.player import Explorer
from ballotproof.model_check.commands.explore import HERE, create_server
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models


def explorer_of(name: str) -> Explorer:
    (found,) = find_models(name)
    return Explorer(found.identity, found.model)


def test_all_states_of_a_small_model() -> None:
    """As many as the search finds, with the steps between them."""
    explorer = explorer_of("examples.attempts/split-votes")
    world = explorer.page_data_with_all_states(100)
    assert world is not None
    assert len(world["places"]) == 64
    assert world["nodes"] == ["a1", "a2", "a3"]
    assert explorer.page_data_with_all_states(10) is None


def test_a_place_says_what_is_possible_and_what_is_broken() -> None:
    explorer = explorer_of("examples.seat/two-offices")
    place = explorer.expand_state_for_page(explorer.first[0])
    assert [choice["call"] for choice in place["choices"]] == ["sell(o1)", "sell(o2)"]
    assert place["broken"] == []
    sold = explorer.expand_state_for_page(place["choices"][0]["to"])
    both = explorer.expand_state_for_page(sold["choices"][0]["to"])
    assert both["broken"] == ["sold_once is false: The seat is sold once."]


def test_the_server_answers_this_machine_only() -> None:
    with create_server(explorer_of("examples.seat/two-offices"), 0) as server:
        assert server.server_address[0] == HERE
        Thread(target=server.serve_forever, daemon=True).start()

        def ask(path: str, host: str = HERE) -> tuple[int, bytes]:
            connection = HTTPConnection(HERE, server.server_port, timeout=10)
            connection.request("GET", path, headers={"Host": host})
            answer = connection.getresponse()
            return answer.status, answer.read()

        status, page = ask("/")
        assert status == 200
        assert b"<ballotproof-explorer" in page
        assert len(json.loads(ask("/places/0")[1])["choices"]) == 2
        assert [ask("/places/99")[0], ask("/etc/passwd")[0]] == [404, 404]
        assert ask("/", host="elsewhere.example")[0] == 403
        server.shutdown()


def test_what_is_too_large_for_a_page_is_refused() -> None:
    result = CliRunner().invoke(main, ["explore", "voting/3-acceptors-3-ballots", "--html", "x"])
    assert result.exit_code == 64
    assert "leave --html out" in result.output


@pytest.mark.parametrize("target", ["raft.election", "consensus"])
def test_one_model_at_a_time(target: str) -> None:
    result = CliRunner().invoke(main, ["explore", target, "--html", "/nowhere/x.html"])
    assert result.exit_code == 64
    said = "name one" if target == "raft.election" else "/nowhere/x.html: No such file"
    assert said in result.output
