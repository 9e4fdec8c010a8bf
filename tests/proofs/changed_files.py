"""Change a core for one test: in the file that a proof reads, or in a loaded function."""

import inspect
from importlib import import_module

from ballotproof.spec.lang.source import _methods


def edit(module, text, folder, monkeypatch):
    """Give the module this text, for the next `instantiate`."""
    file = folder / f"{module.__name__}.py"
    file.write_text(text, encoding="utf-8")
    monkeypatch.setattr(module, "__file__", str(file))
    front_end = import_module("ballotproof.model_check.frontend.read")
    monkeypatch.setattr(front_end, "require_loaded_code", lambda _: None)


def plant(function, old, new, monkeypatch):
    """Change a function where it is loaded, and keep its file and lines."""
    lines, first = inspect.getsourcelines(function)
    text, made = "".join(lines), {}
    assert text.count(old) == 1
    source = "from __future__ import annotations" + "\n" * (first - 1) + text.replace(old, new)
    exec(compile(source, function.__code__.co_filename, "exec"), function.__globals__, made)
    monkeypatch.delitem(_methods, function, raising=False)  # an earlier test may have read its file
    monkeypatch.setattr(function, "__code__", made[function.__name__].__code__)
