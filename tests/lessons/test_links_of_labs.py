"""Every lab of every lesson has a link, unless it runs the reader's own code."""

import pytest

from lessons.cells import LESSONS, code_cells, run_alone, source_of
from raft_lab import Cluster
from raft_lab.course.missing_cells import EarlierCellNeeded
from raft_lab.sim.saved import links
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.view.elections.widget import ElectorsLab
from raft_lab.view.lab.widget import Lab

pytestmark = pytest.mark.slow

MAX_CHAT_MESSAGE_CHARS = 2000  # Discord allows no longer message


def labs_of(lesson):
    """Yield the id of each cell that only calls a scene or a puzzle, with the lab that it shows."""
    for cell in code_cells(lesson):
        if not cell.id.endswith(("-lab", "-puzzle", "-ask", "-run")):
            continue
        if cell.id in ("tour-rule-lab", "l1-dead-lab", "l1-build-lab", "l7-fence-lab"):
            continue  # it plays the reader's code
        try:
            shown = run_alone(source_of(cell.id))
        except EarlierCellNeeded:
            continue  # it plays the reader's answer
        if isinstance(shown, Lab | ElectorsLab):
            yield cell.id, shown


@pytest.mark.nightly
@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.stem)
def test_every_lab_opens_from_its_link(lesson, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, lab in labs_of(lesson):
        has_pods = isinstance(lab, ElectorsLab)
        cluster = lab.electors.cluster if has_pods else lab.cluster
        link = links.write(cluster.now, with_clients=has_pods)
        again = Cluster.from_share(link, limits=OF_LINKS)
        assert (again.world, again.schedule) == (cluster.world, cluster.schedule), name
        assert len(link) < MAX_CHAT_MESSAGE_CHARS, name
