"""The gateway's routes for users, roles and tokens."""

from __future__ import annotations

import hmac
from functools import partial
from typing import Annotated, get_args

from msgspec import Meta

from ..access import Manage, PasswordHash, Permission, Verb, hash_password
from ..errors import EtcdError, GrpcCode, RequestError
from ..request_types_and_json import ENUMS, Answer, Key, Message, parse_request
from .request_context import RequestContext, Route

__all__ = ["ROUTES"]

MOST_HASHING = 64
Name = Annotated[str, Meta(max_length=256)]


class UserOptions(Message, frozen=True):
    no_password: bool = False


class AuthRequest(Message, frozen=True):
    """The fields of all auth requests. The path decides whether ``name`` is a user or a role."""

    name: Name = ""
    user: Name = ""
    role: Name = ""
    password: str = ""
    hashed_password: str = ""
    options: UserOptions = UserOptions()
    perm: Permission | None = None
    key: Key = b""
    range_end: Key = b""


async def hash_password_in_background(call: RequestContext, password: str, salt: bytes) -> bytes:
    service = call.service
    if service.hashing >= MOST_HASHING:
        raise EtcdError.BUSY()

    def on_hashed() -> None:
        service.hashing -= 1

    service.hashing += 1
    return await call.run_in_background(partial(hash_password, password, salt), on_hashed)


async def handle_user_or_role_change(verb: Verb, call: RequestContext) -> Answer:
    x = parse_request(call.body, AuthRequest)
    await call.require_root()
    match verb:
        case "user/add" | "user/changepw":
            if x.hashed_password:
                raise RequestError(
                    GrpcCode.UNIMPLEMENTED, "hashedPassword is not taken; send the password"
                )
            salt, secret = call.node.chance.randbytes(16), call.node.chance.randbytes(32)
            digest = (
                b""
                if x.options.no_password
                else await hash_password_in_background(call, x.password, salt)
            )
            await call.require_root()  # check again after the wait
            command = Manage(verb, x.name, password=PasswordHash(salt, digest, secret))
        case "user/delete":
            command = Manage(verb, x.name)
        case "user/grant":
            command = Manage(verb, x.user, x.role)
        case "user/revoke":
            command = Manage(verb, x.name, x.role)
        case "role/add":
            command = Manage(verb, role=x.name)
        case "role/grant":
            if x.perm is None:
                raise RequestError(GrpcCode.INVALID, "etcdserver: permission not given")
            command = Manage(verb, role=x.name, permission=x.perm)
        case "role/revoke" | "role/delete":
            command = Manage(verb, role=x.role, permission=Permission(x.key, x.range_end))
        case _:
            command = Manage(verb)
    return await call.write_to_first_group(command)


async def handle_authenticate(call: RequestContext) -> Answer:
    """Check a password and issue a token. An unknown name takes as long as a wrong password."""
    asked, node = parse_request(call.body, AuthRequest), call.node
    await call.refresh_metadata_if_leader_exists()
    if not node.first_group_state.access.enabled:
        raise EtcdError.AUTH_OFF()
    user = node.first_group_state.access.users.get(asked.name)
    digest = await hash_password_in_background(
        call, asked.password, user.password.salt if user else bytes(16)
    )
    user = node.first_group_state.access.users.get(
        asked.name
    )  # the password may have changed during the wait
    if user is None or not hmac.compare_digest(digest, user.password.digest):
        raise EtcdError.BAD_PASSWORD()
    until = int(call.service.clock()) + node.limits.token_seconds
    return {"token": node.first_group_state.access.issue_token(asked.name, until)}


async def handle_auth_status(call: RequestContext) -> Answer:
    await call.await_fresh_metadata()
    access = call.node.first_group_state.access
    return {"enabled": access.enabled, "authRevision": access.revision}


async def handle_user_get(call: RequestContext) -> Answer:
    name = parse_request(call.body, AuthRequest).name
    if await call.authenticate() != name:
        await call.require_root()
    return {"roles": call.node.first_group_state.access.get_user(name).roles}


async def handle_role_get(call: RequestContext) -> Answer:
    role, user = parse_request(call.body, AuthRequest).role, await call.authenticate()
    access = call.node.first_group_state.access
    if not access.has_root_privileges(user) and role not in access.get_user(user).roles:
        raise EtcdError.DENIED()
    kinds = ("", *ENUMS["perm_type"][1:])
    return {
        "perm": [
            {"permType": kinds[p.perm_type], "key": p.key, "range_end": p.range_end}
            for p in access.get_role(role)
        ]
    }


async def handle_user_list(call: RequestContext) -> Answer:
    await call.require_root()
    return {"users": sorted(call.node.first_group_state.access.users)}


async def handle_role_list(call: RequestContext) -> Answer:
    await call.require_root()
    return {"roles": sorted(call.node.first_group_state.access.roles)}


ROUTES: dict[str, Route] = {
    **{f"auth/{verb}": partial(handle_user_or_role_change, verb) for verb in get_args(Verb)},
    "auth/authenticate": handle_authenticate,
    "auth/status": handle_auth_status,
    "auth/user/get": handle_user_get,
    "auth/user/list": handle_user_list,
    "auth/role/get": handle_role_get,
    "auth/role/list": handle_role_list,
}
