"""The races of lessons 01, 05 and 06: each drawing agrees with its run, and only the rule prevents the harm."""

from functools import cache
from itertools import pairwise

import pytest

from raft_lab import Cluster, Timing, check_linearizable
from raft_lab.course.lessons.clients.pictures import new_leader, read_index, retry
from raft_lab.course.lessons.election.pictures import timeouts
from raft_lab.course.lessons.etcd.pictures import compare_and_swap
from raft_lab.course.pictures.lanes.parts import Band, Bar, Mark, Message, Timer
from raft_lab.course.staging.race import LATER
from raft_lab.sim.shop.orders import owners

WITH_A_RULE = [read_index, new_leader, retry, compare_and_swap]
each_side = pytest.mark.parametrize("has_rule", [False, True])


@pytest.fixture(scope="module", autouse=True)
def _play_each_race_once():
    with pytest.MonkeyPatch.context() as patch:
        for script in (*WITH_A_RULE, timeouts):
            patch.setattr(script, "play", cache(script.play))
        yield


def name_of(script):
    return script.__name__.rpartition(".")[2]


def bars_of(run, lane):
    return [bar for bar in run.parts_of(Bar) if bar.lane == lane]


def arrows_of(run, sender, receiver):
    return [arrow for arrow in run.parts_of(Message) if (arrow.sender, arrow.receiver) == (sender, receiver)]


def world_at(race, time):
    return [step.world for step in race.cluster.history if step.time_ms <= race.zero_ms + time][-1]


def check_servers(run, race):
    """Check that each arrow between servers is a real message, and that each crown begins with a real election."""
    flights = {
        (flight.message.src, flight.message.dst, flight.sent_us / 1000, flight.due_us / 1000)
        for step in race.cluster.history
        for flight in step.schedule.flights
    }
    for arrow in run.parts_of(Message):
        if {arrow.sender, arrow.receiver} <= set(race.cluster):
            assert (arrow.sender, arrow.receiver, arrow.begin + race.zero_ms, arrow.end + race.zero_ms) in flights
    for bar in run.parts_of(Bar):
        if bar.has_crown and bar.lane != "S1":
            assert world_at(race, bar.begin).servers[bar.lane].is_leader
            assert not world_at(race, bar.begin - 1).servers[bar.lane].is_leader


@pytest.mark.parametrize("script", WITH_A_RULE, ids=name_of)
def test_the_rule_saves_just_those_positions_that_do_harm_without_it(script):
    scene = script.scene()
    without_rule, with_rule = ([run.ending.tone for run in side.runs] for side in scene.sides)

    assert without_rule[scene.start] == "calm"
    assert set(without_rule) == {"calm", "harm"}
    assert with_rule == ["saved" if tone == "harm" else "calm" for tone in without_rule]


@each_side
@pytest.mark.parametrize("script", [read_index, new_leader], ids=name_of)
def test_a_read_is_drawn_as_mia_and_ben_saw_it(script, has_rule):
    for asks in script.POSITIONS:
        run, race = script.draw(asks, has_rule), script.play(asks, has_rule)
        requests = race.cluster.tables.operations
        ben, mia = (requests[requests.client == name].iloc[0] for name in ("Ben", "Mia"))
        [waits] = bars_of(run, "Mia")
        tickets = [mark.begin + race.zero_ms for mark in run.parts_of(Mark) if mark.face == "Ben"]
        answers = [
            (arrow.end + race.zero_ms, arrow.words) for arrow in run.parts_of(Message) if arrow.receiver == "Mia"
        ]
        is_stale = mia.answer == "free" and ben.answered_ms < mia.sent_ms

        check_servers(run, race)
        assert waits.begin + race.zero_ms == mia.sent_ms
        assert tickets == ([ben.answered_ms] if has_rule or ben.answered_ms < mia.sent_ms else [])
        assert answers == ([(mia.answered_ms, f"“{mia.answer}”")] if mia.status == "answered" else [])
        assert (run.ending.tone == "harm") == is_stale == (not check_linearizable(race.cluster))


def test_with_the_rule_a_reply_counts_only_if_its_heartbeat_left_after_the_question():
    verdicts = set()
    for asks in read_index.POSITIONS:
        run = read_index.draw(asks, has_rule=True)
        [reply] = arrows_of(run, "S2", "S1")
        [heartbeat] = [arrow for arrow in arrows_of(run, "S1", "S2") if arrow.end == reply.begin]
        verdicts.add((heartbeat.begin >= asks, reply.verdict))

    assert verdicts == {(True, "counts"), (False, "too old"), (False, "")}


def test_dragging_mias_question_adds_one_thing_at_a_time():
    scene = read_index.scene()
    labels = [{part.words for part in run.parts} - {""} for run in scene.sides[0].runs]
    news = [after - before for before, after in pairwise(labels) if after != before]

    assert scene.start == 0
    assert news[:4] == [
        {"old heartbeat"},
        {"S1 is cut off"},
        {"S3 votes for S2", "new leader", "believes that it leads"},
        {"sold", "Ben has his ticket"},
    ]
    for run in (*scene.sides[0].runs, *scene.sides[1].runs):
        between_servers = [arrow for arrow in run.parts_of(Message) if "Mia" not in (arrow.sender, arrow.receiver)]
        assert sum(bool(arrow.words or arrow.verdict) for arrow in between_servers) <= 2


def test_the_earliest_question_overlaps_the_sale_as_the_lesson_says():
    run = read_index.draw(read_index.POSITIONS[0], has_rule=True)
    [waits], [sold] = bars_of(run, "Mia"), run.parts_of(Band)

    assert waits.begin < sold.begin < waits.end < LATER
    assert run.ending.stamp == "NOT STALE"


