"""A right answer passes under every seed, because a check asks only about what its lesson has taught.

Each careful answer and each solution is tried with one seed besides the notebook's. For thirty seeds and all right
answers: `RAFT_LAB_SEEDS=30 pytest --nightly tests/course/test_seeds.py -n 2`.
"""

import os

import pytest

from course import answer_cells
from course.blind import with_blind_answers
from course.careful import CAREFUL
from course.frames import framed
from course.right import RIGHT
from raft_lab import AppendEntries, Cluster, HandlerError
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.check.compare.situations.topics import Topic, topics_of
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.course import APPEND_ENTRIES, TALLY
from raft_lab.course.declarations.graded import GRADED, called
from raft_lab.course.exercises.exercise import WALKING
from raft_lab.course.exercises.topics import EVERYTHING, restricted
from raft_lab.raft.state import ElectionTimeout, Receive
from raft_lab.sim import scenarios

COUNT = int(os.environ.get("RAFT_LAB_SEEDS", "1"))
ALL_RIGHT = with_blind_answers("right", RIGHT) if COUNT > 1 else {}  # test_bank.py checks them with the seed 0
OF_THE_INSTRUCTIONS = 20260901
SEEDS = (OF_THE_INSTRUCTIONS, *range(1, 30))


def right_answers():
    """Yield each exercise with each right answer that we have. CI takes one careful answer to each, in turns."""
    for number, (name, task) in enumerate(GRADED.items()):
        for kind, answer in enumerate(CAREFUL.get(called(name), ())):
            marks = () if kind == (number + 2) % 3 else pytest.mark.nightly
            yield pytest.param(task, answer, id=f"{name}: {answer.__name__}", marks=marks)
        for title, written in {"the solution": task.solution, **ALL_RIGHT.get(name, {})}.items():
            yield pytest.param(task, written, id=f"{name}: {title}", marks=pytest.mark.nightly)


@pytest.mark.sample(3)
@pytest.mark.slow
@pytest.mark.parametrize(("task", "answer"), list(right_answers()))
def test_a_right_answer_passes_under_every_seed(task, answer):
    if isinstance(answer, str):
        answer = answer_cells.handed_in(task, answer)
    for seed in SEEDS[: 1 if task.name == "hide-a-bug" else COUNT]:  # that check has no use for the seed
        verdict = task.exercise.check(answer, seed=seed)
        assert verdict.passed, f"With the seed {seed}: {verdict}"


def test_there_are_careful_answers_to_every_coding_task():
    assert set(CAREFUL) == {called(name) for name, task in answer_cells.SHORT_TASKS.items() if task.defines != "my_run"}


FIGURE_2_WORD_FOR_WORD = """
if m.prev_log_index > self.log.last_index or self.log.term(m.prev_log_index) != m.prev_log_term:
    self.refuse_entries(m)
    return
for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
    if index <= self.log.last_index and self.log.term(index) != entry.term:
        self.log = self.log.truncate(index)
    if index > self.log.last_index:
        self.log = self.log.append(entry)
"""


@pytest.mark.slow
def test_figure_2_word_for_word_passes_although_it_cannot_handle_snapshots():
    answer = answer_cells.handed_in(GRADED["append-entries"], framed("append-entries", FIGURE_2_WORD_FOR_WORD))
    assert APPEND_ENTRIES.check(answer, seed=OF_THE_INSTRUCTIONS).passed

    cluster = Cluster(3)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    cluster.compact("S2")
    with pytest.raises(HandlerError, match="IndexError"):
        answer.step(cluster["S2"], Receive(AppendEntries("S1", "S2", 1, 0, 0, (), 0)))


COUNTS_FOR_ITSELF = """
class Counts(TALLY.base):
    def on_request_vote_reply(self, m):
        if isinstance(self.role, Candidate) and m.term == self.current_term and m.vote_granted:
            self.role = Candidate(self.role.votes | {m.src})
            if len(self.role.votes) > len(%s) / 2:
                self.become_leader()
"""


@pytest.mark.slow
def test_lesson_01_asks_about_joint_consensus_only_if_the_answer_is_about_it():
    def passes(servers):
        return TALLY.check(answer_cells.handed_in(GRADED["tally"], COUNTS_FOR_ITSELF % servers)).passed

    assert passes("[self.id, *self.peers]")
    assert not passes("self.configuration.voters | self.configuration.old")


def topics_in(cluster: Cluster) -> set[Topic]:
    states = {state for step in cluster.history for state in step.world.servers.values()}
    return {topic for state in states for topic in topics_of(Situation(state, ElectionTimeout()))}


EARLY = [task for task in GRADED.values() if getattr(task.exercise, "taught", EVERYTHING) != EVERYTHING]


@pytest.mark.parametrize("task", EARLY, ids=lambda task: task.name)
def test_no_search_starts_in_a_situation_that_has_not_been_taught(task):
    answer = answer_cells.handed_in(task, task.solution)
    for begin, bounds in task.exercise.stages:
        assert topics_in(begin(answer)) <= task.exercise.taught
        assert Topic.SNAPSHOTS in task.exercise.taught or not bounds.compactions


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize("taught", {task.exercise.taught: None for task in EARLY}, ids=len)
def test_no_random_run_contains_what_has_not_been_taught(taught):
    mix = restricted(WALKING, taught)
    for name in mix.scenarios:
        assert topics_in(getattr(scenarios, name)()) <= taught, name
    seen = set()
    for seed in range(30):
        for _, _, done in RandomRun(seed, mix=mix).steps(150):
            seen |= {t for state in done.world.servers.values() for t in topics_of(Situation(state, ElectionTimeout()))}
    assert seen <= taught
    assert Topic.SNAPSHOTS in seen or Topic.SNAPSHOTS not in taught
