# All that a release must pass: the tests that .ci/run leaves out, the journeys, real servers under
# faults, Ray, killed processes, and the longest searches.
name: nightly
on:
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # earlier releases write the old data
      - uses: actions/setup-python@v5
        with:
          python-version: |
            3.11
            3.15
            3.14
      - name: Install the programs that tests compare with
        run: |
          sudo apt-get update
          sudo apt-get install --yes etcd-server python3-venv rumur spin texlive-latex-extra
          sudo systemctl stop etcd
      # GitHub ends a job after six hours. If you run it again, it goes on from what has passed.
      - uses: actions/cache/restore@v4
        with:
          path: build/release
          key: release-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: release-${{ github.run_id }}-
      # As root, because the tests cut the network between servers with network namespaces.
      - run: sudo env "PATH=$PATH" make test-release
        timeout-minutes: 340  # leaves time to save it
      - if: always()
        uses: actions/cache/save@v4
        with:
          path: build/release
          key: release-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: release-logs
          path: build/release
  arm:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install --yes git make python3-venv
      - uses: actions/checkout@v4
      - run: make test-arm
