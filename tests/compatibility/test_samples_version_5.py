"""The checkpoints and the server's files of version 5 are still read. `stores.py` has the rest."""

import json

import pytest

from . import test_samples_version_2 as earlier
from .samples import copied, run

test_a_server_starts_with_the_stored_keys = earlier.test_a_server_starts_with_the_stored_keys


@pytest.fixture(autouse=True)
def _in_a_copy_of_the_samples(tmp_path):
    with copied(tmp_path, "version_5"):
        yield


@pytest.mark.parametrize(("checkpoint", "states"), [("python", 505), ("tla", 4)])
def test_a_checkpoint_resumes(checkpoint, states):
    (model,) = json.loads(run(f"resume checkpoints/{checkpoint} --json").stdout)["models"]
    assert (model["verdict"], model["states"]) == ("holds", states)
