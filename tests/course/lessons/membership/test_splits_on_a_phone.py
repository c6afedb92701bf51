"""On a narrow screen, the lists of a split keep their names."""

import pytest

from raft_lab.course.scenes import membership
from view.gallery import Shown

pytestmark = pytest.mark.browser

COVERED_NAMES = """() => [...document.querySelectorAll(".pic-list")].flatMap((list) => {
  const others = [...list.querySelectorAll(":scope > g :is(path, text)")].map((one) => one.getBoundingClientRect());
  const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const names = [...list.querySelectorAll(":scope > text")];
  if (!names.length) return ["a list has no name"];
  return names.filter((name) => others.some((box) => meet(box, name.getBoundingClientRect())))
    .map((name) => name.textContent);
})"""


@pytest.mark.parametrize("width", [290, 360])  # in JupyterLab, a phone leaves less than its 390 pixels
def test_no_count_covers_the_name_of_a_list(blank_page, width):
    blank_page.set_viewport_size({"width": width, "height": 800})
    root = Shown(blank_page, membership.ada_adds_a_step()).root

    for phase in range(1, 5):
        root.get_by_role("button", name=f"Phase {phase}:").click()
        assert blank_page.evaluate(COVERED_NAMES) == []
