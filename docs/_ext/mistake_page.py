"""The page of a known mistake: the lines that it changes, and the run that refutes it."""

from __future__ import annotations

from collections.abc import Iterator

from library import (
    instance,
    target,
)
from markup import code, fold, sentence, table
from page import Page
from recorded import RECORDED, has_steps
from spec_text import (
    ProtocolText,
)

from ballotproof.model_check.discovery.discover import slug_of
from ballotproof.spec.lang import Holds
from ballotproof.spec.raft.guided import Guided


class MistakePage(Page):
    def parts(self) -> Iterator[str]:
        yield from super().parts()
        module = self.module
        yield from self.background()
        yield "## The change"
        for protocol in module.protocols:
            yield f"({target(protocol.cls)})="
            if len(module.protocols) > 1:  # a single class would only repeat the page's lead
                yield f"### {protocol.name}"
                yield self.prose(protocol.doc)
            yield from self.node_code(protocol)
            if protocol.fields:
                yield self.changed_fields(protocol)
            for method in protocol.methods:
                found = self.overridden(protocol, method)
                yield f"({target(protocol.cls, method.name)})="
                if found is None:
                    yield self.prose(method.doc) or f"`{method.signature}`"
                    yield code(method.source)
                    continue
                yield self.introduce_difference(method, found[0])
                yield self.difference(protocol, method)
        if not module.protocols:
            changed = self.library.changed_by(module)
            yield (
                f"The text of {self.library.link(changed)} is unchanged. The bug is in how the "
                "models below configure it."
            )
        yield "## What the checker says"
        if any(issubclass(model.protocol, Guided) for model in module.models):
            yield (
                f"A guide narrows this search ({self.library.link(Guided)}). `stands` lists the "
                "candidates of each term, and `talks` which server may call which. `asked` and "
                "`places` list the commands for each term and index. An empty set allows all."
            )
        yield from self.constants()
        for model in module.models:
            yield f"### {sentence(model.name)}"
            yield table(
                ["instance", "verdict"], [["; ".join(instance(model)), self.expected(model)]]
            )
            file = RECORDED / f"{module.name}.{slug_of(model.name)}.txt"
            if file.exists():
                text = file.read_text(encoding="utf-8")
                if has_steps(text):
                    yield f"```{{run}} {module.name}/{slug_of(model.name)}\n```"
                    yield fold("What the command prints", "{.no-search}\n" + code(text, "text"))
                else:
                    yield code(text, "text")
            elif not isinstance(model.expect, Holds):
                name = f"{module.name}/{slug_of(model.name)}"
                yield f"The run takes a while to find: `ballotproof check {name}` prints it."

    def constants(self) -> Iterator[str]:
        """What the constants in the instances mean, inherited ones included."""
        texts = self.library.text
        classes = [c for model in self.module.models for c in model.protocol.__mro__ if c in texts]
        meanings = {
            f.name: self.library.prose(f.comment, self.library.home[c])
            for c in reversed(classes)
            for f in texts[c].fields
            if f.constant and f.comment
        }
        if meanings:
            rows = [[f"`{name}`", meaning] for name, meaning in meanings.items()]
            body = f":::{{div}} no-search\n{table(['constant', 'meaning'], rows)}\n:::"
            yield fold("The constants of the instances", body)
        if any("any set of" in x for model in self.module.models for x in instance(model)):
            yield (
                "Below, `any set of N` means that a sort contains every subset of the N nodes. "
                "The protocol's own rules then decide which subsets count as quorums."
            )

    def background(self) -> Iterator[str]:
        """The ideas of the protocols that the bug extends, which introduce the page's terms."""
        homes = self.library.home
        classes = [c for model in self.module.models for c in model.protocol.__mro__[::-1]]
        bases = {homes[c].name: homes[c] for c in classes if c in homes}
        for home in bases.values():
            if home is not homes[Guided] and (idea := home.part("Idea")):
                body = f":::{{div}} no-search\n{self.library.prose(idea, home)}\n:::"
                yield fold(f"Background: {home.title}", body)

    def changed_fields(self, protocol: ProtocolText) -> str:
        """Fields that are new, or kept otherwise than in the protocol that is changed."""
        lines = []
        for f in protocol.fields:
            for cls in protocol.cls.__mro__[1:]:
                text = self.library.text.get(cls)
                old = next((g for g in text.fields if g.name == f.name), None) if text else None
                if old is not None:
                    lines.append(f"-{old.declaration}")
                    break
            lines.append(f"+{f.declaration}")
        return code("\n".join(lines), "diff")
