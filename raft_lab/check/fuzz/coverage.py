"""Name what an action made happen. A campaign counts these events: runs in which nothing happens prove nothing."""

from collections.abc import Iterator

from raft_lab.raft import Command, Server, messages as rpc
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.own_messages import handler_of, is_own
from raft_lab.raft.state import Applied, Candidate, Leader, PreCandidate, ReadDone, State
from raft_lab.sim import Action, Transition, World, actions as act
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits


def events_of(before: World, action: Action, done: Transition) -> Iterator[str]:
    """Yield the names, often several, of what happened when `action` changed `before` to `done.world`."""
    yield action.verb
    name = action.actor
    if not name or name not in before.servers:  # no server acts, or one that did not exist before
        return
    old = before.servers[name]
    new = done.world.servers[name]
    if new is not old:
        diff = StateDiff(old, new)
        yield from _changes_of_leadership(diff)
        if ServerTraits(before.behaviour).rewrites_terms:
            yield from _rewritten_entries(diff)
        else:
            yield from _changes_of_the_log(diff)
    for answer in done.answers:
        if isinstance(answer, ReadDone):
            yield "read answered"
        elif isinstance(answer, Applied) and answer.command.client:
            yield from _applied(answer, old)
    if isinstance(action, act.Deliver):
        yield from _delivered(action.message, old, new, done)
    else:
        yield from _other_action(action, old, new, done)


def _other_action(action: Action, old: State, new: State, done: Transition) -> Iterator[str]:
    match action:
        case act.Timeout() if isinstance(old.role, Candidate):
            yield "election repeated"
        case act.Read():
            yield from _asked_to_read(action, new, done)
        case act.Crash() if old.disk is not None:
            yield "crash that lost a write"
            if old.current_term > new.current_term:
                yield "vote that was lost"
        case act.WriteDisk() if done.sent:
            yield "answer that waited"
        case act.CheckQuorum():
            yield "quorum: stayed" if new.is_leader else "no quorum: stepped down"
            if isinstance(old.role, Leader) and old.role.transferee is not None and new.is_leader:
                yield "transfer given up"
        case act.Reconfigure():
            yield from _reconfigured(action, old, new)


def _changes_of_leadership(diff: StateDiff) -> Iterator[str]:
    """Yield what a leader did: it was elected, stepped down, committed, or finished a change of members."""
    old, new = diff.old, diff.new
    if diff.becomes(Leader):
        yield "leader elected"
    if diff.steps_down:
        yield "leader deposed" if diff.raises_term else "leader left"
    if new.is_leader and (committed := diff.committed):
        yield "committed"
        # If the step has also taken a snapshot, the terms of the entries before its last one are gone.
        first_committed = max(committed[0], new.log.snapshot.last_included_index)
        if new.log.term(first_committed) < new.current_term:
            yield "older entry committed with a newer one"
    if old.is_leader and old.configuration.is_joint and not new.configuration.is_joint:
        yield "joint configuration left"


def _changes_of_the_log(diff: StateDiff) -> Iterator[str]:
    """Yield why a log lost entries. Entries that a new snapshot replaces do not count."""
    old, new = diff.old, diff.new
    if new.log is old.log or new.log.snapshot is not old.log.snapshot or not diff.deleted:
        return
    if old.disk is None:  # otherwise, a crash may have lost them
        yield "conflict truncated"
    if new.log.configuration_index < old.log.configuration_index:
        yield "configuration rolled back"


def _rewritten_entries(diff: StateDiff) -> Iterator[str]:
    """Paxos: yield what happened to entries that were not known to be committed."""
    old, new = diff.old, diff.new
    if new.log is old.log:
        return
    was_elected = diff.becomes(Leader)
    had = [entry.value for entry in old.log.after(0)]
    has = [entry.value for entry in new.log.after(0)]
    if old.disk is None and any(before != after for before, after in zip(had, has, strict=False)):
        yield "command overwritten"
    if was_elected and len(has) > old.commit_index + 1:  # the last entry is its no-op
        yield "entry proposed again"
    if was_elected and any(isinstance(value, Command) and value not in had for value in has):
        yield "command learned from a vote"


