"""Continue a run after a mistake, until it does harm."""

from collections.abc import Callable, Sequence

from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Broken, Trial
from raft_lab.raft.messages import RequestVote
from raft_lab.sim import Violation
from raft_lab.sim.actions import Crash, Deliver, Restart
from raft_lab.sim.choices import Choices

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


def harm_after(mistaken: Trial, watch_for_harm: Callable[[Sequence[ServerStep]], None]) -> Harmed | None:
    """Search for harm after the last step of a run: let its leaders go on for a while, and then try every rival.

    Args:
        mistaken: the run.
        watch_for_harm: gets the steps after each step, and raises `Harmed` if the last one has done harm.
    """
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
            watch_for_harm(run.steps)
            _spread(run)
            for _ in range(min(attempt, random.between(1, 3))):
                _go_on(run, mistaken.steps[-1], random)
            try_rivals(run)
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
        run.order(leader).send_heartbeats(leader).deliver_latest(leader, *peers).order(leader).redeliver_backwards(
            leader
        )
    else:
        run.sell(leader, *peers[: random.one_of((1, len(peers)))])
    if isinstance(wrong.action, Crash):
        run.reboot(*peers)


def _campaign(run: Trial, name: str, voters: Sequence[str]) -> None:
    """Let these voters answer in a server's present election. If that is not enough, it starts another one."""
    requests = [m for m in run.sent if isinstance(m, RequestVote) and m.src == name and m.dst in voters]
    for request in requests:
        if request.term == run[name].current_term and not run[name].is_leader:
            run.ask_with(request)
    if not run[name].is_leader:
        run.elect(name, *voters)


def try_rivals(run: Trial) -> None:
    """Let each server try to win the latest term, and then the next one."""
    latest = max(run[name].current_term for name in run.names)
    for name in run.names:
        fork = run.fork().depose(name)
        for _ in range(min(latest - fork[name].current_term, _MAX_TIMEOUTS)):
            fork.timeout(name)
        _campaign(fork, name, run.others(name))
