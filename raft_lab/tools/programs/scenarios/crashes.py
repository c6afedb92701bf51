"""The scenarios of level 3, crashes."""

from raft_lab.check.fuzz.recovery.liveness import PROGRESS
from raft_lab.raft import State
from raft_lab.sim import Action, Transition, World, actions as act
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5, WentWrong
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import expect_progress
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(PROGRESS)


def try_crashes(director: ProgramDirector) -> None:
    """From now on, find out what a crash would do after each new kind of change to a server's term, vote or log.

    The crash and the restart become part of the scenario only if they go wrong.
    """
    tried = set()

    def try_crash(before: World, action: Action, done: Transition) -> None:
        if action.actor not in before.servers:
            return
        old, new = before.servers[action.actor], done.world.servers[action.actor]
        change = _change_on_disk(old, new)
        cause = type(action.message if isinstance(action, act.Deliver) else action)
        kind = change, cause, type(old.role)
        if any(change) and kind not in tried:
            tried.add(kind)
            _crash_aside(director, new.id)

    director.after_each_step.append(try_crash)


def _change_on_disk(old: State, new: State) -> tuple[bool, ...]:
    """Return which things a server had to save: a term, a vote, a snapshot, a longer, shorter or different log."""
    return (
        new.current_term != old.current_term,
        new.voted_for not in (None, old.voted_for),
        new.log.first_index != old.log.first_index,
        new.log.last_index > old.log.last_index,
        new.log.last_index < old.log.last_index,
        not new.log.matches(old.log.last_index, old.log.last_term),
    )


def _crash_aside(director: ProgramDirector, server: str) -> None:
    aside = director.stepper.fork()
    actions = [act.Crash(server), act.Restart(server)]
    for action in actions:
        _done, broken = aside.check(action)
        if broken:
            director.actions += actions
            raise WentWrong(broken[0])


@PLAYBOOK.add("All servers restart")
def all_restart(director: ProgramDirector) -> None:
    """All servers crash at once, twice in a row, and then go on with the log that they had."""
    expect_progress(director, director.running)
    director.restart(S1, S2, S3)
    director.restart(S1, S2, S3)
    expect_progress(director, director.running)
    director.restart(S1, S2, S3)


@PLAYBOOK.add("A crash after a vote")
def crash_after_vote(director: ProgramDirector) -> None:
    """Servers crash right after they have campaigned, learned of a term, refused a vote or granted one."""
    try_crashes(director)
    director.begin_with_leader(S1)
    director.elect(S2, by=[S3])
    director.heartbeat(S1, to=[S3])
    director.redeliver(S1)  # S1 knows the term already, so only its vote changes
    director.append_writes(S2)
    director.commit(S2, on=[S3])
    director.campaign(S1, [S3])
    director.timeout(S1)
    director.timeout(S1)
    director.exchange([S1, S2])
    director.timeout(S3)
    director.exchange([S3, S1])


@PLAYBOOK.add("A crash after a heartbeat", servers=5)
def crash_after_heartbeat(director: ProgramDirector) -> None:
    """Servers crash right after a heartbeat has told them of a new term, whether it fits their logs or not."""
    director.elect(S1, by=[S2, S3])
    director.append_writes(S1)
    director.commit(S1, on=[S2, S3])
    director.elect(S2, by=[S3, S4])
    try_crashes(director)
    director.heartbeat(S2, to=[S1, S5])


@PLAYBOOK.add("A crash after an overwrite")
def crash_after_overwrite(director: ProgramDirector) -> None:
    """Servers crash right after a leader has replaced their entries with just as many, and with fewer."""
    director.begin_with_leader(S1)
    try_crashes(director)
    for old_leader, new_leader, lost_entries in ((S1, S2, 1), (S2, S1, 4)):
        director.append_writes(old_leader, lost_entries)
        director.elect(new_leader, by=[S3])
        director.heartbeat(old_leader, to=[S3])  # it learns the term now, so that later only its log changes
        if director.state(new_leader).log.last_term < director.state(new_leader).current_term:
            director.append_writes(new_leader)
        director.sync(new_leader)
    director.restart(S1, S2)


@PLAYBOOK.add("A follower restarts before it knows")
def restart_before_commit(director: ProgramDirector) -> None:
    """A follower confirms an entry and restarts, the leader crashes, and the follower must pass the entry on."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.commit(S1, on=[S2])
    director.crash(S1)
    director.restart(S2)
    director.campaign(S3, [S2])
    director.redeliver(S2)
    expect_progress(director, [S2, S3])


@PLAYBOOK.add("A leader restarts")
def leader_restarts(director: ProgramDirector) -> None:
    """A leader restarts with entries that only it has, and then gets the votes and replies from before its crash."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.restart(S1)
    director.redeliver(S1)
    director.hold_back()
    director.elect(S2, by=[S3])
    director.append_writes(S2)
    director.commit(S2, on=[S3])
    director.restart(S3)
    director.redeliver(S3)
