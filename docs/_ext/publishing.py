"""What depends on where the site is published: how to install, and the previews of links.

``site_url`` is the site's address, ``repository_url`` that of the source, and ``wheel`` a file
that is copied beside the pages. Each may be empty, and the pages then name no such thing.
``{install}`` shows the best command that these settings allow; its content is the last resort.
"""

from __future__ import annotations

import shutil
from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from llms_txt import SUMMARY
from runs import unindexed
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective


class Install(SphinxDirective):
    """Its argument is an extra to install."""

    optional_arguments = 1
    has_content = True

    def format_command(self, source: str) -> str:
        if not self.arguments:
            return f"pip install {source}"
        return f"pip install 'ballotproof[{self.arguments[0]}] @ {source}'"

    def run(self) -> list[nodes.Node]:
        self.env.note_reread()  # the settings may differ from one build to the next
        site, repository = self.config.site_url.rstrip("/"), self.config.repository_url
        is_chinese = self.config.language == "zh_CN"
        command, links = "\n".join(self.content), []
        if repository:
            command = self.format_command(f"git+{repository}")
            links.append(f'<a href="{escape(repository)}">{escape(repository)}</a>')
        if wheel := Path(self.config.wheel).name:
            # Without the site's address, _static/install.js takes it from the browser.
            command = self.format_command(f"{site or '.'}/{wheel}")
            address = "../" * (self.env.docname.count("/") + is_chinese) + wheel
            links.insert(0, f'<a class="wheel" href="{escape(address)}">{escape(wheel)}</a>')
        block = nodes.literal_block(command, command, language="sh", classes=["install"])
        block["ids"].append("install")
        return [block, unindexed(f'<p class="facts">{" · ".join(links)}</p>')] if links else [block]


def copy_wheel(app: Sphinx) -> None:
    """The Chinese pages are below the English ones, and share their wheel."""
    if app.config.wheel and app.config.language != "zh_CN":
        shutil.copy(app.config.wheel, app.outdir)


def add_preview(app: Sphinx, page: str, template: str, context: dict[str, Any], _: Any) -> None:
    """Add the tags of the Open Graph protocol, from which other sites make a link's preview."""
    title = app.env.titles[page].astext() if page in app.env.titles else app.config.project
    tags = {"title": title, "site_name": app.config.project, "description": SUMMARY}
    if site := app.config.site_url.rstrip("/"):
        tags["image"] = f"{site}/_static/playground.png"
    context["metatags"] = context.get("metatags", "") + "".join(
        f'<meta property="og:{name}" content="{escape(text)}">' for name, text in tags.items()
    )
    if 'class="wheel"' in context.get("body", ""):
        app.add_js_file("install.js", loading_method="defer")


def setup(app: Sphinx) -> dict[str, bool]:
    for name in ("site_url", "repository_url", "wheel"):
        app.add_config_value(name, "", "html")
    app.add_directive("install", Install)
    app.connect("builder-inited", copy_wheel)
    app.connect("html-page-context", add_preview)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