def _delivered(message: rpc.Message, old: State, new: State, done: Transition) -> Iterator[str]:
    match message:
        case _ if is_own(message):
            yield handler_of(type(message).__name__)
        case rpc.RequestVote():
            yield from _vote_requested(message, old, new, done)
        case rpc.PreVoteReply() if isinstance(old.role, PreCandidate) and isinstance(new.role, Candidate):
            yield "pre-vote won"
        case rpc.TimeoutNow() if isinstance(new.role, Candidate | Leader) and new is not old:
            yield "handed over"
        case rpc.InstallSnapshot():
            yield "snapshot ignored" if new.log.snapshot is old.log.snapshot else "snapshot installed"
        case rpc.AppendEntries():
            yield from _entries_arrived(message, old, done)
        case rpc.AppendEntriesReply(success=True) if not ServerTraits(done.world.behaviour).is_relative:
            if _leaves_a_majority_uncommitted(old, new):
                yield "majority of an older entry not committed"
    for reply in done.sent:
        if isinstance(reply, rpc.PreVoteReply):
            yield "pre-vote granted" if reply.vote_granted else "pre-vote refused"


def _vote_requested(request: rpc.RequestVote, old: State, new: State, done: Transition) -> Iterator[str]:
    if new is old and not done.sent:
        yield "candidate ignored"
    if request.term <= old.current_term:  # an old term or an earlier vote may be the reason for a refusal
        return
    is_behind = (request.last_log_term, request.last_log_index) < (old.log.last_term, old.log.last_index)
    for reply in done.sent:
        if isinstance(reply, rpc.RequestVoteReply) and not reply.vote_granted:
            yield "vote refused by log" if is_behind else "vote refused"


def _entries_arrived(request: rpc.AppendEntries, old: State, done: Transition) -> Iterator[str]:
    if isinstance(old.role, Candidate) and old.current_term == request.term:
        yield "candidate conceded"
    if request.reads and done.answers:
        yield "read answered by a follower"
    for reply in done.sent:
        if isinstance(reply, rpc.AppendEntriesReply) and not reply.success:
            yield "refused by log" if request.term >= old.current_term else "refused by term"


def _leaves_a_majority_uncommitted(old: State, new: State) -> bool:
    """Return whether a leader does not commit an entry that a majority stores, as in Figure 8."""
    if not new.is_leader or new.commit_index != old.commit_index:
        return False
    leader = with_rules(Server, "slow disk")(new)  # with this rule, it counts itself only up to what is on its disk
    return leader.quorum_min(leader.match_index) > new.commit_index


def _applied(answer: Applied, old: State) -> Iterator[str]:
    session = old.machine.sessions.get(answer.command.client)
    if answer.command.seq == 0:
        yield "session opened"
    elif answer.reply == EXPIRED:
        yield "command of no session"
    elif session is not None and answer.command.seq <= session.seq:
        yield "duplicate answered"


def _asked_to_read(action: act.Read, new: State, done: Transition) -> Iterator[str]:
    if done.reply is not None:  # the only immediate reply to a read is a refusal; results are in `done.answers`
        yield "read refused"
    elif isinstance(new.role, Leader) and any(read.id == action.id for read in new.role.reads):
        yield "lease read that waited" if action.how == "lease" else "read waited"
    elif action.how == "lease" and done.answers:
        yield "lease read answered at once"


def _reconfigured(action: act.Reconfigure, old: State, new: State) -> Iterator[str]:
    if new.log.last_index <= old.log.last_index:
        yield "change refused"
        return
    before = old.configuration
    after = new.log.configuration_at(old.log.last_index + 1)
    if after.learners - before.learners - before.voters:
        yield "learner added"
    if before.learners & after.voters:
        yield "learner promoted"
    if after.is_joint:
        yield "joint configuration entered"
    elif action.single:
        yield "single change"
