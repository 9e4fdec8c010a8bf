"""Declares that a protocol models only some instances of the design that it was written from.

``ballotproof import`` writes such a declaration when it fixes a constant of a TLA+ module or leaves
something out. The headline of every check and proof of the protocol then names the restriction.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from weakref import WeakKeyDictionary

from .errors import UsageError

__all__ = [
    "CONDITIONS_UNTIL_PROVED",
    "IMPORTED_FROM",
    "SOURCE_PROPERTIES",
    "contracts_of",
    "drop_properties",
    "dropped_properties",
    "file_digest",
    "require_unchanged",
    "restrict",
    "restrictions_of",
    "trust",
    "withdraw_conditions",
]

IMPORTED_FROM: WeakKeyDictionary[type, list[Path]] = WeakKeyDictionary()
"""The modules, data and configuration of each protocol that this process translated from TLA+."""
SOURCE_PROPERTIES: WeakKeyDictionary[type, dict[str, str]] = WeakKeyDictionary()
"""For each such protocol, the TLA+ property from which each method was translated."""
CONDITIONS_UNTIL_PROVED: WeakKeyDictionary[type, list[str]] = WeakKeyDictionary()
"""For each such protocol, the undeclared conditions that a successful proof establishes."""

_DECLARED: WeakKeyDictionary[type, tuple[dict[str, int], list[str]]] = WeakKeyDictionary()
_TRUSTED: WeakKeyDictionary[type, dict[str, str]] = WeakKeyDictionary()
_ASSUMED: WeakKeyDictionary[type, dict[str, type]] = WeakKeyDictionary()
_DROPPED: WeakKeyDictionary[type, tuple[str, ...]] = WeakKeyDictionary()


def restrict(
    *protocols: type, sizes: Mapping[str, int] | None = None, conditions: Sequence[str] = ()
) -> None:
    """Declare which instances these protocols and their subclasses model. It changes no verdict.

    ``sizes`` has the number of elements of each set that is written out, as an ``Enum`` is.
    ``conditions`` are phrases that can follow "if".

    >>> class Voting: ...
    >>> restrict(Voting, sizes={"Server": 3}, conditions=["Faulty is empty"])
    >>> restrictions_of(Voting)
    ({'Server': 3}, ('Faulty is empty',))
    """
    for protocol in protocols:
        known_sizes, known_conditions = _DECLARED.setdefault(protocol, ({}, []))
        known_sizes.update(sizes or {})
        known_conditions += [conditions] if isinstance(conditions, str) else conditions


def trust(protocol: type, /, **contracts: str) -> None:
    """Declare the contracts by which a protocol and its subclasses replace code that is not read.

    The verdict of a proof names each contract, and its certificate states it.

    >>> class Core: ...
    >>> trust(Core, log="the chunked log behaves like a tuple")
    >>> contracts_of(Core)
    {'log': 'the chunked log behaves like a tuple'}
    """
    _TRUSTED.setdefault(protocol, {}).update(contracts)


def contracts_of(*protocols: type) -> dict[str, str]:
    """Return the statement of each contract that these classes and their bases trust, by name."""
    classes = (c for p in protocols for c in reversed(p.__mro__))
    return {name: text for c in classes for name, text in _TRUSTED.get(c, {}).items()}


def assume_properties(protocol: type, name: str, interface: type) -> None:
    """Declare that a protocol's actions keep the properties of a base class by assumption. That
    is a contract with this name, unless another proof of the same run establishes them."""
    _ASSUMED.setdefault(protocol, {})[name] = interface
    trust(protocol, **{name: f"another proof establishes the properties of {interface.__name__}"})


def assumed_properties(protocol: type) -> dict[str, type]:
    """The classes that :func:`assume_properties` has recorded for a protocol and its bases."""
    return {name: x for c in protocol.__mro__ for name, x in _ASSUMED.get(c, {}).items()}


def withdraw_conditions(protocol: type, ending: str) -> None:
    """Remove the conditions with this ending, for a command whose verdict does not need them."""
    _, conditions = _DECLARED.get(protocol, ({}, []))
    conditions[:] = [x for x in conditions if not x.endswith(ending)]


def drop_properties(protocol: type, names: Sequence[str]) -> None:
    """Record that a protocol stands in for a design, but lacks these properties of it.

    Unlike a restriction, this makes a bounded check or a proof that passes inconclusive.
    """
    _DROPPED[protocol] = tuple(dict.fromkeys(names))


def dropped_properties(protocol: type) -> tuple[str, ...]:
    """The names that :func:`drop_properties` has recorded for a protocol and its bases."""
    return tuple(dict.fromkeys(x for c in reversed(protocol.__mro__) for x in _DROPPED.get(c, ())))


def file_digest(file: Path) -> str:
    """Return a short hash of a text file, whatever its line endings; "" if it cannot be read."""
    import hashlib  # noqa: PLC0415  # slow to load

    try:
        return hashlib.sha256(file.read_bytes().replace(b"\r\n", b"\n")).hexdigest()[:16]
    except OSError:
        return ""


def require_unchanged(copy: str, originals: Mapping[str, str]) -> None:
    """Refuse a file that holds the translation of other files, once one of those has changed.

    ``originals`` has their digests, by their paths from the folder of ``copy``. An empty digest
    stands for a file that did not exist, and would have been read. **Errors** UsageError.
    """
    for name, digest in originals.items():
        if file_digest(Path(copy).parent / name) != digest:
            change = "has changed or moved" if digest else "was added"
            raise UsageError(
                f"{name} {change} since {Path(copy).name} was written from it; delete "
                f"{Path(copy).name}, and run `ballotproof prove --write` on the module again"
            )


def restrictions_of(*protocols: type) -> tuple[dict[str, int], tuple[str, ...]]:
    """Return the sizes and conditions that are declared for these classes and their bases."""
    found = [_DECLARED[c] for p in protocols for c in reversed(p.__mro__) if c in _DECLARED]
    sizes = {name: size for declared, _ in found for name, size in declared.items()}
    return sizes, tuple(dict.fromkeys(x for _, conditions in found for x in conditions))
