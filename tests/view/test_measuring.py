"""The tables that experiments measure with, and the look of their charts."""

import pandas as pd
import plotly.express as px
import plotly.graph_objects as go
import pytest

from raft_lab import Cluster, Shop, Timing, styled
from raft_lab.view.charts import LINE_COLOURS

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def split_shop() -> Cluster:
    """Ben orders from a leader that is cut off. Cleo gets the seat from the next one, and Dan asks a follower."""
    cluster = Cluster(3, server=Shop)
    cluster.run(500)
    cluster.partition({"S3"})
    cluster.order("Ben")
    cluster.run(500)
    cluster.order("Cleo")
    cluster.heal()
    cluster.run(200)
    cluster.order("Dan", server="S3")
    return cluster


def test_a_leader_stops_counting_when_it_is_cut_off(split_shop):
    leaders = split_shop.tables.leaders

    assert leaders.leader.to_list() == ["nobody", "S3", "nobody", "S1"]
    assert leaders.from_ms[2] == 500
    assert leaders.duration_ms.sum() == pytest.approx(split_shop.time_ms)


@pytest.mark.parametrize("fault", [Cluster.crash, Cluster.pause, Cluster.timeout])
def test_a_leader_needs_a_majority_that_runs_and_accepts_its_term(fault):
    cluster = Cluster(3)
    cluster.run(500)
    fault(cluster, "S1")
    assert cluster.tables.leaders.leader.iloc[-1] == "S3"
    fault(cluster, "S2")
    assert cluster.tables.leaders.leader.iloc[-1] == "nobody"


def test_an_overwritten_or_refused_order_has_no_wait(split_shop):
    commits, operations = split_shop.tables.commits, split_shop.tables.operations

    assert commits.wait_ms.isna().to_list() == [True, False]
    assert operations.status.to_list() == ["no answer", "answered", "refused"]
    assert operations.answer.to_list() == ["", "ticket for seat 14", ""]
    assert operations.wait_ms.dropna().to_list() == commits.wait_ms.dropna().to_list()


@pytest.mark.parametrize("dtype", [int, float])
def test_numbers_from_a_row_of_a_table_give_the_same_run(dtype):
    def trial(servers, seed, ms, loss):
        timing = Timing(latency_ms=(1, ms), heartbeat_ms=ms, loss=loss, speeds={"S1": seed})
        cluster = Cluster(servers, seed=seed, timing=timing, server=Shop)
        cluster.run_until(leader=True, max_steps=ms * 10)
        cluster.set_latency("S1", "S2", ms)
        cluster.order("Ben", seat=ms)
        cluster.run(ms)
        cluster.goto(servers)
        return cluster

    from_row = trial(*pd.Series([3, 2, 20, 0], dtype=dtype).to_numpy())

    assert from_row.branches[0].schedule == trial(3, 2, 20, 0).branches[0].schedule
    assert "np." not in from_row.code()


def test_styled_tells_groups_apart_without_colour_and_leaves_the_original_alone():
    figure = px.strip(x=[1, 2], color=["a", "b"])
    before = figure.to_json()

    markers = [(trace.marker.color, trace.marker.symbol) for trace in styled(figure).data]

    assert markers == [("#2b8fd6", "circle"), (LINE_COLOURS[1], "diamond")]
    assert figure.to_json() == before


def test_styled_keeps_what_the_author_chose():
    chosen = {"symbol_sequence": ["star"], "color_discrete_map": {"a": "red"}, "height": 200}
    figure = styled(px.scatter(x=[1, 2], y=[1, 2], color=["a", "b"], **chosen))

    assert (figure.data[0].marker.color, figure.data[1].marker.symbol, figure.layout.height) == ("red", "star", 200)


def test_styled_enlarges_dots_and_rewords_only_the_titles_of_facets():
    figure = px.strip({"x": [1], "lease (s)": [6]}, x="x", facet_col="lease (s)").add_annotation(text="n=5")
    layout = styled(figure).layout

    assert [annotation.text for annotation in layout.annotations] == ["lease (s): 6", "n=5"]
    assert (layout.template.data.box[0].marker.size, layout.template.layout.font.size) == (9, 13)


