"""A varied message changes the state only where that has the message."""

from ballotproof.model_check.induction.validation.nearby_steps import substitute
from ballotproof.model_check.ir import sorts as s


def test_a_tuple_of_numbers_that_is_encoded_like_the_message_stays():
    message = s.RecordSort("Vote", (("term", s.INT),))
    old, new = (0, 1), (0, 7)
    numbers, sent = s.TupleSort((s.INT, s.INT)), s.TupleSort((s.INT, message))
    assert substitute(frozenset({old}), s.SetSort(numbers), old, new) == {old}
    assert substitute(frozenset({old}), s.SetSort(message), old, new) == {new}
    assert substitute(frozenset({(2, old)}), s.SetSort(sent), old, new) == {(2, new)}
