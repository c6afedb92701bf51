"""Raft's invariants about changes of members."""

from typing import NamedTuple, cast

from raft_lab.raft import Configuration, Log, Server
from raft_lab.raft.state import State
from raft_lab.sim.actions import Crash
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.counting import waits_for_commit
from raft_lab.sim.invariants.reading import begins_to_lead, still_leads
from raft_lab.sim.invariants.registry import Change, Reason, Reasons, Scope, raft_invariant
from raft_lab.sim.traits import ServerTraits


@raft_invariant(
    "Configuration in Use",
    Scope.SERVER,
    "§6; dissertation 4.1",
    alarm=Alarm("WRONG VOTERS", "A server uses the wrong list of voters.", risk="two_majorities"),
)
def configuration_in_use(state: State) -> Reasons:
    """A server uses the latest configuration in its log, committed or not. If there is none, its snapshot has it."""
    latest = state.log.configuration_at(state.log.last_index)
    if latest != state.configuration:
        yield Reason(
            f"{state.id} uses {state.configuration}, not {latest}.",
            [state.id, *state.configuration.members, *latest.members],
        )


@raft_invariant(
    "Removed Leader Goes",
    Scope.SERVER,
    "dissertation 4.2.2",
    alarm=Alarm("STILL LEADING", "A removed leader has not stepped down.", risk="wrong_leader"),
)
def removed_leader_goes(state: State) -> Reasons:
    """A leader steps down once it has committed a configuration in which it has no vote."""
    if not state.is_leader:
        return
    configuration = state.configuration
    change_is_done = state.log.configuration_index <= state.commit_index and not configuration.is_joint
    if change_is_done and not configuration.is_voter(state.id):
        is_a_learner = state.id in configuration.learners
        consequence = "in which it no longer votes" if is_a_learner else "which does not include it"
        yield Reason(
            f"{state.id} still leads term {state.current_term}, but it has committed {configuration}, {consequence}.",
            [state.id, *configuration.members],
        )


def _configurations_from(log: Log, index: int) -> list[Configuration]:
    """Return the configuration at `index`, and all later ones in the log."""
    later = (entry.value for entry in log.after(max(index, log.snapshot.last_included_index)))
    return [log.configuration_at(index), *(value for value in later if isinstance(value, Configuration))]


@raft_invariant(
    "Only Voters Lead",
    Scope.STEP,
    "dissertation 4.2.1, 4.2.2",
    alarm=Alarm("NOT A VOTER", "A server without a vote became leader.", risk="wrong_leader"),
)
def only_voters_lead(change: Change) -> Reasons:
    """A server becomes leader only if it is a voter, or was one before a change that it has not applied yet."""
    if not begins_to_lead(change):
        return
    old, leader = change.old, change.new
    # A class with its own `configuration` may still use any earlier one.
    oldest_in_use = old.last_applied if ServerTraits(change.behaviour).uses_latest_configuration else 0
    if any(configuration.is_voter(leader.id) for configuration in _configurations_from(old.log, oldest_in_use)):
        return
    what = "only a learner in" if leader.id in old.configuration.learners else "not a member of"
    yield Reason(
        f"{leader.id} became leader of term {leader.current_term}, but it is {what} {old.configuration}.",
        [leader.id, *old.configuration.members],
    )


@raft_invariant(
    "Configuration Rolls Back",
    Scope.STEP,
    "dissertation 4.1",
    alarm=Alarm("WRONG VOTERS", "A server uses a list of voters that it has deleted.", risk="two_majorities"),
)
def configuration_rolls_back(change: Change) -> Reasons:
    """A server that deletes the entry of a configuration stops using that configuration."""
    old, new = change.old, change.new
    if new.log is old.log or ServerTraits(change.behaviour).uses_latest_configuration:
        return
    if isinstance(change.action, Crash):
        return  # with a slow disk, the class's own durable fields can outlast the entry
    remaining = _configurations_from(new.log, 0)
    _committed, *uncommitted = _configurations_from(old.log, old.commit_index)
    for configuration in uncommitted:
        if configuration not in remaining and _uses(change, configuration):
            yield Reason(
                f"{new.id} deleted the entry with the configuration {configuration}, but still uses it. "
                f"Its log now says {new.configuration}.",
                [new.id, *configuration.members, *new.configuration.members],
            )


