"""A member's metrics for Prometheus, with etcd's names. The lab has no disks or peer connections to report on."""

from collections import Counter
from collections.abc import Iterator

from prometheus_client import CollectorRegistry, ProcessCollector, generate_latest
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric

from raft_lab.kv.protocol import wire
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.tools.serve.etcd_api.maintenance import size_in_bytes
from raft_lab.tools.serve.etcd_api.member import CLUSTER_VERSION, VERSION, Member

_CALL_LABELS = ["grpc_service", "grpc_method", "grpc_type"]
_GRPC_TYPES = {"unary_unary": "unary", "unary_stream": "server_stream", "stream_stream": "bidi_stream"}


class Metrics:
    """Counts what happens at a member from now on."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self._counted_revision = member.store.revision
        self._events: Counter[str] = Counter()  # by type: PUT or DELETE
        self._last_leader = member.state.leader_id
        self._leader_changes = 0
        self._registry = CollectorRegistry()
        self._registry.register(self)
        ProcessCollector(registry=self._registry)

    def text(self) -> bytes:
        """Return all metrics in Prometheus' format."""
        return generate_latest(self._registry)

    def update(self) -> None:
        """Count what is new at the member."""
        store = self.member.store
        first_new = max(self._counted_revision, store.base_revision) + 1
        for revision in range(first_new, store.revision + 1):
            self._events.update(event.type for event in store.events(revision))
        self._counted_revision = store.revision

        leader = self.member.state.leader_id
        if leader is not None and leader != self._last_leader:
            self._leader_changes += 1
            self._last_leader = leader

    def collect(self) -> Iterator[Metric]:
        """Yield the current metrics. Prometheus' library calls this."""
        yield from self._about_raft()
        if is_rebuilt(self.member.state):
            yield from self._about_store()
        yield from self._about_identity()
        yield from self._counters()
        yield from self._about_calls()

    def _about_raft(self) -> Iterator[Metric]:
        state = self.member.state
        pending = state.log.last_index - state.commit_index
        yield _gauge("etcd_server_has_leader", state.leader_id is not None, "Whether the member knows a leader.")
        yield _gauge("etcd_server_is_leader", state.is_leader, "Whether the member is the leader.")
        yield _gauge("etcd_server_is_learner", self.member.is_learner, "Whether the member is a learner.")
        yield _gauge("etcd_server_proposals_committed_total", state.commit_index, "The member's commit index.")
        yield _gauge(
            "etcd_server_proposals_applied_total", state.last_applied, "The last index that the member has applied."
        )
        yield _gauge("etcd_server_proposals_pending", pending, "Entries that are not committed.")

    def _about_store(self) -> Iterator[Metric]:
        store = self.member.store
        size = size_in_bytes(store)
        yield _gauge("etcd_mvcc_db_total_size_in_bytes", size, "The approximate size of the store.")
        yield _gauge("etcd_mvcc_db_total_size_in_use_in_bytes", size, "The same, since there are no free pages here.")
        yield _gauge("etcd_debugging_mvcc_keys_total", len(store.keys), "How many keys exist.")
        yield _gauge("etcd_debugging_mvcc_current_revision", store.revision, "The latest revision.")
        yield _gauge(
            "etcd_debugging_mvcc_compact_revision", store.compacted, "The compacted revision; -1 if there is none."
        )

    def _about_identity(self) -> Iterator[Metric]:
        yield _text_metric("server_version", VERSION, "The version of etcd that the member imitates.")
        yield _text_metric("cluster_version", CLUSTER_VERSION.removesuffix(".0"), "The cluster's version.")
        yield _text_metric("server_id", f"{self.member.id:x}", "The member's id.")

    def _counters(self) -> Iterator[Metric]:
        yield CounterMetricFamily(
            "etcd_server_leader_changes_seen", "How often the member's leader has changed.", self._leader_changes
        )
        yield CounterMetricFamily("etcd_mvcc_put", "How many puts the member has applied.", self._events["PUT"])
        yield CounterMetricFamily(
            "etcd_mvcc_delete", "How many deletions the member has applied.", self._events["DELETE"]
        )

    def _about_calls(self) -> Iterator[Metric]:
        started = CounterMetricFamily("grpc_server_started", "How many calls started.", labels=_CALL_LABELS)
        for method, count in self.member.calls_started.items():
            started.add_metric(_call_labels(method), count)
        yield started
        ended = CounterMetricFamily("grpc_server_handled", "How many calls ended.", labels=[*_CALL_LABELS, "grpc_code"])
        for (method, code), count in self.member.calls_ended.items():
            ended.add_metric([*_call_labels(method), _as_in_go(code)], count)
        yield ended


def _gauge(name: str, value: float, description: str) -> Metric:
    return GaugeMetricFamily(name, description, value=float(value))


def _text_metric(label: str, text: str, description: str) -> Metric:
    """Return a metric for a text. Prometheus has only numbers, so the text is a label, and the value is always 1."""
    gauge = GaugeMetricFamily(f"etcd_{label}", description, labels=[label])
    gauge.add_metric([text], 1)
    return gauge


def _call_labels(method: wire.Method) -> list[str]:
    _, service, name = method.path.split("/")
    return [service, name, _GRPC_TYPES[method.kind]]


def _as_in_go(code: str) -> str:
    """Spell a status code as Go does: NOT_FOUND is NotFound, but OK stays OK."""
    return code if code == "OK" else code.title().replace("_", "")
