"""A filter narrows the messages that a property observes only if it excludes all others."""

import pytest

from ballotproof.model_check.nodes.observed_messages import find_observed_classes


class Accept: ...


class Properties:
    def both(self):
        return any(a for a, b, m in self.sent if isinstance(m, Accept) and a == b)

    def either(self):
        return any(a for a, b, m in self.sent if isinstance(m, Accept) or a == b)


@pytest.mark.critical
def test_only_a_conjunction_narrows_the_classes():
    assert find_observed_classes(Properties.both, Properties) == {Accept}
    assert find_observed_classes(Properties.either, Properties) is None
