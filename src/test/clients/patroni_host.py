"""Patroni's class for etcd's JSON gateway, with the calls that the HA loop of a primary makes."""

import asyncio
import logging
import os
import time

from patroni.dcs.etcd3 import Etcd3
from patroni.postgresql.mpp import get_mpp
from patroni.version import __version__

from host import Client, Emit, serve


def cycle(store: Etcd3) -> None:
    """Raises an exception where Patroni would demote its primary, or leave it demoted."""
    cluster = store.get_cluster()
    position = time.monotonic_ns()  # the WAL of a busy database advances in each cycle
    if cluster.is_unlocked():
        leads = store.attempt_to_acquire_leader()
    else:
        leads = store.update_leader(cluster.leader if __version__.startswith("3.") else cluster, position)
    if not leads:
        raise RuntimeError("the leader lock was not updated")
    store.touch_member({"state": "running", "xlog_location": position})


async def connect(name: str, endpoints: list[str], password: str) -> Client:
    settings: dict[str, object] = {
        "scope": name,
        "name": "primary",
        "ttl": 30,
        "retry_timeout": 7,  # with the defaults of 10 s, a fault would end before Patroni gives up
        "loop_wait": 6,
        "hosts": [url.partition("://")[2] or url for url in endpoints],
        "use_proxies": len(endpoints) == 1,  # else Patroni discovers the other members
    }
    if endpoints[0].startswith("https://"):
        settings["protocol"] = "https"
        settings |= {key: os.environ[f"ETCDCTL_{key.upper()}"] for key in ("cacert", "cert", "key")}
    if password:
        settings |= {"username": "root", "password": password}
    store = await asyncio.to_thread(Etcd3, settings, get_mpp({}))
    one_at_a_time = asyncio.Lock()

    async def call(verb: str, argument: str, _emit: Emit) -> None:
        async with one_at_a_time:
            match verb:
                case "cycle":
                    await asyncio.to_thread(cycle, store)
                case "prefer":
                    await asyncio.to_thread(store._client.set_base_uri, argument)
                case _:
                    raise ValueError(verb)

    return call


logging.basicConfig(level=logging.INFO, format="%(asctime)s %(threadName)s %(message)s")
asyncio.run(serve(connect))
