"""A use of a record is lowered to the word that its layout gives."""

import pytest

from ballotproof.model_check.native.machine.records import Embedded, Items, Record, lower_records
from ballotproof.spec.lang.errors import InternalError


class Entry(Record):
    term: int
    votes: int = Embedded(3)
    next: int


RECORDS = {"Entry": Entry, "Items": Items}


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("Entry(2).term", 102),
        ("Entry(2).next", 106),
        ("Entry(1 << 1).votes * 2", 6),
        ("Items(Entry(2).votes)[1 | 2]", 107),
        ("Entry(Items(3)[0] - 100).next + Entry.WORDS", 113),
    ],
)
def test_a_field_is_its_word(text, value):
    assert eval(lower_records(text, RECORDS), {"M": range(100, 200)}) == value


@pytest.mark.parametrize("text", ["Entry(2).trem", "Entry(2)[0]", "Entry(2)", "Entry(2"])
def test_any_other_use_is_refused(text):
    with pytest.raises(InternalError):
        lower_records(text, RECORDS)
