"""Plant a fault in a function or in a generated program, by replacing a piece of its text."""

import __future__

import inspect
import sys
import textwrap
from contextlib import contextmanager
from unittest.mock import patch


@contextmanager
def rewritten(owner, name, old, new):
    """Within the context, ``owner.name`` has ``new`` in place of ``old``. A function keeps its
    identity, so modules that have imported it by name get the fault too."""
    found = getattr(owner, name)
    text = found if isinstance(found, str) else textwrap.dedent(inspect.getsource(found))
    assert text.count(old) == 1, f"{name} has `{old}` {text.count(old)} times"
    if isinstance(found, str):
        with patch.object(owner, name, text.replace(old, new)):
            yield
        return
    made, original = {}, found.__code__
    flags = __future__.annotations.compiler_flag
    code = compile(text.replace(old, new), f"<faulty {name}>", "exec", flags)
    exec(code, vars(sys.modules[found.__module__]), made)
    found.__code__ = made[name].__code__
    try:
        yield
    finally:
        found.__code__ = original
