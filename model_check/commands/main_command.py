"""The top-level ``ballotproof`` command: its help, and the handling of errors and exit codes."""

from __future__ import annotations

import gc
import io
import os
import signal
import sys
from collections.abc import Callable, MutableMapping
from contextlib import ExitStack
from typing import Any

import click

from ... import __version__
from ...spec.lang.stack import with_deep_stack
from .envelope import INVOCATION

__all__ = ["EXIT_CODES", "FULL_HELP", "SECTIONS", "CommandGroup", "main"]

INCONCLUSIVE, LIMIT, USAGE, INTERNAL, INTERRUPTED, BROKEN_PIPE = 14, 20, 64, 70, 130, 141
STDOUT = 1

YOUNG = 500_000
"""The number of allocations after which Python collects cycles. Modules, programs and states live
until the process ends, and collecting after every 700 allocations costs a fifth of a short run."""
YOUNG_IN_STAGES = 2_000_000
"""Takes its place in ``check`` and ``prove``. Each stage for node code leaves its tables as cycles.
They take about 100 MB together, and collecting them would take up to a tenth of the run."""

CENTRAL_COMMANDS = ("list", "new", "check", "prove", "run", "serve", "ci", "example")

SECTIONS = {
    "Start here": CENTRAL_COMMANDS,
    "Find bugs": ("simulate", "bound", "compare", "explore", "replay", "resume", "mutate"),
    "Convert": ("show", "import", "export"),
    "Test a system": ("conform", "linearize"),
    "Call servers": ("request", "cluster"),
    "Editors": ("lsp", "guide"),
}
"""The commands by task, in the order of ``--help``. A terminal gets only the names of those
after the first section."""

REPORTING_COMMANDS = frozenset({
    "list", "check", "prove", "ci", "simulate", "bound", "compare", "explore", "replay",
    "resume", "mutate", "conform", "linearize",
})  # fmt: skip
"""These print for people, so control characters are escaped. Others print files and values."""

TLC_OPTIONS = {
    "-config": "--config FILE",
    "-workers": "--threads N",
    "-deadlock": "--no-deadlock",
    "-continue": "--keep-going",
    "-coverage": "--coverage",
    "-checkpoint": "--checkpoint DIR",
    "-simulate": "`ballotproof simulate`",
}
"""What to type in place of the most common options of TLC."""

OTHER_WORDS = {
    "sweep": "`ballotproof check --effort 10` searches larger instances",
    "suggest": "`ballotproof prove --auto --details` suggests lemmas",
    "survey": "`ballotproof ci` checks and proves your files; `check` and `prove` take any target",
    "live": "`ballotproof run impl.raft` serves; see also `request` and `cluster certificates`",
    "impl": "run `python -m ballotproof.impl.refine.NAME`, where NAME is conform, soak, "
    "cluster.soak or raft.etcd; `ballotproof conform` checks a trace",
}
"""What to type in place of a word that is no command. The nearest spelling would mislead."""

OPTION_SECTIONS = {
    "Common options": "size const property steps time auto write strict details json quiet help",
    "The instance": "quorum network restarts config invariant deadlock all",
    "Output": "html figure itf no-diagram coverage replay-module certify smtlib graph force debug",
    "Large searches": "engine symmetry max-states threads memory disk checkpoint every cluster "
    "workers forget-outside fingerprint hash-only fingerprint-seed",
}
"""The options by purpose, in the order of ``--help``. Those that are not listed come last."""

SEARCHING = frozenset({"check", "prove", "compare", "bound", "simulate", "ci"})
"""These commands end soon after Ctrl-C, whatever they are running."""

FEW_OPTIONS = 20

SHORT_HELP = {
    "check": {
        "--time TIME": "Stop after 90s, 5m or 1h.",
        "--effort FACTOR": "Search longer, and in larger instances, as with 10.",
        "--size SORT=N": "Check another size, such as Id=5 for five nodes.",
        "--property NAME": "Check only this property.",
        "--strict": "Fail on a note too, such as code that never ran.",
        "--html FILE": "Write a page that steps through the counterexample.",
        "--figure FILE": "Draw it for a paper, as FILE.svg or FILE.tex.",
        "--details": "Show statistics and every counterexample.",
        "--json": "Print one JSON document.",
    },
    "prove": {
        "--time TIME": "Stop after 90s, 5m or 1h.",
        "--write FILE": "Save the inferred lemmas as a proof that you can edit.",
        "--certify DIR": "Write a certificate that is checked without a solver.",
        "--details": "Show more of the proof.",
        "--json": "Print one JSON document.",
    },
}
"""The options that a command's ``--help`` shows, so that it fits a screen."""

