"""The stages of the plans. Each is a function from a subject and a turn to an outcome."""
