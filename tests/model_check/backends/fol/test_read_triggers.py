"""A wrong pattern only makes a large proof slow, so these tests look at the patterns themselves."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.read_triggers import ReadTriggers, mention_tag
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature


def call(name, *arguments, sort=t.INT):
    return t.apply_function(t.Function(name, tuple(x.sort for x in arguments), sort), arguments)


def choice(name):
    return t.ite(call(name, sort=t.BOOL), call(f"{name}.then"), call(f"{name}.else"))


I, J = t.variable("i", t.INT), t.variable("j", t.INT)  # noqa: E741  # the usual name of an index


def add_triggers(body, integers="read"):
    triggers = ReadTriggers(Signature(EncodingOptions(tags=False, integers=integers)), ())
    return [x for _, x in triggers([("lemma", t.forall((I, J), t.TRUE, body))])]


def sent(key):
    return call("sent", I, J, call("log", key), sort=t.BOOL)


def test_a_row_of_integers_is_triggered_by_its_read_in_each_branch():
    lemma, *_ = add_triggers(sent(choice("c")))
    assert {*lemma.patterns} == {(sent(call("c.then")),), (sent(call("c.else")),)}


def test_a_read_with_many_branches_is_not_multiplied():
    lemma, *_ = add_triggers(sent(call("pair", *map(choice, "abc"))))
    assert len(lemma.patterns) <= 1


def test_the_axioms_of_an_order_get_no_patterns():
    lemma, *_ = add_triggers(call("Ballot.<=", I, J, sort=t.BOOL))
    assert not lemma.patterns


@pytest.mark.parametrize("integers", ["read", "all"])
def test_zero_is_tagged_if_only_reads_trigger(integers):
    facts = add_triggers(sent(call("key")), integers)
    assert (mention_tag(t.int_literal(0)) in facts) == (integers == "read")


@pytest.mark.parametrize("integers", ["read", "all"])
def test_the_keys_of_a_witness_are_tagged_only_if_all_integers_trigger(integers):
    triggers = ReadTriggers(Signature(EncodingOptions(tags=False, integers=integers)), ())
    (_, claim), *_ = triggers([("claim", t.exists((I, J), t.TRUE, sent(I)))])
    assert (mention_tag(call("log", I)) in t.subterms(claim)) == (integers == "all")
