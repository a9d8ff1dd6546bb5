"""The line protocol of src/test/go/bench/hosted.go, for the client libraries that Python loads."""

import asyncio
import sys
from collections.abc import Awaitable, Callable

TIMEOUT = 5
LEASE_SECONDS = 10

Emit = Callable[[str], None]
Client = Callable[[str, str, Emit], Awaitable[None]]
Connect = Callable[[str, list[str], str], Awaitable[Client]]


async def keep_renewing(renew: Callable[[], Awaitable[object]]) -> None:
    """Renews as often as etcd's Go client, for libraries that leave this to the application."""
    while True:
        try:
            await asyncio.wait_for(renew(), LEASE_SECONDS / 3)
        except Exception as failure:
            print("renewal:", repr(failure), file=sys.stderr)
            await asyncio.sleep(0.5)
        else:
            await asyncio.sleep(LEASE_SECONDS / 3)


async def serve(connect: Connect) -> None:
    """Runs the calls of standard input concurrently, until it ends."""
    clients: dict[str, Client] = {}

    async def run(call: str, name: str, verb: str, argument: str, password: str = "") -> None:
        def respond(kind: str, text: str = "") -> None:
            print(call, kind, " ".join(text.split()), flush=True)

        try:
            if verb == "open":
                clients[name] = await connect(name, argument.split(","), password)
            else:
                await clients[name](verb, argument, lambda value: respond("value", value))
        except Exception as failure:
            respond("failed", repr(failure))
        else:
            respond("ok")

    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    running: set[asyncio.Task[None]] = set()
    async for line in lines:
        task = asyncio.create_task(run(*line.decode().split()))
        running.add(task)
        task.add_done_callback(running.discard)
