"""Let a student's `persist` decide what survives a crash."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.guard.checks import FIELD_TYPES
from raft_lab.guard.explaining import explained
from raft_lab.guard.work_limit import limited
from raft_lab.raft import Log, Server, Snapshot, State


class RestartsFromPersist(Server):
    """A server that loses everything in a crash except what its method `persist` returns."""

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return the state after a restart: the initial one, except for what was written."""
        # A slow disk has only an earlier write, and the state in which that was made is what a usual crash leaves.
        written = written_by(cls, super().crashed(state) if state.disk else state)
        configuration = state.log.configuration_at(state.log.snapshot.last_included_index)
        empty_log = Log(Snapshot(configuration))
        on_disk = State(
            state.id,
            current_term=written.get("current_term", 0),
            voted_for=written.get("voted_for"),
            log=written.get("log", empty_log),
            extra=state.extra,
        )
        restarted = super().crashed(on_disk)
        if not state.last_applied:  # `initial` passes a bare state, whose machine lacks the data of etcd's members
            written.pop("machine", None)
        # Raft resets the volatile fields in a restart. If the student has written them to disk, they survive.
        return replace(restarted, **{name: written[name] for name in VOLATILE if name in written})


VOLATILE = ("commit_index", "last_applied", "machine", "role")


def written_by(cls: Any, state: State) -> dict[str, Any]:
    """Return what `persist` returns, and check that these are fields of a server."""

    def persist_with_a_limit() -> object:
        return limited(cls, f"{state.id} while writing to disk", lambda: cls(state).persist())

    written = explained(f"{cls.__name__}.persist failed on {state.id}", persist_with_a_limit)
    if not isinstance(written, Mapping):
        raise HandlerError(f"{cls.__name__}.persist must return a dict of names and values, not {written!r:.80}")
    for name, value in written.items():
        if name not in FIELD_TYPES:
            raise HandlerError(f"{cls.__name__}.persist returned {name!r}; the fields are {', '.join(FIELD_TYPES)}")
        if not isinstance(value, FIELD_TYPES[name]):
            raise HandlerError(f"{cls.__name__}.persist returned {value!r:.80} for {name}, which has another type")
    return dict(written)
