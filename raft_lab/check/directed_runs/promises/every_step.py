"""What all servers promise in every step."""

from raft_lab.check.directed_runs.promises import elections, replication
from raft_lab.check.directed_runs.promises.mistake import Mistake, Mistakes
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft import Message
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from raft_lab.raft.state import Applied, Candidate, Follower
from raft_lab.sim.actions import Crash, Deliver, Heartbeat, Propose, Restart, Timeout

_REPLY_TO: dict[type, type] = {RequestVote: RequestVoteReply, AppendEntries: AppendEntriesReply}


def mistakes_in(step: ServerStep) -> Mistakes:
    """Yield the promises that a step breaks, causes before their effects."""
    if isinstance(step.action, Crash | Restart):
        yield from _crash(step)
        return
    yield from _term(step)
    yield from _replies(step)
    match step.action:
        case Deliver(RequestVote() as request):
            yield from elections.vote(step, request)
        case Deliver(AppendEntries() as entries):
            yield from replication.follow(step, entries)
        case Timeout():
            yield from elections.campaign(step)
        case Propose(op=command):
            yield from replication.serve(step, command)
        case Heartbeat():
            yield from replication.heartbeat(step)
    yield from elections.keep_vote(step)
    if step.message:
        yield from _role(step, step.message)
    yield from elections.win(step)
    yield from replication.keep_log(step)
    yield from replication.know_followers(step)
    yield from replication.commit(step)
    yield from _apply(step)
    yield from _messages(step)


def _term(step: ServerStep) -> Mistakes:
    """Check that the term changes when a message has a higher one, and otherwise only for an election."""
    old, new, m = step.old, step.new, step.message
    if m and m.term > old.current_term:
        if new.current_term != m.term:
            yield Mistake("term_not_adopted")
        if not isinstance(new.role, Follower):
            yield Mistake("not_stepped_down", role=step.after.role(new.id))
    elif new.current_term != old.current_term and not isinstance(step.action, Timeout):
        yield Mistake("term_changed")


def _role(step: ServerStep, m: Message) -> Mistakes:
    """Check that a message without a higher term deposes no leader, and that an older one has no authority."""
    old, new = step.old, step.new
    is_older = m.term < old.current_term
    if old.is_leader and not new.is_leader and m.term <= old.current_term:
        yield Mistake("stepped_down", role="leader")
    if is_older and isinstance(old.role, Candidate) and isinstance(new.role, Follower):
        yield Mistake("stepped_down", role="candidate")
    if isinstance(new.role, Candidate) and not isinstance(old.role, Candidate):
        yield Mistake("candidate_without_timeout")
    if is_older and isinstance(m, RequestVote | AppendEntries) and step.outcome.timer_reset:
        yield Mistake("timer_for_old_term")


def _replies(step: ServerStep) -> Mistakes:
    """Check that the sender of a request gets a reply, and that no other server gets one."""
    m = step.message
    for request, reply in _REPLY_TO.items():
        asker = m.src if m and isinstance(m, request) else ""
        if asker and not step.sent(reply, asker):
            # An old leader that keeps a server's timer from running out can learn of the newer term in no other way.
            is_followed = m is not None and (m.term == step.new.current_term or step.outcome.timer_reset)
            leader_needs_it = isinstance(m, AppendEntries) and is_followed
            has_voted = isinstance(m, RequestVote) and step.new.voted_for == asker != step.old.voted_for
            name = "no_reply" if leader_needs_it or has_voted else "silent_refusal"
            yield Mistake(name, request=request.__name__, reply=reply.__name__)
        for sent in step.outcome.messages:
            if sent.dst != asker and isinstance(sent, reply):
                yield Mistake("unasked_reply", reply=reply.__name__, peer=sent.dst)


def _messages(step: ServerStep) -> Mistakes:
    """Check that each message tells the truth about its sender."""
    for sent in step.outcome.messages:
        if sent.term != step.new.current_term:
            yield Mistake("wrong_term_sent", sent=sent)
        if isinstance(sent, RequestVote):
            yield from elections.ask_for_vote(step, sent)
        elif isinstance(sent, AppendEntries):
            yield from replication.send_entries(step, sent)


def _apply(step: ServerStep) -> Mistakes:
    """Check that the state machine has received exactly the committed entries up to last_applied."""
    old, new, ghosts = step.old, step.new, step.after.ghosts
    if new.last_applied < old.last_applied:
        yield Mistake("applied_goes_back")
    if new.last_applied > old.last_applied and not new.log.same_prefix(ghosts.committed, new.last_applied):
        yield Mistake("applied_uncommitted")
    has_changed = new.last_applied != old.last_applied or new.machine is not old.machine
    if has_changed and new.machine != ghosts.machine(new.last_applied):
        yield Mistake("wrong_machine")
    applied = [answer for answer in step.outcome.answers if isinstance(answer, Applied)]
    previous = old.last_applied
    for answer in applied:
        if not 1 <= answer.index <= new.log.last_index or new.log.entry(answer.index).value != answer.command:
            yield Mistake("applied_wrong_index", index=answer.index)
        if answer.index <= previous:
            yield Mistake("applied_out_of_order", index=answer.index, previous=previous)
        previous = answer.index


def _crash(step: ServerStep) -> Mistakes:
    """Check what survives a crash. A server may save more than Figure 2 asks for, as long as it stays true."""
    old, new = step.old, step.new
    if new.current_term != old.current_term:
        yield Mistake("crash_loses_term")
    if new.log != old.log:
        yield Mistake("crash_loses_log")
    if step.key in step.ledger.ballots and new.voted_for != old.voted_for:
        yield Mistake("crash_loses_vote")
    if not isinstance(new.role, Follower):
        yield Mistake("crash_keeps_role")
    if new.machine != step.after.ghosts.machine(new.last_applied):
        yield Mistake("crash_keeps_applied")
