"""Put the findings about some logs into words."""

import textwrap
from typing import NamedTuple

from raft_lab.base.words import counted, inflected, names
from raft_lab.course.examining.findings import Findings, Future
from raft_lab.course.problems.plans import Reign, reigns_of
from raft_lab.course.problems.what_can_be_lost import proof_of_shield
from raft_lab.sim.given_logs.future import Takeover
from raft_lab.sim.given_logs.past import MAX_ENTRIES, MAX_SERVERS, MAX_TERM, is_too_large, leaders_logs, past_of
from raft_lab.sim.given_logs.terms import (
    Logs,
    Terms,
    end_of,
    entries,
    holders,
    is_shield,
    majority_of,
    shared_length,
    voters_for,
)

ASSUMPTIONS = "This assumes that no message is in flight, that no replaced leader still acts, and that no disk fails."
LIMITS = f"The search takes at most {MAX_SERVERS} logs of {MAX_ENTRIES} entries, with terms up to {MAX_TERM}."

_WIDTH = 100
_DEPENDS = "The search needs every log for this."


class Answer(NamedTuple):
    """One question about the logs, and its answer.

    Attributes:
        question: the question.
        verdict: the answer in a few words.
        reason: the sentences that belong to it, or ''.
        details: the lines that the text has in place of the pictures.
    """

    question: str
    verdict: str
    reason: str = ""
    details: tuple[str, ...] = ()


class Answers(NamedTuple):
    """The answers to all four questions."""

    occur: Answer
    win: Answer
    safe: Answer
    lost: Answer


def answers_about(findings: Findings) -> Answers:
    """Return all answers."""
    future, logs = findings.future, findings.logs
    safe, lost = "Which entries are safe?", "Which entries can still be lost?"
    if future is None:
        why = _why_no_future(findings)
        return Answers(_occur(findings), _win(findings), Answer(safe, "Unknown.", why), Answer(lost, "Unknown."))
    return Answers(
        _occur(findings), _win(findings), Answer(safe, *_safe(logs, future)), Answer(lost, *_lost(findings, future))
    )


def as_text(findings: Findings) -> str:
    """Return the logs as they were understood, and all answers with their details."""
    lines = _table(findings)
    for question, verdict, reason, details in answers_about(findings):
        lines += ["", *textwrap.wrap(f"{question} {verdict}", _WIDTH)]
        for sentence in filter(None, (reason, *details)):
            lines += textwrap.wrap(sentence, _WIDTH, initial_indent="  ", subsequent_indent="    ")
    if findings.future is not None:
        lines += ["", *textwrap.wrap(ASSUMPTIONS, _WIDTH)]
    return "\n".join(lines)


def _table(findings: Findings) -> list[str]:
    longest = max(map(len, findings.logs.values()))
    shown = min(longest, MAX_ENTRIES)
    rows = {name: ["?"] if log is None else [*map(str, log[:shown])] or ["-"] for name, log in findings.given.items()}
    labelled = [("index", [str(index) for index in range(1, shown + 1)])]
    labelled += [(f"{name} (down)" if name in findings.down else name, row) for name, row in rows.items()]
    name_width = max(len(name) for name, _ in labelled) + 1
    width = max(len(cell) for _, row in labelled for cell in row)
    lines = [f"{name + ':':<{name_width}} {' '.join(cell.rjust(width) for cell in row)}" for name, row in labelled]
    return lines if longest == shown else [*lines, f"These are the first {shown} entries."]


# Can they occur?


def _occur(findings: Findings) -> Answer:
    subject = "this log" if len(findings.names) == 1 else "these logs"
    question = f"Can {subject} occur with these leaders?" if findings.leaders else f"Can {subject} occur?"
    if findings.can_occur is False:
        return Answer(question, "No.", _why_impossible(findings))
    if findings.can_occur is None:
        return Answer(question, "Unknown.", _why_unknown(findings))
    history = tuple(map(_reign_in_words, reigns_of(findings.history, dict.fromkeys(findings.names, ()))))
    if findings.can_occur_with_no_ops:
        return Answer(question, "Yes.", "", history)
    if findings.can_occur_with_no_ops is None:
        reason = "Figure 2 allows a leader that appends nothing. With no-ops (§8), the search found no answer."
        return Answer(question, "Yes, without no-ops.", reason, history)
    reason = (
        "They need a leader that copies old entries without appending one of its own. Figure 2 allows that, but the "
        "no-op of §8 does not."
    )
    return Answer(question, "Only without no-ops.", reason, history)


