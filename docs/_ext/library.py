"""All specifications together: what extends, refines and breaks what, and where its page is."""

from __future__ import annotations

import importlib
import re
import textwrap
from collections.abc import Iterable
from functools import cache

from formula import Formulas
from markup import one_line, plural, sentence
from spec_text import (
    PROPERTY_KINDS,
    Method,
    ProtocolText,
    SpecModule,
    spec_modules,
)

from ballotproof import NoViolationFound
from ballotproof.model_check.answers.instance_bounds import instance_bounds_of
from ballotproof.spec.lang import AssumptionFails, Deadlocks, Holds, Model, Protocol, Violated

FAMILIES = {
    "": ("The problem", "The abstractions that a protocol is measured against."),
    "paxos": ("Paxos", "One leader per ballot asks before it proposes."),
    "raft": ("Raft", "One leader per term keeps one log."),
    "commit": ("Atomic commit", "All take part, or nobody does."),
}
"""The folders of spec/ that are shown first. Any other follows, and describes itself."""

MISTAKE_HEAD = ["bug", "what is wrong", "refuted by"]

PROPERTY_ID = re.compile(r"\b(?:AC|CF|SN|RD|SE|VR|ZB|P|M|E|C|R|L)\d+\b(?!\.)")
RUN_IN_HEADING = re.compile(r"((?:\A|\n\n)\*\*[\w ]+)\*\*(?= [A-Z\[`*])")
"""A bold label before a new sentence, as in "**Idea** Each ballot has a leader"."""

ROLE = re.compile(r":(?:mod|class|func|meth|ref|data|doc):`~?([^`]+)`")


class Library:
    """All specifications, and where each class and property has its place in the documentation."""

    def __init__(self, modules: Iterable[SpecModule]) -> None:
        self.modules = sorted(modules, key=lambda m: (rank(m.family), m.name))
        self.by_name = {m.name: m for m in self.modules}
        self.home: dict[type[Protocol], SpecModule] = {}
        self.text: dict[type[Protocol], ProtocolText] = {}
        for module in self.modules:
            for protocol in module.protocols:
                self.home[protocol.cls] = module
                self.text[protocol.cls] = protocol
        self.modules.sort(key=lambda m: (rank(m.family), m.is_control, -self.weight(m), m.name))
        self.properties = self._properties()
        self.formulas = Formulas(model for module in self.modules for model in module.models)

    def weight(self, module: SpecModule) -> int:
        """How many protocols build on those of the module: what much builds on is read first."""
        if module.is_broken:
            return 0
        own = {p.cls for p in module.protocols}
        return sum(
            bool(own & self.ancestors(cls))
            for cls in self.text
            if not self.home[cls].is_broken and self.home[cls] is not module
        )

    def ancestors(self, cls: type[Protocol]) -> set[type[Protocol]]:
        above = self.above(cls)
        return set(above).union(*map(self.ancestors, above))

    def depth(self, cls: type[Protocol]) -> int:
        above = self.above(cls)
        return 1 + max((self.depth(c) for c in above), default=-1)

    def above(self, cls: type[Protocol]) -> list[type[Protocol]]:
        """What a protocol extends or refines."""
        text = self.text[cls]
        found = [text.parent] if text.parent is not None else []
        return [c for c in dict.fromkeys([*found, *text.refined.values()]) if c in self.text]

    def variants(self, cls: type[Protocol], *, broken: bool) -> list[ProtocolText]:
        """The protocols that extend this one directly."""
        return [
            text
            for other, text in self.text.items()
            if text.parent is cls and self.home[other].is_broken is broken
        ]

    def refiners(self, cls: type[Protocol]) -> list[ProtocolText]:
        return [
            text
            for other, text in self.text.items()
            if cls in text.refined.values() and not self.home[other].is_broken
        ]

    def changed_by(self, mistake: SpecModule) -> type[Protocol]:
        """The protocol with the rule that a known mistake changes: the class that has the text of
        the method it overrides, past those that only add to it; or what it is a model of, if it
        overrides nothing."""
        for protocol in mistake.protocols:
            for method in protocol.methods:
                owners = [] if method.kind in PROPERTY_KINDS else self.owners(protocol, method.name)
                owners = [(text, old) for text, old in owners if self.is_sound(text.cls)]
                for owner, old in owners:
                    if "super()" not in old.source or owner is owners[-1][0]:
                        return owner.cls
            if protocol.parent is not None and self.is_sound(protocol.parent):
                return protocol.parent
        checked = mistake.models[0].protocol
        return next(filter(self.is_sound, checked.__mro__), checked)

    def is_sound(self, cls: type[Protocol]) -> bool:
        """Whether a class has a page, and is no known mistake."""
        return cls in self.home and not self.home[cls].is_broken

    def owners(self, protocol: ProtocolText, name: str) -> list[tuple[ProtocolText, Method]]:
        """The classes above a protocol that have a method of this name, nearest first."""
        above = [self.text[cls] for cls in protocol.cls.__mro__[1:] if cls in self.text]
        found = [(text, text.method(name)) for text in above]
        return [(text, method) for text, method in found if method is not None]

    def expanded(self, protocol: ProtocolText, method: Method) -> str:
        """The text of a method with ``super().method(...)`` replaced by what it stands for."""
        owners = self.owners(protocol, method.name)
        if not owners:
            return method.source
        above, old = owners[0]
        body = textwrap.dedent(body_of(self.expanded(above, old)))
        call = re.compile(rf"^( *)super\(\)\.{method.name}\(.*\)$", re.MULTILINE)
        return call.sub(lambda found: textwrap.indent(body, found[1]).rstrip(), method.source)

    def mistakes(self) -> list[SpecModule]:
        return [m for m in self.modules if m.is_broken and not m.is_control]

    def _properties(self) -> dict[str, list[tuple[ProtocolText, Method]]]:
        """Every catalogue id, with the properties that state it."""
        found: dict[str, list[tuple[ProtocolText, Method]]] = {}
        for module in self.modules:
            for protocol in module.protocols:
                for method in protocol.of_kind(*PROPERTY_KINDS, "refines"):
                    for name in PROPERTY_ID.findall(method.doc):
                        found.setdefault(name, []).append((protocol, method))
        return dict(sorted(found.items(), key=lambda item: id_key(item[0])))

    def mistake_row(self, module: SpecModule) -> list[str]:
        """A known mistake in a table: name, what is wrong, how it is refuted."""
        refuted = [m for m in module.models if isinstance(m.expect, Violated)]
        shown = (refuted or list(module.models))[0]
        return [
            f"[{module.title}]({page_of(module.name)})",
            self.prose(module.claim, module),
            expectation(shown),
        ]

    def link(self, cls: type[Protocol]) -> str:
        """The class, leading to its page."""
        if cls not in self.home:
            return f"`{cls.__name__}`"
        return f"[`{cls.__name__}`](#{target(cls)})"

    # ------------------------------------------------------------------------------- prose
    def prose(self, text: str, module: SpecModule) -> str:
        """A docstring as Markdown: roles become links, catalogue ids lead to their place."""

        def role(found: re.Match[str]) -> str:
            name = self.resolve(found[1], module)
            if name in self.by_name:
                return f"[{self.by_name[name].title}]({page_of(name)})"
            return f"`{found[1].lstrip('.')}`"

        def link_id(found: re.Match[str]) -> str:
            known = found[0] in self.properties
            return f"[{found[0]}](#property-{found[0]})" if known else found[0]

        text = ROLE.sub(role, text.replace("``", "`")).replace("$", r"\$")
        text = re.sub(r"\A(?=\d+\.\d)", "§", text)  # a section of the source, as in "5.2. Stand"
        text = re.sub(r"(?<=\.)\s(?=\*\*(Left out|Departs from the source)\*\*)", "\n\n", text)
        text = RUN_IN_HEADING.sub(r"\1.**", text)
        parts = re.split(r"(`+[^`]+`+)", text)
        return "".join(p if p.startswith("`") else PROPERTY_ID.sub(link_id, p) for p in parts)

    def resolve(self, name: str, module: SpecModule) -> str:
        """A relative module name as one below spec: ``.history`` seen from raft.election."""
        dots = len(name) - len(name.lstrip("."))
        if not dots:
            return name.removeprefix("ballotproof.spec.")
        package = module.name.split(".")[:-dots]
        return ".".join([*package, name.lstrip(".")])


