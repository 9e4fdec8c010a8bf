"""The proof cache, which lets an edit cost only the proof obligations that it affects.

For each obligation, the last few proofs are stored: the lemmas, the encoding style, and a digest of
all inputs of the query (the action, the property, those lemmas, the assumptions, the encoder's
source and the solver's version). If the digest is unchanged, the query is identical and is not run
again. Otherwise the stored lemmas are tried first.

Digests are of the IR with its helpers inlined, in which an action has only the handler that its
input selects. So an edit of one handler leaves the digests of the other actions as they were.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import astuple, fields, is_dataclass, replace
from functools import cache
from pathlib import Path
from typing import Generic, TypeVar, assert_never

import msgspec

from ....spec.lang import classes
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import is_in_cluster_model
from ....spec.lang.proof import Proof
from ...backends.fol import solver
from ...backends.fol.signature import EncodingOptions
from ...backends.fol.solver import SolverResult, z3_version
from ...ir import nodes as n
from ...native.machine.cache import MOST_BYTES, Cache, find_cache_folder, hash_key_parts
from ..obligations.names import unprimed
from ..obligations.proof_obligations import ProofObligation, VerificationConditions

__all__ = [
    "AnswerCache",
    "CachedProof",
    "CachedProofs",
    "JsonCache",
    "ProofCache",
    "hash_encoder_inputs",
    "hash_obligation_inputs",
    "hash_property",
    "instance_cache_key",
    "serialise_tree",
]

T = TypeVar("T")

MOST_FAILURES = 5_000
MOST_ANSWER_BYTES = 3 << 20
"""This holds about 20,000 answers, which are those of ten proofs of a replicated log."""
PROOFS_PER_OBLIGATION = 4
"""Several proofs are kept for each obligation, so that undoing an edit needs no new proof."""


class CachedProof(msgspec.Struct, frozen=True, kw_only=True):
    """How an obligation was proved. ``work`` is in Z3's resource units."""

    digest: str
    lemmas: tuple[str, ...]
    style: EncodingOptions
    split: bool
    strategy: str
    work: int
    seconds: float
    confirmed: str = ""
    """The version of cvc5 that confirmed the proof, if any did."""


CachedProofs = dict[str, list[CachedProof]]
"""The cached proofs of each obligation, newest first."""


class JsonCache(Generic[T]):
    """Values of one type, stored by name as JSON in a subfolder of the cache."""

    def __init__(
        self, what: str, kind: type[T], *, enabled: bool, most_bytes: int = MOST_BYTES
    ) -> None:
        place = find_cache_folder() if enabled else None
        self._cache = Cache(None if place is None else place / what, most_bytes)
        self._kind = kind

    def get(self, name: str) -> T | None:
        """Return the stored value; None if it is missing, damaged or from another version."""
        try:
            return msgspec.json.decode(self._cache.get(name) or b"", type=self._kind)
        except msgspec.MsgspecError:
            return None

    def put(self, name: str, value: T) -> None:
        self._cache.put(name, msgspec.json.encode(value))


class AnswerCache:
    """Z3's answers by the text of their queries. An obligation about ``receive`` has one digest for
    all handlers, but an edit of one leaves the queries of the others as they were.

    Each answer is a file of its own, so worker processes share them, and a kill loses none.
    """

    def __init__(self, *, enabled: bool) -> None:
        self._kept = JsonCache(
            "answers", tuple[int, SolverResult], enabled=enabled, most_bytes=MOST_ANSWER_BYTES
        )
        source = Path(solver.__file__).read_text(encoding="utf-8")
        self._solver = hash_key_parts([z3_version(), source])

    def get(self, name: str) -> tuple[int, SolverResult] | None:
        return self._kept.get(hash_key_parts([self._solver, name]))

    def put(self, name: str, value: tuple[int, SolverResult]) -> None:
        self._kept.put(hash_key_parts([self._solver, name]), value)


class ProofCache:
    """The cache entry of one proof."""

    def __init__(self, proof: Proof, *, enabled: bool = True, by_search: bool = False) -> None:
        home = proof.protocol.__module__
        if proof.triggers == "positions":  # the module of an inferred one is numbered by the run
            home = f"{proof.of.__module__} by positions"
        if by_search:  # the other prover would take these entries, and mix two encodings
            home += " by search"
        self._name = hash_key_parts([home, proof.protocol.__qualname__, proof.name])
        self._kept = JsonCache("proofs", CachedProofs, enabled=enabled)
        self._failed = JsonCache("attempts", dict[str, str], enabled=enabled)

    def read(self) -> CachedProofs:
        return self._kept.get(self._name) or {}

    def read_failures(self) -> dict[str, str]:
        """Return the strategies that have failed, so that a run continues where the last ended."""
        return self._failed.get(self._name) or {}

    def write_failures(self, failures: Mapping[str, str]) -> None:
        self._failed.put(self._name, dict([*failures.items()][-MOST_FAILURES:]))

    def add_proofs(self, found: Mapping[str, CachedProof]) -> None:
        """Add newly proved obligations to the entry."""
        memory = self.read()
        for name, known in found.items():
            others = [k for k in memory.get(name, []) if k.digest != known.digest]
            memory[name] = [known, *others][:PROOFS_PER_OBLIGATION]
        self._kept.put(self._name, memory)


