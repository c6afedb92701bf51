"""The shift of lesson 01: a candidate asks for the reader's vote."""

from dataclasses import replace

from raft_lab.course.clauses.script import ClauseScript
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Consequence, Option, Trap
from raft_lab.course.shifts.server_role import MOST_ENTRIES, Arrival, ServerRole, lacking
from raft_lab.course.shifts.sight import Letter, Sight, log_of, peers_of
from raft_lab.raft import Server
from raft_lab.raft.messages import RequestVote, RequestVoteReply
from raft_lab.raft.state import Follower
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop

Request = Arrival[RequestVote]


def _votes(request: Request, server: type[Server] = Shop) -> bool:
    replies = request.handled_by(server).messages
    return any(isinstance(reply, RequestVoteReply) and reply.vote_granted for reply in replies)


def _votes_in_any_term(request: Request) -> bool:
    term = max(request.state.current_term, request.message.term)
    return _votes(Arrival(request.state, replace(request.message, term=term)))


_ONLY_LENGTH = "The longer log is the more up-to-date one."
_compares_only_lengths = lacking("The election restriction: the higher term", _votes)

_TRAPS: tuple[Trap[Request], ...] = (
    Trap(
        id="second-candidate",
        name="a second candidate",
        belief="Every candidate with a good log gets my vote.",
        believer=lacking("One vote per term: one candidate", _votes),
        lesson="You have one vote per term. Two majorities share a server, and here that server is the voter.",
        clause="One vote per term: one candidate",
    ),
    Trap(
        id="old-term",
        name="an old term",
        belief="The term of the election does not matter.",
        believer=_votes_in_any_term,
        lesson="Refuse every request from a term that is lower than yours.",
    ),
    Trap(
        id="new-term",
        name="a new term",
        belief="I have voted already, so I cannot vote again.",
        believer=lacking("A higher term wins: clearing its vote", _votes),
        lesson="A vote belongs to one term. In a higher term, you have a new one.",
        clause="A higher term wins: clearing its vote",
    ),
    Trap(
        id="free-vote",
        name="a vote that is still free",
        belief="I vote only in a term that is higher than mine.",
        believer=lambda request: _votes(request) and request.message.term > request.state.current_term,
        lesson="You can be in a term without having voted in it. Then your vote is still free.",
    ),
    Trap(
        id="longer-older-log",
        name="a longer log of an older term",
        belief=_ONLY_LENGTH,
        believer=_compares_only_lengths,
        lesson="A longer log need not be more up-to-date. Compare the terms of the last entries first.",
        fits=lambda request: request.message.last_log_index > request.state.log.last_index,
        clause="The election restriction: the higher term",
    ),
    Trap(
        id="shorter-newer-log",
        name="a shorter log of a newer term",
        belief=_ONLY_LENGTH,
        believer=_compares_only_lengths,
        lesson="A shorter log can be more up-to-date. Compare the terms of the last entries first.",
        fits=lambda request: request.message.last_log_index < request.state.log.last_index,
    ),
    Trap(
        id="shorter-log",
        name="a shorter log",
        belief="If the last terms are equal, the length does not matter.",
        believer=lacking("The election restriction: the longer log", _votes),
        lesson="If the last entries have the same term, the shorter log has missed something. Refuse it.",
        clause="The election restriction: the longer log",
    ),
    Trap(
        id="equal-logs",
        name="equal logs",
        belief="A candidate needs a better log than mine.",
        believer=lacking("The election restriction: equal logs", _votes),
        lesson="An equal log is good enough. Healthy servers have equal logs, and one of them must be able to win.",
        clause="The election restriction: equal logs",
    ),
)


