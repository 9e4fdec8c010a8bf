"""The digest of the formulas that the first-order backend makes of a specification."""

import hashlib
import re
import warnings

from ballotproof.model_check.backends.fol.evaluate import SymbolicEnvironment, SymbolicEvaluator
from ballotproof.model_check.backends.fol.execute import execute_symbolically
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature
from ballotproof.model_check.induction.obligations.proof_obligations import read_inlined_protocol_ir
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir import walk
from ballotproof.spec.lang import Proof
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.reflection_cache import caching_reflection

from ....agree.two_engines import loaded
from ...frontend.acceptance import TEMPORARY_FILE

FRESH = re.compile(r"(?<=\?0)\d+|(?<=test!)\d+")
"""The numbers that count through the whole process."""


def list_formulas(spec, style, name):
    """Yield what an action requires and computes, or what the invariants say; then the conditions
    of definedness, and the axioms."""
    evaluator = SymbolicEvaluator(spec, Signature(style))
    evaluator.may_skip_termination, evaluator.collecting = True, True
    before = evaluator.unconstrained_symbolic_state()
    for action in (x for x in spec.actions if x.name == name):
        written = [x for x in spec.fields if x.name in walk.fields_written(action.body)]
        for case in execute_symbolically(evaluator, action, before):
            yield from (case.guard, *case.facts)
            step = SymbolicEnvironment({}, before, case.fields)
            for x in written:
                is_same = n.Eq(n.Field(x.name, x.sort), n.NextField(x.name, x.sort))
                yield evaluator.evaluate_formula(is_same, step)
    for claim in (x for x in spec.properties if x.name.startswith(("claim", "assumed"))):
        yield evaluator.evaluate_formula(claim.value, SymbolicEnvironment({}, before))
    yield from (x for x, _ in evaluator.obligations)
    signature = evaluator.signature
    yield from (x for own in (*signature.axioms.values(), *signature.laws.values()) for x in own)


def hash_formulas(formulas):
    numbers, lines, fresh = {}, [], {}
    for term in (x for formula in formulas for x in (*postorder(formula, numbers), None)):
        parts = term and [numbers[x] for x in list_parts(term)]
        name = term and (term.function.name if term.function else term.name)
        lines.append(term and f"{term.op} {name} {term.value} {term.sort} {parts}")
    text = FRESH.sub(lambda x: str(fresh.setdefault(x[0], len(fresh))), repr(lines))
    return hashlib.sha256(TEMPORARY_FILE.sub("FILE", text).encode()).hexdigest()[:12]


def list_parts(term):
    return *term.binders, *term.args, *(x for pattern in term.patterns for x in pattern)


def postorder(term, numbers):
    if term not in numbers:
        for x in list_parts(term):
            yield from postorder(x, numbers)
        numbers[term] = len(numbers)
        yield term


def encode_text(text, action):
    """Return the refusal of an action of a module's first model, or the digest of its formulas."""
    style = EncodingOptions(tags=False, by_reads=True, by_depth=True)
    try:
        with (
            warnings.catch_warnings(action="ignore", category=SyntaxWarning),
            loaded(text) as (model, *_),
            caching_reflection(),
        ):
            proof = Proof(name="p", protocol=model.protocol, of=model.protocol)
            spec = read_inlined_protocol_ir(proof, model.protocol)
            return hash_formulas(list_formulas(spec, style, action))
    except SpecError as error:
        return error.code
    except Unsupported as refusal:
        return " ".join(TEMPORARY_FILE.sub("FILE", str(refusal)).split())
