"""The judge of weaker models says what the definitions say, which try every order."""

import json
import random
from collections import Counter
from dataclasses import replace
from math import inf

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.commands.validation_commands import CONSISTENCY
from ballotproof.model_check.observed.history.linearize import Budget, Linearizable, linearize
from ballotproof.model_check.observed.history.objects import KEY_VALUE, QUEUE
from ballotproof.model_check.observed.history.operation import History, Operation
from ballotproof.model_check.observed.history.weak_consistency import WEAK_MODELS, check_consistency
from ballotproof.spec.consistency import separations
from ballotproof.spec.consistency.history import Access, history

DEFINITIONS = {name: getattr(separations, name.replace("-", "_")) for name in CONSISTENCY}

IMPLIES = [
    ("linearizable", "sequential"),
    ("sequential", "causal"),
    ("causal", "pram"),
    ("causal", "writes-follow-reads"),
    ("pram", "monotonic-writes"),
    ("pram", "read-your-writes"),
    ("monotonic-writes", "monotonic-reads"),
    ("writes-follow-reads", "monotonic-reads"),
]


def operations(accesses):
    return History.of(
        Operation(a.client, "write", a.value, a.called, end, key=a.key)
        if a.writes
        else Operation(a.client, "read", None, a.called, end, a.value, a.key)
        for a in accesses
        for end in [None if a.returned == inf else a.returned]
    )


def drawn(seed, length):
    """Values are unique for even seeds; the last write of a client may have no answer."""
    r = random.Random(seed)
    clients, keys = "abc"[: r.randint(2, 3)], "xy"[: r.randint(1, 2)]
    h = [
        Access(r.choice(clients), r.random() < 0.5, r.choice(keys), value, 2 * i, 2 * i + 1)
        for i in range(length)
        for value in [r.choice([None, 1, 1, 2]) if seed % 2 else i]
    ]
    for i, a in enumerate(h):
        if not a.writes:
            known = h if r.random() < 0.2 else h[:i]
            values = [w.value for w in known if w.writes and w.key == a.key]
            h[i] = replace(a, value=r.choice([None, *values, *values]))
        elif r.random() < 0.3 and all(b.client != a.client for b in h[i + 1 :]):
            h[i] = replace(a, returned=inf)
    return h


def compared(h):
    defined = {name: allows(h) for name, allows in DEFINITIONS.items()}
    ops = operations(h)
    assert isinstance(linearize(ops, KEY_VALUE), Linearizable) == defined["linearizable"], h
    for name in WEAK_MODELS:
        found = check_consistency(ops, KEY_VALUE, name)
        unfinished = name == "eventual" and found.allowed is None
        assert (unfinished or found.allowed) == defined[name], (name, h)
        if found.reason.startswith("no order of these"):
            shown = {op.called for op in found.operations}
            assert not DEFINITIONS[name]([a for a in h if a.called in shown]), (name, h)
    assert all(defined[weak] for strong, weak in IMPLIES if defined[strong]), h
    return defined


@pytest.mark.parametrize(
    ("count", "length"), [(400, 5), pytest.param(3_000, 6, marks=pytest.mark.slow)]
)
@pytest.mark.nightly
def test_random_histories(count, length):
    seen = Counter(x for seed in range(count) for x in compared(drawn(seed, length)).items())
    assert all(seen[name, answer] >= 5 for name in CONSISTENCY for answer in (True, False))


@pytest.mark.parametrize("separation", separations.SEPARATIONS)
def test_separating_histories(separation):
    compared(separation.history)


def test_a_later_read_shows_what_an_earlier_one_should_have_seen():
    """b's last read puts a's write of x before its own, and with it the write of z."""
    h = history(
        *("a write z 1", "a write x 1", "a write y 1"),
        *("b write x 2", "b read z nothing", "b read y 1", "b read x 2"),
    )
    assert not compared(h)["pram"]


def lagging(count, clients=5):
    """One log; each client reads a prefix that has its own writes and never shrinks."""
    r = random.Random(0)
    log, at, copies = [], [0] * clients, [{} for _ in range(clients)]
    for i in range(count):
        c, key, writes = r.randrange(clients), r.randrange(10), r.random() < 0.4
        log += [(key, i)] * writes
        end = len(log) if writes else r.randint(at[c], len(log))
        copies[c].update(log[at[c] : end])
        at[c] = end
        yield f"{c} {'write' if writes else 'read'} {key} {copies[c].get(key, 'nothing')}"


@pytest.mark.parametrize("model", [m for m in WEAK_MODELS if m != "eventual"])
def test_the_work_for_stale_reads_grows_as_clients_times_operations(model):
    found = check_consistency(
        operations(history(*lagging(1_000))), KEY_VALUE, model, Budget(20_000)
    )
    assert found.allowed
    assert "linearizable" not in found.reason


def test_a_violation_in_a_long_history_is_told_by_few_operations():
    h = history("0 write k 1", *lagging(1_000), "0 write l 1", "1 read l 1", "1 read k nothing")
    found = check_consistency(operations(h), KEY_VALUE, "causal")
    assert found.allowed is False
    assert len(found.operations) <= 6
    assert check_consistency(operations(h), KEY_VALUE, "causal", Budget(100)).allowed is None


@pytest.mark.parametrize(("second", "allowed"), [("a", False), ("b", True)])
def test_a_queue_keeps_the_order_of_one_client(second, allowed):
    ops = History.of(
        [
            Operation("a", "enqueue", 1, 0, 1),
            Operation(second, "enqueue", 2, 2, 3),
            Operation("c", "dequeue", None, 4, 5, 2),
        ]
    )
    assert check_consistency(ops, QUEUE, "sequential").allowed is allowed
    assert check_consistency(ops, QUEUE, "causal").allowed is None


def test_the_command(tmp_path):
    assert ("linearizable", *WEAK_MODELS) == CONSISTENCY
    file = tmp_path / "history.ndjson"
    with file.open("w") as out:
        for a in separations.ANSWER_FIRST:
            event = {"process": a.client, "f": "write" if a.writes else "read", "key": a.key}
            for kind, value in ("invoke", a.value if a.writes else None), ("ok", a.value):
                print(json.dumps({**event, "type": kind, "value": value}), file=out)

    def ask(*more):
        return CliRunner().invoke(main, ["linearize", str(file), "--model", *more])

    assert [ask(model).exit_code for model in ("PRAM", "causal", "strict")] == [0, 12, 64]
    assert ask("causal", "--picture", str(tmp_path / "a.html")).exit_code == 64
    assert "9  client c: read(x) = nothing" in ask("causal").output
