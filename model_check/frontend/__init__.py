"""The front end: it translates a protocol written in typed Python to the IR."""
