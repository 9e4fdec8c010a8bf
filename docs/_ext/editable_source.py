"""Turn a shipped model into a file that stands alone, with a part of it for the reader to edit."""

from __future__ import annotations

import ast
import importlib.util
import inspect
import re
import sys
import textwrap
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from types import ModuleType
from typing import TypedDict

from ballotproof.model_check.discovery.discover import FoundModel, find_models, shipped_models
from ballotproof.spec.lang.model import Model, NoFailure

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "_playground" / "python"))

from page_checker import KnownBug, label_models
from recorded import file_of

INDENT = 4


class Source(TypedDict):
    """A file: ``before``, then ``text`` indented by ``indent`` columns, then ``after``.

    ``model`` is the one of its ``models`` to check.
    """

    file: str
    before: str
    text: str
    after: str
    indent: int
    model: str
    models: list[str]


def whole_file(file: str, text: str) -> Source:
    """Make all of a text editable. Its first model is checked."""
    return {
        "file": file,
        "before": "",
        "text": text.rstrip("\n"),
        "after": "\n",
        "indent": 0,
        "model": "",
        "models": [],
    }


def make_edit(text: str, edit: str) -> str:
    """Apply ``OLD => NEW``. **Errors** ValueError unless ``OLD`` occurs once.

    >>> make_edit("if a and b:", "and b =>")
    'if a:'
    """
    old, new = map(str.strip, edit.split("=>"))
    if text.count(old) != 1:
        raise ValueError(f"the text must contain `{old}` once")
    return text.replace(old, new) if new else re.sub(rf"\s*{re.escape(old)}", "", text)


def build_source(
    found: FoundModel, rules: Sequence[str] = (), *, is_exercise: bool = False
) -> Source:
    """Copy the module of a model. The methods ``rules`` are editable; without any, all of it is.

    **Errors** ValueError for a rule that cannot be edited there.
    """
    name = found.module.partition("::")[0]
    module = sys.modules[f"ballotproof.{name if name.startswith('examples.') else f'spec.{name}'}"]
    models = label_models(module.MODELS if hasattr(module, "MODELS") else [found.model])
    text = _adapt_models(_read_with_absolute_imports(module), found.model, models, is_exercise)
    source = whole_file(f"{name.rpartition('.')[2]}.py", text)
    source["model"] = next((label for label, model in models.items() if model is found.model), "")
    source["models"] = list(models)
    if rules:
        if found.model.protocol.__module__ != module.__name__:
            raise ValueError(f"{name} does not define the protocol of {found.identity}")
        source["before"], source["text"], source["after"] = _split_at_rules(
            text, module, found.model.protocol, rules
        )
        source["indent"] = INDENT
    return source


def find_known_bugs(found: FoundModel, rules: Sequence[str]) -> list[KnownBug]:
    """Return the recorded runs of the shipped bugs that change only these rules of a protocol."""
    protocol = found.model.protocol
    return [
        {
            "target": bug.identity,
            "names_from": protocol.__module__,
            "steps": file_of(bug).read_text(encoding="utf-8").partition("\n\n")[0],
        }
        for bug in (list_bugs_of_rules(rules) if rules else ())
        if protocol in bug.model.protocol.__mro__[1:]
        and all(getattr(bug.model.protocol.__mro__[1], x) is getattr(protocol, x) for x in rules)
    ]


@cache
def _list_refuted_models() -> list[FoundModel]:
    return [found for found in shipped_models() if file_of(found).exists()]


def list_bugs_of_rules(rules: Sequence[str]) -> list[FoundModel]:
    """Return the refuted models of the classes that override only methods of these names."""
    return [
        bug
        for bug in _list_refuted_models()
        if (changed := {name for name in vars(bug.model.protocol) if name[0] != "_"})
        and changed <= set(rules)
    ]


def build_example(module: str) -> Source:
    """Copy a shipped module, with its first quick model selected."""
    source = build_source(find_models(module)[0])
    source["model"] = source["models"][0]
    source["text"] = re.sub(
        r"(?m)^(from \S+ import \()\n([\w\s,]+)\)$", _fill_names, source["text"]
    )
    return source


def split_names(option: str | None) -> list[str]:
    """Split the value of a directive's option, such as ``grants, adopt``."""
    return (option or "").replace(",", " ").split()


def _fill_names(found: re.Match[str]) -> str:
    """Rewrite an import of one name a line, which would fill the editor's first screen."""
    names = textwrap.fill(" ".join(found[2].split()), 76)
    return f"{found[1]}\n{textwrap.indent(names, ' ' * INDENT)}\n)"


