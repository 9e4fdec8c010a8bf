"""The gateway's routes for users, roles and tokens."""

from __future__ import annotations

import hmac
from functools import partial
from typing import Annotated, get_args

from msgspec import Meta

from ..access import Manage, Password, Permission, Verb, hashed
from ..api import ENUMS, Answer, Key, Message, parsed
from ..errors import Code, Failure, Why
from ..tasks import Task, parked
from .call import Call, Route

__all__ = ["ROUTES"]

MOST_HASHING = 64
Name = Annotated[str, Meta(max_length=256)]


class Options(Message, frozen=True):
    no_password: bool = False


class Asked(Message, frozen=True):
    """The fields of all auth requests. The path decides whether ``name`` is a user or a role."""

    name: Name = ""
    user: Name = ""
    role: Name = ""
    password: str = ""
    hashed_password: str = ""
    options: Options = Options()
    perm: Permission | None = None
    key: Key = b""
    range_end: Key = b""


async def digest_of(call: Call, password: str, salt: bytes) -> bytes:
    service = call.service
    if service.hashing >= MOST_HASHING:
        raise Why.BUSY()

    def done(task: Task, digest: bytes) -> None:
        service.hashing -= 1
        task.resume(digest)

    service.hashing += 1
    work = partial(hashed, password, salt)
    digest: bytes = await parked(lambda task: service.aside(work, partial(done, task)))
    return digest


async def manage(verb: Verb, call: Call) -> Answer:
    x = parsed(call.body, Asked)
    await call.root()
    match verb:
        case "user/add" | "user/changepw":
            if x.hashed_password:
                raise Failure(Code.UNIMPLEMENTED, "hashedPassword is not taken; send the password")
            salt, secret = call.node.chance.randbytes(16), call.node.chance.randbytes(32)
            digest = b"" if x.options.no_password else await digest_of(call, x.password, salt)
            await call.root()  # check again after the wait
            command = Manage(verb, x.name, password=Password(salt, digest, secret))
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
                raise Failure(Code.INVALID, "etcdserver: permission not given")
            command = Manage(verb, role=x.name, permission=x.perm)
        case "role/revoke" | "role/delete":
            command = Manage(verb, role=x.role, permission=Permission(x.key, x.range_end))
        case _:
            command = Manage(verb)
    return await call.write(command)


async def authenticate(call: Call) -> Answer:
    """Check a password and issue a token. An unknown name takes as long as a wrong password."""
    asked, node = parsed(call.body, Asked), call.node
    await call.refresh()
    if not node.state.access.enabled:
        raise Why.AUTH_OFF()
    user = node.state.access.users.get(asked.name)
    digest = await digest_of(call, asked.password, user.password.salt if user else bytes(16))
    user = node.state.access.users.get(asked.name)  # the password may have changed during the wait
    if user is None or not hmac.compare_digest(digest, user.password.digest):
        raise Why.BAD_PASSWORD()
    until = int(call.service.clock()) + node.limits.token_seconds
    return {"token": node.state.access.token(asked.name, until)}


async def status(call: Call) -> Answer:
    await call.refresh()
    access = call.node.state.access
    return {"enabled": access.enabled, "authRevision": access.revision}


async def user_get(call: Call) -> Answer:
    name = parsed(call.body, Asked).name
    if await call.known() != name:
        await call.root()
    return {"roles": call.node.state.access.user(name).roles}


async def role_get(call: Call) -> Answer:
    role, user = parsed(call.body, Asked).role, await call.known()
    access = call.node.state.access
    if not access.is_root(user) and role not in access.user(user).roles:
        raise Why.DENIED()
    kinds = ("", *ENUMS["perm_type"][1:])
    return {
        "perm": [
            {"permType": kinds[p.perm_type], "key": p.key, "range_end": p.range_end}
            for p in access.role(role)
        ]
    }


async def users(call: Call) -> Answer:
    await call.root()
    return {"users": sorted(call.node.state.access.users)}


async def roles(call: Call) -> Answer:
    await call.root()
    return {"roles": sorted(call.node.state.access.roles)}


ROUTES: dict[str, Route] = {
    **{f"auth/{verb}": partial(manage, verb) for verb in get_args(Verb)},
    "auth/authenticate": authenticate,
    "auth/status": status,
    "auth/user/get": user_get,
    "auth/user/list": users,
    "auth/role/get": role_get,
    "auth/role/list": roles,
}
