"""Verdicts and counterexamples, and their presentation as text, JSON and HTML."""
