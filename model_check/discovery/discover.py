"""Resolve command-line targets to protocols and models, shipped or in a user's file.
:mod:`.proofs` finds their proofs.

A *target* is one of

- a model: its name, its slug (``3-acceptors-2-ballots``), or module and slug;
- a module: ``paxos.single_decree``, ``single_decree``, or a folder such as ``paxos`` or ``broken``;
- a protocol: the name of its class;
- any of these with ``*``, ``?`` and ``[...]``, as in file names;
- an example that comes with the package: ``examples.lease``;
- a file: ``path/to/file.py``, or one class in it: ``path/to/file.py::Class``.

Case does not matter, except in a file.
"""

from __future__ import annotations

import fnmatch
import importlib
import importlib.util
import linecache
import os
import re
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import field, replace
from itertools import chain, product
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple

from ...spec.lang.classes import dataclass
from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import (
    ErrorCollector,
    Span,
    SpecError,
    UsageError,
)
from ...spec.lang.model import Model, NoFailure, constants_of, expectation_after_change, sorts_of
from ...spec.lang.nodes.description import is_cluster, is_node_class
from ...spec.lang.proof import Proof
from ...spec.lang.protocol import Protocol, methods_of
from ...spec.lang.source import class_span
from ...spec.lang.values import SubsetOf
from ..explore.system import Remark, TemporalOperator
from ..support.spelling_suggestions import did_you_mean
from .chosen_bounds import combine_models, with_calls_and_clocks
from .companions import is_feature
from .import_effects import recorded_import_effects
from .importing import (
    PROOFS,
    SPEC,
    dotted_module_name,
    import_by_name,
    import_by_path,
    import_with_diagnostics,
    refuse_cross_file_interference,
    refuse_module_name_clash,
)
from .protocols import (
    answers_for,
    has_same_steps,
    leaves_of,
    makes_claims,
    models_of,
    node_classes_in,
    only_adds_claims,
    protocols_in,
)
from .specification_files import find_specifications, local_imports

__all__ = [
    "EXAMPLES",
    "PROOFS",
    "CORES",
    "CORE_SOURCES",
    "REAL_CORES",
    "SPEC",
    "FoundModel",
    "FoundProof",
    "Selection",
    "example_modules",
    "find_models",
    "find_models_in_project",
    "find_protocol",
    "import_file",
    "import_target",
    "is_shipped",
    "list_subjects",
    "list_subjects_of_importers",
    "read_models_or_proofs_list",
    "shipped_models",
    "shipped_modules",
]  # fmt: skip

EXAMPLES = __name__.rpartition(".model_check.")[0] + ".examples"
"""The package of the examples that the lessons use, ``ballotproof.examples``."""

NOT_SPECIFICATIONS = ("lang", "consistency")
TARGETS = importlib.import_module(f"{PROOFS}.impl.targets")
CORES: dict[str, str] = TARGETS.MODULES
"""The targets that the cores declare, each with the module of ``proofs`` that has its models."""
REAL_CORES: dict[str, str] = {name: x.real for name, x in TARGETS.CORES.items()}
"""For each core, the models that only plain Python can run, and so only ``check`` takes."""
CORE_SOURCES: dict[str, str] = {name: x.source for name, x in TARGETS.CORES.items()}
AS_GIVEN = "as given"
"""The name of a model that no file lists or passes on, and that the options have to complete."""
ON_REQUEST = "broken.deployed"
"""A package with many slow models, which is loaded only when a target names it in full."""


class Selection(NamedTuple):
    """What a command takes, if it is given a whole file: its ``own`` models or proofs, and the
    ``subjects`` of all files. See :mod:`.selection`."""

    file: str
    module: ModuleType
    own: tuple[Model | Proof, ...]
    subjects: tuple[Model | Proof, ...]
    unnamed: tuple[ModuleType, ...] = ()  # the user's files that it only imports
    takes_proofs: bool = True  # `check` does not


