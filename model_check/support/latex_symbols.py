"""LaTeX's commands for the signs and Greek letters that pdfLaTeX cannot read as characters."""

from __future__ import annotations

import unicodedata

__all__ = ["AMS_SIGNS", "SIGNS", "typeset_text"]

GREEK = (
    "alpha beta gamma delta zeta eta theta iota kappa mu nu xi pi rho sigma tau upsilon chi psi "
    "omega Gamma Delta Theta Xi Pi Sigma Upsilon Phi Psi Omega"
)
"""The letters that LaTeX and Unicode know by the same name."""

AMS_SIGNS = {
    "∄": r"\nexists", "◇": r"\Diamond", "□": r"\Box", "⤳": r"\leadsto", "✓": r"\checkmark",
    "ℕ": r"\mathbb{N}", "ℤ": r"\mathbb{Z}", "≜": r"\triangleq",
}  # fmt: skip
"""These need the package amssymb."""

SIGNS = {
    "∀": r"\forall", "∃": r"\exists", "∈": r"\in", "∉": r"\notin", "∧": r"\land", "∨": r"\lor",
    "¬": r"\lnot", "⇒": r"\Rightarrow", "⇔": r"\Leftrightarrow", "≤": r"\le", "≥": r"\ge",
    "≠": r"\ne", "≡": r"\equiv", "≈": r"\approx", "≺": r"\prec", "≻": r"\succ", "−": "-",
    "·": r"\cdot", "⌊": r"\lfloor", "⌋": r"\rfloor", "⌈": r"\lceil", "⌉": r"\rceil",
    "↦": r"\mapsto", "∪": r"\cup", "∩": r"\cap", "∖": r"\setminus", "⊆": r"\subseteq",
    "⊂": r"\subset", "⊇": r"\supseteq", "⊑": r"\sqsubseteq", "⊔": r"\sqcup", "⊓": r"\sqcap",
    "∅": r"\emptyset", "∘": r"\circ", "⟨": r"\langle", "⟩": r"\rangle", "∑": r"\sum", "⊥": r"\bot",
    "⊤": r"\top", "∞": r"\infty", "ℓ": r"\ell", "…": r"\ldots", "′": "'", "≔": ":=", "←": r"\gets",
    "→": r"\to", "×": r"\times", "{": r"\{", "}": r"\}", "<": "<", ">": ">", "|": "|",
    "\\": r"\backslash", "~": r"\sim", "^": r"\hat{}",
    "λ": r"\lambda", "Λ": r"\Lambda", "ε": r"\varepsilon", "ϵ": r"\epsilon", "φ": r"\varphi",
    "ϕ": r"\phi", "ς": r"\varsigma",
    **dict(zip("ΑΒΕΖΗΙΚΜΝΟΡΤΧο", "ABEZHIKMNOPTXo", strict=True)),
    **{
        unicodedata.lookup(f"GREEK {'SMALL' if x.islower() else 'CAPITAL'} LETTER {x}"): rf"\{x}"
        for x in GREEK.split()
    },
    **{x: f"_{i}" for i, x in enumerate("₀₁₂₃₄₅₆₇₈₉")},
    **AMS_SIGNS,
}  # fmt: skip
"""What stands for each character in math mode."""

ESCAPES = {x: rf"\texttt{{\symbol{{{ord(x)}}}}}" for x in '\\{}$&#^_%~<>|"`'}
"""Only the typewriter font has all of these at their places in ASCII."""
ACCENTS = "\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327ßØøÆæŒœŁłı"
"""The accents and further Latin letters that LaTeX reads without a package."""


def typeset_text(text: str) -> str:
    """Return LaTeX for a user's text. A character without a symbol appears as Python's escape."""
    return "".join(map(_typeset_character, unicodedata.normalize("NFC", text)))


def _typeset_character(character: str) -> str:
    if character in SIGNS and not character.isascii():
        return rf"\({SIGNS[character]}\)"
    if character in "–—" or (
        character <= "ž" and unicodedata.normalize("NFD", character)[-1] in ACCENTS
    ):
        return character
    plain = character.encode("ascii", "backslashreplace").decode()
    return "".join(ESCAPES.get(c, c) for c in plain)
