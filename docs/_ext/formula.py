"""The claims of protocols as formulas on a page."""

from __future__ import annotations

from collections.abc import Iterable
from html import escape

from ballotproof.model_check.convert.math_notation import format_property, format_statements
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang import Model, Protocol

__all__ = ["Formulas", "as_html"]


class Formulas:
    """The claims of protocols, as far as a model is known that has them."""

    def __init__(self, models: Iterable[Model]) -> None:
        self.models = list(models)
        self.read: dict[type[Protocol], dict[str, list[str]]] = {}

    def of(self, protocol: type[Protocol], claim: str) -> list[str]:
        """The lines of one claim or action, or none."""
        text = vars(protocol).get(claim)
        for model in sorted(self.models, key=lambda m: m.protocol is not protocol):
            if issubclass(model.protocol, protocol) and getattr(model.protocol, claim) is text:
                return self.all_of(model).get(claim, [])
        return []

    def all_of(self, model: Model) -> dict[str, list[str]]:
        if model.protocol not in self.read:
            spec = read(model.protocol, model)
            self.read[model.protocol] = {p.name: format_property(p) for p in spec.properties}
            self.read[model.protocol] |= {
                a.name: [*format_statements(a.body)] for a in spec.actions
            }
        return self.read[model.protocol]


def as_html(lines: list[str]) -> str:
    """A formula as a block of a page, or nothing."""
    if not lines:
        return ""
    return f'```{{raw}} html\n<pre class="formula">{escape(chr(10).join(lines))}</pre>\n```'
