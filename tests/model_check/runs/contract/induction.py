"""The induction of a clause, without the finished proof that its definedness would need."""

from ballotproof.model_check.induction.obligations.proof_obligations import ObligationKind
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.induction.vacuity_witnesses import find_non_vacuity_witnesses
from ballotproof.model_check.runs.proving.clause_proofs import state_clause
from ballotproof.model_check.runs.proving.prove import cross_check_encodings_with_python


def is_inductive(proof, clause):
    for conditions in state_clause(proof, clause, {}):
        prover = Prover(conditions, ProverSettings(thorough=False))
        steps = [x for x in conditions.obligations if x.part is not ObligationKind.DEFINED]
        results = []
        while steps and (result := prover.prove_obligation(steps[0])).status.holds:
            results.append(result)
            del steps[0]
        if not steps:
            witnesses = find_non_vacuity_witnesses(conditions)
            assert not witnesses.broken
            cross_check_encodings_with_python(prover, results, witnesses)
            return True
    return False
