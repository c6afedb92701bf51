"""Tell the votes that servers have cast from other names in the field `vote` of a user's own Raft.

Many programs note their leader there, or keep the name from an earlier term. No candidate can count such a name.
Products such as etcd log only the votes that they cast.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from raft_lab.raft.state import Follower
from raft_lab.sim import Step, Violation
from raft_lab.sim.recording import MAJORITY
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.replay.observation import NOBODY, LoggedRole, Observation

_HAD_IT_WON = (
    "Had {winner} already won term {term}? If not, {violation.invariant} is broken: {violation.reason} If so, the "
    'change does no harm. To settle it, let all servers write "role", "vote" and "log" to one file.'
)
_WAS_IT_CAST = (
    "Did {server} grant {candidate} its vote in term {term}? If so, {violation.invariant} is broken: "
    '{violation.reason} But "vote" may only have named its leader, or its vote of an earlier term.'
)

ServerInTerm = tuple[str, int]


class Ballots:
    """What the lines of a run show about its elections.

    Attributes:
        lines: the same lines, but with the vote that was cast wherever `vote` is certainly something else.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        self._terms: dict[str, range] = {}  # the terms that each server's lines span
        self._campaigns: dict[ServerInTerm, Observation] = {}  # the first line that shows each
        self._winners: dict[int, set[str]] = defaultdict(set)
        for line, term in _with_terms(lines):
            self._note_role(line, term)

        self._winner_so_far: dict[int, str] = {}
        self._latest_names: dict[str, str] = {}  # what each server's `vote` was last
        self._first_votes: dict[ServerInTerm, str] = {}
        self._uncertain: set[ServerInTerm] = set()  # the first votes that may not have been cast
        self._repeated: set[ServerInTerm] = set()  # the first votes for the same peer as in an earlier term
        self._named: set[tuple[str, int, str]] = set()  # each server and term, with each name in its `vote`
        self._roles: dict[str, LoggedRole] = {}  # a line may leave out a role that has not changed
        self._clears_old_votes = False
        self._have_lost: set[ServerInTerm] = set()  # the candidates that have given up after another one won
        self.lines = [self._with_ballot(line, term) for line, term in _with_terms(lines)]
        if not self._clears_old_votes:
            self._uncertain |= self._repeated

    def _note_role(self, line: Observation, term: int) -> None:
        role = line.reported.role
        if role is None:
            return
        known = self._terms.get(line.server, range(term, term + 1))
        self._terms[line.server] = range(min(known.start, term), max(known.stop, term + 1))
        if role in (LoggedRole.CANDIDATE, LoggedRole.LEADER):
            self._campaigns.setdefault((line.server, term), line)
        if role is LoggedRole.LEADER:
            self._winners[term].add(line.server)

    def _with_ballot(self, line: Observation, term: int) -> Observation:
        reported = line.reported
        self._roles[line.server] = reported.role or self._roles.get(line.server, LoggedRole.FOLLOWER)
        if reported.role is LoggedRole.LEADER:
            self._winner_so_far.setdefault(term, line.server)
        if reported.vote is None or not reported.is_from_own_program:
            return line
        if (line.server, term) in self._first_votes:
            ballot = self._later_ballot(line, term, reported.vote)
        else:
            ballot = self._first_ballot(line, term, reported.vote)
        self._latest_names[line.server] = reported.vote
        self._named.add((line.server, term, ballot))
        return line if ballot == reported.vote else replace(line, reported=replace(reported, vote=ballot))

    def _first_ballot(self, line: Observation, term: int, name: str) -> str:
        """Return the vote that a name stands for, if the server has not voted in this term so far."""
        server = line.server
        old_name = self._latest_names.get(server, NOBODY)
        if name == NOBODY and old_name != NOBODY and not line.reported.restarts:
            self._clears_old_votes = True
        may_be_left_over = name == old_name and (name, term) not in self._campaigns
        if name == NOBODY or (may_be_left_over and self._shows_start_of(name, term)):
            return NOBODY
        if may_be_left_over or (name != server and name == self._winner_so_far.get(term)):
            self._uncertain.add((server, term))
        elif name == old_name and name != server:
            self._repeated.add((server, term))
        self._first_votes[server, term] = name
        return name

    def _shows_start_of(self, server: str, term: int) -> bool:
        """Return whether a server's lines would show it if it had begun this term as a candidate."""
        terms = self._terms.get(server, range(0))
        return term - 1 in terms and term in terms

    def _later_ballot(self, line: Observation, term: int, name: str) -> str:
        """Return the server's first vote if it only notes who has won, or has lost itself. Otherwise return `name`."""
        voter = line.server, term
        first_vote, winner = self._first_votes[voter], self._winner_so_far.get(term)
        if winner in (None, line.server):
            return name
        if name != first_vote and self._roles[line.server] is LoggedRole.FOLLOWER and self._had_own_vote(line, term):
            self._have_lost.add(voter)
        return first_vote if name == winner or voter in self._have_lost else name

    def _had_own_vote(self, line: Observation, term: int) -> bool:
        """Return whether a server has voted for itself. A restart is no reason to take that vote back."""
        return self._first_votes.get((line.server, term)) == line.server and not line.reported.restarts

    def question_about(self, violation: Violation, line: Observation, step: Step) -> str:
        """Return a question if a vote seems to change, but the lines do not prove that it matters. Or return ''."""
        if violation.invariant not in ("One Vote", "Votes Stay", MAJORITY):
            return ""
        state = step.world.servers[violation.servers[0]]
        server, term = state.id, state.current_term
        voters = [server]
        if violation.invariant == MAJORITY:  # only first votes were counted
            uncounted = (name for name in step.world.servers if name not in violation.servers)
            voters = [name for name in uncounted if (name, term, server) in self._named]
        for voter in voters:
            if (voter, term) in self._uncertain:
                candidate = self._first_votes[voter, term]
                return _WAS_IT_CAST.format(server=voter, candidate=candidate, term=term, violation=violation)
        if violation.invariant == MAJORITY or (server, term) not in self._first_votes:
            return ""
        for name in violation.servers[1:]:
            if state.voted_for and name != self._first_votes[server, term] and self._may_have_won(name, term, line):
                return _HAD_IT_WON.format(winner=name, term=term, violation=violation)
        if isinstance(state.role, Follower) and self._had_own_vote(line, term) and server not in self._winners[term]:
            has_all_logs = MAJORITY in ServerTraits(step.world.behaviour).declared_promises
            if not has_all_logs or any(self._may_have_won(name, term, line) for name in step.world.servers):
                return _HAD_IT_WON.format(winner="another server", term=term, violation=violation)
        return ""

    def _may_have_won(self, candidate: str, term: int, line: Observation) -> bool:
        """Return whether a candidate may have won before another server's line, although no earlier line says so."""
        if self._winners[term] - {candidate}:
            return False
        campaign = self._campaigns.get((candidate, term))
        if campaign is None:
            return term not in self._terms.get(candidate, ())
        if campaign.clock == line.clock:
            return False
        log_ends_in_term = term + 1 not in self._terms[candidate]
        return candidate in self._winners[term] or log_ends_in_term


def _with_terms(lines: Sequence[Observation]) -> Iterator[tuple[Observation, int]]:
    """Yield each line with the term of its server. A line may leave out a term that has not changed."""
    terms: dict[str, int] = {}
    for line in lines:
        terms[line.server] = line.reported.term_or(terms.get(line.server, 0))
        yield line, terms[line.server]
