"""The errors that requests return. Clients compare the texts, so we use etcd's where it has one.

**Source** etcd-io/etcd, ``api/v3rpc/rpctypes/error.go``.
"""

from __future__ import annotations

from enum import Enum, IntEnum

__all__ = ["EtcdError", "GrpcCode", "RequestError", "StaleRequestRetry"]


class GrpcCode(IntEnum):
    """Status codes of gRPC."""

    INVALID = 3
    NOT_FOUND = 5
    DENIED = 7
    EXHAUSTED = 8
    PRECONDITION = 9
    OUT_OF_RANGE = 11
    UNIMPLEMENTED = 12
    INTERNAL = 13
    UNAVAILABLE = 14
    UNAUTHENTICATED = 16


HTTP = {3: 400, 5: 404, 7: 403, 8: 429, 9: 400, 11: 400, 12: 501, 13: 500, 14: 503, 16: 401}


class RequestError(Exception):
    """An error response. Nothing was changed, unless the code is UNAVAILABLE: then the outcome is
    unknown."""

    def __init__(self, code: GrpcCode, text: str) -> None:
        super().__init__(text)
        self.code, self.text, self.status = code, text, HTTP[code]

    @property
    def json_body(self) -> dict[str, object]:
        return {"error": self.text, "message": self.text, "code": int(self.code)}


class StaleRequestRetry(Exception):
    """A request was routed or authorised with stale information. Nothing was changed."""


class EtcdError(Enum):
    """The errors that etcd defines. Call a member to create one: ``raise
    EtcdError.EMPTY_KEY()``."""

    EMPTY_KEY = GrpcCode.INVALID, "key is not provided"
    NO_KEY = GrpcCode.INVALID, "key not found"
    VALUE_GIVEN = GrpcCode.INVALID, "value is provided"
    LEASE_GIVEN = GrpcCode.INVALID, "lease is provided"
    MANY_OPERATIONS = GrpcCode.INVALID, "too many operations in txn request"
    DUPLICATE_KEY = GrpcCode.INVALID, "duplicate key given in txn request"
    TOO_LARGE = GrpcCode.INVALID, "request is too large"
    COMPACTED = GrpcCode.OUT_OF_RANGE, "mvcc: required revision has been compacted"
    FUTURE = GrpcCode.OUT_OF_RANGE, "mvcc: required revision is a future revision"
    NO_SPACE = GrpcCode.EXHAUSTED, "mvcc: database space exceeded"
    BUSY = GrpcCode.EXHAUSTED, "too many requests"
    NO_LEASE = GrpcCode.NOT_FOUND, "requested lease not found"
    LEASE_EXISTS = GrpcCode.PRECONDITION, "lease already exists"
    LONG_LEASE = GrpcCode.OUT_OF_RANGE, "too large lease TTL"
    PEER_EXISTS = GrpcCode.PRECONDITION, "Peer URLs already exists"
    FEW_MEMBERS = GrpcCode.PRECONDITION, "re-configuration failed due to not enough started members"
    BAD_URLS = GrpcCode.INVALID, "given member URLs are invalid"
    NO_MEMBER = GrpcCode.NOT_FOUND, "member not found"
    NO_LEARNER = GrpcCode.PRECONDITION, "can only promote a learner member"
    LEARNER_LAGS = (
        GrpcCode.PRECONDITION,
        "can only promote a learner member which is in sync with leader",
    )
    NO_ROOT = GrpcCode.PRECONDITION, "root user does not exist"
    NO_ROOT_ROLE = GrpcCode.PRECONDITION, "root user does not have root role"
    USER_EXISTS = GrpcCode.PRECONDITION, "user name already exists"
    EMPTY_USER = GrpcCode.INVALID, "user name is empty"
    NO_USER = GrpcCode.PRECONDITION, "user name not found"
    ROLE_EXISTS = GrpcCode.PRECONDITION, "role name already exists"
    NO_ROLE = GrpcCode.PRECONDITION, "role name not found"
    EMPTY_ROLE = GrpcCode.INVALID, "role name is empty"
    BAD_PASSWORD = GrpcCode.INVALID, "authentication failed, invalid user ID or password"
    DENIED = GrpcCode.DENIED, "permission denied"
    ROLE_NOT_GRANTED = GrpcCode.PRECONDITION, "role is not granted to the user"
    NOT_GRANTED = GrpcCode.PRECONDITION, "permission is not granted to the role"
    AUTH_OFF = GrpcCode.PRECONDITION, "authentication is not enabled"
    BAD_TOKEN = GrpcCode.UNAUTHENTICATED, "invalid auth token"
    BAD_MANAGEMENT = GrpcCode.INVALID, "invalid auth management"
    NOT_LEADER = GrpcCode.PRECONDITION, "not leader"
    BAD_TRANSFEREE = GrpcCode.PRECONDITION, "bad leader transferee"
    NO_LEADER = GrpcCode.UNAVAILABLE, "no leader"
    STOPPED = GrpcCode.UNAVAILABLE, "server stopped"
    TIMEOUT = GrpcCode.UNAVAILABLE, "request timed out"

    def __call__(self) -> RequestError:
        code, text = self.value
        return RequestError(code, f"etcdserver: {text}")
