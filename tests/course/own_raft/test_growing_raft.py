"""One Raft grows from a student's answers: each task makes something work, and early answers go on working."""

import pytest

from course import from_empty
from course.answer_cells import filled_in, handed_in, source
from course.own_rafts import TASKS, file_with, mixture, pass_all, shop_with, solutions
from course.student import copy_lessons, new_kernel, solve
from lessons.cells import changed, run_alone, source_of
from raft_lab import KV, Cluster, RaftLabError, Server, course, fuzz, with_rules
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft.milestones import milestone_of
from raft_lab.course.own_raft.sections import BY_TASK, SECTIONS
from raft_lab.course.own_raft.servers import ending_at
from raft_lab.course.progress.answers import memory
from raft_lab.course.scenes import election, finale
from raft_lab.view.lab.encoding.badge import badge_of

pytestmark = pytest.mark.slow

SEEDS = range(5)
OPTIONAL_RULES = [["pre-vote", "check-quorum"], ["slow disk", "batching"], ["commit notice", "leader stickiness"]]


def before(task):
    return TASKS[: TASKS.index(task)]


def up_to(task, answers):
    return ending_at(BY_TASK[task], file_with(answers), None)


def reaches(task, server, seed):
    milestone = milestone_of(task)
    cluster = milestone.begin(server, seed)
    return milestone.play(cluster) is not None and not cluster.violations


def test_each_section_has_what_its_task_asks_for():
    for section in SECTIONS:
        task = GRADED[section.task]
        assert (section.exercise, section.lesson) == (task.called, task.lesson[:2])
        asked = task.exercise.asked if section.is_in_class else (task.defines,)
        assert section.names == asked[: len(section.names)]
        assert section.is_extra or section.names == asked


def test_without_answers_no_message_is_ever_sent():
    cluster = Cluster(3, server=course.my_shop(up_to=course.START_ELECTION))
    cluster.run(2000)
    assert len(cluster.history) > 10
    assert not any(step.transition.sent for step in cluster.history)


@pytest.mark.sample(3)
@pytest.mark.parametrize("task", TASKS)
def test_each_result_happens_in_no_run_before_its_task_and_in_every_run_after_it(task):
    earlier = up_to(task, solutions(before(task)))
    later = up_to(task, solutions([*before(task), task]))
    alone = up_to(task, solutions([task]))
    whole = shop_with(solutions())

    assert [reaches(task, earlier, seed) for seed in SEEDS] == [False] * len(SEEDS)
    assert all(reaches(task, server, seed) for server in (later, alone, whole) for seed in SEEDS)


@pytest.mark.sample(1)
@pytest.mark.parametrize("number", range(24))
def test_a_mixture_of_right_answers_reaches_each_result_passes_opening_night_and_breaks_no_invariant(number):
    answers = mixture(number)
    for task in TASKS:
        so_far = {name: answers[name] for name in (*before(task), task)}
        assert reaches(task, up_to(task, so_far), seed=4), task

    pass_all(answers)
    night = finale.opening_night()
    assert [handler.trouble for handler in night.handlers if handler.trouble or not handler.is_yours] == []
    assert not fuzz(night.shop, seeds=range(20 * number, 20 * number + 20), progress=False).findings


def test_an_answer_that_counts_by_hand_stays_in_the_file_and_is_told_what_lesson_04_needs(tmp_path):
    by_hand = from_empty.written("commit-rule", "right")["the median"]["code"]
    with new_kernel(copy_lessons(tmp_path, "02")) as kernel:
        kernel.run(filled_in(GRADED["commit-rule"], by_hand), "l2-commit-answer")

        assert "✓" in kernel.text
        assert "self.has_quorum(" in kernel.text
        assert "advance_commit_index" in course.my_shop().written
        assert "advance_commit_index" in course.my_shop(up_to=course.LEAVE_JOINT).written


def test_an_answer_that_reads_the_whole_log_fails_visibly_in_lesson_03_until_ours_is_borrowed(tmp_path):
    from_the_start = GRADED["commit-rule"].solution.replace("self.commit_index + 1", "1")
    from_the_start = from_the_start.replace("= index", "= max(self.commit_index, index)")
    with new_kernel(copy_lessons(tmp_path, "02", "03")) as kernel:
        kernel.run(filled_in(GRADED["commit-rule"], from_the_start), "l2-commit-answer")
        assert "✓" in kernel.text
        assert "snapshot" in kernel.text

        night = repr(finale.opening_night())
        assert "The night goes wrong with your advance_commit_index" in night
        assert "course.borrow(course.ADVANCE_COMMIT_INDEX)" in night

        course.borrow(course.ADVANCE_COMMIT_INDEX)
        assert "goes wrong" not in repr(finale.opening_night())
    assert "= Handlers.advance_commit_index" in (tmp_path / "my_raft/my_raft.py").read_text(encoding="utf-8")
    assert "range(1, " in (tmp_path / "my_raft/earlier/my_raft_1.py").read_text(encoding="utf-8")


