"""Detect a PlusCal algorithm and a translation that no longer belong together.

The translator writes two checksums into ``BEGIN TRANSLATION``. That of the translation is verified
as TLC does. That of the algorithm is taken of the translator's syntax tree after translating, which
we do not build. Instead we use that the translator copies expressions. Each statement and initial
value must have a counterpart in the translation, and each name and literal must occur equally often
in both, unless the translator repeats it.

**Source** ``pcal/Validator.java`` and ``pcal/PcalTLAGen.java`` of tlaplus/tlaplus.
"""

from __future__ import annotations

import re
import zlib
from collections import Counter
from collections.abc import Iterator
from itertools import islice, pairwise, takewhile

from .comments import ALGORITHM, find_end_of_comment, lacks_translation

__all__ = ["ALGORITHM", "describe_stale_translation", "lacks_translation"]

TRANSLATION = re.compile(
    r"\\\* BEGIN TRANSLATION\s+\(\s*ch(?:ec)?ksum\(p(?:lus)?cal\)\s*"
    r'(?:=\s*"(?P<algorithm>\w*)"|\\in\s*STRING)\s*/\\\s*ch(?:ec)?ksum\(tla\+?\)\s*'
    r'(?:=\s*"(?P<checksum>\w*)"|\\in\s*STRING)\s*\).*\n(?P<text>(?s:.*?))^.*END\s+TRANSLATION',
    re.MULTILINE,
)
TOKEN = re.compile(
    r'\\\*.*|\(\*|"(?:[^"\\\n]|\\.)*"|:\s*[-+]|fair\s*\+|:=|/\\|\\/|\\[a-zA-Z]+|<<|>>|\|\||\|?->|'
    r"\.\.|[<>/=]=|=[<>]|\w+|\S"
)
STATEMENT_ENDS = frozenset({";", "||", "end", "else", "elsif", "or", "then", "do"})
KEYWORDS = {"assert": "Assert", "print": "PrintT", "await": "", "when": ""}
"""The operator to which each statement applies its expression."""
CONDITIONS = frozenset({"if", "elsif", "while"})
BRACKETS = {"(": 1, "[": 1, "{": 1, "<<": 1, ")": -1, "]": -1, "}": -1, ">>": -1}
BEFORE_STATEMENT = frozenset(
    {";", ":", "{", "}", ")", "begin", "then", "else", "do", "either", "or"}
)
AFTER_DECLARATIONS = frozenset({"begin", "define", "macro", "procedure", "process", "fair", ":="})
UNCOUNTED = frozenset({
    *STATEMENT_ENDS, *KEYWORDS, *KEYWORDS.values(), *CONDITIONS, *AFTER_DECLARATIONS,
    "variable", "variables", "either", "with", "skip", "goto", "call", "return",
    "pc", "stack", "self", "defaultInitValue", "Head", "Tail", "Done", "Error", "TRUE",
    "IF", "THEN", "ELSE", "LET", "IN", "CASE", "EXCEPT", "CONSTANT", "CONSTANTS",
})  # fmt: skip
"""The keywords of PlusCal, and the words that the translator writes."""
GENERATED = re.compile(
    r"(?<= )(?:VARIABLES? (?:\w+ , )*\w+|(?:UNCHANGED|vars ==) (?:<< [\w, ]*>>|\w+)"
    r"""|"Failure of assertion[^"]*"|(\w+) ' = \1(?= (?:/\\ |\\/ |[\w}]|$))"""
    r"|(\w+) ' = \[(?= \2 EXCEPT )) "
)
"""The parts of a translation that mention a variable where the algorithm does not."""
REASSIGNED = re.compile(
    r"(?<= )(\w+) := (?:\[ \1 EXCEPT|\1 (?:[;}\w]|\|\||/\\|\\/))|\|\| (\w+) [.\[]"
)
"""An assignment whose translation may look generated, or be merged with another."""
END_OF_EXPRESSION = r"(?=$|/\\ |\\/ |[\w,\]])"


def describe_stale_translation(text: str) -> str | None:
    """Return a warning if the algorithm or its translation has certainly been edited."""
    translation, algorithm = TRANSLATION.search(text), ALGORITHM.search(text)
    if translation is None or algorithm is None:
        return None
    checksum = zlib.crc32(translation["text"].replace("\n", "").encode())
    if translation["checksum"] not in (None, f"{checksum:x}"):
        return "the TLA+ translation of the PlusCal algorithm has changed since it was generated"
    if translation["algorithm"] is not None and _algorithm_differs(text, algorithm, translation):
        return "the PlusCal algorithm has changed since its last translation"
    return None


