Made by `python -m benchmarks tla --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos.tla, 3,921 states, from the command to the verdict | 0.17 s |
| TwoPhase, 296,448 states | 41 times in wall time, 52 in CPU time: 0.21 s, TLC 8.6 s |
| Paxos, 185,369 states | 50 times in wall time, 59 in CPU time: 0.55 s, TLC 27.4 s |
| Raft, 140,495 states | 65 times in wall time, 73 in CPU time: 0.47 s, TLC 30.7 s |
| TLA+ modules beside TLC, one worker each, median of 3 | 50 times in wall time, 59 in CPU time |

Made by `python -m benchmarks real-simulation --repeats 1` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| pingcap+tla-plus/CollapseRollbacks/Test2 | 205 times in CPU time: 1,194,662 steps a second, TLC 5,839 |
| pingcap+tla-plus/Percolator/Test2 | 119 times in CPU time: 1,720,004 steps a second, TLC 14,435 |
| Cjen1+consensus-tlaplus/Paxos/MC | 55 times in CPU time: 1,598,801 steps a second, TLC 29,132 |
| Vanlightly+table-formats-tlaplus/hudi/v5_spec/basic_cow/hudi | 271 times in CPU time: 511,223 steps a second, TLC 1,886 |
| pingcap+tla-plus/DistributedTransaction/Test5 | 547 times in CPU time: 286,800 steps a second, TLC 525 |
| simulation of real models beside TLC, median of 5 | 205 times in CPU time; worst 55 |

Made by `python -m benchmarks ten-short` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos.single_decree/3-acceptors-2-ballots --size=Ballot=3, 185,369 states | 34 times in wall time, 48 in CPU time: 0.59 s, TLC 20.0 s |
| paxos.single_decree/3-acceptors-2-ballots --size=Ballot=3 --size=Value=3, 362,361 states | 66 times in wall time, 92 in CPU time: 0.81 s, TLC 53.6 s |
| commit.two_phase/8-resource-managers, 1,745,408 states | 34 times in wall time, 46 in CPU time: 1.03 s, TLC 35.1 s |
| raft.replication/2-servers-2-terms-log-2, 140,495 states | 35 times in wall time, 49 in CPU time: 0.78 s, TLC 27.1 s |
| commit.two_phase/8-resource-managers --size=ResourceManager=7, 296,448 states | 16 times in wall time, 20 in CPU time: 0.60 s, TLC 9.6 s |
| SimpleRegular, 277,726 states | 29 times in wall time, 39 in CPU time: 0.25 s, TLC 7.2 s |
| MCLamportMutex, 724,274 states | 26 times in wall time, 32 in CPU time: 0.82 s, TLC 21.5 s |
| Disruptor_MPMC, 112,929 states | 27 times in wall time, 44 in CPU time: 0.24 s, TLC 6.3 s |
| SlushSmall, 274,678 states | 31 times in wall time, 47 in CPU time: 0.39 s, TLC 12.1 s |
| MCBakery, 655,200 states | 37 times in wall time, 43 in CPU time: 0.40 s, TLC 14.8 s |
| short searches beside TLC, two workers each, median of 10 | 32 times in wall time, 45 in CPU time |

Made by `python -m benchmarks ten-long` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| dijkstra-mutex/DijkstraMutex.toolbox/Safety-4-processors/MC, 33,288,512 states (TLC estimated: stopped after 66 s at 356,276 generated/s; both find 90,882 states of a smaller instance) | 137 times in wall time, 137 in CPU time: 2.73 s, TLC 372.9 s |
| MultiCarElevator/ElevatorSafetyMedium, 17,997,111 states (TLC estimated: stopped after 66 s at 131,009 generated/s; both find 50,653 states of a smaller instance) | 245 times in wall time, 258 in CPU time: 3.41 s, TLC 837.2 s |
| bosco/bosco, 1,072,452 states (TLC estimated: stopped after 66 s at 88,285 generated/s; both find 7,568 states of a smaller instance) | 621 times in wall time, 874 in CPU time: 0.48 s, TLC 300.9 s |
| KeyValueStore/MCKVSSafetyMedium, 17,220,672 states (TLC estimated: stopped after 66 s at 472,340 generated/s; both find 14,229 states of a smaller instance) | 149 times in wall time, 150 in CPU time: 4.71 s, TLC 703.7 s |
| ewd998/EWD998Small, 1,520,618 states (TLC finished, with the same states) | 90 times in wall time, 112 in CPU time: 0.53 s, TLC 47.4 s |
| paxos.single_decree/3-acceptors-2-ballots --size=Ballot=4, 8,220,065 states (TLC estimated: stopped after 66 s at 65,487 generated/s; both find 3,921 states of a smaller instance) | 454 times in wall time, 533 in CPU time: 2.08 s, TLC 942.6 s |
| paxos.single_decree/3-acceptors-2-ballots --size=Ballot=4 --size=Value=4, 31,993,249 states (TLC estimated: stopped after 66 s at 22,367 generated/s; both find 3,921 states of a smaller instance) | 1588 times in wall time, 1711 in CPU time: 6.95 s, TLC 11042.0 s |
| commit.two_phase/8-resource-managers, 1,745,408 states (TLC finished, with the same states) | 41 times in wall time, 48 in CPU time: 0.82 s, TLC 33.2 s |
| commit.two_phase/8-resource-managers --size=ResourceManager=9, 10,340,352 states (TLC estimated: stopped after 66 s at 592,996 generated/s; both find 8,832 states of a smaller instance) | 66 times in wall time, 73 in CPU time: 2.85 s, TLC 189.4 s |
| raft.replication/3-servers-1-term-log-1, 749,785 states (TLC estimated: stopped after 66 s at 92,837 generated/s; both find 8,407 states of a smaller instance) | 99 times in wall time, 122 in CPU time: 1.19 s, TLC 117.9 s |
| long searches beside TLC, two workers each, median of 10 | 143 times in wall time, 143 in CPU time |

Made by `python -m benchmarks ten-middle --repeats 5` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| dijkstra-mutex/DijkstraMutex.toolbox/Safety-4-processors/MC, 33,288,512 states (TLC finished, with the same states) | 152 times in wall time, 149 in CPU time: 2.39 s, TLC 363.5 s |
| KeyValueStore/MCKVSSafetyMedium, 17,220,672 states (TLC finished, with the same states) | 142 times in wall time, 145 in CPU time: 4.83 s, TLC 685.8 s |
| the middle two of the long searches beside TLC, two workers each, median of 2 | 147 times in wall time, 147 in CPU time |

Made by `python -m benchmarks spin-reduced --repeats 5` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| filter of size 4, 351,944 states, text to verdict, beside Spin with its reduction (it visits 237,134) | 3.4 times (2.3-3.5) in wall time, 2.6 in CPU time |
| paxos of size 4, 8,220,065 states, text to verdict, beside Spin with its reduction | 8.3 times (6.5-8.8) in wall time, 4.7 in CPU time |

Made by `python -m benchmarks rumur --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| philosophers of size 8, 2,534,430 states, text to verdict, beside Rumur | 11.0 times in wall time, 13.7 in CPU time |
| filter of size 4, 351,944 states, text to verdict, beside Rumur | 4.8 times in wall time, 5.3 in CPU time |
| two_phase of size 8, 1,745,408 states, text to verdict, beside Rumur | 10.6 times in wall time, 13.2 in CPU time |

