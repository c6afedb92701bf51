"""Old share lines end as they did, even where today's engine acts differently.

Version 1.7 has written the lines of `engine_lines.txt`. Each needs one of the methods in engine_of_1_7.py.
"""

import contextlib
from pathlib import Path

import pytest

from raft_lab import Cluster, TraceError
from raft_lab.course.lessons.membership.tasks import MOVE_HOUSE_RUN, MOVE_THE_SHOP

pytestmark = pytest.mark.slow

LINES = dict(map(str.split, Path(__file__).with_name("engine_lines.txt").read_text(encoding="utf-8").splitlines()))
WAY = LINES.pop("way")  # it solves the puzzle, although S6 is down and behind when it becomes a voter


@pytest.mark.parametrize("name", LINES)
def test_an_old_line_ends_as_it_did_however_it_is_passed_on(name, tmp_path):
    cluster = Cluster.from_share(LINES[name])
    cluster.save(tmp_path / "run.json")
    for again in (cluster, Cluster.from_share(cluster.share()), Cluster.load(tmp_path / "run.json")):
        assert (again.differs, again.world) == ("", cluster.world)


@pytest.mark.parametrize("name", LINES)
def test_todays_methods_alone_would_not_repeat_it(name, monkeypatch):
    monkeypatch.setattr(Cluster, "_repeated_as_in_1_7", lambda *_: None)
    with contextlib.suppress(TraceError):  # an action may have become impossible
        assert Cluster.from_share(LINES[name]).differs


def test_new_steps_of_an_old_run_follow_todays_rules():
    cluster = Cluster.from_share(LINES["two-switches"])
    assert cluster.leader is None
    assert "these steps end differently" in cluster.code()
    cluster.timeout("S3")
    cluster.deliver_all()
    assert cluster.leader == "S3"


def test_a_line_that_fits_neither_version_is_shown_with_todays_rules():
    cluster = Cluster.from_share(LINES["durable-vote"][:-6] + "000000")
    assert cluster.differs
    assert cluster.world != Cluster.from_share(LINES["durable-vote"]).world


def test_an_old_answer_still_solves_its_puzzle():
    assert MOVE_HOUSE_RUN.check(WAY).passed


def test_a_way_that_fits_neither_version_is_refused():
    with pytest.raises(TraceError):
        MOVE_THE_SHOP.begin().follow_way(WAY[:-6] + "000000")
