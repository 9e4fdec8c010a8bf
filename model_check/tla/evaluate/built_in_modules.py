"""The table of built-in modules: the operators of each, and the modules that it extends."""

from __future__ import annotations

from .community import folds, graphs, io_modules, numbers, sequences
from .standard_modules import MODULES as STANDARD
from .standard_modules import Operator

__all__ = ["EXTENDS", "MODULES", "THEOREMS"]

THEOREMS = (
    "BagsTheorems", "FiniteSetTheorems", "FiniteSetsExtTheorems", "FoldsTheorems",
    "FunctionTheorems", "GraphTheorems", "NaturalsInduction", "SequenceTheorems",
    "SequencesExtTheorems", "WellFoundedInduction",
)  # fmt: skip
"""Modules of the proof system TLAPS, which contain nothing to evaluate."""

MODULES: dict[str, dict[str, Operator]] = {
    **STANDARD,
    "Bitwise": numbers.BITWISE,
    "BagsExt": folds.BAGS_EXT,
    "CSV": io_modules.CSV,
    "Combinatorics": numbers.COMBINATORICS,
    "DyadicRationals": numbers.DYADIC,
    "FiniteSetsExt": folds.FINITE_SETS_EXT,
    "Folds": folds.FOLDS,
    "Functions": folds.FUNCTIONS,
    "GraphViz": io_modules.GRAPH_VIZ,
    "Graphs": graphs.GRAPHS,
    "IOUtils": io_modules.IO_UTILS,
    "Json": io_modules.JSON,
    "Randomization": numbers.RANDOMIZATION,
    "Relation": graphs.RELATION,
    "SVG": io_modules.SVG,
    "SequencesExt": sequences.SEQUENCES_EXT,
    "Statistics": numbers.STATISTICS,
    "UndirectedGraphs": graphs.UNDIRECTED,
    "VectorClocks": numbers.VECTOR_CLOCKS,
    **{name: {} for name in THEOREMS},
}

EXTENDS = {
    "Integers": ("Naturals",),
    "Reals": ("Integers",),
    "Sequences": ("Naturals",),
    "Bags": ("TLC", "Naturals"),
    "Functions": ("Integers", "Folds"),
    "FiniteSetsExt": ("Integers", "FiniteSets", "Folds", "Functions"),
    "SequencesExt": ("Sequences", "FiniteSets", "FiniteSetsExt", "Functions", "Bags", "TLC"),
    "Combinatorics": ("Naturals",),
    "Relation": ("Naturals", "FiniteSets"),
    "Statistics": ("Naturals",),
    "VectorClocks": ("Naturals", "Sequences", "Functions"),
    "Graphs": ("SequencesExt", "Relation"),
    "FiniteSetTheorems": ("FiniteSets", "Sequences", "Functions"),
    "FoldsTheorems": ("Folds", "FiniteSets"),
    "FunctionTheorems": ("Functions", "Integers", "FiniteSets"),
    "GraphTheorems": ("Graphs",),
    "SequenceTheorems": ("Sequences", "Integers", "Functions"),
    "NaturalsInduction": ("Integers",),
    "WellFoundedInduction": ("Integers",),
    "SequencesExtTheorems": ("SequencesExt",),
    "FiniteSetsExtTheorems": ("FiniteSetsExt",),
}
"""The modules whose operators become visible by extending each of these."""