@cache
def library_of_specs() -> Library:
    return Library(spec_modules())


def rank(family: str) -> tuple[bool, int, str]:
    """Where a folder stands among the others; the known mistakes come last."""
    return family == "broken", [*FAMILIES, family].index(family), family


def heading_of(family: str) -> tuple[str, str]:
    """The title of a folder and a sentence on it, from a docstring "Title: sentence."."""
    if family in FAMILIES:
        return FAMILIES[family]
    doc = one_line(importlib.import_module(f"ballotproof.spec.{family}").__doc__ or "")
    title, colon, lead = doc.partition(": ")
    return (title, sentence(lead)) if colon else (sentence(family.replace("_", " ")), doc)


def target(cls: type[Protocol], method: str = "") -> str:
    """The label of a class, or of a method of it."""
    name = f"{cls.__module__.removeprefix('ballotproof.')}.{cls.__name__}"
    return f"{name}.{method}" if method else name


def page_of(name: str) -> str:
    return f"/protocols/{name.replace('.', '/')}.md"


def id_key(name: str) -> tuple[int, str, int]:
    """Consensus first, then logs, then Raft, then the rest."""
    letters = name.rstrip("0123456789")
    place = ["P", "M", "R"].index(letters) if letters in ("P", "M", "R") else 3
    return place, letters, int(name.removeprefix(letters))


def instance(model: Model) -> list[str]:
    """The bounds of a model, in the words the checker uses."""
    return [
        f"`{phrase}`"
        for phrase in instance_bounds_of(model, model.universe()).describe_each_bound()
    ]


def expectation(model: Model) -> str:
    match model.expect:
        case NoViolationFound():
            return "no violation is found"
        case Holds(states=None):
            return "holds"
        case Holds(states, depth):
            return f"holds, {states:,} states" + (f", depth {depth}" if depth is not None else "")
        case Violated(name, steps, cycle):
            after = f" after {plural(steps, 'step')}" if steps else ""
            match cycle:
                case None:
                    return f"`{name}` violated{after}"
                case 0:
                    return f"`{name}` violated{after}, and then nothing more happens"
                case _:
                    return f"`{name}` violated{after} and a cycle of {cycle}"
        case Deadlocks(steps):
            return "deadlock" + (f" after {plural(steps, 'step')}" if steps else "")
        case AssumptionFails(name):
            return f"assumption `{name}` is false"
        case None:
            return "not stated"


def body_of(source: str) -> str:
    """A method without its decorators and its first line."""
    lines = source.splitlines()
    end = next(i for i, line in enumerate(lines) if line.rstrip().endswith(":") and ")" in line)
    return "\n".join(lines[end + 1 :])
