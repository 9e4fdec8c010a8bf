"""The passes: pure transformations from IR to IR."""
