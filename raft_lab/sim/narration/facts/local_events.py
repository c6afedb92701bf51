"""Facts about what happens inside one server: its timers, its disk, crashes and restarts."""

from raft_lab.base.words import inflected, names
from raft_lab.raft.messages import RequestVote
from raft_lab.raft.state import Leader
from raft_lab.sim import actions
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.facts.state_changes import changes
from raft_lab.sim.narration.wording import Fact, entries_text

_DURABLE_FIELDS = {"current_term": "its term", "voted_for": "its vote", "log": "its log"}


def local_event(step: ServerStep) -> list[Fact]:
    """Explain an event that is neither a message nor a request."""
    term = step.new.current_term
    match step.action:
        case actions.Timeout():
            return _election_timeout(step)
        case actions.Silence():
            return [step.fact("silence")]
        case actions.Heartbeat():
            return [_heartbeats(step), *changes(step)]
        case actions.CheckQuorum():
            return [*_quorum_check(step), *changes(step)]
        case actions.WriteDisk():
            return _disk_written(step)
        case actions.Pause():
            return [step.fact("pause")]
        case actions.Wake():
            return [step.fact("wakes_leading" if step.new.is_leader else "wakes", term=term)]
        case actions.Crash():
            return [_crash(step), *_still_in_flight(step)]
        case actions.Wipe():  # a kind of Restart, so it must come first
            return [step.fact("wipe")]
        case actions.Restart():
            return _restart_with_changes(step)
        case _:  # such as Compact: the changes say everything
            return changes(step) or [step.fact("does_nothing")]


def _heartbeats(step: ServerStep) -> Fact:
    """Say that the leader sends heartbeats, unless its handler leaves out a follower."""
    skipped = frozenset(step.new.configuration.members) - {step.name} - {m.dst for m in step.outgoing()}
    if skipped and not (step.traits.is_read_from_logs or step.traits.is_page):  # `pages.py` corrects a page's facts
        return step.fact("skips_heartbeats", skipped=skipped)
    return step.fact("sends_heartbeats", term=step.new.current_term)


def _election_timeout(step: ServerStep) -> list[Fact]:
    timeout = step.fact("timer_ran_out")
    if changed := changes(step):
        return [timeout, *changed]
    if asked := frozenset(m.dst for m in step.done.sent if isinstance(m, RequestVote)):  # without a new term
        return [timeout, step.fact("is_candidate", term=step.new.current_term, asked=asked)]
    is_voter = step.new.configuration.is_voter(step.name)
    return [timeout, step.fact("does_nothing" if is_voter else "is_no_voter")]


def _quorum_check(step: ServerStep) -> list[Fact]:
    transferee = step.old.role.transferee if isinstance(step.old.role, Leader) else None
    facts = []
    if transferee:
        facts.append(step.fact("gives_up_transfer", to=transferee))
    if not step.new.is_leader:
        facts.append(step.fact("lost_majority" if step.quorums.are_majorities else "lost_quorum"))
    return facts or [step.fact("keeps_majority")]


def _disk_written(step: ServerStep) -> list[Fact]:
    facts = [step.fact("disk_written"), *changes(step)]
    if waiting := len(step.old.waiting):
        facts.append(step.fact("sends_waiting", count=f"{waiting} {inflected(waiting, 'message')}"))
    return facts


def _crash(step: ServerStep) -> Fact:
    old, new = step.old, step.new
    if step.traits.reports_own_state:  # only its restart shows what it has saved
        return step.fact("is_killed")
    if step.changes_data_without_log():
        return step.fact("loses_data")
    if old.disk is not None:
        return step.fact("crashes_and_loses", lost="its latest write")
    lost = [words for field, words in _DURABLE_FIELDS.items() if getattr(old, field) != getattr(new, field)]
    if lost:
        return step.fact("crashes_and_loses", lost=names(lost))
    if not step.traits.is_page and getattr(step.before.behaviour, "durable", None):
        return step.fact("crashes_with_more")
    return step.fact("crashes_with_snapshot" if new.log.snapshot.last_included_index else "crashes")


def _still_in_flight(step: ServerStep) -> list[Fact]:
    """Say how many messages a server has sent before its crash that have not arrived yet."""
    count = sum(copies for message, copies in step.before.network.items() if message.src == step.name)
    if count == 0:
        return []
    return [step.fact("one_still_in_flight" if count == 1 else "still_in_flight", count=count)]


def _restart_with_changes(step: ServerStep) -> list[Fact]:
    """Explain a restart. A server that forgets its term comes back in the lower one, and does not move there later."""
    if step.new.is_leader and not step.diff.changes_term:  # it has won no election
        return [_restart(step, step.new.current_term)]
    if step.new.current_term >= step.old.current_term:
        return [_restart(step, step.old.current_term), *changes(step)]
    return [_restart(step, step.new.current_term), *(fact for fact in changes(step) if fact.kind != "new_term")]


def _restart(step: ServerStep, term: int) -> Fact:
    saved = step.old  # it has had this state since its crash
    behaviour = step.before.behaviour
    snapshot_index = saved.log.snapshot.last_included_index
    if isinstance(behaviour, type) and issubclass(behaviour, Copy):
        kind = "restarts_empty"
    elif snapshot_index:
        kind = "restarts_with_snapshot"
    else:
        kind = "restarts"
    goes_on_leading = step.new.is_leader and not step.diff.changes_term
    role = "leader" if goes_on_leading else type(saved.role).__name__.lower()
    entries = entries_text(len(saved.log)) if len(saved.log) else "no entries"
    return step.fact(kind, role=role, term=term, log=entries, index=snapshot_index)
