"""A client of the minimal servers. It follows redirects to the leader, and retries until a
deadline."""

from __future__ import annotations

import asyncio
import secrets
import ssl
from asyncio import StreamReader, StreamWriter
from collections.abc import AsyncGenerator, Sequence
from contextlib import asynccontextmanager
from typing import Literal

from msgspec.structs import replace

from ...address import Address, format_server_name
from ...core import NodeId
from ..transport.cluster_identity import ClusterIdentity
from ..transport.error_messages import describe_connection_error
from ..transport.frames import MalformedFrame, Refusal, encode_frame
from ..transport.security import TlsContexts, get_peer_dns_names
from ..transport.sockets import Dialer
from ..transport.streams import close_stream, open_streams
from . import decisions
from .wire import NAME_LENGTH, VALUE_LENGTH, Answer, Call, read_frame

__all__ = ["Client", "InvalidKeyOrValue", "NoAnswer"]

ATTEMPT_S = 2.0
"""How long one server may take before the client tries another."""
PAUSE_S = 0.05


class NoAnswer(Exception):
    """No server answered in time, so a write may or may not take effect. Also raised when every
    server in turn rejects this client, since retrying cannot help."""


class InvalidKeyOrValue(ValueError):
    """A key or value that no server would accept, or a call that its protocol does not have."""


