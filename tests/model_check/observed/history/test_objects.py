"""Mutexes, sets, counters, transactions and user-defined objects, against brute force."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof import check_history
from ballotproof.histories import Operation, SharedObject
from ballotproof.model_check.cli import main
from ballotproof.model_check.observed.history.linearize import (
    Budget,
    Linearizable,
    NotLinearizable,
    linearize,
)
from ballotproof.model_check.observed.history.objects import (
    COUNTER,
    MUTEX,
    SET,
    TRANSACTIONS,
    copy_object_with_initial_value,
)
from ballotproof.model_check.observed.history.operation import History

from .test_search import follows

Workload = Callable[[Random, dict[Any, Any], int], tuple[str, Any, Any]]
"""Performs an operation on a store, given a fresh number, and returns name, argument and result."""


def use_mutex(_: Random, store: dict[Any, Any], __: int) -> tuple[str, Any, Any]:
    store["held"] = not store.get("held")
    return "acquire" if store["held"] else "release", None, None


def use_counter(random: Random, store: dict[Any, Any], _: int) -> tuple[str, Any, Any]:
    if random.random() < 0.5:
        return "read", None, store.get("n", 0)
    delta = random.choice((1, 1, 2, -1))
    store["n"] = store.get("n", 0) + delta
    return "add", delta, None


def use_set(random: Random, store: dict[Any, Any], fresh: int) -> tuple[str, Any, Any]:
    if random.random() < 0.4:
        return "read", None, tuple(sorted(store))
    store[fresh] = True
    return "add", fresh, None


def use_transactions(*updates: str) -> Workload:
    def use(random: Random, store: dict[Any, Any], fresh: int) -> tuple[str, Any, Any]:
        steps, reads = list[Any](), list[Any]()
        for n in range(random.randint(1, 3)):
            key, name = (
                fresh // 40 + random.randrange(3),
                random.choice(("r", random.choice(updates))),
            )
            value: Any = 3 * fresh + n
            if name == "r":
                value = None
                reads.append(store.get(key, random.choice((None, ()))))
            elif name == "append":
                store[key] = (*store.get(key, ()), value)
            else:
                store[key] = value = (value,) if "append" in updates else value
            steps.append((name, key, value))
        return "txn", tuple(steps), tuple(reads) or None

    return use


def use_list(random: Random, store: dict[Any, Any], fresh: int) -> tuple[str, Any, Any]:
    if random.random() < 0.3:
        return "show", None, store.get("list", ())
    name = "reset" if fresh < 8 and random.random() < 0.2 else "push"
    store["list"] = (fresh,) if name == "reset" else (*store.get("list", ()), fresh)
    return name, (fresh,) if name == "reset" else fresh, None


def step_list(state: tuple[Any, ...], op: Operation) -> Any:
    if op.name == "show":
        return state if op.pending or op.result == state else None
    return op.argument if op.name == "reset" else (*state, op.argument)


LIST = SharedObject(
    "list", frozenset({"show", "push", "reset"}), (), step_list, lambda op: op.name == "show"
)
STACK = replace(
    LIST, step=lambda s, op: (op.argument, *s) if op.name == "push" else step_list(s, op)
)
"""Its histories look like those of a list, but mostly are not valid."""


def record_history(
    random: Random, use: Workload, length: int, clients: int, faults: float, values: int = 10**9
) -> History:
    """Run clients on one store. A fault performs an operation on an earlier copy of the store."""
    store: dict[Any, Any] = {}
    earlier, ops = dict(store), []
    for n in range(length):
        if random.random() < 0.3:
            earlier = dict(store)
        lost = random.random() < 0.04
        target = (
            dict(earlier) if random.random() < faults or (lost and random.random() < 0.5) else store
        )
        name, argument, result = use(random, target, n % values)
        # Operation n takes effect at time n; the remainders keep all positions distinct.
        called = 2 * length * (n - random.randrange(clients) + clients) + n
        returned = 2 * length * (n + random.randrange(clients) + clients) + length + n
        ops.append(
            Operation(
                n, name, argument, called, None if lost else returned, None if lost else result
            )
        )
    return History.of(ops)


def has_valid_order(ops: frozenset[Operation], shared: SharedObject, state: Any) -> bool:
    """The definition: some operation that no other precedes goes first."""
    ends = [op.returned for op in ops if op.returned is not None]
    return not ends or any(
        has_valid_order(ops - {op}, shared, after)
        for op in ops
        if op.called < min(ends) and (after := shared.step(state, op)) is not None
    )


WORKLOADS: dict[str, tuple[SharedObject, Workload]] = {
    "mutex": (MUTEX, use_mutex),
    "counter": (COUNTER, use_counter),
    "set": (SET, use_set),
    "list-append": (TRANSACTIONS, use_transactions("append")),
    "rw-register": (TRANSACTIONS, use_transactions("w")),
    "user-defined": (LIST, use_list),
    "mixed": (TRANSACTIONS, use_transactions("w", "append")),
    "initial value": (copy_object_with_initial_value(TRANSACTIONS, ()), use_transactions("w")),
    "misleading": (STACK, use_list),
}


@pytest.mark.parametrize("name", WORKLOADS)
def test_verdicts_are_those_of_brute_force(name: str) -> None:
    shared, use = WORKLOADS[name]
    seen = set()
    for seed in range(150):
        random = Random(seed)
        history = record_history(
            random, use, random.randint(2, 8), random.randint(1, 3), 0.25, random.choice((2, 99))
        )

        def is_valid(history: History) -> bool:
            return has_valid_order(frozenset(history), shared, shared.initial)

        found = linearize(history, shared)
        seen.add(type(found))
        assert isinstance(found, Linearizable) == is_valid(history), seed
        if isinstance(found, Linearizable):
            follows(found.order, history, shared)
        else:
            assert isinstance(found, NotLinearizable), seed
            assert not is_valid(found.history), seed
            assert all(is_valid(found.history.until(x)) for x in found.history.returns[-2:-1]), seed
    assert seen == {Linearizable, NotLinearizable}


@pytest.mark.parametrize("name", list(WORKLOADS)[:6])
def test_long_concurrent_histories_take_few_configurations(name: str) -> None:
    shared, use = WORKLOADS[name]
    history = record_history(Random(1), use, 400, 8, 0)
    assert isinstance(linearize(history, shared, Budget(20_000)), Linearizable)


def test_operations_of_a_user_defined_object_keep_their_keys_and_results() -> None:
    def step(state: frozenset[Any], op: Operation) -> Any:
        return state | {op.key} if op.pending or op.result == (op.key not in state) else None

    def add(process: int, key: str) -> list[dict[str, object]]:
        event: dict[str, object] = {"process": process, "f": "add", "key": key}
        return [event | {"type": "invoke"}, event | {"type": "ok", "value": True}]

    names = SharedObject("registry", frozenset({"add"}), frozenset(), step)
    assert check_history(add(0, "a") + add(1, "b"), names)
    assert "client 1 gets add(a) = true" in str(check_history(add(0, "a") + add(1, "a"), names))


# ----------------------------------------------------------------------- files, as Jepsen writes
CASES = [
    ("0 :invoke :acquire nil|0 :ok :acquire nil|1 :invoke :acquire|1 :ok :acquire", 12, "a mutex"),
    (
        "0 :invoke :acquire [1 nil]|0 :ok :acquire [1 nil]|1 :invoke :acquire [2 nil]|"
        "1 :ok :acquire [2 nil]",
        0,
        "a mutex",
    ),
    ("0 :invoke :add 2|0 :ok :add 2|1 :invoke :read nil|1 :ok :read 2", 0, "a counter"),
    ("0 :invoke :add 2|0 :ok :add 2|1 :invoke :read nil|1 :ok :read #{2}", 0, "a set"),
    ("0 :invoke :add 2|0 :ok :add 2|1 :invoke :read nil|1 :ok :read [2 2]", 12, "a set"),
    (
        "0 :invoke :add 2|0 :ok :add 2|1 :invoke :read nil|1 :ok :read :two",
        64,
        ":3: a read of a set",
    ),
    (
        "0 :invoke :txn [[:append 1 5]]|0 :ok :txn [[:append 1 5]]|"
        "1 :invoke :txn [[:r 1 nil]]|1 :ok :txn [[:r 1 []]]",
        12,
        "strictly serializable",
    ),
    (
        "0 :invoke :txn [7 [[:write :x 5] [:read :x nil]]]|"
        "0 :ok :txn [7 [[:write :x 5] [:read :x 5]]]",
        0,
        "strictly serializable",
    ),
    ("0 :invoke :txn [[:w 1 5]]|0 :ok :txn [[:w 1 6]]", 64, ":2: the response has other micro"),
    ("0 :invoke :txn [[:send 1 5]]", 64, ":1: a txn has no micro-operation send"),
    ("0 :invoke :write 1|0 :ok :write 1|1 :invoke :read 1|1 :ok :read 1", 0, "key-value store"),
    (
        "0 :invoke :write 1|0 :ok :write 1|1 :invoke :read :x|1 :ok :read 1",
        64,
        ":4: the response has value 1",
    ),
    (
        "0 :invoke :read nil|0 :ok :read {0 5}|1 :invoke :transfer {:from 0}|1 :fail :transfer",
        64,
        ":3: no object has the operations read, transfer",
    ),
    ("0 :invoke :read [[1 2 3]]", 64, "it takes none"),
    (
        '0 :invoke :get nil|0 :ok :get ""|0 :invoke :put "a"|0 :info :put "a" no (leader|'
        ':nemesis :info :start "{"',
        0,
        "key-value store",
    ),
    ("0 :invoke :write 1|0 :ok|0 :invoke :read nil", 64, ":2: invalid EDN: a line must have"),
]


def run_on(folder: Path, text: str, *options: str) -> tuple[int, str]:
    (folder / "history.txt").write_text(text, encoding="utf-8")
    run = CliRunner().invoke(main, ["linearize", str(folder / "history.txt"), *options])
    return run.exit_code, run.output


@pytest.mark.parametrize(
    "prefix",
    ["", "INFO  jepsen.util - ", "INFO [2024-01-01 10:00:00,000] jepsen worker 0 - jepsen.util "],
)
@pytest.mark.parametrize(("events", "code", "said"), CASES, ids=range(len(CASES)))
def test_the_operations_decide_the_object(tmp_path, prefix, events, code, said) -> None:
    lines = [prefix + event.replace(" ", "\t", 3) + "\n" for event in events.split("|")]
    noise = "INFO  jepsen.core - {:process 0, :type :ok :f :read}\n" * bool(prefix)
    found = run_on(tmp_path, "".join(lines) + noise)
    assert (found[0], said in found[1]) == (code, True), found[1]


def test_an_initial_value(tmp_path: Path) -> None:
    text = "0 :invoke :read nil\n0 :ok :read 0\n"
    assert [
        run_on(tmp_path, text, *x)[0] for x in ([], ["--initial", "0"], ["--initial", "1"])
    ] == [12, 0, 12]
    assert run_on(tmp_path, text, "--initial", "0", "--of", "set")[0] == 64
    assert run_on(tmp_path, text, "--initial", "zero")[0] == 64
