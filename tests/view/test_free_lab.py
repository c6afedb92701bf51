"""The free lab shows the cluster, its logs and its time together, and Play tells what matters."""

from collections.abc import Iterator

import pytest

from browser.driver import Browser, Page, expect
from raft_lab import Cluster, Shop, course
from raft_lab.course.scenes import replication
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.pace import Timed, page_with_stopped_clock

pytestmark = pytest.mark.browser

ALWAYS_IN_VIEW = ".rl-server, .rl-ledger-row, .rl-scrubber, .rl-keys .rl-speed, .rl-when, .rl-faults button"
OUT_OF_VIEW = f"""(root) => [...root.querySelectorAll({ALWAYS_IN_VIEW!r})]
  .filter((one) => !one.checkVisibility() || one.getBoundingClientRect().bottom + scrollY > innerHeight)
  .map((one) => one.outerHTML.slice(0, 80))"""
PLACES = """(root) => [...root.querySelectorAll(".rl-main, .rl-keys button, .rl-faults > button, .rl-server")]
  .filter((one) => one.checkVisibility())
  .map((one) => [one.dataset.server ?? one.textContent.trim(), one.getBoundingClientRect()])
  .map(([name, { x, y }]) => `${name} at ${Math.round(x)}, ${Math.round(y + scrollY)}`)"""
PATIENCE_MS = 5000


@pytest.fixture
def laptop(lab) -> Page:
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    return lab.page


@pytest.fixture(scope="module")
def stopped_page(browser: Browser) -> Iterator[Page]:
    with page_with_stopped_clock(browser) as page:
        yield page


def led(servers: int = 5, seed: int = 2, **options) -> Cluster:
    cluster = Cluster(servers, seed=seed, **options)
    cluster.run(500)
    return cluster


def a_follower(cluster: Cluster) -> str:
    return next(name for name in cluster.world.servers if name != cluster.leader)


# --- One screen ---


@pytest.mark.parametrize(("servers", "options"), [(3, {}), (5, {}), (7, {}), (5, {"server": Shop})])
def test_more_and_the_forms_move_nothing_and_push_nothing_out_of_sight(laptop: Page, servers: int, options) -> None:
    shown = Shown(laptop, led(servers, **options).lab())
    assert shown.read(OUT_OF_VIEW) == []
    assert shown.root.locator(".rl-ledger-row").count() == servers
    places = set(shown.read(PLACES))

    shown.press("More", exact=True)
    assert shown.read(OUT_OF_VIEW) == []
    assert places <= set(shown.read(PLACES))

    shown.press("Members…")
    assert shown.read(OUT_OF_VIEW) == []
    assert {place for place in places if not place.startswith("Step")} <= set(shown.read(PLACES))


def test_the_ring_that_is_nearest_to_its_end_belongs_to_the_next_candidate(laptop: Page) -> None:
    cluster = Cluster(5, seed=3)
    cluster.run(140)
    shown = Shown(laptop, cluster.lab())
    drained = shown.read("""(root) => [...root.querySelectorAll(".rl-timer-ring .rl-timer")]
      .map((ring) => [Number(ring.getAttribute("stroke-dashoffset")), ring.closest("[data-server]").dataset.server])""")

    shown.press("Step", exact=True)

    assert len(drained) == 5
    assert cluster.now.action.server == max(drained)[1]


def test_step_stays_in_its_place_when_it_also_becomes_the_main_button(laptop: Page) -> None:
    shown = Shown(laptop, replication.two_logs())
    shown.click(shown.root.get_by_role("radio").first)
    shown.press("Find out")
    shown.press("More", exact=True)
    step = shown.root.locator(".rl-keys").get_by_role("button", name="Step")
    place = step.bounding_box()

    for _ in range(2):
        before = int(shown.root.get_attribute("data-cursor"))
        shown.click(step)
        assert step.bounding_box() == place
        assert int(shown.root.get_attribute("data-cursor")) == before + 1


def test_the_main_button_waits_for_an_open_form_and_the_focus_survives_it(laptop: Page) -> None:
    cluster = led(3)
    shown = Shown(laptop, cluster.lab(show=["logs", "members", "next-event"]))
    shown.press("Members…")
    shown.press("Start server S4")
    expect(shown.root.locator(".rl-main")).to_be_disabled()

    shown.root.get_by_role("button", name="Apply").press("Enter")
    shown.settle()

    assert "S4" in cluster[cluster.leader].configuration.learners
    expect(shown.root.get_by_role("button", name="Members…")).to_be_focused()
    expect(shown.root.get_by_role("button", name="Next event")).to_be_enabled()


def test_a_double_click_does_not_hit_the_control_that_comes_under_the_pointer(laptop: Page) -> None:
    shown = Shown(laptop, led().lab())
    step = shown.root.get_attribute("data-cursor")

    shown.root.get_by_role("button", name="Large logs").dblclick(delay=100)
    shown.settle()

    assert shown.root.get_attribute("data-cursor") == step


