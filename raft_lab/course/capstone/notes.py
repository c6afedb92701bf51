"""Say what a student must know about a mistake, but cannot see in its step."""

from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.check.directed_runs.directed_run import CANDIDATE, CRASH, LEADER
from raft_lab.check.directed_runs.server_step import sending_step
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.search import FoundMistake
from raft_lab.course.capstone.stages import stages_written
from raft_lab.sim.actions import Crash

_AFTER_A_BARE_START = ("fails", "never_commits", "alone_never_commits", "waits_for_later_entries")


def notes_on(finding: FoundMistake, page: PageAnswer) -> Iterator[str]:
    """Yield sentences about the indexes, the page's own fields, and the message that arrived."""
    yield from _indexes(finding, page)
    yield from _own_fields(finding, page)
    yield from _message(finding)


def caveat_on(finding: FoundMistake, page: PageAnswer) -> str:
    """Name the student's own fields that may be stale, or return ''. Only state that handlers change can go stale."""
    if finding.playing >= CANDIDATE or stages_written(page.defines()) == CRASH:
        return ""
    changing = set(page.reassigned_fields()).union(*(step.changed_own_fields for step in finding.broken.steps))
    stale = [name for name in finding.own_fields(page) if name in changing]
    if not stale:
        return ""
    return (
        f"The engine plays the later stages here, and does not update your own {names(stale)}. "
        "If your code looks right, use the draft's fields until all five stages are written."
    )


def _indexes(finding: FoundMistake, page: PageAnswer) -> Iterator[str]:
    wrong = finding.broken.steps[-1]
    if finding.origin:
        if writers := [line for line in finding.lines(page, finding.origin) if "next_index" in line.effects]:
            yield f"An earlier step moved a next_index outside the log ({writers[-1]})."
    elif finding.playing == LEADER and wrong.old.is_leader and finding.broken.mistake.name in _AFTER_A_BARE_START:
        yield (
            "The engine won this election for you, and sets next_index and match_index only for the peers. "
            "If your leader needs more, set it in become_leader(self), which the engine calls."
        )


def _own_fields(finding: FoundMistake, page: PageAnswer) -> Iterator[str]:
    used = finding.own_fields(page)
    *earlier, wrong = finding.broken.steps
    crashes = [step for step in earlier if isinstance(step.action, Crash) and step.new.id == wrong.new.id]
    if lost := [name for name in used if any(name in crash.changed_own_fields for crash in crashes)]:
        yield f"An earlier crash of {wrong.new.id} has reset its {names(lost)}."
        if finding.playing < CRASH:
            yield "Until you write stage 5, the engine saves none of your own fields."


def _message(finding: FoundMistake) -> Iterator[str]:
    steps = finding.broken.steps
    m, sending = steps[-1].message, sending_step(steps)
    if m is None or sending is None:
        return
    if all(steps[-1].before.servers[name].current_term > m.term for name in (m.src, m.dst)):
        yield f"The message arrives late: {m.src} sent it while it was still in term {m.term}."
    hints = [f"{name} = {value}" for name, value in getattr(m, "extra", ()) if type(value) is int]
    if hints and finding.broken.mistake.name in ("never_goes_back", "never_goes_on", "storm"):
        yield f"The cause may also be {m.src}'s message, which has {names(hints)}."
