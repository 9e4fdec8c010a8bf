Made by `python -m benchmarks first-run` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| TLA+, complete search, empty cache: Vanlightly+bookkeeper-tlaplus: LedgerChaining | 30 times in CPU time: 0.68 s, TLC 20.2 s; 375,963 states |
| TLA+, complete search, empty cache: quickwit-oss+quickwit: tla/MergePipelineShutdown | 20 times in CPU time: 0.45 s, TLC 9.0 s; 15,732 states |
| TLA+, complete search, empty cache: pingcap+tla-plus: ResolvedTS/MC | 36 times in CPU time: 1.10 s, TLC 39.6 s; 481,533 states |
| TLA+, complete search, empty cache: Vanlightly+kafka-tlaplus: tlaplus/kafka_transactions, 3 TxnLogPartitions, 3 Brokers, 2 Clients, 2 TransactionIds | 19 times in CPU time: 0.71 s, TLC 13.4 s; 9,025 states |
| TLA+, complete search, empty cache: Alexander-N+tla-specs: asyncio-lock/step3, 6 Tasks | 55 times in CPU time: 0.56 s, TLC 30.9 s; 111,868 states |
| TLA+, complete search, empty cache: Vanlightly+kafka-tlaplus: tlaplus/kafka_transactions | 12 times in CPU time: 1.12 s, TLC 13.6 s; 10,897 states |
| TLA+, complete search, empty cache: beside TLC, median of 6 | 25 times in CPU time; worst 12 |

Made by `python -m benchmarks first-run-bounded` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| TLA+, depth bound, empty cache: Vanlightly+kafka-tlaplus: v3.5/kafka_replication_v3_5, depth 10 (tuned on a relative) | 12 times in CPU time: 1.58 s, TLC 19.6 s; 30,907 states |
| TLA+, depth bound, empty cache: pingcap+tla-plus: DistributedTransaction/Test2, depth 13 (tuned on a relative) | 43 times in CPU time: 0.70 s, TLC 30.0 s; 70,059 states |
| TLA+, depth bound, empty cache: pingcap+tla-plus: ConcurrentPercolator/Test1, depth 14 (tuned on a relative) | 56 times in CPU time: 0.63 s, TLC 35.3 s; 235,751 states |
| TLA+, depth bound, empty cache: Vanlightly+vsr-tlaplus: 03-state-transfer/VR_STATE_TRANSFER, depth 9 (tuned on a relative) | 30 times in CPU time: 0.76 s, TLC 22.6 s; 36,564 states |
| TLA+, depth bound, empty cache: Vanlightly+kafka-tlaplus: kip_996/kraft_kip_996, depth 2 | 24 times in CPU time: 2.93 s, TLC 69.0 s; 916 states |
| TLA+, depth bound, empty cache: afonsonf+ceph-consensus-spec: src/ceph, depth 21 | 10 times in CPU time: 1.86 s, TLC 18.8 s; 73,550 states |
| TLA+, depth bound, empty cache: tlaplus+azure-cosmos-tla: simple-model/MCCosmosDBWithAllReads, depth 4 | 42 times in CPU time: 0.56 s, TLC 23.3 s; 70,940 states |
| TLA+, depth bound, empty cache: Cjen1+consensus-tlaplus: LogPaxos/MC, depth 18 | 38 times in CPU time: 0.90 s, TLC 34.3 s; 109,607 states |
| TLA+, depth bound, empty cache: Vanlightly+table-formats-tlaplus: basic_cow/delta_lake, depth 10 | 47 times in CPU time: 0.43 s, TLC 20.0 s; 73,886 states |
| TLA+, depth bound, empty cache: beside TLC, median of 9 | 38 times in CPU time; worst 10 |
| TLA+, depth bound, empty cache: beside TLC, median of 5 not used for tuning | 38 times in CPU time; worst 10 |

