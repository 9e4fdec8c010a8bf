/* Peterson's filter lock for N processes, the algorithm of petersonN.pml among Spin's examples,
   with the steps of benchmarks/checking/models/filter_lock.py. Those that touch nothing shared are statements of
   their own, so that Spin's partial-order reduction can take them first. */

byte level[N], victim[N], inside;

active [N] proctype contender() {
    byte round = 1, other;
announce:
    level[_pid] = round;
    victim[round] = _pid;
wait:
    other == _pid || level[other] < round || victim[round] != _pid;
    if
    :: d_step { other < N - 1 -> other++ }; goto wait
    :: d_step { other == N - 1 && round < N - 1 -> other = 0; round++ }; goto announce
    :: d_step { other == N - 1 && round == N - 1 -> other = 0; round = 1 }
    fi;
    d_step { inside++; assert(inside == 1) };
    d_step { inside--; level[_pid] = 0 };
    goto announce
}
