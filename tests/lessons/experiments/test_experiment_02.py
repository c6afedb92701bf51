"""What lesson 02 says about its experiment, and about the runs that it suggests, is true."""

import pytest

from lessons.cells import FIRST_SEEDS, experiment, run_alone, source_of, unchanged_experiment

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def lesson():
    return unchanged_experiment("02", 0)


def test_the_figures_of_the_lesson(lesson):
    assert lesson["results"].groupby("slow").wait_ms.median().round()[[2, 3]].tolist() == [24, 108]


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_only_a_third_slow_follower_makes_ben_wait(first_seed):
    results = unchanged_experiment("02", first_seed)["results"]

    assert results[results.slow <= 2].wait_ms.between(10, 30).all()
    assert results[results.slow >= 3].wait_ms.between(105, 115).all()


def test_two_slow_followers_matter_once_a_fast_one_is_down():
    results = experiment("02", change=("crashed = []", 'crashed = ["S5"]'))["results"]

    assert round(results[results.slow == 2].wait_ms.median()) == 109


def test_an_order_survives_if_only_the_crashed_leader_knew_of_its_commit(lesson):
    cluster = lesson["trial"](slow=2, seed=0)
    assert [name for name in cluster if cluster[name].commit_index == 2] == ["S1"]

    cluster.crash("S1")
    cluster.run(1000)

    assert cluster[cluster.leader].machine == lesson["trial"](slow=2, seed=0)["S1"].machine


def test_the_waiting_list_survives_its_leader(capsys):
    run_alone(source_of("l2-drive"))
    assert capsys.readouterr().out == "{'Ben': 1, 'Cleo': 2}\n"
