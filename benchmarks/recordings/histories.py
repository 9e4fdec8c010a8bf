"""The history checker beside Porcupine: on those that come with it, on many small ones that are
drawn at random, and on two long ones."""

from __future__ import annotations

import json
import tempfile
import time
from pathlib import Path
from random import Random
from typing import Any

from ballotproof.model_check.observed.history.linearize import (
    Linearizable,
    NotLinearizable,
    linearize,
)
from ballotproof.model_check.observed.history.objects import KEY_VALUE
from ballotproof.model_check.observed.history.read import read_history

from ..process import Failed, ours
from ..row import Row, Settings
from .porcupine import Checked, Porcupine, public_histories

__all__ = ["beside_porcupine", "write_history"]

LONG = 1_000_000
SMALL = 300
SEED = 1


def beside_porcupine(settings: Settings) -> list[Row]:
    """First that both give the same verdicts, then how long they take."""
    del settings
    with tempfile.TemporaryDirectory(prefix="ballotproof-histories-") as name:
        folder = Path(name)
        try:
            peer = Porcupine(folder)
        except Failed as failure:
            return [Row("histories beside Porcupine", f"not measured: {failure}")]
        rows = [_public(peer, folder), _small(peer, folder)]
        for keys, values in ((100, 5), (1000, LONG)):
            rows.append(_long(peer, folder / "long.ndjson", keys, values))
    return rows


def _public(peer: Porcupine, folder: Path) -> Row:
    files = public_histories(peer.home, folder)
    mine, theirs = _same_verdicts(peer, files)
    return Row(
        f"the slowest of {len(files)} public histories",
        f"ours {max(mine):.2f} s, Porcupine {max(theirs):.2f} s",
    )


def _small(peer: Porcupine, folder: Path) -> Row:
    random = Random(SEED)
    files = [folder / f"{number}.ndjson" for number in range(SMALL)]
    for file in files:
        write_history(
            file,
            random,
            random.randint(10, 300),
            clients=random.randint(2, 8),
            keys=random.randint(1, 4),
            values=random.choice((3, 5, 1000)),
            lies=random.randint(0, 2),
        )
    mine, theirs = _same_verdicts(peer, files)
    return Row(
        f"{SMALL} random histories of a key-value store, all with the same verdict",
        f"ours {sum(mine):.1f} s, Porcupine {sum(theirs):.1f} s",
    )


def _same_verdicts(peer: Porcupine, files: list[Path]) -> tuple[list[float], list[float]]:
    """How long each takes for each file. **Errors** Failed where they disagree."""
    theirs = peer.check(files)
    mine = [_check_history(file) for file in files]
    for file, x, y in zip(files, mine, theirs, strict=True):
        if x.verdict != y.verdict:
            raise Failed(f"{file.name}: {x.verdict}, and to Porcupine {y.verdict}")
    return [x.took_s for x in mine], [x.took_s for x in theirs]


def _check_history(file: Path) -> Checked:
    history = read_history(file)
    begin = time.perf_counter()
    found = linearize(history, KEY_VALUE)
    took_s = time.perf_counter() - begin
    names = {Linearizable: "Ok", NotLinearizable: "Illegal"}
    return Checked(names.get(type(found), "Unknown"), took_s)


def _long(peer: Porcupine, file: Path, keys: int, values: int) -> Row:
    """The whole command, reading included, and of Porcupine what it takes after that."""
    write_history(file, Random(SEED), LONG, clients=50, keys=keys, values=values, lies=0)
    mine = ours("linearize", str(file))
    (theirs,) = peer.check([file], most_s=300)
    return Row(
        f"{LONG:,} operations of 50 clients on {keys} keys, {values:,} different values",
        f"ours {mine.wall_s:.0f} s ({mine.cpu_s:.0f} s CPU, {mine.peak_bytes / 2**30:.1f} GiB), "
        f"Porcupine {theirs.took_s:.0f} s after reading ({theirs.verdict})",
    )


def write_history(
    file: Path, random: Random, operations: int, *, clients: int, keys: int, values: int, lies: int
) -> None:
    """A history of a key-value store in the form that ``linearize`` reads. Clients call as soon as
    they have an answer; each operation takes effect at some moment before that. So many of the
    answers are lies."""
    store: list[Any] = [None] * keys
    calls: list[dict[str, Any] | None] = [None] * clients
    answers: list[dict[str, Any] | None] = [None] * clients
    spoiled = {random.randrange(operations // 2, operations) for _ in range(lies)}
    called = answered = 0
    with file.open("w", encoding="utf-8") as out:
        while answered < operations:
            client = random.randrange(clients)
            call, answer = calls[client], answers[client]
            if call is None:
                if called == operations:
                    continue
                called += 1
                name = random.choice(("read", "read", "write", "write", "cas"))
                call = {
                    "process": client,
                    "type": "invoke",
                    "f": name,
                    "key": random.randrange(keys),
                }
                if name == "write":
                    call["value"] = random.randrange(values)
                elif name == "cas":
                    call["value"] = [random.randrange(values), random.randrange(values)]
                calls[client] = call
                out.write(json.dumps(call) + "\n")
            elif answer is None:
                key, value = call["key"], call.get("value", ())
                answer = {**call, "type": "ok"}
                if call["f"] == "read":
                    answer["value"] = store[key]
                elif call["f"] == "write":
                    store[key] = value
                else:
                    answer["result"] = store[key] == value[0]
                    store[key] = value[1] if answer["result"] else store[key]
                answers[client] = answer
            else:
                if answered in spoiled and answer["f"] == "read":
                    answer["value"] = random.randrange(values)
                answered += 1
                calls[client] = answers[client] = None
                out.write(json.dumps(answer) + "\n")
