"""The model checker and the prover. ARCHITECTURE.md describes the packages."""

import sys

from .moved_modules import FINDER

# First, or Python would load the modules of a moved package a second time under their old names.
sys.meta_path.insert(0, FINDER)