@dataclass(frozen=True, slots=True)
class FoundModel:
    """A model with its origin: ``paxos.single_decree``, or the file as it was given."""

    module: str
    model: Model
    module_warnings: tuple[Remark, ...] = ()
    """Warnings about the TLA+ module that it was imported from."""
    is_chosen: bool = False
    """Whether no file lists the model for this protocol."""
    selection: Selection | None = field(default=None, compare=False, repr=False)
    made_by: tuple[str, ...] = field(default=(), compare=False, repr=False)
    """If ``--const`` has changed a listed model: the identity of that, and the options."""

    @property
    def words(self) -> tuple[str, ...]:
        """What follows ``check`` in a command for this model."""
        return self.made_by or (self.identity,)

    @property
    def slug(self) -> str:
        return slug_of(self.model.name)

    @property
    def identity(self) -> str:
        """The module and slug, which together are unique."""
        return f"{self.module}/{self.slug}"

    @property
    def source(self) -> str:
        """The protocol, in the form that :func:`find_protocol` takes."""
        return f"{self.module.partition('::')[0]}::{self.model.protocol.__name__}"


def slug_of(name: str) -> str:
    """A name for the command line: lower case, everything else as single hyphens.

    >>> slug_of("3 acceptors, 2 ballots")
    '3-acceptors-2-ballots'

    A name without Latin letters or digits keeps its own.
    """
    own = "".join(x if x.isprintable() and not (x.isascii() or x.isspace()) else " " for x in name)
    return re.sub(r"[^a-z0-9]+", "-", name.lower()).strip("-") or "-".join(own.lower().split())


# ------------------------------------------------------------------------------ what is shipped
def shipped_modules(package: str = SPEC) -> list[str]:
    """The names of all shipped specifications, as ``paxos.single_decree``; none is imported."""
    module = importlib.import_module(package)
    root = Path(next(iter(module.__path__)))
    found: list[tuple[str, ...]] = []
    for at, folders, files in os.walk(root):
        folders[:] = [x for x in folders if not x.startswith("_")]
        above = Path(at).relative_to(root).parts
        found += [(*above, x[:-3]) for x in files if x.endswith(".py") and not x.startswith("_")]
    names = (".".join(parts) for parts in sorted(found) if parts[0] not in NOT_SPECIFICATIONS)
    hidden = (f"{ON_REQUEST}.", *(f"{x}." for x in getattr(module, "INTERNAL", ())))
    return [name for name in names if not f"{name}.".startswith(hidden)]


def example_modules() -> list[str]:
    """The examples, as ``examples.lease``; none is imported."""
    return [f"examples.{name}" for name in shipped_modules(EXAMPLES)]


def is_shipped(name: str) -> bool:
    """Whether :func:`find_models` resolves a name to shipped modules; none is imported."""
    examples = () if Path(name).is_dir() else example_modules()
    known = (*shipped_modules(), *examples)
    return name in CORES or any(matches_module(name.lower(), m) for m in known)


def shipped_models(modules: Iterable[str] | None = None) -> list[FoundModel]:
    """Load the models of all shipped specifications, or of some. **Errors** SpecError."""
    names = shipped_modules() if modules is None else modules
    return [f for x in names for f in _read_and_validate_models(import_by_name(f"{SPEC}.{x}"), x)]


def read_models_or_proofs_list(module: ModuleType, name: str) -> Any:
    """Return ``MODELS`` or ``PROOFS`` as the module left it: an importer may change the list."""
    return recorded_import_effects(module).lists.get(name) or getattr(module, name, ())


def list_imported(module: ModuleType, name: str) -> Sequence[Any]:
    """Return what ``MODELS`` or ``PROOFS`` had when a module imported that list from the file of
    its protocols, as ``import *`` does."""
    listed: Sequence[Any] = vars(module).get(name, ())
    homes = {sys.modules.get(x.protocol.__module__) for x in listed} - {module}
    if not any(getattr(home, name, None) is listed for home in homes):
        return ()
    return recorded_import_effects(module).received.get(id(listed), listed)


def list_subjects(module: ModuleType) -> list[Model | Proof]:
    """Return the models and proofs in both lists."""
    lists = (read_models_or_proofs_list(module, x) for x in ("MODELS", "PROOFS"))
    listed = (x for each in lists if isinstance(each, list | tuple) for x in each)
    return [x for x in listed if isinstance(x, Model | Proof)]


