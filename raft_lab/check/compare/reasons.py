"""Choose the rule behind a difference. `reasons.toml` says which sentences of the catalogue each reason quotes.

The field that differs is often only a symptom: a wrong role can come from a vote, a commit or a membership change. So
the functions here also look at the event. They return the name of a reason, or None if they know none that fits.
"""

import functools
import tomllib
from pathlib import Path

from raft_lab.check.compare.case import Case
from raft_lab.check.compare.situations.situation import Situation, kind_of
from raft_lab.check.compare.state_claims import progress
from raft_lab.raft import Configuration, messages as rpc, state as raft
from raft_lab.raft.state import Applied, Compact, Follower, Leader, ReadDone, State
from raft_lab.sim.switches.names import quote

_REASONS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
_WITH_ONE_RULE = ("campaign", "disk", "heartbeat", "reads", "state machine", "timer")  # claims, and their reasons
_SNAPSHOT_RULES = {  # by the claim
    "log": "snapshot: log",
    "commit": "snapshot: indexes",
    "state machine": "snapshot: load",
    "answer": "snapshot: reply",
}


def rule(case: Case, about: str) -> str:
    """Return the rule that decides this case, or ''. `about` names the claim that fails."""
    name = _precise_rule(case, about)
    return reason_in_words(name) if name else ""


@functools.cache
def reason_in_words(name: str) -> str:
    """Return the text of a reason in `reasons.toml`."""
    reason = _REASONS[name]
    quoted = quote(*reason["quote"]) if "quote" in reason else ""
    return f"{quoted} {reason.get('note', '')}".strip()


def majority_rule(configuration: Configuration, candidate: str) -> str:
    """Return the name of the reason that says whose votes a candidate needs."""
    if configuration.is_joint:
        return "joint majority"
    return "majority of the voters" if configuration.learners or not configuration.is_voter(candidate) else "majority"


def hint(situation: Situation) -> str:
    """Return a rule that explains why handlers often raise an error in this situation, or ''."""
    state = situation.state
    if kind_of(situation) != "AppendEntriesReply" or not isinstance(state.role, Leader):
        return ""
    knows_no_match = all(peer.match_index == 0 for peer in state.role.progress.values())
    return reason_in_words("new leader knows nothing") if state.commit_index and knows_no_match else ""


def _precise_rule(case: Case, about: str) -> str | None:
    """Return the name of the most specific rule that applies. The candidates are tried from specific to general."""
    if case.is_crash:
        return _crash_rule(case, about)
    if isinstance(case.situation.event, Compact):
        return "compaction"
    return (
        _rule_for_term(case, about)
        or _rule_for_request(case, about)
        or _rule_for_event(case, about)
        or _rule_for_leader(case, about)
        or _rule_for_claim(case, about)
    )


def _rule_for_term(case: Case, about: str) -> str | None:
    """Return the rule that applies before a message's own handler does."""
    match case.message, about:
        case (None, _) | (_, "disk"):
            return None
        case rpc.PreVote() | rpc.RequestVote(), "vote" | "term and vote" | "role" if _protects_its_leader(case):
            return "leader stickiness"
        case rpc.PreVote(), _:
            return "pre-vote"
        case _, "timer":
            return None
    if case.is_stale:
        return "old reply" if kind_of(case.situation).endswith("Reply") else "old request"
    expected, actual = case.expected.state, case.actual.state
    if expected.current_term == case.before.current_term or not isinstance(expected.role, Follower):
        return None
    keeps_its_vote = actual.voted_for not in (None, expected.voted_for) and actual.voted_for == case.before.voted_for
    follows = actual.current_term == expected.current_term and isinstance(actual.role, Follower)
    return None if follows and not keeps_its_vote else "higher term"


def _rule_for_request(case: Case, about: str) -> str | None:
    """Return the rule for handling the request that arrives, if the claim concerns that handler's main decision."""
    changes_its_vote = case.actual.state.voted_for != case.expected.state.voted_for
    match case.message, about:
        case rpc.RequestVote(), "vote" if not case.actual.messages:
            return "vote: reply"
        case rpc.RequestVote() as request, "vote":
            return _vote_rule(case.before, request)
        case rpc.RequestVote(), "term and vote" if changes_its_vote:
            return "vote: one a term"
        case rpc.RequestVote(), "timer" if case.actual.timer_reset:
            return "timer: refused vote"
        case rpc.AppendEntries() | rpc.InstallSnapshot(), "term and vote" if changes_its_vote:
            return "needless vote" if case.actual.state.voted_for else "keep the vote"
        case rpc.AppendEntries() | rpc.InstallSnapshot(), "role":
            return "follow the leader"
        case rpc.AppendEntries(), "log" | "commit" | "answer":
            return _append_rule(case, about)
        case rpc.InstallSnapshot() as request, "log" | "commit" | "answer" | "state machine":
            is_known = request.snapshot.last_included_index <= case.before.commit_index
            return "snapshot: known" if is_known and about != "answer" else _SNAPSHOT_RULES[about]
    return None


