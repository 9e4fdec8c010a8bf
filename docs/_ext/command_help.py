"""Show the commands' help texts.

``{command-help} NAME`` is what ``ballotproof NAME --help`` says, folded. ``{other-commands}`` is a
section for each command that the page does not have; its lines are ``NAME: link to a guide``.
"""

from __future__ import annotations

import click
from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from ballotproof.model_check.commands.group import main
from ballotproof.model_check.commands.main_command import FULL_HELP, SHORT_HELP

WIDTH = 92


class CommandHelp(SphinxDirective):
    """The name of a command; without one, the help of the whole."""

    optional_arguments = 1

    def run(self) -> list[nodes.Node]:
        name = self.arguments[0] if self.arguments else None
        flag = "--help-all" if name in SHORT_HELP else "--help"
        title = f"ballotproof {name} {flag}" if name else "ballotproof --help-all"
        text = f"::::{{dropdown}} `{title}`\n```text\n{help_of(name)}\n```\n::::"
        return self.parse_text_to_nodes(text)


class OtherCommands(SphinxDirective):
    has_content = True

    def run(self) -> list[nodes.Node]:
        page = self.env.doc2path(self.env.docname).read_text(encoding="utf-8")
        guides = dict(line.split(": ", 1) for line in self.content)
        if unknown := guides.keys() - main.commands.keys():
            raise self.error(f"there is no command {unknown.pop()}")
        parts = []
        for name, command in sorted(main.commands.items()):
            if f"{{command-help}} {name}\n" not in page and not command.hidden:
                guide = f" See []({guides[name]})." if name in guides else ""
                summary = command.get_short_help_str(WIDTH)
                parts.append(f"## {name}\n\n{summary}{guide}\n\n```{{command-help}} {name}\n```")
        return self.parse_text_to_nodes("\n\n".join(parts), allow_section_headings=True)


def help_of(name: str | None) -> str:
    """**Errors** KeyError when there is no such command."""
    whole = context(main, "ballotproof")
    whole.meta[FULL_HELP] = True
    if name is None:
        return main.get_help(whole)
    command = main.commands[name]
    return command.get_help(context(command, name, whole))


def context(
    command: click.Command, name: str, parent: click.Context | None = None
) -> click.Context:
    return click.Context(command, parent, name, terminal_width=WIDTH, max_content_width=WIDTH)


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_directive("command-help", CommandHelp)
    app.add_directive("other-commands", OtherCommands)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