Made by `python -m benchmarks first-run-long --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| TLA+, larger depth bound, empty cache: pingcap+tla-plus: DistributedTransaction/Test2, depth 19 (tuned on a relative) | 108 times in CPU time: 2.30 s, TLC 249.1 s; 897,912 states |
| TLA+, larger depth bound, empty cache: pingcap+tla-plus: ConcurrentPercolator/Test1, depth 29 (tuned on a relative) | 60 times in CPU time: 2.60 s, TLC 156.9 s; 1,901,299 states |
| TLA+, larger depth bound, empty cache: Cjen1+consensus-tlaplus: LogPaxos/MC, depth 23 | 66 times in CPU time: 5.30 s, TLC 349.9 s; 929,262 states |
| TLA+, larger depth bound, empty cache: beside TLC, median of 3 | 66 times in CPU time; worst 60 |

Made by `python -m benchmarks first-run-python` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| Python, complete search, empty cache: Paxos, 4 ballots (tuned) (Spin without its compilation) | 4.0 times in CPU time: 3.04 s, Spin 12.1 s; 8,220,065 states |
| Python, complete search, empty cache: Paxos, 4 ballots (tuned) (Spin with its compilation) | 4.6 times in CPU time: 3.04 s, Spin 14.0 s; 8,220,065 states |
| Python, complete search, empty cache: two-phase commit, 8 managers (tuned) (Spin without its compilation) | 2.6 times in CPU time: 1.15 s, Spin 3.0 s; 1,745,408 states |
| Python, complete search, empty cache: two-phase commit, 8 managers (tuned) (Spin with its compilation) | 3.7 times in CPU time: 1.29 s, Spin 4.7 s; 1,745,408 states |
| Python, complete search, empty cache: Raft, 3 servers, 2 terms (tuned) (Spin without its compilation) | 0.9 times in CPU time: 2.86 s, Spin 2.7 s; 749,785 states |
| Python, complete search, empty cache: Raft, 3 servers, 2 terms (tuned) (Spin with its compilation) | 2.0 times in CPU time: 2.68 s, Spin 5.3 s; 749,785 states |
| Python, complete search, empty cache: beside Spin without its compilation, median of the first 3 | 2.6 times in CPU time |
| Python, complete search, empty cache: beside Spin with its compilation, median of the first 3 | 3.7 times in CPU time |
| Python, complete search, empty cache: two-phase commit, 9 managers (tuned) (Spin without its compilation) | 4.9 times in CPU time: 4.78 s, Spin 23.5 s; 10,340,352 states |
| Python, complete search, empty cache: two-phase commit, 9 managers (tuned) (Spin with its compilation) | 5.2 times in CPU time: 4.78 s, Spin 24.9 s; 10,340,352 states |
| Python, complete search, empty cache: two-phase commit, 7 managers (tuned) | 21.7 times in CPU time: 0.61 s, TLC 13.2 s; 296,448 states |
| Python, complete search, empty cache: Raft, 2 servers, 3 terms (tuned) | 6.8 times in CPU time: 0.98 s, TLC 6.6 s; 8,407 states |
| Python, complete search, empty cache: Paxos, 3 ballots (tuned) | 48.4 times in CPU time: 0.84 s, TLC 40.7 s; 185,369 states |

Made by `python -m benchmarks twins` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos (tuned) | 70 %: 6.24 s, twin 4.4 s; 8,220,065 states |
| pull_raft (tuned on a relative) | 102 %: 2.13 s, twin 2.2 s; 2,155,474 states |
| two_phase (tuned on a relative) | 83 %: 5.30 s, twin 4.4 s; 10,340,352 states |

Made by `python -m benchmarks long-threads` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| TLA+, Paxos, depth 23 (tuned) | 1.71 times: 23.7 s, two threads 13.8 s; 6,398,327 states |
| Python, two-phase commit, 10 managers (tuned) | 1.61 times: 30.7 s, two threads 19.1 s; 61,515,776 states |
| Python, Paxos, 4 ballots, 3 values (tuned) | 1.42 times: 9.5 s, two threads 6.7 s; 17,436,705 states |

Made by `python -m benchmarks empty-cache` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| PaxosSmall.cfg (tuned), CPU time with an empty cache | -0.04 s (-0.07-0.07) more than 0.38 s |
| Paxos.cfg (tuned), CPU time with an empty cache | 0.06 s (-0.00-0.11) more than 0.71 s |
| paxos.py (tuned), CPU time with an empty cache | 1.49 s (1.43-3.05) more than 3.63 s |
| pull_raft.py (tuned on a relative), CPU time with an empty cache | 0.92 s (0.70-0.96) more than 1.20 s |
| two_phase.py (tuned on a relative), CPU time with an empty cache | -0.10 s (-0.98-1.83) more than 6.09 s |

Made by `python -m benchmarks stopping --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| `check`, Python: the longest of 4 delays after `--time` | 0.56 s, at 1.2 s |
| `check`, Python: the longest of 4 delays after Ctrl-C | 0.47 s, at 1.2 s |
| `check`, TLA+: the longest of 4 delays after `--time` | 0.30 s, at 3.9 s |
| `check`, TLA+: the longest of 4 delays after Ctrl-C | 0.05 s, at 1.2 s |
| `check`, node code: the longest of 4 delays after `--time` | 0.66 s, at 0.4 s |
| `check`, node code: the longest of 4 delays after Ctrl-C | 0.18 s, at 3.9 s |
| `bound`: the longest of 4 delays after `--time` | 0.67 s, at 3.9 s |
| `bound`: the longest of 4 delays after Ctrl-C | 0.51 s, at 12.0 s |
| `sweep`: the longest of 4 delays after `--time` | 0.68 s, at 0.4 s |
| `sweep`: the longest of 4 delays after Ctrl-C | 0.37 s, at 12.0 s |
| `prove`: the longest of 4 delays after `--time` | 0.89 s, at 12.0 s |
| `prove`: the longest of 4 delays after Ctrl-C | 0.17 s, at 12.0 s |