def _protects_its_leader(case: Case) -> bool:
    """Return whether Raft turns a candidate away only because of leader stickiness."""
    is_sticky = "leader stickiness" in case.raft.rules_on
    role = case.before.role
    has_leader = isinstance(role, Leader) or (isinstance(role, Follower) and role.in_touch)
    is_transfer = isinstance(case.message, rpc.RequestVote) and case.message.disrupt
    return is_sticky and has_leader and not is_transfer


def _rule_for_event(case: Case, about: str) -> str | None:
    """Return the rule of the extension to which the event itself belongs."""
    if about == "disk":
        return None
    state = case.before
    match case.message or case.situation.event:
        case raft.ElectionTimeout() | rpc.TimeoutNow() if not state.configuration.is_voter(state.id):
            return "who may campaign"
        case raft.ElectionTimeout() if "pre-vote" in case.raft.rules_on:
            return "pre-vote"
        case rpc.PreVoteReply():
            return "pre-vote"
        case raft.QuorumTimeout():
            return "transfer" if about == "notes" and _changes_transfer(case) else "check-quorum"
        case raft.TransferLeadership() | rpc.TimeoutNow():
            return "transfer"
        case raft.Silence():
            return "leader stickiness"
        case raft.Restart() if about == "notes":
            return "stickiness after a restart"
        case raft.ChangeConfiguration() as change if state.is_leader:
            return "transfer" if _is_handing_over(state) else _change_rule(case, change)
        case raft.ClientRequest() if about in ("log", "clients") and _is_handing_over(state):
            return "transfer"
        case raft.ReadRequest(how="lease") if isinstance(state.role, Leader):
            return "lease after a transfer" if state.role.asked_over else "lease"
        case raft.ReadRequest(how="local"):
            return "local read"
        case raft.DiskWritten() if about in ("role", "commit"):
            return "disk"
    return None


def _rule_for_leader(case: Case, about: str) -> str | None:
    """Return the rule for what a reply makes a leader do."""
    before = case.before
    if not before.is_leader or not isinstance(case.message, rpc.AppendEntriesReply | rpc.InstallSnapshotReply):
        return None
    expected, actual = case.expected.state, case.actual.state
    if about in ("role", "log") and _commits_other_entries(case):
        return _commit_rule(case)
    if about == "role" and before.id not in before.configuration.voters:  # these are the new list
        return "removed leader"
    latest_list = max(expected.log.configuration_index, actual.log.configuration_index)
    if about in ("role", "log", "progress") and latest_list > before.log.configuration_index:
        return "second half of a change"
    if about == "progress":
        return _progress_rule(case, case.message)
    if about in ("sending", "notes") and _changes_transfer(case):
        return "transfer"
    return "check-quorum" if about == "notes" else None


def _progress_rule(case: Case, reply: rpc.AppendEntriesReply | rpc.InstallSnapshotReply) -> str:
    if (contrast := progress(case)) and contrast.is_habit:
        return "late reply"
    return "progress" if getattr(reply, "success", True) else "go back"


def _commits_other_entries(case: Case) -> bool:
    """Return whether the classes disagree about the entries that were there. A commit can make a leader add one."""
    last = case.before.log.last_index
    return min(case.expected.state.commit_index, last) != min(case.actual.state.commit_index, last)


def _is_handing_over(state: State) -> bool:
    return isinstance(state.role, Leader) and state.role.transferee is not None


def _changes_transfer(case: Case) -> bool:
    """Return whether the two classes disagree about a transfer of leadership."""

    def transfer_in(outcome: raft.Outcome) -> tuple[object, ...]:
        role = outcome.state.role
        notes = (role.transferee, role.asked_over) if isinstance(role, Leader) else ()
        return (*notes, any(isinstance(sent, rpc.TimeoutNow) for sent in outcome.messages))

    return transfer_in(case.expected) != transfer_in(case.actual)


