#!/bin/sh
# Runs the example `lease` and both native engines on Linux arm64 under QEMU: `make test-arm`.
# Needs Debian 12 for x86-64. It installs nothing on the machine, and keeps its files in build/arm.
set -eu
project=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$project/build/arm" && cd "$project/build/arm"

unpack() {  # ARCHITECTURE FOLDER PACKAGE...
    apt=$PWD/apt-$1 folder=$2
    options="-qq -o APT::Architecture=$1 -o APT::Architectures::=$1 -o APT::Sandbox::User=root
        -o Dir::Cache=$apt/cache -o Dir::State::Lists=$apt/lists -o Dir::State::status=$apt/status"
    shift 2
    mkdir -p "$apt/lists/partial" "$apt/cache/archives/partial" "$folder" && touch "$apt/status"
    # shellcheck disable=SC2086  # the options are several words
    apt-get $options update && apt-get $options install --download-only --no-install-recommends "$@"
    for deb in "$apt"/cache/archives/*.deb; do dpkg-deb -x "$deb" "$folder"; done
}

if [ ! -f unpacked ]; then
    unpack arm64 root python3 libstdc++6
    unpack amd64 qemu qemu-user-static
    touch unpacked
fi
cat > python <<END
#!/bin/sh
export PYTHONHOME='$PWD/root/usr' PYTHONPATH='$PWD/site:$project/src' BALLOTPROOF_CACHE='$PWD/cache'
exec '$PWD/qemu/usr/bin/qemu-aarch64-static' -L '$PWD/root' -0 '$PWD/python' '$PWD/root/usr/bin/python3.11' "\$@"
END
chmod +x python

# The requirements whose markers hold on ARM. Each must have a wheel for glibc 2.34.
"$project/.venv/bin/python" - "$project/pyproject.toml" > requirements.txt <<'END'
import sys, tomllib
from packaging.requirements import Requirement
with open(sys.argv[1], "rb") as file:
    project = tomllib.load(file)["project"]
for x in map(Requirement, project["dependencies"] + project["optional-dependencies"]["tla"]):
    if x.marker is None or x.marker.evaluate({"platform_machine": "aarch64"}):
        print(f"{x.name}{x.specifier}")
END
rm -rf site cache work root/proc && mkdir work
"$project/.venv/bin/python" -m pip install --quiet --disable-pip-version-check --target site \
    --only-binary :all: --python-version 3.11 --platform manylinux2014_aarch64 \
    --platform manylinux_2_28_aarch64 --platform manylinux_2_34_aarch64 --requirement requirements.txt
cd work

expect() {  # EXIT_CODE TEXT ARGUMENT...
    code=$1 text=$2 found=0
    shift 2
    ../python -m ballotproof "$@" > output 2>&1 || found=$?
    if [ "$found" != "$code" ] || ! grep -qF "$text" output; then
        cat output
        echo "FAILED with exit code $found: ballotproof $*"
        exit 1
    fi
    echo "passed: ballotproof $*"
}

check_both_engines() {
    expect 12 "one_holder" check lease.py --engine native
    expect 0 "296,448" check "$project/benchmarks/peers/TwoPhase.tla" --engine native --threads "$1"
}

expect 0 "lease.py" example lease --save
expect 12 "one_holder" check lease.py
expect 0 "proved" prove examples.seat_proved
check_both_engines 2

echo "As a guest on an Apple M4, which lists sve2 without sve:"
mkdir ../root/proc
cat > ../root/proc/cpuinfo <<END
Features : fp asimd aes pmull sha1 sha2 crc32 atomics sha3 sha512 sve2
CPU implementer : 0x61
CPU part : 0x000
END
export QEMU_CPU=max,sve=off
check_both_engines 1
