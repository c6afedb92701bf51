"""The checks of functions catch answers that are right only for small, round cases, and accept unusual right ones."""

import re
from itertools import count, permutations

import pytest

from course import answer_cells
from raft_lab.course import AGREE, CHOOSE, INCREMENT, MAY_TAKE_OVER, MAY_WRITE, FunctionExercise
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.breaking.checks.legal_worlds import legal_worlds
from raft_lab.course.lessons.etcd.checks.revisions import _questions
from raft_lab.kv import DeleteRange, Pause, Put, Range, Txn, mod_revision
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.store.transactions import check

SEEDS = (0, 20260901)

SERVERS = "world.servers.values()"
DIFFER = "one.log.entry(index) != other.log.entry(index)"
SLIPS = [  # a task, a part of its solution, and what replaces that part
    ("revisions", "del keys[op.key]", "keys = {k: kv for k, kv in keys.items() if not k.startswith(op.key)}"),
    ("revisions", "in ops:", "in ops[:20]:"),
    ("revisions", "isinstance(op, Put)", "getattr(op, 'value', None)"),
    ("revisions", "version + 1", "version % 256 + 1"),
    ("revisions", "KeyValue(op.key", "KeyValue(ops[0].key"),
    ("increment", "str(count + 1)", "str(found.kvs[0].version + 1 if found.kvs else 1)"),
    ("increment", "str(count + 1)", "str(count + 1)[-3:]"),
    ("increment", "Put(key", "Put('visits'"),
    ("increment", "found.kvs[0].mod_revision", "found.revision"),
    ("may-write", "token < seen", "token <= seen and token is not seen"),
    ("may-write", "token < seen", "not 0 <= token - seen < 10_000"),
    ("may-write", "token < seen", "float(token) < float(seen)"),
    ("may-take-over", "now - observed_at", "(now - observed_at) % 86_400_000_000"),
    ("may-take-over", "now - observed_at", "now - (observed_at or now)"),
    ("may-take-over", "record.lease_duration_seconds", "min(record.lease_duration_seconds, 3600)"),
    ("may-take-over", '== ""', '== "" or record.leader_transitions == 0'),
    ("invariant", "range(1,", "range(2,"),
    ("invariant", SERVERS, f"list({SERVERS})[:8]"),
    ("invariant", SERVERS, f"[s for s in {SERVERS} if s.id not in world.paused]"),
    ("invariant", SERVERS, f"[s for s in {SERVERS} if world.role(s.id) != 'candidate']"),
    ("invariant", DIFFER, f"{DIFFER} and index <= 100"),
    ("invariant", DIFFER, f"{DIFFER} and index > one.commit_index - 100"),
    ("invariant", DIFFER, f"{DIFFER} and (one.is_leader or other.is_leader)"),
    ("invariant", DIFFER, f"{DIFFER} and one.machine != other.machine"),
    ("invariant", DIFFER, "one.log.entry(index) not in other.log.after(0)"),
    ("choose", "max(entries", "max(entries[:8]"),
    ("choose", "entry.term", "entry.term % 256"),
    ("choose", "entry.term", "f'{entry.term:03}'"),
    ("choose", "entry.term", "(entries.count(entry) > 4, entry.term)"),
]


def verdict_after(name, part="", replacement="", seed=0):
    task = GRADED[name]
    assert part in task.solution
    return task.exercise.check(answer_cells.handed_in(task, task.solution.replace(part, replacement)), seed=seed)


@pytest.mark.sample(20)
@pytest.mark.slow
@pytest.mark.parametrize(("name", "part", "replacement"), SLIPS)
@pytest.mark.parametrize("seed", SEEDS)
def test_a_nearly_right_answer_gets_no_tick(name, part, replacement, seed):
    verdict = verdict_after(name, part, replacement, seed)
    assert not verdict.passed
    assert "Error" not in verdict.summary


@pytest.mark.slow
@pytest.mark.parametrize("name", dict.fromkeys(name for name, _, _ in SLIPS))
def test_a_tick_says_what_was_tried(name):
    assert re.fullmatch(r"Tried [\d,]+ .{10,60}\. That is evidence, not proof\.", verdict_after(name).looked)


def test_the_tick_of_an_instructors_task_counts_its_cases():
    exercise = FunctionExercise("f", lambda _: iter([lambda _: ""] * 3), "Right.")
    assert exercise.check(lambda: None).looked == "Tried 3 cases. That is evidence, not proof."


def test_an_error_shows_the_arguments_as_they_were_before_the_call():
    assert "Ben" in CHOOSE.check(lambda entries: [entries.pop(), entries.pop()]).summary


