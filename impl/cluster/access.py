"""Role-based access control as in etcd. It is part of the first group's replicated state.

A password never enters the log: the server that receives one stores its scrypt hash. A token
consists of the user's name and an expiry time, signed with a secret of that user. So every server
can verify it, and changing the password invalidates all tokens.
"""

from __future__ import annotations

import hashlib
import hmac
from typing import Annotated, Literal

from msgspec import Meta, Struct

from .errors import EtcdError
from .request_types_and_json import Delete, Key, Message, Put
from .spans import is_covered, span_from_etcd_range
from .transactions import Request, covering_key_span, leaf_operations

__all__ = ["ROOT", "AccessControl", "Manage", "PasswordHash", "Permission", "Verb", "hash_password"]

ROOT = "root"
READ, WRITE, BOTH = 0, 1, 2


class Permission(Message, frozen=True):
    key: Key = b""
    range_end: Key = b""
    perm_type: Annotated[int, Meta(ge=0, le=2)] = READ


class PasswordHash(Struct, frozen=True):
    """A password hash. A user without a ``digest`` can authenticate only by certificate."""

    salt: bytes = b""
    digest: bytes = b""
    secret: bytes = b""


Verb = Literal[
    "enable", "disable", "user/add", "user/delete", "user/changepw", "user/grant", "user/revoke",
    "role/add", "role/delete", "role/grant", "role/revoke",
]  # fmt: skip


class Manage(Message, frozen=True):
    verb: Verb
    user: str = ""
    role: str = ""
    password: PasswordHash = PasswordHash()
    permission: Permission = Permission()


class User(Struct):
    password: PasswordHash
    roles: list[str] = []


def hash_password(password: str, salt: bytes) -> bytes:
    """Hash a password with scrypt. **Cost** 16 MiB and about 50 ms, on purpose."""
    return hashlib.scrypt(password.encode(), salt=salt, n=1 << 14, r=8, p=1, dklen=32)


class AccessControl(Struct):
    """The users and roles. ``revision`` counts changes. **Errors** Every method may raise
    RequestError."""

    enabled: bool = False
    revision: int = 0
    users: dict[str, User] = {}
    roles: dict[str, list[Permission]] = {}

    def get_user(self, name: str) -> User:
        if name not in self.users:
            raise EtcdError.NO_USER()
        return self.users[name]

    def get_role(self, name: str) -> list[Permission]:
        if name not in self.roles:
            raise EtcdError.NO_ROLE()
        return self.roles[name]

    def apply_command(self, x: Manage) -> None:
        if self.enabled and (x.verb, x.user, x.role) in (
            ("user/delete", ROOT, ""),
            ("user/revoke", ROOT, ROOT),
            ("role/delete", "", ROOT),
        ):
            raise EtcdError.BAD_MANAGEMENT()
        match x.verb:
            case "enable":
                if ROOT not in self.users:
                    raise EtcdError.NO_ROOT()
                if ROOT not in self.users[ROOT].roles:
                    raise EtcdError.NO_ROOT_ROLE()
                self.enabled = True
            case "disable":
                self.enabled = False
            case "user/add":
                if not x.user:
                    raise EtcdError.EMPTY_USER()
                if x.user in self.users:
                    raise EtcdError.USER_EXISTS()
                self.users[x.user] = User(x.password)
            case "user/delete":
                self.get_user(x.user)
                del self.users[x.user]
            case "user/changepw":
                self.get_user(x.user).password = x.password
            case "user/grant":
                user = self.get_user(x.user)
                if x.role != ROOT:
                    self.get_role(x.role)
                user.roles = sorted({*user.roles, x.role})
            case "user/revoke":
                if x.role not in self.get_user(x.user).roles:
                    raise EtcdError.ROLE_NOT_GRANTED()
                self.get_user(x.user).roles.remove(x.role)
            case "role/add":
                if not x.role:
                    raise EtcdError.EMPTY_ROLE()
                if x.role in self.roles:
                    raise EtcdError.ROLE_EXISTS()
                self.roles[x.role] = []
            case "role/delete":
                self.get_role(x.role)
                del self.roles[x.role]
                for user in self.users.values():
                    user.roles = [name for name in user.roles if name != x.role]
            case "role/grant" | "role/revoke":
                old, new = self.get_role(x.role), x.permission
                rest = [p for p in old if (p.key, p.range_end) != (new.key, new.range_end)]
                if x.verb == "role/grant":
                    rest.append(new)
                elif rest == old:
                    raise EtcdError.NOT_GRANTED()
                self.roles[x.role] = sorted(rest, key=lambda p: p.key)
        self.revision += 1

    # ------------------------------------------------------------------------------- tokens
    def issue_token(self, name: str, until_s: int) -> str:
        said = f"{name.encode().hex()}.{until_s}"
        secret = self.users[name].password.secret
        return f"{said}.{hmac.digest(secret, said.encode(), 'sha256').hex()}"

    def verify_token(self, token: str, now_s: float) -> str:
        """Verify a token and return its user's name."""
        try:
            who, until, _ = token.split(".")
            name, until_s = bytes.fromhex(who).decode(), int(until)
        except ValueError:
            raise EtcdError.BAD_TOKEN() from None
        if name in self.users and now_s < until_s:
            if hmac.compare_digest(self.issue_token(name, until_s).encode(), token.encode()):
                return name
        raise EtcdError.BAD_TOKEN()

    # -------------------------------------------------------------------------- permissions
    def has_root_privileges(self, name: str) -> bool:
        return not self.enabled or (name in self.users and ROOT in self.users[name].roles)

    def check_permission(self, name: str, request: Request) -> None:
        """Check that a user may make a request. Both branches of a transaction are checked, and
        asking for previous values needs read permission."""
        if self.has_root_privileges(name):
            return
        roles = self.users[name].roles if name in self.users else []
        granted = [p for role in roles for p in self.roles[role]]
        for x in leaf_operations(request):
            needs = [READ]
            if isinstance(x, Put | Delete):
                needs = [READ, WRITE] if x.prev_kv else [WRITE]
            for need in needs:
                fit = (
                    span_from_etcd_range(p.key, p.range_end)
                    for p in granted
                    if p.perm_type in (need, BOTH)
                )
                if not is_covered(covering_key_span(x), fit):
                    raise EtcdError.DENIED()
