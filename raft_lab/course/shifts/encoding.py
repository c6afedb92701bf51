"""A decision as JSON for `static/shift.js`, with all that any answer leads to."""

import re
from collections.abc import Mapping
from dataclasses import asdict
from functools import cache
from typing import Any

from raft_lab.course.clauses.clause import UsualHarm
from raft_lab.course.clauses.panel_facts import Row
from raft_lab.course.clauses.script import SEAT
from raft_lab.course.pictures.strips.panel import Layout
from raft_lab.course.pictures.strips.strip import Strips, drawings_of, encode_strip, strips_of
from raft_lab.course.shifts.dealing import Decision
from raft_lab.course.shifts.role import Option
from raft_lab.course.shifts.server_role import clause_named
from raft_lab.course.shifts.sight import in_words
from raft_lab.view.payload import Json

_ROOM_FOR_PANELS = 250  # more than on a card, which also shows its rule


def encode_decision(decision: Decision[Any]) -> Json:
    """Return a decision. The browser can mark the answer without asking the kernel."""
    role, trap, sight = decision.role, decision.trap, decision.sight
    options = [_encode_option(decision, option) for option in decision.options]
    return {
        "title": f"Your shift as {role.title}",
        "arrival": role.arrival,
        "tool": role.tool,
        "sight": asdict(sight),
        "description": in_words(sight),
        "question": role.question(decision.situation),
        "options": options,
        "reason": role.reason(decision.situation),
        "belief": trap.belief,
        "lesson": trap.lesson,
        "strips": {
            option["clause"]: _encode_harm(decision, option["clause"]) for option in options if option["clause"]
        },
    }


def _encode_option(decision: Decision[Any], option: Option) -> Json:
    """Return an option. A right one has the strip of the trap's mistake, for the question "What if I had not?"."""
    is_right = decision.is_right(option)
    mistake = next(filter(decision.is_trapped, decision.options)) if is_right else option
    words, clause = decision.role.consequence(decision.situation, mistake)
    fields = {name: value for name, value in option._asdict().items() if name != "result"}
    verdict = {"is_right": is_right, "is_trapped": decision.is_trapped(option)}
    moral = _moral(decision, clause) if decision.is_trapped(mistake) else ""
    return {**fields, **verdict, "consequence": "" if is_right else words, "clause": clause, "moral": moral or words}


def _moral(decision: Decision[Any], clause: str) -> str:
    """Return the trap's belief and lesson for the line below a strip, or "" if that strip shows another belief."""
    trap = decision.trap
    shown = {other.belief for other in decision.role.traps if other.clause == clause}
    return "" if shown - {trap.belief} else f"False belief: “{trap.belief}” {trap.lesson}"


def _encode_harm(decision: Decision[Any], name: str) -> Json:
    """Return the strip of a clause. Only if the decision was a part of that run does it blame the reader."""
    meeting = decision.meeting if name == decision.trap.clause else None
    strip = encode_struck_run(name, decision.role.culprit(name), decision.sight.you, is_you=meeting is not None)
    rule, clause = clause_named(name)
    blame = strip["headline"] if strip["breaks_a_promise"] else f"Safe, but customers wait. {strip['headline']}"
    if meeting and meeting.is_only_mistake and clause.harm is UsualHarm.SOLD_TWICE:
        blame = f"Your decision sold seat {SEAT} twice."
    elif meeting:
        blame = f"If servers decide as you did, {strips_of(rule, clause).harm}."
    return {**strip, "blame": blame, "is_own_run": meeting is not None}


@cache
def encode_struck_run(name: str, culprit: str = "", you: str = "", *, is_you: bool = False) -> Json:
    """Return the run without a clause. If a `culprit` is given, it gets a ring, and swaps names with `you`."""
    strips = strips_of(*clause_named(name))
    strip = strips.struck._replace(panels=[panel._replace(culprit=culprit) for panel in strips.struck.panels])
    if culprit:
        strip = _renamed(strip, {culprit: you, you: culprit})
    layout = Layout(strip.panels, room=_ROOM_FOR_PANELS)
    ring = f"Blue ring: you, {you}." if is_you else f"Blue ring: {you}, which makes the mistake."
    key = [ring, *_key_of(strips)] if culprit else _key_of(strips)
    return {
        **encode_strip(strip),
        "drawings": drawings_of(strip, layout, strips.parting),
        "panel_width": layout.width,
        "parting": strips.parting,
        "key": " ".join(key),
    }


def _renamed(part: Any, names: Mapping[str, str]) -> Any:
    """Return a strip, or any part of it, in which some servers have other names."""
    if isinstance(part, str):
        return re.sub(r"\bS\d\b", lambda server: names.get(server[0], server[0]), part)
    if isinstance(part, Mapping):
        return dict(_renamed(item, names) for item in part.items())
    if isinstance(part, tuple | list):
        items = [_renamed(item, names) for item in part]
        return part._make(items) if hasattr(part, "_make") else type(part)(items)
    return part


def _rows_of(strips: Strips) -> list[Row]:
    return [row for panel in strips.struck.panels for row in panel.facts.rows]


def _shows_servers(strips: Strips) -> bool:
    return all(row.state is None for row in _rows_of(strips))


def _shows_logs(strips: Strips) -> bool:
    return _shows_servers(strips) and any(row.slips for row in _rows_of(strips))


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
        sentences.append(strips.key)
    return sentences
