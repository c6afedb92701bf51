"""Programs that were written without seeing the levels get the right verdicts."""

import subprocess

import pytest

from programs.unseen import DESIGNS, HERE, MISTAKES, built
from raft_lab import program
from raft_lab.sim.actions import Duplicate
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.scenarios.catalog import play, scenarios_of

pytestmark = [pytest.mark.external, pytest.mark.usefixtures("go_compiler")]

MISSED_AT_FIRST = {  # with the scenario that finds each now
    "reads-survive-step-down": "A read outlives its leader",
    "waiting-requests-proposed-again": "Requests wait for a second reign",
    "known-snapshot-not-answered": "A lost reply to a snapshot",
    "second-snapshot-forgets-members": "A second snapshot after a change",
}


@pytest.fixture(scope="module")
def with_mistakes(tmp_path_factory):
    return built("mistakes", tmp_path_factory.mktemp("go"))


@pytest.fixture(scope="module")
def with_designs(tmp_path_factory):
    return built("designs", tmp_path_factory.mktemp("go"))


@pytest.mark.sample(1)
@pytest.mark.parametrize(("mistake", "name"), MISSED_AT_FIRST.items())
def test_a_scenario_tells_a_mistake_from_the_right_program(with_mistakes, mistake, name):
    level = LEVELS[MISTAKES[mistake]["level"] - 1]
    [scenario] = [scenario for scenario in scenarios_of(level) if scenario.name == name]
    assert play(scenario, program(with_mistakes, mistake), shorten=False).counterexample
    assert play(scenario, program(with_mistakes)).passed


@pytest.mark.nightly
@pytest.mark.parametrize("mistake", MISTAKES)
def test_its_level_finds_a_mistake(with_mistakes, mistake, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.programs.levels.shortened", lambda run: run)  # test_levels.py shortens its runs
    level = LEVELS[MISTAKES[mistake]["level"] - 1]
    assert attempt(program(with_mistakes, mistake), level, workers=1).counterexample


@pytest.mark.nightly
@pytest.mark.parametrize("level", LEVELS[:6], ids=str)
@pytest.mark.parametrize("design", DESIGNS)
def test_a_design_passes_the_levels_that_it_was_written_for(with_designs, design, level):
    done = attempt(program(with_designs, design), level, runs=3, workers=1)
    assert done.passed, done


@pytest.mark.nightly
@pytest.mark.at_night(0)  # these tests run none of our code; after a change to the Rafts, add --every-case
@pytest.mark.parametrize("folder", ["mistakes", "designs"])
def test_the_mistakes_do_harm_and_the_designs_do_not(folder):
    done = subprocess.run(["go", "test", "."], cwd=HERE / folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.nightly
def test_a_run_without_progress_has_no_needless_copies_of_messages(with_mistakes):
    [figure_7] = [scenario for scenario in scenarios_of(LEVELS[1]) if scenario.name == "Figure 7"]
    run = play(figure_7, program(with_mistakes, "refusal-raises-match")).counterexample
    assert not [action for action in run.actions if isinstance(action, Duplicate)]
