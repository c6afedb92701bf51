"""The fence of lesson 07: what is drawn agrees with the electors' run, and only the fence protects seat 14."""

import pytest

from raft_lab.course.lessons.kubernetes.pictures.fence import PAUSES_S, fence_scene
from raft_lab.course.lessons.kubernetes.pictures.handover import USUAL_LEASE_S, handover
from raft_lab.course.pictures.lanes.parts import Bar, Fence, Mark, Message
from raft_lab.course.scenes import kubernetes


def runs_of(pause):
    return [side.runs[PAUSES_S.index(pause)] for side in fence_scene().sides]


def seats_of(run):
    return {mark.face: mark.seat for mark in run.parts_of(Mark)}


@pytest.mark.parametrize("pause", PAUSES_S)
def test_seat_14_is_sold_twice_just_when_both_pods_lead_without_a_fence(pause):
    pods = handover(USUAL_LEASE_S, pause)
    both_lead = pods.stops_at > pods.starts_at
    unfenced, fenced = runs_of(pause)

    assert both_lead == (pause >= 6)
    assert seats_of(unfenced) == {"Mia": "13", "Ben": "14", "Cleo": "14" if both_lead else "15"}
    assert seats_of(fenced) == {"Mia": "13", "Ben": "14", "Cleo": "15"}
    assert (unfenced.ending.tone, fenced.ending.tone) == (("harm", "saved") if both_lead else ("calm", "calm"))


@pytest.mark.parametrize("pause", PAUSES_S)
def test_a_pod_writes_only_while_its_elector_leads_and_bounces_only_off_the_fence(pause):
    pods = handover(USUAL_LEASE_S, pause)
    for run in runs_of(pause):
        crowned = [bar for bar in run.parts_of(Bar) if bar.has_crown]
        assert max(bar.end for bar in crowned if bar.lane == "pod-a") == pods.stops_at
        assert [bar.begin for bar in crowned if bar.lane == "pod-b"] == [pods.starts_at]
        assert all(person.seat == seats_of(run)[person.name] for person in run.ending.people)
        for sent in (message for message in run.parts_of(Message) if message.receiver == "printer"):
            assert any(bar.lane == sent.sender and bar.begin <= sent.begin < bar.end for bar in crowned)
            is_fenced = any(fence.begin < sent.end for fence in run.parts_of(Fence))
            assert (sent.fate == "bounced") == (is_fenced and sent.sender == "pod-a")


def test_screen_readers_hear_a_run_in_the_order_of_time():
    _, fenced = runs_of(14)
    assert str(fenced).endswith(
        "printer: now refuses tokens below 2. printer: Ben, seat 14. "
        "pod-a to printer: (REFUSED: TOKEN 1 < 2). printer: Cleo, seat 15. Result: sold once."
    )


def test_without_widgets_the_picture_tells_its_task_and_its_first_run():
    text = str(kubernetes.the_fence())
    assert "can you sell seat 14 twice?" in text
    assert text.endswith("Result: sold once.")