FULL_HELP = "ballotproof.full_help"
"""With this key in its context's ``meta``, the help is complete on a terminal too."""


def _handle_unraisable(failure: Any) -> None:
    """Ctrl-C may meet a finaliser, where Python would print it and carry on."""
    if failure.exc_type is KeyboardInterrupt:
        from _thread import interrupt_main  # noqa: PLC0415  # only after Ctrl-C
        from threading import Timer  # noqa: PLC0415  # likewise

        Timer(0.01, interrupt_main).start()  # at once, it would meet this hook
    elif not getattr(failure.object, "__module__", "").startswith("z3"):  # its constructor failed
        sys.__unraisablehook__(failure)


def _wants_short_help(ctx: click.Context) -> bool:
    return sys.stdout.isatty() and FULL_HELP not in ctx.meta


def _format_summary(
    command: click.Command, ctx: click.Context, formatter: click.HelpFormatter
) -> None:
    command.format_usage(ctx, formatter)
    formatter.write_paragraph()
    formatter.write_text(" ".join((command.help or "").partition("\n\n")[0].split()))


def _show_full_help(ctx: click.Context, _: click.Parameter, is_given: bool) -> None:
    if is_given and not ctx.resilient_parsing:
        ctx.meta[FULL_HELP] = True
        click.echo(ctx.get_help())
        ctx.exit()


def _help_all_option(subject: str) -> Callable[[Any], Any]:
    return click.option(
        "--help-all",
        is_flag=True,
        is_eager=True,
        expose_value=False,
        callback=_show_full_help,
        help=f"Show all {subject} and the exit codes.",
    )


