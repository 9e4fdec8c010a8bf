"""Watch forked processes, and kill those that overrun a limit."""
