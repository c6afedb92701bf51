"""The scenarios of level 1, elections."""

from raft_lab.check.fuzz.recovery.liveness import ELECTION
from raft_lab.raft import Candidate
from raft_lab.sim import Violation
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5, WentWrong
from raft_lab.tools.programs.scenarios.director import HEARTBEATS, ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import expect_leader, insist
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(ELECTION)
STAYS_IN_OFFICE = "A Leader Stays in Office"


@PLAYBOOK.add("A leader stays and is replaced")
def stays_and_is_replaced(director: ProgramDirector) -> None:
    """A leader keeps its office with heartbeats, and when it is cut off, the others elect a new one."""
    leader = expect_leader(director, director.running)
    _expect_to_stay(director, leader)
    expect_leader(director, director.others(leader))


def _expect_to_stay(director: ProgramDirector, leader: str) -> None:
    """Check that a leader whose messages all arrive stays leader, and keeps the others from starting elections."""
    director.heartbeat(leader)
    reset_timers: set[str | None] = set()
    director.after_each_step.append(lambda _before, _action, done: reset_timers.add(done.timer_reset))
    for _ in range(HEARTBEATS):
        if not director.state(leader).is_leader:
            reason = f"{leader} stepped down, although all its messages arrived and no server began an election."
            raise WentWrong(Violation(STAYS_IN_OFFICE, reason))
        director.heartbeat(leader)
    for follower in director.others(leader):
        if follower not in reset_timers:
            reason = f'During {HEARTBEATS} heartbeats of {leader}, {follower} never said "reset_timer": true.'
            raise WentWrong(Violation(STAYS_IN_OFFICE, reason))


@PLAYBOOK.add("A split vote", servers=4)
def split_vote(director: ProgramDirector) -> None:
    """Two candidates each get half of the votes, and one of them must win a later election."""
    director.become_candidate(S1)
    requests_of_s1 = director.hold_back(to=S3)
    director.become_candidate(S2)
    director.exchange([S2, S4])
    director.release(requests_of_s1)
    director.exchange([S1, S3])
    director.redeliver(S1, S2, S3, S4)
    director.exchange([S1, S2, S3, S4])


@PLAYBOOK.add("Late and repeated votes", servers=5)
def late_votes(director: ProgramDirector) -> None:
    """A candidate gets one vote in each of three elections, and every vote arrives again."""
    for voter in (S2, S3, S4):
        director.collect_votes(S1, [voter])
        director.exchange([S1, voter])
        director.redeliver(S1)


@PLAYBOOK.add("Votes for a candidate that gave up", servers=5)
def votes_after_giving_up(director: ProgramDirector) -> None:
    """A majority votes for a candidate, but the votes arrive only when it follows the leader of a later term."""
    director.become_candidate(S1)
    director.deliver_fresh(S1, to=[S2, S3, S4])
    votes = director.hold_back(to=S1)
    director.elect(S5, by=[S3, S4])
    director.heartbeat(S5, to=[S1])
    director.release(votes)
    director.become_candidate(S1)
    director.redeliver(S1)


@PLAYBOOK.add("A request from an earlier term")
def request_from_earlier_term(director: ProgramDirector) -> None:
    """A server learns of a term from a refusal, has not voted in it, and gets requests for votes of earlier terms."""
    for _ in range(3):
        director.become_candidate(S1)
    term = director.state(S1).current_term
    director.hold_back()
    director.timeout(S2)
    director.exchange([S2, S1])
    director.redeliver(S2, only=lambda message: message.term < term)
    director.exchange([S1, S2])


@PLAYBOOK.add("Three candidates in one term", servers=5)
def three_candidates(director: ProgramDirector) -> None:
    """One of three candidates wins, and the requests of the others arrive after its heartbeats."""
    for loser in (S2, S3):
        director.become_candidate(loser)
    director.elect(S1, by=[S4, S5])
    director.heartbeat(S1)
    for loser in (S2, S3):
        _expect_to_follow(director, loser)
    director.redeliver(*director.running)
    director.exchange(director.running)


def _expect_to_follow(director: ProgramDirector, loser: str) -> None:
    """Check that a candidate gives up when it keeps hearing from the winner. It need not do so at once."""

    def follows() -> bool:
        return not isinstance(director.state(loser).role, Candidate)

    reason = f"{loser} hears from the leader of its term, but stays a candidate. It must become a follower (§5.2)."
    insist(director, follows, director.running, Violation(STAYS_IN_OFFICE, reason, (loser,)))


@PLAYBOOK.add("An old leader returns", servers=5)
def old_leader_returns(director: ProgramDirector) -> None:
    """Deposed leaders learn of the new term from a reply, from a heartbeat and from a request for a vote."""
    director.elect(S1, by=[S4, S5])
    director.elect(S2, by=[S4, S5])
    director.elect(S3, by=[S4, S5])
    director.heartbeat(S1, to=[S4])
    director.heartbeat(S2, to=[S3])
    director.heartbeat(S3, to=[S1, S2])
    director.elect(S1, by=[S4, S5])
    director.heartbeat(S1, to=[S3])
    director.elect(S2, by=[S1, S4, S5])
