"""What it costs a gRPC request that the client port also answers HTTP: `python -m benchmarks.client_port`.

The port passes the bytes of gRPC on to the port of gRPC's own server. The same requests go through both in turn.
"""

import asyncio
import statistics
import subprocess
import sys

import grpc

from benchmarks.processor_time import message, method, used_seconds

REQUESTS, ROUNDS = 500, 9
SERVER = """
import time
from raft_lab import Cluster
from raft_lab.tools import serve
from raft_lab.kv.server import KVServer
from raft_lab.cli.serve import AS_ETCD

cluster = Cluster(3, server=KVServer, timing=AS_ETCD)
with serve.etcd(cluster) as endpoints:
    while cluster.leader is None:
        time.sleep(0.1)
    listener = endpoints._listeners[cluster.leader]
    print(endpoints.by_server[cluster.leader], f"unix://{listener.grpc_address}", flush=True)
    time.sleep(3600)
"""
CONTENT = {
    "KV/Put": lambda number: message("PutRequest")(key=b"k%d" % (number % 100), value=b"v" * 100),
    "KV/Range": lambda number: message("RangeRequest")(key=b"k%d" % (number % 100), serializable=True),
}


async def cost(call, content, process):
    """Milliseconds of the server's processor time for a request."""
    before = used_seconds([process])
    for number in range(REQUESTS):
        await call(content(number))
    return (used_seconds([process]) - before) / REQUESTS * 1000


async def main():
    with subprocess.Popen([sys.executable, "-c", SERVER], stdout=subprocess.PIPE, text=True) as process:
        channels = [grpc.aio.insecure_channel(endpoint) for endpoint in process.stdout.readline().split()]
        for name, content in CONTENT.items():
            costs = [[await cost(method(one, name), content, process) for one in channels] for _ in range(ROUNDS)]
            through, direct = map(statistics.median, zip(*costs, strict=True))
            print(f"{name:10} {through:6.2f} ms, without the client port {direct:6.2f} ms")
        process.terminate()


if __name__ == "__main__":
    asyncio.run(main())
