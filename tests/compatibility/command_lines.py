"""The commands of all our programs, with what each takes.

``python -m tests.compatibility.command_lines`` lists them, as `commands.txt` does. Below a command
stand its arguments, in order, and its options::

    ballotproof example
      FILE                          an argument; [FILE] can be left out, FILE... be several
      --engine=auto|native          an option with a choice
      --json                        a flag
      --peer=... required           an option that may be repeated, and has to be given
      --property,--invariant=...    two names of one option
      --symmetry/--no-symmetry      a flag and its contrary
"""

from __future__ import annotations

import importlib
from collections.abc import Iterator

import click

PROGRAMS = {
    "ballotproof": "model_check.cli",
    "python -m ballotproof.impl.host.live": "impl.host.live.__main__",
    "python -m ballotproof.impl.refine.cluster.soak": "impl.refine.cluster.soak",
    "python -m ballotproof.impl.refine.conform": "impl.refine.conform",
    "python -m ballotproof.impl.refine.raft.etcd": "impl.refine.raft.etcd",
    "python -m ballotproof.impl.refine.raft.etcd_rules": "impl.refine.raft.etcd_rules",
    "python -m ballotproof.impl.refine.soak": "impl.refine.soak",
}
"""How each is called, and the module whose `main` it is."""


def commands() -> dict[str, list[click.Parameter]]:
    """What every command of every program takes, by how it is called."""
    found: dict[str, list[click.Parameter]] = {}
    for called, module in PROGRAMS.items():
        main = importlib.import_module(f"ballotproof.{module}").main
        found |= below(called, click.Context(main, **main.context_settings))
    return found


def below(called: str, context: click.Context) -> dict[str, list[click.Parameter]]:
    """A command, and those in it if it is a group."""
    group = context.command
    found = {called: group.get_params(context)}
    if isinstance(group, click.Group):
        for name in group.list_commands(context):
            command = group.get_command(context, name)
            assert command is not None
            inner = click.Context(command, parent=context, **command.context_settings)
            found |= below(f"{called} {name}", inner)
    return found


def listing() -> Iterator[str]:
    """The text, line by line."""
    for called, parameters in commands().items():
        yield called
        yield from (f"  {shown(p)}" for p in parameters if isinstance(p, click.Argument))
        yield from sorted(f"  {shown(p)}" for p in parameters if isinstance(p, click.Option))


def shown(p: click.Parameter) -> str:
    """One argument or option."""
    if isinstance(p, click.Argument):
        name = (p.name or "").upper() + "..." * (p.nargs == -1)
        return name if p.required else f"[{name}]"
    text = ",".join(p.opts) + "".join(f"/{name}" for name in p.secondary_opts)
    if has_value(p):
        text += "=" + "|".join(choices(p))
    return text + "..." * p.multiple + " required" * p.required


def has_value(p: click.Parameter) -> bool:
    return not (isinstance(p, click.Option) and (p.is_flag or p.count))


def choices(p: click.Parameter) -> list[str]:
    """Empty if any text may be given, or any number."""
    return list(map(str, p.type.choices)) if isinstance(p.type, click.Choice) else []


if __name__ == "__main__":
    print("\n".join(listing()))
