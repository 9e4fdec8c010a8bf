"""The intermediate representation (IR): nodes, sorts, traversal, verifier and printer."""
