"""Export a specification as a LaTeX document, in the notation of :mod:`.math_notation`.

The document needs amsmath and amssymb. Each definition is a separate environment, so that it can be
copied into a paper.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from inspect import getdoc, isfunction
from typing import Any

from ...spec.lang.node import Node, durable_fields
from ...spec.lang.nodes.description import description_of, is_cluster, is_model_method
from ..answers.variant_change import change_of
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import statements_in, subexpressions
from ..support.latex_symbols import SIGNS
from .math_notation import format_enum_member_or_string, format_property, format_statements
from .pseudocode import typeset_method

__all__ = ["export_latex"]

PREAMBLE = r"""\documentclass{article}
\usepackage[margin=2.5cm]{geometry}
\usepackage{amsmath,amssymb}
\setlength{\parindent}{0pt}
% \begin{specdef}{head} \specline{depth}{formula} ... \end{specdef}
\newenvironment{specdef}[1]
  {\par\medskip\raggedright$#1 \triangleq$\par\nopagebreak}{\par}
\newcommand{\specline}[2]
  {{\raggedright\leftskip=#1em\hangindent=3em\relax$#2$\par}}
\newcommand{\speccomment}[1]{{\leftskip=1em\small\itshape #1\par}\nopagebreak}"""

WORDS = re.compile(
    r"(?<![\w.])(?:(?:when|if|then|else|for each|let|in|or|mod|min) (?=[\w(|¬∀∃∄{⟨\[⌊⊥∅∑-])"
    r"|otherwise(?=:)|^stop$)"
)
TOKENS = re.compile(rf'"([^"]*)"|({WORDS.pattern})|([^\W\d][^\W₀-₉]*)([₀-₉]*)|(.)')
DIGITS = str.maketrans("₀₁₂₃₄₅₆₇₈₉", "0123456789")


def export_latex(spec: n.Spec, protocol: type[Any] | None = None) -> str:
    """Typeset types, state, helpers, actions and properties, each with its docstring's summary. If
    the ``protocol`` is a cluster, its nodes' methods take the place of the cluster model."""
    sections = _typeset_sections(spec)
    if protocol is not None and is_cluster(protocol):
        sections = _typeset_cluster(spec, protocol)
    lines = [
        PREAMBLE,
        r"\begin{document}",
        rf"\section*{{{_escape_first_paragraph(spec.name)}}}",
        _escape_first_paragraph(spec.doc),
    ]
    for title, parts in sections.items():
        if parts:
            lines += ["", rf"\subsection*{{{title}}}", *parts]
    return "\n".join([*lines, r"\end{document}", ""])


def _typeset_sections(spec: n.Spec) -> dict[str, list[str]]:
    made = {
        "Sorts and constants": [
            _typeset_line(x) for x in _format_sort_and_constant_declarations(spec)
        ],
        "Records": [_typeset_line(_format_signature(r.name, r.fields)) for r in spec.records],
        "State": [
            _typeset_line(
                f"{f.name} ∈ {_format_sort(f.sort)}", f.persistence.value if f.persistence else ""
            )
            for f in spec.fields
        ],
        "Definitions": [
            _typeset_definition(
                _format_signature(f.name, f.parameters), f.doc, format_statements(f.body)
            )
            for f in spec.functions
        ],
        "Actions": [
            _typeset_definition(
                _format_action_or_property_signature(a), a.doc, format_statements(a.body)
            )
            for a in (spec.init, *spec.actions)
        ],
    }
    for p in spec.properties:
        title = p.kind.value.replace("_", " ").capitalize()
        title += "s" * title.endswith(("nt", "tion"))
        made.setdefault(title, []).append(
            _typeset_definition(_format_action_or_property_signature(p), p.doc, format_property(p))
        )
    for r in spec.refinements:
        body = (*r.bindings, *(n.Let(f"{r.abstract.name}.{f}", e) for f, e in r.mapping))
        made.setdefault("Refinements", []).append(
            _typeset_definition(r.name, r.doc, format_statements(body))
        )
    return made


def _typeset_cluster(spec: n.Spec, protocol: type[Any]) -> dict[str, list[str]]:
    description = description_of(protocol)
    roles = {x.__name__ for x in description.roles}
    actions = [x for x in spec.actions if x.name in description.own_actions]
    properties = [
        x for x in spec.properties if not is_model_method(getattr(protocol, x.name, None))
    ]
    own = replace(
        spec,
        records=tuple(x for x in spec.records if x.name not in roles),
        fields=tuple(x for x in spec.fields if x.name in description.own_fields),
        functions=_list_called(spec, [*actions, *properties]),
        actions=tuple(actions),
        properties=tuple(properties),
    )
    rest = _typeset_sections(own)
    del rest["Actions"][0]  # `init`
    sections = {x: rest.pop(x) for x in ("Sorts and constants", "Records")}
    for role in description.roles:
        name, change = _escape_first_paragraph(role.__name__), change_of(role)
        base = None if change is None else change.bases[0]
        record = next((x for x in spec.records if x.name == role.__name__), None)
        sections[f"State of {name}"] = [
            _typeset_line(f"{x} ∈ {_format_sort(sort)}", "durable" * (x in durable_fields(role)))
            for x, sort in (() if record is None else record.fields)
        ]
        methods, known = _list_methods(role), {} if base is None else _list_methods(base)
        sections[f"Methods of {name}"] = [
            _typeset_method(x, y) for x, y in methods.items() if known.get(x) is not y
        ]
        if base is not None:
            title = f"Methods that {name} inherits from {_escape_first_paragraph(base.__name__)}"
            sections[title] = [
                _typeset_method(x, y) for x, y in methods.items() if known.get(x) is y
            ]
    return sections | rest


def _list_methods(role: type[Any]) -> dict[str, Callable[..., Any]]:
    """Return the methods and properties of a node class that were written, by their names."""
    classes = (x for x in reversed(role.__mro__) if x not in Node.__mro__)
    members = {name: getattr(x, "fget", x) for cls in classes for name, x in vars(cls).items()}
    return {name: x for name, x in members.items() if isfunction(x) and not name.startswith("__")}


def _list_called(spec: n.Spec, parts: Iterable[n.Action | n.Property]) -> tuple[n.Function, ...]:
    """Return the helpers that these parts need."""
    functions, needed = {x.name: x for x in spec.functions}, set[str]()
    work: list[n.Action | n.Property | n.Function] = list(parts)
    for part in work:  # the list grows during iteration
        inside = (*statements_in(part.body), *subexpressions(part.body))
        for name in sorted(
            {x.function for x in inside if isinstance(x, n.Call | n.EffectCall)} - needed
        ):
            needed.add(name)
            work.append(functions[name])
    return tuple(x for x in spec.functions if x.name in needed)


def _typeset_method(name: str, method: Callable[..., Any]) -> str:
    parameters, body = typeset_method(method, _escape_first_paragraph)
    head = _to_math_mode(f"{name}({', '.join(parameters)})")
    lines = [rf"\begin{{specdef}}{{{head}}}"]
    if doc := getdoc(method) if method.__doc__ else "":
        lines.append(rf"\speccomment{{{_escape_first_paragraph(doc)}}}")
    lines += [rf"\specline{{{depth}}}{{{x}}}" for depth, x in body]
    return "\n  ".join(lines) + "\n\\end{specdef}"


def _format_sort_and_constant_declarations(spec: n.Spec) -> Iterator[str]:
    for sort in spec.sorts:
        if isinstance(sort, ir.SubsetSort):
            yield f"{sort} ⊆ Set({sort.of})"
            if sort.intersecting:
                yield f"  ∀ p, q ∈ {sort} : p ∩ q ≠ ∅"
        else:
            yield f"({sort}, <)" if sort.ordered else str(sort)
    yield from (f"{name} ∈ {_format_sort(sort)}" for name, sort in spec.constants)


def _format_sort(sort: ir.Sort) -> str:
    """Format a sort as the set of its values."""
    match sort:
        case ir.EnumSort():
            members = (format_enum_member_or_string(sort, i) for i in range(len(sort.members)))
            return f"{{{', '.join(members)}}}"
        case ir.UnionSort():
            return " ∪ ".join(map(str, sort.records))
        case ir.OptionSort():
            return f"({_format_sort(sort.of)} ∪ {{⊥}})"
        case ir.TupleSort():
            return f"({' × '.join(map(_format_sort, sort.items))})"
        case ir.SeqSort() | ir.SetSort() | ir.BagSort():
            return f"{type(sort).__name__.removesuffix('Sort')}({_format_sort(sort.of)})"
        case ir.MapSort():
            return f"[{_format_sort(sort.key)} → {_format_sort(sort.value)}]"
        case _:
            return str(sort)


def _format_action_or_property_signature(part: n.Action | n.Property) -> str:
    return _format_signature(part.name, [(p.name, p.sort) for p in part.parameters])


def _format_signature(name: str, parameters: Iterable[tuple[str, ir.Sort]]) -> str:
    inside = ", ".join(f"{x} ∈ {_format_sort(sort)}" for x, sort in parameters)
    return f"{name}({inside})" if inside else name


def _typeset_definition(head: str, doc: str, body: Iterable[str]) -> str:
    lines = [rf"\speccomment{{{_escape_first_paragraph(doc)}}}"] * bool(doc) + [
        _typeset_line(x) for x in body
    ]
    return (
        "\n  ".join([rf"\begin{{specdef}}{{{_to_math_mode(head)}}}", *lines]) + "\n\\end{specdef}"
    )


def _typeset_line(line: str, note: str = "") -> str:
    depth = 1 + (len(line) - len(line.lstrip())) // 2
    behind = rf"\quad\text{{({note})}}" if note else ""
    return rf"\specline{{{depth}}}{{{_to_math_mode(line.strip())}{behind}}}"


def _to_math_mode(line: str) -> str:
    def convert_token(found: re.Match[str]) -> str:
        string, word, name, index, sign = found.groups()
        if string is not None:
            return rf"\text{{``{_escape_first_paragraph(string)}''}}"
        if word:
            return r"\ " * bool(found.start()) + rf"\textbf{{{word.strip()}}}\ "
        if name:
            letter = re.fullmatch("[A-Za-z]", name)
            below = f"_{{{index.translate(DIGITS)}}}" if index else ""
            return (
                f"{name}{below}"
                if letter
                else rf"\textit{{{_escape_first_paragraph(name)}}}{below}"
            )
        made = r",\allowbreak" if sign == "," else SIGNS.get(sign, str(sign))
        return made + " " * made[-1].isalpha()

    return re.sub(" +", " ", TOKENS.sub(convert_token, line))


def _escape_first_paragraph(doc: str) -> str:
    """Return the first paragraph of a docstring, with LaTeX's special characters escaped."""
    words = " ".join(doc.partition("\n\n")[0].split())
    words = re.sub(r"(?::\w+:)?`+~?\.?([^`]*)`+", r"\1", words)
    return "".join(
        rf"\({SIGNS[c]}\)" if c in SIGNS else rf"\{c}" if c in "#$%&_" else c for c in words
    )
