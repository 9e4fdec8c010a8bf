"""The command that starts Java for TLC, which must contact no other machine.

TLC looks up a host for its statistics unless ``.tlaplus/esc.txt`` in ``user.home`` says
NO_STATISTICS (``collect0`` in ``util/ExecutionStatisticsCollector.java``).
"""

from pathlib import Path

__all__ = ["JAVA"]

JAVA = ("java", f"-Duser.home={Path(__file__).resolve().parent / 'peers' / 'tlc_home'}")