Made by `python -m benchmarks real-trace --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| etcd-io+raft: tla/Traceetcdraft (tuned) | 14 times in CPU time: 3.28 s, TLC 45 s; 1,031 states, for the first 1000 events |

Made by `python -m benchmarks real-memory --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Vanlightly+kafka-tlaplus: v3.5/kafka_replication_v3_5 (tuned on a relative) | 128 bytes a state: 244 MiB for 2,000,000 states |
| pingcap+tla-plus: DistributedTransaction/Test2 (tuned on a relative) | 86 bytes a state: 164 MiB for 2,000,000 states |
| pingcap+tla-plus: ConcurrentPercolator/Test1 (tuned on a relative) | 208 bytes a state: 378 MiB for 1,905,970 states |
| peak memory, median of 3 | 128 bytes a state; worst 208 |

Made by `python -m benchmarks validation --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.00GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| validation in `check commit.two_phase/3-resource-managers` | 0.06 s of 0.69 s, 8.2 % |
| validation in `check paxos.single_decree/3-acceptors-2-ballots` | 0.06 s of 0.97 s, 6.7 % |
| validation in `check paxos.single_decree/3-acceptors-2-ballots --size Ballot=4 --no-symmetry` | 0.21 s of 7.71 s, 2.7 % |
| validation in `check raft.replication/2-servers-2-terms-log-1` | 0.13 s of 2.65 s, 4.8 % |
| validation in `check raft.snapshots/in-parts-3-servers-1-term-log-1` | 0.13 s of 2.15 s, 6.2 % |
| validation in `check raft.replication/2-servers-2-terms-log-1 --size Server=3 --max-states 20000000` | 1.19 s of 34.91 s, 3.4 % |
| validation in `check paxos.duel/one-proposer-in-the-end` | 0.10 s of 1.32 s, 7.9 % |
| validation in `check benchmarks/peers/TwoPhase.tla` | 0.09 s of 1.14 s, 7.6 % |
| validation in `check benchmarks/peers/Paxos.tla` | 0.10 s of 2.85 s, 3.6 % |
| validation in `check benchmarks/peers/Raft.tla` | 0.15 s of 2.15 s, 6.8 % |
| validation in `simulate raft.replication/2-servers-2-terms-log-1 --size Server=3 --walks 20000 --seed 1` | 0.23 s of 3.89 s, 5.9 % |
| validation in `bound paxos.single_decree/3-acceptors-2-ballots --depth 8` | 0.12 s of 1.51 s, 7.9 % |
| validation in `prove paxos.single_decree --no-cache --jobs 1` | 0.16 s of 2.21 s, 7.2 % |
| validation in `prove paxos.multi --no-cache --jobs 1` | 0.31 s of 3.27 s, 9.3 % |
| validation in `prove raft.replication --no-cache --jobs 1` | 0.53 s of 17.55 s, 3.0 % |

Made by `python -m benchmarks prove-paxos --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| single-decree Paxos for every size, by Z3 and cvc5, with the report, CPU | 0.9 s |
| paxos.single_decree, mypyvy (paxos_epr), CPU (36 obligations of its own relational model) | 0.6 s, ours by Z3 0.9 times (0.9-0.9) that |

