"""Decide which rules of Raft a recorded step really breaks, and which only look broken because logs are incomplete."""

from collections import deque
from collections.abc import Iterator, Sequence
from heapq import merge
from itertools import islice, takewhile
from typing import NamedTuple

from raft_lab.raft import Candidate, State
from raft_lab.sim import Step, Violation
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY, Record
from raft_lab.sim.violations import broken_by
from raft_lab.tools.replay.observation import Observation, Source
from raft_lab.tools.replay.rules.ballots import Ballots
from raft_lab.tools.replay.rules.holes import line_after_hole, may_lack_restart, needs_all_lines
from raft_lab.tools.replay.rules.proof import USE_ONE_CLOCK, OrderOfLines, is_complete
from raft_lab.tools.replay.rules.restarts import NOT_YET_LOADED, Extents, Restarts, may_not_be_loaded
from raft_lab.tools.replay.rules.states import next_state

_ALMOST_SAME_TIME_US = 10_000  # lines of different servers that are this close may be in the wrong order
_MAX_LINES_TRIED = 20_000  # in a whole run, to find an order that keeps a rule

_TWO_INSTANCES = (
    "Do two instances of {server} run at once? If not, {violation.invariant} is broken: {violation.reason} Threads of "
    'a killed server can go on for a moment, and write its old state. Add "killed" to each line to tell them apart. '
    "Later lines were not checked."
)
_MORE_SERVERS = (
    "Does the cluster have only {count} servers? If so, {violation.invariant} is broken: {violation.reason} If not, "
    'logs are missing. Add "servers" to the lines to say how many there are.'
)
_LATE_LINE = (
    "{violation.invariant} may be broken: {violation.reason} But {source}, which was written at almost the same time, "
    "would make it right. Does your program send its messages before it writes its lines? If so, write first. If not, "
    "and no line is missing, the rule is broken."
)
_OTHER_CLOCK = (
    "Was {source} really written after this line? If so, {violation.invariant} is broken: {violation.reason} But the "
    "servers' clocks may differ. {remedy}"
)
_LOST_LINE = (
    "Did the damaged line ({source}) show a change? If not, {violation.invariant} is broken: {violation.reason} "
    "To settle it, repair the logging and run again."
)
_HOLE = (
    "Do these logs show every change, in order? If so, {violation.invariant} is broken: {violation.reason} But lines "
    "seem to be missing before {source}. To settle it, log every change, and replay the whole logs."
)
_RESTART = "Did {server} restart before this line? If not, {violation.invariant} is broken: {violation.reason}"
_COMMITTED_STAYS = "Committed Stays"
_NEEDS_NO_OTHER_LINES = ("Election Safety", "Log Matching", "Leader Completeness")
_TOO_MANY_ORDERS = "Do the servers' clocks agree? If so, {violation.invariant} is broken: {violation.reason} {remedy}"


class DoubtfulProblem(NamedTuple):
    """A rule that looks broken, although there may be another explanation.

    Attributes:
        invariant: the name of the rule.
        question: a text with a question whose answer settles it.
        source: the line in which the rule looks broken.
    """

    invariant: str
    question: str
    source: Source

    def __str__(self) -> str:
        return f"{self.question} ({self.source})"


