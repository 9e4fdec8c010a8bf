Made by `python -m benchmarks tlc` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| Paxos (paxos-4), generated per second of wall time, TLC with 2 workers | 294 (294-295) times; ours 38.5 M/s (38.5-38.5), TLC 130,832/s |
| two-phase commit (two-phase-8), generated per second of wall time, TLC with 2 workers | 37 (37-37) times; ours 31.9 M/s (31.9-32.0), TLC 855,122/s |
| Raft (raft-3x2), generated per second of wall time, TLC with 2 workers | 162 (160-163) times; ours 26.6 M/s (26.3-26.8), TLC 164,403/s |

Made by `python -m benchmarks tla --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos.tla, 3,921 states, from the command to the verdict | 0.17 s |
| TwoPhase, 296,448 states | 37 times in wall time, 49 in CPU time: 0.24 s, TLC 9.0 s |
| Paxos, 185,369 states | 53 times in wall time, 62 in CPU time: 0.56 s, TLC 29.3 s |
| Raft, 140,495 states | 73 times in wall time, 85 in CPU time: 0.46 s, TLC 33.3 s |
| TLA+ modules beside TLC, one worker each, median of 3 | 53 times in wall time, 62 in CPU time |

Made by `python -m benchmarks spin` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| Paxos (paxos-4), generated per CPU second, one thread, Spin with gcc -O2 (Spin checks agreement alone, ours eleven claims) | 2.6 (2.5-2.6) times; ours 26.5 M (26.3-26.7), Spin 10.3 M (10.2-10.4) |

Made by `python -m benchmarks spin-reduced` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| filter of size 4, 351,944 states, text to verdict, beside Spin with its reduction (it visits 237,134) | 2.9 times (2.7-3.4) in wall time, 2.9 in CPU time |
| paxos of size 4, 8,220,065 states, text to verdict, beside Spin with its reduction | 7.1 times (6.6-7.4) in wall time, 5.1 in CPU time |

Made by `python -m benchmarks rumur --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| philosophers of size 8, 2,534,430 states, text to verdict, beside Rumur | 11.1 times in wall time, 15.5 in CPU time |
| filter of size 4, 351,944 states, text to verdict, beside Rumur | 4.1 times in wall time, 6.0 in CPU time |
| two_phase of size 8, 1,745,408 states, text to verdict, beside Rumur | 8.0 times in wall time, 12.1 in CPU time |

Made by `python -m benchmarks stateright --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| two_phase of size 9, 10,340,352 states, text to verdict, beside Stateright's own example | 9.9 times in wall time, 12.3 in CPU time |

Made by `python -m benchmarks one-thread` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos (paxos-4), generated per CPU second, one thread | 39.7 M (37.5-43.0) |
| Raft (raft-3x2: 3 servers, 1 term after the first), the same | 19.2 M (16.7-28.5) |
| Raft (raft-3x3: 3 servers, 2 terms after the first), the same | 12.3 M (8.7-14.8) |

Made by `python -m benchmarks two-threads` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos (paxos-4), two threads over one, wall time (load of the machine 1.5, 2 processors) | 1.17 times (1.15-1.41) |
| two such searches in processes of their own over one: what the machine allows | 1.53 times (1.36-2.01) |

Made by `python -m benchmarks memory --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| paxos-4, 8,220,065 states, bytes each, the whole process at its peak | 17.4 |
| paxos-4x4, 31,993,249 states, bytes each, the whole process at its peak | 14.9 |
| two-phase-9, 10,340,352 states, bytes each, the whole process at its peak | 18.8 |
| raft-3x3, 1,911,246 states, bytes each, the whole process at its peak (38.4 with the 1,766,907 beyond the constraint) | 73.9 |
| raft-3x4, 32,375,759 states, bytes each, the whole process at its peak (18.1 with the 27,004,956 beyond the constraint) | 33.2 |

Made by `python -m benchmarks widening --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| a search in memory whose int is widened near the end, over one that has room, CPU | 1.21 times |
| a search on disk whose int is widened near the end, over one that has room, CPU | 1.23 times |

Made by `python -m benchmarks symmetry --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Paxos (paxos-4), symmetry: 710,709 orbits, CPU time against all states | 8.4 times faster |

Made by `python -m benchmarks first-verdict --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| first verdict from the shell, nothing cached: two-phase commit, 288 states | 0.13 s (0.13-0.13); CPU 0.13 s (0.13-0.13) |
| first verdict from the shell, nothing cached: Paxos, 3,921 states | 0.23 s (0.23-0.23); CPU 0.23 s (0.23-0.23) |
| first verdict from the shell, nothing cached: Paxos, 3,921 states, --engine native | 0.42 s (0.41-0.42); CPU 0.42 s (0.41-0.42) |
| first verdict from the shell, nothing cached: Paxos, 185,369 states, taken over by native | 0.64 s (0.64-0.64); CPU 0.64 s (0.64-0.64) |
| first verdict from the shell, nothing cached: Paxos, 185,369 states, --engine native | 0.65 s (0.61-0.67); CPU 0.65 s (0.61-0.66) |
| Paxos, 3,921 states, --engine native, cached | 0.23 s (0.23-0.24); CPU 0.23 s (0.23-0.24) |

Made by `python -m benchmarks compile --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| Raft (raft-2x3), generated source to machine code, CPU (and 0.95 s from the specification to generated source) | 0.64 s |

