"""Twin models: each is one transition system, written in Python and in TLA+ with the same names."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from textwrap import dedent, indent

from click.testing import CliRunner, Result

from ballotproof.model_check.cli import main


def run(*words: str) -> Result:
    return CliRunner().invoke(main, list(words))


@dataclass(frozen=True)
class Twin:
    """``exit_code`` and ``states`` are those of a plain check; ``states`` only if it completes."""

    name: str
    tla: str
    configuration: str
    python: str
    settings: str
    exit_code: int
    states: int | None = None

    def write(self, folder: Path) -> tuple[str, str]:
        """Write both versions, and return the paths of the Python and the TLA+ one."""
        module, script = folder / f"{self.name}.tla", folder / f"twin_{self.name.lower()}.py"
        head = f"---- MODULE {self.name} ----\nEXTENDS Naturals, FiniteSets, TLC"
        module.write_text(f"{head}\n{dedent(self.tla)}====\n", encoding="utf-8")
        module.with_suffix(".cfg").write_text(self.configuration, encoding="utf-8")
        script.write_text(
            'from ballotproof import *\n\n\nclass Client(Sort):\n    """A client."""\n\n\n'
            f"class {self.name}(Protocol):{indent(dedent(self.python), '    ')}\n\n"
            f'MODELS = [Model(name="{self.name}", protocol={self.name}, {self.settings})]\n',
            encoding="utf-8",
        )
        return str(script), str(module)


def tank(
    name: str,
    exit_code: int,
    states: int | None = None,
    *,
    capacity: int = 3,
    drains_above: int = 0,
    tla: str = "",
    configuration: str = "",
    python: str = "",
    settings: str = "",
) -> Twin:
    """A level that rises to ``Capacity`` and falls, and should stay at most 3."""
    return Twin(
        name,
        dedent(f"""\
        CONSTANT Capacity
        VARIABLE level
        Init == level = 0
        Fill == level < Capacity /\\ level' = level + 1
        Drain == level > {drains_above} /\\ level' = level - 1
        Next == Fill \\/ Drain
        Spec == Init /\\ [][Next]_level /\\ WF_level(Fill)
        Fits == level <= 3
        Sane == level <= 4
        """)
        + f"{tla}\n",
        f"CONSTANT Capacity = {capacity}\nSPECIFICATION Spec\nINVARIANT Fits Sane\n{configuration}",
        dedent(f"""
        Capacity = Const[int]()
        level: int

        def init(self) -> None:
            self.level = 0

        @action
        def Fill(self) -> None:
            require(self.level < self.Capacity)
            self.level += 1

        @action
        def Drain(self) -> None:
            require(self.level > {drains_above})
            self.level -= 1

        @invariant
        def Fits(self) -> bool:
            return self.level <= 3

        @invariant
        def Sane(self) -> bool:
            return self.level <= 4
        """)
        + f"\n{python}\n",
        f'constants={{"Capacity": {capacity}}}, deadlock=True, {settings}',
        exit_code,
        states,
    )


def reaching(name: str, level: int, exit_code: int) -> Twin:
    """Weak fairness of Fill leaves level 0, but does not prevent Drain from undoing that."""
    return tank(
        name,
        exit_code,
        4,
        tla=f"Rises == <>(level = {level})",
        configuration="PROPERTY Rises",
        python=f"@eventually\ndef Rises(self) -> bool:\n    return self.level == {level}",
        settings='fairness=[weakly_fair("Fill")]',
    )


SEATS = Twin(
    "Seats",
    """\
    CONSTANTS Client, Capacity
    VARIABLE seated
    Init == seated = {}
    Sit(c) == c \\notin seated /\\ Cardinality(seated) < Capacity /\\ seated' = seated \\cup {c}
    Leave(c) == c \\in seated /\\ seated' = seated \\ {c}
    Next == \\E c \\in Client : Sit(c) \\/ Leave(c)
    Fits == Cardinality(seated) <= 2
    Sane == Cardinality(seated) <= 4
    Perms == Permutations(Client)
    """,
    "CONSTANTS Client = {c1, c2, c3} Capacity = 2\nINIT Init\nNEXT Next\n"
    "INVARIANT Fits Sane\nSYMMETRY Perms",
    """
    Capacity = Const[int]()
    seated: Set[Client]

    def init(self) -> None:
        self.seated = Set()

    @action
    def Sit(self, c: Client) -> None:
        require(c not in self.seated and len(self.seated) < self.Capacity)
        self.seated.add(c)

    @action
    def Leave(self, c: Client) -> None:
        require(c in self.seated)
        self.seated.discard(c)

    @invariant
    def Fits(self) -> bool:
        return len(self.seated) <= 2

    @invariant
    def Sane(self) -> bool:
        return len(self.seated) <= 4
    """,
    'sizes={Client: 3}, constants={"Capacity": 2}, deadlock=True, symmetry=True',
    exit_code=0,
    states=3,
)

TWINS = {
    twin.name: twin
    for twin in (
        tank("Tank", 0, 4),
        tank("Spill", 12, capacity=5),
        tank("Stuck", 11, drains_above=3),
        tank(
            "Capped",
            0,
            3,
            capacity=9,
            tla="Low == level <= 2",
            configuration="CONSTRAINT Low",
            python="@constraint\ndef Low(self) -> bool:\n    return self.level <= 2",
        ),
        SEATS,
        reaching("Live", 1, 0),
        reaching("Starved", 3, 13),
    )
}
