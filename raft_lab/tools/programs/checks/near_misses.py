"""Find the step in which a program goes wrong, even if the rest of the run is lucky.

Some mistakes do harm only after several coincidences, which few runs have. The wrong step itself is common. Each check
here follows from the paper's rules.
"""

from collections.abc import Iterator

from raft_lab.raft import AppendEntries, Leader, Log, Message, State, messages as rpc
from raft_lab.raft.state import Candidate
from raft_lab.sim import Transition, Violation, World
from raft_lab.sim.ghosts import ballot_of
from raft_lab.tools.programs.checks.causes import after_another_line
from raft_lab.tools.programs.lines.protocol import REPLIES
from raft_lab.tools.programs.lines.states import term_of

OLD_MESSAGES = "Old Messages Change Nothing"
UP_TO_DATE = "Votes Go to Up-to-Date Logs"
ENTRIES_STAY = "The Leader's Entries Stay"
TRUE_MATCH = "The Match Index Is True"


def near_misses(before: World, message: Message, done: Transition) -> Iterator[Violation]:
    """Yield the rules that a program broke when it read a message from another server."""
    after = done.world
    old = before.servers[message.dst]
    new = after.servers[message.dst]
    if term_of(message) < old.current_term and (effect := _effect_of_old_message(before, message, new)):
        reason = f"{new.id} is in term {old.current_term}, but after {message.src}'s message of term {message.term}, "
        reason += f"{effect}. That message may be about entries or votes that are gone."
        yield Violation(OLD_MESSAGES, reason, (new.id, message.src))
    yield from _vote_for_older_log(old, new, done)
    yield from _deleted_entry_of_leader(old, new)
    yield from _false_match_index(new, after)


def _effect_of_old_message(before: World, message: Message, new: State) -> str:
    """Return what a message of an earlier term has changed, as the end of a sentence, or ''."""
    old = before.servers[new.id]
    if not _difference(old, new, message):
        return ""
    if new.is_leader and isinstance(old.role, Candidate) and old.configuration.has_quorum(old.role.votes):
        return ""  # it had won already, but counts its votes only now
    return _difference(after_another_line(before, new.id).servers[new.id], new, message)


def _difference(without: State, new: State, message: Message) -> str:
    """Compare a server's state after an old message with one `without` that message. Return what is wrong, or ''."""
    if isinstance(message, AppendEntries) and not new.is_leader and _end_of(new.log) != _end_of(without.log):
        return "it changes its log"
    if not isinstance(message, REPLIES) or not new.is_leader:
        return ""
    if not without.is_leader:
        return "it becomes leader"
    if _match_index(new, message.src) > _match_index(without, message.src):
        return f"it believes that {message.src} has entry {_match_index(new, message.src)}"
    if new.commit_index > without.commit_index:
        return f"it commits entry {new.commit_index}"
    return ""


def _has_just_voted(old: State, new: State, sent: tuple[Message, ...]) -> bool:
    """Return whether a server has certainly cast a vote. The same name as before counts only together with a yes."""
    if ballot_of(new) is None or (new.current_term, new.voted_for) == (old.current_term, ballot_of(old)):
        return False
    says_yes = any(isinstance(message, rpc.RequestVoteReply) and message.vote_granted for message in sent)
    return says_yes or new.voted_for != old.voted_for


def _vote_for_older_log(old: State, new: State, done: Transition) -> Iterator[Violation]:
    """Compare the real logs, not what the request says. A candidate's log does not change during its election."""
    world = done.world
    candidate = world.servers.get(new.voted_for or "")
    if not _has_just_voted(old, new, done.sent) or candidate is None or candidate.current_term != new.current_term:
        return
    if new.current_term in world.ghosts.leader_of:  # the election is over, so a "candidate" is in a pre-vote
        return
    if isinstance(candidate.role, Candidate) and _end_of(candidate.log) < _end_of(new.log):
        reason = (
            f"{new.id} votes for {candidate.id}, whose log {_describe_end(candidate.log)}. Its own log "
            f"{_describe_end(new.log)}, so {candidate.id} could erase an entry that is committed (§5.4.1)."
        )
        yield Violation(UP_TO_DATE, reason, (new.id, candidate.id))


def _deleted_entry_of_leader(old: State, new: State) -> Iterator[Violation]:
    """A leader never changes its log, so within its term, nothing can contradict an entry that it has created."""
    if old.log.last_term == new.current_term and _end_of(new.log) < _end_of(old.log):
        reason = (
            f"{new.id} deletes entry {old.log.last_index}, which it got from the leader of its present term, "
            f"{new.current_term}. That leader may already count on this copy."
        )
        yield Violation(ENTRIES_STAY, reason, (new.id,))


def _false_match_index(leader: State, world: World) -> Iterator[Violation]:
    """Check the indexes that can lead to a commit: those of uncommitted entries of the leader's own term."""
    if not isinstance(leader.role, Leader):
        return
    for name, progress in leader.role.progress.items():
        follower = world.servers.get(name)
        if follower is None or follower.current_term > leader.current_term:  # a later leader may have changed its log
            continue
        index = progress.match_index
        can_commit = index > leader.commit_index and leader.log.matches(index, leader.current_term)
        if can_commit and _end_of(follower.log) < (leader.current_term, index):
            reason = (
                f"{leader.id}'s match_index says that {name} has entry {index} of term {leader.current_term}, "
                f"but {name}'s log {_describe_end(follower.log)}."
            )
            yield Violation(TRUE_MATCH, reason, (leader.id, name))


def _match_index(leader: State, follower: str) -> int:
    progress = leader.role.progress.get(follower) if isinstance(leader.role, Leader) else None
    return progress.match_index if progress else 0


def _end_of(log: Log) -> tuple[int, int]:
    """Return what makes one log more up-to-date than another."""
    return log.last_term, log.last_index


def _describe_end(log: Log) -> str:
    return f"ends with entry {log.last_index} of term {log.last_term}" if log.last_index else "is empty"
