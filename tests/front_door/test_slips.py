"""A newcomer's slips get no silent green, and each message says what to type."""

import json

import pytest

from ballotproof import check, verify
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang.errors import UsageError

from ..docs.command import run_here

COUNTER = """\
from ballotproof import *

class Worker(Sort): ...

class Counter(Protocol):
    total: int
    busy: Map[Worker, bool]

    def init(self) -> None:
        self.total = 0
        self.busy = fill(Worker, False)

    @invariant
    def counted(self) -> bool:
        return self.total == 0

    @action
    def begin(self, w: Worker) -> None:
        require(not self.busy[w])
        self.busy[w] = True
"""
OUTSIDE = COUNTER + "\n@action\ndef add(self) -> None:\n    self.total = 1\n"
MAP = "Map[Worker, bool]"


@pytest.mark.parametrize(
    ("text", "code", "said"),
    [
        (OUTSIDE, 15, "add() is outside the class"),
        (COUNTER + "        total = 1\n", 15, "write `self.total`"),
        (COUNTER + "    def add(self) -> None:\n        self.total = 1\n", 15, "write `@action`"),
        (COUNTER.replace(MAP, f"Volatile[{MAP}]"), 0, "on 2 workers with no restarts"),
        (COUNTER.replace(MAP, "Map[bool]"), 65, "a key type and a value type"),
        (COUNTER.replace("return ", ""), 65, "`return` before it"),
        (COUNTER.replace("(Sort)", ""), 64, "`class Worker(Sort)`"),
    ],
    ids=lambda x: "" if len(str(x)) > 50 else None,
)
def test_a_slip_in_a_protocol(text, code, said, tmp_path):
    (tmp_path / "counter.py").write_text(text)
    (tmp_path / "unrelated.py").write_text("set().add(1)\n")
    ended, output = run_here(["check", "counter.py", "--size=Worker=2", "--strict"], tmp_path)
    assert (ended, said in output) == (code, True), output


def test_a_test_that_passes_warns(tmp_path):
    models = 'MODELS = [Model(name="two", protocol=Counter, sizes={Worker: 2})]\n'
    (tmp_path / "counter.py").write_text(OUTSIDE + models)
    (found,) = find_models(str(tmp_path / "counter.py"))
    with pytest.raises(AssertionError, match=r"gap: .* is outside the class"):
        verify(found.model)
    unread = COUNTER.replace("    total: int", "    spare = Const[int]()\n    total: int")
    models = models.replace("sizes=", 'constants={"spare": 1}, sizes=')
    (tmp_path / "unread.py").write_text(unread + models)
    (found,) = find_models(str(tmp_path / "unread.py"))
    with pytest.warns(UserWarning, match="spare is never read") as caught:
        verify(found.model)
    assert caught[0].filename == __file__
    with pytest.raises(UsageError, match="write timeout=60"):
        check(found.model, timeout="5s")


@pytest.mark.parametrize("command", [["prove", "--bounded"], ["mutate"]], ids=" ".join)
def test_what_is_offered_for_a_first_proof_works(command, tmp_path):
    text = COUNTER.replace("int", "bool").replace("= 0", "= False")
    (tmp_path / "unproved.py").write_text(text)
    _, offered = run_here([*command, "unproved.py"], tmp_path)
    assert run_here(offered.split("`")[1].split()[1:], tmp_path)[0] == 0
    assert run_here(["prove", "--bounded", "proof.py"], tmp_path)[0] == 0


CALL = json.dumps({"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1}) + "\n"


@pytest.mark.parametrize(
    ("data", "said"),
    [
        (CALL.replace("key", "Key").encode(), "it has `Key`; write `key`"),
        (b"{:process 0 :type :invoke :f :read :KEY 0}\n", "it has `KEY`; write `key`"),
        (CALL.replace("process", "Process").encode(), "write `Process` in lower case"),
        (CALL.encode() + CALL.encode("utf-16-le"), "from here on the file is in UTF-16"),
        (CALL.encode() + b"\x1a", "remove the Ctrl-Z"),
        (CALL.encode() + CALL.encode("utf-8-sig"), "remove the byte-order mark"),
        (b"process,type,f\n0,invoke,read\n", "CSV"),
    ],
)
def test_a_slip_in_a_history(data, said, tmp_path):
    (tmp_path / "history").write_bytes(data)
    code, output = run_here(["linearize", "history"], tmp_path)
    assert (code, said in output) == (64, True), output


def test_the_guard_that_is_advised_fits_a_map(tmp_path):
    text = COUNTER.partition("        require")[0].replace("bool]", "int]").replace("False", "0")
    (tmp_path / "counter.py").write_text(text + "        self.busy[w] += 1\n")
    _, output = run_here(["check", "counter.py", "--size=Worker=1", "--max-states=300"], tmp_path)
    assert "require(self.busy[...] < 10)" in output
