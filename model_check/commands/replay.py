"""``ballotproof replay``: validate an ITF trace, ours or another tool's, step by step."""

from __future__ import annotations

import sys
from dataclasses import replace
from operator import attrgetter
from pathlib import Path

from ...spec.lang.errors import UsageError
from ...spec.lang.model import Model
from ...spec.lang.protocol import Protocol
from ..answers.ansi_colours import colouriser_for
from ..answers.counterexample import Behaviour
from ..answers.itf import ItfCodec, ItfDocument, model_from_meta, read_document
from ..answers.itf_foreign import decode_foreign_trace, is_foreign_trace
from ..answers.json_output import ReplayedStateJson, ReplayJson
from ..answers.replay import Replay, replay
from ..answers.verdict import ExitCode, exit_code_of_kind, worst_exit_code
from ..discovery.discover import FoundModel, find_models, find_protocol, own_or_inherited_models
from ..discovery.tla_model import (
    DiscoveredTlaModel,
    TlaModel,
    is_tla_target,
    run_with_large_stack_if_tla,
)
from ..explore.property_checks import PropertyKind
from ..runs.options import Options
from .common import echo_json, echo_lines
from .run_models import print_sequence_chart
from .tla import print_module_warnings

__all__ = ["run_replay"]


def run_replay(file: str, protocol: str | None, options: Options) -> int:
    """``ballotproof replay``."""
    document = read_document(Path(file))
    source = protocol or document.meta.module or document.meta.source
    module = source.partition("::")[0]
    if not is_tla_target(module) and (options.config or options.constants):
        raise UsageError("--config and --const are for TLA+ modules; name one with --protocol")
    is_known = protocol is not None or "::" in source or is_tla_target(source)
    if is_tla_target(module) and protocol is None:
        module = str(_locate_file_named_in_trace(module, file))
        if not Path(module).is_file():
            raise UsageError(
                f"{file} is a trace of {module}, which is neither in this folder nor beside the "
                f"trace; name it with --protocol FOLDER/{Path(module).name}, or a specification "
                "in Python with --protocol file.py::Class"
            )
    if not is_known:
        raise UsageError(
            f"{file} does not say of which protocol it is a behaviour; "
            "name it with --protocol file.py::Class or --protocol Foo.tla"
        )
    model, behaviour = None, None
    try:
        if is_tla_target(source):
            settings = _tla_model_from_trace(document, module, file, options)
            print_module_warnings(settings)
            taken = _replay_tla_trace(document, settings)
        elif is_tla_target(module):  # written by `bound`, in the terms of the imported protocol
            from ..runs.tla_import import import_model  # noqa: PLC0415  # loads the parser

            settings = _tla_model_from_trace(ItfDocument(vars=[], states=[]), module, file, options)
            print_module_warnings(settings)
            imported = import_model(DiscoveredTlaModel(module, settings)).model
            model, behaviour, taken = _replay_itf_against_protocol(document, imported.protocol)
            if options.config or options.constants:
                _refuse_other_instance(model, imported)
        else:
            model, behaviour, taken = _replay_itf_against_protocol(
                document, _resolve_protocol(source)
            )
    except UsageError as error:
        raise UsageError(f"{file}: {error}") from None
    code = worst_exit_code(exit_code_of_kind(b.kind) for b in taken.violations)
    if not taken.is_valid:
        code = ExitCode.UNEXPECTED
    if options.json:
        states = [
            ReplayedStateJson(
                call=s.call,
                real=s.real,
                reasons=list(s.reasons),
                broken=[b.name for b in s.broken],
            )
            for s in taken.states
        ]
        answer = ReplayJson(
            file=file,
            source=source,
            exit_code=int(code),
            real=taken.is_valid,
            states=states,
            loop=document.loop if behaviour is None else behaviour.loop,
            long_run=[b.name for b in taken.long_run],
            unfair=list(taken.unfair),
        )
        echo_json(answer.encode())
        return int(code)
    paint = colouriser_for(sys.stdout)
    if model is not None and is_foreign_trace(document):
        sizes = ", ".join(f"{sort.__name__}={size}" for sort, size in model.sizes.items())
        echo_lines(
            f"{file} names no actions; those that explain it, of {source}{sizes and f', {sizes}'}\n"
        )
    echo_lines(taken.text(paint))
    if behaviour is not None:
        print_sequence_chart(behaviour, options)
    steps = len(taken.states) - 1
    every = "the one step is real" if steps == 1 else f"all {steps} steps are real"
    real = every if taken.is_valid else "not every step is real"
    real += ", but the behaviour is not fair" * bool(taken.unfair)
    broken = ", ".join(b.name for b in taken.violations)
    said = f"{real}; broken: {broken}" if broken else f"{real}; nothing is broken"
    if broken and not taken.is_valid:
        echo_lines("The protocol cannot take this run, so the trace does not refute it.")
    echo_lines(paint("good" if code is ExitCode.HOLDS else "bad", said))
    return int(code)