def _read_and_validate_models(module: ModuleType, name: str) -> list[FoundModel]:
    models = read_models_or_proofs_list(module, "MODELS")
    if not isinstance(models, list | tuple) or not all(isinstance(m, Model) for m in models):
        raise Diagnostic.NO_MODELS.error(span_of_model_list(module), name=name)
    mistakes, seen = ErrorCollector(), set()
    for model in models:
        if (model.name, model.protocol) in seen:
            shown = getattr(model.protocol, "__name__", repr(model.protocol))
            mistakes.add(Diagnostic.MODEL_TWICE.error(model.span, name=model.name, protocol=shown))
        seen.add((model.name, model.protocol))
    mistakes.raise_if_any()
    return [FoundModel(name, model) for model in models]


@dataclass(frozen=True, slots=True)
class FoundProof:
    """A proof with its origin: ``paxos.single_decree``, or the file as it was given."""

    module: str
    proof: Proof
    import_cross_checked: tuple[int, int] = (0, 0)
    """The numbers of states and configurations in which an import agrees with its TLA+ module."""
    import_not_cross_checked: tuple[str, ...] = ()
    """The lines of that module with a part that none of these states has executed."""
    module_warnings: tuple[Remark, ...] = ()
    """Warnings about the TLA+ module that it was imported from."""
    selection: Selection | None = field(default=None, compare=False, repr=False)
    checked_beside: tuple[Model, ...] = field(default=(), compare=False, repr=False)
    """The models of its file that the same command checks."""

    @property
    def identity(self) -> str:
        """The module and slug, which together are unique."""
        return f"{self.module}/{slug_of(self.proof.name)}"

    @property
    def source(self) -> str:
        """Its class, in the form that :func:`find_protocol` takes."""
        module = self.module.partition("::")[0]
        folder = "proofs." if module in shipped_modules(PROOFS) else ""
        return f"{folder}{module}::{self.proof.protocol.__name__}"

    def qualified_by_class(self) -> FoundProof:
        """Add the class to the identity, to distinguish proofs that have the same name."""
        return replace(self, module=f"{self.module}::{self.proof.protocol.__name__}")


# ------------------------------------------------------------------------------------- finding


def split_target(target: str) -> tuple[str, str, str]:
    """Return the parts of ``file.py::Class/slug``. **Errors** UsageError for TLA+."""
    if target.endswith(".cfg"):
        raise UsageError(
            f"{target} is a configuration; name its module: "
            f"ballotproof check MODULE.tla --config {target}"
        )
    if target.lower().endswith(".tla"):
        raise UsageError(
            f"this command takes a specification in Python, and {target} is a TLA+ module; "
            f"`ballotproof import {target}` translates it"
        )
    left, separator, name = target.partition("::")
    name, _, slug = name.partition("/")
    if not separator and ".py/" in left and not Path(left).is_file():
        left, _, slug = left.rpartition("/")
    return left, name, slug


def find_models(target: str, project: Sequence[Path] = ()) -> list[FoundModel]:
    """Return all models that a target names, if the command also checks the files of a ``project``.

    **Errors** UsageError if there is none; SpecError.
    """
    left, name, slug = split_target(target)
    if "::" in target or left.lower().endswith(".py"):
        found = _find_models_in_module(left, name or None, project)
        return _filter_by_slug(found, slug, target) if slug else found
    if (core := left.partition("/")[0]) in CORES:
        declared = _read_and_validate_models(import_target(core)[1], core)
        return _filter_by_slug(declared, left.partition("/")[2], target)
    if bugs := _list_bugs_of_features(left):
        return [f for file in bugs for f in _find_models_in_module(file, None)]
    if left.partition("/")[0] == ON_REQUEST:
        return _filter_by_slug(shipped_models([ON_REQUEST]), left.partition("/")[2], target)
    modules = shipped_modules()
    pattern = left.lower()
    if Path(left).is_dir() and not any(matches_module(pattern, m) for m in modules):
        files = [file for file in find_specifications([left]) if file.suffix != ".tla"]
        if not files:
            raise UsageError(
                f"{left} has TLA+ modules only; `ballotproof check {left}` checks them"
            )
        for file in files:
            import_file(file)
        return [f for file in files for f in find_models_in_project(file, [*files, *project])]
    named = [m for m in modules if matches_module(pattern, m)]
    if named:
        return shipped_models(named)
    # Module and slug is the name that `list` shows: no other specification need be imported for it.
    home, _, model = pattern.rpartition("/")
    homes = [home] if home in modules else [m for m in modules if m.rpartition(".")[2] == home]
    if homes:
        of_home = [f for f in shipped_models(homes) if fnmatch.fnmatchcase(f.slug, model)]
        if of_home:
            return of_home
    example, _, model = pattern.partition("/")
    of_examples = [m for m in example_modules() if matches_module(example, m)]
    if of_examples:
        return _filter_by_slug(
            [f for m in of_examples for f in _find_models_in_module(m, None)], model, target
        )
    everything = shipped_models()
    matching = [f for f in everything if _matches_model(pattern, f)]
    if matching:
        return matching
    own = [file for file in (f"{target}.py", f"{target}.tla") if Path(file).is_file()]
    modules += example_modules()
    raise UsageError(
        f"nothing is called {target!r}"
        + did_you_mean(target, own or _all_target_names(modules, everything))
        + "\n`ballotproof list` shows what there is"
    )