def test_etcd_accepts_every_transaction():
    for question, _ in _questions(0):
        check(Txn(success=question.transaction))


@pytest.mark.slow
def test_a_mistake_is_shown_without_the_keys_that_it_does_not_need():
    assert verdict_after(*SLIPS[0]).summary.count("create_revision") == 2


def test_a_mistake_is_shown_without_the_writes_that_it_does_not_need():
    def as_text(seen, token):
        return str(token) >= (seen or ""), max(str(token), seen or "")

    assert re.match(r"Writes arrive with the tokens \d+, \d+\. ", MAY_WRITE.check(as_text).summary)


def test_a_wait_is_shown_to_the_microsecond():
    def early(record, observed_at, now):
        return not record.holder_identity or now - observed_at + 1 >= record.lease_duration_seconds * 1_000_000

    scene = "pod-a holds the lease for 15 s. You saw the record change 14.999999 s ago. You must wait"
    assert MAY_TAKE_OVER.check(early).summary.startswith(scene)


def attempt(key):
    found = yield Range(key)
    number, revision = (int(found.kvs[0].value), found.kvs[0].mod_revision) if found.kvs else (0, 0)
    return (yield Txn([mod_revision(key) == revision], [Put(key, str(number + 1))])).succeeded


@pytest.mark.parametrize("tries", [10, 100])
def test_a_counter_that_gives_up_loses_exactly_that_many_races(tries):
    def increment(key):
        for _ in range(tries):
            if (yield from attempt(key)):
                return

    assert f"while another counted {tries} times" in INCREMENT.check(increment).summary


def by_recursion(key):
    if not (yield from attempt(key)):
        yield from by_recursion(key)


def with_doubling_pauses(key):
    for defeats in count():
        if (yield from attempt(key)):
            return
        assert defeats < 50, "the grader could not read such a long pause"
        yield Pause(1_000 * 2**defeats)


def under_a_lock(key):
    while not (taken := (yield Txn([mod_revision("lock") == 0], [Put("lock", "")]))).succeeded:
        watch = yield WatchCreate("lock", start_revision=taken.revision + 1)
        yield watch
    found = yield Range(key)
    yield Put(key, str(int(found.kvs[0].value) + 1 if found.kvs else 1))
    yield DeleteRange("lock")


@pytest.mark.slow
@pytest.mark.parametrize("increment", [by_recursion, with_doubling_pauses, under_a_lock])
def test_an_unusual_counter_passes(increment):
    verdict = INCREMENT.check(increment)
    assert verdict.passed, verdict


@pytest.mark.slow
def test_an_invariant_earns_a_share_for_each_broken_run_but_never_all_if_it_misses_a_conflict():
    assert AGREE.check(lambda world: True).points == 0
    assert verdict_after("invariant", ".entry(", ".term(").points == 2
    from_index_2 = verdict_after("invariant", "range(1,", "range(2,")
    assert from_index_2.points == 2.5
    assert from_index_2.looked.startswith("At index 1, ")


@pytest.mark.slow
def test_a_false_alarm_in_a_large_cluster_is_shown_in_a_run():
    def agree(world):
        return sum(server.commit_index > 0 for server in world.servers.values()) < 2 or len(world.servers) < 9

    cluster = AGREE.check(agree).counterexample.cluster()
    assert not agree(cluster.world)
    assert not cluster.violations


def suspicious_facts(one, other):
    shared = min(one.commit_index, other.log.last_index)
    facts = {
        "two leaders": one.is_leader and other.is_leader,
        "a follower has committed more than a leader": other.is_leader and one.commit_index > other.commit_index,
        "the leader of its term has committed less": other.is_leader
        and one.commit_index > other.commit_index
        and one.current_term == other.current_term,
        "a committed entry is missing": one.commit_index > other.log.last_index,
        "a committed entry conflicts": not one.log.same_prefix(other.log, shared),
        "a leader's log conflicts": other.is_leader and not one.log.same_prefix(other.log, shared),
    }
    return {fact for fact, is_true in facts.items() if is_true}


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_correct_runs_contain_what_looks_suspicious(seed):
    pairs = (pair for world, _ in legal_worlds(seed) for pair in permutations(world.servers.values(), 2))
    seen = {fact for pair in pairs for fact in suspicious_facts(*pair)}
    assert len(seen) == 6, seen


def test_the_listed_lines_are_those_of_the_case_that_the_verdict_describes():
    def may_take_over(record, observed_at, now):
        return now > record.renew_time_us + record.lease_duration_seconds * 1_000_000

    verdict = MAY_TAKE_OVER.check(may_take_over)
    assert "your function takes over" in verdict.summary
    assert "returns True" in str(verdict)
