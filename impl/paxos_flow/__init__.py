"""Flow control for Multi-Paxos: a layer between the core and the network, without I/O."""
