"""Read the JSON answer for the file that `new --node` writes."""
import json
import subprocess
import sys

command = [sys.executable, "-m", "ballotproof", "check", "starter.py", "--json", *sys.argv[1:]]
(model,) = json.loads(subprocess.run(command, capture_output=True).stdout)["models"]
print(model["verdict"], model["depth"] + 0, model["complete"])
for action in model["actions"]:
    print(action["name"], action["transitions"], action["enabled_in"])
