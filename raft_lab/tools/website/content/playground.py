"""The playground, whose address is its run, and the same without a header, for frames on other sites."""

from typing import NamedTuple

from raft_lab.tools.website.kernel.links import open_link
from raft_lab.tools.website.kernel.widgets import kind_of
from raft_lab.tools.website.site import Site, recorded
from raft_lab.view.lab.widget import Lab


class Start(NamedTuple):
    """How the playground offers one of the `STARTS` of `kernel/links.py`.

    Attributes:
        name: what follows the `#` in its address.
        label: the words on its button.
        invitation: what to try first.
    """

    name: str
    label: str
    invitation: str


OFFERED = (  # the page opens with the first one
    Start("shop", "Shop", "Ben wants seat 14. Press Next event for his ticket, or click the leader and crash it."),
    Start("three", "3 servers", "Click the leader and crash it. Then press Next event, until there is a new one."),
    Start("five", "5 servers", "Five servers survive two crashes. Crash two, send a command, and then crash a third."),
    Start(
        "figure-8",
        "Figure 8",
        "The paper’s trickiest case. Turn off “current-term commit”, and get Ben a ticket that S5 can take away.",
    ),
    Start("paxos", "Paxos", "This shop runs Multi-Paxos. Get Ben his ticket, crash the leader, and watch the terms."),
    Start("pods", "Kubernetes", "Three pods share one lease. Pause the leader, and see whether two pods work at once."),
)


def write_playground(site: Site) -> None:
    """Write play.html and embed.html, with a recording of each starting point."""
    recordings = {start.name: _add_recording(site, start.name) for start in OFFERED}
    lab_script = site.shared["facts"]["widgets"][kind_of(Lab)]["script"]
    values = {"starts": OFFERED, "recordings": recordings, "lab_script": lab_script}
    description = "A live Raft cluster in your browser. Crash servers, turn rules off, and share the run as a link."
    site.write("play", "play.html", title="Playground", description=description, **values)
    site.write("embed", "embed.html", title="A live Raft cluster", description=description, **values)


def _add_recording(site: Site, name: str) -> str:
    widget = open_link(name)
    try:
        return site.add_outputs(recorded(widget))
    finally:
        widget.close()
