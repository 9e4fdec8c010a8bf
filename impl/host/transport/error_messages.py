"""Translate socket and TLS errors into messages for operators."""

from __future__ import annotations

import errno
import ssl

__all__ = ["describe_connection_error"]

ALERT = "_ALERT_"
"""Marks the OpenSSL errors that are alerts from the peer (RFC 8446, section 6.2)."""

ALERTS = {
    "unsupported certificate": "its extendedKeyUsage does not allow this use; "
    "a server needs both clientAuth and serverAuth",
    "unknown ca": "it is of another authority",
    "certificate expired": "it has expired, or is not valid yet by the other side's clock",
    "certificate required": "none was shown",
}


MOST_CHARACTERS = 500
"""The length at which a message is cut; a frame could carry a megabyte of text."""


def describe_connection_error(error: BaseException) -> str:
    """Describe an error in one line. The text may come from the peer, so control characters are
    replaced: it must not forge a log line or affect a terminal."""
    text = _explain_socket_or_tls_error(error)[:MOST_CHARACTERS]
    return "".join(x if x.isprintable() else "?" for x in text)


def _explain_socket_or_tls_error(error: BaseException) -> str:
    match error:
        case ssl.SSLCertVerificationError():
            return f"its certificate is refused: {error.verify_message}"
        case ssl.SSLError(reason=str() as name) if ALERT in name:
            alert = name.partition(ALERT)[2].lower().replace("_", " ")
            more = ALERTS.get(alert)
            return f"the other side refuses our certificate: {alert}" + (
                f" ({more})" if more else ""
            )
        case ssl.SSLError(reason="WRONG_VERSION_NUMBER" | "HTTP_REQUEST" | "RECORD_LAYER_FAILURE"):
            return "the other side speaks no TLS (is it started with --insecure?)"
        case TimeoutError(errno=errno.ETIMEDOUT):
            return "the other side does not answer any more"
        case TimeoutError():
            return str(error) or "it takes too long"
        case ConnectionResetError() | ConnectionAbortedError() | BrokenPipeError():
            return str(error.strerror or error) or "the other side has closed it"
        case OSError():
            return error.strerror or str(error) or type(error).__name__
        case _:
            return str(error) or type(error).__name__
