"""The TLA+ evaluator: values, operators, and a compiler from expressions and actions to Python."""
