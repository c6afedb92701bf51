"""A page with only the picture, which reports what it has drawn at each step of a run."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from raft_lab import Cluster
from raft_lab.view.lab.encoding import frames
from view.lab_page import LIGHT, bundle, lab_styles

READERS = Path(__file__).with_name("picture_readers.js").read_text(encoding="utf-8")


class ClusterPicturePage:
    """A page on which the functions of `picture_readers.js` look at a picture."""

    def __init__(self, page: Any) -> None:
        self.page = page
        self._encoded: dict[object, str] = {}  # by the present step, because tests show a run at many widths
        page.goto("about:blank")
        page.set_content(f"<!doctype html><style>{lab_styles()}{LIGHT}</style><script>{READERS}</script>")
        page.evaluate("load", [bundle("cluster_picture/cluster_picture.js"), bundle("run/tape.js")])

    def read(self, reader: str, cluster: Cluster, width: int = 1100, every: int = 1) -> dict[int, Any]:
        """Show the steps that lead to the present one, and return what the reader finds in each, by step number."""
        numbers = [step.id for step in cluster.now.path()][::-every][::-1]
        if cluster.now not in self._encoded:
            self._encoded[cluster.now] = json.dumps(frames.Recording(cluster).steps())
        steps = self._encoded[cluster.now]
        found = self.page.evaluate("(call) => JSON.stringify(readSteps(...call))", [reader, steps, numbers, width])
        return dict(zip(numbers, json.loads(found), strict=True))

    def read_last(self, reader: str, cluster: Cluster, width: int = 1100) -> Any:
        """Return what the reader finds at the present step."""
        return self.read(reader, cluster, width, every=len(cluster.tape))[cluster.now.id]
