"""Show the answers about some logs beside the logs. Each answer has buttons for the pictures that prove it."""

from collections.abc import Sequence
from dataclasses import asdict, replace
from urllib.parse import quote

from raft_lab.base.words import counted, names
from raft_lab.course.examining.answers import ASSUMPTIONS, Answer, answers_about, as_text, proof_of_safety
from raft_lab.course.examining.findings import Findings, Future
from raft_lab.course.examining.runs import Runs
from raft_lab.course.problems import runs as problem_runs
from raft_lab.course.problems.plans import reigns_of
from raft_lab.course.problems.problem import LogRow, Slide
from raft_lab.sim.given_logs.terms import Logs, entries, indexes, shared_length
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

_SAFE_ARE_FRAMED = "Framed entries are safe."


def picture_of(findings: Findings, runs: Runs, address: str) -> Picture:
    """Return the widget.

    Args:
        findings: the answers.
        runs: plays the elections.
        address: in the playground, the link to these answers. The links to their runs begin with it. Otherwise "".
    """
    answers, future = answers_about(findings), findings.future
    sections = [
        _section(answers.occur, _history(findings)),
        _section(answers.win, _elections(findings, runs), invitation="Try"),
        _section(answers.safe, _proof(findings.logs, future) if future else []),
        _section(answers.lost, _losses(findings.logs, future) if future else [], invitation="Show for"),
    ]
    data = {"overview": asdict(_overview(findings)), "sections": sections, "address": address}
    return Picture("course/examining/static/examined.js", data, as_text(findings))


def _section(answer: Answer, stories: list[Json], invitation: str = "") -> Json:
    """Return an answer with its buttons. If those have only the names of servers, the `invitation` precedes them."""
    words = {"question": answer.question, "verdict": answer.verdict, "reason": answer.reason}
    return words | {"invitation": invitation, "stories": stories}


def _story(label: str, spoken: str, slides: Sequence[Slide], *, run: str = "", server: str = "") -> Json:
    """Return a button and its pictures. `run` names the member of `Examination` that gives the run, if one does."""
    call = f'{run}("{server}")' if server else run
    return {
        "label": label,
        "spoken": spoken,
        "slides": [asdict(slide) for slide in slides],
        "code": run and f".{call}.lab()",
        "link": run and f"&{run}={quote(server, safe='')}",
    }


def _overview(findings: Findings) -> Slide:
    """Return the logs as they were given, with each server's votes, and the safe entries in a frame."""
    rows = tuple(_row(findings, name) for name in findings.names)
    if findings.contradictions:
        return Slide(rows, "No run can produce these logs.", legend="The framed entries show why.")
    legend = _SAFE_ARE_FRAMED if any(row.marked for row in rows) else ""
    headline = f"The logs of {counted(len(rows), 'server')}."
    return Slide(rows, headline, ASSUMPTIONS if findings.future else "", legend=legend)


def _row(findings: Findings, name: str) -> LogRow:
    log = findings.given[name]
    if log is None:
        return LogRow(name, (), note="any log", is_down=name in findings.down)
    row = LogRow(name, log)
    if findings.contradictions:
        reason = findings.contradictions[0]
        marked = [index for server, index in zip(reason.servers, reason.indexes, strict=True) if server == name]
        row = replace(row, marked=tuple(marked))
    elif findings.future:
        row = replace(row, marked=indexes(1, findings.future.safe[name]))
    if name in findings.down:
        return replace(row, note="is down", is_down=True)
    if findings.votes is None:
        return row
    voters = findings.votes[name]
    row = replace(row, detail=f"{counted(len(voters), 'vote')}: {', '.join(voters)}")
    if len(voters) >= findings.majority:
        return replace(row, note="can win", sign="yes")
    return replace(row, note="cannot win", sign="no")


def _history(findings: Findings) -> list[Json]:
    if not findings.history:
        return []
    slides = [*map(problem_runs.picture_of, reigns_of(findings.history, dict.fromkeys(findings.names, ())))]
    return [_story("Show how", "Show how these logs arise", slides, run="cluster")]


def _elections(findings: Findings, runs: Runs) -> list[Json]:
    if not findings.has_elections:
        return []
    return [
        _story(name, f"Show the election of {name}", [runs.election(name)[1]], run="election", server=name)
        for name in findings.votes or ()
    ]


def _proof(logs: Logs, future: Future) -> list[Json]:
    owner = max(logs, key=future.safe.__getitem__)
    length = future.safe[owner]
    if length == 0:
        return []
    rows = []
    for name, log in logs.items():
        row = LogRow(name, log, marked=indexes(1, future.safe[name]))
        if future.safe[name] == length:
            rows.append(replace(row, note=f"has entry {length}", sign="yes"))
        else:
            rows.append(replace(row, note="cannot win without it", sign="no"))
    headline = f"Every future leader has {entries(1, length)}."
    sentences = proof_of_safety(logs, owner, length)
    slides = [Slide(tuple(rows), headline, sentence, legend=_SAFE_ARE_FRAMED) for sentence in sentences]
    return [_story("Show why", "Show why these entries are safe", slides)]


def _losses(logs: Logs, future: Future) -> list[Json]:
    losers = [name for name, log in logs.items() if future.kept[name] < len(log)]
    return [
        _story(name, f"Show how {name} loses entries", _loss(logs, future, name), run="loss", server=name)
        for name in losers
    ]


def _loss(logs: Logs, future: Future, loser: str) -> list[Slide]:
    """Return the reigns that prepare a loss, the election of the server that erases the entries, and its result."""
    first = future.kept[loser] + 1
    *helpers, last = reigns_of(future.takeover_of(logs[loser], first).stages, logs)
    before = helpers[-1].logs if helpers else logs
    rows = []
    for name, log in before.items():
        row = LogRow(name, log, leads=name == last.leader, torn=indexes(shared_length(log, last.log) + 1, len(log)))
        rows.append(
            replace(row, note="votes", sign="yes") if name in last.voters else replace(row, note="refuses", sign="no")
        )
    headline = f"{last.leader} wins, and erases {loser}’s {entries(first, len(logs[loser]))}."
    remark = f"It gets the votes of {names(last.voters)}. Then it appends an entry, and repairs all logs."
    return [*map(problem_runs.picture_of, helpers), Slide(tuple(rows), headline, remark)]
