"""The scenes that only earlier editions of lesson 07 show."""

from raft_lab.course.lessons.lesson_07 import MAY_WRITE
from raft_lab.course.progress.answers import passed_answer
from raft_lab.course.questions import question
from raft_lab.course.scenes.kubernetes import _PAUSE_S, _pause_before_seat_14
from raft_lab.kube import Electors, scenarios
from raft_lab.kube.election.elector import SECOND, MayTakeOver, elector_with
from raft_lab.kube.search.answer import ElectionAnswer
from raft_lab.view.elections.focus import Focus, KeyMoment, Measure, measure_handover
from raft_lab.view.elections.widget import ElectorsLab

_UNTIL_FIRST_TICKET_US = SECOND // 10


def the_leader_freezes() -> ElectorsLab:
    """Pause the leader just before it sells seat 14, and ask what it does when it wakes up."""
    electors = scenarios.three_pods()
    _pause_before_seat_14(electors)
    electors.run(_PAUSE_S + 12)
    focus = Focus(("Resume", "Run 10 s", "Try your own lease settings"), key_steps=_key_steps_of_the_pause(electors))
    asked_at = focus.key_steps[0].at_us / SECOND  # the question says that another pod has the Lease
    return ElectorsLab(electors, sells_tickets=True, question=question("07-wakes"), asked_at=asked_at, focus=focus)


def _key_steps_of_the_pause(electors: Electors) -> tuple[KeyMoment, ...]:
    [overlap] = electors.overlaps()
    successor = electors.leader
    taken_us = next(version.us for version in electors.leases if version.writer == successor)
    return (
        KeyMoment(
            taken_us + _UNTIL_FIRST_TICKET_US,
            f"pod-a is paused, and {successor} has taken over.",
            f"pod-a froze just before seat 14. {successor} saw no renewal, took the Lease, and sold that seat to Ben.",
        ),
        KeyMoment(
            overlap.begin_us + _UNTIL_FIRST_TICKET_US,
            "pod-a wakes up, and sells seat 14 again.",
            f"It goes on where it stopped, and does not know that {successor} has sold that seat to Ben.",
        ),
        KeyMoment(
            (overlap.begin_us + overlap.end_us) // 2,
            f"pod-a has read {successor}’s name, but keeps printing.",
            "To its elector, that is only a failed renewal. It tries again every 2 s, and lets the work go on.",
        ),
        KeyMoment(
            electors.now_us,
            f"{len(electors.guarded.interleaved)} seats are sold twice.",
            "pod-a’s elector gave up only at RenewDeadline, 10 s after it woke up. Until then, both pods printed.",
        ),
    )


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


def friday() -> ElectorsLab:
    """Challenge the reader to make three pods work. The fence is the reader's own if that has passed its check."""
    may_write = passed_answer(MAY_WRITE)
    electors = scenarios.three_pods(fencing="none" if may_write else "resourceVersion")
    electors.run(8)
    title = "Friday's sale, behind your own fence" if may_write else "Friday's sale, behind Ada's fence"
    controls = ("Pause", "Resume", "Cut", "Mend", "Next leader", "Run 1 s")
    focus = Focus(controls, pause_seconds=600, wanted_workers=3)
    return ElectorsLab(electors, title=title, sells_tickets=True, may_write=may_write, focus=focus)
