"""A table of four decisions of a server, in which the reader can hide a bug."""

from typing import NamedTuple


class _Decision(NamedTuple):
    method: str
    question: str
    example: str
    answer: bool


_DECISIONS = (
    _Decision(
        "may_vote_for(candidate)",
        "Can I still vote for this candidate?",
        "S2 asks for my vote in term 1. I have already voted for S1 in that term.",
        answer=False,
    ),
    _Decision(
        "log_is_up_to_date(last_log_index, last_log_term)",
        "Is the candidate’s log at least as up-to-date as mine?",
        "The candidate has Mia’s order. I have Mia’s and Ben’s. All are from term 1.",
        answer=False,
    ),
    _Decision(
        "log_matches(prev_log_index, prev_log_term)",
        "Do I have the entry before the new ones?",
        "The leader sends entry 2. Its entry 1 is from term 2, but mine is from term 1.",
        answer=False,
    ),
    _Decision(
        "conflicts(index, entry)",
        "Must the new entry replace mine?",
        "The new entry 1 is Cleo’s order from term 3. Mine is Noor’s from term 2.",
        answer=True,
    ),
)


class _DecisionTable:
    """The decisions as a table. It takes its colours from the notebook."""

    def __repr__(self) -> str:
        return "\n".join(f"{one.method}: {one.question} {one.example} Raft says {one.answer}." for one in _DECISIONS)

    def _repr_html_(self) -> str:
        head = _row("th", "The decision and its method", "An example", "Raft&nbsp;says")
        body = "".join(
            _row("td", f"<b>{one.question}</b><br><code>{one.method}</code>", one.example, f"<b>{one.answer}</b>")
            for one in _DECISIONS
        )
        return f'<table style="font-size: 14px"><thead>{head}</thead><tbody>{body}</tbody></table>'


def _row(tag: str, *contents: str) -> str:
    style = "padding: 8px 12px; line-height: 1.5; text-align: left; white-space: normal"
    cells = "".join(f'<{tag} style="{style}">{content}</{tag}>' for content in contents)
    return f"<tr>{cells}</tr>"


def hiding_places() -> _DecisionTable:
    """Show four methods with which a server makes a decision, each with an example."""
    return _DecisionTable()
