"""What is made of a specification is kept for that one alone, and no longer than it."""

import weakref
from dataclasses import replace

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.passes.memoise import memoise_per_spec
from ballotproof.spec.consensus import MODELS


def test_it_goes_by_identity_and_options_and_ends_with_the_specification():
    copied = memoise_per_spec(lambda spec, **_: replace(spec))
    spec = replace(read(MODELS[0].protocol, MODELS[0]))
    made = weakref.ref(copied(spec))
    assert copied(spec) is made()
    assert copied(spec, sparing=True) is not made()
    assert copied(replace(spec)) is not made()
    del spec
    assert made() is None
