"""The names of the stages to which other stages and the reports refer."""

STAGES = SAMPLING, RECOVERY, WRITTEN, LARGER, PROGRESS, CONTRACT = (
    "sampling", "recovery", "written models", "larger searches", "progress", "contract",
)  # fmt: skip
"""The stages of ``check`` that reports name; the last only for a protocol with a contract."""

PROOF = "proof"
GIVEN, AGAIN = "trying the given lemmas", "trying the given lemmas again"
MAJORITIES = "trying the base's lemmas for majorities"
THEOREM, ARGUMENT = "applying the theorem of logs", "choosing an argument"
