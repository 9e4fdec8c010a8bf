"""The functions that a program defines for the kernels. Each reports failures in ``STATUS``."""

def take_step(event: int) -> int:
    """Change the state in place, with the number in ``DRAW`` for any random choice."""

def admit_step(event: int) -> int:
    """Test the latest step against the assumed constraints, and then the step invariants."""

def judge_state() -> int:
    """Test the invariants."""

def query(question: int, node: int) -> int:
    """Answer one of the questions of :mod:`.layout` about a node."""

def is_linearization(order: int) -> int:
    """The cluster model's ``_is_linearization``."""

def ask_python(question: int, first: int, second: int) -> int:
    """Call the Python object that stands behind a program of tables."""
