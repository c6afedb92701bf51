"""A reader's work on a lesson's page: it is checked, kept, used by other cells, and handed in."""

import json

import pytest

from browser.driver import Axe, expect
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import assign
from sim.told import S1, S3
from website import live
from website.reader import Bench, download, expect_to_see, points_graded, points_shown, solve

pytestmark = pytest.mark.browser

LESSON = "07-kubernetes.html"
FENCE = "l7-fence-answer"
KEY = "raft-lab-work-1 /raft/ {} 07-kubernetes {}"
FORBID_STORAGE = "Object.defineProperty(window, 'localStorage', { get() { throw new DOMException('Forbidden'); } })"
FILL_STORAGE = "Storage.prototype.setItem = () => { throw new DOMException('Full', 'QuotaExceededError'); }"


@pytest.fixture
def without_python(server):
    server.refused.append("python/")


def reload(page):
    page.reload()
    page.wait_for_selector("html[data-drawn]")


def test_the_download_earns_the_points_that_the_page_shows(open_page, tmp_path):
    page = open_page(LESSON)
    fence = Bench(page, FENCE)
    shown = {}

    def hand_in(student):
        shown[student] = points_shown(page)
        return download(page, tmp_path, student).read_text(encoding="utf-8")

    expect(fence.outputs.locator(".output")).to_have_count(0)
    fence.write("return True, token")
    fence.run()
    expect(fence.outputs).to_contain_text("✗")
    hand_in("wrong")

    solve(page, "may-write")
    expect(fence.outputs).to_contain_text("✓")
    assert "✓" in hand_in("right")
    expect_to_see(page, "l7-fence-lab", "No seat is sold twice.")
    expect_to_see(page, "l7-map", "3 of 11 points")
    assert (
        page.locator("#l7-map a", has_text="When an elector").get_attribute("href")
        == f"{LESSON}#exercise-may-take-over"
    )

    fence.write("return False, seen")
    expect(fence.outputs).to_be_hidden()
    expect(fence.root).to_contain_text("An earlier version earned 3 of 3 points, and still counts.")
    assert "✓ " not in json.dumps([cell.get("outputs") for cell in json.loads(hand_in("edited"))["cells"]])

    fence.field.evaluate("(field) => field.scrollIntoView()")
    reload(page)
    expect(fence.outputs).to_be_hidden()
    hand_in("returned")
    fence.press("Bring it back")
    expect(fence.outputs.get_by_text("✓")).to_be_visible()

    fence.write("allowed = (")
    fence.run()
    fence.press("Bring it back")
    expect(fence.root).to_contain_text("The result below is from before your last change.")

    assert points_graded(tmp_path, "07", "--exercises", "handover") == shown
    assert [points["may-write"] for points in shown.values()] == [0, 3, 3, 3]


@pytest.mark.nightly
def test_errors_name_the_line_and_after_stop_the_page_works_again(open_page):
    bench = Bench(open_page(LESSON), "l7-drive-pods")
    bench.outputs.evaluate("(outputs) => outputs.scrollIntoView()")
    bench.root.page.wait_for_selector("html[data-drawn]")
    expect(bench.outputs.locator(".output")).to_have_count(0)  # the reader should guess this result first

    bench.field.fill("x = 1\nimport pandas")
    bench.run()
    expect(bench.root.locator("[data-faulty]")).to_have_text("import pandas")
    link = bench.root.get_by_role("link", name="The full notebook")
    expect(link).to_have_attribute("href", "notebook.html#07-kubernetes")

    bench.field.fill("while True:\n    print(14)")
    bench.field.press("Shift+Enter")
    expect(bench.root).to_contain_text("Running…")
    bench.press("Stop")
    expect(bench.root).to_contain_text("Stopped.")

    for customer in ("Cleo", "Mia"):
        bench.field.fill(f"print('{customer}')")
        bench.run()
        expect(bench.outputs).to_contain_text(customer)

    bench.field.fill("while True:\n    pass")
    bench.press("Run")
    bench.press("Stop")
    expect(bench.outputs).to_contain_text("Mia")  # its last result is back


@pytest.mark.usefixtures("without_python")
def test_drafts_and_guesses_come_back_and_reach_other_tabs(open_page):
    page = open_page(LESSON, viewport={"width": 390, "height": 700})
    fence = Bench(page, FENCE)
    draft = fence.field.input_value()
    other_tab = page.context.new_page()
    other_tab.goto(page.url)
    page.bring_to_front()

    page.locator("#l7-token-ask").get_by_text("The resourceVersion at which").click()
    fence.write("allowed = 1")
    mine = fence.field.input_value()
    expect(Bench(other_tab, FENCE).field).to_have_value(mine)
    other_tab.close()
    expect(page.locator("#my-work")).to_contain_text("Not checked since your last change")
    reload(page)
    expect(page.locator("#l7-token-ask")).to_contain_text("Right.")
    assert page.locator("html").get_attribute("data-python") is None

    fence.press("Reset")
    expect(fence.field).to_have_value(draft)
    fence.press("Undo reset")
    expect(fence.field).to_have_value(mine)
    assert page.evaluate("document.documentElement.scrollWidth") == 390
    assert Axe().run(page, context=f"#{FENCE}, #my-work").response["violations"] == []


