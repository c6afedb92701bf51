"""Find the steps in which a class dares more than Raft: it decides or promises sooner, or forgets a promise.

A class that waits longer, refuses more, or repeats a message does little that a slow network could not do, too. A
shortcut is not covered by that reasoning. With snapshots, members, reads or disks, its harm often takes so many
coincidences that a search misses it. So `fuzz` gives no all-clear for such a shortcut.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import names
from raft_lab.check.compare.designs import alike, step_of_free_leader
from raft_lab.check.compare.differences import is_compared
from raft_lab.check.compare.situations.situation import Crash, Situation, kind_of
from raft_lab.check.compare.wording import situation_in_words
from raft_lab.guard.explaining import explained
from raft_lab.raft import Message, Server, State
from raft_lab.raft.messages import (
    MESSAGE_TYPES,
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshotReply,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from raft_lab.raft.state import Candidate, Follower, Leader, Outcome, ReadDone, Receive
from raft_lab.sim import Action, Transition, World
from raft_lab.sim.actions import Deliver
from raft_lab.sim.traits import ServerTraits

_EVENTS_BEYOND_FIGURE_2 = ("InstallSnapshot", "Compact", "ChangeConfiguration")
_RULES_WITHIN_FIGURE_2 = frozenset({"one entry a message", "back up a whole term"})
_ABOUT_LEASES = "A leader that answers reads by its lease trusts that nobody else can win meanwhile"
_ADVICE = (
    "That may be safe, but our search often misses the harm of such steps. Lead a Cluster there by hand. "
    "Then restart servers, let another one win and commit, and read at the old leader."
)
_CONFIRMATIONS = (AppendEntriesReply, InstallSnapshotReply)


class Shortcut(NamedTuple):
    """A kind of shortcut.

    Attributes:
        deed: what the server does, as the middle of a sentence.
        is_in_figure_2: whether it has needed no snapshot, change of members, read or optional rule.
        rules: the optional rules that were on.
    """

    deed: str
    is_in_figure_2: bool
    rules: tuple[str, ...]


def shortcuts_in(server: type[Server], situation: Situation, own: Outcome) -> dict[Shortcut, Situation]:
    """Return the shortcuts of the class `server`, whose step in this `situation` has the outcome `own`."""
    old, event = situation.state, situation.event
    if isinstance(event, Receive) and type(event.message) not in MESSAGE_TYPES:
        return {}
    try:
        raft = explained("configuration failed", alike, server)
        usual = Outcome(raft.crashed(old)) if isinstance(event, Crash) else raft.step(old, event, situation.now)
        if old.is_leader and not isinstance(event, Crash) and own != usual and _may_be_a_liberty(old, own, usual):
            usual = step_of_free_leader(raft, old, event, situation.now, own.state.commit_index)
    except (LookupError, AssertionError, HandlerError):  # there is no step of Raft to compare with
        return {}
    if own == usual:
        return {}
    if own.state.disk is None:  # a class that has written everything need not wait for its disk
        usual = replace(usual, messages=usual.messages + usual.state.waiting)
    is_in_figure_2 = (
        _RULES_WITHIN_FIGURE_2.issuperset(server.rules_on)
        and old.log.configuration_index == usual.state.log.configuration_index == 0
        and kind_of(situation) not in _EVENTS_BEYOND_FIGURE_2
    )
    deeds = (*_decisions(old, own.state, usual.state), *_promises(own, usual), *_losses(old, own, usual.state))
    shortcuts = [Shortcut(deed, is_in_figure_2, server.rules_on) for deed in deeds]
    about_reads = (*_with_reads(old, own, usual), *_with_leases(old, own, usual))
    shortcuts += [Shortcut(deed, False, server.rules_on) for deed in about_reads]
    return dict.fromkeys(shortcuts, situation)


def shortcuts_of(before: World, action: Action, done: Transition, now: int) -> dict[Shortcut, Situation]:
    """Return the shortcuts in one step of a run. `now` is the time on the clock of the server that acts."""
    event = Receive(action.message) if isinstance(action, Deliver) else getattr(action, "event", None)
    if event is None or action.actor not in before.servers or not is_compared(before.behaviour):
        return {}
    own = Outcome(done.world.servers[action.actor], done.sent, bool(done.timer_reset), done.answers)
    return shortcuts_in(ServerTraits(before.behaviour).server, Situation(before.servers[action.actor], event, now), own)


def doubt_about(shortcuts: Mapping[Shortcut, Situation], is_stuck: bool) -> str:
    """Describe the simplest shortcut that the runs have tested badly, or return ''.

    They test a shortcut within Figure 2 well, unless the class gets stuck before the shortcut can do harm.
    """
    well_tested = {shortcut.deed for shortcut in shortcuts if shortcut.is_in_figure_2 and not is_stuck}
    doubtful = [shortcut for shortcut in shortcuts if shortcut.deed not in well_tested]
    if not doubtful:
        return ""
    simplest = min(doubtful, key=lambda shortcut: (len(shortcut.rules), shortcuts[shortcut].state.log.last_index))
    step = shortcuts[simplest]
    rules = [f"“{rule}”" for rule in simplest.rules]
    setting = f"The run has {names(rules)} on. " if rules else ""
    return f"{setting}{situation_in_words(step)} Unlike Raft, {step.state.id} {simplest.deed}.\n{_ADVICE}"


def _may_be_a_liberty(old: State, own: Outcome, usual: Outcome) -> bool:
    """Return whether a leader differs in a way that `step_of_free_leader` could explain. Asking it costs a step."""
    return own.state.commit_index != usual.state.commit_index or any(_with_reads(old, own, usual))


def _decisions(old: State, own: State, usual: State) -> Iterator[str]:
    is_only_voter = old.is_leader and old.configuration.has_quorum({old.id}) and own.configuration == old.configuration
    if own.commit_index > max(old.commit_index, usual.commit_index, own.durable_index if is_only_voter else 0):
        yield "commits further entries"
    if own.last_applied > max(old.last_applied, own.commit_index):
        yield "applies entries that it does not know to be committed"
    if own.is_leader and not (usual.is_leader or old.is_leader):
        yield "becomes the leader"
    stores_fewer = own.log.snapshot == usual.log.snapshot and usual.log.same_prefix(own.log, own.log.last_index)
    if own.log.configuration not in (old.log.configuration, usual.log.configuration) and not stores_fewer:
        yield "takes another list of members"
    is_same_election = own.current_term == usual.current_term  # a class that ignores a timeout keeps its old votes
    if is_same_election and isinstance(own.role, Candidate) and isinstance(usual.role, Candidate):
        own_saved_vote = {own.id} if own.disk is None else set()
        if own.role.votes - usual.role.votes - own_saved_vote:
            yield "counts a further vote"
    if _credits_more(own, usual, "match_index"):
        yield "counts further entries as copied"


def _promises(own: Outcome, usual: Outcome) -> Iterator[str]:
    for message in own.messages:
        if isinstance(message, RequestVoteReply) and message.vote_granted and message not in usual.messages:
            yield "sends its vote"
        if _confirms_more(message, usual, "match_index") and getattr(message, "success", True):
            yield "confirms further entries"


def _losses(old: State, outcome: Outcome, usual: State) -> Iterator[str]:
    own = outcome.state
    replies = [m for m in (*outcome.messages, *own.waiting) if isinstance(m, RequestVoteReply) and m.vote_granted]
    has_voted = bool(replies) or (old.current_term, old.voted_for) == (usual.current_term, usual.voted_for)
    if has_voted and own.current_term == usual.current_term and usual.voted_for not in (None, own.voted_for):
        yield "does not remember its vote"
    if own.current_term < usual.current_term and (own.current_term < old.current_term or own.log != old.log):
        yield "is left with an older term"
    kept_by_raft = [index for index in range(old.log.last_index + 1) if usual.log.same_prefix(old.log, index)]
    if not own.log.same_prefix(old.log, max(kept_by_raft)):
        yield "loses entries"
    if own.last_applied == usual.last_applied and own.machine.data != usual.machine.data:
        yield "has other data after the same entries"


def _with_reads(old: State, own: Outcome, usual: Outcome) -> Iterator[str]:
    if not _released_reads(own) <= _released_reads(usual):
        yield "lets a read be answered now"
    repeats_a_round = any(_confirms_more(message, usual, "round") for message in own.messages)
    if repeats_a_round or _credits_more(own.state, usual.state, "acked_round"):
        yield "confirms a later round of heartbeats, on which reads rely"
    if isinstance(own.state.role, Leader) and isinstance(usual.state.role, Leader):
        usual_reads = {read.id: read for read in usual.state.role.reads}
        unchanged = old.role.reads if isinstance(old.role, Leader) else ()  # a repeated request has the same id
        for read in (read for read in own.state.role.reads if read not in unchanged):
            usual_read = usual_reads.get(read.id, read)
            waits_for_a_new_entry = read.index > old.log.last_index  # its commit confirms the leader, as a round does
            is_early_round = read.round < usual_read.round and not waits_for_a_new_entry
            if is_early_round or 0 < read.index < (usual_read.index or own.state.log.last_index):
                yield "lets a read wait for an earlier entry or round of heartbeats"


def _with_leases(old: State, own: Outcome, usual: Outcome) -> Iterator[str]:
    if _credits_more(own.state, usual.state, "acked_at"):
        yield "counts its lease from a later time"
    promises = any(isinstance(m, _CONFIRMATIONS) and m.sent_at >= 0 for m in own.messages)
    if (promises or _is_in_touch(old)) and _is_in_touch(usual.state) and not _is_in_touch(own.state):
        yield f"is left without in_touch, so it may vote at once. {_ABOUT_LEASES}"
    if promises and _is_in_touch(own.state) and usual.timer_reset and not own.timer_reset:
        yield f"does not reset its election timer, so it may vote sooner. {_ABOUT_LEASES}"
    if _disrupts(own) and not _disrupts(usual):
        yield f"asks for votes with disrupt=True, so it may get them at once. {_ABOUT_LEASES}"
    has_asked = _has_asked_over(old) or any(isinstance(message, TimeoutNow) for message in own.messages)
    if has_asked and own.state.is_leader and _has_asked_over(usual.state) and not _has_asked_over(own.state):
        yield f"is left without asked_over, although it has asked a server to take over. {_ABOUT_LEASES}"


def _released_reads(outcome: Outcome) -> set[str]:
    answered = {answer.id for answer in outcome.answers if isinstance(answer, ReadDone)}
    return answered.union(*(message.reads for message in outcome.messages if isinstance(message, AppendEntries)))


def _confirms_more(message: Message, usual: Outcome, field: str) -> bool:
    """Return whether this is a reply to a leader with a higher number in this field than any that Raft sends."""
    if not isinstance(message, _CONFIRMATIONS):
        return False
    replies = [m for m in usual.messages if isinstance(m, _CONFIRMATIONS) and m.term == message.term]
    return bool(getattr(message, field) > max((getattr(reply, field) for reply in replies), default=0))


def _credits_more(own: State, usual: State, field: str) -> bool:
    """Return whether a leader notes a higher number in this field of a follower's progress than Raft does."""
    if not (isinstance(own.role, Leader) and isinstance(usual.role, Leader)):
        return False
    pairs = [(known, usual.role.progress.get(peer, known)) for peer, known in own.role.progress.items()]
    return any(getattr(known, field) > getattr(usually_known, field) for known, usually_known in pairs)


def _disrupts(outcome: Outcome) -> bool:
    """Return whether a voter is asked to vote at once. A learner's vote lets nobody win."""
    requests = [m for m in (*outcome.messages, *outcome.state.waiting) if isinstance(m, RequestVote)]
    return any(m.disrupt and outcome.state.log.configuration.is_voter(m.dst) for m in requests)


def _has_asked_over(state: State) -> bool:
    return isinstance(state.role, Leader) and state.role.asked_over


def _is_in_touch(state: State) -> bool:
    return isinstance(state.role, Follower) and state.role.in_touch
