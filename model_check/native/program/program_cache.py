"""Build the program for a model, and cache it between runs.

Generating a program takes many times as long as reading the specification. So a generated program
is cached under a hash of all its inputs: the IR of the specification with its helpers and
properties, the elements and constants of the model, what is checked and how, the bounds of
integers, and the text of every module of ours that may have taken part. Any edit changes the key.
Source spans are left out, because they do not affect the program.

The bounds found by sampling states before the search are cached in the same way.
"""

from __future__ import annotations

import hashlib
import os
import sys
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import msgspec

from ....spec import lang
from ....spec.lang.errors import SpecError
from ...backends.codec import Codec
from ...backends.interpret import Interpreter
from ...backends.symmetry import SymmetryGroup
from ...explore.property_checks import PropertyChecker
from ...passes.insert_bounds_checks import insert_bounds_checks
from ...passes.lift_fields_to_parameters import lift_fields_to_parameters
from ...passes.strict_quantifiers import strict_quantifiers
from ..lower.adaptive_bounds import INTERNED, Bounds
from ..lower.layout import Layout
from ..lower.packing import Packing
from ..machine import interface
from ..machine.cache import Cache, hash_key_parts
from .source import Source

__all__ = [
    "NO_CACHE",
    "ProgramCache",
    "build_program",
    "model_cache_key_parts",
    "package_source_digest",
    "selected_property_names",
]

NO_CACHE = Cache(None)


class SavedBounds(msgspec.Struct):
    """The serialised form of :class:`..lower.adaptive_bounds.Bounds`."""

    low: dict[str, int]
    high: dict[str, int]
    room: dict[str, int]
    keys: list[tuple[str, str]]
    patterns: dict[str, list[object]]
    tried: list[str]

    @classmethod
    def from_bounds(cls, bounds: Bounds) -> SavedBounds:
        patterns = bounds.patterns
        return cls(
            bounds.low,
            bounds.high,
            bounds.room,
            bounds.keys,
            patterns.to_json(),
            sorted(patterns.tried),
        )

    def restore_into(self, bounds: Bounds) -> None:
        """Set the bounds to the saved values."""
        bounds.restore(self.low, self.high, self.room, self.keys)
        bounds.patterns.restore(self.patterns, self.tried)


class CachedProgram(msgspec.Struct):
    """The serialised form of :class:`.source.Source`, with the bounds after generating it."""

    text: str
    room: SavedBounds
    masks: tuple[int, ...]
    never: tuple[tuple[int, tuple[int, ...]], ...]
    words: int
    actions: int
    batch: int
    successors: int
    record: int
    scratch: int
    saved: int
    pending: tuple[str, ...]
    factors: int | None
    mark: int
    counted: tuple[int, ...]
    branch_flags: int


class ProgramCache:
    """Builds the programs of one model, or loads them from the cache."""

    def __init__(self, system: Interpreter, kept: Cache = NO_CACHE) -> None:
        self._system = system
        self._kept = kept if kept.folder is not None and package_source_digest() else NO_CACHE
        self._model = (
            hash_key_parts(model_cache_key_parts(system)) if self._kept.folder is not None else ""
        )

    def load_sampled_bounds(self, bounds: Bounds) -> bool:
        """Restore the bounds found by an earlier sampling, and return whether they were cached."""
        found = self._kept.get(self._cache_key("room"))
        if found is None:
            return False
        msgspec.json.decode(found, type=SavedBounds).restore_into(bounds)
        return True

    def save_sampled_bounds(self, bounds: Bounds) -> None:
        if self._kept.folder is not None:
            self._kept.put(
                self._cache_key("room"), msgspec.json.encode(SavedBounds.from_bounds(bounds))
            )

    def load_or_build_program(
        self,
        claims: PropertyChecker,
        bounds: Bounds,
        symmetry: SymmetryGroup | None,
        *,
        checked: bool = False,
        mark: int = 0,
    ) -> Source:
        """Return the program that searches for violations of the properties. **Errors**
        Unsupported."""
        # A cached program has no source spans, and no memo table.
        if self._kept.folder is None or checked or INTERNED in bounds.room:
            return build_program(self._system, claims, bounds, symmetry, checked=checked, mark=mark)
        options = f"{symmetry is not None} {mark} {selected_property_names(claims)}"
        before = msgspec.json.encode(SavedBounds.from_bounds(bounds)).decode()
        name = self._cache_key("program", options, before)
        found = self._kept.get(name)
        if found is not None:
            return self._restore_program(msgspec.json.decode(found, type=CachedProgram), bounds)
        source = build_program(self._system, claims, bounds, symmetry, mark=mark)
        if all(which != "size" for which, _ in bounds.keys):  # these name lines, which may move
            self._kept.put(name, msgspec.json.encode(_make_cache_entry(source)))
        return source

    def _restore_program(self, entry: CachedProgram, bounds: Bounds) -> Source:
        entry.room.restore_into(bounds)
        return Source(
            entry.text,
            Layout(self._system.spec, self._system.codec, bounds),
            Packing(entry.masks, entry.never),
            bounds,
            entry.words,
            entry.actions,
            entry.batch,
            entry.successors,
            entry.record,
            entry.scratch,
            entry.saved,
            entry.pending,
            {},
            entry.factors,
            entry.mark,
            entry.counted,
            entry.branch_flags,
        )

    def _cache_key(self, *parts: str) -> str:
        return hash_key_parts((package_source_digest(), self._model, *parts)) if self._model else ""


