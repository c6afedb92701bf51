"""One Raft grows from a student's answers: each task makes something work, and early answers go on working."""

import random
from functools import cache

import pytest
from raft_lab.course.progress.growing import TASKS, grown, grown_up_to, why_unfit, work_up_to

from course import from_empty
from course.answer_cells import filled_in, handed_in, source
from course.student import copy_lessons, new_kernel, solve
from lessons.cells import changed, run_alone, source_of
from raft_lab import KV, Cluster, RaftLabError, Server, Shop, course, fuzz, with_rules, without
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.own_raft.milestones import milestone_of
from raft_lab.course.progress import answers as memory
from raft_lab.course.scenes import election, finale
from raft_lab.view.lab.encoding.badge import badge_of

pytestmark = pytest.mark.slow

PASSED = Verdict(True, "It passed.", points=5)
SEEDS = range(5)


@pytest.fixture(autouse=True)
def no_answers_yet():
    memory.memory.clear()
    yield
    memory.memory.clear()


def exercise(task):
    return GRADED[task].exercise


@cache
def solution(task):
    return handed_in(GRADED[task], GRADED[task].solution)


def solutions(tasks):
    return {exercise(task): solution(task) for task in tasks}


def pass_all(answers):
    for each, answer in answers.items():
        memory.remember(each, answer, PASSED)


def before(task):
    return list(TASKS)[: list(TASKS).index(task)]


def reaches(task, server, seed):
    milestone = milestone_of(task)
    cluster = milestone.begin(server, seed)
    return milestone.play(cluster) is not None and not cluster.violations


def test_the_table_of_methods_has_what_the_tasks_ask_for():
    assert {task: exercise(task).asked for task in TASKS} == TASKS


def test_without_answers_no_message_is_ever_sent():
    cluster = Cluster(3, server=course.my_shop(up_to=course.START_ELECTION))
    cluster.run(2000)
    assert len(cluster.history) > 10
    assert not any(step.transition.sent for step in cluster.history)


@pytest.mark.parametrize("task", TASKS)
def test_each_result_happens_in_no_run_before_its_task_and_in_every_run_after_it(task):
    earlier = grown_up_to(exercise(task), solutions(before(task)))
    later = grown_up_to(exercise(task), solutions([*before(task), task]))
    alone = grown_up_to(exercise(task), solutions([task]))
    whole = grown(solutions(TASKS), Shop)

    assert [reaches(task, earlier, seed) for seed in SEEDS] == [False] * len(SEEDS)
    assert all(reaches(task, server, seed) for server in (later, alone, whole) for seed in SEEDS)


def mixture(number):
    """Return a right answer for each task. The first mixtures use each answer once, and the others are random."""
    choice, answers = random.Random(number).choice, {}
    for task in TASKS:
        fitting = [answer for answer in from_empty.right(task).values() if not why_unfit(exercise(task), answer, "05")]
        answers[task] = fitting[number] if number < len(fitting) else choice(fitting)
    return answers


@pytest.mark.sample(2)
@pytest.mark.parametrize("number", range(24))
def test_a_mixture_of_right_answers_reaches_each_result_passes_opening_night_and_breaks_no_invariant(number):
    answers = mixture(number)
    for task in TASKS:
        so_far = {exercise(name): answers[name] for name in (*before(task), task)}
        assert reaches(task, grown_up_to(exercise(task), so_far), seed=4), task

    pass_all({exercise(task): answer for task, answer in answers.items()})
    night = finale.opening_night()
    assert [handler.trouble for handler in night.handlers if not handler.is_yours] == []
    assert not fuzz(night.shop, seeds=range(20 * number, 20 * number + 20), progress=False).findings


def test_an_answer_that_counts_by_hand_runs_until_lesson_03_and_then_ours_does():
    by_hand = from_empty.right("commit-rule")["the median"]
    pass_all({course.ADVANCE_COMMIT_INDEX: by_hand})

    assert work_up_to(course.INSTALL_SNAPSHOT).answers == {course.ADVANCE_COMMIT_INDEX: by_hand}
    later = work_up_to(course.HAS_QUORUM)
    assert not later.answers
    assert [item.name for item, reason in later.lent.items() if "has_quorum" in reason] == ["commit-rule"]


def test_an_answer_that_reads_the_whole_log_passes_with_a_remark_and_gives_way_in_lesson_03(tmp_path):
    from_the_start = GRADED["commit-rule"].solution.replace("self.commit_index + 1", "1")
    from_the_start = from_the_start.replace("= index", "= max(self.commit_index, index)")
    with new_kernel(copy_lessons(tmp_path, "02")) as kernel:
        shown = str(kernel.run(filled_in(GRADED["commit-rule"], from_the_start), "l2-commit-answer")["outputs"])

        assert "✓" in shown
        assert "snapshot" in shown
        assert work_up_to(course.ADVANCE_COMMIT_INDEX).answers
        assert not work_up_to(course.COMPACT).answers


