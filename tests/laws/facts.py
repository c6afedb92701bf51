"""All that users can see of clusters and handles, in a form that can be compared, and the laws that all runs share."""

import copy
import pickle
import warnings

from raft_lab import Cluster
from raft_lab.kv import Clients

TABLES = (
    "servers", "logs", "ledger", "snapshots", "messages", "all_messages", "agenda", "branches", "violations", "commits",
    "operations", "leaders", "events",
)  # fmt: skip


def of_servers(cluster):
    world = cluster.world
    return cluster.time_ms, dict(world.servers), list(cluster.messages), world.crashed, world.paused, world.cuts


def of_watch(watch):
    return watch.events, watch.ended, watch.server


def of_process(process):
    return process.done, process.result, repr(process.error)


def of_electors(electors):
    return (
        [(str(pod), pod.settings) for pod in electors.pods.values()],
        list(electors.timeline.events),
        list(electors.leases),
        list(electors.guarded.writes),
        electors.overlaps(),
    )


def of_clients(cluster):
    clients = Clients(cluster)
    calls = [(asked.client, asked.call.request, repr(asked.call.outcome)) for asked in clients.asked]
    pods = [of_electors(electors) for electors in clients.elections.values() if electors.has_begun]
    return of_servers(cluster), [repr(process) for process in clients.processes], calls, pods


def from_code(code, name="cluster"):
    variables = {}
    exec(f"from raft_lab import *\n{code}", variables)
    return variables[name]


def twins_of(cluster, folder, with_clients=False):
    """Return the same run in all the ways in which it can be kept."""
    cluster.save(folder / "run.json", with_clients=with_clients)
    return {
        "file": Cluster.load(folder / "run.json"),
        "line": Cluster.from_share(cluster.share(with_clients=with_clients)),
        "copy": copy.copy(cluster),
        "pickle": pickle.loads(pickle.dumps(cluster)),
    }


def check_same_present_and_future(cluster, twins, facts, ms):
    here, present = cluster.now, facts(cluster)
    cluster.run(ms)
    future = facts(cluster)
    for name, twin in twins.items():
        assert (facts(twin), twin.differs) == (present, ""), name
        twin.run(33.3)  # it must not matter into which calls a run is split
        twin.run(ms - 33.3)
        assert facts(twin) == future, name

    cluster.goto(here)
    cluster.run(ms)
    assert facts(cluster) == future


def check_views(cluster):
    tables = cluster.tables.of_remaining_steps()
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", "This table is empty, because no message is in flight")
        for name in TABLES:
            assert getattr(tables, name).to_html(), name
    assert cluster._repr_mimebundle_()
    cluster.lab(show="everything").close()

    traces = [trace for trace in cluster.timeline().data if trace.name.endswith("leader")]
    bars = [bar for trace in traces for bar in zip(trace.y, trace.base, trace.x, strict=True)]
    for period in tables.leaders.query("leader != 'nobody' and duration_ms > 0").itertuples():
        own_bars = [(begin, begin + length) for server, begin, length in bars if server == period.leader]
        assert any(begin - 1e-6 <= period.from_ms and period.until_ms <= end + 1e-6 for begin, end in own_bars)


def heal(cluster):
    """Repair all faults, and then switch off the removed servers, which would disturb the others."""
    for name in sorted(cluster.world.crashed):
        cluster.restart(name)
    for name in sorted(cluster.world.paused):
        cluster.wake(name)
    if cluster.world.cuts:
        cluster.heal()
    cluster.run(1500)
    for name in cluster.servers:
        if name not in cluster.world.ghosts.committed.configuration.members:
            cluster.crash(name)
