"""The lab of a long run opens with a few steps, and gets the others when it needs them."""

import base64
import json
import zlib

import pytest

from raft_lab import Cluster, Shop
from raft_lab.game import LEVELS, Play
from raft_lab.kv import KV, KVServer
from raft_lab.view.lab.encoding import frames
from view.gallery import Shown
from view.test_lab import Heard, eventful, merged

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def short_runs_count_as_long(monkeypatch):
    monkeypatch.setattr(frames, "MAX_WHOLE_RUN_STEPS", 20)
    monkeypatch.setattr(frames, "NEARBY_STEPS", 5)
    monkeypatch.setattr(frames, "MAX_ENTRIES", 1)


def shop(steps=60):
    cluster = Cluster(3, server=Shop)
    cluster.run_until(leader=True)
    cluster.order("Ben", seat=14)
    cluster.step(steps)
    return cluster


def sold_twice_long_ago():
    cluster = Play(LEVELS[0], LEVELS[0].solution).cluster
    cluster.step(40)
    assert "disaster" in frames.frame(cluster.now)
    return cluster


def store():
    cluster = Cluster(3, server=KVServer)
    client = KV(cluster)
    for value in "abcd":
        client.put("x", value)
    return cluster


def branched():
    cluster = shop()
    for server in ("S1", "S2"):
        cluster.back(12)
        cluster.crash(server)
        cluster.step(2)
    return cluster


def unpacked(tape):
    return [step for chunk in tape["packed"] for step in json.loads(zlib.decompress(base64.b64decode(chunk)))]


def frames_of(steps):
    by_id = {}
    for step in steps:
        by_id[step["id"]] = step.get("frame") or merged(by_id[step["parent"]], step["patch"])
    return by_id


@pytest.mark.parametrize("run", [eventful, sold_twice_long_ago, store, branched])
def test_piece_by_piece_gives_the_same_frames_and_steps_as_all_at_once(run):
    lab = Heard(run())
    steps = unpacked(lab.get_state()["tape"])
    all_at_once = frames.Recording(lab.cluster).steps()
    expected = frames_of(all_at_once)
    assert "leftOut" in steps[0]
    while "leftOut" in steps[0]:
        assert frames_of(steps) == {step["id"]: expected[step["id"]] for step in steps}
        steps[:1] = lab.ask(do="earlier", before=steps[0]["id"], count=9)["earlier"]
    assert steps == all_at_once


def test_a_lab_at_the_start_gets_the_later_steps_after_it_has_opened():
    cluster = shop()
    cluster.goto(0)
    lab = Heard(cluster)
    tape = lab.get_state()["tape"]
    assert (len(unpacked(tape)), tape["total"]) == (6, len(cluster.tape))
    assert unpacked(tape) + lab.ask(do="hello", have=6)["steps"] == frames.Recording(cluster).steps()


def test_a_saved_page_has_all_steps(tmp_path):
    cluster = shop()
    [chunk] = frames.Recording(cluster).whole("")["packed"]
    assert chunk in cluster.lab().save_html(tmp_path / "run.html").read_text(encoding="utf-8")


def step_after(shown, key):
    shown.root.press(key)
    shown.settle()
    return int(shown.root.get_attribute("data-step"))


def opened(page, cluster):
    shown = Shown(page, cluster.lab(show="everything"))
    page.locator(".raft-lab[data-step]").wait_for()
    shown.settle()
    return shown


def test_back_jumps_and_home_reach_the_steps_that_were_left_out(lab):
    cluster = shop(450)
    last = cluster.now.id
    shown = opened(lab.page, cluster)
    assert f"the timeline begins at step {last - 5}" in lab.text(".rl-silent")
    assert [step_after(shown, "ArrowLeft") for _ in range(7)][-1] == last - 7
    assert [step_after(shown, key) for key in ("[", "Home", "End")] == [1, 0, last]
    assert lab.text(".rl-silent") == ""


def test_the_share_line_is_whole_from_the_start(lab):
    cluster = shop()
    opened(lab.page, cluster)
    lab.page.locator(".rl-share summary").click()
    assert Cluster.from_share(lab.text(".rl-share-text")).world == cluster.world


def test_the_lab_follows_a_cell_to_an_early_branch_even_if_a_message_is_lost(lab):
    cluster = shop()
    shown = opened(lab.page, cluster)
    cluster.goto(20)
    shown._news.clear()
    cluster.crash("S1")
    shown.settle()
    assert shown.root.get_attribute("data-step") == str(cluster.now.id)
    assert step_after(shown, "ArrowLeft") == 20


def test_home_goes_on_after_its_request_was_lost_with_the_connection(lab):
    shown = opened(lab.page, shop())
    shown.root.press("Home")
    lab.page.evaluate("model.sent.length = 0")
    for is_live in (False, True):
        lab.page.evaluate("(isLive) => { model.comm_live = isLive; model.emit('comm_live_update'); }", is_live)
    shown.settle()
    assert shown.root.get_attribute("data-step") == "0"


def test_home_stops_where_the_kernel_has_deleted_steps(lab):
    cluster = shop(400)
    shown = opened(lab.page, cluster)
    assert cluster.let_go(100)
    assert step_after(shown, "Home") == cluster.tape.first > 0


def test_without_a_kernel_the_lab_says_which_steps_it_has(lab):
    cluster = shop()
    last = cluster.now.id
    shown = opened(lab.page, cluster)
    lab.page.evaluate("() => { model.send = () => { throw new Error('closed'); }; }")
    step_after(shown, "ArrowLeft")
    assert f"only steps {last - 5} to {last} were recorded" in lab.text(".rl-silent")
    assert step_after(shown, "Home") == last - 5
