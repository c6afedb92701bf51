"""The state and history of a cluster as pandas DataFrames."""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab.base.guesses import guides_guesses
from raft_lab.base.usage_warnings import is_called_by_user, is_followed_by, warn
from raft_lab.histories.history import History, Operation
from raft_lab.raft import Accepted, Log, State
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Drop, Propose
from raft_lab.sim.cluster.fates import has_entry
from raft_lab.sim.flights import Flight
from raft_lab.sim.narration.wording import in_brackets, message_text
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.proposed_again import is_committed_in
from raft_lab.view.lab.encoding.answers import content_by_key
from raft_lab.view.lab.encoding.messages import further_fields
from raft_lab.view.leaders import Period, periods_of
from raft_lab.view.values import pieces

if TYPE_CHECKING:
    import pandas as pd


@guides_guesses()
class Tables:
    """`cluster.tables`: each attribute is a DataFrame of the cluster at its current step.

    Args:
        cluster: the cluster to describe.
    """

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._needs_whole_run = True

    def of_remaining_steps(self) -> Tables:
        """Return tables of only the steps that are left after `let_go`, or in a served cluster.

        If old steps were deleted, the tables about the past refuse, because their counts and sums would be wrong. These
        tables act as if the run had begun with its first remaining step.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.step(300)
            >>> _ = cluster.let_go(keep=10)
            >>> len(cluster.tables.of_remaining_steps().events)
            45
        """
        tables = Tables(self._cluster)
        tables._needs_whole_run = False
        return tables

    def _check_whole_run(self, table: str) -> None:
        if self._needs_whole_run and self._cluster.tape.start.deleted_before:
            raise ActionRefused(
                "the beginning of this run was deleted, so this table would lack rows. For only the steps that are "
                f"left, write cluster.tables.of_remaining_steps().{table}"
            )

    def __repr__(self) -> str:
        lines = [f"  {name:<13} {summary}" for name, summary in _summaries().items()]
        return "\n".join(["Choose a table, as in cluster.tables.servers:", *lines])

    def _repr_html_(self) -> str:
        rows = {name: pieces.safe(summary.replace("`", "")) for name, summary in _summaries().items()}
        title = f"{pieces.bold('Choose a table,')} as in {pieces.code('cluster.tables.servers')}"
        return pieces.card(title, pieces.in_a_column(rows))

    @property
    def _states(self) -> Iterable[State]:
        return self._cluster.world.servers.values()

    @property
    def servers(self) -> pd.DataFrame:
        """One row per server: role, term, vote, known leader, and log indexes."""
        rows = [
            (
                state.id,
                self._cluster.world.role(state.id),
                state.current_term,
                state.voted_for or "",
                state.leader_id or "",
                state.log.last_index,
                state.log.last_term,
                state.commit_index,
                state.last_applied,
            )
            for state in self._states
        ]
        about_the_log = ["last_log_index", "last_log_term", "commit_index", "last_applied"]
        return _frame(
            rows, ["server", "role", "current_term", "voted_for", "leader_id", *about_the_log], index="server"
        )

    @property
    def logs(self) -> pd.DataFrame:
        """One row per log entry: server, index, term, value, and whether the server knows that it is committed."""
        rows = [
            (state.id, index, entry.term, str(entry.value), index <= state.commit_index)
            for state in self._states
            for index, entry in state.log
        ]
        return _frame(rows, ["server", "index", "term", "value", "committed"])

    @property
    def ledger(self) -> pd.DataFrame:
        """One row per server and one column per index: the logs side by side. Committed entries have a check mark."""
        rows = [_ledger_row(state) for state in self._states]
        indexes = sorted({index for row in rows for index in row})
        columns = indexes or None  # if all logs are empty, let pandas choose
        by_server = _frame(rows, columns).set_axis(list(self._cluster.servers))
        return by_server.fillna("")  # for the indexes that a log lacks

    @property
    def snapshots(self) -> pd.DataFrame:
        """One row per server: the snapshot that replaces the beginning of its log.

        For the snapshots that leaders have sent, see the rows of `all_messages` whose `kind` is "InstallSnapshot".
        """
        rows = []
        for state in self._states:
            snapshot = state.log.snapshot
            content = content_by_key(snapshot.machine.data)
            machine = ", ".join(f"{key} = {value}" for key, value in content.items())
            sessions = ", ".join(sorted(snapshot.machine.sessions))
            last_included = (snapshot.last_included_index, snapshot.last_included_term)
            rows.append((state.id, *last_included, str(snapshot.configuration), machine, sessions, len(state.log)))
        columns = ["last_included_index", "last_included_term", "configuration", "machine", "sessions", "entries_left"]
        return _frame(rows, ["server", *columns], index="server")

    @property
    def messages(self) -> pd.DataFrame:
        """One row per message that is in flight now: when it was sent, and when it is due. See also `all_messages`."""
        flights = self._cluster.schedule.flights
        if not flights and is_called_by_user() and any(step.schedule.flights for step in self._cluster.history):
            warn(
                "This table is empty, because no message is in flight now. "
                "For all messages that were sent so far, use cluster.tables.all_messages."
            )
        elif self._cluster.schedule.serials > len(flights) and is_followed_by(_WAYS_TO_COUNT):
            warn(
                "This counts only the messages that are in flight now. "
                "For all messages that were sent so far, use cluster.tables.all_messages."
            )
        rows = [(*_describe(flight), flight.sent_us, flight.due_us, flight.held) for flight in flights]
        return _with_milliseconds(_frame(rows, [*_ABOUT_A_MESSAGE, "sent_us", "due_us", "held"]))

    @property
    def all_messages(self) -> pd.DataFrame:
        """One row per message that servers have sent on the way to the current step, and what became of it.

        The columns are `kind`, `src`, `dst`, `term` and `text`; `fate`, which is "delivered", "lost" or "in flight";
        `sent_ms`; `ended_ms`, when it arrived or was lost; and `step`, the step that sent it. If the network duplicated
        a message, each copy has a row.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.drop("S1", "S3")
            >>> _ = cluster.step()
            >>> cluster.tables.all_messages[["kind", "src", "dst", "fate", "sent_ms", "ended_ms"]]
                           kind src dst       fate  sent_ms  ended_ms
            0       RequestVote  S1  S2  delivered    0.000     5.775
            1       RequestVote  S1  S3       lost    0.000     0.000
            2  RequestVoteReply  S2  S1  in flight    5.775       NaN
        """
        self._check_whole_run("all_messages")
        rows = [
            (*_describe(trip.flight), trip.fate, trip.flight.sent_us / 1000, trip.ended_ms, trip.sent.id)
            for trip in _trips(self._cluster.history)
        ]
        return _frame(rows, [*_ABOUT_A_MESSAGE, "fate", "sent_ms", "ended_ms", "step"])

    @property
    def agenda(self) -> pd.DataFrame:
        """One row per action: its code, and whether it is possible now or why not."""
        rows = [
            (action.verb, action.actor, str(action), not refusal, refusal)
            for action, refusal in self._cluster.every_action()
        ]
        return _frame(rows, ["action", "server", "code", "possible", "reason"])

    @property
    def branches(self) -> pd.DataFrame:
        """One row per branch of the history: its last step, its length, and whether it contains the current step."""
        self._check_whole_run("branches")
        here = self._cluster.now
        rows = [
            (step.id, len(step.path()) - 1, step.schedule.now_us, str(step.sentence), here in step.path())
            for step in self._cluster.branches
        ]
        columns = ["last_step", "steps", "time_us", "sentence", "here"]
        return _with_milliseconds(_frame(rows, columns, index="last_step"))

    @property
    def violations(self) -> pd.DataFrame:
        """One row per invariant that was broken up to the current step: the invariant, the reason, and the time.

        Of the steps that `let_go` has deleted, it has the first violation of each invariant.
        """
        rows = [(step.id, broken.invariant, broken.reason, step.time_ms) for step, broken in self._cluster.violations]
        return _frame(rows, ["step", "invariant", "reason", "time_ms"], index="step")

    @property
    def commits(self) -> pd.DataFrame:
        """One row per command that a leader accepted: when it was proposed and committed, and how long that took.

        `wait_ms` is the time from `proposed_ms` until `committed_ms`, when the first server committed the entry. If the
        entry is not committed yet, or was overwritten, `committed_ms` and `wait_ms` are empty (NaN).

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run(500)
            >>> _ = cluster.propose("set x 1")
            >>> _ = cluster.run(100)
            >>> cluster.tables.commits[["command", "proposed_ms", "wait_ms"]]
                   command  proposed_ms  wait_ms
            index
            2      set x 1        500.0   14.936
        """
        self._check_whole_run("commits")
        table = _with_milliseconds(_frame(commit_times(self._cluster), list(CommitTimes._fields), index="index"))
        table["wait_ms"] = (table["committed_us"].astype(float) - table["proposed_us"].astype(float)) / 1000
        return table

    @property
    def operations(self) -> pd.DataFrame:
        """One row per command or read of a client: the request, the answer, and how long the client waited.

        `status` is "answered", "refused" or "no answer". `wait_ms` is the time from `sent_ms` until `answered_ms`,
        without any travel between client and server. It is empty (NaN) unless the status is "answered", so a refusal
        does not count as a fast answer. `step` is the step at which the client sent the request.

        A command without an answer may still be committed. If a session repeats a command, there is only one row: from
        the first attempt that was not refused, until the answer that follows the last attempt.

        Example:
            >>> from raft_lab import Cluster, Shop
            >>> cluster = Cluster(3, server=Shop)
            >>> _ = cluster.run(500)
            >>> _ = cluster.order("Ben", seat=14)
            >>> _ = cluster.ask("Cleo", seat=14, how="local")
            >>> _ = cluster.run(100)
            >>> cluster.tables.operations[["client", "request", "answer", "wait_ms"]]
              client                 request              answer  wait_ms
            0    Ben       order for seat 14  ticket for seat 14   14.936
            1   Cleo  question about seat 14                free    0.000
        """
        self._check_whole_run("operations")
        history = self._cluster.operations
        rows = [_operation_row(operation, history) for operation in history.operations]
        numbers = {"sent_ms": float, "answered_ms": float, "wait_ms": float, "step": int}
        table = _frame(rows, ["client", "request", "status", "answer", *numbers])
        return table if rows else table.astype(numbers)  # or `pd.concat` would turn other trials' numbers into objects

    @property
    def leaders(self) -> pd.DataFrame:
        """One row per period with the same leader, or with "nobody" as leader: when it began, and how long it lasted.

        A leader counts from the moment it wins, while it runs and is connected both ways to a majority that runs and
        has no later term. So a leader that is cut off does not count, although `cluster.leader` may still name it.
        Slow or lost messages do not end a period. With flexible quorums or your own `has_quorum`, the quorum for
        commits takes the place of the majority, and a primary needs none. If several leaders count, the table names the
        one with the highest term. If a broken Raft has several leaders of that term, it names all, as in "S1 and S2".

        `term` is the leader's term; for "nobody", it is the highest term that a server reached in that period. `step`
        is the period's first step. The last period is not over yet: its `until_ms` is the present time.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run(500)
            >>> _ = cluster.crash(cluster.leader)
            >>> _ = cluster.run(500)
            >>> cluster.tables.leaders
               leader  term  from_ms  until_ms  duration_ms  step
            0  nobody     1     0.00    214.77       214.77     0
            1      S3     1   214.77    500.00       285.23     4
            2  nobody     2   500.00    724.69       224.69    36
            3      S1     2   724.69   1000.00       275.31    40
        """
        self._check_whole_run("leaders")
        return _frame(periods_of(self._cluster), list(Period._fields))

    @property
    def events(self) -> pd.DataFrame:
        """One row per step up to the current one: time, action, server, and explanation."""
        self._check_whole_run("events")
        rows = []
        for step in self._cluster.history:
            verb, server = (step.action.verb, step.action.actor) if step.action else ("start", "")
            sentence = step.sentence
            rows.append((step.id, step.schedule.now_us, verb, server, sentence.text, sentence.section))
        columns = ["step", "time_us", "action", "server", "sentence", "section"]
        return _with_milliseconds(_frame(rows, columns, index="step"))


