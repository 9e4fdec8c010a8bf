"""Searches that share their program, for tests that search one model many times and do not change
how programs are made."""

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.machine.cache import PROGRAM, Cache, find_cache_folder
from ballotproof.model_check.native.search import breadth_first_search

_SYSTEMS = {}


def system_of(model):
    if id(model) not in _SYSTEMS:  # which then keeps the model alive
        _SYSTEMS[id(model)] = model, Interpreter(read(model.protocol, model), model)
    return _SYSTEMS[id(model)][1]


def native(*given, **options):
    return breadth_first_search.explore_natively(
        *given, **options, kept=Cache(find_cache_folder(), kind=PROGRAM)
    )
