"""A student may change anything in an experiment. The result is a true chart, or one sentence on what is impossible.

A change is the lesson's number, followed by pairs of an old and a new text.
"""

from math import inf, isfinite

import pytest

from lessons.cells import experiment
from raft_lab import RaftLabError
from raft_lab.view.unfinished import _is_unfinished, _values_of

pytestmark = pytest.mark.slow

MEASURED = {
    "01": "takeover_ms",
    "02": "wait_ms",
    "03": "written",
    "04": "wait_ms",
    "05": "after_ms",
    "06": "retries",
    "07": "outage",
}
NO_CRASH = "crashed = []"
RANGES = "[(150, 160), (150, 200), (150, 300), (150, 1000)]"
LIMITS = "[4, 8, 16, 32, 64]"
SALES = "range(200, 264)"
NEWCOMERS = "[1, 2, 3, 4]"
SPLIT = '{"S1", "S2"}'
BUYERS = "[2, 4, 8, 16]"
LEASES = "[6, 15, 30]"
BEN_HAS_A_TICKET = '    assert cluster.world.customers.tickets("Ben")\n    return cluster'
ALL = "seed >= 0"
NONE = "seed < 0"


def never(which):
    """Expect that exactly the trials which this query finds are unfinished."""

    def check(results, measured):
        assert results.index[~measured.map(isfinite)].tolist() == results.query(which).index.tolist()

    return check


def each(which, fact):
    """Expect that the first query finds some trials, and that the second one is true of them all."""

    def check(results, measured):
        found = results.query(which)
        assert len(found) > 0
        assert found.eval(fact).all(), found

    return check


def some(which):
    """Expect that this query finds some trials."""
    return each(which, which)


# The changes that used to mislead, with fewer trials where that saves time.
FIRST_FOUND = {
    "two servers": (("01", "Cluster(5", "Cluster(2"), never(ALL)),
    "very slow followers": (("02", "ms=100,", "ms=300,", "range(15)", "range(3)"), never("slow >= 3")),
    "a crashed majority": (("02", NO_CRASH, 'crashed = ["S3", "S4", "S5"]', "range(15)", "range(2)"), never(ALL)),
    "snapshots of three servers": (
        ("03", "Cluster(1", "Cluster(3", SALES, "[20]"),
        each("limit == 4", "written == 3 + 7 + 11 + 15 + 19 and replayed == 1"),
    ),
}

