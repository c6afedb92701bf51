"""Write a run as one web page that plays it offline: without Python, a server or a network."""

import json
from collections.abc import Mapping, Sequence
from functools import cache
from os import PathLike
from pathlib import Path
from string import Template

from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.base.files import write_own
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.traits import ServerTraits
from raft_lab.view import picture
from raft_lab.view.assets import STATIC, bundle
from raft_lab.view.lab import telling
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.encoding.relatives import name_of_relative
from raft_lab.view.payload import Json

_LAB_SCRIPT = "lab/lab.js"
WORKBENCH_SCRIPT = "workbench/workbench.js"
_PAGE = Template((STATIC / "lab/page.html").read_text(encoding="utf-8"))


def recording(cluster: BaseCluster, *, title: str = "") -> Json:
    """Return the whole tape with all branches as JSON. The page opens it at the current step."""
    return frames.Recording(cluster).whole(title)


def with_runs(
    title: str,
    body: str,
    tapes: Sequence[Json],
    *,
    style: str = "",
    options: Json | None = None,
    widget: str = _LAB_SCRIPT,
) -> str:
    """Return a web page that contains recorded runs.

    Args:
        title: the title of the page, as plain text.
        body: HTML with `<div data-run="0">` for the first run, and so on. The caller must escape any text in it. A run
            inside `<details>` is loaded when the reader opens them.
        tapes: the runs, each from `recording`. A page without runs gets neither the lab's script nor its styles.
        style: more CSS for the page.
        options: more options for the labs, such as `{"play": 0}`.
        widget: the script in `static/` that shows the runs.
    """
    all_options = {"rules": frames.rule_book(), "recording": True, **(options or {})}
    state = json.dumps({"tapes": list(tapes), "options": all_options}, ensure_ascii=False)
    return _PAGE.substitute(
        title=picture.escaped(title),
        styles=style,
        body=body,
        state=state.replace("<", "\\u003c"),  # so that no text can end the script element
        code=_inline_script(widget) if tapes else "",
    )


@cache  # bundling takes far longer than the rest of a page, and a class has hundreds of reports
def _inline_script(widget: str) -> str:
    """Return a widget's script for use inside `page.html`, which knows the widget as `instrument`."""
    return bundle(widget).replace("export default {", "const instrument = {").replace("</script", "<\\/script")


def body_of_one_run(fallback: str) -> str:
    """Return the HTML for a page's only run. A browser without JavaScript shows the text `fallback` instead."""
    return f'<div data-run="0"><noscript><pre>{picture.escaped(fallback)}</pre></noscript></div>'


def _as_preformatted(text: str) -> str:
    """Return the HTML for a text whose long lines wrap with an indent, so that each beginning stands out."""
    style = "display: block; min-height: 1.4em; padding-left: 4ch; text-indent: -4ch"
    lines = "".join(f'<span style="{style}">{picture.escaped(line)}</span>' for line in text.split("\n"))
    return f'<pre style="white-space: pre-wrap; overflow-wrap: anywhere; line-height: 1.4">{lines}</pre>'


def save(
    path: str | PathLike[str],
    cluster: BaseCluster,
    *,
    title: str = "",
    account: str = "",
    account_html: str | None = None,
    show: Sequence[str] | None = None,
    speed: float | None = None,
    names: Mapping[str, str] | None = None,
    withholds_all_clear: bool = False,
    code: str = "",
) -> Path:
    """Write the page of one run with all its branches, open at the current step, and return its path.

    Args:
        path: the file to write.
        cluster: the cluster whose run it is.
        title: the title of the page and of the lab.
        account: a text to show above the lab.
        account_html: the same as HTML, if it has a layout of its own. The caller must escape any text in it.
        show: the parts that the lab opens with; if None, the lab's script chooses.
        speed: the initial speed of Play; if None, the lab's script chooses.
        names: what to call the servers, by their ids. Runs that were read from logs have such names.
        withholds_all_clear: whether the lab shows no ✓ for invariants, because the logs of the run have not earned one.
        code: for a workbench, the code of the steps as one chunk.

    Raises:
        TraceError: if the page cannot be written.
    """
    body = body_of_one_run(picture.text(cluster))
    if account_html:
        body = f'<div style="max-width: 1040px; margin: auto">{account_html}<br>{body}</div>'
    elif account:
        body = f"{_as_preformatted(account)}\n{body}"
    given = {"show": show, "speed": speed, "names": names, "withholds_all_clear": withholds_all_clear or None}
    options: Json = {name: value for name, value in given.items() if value is not None}
    options |= telling.background(cluster, has_task=False)
    if name_of_relative(cluster.world):
        options["rules"] = frames.rule_book(cluster.world)
    tape, script = recording(cluster, title=title), _LAB_SCRIPT
    if code:
        tape["code"], script = code, WORKBENCH_SCRIPT
    usual_title = f"A run of {ServerTraits(cluster.world.behaviour).algorithm}"
    return write_own(path, with_runs(title or usual_title, body, [tape], options=options, widget=script), OWN_PAGE)
