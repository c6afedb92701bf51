"""Saved runs still open after a message gets a field with the mark `LATER`, which the engine fills.

`RequestVote.disrupt` plays that field, because it changes nothing unless servers stick to their leader.
"""

from collections.abc import Iterator
from dataclasses import fields, replace
from pathlib import Path

import pytest

from compatibility.releases import release
from raft_lab import Cluster, RequestVote
from raft_lab.base.values import LATER
from raft_lab.raft import Message
from raft_lab.raft.core import Core
from raft_lab.sim.saved import values


@pytest.fixture(autouse=True)
def _marked_as_later(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    [disrupt] = (field for field in fields(RequestVote) if field.name == "disrupt")
    monkeypatch.setattr(disrupt, "metadata", LATER)
    values._saved_fields.cache_clear()
    yield
    values._saved_fields.cache_clear()


def fill_the_field(monkeypatch: pytest.MonkeyPatch) -> None:
    """Fill it only in requests to S3, so that it also changes how the messages in flight are sorted."""
    send = Core.send

    def send_filled(server: Core, message: Message) -> None:
        is_filled = isinstance(message, RequestVote) and message.dst == "S3"
        send(server, replace(message, disrupt=True) if is_filled else message)

    monkeypatch.setattr(Core, "send", send_filled)


def test_a_file_and_a_line_end_as_they_did(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.save(tmp_path / "run.json")
    line = cluster.share()
    fill_the_field(monkeypatch)
    for opened in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(line)):
        assert opened.differs == ""
        assert [message.disrupt for message in opened.messages] == [False, True]


def test_a_file_whose_actions_name_whole_messages_has_all_its_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    path = release("97d94f2") / "saved" / "runs" / "figure_8.json"
    steps = len(Cluster.load(path).tape)
    fill_the_field(monkeypatch)
    assert len(Cluster.load(path).tape) == steps
