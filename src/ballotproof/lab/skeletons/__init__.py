"""The files that ``ballotproof new --lab`` copies."""
