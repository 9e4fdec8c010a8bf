"""Convert the names and comments of a TLA+ module into Python identifiers and docstrings."""

from __future__ import annotations

import builtins
import keyword
import re
import textwrap
import unicodedata

from ....spec import lang

__all__ = [
    "attribute_name",
    "comment_if_short_enough",
    "comment_paragraphs",
    "enum_member_name",
    "format_comment",
    "format_docstring",
    "safe_identifier",
    "to_class_name",
]

TAKEN = {*keyword.kwlist, *dir(builtins), *lang.__all__, "self", "after", "init", "Enum", "replace"}
TAKEN |= {"MODELS"}
WIDTH = 96


def safe_identifier(name: str) -> str:
    """Make a valid identifier that clashes with nothing in Python or the specification language."""
    plain = re.sub(r"\W", "_", name)
    if plain[:1].isdigit() or plain.startswith("__"):  # a class treats such names specially
        plain = f"x{plain}"
    is_temporary = re.fullmatch(r"(key|new_\w+)_\d+", plain)  # of a simultaneous update
    return f"{plain}_" if plain in TAKEN or is_temporary else plain


def attribute_name(name: str) -> str:
    """Make the name of a field or variable. It may equal the name of a Python built-in. Different
    identifiers get different names.

    >>> [attribute_name(x) for x in ("from", "from_", "1a", "x1a", "x1a_")]
    ['from_', 'from__', 'x1a_', 'x1a', 'xx1a_']
    """
    plain = re.sub(r"\W", "_", name)
    stem = plain.rstrip("_")
    if keyword.iskeyword(stem) or stem in ("init", "self") or plain[:1].isdigit():
        plain += "_"
    return f"x{plain}" if re.fullmatch(r"x*(\d\w*_|__\w*)", plain) else plain


def to_class_name(text: str, before: str = "Message") -> str:
    """Convert ``prepare ok`` and ``prepare_ok`` to ``PrepareOk``, and ``1b`` to ``Message1b``."""
    parts = [p for p in re.split(r"[^A-Za-z0-9]+", text) if p]
    made = "".join(p[:1].upper() + p[1:] for p in parts)
    if not made or made[0].isdigit():
        made = f"{before}{made}"
    return safe_identifier(made)


def enum_member_name(text: str) -> str:
    """Convert ``waiting for vote`` to ``WAITING_FOR_VOTE``."""
    words = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", text).upper()
    letters = unicodedata.normalize("NFKC", words)  # as Python does with identifiers
    made = "".join(c if f"_{c}".isidentifier() else " " for c in letters)
    made = re.sub(r" +", "_", made).strip("_")
    if not made:
        made = "EMPTY"
    return f"X{made}" if not made.isidentifier() else made


def comment_paragraphs(comment: str) -> list[str]:
    """Split a comment into paragraphs, and remove the LaTeX markup that TLA+ comments often
    have."""
    text = re.sub(r"\\(?:vspace|vspace\*|hspace)\{[^}]*\}", "", comment)
    text = re.sub(r"\\(?:textsc|emph|textit|textbf)\{([^}]*)\}", r"\1", text).replace("$", "")
    text = text.replace("``", '"').replace("''", '"').replace("\\", "").replace('"""', "'''")
    text = re.sub(r"(BEGIN|END) TRANSLATION.*", "", text)
    paragraphs = re.split(r"\n\s*\n", text)
    return [" ".join(p.split()) for p in paragraphs if p.strip()]


def format_docstring(comment: str, indent: str) -> list[str]:
    """Format a comment as the docstring of a method or class. An empty comment gives no lines."""
    paragraphs = comment_paragraphs(comment)
    if not paragraphs:
        return []
    lines: list[str] = []
    for paragraph in paragraphs:
        first = '"""' if not lines else ""
        wrapped = textwrap.wrap(first + paragraph, WIDTH - len(indent), break_long_words=False)
        lines += [*([""] if lines else []), *wrapped]
    if lines[-1].endswith('"'):
        lines[-1] += " "
    if len(lines) == 1 and len(lines[0]) + 3 <= WIDTH - len(indent):
        return [f'{indent}{lines[0]}"""']
    return [*(f"{indent}{line}".rstrip() for line in lines), f'{indent}"""']


def comment_if_short_enough(comment: str) -> str:
    """Return a comment if it is short enough to follow code on a line, else an empty string."""
    found = " ".join(comment_paragraphs(comment))
    return found if len(found) <= 60 else ""


def format_comment(text: str, indent: str) -> list[str]:
    return textwrap.wrap(text, 100, initial_indent=f"{indent}# ", subsequent_indent=f"{indent}# ")
