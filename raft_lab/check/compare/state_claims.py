"""Compare the states that Raft and another class reach in one step; see the table in `claims.py`."""

import re
from collections.abc import Iterator
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.allowances import leads_without_noop
from raft_lab.check.compare.case import Case, Contrast, compare_values
from raft_lab.check.compare.wording import log_in_words, role_in_words
from raft_lab.raft import Log, Server, Snapshot, messages as rpc
from raft_lab.raft.machine import Machine, Session
from raft_lab.raft.state import Candidate, Compact, Follower, Leader, PreCandidate
from raft_lab.sim.invariants.of_raft import reply_in_words

# Terms and roles


def term_and_vote(case: Case) -> Contrast | None:
    """Compare the term, and the vote in it. To give an unused vote to a leader that has already won is a habit."""
    expected = case.expected.state
    actual = case.actual.state
    if expected.current_term != actual.current_term:
        return compare_values(f"{expected.id}'s current_term", expected.current_term, actual.current_term)
    contrast = compare_values(f"{expected.id}'s voted_for", expected.voted_for, actual.voted_for)
    is_for_the_winner = actual.voted_for is not None and actual.voted_for == expected.leader_id
    hears_its_leader = isinstance(case.message, rpc.AppendEntries | rpc.InstallSnapshot)
    return contrast and contrast._replace(is_habit=is_for_the_winner and hears_its_leader)


def role(case: Case) -> Contrast | None:
    """Compare the roles, and the votes that a candidate counts.

    A follower need not know its leader. A candidate may give up when it is refused. A leader may step down once it has
    told its successor to start an election.
    """
    expected = case.expected.state.role
    actual = case.actual.state.role
    if isinstance(expected, Candidate | PreCandidate):
        is_right = actual == expected or _gives_up(case)
    elif isinstance(expected, Leader) and expected.asked_over:  # it has sent TimeoutNow to its successor
        is_right = isinstance(actual, Leader | Follower)
    else:
        is_right = type(actual) is type(expected)
    if is_right:
        return None
    name, log = case.before.id, case.actual.state.log
    is_leaving = not log.configuration.is_voter(name) and case.actual.state.commit_index < log.configuration_index
    if isinstance(expected, Leader) and case.before.is_leader and is_leaving:
        deed = f"your code gives up leadership before the configuration without {name} is committed."
        return Contrast(f"{name} should still be the leader;", deed)
    return Contrast(
        f"{case.before.id} should now be {role_in_words(expected)};",
        f"with your code, {case.before.id} is {role_in_words(actual)}.",
    )


def _gives_up(case: Case) -> bool:
    """Return whether a refused candidate gives up, as in etcd. To count refusals, the class needs fields of its own."""
    reply = case.message
    is_refused = isinstance(reply, rpc.RequestVoteReply | rpc.PreVoteReply) and not reply.vote_granted
    return is_refused and bool(case.before.extra) and case.actual.state.role == Follower()


# The log, and what is committed


def log(case: Case) -> Contrast | None:
    """Compare the logs, snapshots included.

    A follower may compact with an old snapshot that arrives, may keep the entries that a new one replaces, and may
    delete the entry because of which it refuses a message. A free class may also compact at any time, and lead without
    a no-op.
    """
    expected = case.expected.state.log
    actual = case.actual.state.log
    if expected == actual:
        return None
    if _compacts_more(case) or leads_without_noop(case) or _deletes_the_conflict(case) or _keeps_its_entries(case):
        return None
    snapshots_end_together = expected.snapshot.last_included_index == actual.snapshot.last_included_index
    if snapshots_end_together and expected.snapshot != actual.snapshot:
        return _contrast_snapshots(expected.snapshot, actual.snapshot)
    if log_in_words(expected) != log_in_words(actual):
        should = f"{case.before.id}'s log should now have {log_in_words(expected)};"
        return Contrast(should, f"with your code, the log has {log_in_words(actual)}.")
    return _contrast_entries(expected, actual)


