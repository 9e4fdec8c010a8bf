"""The command ``ballotproof``, at its documented address. :mod:`.commands.group` has all its
subcommands; only those for model checking are declared before they are needed."""

from .commands import checking_commands
from .commands.main_command import main

__all__ = ["checking_commands", "main"]

if __name__ == "__main__":
    main(prog_name="ballotproof")
