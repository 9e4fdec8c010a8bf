# The tests that .ci/run leaves out: real servers under faults, Ray, killed processes, and the
# longest searches.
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
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
      - name: Install the programs that tests compare with
        run: |
          sudo apt-get update
          sudo apt-get install --yes etcd-server python3-venv rumur spin texlive-latex-extra
          sudo systemctl stop etcd
      - run: make player
      # As root, because the tests cut the network between servers with network namespaces.
      - run: sudo make test-nightly
  journeys:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        base:
          - nodes.paxos
          - nodes.raft
          - nodes.abd
          - nodes.lease
          - paxos.single_decree
          - paxos.multi
          - raft.election
          - raft.replication
    steps:
      - uses: actions/checkout@v4
      - run: make journeys BASE=${{ matrix.base }}
  arm:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install --yes git make python3-venv
      - uses: actions/checkout@v4
      - run: make test-arm
