"""Notice what a server has lost in a restart.

The lines never prove that this is a bug. A server may write a line before its disk has the entries, a leader may write
its own disk in parallel, a restart may be logged before the state is loaded, and a test may wipe a disk on purpose. So
a loss leads to a question.
"""

from typing import NamedTuple

from raft_lab.raft import Log, State
from raft_lab.sim import Step, World
from raft_lab.sim.narration.wording import Entries
from raft_lab.sim.recording import Record
from raft_lab.tools.replay.observation import Observation, Source
from raft_lab.tools.replay.rules.states import next_state

_LOST_ENTRIES = (
    "Did {server} lose {entries} in a restart? Before it, its log reached entry {last} ({source}){committed}. A server "
    "must save an entry before it acknowledges it, or counts its own copy for a commit. If it had done neither, if it "
    "loads its log after this line, or if you wiped its disk on purpose, this is no bug."
)
_SHORTER_LOG = (
    "Did {server} lose {entries} in a restart? It had logged entry {commit_index} as committed ({source}), and now its "
    "log is shorter. Find out whether its data was deleted, damaged, or replaced with an old copy."
)
_NOT_YET_SAVED = "A trace also shows entries before they are saved. If it crashed at that moment, this is no bug."
NOT_YET_LOADED = (
    "Did {server} write this line before it had loaded its state? If not, {violation.invariant} is broken: "
    '{violation.reason} But its next line goes on from its old state. To settle it, log "restart" after the loading.'
)


class _Write(NamedTuple):
    """A server's latest change of its log.

    Attributes:
        source: the line that shows it.
        log_before: the log before it.
        is_last_step: whether the server has done nothing since, except crash. Then the write may not have finished.
    """

    source: Source
    log_before: Log
    is_last_step: bool = True


class Restarts:
    """Compares each server's log before and after a restart. Ask for a `question_about` a step, and then `note` it."""

    def __init__(self) -> None:
        self._writes: dict[str, _Write] = {}
        self._commit_indexes: dict[str, int] = {}  # the highest one of each server; a restart may reset its own
        self._without_log: set[str] = set()  # the servers that have restarted or crashed, and shown no log since

    def has_yet_to_show_log(self, server: str) -> bool:
        """Return whether the next log that a server shows may be what it found on its disk."""
        return server in self._without_log

    def note(self, line: Observation, step: Step | None) -> None:
        """Record a line, and its step if it has one."""
        server, reported = line.server, line.reported
        if reported.is_down or (reported.restarts and reported.log is None):
            self._without_log.add(server)
        elif reported.log is not None:
            self._without_log.discard(server)
        if server in self._writes and server not in self._without_log and (step or reported.log is not None):
            self._writes[server] = self._writes[server]._replace(is_last_step=False)
        if step is None:
            return
        assert isinstance(step.action, Record)
        old, new = _states_around(step, server)
        if new.log != old.log:
            has_replied = bool(step.action.sent) and not new.is_leader
            self._writes[server] = _Write(line.source, old.log, is_last_step=not has_replied)
        commit_index = max(self._commit_indexes.get(server, 0), new.commit_index)
        self._commit_indexes[server] = min(commit_index, new.log.last_index)

    def question_about(self, line: Observation, step: Step) -> str:
        """Return a question if a line shows that its server has lost entries in a restart, and otherwise ''."""
        assert isinstance(step.action, Record)
        server, restarts = line.server, step.action.restarts
        if line.reported.log is None or server not in self._writes or not (restarts or server in self._without_log):
            return ""
        old, new = _states_around(step, server)
        first_lost = new.log.common_with(old.log) + 1
        if first_lost > old.log.last_index:
            return ""

        write = self._writes[server]
        may_be_unfinished = write.is_last_step and first_lost > old.log.common_with(write.log_before)
        if first_lost <= self._commit_indexes[server]:
            committed = f", and it had logged entry {first_lost} as committed"
        elif old.log.same_prefix(step.world.ghosts.committed, first_lost):
            if may_be_unfinished and _is_safe_without(old.log, step.world):
                return ""
            committed = f", and entry {first_lost} was committed"
        else:
            # A leader of a later term may have deleted these entries, just before the crash or since the restart.
            has_seen_later_term = new.current_term != old.log.term(first_lost)
            may_be_overwritten = first_lost <= new.log.last_index or has_seen_later_term
            if may_be_unfinished or may_be_overwritten:
                return ""
            committed = ""
        last = old.log.last_index
        entries = Entries(first_lost, last)
        return _LOST_ENTRIES.format(server=server, entries=entries, last=last, source=write.source, committed=committed)


class Extents:
    """Follows the lines that say only how far a server's log reaches, such as those of etcd when it starts."""

    def __init__(self) -> None:
        self._commits: dict[str, tuple[int, Source]] = {}  # each server's highest commit index, with its line

    def add(self, line: Observation) -> str:
        """Take the next line. Return a question if its server's log no longer reaches an earlier commit, or else ''."""
        server, extent = line.server, line.extent
        if extent is None:
            return ""
        commit_index, source = self._commits.get(server, (0, line.source))
        has_lost_commits = extent.last_index < commit_index
        if has_lost_commits or extent.commit_index > commit_index:
            self._commits[server] = (min(extent.commit_index, extent.last_index), line.source)
        if not has_lost_commits:
            return ""
        entries = Entries(extent.last_index + 1, commit_index)
        question = _SHORTER_LOG.format(server=server, entries=entries, commit_index=commit_index, source=source)
        is_state_trace = line.reported.last_index is not None
        return f"{question} {_NOT_YET_SAVED}" if is_state_trace else question


def may_not_be_loaded(line: Observation, next_line: Observation | None, step: Step) -> bool:
    """Return whether a server restarts with nothing, and goes on from its old state in its next line."""
    old, new = _states_around(step, line.server)
    is_blank = new.current_term == 0 and new.voted_for is None and new.log.last_index == 0
    if not (line.reported.is_from_own_program and line.reported.restarts and is_blank and next_line):
        return False
    later = next_state(new, next_line.reported, step.world).state
    has_log_back = later.log.common_with(old.log) == old.log.last_index
    if later.current_term > old.current_term:  # then only its entries can show that it has loaded anything
        return has_log_back and old.log.last_index > 0
    return (later.current_term, later.voted_for) == (old.current_term, old.voted_for) and has_log_back


def _states_around(step: Step, server: str) -> tuple[State, State]:
    assert step.parent
    return step.parent.world.servers[server], step.world.servers[server]


def _is_safe_without(lost: Log, world: World) -> bool:
    """Return whether a majority still has all committed entries of a log that one server has lost."""
    last_committed = lost.common_with(world.ghosts.committed)
    copies = sum(server.log.same_prefix(lost, last_committed) for server in world.servers.values())
    return 2 * copies > len(world.servers)