def _refuse_other_instance(recorded: Model, given: Model) -> None:
    """**Errors** UsageError if the command line asks for another instance than a trace has."""
    sorts = [sort for sort, size in given.sizes.items() if recorded.sizes.get(sort) != size]
    names = [name for name, x in given.constants.items() if recorded.constants.get(name) != x]
    if differing := ", ".join([*(sort.__name__ for sort in sorts), *names]):
        raise UsageError(
            f"it was written for another value of {differing}, which a trace of `bound` fixes; "
            "to replay with other constants, write the trace with `ballotproof check --itf`"
        )


def _resolve_protocol(source: str) -> type[Protocol]:
    """Return the class that a target names, or else the one protocol that its models check."""
    if "::" in source:
        return find_protocol(source)
    protocols = list(dict.fromkeys(found.model.protocol for found in find_models(source)))
    if len(protocols) != 1:
        names = ", ".join(protocol.__name__ for protocol in protocols)
        raise UsageError(f"{source} has the protocols {names}; name one, as in {source}::Class")
    return protocols[0]


def _locate_file_named_in_trace(recorded: str, trace: str) -> Path:
    """Find a file that a trace names: from the working directory, or else beside the trace."""
    beside = Path(trace).with_name(Path(recorded).name)
    return beside if beside.is_file() and not Path(recorded).is_file() else Path(recorded)


def _tla_model_from_trace(
    document: ItfDocument, module: str, trace: str, options: Options
) -> TlaModel:
    """Combine the settings that a trace records with those of the command line."""
    meta = document.meta
    recorded = (
        _locate_file_named_in_trace(meta.configuration, trace) if meta.configuration else None
    )
    constants = [f"{name} = {value}" for name, value in meta.constants.items() if meta.module]
    return TlaModel(
        Path(module),
        Path(options.config) if options.config else recorded,
        (*constants, *options.constants),
        tuple(meta.properties),
        deadlock=(meta.kind == PropertyKind.DEADLOCK.value) if meta.kind else None,
        invariants=tuple(meta.invariants),
    )


def _replay_tla_trace(document: ItfDocument, model: TlaModel) -> Replay:
    from ..answers.replay_tla import replay_tla_trace  # noqa: PLC0415  # loads the parser

    return run_with_large_stack_if_tla(model, lambda: replay_tla_trace(model, document))


def _properties_of_instance(model: Model, models: list[Model]) -> tuple[str, ...] | None:
    """Return the properties that any model checks under the same assumptions; None for all."""
    settings = attrgetter("constants", "quorums", "network", "restarts", "fairness")
    selected = [x.properties for x in models if settings(x) == settings(model)]
    return None if None in selected else tuple({x: None for xs in selected for x in xs or ()})


def _replay_itf_against_protocol(
    document: ItfDocument, protocol: type[Protocol]
) -> tuple[Model, Behaviour, Replay]:
    """Replay the behaviour in a file. Other tools do not record the instance, so the first model of
    the protocol in which every step is valid is used, or else the first that the values fit.

    **Errors** UsageError if the trace does not fit the protocol.
    """
    if not is_foreign_trace(document):
        model = model_from_meta(document.meta, protocol)
        behaviour = ItfCodec(model.protocol, model.universe()).decode_behaviour(document)
        deadlock = document.meta.kind == PropertyKind.DEADLOCK.value
        return model, behaviour, replay(replace(model, deadlock=deadlock), behaviour)
    shown = protocol.__name__
    own = getattr(sys.modules[protocol.__module__], "MODELS", ())
    models = [
        one.model
        for one in own_or_inherited_models(protocol, shown, [FoundModel(shown, m) for m in own])
    ]
    if document.meta.sizes or (document.meta.constants and "::" in document.meta.source):
        models = [model_from_meta(document.meta, protocol)]
    found: tuple[Model, Behaviour, Replay] | None = None
    why: UsageError | None = None
    for one in models:
        try:
            model, behaviour = decode_foreign_trace(document, replace(one, deadlock=False))
        except UsageError as error:
            why = why or error
            continue
        taken = replay(replace(model, properties=_properties_of_instance(one, models)), behaviour)
        if taken.is_valid:
            return model, behaviour, taken
        found = found or (model, behaviour, taken)
    if found is None:
        raise why or UsageError(f"{shown} has no model")
    return found
