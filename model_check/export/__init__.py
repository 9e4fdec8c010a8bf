"""Exporters for other tools and for papers, one module per format. TLA+ is in ``tla.export``."""