@each_side
def test_the_new_leaders_table_changes_when_its_no_op_is_committed(has_rule):
    for asks in new_leader.POSITIONS:
        run, race = new_leader.draw(asks, has_rule), new_leader.play(asks, has_rule)
        free, sold = bars_of(run, "S2")
        lacks, stored = bars_of(run, "S3")
        before, after = (world_at(race, sold.begin + shift).servers["S2"] for shift in (-1, 0))

        assert (before.log.last_index, before.commit_index, owners(before.machine.data)) == (3, 1, {})
        assert (after.commit_index, owners(after.machine.data)) == (3, {"14": "Ben"})
        assert race.when_answered("Ben") < free.begin  # so his order is committed all along, and never pending
        assert (free.is_committed, sold.is_committed, stored.is_committed) == (False, True, False)
        assert [entry["term"] for entry in free.entries] == [entry.term for _, entry in before.log][1:]
        assert [(arrow.begin, arrow.end, arrow.entries) for arrow in arrows_of(run, "S2", "S3") if arrow.entries] == [
            (free.begin, 50, free.entries[1:]),
            (100, stored.begin, stored.entries),
        ]
        assert [world_at(race, lacks.end + shift).servers["S3"].log.last_index for shift in (-1, 0)] == [1, 3]


@each_side
def test_dan_pays_only_for_what_is_committed(has_rule):
    def sales_at(time):
        return max(len(owners(state.machine.data)) for state in world_at(race, time).servers.values())

    for crash in retry.POSITIONS:
        run, race = retry.draw(crash, has_rule), retry.play(crash, has_rule)
        _nothing, *bill = bars_of(run, "Dan’s bill")
        log = race.cluster["S2"].log
        orders = [index for index in range(1, log.last_index + 1) if getattr(log.entry(index).value, "seq", 0)]

        check_servers(run, race)
        for bar in bill:
            seats = int(bar.words.split()[0])
            assert (sales_at(bar.begin - 1), sales_at(bar.begin)) == (seats - 1, seats)
        assert len(bill) == sales_at(LATER) == (2 if run.ending.tone == "harm" else 1)
        assert len([mark for mark in run.parts_of(Mark) if mark.lane == "S2"]) == len(orders)
        assert [dan.seat for dan in run.ending.people] == [race.answer_to("Dan").seat]


@each_side
def test_the_counter_is_drawn_with_every_version_that_etcd_has(has_rule):
    for start in compare_and_swap.POSITIONS:
        run, (store, _) = compare_and_swap.draw(start, has_rule), compare_and_swap.play(start, has_rule)
        revisions = range(2, store.get("visits").revision + 1)
        values = [store.get("visits", revision=revision).kvs[0].value.decode() for revision in revisions]
        counter = bars_of(run, "etcd")

        assert [bar.words for bar in counter] == values
        assert not has_rule or [bar.note for bar in counter] == [f"rev. {revision}" for revision in revisions]
        assert values[-1] == ("42" if run.ending.tone == "harm" else "43")
        for worker in ("Ben", "Cleo"):
            gets = [arrow for arrow in arrows_of(run, worker, "etcd") if arrow.words == "get"]
            found = [bar.words for get in gets for bar in counter if bar.begin <= get.end < bar.end]
            assert [bar.words for bar in bars_of(run, worker) if bar.look == "outline"] == [f"{n}+1" for n in found]


@pytest.mark.parametrize("delay", timeouts.DELAYS_MS)
def test_the_first_try_wins_just_when_the_timers_end_more_than_a_delay_apart(delay):
    tones = []
    for spread in timeouts.SPREADS_MS:
        run, (race, _) = timeouts.draw(spread, delay), timeouts.play(spread, delay)
        wedges = run.parts_of(Timer)
        first, second = sorted(timer.due for timer in wedges if timer.shows_due)
        terms = {race.cluster[name].current_term for name in ("S2", "S3")}
        tones.append(run.ending.tone)

        check_servers(run, race)
        assert all(150 <= timer.due - timer.begin <= 150 + spread for timer in wedges)
        for timer in wedges:
            state = world_at(race, timer.begin).servers[timer.lane]
            assert (state.current_term, state.voted_for == timer.lane) == (timer.hue + 1, bool(timer.note))
        if second - first > delay:
            assert (run.ending.stamp, terms, race.cluster.leader) == ("FIRST TRY", {2}, "S2")
        else:
            assert (run.ending.stamp, terms) == ("TRY 2 WINS" if race.cluster.leader else "NO LEADER", {3})
    assert tones == sorted(tones, key=["stuck", "saved"].index)
    assert set(tones) == {"stuck", "saved"}


def wins_at_once(seed, spread, delay):
    """Crash a leader whose followers use the simulator's own timers."""
    cluster = Cluster(3, seed=seed, timing=Timing(election_timeout_ms=(150, 150 + spread), latency_ms=(delay, delay)))
    cluster.elect("S1")
    cluster.run(125)
    cluster.crash("S1")
    cluster.run_until(lambda: cluster.leader or cluster["S2"].current_term > 2)
    return bool(cluster.leader) and cluster[cluster.leader].current_term == 2


@pytest.mark.slow
@pytest.mark.parametrize(("spread", "delay"), [(20, 20), (100, 50)])
def test_the_stated_odds_agree_with_the_simulators_own_timers(spread, delay):
    odds = timeouts.odds(spread, delay)
    runs = 400 if odds else 40
    percent = 100 * sum(wins_at_once(seed, spread, delay) for seed in range(runs)) / runs

    assert percent == pytest.approx(odds, abs=5 if odds else 0)  # two standard errors
    assert (f"about {odds} of 100" if odds else "always fails") in timeouts.draw(spread, delay).ending.reason
