"""What the page of a protocol and the page of a known mistake have in common."""

from __future__ import annotations

import difflib
import inspect
from collections.abc import Iterator

from library import (
    Library,
    expectation,
)
from markup import code, plural
from spec_text import (
    Method,
    ProtocolText,
    SpecModule,
)

from ballotproof.model_check.discovery.discover import PROOFS, shipped_modules
from ballotproof.spec.lang import Holds, Model
from ballotproof.spec.lang.nodes.description import roles_of


class Page:
    """The page of one specification file."""

    def __init__(self, library: Library, module: SpecModule) -> None:
        self.library = library
        self.module = module

    def prose(self, text: str) -> str:
        return self.library.prose(text, self.module)

    def text(self) -> str:
        return "\n\n".join(part for part in self.parts() if part.strip()) + "\n"

    def parts(self) -> Iterator[str]:
        module = self.module
        yield f"# {module.title}"
        if module.claim:
            yield f"{{.lead}}\n{self.prose(module.claim)}"
        yield self.summary()
        yield self.prose(module.abstract)

    def summary(self) -> str:
        """One line of facts below the title."""
        module = self.module
        said = [f"{{download}}`{module.file} </../{module.file}>`"]
        for protocol in module.protocols:
            if protocol.parent is not None:
                said.append(f"extends {self.library.link(protocol.parent)}")
            said += [f"refines {self.library.link(c)}" for c in protocol.refined.values()]
        if module.is_broken:
            said.append(f"`ballotproof check {module.name}`")
        if module.name in shipped_modules(PROOFS):
            said.append(f"[why it is safe](/proofs/{module.name.replace('.', '/')}.md)")
        holds = [m for m in module.models if isinstance(m.expect, Holds) and m.expect.states]
        if holds:
            largest = max(m.expect.states or 0 for m in holds if isinstance(m.expect, Holds))
            said.append(f"{plural(len(module.models), 'model')}, up to {largest:,} states")
        return "{.facts}\n" + " · ".join(dict.fromkeys(said))

    def node_code(self, protocol: ProtocolText) -> Iterator[str]:
        """The class of a cluster's nodes, if this file defines it."""
        cls = next(iter(roles_of(protocol.cls)), None)
        if cls is not None and cls.__module__ == protocol.cls.__module__:
            yield code(inspect.getsource(cls).rstrip())

    def overridden(
        self, protocol: ProtocolText, method: Method
    ) -> tuple[ProtocolText, Method] | None:
        """The method that this one takes the place of, and the class that has it."""
        return next(iter(self.library.owners(protocol, method.name)), None)

    def introduce_difference(self, method: Method, base: ProtocolText) -> str:
        return f"`{method.name}` differs from its version in {self.library.link(base.cls)}:"

    def difference(self, protocol: ProtocolText, method: Method) -> str:
        """What a method changes in what it overrides, line by line, in one piece."""
        above, old = self.library.owners(protocol, method.name)[0]
        before = self.library.expanded(above, old).splitlines()
        after = self.library.expanded(protocol, method).splitlines()
        lines = list(difflib.unified_diff(before, after, n=100, lineterm=""))
        return code("\n".join(lines[3:]) or method.source, "diff" if lines else "python")

    def expected(self, model: Model) -> str:
        slow = " (slow)" if model.slow else ""
        return expectation(model) + slow
