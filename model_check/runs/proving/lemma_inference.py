"""Select protocols for ``prove --auto``, and write the inferred proofs."""

from __future__ import annotations

import sys
from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

import msgspec

from ....spec.lang.errors import UsageError
from ....spec.lang.model import Model, NoFailure, Violated, constants_of, sorts_of
from ....spec.lang.protocol import Protocol
from ....spec.lang.reflection_cache import caching_reflection
from ....spec.lang.restriction import IMPORTED_FROM
from ...answers.saved_proofs import is_inferred_proof
from ...answers.verdict import ExitCode
from ...discovery.discover import (
    FoundModel,
    FoundProof,
    find_models,
    import_file,
    is_shipped,
    matches_module,
    shipped_modules,
)
from ...discovery.importing import PROOFS
from ...discovery.proofs import NoProofsError
from ...discovery.protocols import SAFETY, protocols_in
from ...discovery.selection import list_whole_files
from ...discovery.tla_model import is_tla_target
from ...explore.system import Waiver
from ...induction.bounded.bounded_json import encode_itf_trace
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import StartingProof, build_starting_proof
from ...support.output_files import write_file
from ...support.shell import quote_word
from ..options import Options
from ..settings import apply_instance_options
from .infer import InferenceResult
from .proof_settings import faults_from_options, needs_lemmas, refuse_faults_for_proof, select_goals
from .starter_file import format_starter_file, is_starter_file, may_start_argument

__all__ = [
    "InferenceJson",
    "StartingProofFinder",
    "inference_to_json",
    "validate_inference_options",
    "write_inferred_proof",
]


class StartingProofFinder:
    """Looks up the proofs of a target, and makes one for each protocol if the target has none.

    With ``auto``, every proof may gain lemmas; otherwise only those made here, for a file, and
    that of a TLA+ module unless only some obligations are ``selected``.
    """

    def __init__(
        self,
        lookup: Callable[[str], list[FoundProof]],
        *,
        auto: bool,
        selected: bool = False,
        options: Options | None = None,
    ) -> None:
        self._lookup, self._auto, self._selected = lookup, auto, selected
        self._starts: dict[int, StartingProof] = {}
        self._options = options or Options()
        self.reflection: dict[Hashable, Any] = {}
        """What was learnt of the classes since the last import, such as their translations."""
        self.takes_bugs = False
        """Whether a whole file also stands for its classes that are expected to be unsafe."""
        self.left_out: list[Waiver] = []
        """A remark for each such class that was not taken."""

    def __call__(self, target: str) -> list[FoundProof]:
        """Return the proofs of a target. **Errors** UsageError if it has no protocol either."""
        self.reflection = {}
        if _is_users_folder(target):
            return self._find_in_folder(target)
        try:
            return self._find_written(target)
        except UsageError as error:
            is_whole = Path(target).is_file()
            if isinstance(error, NoProofsError):
                return self._make_proofs_for_protocols(find_models(target), is_whole=is_whole)
            if self._auto and not is_tla_target(target):
                with suppress(UsageError):
                    return self._make_proofs_for_protocols(find_models(target), is_whole=is_whole)
            raise

    def _find_in_folder(self, folder: str) -> list[FoundProof]:
        """Return the proofs in the files that ``check`` takes, and one for each other protocol."""
        files, written, models = list_whole_files([folder]), list[FoundProof](), list[FoundModel]()
        for file, module in [(x, import_file(x)) for x in files]:
            try:
                written += self._find_written(str(file))
            except NoProofsError:
                if hasattr(module, "MODELS") or protocols_in(module):
                    models += find_models(str(file), files)
        taken = [x.proof for x in written if self._options.every_model or not x.proof.slow]
        covered = {y for x in taken for y in (x.of, x.protocol)}
        others = [x for x in models if x.model.protocol not in covered]
        return [*written, *self._make_proofs_for_protocols(others, is_whole=True)]

    def _find_written(self, target: str) -> list[FoundProof]:
        found = self._lookup(target)
        if self._auto or (is_tla_target(target) and not self._selected):
            self._starts |= {id(f.proof): StartingProof.from_user_proof(f.proof) for f in found}
        return found

    def _make_proofs_for_protocols(
        self, found: Sequence[FoundModel], *, is_whole: bool
    ) -> list[FoundProof]:
        bugs = (
            _find_known_bugs([x.model for x in found]) if is_whole and not self.takes_bugs else {}
        )
        for protocol, name in bugs.items():
            message = f"{protocol.__name__} was left out, since it is expected to violate {name}"
            self.left_out.append(Waiver(message))
        models: dict[tuple[str, type[Protocol]], list[Model]] = {}
        for f in (x for x in found if x.model.protocol not in bugs):
            needs_values = sorts_of(f.model.protocol) or constants_of(f.model.protocol)
            refuse_faults_for_proof(f.model.protocol, self._options)
            model = apply_instance_options(f.model, self._options)
            is_instance = bool(model.sizes or model.constants or not needs_values)
            models.setdefault((f.module, model.protocol), []).extend([model] * is_instance)
        made = []
        network, restarts = faults_from_options(self._options)
        for (module, protocol), own in models.items():
            with caching_reflection(self.reflection):
                start = build_starting_proof(
                    protocol,
                    own,
                    network=network,
                    restarts=restarts,
                    by_machine=not needs_lemmas(self._options),
                )
            start = replace(
                start, proof=select_goals(start.proof, self._options.selected_properties)
            )
            if self._selected and not self._auto:  # as far as the lemmas of its base go
                made.append(FoundProof(module, ProofSource(start.with_lemmas_of_base()).proof))
                continue
            self._starts[id(start.proof)] = start
            made.append(FoundProof(module, start.proof))
        return made

    def starting_proof_for(self, found: FoundProof) -> StartingProof | None:
        """Return the start of inference for a proof; None if it is to be proved as it stands."""
        return self._starts.get(id(found.proof))