def _make_cache_entry(source: Source) -> CachedProgram:
    return CachedProgram(
        source.text,
        SavedBounds.from_bounds(source.bounds),
        source.packing.masks,
        source.packing.never,
        source.words,
        source.action_count,
        source.states_per_batch,
        source.max_successors,
        source.record_words,
        source.scratch_words,
        source.saved,
        source.pending,
        source.hash_multiplier_offset,
        source.mark,
        source.counted,
        source.branch_flags,
    )


def model_cache_key_parts(system: Interpreter) -> Iterator[str]:
    """Yield everything about a model that its program depends on."""
    model, codec = system.model, system.codec
    yield repr(system.spec)
    yield repr(model.network)
    yield repr((model.lengths, model.integers))  # sampling stops at these limits too
    if system.start_states:
        yield from sorted(repr(_sets_to_sorted_lists(state)) for state in system.start_states)
    for element, pool in codec.universe.elements.items():
        members = [sorted(x.index for x in e) if isinstance(e, Iterable) else None for e in pool]
        yield f"{element.__name__} {members}"
    for one in (codec, *abstract_spec_codecs(system).values()):
        for name, sort in one.spec.constants:
            yield f"{name} {_sets_to_sorted_lists(one.encoded_constant_value(name, sort))!r}"


def _sets_to_sorted_lists(value: Any) -> Any:
    """Convert an interpreter value to one whose text is the same in every process, which that of a
    set is not."""
    if isinstance(value, frozenset):
        return sorted(map(repr, map(_sets_to_sorted_lists, value)))
    return tuple(map(_sets_to_sorted_lists, value)) if isinstance(value, tuple) else value


@cache
def package_source_digest() -> str:
    """Return a hash of our modules' source and the Python version; empty if they cannot be read."""
    digest = hashlib.sha256(sys.version.encode())
    try:
        for folder in (Path(__file__).parents[2], *map(Path, lang.__path__)):
            for at, folders, files in os.walk(folder):
                folders.sort()
                for name in sorted(files):
                    if name.endswith(".py"):
                        source = _read_source(os.path.join(at, name))
                        digest.update(b"%b %d %b" % (os.fsencode(name), len(source), source))
    except OSError:
        return ""
    return digest.hexdigest()


def _read_source(path: str) -> bytes:
    with open(path, "rb", buffering=0) as file:  # twice as fast as pathlib, for 700 files
        return file.readall()


def abstract_spec_codecs(system: Interpreter) -> dict[str, Codec]:
    """Return, for each refinement, the codec for the values of the abstract specification."""
    codec = system.codec
    return {
        r.name: Codec(
            r.abstract,
            system.model,
            protocol=getattr(system.protocol, r.name).__abstract__,
            universe=codec.universe,
            records=codec.records,
        )
        for r in system.spec.refinements
    }


def build_program(
    system: Interpreter,
    claims: PropertyChecker,
    bounds: Bounds,
    symmetry: SymmetryGroup | None,
    *,
    checked: bool = False,
    walks: bool = False,
    mark: int = 0,
) -> Source:
    """Generate the program that searches a model for violations, or takes random walks. **Errors**
    Unsupported."""
    from .builder import generate_program  # noqa: PLC0415  # not needed for a cached program

    strict = strict_quantifiers(system.inlined_spec, symmetric=symmetry is not None)
    spec = insert_bounds_checks(strict or system.inlined_spec, system.model)
    return generate_program(
        spec if INTERNED in bounds.room else lift_fields_to_parameters(spec),
        system.codec,
        bounds,
        selected_property_names(claims),
        abstract_spec_codecs(system),
        symmetry,
        checked=checked,
        walks=walks,
        mark=mark,
        bulk_initial=not walks and _has_many_initial_states(system),
    )


def _has_many_initial_states(system: Interpreter) -> bool:
    try:
        return len(system.initial()) >= interface.MANY_INITIAL_STATES
    except SpecError:
        return False  # the search itself will report the error


def selected_property_names(claims: PropertyChecker) -> Collection[str]:
    """Return the names of the safety and reachability properties that are checked."""
    return (*claims.invariants, *claims.step_invariants, *claims.reachables, *claims.refinements)
