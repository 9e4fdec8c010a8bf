"""The API reference: ``{api} ballotproof.raft`` is an entry for each public name of a module.

Signatures are taken from the source text, so they read as they were written. Autodoc would expand
the type aliases, and read the docstrings as reStructuredText instead of Markdown.
"""

from __future__ import annotations

import ast
import importlib
import inspect
import re
import sys
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from itertools import pairwise

from sphinx.application import Sphinx

WIDTH = 84
API = re.compile(r"(?m)^```\{api\} (\S+)\n```$")
ROLE = re.compile(r":\w+:`~?\.*([^`]+)`")
INTERNAL = {
    "Behaviour": {"notation", "unaliased_states", "for_ever"},
    "ClusterClient": {"call"},
    "Const": {"annotation"},
    "Model": {"at", "span", "universe"},
    "Proof": {"at", "span", "check", "check_arguments", "evaluate_assumptions"},
    "Ranking": {"at", "span"},
    "SharedObject": {"for_operations", "is_pending_read", "is_built_in"},
    "SimulatedCall": {"finish"},
    "Sort": {"prefix", "origin", "index", "tell_from", "element", "is_named"},
    "Step": {"notation"},
    "SubsetOf": {"base", "subset"},
    "TotalOrder": {"origin"},
    "Tuning": {"raft_config"},
}
"""Members that serve ballotproof itself, and that a user does not need."""

Function = ast.FunctionDef | ast.AsyncFunctionDef


@dataclass(frozen=True)
class Entry:
    """A public name, with its signature and its description, and those of its methods."""

    name: str
    signature: str
    doc: str
    members: tuple[Entry, ...] = ()

    def render(self) -> str:
        parts = [f"```python\n{self.signature}\n```", render_docstring(self.doc)]
        if self.members:
            parts += [":::{div} api-members", *(x.render() for x in self.members), ":::"]
        return "\n\n".join(parts)


def list_entries(module_name: str) -> list[Entry]:
    """Describe ``__all__``, and the names that the module loads on demand, alphabetically."""
    module = importlib.import_module(module_name)
    names = sorted({*module.__all__, *getattr(module, "_HOMES", ())}, key=lambda x: (x.lower(), x))
    return [_describe(name, getattr(module, name)) for name in names]


def render_docstring(doc: str) -> str:
    """Turn doctests and literal blocks into fenced code, and roles into plain names."""
    parts = []
    for part in re.split(r"\n\n(?=\S)|(?<=::)\n\n", doc):
        if part.startswith((">>>", " ")):
            language = "pycon" if part.lstrip().startswith(">>>") else "text"
            parts.append(f"```{language}\n{textwrap.dedent(part)}\n```")
        else:
            parts.append(re.sub(r"::$", ":", ROLE.sub(r"`\1`", part)))
    return "\n\n".join(parts)


@cache
def _parse(module_name: str) -> list[ast.stmt]:
    """Return the statements of a module, including those under ``if TYPE_CHECKING``."""
    return _flatten(ast.parse(inspect.getsource(sys.modules[module_name])).body)


def _flatten(body: list[ast.stmt]) -> list[ast.stmt]:
    return [y for x in body for y in ([*x.body, *x.orelse] if isinstance(x, ast.If) else [x])]


def _describe(name: str, value: object) -> Entry:
    for home, module in sorted(sys.modules.items()):
        if home.startswith("ballotproof.") and vars(module).get(name) is value:
            found = [x for x in _list_definitions(_parse(home)) if x.name == name]
            if found and inspect.isclass(value) and value.__name__ == name:
                return _describe_class(value, found[-1])
            if found:
                return next((x for x in found if x.doc), found[-1])
    raise LookupError(f"no module defines {name}")


def _list_definitions(body: list[ast.stmt]) -> Iterator[Entry]:
    for node, following in pairwise([*body, ast.Pass()]):
        if isinstance(node, Function):
            yield Entry(node.name, _format_signature(node), ast.get_docstring(node) or "")
        elif isinstance(node, ast.ClassDef):
            bases = ", ".join(map(ast.unparse, node.bases))
            head = f"class {node.name}({bases})".removesuffix("()")
            members = tuple(_list_definitions(_flatten(node.body)))
            yield Entry(node.name, head, ast.get_docstring(node) or "", members)
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            target = node.targets[0] if isinstance(node, ast.Assign) else node.target
            doc = ast.get_docstring(ast.Module([following], [])) or ""
            text = textwrap.fill(ast.unparse(node), WIDTH, subsequent_indent="    ")
            yield Entry(ast.unparse(target), text, doc)


def _describe_class(cls: type, own: Entry) -> Entry:
    """Members without a description, such as most fields, are shown as the body of the class."""
    members: dict[str, Entry] = {}
    for base in reversed(cls.__mro__):
        if base.__module__.startswith("ballotproof."):
            for entry in _list_definitions(_parse(base.__module__)):
                if entry.name == base.__name__:
                    hidden = INTERNAL.get(entry.name, set())
                    members |= {x.name: x for x in entry.members if x.name not in hidden}
    public = [x for name, x in members.items() if name[0] != "_" or name == "__init__"]
    body = textwrap.indent("\n".join(x.signature for x in public if not x.doc), "    ")
    signature = f"{own.signature}:\n{body}" if body else own.signature
    return Entry(own.name, signature, own.doc, tuple(x for x in public if x.doc))


def _format_signature(node: Function) -> str:
    result = ast.unparse(node.returns) if node.returns else "None"
    if any(ast.unparse(x).endswith("property") for x in node.decorator_list):
        return f"{node.name}: {result}"
    head = f"{'async ' * isinstance(node, ast.AsyncFunctionDef)}def {node.name}"
    parameters = _split_parameters(ast.unparse(node.args))
    if len(line := f"{head}({', '.join(parameters)}) -> {result}") <= WIDTH:
        return line
    return "\n".join([f"{head}(", *(f"    {x}," for x in parameters), f") -> {result}"])


def _split_parameters(text: str) -> list[str]:
    """Split at the commas outside brackets, and put spaces around the sign of each default."""
    parameters: list[str] = []
    depth = 0
    for part in text.split(", "):
        parameters.append(f"{parameters.pop()}, {part}" if depth else part)
        depth += sum(map(part.count, "([{")) - sum(map(part.count, ")]}"))
    return [x.replace("=", " = ", 1) for x in parameters]


def render_module(module_name: str) -> str:
    """Write an index of the names, and a section for each."""
    entries = list_entries(module_name)
    index = " · ".join(f"[{x.name}](#{x.name.lower()})" for x in entries)
    sections = (f"## `{x.name}`\n\n{x.render()}" for x in entries)
    return "\n\n".join([f"{{.facts}}\n{index}", *sections])


def expand_page(app: Sphinx, page: str, source: list[str]) -> None:
    """Expand before parsing, since MyST would put a directive's index after its sections."""
    source[0], count = API.subn(lambda found: render_module(found[1]), source[0])
    if count:
        app.env.note_reread()  # the entries follow the source


def setup(app: Sphinx) -> dict[str, bool]:
    app.connect("source-read", expand_page)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
