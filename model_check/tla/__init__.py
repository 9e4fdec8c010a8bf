"""TLA+ as an input language: parsing, semantic analysis and evaluation of modules."""
