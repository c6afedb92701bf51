"""An election in Kubernetes as JSON for the browser: spans of time, marks at moments, and all versions of the record.

These lists only grow until the cluster goes to another time or branch, so the browser gets only what is new. Spans that
have not ended are sent again each time.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator
from itertools import islice

from raft_lab.kube.api.objects import kind_of
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.observer import LeaseVersion
from raft_lab.kube.pods.timeline import CUT, DOWN, PAUSED, WORKS, Interval, drawn_intervals
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.sim import Step
from raft_lab.sim.actions import Instruct
from raft_lab.view.elections.fence import MayWrite
from raft_lab.view.elections.marks import STORE, Marks, mark, writer_of
from raft_lab.view.elections.record import explained_fields, record_key, stored_record
from raft_lab.view.elections.runs import encode_runs, ends_of_runs, user_actions
from raft_lab.view.elections.servers import CRASHED, LEADS, ServerHistory, steps_since
from raft_lab.view.payload import Json

MAX_VALUE_CHARS = 1500  # the number of characters to show of a stored value
_FAULT_LABELS = {PAUSED: "paused", DOWN: "down", CUT: "cut off"}


class ElectionRecording:
    """Everything that the browser needs to know about an election.

    Attributes:
        electors: the pods of the election.
        title: a line above the picture.
        code: the lines of Python that are not on the cluster's tape: those that create these electors, and the clicks
            on a live cluster, which deletes old steps.
        may_write: a student's function that guards the printer, or None.
    """

    def __init__(self, electors: Electors, title: str = "", code: str = "", may_write: MayWrite | None = None) -> None:
        self.electors = electors
        self.title = title
        self.code = code
        self.may_write = may_write
        self._opened_at = electors.cluster.now
        self._ends_of_runs = electors.cluster.branches  # of the runs that users have seen
        self.start_over()

    def start_over(self) -> None:
        """Forget what was sent, so that the next news contains everything."""
        self._views = self.electors.views  # the electors get a new list when the cluster goes elsewhere
        self._replaces_all = True
        self._sent: dict[str, list[Json]] = {"spans": [], "marks": [], "versions": []}
        self._sent_intervals: set[tuple[str, str, int]] = set()
        self._servers = ServerHistory(self.electors.cluster.tape.start)
        self._marks = Marks(self.electors, self._pod_of, self._servers, self.may_write)

    def whole(self) -> Json:
        """Return everything up to now."""
        news = self.news()  # this also adds the new spans, marks and versions to `_sent`
        return {**news, **self._sent, "replaces": True}  # however often it is asked for

    def news(self) -> Json:
        """Return what has happened since the last call.

        If the cluster has gone to another time or branch, return everything, with "replaces" set to true.
        """
        if self.electors.views is not self._views:
            self.start_over()
        now = self.electors.cluster.now
        new_steps = list(steps_since(now, self._servers.tip))
        begun_spans = self._servers.advance_to(now)
        marks = [*self._clock_marks(new_steps), *_server_marks(begun_spans), *self._marks.news()]
        new_versions = self.electors.leases[len(self._sent["versions"]) :]
        added = {
            "spans": [*self._ended_pod_spans(), *self._servers.take_ended_spans()],
            "marks": sorted(marks, key=lambda mark: mark["at"]),
            "versions": [self._encode_version(version) for version in new_versions],
        }
        for name, items in added.items():
            self._sent[name] += items
        news = {**self._present(), **self._script_and_runs(), "replaces": self._replaces_all, **added}
        self._replaces_all = False
        return news

    def _present(self) -> Json:
        electors = self.electors
        driver = electors.cluster.driver
        open_intervals = (interval for interval in drawn_intervals(electors.timeline) if interval.end_us is None)
        return {
            "now_us": electors.now_us,
            "live": None if driver is None else {"paused": driver.paused},
            "title": self.title,
            "object": f"{kind_of(electors.settings.resource).name} {electors.namespace}/{electors.election}",
            "key": record_key(electors).decode(),
            "pods": list(electors.pods),
            "servers": list(electors.cluster.servers),
            "clocks": {name: f"{pod.clock.speed:g}" for name, pod in electors.pods.items()},
            "open": [*map(self._encode_span, open_intervals), *self._servers.open_spans.values()],
        }

    def _pod_of(self, identity: str) -> str:
        """Return the name of the pod with this identity, or the identity itself if no pod has it."""
        pods = self.electors.pods
        if identity in pods:  # the name decides, because another pod may use the same identity
            return identity
        by_identity = {pod.identity: name for name, pod in pods.items()}
        if identity in by_identity:
            return by_identity[identity]
        name, _, _ = identity.rpartition("_")  # an earlier process of a pod had its name with another suffix
        return name if name in pods else identity

    # --- Runs ---
    def _script_and_runs(self) -> Json:
        """Return the Python code for this run, and the menu of all runs. A run's id is that of its last step."""
        now = self.electors.cluster.now
        if self.electors.cluster.driver is not None:
            self._ends_of_runs = []  # a live cluster deletes old steps
            return {"script": self.code, "step": now.id, "run": now.id, "runs": []}
        ends = ends_of_runs([*self._ends_of_runs, now])
        self._ends_of_runs = list(ends.values())
        end_of_this_run = ends[user_actions(now)]
        return {"script": self._script(), "step": now.id, "run": end_of_this_run.id, "runs": encode_runs(ends)}

    def _script(self) -> str:
        """Return the lines of Python that do the same as users did since the picture was opened."""
        fork = self._last_shared_step()
        lines = [self.code]
        if fork is not self._opened_at:  # users went back to a time before the picture was opened
            lines.append(f"electors.goto({fork.schedule.now_us / SECOND:.12g})")
        lines.append(self.electors.code(since=fork))
        return "\n".join(line for line in lines if line)

    def _last_shared_step(self) -> Step:
        """Return the last step that the present run shares with the run at the time when the picture was opened."""
        history = set(self.electors.cluster.history)
        step = self._opened_at
        while step not in history and step.parent is not None:
            step = step.parent
        return step

    # --- Spans ---
    def _ended_pod_spans(self) -> Iterator[Json]:
        for interval in drawn_intervals(self.electors.timeline):
            key = (interval.who, interval.what, interval.begin_us)
            if interval.end_us is not None and key not in self._sent_intervals:
                self._sent_intervals.add(key)
                yield self._encode_span(interval)

    def _encode_span(self, interval: Interval) -> Json:
        return {
            "lane": self._pod_of(interval.who),
            "what": interval.what,
            "from": interval.begin_us,
            "to": interval.end_us,
            "text": self._label(interval),
            "term": 0,  # only the spans of etcd's servers have one
        }

    def _label(self, interval: Interval) -> str:
        if interval.what == WORKS:
            return self._token_label(interval)
        if interval.what == DOWN and self._began_with_exit(interval):
            return "exited"
        return _FAULT_LABELS.get(interval.what, "")

    def _began_with_exit(self, down: Interval) -> bool:
        """Return whether a pod is down because its program has ended, and not because of a crash."""
        events = (event for event in self.electors.timeline.events if event.us == down.begin_us)
        return any(event.who == self._pod_of(down.who) and event.is_exit for event in events)

    def _token_label(self, work: Interval) -> str:
        """Name the fencing token of the first write that a pod sent after it began to work, if there is one."""
        guarded = self.electors.guarded
        if guarded.fencing == NONE and self.may_write is None:
            return ""
        calls = self.electors.network.calls
        first = bisect_left(calls, work.begin_us, key=lambda call: call.sent_us)
        for call in islice(calls, first, None):
            if call.pod == work.who and call.to == STORE:
                return f"token {guarded.token_of(call.request)}"
        return ""

    # --- Marks that come from the cluster's steps ---
    def _clock_marks(self, steps: Iterable[Step]) -> Iterator[Json]:
        """Yield a mark for each of these steps that gives a pod's clock a speed, as `electors.set_clock` does."""
        for step in steps:
            action = step.action
            if not isinstance(action, Instruct) or action.client != self.electors.name:
                continue
            arguments = action.how
            if speed := arguments.by_name.get("speed"):
                pod = arguments.by_place[0] if arguments.by_place else arguments.by_name["name"]
                yield mark("events", "clock", step.schedule.now_us, f"{pod}'s clock runs at {speed:g}×", pod=pod)

    # --- The record ---
    def _encode_version(self, version: LeaseVersion) -> Json:
        stored = stored_record(self.electors, version.revision)
        record = version.record or LeaderElectionRecord()  # a deleted record is shown as a lease without a holder
        fields = explained_fields(stored)
        return {
            "at": version.us,
            "by": writer_of(version),
            "revision": version.revision,
            "holder": self._pod_of(record.holder_identity),
            "until": version.us + record.lease_duration_seconds * SECOND,
            "stored": stored.value.decode(errors="backslashreplace")[:MAX_VALUE_CHARS] if stored else "",
            "fields": [[name, value, meaning] for name, value, meaning in fields if name != "resourceVersion"],
        }


def _server_marks(begun_spans: Iterable[Json]) -> Iterator[Json]:
    """Yield marks for crashes, and for new Raft leaders. The leader of term 1 gets none, because it replaces nobody."""
    for span in begun_spans:
        server, term = span["lane"], span["term"]
        if span["what"] == CRASHED:
            yield mark("raft", "crash", span["from"], f"{server} crashes")
        elif span["what"] == LEADS and term > 1:
            yield mark("raft", "elected", span["from"], f"{server} becomes the Raft leader in term {term}")
