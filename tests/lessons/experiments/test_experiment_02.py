"""What lesson 02 says about its experiment, and about the runs that it suggests, is true."""

import pytest

from lessons.cells import FIRST_SEEDS, changed, experiment, run_alone, source_of, unchanged_experiment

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


def test_the_raffle_differs_between_servers_until_the_number_is_in_the_command():
    raffle = source_of("l2-raffle-run")
    repaired = changed(raffle, "= random.randrange(1_000_000)", "= command.split()[1]")
    repaired = changed(repaired, 'propose("Ben")', 'propose(f"Ben {random.randrange(1_000_000)}")')

    assert len({str(data) for data in run_alone(raffle).values()}) > 1
    assert len({str(data) for data in run_alone(repaired).values()}) == 1


@pytest.mark.parametrize(("logs", "is_safe"), [("1 2 4 / 1 2 4 / 1 2 /", False), ("1 2 4 / 1 2 4 / 1 2 4 /", True)])
def test_bens_order_is_safe_once_three_servers_have_the_no_op(logs, is_safe):
    answer = run_alone(changed(source_of("l2-own-logs"), "1 2 4 / 1 2 / 1 2 /", logs))
    assert (2 not in answer.can_be_lost["S1"]) == is_safe
