"""What lesson 02 says about its experiment, and about the runs that it suggests, is true."""

import pytest

from lessons.cells import LESSONS, code_cells, experiment, run_alone

pytestmark = pytest.mark.slow

OTHER_SEEDS = [100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]
CELLS = {cell.id: cell.source for cell in code_cells(LESSONS[2])}


@pytest.fixture(scope="module")
def lesson():
    return experiment("02")


def test_the_text_gives_the_median_waits(lesson):
    medians = lesson["results"].groupby("slow").wait_ms.median()

    sentence = (
        f"{medians[0]:.0f} ms with no slow follower, {medians[2]:.0f} ms with two, and {medians[3]:.0f} ms with three"
    )
    assert sentence in LESSONS[2].read_text(encoding="utf-8")


@pytest.mark.parametrize("first_seed", OTHER_SEEDS)
def test_only_a_third_slow_follower_makes_ben_wait(first_seed):
    results = experiment("02", first_seed)["results"]

    assert results[results.slow <= 2].wait_ms.between(10, 30).all()
    assert results[results.slow >= 3].wait_ms.between(105, 115).all()


def test_two_slow_followers_matter_once_a_fast_one_is_down():
    source = CELLS["l2-experiment-trial"].replace("    order = ", '    cluster.crash("S5")\n    order = ')

    assert run_alone(source.replace("slow=0", "slow=2")).wait_ms.iloc[0] > 100


def test_an_order_survives_if_only_the_crashed_leader_knew_of_its_commit(lesson):
    cluster = lesson["trial"](slow=2, seed=0)
    assert [name for name in cluster if cluster[name].commit_index == 2] == ["S1"]

    cluster.crash("S1")
    cluster.run(1000)

    assert cluster[cluster.leader].machine == lesson["trial"](slow=2, seed=0)["S1"].machine


@pytest.mark.parametrize(("split_ms", "status"), [(100, "committed"), (1000, "lost")])
def test_the_length_of_the_split_decides_what_becomes_of_bens_order(split_ms, status):
    until_the_order, _ = CELLS["l2-drive"].rsplit("cluster.run(100)", maxsplit=1)
    healing = f"cluster.run({split_ms})\ncluster.heal()\ncluster.run(100)\norder.status"

    assert run_alone(until_the_order + healing) == status
