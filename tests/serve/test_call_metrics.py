"""The metrics count each call under the status with which it ended."""

import asyncio
from types import SimpleNamespace

import pytest

from raft_lab import Cluster
from raft_lab.kv import KVServer
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import NO_LEADER
from raft_lab.tools.serve.etcd_api.member import Directory, Member
from raft_lab.tools.serve.etcd_api.metrics import Metrics
from raft_lab.tools.serve.etcd_api.service import Service
from raft_lab.tools.serve.live import Live

CONTEXT = SimpleNamespace(invocation_metadata=tuple)


class FailingService(Service):
    """Raises the error that it gets as a request."""

    async def Put(self, error):
        raise error


@pytest.mark.parametrize(
    ("error", "code"), [(NO_LEADER, "Unavailable"), (asyncio.CancelledError(), "Canceled"), (KeyError(), "Unknown")]
)
def test_a_failed_call_counts_as_canceled_only_if_it_was_canceled(error, code):
    with Live(Cluster(1, server=KVServer)) as live:
        member = Member(Directory(live, "test"), "S1")

        async def call():
            with pytest.raises(type(error)):
                await FailingService(member).call(wire.METHOD["KV/Put"], error, CONTEXT)

        live.call(call())
        lines = Metrics(member).text().decode().splitlines()

    [handled] = [line for line in lines if line.startswith("grpc_server_handled_total")]
    assert f'grpc_code="{code}"' in handled
