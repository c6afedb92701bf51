"""The service worker, on a tiny site: it works offline, gets corrections, and keeps builds and sites apart."""

from __future__ import annotations

from pathlib import Path

import pytest

from browser.driver import expect
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.tools.website.offline import write_service_worker
from raft_lab.tools.website.static_files import SITE_STATIC
from raft_lab.view.assets import bundle
from website.live import serving
from website.try_out import find_out

pytestmark = pytest.mark.browser

PAGE = """<!doctype html><title>Page</title><link rel="icon" href="data:,">
<h1>{name} {version}</h1><script type="module" src="assets/page-{version}.js"></script>"""
LOAD_PYTHON = """
window.loadPython = (name) => {
  const address = new URL(`python/${name}-VERSION.pack`, location.href);
  const code = `const request = new XMLHttpRequest();
    request.open("GET", "${address}", false);
    try { request.send(); postMessage(request.status == 200 ? request.response : request.status); }
    catch { postMessage("failed"); }`;
  const worker = new Worker(URL.createObjectURL(new Blob([code], { type: "text/javascript" })), { type: "module" });
  return new Promise((resolve) => worker.onmessage = ({ data }) => resolve(data));
};"""
"""Like the site's Python, this fetches a pack from a worker that starts from a blob, and waits for it."""
FETCH_AND_WAIT = """(address) => {
  const request = new XMLHttpRequest();
  request.open("GET", address, false);
  request.send();
  return request.status;
}"""
SET_PYTHON = "(state) => document.dispatchEvent(new CustomEvent('python', { detail: state }))"
CACHED = """async () => {
  const keys = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return keys.flat().map(({ url }) => new URL(url).pathname);
}"""


def build(folder: Path, version: str) -> Path:
    script = bundle(SITE_STATIC / "offline.js").replace("QUIET_MS = 3000", "QUIET_MS = 100")
    files = {f"{name}.html": PAGE.format(name=name, version=version) for name in ("index", "one", "two")}
    files |= {f"python/{name}-{version}.pack": f"{name} {version}" for name in ("start", "rest")}
    files[f"assets/page-{version}.js"] = script + LOAD_PYTHON.replace("VERSION", version)
    files |= {"python/core-1.wasm": "core", "files/for ü.ipynb": version, "build/lab.0123456.js": "JupyterLab"}
    for name, text in files.items():
        (folder / version / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / version / name).write_text(text, encoding="utf-8")
    write_service_worker(folder / version)
    return folder / version


@pytest.fixture
def host(tmp_path):
    with serving(build(tmp_path, "A")) as host:
        yield host


@pytest.fixture
def profile(browser, host):
    with browser.new_context(base_url=host.address) as context:
        yield context


def visit(profile, address="one.html", *, with_python=False):
    """Open a page in a new tab, and wait until the site is kept."""
    page = profile.new_page()
    page.goto(address)
    page.locator("html[data-kept-pages]").wait_for()
    if with_python:
        page.evaluate(SET_PYTHON, "ready")
        page.locator("html[data-kept-python]").wait_for()
    return page


def go_offline(page, host):
    """Cut the connection, and empty the browser's ordinary cache, so that only the service worker can answer."""
    host.dropped = [""]
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")


def test_pages_work_offline_after_a_visit_and_python_once_it_has_started(profile, host):
    page = visit(profile)
    assert not [path for path, _ in host.sent if path.startswith(("python/", "build/"))]
    page.evaluate(SET_PYTHON, "ready")
    page.locator("html[data-kept-python]").wait_for()
    go_offline(page, host)
    assert page.evaluate("loadPython('rest')") == "rest A"
    for address, heading in (("two.html?from=mail#top", "two A"), ("./", "index A")):
        page.goto(address)
        assert page.inner_text("h1") == heading
    assert page.evaluate("loadPython('start')") == "start A"
    assert page.evaluate("fetch('files/for ü.ipynb').then((response) => response.text())") == "A"


def test_the_footer_promises_python_only_once_that_is_kept(open_page, server):
    page = open_page("glossary.html", service_workers="allow")
    promise = page.get_by_text("These pages now work offline")
    store = page.get_by_role("button", name="Store Python")
    store.wait_for()
    expect(promise).to_be_hidden()

    server.refused.append("python/")
    store.click()
    again = page.get_by_role("button", name="could not be stored")
    again.wait_for()
    expect(promise).to_be_hidden()

    server.refused.clear()
    again.click()
    promise.wait_for()
    page.goto(f"{server.address}manual.html")  # which starts no Python
    promise.wait_for()
    go_offline(page, server)
    for file in (server.sites["/raft/"] / "python").glob("*.pack"):
        assert page.evaluate("(path) => fetch(path).then(({ ok }) => ok)", f"python/{file.name}")


