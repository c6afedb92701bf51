"""Decide whether a rule is broken in every order that the logs allow, or only in the order that we chose.

Rules depend on order in three ways:

- Some compare facts that stay true, such as two leaders of one term. They need no order, unless a line leaves out
  fields, which then come from the line before it.
- Some compare a server's state with its state before, such as "Terms Only Grow". They need the order of its own lines.
- Some compare it with what other servers had done by then, such as "Commit Rule". They need one clock for all servers.
"""

from collections import Counter
from collections.abc import Hashable, Sequence
from itertools import pairwise

from raft_lab.sim import Step, Violation
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY
from raft_lab.sim.tape import ViolationKind
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.rules.checkable import times_show_order
from raft_lab.tools.replay.sorting.times import SECOND_US

_COMPARE_WITH_STATE_BEFORE = ("Terms Only Grow", "Votes Stay", "Leader Append-Only", "Committed Stays")
_COMPARE_WITH_OTHER_SERVERS = (MAJORITY, COMMIT_RULE, "Leader Completeness", "Committed Stays")
_ABOUT_ELECTIONS = ("Election Safety", "One Vote", "Votes Stay", "Terms Only Grow")

_WHICH_CAME_FIRST = "Was {earlier} written before {later}? If so, {violation.invariant} is broken: {violation.reason} "
_NO_TIMES = "Without times, this may be where two parts of a log were joined. Times in the lines would settle it."
_DIFFERENT_FILES = "They are in different files, and their times do not tell. One file for each server would settle it."
_TIMES_DISAGREE = (
    "Their times and their places in the file disagree. If you joined or sorted files, replay the original ones. If "
    'the time begins again with a restart, log the event "restart".'
)
_CLOCK_SET_BACK = (
    "Was the clock set back after {earlier}? We assumed so, because in the order of the times, {server} would go back "
    "to an earlier state. If not, it has lost data. The log of its machine would settle it."
)
_OTHER_CLOCK = (
    "Was the entry committed before this line? If so, {violation.invariant} is broken: {violation.reason} But the "
    "servers' clocks may differ. {remedy}"
)
_ONE_CLOCK = (
    "This assumes that no line is missing, and that the servers in one file share a clock. If you merged the logs of "
    "several machines, replay the original files."
)
_SMALLEST_SET_BACK_US = 2 * SECOND_US  # whole seconds and threads explain smaller steps
USE_ONE_CLOCK = "To settle it, let all servers write to one file, in the order of events."


class OrderOfLines:
    """Knows how far the order of the lines is certain. Ask for a `question_about` a line's step, and then `note` it."""

    def __init__(self, lines: Sequence[Observation]) -> None:
        own_lines = [line for line in lines if line.reported and not line.is_hearsay]
        self._has_one_clock = len({line.clock for line in own_lines}) < 2
        self._times_show_order = times_show_order(lines)
        self._newest_first = _files_with_newest_line_first(own_lines)
        self._previous: dict[str, Observation] = {}  # each server's latest line
        self._uncertain: dict[
            str, tuple[Observation, Observation]
        ] = {}  # each server's latest two lines whose order is a guess
        self._states_without_time: set[Hashable] = set()

    def note(self, line: Observation) -> None:
        """Record a line, after its step."""
        if line.reported and not line.is_hearsay:
            if neighbours := self._uncertain_neighbours(line):
                self._uncertain[line.server] = neighbours
            self._previous[line.server] = line
            if line.source.time_us is None:
                self._states_without_time.add(_state_in(line))

    def question_about_clock(self, line: Observation) -> str:
        """Return a question if we put a line after one with a later date, to keep the rules. Otherwise return ''."""
        previous = self._previous.get(line.server)
        if previous is None or not line.reported or line.is_hearsay or not (previous.source.time and line.source.time):
            return ""
        if (previous.source.time_us or 0) - (line.source.time_us or 0) < _SMALLEST_SET_BACK_US:
            return ""
        return _CLOCK_SET_BACK.format(earlier=previous.source, server=line.server)

    def is_accident(self, violation: Violation, server: str, step: Step) -> bool:
        """Return whether a rule is broken only in an order between servers that no line suggests."""
        return not self._times_show_order and _needs_time_of_commit(violation, server, step)

    def question_about(self, violation: Violation, line: Observation, step: Step) -> str:
        """Return a question if another order of the lines may keep the rule, and otherwise ''."""
        neighbours = self._uncertain_neighbours(line)
        if not is_complete(line, violation):
            neighbours = neighbours or self._uncertain.get(line.server)
        elif violation.invariant not in _COMPARE_WITH_STATE_BEFORE:
            neighbours = None
        if neighbours:
            earlier, later = neighbours
            place = "this line" if later is line else later.source
            question = _WHICH_CAME_FIRST.format(earlier=earlier.source, later=place, violation=violation)
            return question + self._why_uncertain(earlier, later)
        if not self._has_one_clock and _needs_time_of_commit(violation, line.server, step):
            return _OTHER_CLOCK.format(violation=violation, remedy=USE_ONE_CLOCK)
        return ""

    def _uncertain_neighbours(self, line: Observation) -> tuple[Observation, Observation] | None:
        """Return the server's line before this one, and this one, if their order is a guess."""
        previous = self._previous.get(line.server)
        if previous and not line.is_hearsay and self._why_uncertain(previous, line):
            return previous, line
        return None

    def _why_uncertain(self, earlier: Observation, later: Observation) -> str:
        """Say why one server may have written two lines in the other order, and what would settle it. Or return ''."""
        first, second = earlier.source, later.source
        is_same_file = first.file == second.file
        is_saved_in_order = second.line <= first.line if first.file in self._newest_first else first.line <= second.line
        if first.time_us is None or second.time_us is None:
            is_certain = is_same_file and is_saved_in_order and not self._may_begin_another_part(earlier, later)
            return "" if is_certain else _NO_TIMES
        if is_same_file and is_saved_in_order and first.time_us <= second.time_us:
            return ""
        for guess in (*first.guesses, *second.guesses):
            if guess.remedy:
                return f"{guess.assumed} {guess.remedy}"
        if not is_same_file:
            return "" if first.time_us < second.time_us else _DIFFERENT_FILES
        begins_again = second.time is None and later.reported.restarts
        is_rounded = first.time_us - second.time_us < SECOND_US and second.time_us % SECOND_US == 0
        return "" if is_saved_in_order and (begins_again or is_rounded) else _TIMES_DISAGREE

    def _may_begin_another_part(self, earlier: Observation, later: Observation) -> bool:
        """Return whether a line without a time looks like the beginning of an older or overlapping excerpt."""
        if later.reported.restarts:
            return False
        is_repeated = _state_in(later) in self._states_without_time and _state_in(later) != _state_in(earlier)
        return is_repeated or later.reported.term_or(earlier.reported.term_or(0)) < earlier.reported.term_or(0)