def _algorithm_differs(text: str, start: re.Match[str], translation: re.Match[str]) -> bool:
    source = list(_tokenize(text[start.end() :]))
    is_c_syntax = source[1:2] == ["{"]
    if is_c_syntax:
        source = source[: _index_of_closing_bracket(source, 1) + 1]
    elif "algorithm" in source:
        source = source[: source.index("algorithm")]
    try:
        source = _expand_macros([";", *source[1:]], is_c_syntax=is_c_syntax)
    except (ValueError, IndexError):
        return False  # a form of macro that is not known here
    if _has_statement_after_endless_loop(source):
        return False  # the translator drops it
    target = list(_tokenize(translation["text"]))
    copied = _join_tokens(_strip_translator_additions(target)).replace("[ self ] ", "")
    patterns = Counter(_regexes_for_translated_statements(source, is_c_syntax=is_c_syntax))
    return _word_counts_differ(source, target) or any(
        len(list(islice(re.finditer(f" (?={pattern})", copied), needed))) < needed
        for pattern, needed in patterns.items()
    )


def _expand_macros(tokens: list[str], *, is_c_syntax: bool) -> list[str]:
    """Remove the macros, and replace their calls. **Errors** ValueError, IndexError."""
    macros: dict[str, tuple[list[str], list[str]]] = {}
    found: list[str] = []
    name, parameters, start, end, i = "", list[str](), 0, -1, 0
    while i < len(tokens):
        word = tokens[i]
        if i == end:
            macros[name] = parameters, found[start:]
            found[start:], i = [], i + 1
        elif word == "macro" and tokens[i + 2] == "(":
            name, start, close = tokens[i + 1], len(found), _index_of_closing_bracket(tokens, i + 2)
            parameters = tokens[i + 3 : close : 2]
            i = tokens.index("{" if is_c_syntax else "begin", close) + 1
            end = (
                _index_of_closing_bracket(tokens, i - 1)
                if is_c_syntax
                else tokens.index("macro", i)
            )
        elif (
            word in macros
            and tokens[i + 1] == "("
            and tokens[i - 1].strip("+- ") in BEFORE_STATEMENT
        ):
            names, body = macros[word]
            close = _index_of_closing_bracket(tokens, i + 1)
            given = dict(zip(names, _split_at_commas(tokens[i + 2 : close]), strict=True))
            for before, token, after in zip([";", *body], body, [*body[1:], ";"], strict=False):
                is_field = before == "." or (before in ("[", ",") and after in ("|->", ":"))
                found += [token] if is_field else given.get(token, [token])
            found, i = [*found, ";"], close + 1
        else:
            found.append(word)
            i += 1
    return found


def _has_statement_after_endless_loop(tokens: list[str]) -> bool:
    for i, word in enumerate(tokens):
        if word != "while" or _strip_translator_additions(tokens[i + 1 : i + 4])[:1] != ["TRUE"]:
            continue
        # Give `while ... end while` the brackets of the C syntax.
        rest = _join_tokens(tokens[i:]).replace(" end while ", " } ")
        body = re.sub(r"(?<![^ ])while (?:(?! while ).)*? do ", "{ ", rest).split()
        end = _index_of_closing_bracket(body, body.index("{")) if "{" in body else len(body)
        if re.match(
            r"(?:; )?(?!end |else |elsif |or )\w+ (?!:[-+]? )", _join_tokens(body[end + 1 :])
        ):
            return True
    return False


def _word_counts_differ(source: list[str], target: list[str]) -> bool:
    """Whether a name or a literal that the translator only copies occurs more often on one side."""
    end = max(
        (i for i, pair in enumerate(pairwise(target)) if pair == ("Spec", "==")), default=None
    )
    algorithm, translation = f" {_join_tokens(source)}", f" {_join_tokens(target[:end])}"
    repeated = re.findall(r"(\w+) (?:\( self \) )?== ", translation)  # labels and processes
    repeated += [
        name
        for names in REASSIGNED.findall(_join_tokens(["", *_strip_translator_additions(source)]))
        for name in names
    ]
    for i, word in enumerate(source):
        if word in ("process", "procedure") and source[i - 1] != "end":
            repeated += _process_or_procedure_header_tokens(
                source, i + 1, with_variables=word == "procedure"
            )
        elif word.strip("+- ") == ":":  # a label may be left out
            repeated.append(source[i - 1])

    def count_words(text: str) -> Counter[str]:
        words = re.findall(r'"(?:[^"\\]|\\.)*"|\\[a-zA-Z]+|\w+', GENERATED.sub("", text))
        return Counter(
            _strip_translator_additions([word.strip('"') for word in words if word[0] != "\\"])
        )

    written, copied = count_words(algorithm), count_words(translation)
    uncounted = UNCOUNTED.union(count_words(_join_tokens(repeated)))
    return any(written[word] != copied[word] for word in {*written, *copied} - uncounted)


def _process_or_procedure_header_tokens(
    tokens: list[str], start: int, *, with_variables: bool
) -> list[str]:
    """Return the tokens that follow ``process`` or ``procedure``, at least up to the body."""
    if tokens[start : start + 1] == ["("]:
        return tokens[start : _index_of_closing_bracket(tokens, start)]
    ends = AFTER_DECLARATIONS.union(() if with_variables else ("variable", "variables"))
    return list(takewhile(lambda token: token not in ends, tokens[start:]))