def _read_with_absolute_imports(module: ModuleType) -> str:
    def make_absolute(found: re.Match[str]) -> str:
        return f"from {importlib.util.resolve_name(found[1], module.__package__)} import"

    return re.sub(r"(?m)^from (\.[\w.]*) import", make_absolute, inspect.getsource(module))


def _adapt_models(text: str, chosen: Model, models: dict[str, Model], is_exercise: bool) -> str:
    """Delete the results that an edit outdates, so that the terminal judges a download as the page
    does: the counts of states, and the violations of a protocol that the reader is to repair.
    An exercise is about one model, so the others of its protocol go."""
    own = [x for x in models.values() if x.protocol is chosen.protocol]
    is_bug = ".broken." in chosen.protocol.__module__
    is_repaired = is_exercise or is_bug or not any(isinstance(x.expect, NoFailure) for x in own)
    for call in ast.walk(ast.parse(whole := text)):
        if not (isinstance(call, ast.Call) and ast.unparse(call.func) == "Model"):
            continue
        said = {x.arg: ast.unparse(x.value) for x in call.keywords}
        is_own = said.get("protocol") == chosen.protocol.__name__
        old = ast.get_source_segment(whole, call) or ""
        if is_exercise and is_own and said.get("name") != repr(chosen.name):
            text = re.sub(rf"\s*{re.escape(old)},?", "", text)
        elif said.get("expect", "").startswith("Holds(") or (is_own and is_repaired):
            for expect in (x for x in call.keywords if x.arg == "expect"):
                written = re.escape(ast.get_source_segment(whole, expect) or "")
                text = text.replace(old, re.sub(rf",\s*{written}", "", old))
    return text


def _split_at_rules(
    text: str, module: ModuleType, protocol: type, rules: Sequence[str]
) -> tuple[str, str, str]:
    """Return the text before the rules, the rules, and the text after them.

    The rules are gathered where the class defines the first of them. An inherited rule is copied
    into the class as an override, and the names of its own module are imported for it.
    """
    lines = text.splitlines(keepends=True)
    tree = ast.parse("".join(lines))
    (cls,) = (x for x in tree.body if isinstance(x, ast.ClassDef) and x.name == protocol.__name__)
    own = {x.name: x for x in cls.body if isinstance(x, ast.FunctionDef) and x.name in rules}
    texts, imports = [], {}
    for rule in rules:
        home = next((base for base in protocol.__mro__ if rule in vars(base)), None)
        if home is None:
            raise ValueError(f"{protocol.__name__} has no method {rule}")
        texts.append(textwrap.dedent(inspect.getsource(vars(home)[rule])).rstrip())
        if home is not protocol:
            if "super()" in texts[-1]:
                raise ValueError(f"{rule} calls super(); name a model of {home.__name__}")
            imports[home.__module__] = _import_missing_names(home.__module__, module, texts)

    for method in own.values():
        first = min([method.lineno, *(x.lineno for x in method.decorator_list)])
        lines[first - 1 : method.end_lineno] = [""] * ((method.end_lineno or 0) - first + 1)
    last_import = [x for x in tree.body if isinstance(x, ast.Import | ast.ImportFrom)][-1]
    lines[(last_import.end_lineno or 0) - 1] += "".join(imports.values())
    at = min((method.end_lineno or 0 for method in own.values()), default=cls.end_lineno)
    before = "".join(lines[:at]).rstrip("\n") + "\n\n"
    return before, "\n\n".join(texts), "\n" + "".join(lines[at:])


def _import_missing_names(home: str, module: ModuleType, texts: Sequence[str]) -> str:
    """Import what the rules take from the module ``home``, and the types that an edit may need."""
    theirs, ours = vars(sys.modules[home]), vars(module)
    used = {x.id for text in texts for x in ast.walk(ast.parse(text)) if isinstance(x, ast.Name)}
    if clashes := [x for x in used if x in theirs and ours.get(x, theirs[x]) is not theirs[x]]:
        raise ValueError(f"{clashes[0]} has different meanings in {home} and {module.__name__}")
    defined = {x for x, value in theirs.items() if getattr(value, "__module__", None) == home}
    missing = sorted((used | defined | {"require"}) & theirs.keys() - ours.keys())
    return f"from {home} import {', '.join(missing)}\n" if missing else ""
