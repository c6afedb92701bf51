"""What a reader's own moves lead to in the scenes. `tests/view` and `tests/course` test their parts in detail."""

import re

import pytest

from browser.driver import Locator, expect
from browser.key_steps import follow_key_steps, under_more
from course.kernel import Kernel
from course.pages import PLAIN, page_of
from raft_lab import Cluster, Shop, course, explore, without
from raft_lab.course.scenes import (
    breaking,
    clients,
    compaction,
    design,
    etcd,
    incident,
    kubernetes,
    relatives,
    replication,
)
from raft_lab.kv import Put, create_revision
from raft_lab.view.widget import Widget
from sim.told import S3

pytestmark = pytest.mark.browser


def make_moves(scene: Locator, *labels: str) -> None:
    for label in labels:
        scene.get_by_role("button", name=label).click()
        follow_key_steps(scene)


def guess(scene: Locator, answer: str) -> None:
    scene.get_by_role("radio", name=answer).check()
    make_moves(scene, re.compile("^(Find out|Check)$"))
    expect(scene.locator(".rl-ask-verdict")).to_contain_text(re.compile("^[✓✗]"))


def lab_of(verdict: object) -> Widget:
    """Return the widget with which a notebook shows a verdict."""
    made = []
    Widget.on_widget_constructed(made.append)
    with Kernel() as kernel:
        kernel.shell.display_formatter.ipython_display_formatter.enabled = True
        kernel.shell.display_formatter.format(verdict)
    Widget.on_widget_constructed(None)
    return next(widget for widget in made if isinstance(widget, Widget))


def count_ticks() -> int:
    return sum(len(card.done) for card in course.course_map().cards)


@pytest.mark.parametrize(
    ("scene", "wrong", "stamp"),
    [
        (lambda: replication.two_logs(indexes=False), "Store it in place", "LOGS DIFFER"),
        (compaction.an_old_leader_returns, "They stay", "WRONG TERM"),
    ],
    ids=["conflict", "tail"],
)
def test_the_run_of_a_wrong_answer_ends_with_its_stamp(plain, scene, wrong, stamp):
    lab = plain.show(scene())
    expect(lab).not_to_contain_text("next_index")
    guess(lab, wrong)
    expect(lab).not_to_contain_text(stamp)
    choice = lab.locator(".rl-choice", has_text=wrong)
    if choice.locator(".rl-choice-reason").is_hidden():
        choice.get_by_role("button", name="Why").click()
    make_moves(lab, "See it happen")
    expect(lab).to_contain_text(stamp)


def test_the_leaders_indexes_are_shown_where_they_are_the_subject(plain):
    expect(plain.show(replication.the_leaders_indexes())).to_contain_text("next_index 3")


def drag(history: Locator, customer: str, share: float) -> None:
    """Drag a customer's point to a share of the bar's length. Below 0 or above 1, the mouse leaves the bar."""
    lane = history.locator(f'.pic-lane[data-customer="{customer}"]')
    lane.get_by_role("slider").hover()
    bar = lane.locator(".pic-bar").bounding_box()
    assert bar is not None
    history.page.mouse.down()
    history.page.mouse.move(bar["x"] + share * bar["width"], bar["y"], steps=3)
    history.page.mouse.up()


def test_mondays_history_is_solved_by_dragging(plain):
    history = plain.show(clients.monday())
    verdict = history.locator(".rl-caption")
    expect(verdict).to_contain_text("2 of 4 replies fit")
    history.get_by_role("button", name="I think it is impossible").click()
    expect(verdict).to_contain_text("It is possible")
    drag(history, "Ben", 0.6)
    expect(verdict).to_contain_text("Noor got “sold”, but at this point the server would say “free”")
    noor = history.get_by_role("slider", name="Noor asks about seat 14")
    noor.press("End")
    expect(noor).to_have_attribute("aria-valuetext", "Place 4 of 4. The reply fits.")
    expect(verdict).to_contain_text("✓ Linearizable")


def test_mias_evening_has_no_solution(plain):
    history = plain.show(clients.mias_evening())
    verdict = history.locator(".rl-caption")
    drag(history, "Ben", 1.5)
    drag(history, "Mia", -3)
    expect(verdict).to_contain_text("Cleo got “sold out”")
    history.get_by_role("button", name="I think it is impossible").click()
    expect(verdict).to_contain_text("✗ Not linearizable")
    history.get_by_role("button", name="Ben ✓ → Mia ✗ → Cleo ✓").click()
    expect(history.locator('.pic-card[data-customer="Mia"]')).to_contain_text("2. Mia asks")


