"""The checkpoints and server's files of versions 5 and 6 are read. `stores.py` has the rest."""

import json

import pytest

from . import test_samples_version_2 as earlier
from .samples import copied, run

test_a_server_starts_with_the_stored_keys = earlier.test_a_server_starts_with_the_stored_keys


@pytest.fixture(autouse=True, params=["version_5", "version_6"])
def _in_a_copy_of_the_samples(tmp_path, request):
    with copied(tmp_path, request.param):
        yield


@pytest.mark.parametrize(("checkpoint", "states"), [("python", 505), ("tla", 4)])
def test_a_checkpoint_resumes(checkpoint, states):
    (model,) = json.loads(run(f"resume checkpoints/{checkpoint} --json").stdout)["models"]
    assert (model["verdict"], model["states"]) == ("holds", states)
