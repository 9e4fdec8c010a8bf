import sys

import pytest


@pytest.fixture
def unchanged_imports():
    """Forget the files that a test imports, so that others can have the same names."""
    path, modules = list(sys.path), set(sys.modules)
    yield
    sys.path[:] = path
    for name in set(sys.modules) - modules:
        if not name.startswith("ballotproof"):
            del sys.modules[name]