Made by `python -m benchmarks prove-family --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| consensus for every size, by Z3, CPU | 0.2 s |
| voting for every size, by Z3, CPU | 0.9 s |
| commit.transaction_commit for every size, by Z3, CPU | 0.3 s |
| commit.two_phase for every size, by Z3, CPU | 0.4 s |
| paxos.flexible for every size, by Z3, CPU | 0.6 s |
| paxos.flexible, mypyvy (flexible_paxos_epr), CPU (36 obligations of its own relational model) | 0.6 s, ours by Z3 1.0 times (1.0-1.0) that |
| paxos.multi for every size, by Z3, CPU | 0.9 s |
| paxos.multi, mypyvy (multi_paxos_epr), CPU (56 obligations of its own relational model) | 0.6 s, ours by Z3 1.4 times (1.4-1.4) that |
| paxos.fast for every size, by Z3, CPU | 2.0 s |
| paxos.fast, mypyvy (fast_paxos_epr), CPU (120 obligations of its own relational model) | 1.8 s, ours by Z3 1.1 times (1.1-1.1) that |
| sharding.handover for every size, by Z3, CPU | 1.1 s |
| commit.paxos_commit for every size, by Z3, CPU | 0.9 s |
| paxos.cas for every size, by Z3, CPU | 0.4 s |
| paxos.disk for every size, by Z3, CPU | 1.2 s |
| paxos.egalitarian for every size, by Z3, CPU | 9.0 s |
| paxos.vertical for every size, by Z3, CPU | 0.5 s |
| primary.viewstamped for every size, by Z3, CPU | 2.1 s |
| primary.zab for every size, by Z3, CPU | 1.6 s |
| raft.logless for every size, by Z3, CPU | 1.7 s |
| sharding.sharded_store for every size, by Z3, CPU | 0.3 s |

Made by `python -m benchmarks prove-raft --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| raft.replication for every size, by Z3, CPU | 7.0 s |
| the same after one action was edited, CPU (handle_append_entries gets a guard; 38 of 759 obligations solved again) | 2.1 s |
| raft.replication, mypyvy (raft_epr), CPU (368 obligations of its own relational model) | 5.1 s, ours by Z3 1.4 times (1.4-1.4) that |