class SectionedCommand(click.Command):
    """A command whose help lists the common options first, if it has many, and whose limits
    of time and memory are enforced."""

    def __init__(self, *arguments: Any, **settings: Any) -> None:
        super().__init__(*arguments, **settings)
        if self.name in SHORT_HELP:
            _help_all_option("options")(self)

    def format_help(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        common = SHORT_HELP.get(self.name or "")
        if common is None or FULL_HELP in ctx.meta:
            super().format_help(ctx, formatter)
            return
        _format_summary(self, ctx, formatter)
        formatter.write_paragraph()
        formatter.write_text(
            "A TARGET is a file, such as mine.py, or a name from `ballotproof list`."
        )
        with formatter.section("Common options"):
            formatter.write_dl([*common.items(), ("--help-all", "Show all options and examples.")])
        formatter.write_paragraph()
        formatter.write_text(
            "Exit codes: 0 passed, 10 to 13 violated, 14 and 20 inconclusive, 64 and 65 errors."
        )

    def invoke(self, ctx: click.Context) -> Any:
        name, given = self.name or "", ctx.params
        time_s, memory_bytes = given.get("time_s", given.get("time")), given.get("memory_bytes")
        # `resume` finds its limits in the checkpoint, and that of `lsp` is for each check.
        is_limited = name == "resume" or (name != "lsp" and (time_s or memory_bytes))
        # Only another process can end a solver or a loop in C. Ray needs time to shut down.
        takes_ctrl_c = signal.getsignal(signal.SIGINT) is signal.default_int_handler
        is_limited = is_limited or (name in SEARCHING and takes_ctrl_c and not given.get("cluster"))
        can_fork = hasattr(os, "fork") and sys.platform != "emscripten"
        if is_limited and INVOCATION.is_program and can_fork:
            from .limits.supervisor import Facts, fork_and_supervise  # noqa: PLC0415  # not for --help

            facts = Facts(time_s, memory_bytes, counts_workers=not given.get("cluster"))
            if (overrun := fork_and_supervise(facts)) is not None:
                from .limits.report import report_overrun  # noqa: PLC0415  # only at the limit

                return report_overrun(name, given, facts, overrun)
        from ..support.interruption import safe_ctrl_c  # noqa: PLC0415  # not for --help

        with safe_ctrl_c():
            return super().invoke(ctx)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        flags = [p for p in self.get_params(ctx) if isinstance(p, click.Option)]
        options = ((p, p.get_help_record(ctx)) for p in flags)
        rows = {max(p.opts, key=len).lstrip("-"): row for p, row in options if row is not None}
        if len(rows) <= FEW_OPTIONS:
            super().format_options(ctx, formatter)
            return
        for title, names in {**OPTION_SECTIONS, "Other options": " ".join(rows)}.items():
            if section := [rows.pop(x) for x in names.split() if x in rows]:
                with formatter.section(title):
                    formatter.write_dl(section)


class CommandGroup(click.Group):
    """The group of all commands. It turns every error into a message and an exit code, and shows a
    traceback only with ``--debug``."""

    debug = False
    escaping = ExitStack()
    command_class = SectionedCommand
    declare_other_commands: Callable[[], object] | None = None
    """Set by a program that starts with only some of the commands."""

    def main(self, *args: Any, **settings: Any) -> Any:
        with ExitStack() as self.escaping:
            self._run_and_exit(*args, **settings)

    def _run_and_exit(self, *args: Any, **settings: Any) -> None:
        self.debug = False
        INVOCATION.begin()
        settings["standalone_mode"] = False
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):
                stream.reconfigure(errors="replace")  # do not fail on an unencodable character
        thresholds = gc.get_threshold()
        is_program = INVOCATION.is_program = not args and settings.get("args") is None
        if is_program:
            sys.unraisablehook = _handle_unraisable
        gc.set_threshold(YOUNG)
        try:
            run: Callable[..., Any] = super().main
            code = with_deep_stack(run, *args, **settings)
        except click.ClickException as error:
            error.show()
            INVOCATION.errors.append(error.format_message())
            code = USAGE
        except (KeyboardInterrupt, click.Abort):
            click.echo("interrupted", err=True)
            code = INTERRUPTED
        except (BrokenPipeError, SystemExit):
            if os.environ.get("_BALLOTPROOF_COMPLETE"):
                raise  # click has answered the shell's request for completions
            # The reader closed the pipe; click raises SystemExit in no other case.
            # Python must not flush anything more when it exits.
            os.dup2(os.open(os.devnull, os.O_WRONLY), STDOUT)
            code = BROKEN_PIPE
        except Exception as error:
            code = self.report_error(error)
        finally:
            if is_program:  # it exits now
                gc.freeze()  # or Python frees every module and state before it exits
            gc.set_threshold(*thresholds)
        code = code if isinstance(code, int) else 0
        if INVOCATION.wants_json and not INVOCATION.has_printed and code not in (0, BROKEN_PIPE):
            from .common import echo_json  # noqa: PLC0415  # only after an error

            echo_json({"exit_code": code})
        if "ballotproof.model_check.support.supervision" in sys.modules:
            from ..support import supervision  # noqa: PLC0415  # not for --help

            if (call := supervision.take_interrupted_call()) and code in (INCONCLUSIVE, LIMIT):
                click.echo(f"{call} at the time limit", err=True)
            supervision.tell_supervisor(exit_code=code)
        if is_program and "ballotproof.model_check.support.background" in sys.modules:
            from ..support.background import exit_if_a_call_is_running  # noqa: PLC0415  # only after native code

            exit_if_a_call_is_running(code)
        sys.exit(code)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Also note what the envelope needs, before a wrong option can end the command."""
        INVOCATION.wants_json = "--json" in args
        name, command, rest = super().resolve_command(ctx, args)
        inner = rest[:1] if isinstance(command, click.Group) else []
        INVOCATION.command = " ".join([name or "", *(x for x in inner if x[:1] != "-")])
        if name in REPORTING_COMMANDS:
            from ..answers.plain_text import escape_commands, escaping_writes  # noqa: PLC0415  # not for --help

            for stream in (sys.stdout, sys.stderr):
                self.escaping.enter_context(escaping_writes(stream, escape_commands))
        if INVOCATION.wants_json:
            from ..discovery.importing import diverting_prints_of_imports  # noqa: PLC0415  # as above

            self.escaping.enter_context(diverting_prints_of_imports())
        return name, command, rest

    def invoke(self, ctx: click.Context) -> Any:
        tlc_option = next((word for word in ctx.args if word in TLC_OPTIONS), None)
        try:
            return super().invoke(ctx)
        except click.NoSuchCommand as error:
            if error.command_name not in OTHER_WORDS:
                raise
            message = f"No such command '{error.command_name}'; {OTHER_WORDS[error.command_name]}"
            raise click.UsageError(message, error.ctx) from None
        except click.NoSuchOption as error:
            if error.option_name == "--depth" and _has_option(error.ctx, "--steps"):
                message = "No such option '--depth'; for a depth of N, give --steps with N - 1"
                raise click.UsageError(message, error.ctx) from None
            if error.option_name == "--nodes" and _has_option(error.ctx, "--size"):
                message = "No such option '--nodes'; name the type of the ids, as in --size Id=5"
                raise click.UsageError(message, error.ctx) from None
            if tlc_option is None:
                raise
            message = f"{tlc_option} is an option of TLC; write {TLC_OPTIONS[tlc_option]}"
            raise click.UsageError(message, error.ctx) from None
        except SystemExit as error:  # commands return their exit code, so this is the user's code
            from ...spec.lang.mistakes import explained  # noqa: PLC0415  # only for an error

            raise explained(error) from error

    @property
    def commands(self) -> MutableMapping[str, click.Command]:
        """All commands. Most are declared only now, so that `check` starts sooner."""
        if self.declare_other_commands is not None:
            self.declare_other_commands()
        return self._declared

    @commands.setter
    def commands(self, commands: MutableMapping[str, click.Command]) -> None:  # pyright: ignore[reportIncompatibleVariableOverride]  # an attribute in click
        self._declared = commands

    def add_command(self, cmd: click.Command, name: str | None = None) -> None:
        name = name or cmd.name
        assert name is not None
        self._declared[name] = cmd

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        return self._declared.get(cmd_name) or super().get_command(ctx, cmd_name)

    def format_help(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """On a terminal, fit a screen of 24 lines."""
        if not _wants_short_help(ctx):
            super().format_help(ctx, formatter)
            return
        _format_summary(self, ctx, formatter)
        with formatter.section("Start here"):
            formatter.write_dl([(x, self.commands[x].short_help or "") for x in CENTRAL_COMMANDS])
        formatter.write_paragraph()
        formatter.write_dl([(f"{k}:", " ".join(x)) for k, x in [*SECTIONS.items()][1:]])
        formatter.write_paragraph()
        formatter.write_text("COMMAND --help explains a command. --help-all lists everything.")

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        self.format_commands(ctx, formatter)
        click.Command.format_options(self, ctx, formatter)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the commands by task, in columns that line up across the sections."""
        width = max(map(len, self.list_commands(ctx)))
        for title, names in SECTIONS.items():
            rows = [(x.ljust(width), self.commands[x].get_short_help_str()) for x in names]
            with formatter.section(title):
                formatter.write_dl(rows)

    def report_error(self, error: Exception) -> int:
        """Print an error and return its exit code."""
        import traceback  # noqa: PLC0415  # these are needed only after an error
        from concurrent.futures import BrokenExecutor  # noqa: PLC0415

        from ...spec.lang.errors import BallotproofError  # noqa: PLC0415
        from ..answers.failures import describe_failure  # noqa: PLC0415
        from .common import print_error  # noqa: PLC0415

        if self.debug:
            traceback.print_exception(error)
        if isinstance(error, BallotproofError):
            return print_error(error)
        code: int
        if isinstance(error, BrokenExecutor):
            code, text = INTERNAL, WORKER_CRASHED
        else:
            code, text = describe_failure(error)
            text += "; --debug shows the same here." * (code == INTERNAL)
        INVOCATION.errors += [error] * (code == INTERNAL)
        click.echo(text, err=True)
        return code


