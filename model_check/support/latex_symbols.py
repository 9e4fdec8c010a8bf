"""LaTeX's commands for the signs and Greek letters that pdfLaTeX cannot read as characters."""

from __future__ import annotations

import unicodedata

__all__ = ["AMS_SIGNS", "SIGNS"]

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
