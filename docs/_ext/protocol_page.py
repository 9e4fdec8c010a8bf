"""The page of a protocol: its sorts, state, actions, properties, models and relatives."""

from __future__ import annotations

import re
from collections.abc import Iterator

from library import (
    MISTAKE_HEAD,
    instance,
    page_of,
    target,
)
from markup import code, fold, literal, one_line, sentence, table
from page import Page
from sides import action_sides, claim_sides, status
from spec_text import (
    PROPERTY_KINDS,
    Definition,
    Field,
    Method,
    ProtocolText,
    SpecModule,
)


class ProtocolPage(Page):
    def parts(self) -> Iterator[str]:
        yield from super().parts()
        module = self.module
        yield self.legend()
        yield from self.definitions()
        several = len(module.protocols) > 1
        for protocol in module.protocols:
            yield from self.protocol(protocol, several=several)
        yield from self.models()
        yield from self.related()

    def legend(self) -> str:
        """Explain the section numbers and property labels, if the page has any."""
        docs = [self.prose(m.doc) for p in self.module.protocols for m in p.methods]
        notes = []
        if any(doc.startswith("§") for doc in docs):
            notes.append("Numbers after § are sections of the publication that gives the rule.")
        if label := re.search(r"\[(\w+)\]\(#property-", " ".join(docs)):
            notes.append(
                f"Labels such as {label[1]} refer to the "
                "[catalogue of properties](/protocols/properties.md)."
            )
        return "{.facts}\n" + " ".join(notes) if notes else ""

    # -------------------------------------------------------------------------- definitions
    def definitions(self) -> Iterator[str]:
        own = self.module.definitions
        borrowed = self.borrowed()
        sorts = [d for d in own if d.what not in ("record", "alias")]
        rows = [(d.name, kind_of(d), d.doc) for d in sorts]
        rows += [
            (d.name, f"from [{home.title}]({page_of(home.name)})", d.doc)
            for d, home in borrowed
            if d.what != "record"
        ]
        if rows:
            yield "## Sorts"
            yield table(
                ["sort", "what it is", "meaning"],
                ([literal(name), what, self.prose(one_line(doc))] for name, what, doc in rows),
            )
        records = [d for d in own if d.what == "record"]
        messages = [d for d in records if self.is_message(d)]
        values = [d for d in records if d not in messages]
        if values:
            yield "## Records"
            yield table(["record", "meaning"], map(self.record_row, values))
        if messages:
            yield "## Messages"
            yield table(["message", "meaning"], map(self.record_row, messages))
        taken = [
            f"`{d.name}` of [{home.title}]({page_of(home.name)})"
            for d, home in borrowed
            if d.what == "record"
        ]
        if taken:
            yield f"{{.facts}}\nRecords that other pages define: {', '.join(taken)}."

    def borrowed(self) -> list[tuple[Definition, SpecModule]]:
        """Sorts and records that the module takes from another one, with where they are at home."""
        known = self.library.by_name
        return [
            (d, known[home])
            for name, home in self.module.imported.items()
            if home in known
            for d in known[home].definitions
            if d.name == name and d.what != "alias"
        ]

    def record_row(self, d: Definition) -> list[str]:
        fields = ", ".join(f"{f.name}: {f.type}" for f in d.fields)
        return [f"`{d.name}({fields})`{{.signature}}", self.prose(one_line(d.doc))]

    def is_message(self, d: Definition) -> bool:
        """Whether records of the class are put into a field that holds messages."""
        aliases = {a.name: a.base for a in self.module.definitions if a.what == "alias"}
        for protocol in self.module.protocols:
            for f in protocol.fields:
                if f.type.startswith(("Network[", "Bag[")) or f.name in ("sent", "messages"):
                    text = aliases.get(f.type.partition("[")[2].rstrip("]"), f.type)
                    if re.search(rf"\b{d.name}\b", text):
                        return True
        return False

    # ---------------------------------------------------------------------------- protocols
    def protocol(self, protocol: ProtocolText, *, several: bool) -> Iterator[str]:
        level = "###" if several else "##"
        if several:
            yield f"({target(protocol.cls)})=\n## {protocol.name}"
            yield self.prose(protocol.doc)
        else:
            yield f"({target(protocol.cls)})="
        if protocol.parent is not None:
            bases = [c for c in protocol.cls.__bases__ if c in self.library.text]
            links = " and ".join(map(self.library.link, bases or [protocol.parent]))
            yield f"`{protocol.name}` extends {links}, and inherits all that is not shown here."
        if node_code := [*self.node_code(protocol)]:
            yield f"{level} What a node does"
            yield from node_code
        if protocol.fields:
            only_constants = all(f.constant for f in protocol.fields)
            yield f"{level} {'Constants' if only_constants else 'State'}"
            if not several:
                yield self.prose(protocol.doc)
            yield self.state(protocol.fields)
        init = protocol.method("init")
        if init is not None:
            yield fold("Initial state", code(init.source))
        yield from self.changed_helpers(protocol, level)
        yield from self.actions(protocol, level)
        yield from self.properties(protocol, level)
        yield from self.refinements(protocol, level)

    def state(self, fields: tuple[Field, ...]) -> str:
        shows_kept = any(f.kept for f in fields)
        rows = []
        group = ""
        for f in fields:
            if f.group != group and f.group:
                rows.append([f"*{self.prose(f.group)}*", "", *([""] if shows_kept else []), ""])
            group = f.group
            row = [literal(f.name), literal(f.type)]
            if shows_kept:
                row.append({"durable": "kept", "volatile": "lost"}.get(f.kept or "", ""))
            row.append(self.prose(("constant: " if f.constant else "") + f.comment))
            rows.append(row)
        head = ["field", "type", *(["after a crash"] if shows_kept else []), "meaning"]
        return table(head, rows)

    def changed_helpers(self, protocol: ProtocolText, level: str) -> Iterator[str]:
        """What a variant says otherwise without being a step: the heart of many variants."""
        changed = [m for m in self.helpers(protocol) if self.overridden(protocol, m) is not None]
        if changed:
            yield f"{level} What differs"
        for method in changed:
            found = self.overridden(protocol, method)
            assert found is not None
            label = target(protocol.cls, method.name)
            yield f"({label})=\n{self.introduce_difference(method, found[0])}"
            yield self.prose(method.doc)
            yield self.difference(protocol, method)

    def helpers(self, protocol: ProtocolText) -> list[Method]:
        return [m for m in protocol.methods if m.kind is None and m.name != "init"]

    def new_helpers(self, protocol: ProtocolText) -> dict[str, Method]:
        """The helpers that override nothing, by name."""
        helpers = self.helpers(protocol)
        return {m.name: m for m in helpers if self.overridden(protocol, m) is None}

    def actions(self, protocol: ProtocolText, level: str) -> Iterator[str]:
        actions = protocol.of_kind("action")
        inherited = self.inherited(protocol, "action")
        if not actions:
            return
        yield f"{level} Actions"
        if inherited:
            yield self.inherited_line(protocol, inherited)
        sections = {a.section for a in actions}
        section = ""
        helpers = self.new_helpers(protocol)
        for action in actions:
            if len(sections) > 1 and action.section != section:
                section = action.section
                yield f"{{.section}}\n{sentence(section)}"
            yield f"({target(protocol.cls, action.name)})=\n{level}# `{action.signature}`"
            yield self.method_body(protocol, action)
            for name in called(action, helpers):
                yield self.helper(helpers.pop(name))

    def method_body(self, protocol: ProtocolText, method: Method) -> str:
        parts = [self.prose(method.doc), action_sides(self.library, protocol, method)]
        overridden = self.overridden(protocol, method)
        if overridden is not None and "super()" not in method.source:
            parts.append(
                fold(
                    f"Difference to `{overridden[0].name}.{method.name}`",
                    self.difference(protocol, method),
                )
            )
        return "\n\n".join(parts)

    def helper(self, helper: Method) -> str:
        return fold(
            f"`{helper.signature}`",
            self.prose(helper.doc) + "\n\n" + code(helper.source),
        )

    def inherited(self, protocol: ProtocolText, kind: str) -> list[tuple[ProtocolText, Method]]:
        own = {m.name for m in protocol.methods}
        found: dict[str, tuple[ProtocolText, Method]] = {}
        for cls in protocol.cls.__mro__[1:]:
            text = self.library.text.get(cls)
            for method in text.of_kind(kind) if text is not None else []:
                if method.name not in own and text is not None:
                    found.setdefault(method.name, (text, method))
        return list(found.values())

    def inherited_line(
        self, protocol: ProtocolText, inherited: list[tuple[ProtocolText, Method]]
    ) -> str:
        links = ", ".join(f"[`{m.name}`](#{target(t.cls, m.name)})" for t, m in inherited)
        return f"Inherited unchanged: {links}."

    # --------------------------------------------------------------------------- properties
    def properties(self, protocol: ProtocolText, level: str) -> Iterator[str]:
        own = protocol.of_kind(*PROPERTY_KINDS)
        inherited = [x for kind in PROPERTY_KINDS for x in self.inherited(protocol, kind)]
        if not own:
            return
        yield f"{level} Properties"
        if inherited:
            yield self.inherited_line(protocol, inherited)
        for kind, heading in PROPERTY_KINDS.items():
            methods = protocol.of_kind(kind)
            if not methods:
                continue
            yield f"{{.section}}\n{heading}"
            for method in methods:
                claim = self.prose(method.doc)
                yield (f"({target(protocol.cls, method.name)})=\n**{method.name}** &ensp; {claim}")
                yield claim_sides(
                    self.library.formulas.of(protocol.cls, method.name), method.source
                )
                yield status(self.library, protocol, method)
        helpers = self.property_helpers(protocol)
        if helpers:
            body = "\n\n".join("\n\n".join([self.prose(h.doc), code(h.source)]) for h in helpers)
            names = ", ".join(f"`{h.name}`" for h in helpers)
            yield fold(f"Helpers of the properties: {names}", body)

    def property_helpers(self, protocol: ProtocolText) -> list[Method]:
        helpers = self.new_helpers(protocol)
        for action in protocol.of_kind("action"):
            for name in called(action, helpers):
                del helpers[name]
        return list(helpers.values())

    def refinements(self, protocol: ProtocolText, level: str) -> Iterator[str]:
        for method in protocol.of_kind("refines"):
            abstract = protocol.refined[method.name]
            label = target(protocol.cls, method.name)
            yield f"({label})=\n{level} Refinement of {abstract.__name__}"
            yield (
                f"Every step of `{protocol.name}`, seen through this mapping, is a step of "
                f"{self.library.link(abstract)} or changes nothing there. So the safety "
                f"properties of `{abstract.__name__}` hold here."
            )
            yield self.prose(method.doc)
            yield code(method.source)
            yield status(self.library, protocol, method)

    # ------------------------------------------------------------------------------- models
    def models(self) -> Iterator[str]:
        if not self.module.models:
            return
        yield "## Models"
        several = len({m.protocol for m in self.module.models}) > 1
        head = ["model", *(["protocol"] if several else []), "instance", "expected"]
        rows = []
        for model in self.module.models:
            row = [model.name, *([literal(model.protocol.__name__)] if several else [])]
            rows.append([*row, "; ".join(instance(model)), self.expected(model)])
        yield table(head, rows)
        yield (
            "`ballotproof check "
            f"{self.module.name}` confirms these verdicts and counts"
            + (
                ". Add `--all` to include the models marked *slow*."
                if any(m.slow for m in self.module.models)
                else "."
            )
        )

    # ------------------------------------------------------------------------------ related
    def related(self) -> Iterator[str]:
        library = self.library
        variants = [
            [library.link(text.cls), how, self.claim_of(text)]
            for protocol in self.module.protocols
            for how, texts in (
                ("extends", library.variants(protocol.cls, broken=False)),
                ("refines", library.refiners(protocol.cls)),
            )
            for text in texts
            if library.home[text.cls] is not self.module
        ]
        broken = [
            library.mistake_row(home)
            for home in library.modules
            if home.is_broken and library.home.get(library.changed_by(home)) is self.module
        ]
        if variants:
            yield "## What builds on it"
            yield table(["protocol", "relation", "in a sentence"], variants)
        if broken:
            yield "## What breaks it"
            yield "Known bugs, each with the counterexample that the checker finds."
            yield table(MISTAKE_HEAD, broken)

    def claim_of(self, text: ProtocolText) -> str:
        home = self.library.home[text.cls]
        claim = home.claim if len(home.protocols) == 1 else one_line(text.doc)
        return self.library.prose(claim, home)


def kind_of(d: Definition) -> str:
    match d.what:
        case "order":
            return "totally ordered"
        case "quorums":
            return f"sets of `{d.base}`, any two of which intersect"
        case "enumeration":
            return ", ".join(f"`{m.name}`" for m in d.fields)
        case "subsets":
            return f"sets of `{d.base}`"
        case _:
            return "elements that support only equality"


def called(method: Method, helpers: dict[str, Method]) -> list[str]:
    """The helpers that a method calls, and those that they call, in that order."""
    found: dict[str, None] = {}

    def visit(source: str) -> None:
        for name in re.findall(r"\bself\.(\w+)\(", source):
            if name in helpers and name not in found:
                found[name] = None
                visit(helpers[name].source)

    visit(method.source)
    return list(found)
