"""Simulated threads for slow work, which detect a use of the state machines during a job."""

from functools import cache, partial

NUMBERS = {"index", "keys", "revision", "size", "__class__"}
"""What the first thread may read at any time."""

_nodes = []


class DataRace(BaseException):
    """The gateway would turn an Exception into a response."""


@cache
def guard(kind):
    def get_attribute(self, name):
        if name not in NUMBERS:
            raise DataRace(f"{kind.__name__}.{name} is used during slow work")
        return object.__getattribute__(self, name)

    return type(kind.__name__, (kind,), {"__getattribute__": get_attribute})


def close_waiting_tasks():
    """Python warns of a coroutine that is dropped before it has started."""
    while _nodes:
        for _, task in _nodes.pop()._sleeping:
            task.steps.close()


def add_slow_threads(world, choose_duration_ms):
    """Give threads to all servers, also to those that start later, and return the list to which
    their jobs are added. A job takes effect at its end."""
    jobs, start = [], world.start

    def start_thread(server, job):
        machines = [x.machine for x in server.node.replicas.values()]
        kinds = [(x, type(x)) for machine in machines for x in (machine, machine.keys)]
        for x, kind in kinds:
            x.__class__ = guard(kind)

        def run_job():
            for x, kind in kinds:
                x.__class__ = kind
            job()

        jobs.append(job)
        world.schedule_after(
            choose_duration_ms(), partial(world._run_event_when_server_unpaused, server, run_job)
        )

    def add_thread(server):
        _nodes.append(server.node)
        server.node.slow_work.start_thread = partial(start_thread, server)

    def start_with_thread(n, *options):
        start(n, *options)
        add_thread(world.up[n])

    for server in world.up.values():
        add_thread(server)
    world.start = start_with_thread
    return jobs
