# Install as a user would, then run the commands and a selection of tests.
# These jobs have not run yet: docs/reference/limits.md.
name: platforms
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  install:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - name: Clone without symbolic links, as Git does on Windows
        run: git config --global core.symlinks false
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.13"
      - run: python -m pip install --constraint constraints.txt '.[cluster,tla]' hypothesis pytest pytest-xdist
      - name: Run the installed program
        working-directory: ${{ runner.temp }}
        run: |
          ballotproof check paxos.single_decree
          ballotproof check paxos.single_decree --engine native --threads 2
          ballotproof check "$GITHUB_WORKSPACE/tests/data/version_2/specifications/Tank.tla" --engine native
          ballotproof prove paxos.single_decree --solver z3
      - run: python -m pytest --quiet tests/compatibility tests/front_door/test_check.py
