"""The backends, which translate the IR to Python code, Boolean circuits and first-order logic."""
