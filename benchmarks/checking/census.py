"""Count the files of node code that are compiled for ``check`` and read by ``prove``.

``python -m benchmarks.census [PATH ...]`` translates each file with a cluster below these paths, by
default the test data, the lab's tests and the benchmarks. It ranks the refusals by cause.
Nothing is searched or solved: a file is *compiled* if the sampling can run its steps in native
code, and *read* if each of its actions and invariants has a first-order form.
"""

from __future__ import annotations

import argparse
import multiprocessing
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from ballotproof.model_check.backends.fol.evaluate import (
    Fields,
    SymbolicEnvironment,
    SymbolicEvaluator,
)
from ballotproof.model_check.backends.fol.execute import execute_symbolically
from ballotproof.model_check.backends.fol.helper_loops import inline_for_prover
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature
from ballotproof.model_check.backends.fol.values import (
    MapValue,
    NoFirstOrderEncodingError,
    values_equal,
)
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.blame import blame_for_loop
from ballotproof.model_check.ir.nodes import PropertyKind
from ballotproof.model_check.ir.sorts import ElementSort, MapSort
from ballotproof.model_check.native.step.compiled_node import compile_in_fixed_order, compile_steps
from ballotproof.spec.lang.errors import SpecError, Unsupported, UsageError
from ballotproof.spec.lang.nodes.description import is_cluster
from ballotproof.spec.lang.reflection_cache import caching_reflection

ROOT = Path(__file__).parents[2]
FOLDERS = ("tests/data", "tests/lab", "benchmarks")
NODE_CODE = re.compile(
    r"^class \w+\(.*Cluster\[|^from ballotproof\.(spec\.nodes|lab)", re.MULTILINE
)
MODELS = re.compile(r"^MODELS\b", re.MULTILINE)
FORGOTTEN = "a loop is read, but what it changes is forgotten unless it gets an invariant"


class Refusal(NamedTuple):
    """``tools`` are the commands that lose by it."""

    tools: tuple[str, ...]
    cause: str
    place: str


def list_files(paths: Sequence[Path]) -> Iterator[Path]:
    for path in paths:
        for file in sorted(path.rglob("*.py")) if path.is_dir() else [path]:
            text = file.read_text(encoding="utf-8", errors="replace")
            if file == path or (NODE_CODE.search(text) and MODELS.search(text)):
                yield file


@caching_reflection()
def list_refusals(file: Path) -> list[Refusal] | None:
    """Translate the first cluster of a file. Return None if it has none, or cannot be imported."""
    try:
        models = [x.model for x in find_models(str(file))]
    except (SpecError, UsageError):
        return None
    model = next((x for x in models if is_cluster(x.protocol)), None)
    if model is None:
        return None
    try:
        spec = read(model.protocol, model)
    except SpecError as errors:
        tools = ("prove",) if compile_in_fixed_order(model) else ("check", "prove")
        return [Refusal(tools, f"{x.code} {x.message}", str(x.span)) for x in errors.each]
    found = []
    try:
        compile_steps(model)
    except Unsupported as error:
        found.append(_describe("check", error))
    spec = inline_for_prover(spec)
    evaluator = SymbolicEvaluator(spec, Signature(EncodingOptions()), collecting=True)
    evaluator.may_skip_termination = True
    state = evaluator.unconstrained_symbolic_state()
    for action in (spec.init, *spec.actions):
        try:
            for case in execute_symbolically(evaluator, action, state):
                _read_nodes(evaluator, case.fields)
        except (Unsupported, NoFirstOrderEncodingError) as error:
            found.append(_describe("prove", error))
    for claim in (x for x in spec.properties if x.kind == PropertyKind.INVARIANT):
        try:
            evaluator.evaluate_formula(claim.value, SymbolicEnvironment({}, state))
        except (Unsupported, NoFirstOrderEncodingError) as error:
            found.append(_describe("prove", error))
    places = (str(blame_for_loop(x).span) for x in evaluator.forgotten_loops)
    found += [Refusal((), FORGOTTEN, x) for x in places]
    return list(dict.fromkeys(found))


def _read_nodes(evaluator: SymbolicEvaluator, fields: Fields) -> None:
    """Some values are refused only when a lemma reads them, so read every field of every node."""
    for f in evaluator.spec.fields:
        if isinstance(nodes := fields[f.name], MapValue) and isinstance(f.sort, MapSort):
            if isinstance(f.sort.key, ElementSort):
                (key,) = evaluator.signature.all_values_as_element_families(f.sort.key)
                values_equal(nodes.at(key.value), nodes.at(key.value))


def _describe(tool: str, error: Exception) -> Refusal:
    place, _, cause = str(error).partition(": ")
    return Refusal((tool,), cause or place, place)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths", nargs="*", type=Path, default=[ROOT / x for x in FOLDERS])
    files = list(list_files(parser.parse_args().paths))
    # A process for each file, since files may have the same name or change a base.
    with multiprocessing.get_context("fork").Pool(1, maxtasksperchild=1) as pool:
        results = [x for x in pool.imap(list_refusals, files) if x is not None]
    compiled, proved = (
        sum(not any(tool in x.tools for x in found) for found in results)
        for tool in ("check", "prove")
    )
    print(f"{len(results)} files: {compiled} compiled for check, {proved} read by prove")
    places = defaultdict[tuple[tuple[str, ...], str], list[str]](list)
    for x in (x for found in results for x in found):
        places[x.tools, re.sub(r"`[^`]*`", "`...`", x.cause)[:140]].append(x.place)
    for (tools, cause), where in sorted(places.items(), key=lambda x: -len(x[1])):
        print(f"{len(where):4}  {' and '.join(tools) or 'note'}: {cause}")
        print(*(f"        {x}" for x in where), sep="\n")


if __name__ == "__main__":
    main()
