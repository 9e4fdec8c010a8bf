"""A string that is only tested for is reported, wherever the test stands."""

import pytest

from ...docs.command import run_here

TEXT = """\
from ballotproof import Const, Model, Protocol, Sort, action, invariant, require

class Peer(Sort): ...

class Lead(Protocol):
    other = Const[bool]()
    role: dict[Peer, str]

    def init(self) -> None:
        self.role = {{p: "backup" for p in Peer}}

    @action
    def settle(self, p: Peer, role: str) -> None:
        require(role in ("primary", "witness"))
        require(all(self.role[q] == "backup" for q in Peer) or self.other)
        self.role[p] = role

    def has(self, p: Peer, role: str) -> bool:
        return self.role[p] == role

    @invariant
    def apart(self) -> bool:
        return not any({} and self.has(q, "witness") for p in Peer for q in Peer)

MODELS = [Model(name="two", protocol=Lead, sizes={{Peer: 2}}, constants={{"other": False}})]
"""

TESTS = (
    'self.role[p] == "primay"',
    'self.role[p] in ("primay",)',
    '(self.role[p], p) == ("primay", p)',
    '"primay" in self.role.values()',
    'self.has(p, "primay")',
)


@pytest.mark.parametrize("test", TESTS)
def test_a_misspelt_string_warns_and_the_right_one_does_not(test, tmp_path):
    (tmp_path / "wrong.py").write_text(TEXT.format(test), encoding="utf-8")
    (tmp_path / "right.py").write_text(TEXT.format(test.replace("may", "mary")), encoding="utf-8")
    code, text = run_here(["check", "wrong.py", "--strict", "--engine", "interpret"], tmp_path)
    assert code == 15, text
    assert "wrong.py:23:" in text
    assert "'primay' is tested for, but no state ever has this string" in " ".join(text.split())
    assert "did you mean 'primary'?" in text
    code, text = run_here(["check", "right.py", "--strict", "--engine", "interpret"], tmp_path)
    assert code == 0, text
