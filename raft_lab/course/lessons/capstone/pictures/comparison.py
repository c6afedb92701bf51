"""Show our page beside the student's, but only after the student's has passed."""

from raft_lab.base.values import Value
from raft_lab.course.exercises.feedback.card import CODE_FONT, LINE, boxed
from raft_lab.course.exercises.feedback.coloured_code import code_as_html

_LOCKED = "Our page stays closed until yours has passed all five stages."
_LISTING = (
    f"height:440px;margin-top:6px;padding-top:6px;border-top:1px solid {LINE};overflow:auto;"
    f"font:{CODE_FONT};font-size:12px;line-height:1.45"
)


class Comparison(Value):
    """Two pages, which a notebook shows side by side.

    Attributes:
        yours: the student's code, or '' if Python no longer has it.
        ours: our code, or '' if the student may not see it yet.
    """

    yours: str = ""
    ours: str = ""

    def __repr__(self) -> str:
        return self.ours or _LOCKED

    def _repr_html_(self) -> str:
        if not self.ours:
            return boxed(_LOCKED)
        pages = {"Your page": self.yours, "Our page": self.ours}
        columns = "".join(_column(title, code) for title, code in pages.items() if code)
        return boxed(f'<div style="display:flex;flex-wrap:wrap;gap:18px">{columns}</div>')


def _column(title: str, code: str) -> str:
    lines = code_as_html(code)
    listing = f'<div role="region" aria-label="{title}" tabindex="0" translate="no" style="{_LISTING}">{lines}</div>'
    return f'<div style="flex:1 1 340px;min-width:0"><b>{title}</b>{listing}</div>'
