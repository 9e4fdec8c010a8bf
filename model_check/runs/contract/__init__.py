"""Check and prove the clauses of the contract of consensus that need a monitor."""
