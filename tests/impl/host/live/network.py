"""A network of machines on this one: a namespace for each, and one for the switch between them.

Nothing is made outside these namespaces, so nothing else is touched, and all of it is gone with
them (ip-netns(8), veth(4)).
"""

from __future__ import annotations

import itertools
import os
import shutil
import subprocess
from collections.abc import Sequence

NUMBERS = itertools.count()


class Impossible(Exception):
    """This machine, or this user, can make no namespaces; the text says why."""


def ip(*arguments: str) -> None:
    program = shutil.which("ip")
    if program is None:
        raise Impossible("there is no program ip (iproute2)")
    done = subprocess.run([program, *arguments], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Impossible(f"ip {' '.join(arguments)}: {done.stderr.strip()}")


class Network:
    """``with Network(3) as network``: machines 0, 1, 2 at ``network.address(n)``."""

    def __init__(self, machines: int) -> None:
        # Names of namespaces are the whole machine's; those of other runs have another number.
        stem = f"ballotproof-{os.getpid()}-{next(NUMBERS)}"
        self.names = [f"{stem}-{n}" for n in range(machines)]
        self.switch = f"{stem}-switch"
        self.made: list[str] = []

    def address(self, machine: int) -> str:
        return f"10.77.0.{machine + 1}"

    def __enter__(self) -> Network:
        try:
            for name in (self.switch, *self.names):
                ip("netns", "add", name)
                self.made.append(name)
                ip("-n", name, "link", "set", "lo", "up")
            ip("-n", self.switch, "link", "add", "bridge", "type", "bridge")
            ip("-n", self.switch, "link", "set", "bridge", "up")
            for n, name in enumerate(self.names):
                end = ("peer", "name", "wire", "netns", name)
                ip("-n", self.switch, "link", "add", f"port{n}", "type", "veth", *end)
                ip("-n", self.switch, "link", "set", f"port{n}", "master", "bridge", "up")
                ip("-n", name, "address", "add", f"{self.address(n)}/24", "dev", "wire")
                ip("-n", name, "link", "set", "wire", "up")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for name in self.made:
            ip("netns", "delete", name)
        self.made.clear()

    def on(self, machine: int, command: Sequence[str]) -> list[str]:
        """This command, as it is run on that machine."""
        return ["ip", "netns", "exec", self.names[machine], *command]

    def cut(self) -> None:
        """Nothing gets from one machine to another, and nobody is told: the cables are plugged in
        at the machines, and the switch is off."""
        ip("-n", self.switch, "link", "set", "bridge", "down")

    def mend(self) -> None:
        ip("-n", self.switch, "link", "set", "bridge", "up")