Made by `python -m benchmarks stateright --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| two_phase of size 9, 10,340,352 states, text to verdict, beside Stateright's own example | 10.7 times in wall time, 11.6 in CPU time |

Made by `python -m benchmarks one-thread --repeats 5` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos (paxos-4), generated per CPU second, one thread | 40.5 M (35.8-43.6) |
| Raft (raft-3x2: 3 servers, 1 term after the first), the same | 32.9 M (29.6-34.2) |
| Raft (raft-3x3: 3 servers, 2 terms after the first), the same | 15.2 M (13.8-15.6) |
| raft-3x3 with --forget-outside, the same | 18.6 M (16.5-19.0) |

Made by `python -m benchmarks two-threads --repeats 5` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos-4, two threads over one, wall time | 1.63 times (1.51-1.73) |
| paxos-4x4, two threads over one, wall time | 1.76 times (1.59-1.85) |
| two-phase-9, two threads over one, wall time | 1.79 times (1.77-1.80) |
| raft-3x3, two threads over one, wall time | 1.58 times (1.32-1.67) |
| raft-3x4, two threads over one, wall time | 2.04 times (2.02-2.21) |
| two searches of paxos-4 in processes of their own over one: what the machine allows | 1.82 times (1.68-1.95) |

Made by `python -m benchmarks memory --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos-4, 8,220,065 states, bytes each, the whole process at its peak | 17.1 |
| paxos-4x4, 31,993,249 states, bytes each, the whole process at its peak | 15.0 |
| two-phase-9, 10,340,352 states, bytes each, the whole process at its peak | 17.3 |
| raft-3x3, 1,911,246 states, bytes each, the whole process at its peak (39.4 with the 1,766,907 beyond the constraint) | 75.9 |
| raft-3x4, 32,375,759 states, bytes each, the whole process at its peak (18.2 with the 27,004,956 beyond the constraint) | 33.3 |
| raft-3x4 with --forget-outside, the same | 17.5 |

