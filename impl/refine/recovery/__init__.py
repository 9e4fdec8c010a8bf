"""The recovery test: after a random past of faults, each bare majority must serve its clients.

**Source** The two phases follow the liveness mode of TigerBeetle's simulator.
"""
