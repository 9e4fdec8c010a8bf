"""Triggers for the links of a proof with ``triggers="reads"``. They change no formula's meaning.

A broadcast adds a message for each of some positions, say a follower and a batch. The weakest
precondition has a quantifier over these positions, and the transition says that a new message has
such positions, its *witnesses*. The link must instantiate the first with the second.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from itertools import product

from ...backends.fol import terms as t
from ...backends.fol.read_triggers import branches_of, mention_tag
from ...backends.fol.terms import Function, Term

__all__ = ["match_witnesses", "tag_all_witnesses", "tag_witnesses", "without_tags_on_records"]

WIDE = 4
"""A quantifier with this many variables is taken to range over the fields of a record."""


def tag_witnesses(definition: Term, *, jointly: bool) -> Term:
    """Tag the witnesses in the definition of a set, each by itself or ``jointly``. They are Skolem
    terms below a universal quantifier, which no other trigger would find."""

    @cache
    def tag(f: Term) -> Term:
        if not f.free or f.op == "forall":
            return f
        if f.op == "exists":
            tags = [_joint_tag(f)] if jointly else map(mention_tag, f.binders)
            return t.exists(f.binders, t.conjunction(tags), f.args[0], f.patterns)
        return t.map_direct_subterms(f, tag) if f.args else f

    return t.conjunction(
        t.forall(f.binders, t.TRUE, tag(f.args[0]), f.patterns) if f.op == "forall" else f
        for f in t.conjuncts(definition)
    )


@cache
def tag_all_witnesses(f: Term, polarity: bool | None = True) -> Term:
    """Tag each witness that a true formula can create, at any depth. That finds more instances than
    :func:`tag_witnesses`, which is too many for a large transition."""
    if not f.binders:
        signs = iter(t.argument_polarities(f, polarity))
        return (
            t.map_direct_subterms(f, lambda x: tag_all_witnesses(x, next(signs))) if f.args else f
        )
    is_witness = polarity is (f.op == "exists")
    tags = t.conjunction(map(mention_tag, f.binders if is_witness else ()))
    body = tag_all_witnesses(f.args[0], polarity)
    return (t.forall if f.op == "forall" else t.exists)(f.binders, tags, body, f.patterns)


def match_witnesses(f: Term, tags: Collection[Function]) -> Term:
    """Instantiate the quantifiers over positions only with witnesses that have a joint tag."""
    if f.op == "forall":
        if any(x.sort.endswith("/object") for x in f.binders):
            return f  # over earlier messages
        if all(x.name.startswith("i?") for x in f.binders) and _joint_tag(f).function in tags:
            return t.forall(f.binders, t.TRUE, f.args[0], [(_joint_tag(f),)])
        return t.forall(f.binders, t.TRUE, match_witnesses(f.args[0], tags), f.patterns)
    if f.binders or not f.args:
        return f
    signs = iter(t.argument_polarities(f, True))
    return t.map_direct_subterms(f, lambda x: match_witnesses(x, tags) if next(signs) else x)


def _joint_tag(f: Term) -> Term:
    sorts = tuple(x.sort for x in f.binders)
    return t.apply_function(Function(f"mentioned.{'.'.join(sorts)}", sorts, t.BOOL), f.binders)


@cache
def without_tags_on_records(f: Term) -> Term:
    """Let a quantifier over a set of wide records match only tests of membership, and leave the
    fields of its Skolem record untagged. Tags there give too many instances."""
    if not f.binders:
        return t.map_direct_subterms(f, without_tags_on_records) if f.args else f
    body, patterns = without_tags_on_records(f.args[0]), f.patterns
    if len(f.binders) >= WIDE:
        tags = (mention_tag(x) for x in f.binders if x.sort == t.INT)
        body, scope = t.replace_subterms(body, dict.fromkeys(tags, t.TRUE)), {*f.free, *f.binders}
        tests = [
            (t.apply_function(x.function, args),)
            for x in t.subterms(body)
            if x.function is not None and x.free <= scope and set(f.binders) <= set(x.args)
            for args in product(*map(branches_of, x.args))
        ]
        patterns = tuple(tests) or patterns
    return (t.forall if f.op == "forall" else t.exists)(f.binders, t.TRUE, body, patterns)