class Client:
    """Makes one call at a time. A write is applied once however often it is retried, because calls
    are numbered, and its session remembers the last number.

    **Errors** NoAnswer; InvalidKeyOrValue for a key or value that is too long or is not valid text.
    """

    def __init__(
        self,
        addresses: Sequence[Address],
        security: TlsContexts,
        deadline_s: float = 30.0,
        belonging: ClusterIdentity | None = None,
    ) -> None:
        self.belonging = belonging or ClusterIdentity()
        self.ways = [Dialer(address) for address in addresses]
        self.security, self.deadline_s = security, deadline_s
        self.name = secrets.randbits(62)
        self._caller = decisions.Caller()
        self.target: NodeId = 0
        self.connection: tuple[StreamReader, StreamWriter] | None = None
        self.last = "nobody was asked"
        self.refusals = 0

    @property
    def number(self) -> int:
        """The number of the latest call."""
        return self._caller.number

    @number.setter
    def number(self, number: int) -> None:
        self._caller = replace(self._caller, number=number)

    async def write(self, key: str, value: str) -> None:
        validate_key_or_value("name", key, NAME_LENGTH)
        validate_key_or_value("value", value, VALUE_LENGTH)
        async with self._within_deadline():
            while True:
                if decisions.wants_session(self._caller):
                    await self._open_session()
                call = self._number_call("write", key, value, self._caller.session)
                answer = await self._retry(call)
                if answer.session != 0:
                    return
                self._caller = decisions.without_session(self._caller)
                if not decisions.may_repeat(self._caller):
                    raise NoAnswer("the write may have taken effect, but its session has expired")

    async def read(self, key: str) -> str | None:
        validate_key_or_value("name", key, NAME_LENGTH)
        return (await self.call_with_retries(self._number_call("read", key, None, 0))).value

    async def _open_session(self) -> None:
        answer = await self._retry(replace(self._number_call("read", "", None, 0), opens=True))
        name = answer.session if isinstance(answer.session, int) else None
        self._caller = decisions.with_session(self._caller, name)

    def _number_call(
        self, name: Literal["read", "write"], key: str, value: str | None, session: int | None
    ) -> Call:
        self._caller = decisions.with_call(self._caller)
        return Call(self.name, self.number, name, key, value, self.belonging.name, session)

    async def call_with_retries(self, call: Call) -> Answer:
        async with self._within_deadline():
            return await self._retry(call)

    @asynccontextmanager
    async def _within_deadline(self) -> AsyncGenerator[None]:
        try:
            async with asyncio.timeout(self.deadline_s):
                yield
        except TimeoutError:
            await self.close()
            raise NoAnswer(f"no answer in {self.deadline_s:g} s; last: {self.last}") from None

    async def _retry(self, call: Call) -> Answer:
        self.refusals = 0
        while self.refusals < len(self.ways):
            answer = await self.try_one_server(call)
            if answer is not None:
                return answer
            await asyncio.sleep(PAUSE_S)
        raise NoAnswer(f"every server refuses this client; last: {self.last}")

    async def try_one_server(self, call: Call) -> Answer | None:
        """Send a call to one server. Return None if it must be retried, there or elsewhere."""
        at = format_server_name(self.target)
        refusals, self.refusals = self.refusals, 0
        try:
            async with asyncio.timeout(ATTEMPT_S):
                answer = await self.send_call(call)
        except TimeoutError:
            self.last = f"{at} takes too long"
        except (OSError, MalformedFrame) as error:
            self.last = f"{at}: {describe_connection_error(error)}"
            if isinstance(error, (ssl.SSLError, MalformedFrame)):
                self.refusals = refusals + 1
        else:
            if isinstance(answer.invalid, str):
                await self.close()
                raise InvalidKeyOrValue(f"{at}: {answer.invalid}")
            if answer.refused is None:
                return answer
            self.last = f"{at}: {answer.refused}"
            if answer.leader == self.target:
                return None
            if answer.leader is not None and answer.leader < len(self.ways):
                await self.close()
                self.target = answer.leader
                return None
        await self.close()
        self.target = (self.target + 1) % len(self.ways)
        return None

    async def call_once(self, to: NodeId, call: Call) -> Answer:
        """Call one server. Only connecting is retried, so the call takes effect at most once."""
        at = format_server_name(to)
        if to != self.target:
            await self.close()
        self.target, self.last = to, "it takes too long to connect"
        try:
            async with asyncio.timeout(self.deadline_s):
                while self.connection is None:
                    try:
                        await self.connect()
                    except ConnectionError as error:
                        self.last = describe_connection_error(error)
                        await asyncio.sleep(PAUSE_S)
                self.last = "the request was sent, and no output followed"
                answer = await self.send_call(call)
        except TimeoutError:
            raise NoAnswer(f"no answer from {at} in {self.deadline_s:g} s: {self.last}") from None
        except (OSError, MalformedFrame) as error:
            raise NoAnswer(f"no answer from {at}: {describe_connection_error(error)}") from None
        finally:
            await self.close()
        if answer.refused is not None:
            raise NoAnswer(f"{at}: {answer.refused}")
        if isinstance(answer.invalid, str):
            raise InvalidKeyOrValue(f"{at}: {answer.invalid}")
        return answer

    async def connect(self) -> tuple[StreamReader, StreamWriter]:
        if self.connection is not None and self.connection[0].at_eof():
            await self.close()  # a call that is sent there would count as unanswered
        if self.connection is None:
            sock = await self.ways[self.target].connect()
            self.connection = await open_streams(
                sock, self.security.client_context, format_server_name(self.target)
            )
        return self.connection

    async def send_call(self, call: Call) -> Answer:
        reader, writer = await self.connect()
        self.belonging.require_same_cluster(
            format_server_name(self.target), None, get_peer_dns_names(writer)
        )
        self._caller = decisions.with_copy(self._caller)
        writer.write(encode_frame(call))
        await writer.drain()
        while True:
            match await read_frame(reader):
                case Answer() as answer:
                    if answer.number == call.number:
                        self._caller = decisions.with_answer(self._caller)
                        return answer  # other answers belong to calls that timed out
                case Refusal(why):
                    raise MalformedFrame(why)
                case None:
                    raise ConnectionError("the connection was closed")
                case other:
                    raise MalformedFrame(f"{type(other).__name__} instead of an answer")

    async def close(self) -> None:
        if self.connection is not None:
            _, writer = self.connection
            self.connection = None
            await close_stream(writer)


def validate_key_or_value(what: str, text: str, most: int) -> None:
    """Check the length and the encoding of a key or value. **Errors** InvalidKeyOrValue."""
    if len(text) > most:
        raise InvalidKeyOrValue(f"the {what} has {len(text):,} characters; the limit is {most:,}")
    try:
        text.encode()
    except UnicodeEncodeError:
        raise InvalidKeyOrValue(f"the {what} is not valid UTF-8 text") from None
