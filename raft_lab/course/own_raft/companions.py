"""The files beside `my_raft.py` that make its folder a project to show: a README, its picture, and a short test.

Each ends with a checksum of its text. A file that no longer fits its checksum is the student's, and stays as it is.
"""

import contextlib
import hashlib
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.course.own_raft import program
from raft_lab.guard.printing import silence
from raft_lab.sim import Cluster
from raft_lab.view.picture.still import svg

README = """\
# My Raft

[my_raft.py](my_raft.py) is my Raft, with etcd's store and an elector for Kubernetes on top. It grows with each task of
the Raft course that I pass. A line that ends with "not mine yet" borrows the course's code. The course's package,
`raft_lab`, supplies the simulated network, the timers and the faults.

![Three servers run this Raft. Ben orders seat 14, and then the leader crashes.](picture.svg)

## Run it

Open a terminal in which `raft_lab` is installed, such as JupyterLab's (File, New, Terminal), and go to this folder.

    python test_my_raft.py
    python -m raft_lab fuzz --server my_raft.py:MyShop

The first command sells a ticket, crashes the leader, and checks that its successor knows the seat. `pytest` runs that
test, too. The second one plays runs with crashes and lost messages, and reports any broken promise.

## Change it

The labs of the course run `my_raft.py` as it is, so an edit takes effect at once. Points come only from the cells.
A new answer replaces its own section. If that had an edit, the old file is kept in the folder `earlier`.

The folder `ticks` has the progress that the map of the course shows. To continue on another computer, copy this whole
folder along with the notebooks. To start over, clear the notebooks' outputs, save them, restart their kernels, and
delete this folder.
"""
TEST = '''\
"""A short test of my Raft. Run it with `python test_my_raft.py`, or with `pytest`."""

from my_raft import MyShop

from raft_lab import Cluster


def test_a_sold_seat_survives_its_leader():
    cluster = Cluster(3, server=MyShop)
    cluster.run_until(leader=True)
    cluster.run_until(cluster.propose("buy 14 Ben"))
    cluster.crash(cluster.leader)
    cluster.run(1000)
    assert cluster.leader, "no server has taken over"
    assert cluster[cluster.leader].machine.data == {"seat14": "Ben"}, "the new leader does not know Ben's seat"
    assert not cluster.violations, cluster.violations[0]


if __name__ == "__main__":
    test_a_sold_seat_survives_its_leader()
    print("Ben's seat has survived its leader.")
'''
_STAMP = "raft_lab updates this file until you edit it. Checksum {}"
_COMMENTS = {".py": "# {}", ".md": "<!-- {} -->", ".svg": "<!-- {} -->"}
_README_OF_2_1 = "54c79eeb5298"  # the checksum of that version's README, which had no stamp


def write_companions(home: Path, text: str) -> None:
    """Write the files beside a `my_raft.py` with this text, unless the student has edited them."""
    _write(home / "README.md", README)
    _write(home / "test_my_raft.py", TEST)
    with contextlib.suppress(RaftLabError), silence():  # the last picture stays while the file has a mistake
        _write(home / "picture.svg", _picture_of(program.run(text).defined("MyShop")))


def _picture_of(servers: type) -> str:
    """Play the run of the test, as far as these servers get."""
    cluster = Cluster(3, server=servers)
    with contextlib.suppress(RaftLabError):
        cluster.run_until(leader=True)
        cluster.run_until(cluster.propose("buy 14 Ben"))
        cluster.crash(str(cluster.leader))
        cluster.run_until(
            lambda: any(state.is_leader and state.commit_index > 2 for state in cluster.world.servers.values())
        )
    return svg(cluster) + "\n"


def _write(path: Path, text: str) -> None:
    stamped = f"{text}\n{_stamp_for(path, text)}\n"
    with contextlib.suppress(OSError, Unreadable, RaftLabError):  # none of these files is needed to go on
        present = read_whole(path) if path.exists() else None
        if present is None or (present != stamped and _is_untouched(path, present)):
            write_whole(path, stamped)


def _is_untouched(path: Path, present: str) -> bool:
    text, _, last_line = present.rstrip().rpartition("\n")
    return last_line == _stamp_for(path, text) or _checksum(present) == _README_OF_2_1


def _stamp_for(path: Path, text: str) -> str:
    return _COMMENTS[path.suffix].format(_STAMP.format(_checksum(text)))


def _checksum(text: str) -> str:
    """Git may change the ends of lines. That is no edit."""
    return hashlib.sha256("\n".join(text.strip().splitlines()).encode()).hexdigest()[:12]
