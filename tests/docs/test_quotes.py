"""Code and runs that a page quotes are what the files and the checker say today.

They stand in the page itself, so that it can be read on a code host. A comment above a code block
names its source: ``<!-- from FILE[::NAME, NAME] [since TEXT] [until TEXT] -->``. A ``{run}`` lists
its steps. ``UPDATE_GOLDEN=1 pytest tests/docs/test_quotes.py`` fills in both.
"""

from __future__ import annotations

import ast
import re
import sys
import textwrap

import pytest

from ballotproof.model_check.discovery.discover import find_models

from .command import UPDATE
from .pages import DOCS, ROOT, pages

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import build_source, split_names
from recorded import counterexample

QUOTE = re.compile(
    r"(?m)^(<!-- from ([^\s:]+)(?:::(.+?))?(?: since (.+?))?(?: until (.+?))? -->\n```\w+\n)"
    r"(?s:.*?)^```$"
)
RUN = re.compile(r"(?m)^(```\{(run|explore)\} (\S+)\n(?::property: (\w+)\n|:.*\n)*)(?s:.*?)^```$")
INITIAL = "0. initial state\n"
EDIT = re.compile(r"(?m)^(```\{edit\} (\S+)\n(?::rule: (.+)\n|:.*\n)*)(?s:.*?)^```$")


def definition(text, name):
    node = ast.parse(text)
    for part in name.split("."):
        (node,) = (x for x in node.body if getattr(x, "name", None) == part)
    first = min(x.lineno for x in (node, *node.decorator_list))
    return textwrap.dedent("\n".join(text.splitlines()[first - 1 : node.end_lineno]))


def quoted(found):
    head, file, names, since, until = found.groups()
    text = (ROOT / file).read_text(encoding="utf-8")
    if names:
        text = "\n\n\n".join(definition(text, name) for name in names.split(", "))
    text = text[text.index(since) if since else 0 : text.index(until) if until else None]
    return f"{head}{text.rstrip()}\n```"


def listed(found):
    head, directive, target, claim = found.groups()
    if ":scripted:" in head:  # the build fails unless the specification takes these steps
        return found[0]
    if directive == "explore":
        return f"{head}ballotproof explore {target}\n```"
    behaviour, _ = counterexample(*find_models(target), claim)
    steps = [f"{n}. {step.call()}\n" for n, step in enumerate(behaviour.steps, 1)]
    notes = dict(re.findall(r"(?m)^(\d+\. .*\n)( +\S.*\n)", found[0]))
    if INITIAL in notes:
        steps.insert(0, INITIAL)
    assert notes.keys() <= {*steps}, f"{target}: a note explains a step that the run no longer has"
    return head + "".join(step + notes.get(step, "") for step in steps) + "```"


def editable(found):
    head, target, rules = found.groups()
    if ":blank:" in head:
        return found[0]
    return f"{head}{build_source(*find_models(target), split_names(rules))['text']}\n```"


@pytest.mark.parametrize("page", pages(), ids=lambda page: str(page.relative_to(DOCS)))
def test_quotes_are_current(page):
    text = page.read_text(encoding="utf-8")
    assert len(QUOTE.findall(text)) == len(re.findall("(?m)^<!-- from", text))
    current = RUN.sub(listed, QUOTE.sub(quoted, text))
    current = EDIT.sub(editable, current)
    if UPDATE and current != text:
        page.write_text(current, encoding="utf-8")
    else:
        assert text == current, "UPDATE_GOLDEN=1 rewrites it; see that the prose still fits"