def test_styled_takes_three_dimensions_animations_and_widgets():
    five = list("abcde")
    in_3d = styled(px.scatter_3d(x=five, y=five, z=five, color=five))
    animation = styled(px.scatter(x=five, y=five, animation_frame=five))

    assert len({trace.marker.symbol for trace in in_3d.data}) == 5
    assert animation.frames[-1].data[0].marker.color == animation.data[0].marker.color
    assert styled(go.FigureWidget()).layout.height == 380
    with pytest.raises(TypeError, match=r"leave out \.show"):
        styled(None)


def test_columns_of_microseconds_keep_their_positions(split_shop):
    tables = split_shop.tables

    assert (tables.events.columns[0], tables.branches.columns[1]) == ("time_us", "time_us")
    assert list(tables.commits)[2:4] == ["proposed_us", "committed_us"]
    with pytest.warns(UserWarning, match="no message is in flight"):
        assert list(tables.messages)[5:8] == ["sent_us", "due_us", "held"]


def test_a_trial_without_operations_keeps_the_waits_of_other_trials_numbers():
    assert Cluster(1).tables.operations.wait_ms.dtype == float


def test_a_lost_disk_does_not_lower_the_highest_term_of_a_period():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.crash("S1")
    cluster.wipe("S1")

    assert cluster.tables.leaders.term.to_list() == [1]


@pytest.mark.parametrize("term", [1, 2])
def test_an_index_that_is_committed_again_after_lost_disks_has_its_own_wait(term):
    cluster = Cluster(3)
    cluster.run(500)
    cluster.propose("set x 1")
    cluster.run(100)
    cluster.deliver_all()
    for server in cluster.servers:
        cluster.crash(server)
        cluster.wipe(server)
    for _ in range(term):
        cluster.timeout("S1")
    cluster.run(100)
    cluster.propose("set x 1")
    cluster.run(100)

    assert cluster.tables.commits.wait_ms.to_list() == cluster.tables.operations.wait_ms.to_list()


WAITS = pd.DataFrame({"plan": ["a", "a", "a", "b"], "wait": [1.0, float("inf"), float("nan"), 2.0]})


def test_unfinished_trials_become_hollow_dots_beyond_the_scale_and_are_counted():
    figure = styled(px.strip(WAITS, "plan", "wait"), never="no ticket")
    finished, counts, unfinished = figure.data

    assert finished.y == (1, None, None, 2)
    assert (unfinished.y, unfinished.marker.symbol) == ((None, "no ticket", "no ticket", None), "circle-open")
    assert unfinished.offsetgroup == finished.offsetgroup != ""
    assert (counts.x, counts.text[0][:6]) == (("a",), "2 of 3")
    assert unfinished.yaxis == "y2"
    assert figure.layout.yaxis.domain[1] < figure.layout.yaxis2.domain[0]


def test_each_facet_gets_a_lane_because_only_the_first_has_labels():
    figure = styled(px.scatter(WAITS[::-1], "plan", "wait", facet_col="plan"), never="no ticket")
    assert {trace.yaxis for trace in figure.data} == {"y", "y2", "y3", "y4"}


def test_there_is_no_lane_without_a_label_or_without_unfinished_trials():
    assert len(styled(px.strip(WAITS, "plan", "wait")).data) == 1
    assert len(styled(px.strip(WAITS[WAITS.wait < 3], "plan", "wait"), never="no ticket").data) == 1


@pytest.mark.parametrize("draw", [px.box, px.bar, px.violin, px.histogram])
def test_a_chart_without_dots_does_not_hide_unfinished_trials(draw):
    with pytest.raises(ValueError, match="only dots"):
        styled(draw(WAITS, "plan", "wait"), never="no ticket")


def test_bars_do_not_add_up_trials():
    with pytest.raises(ValueError, match="add up its trials"):
        styled(px.bar(x=["fast", "fast"], y=[19, 22]), never="no ticket")
