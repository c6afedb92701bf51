"""An all-clear must have met the step in which a class differs from Raft."""

from concurrent.futures import ProcessPoolExecutor

import pytest

from raft_lab import Server, fuzz
from raft_lab.check.directed_runs import troubles
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import MIXES
from raft_lab.check.fuzz.recovery.continuation import continue_aside

pytestmark = pytest.mark.slow


class NeverCompacts(Server):
    def on_compact(self):
        pass


def test_without_a_run_that_takes_the_differing_step_the_answer_is_undecided(only_directed_runs):
    only_directed_runs(troubles.at_work)
    report = fuzz(NeverCompacts, 1, 0, progress=False)

    assert str(report).startswith("Undecided: the class differs from Raft in a step that no run took.")
    assert str(report.difference) in report.lead in str(report)


def test_a_story_can_take_that_step(only_directed_runs):
    only_directed_runs(troubles.all_compacted)
    report = fuzz(NeverCompacts, 1, 0, progress=False)

    assert str(report).startswith("No harm found.")
    assert not report.lead


def test_a_random_run_can_take_it_with_any_number_of_workers(only_directed_runs):
    only_directed_runs()
    report = fuzz(NeverCompacts, 6, progress=False)

    assert str(report).startswith("No harm found.")
    with ProcessPoolExecutor(2) as pool:
        assert fuzz(NeverCompacts, 6, executor=pool, progress=False) == report


def test_a_class_without_a_difference_has_no_lead():
    assert not fuzz(Server, 1, 20, mix="lead", progress=False).lead


@pytest.mark.parametrize("mix", MIXES)
def test_raft_can_go_on_from_the_middle_of_a_run(mix):
    run = RandomRun(0, Server, MIXES[mix])
    for loses_messages in (True, False):
        for _ in range(80):
            done, broken = run.stepper.check(run.next_action())
            assert not broken
            run.note_answers(done)
        world = run.world
        assert continue_aside(run, loses_messages).violation is None
        assert run.world is world