WORKER_CRASHED = (
    "error: a worker process was killed or crashed, perhaps for lack of memory; try --jobs 1"
)


EXIT_CODES = """
\b
Exit codes; with several models the worst decides, in this order:
  70   internal error, or engines disagree
  65   an error in a specification            64   wrong usage
  130  interrupted
  12   an invariant is violated, or a @reachable state is not reached
  13   a refinement or a liveness property is violated
  11   deadlock
  10   an assumption is false for the instance
  1    a model does not give its expected result
  20   stopped at a limit of states, time or memory
  14   inconclusive: depth limit, sampling only, or no state to check
  15   a gap: something was not checked; or a note, with --strict
  0    holds, or gives exactly the expected result
"""


@click.group(
    cls=CommandGroup,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
    epilog=EXIT_CODES,
)
@click.version_option(__version__, prog_name="ballotproof")
@_help_all_option("commands")
def main() -> None:
    """Paxos and Raft in typed Python, with a model checker and a prover for them, for your
    variants, and for your own protocols in Python or TLA+.

    A TARGET is a model, a module, a protocol class, a folder such as broken, a pattern with * in
    it, or a file with or without ::Class.
    """


def _has_option(ctx: click.Context | None, name: str) -> bool:
    return ctx is not None and any(name in x.opts for x in ctx.command.params)