def _summaries() -> dict[str, str]:
    """Return the first line of each table's docstring, by the table's name."""
    names = [name for name, member in vars(Tables).items() if isinstance(member, property) and name[0] != "_"]
    return {name: (inspect.getdoc(getattr(Tables, name)) or "").partition("\n")[0] for name in names}


def _frame(rows: Sequence[Any], columns: list[Any] | None, index: str = "") -> pd.DataFrame:
    """Return a table. If `columns` is None, pandas chooses them. `index` names the column that labels the rows."""
    import pandas as pd  # it takes long to load

    from raft_lab.view.data_frames import as_written

    frame = as_written(pd.DataFrame(list(rows), columns=columns))
    return frame.set_index(index) if index else frame


def _with_milliseconds(table: pd.DataFrame) -> pd.DataFrame:
    """Add milliseconds for each column of microseconds. They go last, because programs may count columns."""
    for name in list(table.columns):
        if name.endswith("_us"):
            table[name.removesuffix("_us") + "_ms"] = table[name].astype(float) / 1000
    return table


def _operation_row(operation: Operation, history: History) -> tuple[object, ...]:
    """Return a row of `Tables.operations`."""
    sent_us = history.times_us[operation.called]
    answer, answered_us = "", float("nan")
    if operation.failed:
        status = "refused"
    elif operation.returned is None:
        status = "no answer"
    else:
        status = "answered"
        answer, answered_us = str(operation.result), history.times_us[operation.returned]
    times_ms = (sent_us / 1000, answered_us / 1000, (answered_us - sent_us) / 1000)
    return operation.client, str(operation), status, answer, *times_ms, history.steps[operation.called]


