"""Continue a run after a mistake, until it breaks a property of Figure 3 in a way that customers would notice."""

from collections.abc import Sequence

from raft_lab.course.capstone.server_step import ServerStep
from raft_lab.course.capstone.trial import Broken, Trial
from raft_lab.raft import State
from raft_lab.raft.messages import RequestVote
from raft_lab.sim import Violation
from raft_lab.sim.actions import Crash, Deliver, Restart
from raft_lab.sim.choices import Choices
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.of_raft import election_safety
from raft_lab.sim.invariants.reading import order_in
from raft_lab.sim.shop.orders import ANY

_BUDGET = 1200  # steps
_ATTEMPTS = 20
_MAX_TIMEOUTS = 3  # with more in a row, a run would be tedious to watch


class Harmed(Exception):
    """A run has done harm.

    Attributes:
        steps: the run. Its last step did the harm.
        violation: the property that is broken.
    """

    def __init__(self, steps: Sequence[ServerStep], violation: Violation) -> None:
        self.steps = tuple(steps)
        self.violation = violation


def watch_for_harm(steps: Sequence[ServerStep]) -> None:
    """Raise `Harmed` if a term has two leaders after these steps, or if a committed order is missing."""
    step = steps[-1]
    ghosts = step.after.ghosts
    if reason := next(election_safety(step.new, ghosts), None):
        raise Harmed(steps, Violation("Election Safety", str(reason)))
    has_new_commit = ghosts.committed is not step.before.ghosts.committed
    for state in step.after.servers.values() if has_new_commit else [step.new]:
        if violation := _missing_order(state, ghosts):
            raise Harmed(steps, violation)


def _missing_order(state: State, ghosts: Ghosts) -> Violation | None:
    """Return how a server leads or commits without a committed order. A lost no-op would convince no student."""
    log, committed = state.log, ghosts.committed
    for index in range(log.common_with(committed) + 1, committed.last_index + 1):
        entry = committed.entry(index)
        order = order_in(entry)
        if order is None or order.seat == ANY or any(own.value == entry.value for _, own in log):
            continue
        lost = f"{order.customer}'s committed order"
        if state.is_leader and ghosts.commit_term(index) <= state.current_term:
            reason = f"{state.id} leads term {state.current_term} without {lost}."
            return Violation("Leader Completeness", reason, (state.id,), entry=entry)
        if index <= min(state.commit_index, log.last_index):
            reason = f"{state.id} commits another entry in place of {lost}."
            return Violation("State Machine Safety", reason, (state.id,))
    return None


def harm_after(mistaken: Trial) -> Harmed | None:
    """Search for harm after the last step of a run: let its leaders go on for a while, and then try every rival."""
    random = Choices("harm")
    steps_left = _BUDGET

    def watch(steps: Sequence[ServerStep]) -> None:
        nonlocal steps_left
        steps_left -= 1
        watch_for_harm(steps)

    for attempt in range(_ATTEMPTS):
        run = mistaken.fork()
        run.watch = watch
        try:
            _spread(run)
            for _ in range(min(attempt, random.between(1, 3))):
                _go_on(run, mistaken.steps[-1], random)
            _try_rivals(run)
        except Harmed as harmed:
            return harmed
        except Broken:  # after a mistake, the student's code may fail, too
            pass
        if steps_left < 0:
            break
    return None


def _spread(run: Trial) -> None:
    """Deliver what the wrong step has sent, or restart the server if that step was a crash."""
    wrong = run.steps[-1]
    watch_for_harm(run.steps)
    run.do(Restart(wrong.new.id))
    if len(wrong.outcome.messages) == 1:
        run.do(Deliver(wrong.outcome.messages[0]))


def _go_on(run: Trial, wrong: ServerStep, random: Choices) -> None:
    """Let a server lead and take an order, with as little help as possible. A crash that went wrong happens again."""
    leaders = [name for name in run.names if run[name].is_leader]
    likely = leaders or [wrong.new.id]
    leader = random.one_of(likely if random.happens(0.8) else run.names)
    peers = random.shuffled(run.others(leader))[: len(run.names) // 2]
    _campaign(run, leader, peers)
    if random.happens(0.3):
        run.order(leader).heartbeat(leader).tell(leader, *peers).order(leader).haunt(leader)
    else:
        run.sell(leader, *peers[: random.one_of((1, len(peers)))])
    if isinstance(wrong.action, Crash):
        run.reboot(*peers)


def _campaign(run: Trial, name: str, voters: Sequence[str]) -> None:
    """Let these voters answer in a server's present election. If that is not enough, it starts another one."""
    requests = [m for m in run.sent if isinstance(m, RequestVote) and m.src == name and m.dst in voters]
    for request in requests:
        if request.term == run[name].current_term and not run[name].is_leader:
            run.exchange(request)
    if not run[name].is_leader:
        run.elect(name, *voters)


def _try_rivals(run: Trial) -> None:
    """Let each server try to win the latest term, and then the next one."""
    latest = max(run[name].current_term for name in run.names)
    for name in run.names:
        fork = run.fork().depose(name)
        for _ in range(min(latest - fork[name].current_term, _MAX_TIMEOUTS)):
            fork.timeout(name)
        _campaign(fork, name, run.others(name))