def _list_bugs_of_features(pattern: str) -> list[str]:
    """Return the files that ``broken.features.NAME`` stands for."""
    if not pattern.startswith("broken.features"):
        return []
    folder = Path(next(iter(importlib.import_module(f"{SPEC}.broken").__path__)), "features")
    files = sorted(folder.glob("[!_]*.py"))
    return [str(x) for x in files if matches_module(pattern, f"broken.features.{x.stem}")]


def _filter_by_slug(found: list[FoundModel], slug: str, target: str) -> list[FoundModel]:
    """Select the models with this slug, or all of them if it is empty."""
    chosen = [f for f in found if slug in ("", f.slug)]
    if chosen:
        return chosen
    known = [f.slug for f in found]
    raise UsageError(f"nothing is called {target!r}; the models there are {', '.join(known)}")


def find_protocol(source: str) -> type[Protocol]:
    """The class that ``module::Class``, ``proofs.module::Class`` or ``file.py::Class`` names.

    **Errors** UsageError.
    """
    left, _, name = source.partition("::")
    folder, _, rest = left.partition(".")
    if folder == "proofs" and rest in shipped_modules(PROOFS):
        return _find_protocol_class(import_by_name(f"{PROOFS}.{rest}"), name, left)
    if left == ON_REQUEST:
        protocols = {f.model.protocol.__name__: f.model.protocol for f in find_models(left)}
        if name in protocols:
            return protocols[name]
    _, module = import_target(left)
    return _find_protocol_class(module, name, left)


def matches_module(pattern: str, module: str) -> bool:
    """Whether a pattern matches a module's dotted name, its last component or its folder."""
    dotted = pattern.replace("/", ".")
    needs_folder = module.startswith(("impl.", "nodes."))  # `raft` alone names the family
    last = module if needs_folder else module.rpartition(".")[2]
    return (
        fnmatch.fnmatchcase(module, dotted)
        or fnmatch.fnmatchcase(last, dotted)
        or module.startswith(dotted + ".")
    )


def _matches_model(pattern: str, found: FoundModel) -> bool:
    names = [found.model.name, found.slug, found.identity, found.model.protocol.__name__]
    lowered = [name.lower() for name in names]
    return pattern in lowered or any(fnmatch.fnmatchcase(n, pattern) for n in lowered)


def _all_target_names(modules: Sequence[str], models: Sequence[FoundModel]) -> Iterator[str]:
    for module in modules:
        yield module
        yield from module.split(".")
    for found in models:
        yield from (found.model.name, found.slug, found.model.protocol.__name__)


# ------------------------------------------------------------------------------ in one module
def _find_extended_library(module: ModuleType) -> str | None:
    """Return ``raft`` or ``paxos`` if a class of the module extends that library's ``Node``."""
    classes = [x for x in vars(module).values() if isinstance(x, type)]
    for name in ("raft", "paxos"):
        node = getattr(sys.modules.get(f"ballotproof.{name}"), "Node", None)
        if any(node in x.__mro__[1:] for x in classes):
            return name
    return None


def find_models_in_project(file: Path, project: Sequence[Path]) -> list[FoundModel]:
    """Return the models of one of a project's files. A file without ``MODELS`` may only lend its
    classes to others, so those that cannot be checked are left to the ledger."""
    module = import_file(file)
    if hasattr(module, "MODELS"):
        return _find_models_in_module(str(file), None, project)
    if not protocols_in(module):
        return []
    found = _find_models_in_module(str(file), None, project)
    return [x for x in found if x.model.name != AS_GIVEN or _is_instance(x.model)]