def _contrast_snapshots(expected: Snapshot, actual: Snapshot) -> Contrast | None:
    if expected.last_included_term != actual.last_included_term:
        return compare_values("The snapshot's last term", expected.last_included_term, actual.last_included_term)
    if expected.configuration != actual.configuration:
        return compare_values("The snapshot's configuration", expected.configuration, actual.configuration)
    return Contrast(
        "The snapshot should contain the state machine with its client sessions;",
        "your snapshot has another state machine than the server.",
    )


def _contrast_entries(expected: Log, actual: Log) -> Contrast | None:
    """Name the difference between logs that look the same in words, where only the last terms are shown."""
    if expected.last_index != actual.last_index:
        return compare_values("The last index of the log", expected.last_index, actual.last_index)
    for index, entry in expected:
        if contrast := compare_values(f"Entry {index}", entry, actual.entry(index)):
            return contrast
    return None


def _compacts_more(case: Case) -> bool:
    """Return whether the logs differ only because the class has also compacted committed entries."""
    expected = case.expected.state
    actual_log = case.actual.state.log
    if case.is_free and actual_log == Server.step(expected, Compact()).state.log:
        return True
    if not isinstance(case.message, rpc.InstallSnapshot):
        return False
    snapshot = case.message.snapshot
    covers_committed_entries = expected.log.first_index <= snapshot.last_included_index <= expected.commit_index
    return covers_committed_entries and actual_log == expected.log.compact(snapshot)


def _keeps_its_entries(case: Case) -> bool:
    """Return whether a follower that has a snapshot's last entry leaves its log as it is, as in etcd.

    It must then commit and apply these entries itself, which the other claims check.
    """
    request, own = case.message, case.before.log
    if not isinstance(request, rpc.InstallSnapshot) or case.actual.state.log != own:
        return False
    return own.matches(request.snapshot.last_included_index, request.snapshot.last_included_term)


def _deletes_the_conflict(case: Case) -> bool:
    """Return whether a follower that refuses also deletes its own entry at prev_log_index, which no majority has."""
    request = case.message
    if not isinstance(request, rpc.AppendEntries) or case.is_stale:
        return False
    index = request.prev_log_index
    expected_log = case.expected.state.log
    is_committed = index <= case.before.commit_index
    is_missing = index > expected_log.last_index
    if is_committed or is_missing:
        return False
    conflicts = expected_log.term(index) != request.prev_log_term
    return conflicts and case.actual.state.log == expected_log.truncate(index)


def commit(case: Case) -> Contrast | None:
    """Compare commit_index and last_applied. `allowances.py` says when a class may commit more."""
    expected = case.expected.state
    actual = case.actual.state
    keeps_its_commits = case.is_crash and expected.commit_index < actual.commit_index <= case.before.commit_index
    if expected.commit_index != actual.commit_index and not keeps_its_commits:
        return compare_values(f"{expected.id}'s commit_index", expected.commit_index, actual.commit_index)
    return compare_values(f"{expected.id}'s last_applied", expected.last_applied, actual.last_applied)


def state_machine(case: Case) -> Contrast | None:
    """Compare the state machines, clients' sessions included. A repeated command may keep its session alive."""
    expected = case.expected.state.machine
    for client, session in case.actual.state.machine.sessions.items():
        if not (isinstance(session, Session) and isinstance(session.active_us, int)):
            return Contrast(
                f"{client}'s session should be a Session with a time;", f"your session is {session!r:.100}."
            )
    actual = _without_renewals(case.actual.state.machine, expected)
    if expected == actual:
        return None
    if contrast := _compare_keys(expected, actual):
        return contrast
    if contrast := _compare_sessions(expected, actual):
        return contrast
    return Contrast(
        "The state machine should be the result of the applied entries;",
        "with your code, the state machine does not fit the applied entries.",
    )


def _without_renewals(actual: Machine, expected: Machine) -> Machine:
    """Return a machine in which sessions that were active later than Raft's have Raft's time."""
    sessions = actual.sessions
    for client, known in expected.sessions.items():
        session = sessions.get(client)
        if session is not None and known.active_us < session.active_us <= expected.clock_us:
            sessions = FrozenMap({**sessions, client: replace(session, active_us=known.active_us)})
    return replace(actual, sessions=sessions)


