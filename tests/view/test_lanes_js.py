"""The picture with lanes draws every run of every scene legibly, and its handle leads from the harm to the rule."""

import inspect
from pathlib import Path

import pytest

from browser.driver import expect
from raft_lab.course.folders import lesson_folders
from raft_lab.course.lessons.kubernetes.pictures.fence import fence_scene
from raft_lab.course.pictures.lanes.parts import Band, Fence, Mark, Message, Tear
from raft_lab.course.pictures.lanes.scene import Scene, lanes_picture
from view.access import violations
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, PHONE, Shown

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]

PROBLEMS = Path(__file__).with_name("lanes_problems.js").read_text(encoding="utf-8")
MODULES = [
    folder.load(f"pictures.{file.stem}")
    for folder in lesson_folders()
    for file in folder.path.glob("pictures/[a-z]*.py")
]
SCENES = {
    module.__name__.rpartition(".")[2]: function
    for module in sorted(MODULES, key=str)
    for name, function in inspect.getmembers(module, callable)
    if name.endswith("scene") and inspect.signature(function).return_annotation is Scene
}


def expected_of(scene, run):
    """Return what must be drawn. A bar may be too short for its words, and the axis may cut off a verdict."""
    arrows = [one for one in run.parts_of(Message) if one.end > scene.axis.begin and one.begin < scene.axis.end]
    whole = [arrow for arrow in arrows if scene.axis.begin <= arrow.begin and arrow.end <= scene.axis.end]
    labelled = [part for part in run.parts if isinstance(part, Mark | Tear | Fence | Band)]
    words = [
        run.handle,
        run.ending.stamp,
        *(person.says for person in run.ending.people),
        *(lane.name for lane in scene.lanes),
        *(part.words for part in labelled),
        *(arrow.brief or arrow.words for arrow in whole),  # test_lessons_on_a_phone.py reads both forms
        *(arrow.verdict for arrow in whole),
        *(mark.seat for mark in run.parts_of(Mark)),
    ]
    return {"words": words, "headline": run.ending.headline, "arrows": len(arrows)}


@pytest.mark.parametrize(("name", "size"), [*((name, PHONE) for name in SCENES), ("fence", NOTEBOOK_ON_A_LAPTOP)])
def test_every_position_shows_its_run_and_no_words_are_covered(lab, name, size):
    scene = SCENES[name]()
    lab.page.set_viewport_size(size)
    shown = Shown(lab.page, lanes_picture(scene))
    without_rule, with_rule = ([expected_of(scene, run) for run in side.runs] for side in scene.sides)

    found = [shown.root.evaluate(PROBLEMS, without_rule)]
    shown.press(scene.invitation)
    found.append(shown.root.evaluate(PROBLEMS, with_rule))

    assert found == [[], []], "; ".join(found[0] + found[1])
    assert fit_problems(shown.root) == []


def test_the_keyboard_finds_the_harm_and_only_then_gets_the_rule(lab):
    shown = Shown(lab.page, lanes_picture(fence_scene()), is_dark=True)
    slider, invitation = shown.root.get_by_role("slider"), shown.root.get_by_role("button", name="Add a fence")
    slider.press("Home")
    expect(invitation).to_have_count(0)

    slider.press("End")
    expect(shown.root.get_by_role("img", name="printer: Cleo, seat 14.")).to_be_visible()
    invitation.press("Enter")

    expect(slider).to_be_focused()
    expect(shown.root.get_by_role("button", name="Fence", exact=True)).to_have_attribute("aria-pressed", "true")
    expect(shown.root.get_by_role("img", name="printer: Cleo, seat 15.")).to_be_visible()
    assert violations(lab.page) == []


def test_a_drag_is_remembered_only_when_the_reader_lets_go(new_page):
    shown = Shown(new_page, lanes_picture(fence_scene()))
    knob = shown.root.locator(".pic-handle circle").bounding_box()
    x, y = knob["x"] + knob["width"] / 2, knob["y"] + knob["height"] / 2
    new_page.mouse.move(x, y)
    new_page.mouse.down()
    new_page.mouse.move(x + 250, y, steps=5)
    expect(shown.root).to_contain_text("SOLD TWICE")
    assert new_page.evaluate("model.get('_memory')") == {}

    new_page.mouse.up()

    assert new_page.evaluate("model.get('_memory')")["is_solved"]


def test_a_reopened_picture_has_the_signs_of_all_positions_that_were_tried(lab):
    picture = lanes_picture(fence_scene())
    slider = Shown(lab.page, picture).root.get_by_role("slider")
    for pause in ("5", "6", "12"):
        slider.fill(pause)
    picture._memory = lab.page.evaluate("model.get('_memory')")

    root = Shown(lab.page, picture).root

    tones = root.locator(".pic-tried").evaluate_all("(signs) => signs.map((sign) => sign.dataset.tone)")
    assert tones == ["calm", "calm", "harm", "harm"]
    expect(root.get_by_role("slider")).to_have_value("12")


@pytest.mark.parametrize("size", [NOTEBOOK_ON_A_LAPTOP, PHONE], ids=["laptop", "phone"])
def test_the_rail_stays_where_it_is_when_the_main_button_appears(lab, size):
    lab.page.set_viewport_size(size)
    shown = Shown(lab.page, lanes_picture(fence_scene()))
    slider = shown.root.get_by_role("slider")
    before = slider.bounding_box()
    slider.press("End")
    shown.settle()
    assert slider.bounding_box() == before
