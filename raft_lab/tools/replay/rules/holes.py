"""Notice that lines are missing from the log of a user's own Raft.

Some proofs rely on what no line shows, such as a vote or a restart. In an excerpt, they are only questions. A small
hole may leave no sign, so these proofs also name their assumption.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain

from raft_lab.sim import Step, Violation
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY
from raft_lab.sim.tape import ViolationKind
from raft_lab.tools.replay.observation import NOTHING, LoggedRole, Observation, ReportedState, Source
from raft_lab.tools.replay.rules.states import next_state


def needs_all_lines(violation: Violation, server: str) -> bool:
    """Return whether a missing line could explain a violation that appears in a line of this server."""
    if violation.invariant == "Leader Completeness":
        return server not in violation.servers[:1]  # the leader may have appended entries since its last line
    return violation.invariant in (MAJORITY, COMMIT_RULE)


def may_lack_restart(violation: Violation, line: Observation, step: Step, has_hole: bool) -> bool:
    """Return whether `applied` goes back in a line that looks like a restart, or that may follow a missing one."""
    assert step.parent
    world = step.parent.world
    old = world.servers[line.server]
    if violation.kind is not ViolationKind.APPLIED_WENT_BACK:
        return False
    term, commit_index = line.reported.term_or(old.current_term), line.reported.commit_index_or(old.commit_index)
    if has_hole and (term, commit_index) != (old.current_term, old.commit_index):
        return True
    return term > old.current_term + 1 or next_state(old, line.reported, world).restarts


def line_after_hole(lines: Sequence[Observation]) -> Source | None:
    """Return a line that the earlier ones do not lead to, if there is one."""
    own_lines = list(_with_terms_and_roles(lines))
    return next(chain(_after_missing_elections(own_lines), _after_missing_entries(own_lines)), None)


def _with_terms_and_roles(lines: Sequence[Observation]) -> Iterator[Observation]:
    """Yield the lines of the user's program, with the unchanged terms and roles that they leave out."""
    latest: dict[str, ReportedState] = {}
    for line in lines:
        new, old = line.reported, latest.get(line.server, NOTHING)
        if new.is_from_own_program:
            latest[line.server] = replace(new, term=new.term_or(old.term_or(0)), role=new.role or old.role)
            yield replace(line, reported=latest[line.server])


def _after_missing_elections(lines: Sequence[Observation]) -> Iterator[Source]:
    """Yield the lines in which a server enters a term that has no candidate, or a term that it has already won."""
    with_candidate = {line.reported.term for line in lines if line.reported.role is LoggedRole.CANDIDATE}
    terms: dict[str, int] = {}
    for line in lines:
        if term := line.reported.term:
            # A leader that fails to step down also enters a term as leader, but it casts no vote for itself.
            has_won = line.reported.role is LoggedRole.LEADER and line.reported.vote == line.server
            term_before = terms.get(line.server) or max(terms.values(), default=term)
            if term > term_before and line.reported.role and (has_won or term not in with_candidate):
                yield line.source
            terms[line.server] = term


def _after_missing_entries(lines: Sequence[Observation]) -> Iterator[Source]:
    """Yield the lines that commit several unknown entries, or have entries that their leader has not logged yet."""
    highest_index = 0
    last_of_leader: dict[int, int] = {}  # by term
    if len({line.clock for line in lines}) > 1:  # a follower's line may only seem to come before its leader's
        lines = sorted(lines, key=lambda line: line.reported.role is not LoggedRole.LEADER)
    for line in lines:
        reported, log = line.reported, line.reported.log
        if log is None or not log.entries:
            continue
        last_index, last_term = log.first_index + len(log.entries) - 1, log.entries[-1].term
        if reported.role is LoggedRole.LEADER and reported.term:
            last_of_leader[reported.term] = max(last_index, last_of_leader.get(reported.term, 0))
        is_ahead_of_leader = reported.role and last_index > last_of_leader.get(last_term, last_index)
        if is_ahead_of_leader or reported.commit_index_or(0) > highest_index + 1:
            yield line.source
        highest_index = max(highest_index, last_index)
