"""Check recordings of running systems: client histories, and server logs (trace validation)."""
