"""A lesson's page draws its labs at once, and they come alive when the reader turns to them."""

import re
import shutil

import pytest

import needs
from browser.driver import expect
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.website.offline import write_service_worker
from website import live
from website.reader import Bench, at_night_only, expect_to_see, solve

pytestmark = pytest.mark.browser

SLOWLY = {"timeout": 90_000}


def guess(page, cell):
    page.locator(cell).get_by_role("radio").first.check()
    page.locator(cell).get_by_role("button", name="Find out").first.click()


def kilobytes(server):
    return sum(size for _, size in server.sent) / 1000


def click_before_python_is_there(page, server):
    """The click waits, and is then answered in the same picture."""
    page.locator("html[data-drawn]").wait_for()
    assert not any(path.startswith("python/") for path, _ in server.sent)
    assert page.locator("html").get_attribute("data-python") is None
    lab = page.locator("#l1-first-lab .raft-lab")
    lab.evaluate("lab => lab.dataset.isTheRecordedOne = true")
    step = lab.get_attribute("data-step")

    guess(page, "#l1-first-lab")
    expect(page.locator("#l1-first-lab .python-status")).to_contain_text("Loading Python")
    assert lab.get_attribute("data-step") == step

    server.gate.set()
    expect(lab).not_to_have_attribute("data-step", step, **SLOWLY)
    expect(lab).to_have_attribute("data-is-the-recorded-one", "true")
    assert kilobytes(server) <= 6050  # with the 250 of the first picture
    assert [path.split(".")[0] for path, _ in server.sent if path.endswith(".pack")] == ["python/boot"]


def open_a_cards_lab(page):
    card = page.locator(".strip-card").first
    card.locator(".strip-clause").first.click()
    card.get_by_role("button", name="Open in the lab").click()
    card.locator(".raft-lab[data-step]").wait_for()


def check_an_answer(page):
    bench = solve(page, "up-to-date")
    expect(bench.outputs).to_contain_text("✓")
    expect_to_see(page, "l1-map", "2 of 19 points")
    return bench


def test_a_click_a_card_and_a_check_need_only_their_packs_and_a_missing_pack_gives_no_verdict(open_page, server):
    server.gate.clear()
    server.refused += ["python/rest", "python/second"]
    page = open_page("01-leader-election.html")
    click_before_python_is_there(page, server)
    open_a_cards_lab(page)
    server.refused.remove("python/second")
    bench = check_an_answer(page)
    expect(bench.outputs).to_contain_text("Compare with our answer")  # Pygments colours it

    bench.write(f"import xml.dom\n{GRADED['up-to-date'].solution}")
    bench.run()
    expect(page.locator("html")).to_have_attribute("data-python", "failed")
    expect(bench.root).to_contain_text("Its files did not arrive", use_inner_text=True)
    expect(bench.root).not_to_contain_text("✗")


def test_the_first_picture_needs_at_most_250_kilobytes(browser, server):
    needs.package("minify")
    with browser.new_context(service_workers="block") as context:
        page = context.new_page()
        page.add_init_script("""new MutationObserver(() => {
          if (document.querySelector(".raft-lab[data-step]")) window.drawnAt ??= performance.now();
        }).observe(document, { subtree: true, childList: true, attributes: true })""")
        page.goto(f"{server.address}01-leader-election.html")
        page.locator(".raft-lab[data-step]").first.wait_for()
        size = page.evaluate("""() => performance.getEntries()
          .filter((file) => file.encodedBodySize && file.responseEnd <= window.drawnAt)
          .reduce((sum, file) => sum + file.encodedBodySize, 0)""")
    assert 100_000 < size <= 250_000


@pytest.mark.sample(2)
@pytest.mark.parametrize("blocked", ["python/worker", "pyodide.mjs", "pyodide.asm.mjs", ".wasm", "python/boot"])
def test_without_python_the_page_says_so_and_plays_its_recording(open_page, server, blocked):
    server.refused.append(blocked)
    page = open_page("00-start-here.html")
    cell = page.locator("#start-two-lab")
    lab = cell.locator(".raft-lab[data-step]")
    step = lab.get_attribute("data-step")
    with page.expect_response(lambda response: "/ahead." in response.url):
        lab.hover()
    expect(cell.locator(".python-status")).to_contain_text("Python could not be loaded. Its files did not arrive")
    guess(page, "#start-two-lab")
    expect(lab).not_to_have_attribute("data-step", step)


