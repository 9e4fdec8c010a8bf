"""Code that the reader edits and checks in the page.

``{edit} raft.election/3-servers-1-term`` is a model to change, ``{variant} my_raft.py`` is a file
that the page gives, and ``{playground} examples.seat`` is the editor with all shipped examples. In
a build without Pyodide, and for a reader without scripts, all are plain code blocks.
``config.playground`` says whether this build has Pyodide.
"""

from __future__ import annotations

import inspect
import json
import textwrap
from collections.abc import Mapping
from html import escape
from importlib import import_module
from pathlib import Path
from typing import Any

from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from docutils.parsers.rst import directives  # type: ignore[import-untyped]  # it has no types
from editable_source import (
    Source,
    build_example,
    build_source,
    find_known_bugs,
    make_edit,
    split_names,
    whole_file,
)
from exercises import Exercise, parse_goal
from playground_runtime import copy_runtime, is_installed
from runs import unindexed
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from ballotproof.model_check.checking.check import property_names
from ballotproof.model_check.discovery.discover import (
    FoundModel,
    example_modules,
    find_models,
    shipped_models,
)
from ballotproof.spec.lang.source import class_ast

SAMPLING_EFFORT = 0.3
"""Of the search by rounds, since a browser is about three times slower."""

ANY_FILE = "protocol.py"
"""The playground's file, since the reader may paste anything over an example."""

NOT_STANDALONE = ("nodes.features.async_disk", "nodes.features.read_index")
"""These override methods of another feature, which ``check`` takes for mistakes in a copy."""

FIRST_EXAMPLES = {
    "Find the bug": {
        "broken.paxos_own_value": "Paxos: a leader ignores earlier votes",
        "broken.paxos_ignored_promise": "Paxos: an acceptor breaks its promise",
        "broken.raft_double_vote": "Raft: a server votes twice",
        "broken.node_raft_no_up_to_date_check": "Raft: voters do not compare logs",
    },
    "Change a correct protocol": {
        "nodes.paxos": "Paxos",
        "nodes.raft": "Raft",
        "paxos.flexible": "Flexible Paxos",
        "commit.two_phase": "Two-phase commit",
    },
    "Start small": {
        "examples.election": "An election",
        "examples.lease": "A lock with a lease",
        "examples.seat": "Two ticket offices",
    },
}
"""The head of the playground's menu. All other modules follow under their names."""

NEEDS_SCRIPTS = (
    '<p class="needs-scripts facts"><strong>The editor is not running.</strong> '
    "It needs JavaScript, and a web server instead of a <code>file:</code> address. "
    "<code>make serve</code> starts one.</p>"
)
NEEDS_PYODIDE = (
    '<p class="facts"><strong>This copy of the manual was built without the editor.</strong> '
    "<code>make serve</code> builds it with one, if it can reach the npm registry.</p>"
)


class Edit(SphinxDirective):
    """Its argument is a model as the command line names it; its content is the editable text.

    ``:rule:`` names the methods to edit; without it, the whole file is edited. The known bugs of
    these methods are found even if they need a larger model.
    ``:also:`` names further models of its module, for the mistakes that the first cannot show.
    ``:goal:`` makes it an exercise: ``holds`` or ``violates``, then optionally names of properties.
    An answer may change only the rules, or what ``:change:`` names, and must contain the regular
    expression ``:needs:``. ``:exam:`` names a further test in _playground/python/exams.py.
    tests/docs/test_quotes.py keeps the content equal to the source, unless ``:blank:`` says that
    the page gives another text to start from.
    """

    required_arguments = 1
    has_content = True
    option_spec = {  # noqa: RUF012  # as docutils has it
        "rule": directives.unchanged_required,
        "also": directives.unchanged_required,
        "change": directives.unchanged_required,
        "needs": directives.unchanged_required,
        "exam": directives.unchanged_required,
        "goal": directives.unchanged_required,
        "blank": directives.flag,
    }

    def run(self) -> list[nodes.Node]:
        (found,) = find_models(self.arguments[0])
        for cls in found.model.protocol.__mro__[:-2]:
            self.env.note_dependency(class_ast(cls)[0])
        try:
            source, options = configure_editor(found, self.options, "\n".join(self.content))
        except ValueError as error:
            raise self.error(str(error)) from None
        if not self.config.playground:
            return [unindexed(NEEDS_PYODIDE), code_block(source)]
        return wrap_code("ballotproof-edit", source, "", **options)


def configure_editor(
    found: FoundModel, given: Mapping[str, str], content: str
) -> tuple[Source, dict[str, object]]:
    """Return the file of an ``{edit}`` block, and further arguments of ``check_source``.

    **Errors** ValueError.
    """
    rules = split_names(given.get("rule"))
    source = build_source(found, rules, is_exercise="goal" in given)
    if "blank" in given:
        source["text"] = content.strip("\n")
    also = [
        find_models(f"{found.module}/{x}")[0].model.name for x in split_names(given.get("also"))
    ]
    options: dict[str, object] = {"also": also, "known_bugs": find_known_bugs(found, rules)}
    if goal := given.get("goal"):
        unknown = set(parse_goal(goal)[1]) - set(property_names(found.model))
        if unknown and "blank" not in given:
            raise ValueError(f"{found.identity} has no property {unknown.pop()}")
        text = textwrap.indent(source["text"], " " * source["indent"])
        options["exercise"] = Exercise(
            goal=goal,
            given=source["before"] + text + source["after"],
            change=split_names(given.get("change")) or rules,
            needs=given.get("needs", ""),
            exam=given.get("exam", ""),
        )
    return source, options


