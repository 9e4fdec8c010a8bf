"""The command line: command declarations, and one thin implementation module per command."""
