"""aetcd, which uses grpcio and so gRPC's C core."""

import asyncio

import aetcd

from host import LEASE_SECONDS, TIMEOUT, Client, Emit, keep_renewing, serve


async def connect(_name: str, endpoints: list[str], password: str) -> Client:
    # aetcd takes one host, but gRPC's scheme ipv4 takes a list, of which it uses the first that connects.
    target = "ipv4:" + ",".join(url.removeprefix("http://") for url in endpoints)
    hosts, _, port = target.rpartition(":")
    client = aetcd.Client(
        hosts,
        int(port),
        username="root" if password else None,
        password=password or None,
        timeout=TIMEOUT,
        options={"grpc.use_local_subchannel_pool": 1},  # else the clients of this process share connections
    )
    await client.connect()

    async def call(verb: str, argument: str, emit: Emit) -> None:
        match verb:
            case "put":
                await client.put(argument.encode(), b"value")
            case "get":
                await client.get(argument.encode())
            case "watch":
                async for event in await client.watch(argument.encode()):
                    emit(event.kv.value.decode())
            case "lease":
                lease = await client.lease(LEASE_SECONDS)
                emit(str(lease.id))
                await keep_renewing(lease.refresh)
            case _:
                raise ValueError(verb)

    return call


asyncio.run(serve(connect))
