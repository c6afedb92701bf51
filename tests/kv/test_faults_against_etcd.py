"""The same faults on three members of a real etcd and on ours. The Go client and `KV` must see the same.

Before each fault, three clients each watch a key and hold a lock. One talks only to the member that the fault hits, one
only to another member, and one may use any. On the real etcd, each of them exists twice: in Go, and as `KV.connect`.
"""

import contextlib
import subprocess
import threading
import time
from pathlib import Path
from typing import NamedTuple

import pytest

import needs
from kv.cables import Cables
from kv.real_etcd import Member, local_url
from raft_lab import Cluster, Timing
from raft_lab.kv import KV, EtcdError, KVServer, Put, Unknown, value
from raft_lab.kv.clients.concurrency import acquire

pytestmark = pytest.mark.external

MEMBERS = ("S1", "S2", "S3")
ELECTION_S = 4  # etcd has a new leader by then, and has added its second to every lease
PATIENCE_S = 60  # on a busy machine, the real etcd may be this much later


class Seen(NamedTuple):
    """What a client knows, and whether its lock is still in the store. Nobody can tell that during an outage."""

    values: list[str]
    renews: bool
    has_lock: bool | None


class Fault(NamedTuple):
    """What happens, and what each client has seen at its end, and after the repair."""

    kind: str
    ttl: int
    seconds: int
    during: dict[str, Seen]
    after: dict[str, Seen]
    hits_leader: bool = False


UNHARMED = Seen(["during"], True, True), Seen(["during", "after"], True, True)
LEFT_OUT = Seen([], False, False), Seen(["during", "after"], False, False)


def of_one_member(kind, ttl=6, hits_leader=False, **clients):
    during, after = ({name: seen[moment] for name, seen in clients.items()} for moment in (0, 1))
    return Fault(kind, ttl, ttl + ELECTION_S, during, after, hits_leader)


def outage(ttl, seconds, survives):
    during, after = Seen([], survives, None), Seen(["after"], survives, survives)
    return Fault("outage", ttl, seconds, {"any": during, "other": during}, {"any": after, "other": after})


def nightly(fault, name):
    return pytest.param(fault, id=name, marks=pytest.mark.nightly)


FAULTS = [
    # Nobody knows which member the Go client picks, so a client that may use any is left out here.
    pytest.param(of_one_member("cut off", hit=LEFT_OUT, other=UNHARMED), id="cut off"),
    pytest.param(outage(ttl=5, seconds=7, survives=False), id="long outage"),
    nightly(of_one_member("crash", hit=LEFT_OUT, other=UNHARMED, any=UNHARMED), "crash"),
    nightly(of_one_member("crash", 12, True, hit=LEFT_OUT, other=UNHARMED, any=UNHARMED), "crash of the leader"),
    nightly(outage(ttl=24, seconds=3, survives=True), "short outage"),
]


@pytest.mark.sample(1, per="kind")
@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("kind", ["ours", "real"])
def test_clients_see_the_same(kind, fault, request):
    etcd = request.getfixturevalue(kind)
    leader = etcd.leader()
    followers = [name for name in MEMBERS if name != leader]
    hit, other = leader if fault.hits_leader else followers[0], followers[1]
    member_of = {"hit": hit, "other": other, "any": None}
    clients = [(role, client) for role in fault.during for client in etcd.clients(member_of[role], role, fault.ttl)]
    store = etcd.store(other)
    down = {"outage": MEMBERS, "crash": [hit], "cut off": []}[fault.kind]

    def expect(expected, can_read):
        def seen():
            return [Seen(*client.knows(), has_lock(store, client) if can_read else None) for _, client in clients]

        wanted = [expected[role] for role, _ in clients]
        etcd.wait_until(lambda: seen() == wanted)
        assert seen() == wanted

    for name in down:
        etcd.crash(name)
    if fault.kind == "cut off":
        etcd.cut_off(hit)
    store.wait(fault.seconds)
    if fault.kind != "outage":
        put_once(store, "during")
        store.wait(1)
    expect(fault.during, can_read=fault.kind != "outage")

    etcd.cut_off(None)
    for name in down:
        etcd.restart(name)
    store.wait(ELECTION_S)
    put_once(store, "after")
    store.wait(fault.ttl + 1)
    expect(fault.after, can_read=True)

    for _, client in clients:
        if not has_lock(store, client):
            with store.lock(client.lock, ttl=60):  # the next client gets it at once
                assert store.get(f"{client.lock}/", prefix=True).count == 1


def has_lock(store, client):
    return store.get(f"{client.lock}/", prefix=True, serializable=True).count == 1


def put_once(store, text):
    """Write the watched key once, however often a request gets no answer."""
    for _ in range(20):
        with contextlib.suppress(EtcdError, Unknown):
            store.txn(value("seat") == text, failure=Put("seat", text))
            return
        store.wait(1)
    raise AssertionError("etcd takes no write")