def _is_users_folder(target: str) -> bool:
    if not Path(target).is_dir() or is_shipped(target):
        return False
    return not any(matches_module(target.lower(), x) for x in shipped_modules(PROOFS))


def _find_known_bugs(models: Sequence[Model]) -> dict[type[Protocol], str]:
    """Return the classes that no model expects to hold, with a property of safety that fails."""
    holding = {x.protocol for x in models if isinstance(x.expect, NoFailure)}
    return {
        x.protocol: x.expect.property
        for x in models
        if isinstance(x.expect, Violated) and x.protocol not in holding
        if getattr(getattr(x.protocol, x.expect.property, None), "__kind__", None) in SAFETY
    }


def validate_inference_options(
    starts: StartingProofFinder, options: Options, found: Sequence[FoundProof]
) -> None:
    """**Errors** UsageError for options that do not fit these proofs."""
    if options.auto and not options.targets:
        raise UsageError("--auto needs a target: `ballotproof prove mine.py --auto`")
    if not any(map(starts.starting_proof_for, found)):
        if options.write is not None:
            raise UsageError("--write is for inferred proofs; add --auto")
    elif options.cells:
        raise UsageError("inference needs every proof obligation; leave out --obligation")
    beyond = (f for f in found if f.proof.rankings or f.proof.refinements)
    if ranked := next((f for f in beyond if starts.starting_proof_for(f)), None):
        what = "rankings" if ranked.proof.rankings else "refinements"
        raise UsageError(
            f"{ranked.identity} has {what}, and lemmas are inferred for safety only; "
            "leave out --auto"
        )
    if options.write is not None:
        _check_safe_to_overwrite(Path(options.write), found, force=options.force)
    elif options.force and options.graph is None and options.smtlib is None:
        raise UsageError("--force is for --write, --graph and --smtlib; leave it out")


