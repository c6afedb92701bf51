"""Name the rule behind a difference. `reasons.toml` has the rules, with the sections of the paper that state them."""

import tomllib
from pathlib import Path

from raft_lab.compare.case import Case
from raft_lab.compare.situations.situation import Crash, Situation, kind_of
from raft_lab.raft import messages as rpc
from raft_lab.raft.state import Applied, Compact, Leader, ReadDone

_RULES: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def rule(c: Case, about: str) -> str:
    """Return the rule that decides this case, in one sentence. `about` is the row of the table that differs."""
    return _RULES[_more_precise(c, about) or about]


def hint(situation: Situation) -> str:
    """Return a rule that explains a frequent error in this situation, or ''."""
    state, role = situation.state, situation.state.role
    if kind_of(situation) != "AppendEntriesReply" or not isinstance(role, Leader) or not state.commit_index:
        return ""
    nothing_known = not any(progress.match_index for progress in role.progress.values())
    return _RULES["new leader knows nothing"] if nothing_known else ""


def _more_precise(c: Case, about: str) -> str:
    """Return the name of a rule that fits the case better than the one for the whole row of the table, or ''."""
    m = c.message
    if isinstance(m, rpc.RequestVote | rpc.PreVote) and about == "vote":
        return _vote_rule(c)
    if isinstance(m, rpc.AppendEntries) and about == "answer" and _store_the_same(c):
        return "what an answer confirms"
    if isinstance(m, rpc.AppendEntries) and about in ("log", "answer"):
        return _append_rule(c, m)
    if isinstance(m, rpc.InstallSnapshot) and about in ("log", "commit", "answer"):
        return _snapshot_rule(c, m)
    if isinstance(m, rpc.InstallSnapshot) and about == "state machine":
        return "snapshot's state machine"
    if c.is_stale:
        return "old term"
    if about == "clients":
        return _client_rule(c)
    if isinstance(c.situation.event, Crash):
        if c.right.state.commit_index > c.found.state.commit_index:
            return "configuration after a crash"
        return f"crash: {about}" if about in ("term and vote", "log", "role") else "crash"
    if isinstance(c.situation.event, Compact):
        return "compaction"
    if c.right.state.log.configuration_index > c.before.log.configuration_index and about in ("log", "progress"):
        return "second half of a change"
    if about == "commit" and c.found.state.is_leader and c.found.state.commit_index < c.before.commit_index:
        return "new leader knows nothing"
    too_much = c.found.state.commit_index > c.right.state.commit_index
    if c.right.state.is_leader and (about == "commit" or (about == "log" and too_much)):
        return "leader's commit"
    if about == "commit" and c.right.state.commit_index == c.found.state.commit_index:
        return "apply"
    if isinstance(m, rpc.RequestVoteReply) and about == "role" and c.before.configuration.is_joint:
        return "joint majority"
    if isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot) and about in ("timer", "role"):
        return "follow the leader"
    return ""


def _store_the_same(c: Case) -> bool:
    """Return whether both classes accept the entries and have the same log."""
    answers = (m for m in (*c.right.messages, *c.found.messages) if isinstance(m, rpc.AppendEntriesReply))
    return c.right.state.log == c.found.state.log and all(answer.success for answer in answers)


def _vote_rule(c: Case) -> str:
    state, m = c.before, c.message
    if isinstance(m, rpc.PreVote):
        return "pre-vote"
    if m.term < state.current_term:
        return "vote: old term"
    if m.term == state.current_term and state.voted_for not in (None, m.src):
        return "vote: one a term"
    if (m.last_log_term, m.last_log_index) < (state.log.last_term, state.log.last_index):
        return "vote: old log"
    return "vote: again" if m.term == state.current_term and state.voted_for == m.src else "vote: grant"


def _append_rule(c: Case, m: rpc.AppendEntries) -> str:
    mine = c.before.log
    if c.is_stale:
        return "append: old term"
    if m.prev_log_index > mine.last_index:
        return "append: gap"
    if not mine.matches(m.prev_log_index, m.prev_log_term):
        return "append: other term before"
    for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
        if mine.last_index >= index >= mine.first_index and mine.term(index) != entry.term:
            return "append: conflict"
    return "append: short" if m.prev_log_index + len(m.entries) < mine.last_index else "append: new"


def _snapshot_rule(c: Case, m: rpc.InstallSnapshot) -> str:
    index = m.snapshot.last_included_index
    if c.is_stale:
        return "snapshot: old term"
    if index <= c.before.commit_index:
        return "snapshot: known"
    fits = index <= c.before.log.last_index and c.before.log.matches(index, m.snapshot.last_included_term)
    return "snapshot: keep the rest" if fits else "snapshot: replace the log"


def _client_rule(c: Case) -> str:
    """Return the rule about the first answer that only one of the two classes gives."""
    right, found = c.right.answers, c.found.answers
    only = [a for a in right if a not in found] + [a for a in found if a not in right]
    if any(isinstance(answer, ReadDone) for answer in only):
        return "client's read"
    return "client's command" if any(isinstance(answer, Applied) for answer in only) else ""