def _change_rule(case: Case, change: raft.ChangeConfiguration) -> str | None:
    leader = case.raft(case.before, case.situation.now)
    if not leader.last_change_is_done():
        return "one change at a time"
    if not all(map(leader.has_caught_up, change.voters - case.before.configuration.voters)):
        return "learners first"
    if change.single:
        return "single change"
    return "joint change" if case.expected.state.configuration.is_joint else None


def _rule_for_claim(case: Case, about: str) -> str | None:
    """Return the rule for the remaining cases, in which the claim that fails says most."""
    before, expected = case.before, case.expected.state
    match about, case.message or case.situation.event:
        case "clients", _:
            return _client_rule(case)
        case "commit", _:
            return _commit_rule(case)
        case "state machine", _ if expected.machine.sessions:
            return "session"
        case "role", rpc.RequestVoteReply():
            return majority_rule(before.configuration, before.id)
        case "log" | "progress", rpc.RequestVoteReply() if before.is_leader:  # it has won a second time
            return "majority"
        case "term and vote" | "role", raft.ElectionTimeout():
            return "campaign"
        case "log", raft.ClientRequest():
            return "leader's log" if before.is_leader else "only the leader"
        case "log", _ if expected.is_leader and case.actual.state.log.last_index < before.log.last_index:
            return "leader's log"
    return about if about in _WITH_ONE_RULE else None


def _commit_rule(case: Case) -> str | None:
    before, expected, actual = case.before, case.expected.state, case.actual.state
    if expected.commit_index == actual.commit_index:
        return "apply"
    if isinstance(case.message, rpc.AppendEntries):
        return "follower's commit"
    if not (before.is_leader or expected.is_leader):
        return None
    if actual.commit_index < before.commit_index:
        return "new leader knows nothing"
    is_of_its_term = before.log.matches(max(expected.commit_index, actual.commit_index), before.current_term)
    return "joint majority" if is_of_its_term and before.configuration.is_joint else "leader's commit"


def _crash_rule(case: Case, about: str) -> str:
    if about in ("term and vote", "role", "log"):
        return "disk"
    # Raft keeps commit_index in a crash only if the class uses committed configurations; see `designs.py`.
    if case.expected.state.commit_index > case.actual.state.commit_index:
        return "configuration after a crash"
    return "crash: more"


def _only_the_hint_differs(case: Case) -> bool:
    """Return whether both classes refuse the entries in the same way, but suggest different places to try next."""
    match (*case.expected.messages, *case.actual.messages):
        case (rpc.AppendEntriesReply(success=False) as expected, rpc.AppendEntriesReply(success=False) as actual):
            return (expected.term, expected.prev_log_index) == (actual.term, actual.prev_log_index)
    return False


def _vote_rule(voter: State, request: rpc.RequestVote) -> str:
    earlier_vote = voter.voted_for if request.term == voter.current_term else None
    if earlier_vote not in (None, request.src):
        return "vote: one a term"
    if (request.last_log_term, request.last_log_index) < (voter.log.last_term, voter.log.last_index):
        return "vote: old log"
    return "vote: again" if earlier_vote == request.src else "vote: grant"


def _append_rule(case: Case, about: str) -> str | None:
    if about == "answer" and _only_the_hint_differs(case):
        return "append: hint"
    if about == "answer" and [sent.term for sent in case.actual.messages] != [case.expected.state.current_term]:
        return "append: reply"
    accepts = any(getattr(sent, "success", False) for sent in case.actual.messages)
    should_accept = any(getattr(sent, "success", False) for sent in case.expected.messages)
    if about == "answer" or (case.actual.messages and accepts != should_accept):
        return "append: check"
    return "append: store" if about == "log" else _commit_rule(case)


def _client_rule(case: Case) -> str | None:
    """Return the rule about the answers that only one of the two classes gives."""
    expected = case.expected.answers
    actual = case.actual.answers
    missing = [answer for answer in expected if answer not in actual]
    surplus = [answer for answer in actual if answer not in expected]
    if not surplus and any(isinstance(answer, ReadDone) for answer in missing):
        return "confirmed read"
    if any(isinstance(answer, ReadDone) for answer in missing + surplus or actual):
        return "learners and reads" if case.before.configuration.learners and surplus else "reads"
    if any(isinstance(answer, Applied) for answer in missing + surplus):
        return "session" if case.expected.state.machine.sessions else "client's command"
    return None
