"""The shipped hosts: a proof of their decisions, and the tests that they follow the models."""