def test_a_wrong_answer_runs_in_its_own_lab_but_in_no_later_one():
    never_counts = handed_in(GRADED["tally"], "self.reset_election_timer()")
    assert not course.TALLY.check(never_counts)

    assert not reaches("tally", course.my_shop(up_to=course.TALLY), seed=0)
    assert reaches("tally", course.my_shop(up_to=course.HEARTBEATS), seed=0)


def test_a_lab_says_if_some_of_the_code_is_ours():
    pass_all(solutions(["tally"]))
    assert badge_of(Cluster(3, server=course.my_shop(up_to=course.TALLY)).now) == "your code and some of ours"
    pass_all(solutions(before("tally")))
    assert badge_of(Cluster(3, server=course.my_shop(up_to=course.TALLY)).now) == "your code"


def test_a_passed_check_shows_its_result_and_names_the_skipped_tasks(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01")) as kernel:
        solve(kernel, "start-election")
        solve(kernel, "request-vote")
    with new_kernel(tmp_path) as kernel:  # on the next day
        shown = str(solve(kernel, "tally")["outputs"])

    assert milestone_of("tally").after in shown
    assert [task for task in before("tally") if GRADED[task].title in shown] == ["higher-term"]


@pytest.mark.parametrize("task", TASKS)
def test_an_untouched_draft_shows_what_is_missing_and_is_no_attempt(tmp_path, task):
    with new_kernel(copy_lessons(tmp_path, GRADED[task].lesson[:2])) as kernel:
        shown = str(kernel.run(source(GRADED[task]), GRADED[task].cell)["outputs"])
        assert not memory.memory.wrong_answers
    assert "✗" not in shown
    assert milestone_of(task).before.partition("'")[0] in shown


def test_noors_attack_uses_the_students_own_comparison_of_logs():
    pass_all(solutions(["request-vote"]))
    course.LOG_IS_UP_TO_DATE.check(handed_in(GRADED["up-to-date"], "return True"))
    assert election.noors_last_try().cluster["S5"].is_leader

    pass_all(solutions(["up-to-date"]))
    assert election.noors_last_try().cluster["S2"].is_leader


def test_pre_vote_and_check_quorum_work_around_the_students_handlers():
    server = with_rules(grown(solutions(TASKS), Shop), "pre-vote", "check-quorum")
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    cluster.partition({"S1"})
    cluster.run(2000)

    assert (cluster["S1"].is_leader, cluster["S1"].current_term) == (False, 1)
    assert cluster.leader in ("S2", "S3")
    assert not {"on_election_timeout", "observe_term", "on_append_entries_reply"} & vars(server).keys()


def test_a_rule_that_only_our_answer_knows_is_really_switched():
    cluster = Cluster(3, server=without(grown(solutions(TASKS), Shop), "one vote per term"))
    for candidate in ("S1", "S3"):
        cluster.timeout(candidate)
    for candidate in ("S1", "S3"):
        cluster.deliver(candidate, "S2")
    assert [m.vote_granted for m in cluster.messages if m.src == "S2"] == [True, True]


def test_etcd_runs_on_the_students_raft_and_survives_a_crash():
    pass_all(solutions(TASKS))
    cluster = Cluster(3, server=course.my_etcd(), rules=["pre-vote", "check-quorum", "commit notice"])
    store = KV(cluster)
    store.put("seat14", "Ben")
    cluster.crash(cluster.leader)

    assert store.get("seat14").kvs[0].value == b"Ben"
    assert badge_of(cluster.now) == "your code"


@pytest.mark.parametrize("cell", ["l14-colour-story", "l14-pods-story"])
def test_the_demos_of_lesson_14_end_on_the_students_raft_as_on_ours(cell):
    pass_all(solutions(TASKS))
    on_a_page = "as_server(course.my_answer(course.YOUR_RAFT), KVServer)"
    own = run_alone(changed(source_of(cell), on_a_page, "course.my_etcd()"))
    ours = changed(source_of(cell), "course.my_answer(course.YOUR_RAFT)", "one_page.Raft")
    assert own.ending == run_alone(f"from raft_lab import one_page\n{ours}").ending


@pytest.mark.parametrize("last", [course.BACK_UP, course.MAY_WRITE, "tally", Server])
def test_up_to_takes_only_a_task_from_which_the_raft_grows(last):
    with pytest.raises(RaftLabError, match="such as TALLY"):
        course.my_shop(up_to=last)
