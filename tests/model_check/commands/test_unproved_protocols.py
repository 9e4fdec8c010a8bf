"""The proof of one protocol does not pass for that of another in the same file."""

import pytest

from .test_nothing_dropped import COUNTERS, ONLY_GOOD, STRAY_INVARIANT, run, write

BAD = COUNTERS.removeprefix(ONLY_GOOD)
PROVED = f"""{ONLY_GOOD}
instances = [Model(name="m", protocol=Good, integers=(0, 2))]
PROOFS = [Proof(name="p", protocol=Good, of=Good, instances=instances)]
"""
SECOND_PROOF = 'PROOFS += [Proof(name="q", protocol=Good, of=Good, instances=instances)]'


def write_importer(folder, text):
    return write(folder, f"from {write(folder, PROVED, '_base').stem} import *\n{text}")


@pytest.mark.parametrize(
    ("suffix", "flags", "code"),
    [("", [], 12), ("", ["--auto"], 12), ("::Bad", [], 12), ("::Good", [], 0), ("/p", [], 0),
     ("", ["--bounded"], 64)],
)  # fmt: skip
def test_imported_proofs_do_not_stand_for_a_variant(tmp_path, suffix, flags, code):
    result = run("prove", f"{write_importer(tmp_path, BAD)}{suffix}", *flags)
    assert result.exit_code == code, result.output


def test_a_file_without_protocols_keeps_imported_proofs(tmp_path):
    assert "/p of Good: proved" in run("prove", write_importer(tmp_path, ""), "--details").output


def test_extended_proofs_are_kept(tmp_path):
    said = run("prove", write_importer(tmp_path, BAD + SECOND_PROOF), "--details").output
    assert "/q of Good: proved" in said
    assert "no proof covers Bad" in said


@pytest.mark.parametrize(("suffix", "warns"), [("", True), ("::Good", False)])
def test_a_protocol_without_a_proof_is_named(tmp_path, suffix, warns):
    result = run("prove", f"{write(tmp_path, PROVED + BAD)}{suffix}")
    assert (result.exit_code, "no proof covers Bad" in result.output) == (15 * warns, warns)


def test_the_table_says_why_a_proof_fails(tmp_path):
    result = run("prove", write(tmp_path, PROVED + STRAY_INVARIANT + SECOND_PROOF), "--details")
    assert (result.exit_code, result.output.count("a gap remains")) == (15, 2)


@pytest.mark.critical
def test_the_refinement_of_a_base_does_not_cover_a_variant_with_other_steps(tmp_path):
    variants = """
class Fine(Good):
    @refines(Good)
    def good(self) -> Good:
        return Good(x=self.x)

class Bad(Fine):
    @action
    def up(self) -> None:
        self.x = -1

def small(of):
    return [Model(name="m", protocol=of, integers=(-1, 2), properties=["small"])]

PROOFS += [Proof(name="f", protocol=Fine, of=Fine, instances=small(Fine), refinements=["good"])]
PROOFS += [Proof(name="b", protocol=Bad, of=Bad, instances=small(Bad))]
"""
    result = run("prove", write(tmp_path, PROVED + variants))
    assert (result.exit_code, "no proof covers good" in result.output) == (15, True), result.output


@pytest.mark.critical
def test_a_variant_that_only_a_collection_holds_is_owed(tmp_path):
    for i, kept in enumerate(["[Bad]", "(Bad,)", "{Bad}", "{'bad': Bad}"]):
        text = f"{PROVED}{BAD}\nMODELS = instances\nKEPT = {kept}\ndel Bad\n"
        result = run("check", write(tmp_path, text, str(i)))
        assert (result.exit_code, "no model checks Bad" in result.output) == (15, True), kept