Made by `python -m benchmarks widening --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| a search in memory whose int is widened near the end, over one that has room, CPU | 1.39 times |
| a search on disk whose int is widened near the end, over one that has room, CPU | 1.29 times |

Made by `python -m benchmarks symmetry --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos (paxos-4), symmetry: 710,709 orbits, CPU time against all states | 7.7 times faster |

Made by `python -m benchmarks first-verdict` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| first verdict from the shell, nothing cached: two-phase commit, 288 states | 0.15 s (0.14-0.20); CPU 0.15 s (0.14-0.20) |
| first verdict from the shell, nothing cached: Paxos, 3,921 states | 0.29 s (0.25-0.30); CPU 0.29 s (0.25-0.30) |
| first verdict from the shell, nothing cached: Paxos, 3,921 states, --engine native | 0.45 s (0.41-0.48); CPU 0.54 s (0.48-0.56) |
| first verdict from the shell, nothing cached: Paxos, 185,369 states, taken over by native | 0.57 s (0.57-0.61); CPU 0.76 s (0.76-0.81) |
| first verdict from the shell, nothing cached: Paxos, 185,369 states, --engine native | 0.62 s (0.58-0.77); CPU 0.78 s (0.76-0.94) |
| Paxos, 3,921 states, --engine native, cached | 0.24 s (0.23-0.37); CPU 0.24 s (0.23-0.37) |

