"""A decision as JSON for `static/pictures/shift/shift.js`, with all that any answer leads to."""

from dataclasses import asdict
from functools import cache
from typing import Any

from raft_lab.course.shifts.dealing import Decision
from raft_lab.course.shifts.role import Option
from raft_lab.course.shifts.server_role import clause_named
from raft_lab.course.shifts.sight import in_words
from raft_lab.sim.clauses.clause import UsualHarm
from raft_lab.sim.clauses.panel_facts import Row
from raft_lab.sim.clauses.script import SEAT
from raft_lab.view.payload import Json
from raft_lab.view.picture.pen import QUIET
from raft_lab.view.strips.panel import Layout, Panel
from raft_lab.view.strips.strip import Strips, drawings_of, encode_strip, strips_of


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
    strip = encode_struck_run(decision.trap.clause, decision.role.culprit(decision.trap), is_you=meeting is not None)
    _, clause = clause_named(decision.trap.clause)
    blame = strip["headline"]
    if meeting and meeting.is_only_mistake and clause.harm is UsualHarm.SOLD_TWICE:
        blame = f"Your decision sold seat {SEAT} twice."
    elif meeting:
        blame = blame.replace(clause.condition, "If servers decide as you did")
    return {**strip, "blame": blame, "is_own_run": meeting is not None}


@cache
def encode_struck_run(name: str, culprit: str = "", *, is_you: bool = False) -> Json:
    """Return the run without a clause, with a ring around the server that goes wrong, if that is given."""
    strips = strips_of(*clause_named(name))
    panels = [panel._replace(culprit=culprit) for panel in _with_indexes(strips)]
    strip, layout = strips.struck._replace(panels=panels), Layout(panels)
    ring = f"Blue ring: you, {culprit}." if is_you else f"Blue ring: {culprit}, which makes the mistake."
    key = [ring, *_key_of(strips)] if culprit else _key_of(strips)
    return {
        **encode_strip(strip),
        "drawings": drawings_of(strip, layout, strips.parting),
        "panel_width": layout.width,
        "parting": strips.parting,
        "key": " ".join(key),
    }


def _rows_of(strips: Strips) -> list[Row]:
    return [row for panel in strips.struck.panels for row in panel.facts.rows]


def _shows_servers(strips: Strips) -> bool:
    return all(row.state is None for row in _rows_of(strips))


def _shows_logs(strips: Strips) -> bool:
    return _shows_servers(strips) and any(row.slips for row in _rows_of(strips))


def _with_indexes(strips: Strips) -> list[Panel]:
    """Number the entries if there is room, because the reader has just decided about an entry with a number."""
    panels, layout = strips.struck.panels, strips.layout
    has_room = layout.lefts[-1] + QUIET.width_of(panels[0].facts.column) <= layout.width
    if not (_shows_logs(strips) and has_room):
        return panels
    return [panel._replace(facts=panel.facts._replace(first_index=strips.first_index)) for panel in panels]


def _key_of(strips: Strips) -> list[str]:
    """Explain the signs that occur. A card leaves some of them to the lesson's text."""
    panels = strips.struck.panels
    sentences = ["Blue frame: the wrong decision."]
    if any(row.leads and not row.is_down for row in _rows_of(strips)):
        sentences.append("Crown: believes that it leads.")
    if any(panel.arrow for panel in panels):
        sentences.append("Arrow: a message.")
    if any(panel.facts.tears for panel in panels):
        sentences.append("Zigzag: a partition.")
    if _shows_logs(strips) or not _shows_servers(strips):
        # Here, an entry has a second number: its index, above it.
        sentences.append(
            strips.key.replace("An entry’s number is its term.", "The number inside an entry is its term.")
        )
    return sentences
