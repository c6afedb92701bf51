"""Labs share the room in the boxes of ipywidgets."""

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP

pytestmark = pytest.mark.browser

BOXES = """
from ipywidgets import HBox, Output, VBox
from raft_lab import Cluster

output = Output()
with output:
    display(Cluster(3).lab())
HBox([Cluster(3).lab(), output, VBox([Cluster(3).lab()], layout={"align_items": "center"})])
"""


def test_three_labs_share_a_row_however_they_are_nested(page, open_notebook):
    page.set_viewport_size(LAPTOP)
    row = open_notebook(BOXES).cell("cell-0").locator(".widget-hbox")
    labs = row.locator(".raft-lab[data-settled]")
    expect(labs).to_have_count(3)

    widths = labs.evaluate_all("labs => labs.map((lab) => lab.offsetWidth)")
    assert widths == pytest.approx([row.bounding_box()["width"] / 3] * 3, abs=10)