Made by `python -m benchmarks prove-paxos --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| single-decree Paxos for every size, by Z3 and cvc5, with the report, CPU | 0.9 s |
| paxos.single_decree, mypyvy (paxos_epr), CPU (36 conditions of its own form in relations) | 0.6 s, ours by Z3 0.9 times (0.9-0.9) that |

Made by `python -m benchmarks prove-family --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| consensus for every size, by Z3, CPU | 0.2 s |
| voting for every size, by Z3, CPU | 1.0 s |
| commit.transaction_commit for every size, by Z3, CPU | 0.3 s |
| commit.two_phase for every size, by Z3, CPU | 0.4 s |
| paxos.flexible for every size, by Z3, CPU | 0.6 s |
| paxos.flexible, mypyvy (flexible_paxos_epr), CPU (36 conditions of its own form in relations) | 0.8 s, ours by Z3 0.8 times (0.8-0.8) that |
| paxos.multi for every size, by Z3, CPU | 1.0 s |
| paxos.multi, mypyvy (multi_paxos_epr), CPU (56 conditions of its own form in relations) | 0.9 s, ours by Z3 1.2 times (1.2-1.2) that |
| paxos.fast for every size, by Z3, CPU | 2.3 s |
| paxos.fast, mypyvy (fast_paxos_epr), CPU (120 conditions of its own form in relations) | 1.7 s, ours by Z3 1.3 times (1.3-1.3) that |
| sharding.handover for every size, by Z3, CPU | 1.2 s |
| commit.paxos_commit for every size, by Z3, CPU | 0.9 s |
| paxos.cas for every size, by Z3, CPU | 0.4 s |
| paxos.disk for every size, by Z3, CPU | 1.3 s |
| paxos.egalitarian for every size, by Z3, CPU | 9.5 s |
| paxos.vertical for every size, by Z3, CPU | 0.7 s |
| primary.viewstamped for every size, by Z3, CPU | 2.5 s |
| primary.zab for every size, by Z3, CPU | 1.8 s |
| raft.logless for every size, by Z3, CPU | 1.9 s |
| sharding.sharded_store for every size, by Z3, CPU | 0.3 s |

Made by `python -m benchmarks prove-raft --repeats 1` on Linux, Intel(R) Xeon(R) Processor @ 2.60GHz, Python 3.11.2:

| what | measured |
| --- | --- |
| raft.replication for every size, by Z3, CPU | 7.9 s |
| the same after one action was edited, CPU (handle_append_entries gets a guard; 38 of 759 asked anew) | 2.3 s |
| raft.replication, mypyvy (raft_epr), CPU (368 conditions of its own form in relations) | 5.7 s, ours by Z3 1.4 times (1.4-1.4) that |

Made by `python -m benchmarks second-opinions` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| paxos.single_decree, 53 conditions with 10 other seeds: proved with each, answers unknown | 53, 0.00 % |
| paxos.single_decree, conditions that cvc5 closes too | 100.0 % (53 of 53) |
| consensus, 6 conditions with 10 other seeds: proved with each, answers unknown | 6, 0.00 % |
| consensus, conditions that cvc5 closes too | 100.0 % (6 of 6) |
| voting, 20 conditions with 10 other seeds: proved with each, answers unknown | 20, 0.00 % |
| voting, conditions that cvc5 closes too | 95.0 % (19 of 20) |
| commit.transaction_commit, 14 conditions with 10 other seeds: proved with each, answers unknown | 14, 0.00 % |
| commit.transaction_commit, conditions that cvc5 closes too | 100.0 % (14 of 14) |
| commit.two_phase, 42 conditions with 10 other seeds: proved with each, answers unknown | 42, 0.00 % |
| commit.two_phase, conditions that cvc5 closes too | 100.0 % (42 of 42) |
| paxos.flexible, 53 conditions with 10 other seeds: proved with each, answers unknown | 53, 0.00 % |
| paxos.flexible, conditions that cvc5 closes too | 100.0 % (53 of 53) |
| paxos.multi, 89 conditions with 10 other seeds: proved with each, answers unknown | 88, 0.11 % |
| paxos.multi, conditions that cvc5 closes too | 96.6 % (86 of 89) |
| paxos.fast, 112 conditions with 10 other seeds: proved with each, answers unknown | 110, 0.80 % |
| paxos.fast, conditions that cvc5 closes too | 96.4 % (108 of 112) |
| raft.election, 63 conditions with 10 other seeds: proved with each, answers unknown | 63, 0.00 % |
| raft.election, conditions that cvc5 closes too | 100.0 % (63 of 63) |
| raft.replication, 407 conditions with 10 other seeds: proved with each, answers unknown | 403, 0.22 % |
| raft.replication, conditions that cvc5 closes too | 98.5 % (401 of 407) |
| raft.history, 444 conditions with 10 other seeds: proved with each, answers unknown | 440, 0.25 % |
| raft.history, conditions that cvc5 closes too | 98.6 % (438 of 444) |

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
| the slowest of 108 public histories (to be within 1 s) | ours 0.07 s, Porcupine 0.43 s |
| 300 random histories of a key-value store, all with the same verdict | ours 0.4 s, Porcupine 0.1 s |
| 1,000,000 operations of 50 clients on 100 keys, 5 different values (to be within 60 s) | ours 15 s (15 s CPU, 0.5 GiB), Porcupine 4 s after reading (Ok) |
| 1,000,000 operations of 50 clients on 1000 keys, 1,000,000 different values (to be within 60 s) | ours 16 s (16 s CPU, 0.8 GiB), Porcupine 2 s after reading (Ok) |

Made by `python -m benchmarks simulator` on Linux, AMD EPYC, Python 3.11.7:

| what | measured |
| --- | --- |
| simulator, all 15 kinds of runs, events per CPU second | 168 k (167-168) |
