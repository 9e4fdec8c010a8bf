"""Call a Python function for the page. The other end is ``Python.call`` in static/python.js."""

from __future__ import annotations

import importlib
import json
from collections.abc import Callable


def dispatch(name: str, keywords: str, report: Callable[[str], object] | None) -> str:
    """Call ``module.function``. The keyword arguments, the reports and the result are JSON."""
    module, _, function = name.rpartition(".")
    arguments = json.loads(keywords)
    if report is not None:
        arguments["report"] = lambda value: report(json.dumps(value))
    return json.dumps(getattr(importlib.import_module(module), function)(**arguments))