def test_only_a_slow_clock_beats_the_lease(plain):
    picture = plain.show(clients.noor_attacks_the_lease())
    verdict = picture.locator(".rl-caption")
    expect(verdict).to_contain_text("Safe: the lease ends before")
    picture.get_by_role("slider", name="set ahead").press("End")
    expect(verdict).to_contain_text("Still safe.")
    picture.get_by_role("slider", name="late").press("End")
    expect(verdict).to_contain_text("S1 gets no lease")
    picture.get_by_role("slider", name="late").press("Home")
    picture.get_by_role("slider", name="runs slow").fill("20")
    expect(verdict).to_contain_text("The lease outlasts the promise")
    picture.get_by_role("slider", name="runs slow").press("End")
    expect(verdict).to_contain_text("A stale read")


def press(office: Locator, customer: str, *labels: str) -> None:
    """Press buttons on the card of a customer's worker."""
    for label in labels:
        office.get_by_role("region", name=f"{customer}'s worker").get_by_role("button", name=label).click()


def sell_after_a_read(store, hall, customer):
    if not store.get("seat14").kvs:
        store.put("seat14", customer)
        hall.print_ticket(14, customer)


def sell_in_a_transaction(store, hall, customer):
    if store.txn(create_revision("seat14") == 0, Put("seat14", customer)).succeeded:
        hall.print_ticket(14, customer)


def sell_with_a_lock(store, hall, customer):
    lease = store.lease(5).keep_alive()
    while not store.txn(create_revision("lock") == 0, Put("lock", customer, lease=lease.id)).succeeded:
        store.wait(1)
    if hall.is_free(14):
        hall.print_ticket(14, customer)
    lease.revoke()


def test_two_workers_sell_a_seat_twice_unless_they_use_a_transaction(plain):
    race = plain.show(etcd.box_office(sell_after_a_read))
    press(race, "Ben", "get seat14")
    press(race, "Cleo", "get seat14", "put seat14", "print")
    press(race, "Ben", "put seat14", "print")
    expect(race).to_contain_text("Two tickets. One seat.")

    safe = plain.show(etcd.box_office(sell_in_a_transaction))
    under_more(safe, "Show the answer").click()
    expect(safe).to_contain_text("These workers never sell the seat twice.")


def test_a_lock_survives_a_crash_but_not_a_pause(plain):
    lock = plain.show(etcd.box_office(sell_with_a_lock, fault="crash"))
    press(lock, "Ben", "grant", "put lock", "Crash")
    press(lock, "Cleo", "grant", "put lock")
    expect(lock).to_contain_text("waits for a change in etcd")
    lock.get_by_role("button", name="Let 5 s pass").click()
    press(lock, "Cleo", "put lock", "free?", "print", "revoke")
    expect(lock).to_contain_text("One ticket, and Cleo has it.")

    pause = plain.show(etcd.the_last_rehearsal())
    press(pause, "Ben", "grant", "put lock", "free?", "get lock", "Freeze")
    pause.get_by_role("button", name="Let 5 s pass").click()
    press(pause, "Cleo", "grant", "put lock", "free?", "get lock", "print")
    press(pause, "Ben", "Wake up", "print")
    expect(pause).to_contain_text("SOLD TWICE")
    expect(pause).to_contain_text("Ben's worker lost the lock while it was frozen")


def test_another_pod_takes_over_after_a_crash_and_back_undoes_the_crash(plain):
    picture = plain.show(kubernetes.three_pods_and_a_printer())
    sentence = picture.locator(".rl-caption [aria-live]")
    expect(sentence).to_contain_text("leads, and works.")
    before = str(sentence.text_content()).split()[0]
    picture.get_by_role("group", name=before, exact=True).get_by_role("button", name="Crash").click()
    expect(sentence).to_contain_text("Nobody works.")
    expect(picture.get_by_role("group", name=before, exact=True)).to_contain_text("✕ down")
    picture.get_by_role("button", name="Next leader").click()
    expect(sentence).to_contain_text("leads, and works.")
    assert not str(sentence.text_content()).startswith(before)
    expect(sentence).to_contain_text("The printer stood still for ")
    expect(picture.get_by_role("button", name="More")).to_have_count(0)

    picture.get_by_role("button", name="Back").click()  # takes back the crash
    expect(picture.get_by_role("group", name=before, exact=True)).to_contain_text("works")


def test_the_printers_picture_follows_the_readers_fence(plain):
    picture = plain.show(kubernetes.your_fence(lambda seen, token: (True, token)))
    expect(picture.locator(".rl-headline")).to_have_text("10 seats are sold twice.")

    picture = plain.show(kubernetes.your_fence(lambda seen, token: (token >= (seen or 0), max(token, seen or 0))))
    expect(picture.locator(".rl-headline")).to_have_text("No seat is sold twice.")
    expect(picture.locator(".rl-caption")).to_contain_text("refuses the tickets of pod-a")
    expect(picture).not_to_contain_text("SOLD TWICE")