def _uses(change: Change, configuration: Configuration) -> bool:
    """Return whether the server uses this configuration after the step, according to its own class."""
    server = cast("type[Server]", change.behaviour)
    try:
        return server(change.new).configuration == configuration
    except Exception:  # its handlers will fail, too, and their error names the line
        return False


class _Reconfiguration(NamedTuple):
    """A configuration that a leader has just appended."""

    entry_index: int
    previous: Configuration
    new: Configuration


def _reconfiguration_in(change: Change) -> _Reconfiguration | None:
    """Return the configuration that a leader has appended in this step, or None."""
    log = change.new.log
    index = log.configuration_index
    if still_leads(change) and index > change.old.log.last_index:
        return _Reconfiguration(index, previous=log.configuration_at(index - 1), new=log.configuration)
    return None


@raft_invariant(
    "One Change at a Time",
    Scope.STEP,
    "dissertation 4.1, 4.3",
    alarm=Alarm("UNSAFE CHANGE", "Two changes of members overlap.", risk="two_majorities"),
)
def one_change_at_a_time(change: Change) -> Reasons:
    """A leader starts a change only after the last one is committed, and only C_new may follow C_old,new."""
    appended = _reconfiguration_in(change)
    if appended is None:
        return
    index, previous, new = appended
    leader = change.new
    previous_index = change.old.log.configuration_index
    if previous_index > leader.commit_index:
        yield Reason(
            f"{leader.id} appended {new} before the change in entry {previous_index} was committed.",
            [leader.id, *new.members],
        )
    if previous.is_joint and (new.is_joint or new.voters != previous.voters):
        yield Reason(
            f"{leader.id} appended {new} as entry {index}. "
            f"But only the new list, {Configuration(previous.voters)}, may follow this joint configuration.",
            [leader.id, *previous.members, *new.members],
        )


@raft_invariant(
    "Configurations Overlap",
    Scope.STEP,
    "§6; dissertation 4.1",
    alarm=Alarm("UNSAFE CHANGE", "Too many voters change at once.", risk="two_majorities"),
)
def configurations_overlap(change: Change) -> Reasons:
    """Every majority of a configuration overlaps with every majority of the next one."""
    appended = _reconfiguration_in(change)
    if appended is None:
        return
    index, previous, new = appended
    enters_joint = new.old == previous.voters
    differs_by_one_at_most = len(new.voters ^ previous.voters) <= 1  # also true when it leaves a joint one
    if not enters_joint and not differs_by_one_at_most:
        yield Reason(
            f"{change.new.id}'s entry {index} changes {previous} to {new} in one step: "
            "their majorities may not overlap.",
            [change.new.id, *previous.members, *new.members],
        )


@raft_invariant(
    "Own Commit Before Change",
    Scope.STEP,
    "dissertation 4.1; raft-dev, July 2015",
    alarm=Alarm("UNSAFE CHANGE", "A leader changes the voters too early.", risk="two_majorities"),
)
def own_commit_before_change(change: Change) -> Reasons:
    """A leader adds or removes a single voter only after it has committed an entry of its own term."""
    appended = _reconfiguration_in(change)
    if appended is None:
        return
    index, previous, new = appended
    old, leader = change.old, change.new
    if waits_for_commit(leader):
        return  # the change counts only once it is committed, and it is itself an entry of the leader's term
    is_single_change = not new.is_joint and not previous.is_joint and new.voters != previous.voters
    if is_single_change and old.log.term(old.commit_index) != leader.current_term:
        yield Reason(
            f"{leader.id} appended {new} as entry {index} before it had committed an entry of its own term.",
            [leader.id, *new.members],
        )
