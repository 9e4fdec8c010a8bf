"""The algorithms: protocols as a paper would state them, executable."""

INTERNAL = ("broken.features", "nodes.features.feature")
"""These have no models, and are loaded only by name."""