def test_a_command_without_a_leader_gets_a_reason(laptop: Page) -> None:
    shown = Shown(laptop, Cluster(3).lab())

    shown.root.get_by_label("Command to propose").press("Enter")

    expect(shown.root.get_by_role("alert")).to_contain_text("There is no leader")


@pytest.mark.parametrize(("seat", "beginning"), [("14", "There is no leader"), ("two words", "A seat")])
def test_an_order_is_refused_in_whole_sentences(laptop: Page, seat: str, beginning: str) -> None:
    shown = Shown(laptop, Cluster(3, server=Shop).lab())
    shown.root.get_by_label("Seat", exact=True).fill(seat)

    shown.press("Order", exact=True)

    assert shown.text(".rl-alert").startswith(beginning)
    assert shown.text(".rl-alert").endswith(".")


# --- Play ---


def with_a_cut_link() -> Cluster:
    cluster = led()
    cluster.cut(cluster.leader, a_follower(cluster))
    return cluster


def without_a_leader() -> Cluster:
    cluster = led()
    cluster.crash(cluster.leader)
    return cluster


def with_a_new_command() -> Cluster:
    cluster = led()
    cluster.propose("set x 1")
    return cluster


def with_a_follower_far_behind() -> Cluster:
    cluster = led()
    follower = a_follower(cluster)
    cluster.crash(follower)
    cluster.propose("set x 1")
    cluster.run(100)
    cluster.compact(cluster.leader)
    cluster.run(90)
    cluster.restart(follower)
    return cluster


def with_an_old_leader_back() -> Cluster:
    cluster = led()
    old = cluster.leader
    cluster.partition([old], [name for name in cluster.world.servers if name != old])
    cluster.propose("set x 1")
    cluster.run(400)
    cluster.heal()
    return cluster


@pytest.mark.parametrize(
    ("situation", "awaited"),
    [
        (with_a_cut_link, "starts an election"),
        (without_a_leader, "starts an election"),
        (with_a_new_command, "commits"),
        (with_a_follower_far_behind, "installs"),
        (with_an_old_leader_back, "erases"),
    ],
)
def test_play_tells_the_awaited_event_soon_and_no_heartbeat(stopped_page: Page, situation, awaited: str) -> None:
    timed = Timed(stopped_page, situation().lab())

    timed.root.press(" ")
    timed.wait(PATIENCE_MS)

    told = [stay.text for stay in timed.stays()]
    assert any(awaited in text for text in told), told
    assert not any("heartbeat" in text or "confirms" in text for text in told[2:]), told
    assert timed.too_fast() == []


def test_play_tells_each_event_even_if_they_follow_each_other_at_once(stopped_page: Page) -> None:
    cluster = with_a_cut_link()
    timed = Timed(stopped_page, cluster.lab())

    timed.root.press(" ")
    timed.wait(12_000)

    told = " ".join(stay.text for stay in timed.stays())
    positions = [told.find(words) for words in ("starts an election", "steps down", "becomes the leader", "commits")]
    assert -1 not in positions, told
    assert positions == sorted(positions)


def test_play_goes_on_after_an_action_from_a_menu(stopped_page: Page) -> None:
    cluster = led()
    timed = Timed(stopped_page, cluster.lab())
    timed.root.press(" ")
    timed.wait(500)

    timed.root.locator(f'[data-server="{cluster.leader}"]').dispatch_event("click")
    timed.root.get_by_role("menuitem", name="Crash").dispatch_event("click")
    timed.wait(PATIENCE_MS)

    assert any("starts an election" in stay.text for stay in timed.stays())


# --- Logs ---


@pytest.mark.parametrize("width", [998, 370])
def test_entries_with_equal_terms_and_other_contents_never_look_alike(lab, width: int) -> None:
    lab.page.set_viewport_size({**NOTEBOOK_ON_A_LAPTOP, "width": width})
    cluster = course.run_of("A higher term wins: stepping down")
    cluster.goto(len(cluster.tape) - 1)
    shown = Shown(lab.page, cluster.lab())
    rows = shown.root.locator(".rl-ledger-row")

    slips = {
        row.get_attribute("data-about"): row.locator('.rl-cell[data-index="2"]').text_content() for row in rows.all()
    }
    letters = rows.locator('.rl-version[title*="entry 2"]').all_text_contents()

    assert "Cleo" in slips["S1"]
    assert "no-op" in slips["S2"]
    assert letters == ["A", "B", "B"]


def test_a_correct_raft_needs_no_letters(laptop: Page) -> None:
    shown = Shown(laptop, with_an_old_leader_back().lab())

    assert shown.root.locator(".rl-version").count() == 0
