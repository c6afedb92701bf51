"""Notice that lines are missing from the log of a user's own Raft.

Some proofs rely on what no line shows, such as a vote or a restart. In an excerpt, they are only questions. A small
hole may leave no sign, so these proofs also name their assumption.
"""

from collections.abc import Iterator, Sequence
from itertools import chain

from raft_lab.raft import State
from raft_lab.sim import Violation
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY
from raft_lab.sim.tape import ViolationKind
from raft_lab.tools.replay.observation import LoggedRole, Observation, Source


def needs_all_lines(violation: Violation, server: str) -> bool:
    """Return whether a missing line could explain a violation that appears in a line of this server."""
    if violation.invariant == "Leader Completeness":
        return server not in violation.servers[:1]  # the leader may have appended entries since its last line
    return violation.invariant in (MAJORITY, COMMIT_RULE)


def may_lack_restart(violation: Violation, line: Observation, old: State) -> bool:
    """Return whether `applied` goes back in a line that also has another term or commit index, as after a restart."""
    now = line.reported.term_or(old.current_term), line.reported.commit_index_or(old.commit_index)
    return violation.kind is ViolationKind.APPLIED_WENT_BACK and now != (old.current_term, old.commit_index)


def line_after_hole(lines: Sequence[Observation]) -> Source | None:
    """Return a line that the earlier ones do not lead to, if there is one."""
    own_lines = [line for line in lines if line.reported.is_from_own_program]
    return next(chain(_after_missing_elections(own_lines), _after_missing_entries(own_lines)), None)


def _after_missing_elections(lines: Sequence[Observation]) -> Iterator[Source]:
    """Yield the lines in which a server enters a term that has no candidate, or enters a term as its leader."""
    with_candidate = {line.reported.term for line in lines if line.reported.role is LoggedRole.CANDIDATE}
    terms: dict[str, int] = {}
    for line in lines:
        if term := line.reported.term:
            lacks_election = line.reported.role is LoggedRole.LEADER or term not in with_candidate
            term_before = terms.get(line.server) or max(terms.values(), default=term)
            if term > term_before and line.reported.role and lacks_election:
                yield line.source
            terms[line.server] = term


def _after_missing_entries(lines: Sequence[Observation]) -> Iterator[Source]:
    """Yield the lines that commit several unknown entries, or have entries that their leader has not logged yet."""
    highest_index = 0
    last_of_leader: dict[int, int] = {}  # by term
    for line in lines:
        reported, log = line.reported, line.reported.log
        if log is None or not log.entries:
            continue
        last_index, last_term = log.first_index + len(log.entries) - 1, log.entries[-1].term
        if reported.role is LoggedRole.LEADER and reported.term:
            last_of_leader[reported.term] = last_index
        is_ahead_of_leader = reported.role and last_index > last_of_leader.get(last_term, last_index)
        if is_ahead_of_leader or reported.commit_index_or(0) > highest_index + 1:
            yield line.source
        highest_index = max(highest_index, last_index)