Made by `python -m benchmarks second-opinions --repeats 1` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| paxos.single_decree, 53 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 53, 0.00 % |
| paxos.single_decree, obligations that cvc5 closes too | 100.0 % (53 of 53) |
| consensus, 6 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 6, 0.00 % |
| consensus, obligations that cvc5 closes too | 100.0 % (6 of 6) |
| voting, 20 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 20, 0.00 % |
| voting, obligations that cvc5 closes too | 95.0 % (19 of 20) |
| commit.transaction_commit, 14 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 14, 0.00 % |
| commit.transaction_commit, obligations that cvc5 closes too | 100.0 % (14 of 14) |
| commit.two_phase, 42 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 42, 0.00 % |
| commit.two_phase, obligations that cvc5 closes too | 100.0 % (42 of 42) |
| paxos.flexible, 53 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 53, 0.00 % |
| paxos.flexible, obligations that cvc5 closes too | 100.0 % (53 of 53) |
| paxos.multi, 89 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 88, 0.11 % |
| paxos.multi, obligations that cvc5 closes too | 96.6 % (86 of 89) |
| paxos.fast, 112 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 110, 0.80 % |
| paxos.fast, obligations that cvc5 closes too | 96.4 % (108 of 112) |
| raft.election, 63 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 63, 0.00 % |
| raft.election, obligations that cvc5 closes too | 100.0 % (63 of 63) |
| raft.replication, 407 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 403, 0.22 % |
| raft.replication, obligations that cvc5 closes too | 98.5 % (401 of 407) |
| raft.history, 444 obligations that need a solver, with 10 other seeds: proved with each, answers unknown | 440, 0.25 % |
| raft.history, obligations that cvc5 closes too | 98.6 % (438 of 444) |

Made by `python -m benchmarks certificates --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos.single_decree, all obligations certified: CPU time to produce and to check, relative to `prove` (64 kB) | 0.50 times and 0.07 times |
| raft.replication, all obligations certified: CPU time to produce and to check, relative to `prove` (1,303 kB) | 1.14 times and 0.06 times |
| raft.election, all obligations certified: CPU time to produce and to check, relative to `prove` (113 kB) | 0.40 times and 0.08 times |
| raft.history, all obligations certified: CPU time to produce and to check, relative to `prove` (1,417 kB) | 1.24 times and 0.06 times |
| consensus, all obligations certified: CPU time to produce and to check, relative to `prove` (3 kB) | 0.25 times and 0.18 times |
| voting, all obligations certified: CPU time to produce and to check, relative to `prove` (56 kB) | 0.21 times and 0.04 times |
| commit.transaction_commit, all obligations certified: CPU time to produce and to check, relative to `prove` (10 kB) | 0.22 times and 0.13 times |
| commit.two_phase, all obligations certified: CPU time to produce and to check, relative to `prove` (31 kB) | 0.49 times and 0.12 times |
| paxos.flexible, all obligations certified: CPU time to produce and to check, relative to `prove` (65 kB) | 0.70 times and 0.07 times |
| paxos.multi, all obligations certified: CPU time to produce and to check, relative to `prove` (122 kB) | 0.86 times and 0.06 times |
| paxos.fast, all obligations certified: CPU time to produce and to check, relative to `prove` (277 kB) | 1.20 times and 0.05 times |
| sharding.handover, all obligations certified: CPU time to produce and to check, relative to `prove` (212 kB) | 0.74 times and 0.09 times |
| commit.paxos_commit, all obligations certified: CPU time to produce and to check, relative to `prove` (103 kB) | 0.79 times and 0.06 times |
| paxos.cas, all obligations certified: CPU time to produce and to check, relative to `prove` (48 kB) | 0.36 times and 0.08 times |
| paxos.disk, all obligations certified: CPU time to produce and to check, relative to `prove` (161 kB) | 0.71 times and 0.07 times |
| paxos.egalitarian, all obligations certified: CPU time to produce and to check, relative to `prove` (454 kB) | 0.51 times and 0.02 times |
| paxos.vertical, all obligations certified: CPU time to produce and to check, relative to `prove` (51 kB) | 0.47 times and 0.07 times |
| primary.viewstamped, all obligations certified: CPU time to produce and to check, relative to `prove` (204 kB) | 0.55 times and 0.03 times |
| primary.zab, all obligations certified: CPU time to produce and to check, relative to `prove` (190 kB) | 1.33 times and 0.04 times |
| raft.logless, all obligations certified: CPU time to produce and to check, relative to `prove` (105 kB) | 0.26 times and 0.03 times |
| sharding.sharded_store, all obligations certified: CPU time to produce and to check, relative to `prove` (36 kB) | 0.51 times and 0.12 times |

Made by `python -m benchmarks inference --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| protocols of DuoAI's suite, from their safety properties (60 s each; not proved: vertical_paxos) | 26 of 27 proved; CPU median 1.1 s, longest 27.0 s |
| shipped protocols without their lemmas (120 s each) | 6 of 6 proved; CPU median 4.8 s, longest 28.8 s |
| safe variants of Raft and Paxos, from their base's proof (60 s each; 11 lose a lemma) | 20 of 20 proved; CPU median 6.2 s, longest 15.7 s |
| small protocols with counts, extrema, loops, constants or TLA+ (60 s each) | 8 of 8 proved; CPU median 0.9 s, longest 1.4 s |
| safety bugs of `broken` (5 s each) | 86 of 86 refuted, none proved; CPU median 1.1 s, longest 4.9 s |

