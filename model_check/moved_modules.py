"""Keep the modules of earlier releases importable at their old paths.

An old path gives the very module of the new path, so classes and patches are shared.
"""

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

__all__ = ["MOVED", "MovedModuleFinder", "current_path"]

MOVED = {
    "backends.z3": "backends.circuit",
    "blind_spots": "checking.blind_spots",
    "bound": "checking.bound",
    "cache_keys": "runs.cache_keys",
    "check": "checking.check",
    "commands.certify": "runs.proving.certify",
    "commands.lemma_inference": "runs.proving.lemma_inference",
    "commands.options": "runs.options",
    "commands.prove_json": "runs.proving.prove_json",
    "commands.report_entries": "runs.report_entries",
    "commands.tla_import": "runs.tla_import",
    "commands.unaltered_variants": "runs.variant_checks.unaltered_variants",
    "compare": "checking.compare",
    "compare_tla": "checking.compare_tla",
    "coverage": "checking.coverage",
    "expectation": "answers.expectation",
    "explore.cgroup": "support.cgroup",
    "explore.interruption": "support.interruption",
    "explore.resources": "support.resources",
    "frontend.advice": "frontend.diagnostics.advice",
    "frontend.aliasing": "frontend.analysis.aliasing",
    "frontend.cross_step_aliases": "frontend.analysis.cross_step_aliases",
    "frontend.discover": "discovery.discover",
    "frontend.duplicates": "frontend.diagnostics.duplicates",
    "frontend.error_recovery": "frontend.diagnostics.error_recovery",
    "frontend.field_flow": "frontend.analysis.field_flow",
    "frontend.file_listing": "discovery.file_listing",
    "frontend.import_effects": "discovery.import_effects",
    "frontend.importing": "discovery.importing",
    "frontend.local_type_inference": "frontend.analysis.local_type_inference",
    "frontend.local_uses": "frontend.analysis.local_uses",
    "frontend.loop_dependence": "frontend.analysis.loop_dependence",
    "frontend.model_overrides": "discovery.model_overrides",
    "frontend.narrowing": "frontend.analysis.narrowing",
    "frontend.shared_mutation": "frontend.analysis.shared_mutation",
    "frontend.signature_inference": "frontend.analysis.signature_inference",
    "frontend.source_encoding": "discovery.source_encoding",
    "frontend.special_methods": "frontend.diagnostics.special_methods",
    "frontend.specification_files": "discovery.specification_files",
    "frontend.store_order": "frontend.analysis.store_order",
    "frontend.tie_restrictions": "frontend.analysis.tie_restrictions",
    "frontend.truthiness": "frontend.analysis.truthiness",
    "frontend.unchecked_code_warnings": "frontend.diagnostics.unchecked_code_warnings",
    "frontend.unused_code_warnings": "frontend.diagnostics.unused_code_warnings",
    "history": "observed.history",
    "history.command": "commands.linearize",
    "induction.bounded_json": "induction.bounded.bounded_json",
    "induction.cache": "induction.solving.cache",
    "induction.check_on_instance": "induction.bounded.check_on_instance",
    "induction.cores": "induction.bounded.cores",
    "induction.cti": "induction.bounded.cti",
    "induction.cti_reachability": "induction.bounded.cti_reachability",
    "induction.enabledness": "induction.obligations.enabledness",
    "induction.finite_instance": "induction.bounded.finite_instance",
    "induction.ghosts": "induction.obligations.ghosts",
    "induction.growing_sets": "ir.growing_sets",
    "induction.inherited_invariants": "induction.obligations.inherited_invariants",
    "induction.message_absence": "ir.message_absence",
    "induction.obligation_matrix": "induction.bounded.obligation_matrix",
    "induction.proof_obligations": "induction.obligations.proof_obligations",
    "induction.prover": "induction.solving.prover",
    "induction.queries": "induction.solving.queries",
    "induction.ranking": "induction.obligations.ranking",
    "induction.ranking_arguments": "induction.obligations.ranking_arguments",
    "induction.ranking_ir": "induction.obligations.ranking_ir",
    "induction.refinement": "induction.obligations.refinement",
    "induction.state_formula": "induction.bounded.state_formula",
    "induction.strategies": "induction.solving.strategies",
    "induction.time_limit": "support.time_limit",
    "induction.vacuity": "induction.bounded.vacuity",
    "induction.worker_pool": "support.worker_pool",
    "infer": "runs.proving.infer",
    "json_keys": "support.json_keys",
    "languages": "checking.languages",
    "prove": "runs.proving.prove",
    "runs.bounded_proofs": "runs.proving.bounded_proofs",
    "runs.certify": "runs.proving.certify",
    "runs.infer": "runs.proving.infer",
    "runs.lemma_inference": "runs.proving.lemma_inference",
    "runs.proof_details": "runs.proving.proof_details",
    "runs.proof_failures": "runs.proving.proof_failures",
    "runs.proof_report": "runs.proving.proof_report",
    "runs.proof_settings": "runs.proving.proof_settings",
    "runs.proofs": "runs.proving.proofs",
    "runs.prove": "runs.proving.prove",
    "runs.prove_json": "runs.proving.prove_json",
    "runs.unaltered_variant_warning": "runs.variant_checks.unaltered_variant_warning",
    "runs.unaltered_variants": "runs.variant_checks.unaltered_variants",
    "runs.variants": "runs.variant_checks.variants",
    "search_plan": "checking.search_plan",
    "space_time": "answers.space_time",
    "system_loading": "discovery.system_loading",
    "text_files": "support.text_files",
    "tla.comments": "tla.syntax.comments",
    "tla.config": "tla.model.config",
    "tla.configured_formula_levels": "tla.model.configured_formula_levels",
    "tla.constant_binding": "tla.model.constant_binding",
    "tla.dynamic_scope": "tla.tlc_compat.dynamic_scope",
    "tla.formulas": "tla.model.formulas",
    "tla.java_overrides": "tla.tlc_compat.java_overrides",
    "tla.module_lookup": "tla.model.module_lookup",
    "tla.modules": "tla.model.modules",
    "tla.names": "tla.model.names",
    "tla.native": "native.tla",
    "tla.native.automaton": "native.tla.compile.automaton",
    "tla.native.checkpoint_tables": "native.tla.search.checkpoint_tables",
    "tla.native.community_terms": "native.tla.compile.community_terms",
    "tla.native.cross_check": "native.tla.search.cross_check",
    "tla.native.cross_check_sample": "native.tla.search.cross_check_sample",
    "tla.native.evaluator_fallback": "native.tla.search.evaluator_fallback",
    "tla.native.except_clauses": "native.tla.compile.except_clauses",
    "tla.native.garbage_collector": "native.tla.search.garbage_collector",
    "tla.native.graph": "native.tla.search.graph",
    "tla.native.grouping": "native.tla.packed.grouping",
    "tla.native.kernel.words": "native.kernels.address_intrinsics",
    "tla.native.liveness": "native.tla.search.liveness",
    "tla.native.llvm_intrinsics": "native.machine.llvm_intrinsics",
    "tla.native.operators": "native.tla.compile.operators",
    "tla.native.packed": "native.tla.packed.store",
    "tla.native.packing": "native.tla.search.packing",
    "tla.native.perturbation": "native.tla.search.perturbation",
    "tla.native.probes": "native.tla.search.probes",
    "tla.native.program": "native.tla.compile.program",
    "tla.native.python_to_terms": "native.tla.compile.python_to_terms",
    "tla.native.random_steps": "native.tla.compile.random_steps",
    "tla.native.read_sets": "native.tla.packed.read_sets",
    "tla.native.search": "native.tla.search.breadth_first",
    "tla.native.set_compression": "native.tla.search.set_compression",
    "tla.native.state_keys": "native.tla.compile.state_keys",
    "tla.native.state_layout": "native.tla.packed.state_layout",
    "tla.native.stored_states": "native.tla.search.stored_states",
    "tla.native.symmetry_closure": "native.tla.search.symmetry_closure",
    "tla.native.terms": "native.tla.compile.terms",
    "tla.native.to_llvm": "native.tla.kernel_source",
    "tla.native.type_inference": "native.tla.compile.type_inference",
    "tla.native.view_order": "native.tla.search.view_order",
    "tla.native.walk_batch": "native.tla.search.walk_batch",
    "tla.native.walk_liveness": "native.tla.search.walk_liveness",
    "tla.native.walks": "native.tla.search.walks",
    "tla.operator_grouping": "tla.syntax.operator_grouping",
    "tla.ordered_search": "tla.tlc_compat.ordered_search",
    "tla.parse": "tla.syntax.parse",
    "tla.precedence": "tla.syntax.precedence",
    "tla.replacements": "tla.model.replacements",
    "tla.replay_module": "convert.replay_module",
    "tla.semantics.signatures": "tla.operator_table",
    "tla.side_effects": "tla.tlc_compat.side_effects",
    "tla.spellings": "tla.syntax.spellings",
    "tla.stale_pluscal": "tla.syntax.stale_pluscal",
    "tla.temporal": "tla.model.temporal",
    "tla.tlc_intern_order": "tla.tlc_compat.tlc_intern_order",
    "tla.traversal": "tla.syntax.traversal",
    "tla.tree_builder": "tla.syntax.tree_builder",
    "tla_model": "discovery.tla_model",
    "trace_inclusion": "checking.trace_inclusion",
    "unaltered_variant_warning": "runs.variant_checks.unaltered_variant_warning",
    "validation.proofs": "induction.validation",
}
"""The new path of each module or package, below ``model_check``. The longest match applies."""