def test_a_step_of_a_search_says_what_the_server_forgot(plain):
    patched = Cluster(3, server=without(Shop, "Save before you send: its vote"))
    report = explore(patched, term=1, commands=0, crashes=1, invariants=["Election Safety"], states=20_000)
    search = plain.show(breaking.chart(report))
    expect(search).to_contain_text("Election Safety in 8 steps")
    search.get_by_role("button", name="Step 4:").click()
    expect(search).to_contain_text("S3 forgot its vote for S1")


def test_a_second_change_of_members_sells_a_seat_twice(plain):
    changes = plain.show(design.a_second_change())
    for server in ("S4", "S5"):
        changes.get_by_role("button", name=f"{server},").click()
    expect(changes).to_contain_text("SOLD TWICE")


def test_a_log_names_its_servers_and_tells_a_wrong_line_from_the_clue(plain):
    log = plain.show(incident.checkout_hangs())
    log.get_by_role("button", name="etcd-0 lost leader").click()
    expect(log.locator(".rl-caption")).to_contain_text("This is not the clue.")
    log.get_by_role("button", name="failed to send out heartbeat").click()
    expect(log.locator(".pic-lane", has_text="stalled")).to_be_visible()
    assert "933a" not in log.inner_text()


def test_a_flapping_link_harms_nobody_with_pre_vote(plain):
    switch = plain.show(incident.the_same_link_with_pre_vote())
    make_moves(switch, "Restore the link", "Break the link")
    expect(switch.locator('[data-server="etcd-1"]')).to_contain_text("pre-candidate")
    make_moves(switch, "Restore it again")
    expect(switch.locator('[data-client="Cleo"]')).to_have_attribute("data-state", "served")


def test_a_right_guess_in_the_last_rehearsal_earns_a_tick(plain):
    lab = plain.show(incident.the_last_rehearsal())
    guess(lab, "card payments")
    expect(lab.locator('[data-client="Eva"]')).to_contain_text("sold out")
    assert count_ticks() == 1


def skip_to_the_end(pair: Locator) -> Locator:
    pair.page.locator(".rl-pair > .rl-sheet > .rl-band").get_by_role("button", name="More").click()
    pair.get_by_role("button", name=re.compile(r"^Moment \d")).last.click()
    return pair


def test_paxos_and_raft_end_side_by_side(plain):
    twice = skip_to_the_end(plain.show(relatives.the_same_crash_twice()))
    expect(twice.get_by_text("is told “sold out”", exact=True)).to_have_count(2)

    figure_8 = skip_to_the_end(plain.show(relatives.figure_8_twice()))
    expect(figure_8).to_contain_text("Cleo gets her ticket for seat 14.")
    expect(figure_8).to_contain_text(S3.client_hears(when="seat_owner", seat_owner="Ben").reason)


def test_the_keyboard_marks_pairs_of_quorums(plain):
    grid = plain.show(relatives.mark_the_pairs())
    grid.get_by_role("button", name="3 votes, 3 copies").click()
    for key in ("ArrowUp", "Space", "ArrowLeft", "Enter"):
        plain.page.keyboard.press(key)
    expect(grid.get_by_role("button", name="2 votes, 2 copies", pressed=True)).to_be_focused()
    expect(grid.locator(".pic-result")).to_have_count(0)

    plain.page.keyboard.press("Shift+Tab")
    plain.page.keyboard.press("Enter")
    expect(grid).to_contain_text("You got 7 of 16 right.")
    expect(grid).to_contain_text("An election can miss every copy")
    grid.get_by_role("button", name="2 votes, 3 copies. Paxos: no loss found. Raft: seat lost.").click()
    expect(grid).to_contain_text("two leaders in the same term")


class CountsAllTogether(course.HAS_QUORUM.base):
    def has_quorum(self, servers):
        everyone = self.configuration.voters | self.configuration.old
        return len(everyone & set(servers)) > len(everyone) / 2


def test_the_verdict_on_a_quorum_counts_the_votes_of_each_list(plain):
    lab = plain.show(lab_of(course.HAS_QUORUM.check(CountsAllTogether)))
    expect(lab).to_contain_text("TWO LEADERS")
    expect(lab).to_contain_text("Old list: votes for S4")
    expect(lab.get_by_role("button", name="How did this happen?")).to_be_visible()


def test_the_verdict_on_a_page_marks_the_stage_that_has_failed(plain):
    lab = plain.show(lab_of(course.YOUR_RAFT.check(page_of(PLAIN.replace(" and is_up_to_date", "")))))
    expect(lab.get_by_role("img", name="Stage 1, the voter: failed")).to_be_visible()
