"""The documented address of :mod:`.answers.expectation`."""

from .answers.expectation import Outcome, format_expectation, outcome_of

__all__ = ["Outcome", "format_expectation", "outcome_of"]
