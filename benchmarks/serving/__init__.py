"""Running clusters: throughput, latency, failover and the cost of a commit."""
