from .cover import Measured, choose_quick


def test_the_quick_tests_are_those_that_cover_most_in_a_second():
    cases = [
        Measured("critical", 0.4, frozenset("a"), True),
        Measured("critical, but long", 3, frozenset("a"), True),
        Measured("short", 0.001, frozenset("a"), False),
        Measured("repeats the critical one", 1, frozenset("a"), False),
        Measured("cheap", 1, frozenset("bcd"), False),
        Measured("repeats the cheap one", 2, frozenset("bcd"), False),
        Measured("adds one", 2, frozenset("be"), False),
        Measured("too long", 9, frozenset("fg"), False),
    ]
    assert choose_quick(cases, 10) == {"critical", "short", "cheap", "adds one"}
