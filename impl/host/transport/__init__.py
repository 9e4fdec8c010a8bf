"""The network transport of both kinds of server: TCP, mutual TLS, framing and reconnection."""
