"""The contract of the guard of leases, which feeds the proved rules, on any series of events."""

from __future__ import annotations

from random import Random

from ....impl.cluster.lease_guard import LeaseGuard

TIMEOUTS_MS = (1, 99, 100, 101, 150, 5000, 1 << 33)


def check_lease_guard(chance: Random) -> None:
    timeout, earlier, now = chance.choices(TIMEOUTS_MS, k=3)
    guard, announced, suspended_until = LeaseGuard(timeout), dict[int, int](), 0
    guard.keep_earlier_promise(earlier, now)
    promised_until = now + earlier
    assert max(guard.loyal_until, now + timeout) >= promised_until, "a promise is broken"
    for _ in range(12):
        peer = chance.randrange(3)
        if chance.random() < 0.4:
            announced[peer] = chance.choice((0, *TIMEOUTS_MS))
            guard.record_announcement(peer, announced[peer])
        else:
            guard.record_acknowledgement(peer, now)
            if announced.get(peer, 0) < timeout:
                suspended_until = now + timeout
        now += chance.choice((0, 1, timeout - 1, timeout))
        assert now >= suspended_until or not guard.allows_lease(now), "a lease has no promise"
        assert guard.promised_ms(now) >= max(timeout, promised_until - now), "a promise is not kept"