def list_subjects_of_importers(file: Path, project: Sequence[Path]) -> list[Model | Proof]:
    """Return the ``MODELS`` and ``PROOFS`` of those files of a project that import this one,
    except the slow ones, which the command may leave out."""
    found: list[Model | Proof] = []
    for other in (x for x in project if file.resolve() in (path for _, path in local_imports(x))):
        with suppress(SpecError):  # that file's own check reports it
            found += (x for x in list_subjects(import_file(other)) if not x.slow)
    return found


def _is_instance(model: Model) -> bool:
    """Whether a model gives each constant and size. ``check`` chooses the sizes of node code."""
    sorts = sorts_of(model.protocol, ErrorCollector())  # the front end reports all errors together
    unsized = (x for x in sorts if x not in model.sizes)
    has_sizes = is_cluster(model.protocol) or all(issubclass(x, SubsetOf) for x in unsized)
    return has_sizes and constants_of(model.protocol).keys() <= model.constants.keys()


def _find_models_in_module(
    place: str, name: str | None, project: Sequence[Path] = ()
) -> list[FoundModel]:
    shown, module = import_target(place)
    models = _read_and_validate_models(module, shown)
    protocols = protocols_in(module)
    if name is not None:
        protocol = _find_protocol_class(module, name, place)
        node: Any = getattr(module, name, None)
        if is_node_class(node) and _clusters_for(node)[1:]:
            each = (own_or_inherited_models(x, shown, models) for x in _clusters_for(node))
            return [replace(f, module=f.source) for found in each for f in found]
        named = own_or_inherited_models(protocol, shown, models)
        is_one_of_several = any(protocol in x.__mro__[1:] for x in protocols)
        if is_one_of_several and all(f.is_chosen for f in named):
            return [replace(f, module=f.source) for f in named]
        return named
    imported = {id(x) for x in list_imported(module, "MODELS") if x.protocol not in protocols}
    models = [f for f in models if id(f.model) not in imported]
    if not protocols and not models:
        if project and node_classes_in(module):
            return []  # its cluster may be in another file
        for node in node_classes_in(module)[-1:]:
            _clusters_for(node)  # says what a node class lacks
        error = Diagnostic.NOT_A_PROTOCOL.error(span_of_model_list(module), name=place)
        for base in filter(is_node_class, vars(module).values()):
            raise error.advised(f"a variant extends its base, as in `class Mine({base.__name__}):`")
        if library := _find_extended_library(module):
            raise error.advised(
                f"ballotproof.{library} is for programs, and cannot be checked; "
                f"a variant extends the node class of ballotproof.spec.nodes.{library}"
            )
        raise error.advised("write one in it: a class such as `class Lease(Protocol):`")
    found = [*models, *_choose_models(module, shown, models, project)]
    if not (found or project):
        raise UsageError(f"{place} has only abstract protocols; name the file that extends them")
    if len({f.model.protocol for f in found}) > 1:
        return [replace(f, module=f.source) for f in found]
    return found


def _choose_models(
    module: ModuleType, shown: str, listed: Sequence[FoundModel], project: Sequence[Path]
) -> Iterator[FoundModel]:
    """Yield the models of each protocol that its file lists none for, unless another class has the
    same steps. What can be checked with inherited models does not depend on any other file."""
    protocols = protocols_in(module)
    holding = [f.model for f in listed if isinstance(f.model.expect, NoFailure)]
    unlisted = [x for x in protocols if all(f.model.protocol is not x for f in listed)]
    claiming = [x for x in unlisted if makes_claims(x, module)]
    for protocol in claiming if claiming or listed or project else leaves_of(unlisted):
        heirs = (x for x in claiming if x is not protocol and only_adds_claims(x, protocol))
        is_represented = any(has_same_steps(x, protocol) for x in heirs)
        if is_represented or any(answers_for(x, protocol) for x in holding):
            continue
        found = own_or_inherited_models(protocol, shown, listed)
        is_instance = all(_is_instance(f.model) for f in found)
        if not is_instance or found[0].model.name == AS_GIVEN:
            subjects = list_subjects_of_importers(Path(str(module.__file__)), project)
            others = [x for x in subjects if isinstance(x, Model)]
            if is_instance:  # a search that ends at an expected failure does not replace its own
                others = [x for x in others if isinstance(x.expect, NoFailure)]
            if any(answers_for(x, protocol) for x in others):
                continue
        if is_instance or not listed or protocol in leaves_of(protocols):  # or it is a gap
            yield from found


