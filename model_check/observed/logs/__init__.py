"""Trace validation: check the logs of a running system against its specification."""
