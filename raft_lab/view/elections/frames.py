"""An election in Kubernetes as JSON for the browser: spans of time, marks at moments, and all versions of the record.

These lists only grow until the cluster goes to another time or branch, so the browser gets only what is new. Spans that
have not ended are sent again each time.
"""

from bisect import bisect_left
from collections.abc import Iterator
from itertools import islice

from raft_lab.kube import ApiError, explain
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors, Lease
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.history import is_chosen
from raft_lab.kube.pods.timeline import CUT, DOWN, PAUSED, WORKS, Interval
from raft_lab.kube.records import BadRecord, LeaderElectionRecord
from raft_lab.kv import EtcdError, KeyValue
from raft_lab.kv.store.store import Store
from raft_lab.sim import Step
from raft_lab.sim.actions import Instruct
from raft_lab.view.elections.marks import Marks, mark, writer_of
from raft_lab.view.elections.servers import CRASHED, LEADS, ServerHistory, steps_since
from raft_lab.view.lab.answers import Json

STATES = {PAUSED: "paused", DOWN: "down", CUT: "cut off"}
Deed = tuple[int, str]  # when a user did something, and what
MOST_STORED = 1500  # the number of characters to show of a stored value


class ElectionRecording:
    """Everything that the browser needs to know about an election.

    `code` contains the lines of Python that are not on the cluster's tape: those that create these electors, and the
    clicks on a live cluster, which deletes old steps.
    """

    def __init__(self, electors: Electors, title: str = "", code: str = "") -> None:
        self.electors = electors
        self.title = title
        self.kind = kind_of(electors.settings.resource)
        self.code = code
        self._opened = electors.cluster.now
        self._ends = electors.cluster.branches  # the ends of the runs that users have seen
        self.begin()

    def begin(self) -> None:
        """Let the next news contain everything."""
        electors = self.electors
        self._timeline = electors.timeline  # the electors have another one after the cluster has gone elsewhere
        self._replaces = True
        self._lists: dict[str, list[Json]] = {"spans": [], "marks": [], "versions": []}
        self._servers = ServerHistory(electors.cluster.tape.start)
        self._news = Marks(electors, self._pod_of, self._servers.stored)
        self._sent_spans: set[tuple[str, str, int]] = set()

    def whole(self) -> Json:
        """Return everything up to now."""
        return {**self.news(), **self._lists}

    def news(self) -> Json:
        """Return what has happened since the last call. If it `replaces` everything, the cluster has gone elsewhere."""
        if self.electors.timeline is not self._timeline:
            self.begin()
        replaces, self._replaces = self._replaces, False
        known = {name: len(items) for name, items in self._lists.items()}
        self._lists["marks"] += sorted([*self._step_marks(), *self._news.news()], key=lambda mark: int(mark["at"]))
        self._lists["spans"] += self._closed_spans()
        self._lists["versions"] += map(self._version, self.electors.leases[known["versions"] :])
        added = {name: items[known[name] :] for name, items in self._lists.items()}
        return {**self._current(), "replaces": replaces, **added}

    def _current(self) -> Json:
        electors, driver = self.electors, self.electors.cluster.driver
        open_intervals = (interval for interval in electors.timeline.intervals() if interval.end_us is None)
        return {
            "now_us": electors.now_us,
            "live": {"paused": driver.paused} if driver is not None else None,
            "title": self.title,
            "object": f"{self.kind.name} {electors.namespace}/{electors.election}",
            "key": self.kind.key(electors.namespace, electors.election).decode(),
            "pods": list(electors.pods),
            "servers": list(electors.cluster.servers),
            "clocks": {name: f"{pod.clock.speed:g}" for name, pod in electors.pods.items()},
            "open": [*map(self._span, open_intervals), *self._servers.open.values()],
            **self._runs(),
        }

    def _runs(self) -> Json:
        """Return the lines of Python that do the same as users did since the picture was opened, and their runs."""
        cluster, shared = self.electors.cluster, self._opened
        if cluster.driver is not None:
            self._ends = []  # a live cluster deletes old steps
            return {"script": self.code, "step": cluster.now.id, "run": cluster.now.id, "runs": []}
        steps = set(cluster.history)
        while shared not in steps and shared.parent is not None:  # users have changed what happened before
            shared = shared.parent
        went_back = f"electors.goto({shared.schedule.now_us / SECOND:.12g})" if shared is not self._opened else ""
        ends: dict[tuple[Deed, ...], Step] = {}  # if users did the same at the same times, it is the same run
        for end in (*self._ends, cluster.now):
            deeds = _deeds(end)
            ends[deeds] = max(ends.get(deeds, end), end, key=lambda step: step.schedule.now_us)
        self._ends = list(ends.values())
        begun = {step.id for end in self._ends for step in end.path()[:-1]}  # runs that go on do not end here
        runs, known = list[Json](), set[Deed]()
        for deeds, end in ends.items():
            if end.id not in begun:
                us, action = next((deed for deed in deeds if deed not in known), (0, "no later actions"))
                title = f"began at {us / SECOND:.1f} s: {action}" if runs else "the first run"
                runs.append({"tip": end.id, "title": title})
                known.update(deeds)
        return {
            "script": "\n".join(filter(None, (self.code, went_back, self.electors.code(since=shared)))),
            "step": cluster.now.id,
            "run": ends[_deeds(cluster.now)].id,
            "runs": runs,
        }

    # Spans

    def _closed_spans(self) -> Iterator[Json]:
        for interval in self.electors.timeline.intervals():
            key = (interval.who, interval.what, interval.begin_us)
            if interval.end_us is not None and key not in self._sent_spans:
                self._sent_spans.add(key)
                yield self._span(interval)
        ended, self._servers.spans = self._servers.spans, []
        yield from ended

    def _span(self, interval: Interval) -> Json:
        who, text = self._pod_of(interval.who), STATES.get(interval.what, "")
        if interval.what == WORKS and self.electors.guarded.fencing != NONE:
            calls = self.electors.network.calls
            later = islice(calls, bisect_left(calls, interval.begin_us, key=lambda call: call.sent_us), None)
            write = next((call for call in later if (call.pod, call.to) == (interval.who, "store")), None)
            text = f"token {self.electors.guarded.token_of(write.request)}" if write else ""
        times = {"from": interval.begin_us, "to": interval.end_us}
        return {"lane": who, "what": interval.what, **times, "text": text, "term": 0}

    def _pod_of(self, identity: str) -> str:
        """Return the pod with this identity, which may be that of an earlier process."""
        pods = self.electors.pods
        if identity in pods:  # another pod may use the same identity
            return identity
        by_identity = {pod.identity: name for name, pod in pods.items()}
        stem = identity.rpartition("_")[0]
        return by_identity.get(identity) or (stem if stem in pods else identity)

    def _step_marks(self) -> Iterator[Json]:
        """Yield marks for new speeds of clocks, for Raft leaders after term 1, and for crashed servers."""
        for step in steps_since(self.electors.cluster.now, self._servers.tip):
            match step.action:
                case Instruct(client=self.electors.name, how=how) if speed := how.by_name.get("speed"):
                    pod = how.by_name.get("name", *how.by_place)
                    yield mark("events", "clock", step.schedule.now_us, pod, "", f"{pod}'s clock runs at {speed:g}×")
        for span in self._servers.look(self.electors.cluster.now):
            server, at = span["lane"], span["from"]
            if span["what"] == CRASHED:
                yield mark("raft", "crash", at, "", "", f"{server} crashes")
            if span["what"] == LEADS and span["term"] > 1:
                yield mark("raft", "elected", at, "", "", f"{server} becomes the Raft leader in term {span['term']}")

    # The record

    def _version(self, lease: Lease) -> Json:
        found = stored_record(self.electors, lease.revision)
        record = lease.record or LeaderElectionRecord()
        return {
            "at": lease.us,
            "by": writer_of(lease),
            "revision": lease.revision,
            "holder": self._pod_of(record.holder_identity),
            "until": lease.us + record.lease_duration_seconds * 1_000_000,
            "stored": found.value.decode(errors="backslashreplace")[:MOST_STORED] if found else "",
            "fields": [list(row) for row in explained(found) if row[0] != "resourceVersion"],
        }


def stored_record(electors: Electors, revision: int = 0) -> KeyValue | None:
    """Return the record in etcd at a revision or now, from the member that has applied the most entries."""
    states = electors.cluster.world.servers.values()
    store: Store = max((state.machine.data for state in states), key=lambda store: int(store.revision))
    try:
        return store.at(revision).get(kind_of(electors.settings.resource).key(electors.namespace, electors.election))
    except EtcdError:  # compacted
        return None


def _deeds(end: Step) -> tuple[Deed, ...]:
    return tuple((step.schedule.now_us, str(step.action)) for step in end.path() if is_chosen(step))


def explained(found: KeyValue | None) -> list[tuple[str, str, str]]:
    """Return the name, value and meaning of each field of a stored record, or nothing if it cannot be read."""
    try:
        return list(explain(from_store(found)).rows) if found else []
    except (BadRecord, ApiError):
        return []
