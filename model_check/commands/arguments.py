"""Options and arguments that several commands share."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

import click
from click.core import ParameterSource

from .shell import Ballotproof

__all__ = [
    "CLAIMS", "DEBUG", "EVERY", "INSTANCE", "LIMITS", "MACHINE", "OUTPUT", "POSITIVE",
    "RESOURCES", "SOLVER", "TARGETS", "Duration", "Memory", "options", "ANEW", "JOBS",
    "JSON", "PROPERTIES", "file_to_write", "typed",
]  # fmt: skip
F = TypeVar("F", bound=Callable[..., Any])


def ask_debug(context: click.Context, _: click.Parameter, value: bool) -> None:
    root = context.find_root().command
    if value and isinstance(root, Ballotproof):
        root.debug = True


def typed() -> dict[str, str]:
    """Map the name of each parameter that the user gave to the running command to its flag."""
    context = click.get_current_context()
    return {
        p.name: p.opts[0]
        for p in context.command.params
        if p.name and context.get_parameter_source(p.name) is not ParameterSource.DEFAULT
    }


class Duration(click.ParamType[float]):
    """A time such as ``90``, ``90s``, ``5m`` or ``1h``, converted to seconds."""

    name = "time"

    def convert(
        self, value: Any, param: click.Parameter | None, ctx: click.Context | None
    ) -> float:
        if isinstance(value, float):
            return value
        text = str(value).strip().lower()
        unit = {"s": 1, "m": 60, "h": 3600}.get(text[-1:])
        try:
            seconds = float(text if unit is None else text[:-1]) * (unit or 1)
        except ValueError:
            seconds = -1.0
        if not 0 < seconds < float("inf"):
            self.fail(f"{value!r} is no time; write 90, 90s, 5m or 1h", param, ctx)
        return seconds


class Memory(click.ParamType[int]):
    """An amount of memory such as ``500MiB``, ``4GiB`` or ``4G``, converted to bytes."""

    name = "memory"

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        if isinstance(value, int):
            return value
        from ..explore.resources import bytes_in  # noqa: PLC0415  # keeps --help quick

        amount = bytes_in(str(value))
        if amount is None:
            self.fail(f"{value!r} is no amount of memory; write 500MiB or 4GiB", param, ctx)
        return amount


POSITIVE = click.IntRange(min=1)


def options(*declared: Callable[[F], F]) -> Callable[[F], F]:
    """Combine several options into one decorator, in the order in which the help shows them."""

    def decorate(command: F) -> F:
        for option in reversed(declared):
            command = option(command)
        return command

    return decorate


def file_to_write(flag: str, said: str, metavar: str = "FILE") -> Callable[[F], F]:
    """Declare an option that names an output file."""
    kind = click.Path(dir_okay=False, writable=True)
    return click.option(flag, type=kind, metavar=metavar, help=said)


SOLVER = click.option(
    "--solver",
    type=click.Choice(["z3", "cadical"]),
    default="z3",
    show_default=True,
    help="Who answers; CaDiCaL is quicker, and comes with ballotproof[sat].",
)
RESOURCES = click.option(
    "--resources",
    type=POSITIVE,
    metavar="N",
    help="Limit of Z3's work for each question, in its own unit (exit code 14 beyond).",
)


def with_value(
    _: click.Context, option: click.Parameter, given: tuple[str, ...]
) -> tuple[str, ...]:
    """Require NAME=VALUE before targets are resolved: in `--size Client 2`, the 2 is a target."""
    for said in given:
        if "=" not in said:
            value = "majority" if option.name == "quorums" else "2"
            if said.isdigit():
                wanted = f"write `{option.opts[0]} NAME={said}`"
                raise click.UsageError(f"{said!r} does not say of what; {wanted}")
            wanted = f"write `{option.opts[0]} {said}={value}`"
            raise click.UsageError(f"{said!r} names no value; {wanted}")
    last = {said.partition("=")[0]: said for said in given}
    for said in given:
        if (other := last[said.partition("=")[0]]) != said:
            click.echo(f"warning: {option.opts[0]} {said} is replaced by {other}", err=True)
    return given


INSTANCE = options(
    click.option(
        "--size",
        "sizes",
        metavar="SORT=N",
        callback=with_value,
        multiple=True,
        help="Number of elements of a sort, such as Acceptor=3. May be repeated.",
    ),
    click.option(
        "--quorum",
        "quorums",
        metavar="SORT=SYSTEM",
        callback=with_value,
        multiple=True,
        help="Quorum system of a sort: majority, at_least:2, explicit:1,2/2,3, weighted:2,1,1, "
        "rows:2x3, columns:2x3, grid:2x3, any_set.",
    ),
    click.option(
        "--const",
        "constants",
        metavar="NAME=VALUE",
        callback=with_value,
        multiple=True,
        help="Value of a constant; elements by number, several with commas between.",
    ),
    click.option(
        "--network",
        metavar="NETWORK",
        help="Network: set, bag, bag:2:lossy:duplicating, fifo, fifo:2:lossy; the number bounds "
        "what is in flight.",
    ),
    click.option(
        "--restarts", type=click.IntRange(min=0), help="How often nodes may crash and restart."
    ),
)

PROPERTIES = click.option(
    "--property",
    "--invariant",
    "properties",
    metavar="NAME",
    multiple=True,
    help="Check only this property. May be repeated.",
)

CLAIMS = options(
    PROPERTIES,
    click.option(
        "--deadlock/--no-deadlock",
        default=None,
        help="Whether a state that nothing leads out of is an error, unless it is terminal. "
        "[default: as the model says]",
    ),
    click.option(
        "--engine",
        type=click.Choice(["auto", "interpret", "native", "python"]),
        default="auto",
        show_default=True,
        help="interpret goes through the IR; native compiles it, which pays for large models; auto "
        "begins with the one and goes on with the other; python runs the text as it is, slowly.",
    ),
    click.option(
        "--no-cache",
        "cache",
        flag_value=False,
        default=True,
        help="Compile anew, and keep nothing. BALLOTPROOF_CACHE names another folder for what is "
        "kept, or is off.",
    ),
    click.option(
        "--checked",
        is_flag=True,
        help="With --engine native: test every index and every bound in the machine code, at half "
        "the speed or less (exit code 70 if one is broken).",
    ),
    click.option("--keep-going", is_flag=True, help="Find a counterexample for each property."),
)

LIMITS = options(
    click.option(
        "--max-states", type=POSITIVE, metavar="N", help="Stop after so many states (exit code 20)."
    ),
    click.option(
        "--time",
        "time_s",
        type=Duration(),
        metavar="TIME",
        help="Stop each model after 90, 90s, 5m or 1h (exit code 20).",
    ),
)

MACHINE = options(
    click.option(
        "--threads",
        type=click.IntRange(1, 256),
        metavar="N",
        help="Threads of the engine native. [default: one at first, then one for each processor]",
    ),
    click.option(
        "--memory",
        "memory_bytes",
        type=Memory(),
        metavar="SIZE",
        help="Memory that the engine native may use in all, such as 500MiB or 4GiB; what does not "
        "fit goes to disk, except for liveness and TLA+ modules. [default: what the machine has]",
    ),
    click.option(
        "--disk",
        type=click.Path(file_okay=False),
        metavar="DIR",
        help="Where states go that do not fit into memory. [default: the directory of the "
        "checkpoint, else that for temporary files]",
    ),
)

EVERY = click.option(
    "--every",
    "every_s",
    type=Duration(),
    metavar="TIME",
    help="How often the search is put down. [default: 10m; of resume, as before]",
)

JSON = click.option("--json", is_flag=True, help="One JSON document, and nothing else.")

OUTPUT = options(
    JSON,
    click.option("--quiet", "-q", is_flag=True, help="No progress, and no line for each model."),
    click.option(
        "--no-diagram",
        "diagram",
        flag_value=False,
        default=True,
        help="Counterexamples as steps only.",
    ),
)

JOBS = click.option(
    "--jobs",
    "-j",
    type=click.IntRange(min=0),
    default=0,
    metavar="N",
    help="So many at a time. [default: one for each processor]",
)

ANEW = click.option(
    "--no-cache",
    "cache",
    is_flag=True,
    flag_value=False,
    default=True,
    help="Ask everything anew, and keep no answer.",
)

DEBUG = click.option(
    "--debug",
    is_flag=True,
    expose_value=False,
    callback=ask_debug,
    help="Show the traceback when something goes wrong.",
)

TARGETS = click.argument("targets", nargs=-1, metavar="[TARGET]...")
