"""The command ``ballotproof`` as a whole: its help, and what it says when something is wrong."""

from __future__ import annotations

import gc
import io
import os
import sys
from collections.abc import Callable
from typing import Any

import click

from ... import __version__
from ...spec.lang.stack import with_deep_stack

__all__ = ["EXIT_CODES", "Ballotproof", "main"]

USAGE, INTERNAL, INTERRUPTED, BROKEN_PIPE = 64, 70, 130, 141
STDOUT = 1

YOUNG = 200_000
"""After so many new objects Python looks for cycles. Modules, programs and states stay to the end,
and to look at them after every 700 takes a fifth of a short run."""


class Ballotproof(click.Group):
    """The group of commands. Whatever goes wrong below it ends here: with a message that says what
    to do, and its exit code; never with a traceback, unless ``--debug`` asks for it."""

    debug = False

    def main(self, *args: Any, **settings: Any) -> Any:
        self.debug = False
        settings["standalone_mode"] = False
        for stream in (sys.stdout, sys.stderr):
            if isinstance(stream, io.TextIOWrapper):
                stream.reconfigure(errors="replace")  # a word of a docstring is no reason to fail
        thresholds = gc.get_threshold()
        gc.set_threshold(YOUNG)
        try:
            run: Callable[..., Any] = super().main
            code = with_deep_stack(run, *args, **settings)
        except click.ClickException as error:
            error.show()
            code = USAGE
        except (KeyboardInterrupt, click.Abort):
            click.echo("interrupted", err=True)
            code = INTERRUPTED
        except (BrokenPipeError, SystemExit):
            # Whoever reads our output has seen enough; click ends with SystemExit only then.
            # Nothing more may be written when Python ends.
            os.dup2(os.open(os.devnull, os.O_WRONLY), STDOUT)
            code = BROKEN_PIPE
        except Exception as error:
            code = self.explain(error)
        finally:
            if not args and settings.get("args") is None:  # the process's own command line: it ends
                gc.freeze()  # or Python takes every module and state apart first
            gc.set_threshold(*thresholds)
        sys.exit(code if isinstance(code, int) else 0)

    def explain(self, error: Exception) -> int:
        """Say what is wrong; the exit code."""
        import tempfile  # noqa: PLC0415  # like the rest, only when something is wrong
        import traceback  # noqa: PLC0415

        from ...spec.lang.errors import BallotproofError  # noqa: PLC0415
        from .common import complain  # noqa: PLC0415

        if self.debug:
            traceback.print_exception(error)
        if isinstance(error, BallotproofError):
            return complain(error)
        with tempfile.NamedTemporaryFile(
            "w", prefix="ballotproof-", suffix=".txt", delete=False, encoding="utf-8"
        ) as report:
            report.write(f"ballotproof {__version__}, Python {sys.version.split()[0]}\n")
            report.write(f"{sys.argv}\n\n")
            traceback.print_exception(error, file=report)
        click.echo(
            f"internal error: {type(error).__name__}: {error}\n"
            f"This is a mistake of ballotproof, not of your specification. Please report it with\n"
            f"{report.name}; --debug shows the same here.",
            err=True,
        )
        return INTERNAL


EXIT_CODES = """
\b
Exit codes; with several models the worst decides, in this order:
  70   internal error, or engines disagree
  65   a mistake in a specification           64   wrong usage
  130  interrupted
  12   an invariant is violated, or what must be reachable is not
  13   a refinement is violated, or what is claimed of the long run
  11   deadlock
  10   an assumption is false of the instance
  1    a model does not yield what it is expected to
  20   stopped at a limit of states, time or memory
  14   inconclusive: depth limit, sampling only, or no state to look at
  15   holds, but something that is written had no effect (--strict)
  0    holds, or yields exactly what is expected
"""


@click.group(
    cls=Ballotproof,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
    epilog=EXIT_CODES,
)
@click.version_option(__version__, prog_name="ballotproof")
def main() -> None:
    """Check consensus protocols written in typed Python: every interleaving of a finite instance,
    or the shortest behaviour that breaks a property.

    \b
    ballotproof example lease > lease.py      a protocol to begin with
    ballotproof list                          what is there
    ballotproof check                         all shipped models that are quick, in a minute
    ballotproof check single_decree           one of them, with details
    ballotproof check mine.py::MyPaxos        your own protocol
    ballotproof bound single_decree           the first steps, by Z3
    ballotproof prove single_decree           every size, by induction
    ballotproof survey paxos                  all three, in one table

    A TARGET is a model, a module, a protocol class, a folder such as broken, a pattern with * in
    it, or a file with or without ::Class.
    """
