"""A decision as JSON for `static/pictures/shift/shift.js`, with all that any answer leads to."""

from dataclasses import asdict
from functools import cache
from typing import Any

from raft_lab.clauses.clause import Harm
from raft_lab.clauses.script import SEAT
from raft_lab.course.shifts.dealing import Decision
from raft_lab.course.shifts.role import Option
from raft_lab.course.shifts.server_role import clause_named
from raft_lab.course.shifts.sight import in_words
from raft_lab.view.payload import Json
from raft_lab.view.picture.pen import QUIET
from raft_lab.view.strips.panel import Layout
from raft_lab.view.strips.strip import drawings_of, encode_strip, strips_of


def encode_decision(decision: Decision[Any]) -> Json:
    """Return a decision. The browser can mark the answer without asking the kernel."""
    role, trap, sight = decision.role, decision.trap, decision.sight
    return {
        "title": f"Your shift as {role.title}",
        "arrival": role.arrival,
        "tool": role.tool,
        "sight": asdict(sight),
        "description": in_words(sight),
        "question": role.question(decision.situation),
        "options": [_encode_option(decision, option) for option in decision.options],
        "reason": role.reason(decision.situation),
        "belief": trap.belief,
        "lesson": trap.lesson,
        "strip": _encode_harm(decision) if trap.clause else None,
    }


def _encode_option(decision: Decision[Any], option: Option) -> Json:
    fields = {name: value for name, value in option._asdict().items() if name != "result"}
    return {**fields, "is_right": decision.is_right(option), "is_trapped": decision.is_trapped(option)}


def _encode_harm(decision: Decision[Any]) -> Json:
    """Return the strip of the trap's clause. Only if the decision was a part of that run does it blame the reader."""
    meeting = decision.meeting
    strip = _strip_of(decision.trap.clause, decision.role.culprit(decision.trap), is_you=meeting is not None)
    _, clause = clause_named(decision.trap.clause)
    blame = strip["headline"]
    if meeting and meeting.is_only_mistake and clause.harm is Harm.SOLD_TWICE:
        blame = f"Your decision sold seat {SEAT} twice."
    elif meeting:
        blame = blame.replace(clause.condition, "If servers decide as you did")
    return {**strip, "blame": blame, "is_own_run": meeting is not None}


@cache
def _strip_of(name: str, culprit: str, *, is_you: bool) -> Json:
    strips = strips_of(*clause_named(name))
    panels = [panel._replace(culprit=culprit) for panel in strips.struck.panels]
    rows = [row for panel in panels for row in panel.facts.rows]
    are_servers = all(row.state is None for row in rows)
    has_logs = are_servers and any(row.slips for row in rows)
    has_room = strips.layout.lefts[-1] + QUIET.width_of(panels[0].facts.column) <= strips.layout.width
    if has_logs and has_room:  # the reader has just decided about an entry with a number
        panels = [panel._replace(facts=panel.facts._replace(first_index=strips.first_index)) for panel in panels]
    # Here, entries have two numbers.
    card_key = strips.key.replace("An entry’s number is its term.", "The number inside an entry is its term.")
    key = {
        f"Blue ring: you, {culprit}." if is_you else f"Blue ring: {culprit}, which makes the mistake.": bool(culprit),
        "Blue frame: the wrong decision.": True,
        "Crown: believes that it leads.": any(row.leads and not row.is_down for row in rows),
        "Arrow: a message.": any(panel.arrow for panel in panels),
        "Zigzag: a partition.": any(panel.facts.tears for panel in panels),
        card_key: has_logs or not are_servers,
    }
    strip, layout = strips.struck._replace(panels=panels), Layout(panels)
    return {
        **encode_strip(strip),
        "drawings": drawings_of(strip, layout, strips.parting),
        "panel_width": layout.width,
        "parting": strips.parting,
        "key": " ".join(sentence for sentence, is_needed in key.items() if is_needed),
    }
