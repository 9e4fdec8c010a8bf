# Each Python that pyproject.toml allows with the newest packages; the oldest with the lowest ones.
# Packages of that age have no wheels for the newest Python.
name: versions
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "0 4 * * 1"  # new releases break what nobody has changed
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        python: ["3.11", "3.12", "3.13", "3.14", "3.15"]
        packages: [newest]
        include:
          - python: "3.11"
            packages: lowest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: ${{ matrix.python }}
      - run: make test-${{ matrix.packages }} PYTHON=python
