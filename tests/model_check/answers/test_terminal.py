"""Text wraps between words, and only where a person reads it."""

from io import StringIO

from ballotproof.model_check.answers.terminal import fit_to_terminal, wrap_words


class Terminal(StringIO):
    def isatty(self):
        return True


def test_a_duration_keeps_its_unit():
    assert wrap_words("x" * 16 + " 0.2 s", "", "", 20) == ["x" * 16, "0.2 s"]


def test_only_prose_on_a_terminal_is_wrapped(monkeypatch):
    monkeypatch.setenv("COLUMNS", "40")
    advice = "  = " + "call on_start first " * 4
    whole = [
        "    total = " + "a + " * 12,
        "    ^^^^^",
        "  to replay: ballotproof check " + "a " * 9,
    ]
    text = "\n".join([*whole, advice])
    lines = fit_to_terminal(text, Terminal()).split("\n")
    assert (lines[:3], " ".join(lines[3:]).split()) == (whole, advice.split())
    assert max(map(len, lines[3:])) <= 40
    assert fit_to_terminal(text, StringIO()) == text