def assumptions_of_proof(invariant: str, lines: Sequence[Observation]) -> list[str]:
    """Return what the lines cannot show, although the proof that this rule is broken may rely on it."""
    own_lines = [line for line in lines if line.reported and not line.is_hearsay]
    shares_clock = len({line.clock for line in own_lines}) < len({line.server for line in own_lines})
    if invariant not in _COMPARE_WITH_OTHER_SERVERS:
        return []
    return [_ONE_CLOCK if shares_clock else "This assumes that no line is missing."]


def _state_in(line: Observation) -> Hashable:
    reported = line.reported
    log_ends = reported.log and reported.log.first_index + len(reported.log.entries)
    return (
        line.server,
        reported.term,
        reported.role,
        reported.vote,
        reported.commit_index,
        reported.last_applied,
        log_ends,
    )


def _files_with_newest_line_first(lines: Sequence[Observation]) -> set[str]:
    steps_down: Counter[str] = Counter()  # in each file, the steps to a later line minus those to an earlier one
    by_server = sorted(lines, key=lambda line: (line.source.file, line.server))
    for earlier, later in pairwise(by_server):
        if (earlier.source.file, earlier.server) == (later.source.file, later.server):
            steps_down[later.source.file] += 1 if later.source.line >= earlier.source.line else -1
    return {file for file, steps in steps_down.items() if steps < -1}


def is_complete(line: Observation, violation: Violation) -> bool:
    """Return whether a line itself shows all that a rule needs to know about its server."""
    reported = line.reported
    if violation.invariant in _ABOUT_ELECTIONS:
        return reported.term is not None
    shows_whole_log = reported.log is not None and not reported.log.keeps_earlier
    return reported.term is not None and reported.commit_index is not None and shows_whole_log


def _needs_time_of_commit(violation: Violation, server: str, step: Step) -> bool:
    """Return whether a rule is broken only if another server had committed an entry before this step.

    Terms can stand in for clocks. A leader must have every entry that is committed in an earlier term, even if that
    happens after its election. And no server may delete an entry that is committed in its own term or an earlier one.
    """
    assert step.parent
    old, new = step.parent.world.servers[server], step.world.servers[server]
    ghosts = step.world.ghosts
    if violation.invariant == "Leader Completeness":
        last = ghosts.committed_by_term(new.current_term - 1)
        is_in_snapshot = last < max(new.log.first_index, ghosts.committed.first_index)
        return is_in_snapshot or new.log.same_prefix(ghosts.committed, last)
    if violation.kind is ViolationKind.DELETED_UNKNOWINGLY:
        first_lost = new.log.common_with(old.log) + 1
        return first_lost > max(old.commit_index, ghosts.committed_by_term(new.current_term))
    return False