def own_or_inherited_models(
    protocol: type[Protocol], shown: str, own: Sequence[FoundModel] = ()
) -> list[FoundModel]:
    """Return a protocol's own models. Without any, return those of its nearest base class that has
    some, minus their expected verdicts; failing that, one for the options to complete."""
    mine = [f for f in own if f.model.protocol is protocol]
    if mine:
        return mine
    for base in protocol.__mro__[1:]:
        if inherited := inherit_models(protocol, base, models_of(base)):
            return [FoundModel(shown, x, is_chosen=True) for x in inherited]
    sizes, span = _sizes_of_refining_model(protocol, own), class_span(protocol)
    return [
        FoundModel(
            shown, Model(name=AS_GIVEN, protocol=protocol, sizes=sizes, span=span), is_chosen=True
        )
    ]


def inherit_models(protocol: type[Protocol], base: type[Any], models: list[Model]) -> list[Model]:
    """Return the quick models of a base for one of its variants, minus their expected verdicts."""
    if not (quick := [m for m in models if not m.slow] or models):
        return []
    combined = combine_models(protocol) if is_feature(base) else None
    quick = [combined] if combined else [*_select_new_properties(quick, protocol)]
    quick = [_with_settings_of_other_bases(m, protocol) for m in quick]
    if is_cluster(protocol):
        quick = [with_calls_and_clocks(m, protocol) for m in quick]
    return [
        replace(m, protocol=protocol, expect=expectation_after_change(m.expect), slow=False)
        for m in _with_unique_names(quick)
    ]


def _with_settings_of_other_bases(model: Model, variant: type[Protocol]) -> Model:
    """Add to the model of one base the constants that only a variant's other bases have."""
    constants = dict(model.constants)
    for base in (x for x in variant.__mro__[1:] if x not in model.protocol.__mro__):
        for other in models_of(base):
            lacking = constants_of(variant).keys() - constants
            constants |= {name: x for name, x in other.constants.items() if name in lacking}
    return replace(model, constants=constants)


def _sizes_of_refining_model(
    abstract: type[Protocol], found: Sequence[FoundModel]
) -> dict[type[Any], int]:
    """Return the sizes of a protocol's sorts in the first model that refines it, if one does."""
    for model in (f.model for f in found):
        mappings = methods_of(model.protocol, "refines").values()
        if any(vars(x)["__abstract__"] is abstract for x in mappings):
            return {x: size for x, size in model.sizes.items() if x in sorts_of(abstract)}
    return {}


def _select_new_properties(models: Sequence[Model], variant: type[Protocol]) -> Iterator[Model]:
    """Add a variant's new properties to the selections of its base's models. Reachability and
    liveness need a suitable instance, so they go to the models that check their kind, if any."""

    def names(protocol: type[Protocol], kinds: Iterable[str]) -> list[str]:
        return [name for kind in kinds for name in methods_of(protocol, kind)]

    safety = ["invariant", "step_invariant", "refines"]
    for model in models:
        if model.properties is None:
            yield model
            continue
        selected = list(model.properties)
        for kinds in (safety, ["reachable"], [form.value for form in TemporalOperator]):
            old = set(names(model.protocol, kinds))
            suitable = [m for m in models if m.properties is None or old & set(m.properties)]
            if kinds is safety or model in (suitable or models):
                selected += [x for x in names(variant, kinds) if x not in {*old, *selected}]
        yield replace(model, properties=tuple(selected))


def _with_unique_names(models: Iterable[Model]) -> Iterator[Model]:
    """Number the models that repeat a name, since a command checks each name once."""
    taken: set[str] = set()
    for model in models:
        name, number = model.name, 1
        while name in taken:
            number += 1
            name = f"{model.name} ({number})"
        taken.add(name)
        yield replace(model, name=name)