class Variant(SphinxDirective):
    """Its argument is the name of a file, and its content one block of Python: that file.

    As in ``ballotproof check``, larger clusters are sampled if the first model holds.
    ``:replace: OLD => NEW`` is the edit that the page describes, which a button makes.
    ``:also:`` is the name of a second model to search.
    """

    required_arguments = 1
    has_content = True
    option_spec = dict.fromkeys(("replace", "also"), directives.unchanged_required)

    def run(self) -> list[nodes.Node]:
        content = self.parse_content_to_nodes()
        if [type(x) for x in content] != [nodes.literal_block]:
            raise self.error("the content of {variant} must be one block of Python")
        source = whole_file(self.arguments[0], content[0].astext())
        if not self.config.playground:
            return [unindexed(NEEDS_PYODIDE), code_block(source)]
        options: dict[str, object] = {"effort": SAMPLING_EFFORT}
        if "also" in self.options:
            options["also"] = [self.options["also"]]
        if "replace" in self.options:
            options["broken"] = make_edit(source["text"], self.options["replace"])
        return wrap_code("ballotproof-edit", source, "", **options)


class Playground(SphinxDirective):
    """Its argument is the example that it shows first."""

    required_arguments = 1
    has_content = True

    def run(self) -> list[nodes.Node]:
        source = build_example(self.arguments[0])
        source["file"] = ANY_FILE
        if not self.config.playground:
            return [unindexed(NEEDS_PYODIDE), code_block(source)]
        self.env.note_reread()  # the examples follow the specifications
        menu = write_examples(Path(self.config.playground_output), self.arguments[0])
        return wrap_code("ballotproof-playground", source, menu, effort=SAMPLING_EFFORT)


class Lab(SphinxDirective):
    """Its argument is ``paxos`` or ``raft``: the skeleton that ``new --lab`` writes."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        (name,) = self.arguments
        module = import_module(f"ballotproof.lab.skeletons.{name}")
        self.env.note_dependency(inspect.getfile(module))
        stages = [x.name for x in module.MODELS]
        source = whole_file(f"my_{name}.py", inspect.getsource(module))
        source["model"], source["models"] = stages[0], stages
        if not self.config.playground:
            return [unindexed(NEEDS_PYODIDE), code_block(source)]
        return wrap_code("ballotproof-playground", source, "<select hidden></select>", is_lab=True)


def build_examples() -> dict[str, Source]:
    """Return each shipped module that has models and no proofs, in the order of the menu."""
    shipped = dict.fromkeys(found.module for found in shipped_models())
    names = [*example_modules(), *sorted(shipped, key=lambda name: name.startswith("broken."))]
    sources = {name: build_example(name) for name in names if name not in NOT_STANDALONE}
    return {
        name: source
        for name, source in sources.items()
        if "\nMODELS = " in source["text"] and "\nPROOFS = " not in source["text"]
    }


def write_examples(folder: Path, selected: str) -> str:
    """Write a file for each example, and return the menu of them."""
    (folder / "examples").mkdir(parents=True, exist_ok=True)
    examples, parts = build_examples(), []
    groups = dict(FIRST_EXAMPLES)
    for name in examples:
        if not any(name in first for first in FIRST_EXAMPLES.values()):
            groups.setdefault(f"More: {name.rpartition('.')[0] or 'abstract'}", {})[name] = name
    for group, members in groups.items():
        parts.append(f'<optgroup label="{group}">')
        for name, label in members.items():
            data = json.dumps({**examples[name], "file": ANY_FILE})
            (folder / "examples" / f"{name}.json").write_text(data, "utf-8")
            mark = " selected" if name == selected else ""
            parts.append(f'<option value="{name}"{mark}>{escape(label)}</option>')
        parts.append("</optgroup>")
    return f'<select autocomplete="off" hidden>{"".join(parts)}</select>'


def wrap_code(tag: str, source: Source, html: str = "", **options: object) -> list[nodes.Node]:
    """Put a code block into a custom element, with its data for static/edit.js."""
    data = json.dumps({**source, **options})
    script = '<script type="application/json">' + data.replace("<", "\\u003c") + "</script>"
    start, end = (nodes.raw("", mark, format="html") for mark in (f"<{tag}>", f"</{tag}>"))
    return [start, unindexed(NEEDS_SCRIPTS + html + script), code_block(source), end]


def code_block(source: Source) -> nodes.Node:
    return nodes.literal_block(source["text"], source["text"], language="python")


def write_runtime(app: Sphinx) -> None:
    if app.config.playground and app.builder.format == "html":
        copy_runtime(Path(app.config.playground_output))


def add_scripts(app: Sphinx, page: str, template: str, context: dict[str, Any], _: Any) -> None:
    """Only a page with an editor loads its script."""
    for name in ("edit", "playground"):
        if f"<ballotproof-{name}>" in context.get("body", ""):
            app.add_css_file("playground/edit.css")
            # Inline, because Sphinx would add a checksum, and one module would have two addresses.
            address = f"./{'../' * page.count('/')}_static/playground/{name}.js"
            app.add_js_file(None, body=f'import "{address}";', type="module")


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_config_value("playground", is_installed(), "env", bool)
    app.add_config_value("playground_output", str(app.outdir / "_static" / "playground"), "env")
    app.add_directive("edit", Edit)
    app.add_directive("lab", Lab)
    app.add_directive("playground", Playground)
    app.add_directive("variant", Variant)
    app.connect("builder-inited", write_runtime)
    app.connect("html-page-context", add_scripts)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
