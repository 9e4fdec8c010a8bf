"""Validity follows from the text only if no method can invent a command."""

import pytest

from ballotproof import Cluster, Model, Node, TotalOrder, record
from ballotproof.model_check.checking.data_independence import takes_only_from_requests
from ballotproof.model_check.frontend.read import read

pytestmark = pytest.mark.critical


class Id(TotalOrder): ...


class Command(TotalOrder): ...


@record
class Submit:
    command: Command


class Echo(Node[Id, Submit, Submit]):
    def on_request(self, request: Submit) -> None:
        self.output(Submit(self.choose(request.command)))

    def choose(self, request: Command) -> Command:
        return request


class Inventor(Echo):
    def choose(self, request: Command) -> Command:
        return least_command()


def least_command() -> Command:
    return min(Command)


class Echoes(Cluster[Echo]): ...


class Inventors(Cluster[Inventor]): ...


def test_a_helper_that_invents_a_command_is_seen():
    models = (Model(name="", protocol=x, sizes={Id: 1, Command: 2}) for x in (Echoes, Inventors))
    found = [takes_only_from_requests(read(x.protocol, x), "Command") for x in models]
    assert found == [True, False]
