"""Write a run as one web page that plays it offline: without Python, a server or a network."""

import json
from collections.abc import Sequence
from os import PathLike
from pathlib import Path
from string import Template
from typing import Any

from raft_lab.base.files import write_whole
from raft_lab.sim import Cluster
from raft_lab.view import picture
from raft_lab.view.assets import STATIC, bundle, styles
from raft_lab.view.lab import frames
from raft_lab.view.lab.answers import Json

_LAB = "lab/lab.js"
_PAGE = Template((STATIC / "lab/page.html").read_text(encoding="utf-8"))


def recording(cluster: Cluster, *, title: str = "") -> Json:
    """Return the whole tape with all branches as JSON. The page opens it at the current step."""
    return frames.Recording(cluster).whole(title)


def with_runs(
    title: str, body: str, tapes: Sequence[Json], *, style: str = "", options: Json | None = None, widget: str = _LAB
) -> str:
    """Return a page of text that contains recorded runs.

    `body` is HTML with `<div data-run="0">` for the first of the `tapes`, and so on. Text from elsewhere must be
    escaped. A run inside `<details>` is loaded when the reader opens them. `options` are more options of the labs, such
    as `{"play": 0}`, and `widget` is the script that shows the runs.
    """
    state = {"tapes": list(tapes), "options": {"rules": frames.rule_book(), "recording": True, **(options or {})}}
    text = json.dumps(state, ensure_ascii=False).replace("<", "\\u003c")  # so that no text can end the script element
    code = bundle(widget).replace("export default {", "const instrument = {").replace("</script", "<\\/script")
    style, code = (styles() + style, code) if tapes else (style, "")
    return _PAGE.substitute(title=picture.escaped(title), styles=style, body=body, state=text, code=code)


def save(path: str | PathLike[str], cluster: Cluster, *, title: str = "", account: str = "", **options: Any) -> Path:
    """Write the page of one run with all its branches, open at the current step, with `account` as text above it."""
    body = f'<div data-run="0"><noscript><pre>{picture.escaped(picture.text(cluster))}</pre></noscript></div>'
    if account:
        body = f'<pre style="white-space: pre-wrap">{picture.escaped(account)}</pre>\n{body}'
    tapes = [recording(cluster, title=title)]
    return write_whole(path, with_runs(title or "A run of Raft", body, tapes, options=options))
