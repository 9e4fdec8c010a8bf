#!/bin/sh
# find_python.sh WANTED FOLDER: print an interpreter. WANTED is one, or a version such as 3.14, which
# is looked for on PATH, and else installed from conda-forge below FOLDER.
set -eu
made="$PWD/$2/python$1"
for candidate in "$1" "/usr/bin/python$1" "python$1" "$made/bin/python"; do
    if "$candidate" -c 'import ensurepip, sys; print(sys.executable)' 2>/dev/null; then exit; fi
done
if ! command -v micromamba >/dev/null; then
    echo "Python $1 is not on PATH. Install it or micromamba, or pass WHEEL_PYTHONS=/path/to/python." >&2
    exit 1
fi
micromamba create --quiet --yes --prefix "$made" --channel conda-forge "python=$1" >&2
echo "$made/bin/python"