def _regexes_for_translated_statements(source: list[str], *, is_c_syntax: bool) -> Iterator[str]:
    """Yield patterns for the normalised translation of each statement and declaration."""
    for i, word in enumerate(source):
        if source[i - 1] in ("end", ".") or source[i + 1 : i + 2] == ["|->"]:
            continue  # the end of a statement, or a field
        if word in ("variable", "variables"):
            yield from _regexes_for_translated_declarations(source, i + 1)
        elif word == ":=":
            yield from _regexes_for_tokens_between_selfs(
                ["=", *_take_expression_tokens(source, i + 1)], END_OF_EXPRESSION
            )
        elif word in KEYWORDS:
            call = [KEYWORDS[word], *_take_expression_tokens(source, i + 1)]
            yield from _regexes_for_tokens_between_selfs(call, END_OF_EXPRESSION)
        elif word in CONDITIONS:
            test = _take_expression_tokens(source, i + 1 + is_c_syntax)
            if _strip_translator_additions(test) != [
                "TRUE"
            ]:  # the translator omits the test of an endless loop
                yield from _regexes_for_tokens_between_selfs(["IF", *test, "THEN"], "")
        elif word == "goto" and i + 1 < len(source):
            label = re.escape(source[i + 1].strip('"'))
            yield rf'(?:=|\|->) "{label}(?:_\w*)?" '  # after a call, it is the return address


def _regexes_for_translated_declarations(tokens: list[str], start: int) -> Iterator[str]:
    """Yield a pattern for each initial value. That of a process's variable becomes a function."""
    while declarations := _take_expression_tokens(tokens, start):
        for declared in _split_at_commas(declarations):
            if (
                not declared
                or not re.match(r"\w", declared[0])
                or declared[0] in AFTER_DECLARATIONS
            ):
                return
            # Without a semicolon, the value ends at a keyword or at the brace of the body.
            ends = (
                i
                for i, x in enumerate(declared)
                if x in AFTER_DECLARATIONS or x == "self" or (x == "{" and i > 2)
            )
            end = next(ends, None)
            if declared[1:2] in (["="], ["\\in"]):
                name, sign, *value = _strip_translator_additions(declared[:end])
                value = value[:-1] if value[-1:] == ["["] else value
                around = r"(?:\[ (?:(?!/\\ \w+ = \[ ).)*?-> )?"
                yield (
                    re.escape(_join_tokens([name, sign])) + around + re.escape(_join_tokens(value))
                )
            if end is not None and declared[end] != "self":
                return
        start += len(declarations) + 1


def _regexes_for_tokens_between_selfs(tokens: list[str], following: str) -> Iterator[str]:
    """Yield a pattern for each run of tokens between uses of ``self``, which may be replaced."""
    *parts, last = re.split(
        r"(?<![^ ])(?:\[ self \]|self) ", _join_tokens(_strip_translator_additions(tokens))
    )
    yield from (re.escape(part) for part in parts if part)
    if last:
        yield re.escape(last) + following


def _join_tokens(tokens: list[str]) -> str:
    return "".join(f"{token} " for token in tokens)


def _split_at_commas(tokens: list[str]) -> list[list[str]]:
    parts, depth = [list[str]()], 0
    for token in tokens:
        depth += BRACKETS.get(token, 0)
        if token == "," and not depth:
            parts.append([])
        else:
            parts[-1].append(token)
    return parts if tokens else []


def _take_expression_tokens(tokens: list[str], start: int) -> list[str]:
    depth = 0
    for i in range(start, len(tokens)):
        depth += BRACKETS.get(tokens[i], 0)
        if depth < 0 or (not depth and tokens[i] in STATEMENT_ENDS and tokens[i - 1] != "."):
            return tokens[start:i]
    return []


def _strip_translator_additions(tokens: list[str]) -> list[str]:
    """Remove what the translator may add: primes, parentheses and the suffixes of names."""
    kept = (token for token in tokens if token not in ("", "'", "(", ")"))
    return [token if token[0] in '"_' else token.split("_")[0] for token in kept]


def _index_of_closing_bracket(tokens: list[str], opening: int) -> int:
    depth = 0
    for i in range(opening, len(tokens)):
        if not (depth := depth + BRACKETS.get(tokens[i], 0)):
            return i
    return len(tokens)


def _tokenize(text: str) -> Iterator[str]:
    """Yield the tokens outside comments, up to the end of the enclosing comment."""
    position = 0
    while found := TOKEN.search(text, position):
        position = found.end()
        if found[0].endswith("*") and text.startswith(")", position):
            return
        if found[0] == "(*":
            position = find_end_of_comment(text, found.start()) or len(text)
        elif not found[0].startswith("\\*"):
            yield found[0]
