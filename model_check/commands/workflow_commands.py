"""Tell GitHub's runner to ignore commands in the log while it shows a user's text.

**Source** GitHub Docs, "Workflow commands for GitHub Actions": stopping and starting them.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Generator
from contextlib import contextmanager, nullcontext

import click

from ..answers.plain_text import escape_controls, escaping_writes, is_on_github
from ..support.supervision import tell_supervisor

__all__ = ["ignoring_workflow_commands", "obey_workflow_commands"]


@contextmanager
def ignoring_workflow_commands(*, err: bool) -> Generator[None]:
    """Inside the block, stdout shows commands as they are. The runner reads the two streams in no
    fixed order, so they stay escaped on stderr."""
    if not is_on_github():
        yield
        return
    token = os.urandom(16).hex()
    tell_supervisor(log_token=token)
    _write_command(f"::stop-commands::{token}", err=err)
    try:
        with nullcontext() if err else escaping_writes(sys.stdout, escape_controls):
            yield
    finally:
        obey_workflow_commands(token, err=err)
        tell_supervisor(log_token="")


def obey_workflow_commands(token: str, *, err: bool) -> None:
    """End the block of this token, if there is one. The user's last line may be unfinished."""
    if token:
        _write_command(f"\n::{token}::", err=err)


def _write_command(line: str, *, err: bool) -> None:
    click.echo(line.encode(), err=err)  # bytes are not escaped
