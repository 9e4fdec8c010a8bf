"""A fuzzer of whole files: `layouts` writes them, and `plain_search` says which are unsafe."""
