"""Plant a fault in a function or in a generated program, by replacing a piece of its text."""

import __future__

import inspect
import sys
import textwrap
from contextlib import contextmanager
from unittest.mock import patch


@contextmanager
def rewritten(owner, name, old, new, *more):
    """Within the context, ``owner.name`` has ``new`` in place of ``old``. A function keeps its
    identity, so modules that have imported it by name get the fault too. ``more`` are further
    pairs of an old and a new text."""
    found = getattr(owner, name)
    text = found if isinstance(found, str) else textwrap.dedent(inspect.getsource(found))
    for before, after in ((old, new), *more):
        assert text.count(before) == 1, f"{name} has `{before}` {text.count(before)} times"
        text = text.replace(before, after)
    if isinstance(found, str):
        with patch.object(owner, name, text):
            yield
        return
    made, original = {}, found.__code__
    flags = __future__.annotations.compiler_flag
    code = compile(text, f"<faulty {name}>", "exec", flags)
    exec(code, vars(sys.modules[found.__module__]), made)
    found.__code__ = made[name].__code__
    try:
        yield
    finally:
        found.__code__ = original