def _compare_keys(expected: Machine, actual: Machine) -> Contrast | None:
    """Name the first key whose values differ. Return None if there is none, or if the data is not a map."""
    if isinstance(expected.data, FrozenMap) and isinstance(actual.data, FrozenMap):
        for key in sorted(expected.data.keys() | actual.data.keys(), key=str):
            right, found = expected.data.get(key), actual.data.get(key)
            if seat := re.fullmatch(r"seat(\d+)", str(key)) if right != found else None:
                should = f"Seat {seat[1]} should now {f'belong to {right}' if right else 'be free'};"
                return Contrast(should, f"your code gives seat {seat[1]} to {found or 'nobody'}.")
            name = f"The state machine's value for {key}"
            if contrast := compare_values(name, expected.data.get(key, "unset"), actual.data.get(key, "unset")):
                return contrast
    return None


def _compare_sessions(expected: Machine, actual: Machine) -> Contrast | None:
    for client in sorted(expected.sessions.keys() | actual.sessions.keys()):
        expected_session = expected.sessions.get(client)
        actual_session = actual.sessions.get(client)
        if expected_session and actual_session and expected_session.seq == actual_session.seq:
            times = (expected_session.active_us, actual_session.active_us)
            if contrast := compare_values(f"The active_us of {client}'s session", *times):
                return contrast
        if expected_session != actual_session:
            return Contrast(
                f"{client}'s session should now be {_session_in_words(expected_session)};",
                f"with your code, {client}'s session is {_session_in_words(actual_session)}.",
            )
    return None


def _session_in_words(session: Session | None) -> str:
    if session is None:
        return "unknown"
    return f"at command {session.seq}, which returned {reply_in_words(session.reply)}"


# What a leader knows about its followers


def progress(case: Case) -> Contrast | None:
    """Compare what the leader knows about the others' logs.

    match_index must be equal. next_index must be above it and within the log, and must decrease after a refusal. A
    leader may go back as far as it likes, may go back for an old refusal, and may count on entries in flight.

    Figure 2 lets a late reply take either index back. The leader then only sends entries again, so that is a habit.
    """
    expected = case.expected.state.role
    actual = case.actual.state.role
    if not (isinstance(expected, Leader) and isinstance(actual, Leader)):
        return None
    if expected.progress.keys() != actual.progress.keys():
        wanted = ", ".join(sorted(expected.progress))
        tracked = ", ".join(sorted(actual.progress)) or "no server"
        return Contrast(f"The leader should track the progress of {wanted};", f"your code tracks {tracked}.")
    found = [one for peer in sorted(expected.progress) for one in _compare_indexes(case, peer, expected, actual)]
    return min(found, key=lambda contrast: contrast.is_habit, default=None)


def _compare_indexes(case: Case, peer: str, expected: Leader, actual: Leader) -> Iterator[Contrast]:
    """Compare match_index and next_index for one `peer`."""
    match_index, noted, reply = expected.progress[peer].match_index, actual.progress[peer], case.message
    confirmed = match_index  # what the leader would know from this reply alone
    if isinstance(reply, rpc.AppendEntriesReply) and reply.src == peer and not case.is_stale:
        confirmed = reply.match_index if reply.success else 0
    fact = f"although {peer} has confirmed {f'the entries up to {match_index}' if match_index else 'no entry'}"
    if noted.match_index != match_index:
        found = f"your code ends with match_index {noted.match_index} for {peer}, {fact}."
        is_habit = confirmed <= noted.match_index < match_index
        yield Contrast(f"match_index for {peer} should now be {match_index};", found, is_habit)
    highest = _highest_next_index(case, peer, expected)
    allowed = range(match_index + 1, highest + 1)
    if noted.next_index not in allowed:
        choices = " or ".join(map(str, allowed)) if len(allowed) <= 3 else f"between {allowed[0]} and {highest}"
        why = f", {fact}" if 0 < noted.next_index <= match_index else ""
        found = f"your code ends with next_index {noted.next_index} for {peer}{why}."
        is_habit = confirmed < noted.next_index <= match_index
        yield Contrast(f"next_index for {peer} should now be {choices};", found, is_habit)


