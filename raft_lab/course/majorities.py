"""Let the reader look for two majorities that share no server. This works without a kernel, and records nothing."""

import traitlets

from raft_lab.view.assets import Script, explorable_styles
from raft_lab.view.widget import Widget


class _Majorities(Widget):
    _esm = Script("explorables/majorities.js")
    _css = explorable_styles()
    servers = traitlets.List(["S1", "S2", "S3", "S4", "S5"]).tag(sync=True)

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"Choose two groups of three that share no server: {', '.join(self.servers)}."}


def two_majorities_picture() -> Widget:
    """Return a picture in which you choose two groups among five servers, and see which servers are in both."""
    return _Majorities()
