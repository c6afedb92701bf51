"""The look that the map and the finale's list share.

It is plain HTML with inline styles, because JupyterLab removes scripts, style sheets and ARIA attributes from the
outputs of a notebook that it does not trust. It also removes CSS variables, so each colour works on light and dark
pages: text inherits its colour, and tints are translucent.
"""

from html import escape

from raft_lab.view.paper import paper_for

FONT = "font-family:Inter,system-ui,sans-serif;font-size:13px;line-height:1.35"
LINE = "rgba(128,128,128,0.4)"
EDGE = "#6b7280"
PEN = "#22252b"
HUES = ("#6fc0ed", "#eeab26", "#22b389", "#d78db5")  # those of the lab's terms
PAPER = paper_for("background-color")
QUIET = "font-size:12px;opacity:0.8"
FRAME = f"{FONT};max-width:1040px;box-sizing:border-box;border:1px solid {LINE};border-radius:14px;text-align:left"
ON_BLACK = f"background-color:{PEN};color:#ffffff;border:1px solid #9aa1ae"

_BUTTON = "display:inline-block;padding:9px 16px;border-radius:10px;font-weight:600;text-decoration:none"
_LINK = "color:inherit;text-decoration:underline;text-underline-offset:0.35em"  # below the _ in a handler's name
_SIGN = "display:inline-block;flex:none;box-sizing:border-box;width:16px;height:16px;border-radius:8px"
_TICK = f"{_SIGN};background-color:{HUES[2]};color:#16181c;font-size:12px;font-weight:700;line-height:16px"


def sign(is_done: bool, meaning: str) -> str:
    """Return a tick or an empty ring. Its `meaning` is a tooltip, and is read by screen readers."""
    style = f"{_TICK};text-align:center" if is_done else f"{_SIGN};border:2px dashed {EDGE}"
    mark = "✓" if is_done else ""
    return f'<span title="{escape(meaning)}" style="{style};position:relative">{mark}{unseen(meaning)}</span>'


def plus(meaning: str) -> str:
    """Return the sign of an extra task, which takes the place of an empty ring."""
    style = f"{_SIGN};position:relative;font-weight:700;line-height:16px;text-align:center"
    return f'<span title="{escape(meaning)}" style="{style}">+{unseen(meaning)}</span>'


def unseen(text: str) -> str:
    """Return text that only screen readers show."""
    style = "position:absolute;left:0;top:0;width:1px;height:1px;overflow:hidden;opacity:0;white-space:nowrap"
    return f'<span style="{style}">{escape(text)}. </span>'


def button(address: str, words: str, *, is_primary: bool = True) -> str:
    """Return a link that looks like a button."""
    colours = ON_BLACK if is_primary else f"color:inherit;border:1px solid {EDGE}"
    return link(address, escape(words), f"{_BUTTON};{colours}")


def link(address: str, content: str, style: str = _LINK) -> str:
    """Return a link around some HTML, or that HTML alone if the `address` is ''."""
    return f'<a href="{escape(address)}" style="{style}">{content}</a>' if address else content
