"""TLA+ models for the differential test of module structures and .cfg replacements.

A few modules extend, instantiate and contain one another. They draw their names from one small
pool, so names often collide. Every definition has a value of its own, and a checksum of all that
the root module sees determines the number of states, or the verdict.
"""

from __future__ import annotations

import random
from dataclasses import dataclass, field, replace

from .random_models import files

NAMES = ("X", "Y", "Z", "F(_)")
CONSTANTS = ("c", "c", "c", "d", "d", "G(_)", "X")
SAFETY, STEP = "INIT Init NEXT Next", "Init == x = 0\nNext == x < 30 /\\ x' = x + 1"
PLACES = (
    ("Init == x \\in 0..$E\nNext == x' = x", SAFETY),
    ("Init == x = 0\nNext == x = 0 /\\ x' \\in 0..$E", SAFETY),
    ("Sum == $E\n" + STEP + " /\\ x < Sum", SAFETY),
    (STEP + " /\\ ENABLED (x' = $E /\\ x' > x)", SAFETY),
    (STEP + " /\\ x < ($E)'", SAFETY),
    (STEP + "\nBound == x <= $E", SAFETY + " CONSTRAINT Bound"),
    (STEP + "\nClaim == x = 1 => $E < 15", SAFETY + " INVARIANT Claim"),
)


@dataclass
class Names:
    """An estimate of a module's names. In ``defined``, each has ``_`` for its arguments."""

    defined: list[str] = field(default_factory=list)
    declared: list[str] = field(default_factory=list)
    modules: dict[str, Names] = field(default_factory=dict)

    def add(self, other: Names) -> None:
        self.defined += [x for x in other.defined if x not in self.defined]
        self.declared += [x for x in other.declared if x not in self.declared]
        self.modules |= other.modules

    @property
    def values(self) -> list[str]:
        return self.defined + self.declared


class Generator:
    def __init__(self, rng: random.Random) -> None:
        self.rng, self.count = rng, 0

    def expression(self, visible: Names) -> str:
        rng = self.rng
        self.count += 1
        used = rng.sample(visible.values, min(len(visible.values), rng.randrange(3)))
        in_files = {k: v for k, v in visible.modules.items() if k[0] != "N"}
        if in_files and rng.random() < 0.12:  # SANY may not find an inner module from a LET
            name = f"L{self.count}"
            text, members = self.instance(replace(visible, modules=in_files))
            used += [f"(LET {name} == {text} IN {name}!{x})" for x in members[-1:]]
        return " + ".join([str(self.count), *used]).replace("_", "2")

    def instance(self, visible: Names) -> tuple[str, list[str]]:
        """Return an INSTANCE, and the definitions of its module."""
        name, module = self.rng.choice(list(visible.modules.items()))
        given = []
        for x in module.declared:
            if x not in visible.values or self.rng.random() < 0.5:
                value = self.expression(Names([y for y in visible.values if y != "v" or x == y]))
                if self.rng.random() < 0.3:
                    value = value.split(" + ")[-1]
                given.append(f"{x[0]} <- {'LAMBDA q : q + ' * ('_' in x)}{value}")
        return f"INSTANCE {name}{' WITH ' * bool(given)}{', '.join(given)}", module.defined

    def unit(self, visible: Names, depth: int) -> tuple[str, Names]:
        """Return a declaration, definition or inner module, and the names that it introduces."""
        rng, kind = self.rng, self.rng.random()
        local = "LOCAL " * (rng.random() < 0.25)
        if kind < 0.2:
            name = rng.choice([*CONSTANTS, "v", "v"])
            return f"{'VARIABLE' if name == 'v' else 'CONSTANT'} {name}", Names(declared=[name])
        if kind < 0.3 and depth < 2:
            name = f"N{rng.randrange(4)}"
            text, exported, _ = self.module(visible, depth + 1)
            return f"---- MODULE {name} ----\n{text}\n====", Names(modules={name: exported})
        if kind < 0.6 and visible.modules:
            name = rng.choice(["", "", "", "I", "J", "K(_)"])
            inside = Names(["p"] * ("_" in name))
            inside.add(visible)
            text, members = self.instance(inside)
            if not name or any(x[0] == name[0] for x in visible.defined):
                text, members = self.instance(visible)
                return local + text, Names(list(members))
            members = [f"{name}!{x}" for x in members]
            return f"{local}{name.replace('_', 'p')} == {text}", Names(members)
        free = [x for x in NAMES if x not in visible.values or rng.random() < 0.02]
        name = rng.choice(free[:2] + free[-1:] or [f"D{self.count}"])
        body = self.expression(visible) + " + p" * ("_" in name)
        return f"{local}{name.replace('_', 'p')} == {body}", Names([name])

    def module(self, outer: Names, depth: int = 0) -> tuple[str, Names, Names]:
        """Return a module's text, what it exports, and what is visible at its end."""
        exported, visible = Names(), Names()
        extended = [x for x in outer.modules if self.rng.random() < 0.4]
        self.rng.shuffle(extended)
        for name in extended:
            exported.add(outer.modules[name])
        visible.add(outer)
        visible.add(exported)
        lines = [f"EXTENDS {', '.join(['Naturals', *extended])}"]
        for _ in range(self.rng.randint(2, 4)):
            text, new = self.unit(visible, depth)
            lines.append(text)
            visible.add(new)
            if not text.startswith("LOCAL"):
                exported.add(new)
        return "\n".join(lines), exported, visible

    def entry(self, name: str, module: str = "") -> str:
        """Return an entry of the .cfg."""
        if "_" in name:
            return f"{name[0]} <- {module}NewF"
        sign, value = self.rng.choice([("=", self.rng.randrange(30)), ("<-", "New")])
        return f"{name} {sign} {module}{value}"


def structure_model(seed: int) -> dict[str, str]:
    """Return the files of a model by name."""
    rng = random.Random(seed)
    generator, library, texts, seen = Generator(rng), Names(), {}, {}
    for name in [*"ABC"[: rng.randint(1, 3)], "It"]:
        texts[name], library.modules[name], seen[name] = generator.module(library)
    root = seen["It"]
    entries = [generator.entry(x) for x in root.declared if x != "v"]
    for _ in range(rng.randrange(3)):
        module = rng.choice(["", "", *(x for x in seen if x == "It" or x in texts["It"].split())])
        if names := [x for x in seen[module or "It"].defined if "!" not in x]:
            entries.append(generator.entry(rng.choice(names), module and f"[{module}]"))
    terms = [f"{i} * {x.replace('_', '3')}" for i, x in enumerate(root.values[-12:], 1)]
    text, configuration = rng.choice(PLACES)
    if "v" in root.declared:
        text = text.replace("Init ==", "Init == v = 5 /\\").replace("Next ==", "Next == v' = 6 /\\")
    text = text.replace("$E", f"(({' + '.join(['0', *terms])}) % 29)")
    extra = rng.choice(["0", *(x for x in root.declared if x == "v" or f"{x} =" in str(entries))])
    texts["It"] += f"\nVARIABLE x\nNew == 100 + {extra}\nNewF(p) == 200 + p + {extra}\n{text}"
    return files(texts, f"{configuration} CONSTANTS {' '.join(entries)} CHECK_DEADLOCK FALSE")
