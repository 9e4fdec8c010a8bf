"""Host the node classes of the specification language, and record their runs for ``conform``."""
