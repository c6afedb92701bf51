"""Every widget has its instruction and its one main button in the same places. See view/README.md."""

import pytest

from raft_lab.view.site import Site
from repetitions import repetitions
from view.every_widget import every_widget
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown, widgets_of

pytestmark = pytest.mark.browser

DEPARTURES = """(widget) => {
  const visible = (selector) => [...widget.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  const boxOf = (element) => element.getBoundingClientRect();
  const frame = boxOf(widget);
  const [strip] = visible(".rl-strip");
  if (!strip?.querySelector(".rl-instruction p").textContent.trim()) return ["it has no instruction"];
  const mains = visible(".rl-main, .rl-primary");
  const isAtRightEnd = (button) => strip.contains(button) && boxOf(strip).right - boxOf(button).right < 60;
  const isAtBottomRight = (button) => button.closest(".rl-band") && frame.right - boxOf(button).right < 160;
  const hasOldName = ({ textContent }) => /^(Previous|Undo|Controls|Watch again)$/.test(textContent.trim());
  const complaints = (buttons, words) => buttons.map(({ textContent }) => `${textContent.trim()} ${words}`);
  return [
    ...boxOf(strip).top - frame.top > 2 ? ["its instruction is not at the top"] : [],
    ...complaints(mains.slice(1), "is a second main button"),
    ...complaints(mains.filter((one) => !isAtRightEnd(one)), "is not at the strip's right end"),
    ...complaints(visible(".rl-back, .rl-more").filter((one) => !isAtBottomRight(one)), "is not at the bottom right"),
    ...complaints(visible("button").filter(hasOldName), "has another name in the other widgets"),
  ];
}"""


def departures_of(page, widgets):
    """Open each of the named widgets on a laptop, and return how those that leave the frame do so."""
    page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    found = {name: Shown(page, widget).root.evaluate(DEPARTURES) for name, widget in widgets}
    assert found, "there is no widget"
    return {name: departures for name, departures in found.items() if departures}


@pytest.mark.usefixtures("fast_animations")
def test_each_kind_of_widget_keeps_to_the_frame(lab):
    widgets = [one for one in every_widget() if not isinstance(one, Site)]  # that is a web page, with nothing to do
    names = [f"{number}: {getattr(one, 'script', type(one).__name__)}" for number, one in enumerate(widgets)]
    assert departures_of(lab.page, zip(names, widgets, strict=True)) == {}


@pytest.mark.usefixtures("fast_animations")
@pytest.mark.parametrize("lesson", ["00", "01", *repetitions("02", "03", "04", "05", "06", "07")])
def test_the_widgets_of_a_lesson_keep_to_the_frame(lab, lesson):
    assert departures_of(lab.page, widgets_of(lesson)) == {}


def test_the_check_notices_a_main_button_outside_the_strip(lab):
    strip = '<div class="rl-strip"><div class="rl-instruction"><p>Crash S1.</p></div></div>'
    lab.page.set_content(f'<main>{strip}<button class="rl-main">Crash</button></main>')
    assert lab.page.locator("main").evaluate(DEPARTURES) == ["Crash is not at the strip's right end"]