class OurClient:
    """A `KV` that watches the key, and holds a lock."""

    def __init__(self, store, lock, ttl):
        self.lock = lock
        self._watch = store.watch("seat")
        self._lease = store.lease(ttl).keep_alive()
        store.run(acquire(lock, self._lease.id))

    def knows(self):
        assert not self._watch.ended
        return [event.kv.value.decode() for event in self._watch.events], self._lease.is_kept_alive


class GoClient:
    """Two processes of the Go client, one for the watch and one for the lock."""

    def __init__(self, etcd, endpoints, lock, ttl):
        self.lock = lock
        self._watch = etcd.start_go_client(endpoints, "watch", "seat")
        self._holder = etcd.start_go_client(endpoints, "lock", lock, str(ttl))
        etcd.wait_until(lambda: self._watch and self._holder)
        assert (self._watch, self._holder) == (["watches"], ["holds"])

    def knows(self):
        return self._watch[1:], "gave up" not in self._holder


class Ours:
    """Three simulated members, with etcd's timing and rules."""

    def __init__(self):
        timing = Timing(heartbeat_ms=100, election_timeout_ms=(1000, 2000))
        self.cluster = Cluster(3, server=KVServer, timing=timing, rules=["pre-vote", "check-quorum", "commit notice"])
        self.crash, self.restart = self.cluster.crash, self.cluster.restart
        self.cluster.run_until(leader=True)
        self.cluster.run(500)

    def leader(self):
        return self.cluster.leader

    def store(self, member):
        return KV(self.cluster, member=member)

    def clients(self, member, role, ttl):
        return [OurClient(self.store(member), role, ttl)]

    def cut_off(self, member):
        if member:
            self.cluster.partition({member})
        elif self.cluster.world.cuts:
            self.cluster.heal()

    def wait_until(self, condition):
        """Do nothing: a simulation is never late."""


class Real:
    """Three processes of etcd. `cleanup` ends them, and all their clients."""

    def __init__(self, folder, go_client, cleanup):
        self._folder, self._go_client, self._cleanup = folder, go_client, cleanup
        self._cables = cleanup.enter_context(contextlib.closing(Cables()))
        self._urls = {name: (local_url(), local_url()) for name in MEMBERS}
        self._relays = {name: self._cables.lead_to(peer) for name, (_, peer) in self._urls.items()}
        self._members = {}
        for name in MEMBERS:
            self.restart(name)
        for member in self._members.values():
            member.wait_until_ready()
        self.store(None).get("seat")  # this waits for a leader

    def restart(self, name):
        client, peer = self._urls[name]
        cluster = ",".join(f"{each}={relay}" for each, relay in self._relays.items())
        options = ("--initial-advertise-peer-urls", self._relays[name], "--pre-vote")
        self._members[name] = Member(self._folder, name, client, peer, cluster, *options)
        self._cleanup.callback(self._members[name].kill)

    def crash(self, name):
        self._members[name].kill()

    def cut_off(self, member):
        self._cables.cut_off(self._relays.get(member))

    def leader(self):
        leads = self.store(None).status()["is leader"]
        return next(name for name, member in self._members.items() if leads[member.endpoint])

    def _endpoints(self, member):
        return ",".join(self._members[name].endpoint for name in ([member] if member else MEMBERS))

    def store(self, member):
        return self._cleanup.enter_context(contextlib.closing(KV.connect(self._endpoints(member), timeout=20)))

    def clients(self, member, role, ttl):
        return [GoClient(self, self._endpoints(member), f"go-{role}", ttl), OurClient(self.store(member), role, ttl)]

    def start_go_client(self, *arguments):
        """Start the program, and return a list that gets the lines that it prints."""
        process = subprocess.Popen([self._go_client, *arguments], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        lines = []

        def read():
            with process:
                while line := process.stdout.readline():
                    lines.append(line.decode().strip())

        reader = threading.Thread(target=read)
        reader.start()
        self._cleanup.callback(reader.join)
        self._cleanup.callback(process.kill)
        return lines

    def wait_until(self, condition):
        deadline = time.monotonic() + PATIENCE_S
        while not condition() and time.monotonic() < deadline:
            time.sleep(0.1)


@pytest.fixture(scope="session")
def go_client(go_compiler, tmp_path_factory):
    program = tmp_path_factory.mktemp("go") / "client"
    source = Path(__file__).with_name("go_client")
    subprocess.run([go_compiler, "build", "-o", program], cwd=source, env=needs.etcds_go_source(), check=True)
    return program


@pytest.fixture
def ours():
    return Ours()


@pytest.fixture
def real(tmp_path, go_client):
    with contextlib.ExitStack() as cleanup:
        yield Real(tmp_path, go_client, cleanup)
