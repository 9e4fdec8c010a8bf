"""The text of the cluster model: templates that :mod:`..build` instantiates and combines."""
