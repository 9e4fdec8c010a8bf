"""The Prometheus metrics at ``/metrics``. Counters are plain integers; all else is computed per
scrape."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import accumulate

from prometheus_client import CollectorRegistry, Metric, ProcessCollector, generate_latest
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily
from prometheus_client.registry import Collector

from ...address import format_server_name
from ...cluster.gateway.request_dispatch import Gateway
from ...cluster.health import ProblemKind
from ..transport.security import TlsContexts
from .counters import BOUNDS_S, Counters, DurationHistogram

__all__ = ["Metrics"]


def _make_histogram_metric(durations: DurationHistogram, name: str, text: str) -> Metric:
    buckets = zip([*map(str, BOUNDS_S), "+Inf"], accumulate(durations.counts), strict=True)
    return HistogramMetricFamily(f"ballotproof_{name}", text, list(buckets), durations.total)


class Metrics(Collector):
    def __init__(self, gateway: Gateway, counts: Counters, security: TlsContexts) -> None:
        self.gateway, self.counts, self.security = gateway, counts, security
        self.registry = CollectorRegistry()
        self.registry.register(self)
        ProcessCollector(registry=self.registry)

    def render(self) -> bytes:
        return generate_latest(self.registry)

    def collect(self) -> Iterator[Metric]:
        node, counts = self.gateway.node, self.counts
        yield _make_histogram_metric(
            counts.answers, "request_seconds", "From a request to its answer."
        )
        yield _make_histogram_metric(counts.syncs, "sync_seconds", "Writing and syncing one turn.")
        answers = CounterMetricFamily("ballotproof_requests", "Answers.", labels=["path", "status"])
        for (path, status), n in counts.requests.items():
            answers.add_metric([path, str(status)], n)
        sent = CounterMetricFamily("ballotproof_messages", "Sent to servers.", labels=["kind"])
        for kind, n in counts.messages.items():
            sent.add_metric([kind], n)
        phi = GaugeMetricFamily("ballotproof_suspicion", "Phi; dead above 8.", labels=["peer"])
        for peer in sorted(node.detectors.keys() & node.peer_addresses.keys()):
            phi.add_metric([format_server_name(peer)], node.detectors[peer].phi(node.now))
        problems = GaugeMetricFamily("ballotproof_problems", "As in /health.", labels=["kind"])
        found = [x.kind for x in node.health.problems]
        for problem in ProblemKind:
            problems.add_metric([problem.value], found.count(problem))
        lag = GaugeMetricFamily(
            "ballotproof_follower_lag", "Committed entries it lacks.", labels=["group", "peer"]
        )
        for group, core in ((g, r.core) for g, r in node.replicas.items() if r.is_leader):
            for peer in core.others:
                lacking = max(core.commit - core.progress_of(peer).match, 0)
                lag.add_metric([str(group), format_server_name(peer)], lacking)
        yield from (answers, sent, phi, problems, lag)
        yield CounterMetricFamily("ballotproof_sent_bytes", "To servers.", counts.sent_bytes)
        yield CounterMetricFamily("ballotproof_leader_changes", "In all groups.", counts.elections)
        replicas = node.replicas.values()
        for name, text, values in (
            ("has_leader", "1 if one is known.", [r.has_leader for r in replicas]),
            ("is_leader", "1 if this server leads.", [r.is_leader for r in replicas]),
            ("term", "Raft's term.", [r.core.term for r in replicas]),
            ("commit_index", "Entries known to be committed.", [r.core.commit for r in replicas]),
            ("revision", "Changes of keys.", [r.machine.keys.revision for r in replicas]),
            ("store_bytes", "Keys with their past.", [r.machine.keys.size for r in replicas]),
            ("history_bytes", "Old versions.", [r.machine.keys.history_size for r in replicas]),
        ):
            gauge = GaugeMetricFamily(f"ballotproof_{name}", text, labels=["group"])
            for group, value in zip(node.replicas, values, strict=True):
                gauge.add_metric([str(group)], value)
            yield gauge
        for name, text, value in (
            ("waiting_requests", "Not answered yet.", self.gateway.waiting),
            ("watches", "Open here.", len(node.watches)),
            ("leases", "Granted.", len(node.first_group_state.leases)),
            ("store_limit_bytes", "limits.store_bytes.", node.limits.store_bytes),
        ):
            yield GaugeMetricFamily(f"ballotproof_{name}", text, value)
        self.security.reload_if_changed()
        if self.security.certificate is not None:
            left = self.security.certificate.time_to_expiry.total_seconds()
            yield GaugeMetricFamily("ballotproof_certificate_seconds", "Until it expires.", left)