def write_inferred_proof(
    made: InferenceResult, path: Path, start: StartingProof | None = None
) -> str:
    """Write the proof as a Python file, and say how to check it. If it is open and began at
    ``start``, write a class for the author's own lemmas. **Errors** UsageError."""
    source, is_open = made.source, made.code in (ExitCode.INCONCLUSIVE, ExitCode.INTERRUPTED)
    start = start and (start if made.result.is_local else start.with_lemmas_of_base())
    try:
        if is_open and start is not None and may_start_argument(start):
            if not (source.start.inherited or source.method_lines()):  # the theorem of logs failed
                source = ProofSource(start, dropped=[*made.refuted])
            broken = [*made.unpreserved, *([made.obstacle.claim] if made.obstacle else [])]
            text, does = format_starter_file(source, broken), "answers each lemma that you add"
        else:
            is_proved = made.code is ExitCode.HOLDS
            text = source.format_proof_file(path.parent, is_proved=is_proved, is_open=is_open)
            does = "shows what is not yet proved" if is_open else "checks it without searching"
        copy = write_file(path, text, force=True)
    except OSError as error:
        raise UsageError(f"{path} cannot be written: {error.strerror}") from error
    file, of = quote_word(str(path)), made.source.start.proof.of
    home = Path(getattr(sys.modules[of.__module__], "__file__", None) or "").resolve()
    is_loose = "." not in of.__module__ and of not in IMPORTED_FROM
    if copy is not None:
        wrote = f"wrote {file}, and kept the earlier one as {quote_word(str(copy))}"
    else:
        wrote = f"wrote {file}"
    if is_loose and home.parent != path.resolve().parent:
        return f"{wrote}; move it beside {home.name}, which it imports, to check it"
    return f"{wrote}; `ballotproof prove {file}` {does}"


def _extends(found: FoundProof, file: Path) -> bool:
    """Return whether a proof that starts from this one would import the file."""
    modules = (sys.modules.get(x.__module__) for x in found.proof.protocol.__mro__)
    return file.resolve() in (Path(getattr(x, "__file__", None) or "").resolve() for x in modules)


def _check_safe_to_overwrite(file: Path, found: Sequence[FoundProof], *, force: bool) -> None:
    """**Errors** UsageError unless ``--write`` names a Python file that holds no one's work."""
    if len(found) > 1:
        names = ", ".join(f.identity for f in found)
        raise UsageError(f"--write takes one proof; name one of {names}")
    if file.suffix != ".py":
        raise UsageError(f"--write needs the name of a Python file, such as {file.stem}.py")
    is_ours = is_inferred_proof(file) or is_starter_file(file)
    is_renewable = is_ours and not any(_extends(x, file) for x in found)
    if is_renewable and not force:
        raise UsageError(
            f"{file} exists; add --force to replace it and keep a copy, "
            "or give --write another name"
        )
    if file.exists() and not is_renewable:
        raise UsageError(f"{file} exists; delete it, or give --write another name")
    if not file.parent.is_dir():
        raise UsageError(f"{file} cannot be written: there is no folder {file.parent}")
    for one in found:
        home = Path(getattr(sys.modules[one.proof.of.__module__], "__file__", None) or "")
        if home.stem in sys.stdlib_module_names and "." not in one.proof.of.__module__:
            raise UsageError(
                f"the proof could not import {home.name}, which has the name of a module of "
                f"Python's; rename it, for example to my_{home.name}"
            )


class InferredLemmaJson(msgspec.Struct, frozen=True, kw_only=True):
    """A lemma as a Python expression, and the properties and lemmas that it helps to preserve."""

    name: str
    expression: str
    needed_for: list[str]


class InferenceJson(msgspec.Struct, frozen=True, kw_only=True):
    """What inference found. ``text`` is the proof as a Python file. ``inherited`` is the class of
    the base's proof, whose lemmas ``dropped`` are not used. ``stopped`` says why the search did not
    succeed, and ``cti`` is a counterexample to induction that remains, as an ITF document."""

    lemmas: list[InferredLemmaJson]
    text: str
    inherited: str | None
    dropped: list[str]
    stopped: str | None
    cti: msgspec.Raw | None
    instances: int
    counterexamples: int


def inference_to_json(one: FoundProof, made: InferenceResult) -> InferenceJson:
    """Convert the result of inference for ``--json``."""
    source, obstacle, cti = made.source, made.obstacle, None
    if obstacle is not None:
        said = f"a counterexample to induction for {obstacle.claim}"
        cti = encode_itf_trace(one.source, obstacle.model, obstacle.behaviour, description=said)
    return InferenceJson(
        lemmas=[
            InferredLemmaJson(
                name=x.name,
                expression=x.expression,
                needed_for=source.properties_depending_on(x.name),
            )
            for x in source.lemmas
        ],
        text=source.format_proof_file(is_proved=made.code is ExitCode.HOLDS),
        inherited=None
        if source.start.inherited is None
        else source.start.inherited.protocol.__name__,
        dropped=[x for x in source.dropped if x in made.invariants],
        stopped=made.reason or None,
        cti=cti,
        instances=made.instances,
        counterexamples=made.counterexamples,
    )