def _highest_next_index(case: Case, peer: str, expected: Leader) -> int:
    """Return the highest right next_index for `peer`: the one after the log, unless it has just refused entries."""
    after_the_log = case.expected.state.log.last_index + 1
    reply = case.message
    if not isinstance(reply, rpc.AppendEntriesReply) or reply.success or reply.src != peer:
        return after_the_log
    earlier = case.before.role
    if not isinstance(earlier, Leader) or peer not in earlier.progress:
        return after_the_log

    # If Raft goes back, the class must go back by at least one. If Raft ignores an old refusal, the class may, too.
    old_next_index = earlier.progress[peer].next_index
    raft_goes_back = expected.progress[peer].next_index < old_next_index
    highest = old_next_index - 1 if raft_goes_back else old_next_index
    if _sends_entries_again(case, peer, before_index=max(highest, reply.prev_log_index)):
        return after_the_log  # the class may count on the entries that are on their way
    return highest


def _sends_entries_again(case: Case, peer: str, before_index: int) -> bool:
    """Return whether the class sends `peer` an AppendEntries whose prev_log_index is below `before_index`."""
    return any(
        isinstance(sent, rpc.AppendEntries) and sent.dst == peer and sent.prev_log_index < before_index
        for sent in case.actual.messages
    )


# Timers and notes


def timer(case: Case) -> Contrast | None:
    """Compare whether the election timer restarts. A leader has no such timer, so it may do either."""
    if case.is_crash or case.expected.timer_reset == case.actual.timer_reset or case.actual.state.is_leader:
        return None
    name = case.before.id
    if not case.expected.timer_reset:
        # Without a reply, an old leader would never learn of the newer term, and would hold up the election for good.
        warns_old_leader = isinstance(case.message, rpc.AppendEntries) and bool(case.actual.messages)
        has_a_new_term = case.actual.state.current_term > case.before.current_term
        is_habit = (
            warns_old_leader or has_a_new_term or isinstance(case.message, rpc.RequestVote | rpc.RequestVoteReply)
        )
        return Contrast(
            f"{name}'s election timer should keep running;", "your code resets the election timer.", is_habit
        )
    return Contrast(
        f"{name} {_why_the_timer_restarts(case)}, so its election timer should restart;",
        "your code does not call reset_election_timer().",
        is_habit=not isinstance(case.message, rpc.AppendEntries | rpc.InstallSnapshot),
    )


def _why_the_timer_restarts(case: Case) -> str:
    if any(isinstance(reply, rpc.RequestVoteReply) and reply.vote_granted for reply in case.expected.messages):
        return "grants its vote"
    return "starts an election" if case.message is None else "hears from its leader"


def notes(case: Case) -> Contrast | None:
    """Compare the fields that serve transfers, leases and learners. A follower need not know its leader."""
    expected = case.expected.state.role
    actual = case.actual.state.role
    if isinstance(expected, Follower) and isinstance(actual, Follower):
        if actual.leader_id not in (expected.leader_id, None):
            contrast = compare_values("The follower's leader_id", expected.leader_id, actual.leader_id)
            is_from_old_leader = case.is_stale and isinstance(case.message, rpc.AppendEntries)
            keeps_old_leader = expected.leader_id is None and actual == case.before.role
            is_habit = (is_from_old_leader or keeps_old_leader) and actual.in_touch == expected.in_touch
            return contrast and contrast._replace(is_habit=is_habit)
        return compare_values("The follower's in_touch", expected.in_touch, actual.in_touch)
    if isinstance(expected, Leader) and isinstance(actual, Leader):
        return (
            compare_values("The leader's in_touch", expected.in_touch, actual.in_touch)
            or compare_values("The leader's transferee", expected.transferee, actual.transferee)
            or compare_values("The leader's asked_over", expected.asked_over, actual.asked_over)
        )
    return None
