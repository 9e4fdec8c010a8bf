"""The errors that requests return. Clients compare the texts, so we use etcd's where it has one.

**Source** etcd-io/etcd, ``api/v3rpc/rpctypes/error.go``.
"""

from __future__ import annotations

from enum import Enum, IntEnum

__all__ = ["Again", "Code", "Failure", "Why"]


class Code(IntEnum):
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


class Failure(Exception):
    """An error response. Nothing was changed, unless the code is UNAVAILABLE: then the outcome is
    unknown."""

    def __init__(self, code: Code, text: str) -> None:
        super().__init__(text)
        self.code, self.text, self.status = code, text, HTTP[code]

    @property
    def document(self) -> dict[str, object]:
        return {"error": self.text, "message": self.text, "code": int(self.code)}


class Again(Exception):
    """A request was routed or authorised with stale information. Nothing was changed."""


class Why(Enum):
    """The errors that etcd defines. Call a member to create one: ``raise Why.EMPTY_KEY()``."""

    EMPTY_KEY = Code.INVALID, "key is not provided"
    NO_KEY = Code.INVALID, "key not found"
    VALUE_GIVEN = Code.INVALID, "value is provided"
    LEASE_GIVEN = Code.INVALID, "lease is provided"
    MANY_OPERATIONS = Code.INVALID, "too many operations in txn request"
    DUPLICATE_KEY = Code.INVALID, "duplicate key given in txn request"
    TOO_LARGE = Code.INVALID, "request is too large"
    COMPACTED = Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"
    FUTURE = Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"
    NO_SPACE = Code.EXHAUSTED, "mvcc: database space exceeded"
    BUSY = Code.EXHAUSTED, "too many requests"
    NO_LEASE = Code.NOT_FOUND, "requested lease not found"
    LEASE_EXISTS = Code.PRECONDITION, "lease already exists"
    LONG_LEASE = Code.OUT_OF_RANGE, "too large lease TTL"
    PEER_EXISTS = Code.PRECONDITION, "Peer URLs already exists"
    FEW_MEMBERS = Code.PRECONDITION, "re-configuration failed due to not enough started members"
    BAD_URLS = Code.INVALID, "given member URLs are invalid"
    NO_MEMBER = Code.NOT_FOUND, "member not found"
    NO_LEARNER = Code.PRECONDITION, "can only promote a learner member"
    LEARNER_LAGS = (
        Code.PRECONDITION,
        "can only promote a learner member which is in sync with leader",
    )
    NO_ROOT = Code.PRECONDITION, "root user does not exist"
    NO_ROOT_ROLE = Code.PRECONDITION, "root user does not have root role"
    USER_EXISTS = Code.PRECONDITION, "user name already exists"
    EMPTY_USER = Code.INVALID, "user name is empty"
    NO_USER = Code.PRECONDITION, "user name not found"
    ROLE_EXISTS = Code.PRECONDITION, "role name already exists"
    NO_ROLE = Code.PRECONDITION, "role name not found"
    EMPTY_ROLE = Code.INVALID, "role name is empty"
    BAD_PASSWORD = Code.INVALID, "authentication failed, invalid user ID or password"
    DENIED = Code.DENIED, "permission denied"
    ROLE_NOT_GRANTED = Code.PRECONDITION, "role is not granted to the user"
    NOT_GRANTED = Code.PRECONDITION, "permission is not granted to the role"
    AUTH_OFF = Code.PRECONDITION, "authentication is not enabled"
    BAD_TOKEN = Code.UNAUTHENTICATED, "invalid auth token"
    BAD_MANAGEMENT = Code.INVALID, "invalid auth management"
    NOT_LEADER = Code.PRECONDITION, "not leader"
    BAD_TRANSFEREE = Code.PRECONDITION, "bad leader transferee"
    STOPPED = Code.UNAVAILABLE, "server stopped"
    TIMEOUT = Code.UNAVAILABLE, "request timed out"

    def __call__(self) -> Failure:
        code, text = self.value
        return Failure(code, f"etcdserver: {text}")
