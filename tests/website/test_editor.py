"""The editor of a lesson's page, without Python: what the keys do."""

import pytest

from raft_lab.tools.website.static_files import SITE_STATIC
from raft_lab.view.assets import bundle

pytestmark = pytest.mark.browser

OPEN = """
const options = { label: "Code", verb: "checks", onInput() {}, onSubmit: () => window.submitted = true };
window.editor = new Editor("", options);
document.querySelector("#before").after(editor.element, editor.keysHint);
"""


@pytest.fixture(scope="module")
def page(browser):
    with browser.new_context(viewport={"width": 390, "height": 700}) as context:
        page = context.new_page()
        page.set_content('<button id="before">Before</button><button id="after">After</button>')
        page.add_style_tag(
            content=":root { --code-font: monospace; --gutter-width: 30px } * { box-sizing: border-box }"
        )
        page.add_style_tag(path=SITE_STATIC / "workbook/work.css")
        page.add_script_tag(content=bundle(SITE_STATIC / "workbook/editor.js") + OPEN, type="module")
        page.wait_for_selector("textarea")
        yield page


@pytest.fixture
def field(page):
    page.evaluate("editor.source = ''")
    page.locator("textarea").click()
    return page.locator("textarea")


def press(field, *keys):
    for key in keys:
        field.page.keyboard.press(key)


def test_enter_indents_after_a_colon_and_goes_back_after_a_return(field):
    field.press_sequentially("def f(x):\nif x:  # why\nreturn 1\ny = 'a:'  # so:\nz")
    assert field.input_value() == "def f(x):\n    if x:  # why\n        return 1\n    y = 'a:'  # so:\n    z"


def test_tab_and_backspace_move_by_tab_stops(field):
    press(field, "Space", "Tab", "Tab", "Backspace", "a", "Backspace", "b")
    assert field.input_value() == "    b"
    press(field, "Shift+Tab", "Shift+Tab", "c")
    assert field.input_value() == "bc"


def test_tab_indents_all_lines_of_a_selection(field):
    field.fill("a\n\nb\nc")
    press(field, "Control+Home", "Shift+ArrowDown", "Shift+ArrowDown", "Shift+ArrowDown", "Tab", "Tab", "Shift+Tab")
    assert field.input_value() == "    a\n\n    b\nc"


def test_every_change_can_be_undone(page, field):
    field.press_sequentially("if x:\ny")
    page.evaluate("editor.replaceAll('pass')")
    press(field, "Control+z")
    assert field.input_value() == "if x:\n    y"
    press(field, *["Control+z"] * 8)
    assert field.input_value() == ""


def test_the_keyboard_is_not_trapped(page, field):
    press(field, "Escape", "Tab")
    assert page.evaluate("document.activeElement.id") == "after"
    press(field, "Shift+Tab", "Shift+Tab")  # a reader who only passes through does not need Escape
    assert page.evaluate("document.activeElement.id") == "before"
    assert field.input_value() == ""


def test_shift_and_enter_submit_and_add_no_line(page, field):
    press(field, "a", "Shift+Enter")
    assert (page.evaluate("window.submitted"), field.input_value()) == (True, "a")


def test_curly_quotes_become_straight_unless_they_are_inside_pasted_strings(page, field):
    for text in ("“", "S1", "”", ', "Ben’s"'):
        page.keyboard.insert_text(text)
    assert field.input_value() == '"S1", "Ben’s"'


def test_the_colours_show_the_very_text_of_the_field(page, field):
    source = 'if x == "#<b>":  # "no\n\n    y = f\'{1}\' + """a\nb""" + 1_000 + "open\nfor_each'
    field.fill(source)
    assert page.locator(".editor-colours > div").all_text_contents() == source.split("\n")
    kinds = page.eval_on_selector_all("[data-kind]", "all => all.map((one) => [one.dataset.kind, one.textContent])")
    assert [text for kind, text in kinds if kind == "string"] == ['"#<b>"', "f'{1}'", '"""a', 'b"""', '"open']
    assert [text for kind, text in kinds if kind != "string"] == ["if", '# "no', "1_000"]


def test_a_long_line_scrolls_with_its_colours(page, field):
    field.press_sequentially("x" * 80)
    page.wait_for_function("editor.element.scrollLeft > 200 && document.querySelector('textarea').scrollLeft === 0")
    assert page.evaluate("document.documentElement.scrollWidth") == 390


def test_a_workbench_puts_the_cursor_into_its_line(field):
    field.fill("def f():\n    return 1")
    field.blur()
    is_unanswered = field.page.evaluate("""() => document.body.dispatchEvent(new CustomEvent("raft-lab-edit", {
      bubbles: true, cancelable: true, detail: { placeIn: () => ({ line: 1, column: 4 }) },
    }))""")
    press(field, "x")
    assert not is_unanswered
    assert field.input_value() == "def f():\n    xreturn 1"