class Judge:
    """Knows what the lines prove so far. For each line, ask for the `verdict` on its step, and then `note` the line.

    Attributes:
        doubts: the doubts so far, in the order of their lines.
        restarts: what the servers had before they restarted.
    """

    def __init__(self, ballots: Ballots, servers: Sequence[str], knows_size: bool) -> None:
        lines = ballots.lines
        self._ballots = ballots
        self.doubts: list[DoubtfulProblem] = []
        self.restarts = Restarts()
        self._knows_size = knows_size
        self._order = OrderOfLines(lines)
        self._extents = Extents()
        self._lines_tried = 0
        self._after_damage = [line for line in lines if line.after_damage]
        self._after_hole = line_after_hole(lines)
        self._judged: set[Violation] = set()
        self._lines_to_come = {name: deque(line for line in lines if line.server == name) for name in servers}

        self._first_terms: dict[str, int] = {}  # the term of each server's first line
        self._last_votes: dict[str, str] = {}  # the vote that each server's lines mentioned last
        self._possible_votes: dict[tuple[str, int], str | None] = {}  # by server and term, if its line mentions no vote
        self._unsaved_terms: set[tuple[str, int]] = set()  # servers, each with a term that it logged but never saved

        # When a test kills a server, its threads may still write while its successor runs. etcd never does this.
        in_own_program = {line.server for line in lines if line.reported.is_from_own_program}
        say_if_killed = {line.server for line in lines if line.reported.is_alive}
        self._cannot_tell_instances = in_own_program - say_if_killed
        self._may_run_twice: set[str] = set()  # those of them that have restarted
        self._has_given_up = False  # after lines of two instances, nothing can be checked

    def expects_sound_log(self, server: str) -> bool:
        """Return whether nothing so far could explain a strange log: neither a broken rule nor a second instance."""
        return not self._judged and server not in self._may_run_twice

    def note(self, line: Observation, old: State) -> None:
        """Record a line, after its step. `old` is the state of its server before the line."""
        server = line.server
        self._lines_to_come[server].remove(line)
        if question := self._order.question_about_clock(line):
            self.doubts.append(DoubtfulProblem("Terms Only Grow", question, line.source))
        self._order.note(line)
        if question := self._extents.add(line):
            self.doubts.append(DoubtfulProblem(_COMMITTED_STAYS, question, line.source))
        term = line.reported.term_or(old.current_term)
        self._first_terms.setdefault(server, term)
        if line.reported.vote is not None:
            self._last_votes[server] = line.reported.vote
        elif term > old.current_term:  # a program that logs only changes is silent if it votes as in the last term
            self._possible_votes[server, term] = self._last_votes.get(server)

    def verdict(self, line: Observation, step: Step) -> tuple[Violation, ...]:
        """Return the rules that a line's step certainly breaks. Add those that it may break to the doubts."""
        assert isinstance(step.action, Record)
        violations = () if self._has_given_up else self.newly_broken(step)
        loss = "" if self._has_given_up else self.restarts.question_about(line, step)
        certain = []
        for violation in violations:
            self._judged.add(violation)
            if loss and violation.invariant == _COMMITTED_STAYS:
                continue  # the restart may explain it, and the question below asks about that
            if question := self._question_about(violation, line, step):
                self.doubts.append(DoubtfulProblem(violation.invariant, question, line.source))
            else:
                certain.append(violation)
        if loss:
            self.doubts.append(DoubtfulProblem(_COMMITTED_STAYS, loss, line.source))
        if step.action.restarts:
            self._note_restart(line.server)
        return tuple(certain)

    def _note_restart(self, server: str) -> None:
        """Remember that later lines of a restarted server may be from its old instance, unless they say otherwise."""
        has_run_before = server in self._first_terms
        if has_run_before and server in self._cannot_tell_instances:
            self._may_run_twice.add(server)

    def newly_broken(self, step: Step) -> tuple[Violation, ...]:
        """Return the violations in a step that are new, and that no gap in the logs explains.

        If the step shows that a server had not saved its last term, remember that, since it also excuses later steps.
        """
        assert step.parent
        assert isinstance(step.action, Record)
        server = step.action.actor
        old = step.parent.world.servers[server]
        new = step.world.servers[server]
        if step.action.restarts and _lost_unsaved_term(old, new):
            self._unsaved_terms.add((server, old.current_term))
        excused = self._excused_rules(new)
        unexcused = (violation for violation in step.violations if violation.invariant not in excused)
        unjudged = (violation for violation in unexcused if violation not in self._judged)
        return tuple(violation for violation in unjudged if not self._order.is_accident(violation, server, step))

    def _excused_rules(self, state: State) -> set[str]:
        """Return the rules that a server in this state may seem to break, because the lines do not show everything."""
        server, term = state.id, state.current_term
        all_servers = self._lines_to_come.keys()
        excused = set()
        if (server, term + 1) in self._unsaved_terms:  # it has gone back from a term that it never saved
            excused.add("Terms Only Grow")
        if (server, term) in self._unsaved_terms:  # its first vote in this term was never saved
            excused.add("One Vote")
        if term == 0:  # nobody leads in term 0, so the lines must have left out the term
            excused.add("Election Safety")
        shows_own_vote = state.voted_for == server  # if not, the lines leave out votes
        if not shows_own_vote or any(self._may_have_voted(voter, term, server) for voter in all_servers):
            excused.add(MAJORITY)
        if any(other not in self._first_terms for other in all_servers):  # that server's first lines may be missing
            excused.add(COMMIT_RULE)
        return excused

    def _may_have_voted(self, voter: str, term: int, candidate: str) -> bool:
        """Return whether a server may have voted for a candidate although no line says so."""
        if voter == candidate:
            return False
        log_begins_later = voter not in self._first_terms or self._first_terms[voter] > term
        return log_begins_later or self._possible_votes.get((voter, term)) == candidate

    def _question_about(self, violation: Violation, line: Observation, step: Step) -> str:
        """Return what else may explain a violation, as a question that settles it. Return '' if nothing else can.

        If the explanation is a second instance of a server, give up judging: no later line can be trusted.
        """
        if self._after_hole and needs_all_lines(violation, line.server):
            return _HOLE.format(violation=violation, source=self._after_hole)
        is_about_majority = violation.invariant in (MAJORITY, COMMIT_RULE)
        if is_about_majority and (question := self._question_about_late_lines(violation, line, step)):
            return question
        if question := self._order.question_about(violation, line, step):
            return question
        if question := self._question_about_damage(violation, line):
            return question
        if may_not_be_loaded(line, self._next_state_after(line), step):
            return NOT_YET_LOADED.format(violation=violation, server=line.server)
        if line.server in self._may_run_twice:
            self._has_given_up = True
            return _TWO_INSTANCES.format(violation=violation, server=line.server)
        if is_about_majority and self._may_run_twice:
            self._has_given_up = True
            return _TWO_INSTANCES.format(violation=violation, server="a server")
        if is_about_majority and not self._knows_size:
            return _MORE_SERVERS.format(violation=violation, count=len(self._lines_to_come))
        if may_lack_restart(violation, line, step, has_hole=self._after_hole is not None):
            return _RESTART.format(violation=violation, server=line.server)
        return self._ballots.question_about(violation, line, step)

    def _next_state_after(self, line: Observation) -> Observation | None:
        """Return the server's next line that shows its state, after the line that is being judged."""
        later_lines = islice(self._lines_to_come[line.server], 1, None)
        return next((later for later in later_lines if later.reported), None)

    def _question_about_damage(self, violation: Violation, line: Observation) -> str:
        """Return a question if a damaged line before this one may have shown a change that keeps the rule."""
        if violation.invariant in _NEEDS_NO_OTHER_LINES and is_complete(line, violation):
            return ""
        for other in reversed(self._after_damage):
            if other.source.file != line.source.file or other.source.line <= line.source.line:
                return _LOST_LINE.format(source=other.after_damage, violation=violation)
        return ""

    def _question_about_late_lines(self, violation: Violation, line: Observation, step: Step) -> str:
        """Return a question if the rule would hold had later lines of other servers come first, and otherwise ''."""
        assert step.parent
        assert step.action
        world = step.parent.world
        for later in self._lines_that_may_be_earlier(line, step.world.servers[line.server].current_term):
            is_almost_same_time = later.sort_time_us <= line.sort_time_us + _ALMOST_SAME_TIME_US
            self._lines_tried += 1
            if self._lines_tried > _MAX_LINES_TRIED and not is_almost_same_time:
                return _TOO_MANY_ORDERS.format(violation=violation, remedy=USE_ONE_CLOCK)
            state = next_state(world.servers[later.server], later.reported, world).state
            world = world.with_state(state)
            still_broken = broken_by(world, step.action, step.action.perform(world))
            if all(other.invariant != violation.invariant for other in still_broken):
                question = _LATE_LINE if later.clock == line.clock else _OTHER_CLOCK
                return question.format(violation=violation, source=later.source, remedy=USE_ONE_CLOCK)
        return ""

    def _lines_that_may_be_earlier(self, line: Observation, term: int) -> Iterator[Observation]:
        """Yield the later lines of other servers that may really have come before a leader's line in this term."""

        def may_be_earlier(later: Observation) -> bool:
            if later.sort_time_us <= line.sort_time_us + _ALMOST_SAME_TIME_US:
                return True
            # Another clock can be off by any amount. But a server that has left the term no longer helps its leader.
            return later.clock != line.clock and later.reported.term_or(0) <= term

        of_others = (to_come for server, to_come in self._lines_to_come.items() if server != line.server)
        lines = merge(
            *(takewhile(may_be_earlier, to_come) for to_come in of_others), key=lambda later: later.sort_time_us
        )
        return (later for later in lines if later.reported)


def _lost_unsaved_term(before_restart: State, after_restart: State) -> bool:
    """Return whether a restart has only undone the start of an election.

    A candidate may crash after it has logged its new term, but before its disk has the term and its own vote. It has
    not sent anything then, so it may forget both.
    """
    is_one_term_back = after_restart.current_term == before_restart.current_term - 1
    return isinstance(before_restart.role, Candidate) and is_one_term_back
