"""The bytes of each stored encoding and digest stay as they are.

Every release reads those of the earlier ones, and replicas of two releases compare their digests.
So a changed line of the golden file needs code that still accepts the old bytes, and a sample.
"""

import pytest

from ..model_check.golden import check
from .stored_bytes import listing


@pytest.mark.critical
def test_the_stored_bytes_are_unchanged():
    check(listing(), "stored_encodings.txt")
