"""Check what a program does about changes of members, where the invariants of our own servers do not fit it.

In the dissertation, a server uses a configuration as soon as it is in its log. In etcd, it waits until it has applied
it. A program that waits says so with "members_in_use", and `State.configuration` then has these members. The invariants
count majorities of them, and of no others, so a program gains nothing by reporting members that it does not use.
"""

from collections.abc import Iterator
from dataclasses import replace

from raft_lab.base.words import names, printable
from raft_lab.raft import State
from raft_lab.raft.state import MEMBERS_IN_USE
from raft_lab.sim import Action, Transition, Violation, World
from raft_lab.tools.programs.lines.fields import Fields
from raft_lab.tools.programs.processes.process import Failed

_REMOVED_LEADER = "Removed Leader Goes"
_IN_USE = "Configuration in Use"


def with_members_in_use(state: State, done: Fields) -> State:
    """Return the state with the members that a `done` reports, if they are not the latest in the log."""
    if not done.has("membersinuse"):
        return state
    listed: list[object] = done.get("membersinuse", [])
    reported = set(map(str, listed))
    latest, committed = state.log.configuration, state.log.configuration_at(state.commit_index)
    if not reported and state.id not in committed.members:  # a new server need not use "node_ids"
        reported = set(committed.members)
    if reported == set(latest.members):
        return state
    if reported != set(committed.members):
        raise Failed(
            f'wrote a `done` whose "members_in_use" is {printable(str(sorted(reported)))[:200]}. '
            f"But the latest members in its log are {names(latest.members)}, "
            f"and the latest committed ones are {names(committed.members)}"
        )
    return replace(state, extra=state.extra.with_item(MEMBERS_IN_USE, committed.members))


def broken_rules_of_members(before: World, action: Action, done: Transition) -> Iterator[Violation]:
    """Yield the rules about members that a program broke in one step."""
    if action.actor not in before.servers:  # no server acts, or one that did not exist before
        return
    old = before.servers[action.actor]
    new = done.world.servers[action.actor]
    if old.is_leader and new.is_leader and _commits_own_removal(old, new):
        reason = (
            f"{new.id} still leads term {new.current_term}, "
            f"but it has committed {old.log.configuration}, in which it no longer votes."
        )
        yield Violation(_REMOVED_LEADER, reason, (new.id, *old.log.configuration.members))
    if new.is_leader:
        yield from _leading_with_wrong_members(old, new)


def _leading_with_wrong_members(old: State, leader: State) -> Iterator[Violation]:
    """Check the two rules that make it safe to wait until a configuration is committed."""
    log = leader.log
    index = log.configuration_index
    is_waiting = MEMBERS_IN_USE in leader.extra
    if is_waiting and leader.configuration != log.configuration_at(index - 1):
        reason = (
            f"{leader.id} leads with the members {names(leader.configuration.members)}, although its log has two later "
            "changes, so two majorities may not overlap. Save the commit index, and restore it after a restart."
        )
        yield Violation(_IN_USE, reason, (leader.id, *leader.configuration.members))
    was_waiting = MEMBERS_IN_USE in old.extra and old.log.configuration_index == index
    if was_waiting and not is_waiting and index > leader.commit_index:
        reason = (
            f"{leader.id} did not use the members of entry {index} at once, "
            "but now it uses them before that entry is committed."
        )
        yield Violation(_IN_USE, reason, (leader.id, *leader.configuration.members))


def _commits_own_removal(old: State, new: State) -> bool:
    """Return whether a server commits the change that removes it.

    It is not enough that a leader is no member. The lab lets such servers campaign, so they may win.
    """
    log = old.log
    index = log.configuration_index
    is_removed = log.configuration_at(index - 1).is_voter(old.id) and not log.configuration.is_voter(old.id)
    return is_removed and old.commit_index < index <= new.commit_index
