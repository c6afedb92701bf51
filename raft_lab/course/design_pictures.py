"""The two pictures of lesson 09 that are not labs. Once shown, they work without a kernel."""

import traitlets

from raft_lab.view.assets import STATIC, Script, explorable_styles
from raft_lab.view.widget import Widget

_STYLES = explorable_styles() + (STATIC / "explorables" / "design.css").read_text(encoding="utf-8")


class CitiesPicture(Widget):
    """Three cities in which the reader rents servers, and what a power failure in each does to the shop.

    Attributes:
        servers: how many servers each city has at first.
    """

    _esm = Script("explorables/cities.js")
    _css = _STYLES
    servers = traitlets.Dict({"Frankfurt": 3, "London": 2, "Dublin": 0}).tag(sync=True)

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"Spread servers over {', '.join(self.servers)}, so that any one city can lose power."}