def _reign_in_words(reign: Reign) -> str:
    others = [name for name in reign.voters if name != reign.leader]
    votes = "" if len(reign.voters) == len(reign.logs) else f" (votes from {names(others)})"
    deeds = [f"wins{votes}", f"appends {entries(reign.first_index, len(reign.log))}"]
    for last in sorted({copy.last for copy in reign.copies}, reverse=True):
        followers = names([copy.follower for copy in reign.copies if copy.last == last])
        deeds.append(f"copies its log{'' if last == len(reign.log) else f' up to entry {last}'} to {followers}")
    return f"Term {reign.term}: {reign.leader} {names(deeds)}."


def _why_impossible(findings: Findings) -> str:
    if findings.contradictions:
        sentence = findings.contradictions[0].sentence
        return f"{sentence[0].upper()}{sentence[1:]}."
    count = len(findings.names)
    more_servers = ' If there are more servers, add a "?" for each.' if count < 3 else ""
    for term, log in sorted(leaders_logs(findings.given).items(), reverse=True):
        before = log[: log.index(term)]
        ahead = [name for name, own in findings.logs.items() if end_of(before) < end_of(own) < (term, 0)]
        if count - len(ahead) < findings.majority and _is_the_obstacle(findings, ahead, log):
            refuse = inflected(len(ahead), "refuses", "refuse")
            return (
                f"The leader of term {term} won with {_described(before)}. It needed {findings.majority} of {count} "
                f"votes, but {names(ahead)} {refuse} such a log, and no history lets enough servers vote first and get "
                f"their entries later.{more_servers}"
            )
    terms = names([str(term) for term in sorted({*leaders_logs(findings.given), *findings.leaders})])
    return (
        f"A search has tried every way in which {count} servers can elect the leaders of the terms {terms}. "
        f"None ends with these logs.{more_servers}"
    )


def _is_the_obstacle(findings: Findings, ahead: list[str], leaders_log: Terms) -> bool:
    """Return whether a leader's log cannot occur beside those that are `ahead`, whatever the other logs are."""
    involved = {*ahead, holders(findings.logs, leaders_log)[0]}
    logs = {name: log if name in involved else None for name, log in findings.given.items()}
    return past_of(logs, no_ops=False).is_possible is False


def _described(log: Terms) -> str:
    return f"the log {' '.join(map(str, log))}" if log else "an empty log"


def _why_unknown(findings: Findings) -> str:
    if is_too_large(findings.given):
        return LIMITS
    if findings.can_occur_with_no_ops is False:
        return "They cannot if each leader stores a no-op (§8). Without no-ops, the search found no run and no proof."
    return "The search found neither a run nor a proof."


# Who can win?


def _win(findings: Findings) -> Answer:
    question = "Who can win the next election?"
    if findings.votes is None:
        return Answer(question, "Unknown.", _DEPENDS)
    reason = f"A winner needs {findings.majority} of {counted(len(findings.names), 'vote')}."
    if findings.can_occur is False:
        reason += " From here on, the answers pretend that these logs exist."
    if down := [name for name in findings.names if name in findings.down]:
        reason += f" {names(down)} {inflected(len(down), 'is', 'are')} down."
    details = []
    for name, voters in findings.votes.items():
        can_win = len(voters) >= findings.majority
        votes = "its own vote" if len(voters) == 1 else f"the votes of {names(voters)}"
        details.append(f"{name} can win, with {votes}." if can_win else f"{name} cannot: it gets only {votes}.")
    return Answer(question, f"{names(findings.winners or []) or 'Nobody'}.", reason, tuple(details))


# What is safe, and what can be lost?


def _why_no_future(findings: Findings) -> str:
    if findings.has_unknown_logs:
        return _DEPENDS
    if findings.contradictions:
        return "Raft promises nothing about logs that contradict each other."
    return f"The search takes logs of at most {MAX_ENTRIES} entries."


def _safe(logs: Logs, future: Future) -> tuple[str, str, tuple[str, ...]]:
    """Every future leader has all safe entries, so they are the beginning of a single log."""
    owner = max(logs, key=future.safe.__getitem__)
    length = future.safe[owner]
    if length == 0:
        return "None.", "", ()
    verdict = _upper(entries(1, length))
    reason = _not_committed(logs, logs[owner][:length])
    if len(holders(logs, logs[owner][:length])) < len(logs):
        verdict += f" of {owner}"
        reason = f"So is every copy of {inflected(length, 'it', 'them')}. {reason}"
    return f"{verdict}.", reason, (" ".join(proof_of_safety(logs, owner, length)),)