def _ledger_row(state: State) -> dict[int, str]:
    """Return the texts for a server's snapshot and entries, by index."""
    row = {}
    snapshot = state.log.snapshot
    if end := snapshot.last_included_index:
        row[end] = f"snapshot {end} (term {snapshot.last_included_term})"
    for index, entry in state.log:
        row[index] = f"{entry} ✓" if index <= state.commit_index else str(entry)
    return row


# --- Messages ---
_ABOUT_A_MESSAGE = ("kind", "src", "dst", "term", "text")
_WAYS_TO_COUNT = ("groupby", "value_counts", "pivot_table")


def _describe(flight: Flight) -> tuple[str, str, str, int, str]:
    """Return the columns `_ABOUT_A_MESSAGE`."""
    message = flight.message
    text = f"{in_brackets(further_fields(message))} {message_text(message)}".lstrip()  # pandas cuts off the end
    return type(message).__name__, message.src, message.dst, message.term, text


class _Trip(NamedTuple):
    """One copy of a message, the step that sent it, and the step at which it arrived or was lost, if there is one."""

    flight: Flight
    sent: Step
    ended: Step | None = None

    @property
    def fate(self) -> str:
        if self.ended is None:
            return "in flight"
        return "lost" if isinstance(self.ended.action, Drop) else "delivered"

    @property
    def ended_ms(self) -> float:
        return float("nan") if self.ended is None else self.ended.time_ms