@pytest.mark.nightly
@pytest.mark.parametrize("lesson", at_night_only("00", sorted(path.stem for path in live.LESSONS.glob("??-*.ipynb"))))
def test_the_page_s_python_makes_the_widgets_that_were_recorded(browser, tmp_path, lesson):
    """Otherwise a widget is redrawn, and the reader's early clicks are lost."""
    needs.package("deno")
    with live.serving(live.build(tmp_path, [lesson[:2]])) as server, browser.new_context() as context:
        page = context.new_page()
        page.set_default_timeout(300_000)
        page.goto(f"{server.address}{lesson}.html")
        page.locator("html[data-drawn]").wait_for()
        redrawn = []
        for cell in page.locator(".cell[data-cell]:not([data-personal]):has(.outputs .widget)").all():
            widgets = cell.locator(".widget").element_handles()
            cell.locator(".outputs").dispatch_event("pointermove")
            cell.locator(".outputs:not([data-run=running])").wait_for()
            assert cell.locator(".outputs").get_attribute("data-run") in ("ok", None), cell.inner_text()
            if not all(widget.evaluate("widget => widget.isConnected") for widget in widgets):
                redrawn.append(cell.get_attribute("id"))
    assert redrawn == []


def test_a_picture_that_does_not_arrive_says_so_and_the_others_are_drawn(open_page, server, live_site):
    html = (live_site / "00-start-here.html").read_text(encoding="utf-8")
    server.refused.append(re.search(r'id="start-backup-lab".*?data-recorded="(.*?)"', html)[1])
    page = open_page("00-start-here.html")
    expect(page.locator("#start-backup-lab")).to_contain_text("This picture could not be loaded.")
    expect(page.locator(".raft-lab[data-step]").first).to_be_visible()


@pytest.mark.nightly
def test_a_reader_who_returns_finds_the_same_picture_at_the_top(open_page, server):
    server.refused.append("python/")
    page = open_page("07-kubernetes.html")
    drawn = page.locator("html[data-drawn]")
    picture = page.locator("#l7-one-lab")
    drawn.wait_for(state="attached")
    picture.evaluate("picture => scrollBy({top: picture.getBoundingClientRect().top + 150, behavior: 'instant'})")
    page.get_by_role("link", name="Previous lesson").dispatch_event("click")
    page.wait_for_url("**/01-leader-election.html")

    for come_back in (page.go_back, page.reload):
        come_back()
        drawn.wait_for(state="attached")
        assert picture.bounding_box()["y"] == pytest.approx(-150, abs=3)


@pytest.mark.nightly
def test_a_reader_pastes_a_lease_in_yaml_and_gets_a_report_without_the_third_pack(open_page, server):
    server.refused.append("python/rest")
    bench = Bench(open_page("07-kubernetes.html"), "l7-drive-pods")

    lease = "kind: Lease\nspec:\n  holderIdentity: pod-a\n  leaseDurationSeconds: 137"
    bench.field.fill(f"from raft_lab.kube import lease_report\nlease_report({lease!r})")
    bench.run()
    expect(bench.outputs).to_contain_text("The holder of the lease is pod-a")


def test_the_end_of_part_1_offers_the_download_and_leads_to_part_2(open_page):
    page = open_page("01-leader-election.html#l1-part-1-map")

    with page.expect_download() as begun:
        page.locator("#l1-part-1-map + .stop-here").get_by_role("button", name="Download").click()

    assert begun.value.suggested_filename == "01-leader-election.ipynb"

    page.get_by_role("link", name="Go on to part 2").click()

    expect(page).to_have_url(re.compile("#part-2$"))
    expect(page.get_by_role("heading", name="Part 2")).to_be_in_viewport()


@pytest.mark.parametrize("name", ["index.html", "game.html"])
def test_the_pages_of_the_game_lead_to_safe_or_not(open_page, name):
    page = open_page(name)

    page.get_by_role("link", name="safe or not?").click()

    expect(page.get_by_role("heading", name="Safe or not?")).to_be_in_viewport()


def test_the_footer_says_when_the_pages_work_offline(open_page, server, live_site, tmp_path):
    """This site has only one page, because the whole one takes long to keep."""
    (tmp_path / "assets").mkdir()
    html = (live_site / "manual.html").read_text(encoding="utf-8")
    for file in ("manual.html", *re.findall(r'(?:src|href)="(assets/.*?)"', html)):
        shutil.copy(live_site / file, tmp_path / file)
    write_service_worker(tmp_path)
    server.sites[live.PREFIX] = tmp_path

    promise = "You can now read these pages offline"
    expect(open_page("manual.html").get_by_text(promise)).to_be_hidden()
    expect(open_page("manual.html", service_workers="allow").get_by_text(promise)).to_be_visible(**SLOWLY)
