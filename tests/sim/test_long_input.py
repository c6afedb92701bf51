"""However long a wrong input is, the message about it stays short."""

import pytest

from raft_lab import Cluster, RaftLabError, Server
from raft_lab.base.files import Unreadable
from raft_lab.raft import Entry
from raft_lab.sim.saved import share
from raft_lab.sim.saved.action_text import read_action
from raft_lab.sim.saved.limits import OF_LINES, OF_LINKS
from raft_lab.sim.saved.outcomes import unpack_changes
from raft_lab.sim.saved.recorded import Reader
from raft_lab.sim.start import first_world

LONG = "x" * 1000


def message_of(call) -> str:
    with pytest.raises((RaftLabError, Unreadable, TypeError, ValueError)) as caught:
        call()
    return str(caught.value)


def read(line: str, limits=OF_LINES):
    return share.read(f"raft-lab:1;1;{line}", {"Server": Server}, limits)


def test_a_message_that_repeats_a_long_argument_ends_after_200_characters():
    cluster = Cluster(1)
    calls = [
        lambda: cluster.name(LONG),
        lambda: cluster.boot(LONG),
        lambda: cluster.switch("no-op", on=LONG),
        lambda: cluster.run_until(leader=[LONG]),
        lambda: first_world(("S1",), Server, {"S1": [LONG]}),
        lambda: Cluster.from_share([LONG]),
        lambda: Cluster.from_share("", LONG),
        lambda: read(f"cut:{LONG}"),
        lambda: read(f"swap:{LONG}"),
        lambda: read(f"logs={LONG}"),
        lambda: Reader([])(LONG, Entry),
        lambda: unpack_changes(cluster["S1"], {LONG: 1}, Reader([])),
        lambda: unpack_changes(cluster["S1"], {"log": [{"kept": LONG}]}, Reader([])),
    ]
    assert [len(message_of(call)) for call in calls] == [200] * len(calls)
    assert len(message_of(lambda: read(LONG))) == 100


def test_a_long_word_of_a_line_is_quoted_with_its_first_40_characters():
    start = Cluster(1).now
    for call in (
        lambda: read_action(f"wait:{LONG}", {})(start),
        lambda: read_action(f"set_latency:a:b:1:{LONG}", {})(start),
        lambda: read(f"server={LONG}", OF_LINKS),
        lambda: OF_LINKS.check_start({f"{LONG}_term": 10**6}),
    ):
        assert f"'{'x' * 40}'" in message_of(call)


def test_the_reason_why_a_line_or_a_link_cannot_be_read_has_at_most_400_characters():
    for limits in (OF_LINES, OF_LINKS):
        why = message_of(lambda limits=limits: Cluster.from_share(f"raft-lab:1;1;crash:{LONG}", limits=limits))
        why = why[why.index("its action 1") :]
        assert (len(why), why.split("'")[1]) == (400, f"crash:{LONG}"[:60])
