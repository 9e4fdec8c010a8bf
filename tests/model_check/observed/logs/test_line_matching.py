"""A line is explained only if the specification agrees with all that it says."""

from __future__ import annotations

from enum import IntEnum
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.commands.group import main
from ballotproof.spec.lang import Bag, Model, Network, Protocol, Set, action, record, require


class Level(IntEnum):
    LOW = 1


@record
class Note:
    source: int
    dest: int


class Notes(Protocol):
    bag: Bag[Note]
    sent: Set[Note]
    network: Network[Note]
    levels: frozenset[Level]
    log: tuple[int, ...]
    total: int

    def init(self) -> None:
        self.bag, self.sent, self.network = Bag(), Set(), Network()
        for note in (Note(0, 1), Note(0, 1), Note(0, 2)):
            self.bag.add(note)
            self.sent.add(note)
            self.network.send(note)
        self.levels, self.log, self.total = frozenset(Level), (1,) * 20, 0

    def weigh(self, log: tuple[int, ...], *, factor: int = 1) -> int:
        return sum(x * factor for x in log)

    @action
    def wait(self) -> None:
        pass

    @action
    def double(self) -> None:
        self.total = self.weigh(self.log, factor=2)

    @action
    def leave_early(self, n: int) -> None:
        if self.total == 0:
            return
        require(n in range(2))


MODELS = [Model(name="notes", protocol=Notes, sizes={})]


def conform(folder: Path, line: str, network: str = "set") -> int:
    log = folder / "log.ndjson"
    log.write_text(
        f'{{"unseen": [], "network": "{network}"}}\n{{"step": "wait"}}\n{line}\n', encoding="utf-8"
    )
    return CliRunner().invoke(main, ["conform", str(log), "--spec", __file__]).exit_code


@pytest.mark.parametrize("network", ["set", "bag", "fifo"])
@pytest.mark.parametrize("field", ["bag", "network"])
@pytest.mark.parametrize(
    ("has", "code"),
    [
        ('{}, {"dest": 1}, {"dest": 1}', 0),
        ('{"source": 0, "dest": 2}, {"source": 0, "dest": 2}', 12),
        ("{}, {}, {}, {}", 12),
    ],
)
def test_each_entry_needs_a_copy(
    tmp_path: Path, network: str, field: str, has: str, code: int
) -> None:
    line = f'{{"state": {{"{field}": {{"has": [{has}]}}}}}}'
    assert conform(tmp_path, line, network) == (
        0 if (field, network) == ("network", "set") else code
    )


@pytest.mark.parametrize(
    ("line", "code"),
    [
        ('{"state": {"sent": [{"source": 0}]}}', 12),
        ('{"state": {"sent": [{"source": 0}, {"source": 0}]}}', 0),
        ('{"state": {"sent": [{"dest": 1}, {"dest": 2}, {"dest": 2}]}}', 0),
        ('{"state": {"sent": [{"dest": 1}, {"dest": 2}, {"source": 0}]}}', 12),
        ('{"state": {"levels": {"lacks": ["1"]}}}', 12),
        ('{"step": "double", "state": {"total": 20}}', 12),
        ('{"step": "double", "state": {"total": 40}}', 0),
        ('{"state": {"total": 1, "total": 0}}', 64),
        ('[{"state": {"total": 1}, "st\\u0061te": {}}]', 64),
        ('{"state": {"total": 1, "total": 0}, "note": "\\u003a"}', 64),
        ('{"state": {"total": 0, "total": 0}, "note": 1, "note": 2}', 0),
    ],
)
def test_exit_code(tmp_path: Path, line: str, code: int) -> None:
    assert conform(tmp_path, line) == code


def test_an_argument_outside_its_domain(tmp_path: Path) -> None:
    without = conform(tmp_path, '{"step": "leave_early"}')
    assert conform(tmp_path, '{"step": "leave_early", "with": {"n": 7}}') == without != 0


def test_a_step_among_etcd_events_is_not_dropped(tmp_path: Path) -> None:
    log = tmp_path / "log.ndjson"
    event = (
        '{"name": "InitState", "nid": "1", "state": {"term": 0, "vote": "0", "commit": 0}, '
        '"role": "StateFollower", "log": 0, "conf": [["1"], []]}\n'
    )
    log.write_text(event + '{"step": "become_leader"}\n', encoding="utf-8")
    run = CliRunner().invoke(main, ["conform", str(log)])
    assert run.exit_code == 64
    assert "mixes etcd's events" in run.output