_PREFIX = f"{__package__}."


def current_path(name: str) -> str | None:
    """Return the path of a module that has moved, or None for any other."""
    if not name.startswith(_PREFIX):
        return None
    old = path = name.removeprefix(_PREFIX)
    while old and old not in MOVED:
        old = old.rpartition(".")[0]
    return _PREFIX + MOVED[old] + path.removeprefix(old) if old else None


class MovedModuleFinder:
    """The finder and loader of old paths, for ``sys.meta_path``."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        new = current_path(name)
        if new is None:
            return None
        from importlib.util import find_spec  # noqa: PLC0415  # only for an old path

        # Deriving from importlib.abc.Loader would slow down the start of every command.
        return ModuleSpec(name, self) if find_spec(new) else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create the placeholder that :meth:`exec_module` replaces."""

    def exec_module(self, module: ModuleType) -> None:
        new = current_path(module.__name__)
        assert new is not None
        sys.modules[module.__name__] = import_module(new)
        parent, _, last = module.__name__.rpartition(".")
        sibling = sys.modules.get(f"{sys.modules[parent].__name__}.{last}")
        if sibling is not None and new.startswith(f"{sibling.__name__}."):
            # Python binds the result in the parent, where a package now has this name.
            for key in sys.modules[new].__all__:
                setattr(sibling, key, getattr(sys.modules[new], key))
            sys.modules[module.__name__] = sibling