def _find_monitored_cluster(module: ModuleType, name: str) -> type[Protocol] | None:
    """Resolve a name such as ``RaftClusterOrder``, which a broken clause of a contract prints."""
    from ...spec.lang.contract import monitoring  # noqa: PLC0415  # only for an unknown name

    implied = (x.protocol for x in getattr(module, "MODELS", ()) if isinstance(x, Model))
    clusters: list[Any] = [*filter(is_cluster, (*protocols_in(module), *implied))]
    for cluster, (clauses, suffix) in product(clusters, monitoring.SUFFIX.items()):
        if name == cluster.__name__ + suffix:
            if not any(monitoring.why_not_monitored(cluster, x) for x in clauses):
                return monitoring.monitored(cluster, clauses)
    return None


def _find_protocol_class(module: ModuleType, name: str, place: str) -> type[Protocol]:
    value: Any = getattr(module, name, None)
    if isinstance(value, type) and issubclass(value, Protocol) and value is not Protocol:
        return value
    if is_node_class(value):
        return _clusters_for(value)[0]
    if value is not None:
        raise Diagnostic.NOT_A_PROTOCOL.error(span_of_model_list(module), name=name)
    nodes = (x for x in node_classes_in(module) if name.endswith(f"{x.__name__}Cluster"))
    implied = chain((_clusters_for(x)[0] for x in nodes), protocols_in(module))
    found = next((x for x in implied if x.__name__ == name), None)
    if found := found or _find_monitored_cluster(module, name):
        return found
    known = [p.__name__ for p in protocols_in(module)]
    there = f"its protocols are {', '.join(known)}" if known else "it has no protocols"
    raise UsageError(f"{place} has no protocol {name}{did_you_mean(name, known)}; {there}")


# ----------------------------------------------------------------------------------- importing
def import_file(file: Path) -> ModuleType:
    """Import one of several files. **Errors** SpecError; UsageError, also if Python confuses it, or
    a file that it imports, with another of the same name, or if one file changes another."""
    for name, neighbour in local_imports(file):  # or the import may fail, for no visible reason
        refuse_module_name_clash(name, neighbour)
    module = import_target(str(file))[1]
    for name, path in [(module.__name__, file), *local_imports(file)]:
        refuse_module_name_clash(name, path)
    refuse_cross_file_interference(module)
    return module


def import_target(place: str) -> tuple[str, ModuleType]:
    """Import a module by file or by name; return its display name and the module.

    **Errors** SpecError, UsageError.
    """
    if not place.lower().endswith(".py"):
        if place in CORES:
            return place, import_by_name(f"{PROOFS}.{CORES[place]}")
        if place in example_modules():
            return place, import_by_name(f"{EXAMPLES}.{place.partition('.')[2]}")
        modules = shipped_modules()
        named = [m for m in modules if matches_module(place.lower(), m)]
        if len(named) != 1:
            modules += example_modules()
            raise UsageError(f"there is no specification {place}{did_you_mean(place, modules)}")
        return named[0], import_by_name(f"{SPEC}.{named[0]}")
    path = Path(place)
    if path.is_dir():
        raise UsageError(f"{place} is a folder; name a file in it, as in `{place}/lease.py`")
    if not path.is_file():
        near = [str(p) for p in path.parent.glob("*.py")] if path.parent.is_dir() else []
        raise UsageError(f"there is no file {place}{did_you_mean(place, near)}")
    dotted = dotted_module_name(path.resolve())
    if dotted is not None:
        shown = dotted.removeprefix(SPEC + ".").removeprefix(PROOFS + ".")
        module = import_by_name(dotted, path)
        refuse_module_name_clash(dotted, path)  # such as an installed copy of the package
        return shown, module
    return place, import_with_diagnostics(lambda: import_by_path(path.resolve()), path)


def span_of_model_list(module: ModuleType, wanted: str = "MODELS") -> Span | None:
    """The line that assigns MODELS, or the first line of the file."""
    file = getattr(module, "__file__", None)
    if file is None:
        return None
    lines = [text.rstrip("\n") for text in linecache.getlines(file)]
    line = next((i for i, text in enumerate(lines, 1) if text.startswith(wanted)), 1)
    return Span(file, line, 0, line, max(1, len(lines[line - 1]) if lines else 1))


def _clusters_for(node: type[Any]) -> list[type[Protocol]]:
    from ...spec.lang.nodes.variants import clusters_for  # noqa: PLC0415  # only for node code

    return clusters_for(node)