def instance_cache_key(model: Model) -> str:
    """Serialise the elements, quorums and constants of an instance, for use in a cache key."""
    universe = model.universe()
    pools = sorted((s.__name__, tuple(map(repr, p))) for s, p in universe.elements.items())
    return repr((pools, sorted((x, repr(v)) for x, v in universe.constants.items())))


def hash_obligation_inputs(
    conditions: VerificationConditions,
    obligation: ProofObligation,
    lemmas: Iterable[str],
    how: tuple[EncodingOptions, bool],
) -> str:
    """Hash all inputs of an obligation's queries. Source locations and comments are excluded."""
    names = sorted(lemmas)
    parts = [x for x in (obligation.action, obligation.goal) if x is not None]
    parts += [conditions.invariants_by_name[unprimed(x)] for x in names]
    if obligation.action is None and obligation.property_name in conditions.inductions:
        parts.append(conditions.inductions[obligation.property_name])
    has_lemmas = conditions.may_assume_invariants(obligation)  # if not, the queries omit them
    question = repr((how, obligation.part.value, obligation.name, has_lemmas, names))
    return hash_key_parts([question, hash_encoder_inputs(conditions, parts)])


def hash_encoder_inputs(
    conditions: VerificationConditions, parts: Iterable[n.Action | n.Property]
) -> str:
    """Hash all that the formulas of these actions and properties depend on, except the style."""
    spec, known = conditions.spec, conditions.ir_serialisation_cache
    if id(spec) not in known:
        shared = [encoder_source_hash(), z3_version(), str(conditions.excludes_errors)]
        shared += [x.name for x in conditions.majorities]
        shared += [
            *map(_serialise_node, spec.fields),
            *map(_serialise_node, conditions.assumptions),
        ]
        shared += [repr((name, sort, astuple(sort))) for name, sort in spec.constants]
        known[id(spec)] = spec, hash_key_parts(shared)
    made = (_serialise_node_memoised(conditions, x) for x in parts)
    return hash_key_parts([known[id(spec)][1], *made])


def hash_property(conditions: VerificationConditions, p: n.Property) -> str:
    """Hash what one property says, with its helpers and the key of its induction."""
    return _serialise_node_memoised(conditions, conditions.inductions.get(p.name, p))


def _serialise_node_memoised(conditions: VerificationConditions, x: n.Action | n.Property) -> str:
    """Hash an action or a property, only once for all queries."""
    found = conditions.ir_serialisation_cache.get(id(x))
    if found is None:
        found = conditions.ir_serialisation_cache[id(x)] = (x, hash_key_parts([_serialise_node(x)]))
    return found[1]


def _serialise_node(x: n.FieldDecl | n.Action | n.Property) -> str:
    match x:
        case n.FieldDecl():
            # `repr` does not tell dicts from sets, and the encoder has rules for the cluster model.
            return repr((x.name, x.sort, astuple(x.sort), is_in_cluster_model(x.span)))
        case n.Action():
            return serialise_tree((x.parameters, x.body))
        case n.Property():
            return serialise_tree(replace(x, doc=""))
        case _:
            assert_never(x)


def serialise_tree(root: object, read: Callable[[object, str], object] = getattr) -> str:
    """Serialise what ``repr`` shows, but each distinct subtree once: every expression has a sort,
    and that of a server is long. ``read`` returns a field of a node, or what stands for it."""
    rows: dict[str, int] = {}
    known: dict[int, tuple[object, int]] = {}  # each entry keeps its id valid

    def number_of(x: object) -> int:
        if id(x) not in known:
            cls: type = type(x)
            names = _shown_fields(cls)
            if names is None and type(x) is not tuple:
                row = repr(x)
            else:
                parts = x if type(x) is tuple else [read(x, name) for name in names or ()]
                row = f"{type(x).__name__}{[number_of(y) for y in parts]}"
            known[id(x)] = x, rows.setdefault(row, len(rows))
        return known[id(x)][1]

    number_of(root)
    return "\n".join(rows)


@cache
def _shown_fields(cls: type) -> tuple[str, ...] | None:
    return tuple(f.name for f in fields(cls) if f.repr) if is_dataclass(cls) else None


def encoder_source_files() -> list[Path]:
    """Return the modules that turn obligations into queries, and those that they use. The front end
    is not among them, because its result is hashed."""
    here = Path(__file__).resolve().parents[2]
    folders = ("backends/fol", "induction/obligations", "induction/solving", "ir", "passes")
    files = sorted(f for folder in folders for f in (here / folder).rglob("*.py"))
    trusted = ["goals", "instantiation", "orders", "prover", "query_cache", "search"]
    trusted += ["division", "opaque_helpers", "handler_cache"]
    files += [here / f"induction/argument/{x}.py" for x in trusted]
    files += [here / f"induction/records/{x}.py" for x in ("instances", "replaying_prover")]
    return [*files, here / "induction/proof_scope.py", Path(classes.__file__).resolve()]


@cache
def encoder_source_hash() -> str:
    return hash_key_parts(f.read_text(encoding="utf-8") for f in encoder_source_files())
