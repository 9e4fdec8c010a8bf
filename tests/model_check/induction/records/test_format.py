"""The reader of lock files returns a record or says why it cannot, whatever the bytes are."""

import json
import random

import pytest

from ballotproof.model_check.induction.records.format import (
    MOST_BYTES,
    MOST_STEPS,
    Part,
    Record,
    UnreadableRecordError,
    format_lock,
    parse_lock,
)

PARTS = {"g0": Part(("a", "b'"), ("witness goal:AN0", "instance a:AN0 #0.0")), "g1/p0": Part()}
RECORDS = {
    "Lemmas/lemmas": Record({"copy/a": PARTS, "any state/b": {}}),
    "Core/any size": Record({"copy/a": {"": Part(("é",), (), "all")}}),
}
TEXT = """\
{"format":"ballotproof record","version":1,"proofs":{
"Core/any size":{
"queries":{
"copy/a":{"":{"lemmas":["\\u00e9"],"steps":[],"opaque":"all"}}
}
},
"Lemmas/lemmas":{
"queries":{
"any state/b":{},
"copy/a":{"g0":{"lemmas":["a","b'"],"steps":["witness goal:AN0","instance a:AN0 #0.0"]},"g1/p0":{}}
}
}
}}
"""


def test_version_1_is_written_and_read():
    assert format_lock(RECORDS) == TEXT
    assert parse_lock(TEXT.encode()) == RECORDS


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ('"version":1', '"version":2', "its format is not version 1"),
        ("ballotproof record", "other", "it is not a lock file of ballotproof"),
        ('"steps":[]', '"steps":1', "it is damaged"),
        ('"g1/p0":{}', '"g1":{"opaque":"some"}', "it is damaged"),
        ("witness goal:AN0", "x" * 5_000, "it is damaged"),
        ('"witness goal:AN0"', ",".join(['""'] * MOST_STEPS), "it is damaged"),
        ('"proofs"', f'"other":{"[" * 100_000},"proofs"', "it is damaged"),
        ("\\u00e9", "\\ud800", "it is damaged"),
    ],
    ids=["version", "format", "type", "choice", "long step", "many steps", "deep", "surrogate"],
)
def test_what_is_wrong_is_named(old, new, reason):
    with pytest.raises(UnreadableRecordError, match=reason):
        parse_lock(TEXT.replace(old, new).encode())


def test_a_huge_file_is_not_parsed():
    with pytest.raises(UnreadableRecordError, match="larger than 32 MiB"):
        parse_lock(TEXT.encode().ljust(MOST_BYTES + 1))


def test_damaged_bytes_are_refused_or_read_as_plain_json_reads_them(sample):
    rng, read = random.Random(0), 0
    for _ in range(1_000 if sample else 20_000):
        data = bytearray(TEXT.encode())
        for _ in range(rng.randint(1, 3)):
            at, other = rng.randrange(len(data)), rng.randrange(len(data))
            new = rng.choice([b"", rng.randbytes(1), b"null", b"[", data[other : other + 20]])
            data[at : at + rng.randrange(4)] = new
        try:
            records = parse_lock(bytes(data))
        except UnreadableRecordError:
            continue
        read += 1
        assert records.keys() == json.loads(data.decode(errors="replace"))["proofs"].keys()
        assert parse_lock(format_lock(records).encode()) == records
    assert read > 20
