"""The logs: what their slips say, how they fit, and how an entry is overwritten."""

from __future__ import annotations

import random
import re
from typing import Any

import pytest

from browser import moments
from browser.moments import tape_of
from raft_lab import Cluster, Shop
from raft_lab.raft import Log, State
from raft_lab.sim import scenarios
from view import sample_tapes
from view.lab_page import LabPage, Recorded
from view.logs_page import LogsPage
from view.random_runs import CUSTOMERS, random_run, random_runs

pytestmark = pytest.mark.browser

PHONE = 366
BESIDE_THE_CLIENTS = 740
BENS_ENTRY = 4  # in `figure_8_with_orders`


def logs_of(lab: LabPage, cluster: Cluster, width: int = 1076, **look: Any) -> LogsPage:
    return LogsPage(lab.page, tape_of(cluster), width, **look)


def slip(server: str, index: int) -> str:
    return f'[data-about="{server}"] .rl-cell[data-index="{index}"]'


def long_log(count: int) -> dict[str, Any]:
    """Return a tape on which S3 has this many entries, of which the first 40% are committed."""
    toy = sample_tapes.elected()
    leader = toy.frame["servers"]["S3"]
    for index in range(2, count + 1):
        leader["log"][str(index)] = {"term": 1, "text": f"set x {index}", "kind": "command"}
    leader |= {"last_index": count, "commit_index": count * 2 // 5, "last_applied": count * 2 // 5}
    toy.record("propose", "S3", "", "Many entries.")
    return toy.tape()


# What slips say


def test_an_order_names_its_customer_its_term_and_what_its_server_knows(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.figure_8_with_orders())
    assert logs.words(slip("S2", 2)) == ["Mia", "· seat 7", "term 1", "sold"]
    assert logs.words(slip("S2", 4)) == ["Ben", "· seat 20", "term 2", "pending"]
    assert logs.words(slip("S2", 1)) == ["no-op", "term 1", "committed"]


@pytest.mark.parametrize("width", [660, PHONE])
def test_figure_7_is_an_even_grid_that_stands_still_while_the_logs_are_repaired(lab: LabPage, width: int) -> None:
    cluster = scenarios.figure_7_start()
    boxes_of_d = '[data-about="d"] .rl-cell'
    places = "(boxes) => boxes.slice(0, 11).map((box) => [box.offsetLeft, box.offsetWidth])"
    logs_of(lab, cluster, width, large=True)
    at_first = lab.page.eval_on_selector_all(boxes_of_d, places)
    assert "".join(lab.page.locator(boxes_of_d).all_text_contents()).split() == ["111445566677"]
    assert len({box_width for _, box_width in at_first}) == 1

    cluster.run_until(lambda: cluster["d"].log.last_term == 8)
    assert logs_of(lab, cluster, width, large=True).flaws() == []
    assert lab.page.eval_on_selector_all(boxes_of_d, places) == at_first


def test_a_joint_configuration_names_the_old_and_the_new_members(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.moving_house())
    assert logs.words(slip("S1", 3))[:2] == ["old + new", "S1–S3 → S3–S5"]


def test_a_configuration_whose_names_do_not_fit_keeps_those_of_its_voters(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.two_single_changes(Shop), PHONE)
    assert logs.words(slip("S1", 2))[0] == "S1–S4"


def test_an_entry_that_is_not_on_disk_says_so(lab: LabPage) -> None:
    logs = logs_of(lab, moments.slow_disk())
    assert logs.words(slip("S1", 3))[-1] == "not on disk"


def test_a_snapshot_says_what_it_replaces(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.stray_tail_start())
    assert logs.words(".rl-compacted") == ["snapshot of entries 1–3", "term 2", "x = 2"]


def test_a_crash_does_not_turn_a_committed_entry_back_into_a_pending_one(lab: LabPage) -> None:
    toy = sample_tapes.elected()
    toy.frame["servers"]["S3"] |= {"crashed": True, "commit_index": 0, "commit_index_before_crash": 1}
    toy.record("crash", "S3", "", "S3 crashes.")
    assert LogsPage(lab.page, toy.tape()).words(slip("S3", 1))[-1] == "committed"


def test_what_a_recording_does_not_tell_is_not_claimed(lab: LabPage) -> None:
    toy = sample_tapes.elected()
    toy.frame["servers"]["S1"] |= {"unknown": ["role", "votes", "log"], "log": {}, "last_index": 0, "term": 0}
    toy.record("deliver", "S1", "", "The logs have not mentioned S1 yet.")
    lab.show(toy)
    lab.page.get_by_role("tab", name="Logs").click()
    assert lab.text('[data-about="S1"] .rl-ledger-empty').strip() == "log not recorded"
    assert lab.page.locator('[data-about="S1"] .rl-ledger-card text').all_text_contents() == ["S1", "", "role unknown"]
    lab.page.get_by_role("tab", name="All fields").click()
    for field in ("current_term", "voted_for", "role", "log", "commit_index"):
        row = lab.page.locator(".rl-fields tr").filter(has=lab.page.get_by_role("rowheader", name=field, exact=True))
        assert row.locator('[data-about="S1"] .rl-field-text').inner_text() == "not recorded"


def test_what_the_leader_knows_about_a_log_appears_only_on_request(lab: LabPage) -> None:
    cluster = moments.snapshot_install()
    logs_of(lab, cluster)
    assert lab.page.locator(".rl-next, .rl-match").count() == 0
    logs_of(lab, cluster, parts=("progress",))
    marks = lab.page.locator("[data-about=S3] .rl-ledger-progress span")
    assert marks.all_inner_texts() == ["match_index 1 ●", "▲ next_index 2"]


def test_the_card_of_a_shelf_is_a_button_for_its_server(lab: LabPage) -> None:
    logs_of(lab, scenarios.led(3))
    lab.button("Log of S1, leader, term 1, voted for S1").click()
    assert lab.page.evaluate("clicked") == [{"kind": "server", "id": "S1"}]


# Fitting


@pytest.mark.parametrize("width", [1076, PHONE])
def test_figure_7_fits(lab: LabPage, width: int) -> None:
    assert logs_of(lab, scenarios.figure_7_start(), width).flaws() == []


@pytest.mark.sample(1)
@pytest.mark.parametrize("large", [False, True])
@pytest.mark.parametrize("size", [1, 25])
def test_any_number_of_servers_fits_on_a_phone(lab: LabPage, size: int, large: bool) -> None:
    cluster = Cluster(size, seed=1)
    cluster.run(ms=1000)
    assert logs_of(lab, cluster, PHONE, large=large).flaws() == []


@pytest.mark.parametrize("width", [1076, PHONE])
def test_thousands_of_entries_fit_and_the_latest_can_be_read(lab: LabPage, width: int) -> None:
    logs = LogsPage(lab.page, long_log(3000), width)
    assert logs.flaws() == []
    assert logs.words(slip("S3", 3000))[0] == "set x 3000"


def test_five_compact_logs_are_at_most_210_pixels_high(lab: LabPage) -> None:
    logs_of(lab, scenarios.led(5))
    assert lab.page.locator(".rl-ledger").bounding_box()["height"] <= 210


# Reading an entry in full


def test_a_click_on_a_run_leads_to_each_of_its_entries(lab: LabPage) -> None:
    logs = LogsPage(lab.page, long_log(3000))
    lab.page.locator("[data-about=S3] .rl-run").first.click()
    lab.page.get_by_label("Go to index").fill("700")
    lab.page.get_by_label("Go to index").press("Enter")
    lab.button("Next entry").click()
    assert lab.text(".rl-ledger-reader p") == "S3: entry 701, term 1: set x 701 (committed, applied)"
    assert logs.words(slip("S3", 701)) == ["set x 701", "term 1", "committed"]


def test_the_keyboard_reaches_every_entry_and_a_screen_reader_hears_it(lab: LabPage) -> None:
    logs_of(lab, scenarios.figure_8_with_orders(), PHONE)
    for key in ("Tab", "Enter", "Home", "ArrowRight", "ArrowDown"):
        lab.page.keyboard.press(key)
    heard = lab.page.get_by_role("status").text_content()
    assert heard == "S2: entry 2, term 1: buy 7 Mia (committed, applied, sold)"
    lab.page.keyboard.press("Escape")
    assert lab.page.locator(".rl-ledger-reader").is_hidden()


def test_the_rest_of_a_long_entry_comes_from_the_kernel(lab: LabPage) -> None:
    cluster = scenarios.led(3)
    cluster.propose("set x " + "long" * 500)
    lab.show(Recorded(cluster))
    lab.page.locator(slip("S1", 2)).click()
    assert lab.sent("read")[-1] == {"do": "read", "step": lab.step, "server": "S1", "index": 2}
    lab.kernel_says(type="text", step=lab.step, server="S1", index=2, text="set x " + "long" * 500)
    assert "long" * 500 in lab.text(".rl-ledger-reader p")


# Overwriting


def test_cleos_order_is_seen_on_its_way_to_overwrite_bens(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.figure_8_with_orders(), BESIDE_THE_CLIENTS, large=True)
    assert logs.words(".rl-ledger-arrival") == ["S5 sends a copy", "Cleo", "· seat 20", "term 3"]
    assert lab.page.get_attribute(f"{slip('S3', BENS_ENTRY)} [data-face]", "data-mood") == "worried"
    assert lab.page.get_attribute(".rl-ledger-frame", "data-index") == str(BENS_ENTRY)
    assert logs.flaws() == []


def test_old_no_ops_step_back_in_large_logs_so_that_an_old_order_keeps_its_name(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.figure_8_with_orders(), BESIDE_THE_CLIENTS, large=True)
    assert [logs.words(slip("S2", index))[0] for index in (1, 2, 3)] == ["no-op", "Mia", "no-op"]
    assert lab.page.locator('[data-about="S2"] [data-form="slim"]').count() == 2


def test_large_logs_show_figure_7_as_an_even_grid_of_terms(lab: LabPage) -> None:
    logs = logs_of(lab, scenarios.figure_7_start(), BESIDE_THE_CLIENTS, large=True)
    logs.guide(isOpen=True)  # so that no copy takes room
    widths = [cell.bounding_box()["width"] for cell in lab.page.locator('[data-about="d"] .rl-cell').all()]
    assert (len(widths), len(set(widths))) == (12, 1)


def test_a_copy_that_will_be_refused_for_its_term_is_not_drawn(lab: LabPage) -> None:
    cluster = scenarios.figure_8_with_orders()
    cluster.timeout("S3")
    logs_of(lab, cluster, BESIDE_THE_CLIENTS, large=True)
    assert lab.page.locator(".rl-ledger-arrival, [data-threatened]").count() == 0


def test_an_open_question_hides_the_copy_and_chooses_the_frame(lab: LabPage) -> None:
    tape = tape_of(scenarios.figure_8_with_orders())
    logs = LogsPage(lab.page, tape, BESIDE_THE_CLIENTS, large=True)
    logs.guide(isOpen=True)
    assert lab.page.locator(".rl-ledger-arrival, [data-threatened], .rl-ledger-frame").count() == 0
    logs.guide(isOpen=True, focus={"step": tape["cursor"], "index": 2})
    assert lab.page.get_attribute(".rl-ledger-frame", "data-index") == "2"


@pytest.mark.parametrize("large", [False, True])
def test_an_overwritten_slip_stays_torn_until_the_next_step(lab: LabPage, large: bool) -> None:
    cluster = scenarios.figure_8_with_orders()
    cluster.step(2)
    logs = logs_of(lab, cluster, large=large)
    assert logs.words(".rl-torn") == []
    logs.go_to(tape_of(cluster)["cursor"] - 1)
    assert logs.words(".rl-torn") == ["Ben", "seat 20"]


def test_a_slip_tears_between_its_words(lab: LabPage) -> None:
    cluster = scenarios.log_conflict_start()
    cluster.run_until(lambda: cluster["S2"].log.term(2) == 3)
    assert logs_of(lab, cluster, large=True).words(".rl-torn") == ["Command", "2"]


def test_slips_move_at_a_step_forward_but_not_at_a_step_back(lab_in_motion: LabPage) -> None:
    cluster = scenarios.figure_8_with_orders()
    overwriting = cluster.step().id
    cluster.step()
    logs = logs_of(lab_in_motion, cluster)
    moving = "step => (goTo(step), document.getAnimations().map((animation) => animation.animationName))"
    assert lab_in_motion.page.evaluate(moving, overwriting) == []
    logs.go_to(overwriting - 1)
    assert {"rl-slip-slides-in", "rl-slip-is-pushed-out"} <= set(lab_in_motion.page.evaluate(moving, overwriting))


# Random runs


def commit_index_when_last_up(name: str, step: Any) -> int:
    """Return a server's commit index or, if it is down, the one that it had before its crash."""
    worlds = [earlier.world for earlier in step.path() if name in earlier.world.servers]
    return [world.servers[name].commit_index for world in worlds if name not in world.crashed][-1]


def check_shelf(slips: list[dict[str, Any]], state: State, commit_index: int, before: Log) -> None:
    """Check that the slips show each entry of a log once, with its term and with what the server knows."""
    log = state.log
    snapshots = [one["last"] for one in slips if one["kind"] == "rl-compacted"]
    assert snapshots == ([log.first_index - 1] if log.first_index > 1 else [])
    entries = [one for one in slips if one["kind"] != "rl-compacted"]
    shown = [index for one in entries for index in range(one["first"], one["last"] + 1)]
    assert shown == list(range(log.first_index, log.last_index + 1))
    for one in entries:
        first, last = one["first"], one["last"]
        assert one["is_dashed"] == (first > commit_index) == (last > commit_index)
        all_terms = [log.term(index) for index in range(first, last + 1)]
        terms = "–".join(str(term) for term in sorted({min(all_terms), max(all_terms)}) if term)
        assert re.sub("^(terms |term |t)", "", one["chip"]) == terms
        if one["face"]:
            assert one["face"] in str(log.after(first - 1)[0].value)
        if one["state"] == "from a vote":
            assert state.is_leader
            assert dict(before).get(first) is None or before.entry(first).value != log.entry(first).value
        elif one["state"].startswith("was term"):
            assert before.entry(first).value == log.entry(first).value
            assert one["state"] == f"was term {before.term(first)}" != f"was term {log.term(first)}"
        elif one["state"]:
            assert (one["state"] == "not on disk") == (first > state.durable_index)
            assert one["state"] == "not on disk" or (one["state"] == "pending") == one["is_dashed"]


@pytest.mark.nightly
def test_in_random_runs_every_slip_is_true_and_can_be_read(lab: LabPage) -> None:
    looks = [(1076, False), (BESIDE_THE_CLIENTS, True), (PHONE, False), (676, False), (PHONE, True)]
    for number, cluster in enumerate(random_runs(steps=60)):
        width, large = looks[number % len(looks)]
        logs = logs_of(lab, cluster, width, large=large, parts=("progress",) if number % 3 == 0 else ())
        steps = cluster.now.path()[::11]
        for step, (shelves, flaws) in zip(steps, logs.survey([step.id for step in steps]), strict=True):
            for name, slips in shelves.items():
                state = step.world.servers[name]
                before = (step.parent or step).world.servers.get(name, state).log
                check_shelf(slips, state, commit_index_when_last_up(name, step), before)
            entries = [one for slips in shelves.values() for one in slips if one["kind"] != "rl-compacted"]
            places = {(one["first"], one["left"]) for one in entries}
            assert len(places) == len(dict(places)), "an index has one place"
            assert flaws == [], f"run {number}, step {step.id}"


_STALE_STEPS = """steps => steps.filter((step) => {
  const picture = () => (goTo(step), document.querySelector(".rl-ledger").innerHTML);
  return picture() !== picture(); // the second call always paints
})"""


def test_skipping_the_steps_that_change_nothing_leaves_no_stale_picture(lab: LabPage) -> None:
    for cluster in (run_with_conflicts(1), random_run(1, "joint", steps=60)):
        logs_of(lab, cluster, large=True)
        assert lab.page.evaluate(_STALE_STEPS, [step.id for step in cluster.now.path()]) == []


_ARRIVALS = """steps => steps.flatMap((step) => {
  goTo(step);
  const copy = document.querySelector(".rl-ledger-arrival")?.dataset;
  return copy ? [[step, copy.receiver, Number(copy.index)]] : [];
})"""


def run_with_conflicts(seed: int) -> Cluster:
    """Return a run in which one leader after another is cut off, and still takes orders."""
    dice = random.Random(seed)
    cluster = Cluster(5, seed=seed, server=Shop)
    cluster.timeout("S1")
    for _ in range(5):
        cluster.run(ms=dice.randint(60, 160))
        leaders = [name for name in cluster if cluster[name].is_leader]
        if leaders:
            minority = {leaders[0], dice.choice(cluster.servers)}
            cluster.partition(minority)
            for _ in range(dice.randint(1, 3)):
                cluster.order(dice.choice(CUSTOMERS), seat=dice.randint(1, 20), server=leaders[0])
            cluster.run(ms=350)
            cluster.heal()
    return cluster


@pytest.mark.nightly
def test_in_random_runs_a_copy_is_drawn_only_if_it_will_overwrite(lab: LabPage) -> None:
    seen = 0
    for seed in range(6):
        cluster = run_with_conflicts(seed)
        steps = [step.id for step in cluster.now.path()]
        logs = logs_of(lab, cluster, (BESIDE_THE_CLIENTS, PHONE)[seed % 2], large=True)
        for step_id, receiver, index in lab.page.evaluate(_ARRIVALS, steps):
            for shown in steps[steps.index(step_id) :][:2]:  # the step after it may show a torn slip
                logs.go_to(shown)
                assert logs.flaws() == [], f"seed {seed}, step {shown}"
            cluster.goto(step_id)
            old_log = cluster[receiver].log
            cluster.deliver(next_message_to(receiver, cluster))
            assert cluster[receiver].log.term(index) != old_log.term(index)
            seen += 1
    assert seen > 20


def next_message_to(receiver: str, cluster: Cluster) -> Any:
    flights = [flight for flight in cluster.now.schedule.flights if flight.message.dst == receiver]
    unblocked = [flight for flight in flights if not flight.held and not cluster.world.blocked(flight.message)]
    return min(unblocked, key=lambda flight: flight.due_us).message