Made by `python -m benchmarks duoai --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| lock_server_async, `prove --auto` and DuoAI, CPU | 1.3 s and 15.0 s |
| sharded_key_value_store, `prove --auto` and DuoAI, CPU | 1.1 s and 14.0 s |
| two_phase_commit, `prove --auto` and DuoAI, CPU | 1.0 s and 3.3 s |

Made by `python -m benchmarks bounded` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| Paxos, 3 acceptors, 3 ballots, 2 values, no violation within 20 steps, by Z3, CPU | 10.0 s (9.9-10.2) |
| Paxos whose phase 2 ignores votes, its violation of 12 steps, by Z3, CPU | 0.5 s (0.5-0.5) |

Made by `python -m benchmarks ci --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.7:

| what | measured |
| --- | --- |
| ci again, on 50 unchanged models of 10 variants of Raft | 0.8 s; CPU 0.8 s |

Made by `python -m benchmarks compare --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.7:

| what | measured |
| --- | --- |
| compare of Raft and a variant of one line: 7 instances and the proof | 7.5 s; CPU 14.3 s |
| the same after another edit of that line | 5.7 s; CPU 10.9 s |

Made by `python -m benchmarks histories` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| the slowest of 100 histories of a register, 170 operations of 5 clients, CPU | 0.014 s (0.009-0.019) |

Made by `python -m benchmarks porcupine --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| the slowest of 108 public histories | ours 0.07 s, Porcupine 0.43 s |
| 300 random histories of a key-value store, all with the same verdict | ours 0.4 s, Porcupine 0.1 s |
| 1,000,000 operations of 50 clients on 100 keys, 5 different values | ours 15 s (15 s CPU, 0.5 GiB), Porcupine 4 s after reading (Ok) |
| 1,000,000 operations of 50 clients on 1000 keys, 1,000,000 different values | ours 16 s (16 s CPU, 0.8 GiB), Porcupine 2 s after reading (Ok) |

Made by `python -m benchmarks simulator` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| simulator, all 15 kinds of runs, events per CPU second | 168 k (167-168) |

Made by `python -m benchmarks playground` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| the landing page, before the first edit | 72 kB |
| all downloads until the first edit is checked | 6.71 MB |
| from pressing Check to the double-vote counterexample, with nothing loaded | 4.53 s (4.33-5.10) |
| from pressing Check to the double-vote counterexample, after another edit | 0.25 s (0.19-0.30) |
