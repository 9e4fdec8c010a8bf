"""The public names of modules, with the parameters of all that can be called.

``python -m tests.compatibility.public_names CHECKOUT`` lists them, as `names.txt` does. A line is a
name, or a class and all that is defined in it::

    ballotproof.impl.example
      TICKS                                          neither a class nor a function
      retry(call, *, ticks=)                         `ticks` has a default, and goes by its name
      Server(node, log=): leader(); role; term       a class: how it is made, methods, the rest
"""

from __future__ import annotations

import importlib
import inspect
import pkgutil
import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from enum import EnumMeta
from pathlib import Path
from types import ModuleType
from typing import Any

import ballotproof
from ballotproof import proofs

OURS = "ballotproof."

PACKAGES = (
    "spec",
    "proofs",
    "examples",
    "raft",
    "paxos",
    "recovery",
    "lab.paxos",
    "lab.raft",
    "strategies",
    "impl.core",
    "impl.detector",
    "impl.paxos",
    "impl.raft",
    "impl.host.cluster.client",
    "impl.host.live.client",
    "impl.host.simulator",
    "impl.host.storage.failures",
    "impl.host.storage.files",
    "impl.host.storage.in_memory_files",
    "impl.host.storage.kept",
    "impl.host.storage.owner",
    "impl.host.storage.store",
    "impl.host.transport.address",
    "impl.host.transport.security",
)
"""Modules, and packages with every module in them, whose names are all public. The modules inside
`spec.lang` are not: users import the language from the package itself."""

RETURNED = ("HistoryResult", "Result")
"""Documented classes that users receive and need not import."""

IMPORT = re.compile(r"^ *from (ballotproof[\w.]*) import (\([^)]*\)|[\w, ]+)", re.MULTILINE)


def listing(checkout: Path) -> Iterator[str]:
    """Yield the lines of the listing for the installed package and the manual in `checkout`."""
    names = documented_imports(checkout)
    names["ballotproof"] |= {*ballotproof.__all__, *RETURNED}
    for package in PACKAGES:
        for module in modules(importlib.import_module(OURS + package)):
            if not module.__name__.startswith(OURS + "spec.lang."):
                names[module.__name__] |= set(public(module))
    for place in sorted(filter(names.get, names)):
        module = importlib.import_module(place)
        yield place
        yield from ("  " + described(name, getattr(module, name)) for name in sorted(names[place]))


def documented_imports(checkout: Path) -> defaultdict[str, set[str]]:
    """Find the names that the README and the manual import, by module."""
    names: defaultdict[str, set[str]] = defaultdict(set)
    for page in [checkout / "README.md", *(checkout / "docs").rglob("*.md")]:
        for module, imported in IMPORT.findall(page.read_text(encoding="utf-8")):
            names[module] |= set(re.findall(r"\w+", re.sub(r" as \w+", "", imported)))
    return names


def modules(first: ModuleType) -> Iterator[ModuleType]:
    """A module, and every one in it, however deep, that is not internal."""
    yield first
    internal = {f"{OURS}proofs.{x}" for x in getattr(proofs, "INTERNAL", ())}  # 0.4.0 has none
    internal.add(f"{OURS}spec.broken.features")  # these are loaded by their paths
    for found in pkgutil.iter_modules(getattr(first, "__path__", ()), f"{first.__name__}."):
        if "._" not in found.name and found.name not in internal:
            yield from modules(importlib.import_module(found.name))


def public(module: ModuleType) -> list[str]:
    """What `import *` gives; without `__all__`, what the module itself defines."""
    said = getattr(module, "__all__", None)
    if said is not None:
        return sorted(name for name in said if not name.startswith("_"))
    return sorted(
        name
        for name, value in vars(module).items()
        if not name.startswith("_")
        and name != "annotations"
        and not isinstance(value, ModuleType)
        and getattr(value, "__module__", module.__name__) == module.__name__
    )


def described(name: str, value: Any) -> str:
    if not inspect.isclass(value):
        return name + parameters(value)
    members = sorted(members_of(value)) if value.__module__.startswith(OURS) else []
    return name + parameters(value) + ": " * bool(members) + "; ".join(members)


def members_of(of: type) -> Iterator[str]:
    """What this class itself defines, but for what its parameters say already."""
    made_from = {name for name, _, _ in taken(of) or ()}
    for name, raw in vars(of).items():
        if name.startswith("_") or name in made_from:
            continue
        if isinstance(raw, staticmethod | classmethod) or inspect.isfunction(raw):
            yield name + parameters(getattr(of, name))
        else:
            yield name
    if not isinstance(of, EnumMeta):
        fields = inspect.get_annotations(of)
        yield from (f for f in fields if not f.startswith("_") and f not in {*made_from, *vars(of)})


Parameter = tuple[str, str, bool]
"""Its name; how it is given: by `position`, by `name`, or as one of any number, `*` and `**`; and
whether it can be left out."""

KINDS = {
    inspect.Parameter.POSITIONAL_ONLY: "position",
    inspect.Parameter.POSITIONAL_OR_KEYWORD: "position",
    inspect.Parameter.KEYWORD_ONLY: "name",
    inspect.Parameter.VAR_POSITIONAL: "*",
    inspect.Parameter.VAR_KEYWORD: "**",
}


def taken(value: Any) -> list[Parameter] | None:
    """The parameters that are public, without `self`; None of what is not for calling, such as an
    enumeration, or where Python does not know them."""
    if isinstance(value, EnumMeta) or getattr(value, "_is_protocol", False):
        return None
    if not inspect.isclass(value) and not inspect.isroutine(value):
        return None
    try:
        found = inspect.signature(value).parameters.values()
    except (TypeError, ValueError):
        return None
    return [
        (p.name, KINDS[p.kind], p.default is not p.empty)
        for p in found
        if p.name != "self" and not p.name.startswith("_")
    ]


def parameters(value: Any) -> str:
    """As `(a, b=, *, c)`."""
    found = taken(value)
    if found is None:
        return ""
    shown, star = [], False
    for name, kind, optional in found:
        if kind == "name" and not star:
            shown.append("*")
        star |= kind in {"name", "*"}
        shown.append((kind if "*" in kind else "") + name + "=" * optional)
    return f"({', '.join(shown)})"


def read_parameters(text: str) -> list[Parameter]:
    """The inverse of `parameters`.

    >>> read_parameters("a, b=, *, c, **more")
    [('a', 'position', False), ('b', 'position', True), ('c', 'name', False), ('more', '**', False)]
    """
    found: list[Parameter] = []
    how = "position"
    for part in filter(None, text.split(", ")):
        name = part.lstrip("*").removesuffix("=")
        stars = part[: len(part) - len(part.lstrip("*"))]
        if stars:
            how = "name"
        if name:
            found.append((name, stars or how, part.endswith("=")))
    return found


if __name__ == "__main__":
    print("\n".join(listing(Path(sys.argv[1]))))