CHARTS = {
    "01 one server": (("01", "Cluster(5", "Cluster(1"), never(ALL)),
    "01 three servers": (("01", "Cluster(5", "Cluster(3"), each("timeout == '150 to 300 ms'", "takeover_ms < 1000")),
    "01 slow messages": (("01", "(5, 15)", "(200, 300)"), each("timeout != '150 to 1000 ms'", "takeover_ms > 2000")),
    "01 fast messages": (("01", "(5, 15)", "(0.1, 0.2)"), never(NONE)),
    "01 long timeouts": (("01", RANGES, "[(3000, 6000)]"), never(ALL)),
    "01 a longer limit": (("01", RANGES, "[(3000, 6000)]", "= 2000", "= 60_000"), never(NONE)),
    "01 no time": (("01", "= 2000", "= 0"), never(ALL)),
    "01 a later crash": (("01", "run(100)", "run(500)"), each("timeout == '150 to 300 ms'", "takeover_ms < 600")),
    "01 a follower crashes": (("01", 'crash("S1")', 'crash("S2")', "range(20)", "range(2)"), never(ALL)),
    "01 a partition": (("01", 'crash("S1")', 'partition({"S1"})'), each(ALL, "takeover_ms > 50")),
    "01 other ranges": (("01", RANGES, "[(300, 600)]"), each(ALL, "timeout == '300 to 600 ms' and takeover_ms > 250")),
    "01 one seed": (("01", "range(20)", "range(1)"), each(ALL, "seed == 0")),
    "01 a log scale": (("01", "height=300", "log_x=True"), some("takeover_ms > 2000")),
    "02 the leader crashes": (("02", NO_CRASH, 'crashed = ["S1"]'), never(ALL)),
    "02 two crashes": (("02", NO_CRASH, 'crashed = ["S4", "S5"]'), each("slow >= 1", "100 < wait_ms < 120")),
    "02 one server": (("02", "servers = 5", "servers = 1"), each(ALL, "slow == 0 and wait_ms == 0")),
    "02 three servers": (("02", "servers = 5", "servers = 3"), each("wait_ms > 100", "slow == 2")),
    "02 seven servers": (("02", "servers = 5", "servers = 7"), each("slow >= 4", "100 < wait_ms < 120")),
    "02 some leaders are deposed": (("02", "ms=100,", "ms=190,"), some("slow == 3 and wait_ms > 1000")),
    "02 an impatient Ben": (("02", "limit_ms = 1000", "limit_ms = 50"), never("slow >= 3")),
    "02 another seat": (("02", "seat=14", "seat=15"), never(NONE)),
    "02 a scatter plot": (("02", "px.strip", "px.scatter", "ms=100,", "ms=300,"), never("slow >= 3")),
    "03 three servers": (("03", "Cluster(1", "Cluster(3"), each("limit == 4", "written > 5000 and replayed < 4")),
    "03 a limit of zero": (("03", LIMITS, "[0]", SALES, "[10]"), each("sales == 10", "written == 55")),
    "03 no snapshot": (("03", LIMITS, "[1000]"), each("sales > 0", "written == 0 and replayed == sales + 1")),
    "03 no sales": (("03", SALES, "[0]"), each("sales == 0", "written == 0 and replayed == 1")),
    "03 one seat": (("03", "seat=sales", "seat=14", SALES, "[20]"), each("limit == 4", "written == 5")),
    "04 an old majority crashes": (("04", NO_CRASH, 'crashed = ["S2", "S3"]', "range(2)", "range(1)"), never(ALL)),
    "04 the leader crashes": (("04", NO_CRASH, 'crashed = ["S1"]', "range(2)", "range(1)"), never(ALL)),
    "04 a newcomer crashes": (("04", NO_CRASH, 'crashed = ["S3", "S4"]'), never("newcomers == 1")),
    "04 six newcomers": (("04", NEWCOMERS, "[6]", NO_CRASH, 'crashed = ["S9"]'), never(NONE)),
    "04 a long log": (
        ("04", "range(1, 11)", "range(1, 61)", NEWCOMERS, "[3]", "range(2)", "range(1)"),
        never("plan == 'vote at once'"),
    ),
    "04 learners have time for a long log": (
        ("04", "range(1, 11)", "range(1, 31)", NEWCOMERS, "[3]"),
        each("plan == 'learners first'", "wait_ms < 60"),
    ),
    "04 Mia leaves seat 14 to Ben": (
        ("04", "range(1, 11)", "range(1, 21)", NEWCOMERS, "[1]", "    return cluster", BEN_HAS_A_TICKET),
        never(NONE),
    ),
    "04 no sales": (("04", "range(1, 11)", "range(0)"), each(ALL, "wait_ms < 120")),
    "04 five old servers": (("04", '"S3": sales', '"S3": sales, "S4": sales, "S5": sales'), each(ALL, "wait_ms < 60")),
    "05 three servers": (("05", "Cluster(5", "Cluster(3"), each("read != 'local at S2'", "outcome == 'fresh'")),
    "05 no majority": (("05", "Cluster(5", "Cluster(4"), never("network == 'split'")),
    "05 nothing is stale without a ticket": (
        ("05", "Cluster(5", "Cluster(4"),
        each("network == 'split'", "outcome != 'stale'"),
    ),
    "05 the leader has the majority": (
        ("05", SPLIT, '{"S2"}'),
        each("network == 'split'", "(outcome == 'stale') == (read == 'local at S2')"),
    ),
    "05 a very slow clock": (("05", "= 1.0", "= 0.1"), some("read == 'lease at S1' and outcome == 'stale'")),
    "05 another server": (
        ("05", '("local", "S2")', '("local", "S3")'),
        some("network == 'split' and read == 'local at S3' and outcome == 'fresh'"),
    ),
    "05 a follower refuses": (
        ("05", '("lease", "S1")', '("lease", "S2")'),
        each("read == 'lease at S2'", "outcome == 'refused'"),
    ),
    "05 another seat": (("05", "seat=14", "seat=15"), each("read == 'read-index at S1'", "outcome != 'stale'")),
    "06 one server": (("06", "Cluster(3", "Cluster(1"), each(ALL, "retries == buyers * (buyers - 1) / 2")),
    "06 no rivals": (("06", BUYERS, "[0, 1]"), each(ALL, "retries == 0")),
    "06 a larger crowd": (("06", BUYERS, "[24]", "range(2)", "range(1)"), each(ALL, "100 < retries <= 276")),
    "06 a row for each": (("06", '= "A"', '= "ABCDEFGHIJKLMNOP"'), each(ALL, "retries == 0")),
    "06 all want one seat": (("06", "{sold.count + 1}", "1", BUYERS, "[1, 4]"), never("buyers == 4")),
    "06 the leader crashes": (
        ("06", "    return sum", "    cluster.crash(cluster.leader)\n    return sum"),
        never(ALL),
    ),
    "06 clients with sessions": (("06", ", member=cluster.leader", "", BUYERS, "[1]"), each(ALL, "retries == 0")),
    "07 a long lease": (("07", LEASES, "[137]"), each("lease == 137", "leader == 'kept working'")),
    "07 long outages": (("07", "range(1, 13)", "range(30, 42)"), each("outage > 0", "leader == 'gave up'")),
    "07 rare retries": (
        ("07", LEASES, "[30]", 'period": 2', 'period": 12'),
        each("lease > 0", "leader == 'kept working'"),
    ),
    "07 frequent retries": (
        ("07", LEASES, "[3]", 'period": 2', 'period": 0.5'),
        each("outage >= 3", "leader == 'gave up'"),
    ),
}

