# The fuzzers that compare the engines with each other and with plain Python, on new seeds each week.
name: soak
on:
  schedule:
    - cron: "0 3 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  fuzz:
    strategy:
      fail-fast: false
      matrix:
        target: [soak, soak-text]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.13"
      - run: make ${{ matrix.target }} FROM=$((GITHUB_RUN_NUMBER * 50000)) COUNT=50000
