"""The functions of a core that its proof does not read, and a mutation test of their contracts.

    .venv/bin/python -m tests.proofs.unread_code raft paxos.multi paxos.single_decree

Each mutant changes one operator, constant or statement of such a function. The prover cannot notice
that, so the proof passes unless a contract test fails. A mutant that passes is then run in the
simulator, where it must break no safety property. It may raise an error or stop making progress.
`prove` also rejects a mutant that makes a condition constant, which this test does not count.
"""

import ast
import copy
import dataclasses
import inspect
import signal
import sys
from collections import Counter
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path
from types import CodeType

from ballotproof.impl.host.simulator.runs import KINDS, run_of
from ballotproof.impl.refine.soak import judged
from ballotproof.model_check.induction.validation.contracts import run_each_test
from ballotproof.model_check.induction.validation.unread_conditions import unread_functions
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiations_of

CORES = ("raft", "paxos.multi", "paxos.single_decree")
SIMULATED = {"raft": "raft", "paxos.multi": "multi-paxos", "paxos.single_decree": "paxos"}
SECONDS = 15
"""The CPU time after which a mutant counts as an endless loop."""


def proof_of(core):
    return import_module(f"ballotproof.proofs.impl.{core}").PROOFS[0]


def files_of(core):
    """The files of a core that its proof instantiates."""
    modules = (m for x in instantiations_of(proof_of(core).protocol) for m in x.originals.values())
    return sorted({str(Path(m.__file__).resolve()) for m in modules if ".impl." in m.__name__})


def place_of(code):
    return str(Path(code.co_filename).resolve()), code.co_firstlineno


def first_line(node):
    return min(x.lineno for x in (node, *node.decorator_list))


def unread_trees(core):
    """Yield each function that the prover does not read, with its file and syntax tree."""
    for module, function in unread_functions(proof_of(core).protocol):
        file, line = place_of(function.__code__)
        nodes = ast.walk(ast.parse(inspect.getsource(module)))
        for node in nodes if ".impl." in module.__name__ else ():
            if isinstance(node, ast.FunctionDef) and first_line(node) == line:
                yield function, file, node


OTHERS = {
    ast.Lt: (ast.LtE,), ast.LtE: (ast.Lt,), ast.Gt: (ast.GtE,), ast.GtE: (ast.Gt,),
    ast.Eq: (ast.NotEq,), ast.NotEq: (ast.Eq,), ast.In: (ast.NotIn,), ast.NotIn: (ast.In,),
    ast.Is: (ast.IsNot,), ast.IsNot: (ast.Is,), ast.Add: (ast.Sub,), ast.Sub: (ast.Add,),
    ast.And: (ast.Or,), ast.Or: (ast.And,), ast.Mult: (ast.Add,), ast.FloorDiv: (ast.Mod,),
}  # fmt: skip


def changes_of(node):
    """Yield the attributes of a node that a mutant may set, with their new values."""
    match node:
        case ast.Compare(_, ops):
            for i, op in enumerate(ops):
                yield from (("ops", [*ops[:i], x(), *ops[i + 1 :]]) for x in OTHERS[type(op)])
        case ast.BinOp(op=op) | ast.BoolOp(op=op) | ast.AugAssign(op=op):
            yield from (("op", x()) for x in OTHERS.get(type(op), ()))
        case ast.Constant(int(n)):
            yield from (("value", x) for x in ((not n,) if type(n) is bool else (n + 1, n - 1)))
        case ast.Name("min" | "max" as name):
            yield "id", "max" if name == "min" else "min"
        case ast.If() | ast.IfExp():
            yield from (("test", ast.Constant(x)) for x in (True, False))
        case _:
            pass


def mutants_of(function):
    """Yield the line, the changed text and the tree of each mutant of a function."""
    for i, node in enumerate(ast.walk(function)):
        for attribute, value in changes_of(node):
            tree = copy.deepcopy(function)
            changed = list(ast.walk(tree))[i]
            setattr(changed, attribute, value)
            text = f"{ast.unparse(node)} -> {ast.unparse(changed)}"
            is_branch = attribute == "test"
            yield node.lineno, f"test -> {value.value}" if is_branch else text, tree


@contextmanager
def running(function, file, tree):
    """Let the loaded function run the changed code, for a limited time."""
    module = ast.parse("class Owner: ...")  # gives super() its cell
    module.body[0].body = [tree]
    owner = compile(ast.fix_missing_locations(module), file, "exec").co_consts[0]
    original = function.__code__
    (function.__code__,) = (
        x for x in owner.co_consts if type(x) is CodeType and x.co_name == tree.name
    )
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        function.__code__ = original


def simulate(core):
    """Return the first violation in the simulator's runs of a core, or None."""
    kinds = [k for k in KINDS if k.name.startswith(SIMULATED[core])]
    for seed, kind in enumerate(kinds * max(1, 60 // len(kinds))):
        if (violation := judged(run_of(seed, kind))[1]) is not None:
            return str(violation)
    return None


def passes(core, *, costly):
    proof = proof_of(core)
    tests = [x for x in proof.contract_tests if hasattr(x, "seeds") == costly]
    signal.setitimer(signal.ITIMER_VIRTUAL, SECONDS)
    try:
        run_each_test(dataclasses.replace(proof, contract_tests=tests))
    except SpecError:
        return False
    return True


def judge(core):
    """The storms are costly, so they run only for a mutant that fails in the simulator."""
    if not passes(core, costly=False):
        return "rejected", ""
    signal.setitimer(signal.ITIMER_VIRTUAL, SECONDS)
    try:
        violation, verdict = simulate(core), "proved, but fails in the simulator"
    except Exception as error:
        violation, verdict = repr(error), "proved, but raises in the simulator"
    if violation is None:
        return "safe in the simulator", ""
    return (verdict, violation) if passes(core, costly=True) else ("rejected", "")


def time_out(*_):
    raise TimeoutError


if __name__ == "__main__":
    signal.signal(signal.SIGVTALRM, time_out)
    for core in sys.argv[1:]:
        counts = Counter()
        for function, file, node in list(unread_trees(core)):
            for line, text, tree in mutants_of(node):
                with running(function, file, tree):
                    verdict, reason = judge(core)
                counts[verdict] += 1
                if verdict != "rejected":
                    print(
                        f"{Path(file).name}:{line}: {text:.90}: {verdict} {reason:.150}", flush=True
                    )
        print(core, dict(counts), flush=True)
