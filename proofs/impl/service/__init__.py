"""The service that clients see, and its proof over any replicated log."""