Made by `python -m benchmarks compile --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Raft (raft-2x3), generated source to native code, CPU (and 0.16 s from the specification to generated source) | 0.67 s |

Made by `python -m benchmarks validation` on Linux, AMD EPYC, Python 3.11.2:

| what | measured |
| --- | --- |
| validation in `check commit.two_phase/3-resource-managers` | 0.04 s of 0.54 s, 7.5 % |
| validation in `check paxos.single_decree/3-acceptors-2-ballots` | 0.07 s of 0.80 s, 8.2 % |
| validation in `check paxos.single_decree/3-acceptors-2-ballots --size Ballot=4 --no-symmetry` | 0.14 s of 4.12 s, 3.3 % |
| validation in `check raft.replication/2-servers-2-terms-log-1` | 0.08 s of 2.11 s, 3.6 % |
| validation in `check raft.snapshots/in-parts-3-servers-1-term-log-1` | 0.17 s of 1.56 s, 10.8 % |
| validation in `check raft.replication/2-servers-2-terms-log-1 --size Server=3 --max-states 20000000` | 0.18 s of 18.80 s, 0.9 % |
| validation in `check paxos.duel/one-proposer-in-the-end` | 0.06 s of 0.87 s, 7.3 % |
| validation in `check benchmarks/peers/TwoPhase.tla` | 0.04 s of 0.60 s, 6.4 % |
| validation in `check benchmarks/peers/Paxos.tla` | 0.03 s of 1.12 s, 2.8 % |
| validation in `check benchmarks/peers/Raft.tla` | 0.07 s of 1.04 s, 6.6 % |
| validation in `simulate raft.replication/2-servers-2-terms-log-1 --size Server=3 --walks 20000 --seed 1` | 0.13 s of 2.75 s, 4.6 % |
| validation in `bound paxos.single_decree/3-acceptors-2-ballots --depth 8` | 0.08 s of 0.88 s, 8.5 % |
| validation in `prove paxos.single_decree --no-cache --jobs 1` | 0.09 s of 1.05 s, 8.1 % |
| validation in `prove paxos.multi --no-cache --jobs 1` | 0.26 s of 2.26 s, 11.3 % |
| validation in `prove raft.replication --no-cache --jobs 1` | 0.44 s of 12.07 s, 3.6 % |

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
| paxos.single_decree, all 79 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.9 s; 64 kB) | 0.50 times and 0.07 times |
| raft.replication, all 765 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 8.2 s; 1,303 kB) | 1.14 times and 0.06 times |
| raft.election, all 102 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.0 s; 113 kB) | 0.40 times and 0.08 times |
| raft.history, all 913 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 9.5 s; 1,417 kB) | 1.24 times and 0.06 times |
| consensus, all 6 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.3 s; 3 kB) | 0.25 times and 0.18 times |
| voting, all 24 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.4 s; 56 kB) | 0.21 times and 0.04 times |
| commit.transaction_commit, all 18 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.3 s; 10 kB) | 0.22 times and 0.13 times |
| commit.two_phase, all 70 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.5 s; 31 kB) | 0.49 times and 0.12 times |
| paxos.flexible, all 79 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.8 s; 65 kB) | 0.70 times and 0.07 times |
| paxos.multi, all 167 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.3 s; 122 kB) | 0.86 times and 0.06 times |
| paxos.fast, all 263 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 2.5 s; 277 kB) | 1.20 times and 0.05 times |
| sharding.handover, all 64 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.2 s; 212 kB) | 0.74 times and 0.09 times |
| commit.paxos_commit, all 144 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.2 s; 103 kB) | 0.79 times and 0.06 times |
| paxos.cas, all 36 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.6 s; 48 kB) | 0.36 times and 0.08 times |
| paxos.disk, all 77 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 1.3 s; 161 kB) | 0.71 times and 0.07 times |
| paxos.egalitarian, all 235 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 8.5 s; 454 kB) | 0.51 times and 0.02 times |
| paxos.vertical, all 49 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.8 s; 51 kB) | 0.47 times and 0.07 times |
| primary.viewstamped, all 126 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 3.2 s; 204 kB) | 0.55 times and 0.03 times |
| primary.zab, all 111 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 2.0 s; 190 kB) | 1.33 times and 0.04 times |
| raft.logless, all 68 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 2.1 s; 105 kB) | 0.26 times and 0.03 times |
| sharding.sharded_store, all 25 obligations certified: CPU time to produce and to check, relative to `prove` (`prove` 0.4 s; 36 kB) | 0.51 times and 0.12 times |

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
| the slowest of 100 histories of a register, 170 operations of 5 clients, CPU (a second is 84.2 times (51.9-116.4) that) | 0.014 s (0.009-0.019) |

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
