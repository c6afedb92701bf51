"""A student's `change` decides what their etcd stores, and each task of lesson 06 makes something work."""

from functools import cache

import pytest

from course.answer_cells import handed_in
from course.own_rafts import TASKS
from raft_lab import KV, Cluster, RaftLabError, course
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.etcd.milestones import MILESTONES
from raft_lab.course.own_raft.milestones import on_the_stack
from raft_lab.course.own_raft.stack import stack_up_to
from raft_lab.course.own_raft.store import store_with
from raft_lab.course.progress.answers import memory, remember
from raft_lab.kv import DeleteRange, KVServer, Put, mod_revision

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def no_answers_yet():
    memory.clear()
    yield
    memory.clear()


@cache
def solution(task):
    return handed_in(GRADED[task], GRADED[task].solution)


def pass_task(task, answer=None):
    remember(GRADED[task].exercise, answer or solution(task), Verdict(True, "It passed.", points=5))


def solution_with(old, new):
    return handed_in(GRADED["revisions"], GRADED["revisions"].solution.replace(old, new))


def a_busy_day(server):
    """Return all responses and events of a day with leases, transactions, a compaction and a crash."""
    store = KV(Cluster(3, server=server))
    watch = store.watch("seat", prefix=True)
    short, other, revoked = store.lease(2), store.lease(2), store.lease(60)
    responses = [store.put(f"seat{n}", "Ben", lease=lease) for n, lease in enumerate([short, short, other, revoked])]
    responses += [store.put("seat1", "Mia"), store.delete("seat9")]
    responses.append(store.txn(mod_revision("seat1") == 6, [Put("seat8", "Mia"), DeleteRange("seat1")]))
    revoked.revoke()
    store.wait(3)
    responses += [store.compact(5), store.get("seat", prefix=True, revision=5)]
    store.cluster.crash(store.cluster.leader)
    responses += [store.put("seat0", "Dan"), store.get("seat", prefix=True), store.delete("seat", prefix=True)]
    store.wait(2)
    assert not store.cluster.violations
    return responses, list(watch.events), store.cluster[store.cluster.leader].machine.data.leases


def test_a_right_change_gives_the_same_responses_and_events_as_our_store():
    responses, events, leases = a_busy_day(store_with(solution("revisions")))

    assert (responses, events, leases) == a_busy_day(KVServer)
    assert [event.type for event in events].count("DELETE") == 6


def test_my_etcd_stores_what_the_passed_function_returns():
    ours = KV(Cluster(3, server=course.my_etcd()))
    pass_task("revisions", solution_with("op.value", "op.value.upper()"))
    own = KV(Cluster(3, server=course.my_etcd()))
    for store in (ours, own):
        store.put("seat14", "Ben")

    assert [store.get("seat14").kvs[0].value for store in (ours, own)] == [b"Ben", b"BEN"]


def test_a_function_that_keeps_the_revision_loses_the_write():
    store = KV(Cluster(3, server=store_with(lambda keys, revision, ops: (keys, revision))))

    assert store.put("seat14", "Ben").revision == 1
    assert not store.get("seat14").kvs


def test_a_function_that_skips_a_revision_is_told_so():
    store = KV(Cluster(3, server=store_with(lambda keys, revision, ops: (keys, revision + 2))))

    with pytest.raises(RaftLabError, match="this revision or the next"):
        store.put("seat14", "Ben")


@pytest.mark.parametrize("raft", [(), TASKS], ids=["our Raft", "own Raft"])
@pytest.mark.parametrize("task", MILESTONES)
def test_a_milestone_is_reached_in_no_run_before_its_task_and_in_every_run_after_it(task, raft):
    def reached():
        return [MILESTONES[task].play(stack_up_to(GRADED[task].exercise), seed)[1] for seed in range(5)]

    for earlier in (*raft, *list(MILESTONES)[: list(MILESTONES).index(task)]):
        pass_task(earlier)
    assert reached() == [False] * 5
    pass_task(task)
    assert reached() == [True] * 5


def test_a_right_counter_loses_a_visit_on_a_store_with_wrong_revisions():
    pass_task("revisions", solution_with("created, next_revision,", "created, 2,"))
    pass_task("increment")

    assert not MILESTONES["increment"].play(stack_up_to(course.INCREMENT), 0)[1]


@pytest.mark.parametrize("task", MILESTONES)
def test_an_empty_draft_gets_a_reminder_and_a_right_answer_its_milestone(task):
    exercise, milestone = GRADED[task].exercise, MILESTONES[task]
    draft = handed_in(GRADED[task], "pass")
    reminder = on_the_stack(exercise.check(draft), exercise, draft)
    assert reminder.is_reminder
    assert milestone.before in str(reminder)
    assert milestone.before in course.my_lab(up_to=exercise).summary

    praise = on_the_stack(exercise.check(solution(task)), exercise, solution(task))
    assert milestone.after in str(praise)
    assert praise._shown.has_a_run
    assert course.my_lab(up_to=exercise).summary == milestone.after
    assert ("revisions" in str(praise).partition("borrows our code")[2]) == (task == "increment")
