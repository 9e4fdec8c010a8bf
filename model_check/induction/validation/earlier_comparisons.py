"""The comparisons of actions that earlier validations of a proof have passed.

Evaluating an action's formula in a state costs ten times as much as running the action. So plain
Python always runs, on the source as it is now, and its steps are part of the key. If the same
formula has agreed with the same steps before, it is not evaluated again. An edit that the
translation misses therefore changes the key as soon as it changes a sampled step.

A comparison also tests some goals after a step. For those the key has all properties, and the bytes
of the model's own files.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import NamedTuple

from ....spec.lang.callees import reachable_functions
from ....spec.lang.errors import SpecError
from ....spec.lang.instantiation import instantiations_of
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import Protocol
from ...backends.codec import State, Value
from ...backends.fol.signature import EncodingOptions
from ...frontend.read import refinement_targets
from ...ir import nodes as n
from ...native.machine.cache import hash_key_parts
from ...validation.disagreement import Disagreement
from ...validation.reference import ActionSteps, PythonReference
from ..obligations.proof_obligations import VerificationConditions
from ..solving.cache import JsonCache, hash_encoder_inputs, instance_cache_key

__all__ = ["Comparison", "EarlierComparisons"]

MOST_COMPARISONS = 4_000
"""Those of several runs are kept, so that undoing an edit needs no new ones."""


class Comparison(NamedTuple):
    """A passed comparison: its ``work`` in calls of plain Python, how many formulas could not be
    evaluated, and whether the action was defined and its steps were compared."""

    work: int
    undetermined: int
    has_steps: bool


class EarlierComparisons:
    """The cache entry of one proof. ``passed`` has the comparisons of this run, by key."""

    def __init__(self, conditions: VerificationConditions, *, enabled: bool) -> None:
        protocol = conditions.proof.protocol
        self._conditions, self.enabled = conditions, enabled
        self._name = _entry_name(conditions.proof)
        self._store = JsonCache("comparisons", dict[str, Comparison], enabled=enabled)
        self.known = self._store.get(self._name) or {}
        self.passed: dict[str, Comparison] = {}
        self._sources = hash_files([*validator_source_files(), *model_source_files(protocol)])
        self._hash_instance = cache(_hash_instance)

    def run_in_python(
        self, reference: PythonReference, style: EncodingOptions, action: n.Action, state: State
    ) -> tuple[str | None, ActionSteps]:
        """Return the key of a comparison, and plain Python's steps. It has no key if those are a
        sample, since the formula then guides the sample."""
        conditions, error = self._conditions, ""
        try:
            steps = reference.action_steps(action, state)
        except SpecError as raised:
            steps, error = ActionSteps({}), f"raises {raised.code}"
        except Disagreement:  # the comparison excuses it where the action is undefined
            return None, ActionSteps({})
        if steps.tried is not None:
            return None, steps
        parts: list[n.Action | n.Property] = [action, *conditions.invariants, *conditions.steps]
        formulas = hash_encoder_inputs(conditions, parts), action.name, repr(style)
        python = _serialise(state), _serialise(frozenset(steps.targets.items())), error
        key = hash_key_parts([self._sources, self._hash_instance(reference), *formulas, *python])
        return key, steps

    def save(self) -> None:
        """Store this run's comparisons. Call it only after the whole validation has passed: the
        axioms that an action's formula needs are checked apart from its steps."""
        older = [x for x in self.known.items() if x[0] not in self.passed]
        self._store.put(self._name, dict([*self.passed.items(), *older][:MOST_COMPARISONS]))


def validator_source_files() -> list[Path]:
    """Return the modules that evaluate and compare formulas, beside those that make them."""
    here = Path(__file__).resolve().parents[2]
    folders = ("induction/validation", "validation")
    return [
        *sorted(f for x in folders for f in (here / x).glob("*.py")),
        here / "backends/codec.py",
    ]


def model_source_files(protocol: type[Protocol]) -> list[Path]:
    """Return the files of a protocol and of those that it refines, with their helpers. The modules
    that it instantiates are left out, unless one of its classes is defined there."""
    instantiated = {m.__file__ for x in instantiations_of(protocol) for m in x.originals.values()}
    found: set[str] = set()
    for cls in (protocol, *refinement_targets(protocol).values()):
        methods = {id(x) for base in cls.__mro__ for x in vars(base).values()}
        for f in reachable_functions(cls):
            if id(f) in methods or f.__code__.co_filename not in instantiated:
                found.add(f.__code__.co_filename)
    return [path for path in map(Path, sorted(found)) if path.is_file()]


def _entry_name(proof: Proof) -> str:
    return hash_key_parts([proof.protocol.__module__, proof.protocol.__qualname__, proof.name])


def hash_files(files: list[Path]) -> str:
    return hash_key_parts(f.read_bytes().decode("latin-1") for f in files)


def _hash_instance(reference: PythonReference) -> str:
    """Hash what gives a state its meaning: the instance, and the numbers of the record classes."""
    tags = [(record.name, tag) for record, tag in reference.codec.tags.items()]
    return hash_key_parts([instance_cache_key(reference.model), repr(tags)])


def _serialise(x: Value) -> str:
    """Serialise a value of the codec so that equal values give equal text."""
    if type(x) is tuple:
        return f"({','.join(map(_serialise, x))})"
    if type(x) is frozenset:
        return f"{{{','.join(sorted(map(_serialise, x)))}}}"
    return repr(x)
