"""Names stay text in every chart, even if they look like plotly's markup."""

from html import unescape

import pytest

from raft_lab import Cluster, Electors, KVServer, styled
from raft_lab.view.charts import bars, timeline

px = pytest.importorskip("plotly.express")
pytestmark = pytest.mark.slow

NAMES = ["<b>a</b>&amp;", "$x^2$", "%{x}"]


def run():
    cluster = Cluster(NAMES)
    cluster.run_until(leader=True)
    cluster.run_until(cluster.propose(f"set x {''.join(NAMES)}"))
    return cluster


def assert_is_text(shown, names):
    assert not any(mark in text for text in shown for mark in ("<", "$", "%{"))
    assert {unescape(text) for text in shown} == set(names)


@pytest.mark.parametrize("restyle", [lambda figure: figure, styled], ids=["plain", "styled again"])
def test_the_servers_of_a_timeline(restyle):
    figure = restyle(timeline(run()))
    assert_is_text([name for trace in figure.data for name in trace.y], NAMES)
    assert_is_text(figure.layout.yaxis.categoryarray, NAMES)


def test_the_groups_places_and_titles_of_bars():
    figure = bars([{"<i>": name, "$y$": 1} for name in NAMES], x="<i>", y="$y$", group="<i>")
    assert_is_text([trace.name for trace in figure.data], NAMES)
    assert_is_text([trace.x[0] for trace in figure.data], NAMES)
    assert_is_text([figure.layout.xaxis.title.text, figure.layout.yaxis.title.text], ["<i>", "$y$"])


def test_the_rows_and_hover_texts_of_pods():
    electors = Electors(Cluster(3, server=KVServer))
    for name in NAMES:
        electors.start(name)
    electors.run(seconds=1)
    pods = electors.timeline().data[1:]
    assert_is_text([trace.y[0] for trace in pods], NAMES)
    assert_is_text([trace.hovertext[0].partition(": ")[0] for trace in pods], NAMES)


def test_the_groups_and_facets_of_a_styled_figure():
    table = run().tables.all_messages
    figure = styled(px.strip(table, x="sent_ms", y="kind", color="src", facet_col="dst", title="<b>Mine</b>"))
    assert_is_text([trace.name for trace in figure.data], table.src)
    assert_is_text([note.text for note in figure.layout.annotations], [f"dst: {name}" for name in table.dst])
    for trace in figure.data:
        group, facet, x, _ = trace.hovertemplate.split("<br>")
        assert (group, x) == (f"src={trace.name}", "sent_ms=%{x}")
        assert facet.replace("=", ": ") in [note.text for note in figure.layout.annotations]
    assert figure.layout.title.text == "<b>Mine</b>"
