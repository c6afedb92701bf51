"""List whose handlers run in the finale, and where to write the missing ones."""

from collections.abc import Sequence
from html import escape
from itertools import groupby

from raft_lab.base.browser import on_a_page
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.words import inflected
from raft_lab.course.lessons.clients.pictures.dry_run import Handler
from raft_lab.course.progress import look, places

_CODE = "font-family:ui-monospace,Menlo,Consolas,monospace;font-size:12px;overflow-wrap:anywhere"
_USUAL_CALLERS = {"log_is_up_to_date": "on_request_vote", "refuse_entries": "on_append_entries"}


def as_text(handlers: Sequence[Handler], trouble: str) -> str:
    """Return the list as plain text. `trouble` says what has gone wrong in the finale, if anything."""
    lines = [f"{'✓' if handler.is_yours else '·'} {handler.name}: {_whose(handler)}" for handler in handlers]
    return "\n".join([_headline(handlers), *lines, *_remarks(handlers, trouble)])


def as_html(handlers: Sequence[Handler], trouble: str) -> str:
    """Return the list with a column for each lesson."""
    by_lesson = groupby(handlers, key=lambda handler: handler.item.notebook[:2])
    columns = "".join(_column(number, list(group)) for number, group in by_lesson)
    remarks = "".join(f'<div style="margin-top:8px">{escape(remark)}</div>' for remark in _remarks(handlers, trouble))
    return (
        f'<div class="{NO_FORMULAS}" style="{look.FRAME};max-width:none;margin-top:8px;padding:12px 16px">'
        f'<div style="font-size:15px;font-weight:700">{escape(_headline(handlers))}</div>'
        f'<div style="display:flex;flex-wrap:wrap;gap:8px 24px;margin-top:8px">{columns}</div>{remarks}</div>'
    )


def _headline(handlers: Sequence[Handler]) -> str:
    yours = sum(handler.is_yours for handler in handlers)
    if yours == len(handlers):
        return f"All {yours} handlers are yours."
    if yours == 0:
        return f"None of the {len(handlers)} handlers is yours yet."
    return f"{yours} of the {len(handlers)} handlers {inflected(yours, 'is', 'are')} yours."


def _whose(handler: Handler) -> str:
    if handler.is_yours:
        return "yours"
    return f"ours, until you solve “{handler.item.title}” in lesson {handler.item.notebook[:2]}"


def _column(number: str, handlers: Sequence[Handler]) -> str:
    rows = ""
    for handler in handlers:
        name = f'<span style="{_CODE}">{handler.name}</span>'
        if not handler.is_yours:
            name = look.link(places.address_of(handler.item), name)
        sign = look.sign(handler.is_yours, _whose(handler))
        rows += f'<div style="display:flex;align-items:center;gap:6px;min-height:24px">{sign}{name}</div>'
    return f'<div><div style="{look.QUIET}">Lesson {number}</div>{rows}</div>'


def _remarks(handlers: Sequence[Handler], trouble: str) -> list[str]:
    remarks = [f"The run ends early. {trouble}"] if trouble else []
    if not all(handler.is_yours for handler in handlers):
        afterwards = "come back here" if on_a_page() else "run this cell again"
        remarks.append(f"Handlers without a tick are ours. Click one to write your own, and then {afterwards}.")
    for handler in handlers:
        if handler.trouble:
            remarks.append(handler.trouble)
        elif handler.is_yours and not handler.acts and not trouble:
            remarks.append(_not_called(handler))
    return remarks


def _not_called(handler: Handler) -> str:
    remark = f"Your {handler.name} is in the shop, but nothing calls it in this run."
    if caller := _USUAL_CALLERS.get(handler.name):
        remark += f" Your {caller} does that work by itself, which is fine."
    return remark
