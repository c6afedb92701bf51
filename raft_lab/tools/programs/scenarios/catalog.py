"""List the scenarios of each level."""

from collections.abc import Sequence

from raft_lab.tools.programs.level_mixes import Level
from raft_lab.tools.programs.scenarios import clients, crashes, elections, members, replication, retries, snapshots
from raft_lab.tools.programs.scenarios.scenario import Scenario, play, shortened

__all__ = ["Scenario", "play", "scenarios_of", "shortened"]

_PLAYBOOKS = {  # by the number of the level
    1: elections.PLAYBOOK,
    2: replication.PLAYBOOK,
    3: crashes.PLAYBOOK,
    4: clients.PLAYBOOK,
    5: snapshots.PLAYBOOK,
    6: members.PLAYBOOK,
    7: retries.PLAYBOOK,
}


def scenarios_of(level: Level) -> Sequence[Scenario]:
    """Return the scenarios of a level, the plainest first."""
    playbook = _PLAYBOOKS.get(level.number)
    return tuple(playbook.scenarios) if playbook else ()