def test_nothing_is_downloaded_while_the_reader_waits_for_python_or_a_picture(profile, host):
    page = profile.new_page()
    page.add_init_script("navigator.serviceWorker.register = () => { window.hasRegistered = true; }")
    page.clock.install(time=0)
    page.clock.pause_at(1000)
    page.goto("one.html")
    page.evaluate(SET_PYTHON, "loading")
    page.clock.run_for(2000)
    page.evaluate(SET_PYTHON, "ready")
    page.locator("h1").evaluate("(heading) => heading.dataset.recorded = ''")
    page.clock.run_for(2000)
    assert not page.evaluate("window.hasRegistered")
    page.evaluate("document.documentElement.dataset.drawn = ''")
    page.clock.run_for(2000)
    assert page.evaluate("window.hasRegistered")


def test_a_correction_arrives_with_the_next_visit_and_an_open_tab_keeps_its_build(profile, host, tmp_path):
    old_tab = visit(profile, with_python=True)
    host.sites["/raft/"] = build(tmp_path, "B")
    host.sent.clear()
    new_tab = visit(profile)
    assert new_tab.inner_text("h1") == "one B"
    assert "python/core-1.wasm" not in dict(host.sent)
    go_offline(new_tab, host)
    assert old_tab.evaluate("loadPython('rest')") == "rest A"
    assert new_tab.evaluate("loadPython('rest')") == "rest B"
    old_tab.close()
    new_tab.close()
    page = visit(profile, "two.html")
    assert page.inner_text("h1") == "two B"
    cached = page.evaluate(CACHED)
    assert not [path for path in cached if "-A." in path]
    assert cached.count("/raft/one.html") == 1


def test_an_interrupted_update_leaves_the_earlier_build_whole(profile, host, tmp_path):
    visit(profile, with_python=True).close()
    host.sites["/raft/"] = build(tmp_path, "B")
    host.dropped = ["rest-B"]
    page = visit(profile)
    assert page.inner_text("h1") == "one B"
    go_offline(page, host)
    page.reload()
    assert page.inner_text("h1") == "one A"
    assert page.evaluate("loadPython('rest')") == "rest A"


def test_sites_on_one_origin_leave_each_other_alone(profile, host, tmp_path):
    host.sites["/"] = build(tmp_path, "Root")
    visit(profile, "/one.html").close()
    visit(profile).close()
    host.sites["/"] = build(tmp_path, "Next")
    visit(profile, "/one.html").close()
    page = visit(profile, "/one.html")
    assert not [path for path in page.evaluate(CACHED) if "-Root." in path]
    go_offline(page, host)
    for address, heading in (("/two.html", "two Next"), ("/raft/two.html", "two A")):
        page.goto(address)
        assert page.inner_text("h1") == heading


@pytest.mark.nightly
def test_the_real_labs_the_cards_and_the_manuals_search_work_offline(browser, server):
    with browser.new_context(base_url=server.address, reduced_motion="reduce") as profile:
        profile.set_default_timeout(180_000)
        page = profile.new_page()
        page.goto("01-leader-election.html")
        find_out(page.locator("#l1-first-lab .raft-lab[data-step]"))
        page.locator("html[data-kept-pages][data-kept-python]").wait_for()
        go_offline(page, server)
        [pack] = (server.sites["/raft/"] / "python").glob("rest.*")
        [python] = page.workers  # it started before the service worker did
        assert python.evaluate(FETCH_AND_WAIT, f"{server.address}python/{pack.name}") == 200

        page.goto("07-kubernetes.html")
        page.locator("html[data-drawn]").wait_for()
        outputs = page.locator("#l7-first-lab .outputs")
        outputs.dispatch_event("pointermove")
        expect(outputs).to_have_attribute("data-run", "ok", timeout=180_000)

        page.goto("manual-course-rules.html")
        page.locator("html[data-drawn]").wait_for()
        expect(page.locator(".strip-card")).to_have_count(len(course_rules()))
        page.get_by_role("button", name="Search").click()
        page.get_by_role("searchbox").fill("teach on binder")
        page.get_by_role("dialog").get_by_role("link").first.click()
        expect(page.get_by_role("heading", name="Teach on Binder")).to_be_in_viewport()
