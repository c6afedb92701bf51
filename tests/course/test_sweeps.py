"""Sweeps and charts: what they show is what happened, and every point can be run again."""

from __future__ import annotations

from dataclasses import replace

import pytest

from raft_lab import Cluster, UnknownName
from raft_lab.course import sweep, until_committed, until_led_again
from raft_lab.sim import scenarios
from raft_lab.sim.timing import Timing
from raft_lab.view import palette

pytestmark = pytest.mark.slow


def elections_by_spread(extra_ms, trials):
    return sweep(
        {f"150 to {150 + ms} ms": Timing(election_timeout_ms=(150, 150 + ms)) for ms in extra_ms}, trials=trials
    )


def test_without_randomness_nobody_is_ever_elected() -> None:
    spreads = elections_by_spread([0, 150], trials=5)

    assert list(spreads.summary["came about"]) == ["0 of 5", "5 of 5"]


def test_the_summary_keeps_its_column_names_and_is_displayed_with_clearer_headings() -> None:
    spreads = elections_by_spread([150], trials=1)

    assert list(spreads.summary) == ["came about", "median, ms", "worst, ms", "terms needed"]
    for shown in (repr(spreads), spreads._repr_html_()):
        assert "finished" in shown
        assert "mean last term" in shown


@pytest.mark.parametrize(
    ("times", "median", "worst"),
    [
        ((10, 20, 40, 80), "30", "80"),
        ((10, 20, 40, None), "30", "unfinished"),
        ((10, 20, None, None), "unfinished", "unfinished"),
    ],
)
def test_the_median_and_the_worst_time_count_trials_that_did_not_finish(times, median, worst) -> None:
    spreads = elections_by_spread([150], trials=4)
    trials = tuple(replace(trial, value=ms) for trial, ms in zip(spreads.trials, times, strict=True))

    row = replace(spreads, trials=trials).summary.iloc[0]

    assert (row["median, ms"], row["worst, ms"]) == (median, worst)


def test_a_trial_takes_no_step_after_its_time_is_up() -> None:
    assert elections_by_spread([0], trials=1).run("150 to 150 ms", seed=0).time_ms <= 2000


def test_the_figure_shows_a_setting_in_which_no_trial_finished() -> None:
    line = elections_by_spread([0, 150], trials=1).figure.data[0]

    assert (line.name, list(line.y)) == ("150 to 150 ms (none finished)", [0])


def test_every_point_of_a_sweep_can_be_run_again() -> None:
    spreads = elections_by_spread([20, 150], trials=3)

    for trial in spreads.trials:
        cluster = spreads.run(trial.setting, trial.seed)
        assert cluster.schedule.now_us / 1000 == trial.value
        assert cluster.leader is not None
        assert max(cluster[name].current_term for name in cluster.servers) == trial.term


def test_the_figure_has_a_line_a_setting_whose_points_say_how_to_run_them() -> None:
    spreads = elections_by_spread([20, 150], trials=3)

    line = spreads.figure.data[0]

    assert [line.name for line in spreads.figure.data] == ["150 to 170 ms", "150 to 300 ms"]
    assert line.y[-1] == 100
    assert {code for _, code in line.customdata} == {f"sweep.run('150 to 170 ms', seed={n}).lab()" for n in range(3)}


def test_a_setting_that_was_not_tried_cannot_be_run_again() -> None:
    with pytest.raises(UnknownName, match="there are '150 to 300 ms'"):
        elections_by_spread([150], trials=1).run("fast", 0)
    with pytest.raises(ValueError, match="at least one setting"):
        sweep({})


def test_a_slow_network_makes_commits_slow_in_proportion() -> None:
    settings = {name: Timing(latency_us=(ms * 1000, ms * 1000)) for name, ms in (("fast", 5), ("slow", 15))}

    table = sweep(settings, until_committed, trials=2).table

    assert dict(table.groupby("setting").value.median()) == {"fast": 10.0, "slow": 30.0}


def test_a_leader_that_crashes_is_replaced_after_at_least_the_shortest_timeout_less_a_heartbeat() -> None:
    trials = sweep({"usual": Timing()}, until_led_again, trials=3).trials

    assert all(trial.value is not None and trial.value > 85 for trial in trials)


def test_a_leader_is_crashed_even_if_the_first_one_was_deposed() -> None:
    shorter_than_a_heartbeat = Timing(election_timeout_us=(40_000, 60_000))
    results = sweep({"short": shorter_than_a_heartbeat}, until_led_again, trials=2)

    assert all(trial.value for trial in results.trials)
    assert len(results.run("short", seed=0).world.crashed) == 1


def test_tables_hold_what_the_lab_shows() -> None:
    cluster = Cluster(3, logs={"S1": [(1, "set x 1")]})
    cluster.timeout("S1")
    cluster.back()
    cluster.crash("S2")

    assert list(cluster.tables.ledger.loc["S1"]) == ["set x 1 (term 1)"]
    assert cluster.tables.branches.here.to_dict() == {1: False, 2: True}
    assert cluster.tables.agenda.query("possible and action == 'restart'").code.to_list() == ["cluster.restart('S2')"]
    assert "S2 has crashed" in cluster.tables.agenda.query("action == 'timeout' and server == 'S2'").reason.iloc[0]
    assert cluster.tables.violations.empty
    assert cluster.tables.snapshots.entries_left.to_dict() == {"S1": 1, "S2": 0, "S3": 0}


def test_charts_have_no_ground_of_their_own_so_that_they_suit_dark_pages_too() -> None:
    cluster = scenarios.led(3)
    figures = [cluster.timeline(), elections_by_spread([150], trials=1).figure]

    assert {figure.layout.paper_bgcolor for figure in figures} == {"rgba(0,0,0,0)"}
    assert {figure.layout.plot_bgcolor for figure in figures} == {"rgba(0,0,0,0)"}


def test_a_line_ends_below_100_percent_if_some_trials_never_finished() -> None:
    spreads = elections_by_spread([150], trials=4)
    unfinished = replace(spreads, trials=(replace(spreads.trials[0], value=None), *spreads.trials[1:]))

    assert unfinished.figure.data[0].y[-1] == 75


def test_a_term_has_the_same_colour_in_a_chart_as_in_the_lab() -> None:
    cluster = Cluster(3)
    cluster.run(500)
    colours = {bars.name: bars.marker.color for bars in cluster.timeline().data}

    assert colours["term 1, leader"] == palette.hue_of(1).colour
    assert colours["term 1, follower"] == palette.hue_of(1).tint
