"""Some systems prefer a key exchange that takes five times as long as P-256 does."""

import ssl

TRUST = ssl.SSLContext.load_verify_locations


def quick_handshakes(patch):
    """Who connects from this process offers P-256. ``patch`` is like ``setattr``."""

    def trust(context, *files, **named):
        if context.protocol is ssl.PROTOCOL_TLS_CLIENT:
            context.set_ecdh_curve("prime256v1")
        TRUST(context, *files, **named)

    patch(ssl.SSLContext, "load_verify_locations", trust)
