"""Find the step that is to blame when a leader and its followers make no progress.

A server may put these duties off, for example until the next heartbeat. So they count only once the cluster is stuck.
"""

from collections.abc import Sequence

from raft_lab.check.directed_runs.promises.mistake import Mistake
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft import State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.state import Leader
from raft_lab.sim.actions import Crash

Blame = tuple[ServerStep, Mistake]


def blame_for_stall(steps: Sequence[ServerStep], first: int, leader: State, followers: Sequence[State]) -> Blame:
    """Follow the leader's last entry on its way, and return the first step that fails to move it on.

    Args:
        steps: the whole run.
        first: where its last round begins: a heartbeat timeout, and the deliveries that followed it.
        leader: the leader's state after that round.
        followers: the states of the servers that it can reach.
    """
    last_round, last = steps[first:], leader.log.last_index
    for follower in followers:
        if not follower.log.same_prefix(leader.log, last):
            return _not_copied(last_round, follower.id, follower.log.common_with(leader.log) + 1)
    leaders_step = _last_step_of(leader.id, last_round)
    if leader.commit_index < last:
        return _last_confirmation(steps, leader, followers) or leaders_step, _not_committed(leader, followers)
    if leader.last_applied < last:
        return _last_commit(steps, leader) or leaders_step, Mistake("never_applies")
    behind = next(follower for follower in followers if follower.last_applied < last)
    step = _last_step_of(behind.id, last_round)
    if behind.commit_index >= last:
        if crash := _crash_that_kept_commit(steps, behind):
            return crash, Mistake("never_applies_again")
        return _last_commit(steps, behind) or step, Mistake("never_applies")
    m = step.message
    if isinstance(m, AppendEntries) and min(m.leader_commit, m.prev_log_index + len(m.entries)) < last:
        return last_round[0], Mistake("commit_never_told", sent=m, reach=m.prev_log_index + len(m.entries))
    return step, Mistake("follower_never_commits", index=last)


def first_wrong_step(steps: Sequence[ServerStep], mistake: Mistake) -> ServerStep:
    """Return the step since which a leader has been in a state from which it does not go on; by default, the last.

    The step that `blame_for_stall` returns only shows that the state stays, and may run nothing but correct lines.
    """
    last = steps[-1]
    for step in reversed(steps):
        if step.new.id == last.new.id:
            if step.new.current_term != last.new.current_term or not _is_stuck(step.new, last, mistake):
                break
            if not _is_stuck(step.old, last, mistake):
                return step
    return last


def _is_stuck(state: State, last: ServerStep, mistake: Mistake) -> bool:
    """Return whether a leader's indexes already contradict each other as they do in the `last` step of a stall."""
    if not isinstance(state.role, Leader):
        return False
    if mistake.name in ("waits_for_later_entries", "never_commits"):
        index = mistake.details.get("index", last.new.log.last_index)
        copies = 1 + sum(match >= index for match in match_indexes(state).values())
        return copies >= last.majority and state.commit_index < index
    if mistake.name in ("never_goes_on", "storm") and last.message:
        known = state.role.progress[last.message.src]
        return known.next_index <= known.match_index
    if mistake.name == "never_sends":
        return state.role.progress[mistake.details["peer"]].next_index > state.log.last_index + 1
    return False


def _last_step_of(server: str, steps: Sequence[ServerStep]) -> ServerStep:
    return next(step for step in reversed(steps) if step.new.id == server)


def _last_confirmation(steps: Sequence[ServerStep], leader: State, followers: Sequence[State]) -> ServerStep | None:
    """Return the step in which a leader learned that these followers have its log. Later replies tell it nothing."""
    known = match_indexes(leader)
    if any(known[follower.id] < leader.log.last_index for follower in followers):
        return None
    with_this_log = (step for step in steps if step.new.id == leader.id and step.new.log == leader.log)
    return next((step for step in with_this_log if match_indexes(step.new) == known), None)


def _last_commit(steps: Sequence[ServerStep], state: State) -> ServerStep | None:
    """Return the step in which a server reached its commit_index, unless it has applied entries since."""
    for step in reversed(steps):
        if step.new.id == state.id and step.old.commit_index != state.commit_index:
            return step if step.new.last_applied == state.last_applied else None
    return None


def _crash_that_kept_commit(steps: Sequence[ServerStep], state: State) -> ServerStep | None:
    """Return the crash that a server's commit_index has survived, if the server has applied nothing since."""
    for step in reversed(steps):
        if step.new.id == state.id and isinstance(step.action, Crash):
            was_applied = step.old.last_applied == step.new.commit_index == state.commit_index
            return step if was_applied and state.last_applied == 0 else None
    return None


def _not_copied(last_round: Sequence[ServerStep], peer: str, index: int) -> Blame:
    followers_step = _last_step_of(peer, last_round)
    request = followers_step.message
    leaders_step = next(step for step in reversed(last_round) if step.message and step.message.src == peer)
    reply = leaders_step.message
    if isinstance(request, AppendEntries) and isinstance(reply, AppendEntriesReply) and not reply.success:
        if reply.prev_log_index != request.prev_log_index:
            return followers_step, Mistake("refusal_names_other_entry", named=reply.prev_log_index, index=index)
        return leaders_step, Mistake("never_goes_back", prev=request.prev_log_index, index=index)
    role = leaders_step.new.role
    if isinstance(role, Leader) and role.progress[peer].next_index < index:
        return leaders_step, Mistake("never_goes_on", next_index=role.progress[peer].next_index, index=index)
    return last_round[0], Mistake("never_sends", peer=peer, index=index)


def _not_committed(leader: State, followers: Sequence[State]) -> Mistake:
    if not followers:
        return Mistake("alone_never_commits")
    return Mistake("never_commits", count=len(followers) + 1, known=match_indexes(leader))


def match_indexes(state: State) -> dict[str, int]:
    """Return a leader's match_index for each peer. Other servers have none."""
    if not isinstance(state.role, Leader):
        return {}
    return {peer: progress.match_index for peer, progress in state.role.progress.items()}