@pytest.mark.usefixtures("without_python")
def test_work_from_an_earlier_edition_is_kept_but_its_verdict_is_not(open_page):
    page = open_page("glossary.html")
    verdict = {"output_type": "display_data", "data": {"text/html": "✓ Right"}, "metadata": {}}
    stored = {
        KEY.format("draft", FENCE): '{"source": "mine", "original": "old"}',
        KEY.format("result", FENCE): json.dumps(
            {"source": "mine", "original": "old", "outputs": [verdict], "isComplete": True}
        ),
        KEY.format("draft", "l7-build-answer"): '{"source": 7',
        KEY.format("earned", "may-write").replace("/raft/", "/other/"): json.dumps(
            {"cell": FENCE, "source": "", "share": 1, "isDoubtful": False, "record": ""}
        ),
    }
    page.evaluate("(stored) => Object.assign(localStorage, stored)", stored)
    page.goto(page.url.replace("glossary.html", LESSON))
    page.wait_for_selector("html[data-drawn]")
    fence = Bench(page, FENCE)

    expect(fence.field).to_have_value("mine")
    expect(fence.root).to_contain_text("has been corrected since you began")
    expect(fence.outputs.locator(".output")).to_have_count(0)
    assert "MAY_TAKE_OVER.check" in Bench(page, "l7-build-answer").field.input_value()
    assert points_shown(page) == {"may-write": 0, "may-take-over": 0, "elector": 0, "handover": 0}

    fence.press("Reset")
    fence.run()
    expect(fence.root).to_contain_text("Python could not be loaded")
    expect(fence.outputs).to_contain_text("is still empty")  # the recorded verdict on the draft


@pytest.mark.usefixtures("without_python")
@pytest.mark.parametrize("trouble", [FORBID_STORAGE, FILL_STORAGE], ids=["forbidden", "full"])
def test_without_storage_the_page_says_so_and_the_download_has_the_work(open_page, tmp_path, trouble):
    page = open_page("glossary.html")
    page.add_init_script(trouble)
    page.goto(page.url.replace("glossary.html", LESSON))
    fence = Bench(page, FENCE)

    fence.write(GRADED["may-write"].solution)

    expect(fence.root).to_contain_text("does not let the page save your work")
    assert "token < seen" in download(page, tmp_path, "ada").read_text(encoding="utf-8")


@pytest.mark.nightly
def test_a_puzzle_that_is_solved_by_clicks_counts_after_a_reload(open_page, server, tmp_path):
    assign(live.LESSONS, tmp_path / "course", ["03"], challenges=["chunks"])
    server.sites[live.PREFIX] = live.build(tmp_path / "site", ["03"], tmp_path / "course" / "students")
    page = open_page("03-log-compaction.html")
    lab = page.locator("#l3-behind-puzzle")

    def choose(server, action, result):
        lab.locator(f'[data-server="{server}"]').click()
        lab.get_by_role("menuitem", name=action).first.click()
        expect_to_see(page, "l3-behind-puzzle", result)

    def wait_until(result):
        lab.get_by_role("button", name="Next event", exact=True).click()
        expect_to_see(page, "l3-behind-puzzle", result)

    choose("S3", "Crash", S3.crashes().headline)
    lab.get_by_role("button", name="Ben wants seat 14").press("Enter")
    lab.get_by_role("menuitem", name="Order seat 14 at S1").click()
    expect_to_see(page, "l3-behind-puzzle", "after 2 of 10 actions")
    wait_until("Ben gets his ticket")
    choose("S1", "Compact", S1.compacts().headline)
    choose("S3", "Restart", S3.restarts().headline)
    wait_until("“Download my work” includes your solution.")
    page.reload()

    expect_to_see(page, "l3-behind-puzzle", "You have solved this puzzle, and earned 3 of 3 points.")
    download(page, tmp_path, "ada")
    shown = points_shown(page)  # with the challenge, which is graded only if it is named
    assert points_graded(tmp_path, "03", "--exercises", ",".join(shown)) == {"ada": shown}
    line = Bench(page, GRADED["left-behind"].cell)
    line.run()
    expect(line.outputs).to_contain_text("raft-lab-way:")


@pytest.mark.usefixtures("without_python")
def test_a_guess_outlives_a_new_order_of_its_answers_and_code_outlives_its_cell(open_page, tmp_path):
    page = open_page("glossary.html")
    earlier_order = [
        "The resourceVersion at which it took the lease",
        "renewTime, which grows with every renewal of the lease",
        "leaseTransitions, which counts the changes of leader",
    ]
    stored = {
        KEY.format("guess", f"l7-token-ask {'|'.join(earlier_order)}"): json.dumps({"chosen": earlier_order[:1]}),
        KEY.format("draft", "l7-own-run"): '{"source": "pods = 5\\npods < 7", "original": "pods = 3"}',
        KEY.format("guess", "l7-retired-ask Yes|No"): '{"chosen": ["Yes"]}',
        KEY.format("guess", "l7-experiment-guess Yes|No"): '{"chosen": ["Yes"]}',
    }
    page.evaluate("(stored) => Object.assign(localStorage, stored)", stored)
    page.goto(page.url.replace("glossary.html", LESSON))

    expect_to_see(page, "l7-token-ask", "You guessed it")
    quiz = page.locator("#l7-token-ask")
    expect(quiz.get_by_role("radio", name=earlier_order[0])).to_be_checked()
    expect(quiz.get_by_role("radio").first).not_to_be_checked()
    expect_to_see(page, "l7-experiment-guess", "?")
    expect(page.locator("#l7-experiment-guess input:checked")).to_have_count(0)
    expect(page.locator("#my-work pre")).to_have_text("pods = 5\npods < 7")
    *_, removed, _progress = json.loads(download(page, tmp_path, "ada").read_bytes())["cells"]
    assert (removed["id"], removed["source"]) == ("l7-own-run", ["pods = 5\n", "pods < 7"])