IMPOSSIBLE = {
    "01 no servers": (("01", "Cluster(5", "Cluster(0"), "server"),
    "01 short timeouts": (("01", RANGES, "[(15, 30)]"), "unseat S1 even before it crashes"),
    "01 no latency": (("01", "(5, 15)", "(0, 0)"), "from 0.001 up"),
    "01 a reversed range": (("01", "(150, 160)", "(150, 100)"), "shortest time first"),
    "01 a histogram": (("01", "px.strip", "px.histogram", RANGES, "[(3000, 6000)]"), "only dots can show"),
    "02 an unknown server": (("02", NO_CRASH, 'crashed = ["S6"]'), "there is no server 'S6'"),
    "02 too many slow followers": (("02", "range(servers)", "[5]"), "there is no server 'S6'"),
    "02 an order before the election": (("02", "cluster.elect(", "cluster.timeout("), "there is no leader"),
    "03 nothing is committed": (
        ("03", "Cluster(1", "Cluster(3", "cluster.run_until(", "("),
        "S1 cannot take a snapshot until it knows that entry 1 is committed",
    ),
    "04 no newcomers": (("04", NEWCOMERS, "[0]"), "nothing would change"),
    "04 a careful shop": (("04", "server=HastyShop", "server=Shop"), "S4 must first catch up"),
    "05 a stopped clock": (("05", "= 1.0", "= 0"), "numbers above 0"),
    "06 no rows": (("06", '= "A"', '= ""'), "at least one row"),
    "07 a short lease": (("07", LEASES, "(3, 15)"), "a lease of 3 s .* leaves no time for a retry"),
    "07 no lease": (("07", LEASES, "[0]"), "the lease duration must be more than 0 s"),
    "07 a fixed deadline": (("07", "lease * 2 / 3", "10"), "a lease of 6 s needs a renew deadline of less"),
    "07 no outage": (("07", "range(1, 13)", "range(13)"), "an outage must last for more than 0 seconds"),
}


def cases(bank):
    """Return the cases of a bank for `parametrize`. The lessons on etcd and Kubernetes use tools."""
    return [
        pytest.param(change, expected, id=name, marks=[pytest.mark.tools] if change[0] >= "06" else [])
        for name, (change, expected) in bank.items()
    ]


def dots_in(chart):
    """Return how many filled and how many hollow dots a chart draws."""
    filled = hollow = 0
    for trace in chart.data:
        if trace.type == "box" or trace.mode == "markers":
            places = zip(_values_of(trace, "x"), _values_of(trace, "y"), strict=True)
            drawn = sum(not any(map(_is_unfinished, place)) for place in places)
            if str(trace.marker.symbol).endswith("-open"):
                hollow += drawn
            else:
                filled += drawn
    return filled, hollow


def check_chart(change, check):
    number, *texts = change
    cell = experiment(number, change=texts)
    results = cell["results"]
    measured = results[MEASURED[number]]
    finished = measured.map(isfinite).sum()

    check(results, measured)
    assert dots_in(cell["chart"]) == (finished, len(results) - finished)
    assert cell["table"].notna().all(axis=None)
    if not finished:
        assert (cell["table"] == inf).all(axis=None)


@pytest.mark.parametrize(("change", "check"), cases(FIRST_FOUND))
def test_a_change_that_used_to_mislead_gives_a_true_chart(change, check):
    check_chart(change, check)


@pytest.mark.at_night(8)
@pytest.mark.sample(2)
@pytest.mark.parametrize(("change", "check"), cases(CHARTS))
def test_a_change_gives_a_true_chart_with_a_dot_for_each_trial(change, check):
    check_chart(change, check)


@pytest.mark.parametrize(("change", "words"), cases(IMPOSSIBLE))
def test_an_impossible_change_is_explained_in_one_sentence(change, words):
    number, *texts = change
    with pytest.raises((RaftLabError, ValueError, AssertionError), match=words) as error:
        experiment(number, change=texts)

    assert ". " not in str(error.value)
