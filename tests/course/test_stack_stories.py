"""The stories of the stack show what their words claim, and a student's own run gets a true summary."""

from functools import cache

import pytest

from lessons.cells import changed, run_alone, source_of
from raft_lab.base.errors import RaftLabError
from raft_lab.course.scenes import etcd, kubernetes, tour

pytestmark = pytest.mark.slow

RULE_OFF = ("without=[]", 'without=["election restriction"]')


@cache
def story_after(*changes):
    """Run the lesson's cell with these replacements."""
    source = source_of("l7-foundation-story")
    for old, new in changes:
        source = changed(source, old, new)
    return run_alone(source)


def stops(story):
    """Return the first frame, and the last one of each move."""
    return [story.frames[0], *(story.frames[move["end"]] for move in story.moves)]


def writes(frame, server):
    """Return the slips of a server that write the key, each with what has come of it."""
    [log] = [one for one in frame["servers"] if one["name"] == server]
    return [(entry["text"], state_of(entry)) for entry in log["entries"] if "writer" in entry]


def state_of(entry):
    if entry["has_failed"]:
        return "failed"
    return "committed" if entry["is_committed"] else "pending"


def of_cards(frame, field):
    return [card[field] for card in frame["cards"]]


def roles(frame):
    return [server["role"] for server in frame["servers"]]


def test_the_page_gets_each_colour_only_after_its_commit():
    frames = etcd.a_page_on_raft().frames
    for colour in ("pink", "green", "navy"):
        coloured = next(number for number, frame in enumerate(frames) if colour in of_cards(frame, "colour"))
        assert (f"put {colour}", "committed") in writes(frames[coloured - 1], "S2")
        assert (f"put {colour}", "pending") in writes(frames[coloured - 2], "S2")


def test_a_put_that_has_timed_out_is_committed_later():
    *_, timed_out, restarted = stops(etcd.a_page_on_raft())
    assert roles(timed_out).count("crashed") == 2
    assert "leader" not in roles(timed_out)  # as in etcd, it has stepped down
    assert of_cards(timed_out, "label")[0]["words"] == "timeout"
    assert (timed_out["record"]["value"], restarted["record"]["value"]) == ("green", "navy")


def test_the_second_transaction_fails_in_every_log():
    *_, sent, end = stops(tour.two_transactions())
    assert writes(sent, "S1") == [("Ben if free", "pending"), ("Cleo if free", "pending")]
    for server in ("S1", "S2", "S3"):
        assert writes(end, server) == [("Ben if free", "committed"), ("Cleo if free", "failed")]
    assert of_cards(end, "seat") == [14, 0]


def test_the_log_decides_the_race_and_the_winner_outlives_rafts_leader():
    _, read, written, committed, answered, without_s1, without_pod_a = stops(kubernetes.two_elections())

    assert [label["words"] for label in of_cards(read, "label")] == ["free, revision 3"] * 2
    assert writes(written, "S1") == [("if revision 3: pod-a", "pending"), ("if revision 3: pod-b", "pending")]
    assert [state for _, state in writes(committed, "S1")] == ["committed", "failed"]
    assert of_cards(committed, "look") == ["plain", "plain"]
    assert [label["words"] for label in of_cards(answered, "label")] == ["OK", "conflict"]
    assert answered["record"]["annotation"] == "control-plane.alpha.kubernetes.io/leader"
    assert roles(without_s1)[0] == "crashed"
    assert of_cards(without_s1, "look") == ["leads", "plain"]
    assert of_cards(without_pod_a, "seat") == [14, 15]


def test_the_same_crash_sells_the_seat_twice_only_without_the_rule():
    _, first, refused, kept, again, lost, sold_twice = stops(tour.the_same_crash_twice())

    assert first["servers"] == again["servers"]
    assert (writes(first, "S2"), writes(first, "S3")) == ([("Lease = pod-a", "committed")], [])
    assert refused["servers"][1]["vote"] == "✕ no vote for S3"
    assert (roles(kept), kept["record"]["value"]) == (["crashed", "leader", "follower"], "pod-a")
    assert (roles(lost), lost["record"]["value"]) == (["crashed", "follower", "leader"], "free")
    assert lost["servers"][1]["erased"]["writer"] == "pod-a"
    assert (of_cards(kept, "seat"), of_cards(sold_twice, "seat")) == ([14, 0], [14, 14])


