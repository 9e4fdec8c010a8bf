"""Compose the theorems of one run, by assume-guarantee reasoning without cycles.

A model may assume the properties of a base class (``assume_properties``). Another model of the same
file that inherits them, and proves them without that assumption, discharges it. Every other
assumption of any of these theorems is an assumption of the whole.
"""

from __future__ import annotations

import inspect
from collections.abc import Sequence
from pathlib import Path

from ....spec.lang.callees import reachable_functions, reachable_records
from ....spec.lang.instantiation import instantiations_of
from ....spec.lang.proof import Proof, properties_except
from ....spec.lang.protocol import Protocol
from ....spec.lang.restriction import assumed_properties, contracts_of
from ...answers.verdict import ExitCode
from .prove import ProofResult

__all__ = ["describe_composition", "list_statement"]


def describe_composition(results: Sequence[ProofResult], *, details: bool = False) -> list[str]:
    """Say what the proofs of one file show together; nothing if none builds on another."""
    proved = [x for x in results if x.code is ExitCode.HOLDS]
    proofs = [x.conditions.proof for x in proved]
    if len(proofs) < 2 or not any(assumed_properties(x.of) for x in proofs):
        return []
    lines, rest = [], []
    for proof in proofs:
        names = list(contracts_of(proof.of, proof.protocol))
        for name, interface in assumed_properties(proof.of).items():
            if source := next((x for x in proved if _concludes(x, interface)), None):
                names.remove(name)
                lines.append(
                    f"`{source.conditions.proof.name}` proves what `{proof.name}` assumes as "
                    f"{name}: {', '.join(properties_except(interface))}"
                )
        if names:
            rest.append(f"{', '.join(names)} ({proof.name})")
    lines.append(f"together they trust: {'; '.join(rest) or 'no contract'}")
    if details:
        lines += [f"`{x.name}` is stated in: {', '.join(list_statement(x))}" for x in proofs]
    return lines


def _concludes(result: ProofResult, interface: type[Protocol]) -> bool:
    """Code is compared, because a model may inherit from a copy of the class with other sorts."""
    proof = result.conditions.proof
    return not assumed_properties(proof.protocol) and all(
        name in result.conditions.goals
        and getattr(proof.protocol, name).__code__ == getattr(interface, name).__code__
        for name in properties_except(interface)
    )


def list_statement(proof: Proof) -> list[str]:
    """List what a referee must read: the files of the model, of its contracts and of what it
    refines, and each refinement mapping. The code that the theorem is about is left out."""
    mappings = [inspect.unwrap(getattr(proof.protocol, x)) for x in proof.refinements]
    models = [proof.of, *(inspect.get_annotations(x, eval_str=True)["return"] for x in mappings)]
    files = {f.__code__.co_filename for x in models for f in reachable_functions(x)}
    stand_ins = (s.value for x in instantiations_of(proof.of) for s in x.substitutions)
    for kind in (*reachable_records(proof.of), *stand_ins):
        if isinstance(kind, type) and (file := getattr(inspect.getmodule(kind), "__file__", None)):
            files.add(file)
    files |= {f"{x.__code__.co_filename}::{x.__qualname__}" for x in mappings}
    root = Path(inspect.getfile(proof.of)).parent.parent
    return sorted(x.relative_to(root).as_posix() for x in map(Path, files) if root in x.parents)
