"""Lesson 03: the figures of its analysis are true, and its check judges the student's own rows."""

import re

import nbformat
import pandas as pd
import plotly.express as px
import pytest

from lessons.cells import COURSE, changed, experiment, run_alone, source_of, unchanged_experiment
from raft_lab.course.progress import answers, outline
from raft_lab.course.scenes import compaction

pytestmark = pytest.mark.slow

PLACE = "# Write your analysis here."


@pytest.fixture(scope="module")
def results():
    return unchanged_experiment("03", 0)["results"]


def per_limit(results, column, how):
    return results.groupby("limit")[column].agg(how).tolist()


def has_the_tick():
    return answers.achieved(outline.goal(3, "analysis")) is not None


def worked_solution():
    [hints] = [cell for cell in nbformat.read(COURSE[2], as_version=4).cells if cell.id == "l3-analysis-hints"]
    return re.findall(r"(?s)```python\n(.*?)```", hints.source)[-1]


def analysed(results, code):
    """Run the student's cell with this code in it, and return its verdict."""
    *lines, last = changed(source_of("l3-second-experiment-chart"), PLACE, f"{code}\n#").splitlines()
    names = {"results": results, "px": px}
    exec("\n".join(lines), names)
    return eval(last, names)


def advised(results, limit, max_replay=20):
    return compaction.check_analysis(results, max_replay, results, px.scatter(results, "limit", "written"), limit)


def test_the_figures_of_the_lesson(results):
    assert per_limit(results, "written", "mean") == pytest.approx([6800, 3400, 1700, 850, 420], rel=0.02)
    assert per_limit(results, "replayed", "max") == [3, 7, 15, 31, 63]
    assert per_limit(results, "replayed", "mean")[3] == pytest.approx(16, abs=0.5)
    assert (results.replayed == (results.sales + 1) % results.limit).all()  # entry 1 is the no-op


def test_a_limit_that_grows_with_the_table_writes_little_but_breaks_the_bound():
    results = experiment("03", change=(">= limit", ">= max(limit, seats_in_snapshot)"))["results"]

    assert max(per_limit(results, "written", "mean")) < 400
    assert min(per_limit(results, "replayed", "max")) > 20
    assert not any(advised(results, limit) for limit in set(results.limit))


def test_the_worked_solution_earns_the_tick(results):
    assert not has_the_tick()
    assert analysed(results, worked_solution()).passed
    assert has_the_tick()
    assert advised(results, 16).passed


def test_an_unfinished_analysis_gets_another_reminder_at_each_step(results):
    steps = ["", "summary = results", "summary = results; figure = px.line(results, 'limit', 'written')"]
    verdicts = [analysed(results, code) for code in steps]

    assert all(verdict.is_reminder and not verdict.passed for verdict in verdicts)
    assert len({verdict.summary for verdict in verdicts}) == len(steps)
    assert not has_the_tick()


def test_each_mistake_gets_its_own_advice_which_keeps_the_answer_secret(results):
    verdicts = [advised(results, limit) for limit in (8, 32, 64)]

    assert not any(verdict.passed or "16" in verdict.summary for verdict in verdicts)
    assert len({re.sub(r"\d+", "", verdict.summary) for verdict in verdicts}) == len(verdicts)
    assert analysed(results, changed(worked_solution(), '"max"', '"mean"')).summary == verdicts[1].summary
    assert not has_the_tick()


@pytest.mark.parametrize("limit", ["16", [16], pd.Series([16]), 17, float("nan")], ids=repr)
def test_advice_that_is_not_one_of_the_limits_is_refused(results, limit):
    assert not advised(results, limit).passed


def test_a_summary_in_place_of_the_rows_is_refused(results):
    assert not analysed(results, worked_solution() + "results = summary").passed


@pytest.mark.parametrize(("max_replay", "best"), [(2, []), (14, [8]), (15, [16]), (31, [32]), (1000, [64])])
def test_the_best_limit_depends_on_the_bound(results, max_replay, best):
    assert [limit for limit in set(results.limit) if advised(results, limit, max_replay)] == best


def test_other_limits_can_beat_the_lessons_best():
    results = experiment("03", change=("[4, 8, 16, 32, 64]", "[16, 21, 22]"))["results"]

    assert [limit for limit in (16, 21, 22) if advised(results, limit)] == [21]


def test_the_raffle_differs_between_servers_until_the_number_is_in_the_command():
    raffle = source_of("l3-raffle-run")
    repaired = changed(raffle, "= random.randrange(1_000_000)", "= command.split()[1]")
    repaired = changed(repaired, 'propose("Ben")', 'propose(f"Ben {random.randrange(1_000_000)}")')

    assert len({str(data) for data in run_alone(raffle).values()}) > 1
    assert len({str(data) for data in run_alone(repaired).values()}) == 1