@pytest.mark.parametrize(
    ("changes", "seats", "of_pods", "has_lost_an_entry"),
    [
        ([], [14, 0], "never worked at once", False),
        ([RULE_OFF], [14, 14], "Both pods print", True),
        ([RULE_OFF, ('timeout("S3")', 'timeout("S2")')], [14, 0], "never worked at once", False),
        ([RULE_OFF, ('electors.start("pod-b")', "")], [14, 0], "never worked at once", True),
        ([RULE_OFF, ('crash("S1")', 'compact("S2"); cluster.crash("S1")')], [14, 14], "Both pods print", True),
        ([("run(2)", 'run(2); cluster.crash("S3"); cluster.wipe("S3")')], [14, 0], "never worked at once", False),
        ([("run(2)", 'pause("pod-a", 22); electors.run(23)')], [14, 14], "Both pods print", False),
        ([("run(2)", 'pause("pod-a", 22); electors.run(35)')], [0, 14], "together for 10 s", False),
        ([("electors.run(2)", 'cluster.crash("S2"); electors.run(15)')], [0, 0], "No pod prints", False),
    ],
)
def test_the_summary_of_a_students_run_follows_its_facts(changes, seats, of_pods, has_lost_an_entry):
    story = story_after(*changes)

    assert of_cards(story.frames[-1], "seat") == seats
    assert of_pods in story.ending
    assert ("Raft lost a committed entry" in story.ending) == has_lost_an_entry


@pytest.mark.parametrize(
    ("actions", "told", "untrue"),
    [
        (["crash", "restart"], "pod-a is down.", "standby"),
        (["stop"], "The Lease is released.", "tries to take"),
        (["cut"], "pod-a gives up.", "is down"),
    ],
)
def test_the_captions_say_why_a_pod_stops(actions, told, untrue):
    electors = kubernetes.a_free_lease()
    electors.start("pod-a", release_on_cancel=True, lease_duration=3, renew_deadline=1, retry_period=0.5)
    electors.run(0.5)
    for action in actions:
        getattr(electors, action)("pod-a")
    electors.run(3)
    story = kubernetes.sell_seat_14(electors)

    captions = " ".join(f"{frame['headline']} {frame['reason']}" for frame in story.frames[story.moves[0]["end"] :])
    assert told in captions
    assert untrue not in captions


def test_the_key_steps_of_a_students_run_name_each_cause_of_the_double_sale():
    story = story_after(RULE_OFF)
    told = " ".join(" ".join(move["summary"].values()) for move in story.moves)
    causes = [
        "S3 crashes.",
        "Raft committed “Lease = pod-a” as entry 8.",
        "S2 voted for S3, although S3’s log was behind.",
        "lost the committed entry 8.",
        "pod-b read that the Lease was free.",
        "pod-a failed to renew, but kept working.",
        "Two tickets. One seat.",
    ]
    assert sorted(causes, key=told.index) == causes
    assert len(story.moves) == 7


def test_an_eventful_action_gets_several_key_steps_and_a_long_wait_gets_one_sentence():
    story = story_after(("run(2)", 'pause("pod-a", 22); electors.run(35)'))
    pause = story.moves[6:-1]
    assert [move["label"] for move in pause[:2]] == ["Pause pod-a", "Next"]
    assert sum(move["summary"]["reason"].count("saw no renewal") for move in pause) == 1
    assert pause[-1]["summary"]["headline"] == "pod-a gives up."


def test_a_run_that_mistakes_seconds_for_milliseconds_is_refused_before_it_begins():
    electors = kubernetes.a_free_lease()
    before_us = electors.now_us
    with pytest.raises(RaftLabError):
        electors.run(seconds=500)
    assert electors.now_us == before_us


def test_a_server_that_is_far_behind_makes_no_holes_in_the_other_logs():
    story = story_after(("run(2)", "run(12)"))
    of_s1, of_s2, _ = ({entry["index"] for entry in server["entries"]} for server in story.frames[-1]["servers"])
    assert of_s1 < of_s2


def test_a_third_pod_is_refused_and_not_left_out():
    electors = kubernetes.a_free_lease()
    electors.start("pod-c")
    with pytest.raises(RaftLabError, match=r"only for the pods 'pod-a' and 'pod-b'; electors.lab\(\)"):
        kubernetes.sell_seat_14(electors)
