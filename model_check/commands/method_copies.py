"""Copy the methods of a base into a new file, with the imports that they need."""

from __future__ import annotations

import ast
import inspect
import sys
import textwrap
from collections.abc import Iterable, Iterator
from typing import Any

from ...spec import lang
from ...spec.lang.cluster import Cluster
from ...spec.lang.protocol import Protocol

__all__ = ["copy_methods", "import_lines"]


def copy_method(method: Any) -> tuple[str, list[tuple[str, object, str]]]:
    """Return the text of a method for a subclass, and the globals that it names, with their
    values and module."""
    home = sys.modules[method.__module__]
    source = textwrap.dedent(inspect.getsource(method)).rstrip()
    if "super" in method.__code__.co_names:
        source = replace_body_with_super_call(source)
    names = {node.id for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Name)}
    return source, [(n, vars(home)[n], home.__name__) for n in sorted(names) if n in vars(home)]


def copy_methods(methods: Iterable[Any]) -> tuple[str, list[tuple[str, object, str]]]:
    """The same, for several methods."""
    copies = [*map(copy_method, methods)]
    return "\n\n".join(text for text, _ in copies), [x for _, used in copies for x in used]


def replace_body_with_super_call(source: str) -> str:
    """Replace a method's body by a call of ``super()``. A copy of a method that itself calls
    ``super()`` would reach the original and do its work twice."""
    (method,) = ast.parse(source).body
    assert isinstance(method, ast.FunctionDef)
    call = f"super().{method.name}({', '.join(a.arg for a in method.args.args[1:])})"
    gives = method.returns is not None and ast.unparse(method.returns) != "None"
    doc = method.body[:1] if ast.get_docstring(method) else []
    method.body = [*doc, *ast.parse("return " * gives + call).body]
    return ast.unparse(method)


def _is_importable(module: str) -> bool:
    """Whether another process finds a module by this name, unlike one made at run time."""
    return getattr(sys.modules.get(module), "__spec__", None) is not None


def import_lines(
    used: Iterable[tuple[str, object, str]], protocol: type[Protocol] | None
) -> Iterator[str]:
    """Generate one import per module for the used names, the protocol and its models."""
    of = {protocol.__module__: [protocol.__name__]} if protocol else {}
    for name, value, home in used:
        if inspect.ismodule(value) and _is_importable(value.__name__):
            yield f"import {value.__name__}" + f" as {name}" * (name != value.__name__)
            continue
        if name in lang.__all__ or value is Cluster:
            source = "ballotproof"
        else:
            own = getattr(value, "__module__", "")
            source = (
                own if _is_importable(own) and vars(sys.modules[own]).get(name) is value else home
            )
        of.setdefault(source, []).append(name)
    for module in sorted(of):
        if protocol and module == protocol.__module__:
            yield f"from {module} import MODELS as KNOWN"
        yield f"from {module} import {', '.join(sorted(set(of[module])))}"
