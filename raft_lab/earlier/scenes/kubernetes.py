"""The scenes that only earlier editions of lesson 07 show."""

from raft_lab.course.questions import question
from raft_lab.course.scenes.kubernetes import _PAUSE_S, _pause_before_seat_14
from raft_lab.kube import scenarios
from raft_lab.kube.election.elector import SECOND, MayTakeOver, elector_with
from raft_lab.kube.search.answer import ElectionAnswer
from raft_lab.view.elections.focus import Focus, Measure, measure_handover
from raft_lab.view.elections.widget import ElectorsLab


def the_same_pause_with_a_fence() -> ElectorsLab:
    """Repeat the pause with a printer that checks tokens, and ask what changes."""
    electors = scenarios.three_pods(fencing="resourceVersion")
    asked_at = _pause_before_seat_14(electors)
    electors.run(_PAUSE_S + 9)
    return ElectorsLab(electors, sells_tickets=True, question=question("07-fence"), asked_at=asked_at, focus=Focus())


def your_electors(may_take_over: MayTakeOver) -> ElectorsLab:
    """Let three pods decide with your function, and set pod-b's wall clock an hour ahead."""
    electors = scenarios.three_pods(elector=elector_with(may_take_over))
    electors.run(10)
    jumped_us = electors.now_us
    electors.set_clock("pod-b", step=3600)
    electors.run(10)
    jump = Measure("pod-b", jumped_us, electors.now_us, "pod-b's clock is an hour ahead for")
    title = "Your may_take_over, with pod-b's clock an hour ahead"
    return ElectorsLab(electors, title=title, sells_tickets=True, focus=Focus(measures=(jump,)))


def a_slow_clock() -> ElectorsLab:
    """Cut off a leader whose clock runs at 0.4 times the right speed, and ask whether the lease still protects it."""
    electors = scenarios.three_pods()
    electors.set_clock("pod-a", speed=0.4)
    electors.run(10)
    electors.cut("pod-a")
    electors.run(0.5)
    asked_at = electors.now_us / SECOND
    electors.run_until(lambda: len(electors.workers) == 2)
    electors.run(8)
    return ElectorsLab(electors, sells_tickets=True, question=question("07-slow"), asked_at=asked_at, focus=Focus())


def at_the_printer(found: ElectionAnswer) -> ElectorsLab | ElectionAnswer:
    """Show the run that `can_two_work` has found with Ada's printer. If there is no such run, return its answer."""
    if not found.possible or found.electors is None:
        return found
    focus = Focus(measures=measure_handover(found.electors))
    return ElectorsLab(found.electors, title="The search has found this run", sells_tickets=True, focus=focus)