def _trips(steps: Iterable[Step]) -> list[_Trip]:
    """Follow each copy of a message through these steps, by its serial number."""
    trips: dict[int, _Trip] = {}
    in_flight_before: set[int] = set()
    for step in steps:
        for flight in step.schedule.flights:
            if flight.serial not in trips:
                trips[flight.serial] = _Trip(flight, sent=step)
        in_flight = {flight.serial for flight in step.schedule.flights}
        for serial in in_flight_before - in_flight:
            trips[serial] = trips[serial]._replace(ended=step)
        in_flight_before = in_flight
    return list(trips.values())


# --- Commits ---
class CommitTimes(NamedTuple):
    """A command that a leader accepted, when it did so, and when the command was committed (None if it was not)."""

    index: int  # type: ignore[assignment]  # it hides `tuple.index`, which nobody needs here
    term: int
    command: Any
    proposed_us: int
    committed_us: int | None


def commit_times(cluster: Cluster) -> list[CommitTimes]:
    """Return the times of each command that was accepted on this branch."""
    commands = []
    path = cluster.history
    for position, step in enumerate(path):
        reply = step.transition.reply
        if isinstance(step.action, Propose) and isinstance(reply, Accepted):
            committed_us = _when_committed(reply, step.world.servers[step.action.server].log, path[position:])
            commands.append(CommitTimes(reply.index, reply.term, step.action.op, step.schedule.now_us, committed_us))
    return commands


def _when_committed(entry: Accepted, log: Log, steps: Sequence[Step]) -> int | None:
    """Return when an entry that a leader has written into `log` was committed. In Paxos, any term will do."""
    before = steps[0].parent
    is_new_index = before is None or before.world.ghosts.committed.last_index < entry.index
    for step in steps:
        committed = step.world.ghosts.committed
        if committed.last_index < entry.index:
            continue
        rewrites_terms = ServerTraits(step.world.behaviour).rewrites_terms
        is_proposed_again = rewrites_terms and is_committed_in(step.world, log, entry.index)
        if is_proposed_again or (is_new_index and has_entry(committed, entry, log)):
            return step.schedule.now_us
        # After lost disks, or without a rule, a server can commit a second entry at the same index.
        actor = step.world.servers.get(step.action.actor) if step.action else None
        if actor and actor.commit_index >= entry.index and has_entry(actor.log, entry, log):
            return step.schedule.now_us
    return None
