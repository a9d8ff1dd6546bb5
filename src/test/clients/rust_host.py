"""Rust's etcd-client through its binding, which sends the requests of a client one at a time."""

import asyncio

import etcd_client

from host import TIMEOUT, Client, Emit, keep_renewing, serve


async def connect(_name: str, endpoints: list[str], password: str) -> Client:
    options = etcd_client.ConnectOptions()
    if password:
        options = options.with_user("root", password)
    client = await etcd_client.Client(endpoints, options).connect().__aenter__()
    # Renewals must not wait in the binding behind requests that hang.
    renewer = await etcd_client.Client(endpoints, options).connect().__aenter__()

    async def call(verb: str, argument: str, emit: Emit) -> None:
        match verb:
            case "put":
                await asyncio.wait_for(client.put(argument.encode(), b"value"), TIMEOUT)
            case "get":
                await asyncio.wait_for(client.get(argument.encode()), TIMEOUT)
            case "watch":
                async for event in client.watch(argument.encode()):
                    emit(bytes(event.value).decode())
            case "lease":
                emit(argument)
                await keep_renewing(lambda: renewer.lease_keep_alive(int(argument)))
            case _:
                raise ValueError(verb)

    return call


asyncio.run(serve(connect))