def _not_committed(logs: Logs, safe: Terms) -> str:
    """Say what is not committed. Half of the servers can keep an entry safe, but they cannot commit it."""
    lacking = [index for index in range(1, len(safe) + 1) if len(holders(logs, safe[:index])) < majority_of(logs)]
    if not lacking:
        return "No other entry is committed yet."
    are, them = inflected(len(lacking), "is", "are"), inflected(len(lacking), "it", "them")
    which = _upper(entries(lacking[0], lacking[-1]))
    return f"{which} cannot be lost, but {are} not committed yet, because no majority has {them}."


def proof_of_safety(logs: Logs, owner: str, length: int) -> tuple[str, ...]:
    """Say why every future leader has the first `length` entries of a server."""
    prefix = logs[owner][:length]
    if is_shield(logs, prefix):
        return proof_of_shield(logs, owner, length)
    lacking = [name for name in logs if name not in holders(logs, prefix)]
    return (
        f"{names(lacking)} {inflected(len(lacking), 'lacks', 'lack')} {owner}'s entry {length}, and cannot win now.",
        "A search has tried everything that later leaders can copy. It never lets a server without that entry win.",
    )


def _lost(findings: Findings, future: Future) -> tuple[str, str, tuple[str, ...]]:
    logs = findings.logs
    groups: dict[tuple[int, Terms], list[str]] = {}  # servers that can lose the same entries
    for name, log in logs.items():
        if future.kept[name] < len(log):
            groups.setdefault((future.kept[name] + 1, log), []).append(name)
    lost, details = [], []
    for (first, log), servers in groups.items():
        lost.append(f"{entries(first, len(log))} of {names(servers)}")
        details.append(f"{_upper(lost[-1])}: {_how_lost(future.takeover_of(log, first))}")
    undecided = [
        f"{entries(future.safe[name] + 1, future.kept[name])} of {name}"
        for name in logs
        if future.safe[name] < future.kept[name]
    ]
    reasons = [f"Unknown: {'; '.join(undecided)}."] if undecided else []
    reasons += _chances(findings, future)
    if findings.has_no_ops and not all(takeover.no_ops for takeover in future.takeovers):
        reasons.append("Some of these runs have a leader that appends no no-op.")
    if findings.down and lost:
        reasons.append("In these runs, the servers that are down come back.")
    if not lost:
        verdict = "None is known" if undecided else "None"
    elif len(lost) > 2 and not undecided:
        verdict = "All other entries" if any(future.safe.values()) else "All entries"
    else:
        verdict = _upper("; ".join(lost))
    return f"{verdict}.", " ".join(reasons), tuple(details)


def _chances(findings: Findings, future: Future) -> list[str]:
    """Say which of the entries that are not safe can still be committed, and which never can."""
    logs = findings.logs
    winners = [log for name, log in logs.items() if len(voters_for(logs, name)) >= findings.majority]
    winners += [takeover.log for takeover in future.takeovers]
    possible, doomed = [], []
    for log in dict.fromkeys(logs.values()):
        servers = [name for name in logs if logs[name] == log]
        safe, viable = future.safe[servers[0]], future.viable[servers[0]]
        reached = max(shared_length(log, winner) for winner in winners)
        if safe < reached:
            possible.append(f"{entries(safe + 1, reached)} of {names(servers)}")
        if viable < len(log):
            doomed.append(f"{entries(viable + 1, len(log))} of {names(servers)}")
    sentences = []
    if possible:
        sentences.append(f"A later leader can also keep and commit {'; or '.join(possible)}.")
    if doomed:
        sentences.append(f"No later leader can have or commit {'; or '.join(doomed)}.")
    return sentences


def _how_lost(takeover: Takeover) -> str:
    """Say who must win so that an entry is erased."""
    *helpers, last = [stage.leader for stage in takeover.stages]
    if not helpers:
        return f"{last} can win, append an entry, and copy its log to all."
    return (
        f"first {', then '.join(helpers)} can win, and shorten other logs. "
        f"Then {last} can win, append an entry, and copy its log to all."
    )


def _upper(text: str) -> str:
    return text[:1].upper() + text[1:]
