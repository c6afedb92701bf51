"""Send the same requests to our store and to etcd, and compare all responses, events and checksums.

The comparison leaves out only what etcd leaves undefined: the order between watchers, and the order of a lease's keys.
The time that a lease has left is compared as exactly as a client can know when it was granted.
An etcd before 3.4.36 or 3.5.18 can lose the deletions of the compacted revision. To match it, the pair removes ours.
"""

from dataclasses import fields, replace

from kv.real_etcd import HashKV
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import (
    Compaction,
    DeleteRange,
    LeaseGrant,
    LeaseKeepAlive,
    LeaseLeases,
    LeaseRevoke,
    LeaseTimeToLive,
    WatchCreate,
)
from raft_lab.kv.protocol.wire import to_message
from raft_lab.kv.server import apply
from raft_lab.kv.store import watch_stream
from raft_lab.kv.store.encoding import hash_kv
from raft_lab.kv.store.store import Store

NOW = 1 << 40
"""Stands for the present revision in generated requests: `NOW - 2` means two revisions ago."""


def with_real_revisions(request, now):
    """Return the request with each revision near `NOW` replaced by the matching one near `now`."""
    if isinstance(request, tuple):
        return tuple(with_real_revisions(part, now) for part in request)
    if type(request) is int and abs(request - NOW) < 1000:
        return request - NOW + now
    if hasattr(request, "__dataclass_fields__"):
        return replace(request, **{f.name: with_real_revisions(getattr(request, f.name), now) for f in fields(request)})
    return request


class Pair:
    """Our store and an etcd, real or recorded, which get the same requests."""

    def __init__(self, etcd):
        self.etcd = etcd
        self.store = Store()
        self.stream = watch_stream.WatchStream()
        self.told = {}
        self.theirs = etcd.open_stream()
        self.given = {}  # lease -> between which two moments it was given or renewed, in µs
        self.calls = 0

    def reset(self):
        """Delete all keys, leases, watchers and history. Only the revision continues."""
        self.theirs.close()
        self.theirs, self.stream, self.told = self.etcd.open_stream(), watch_stream.WatchStream(), {}
        for lease in self.ask(LeaseLeases()).leases:
            self.ask(LeaseRevoke(lease))
        self.ask(DeleteRange("\0", "\0"))
        self.ask(Compaction(self.store.revision, physical=True))

    def ask(self, request):
        """Send a request to both, and check that the responses are equal."""
        self.calls += 1
        request = with_real_revisions(request, self.store.revision)
        if isinstance(request, str):
            return self.ask_stream(*request.split())
        if isinstance(request, WatchCreate):
            return self.create(request)
        if isinstance(request, Compaction):
            self.wait()
        before = self.etcd.clock_us()
        theirs = self.etcd.ask(request)
        after = self.etcd.clock_us()
        if isinstance(request, LeaseGrant) and request.id == 0 and not isinstance(theirs, EtcdError):
            request = replace(request, id=theirs.id)  # etcd chooses a random id
        ours = self.ours(request, before)
        if isinstance(request, LeaseGrant | LeaseKeepAlive) and not isinstance(ours, EtcdError):
            self.given[ours.id] = before, after
        if isinstance(request, LeaseTimeToLive) and ours.ttl >= 0:
            granted_after, granted_before = self.given[request.id]
            least_left = ours.granted_ttl + (granted_after - after) // 10**6
            most_left = ours.granted_ttl + (granted_before - before) // 10**6
            assert least_left <= theirs.ttl <= most_left, f"etcd said {theirs!r}, not {least_left} to {most_left} s"
            theirs = replace(theirs, ttl=ours.ttl, keys=tuple(sorted(theirs.keys)))
        assert ours == theirs, f"to {request!r} we said {ours!r}, etcd {theirs!r}"
        self.stream, told = watch_stream.poll(self.stream, self.store)
        self.note(*told)
        return ours

    def ours(self, request, clock_us):
        if isinstance(request, HashKV):
            try:
                return hash_kv(self.store, request.revision)
            except EtcdError as error:
                return error
        self.store, answer = apply(self.store, request, clock_us)
        if self.etcd.loses_compacted_deletions:
            self.store = replace(self.store, base_deletions=())
        return answer

    # Watchers

    def create(self, request):
        self.wait()
        self.stream, begun = watch_stream.create(self.stream, self.store, request)
        self.stream, told = watch_stream.poll(self.stream, self.store)
        self.theirs.send(create_request=to_message(request))
        self.note(begun, *told)
        self.wait()

    def ask_stream(self, verb, name="0"):
        self.wait()
        if verb == "progress":
            # etcd 3.4.23 answers without a look at the watchers. serve/test_etcd_restarts.py shows that departure.
            self.note(*watch_stream.progress(watch_stream.WatchStream(), self.store))
            self.theirs.send(progress_request={})
        else:
            self.stream, told = watch_stream.cancel(self.stream, self.store, int(name))
            self.note(*told)
            self.theirs.send(cancel_request={"watch_id": int(name)})
        self.wait()

    def note(self, *responses):
        for response in responses:
            self.told.setdefault(response.watch_id, []).append(response)

    def wait(self):
        """Wait for the real watchers, and check that they have received the same responses as ours."""
        self.theirs.wait({name: len(responses) for name, responses in self.told.items()})
        assert self.told == self.theirs.told, f"our watchers received {self.told}, and etcd's {self.theirs.told}"

    def play(self, calls):
        """Make these calls. Compare the watchers after each one, and the checksums at the end."""
        for call in calls:
            self.ask(call)
            self.wait()
        self.check()

    def check(self):
        """Check that the watchers have received the same, and that both stores have the same checksum."""
        self.wait()
        self.ask(HashKV())