class Voter(ServerRole[RequestVote]):
    """Votes, or refuses."""

    name = "voter"
    title = "a voter"
    lesson = 1
    arrival = ("A request has arrived.", "A wrong vote can cost Ben his seat.")
    traps = _TRAPS
    kind = RequestVote
    you = ("S2",)

    def play(self, dice: Dice) -> Cluster:
        """Return a run at whose end both other servers ask for votes in one term, with whatever logs they have."""
        script = ClauseScript(super().play(dice), False, 0).lose_all().restart("S1", "S3")
        term = 1 + max(map(script.term_of, script.cluster.servers))
        for candidate in dice.shuffled(("S1", "S3")):
            while script.term_of(candidate) < term:
                script.lose_all().attempt("timeout", candidate)
            if script.leads("S2"):  # a refusal tells it that it was replaced
                script.attempt("heartbeat", "S2").deliver("S2", candidate).deliver(
                    candidate, "S2", "AppendEntriesReply"
                )
            script.deliver(candidate, "S2")
        return script.cluster

    def is_plain(self, arrival: Request) -> bool:
        """Leave out a candidate that asks again. Only the second part of the lesson has that case."""
        state, request = arrival
        is_repeated = (state.current_term, state.voted_for) == (request.term, request.src)
        is_only_a_voter = isinstance(state.role, Follower) and state.voted_for != state.id
        return is_only_a_voter and not is_repeated and request.last_log_index <= MOST_ENTRIES

    def decide(self, situation: Request) -> bool:
        """Return whether Raft votes."""
        return _votes(situation)

    def sight(self, situation: Request) -> Sight:
        """Return the reader's vote and log, and the request."""
        state, request = situation
        vote = f"voted for {state.voted_for}" if state.voted_for else "has not voted"
        ending = f"ends with entry {request.last_log_index}, from term {request.last_log_term}"
        words = f"“My log {ending if request.last_log_index else 'is empty'}.”"
        letter = Letter(f"{request.src} asks for your vote", request.term, words)
        return Sight(state.id, state.current_term, ("follower", vote), log_of(state), letter, unseen=peers_of(state))

    def question(self, situation: Request) -> str:
        """Ask for the vote."""
        return f"Do you vote for {situation.message.src}?"

    def options(self, situation: Request) -> list[Option]:
        """Return the vote and the refusal."""
        candidate = situation.message.src
        return [
            Option(True, "Vote", f"You voted for {candidate}."),
            Option(False, "Refuse", f"You refused {candidate}.", 1),
        ]

    def consequence(self, situation: Request, wrong: Option) -> Consequence:
        """Return the harm of a vote, or the cost of a refusal."""
        state, request = situation
        if not wrong.result:
            clause = next((trap.clause for trap in self.traps if self.tests(trap, situation)), "")
            return Consequence("Safe, but customers wait until the shop has a leader.", clause)
        # A server forgets its vote of an older term, so a vote in that term may be its second one.
        if request.term < state.current_term or (request.term == state.current_term and state.voted_for):
            two_leaders = f"If you vote twice in term {request.term}, two leaders can sell one seat to two customers."
            return Consequence(two_leaders, "One vote per term: one candidate")
        clause = "the higher term" if request.last_log_term < state.log.last_term else "the longer log"
        lost_sale = f"{request.src} can win, and replace a committed entry. Then two customers can get one seat."
        return Consequence(lost_sale, f"The election restriction: {clause}")

    def reason(self, situation: Request) -> str:
        """Name the first check that fails, or say why all pass."""
        state, request = situation
        term = state.current_term
        if request.term < term:
            return f"{request.src} asks in term {request.term}, but you are in term {term}. A later election has begun."
        if request.term == term and state.voted_for:
            return f"You have already voted for {state.voted_for} in term {term}."
        if not _votes(situation):
            return f"{_compared(situation)} So it may lack a committed entry."
        if request.term > term:
            return f"In the higher term {request.term}, you have a new vote. {_compared(situation)}"
        return f"You have not voted in term {term} yet. {_compared(situation)}"


def _compared(situation: Request) -> str:
    log, request = situation.state.log, situation.message
    candidate, last_term = request.src, request.last_log_term
    if last_term != log.last_term:
        verdict = "more" if last_term > log.last_term else "less"
        ends = f"{candidate}’s log ends in term {last_term}, and yours in term {log.last_term}"
        return f"{ends}, which makes {candidate}’s {verdict} up-to-date."
    if request.last_log_index == log.last_index:
        return f"{candidate}’s log ends like yours, and that is good enough."
    length = "longer" if request.last_log_index > log.last_index else "shorter"
    return f"Both logs end in term {last_term}, and {candidate}’s is {length}."


ROLE = Voter()
