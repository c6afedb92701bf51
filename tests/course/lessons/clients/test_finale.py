"""A student's answers work together in one shop, and the finale says only what its run shows."""

import pytest

from course import careful
from course.answer_cells import handed_in
from course.right import RIGHT
from course.student import copy_lessons, new_kernel, solve
from raft_lab import Cluster, RaftLabError, RequestVoteReply, Shop
from raft_lab.course import COMPACT, LOG_IS_UP_TO_DATE, MAY_WRITE, REQUEST_VOTE, TALLY, Verdict, my_shop
from raft_lab.course.declarations.graded import GRADED, called
from raft_lab.course.lessons.clients.pictures.opening_night import ACTS
from raft_lab.course.progress import outline, remember
from raft_lab.course.scenes import finale

pytestmark = pytest.mark.slow

PASSED = Verdict(True, "It passed.", points=5)
HANDLERS = outline.handlers()


class AsksMyComparison(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        is_free = m.term == self.current_term and self.voted_for in (None, m.src)
        granted = is_free and self.log_is_up_to_date(m.last_log_index, m.last_log_term)
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))


def solution(name):
    return handed_in(GRADED[name], GRADED[name].solution)


def solve_all():
    for exercise, item in HANDLERS.items():
        remember(exercise, solution(item.name), PASSED)


def extends_ours(name, code):
    return name == "tally" and "super().on_election_timeout()" in code


def ways_to_write(name):
    others = [handed_in(GRADED[name], code) for code in RIGHT.get(name, {}).values() if not extends_ours(name, code)]
    return [*others, *careful.CAREFUL[called(name)]]


def played(night):
    """Make all moves in the finale's own lab, and return what it says at the end."""
    for number in range(len(ACTS)):
        night.lab._session.receive({"do": "move", "number": number})
    tickets = {ticket.customer: ticket.seat for ticket in night.cluster.world.customers.tickets()}
    assert tickets == {"Dan": "13", "Cleo": "14", "Mia": "15", "Ben": "16"}
    assert night.cluster.violations == []
    return night.lab.options["tour"]["ending"]


# --- The finale ---
def test_without_answers_it_runs_and_gives_no_credit():
    night = finale.opening_night()
    assert night.shop is Shop
    assert "4 tickets, and no seat sold twice.* The handlers that did it were ours." in played(night)
    assert "on_compact: ours, until you solve “Take a snapshot” in lesson 03" in repr(night)
    assert "Your" not in str(night.lab.options["tour"]["moves"])


def test_each_wrong_choice_leads_to_what_its_text_says():
    cluster = Cluster(3, server=Shop)
    after = {}
    for act in ACTS:
        for detour in act.detours:
            fork = cluster.now
            detour.run(cluster)
            after[detour.label] = cluster.world
            cluster.goto(fork)
        act.run(cluster)
    assert not after["To S1"].customers.tickets()
    assert str(after["No, reboot S1"].servers["S1"].log.entry(2).value) == "buy 14 Ben"
    assert after["Let S1 try"].servers["S3"].voted_for is None
    assert after["As number 2"].servers["S3"].machine.data == {"seat14": "Cleo", "seat15": "Mia", "seat16": "Mia"}
    assert not after["Shut S1 down"].customers.tickets("Dan")


def test_every_handler_runs_in_the_act_that_gives_it_credit():
    solve_all()
    remember(REQUEST_VOTE, AsksMyComparison, PASSED)
    night = finale.opening_night()
    credited = {name: number for number, act in enumerate(ACTS) for name in act.handlers}
    assert [handler.name for handler in night.handlers if credited[handler.name] not in handler.acts] == []
    assert "All 18 of your handlers ran." in played(night)


def test_the_handlers_run_in_the_lab_itself_and_call_each_other(capsys):
    compares = f"print('compared on', self.id)\n{GRADED['up-to-date'].solution}"
    remember(LOG_IS_UP_TO_DATE, handed_in(GRADED["up-to-date"], compares), PASSED)
    remember(REQUEST_VOTE, AsksMyComparison, PASSED)
    night = finale.opening_night()
    night.cluster.timeout("S1")
    night.cluster.deliver("S1", "S2")
    assert capsys.readouterr().out == "compared on S2\n"


def test_a_handler_that_is_never_called_gets_no_credit():
    remember(LOG_IS_UP_TO_DATE, solution("up-to-date"), PASSED)
    remember(REQUEST_VOTE, handed_in(GRADED["request-vote"], RIGHT["request-vote"]["early returns"]), PASSED)
    night = finale.opening_night()
    assert "Of your 2 handlers, 1 ran." in played(night)
    assert "Your log_is_up_to_date is in the shop, but nothing calls it" in repr(night)


@pytest.mark.sample(1)
@pytest.mark.parametrize("turn", range(7))
def test_right_answers_that_are_written_differently_work_together(turn):
    for exercise, item in HANDLERS.items():
        ways = ways_to_write(item.name)
        remember(exercise, ways[turn % len(ways)], PASSED)
    night = finale.opening_night()
    assert [handler.trouble for handler in night.handlers if not handler.is_yours] == []
    may_be_bypassed = {"log_is_up_to_date", "refuse_entries"}  # only other handlers of the student call them
    assert {handler.name for handler in night.handlers if not handler.acts} <= may_be_bypassed
    played(night)


def test_an_answer_that_also_replaces_another_tasks_handler_is_left_out_with_the_reason():
    code = next(code for code in RIGHT["tally"].values() if extends_ours("tally", code))
    remember(TALLY, handed_in(GRADED["tally"], code), PASSED)
    shown = repr(finale.opening_night())
    assert "Your on_request_vote_reply is left out" in shown
    assert "also replaces `on_election_timeout`" in shown


def test_the_rehearsals_print_nothing(capsys):
    remember(TALLY, careful.TallyWithHabits, PASSED)
    finale.opening_night()
    assert capsys.readouterr().out == ""


def test_a_draft_stays_out_of_the_finale():
    remember(TALLY, solution("tally"), Verdict(False, "Not yet."))
    assert finale.opening_night().shop is Shop


def test_an_answer_that_fails_in_this_run_ends_it_and_ours_is_offered():
    solve_all()
    remember(COMPACT, handed_in(GRADED["compact"], "return 1 / 0"), PASSED)
    night = finale.opening_night()
    assert "All 18 handlers are yours" in repr(night)
    assert "ZeroDivisionError" in repr(night)
    assert "The night goes wrong with your on_compact." in repr(night)
    assert "course.borrow(course.COMPACT)" in repr(night)


def test_it_runs_the_answers_of_earlier_days(tmp_path):
    for name in ("up-to-date", "compact"):
        with new_kernel(copy_lessons(tmp_path)) as kernel:
            solve(kernel, name)
    with new_kernel(tmp_path):
        assert "Both of your handlers ran." in played(finale.opening_night())


# --- A shop with one answer ---
def test_my_shop_runs_the_draft():
    class Refuses(LOG_IS_UP_TO_DATE.base):
        def log_is_up_to_date(self, last_log_index, last_log_term):
            return False

    remember(LOG_IS_UP_TO_DATE, Refuses, Verdict(False, "Not yet."))
    cluster = Cluster(3, server=my_shop(LOG_IS_UP_TO_DATE))
    cluster.run(1000)
    assert cluster.leader is None


@pytest.mark.parametrize("exercises", [(MAY_WRITE,), ("TALLY",)])
def test_my_shop_takes_only_exercises_about_servers(exercises):
    with pytest.raises(RaftLabError, match="REQUEST_VOTE"):
        my_shop(*exercises)
