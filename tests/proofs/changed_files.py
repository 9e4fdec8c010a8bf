"""Let a proof read a changed file of a core, without loading the change."""

from importlib import import_module


def edit(module, text, folder, monkeypatch):
    """Give the module this text, for the next `instantiate`."""
    file = folder / f"{module.__name__}.py"
    file.write_text(text, encoding="utf-8")
    monkeypatch.setattr(module, "__file__", str(file))
    front_end = import_module("ballotproof.model_check.frontend.read")
    monkeypatch.setattr(front_end, "require_loaded_code", lambda _: None)