def test_a_wrong_answer_runs_in_its_own_lab_but_in_no_later_one():
    never_counts = handed_in(GRADED["tally"], "self.reset_election_timer()")
    assert not course.TALLY.check(never_counts)

    assert not reaches("tally", course.my_shop(up_to=course.TALLY), seed=0)
    assert reaches("tally", course.my_shop(up_to=course.HEARTBEATS), seed=0)


def test_a_lab_names_the_methods_that_are_ours():
    pass_all(solutions(["start-election", "higher-term", "tally"]))
    assert "on_request_vote" in str(Cluster(3, server=course.my_shop(up_to=course.TALLY)).modified)
    pass_all(solutions(["request-vote"]))
    assert badge_of(Cluster(3, server=course.my_shop(up_to=course.TALLY)).now) == "your code"


def test_a_passed_check_shows_its_result_and_names_the_skipped_tasks(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01")) as kernel:
        solve(kernel, "start-election")
        solve(kernel, "request-vote")
    with new_kernel(tmp_path) as kernel:  # on the next day
        shown = str(solve(kernel, "tally")["outputs"])

    assert milestone_of("tally").after in shown
    assert [task for task in before("tally") if BY_TASK[task].title in shown] == ["higher-term"]


@pytest.mark.sample(4)
@pytest.mark.parametrize("task", TASKS)
def test_an_untouched_draft_shows_what_is_missing_and_is_no_attempt(tmp_path, task):
    with new_kernel(copy_lessons(tmp_path, GRADED[task].lesson[:2])) as kernel:
        shown = str(kernel.run(source(GRADED[task]), GRADED[task].cell)["outputs"])
        assert not memory.wrong_answers
    assert "✗" not in shown
    assert milestone_of(task).before.partition("'")[0] in shown


def test_noors_attack_uses_the_students_own_comparison_of_logs():
    pass_all(solutions(["request-vote"]))
    course.LOG_IS_UP_TO_DATE.check(handed_in(GRADED["up-to-date"], "return True"))
    assert election.noors_last_try().cluster["S5"].is_leader

    pass_all(solutions(["up-to-date"]))
    assert election.noors_last_try().cluster["S2"].is_leader


def test_pre_vote_and_check_quorum_work_around_the_students_handlers():
    server = with_rules(shop_with(solutions()), "pre-vote", "check-quorum")
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    cluster.partition({"S1"})
    cluster.run(2000)

    assert (cluster["S1"].is_leader, cluster["S1"].current_term) == (False, 1)
    assert cluster.leader in ("S2", "S3")
    assert not {"on_election_timeout", "observe_term", "on_append_entries_reply"} & vars(server).keys()


@pytest.mark.sample(1)
@pytest.mark.parametrize("number", range(8))
@pytest.mark.parametrize("rules", OPTIONAL_RULES, ids=", ".join)
def test_right_answers_sell_tickets_through_a_crash_under_optional_rules(number, rules):
    cluster = Cluster(3, server=shop_with(mixture(number)), rules=rules, seed=number)
    for customer, seat in (("Ben", 14), ("Cleo", 15)):
        cluster.run(1500)
        cluster.order(customer, seat)
        cluster.run(500)
        assert cluster.world.customers.tickets(customer)
        leader = cluster.leader
        cluster.crash(leader)
        cluster.restart(leader)
    assert cluster.violations == []


def test_etcd_runs_on_the_students_raft_and_survives_a_crash():
    pass_all(solutions())
    cluster = Cluster(3, server=course.my_etcd(), rules=["pre-vote", "check-quorum", "commit notice"])
    store = KV(cluster)
    store.put("seat14", "Ben")
    cluster.crash(cluster.leader)

    assert store.get("seat14").kvs[0].value == b"Ben"
    assert badge_of(cluster.now) == "your code, with our change"


@pytest.mark.parametrize("cell", ["l14-colour-story", "l14-pods-story"])
def test_the_demos_of_lesson_14_end_on_the_students_raft_as_on_ours(cell):
    pass_all(solutions())
    on_a_page = "as_server(course.my_answer(course.YOUR_RAFT), KVServer)"
    own = run_alone(changed(source_of(cell), on_a_page, "course.my_etcd()"))
    ours = changed(source_of(cell), "course.my_answer(course.YOUR_RAFT)", "one_page.Raft")
    assert own.ending == run_alone(f"from raft_lab import one_page\n{ours}").ending


@pytest.mark.parametrize("last", [course.BACK_UP, course.MAY_WRITE, "tally", Server])
def test_up_to_takes_only_a_task_from_which_the_raft_grows(last):
    with pytest.raises(RaftLabError, match="such as TALLY"):
        course.my_shop(up_to=last)
